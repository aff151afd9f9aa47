import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { encoded, PROTO2, PROTO3, proto } from '../../../support/protobuf.ts';
import { avro, schemaKey, TestRegistry } from './test-registry.ts';

const PROTOBUF = { schemaType: 'PROTOBUF' };

it('finds each schema in version 1 of _schemas by the text that registered it', () => {
  const { records, registered } = JSON.parse(readFileSync(new URL('written-by-95cfd12.json', import.meta.url), 'utf8'));
  const registry = new TestRegistry();
  for (const [key, value] of records) registry.append(key, value);
  for (const { normalize, body, entry } of registered) {
    const path = `/subjects/${entry.subject}`;
    expect(registry.ok(`POST /compatibility${path}/versions`, body).is_compatible).toBe(true);
    expect(registry.ok(`GET ${path}/versions/${entry.version}`)).toEqual(entry);
    expect(registry.ok(`POST ${path}?normalize=${normalize}`, body)).toEqual(entry);
    expect(registry.ok(`POST ${path}/versions?normalize=${normalize}`, body)).toEqual(entry);
  }
  expect(registry.log).toHaveLength(records.length);
  expect(registry.code('POST /subjects/new/versions', { schema: avro('A', 'größe') })).toBe(42201);
});

it("finds a proto2 descriptor in Confluent's records, but not in new text with a syntax line", () => {
  const registry = new TestRegistry();
  const schema = '\nmessage A {\n  optional int32 a = 1;\n}\n';
  registry.append(schemaKey('theirs', 1), { subject: 'theirs', version: 1, id: 7, schema, ...PROTOBUF });
  registry.register('ours', PROTO2 + schema, PROTOBUF);
  const body = { schema: proto(schema).text('serialized'), ...PROTOBUF };
  expect(registry.ok('POST /subjects/theirs', body).id).toBe(7);
  expect(registry.compacted().code('POST /subjects/ours', body)).toBe(40403);
});

it.each([
  ['package my-db.2024x.orders; message A { .my-db.2024x.orders.A a = 1; }', '{"a":{}}'],
  ['message A { string address1 = 1; string address_1 = 2; }', '{"address1":"a","address_1":"b"}'],
  ['message A { string a = 1; int32 a = 2; }', '{"a":"x","a#2":3}'],
  ['message A { string a = 1; int32 b = 1; }', '{"b":3}'],
  ['message A { E e = 1; } enum E { X = 1; }', '{"e":"X"}'],
  ['message A { google.protobuf.Duration d = 1; }', '{"d":"3s"}'],
])('warns of %s, and reads its records back', (text, json) => {
  const { warning } = new TestRegistry().send('POST /subjects/s/versions', { schema: PROTO3 + text, ...PROTOBUF });
  expect(warning?.problem).toContain('protoc would refuse');
  const schema = proto(PROTO3 + text);
  expect(proto(schema.text('serialized')).decode(encoded(schema, json)).json).toBe(json);
});

it('replaces a soft-deleted version that is registered again', () => {
  const registry = new TestRegistry();
  registry.register('s', avro('A'));
  registry.ok('DELETE /subjects/s');
  expect(registry.register('s', avro('A')).id).toBe(1);
  expect(registry.compacted().ok('GET /subjects/s/versions?deleted=true')).toEqual([2]);
});

it('finds an older version without its confluent:version', () => {
  const registry = new TestRegistry();
  registry.register('s', avro('A'), { metadata: { properties: { 'confluent:version': '1' } } });
  registry.register('s', avro('A', 'a='), { metadata: { properties: { 'confluent:version': '2' } } });
  expect(registry.ok('POST /subjects/s', { schema: avro('A') }).version).toBe(1);
});
