import { fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { describe, expect, it } from 'vitest';
import { parseSchema } from '../../../src/toolkit/schema-formats/parse-schema.ts';
import { INVALID, LEGACY, ORDER, PROTO3, parsedOrProblem, proto } from '../../support/protobuf.ts';

const descriptorOf = (text: string) =>
  fromBinary(FileDescriptorProtoSchema, Buffer.from(proto(text).text('serialized'), 'base64'));

describe('the text of a Protobuf schema', () => {
  it('is reprinted without comments, with statements grouped by kind', () => {
    const schema = proto(`\ufeff// Saved on Windows.\r\n${PROTO3}\r\n
      enum Kind { PLAIN = 0; } import public 'b.proto'; import "a.proto"; package p; option go_package = "x";
      service S { rpc Get(A) returns (stream A) {} }
      message A { message B {} oneof o { B b = 3; } int32 n = 2 [json_name="m", deprecated=true];
        map<string,B> m2 = 1 [(x).y = {a: [1, "é"] b {}}]; option deprecated = true; reserved 9 to max, 7; }
      message Z {}`);
    expect(schema.text('canonical')).toBe(`syntax = "proto3";
package p;

import "a.proto";
import public "b.proto";

option go_package = "x";

message A {
  reserved 9 to max, 7;

  option deprecated = true;

  int32 n = 2 [
    deprecated = true,
    json_name = "m"
  ];
  map<string, B> m2 = 1 [(x).y = {
    a: [
      1,
      "é"
    ],
    b: {}
  }];

  oneof o {
    B b = 3;
  }

  message B {}
}
message Z {}
enum Kind {
  PLAIN = 0;
}

service S {
  rpc Get (A) returns (stream A);
}
`);
    expect(schema.text('resolved')).toBe(schema.text('canonical'));
  });

  it.each(INVALID)('is refused or has a warning: %s', (text, message) => {
    expect(parsedOrProblem(text)).toContain(message);
  });

  it.each([
    ['edition = "2023"; message A {}', 'editions are not supported'],
    [`message A { extensions ${'1,'.repeat(16)}1 [a = 1]; }`, 'at most 16 ranges can share options'],
    ['// Nothing.', 'is empty'],
    ['hello', 'neither the text of a .proto file nor a FileDescriptorProto'],
    [`option a = ${'{a'.repeat(100_000)}`, 'more than 200 levels'],
    [`package ${'a.'.repeat(100_000)}a;`, 'longer than 512 characters'],
    [`package ${'a'.repeat(500)}; message ${'B'.repeat(20)} {}`, 'must be shorter than 512 characters'],
    [`option a = ${'['.repeat(190)}${'1,'.repeat(5000)}${']'.repeat(190)};`, 'when it is formatted'],
  ])('is refused if it is unsupported or over a limit (%#)', (text, message) => {
    expect(() => proto(text)).toThrow(message);
  });

  it('may break the rules of protoc if a registry has stored it', () => {
    const text = `${PROTO3} enum E { A = 1; }`;
    expect(parseSchema('PROTOBUF', { text, references: [], isStored: true }).text('canonical')).toContain('A = 1;');
  });

  it('is normalized to absolute names and sorted fields, imports and options, with its messages in place', () => {
    const text = `${PROTO3} package p; import "z.proto"; import "a.proto"; option java_package = "j"; option go_package = "g";
      message Z { A a = 2 [json_name = "a"]; map<string, A> m = 1; reserved 9, 4; } message A {}`;
    expect(proto(text).text('normalized')).toBe(`syntax = "proto3";
package p;

import "a.proto";
import "z.proto";

option go_package = "g";
option java_package = "j";

message Z {
  reserved 4;
  reserved 9;

  map<string, .p.A> m = 1;
  .p.A a = 2;
}
message A {}
`);
  });
});

describe('imports', () => {
  const money = proto(`${PROTO3} package lib; message Money { int64 cents = 1; }`);
  const using = (path: string) => `${PROTO3} package lib.app; import "${path}"; message A { Money m = 1; }`;

  it('resolve through references and their public imports', () => {
    expect(proto(using('m.proto'), { 'm.proto': money }).text('normalized')).toContain('.lib.Money m = 1;');
    const all = proto(`${PROTO3} import public "m.proto";`, { 'm.proto': money });
    expect(proto(using('all.proto'), { 'all.proto': all }).text('normalized')).toContain('.lib.Money m = 1;');
  });

  it('see the private imports of a reference with a warning, and may name them', () => {
    const all = proto(`${PROTO3} import "m.proto";`, { 'm.proto': money });
    expect(proto(using('all.proto'), { 'all.proto': all }).warning).toContain('not imported');
    expect(proto(using('m.proto'), { 'all.proto': all }).text('normalized')).toContain('.lib.Money');
  });

  it('prefer a reference to a built-in file', () => {
    const own = proto(`${PROTO3} package google.type; message Other {}`);
    const text = `${PROTO3} import "google/type/date.proto"; message A { google.type.Other o = 1; }`;
    expect(() => proto(text)).toThrow('unknown type');
    expect(proto(text, { 'google/type/date.proto': own }).type).toBe('PROTOBUF');
  });
});

describe('a descriptor', () => {
  it('prints with absolute names and explicit map entries', () => {
    const text = `${PROTO3} package p; message A { map<string, A> by_id = 1; optional int32 n = 2; }`;
    expect(proto(proto(text).text('serialized')).text('canonical')).toBe(`syntax = "proto3";
package p;

message A {
  repeated .p.A.ByIdEntry by_id = 1;
  optional int32 n = 2;

  message ByIdEntry {
    option map_entry = true;

    string key = 1;
    .p.A value = 2;
  }
}
`);
  });

  it('prints like its text if it has only scalar fields', () => {
    const schema = proto(`${PROTO3} package p; message A { string first_name = 1; repeated int32 n = 2; }`);
    expect(proto(schema.text('serialized')).text('canonical')).toBe(schema.text('canonical'));
  });

  it.each([ORDER, LEGACY.replace(/option \(.*|, \(check\).*\}/g, '')])(
    'normalizes like its text without custom options (%#)',
    (text) => {
      const schema = proto(text);
      expect(proto(schema.text('serialized')).text('normalized')).toBe(schema.text('normalized'));
    },
  );

  it('has the entries of maps after the declared messages', () => {
    const names = descriptorOf(ORDER).messageType[0]!.nestedType.map(({ name }) => name);
    expect(names).toEqual(['Item', 'ItemsBySkuEntry', 'FlagsEntry', 'ByFlagEntry']);
  });

  it("keeps Confluent's options, and leaves out unknown ones", () => {
    const text = `${PROTO3} package io.confluent.demo; import "confluent/meta.proto"; message A { string ssn = 1 [
      (confluent.field_meta).tags = "PII", (unknown) = 1, (confluent.field_meta) = { params: { key: "k" value: "v" } }]; }`;
    const printed = proto(proto(text).text('serialized')).text('canonical').replace(/\s+/g, ' ');
    expect(printed).toContain(
      'ssn = 1 [(confluent.field_meta) = { params: [ { key: "k", value: "v" } ], tags: [ "PII" ] }];',
    );
    expect(proto(text).text('normalized')).toContain('(unknown) = 1');
  });

  it('is refused if a name holds syntax', () => {
    const bytes = Buffer.from(proto(`${PROTO3} message Abcdefghijklmn {}`).text('serialized'), 'base64');
    bytes.write('A {} message B', bytes.indexOf('Abc'));
    expect(() => proto(bytes.toString('base64'))).toThrow('invalid name');
  });
});

describe('the limit on declarations', () => {
  const LIMIT = 'more than 10000 declarations';
  const repeated = (length: number, item: (number: number) => string) =>
    Array.from({ length }, (_, index) => item(20_000 + index)).join('');
  const values = (count: number) => `enum E { ${repeated(count, (n) => `V${n} = ${n};`)} }`;

  it('allows 10,000 in a new file, and more in a stored one', () => {
    expect(proto(values(9999)).type).toBe('PROTOBUF');
    expect(() => proto(values(10_000))).toThrow(LIMIT);
    expect(parseSchema('PROTOBUF', { text: values(10_000), references: [], isStored: true }).type).toBe('PROTOBUF');
  });

  it.each([
    ['messages', repeated(10_001, (n) => `message M${n} {}`)],
    ['fields', `message M { ${repeated(10_000, (n) => `M f${n} = ${n};`)} }`],
    ['the entries of maps', `message M { ${repeated(2000, (n) => `map<bool, M> f${n} = ${n};`)} }`],
    ['reserved numbers', `message M { reserved ${repeated(10_000, (n) => `${n},`)} 1; }`],
    ['the values of options', `option (a) = [${'1,'.repeat(10_000)}];`],
  ])('counts %s', (_, body) => {
    expect(() => proto(PROTO3 + body)).toThrow(LIMIT);
  });

  it('counts the messages of a descriptor before they are read', () => {
    const unnamedMessages = Buffer.alloc(2 * 10_001, Buffer.from([0x22, 0]));
    expect(() => proto(unnamedMessages.toString('base64'))).toThrow(LIMIT);
  });
});
