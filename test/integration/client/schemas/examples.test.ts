import { expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';

const avroTypes = [
  ['null', 'A'],
  ['null', 'int', 'long'],
  { type: 'array', items: 'A' },
  { type: 'map', values: 'double' },
  { type: 'fixed', name: 'F', size: 2 },
  { type: 'string', logicalType: 'uuid' },
  { type: 'long', logicalType: 'timestamp-millis' },
  { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 },
];
const avro = { type: 'record', name: 'A', fields: avroTypes.map((type, index) => ({ name: `f${index}`, type })) };
const proto = `syntax = "proto3";
import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto"; import "google/protobuf/any.proto";
message A { enum E { X = 0; } A self = 1; oneof o { int64 a = 2; string b = 3; } map<bool, E> c = 4;
  repeated google.protobuf.Timestamp d = 5; google.protobuf.Struct e = 6; google.protobuf.Any f = 7; }`;
const json = {
  type: 'object',
  properties: {
    self: { $ref: '#' },
    a: { type: 'integer', exclusiveMinimum: 10, multipleOf: 5 },
    b: { type: 'string', pattern: '^X-\\d$', examples: ['X-1'] },
    c: { type: 'array', minItems: 2, items: { enum: ['x'] } },
  },
  allOf: [{ required: ['d'], properties: { d: { type: 'boolean' } } }],
};

it.each([
  ['AVRO', avro, 'f0,f1,f2,f3,f4,f5,f6,f7'],
  ['PROTOBUF', proto, 'a,c,d,e,f'],
  ['JSON', json, 'a,b,c,d'],
] as const)('the example of a %s schema has its fields, and can be produced', async (type, schema, fields) => {
  const kafka = await Broker.start({ port: 0, ephemeral: true });
  onTestFinished(() => kafka.stop());
  await kafka.registerSchema('s', { type, schema });
  const response = await fetch(`http://${kafka.bootstrapServers}/api/v1/schemas/s/example`);
  const example = (await response.json()) as { text: string };
  expect(example).toEqual({ text: expect.any(String), problem: null });
  const value = JSON.parse(example.text);
  expect(Object.keys(value).sort().join()).toBe(fields);
  await kafka.produce('t', [{ value }], { valueSchema: 's' });
});
