// The operations and the decoder against registries that are old, broken or hostile.

import { describe, expect, it } from 'vitest';
import { systemTimer } from '../../../../src/base/system.ts';
import { TestkitError } from '../../../../src/index.ts';
import { TYPED } from '../../../../src/toolkit/client/records/encoded-record.ts';
import { RecordDecoder } from '../../../../src/toolkit/client/schemas/record-decoder.ts';
import { RecordEncoder } from '../../../../src/toolkit/client/schemas/record-encoder.ts';
import { FAILURE_MEMORY_MS, MISSES_MAX } from '../../../../src/toolkit/client/schemas/record-schemas.ts';
import type { RegistryRequest } from '../../../../src/toolkit/client/schemas/registry-transport.ts';
import {
  checkSchema,
  registerSchema,
  setCompatibility,
} from '../../../../src/toolkit/client/schemas/subject-changes.ts';
import { describeSchema, listSchemas } from '../../../../src/toolkit/client/schemas/subjects.ts';
import { failureOf, withPrefix } from './fixtures.ts';

type Reply = unknown | Error | { status: number; body: string };

/** `reply` receives a line such as `GET /subjects`. Undefined stands for an unknown schema. */
function registry(reply: (line: string) => Reply) {
  const lines: string[] = [];
  const time = { nowMs: 0 };
  const transport = async ({ method, url }: RegistryRequest) => {
    lines.push(`${method} ${url}`);
    const result = reply(lines.at(-1)!) ?? { status: 404, body: '{"error_code":40403,"message":"Schema not found"}' };
    if (result instanceof Error) throw result;
    return 'status' in Object(result) ? (result as never) : { status: 200, body: JSON.stringify(result) };
  };
  const clock = { nowMs: () => time.nowMs, monotonicMs: () => time.nowMs };
  return {
    lines,
    time,
    session: { registry: transport, clock, timer: systemTimer, signal: new AbortController().signal },
  };
}

const record = (value: Buffer, key: Buffer | null = null) => ({ topic: 'orders', key, value, rawHeaders: [] });
const NO_ROUTE = { status: 404, body: '{"error_code":404,"message":"HTTP 404 Not Found"}' };

describe('a registry without schemaType, GUIDs and the newer routes', () => {
  const entry = { subject: 'a/b', version: 3, id: 7, schema: '"int"' };
  const replies: Record<string, Reply> = {
    'GET /subjects': ['a/b'],
    'POST /subjects/a%2Fb/versions': { id: 7 },
    'POST /subjects/a%2Fb': entry,
    'GET /subjects/a%2Fb/versions/latest': entry,
    'GET /subjects/a%2Fb/versions': [3, 1],
    'GET /config': { compatibilityLevel: 'FULL' },
    'POST /compatibility/subjects/a%2Fb/versions/latest?verbose=true': { is_compatible: true },
    'GET /schemas/ids/7?subject=orders-value': { status: 404, body: '{"error_code":40403}' },
    'GET /schemas/ids/7': { schema: '"int"' },
  };
  const { session } = registry((line) => replies[line] ?? NO_ROUTE);
  const registered = { ...entry, type: 'AVRO', guid: null, references: [] };

  it('serves every operation', async () => {
    const input = { subject: 'a/b', schema: '"int"' };
    expect(await registerSchema(session, input)).toEqual(registered);
    expect(await checkSchema(session, input)).toEqual({ compatible: true, messages: [] });
    expect(await listSchemas(session)).toEqual([{ subject: 'a/b', version: 3, id: 7, type: 'AVRO' }]);
    const details = { ...registered, versions: [1, 3], compatibility: 'FULL', referencedBy: [] };
    expect(await describeSchema(session, input)).toEqual(details);
    const decoded = { valueSchema: { id: 7, type: 'AVRO' }, decodedValueJson: '1' };
    expect(await new RecordDecoder(session).decode(record(withPrefix(7, 2)))).toEqual(decoded);
  });

  it('cannot be named in a header', async () => {
    const creation = RecordEncoder.create(
      session,
      'orders',
      { valueSchema: 'a/b', schemaIdIn: 'header' },
      { fields: [] },
    );
    expect(await failureOf(creation)).toMatch('The registry has no GUID for schema 7 of subject "a/b"');
  });

  it('gets records whose errors have the name that the caller gives', async () => {
    const encoder = await RecordEncoder.create(session, 'orders', { valueSchema: 7 }, { fields: [] });
    const input = (text: string) => ({ key: null, value: Buffer.from(text), valueInput: TYPED, headers: [] });
    expect(encoder.encode(input('1'), 0).value).toEqual(withPrefix(7, 2));
    expect(() => encoder.encode(input('one'), 0, 'line 3')).toThrow('line 3: value is not valid JSON');
  });
});

it.each([
  [{ status: 200, body: '<html>' }, 'OTTLA_REQUEST_FAILED: Could not list the subjects. The response is not that of'],
  [[1], 'OTTLA_REQUEST_FAILED: Could not list the subjects. The response is not that of'],
  [
    { status: 404, body: 'Not Found' },
    'OTTLA_REQUEST_FAILED: Could not list the subjects. The schema registry responded',
  ],
  [{ status: 401, body: '' }, 'OTTLA_NOT_AUTHENTICATED'],
  [
    { status: 403, body: '{"error_code":40301,"message":"\\u001b[2J"}' },
    'OTTLA_NOT_AUTHORIZED: Could not list the subjects. \\u001b',
  ],
  [{ status: 500, body: '{"error_code":50002,"message":"slow"}' }, 'OTTLA_TIMEOUT'],
])('the response %j becomes an error', async (reply, expected) => {
  expect(await failureOf(listSchemas(registry(() => reply).session))).toContain(expected);
});

it('a subject of dots cannot resolve to the global config', async () => {
  const { session, lines } = registry(() => ({}));
  await setCompatibility(session, { subject: '.', level: 'NONE' });
  expect(lines).toEqual(['PUT /config/%3A.%3A.']);
});

describe('the decoder', () => {
  it('looks a schema up once, also for concurrent calls', async () => {
    const { session, lines } = registry(() => ({ schema: '"int"' }));
    const decoder = new RecordDecoder(session);
    const decoded = await Promise.all([7, 8, 7, 8].map((id) => decoder.decode(record(withPrefix(id, 2 * id)))));
    expect(decoded.map(({ decodedValueJson }) => decodedValueJson)).toEqual(['7', '8', '7', '8']);
    expect(lines).toEqual([7, 8].map((id) => `GET /schemas/ids/${id}?subject=orders-value`));
  });

  it('stops looking up binary keys, and still decodes the values', async () => {
    const { session, lines } = registry((line) => (line.includes('orders-value') ? { schema: '"int"' } : undefined));
    const decoder = new RecordDecoder(session);
    for (let id = 1; id <= 3 * MISSES_MAX; id++) await decoder.decode(record(Buffer.of(), withPrefix(id)));
    expect(lines).toHaveLength(2 * MISSES_MAX);
    expect(await decoder.decode(record(withPrefix(1, 2), withPrefix(9999)))).toMatchObject({
      keyError: expect.stringContaining('was not looked up'),
      decodedValueJson: '1',
    });
  });

  it('calls an unreachable registry once, and again after a while', async () => {
    let reply: Reply = new TestkitError('OTTLA_UNREACHABLE', 'The registry is down.');
    const { session, lines, time } = registry(() => reply);
    const decoder = new RecordDecoder(session);
    for (const id of [1, 2]) {
      expect(await decoder.decode(record(withPrefix(id, 2)))).toEqual({ valueError: 'The registry is down.' });
    }
    expect(lines).toHaveLength(1);
    reply = { schema: '"int"' };
    time.nowMs += FAILURE_MEMORY_MS;
    expect((await decoder.decode(record(withPrefix(1, 2)))).decodedValueJson).toBe('1');
  });

  const referringTo = (...versions: number[]) => ({
    subject: 'a',
    version: 1,
    id: 1,
    schema: '"int"',
    references: versions.map((version) => ({ name: `n${version}`, subject: 'a', version })),
  });
  const versionIn = (line: string) => Number(/versions\/(\d+)/.exec(line)?.[1] ?? 0);

  it.each<[string, (version: number) => Reply, string]>([
    ['a cycle', () => referringTo(1), 'cycle'],
    ['an endless chain', (version) => referringTo(version + 1), 'more than 100 levels'],
    [
      'a huge tree',
      (version) => (version > 2 ** 20 ? referringTo() : referringTo(2 * version + 1, 2 * version + 2)),
      '2000 schemas',
    ],
    ['a missing version', (version) => (version === 0 ? referringTo(5) : undefined), 'version 5 of subject "a", which'],
  ])('gives up on references that are %s', async (_, reply, reason) => {
    const { session } = registry((line) => reply(versionIn(line)));
    expect((await new RecordDecoder(session).decode(record(withPrefix(1, 2)))).valueError).toContain(reason);
  });

  it('finds the id of a GUID that the registry returns without one', async () => {
    const guid = '00010203-0405-0607-0809-0a0b0c0d0e0f';
    const replies = { [guid]: { schema: '"int"' }, [`${guid}/ids`]: [{ context: '.', id: 9 }] };
    const { session } = registry((line) => replies[line.replace('GET /schemas/guids/', '')]);
    const rawHeaders = [['__value_schema_id', Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex')] as const];
    expect(await new RecordDecoder(session).decode({ ...record(Buffer.of(2)), rawHeaders })).toEqual({
      valueSchema: { id: 9, type: 'AVRO', idIn: 'header' },
      decodedValueJson: '1',
    });
  });
});
