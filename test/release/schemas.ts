/** Writes and reads one of everything that the schema registry stores, through HTTP. */
import { ADMIN } from './access-and-shares.ts';

export type HttpCall = (method: string, path: string, body?: unknown) => Promise<unknown>;

/** The calls reject unless they succeed. */
export function httpAt(address: string, isSecured = false): HttpCall {
  const login = isSecured ? { Authorization: `Basic ${btoa(`${ADMIN.username}:${ADMIN.password}`)}` } : {};
  return async (method, path, body) => {
    const headers = { 'Content-Type': 'application/json', ...login };
    const response = await fetch(`http://${address}${path}`, { method, headers, body: JSON.stringify(body) ?? null });
    if (!response.ok) throw new Error(`${method} ${path} failed: ${await response.text()}`);
    return response.json();
  };
}

/** The id that `writeSchemas` gives to its imported schema. No other is higher. */
export const HIGHEST_SCHEMA_ID = 100;

/** The records of the topic `encoded`, one for each type of schema. */
export const ENCODED_RECORDS = [
  { query: 'valueSchema=invoice', value: { total: { cents: 12 }, note: 'größe' } },
  { query: 'valueSchema=parcel&valueMessage=Parcel', value: { grams: 250 } },
  { query: 'valueSchema=click&schemaIdIn=header', value: { page: 'home' } },
];

export async function writeSchemas(call: HttpCall): Promise<void> {
  const register = (subject: string, schema: string, rest: object = {}): Promise<unknown> =>
    call('POST', `/subjects/${subject}/versions`, { schema, ...rest });
  const record = (name: string, ...fields: object[]): string => JSON.stringify({ type: 'record', name, fields });
  const total = { name: 'total', type: 'Money' };
  const references = [{ name: 'Money', subject: 'money', version: 1 }];
  await register('money', record('Money', { name: 'cents', type: 'long' }));
  await register('invoice', record('Invoice', total), { references });
  await register('invoice', record('Invoice', total, { name: 'note', type: 'string', default: 'ü' }), { references });
  const messages = 'syntax = "proto3"; message Label { string text = 1; } message Parcel { int32 grams = 1; }';
  await register('parcel', messages, { schemaType: 'PROTOBUF' });
  await register('click', '{"type":"object","properties":{"page":{"type":"string"}}}', { schemaType: 'JSON' });
  // The record of a proto2 schema has a `textRevision`.
  await register('revised', 'syntax = "proto2"; message A { optional int32 a = 1; }', { schemaType: 'PROTOBUF' });
  await register('hidden', '"int"');
  await register('removed', '"bytes"');
  for (const path of ['hidden', 'removed', 'removed?permanent=true']) await call('DELETE', `/subjects/${path}`);
  await call('PUT', '/mode/imported', { mode: 'IMPORT' });
  await register('imported', '"double"', { id: HIGHEST_SCHEMA_ID, version: 7 });
  await call('PUT', '/config', { compatibility: 'FORWARD' });
  await call('PUT', '/config/invoice', { compatibility: 'FULL_TRANSITIVE' });

  await call('POST', '/api/v1/topics', { name: 'encoded', configs: { 'retention.ms': -1 } });
  for (const { query, value } of ENCODED_RECORDS)
    await call('POST', `/api/v1/topics/encoded/records?${query}`, [{ value }]);
}

/** Returns the registry's responses by path. */
export async function readSchemas(call: HttpCall): Promise<Record<string, unknown>> {
  const paths = [
    ...['/subjects', '/subjects?deleted=true', '/schemas?deleted=true', '/subjects/money/versions/1/referencedby'],
    ...['/config', '/config/invoice', '/mode/imported'],
  ];
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, await call('GET', path)])));
}
