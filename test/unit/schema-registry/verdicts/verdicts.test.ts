// Replays the answers that Confluent Schema Registry 8.4.2 gives to the project's own questions. See README.md.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { schemaKey, TestRegistry } from '../core/test-registry.ts';

interface Source {
  schema: string;
  references?: (Source & { name: string })[];
}
interface Case {
  id: number;
  type: string;
  question: string;
  about: string;
  a: Source;
  b?: Source;
  policy?: string;
  expect: object;
}

const lines = gunzipSync(readFileSync(new URL('cases.jsonl.gz', import.meta.url))).toString();
const cases: Case[] = lines
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

function answersTo({ type, question, a, b, policy }: Case): Record<string, unknown> {
  const registry = new TestRegistry();
  const bodyOf = ({ schema, references = [] }: Source): object => ({
    schemaType: type,
    schema,
    references: references.map((reference) => {
      const subject = `imported-${reference.name.replace(/\W/g, '_')}`;
      registry.ok(`PUT /config/${subject}`, { compatibility: 'NONE' });
      const { version } = registry.ok(`POST /subjects/${subject}/versions`, bodyOf(reference));
      return { name: reference.name, subject, version };
    }),
  });
  const [first, second] = [bodyOf(a), b && bodyOf(b)];
  const ask = (path: string, body = second) => {
    const { response } = registry.send(`POST ${path}`, body);
    const reply = JSON.parse(response.body);
    return response.status === 200 ? (reply.is_compatible ?? true) : `${response.status}/${reply.error_code}`;
  };
  const register = ask('/subjects/s/versions', first);
  if (question === 'accept' || register !== true) return { register };
  if (question === 'compatible') {
    const check = (compatibility: string) => {
      registry.ok('PUT /config/s', { compatibility, compatibilityPolicy: policy });
      return ask('/compatibility/subjects/s/versions/latest');
    };
    return { backward: check('BACKWARD'), forward: check('FORWARD') };
  }
  registry.ok('POST /subjects/n/versions?normalize=true', first);
  return {
    plain: ask('/subjects/s'),
    normalizeA: ask('/subjects/n'),
    normalizeB: ask('/subjects/s?normalize=true'),
    normalizeBoth: ask('/subjects/n?normalize=true'),
  };
}

test.each(['AVRO', 'PROTOBUF', 'JSON'])('%s gets the recorded answers', { timeout: 60_000 }, (type) => {
  const asked = cases.filter((item) => item.type === type);
  const differing = asked.filter((item) => {
    const answers = answersTo(item);
    return Object.entries(item.expect).some(([key, answer]) => answers[key] !== answer);
  });
  expect(asked.length).toBeGreaterThan(100);
  expect(differing.map(({ id, about }) => `${id} ${about}`)).toEqual([]);
});

test('a stored JSON schema that would now be refused is still read and found by its text', () => {
  const registry = new TestRegistry();
  const body = { schemaType: 'JSON', schema: '{"type":"string","pattern":"(?P<code>a)"}' };
  expect(registry.error('POST /subjects/s/versions', body).message).toContain('Replace "(?P<" with "(?<"');
  registry.append(schemaKey('s', 1), { ...body, subject: 's', version: 1, id: 7, deleted: false });
  expect(registry.ok('GET /schemas/ids/7')).toMatchObject(body);
  expect(registry.ok('POST /subjects/s', body).id).toBe(7);
  expect(registry.ok('POST /subjects/s/versions', body).id).toBe(7);
});

test('draft 7 checks only the definitions that are used', () => {
  const definitions = { a: { items: { $ref: '#/definitions/b' } }, b: { type: 'int' } };
  const bodyOf = (root: object) => ({ schemaType: 'JSON', schema: JSON.stringify({ ...root, definitions }) });
  const registry = new TestRegistry();
  expect(registry.code('POST /subjects/s/versions', bodyOf({ $ref: '#/definitions/a' }))).toBe(42201);
  expect(registry.ok('POST /subjects/s/versions', bodyOf({})).id).toBe(1);
});

test('a stored Avro schema that no value fits is still read, found, referred to and compared with', () => {
  const registry = new TestRegistry();
  const loop = (type: unknown) => ({
    schema: JSON.stringify({ type: 'record', name: 'Loop', fields: [{ name: 'next', type }] }),
  });
  expect(registry.error('POST /subjects/s/versions', loop('Loop')).message).toContain('No value fits the field "next"');
  registry.append(schemaKey('s', 1), { ...loop('Loop'), subject: 's', version: 1, id: 7, deleted: false });
  expect(registry.ok('GET /schemas/ids/7')).toMatchObject(loop('Loop'));
  expect(registry.ok('POST /subjects/s/versions', loop('Loop')).id).toBe(7);
  const references = [{ name: 'Loop', subject: 's', version: 1 }];
  registry.ok('POST /subjects/user/versions', { schema: '["null","Loop"]', references });
  expect(registry.ok('POST /subjects/s/versions', loop(['null', 'Loop'])).version).toBe(2);
});

test.each(['LOGICAL', 'LOGICAL_V3'])('%s is lenient, and needs a level that checks backward', (compatibilityPolicy) => {
  const registry = new TestRegistry();
  const bodyOf = (properties: object) => ({
    schemaType: 'JSON',
    schema: JSON.stringify({ type: 'object', properties }),
  });
  registry.ok('PUT /config/s', { compatibilityPolicy });
  registry.ok('POST /subjects/s/versions', bodyOf({}));
  registry.ok('POST /subjects/s/versions', bodyOf({ note: { type: 'string' } }));

  expect(registry.code('PUT /config/s', { compatibility: 'FORWARD' })).toBe(42203);
  registry.ok('PUT /config', { compatibility: 'NONE' });
  expect(registry.error('POST /subjects/s/versions', bodyOf({ a: {} })).message).toContain('cannot be combined');
});

test('an import is not normalized', () => {
  const registry = new TestRegistry();
  const schema = '{"type":"object","properties":{"b":{},"a":{}}}';
  registry.ok('PUT /mode/s', { mode: 'IMPORT' });
  registry.ok('POST /subjects/s/versions?normalize=true', { schemaType: 'JSON', schema, id: 5 });
  expect(registry.ok('GET /schemas/ids/5').schema).toBe(schema);
});
