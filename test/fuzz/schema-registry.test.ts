// Mutated requests and stored records must never make the registry's core throw, or corrupt its state.
import { expect, test } from 'vitest';
import { accessOf } from '../../src/toolkit/schema-registry/request-access.ts';
import { avro, schemaKey, TestRegistry, uses } from '../unit/schema-registry/core/test-registry.ts';
import { SeededRandom } from './seeded-random.ts';

const seed = Number(process.env['OTTLA_FUZZ_SEED'] ?? 1);
const count = Number(process.env['OTTLA_FUZZ_COUNT'] ?? 3000);

const NAMES = ['a', 'A', 'A', ':.c:a', ':.c:', ':.:', ':.::.c:a', ':*:', ':.__GLOBAL:', '__proto__', '%ff', '%00', ''];
const NUMBERS = ['1', '1', '2', 'latest', '-1', '0', '2147483647', '1e9'];
const VALUES = [null, true, -1, 0, 1, 2, 1.5, 2 ** 31 - 1, 2 ** 53, '\ud800', 'IMPORT', 'JSON', [], [[]], {}, ...NAMES];
const PATHS = [
  ...['POST /subjects/S/versions', 'POST /subjects/S/versions', 'POST /subjects/S', 'DELETE /subjects/S'],
  ...['DELETE /subjects/S/versions/N', 'GET /subjects/S/versions/N', 'GET /subjects/S/versions/N/referencedby'],
  ...['POST /compatibility/subjects/S/versions/N', 'GET /subjects/S/metadata', 'GET /schemas/ids/N/versions'],
  ...['GET /schemas', 'GET /subjects', 'PUT /config/S', 'DELETE /config/S', 'PUT /mode/S', 'DELETE /mode/S'],
  ...['DELETE /contexts/S', 'POST /contexts/S/subjects/S/versions', 'PUT /contexts/S/config/S', 'PUT /S/S'],
];
const QUERIES = [
  'permanent=true',
  'deleted=true',
  'force=true',
  'format=resolved',
  'normalize=true',
  'subject=S',
  'limit=N',
];
const contract = {
  metadata: { tags: { x: ['t'] }, properties: { p: '1' } },
  ruleSet: { domainRules: [{ name: 'r' }] },
};
const SCHEMAS = [
  { schema: avro('A', 'x') },
  { schema: avro('A', 'x='), ...contract },
  { schema: avro('B', 'a:A'), ...uses('A') },
  { schema: '{"type":"object"}', schemaType: 'JSON', id: 3, version: 2 },
  { schema: 'syntax = "proto3"; message M {}', schemaType: 'PROTOBUF' },
];
const CONFIGS = [
  { compatibility: 'FULL_TRANSITIVE', mode: 'READWRITE', compatibilityGroup: 'p', defaultMetadata: contract.metadata },
  { compatibility: 'NONE', mode: 'IMPORT', alias: 'A' },
];

function mutated(random: SeededRandom, value: unknown): unknown {
  if (random.oneIn(25)) return random.pick(VALUES);
  if (Array.isArray(value)) return value.map((item) => mutated(random, item));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mutated(random, item)]));
}

function textOf(random: SeededRandom, value: unknown): string {
  const text = JSON.stringify(mutated(random, value));
  return random.oneIn(30) ? text.slice(0, random.nextInt(text.length)) : text;
}

test('mutated requests and records get a response or are skipped', () => {
  const random = new SeededRandom(seed);
  const statuses = new Set<number>();
  let registry = new TestRegistry();
  for (let step = 1; step <= count; step++) {
    if (random.oneIn(6)) {
      const keytype = random.pick([
        'SCHEMA',
        'SCHEMA',
        'CONFIG',
        'MODE',
        'DELETE_SUBJECT',
        'CLEAR_SUBJECT',
        'CONTEXT',
        'NOOP',
      ]);
      const key = { ...schemaKey(random.pick(NAMES), 1 + random.nextInt(2)), keytype, context: '.c', highestIdOf: '.' };
      const value = { id: random.nextInt(5), version: 1, ...random.pick(SCHEMAS), ...random.pick(CONFIGS) };
      registry.append(textOf(random, key), random.oneIn(5) ? null : textOf(random, value));
    }
    const [method, path] = random.pick(PATHS).split(' ') as [string, string];
    const url = `${path}?${random.pick(QUERIES)}&${random.pick(QUERIES)}`.replace(/[SN]/g, (letter) =>
      random.pick(letter === 'S' ? NAMES : NUMBERS),
    );
    const body = textOf(random, random.pick<object>(method === 'PUT' ? CONFIGS : SCHEMAS));
    const { response, records } = registry.send(`${method} ${url}`, body);
    statuses.add(response.status);
    if (response.status >= 400) expect(JSON.parse(response.body).message, url).toMatch(/\w/);
    if (records.length > 0)
      expect([response.status < 300, accessOf({ method, url })], url).toEqual([
        true,
        expect.stringMatching(/write|admin/),
      ]);
    if (records.length > 0 && method === 'POST') {
      const { subject, version, id } = JSON.parse(response.body);
      expect(registry.state.version(subject, version), url).toMatchObject({ id, deleted: false });
    }
    if (step % 200 !== 0) continue;
    expect(new TestRegistry(registry.log).contents()).toEqual(registry.contents());
    registry = new TestRegistry();
  }
  expect([...statuses].sort()).toEqual([200, 204, 400, 404, 405, 409, 422]);
});
