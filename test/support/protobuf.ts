// Protobuf schemas and shorthands that the unit, fuzz and oracle tests share.
import { parseExactJson } from '../../src/toolkit/json/exact-json.ts';
import { parseSchema } from '../../src/toolkit/schema-formats/parse-schema.ts';
import { type ParsedSchema, SchemaError } from '../../src/toolkit/schema-formats/parsed-schema.ts';
import type { SeededRandom } from '../fuzz/seeded-random.ts';

export const PROTO2 = 'syntax = "proto2";';
export const PROTO3 = 'syntax = "proto3";';

export function proto(text: string, references: Record<string, ParsedSchema> = {}): ParsedSchema {
  return parseSchema('PROTOBUF', {
    text,
    references: Object.entries(references).map(([name, schema]) => ({ name, schema })),
  });
}

/** Returns the reason for a refusal or a warning, or else the schema. */
export function parsedOrProblem(text: string): ParsedSchema | string {
  try {
    const schema = proto(text);
    return schema.warning ?? schema;
  } catch (error) {
    if (error instanceof SchemaError) return error.message;
    throw error;
  }
}

/** Returns the index path and the payload. */
export function encoded(schema: ParsedSchema, json: string, message?: string): Buffer {
  const { messagePath, payload } = schema.encode(parseExactJson(json, { depthMax: 1000 }), message);
  return Buffer.concat([messagePath, payload]);
}

export const ORDER = `// Orders, as the shop publishes them.
syntax = "proto3";
package shop.v1;
option java_package = "com.example" ".shop";
option optimize_for = SPEED;
import "google/protobuf/timestamp.proto";
import "google/protobuf/any.proto";
import "google/protobuf/duration.proto";
import "google/protobuf/field_mask.proto";
import "google/protobuf/struct.proto";
import "google/protobuf/wrappers.proto";

enum Status { option allow_alias = true; NEW = 0; PAID = 1; SETTLED = 1 [deprecated = true]; LOST = -1; reserved 5 to 7, 100 to max; reserved "OLD"; }
message Order {
  map<string, Item> items_by_sku = 2;
  /* The first nested message. */
  message Item { string sku = 1; uint32 count = 2; Order parent = 3; message Part { bytes code = 1; } }
  int64 order_id = 1 [json_name = "id", jstype = JS_STRING];
  oneof payment { string card = 3; Item voucher = 4; }
  optional string note = 5;
  repeated Status history = 6;
  repeated sint64 deltas = 7 [packed = false];
  map<int64, bool> flags = 8;
  Numbers numbers = 9;
  Known known = 10;
  repeated Order.Item lines = 11;
  map<bool, Status> by_flag = 0x0c;
  reserved 20, 30 to 040;
  reserved 'legacy';
};
message Numbers {
  double a = 1; float b = 2; int32 c = 3; int64 d = 4; uint32 e = 5; uint64 f = 6; sint32 g = 7; sint64 h = 8;
  fixed32 i = 9; fixed64 j = 10; sfixed32 k = 11; sfixed64 l = 12; bool m = 13; bytes n = 14;
}
message Known {
  google.protobuf.Timestamp time = 1; .google.protobuf.Duration took = 2; google.protobuf.FieldMask mask = 3;
  google.protobuf.Struct data = 4; google.protobuf.Value value = 5; google.protobuf.Int64Value big = 6;
  repeated google.protobuf.Any extras = 7;
}
service Shop {
  option deprecated = true;
  rpc Watch (Order) returns (stream Order.Item);
  rpc Load (stream Order) returns (Order) { option idempotency_level = IDEMPOTENT; }
}
`;

export const ORDER_JSON =
  `{"order_id":"9007199254740993","items_by_sku":{"__proto__":{"sku":"é😀","count":4294967295}},"card":"","note":"",
"history":["PAID","LOST",9],"deltas":["-1","9223372036854775807"],"flags":{"-5":false},
"numbers":{"a":1e+300,"b":0.1,"c":-2147483648,"d":"-9223372036854775808","e":7,"f":"18446744073709551615","g":-3,"h":"-4","i":4294967295,
"j":"18446744073709551615","k":-5,"l":"-6","m":true,"n":"AP8="},
"known":{"time":"1969-12-31T23:59:59.120Z","took":"-0.000001s","mask":"user.displayName,id","data":{"a":[1.5,null,"x",true,{}]},"value":null,"big":"0",
"extras":[{"@type":"type.googleapis.com/shop.v1.Order.Item","sku":"a","count":0},{"@type":"type.googleapis.com/google.protobuf.Duration","value":"3s"}]},
"lines":[{"sku":"","count":0}],"by_flag":{"true":"NEW"}}`.replaceAll('\n', '');

export const LEGACY = String.raw`package legacy;
import "google/protobuf/descriptor.proto";
option (rule).name = "file";
option (rule).limits = 3;
message Search {
  option (labels) = "b";
  option (labels) = "a";
  required string query = 1 [default = "a\tb\"\303\251\u00e9", (check) = { name: 'q' limits: [1, -2] inner < on: true >; level: HIGH, [legacy.weight]: 1.5 }];
  optional int64 limit = 2 [default = -0x7fffffffffffffff];
  optional bytes token = 3 [default = "\0\xff'"];
  optional double ratio = 4 [default = -inf];
  optional Level level = 5 [default = HIGH];
  repeated int32 pages = 6 [packed = true];
  optional float share = 7 [default = .1];
  repeated group Result = 16 { required string url = 1; optional group Rank = 2 { optional uint32 value = 1; } }
  oneof scope { string site = 9; group Area = 10 { optional bool near = 1; } }
  extensions 100 to 199, 1000 to max;
  extend Search { optional string trace = 100; }
}
message Rule {
  optional string name = 1; repeated sint32 limits = 2; optional Inner inner = 3; optional Level level = 4;
  message Inner { optional bool on = 1; }
  extensions 10;
}
enum Level { LOW = 1; HIGH = 2; }
extend Rule { optional float weight = 10; }
extend google.protobuf.FileOptions { optional Rule rule = 50000; }
extend google.protobuf.MessageOptions { repeated string labels = 50000; }
extend google.protobuf.FieldOptions { optional Rule check = 50000; }
`;

export const LEGACY_JSON =
  '{"query":"","level":"LOW","pages":[1,2],"result":[{"url":"u","rank":{"value":0}}],"[legacy.Search.trace]":"t"}';

/** Files that protoc refuses, each with a part of the message that explains why. */
export const INVALID: readonly (readonly [text: string, message: string])[] = [
  [`${PROTO3}\nmessage A {\n  string a = 1\n}`, 'at line 4, column 1: expected ";", but found "}"'],
  [`${PROTO3} message A {`, 'expected "}", but found the end of the text'],
  [`${PROTO3} /* open`, 'the comment is not closed'],
  [`${PROTO3} option go_package = "a\n";`, 'the string is not closed'],
  [`${PROTO3} option go_package = "\\q";`, 'invalid escape'],
  ['syntax = "proto4";', 'the syntax must be'],
  [`package a; ${PROTO3}`, 'expected a statement'],
  [`${PROTO3} package a; package b;`, 'only one package'],
  ['message A { string a = 1; }', 'Add a label, or begin the file with syntax = "proto3"'],
  [`${PROTO3} message A { required string a = 1; }`, 'A.a cannot be required in proto3'],
  [`${PROTO3} message A { string a = 1 [default = "x"]; }`, 'cannot have a default in proto3'],
  [`${PROTO3} message A { optional group G = 1 {} }`, 'cannot be a group'],
  [`${PROTO3} message A { extensions 5; }`, 'cannot have extension ranges'],
  [`${PROTO3} message A { string a = 0; }`, 'a field number must be from 1 to 536870911'],
  [`${PROTO3} message A { string a = 536870912; }`, 'a field number must be from 1'],
  [`${PROTO3} message A { string a = 09; }`, 'expected a field number'],
  [`${PROTO3} message A { string a = 19000; }`, 'reserves 19000 to 19999'],
  [`${PROTO3} message A { string a = 1; oneof o { string b = 1; } }`, 'a and b of A both have the number 1'],
  [`${PROTO3} message A { string a = 1; string a = 2; }`, 'A.a is defined twice'],
  [`${PROTO3} message A {} enum A { X = 0; }`, 'A is defined twice'],
  [`${PROTO3} message A { string a_b = 1; string aB = 2; }`, 'both have the JSON name "aB"'],
  [`${PROTO3} message A { B b = 1; }`, 'The field A.b has the unknown type B'],
  [`${PROTO3} import "b.proto"; message A { B b = 1; }`, 'Add a reference for the import of "b.proto"'],
  [`${PROTO3} message A { google.protobuf.Timestamp t = 1; }`, 'whose file is not imported'],
  [`${PROTO3} package p; message A { message p {} p.A a = 1; }`, 'write .p.A instead'],
  [`${PROTO3} message A { map<float, string> m = 1; }`, 'keys of the map A.m'],
  [`${PROTO3} message A { repeated map<string, string> m = 1; }`, 'a map cannot be repeated'],
  [`${PROTO3} message A { map<string, string> m = 1; message MEntry {} }`, 'A.MEntry is defined twice'],
  [`${PROTO3} message A { oneof o { map<string, string> m = 1; } }`, 'a map cannot be declared in "oneof"'],
  [`${PROTO3} message A { oneof o { repeated string a = 1; } }`, 'a field in a oneof cannot be repeated'],
  [`${PROTO3} message A { oneof o {} }`, 'must have at least one field'],
  [`${PROTO3} message A { reserved 1 to 3; string a = 2; }`, 'The number 2 of A.a is reserved'],
  [`${PROTO3} message A { reserved "a"; string a = 2; }`, 'The name of A.a is reserved'],
  [`${PROTO3} message A { reserved 1 to 3, 3; }`, 'is in two ranges'],
  [`${PROTO3} message A { reserved 3 to 1; }`, 'the end of the range must be from 3'],
  [`${PROTO3} message A { repeated string a = 1 [packed = true]; }`, 'cannot be packed'],
  [`${PROTO3} message A { reserved "a", "a"; }`, 'is reserved twice in A'],
  [`${PROTO3} message A { oneof o { string a = 1;; } }`, 'expected a type, but found ";"'],
  [`${PROTO3} message A {} service S { rpc M (A) returns (A); rpc M (A) returns (A); }`, '"M" of S is defined twice'],
  [`${PROTO3} enum E {}`, 'must have at least one value'],
  [`${PROTO3} enum E { A = 1; }`, 'must be 0 in proto3'],
  [`${PROTO3} enum E { A = 0; B = 0; }`, 'add "option allow_alias = true;"'],
  [`${PROTO3} enum E { option allow_alias = true; A = 0; }`, 'has no aliases'],
  [`${PROTO3} enum E { A = 0; } enum F { A = 0; }`, 'belong to the scope that contains the enum'],
  [`${PROTO3} enum E { A = 0; } service S { rpc M (E) returns (E); }`, 'S.M needs a message'],
  [`${PROTO3} import "google/protobuf/any.proto"; import "google/protobuf/any.proto";`, 'is imported twice'],
  [
    `${PROTO3} import "google/protobuf/descriptor.proto"; message A { google.protobuf.FieldOptions.CType c = 1; }`,
    'cannot use the proto2 enum',
  ],
  [`${PROTO2} message A { optional int32 a = 1 [default = 2147483648]; }`, 'does not fit its type int32'],
  [`${PROTO2} message A { optional bool a = 1 [default = 1]; }`, 'does not fit its type bool'],
  [`${PROTO2} enum E { X = 1; } message A { optional E a = 1 [default = Y]; }`, 'does not fit its type E'],
  [`${PROTO2} message A { repeated int32 a = 1 [default = 1]; }`, 'cannot have a default'],
  [`${PROTO2} message A { extensions 5 to 9; } extend A { optional int32 a = 10; }`, 'is in no extension range of A'],
  [
    `${PROTO2} message A { extensions 5; } extend A { optional int32 a = 5; optional int32 b = 5; }`,
    'another extension',
  ],
  [`${PROTO2} message A { extensions 5; } extend A { required int32 a = 5; }`, 'cannot be required'],
  [`${PROTO2} message A { optional group g = 1 {} }`, 'starts with a capital letter'],
  [`${PROTO3} ${'message A {'.repeat(32)}${'}'.repeat(32)}`, 'nested more than 31 levels deep'],
];

const WORDS =
  'optional required repeated map group oneof stream max to string bytes float uint64 bool true inf constructor __proto__';

/** Deletes, repeats or replaces a token, a statement or a character. Most replacements keep the kind of token, so that many results are valid. */
export function mutatedProto(text: string, random: SeededRandom): string {
  const parts = text.match(random.pick([/[^;{}]*[;{}]/g, /\w+|\s+|./g, /\w+|\s+|./g, /\w+|\s+|./g, /./gs]))!;
  const indexes = [...parts.keys()].filter((index) => parts[index]!.trim() !== '');
  const index = random.pick(indexes);
  const part = parts[index]!;
  const other = parts[random.pick(indexes)]!;
  if (/^\d+$/.test(part))
    parts[index] = random.pick(['0', '1', '3', '-1', '017', '0x1F', '1.5', '150', '19000', '536870911', '2147483648']);
  else if (/^\w\w+$/.test(part))
    parts[index] = random.pick(random.oneIn(2) ? WORDS.split(' ') : text.match(/\b[A-Z]\w+/g)!);
  else parts[index] = random.pick(['', other, part + other, part + part]);
  return parts.join('');
}
