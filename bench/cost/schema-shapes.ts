/** The schemas that cost the most to parse and to compare, in each format. */
import type { SchemaType } from '../../src/toolkit/public/schemas.ts';
import { items } from './http-calls.ts';

export interface SchemaShape {
  readonly type: SchemaType;
  readonly shape: string;
  /** Ten times this size is close to a limit. */
  readonly usual: number;
  readonly pastLimit?: number;
  /** The versions of one size differ in `leaf`, a scalar type, so that a comparison has to reach every leaf. */
  readonly text: (size: number, leaf: Leaf) => string;
}

export type Leaf = 'old' | 'new';

const AVRO_LEAF = { old: '"int"', new: '"long"' } as const;
const PROTO_LEAF = { old: 'int32', new: 'int64' } as const;
const JSON_LEAF = { old: '{"type":"integer"}', new: '{"type":"number"}' } as const;

const record = (name: string, fields: string): string => `{"type":"record","name":"${name}","fields":[${fields}]}`;
const field = (name: string, type: string): string => `{"name":"${name}","type":${type}}`;
const proto = (body: string): string => `syntax = "proto3";\n${body}`;
const nested = (size: number, [start, leaf, end]: readonly [string, string, string]): string =>
  `${start.repeat(size)}${leaf}${end.repeat(size)}`;
/** Protobuf reserves the field numbers from 19,000 to 19,999. */
const protoFields = (size: number, type: string): string => items(size, (i) => `${type} f${i}=${20_000 + i};`, '');

/** Each record uses the previous one twice, so the schema has 2^size paths. */
function avroDiamonds(size: number, leaf: Leaf): string {
  const pair = (i: number): string => items(2, (side) => field(`f${side}`, i === 0 ? AVRO_LEAF[leaf] : `"R${i - 1}"`));
  return record(
    'Root',
    items(size, (i) => field(`f${i}`, record(`R${i}`, pair(i)))),
  );
}

function jsonDiamonds(size: number, leaf: Leaf, pair: (next: string) => string): string {
  const definitions = items(size, (i) => `"d${i}":${pair(`{"$ref":"#/definitions/d${i + 1}"}`)}`);
  return `{"$ref":"#/definitions/d0","definitions":{${definitions},"d${size}":${JSON_LEAF[leaf]}}}`;
}

export const SCHEMA_SHAPES: readonly SchemaShape[] = [
  {
    type: 'AVRO',
    shape: 'many fields',
    usual: 2500,
    pastLimit: 40_000,
    text: (size, leaf) =>
      record(
        'R',
        items(size, (i) => field(`f${i}`, AVRO_LEAF[leaf])),
      ),
  },
  {
    type: 'AVRO',
    shape: 'nested arrays',
    usual: 15,
    pastLimit: 30_000,
    text: (size, leaf) => nested(size, ['{"type":"array","items":', AVRO_LEAF[leaf], '}']),
  },
  {
    type: 'AVRO',
    shape: 'a union of records that share a name',
    usual: 800,
    text: (size, leaf) => `[${items(size, (i) => record(`n${i}.R`, field(`f${i}`, AVRO_LEAF[leaf])))}]`,
  },
  {
    type: 'AVRO',
    shape: 'many symbols',
    usual: 8000,
    text: (size, leaf) => `{"type":"enum","name":"E","symbols":[${items(size, (i) => `"S${i}"`)},"${leaf}"]}`,
  },
  { type: 'AVRO', shape: 'types that are used twice', usual: 500, text: avroDiamonds },
  {
    type: 'PROTOBUF',
    shape: 'many fields',
    usual: 990,
    pastLimit: 60_000,
    text: (size, leaf) => proto(`message M {${protoFields(size, PROTO_LEAF[leaf])}}`),
  },
  {
    type: 'PROTOBUF',
    shape: 'a wide oneof',
    usual: 990,
    text: (size, leaf) => proto(`message M {oneof o {${protoFields(size, PROTO_LEAF[leaf])}}}`),
  },
  {
    type: 'PROTOBUF',
    shape: 'nested messages',
    usual: 3,
    pastLimit: 50_000,
    text: (size, leaf) => proto(nested(size, ['message M {', `${PROTO_LEAF[leaf]} f=1;`, '}'])),
  },
  {
    type: 'PROTOBUF',
    shape: 'a cycle of messages',
    usual: 330,
    text: (size, leaf) =>
      proto(items(size, (i) => `message M${i} {M${(i + 1) % size} a=1;${PROTO_LEAF[leaf]} b=2;}`, '')),
  },
  {
    type: 'PROTOBUF',
    shape: 'many reserved numbers',
    usual: 490,
    text: (size, leaf) =>
      proto(`message M {reserved ${items(size, (i) => `${100_000 + 2 * i}`)};${protoFields(size, PROTO_LEAF[leaf])}}`),
  },
  {
    type: 'JSON',
    shape: 'many properties',
    usual: 990,
    pastLimit: 50_000,
    text: (size, leaf) => `{"type":"object","properties":{${items(size, (i) => `"p${i}":${JSON_LEAF[leaf]}`)}}}`,
  },
  {
    type: 'JSON',
    shape: 'nested arrays',
    usual: 15,
    pastLimit: 50_000,
    text: (size, leaf) => nested(size, ['{"items":', JSON_LEAF[leaf], '}']),
  },
  {
    type: 'JSON',
    shape: 'many branches',
    usual: 990,
    text: (size, leaf) => `{"oneOf":[${items(size, (i) => `{"minimum":${leaf === 'old' ? i : size - i}}`)}]}`,
  },
  {
    type: 'JSON',
    shape: 'many patterns and properties',
    usual: 490,
    text: (size, leaf) =>
      `{"patternProperties":{${items(size, (i) => `"^(a+)+${i}$":{}`)}},` +
      `"properties":{${items(size, (i) => `"${'a'.repeat(20)}${leaf}${i}":${JSON_LEAF[leaf]}`)}}}`,
  },
  {
    type: 'JSON',
    shape: 'branches that are used twice',
    usual: 50,
    text: (size, leaf) => jsonDiamonds(size, leaf, (next) => `{"anyOf":[${next},${next}]}`),
  },
];
