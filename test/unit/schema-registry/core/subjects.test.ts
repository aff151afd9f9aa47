import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { accessOf } from '../../../../src/toolkit/schema-registry/request-access.ts';
import { avro, schemaKey, TestRegistry, uses } from './test-registry.ts';

const [A, A2, B] = [avro('A', 'x'), avro('A', 'x', 'y='), avro('B', 'x')];
let registry: TestRegistry;
beforeEach(() => {
  registry = new TestRegistry();
});

function md5(...parts: (string | Buffer)[]): string {
  const hex = createHash('md5')
    .update(Buffer.concat(parts.map((part) => Buffer.from(part))))
    .digest('hex');
  return hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

describe('registration', () => {
  it('returns the same entry from every route', () => {
    const entry = { subject: 'a/b c', version: 1, id: 1, guid: md5(A), schemaType: 'AVRO', schema: A };
    expect(registry.register('a/b c', JSON.stringify(JSON.parse(A), null, 2))).toEqual(entry);
    const subject = '/subjects/a%2Fb%20c';
    const versions = ['1', 'latest', '-1'].map((version) => `${subject}/versions/${version}`);
    for (const path of [...versions, '/schemas/ids/1']) {
      expect(registry.ok(`GET ${path}`)).toEqual(entry);
      expect(registry.send(`GET ${path}/schema`).response).toEqual({ status: 200, body: A });
    }
    expect(registry.ok(`GET /schemas/guids/${entry.guid.toUpperCase()}`)).toEqual(entry);
    expect(registry.ok(`POST ${subject}`, { schema: A })).toEqual(entry);
    expect(registry.ok('GET /schemas')).toEqual([entry]);
  });

  it('gives an equal schema one id in all subjects, and writes nothing for a repetition', () => {
    const ids = [
      ['b', A],
      ['b', A2],
      ['a', A2],
      ['c', B],
    ].map(([subject, text]) => registry.register(subject!, text!).id);
    expect(ids).toEqual([1, 2, 2, 3]);
    expect(registry.register('b', A)).toMatchObject({ id: 1, version: 1 });
    expect(registry.log).toHaveLength(4);
    expect(registry.ok('GET /schemas/ids/2/subjects')).toEqual(['a', 'b']);
    expect(registry.ok('GET /schemas/ids/2/versions')).toEqual([
      { subject: 'a', version: 1 },
      { subject: 'b', version: 2 },
    ]);
    expect(registry.ok('GET /schemas/ids/2?subject=b&fetchMaxId=true')).toMatchObject({ subject: 'b', maxId: 3 });
    expect(registry.ok('GET /schemas/ids/2?subject=unknown')).toMatchObject({ schema: A2 });
  });

  it('ignores unknown and null fields, id -1 and version 0', () => {
    const fields = { schemaType: null, references: null, metadata: null, id: -1, version: 0, other: [1] };
    expect(registry.register('a', A, fields)).toMatchObject({ id: 1, version: 1 });
  });

  it('accepts only the next version', () => {
    expect(registry.code('POST /subjects/a/versions', { schema: A, version: 2 })).toBe(42201);
    expect(registry.register('a', A, { version: 1 }).version).toBe(1);
  });

  it('normalizes for the parameter or the config', () => {
    const [one, other] = ['{"type":"int","b":1,"a":2}', '{"type":"int","a":2,"b":1}'];
    expect(registry.register('a', one).id).not.toBe(registry.register('b', other).id);
    expect(registry.ok('POST /subjects/c/versions?normalize=TRUE', { schema: one })).toMatchObject({
      id: 2,
      schema: other,
    });
    expect(registry.ok('POST /subjects/c', { schema: one }).version).toBe(1);
    registry.ok('PUT /config', { normalize: true });
    expect(registry.ok('POST /subjects/c', { schema: one }).id).toBe(2);
  });

  it('keeps the type of each format, and serializes Protobuf on request', () => {
    const proto = registry.register('p', 'syntax="proto3"; message M { int32 a=1; }', { schemaType: 'PROTOBUF' });
    const { schema } = registry.ok('GET /schemas/ids/1?format=serialized');
    expect(schema).toMatch(/^[A-Za-z0-9+/=]+$/);
    expect(registry.register('p', schema, { schemaType: 'PROTOBUF' })).toEqual(proto);
    registry.register('j', '{ "type": "object" }', { schemaType: 'JSON' });
    expect(registry.ok('GET /schemas/ids/2?format=serialized')).toMatchObject({
      schemaType: 'JSON',
      schema: '{"type":"object"}',
    });
  });

  it('makes metadata and rules part of the identity, and inherits them', () => {
    const metadata = { tags: { x: ['PII'] }, properties: { b: '2', a: '1' }, sensitive: ['a'] };
    const ruleSet = { domainRules: [{ name: 'positive', kind: 'CONDITION', type: 'CEL', expr: 'message.x > 0' }] };
    const plain = registry.register('a', A);
    const described = registry.register('a', A, { metadata, ruleSet });
    expect(described).toMatchObject({ id: 2, version: 2, metadata, ruleSet });
    expect(described.guid).not.toBe(plain.guid);
    const reordered = { ...metadata, properties: { a: '1', b: '2' } };
    expect(registry.register('b', A, { metadata: reordered, ruleSet }).id).toBe(2);
    expect(registry.register('a', A2)).toMatchObject({ version: 3, metadata, ruleSet });
    expect(registry.register('a', A2).version).toBe(3);
    expect(registry.register('a', avro('A'), { metadata: {}, ruleSet: {} })).not.toHaveProperty('metadata');
    expect(registry.ok('GET /subjects/a/metadata?key=a&value=1&key=b&value=2').version).toBe(3);
    expect(registry.code('GET /subjects/a/metadata?key=a&value=2')).toBe(40403);
  });

  it('merges the default and override metadata and rules of the config', () => {
    registry.ok('PUT /config', {
      defaultMetadata: { properties: { a: 'default', b: 'default' } },
      overrideMetadata: { properties: { c: 'override' } },
      defaultRuleSet: { domainRules: [{ name: 'r', expr: 'default' }, { name: 's' }] },
    });
    const own = {
      metadata: { properties: { b: 'own', c: 'own' } },
      ruleSet: { domainRules: [{ name: 'r', expr: 'own' }] },
    };
    expect(registry.register('a', A, own)).toMatchObject({
      metadata: { properties: { a: 'default', b: 'own', c: 'override' } },
      ruleSet: { domainRules: [{ name: 's' }, { name: 'r', expr: 'own' }] },
    });
    expect(registry.register('a', A, own).version).toBe(1);
  });

  it('treats __proto__ as a plain name', () => {
    const body = `{"schema":"\\"int\\"","metadata":{"properties":{"__proto__":"x"}}}`;
    expect(registry.send('POST /subjects/__proto__/versions', body).response.body).toContain('{"__proto__":"x"}');
    expect(registry.ok('GET /subjects/__proto__/metadata?key=__proto__&value=x').id).toBe(1);
    expect(registry.code('GET /constructor')).toBe(404);
  });
});

describe('lists', () => {
  it('are sorted, filtered and paged', () => {
    for (const subject of ['b2', 'a', 'b1', 'gone']) registry.register(subject, A);
    registry.register('a', A2);
    registry.ok('DELETE /subjects/gone');
    expect(registry.ok('GET /subjects/?subjectPrefix=&other=1')).toEqual(['a', 'b1', 'b2']);
    expect(registry.ok('GET /subjects?subjectPrefix=b')).toEqual(['b1', 'b2']);
    expect(registry.ok('GET /subjects?offset=1&limit=1')).toEqual(['b1']);
    expect(registry.ok('GET /subjects?offset=2&limit=-1&deleted=True')).toEqual(['b2', 'gone']);
    expect(registry.ok('GET /subjects?deletedOnly=true')).toEqual(['gone']);
    expect(registry.ok('GET /subjects/a/versions?offset=1')).toEqual([2]);
    expect(registry.ok('GET /schemas?latestOnly=true&limit=2')).toMatchObject([
      { subject: 'a', version: 2 },
      { subject: 'b1' },
    ]);
    expect(registry.ok('GET /schemas/ids/1/subjects?deleted=true&offset=3')).toEqual(['gone']);
  });

  it('has the constant routes', () => {
    expect(registry.ok('GET /')).toEqual({});
    expect(registry.ok('GET //schemas/types')).toEqual(['JSON', 'PROTOBUF', 'AVRO']);
    expect(registry.ok('GET /associations/resources/-/orders?resourceType=topic')).toEqual([]);
  });
});

describe('deletion', () => {
  beforeEach(() => {
    registry.register('a', A);
    registry.register('a', A2);
  });

  it('hides a soft-deleted version, but resolves its id and counts its number', () => {
    expect(registry.ok('DELETE /subjects/a/versions/latest')).toBe(2);
    expect(registry.ok('GET /subjects/a/versions')).toEqual([1]);
    expect(registry.ok('GET /subjects/a/versions?deletedOnly=true')).toEqual([2]);
    expect(registry.code('GET /subjects/a/versions/2')).toBe(40402);
    expect(registry.code('POST /subjects/a', { schema: A2 })).toBe(40403);
    expect(registry.ok('POST /subjects/a?deleted=true', { schema: A2 }).version).toBe(2);
    expect(registry.ok('GET /subjects/a/versions/2?deleted=true').id).toBe(2);
    expect(registry.ok('GET /schemas/ids/2').schema).toBe(A2);
    expect(registry.register('a', A2)).toMatchObject({ id: 2, version: 3 });
  });

  it('needs a soft delete before a permanent one, and each only once', () => {
    expect(registry.code('DELETE /subjects/a/versions/1?permanent=true')).toBe(40407);
    registry.ok('DELETE /subjects/a/versions/1');
    expect(registry.code('DELETE /subjects/a/versions/1')).toBe(40406);
    expect(registry.code('DELETE /subjects/a?permanent=true')).toBe(40405);
    expect(registry.ok('DELETE /subjects/a')).toEqual([2]);
    expect(registry.code('DELETE /subjects/a')).toBe(40404);
    expect(registry.code('GET /subjects/a/versions')).toBe(40401);
    expect(registry.ok('DELETE /subjects/a?permanent=true')).toEqual([1, 2]);
    expect(registry.code('DELETE /subjects/a?permanent=true')).toBe(40401);
  });

  it('removes the config, the mode and the unshared ids with the subject, and restarts its versions', () => {
    registry.register('b', A);
    registry.ok('PUT /config/a', { compatibility: 'FULL' });
    registry.ok('PUT /mode/a', { mode: 'READWRITE' });
    registry.purge('/subjects/a');
    expect(['/config/a', '/mode/a', '/schemas/ids/2'].map((path) => registry.code(`GET ${path}`))).toEqual([
      40408, 40409, 40403,
    ]);
    expect(registry.ok('GET /schemas/ids/1').subject).toBe('b');
    expect(registry.register('a', A2)).toMatchObject({ id: 3, version: 1 });
  });
});

describe('references', () => {
  const user = avro('User', 'a:A');
  beforeEach(() => void registry.register('A', A));

  it('pins version -1, and hashes the references into the GUID', () => {
    const entry = registry.register('user', user, { references: [{ name: 'A', subject: 'A', version: -1 }] });
    expect(entry).toMatchObject({ ...uses('A'), guid: md5(user, 'A', 'A', Buffer.from([0, 0, 0, 1])) });
    expect(registry.ok('GET /subjects/A/versions/1/referencedby')).toEqual([2]);
  });

  it('ignores the order of references only when it normalizes', () => {
    registry.register('B', B);
    const schema = avro('User', 'b:B', 'a:A');
    const { id } = registry.register('one', schema, uses('A', 'B'));
    expect(registry.register('two', schema, uses('B', 'A')).id).not.toBe(id);
    expect(registry.ok('POST /subjects/one?normalize=true', { schema, ...uses('B', 'A', 'B') }).id).toBe(id);
  });

  it('refuses a reference that is missing, deleted or of another type', () => {
    expect(registry.error('POST /subjects/user/versions', { schema: user, ...uses('B') })).toEqual({
      code: 42201,
      message: expect.stringContaining('version 1 of subject "B"'),
    });
    expect(registry.code('POST /subjects/j/versions', { schema: '{}', schemaType: 'JSON', ...uses('A') })).toBe(42201);
    registry.ok('DELETE /subjects/A');
    expect(registry.code('POST /subjects/user/versions', { schema: user, ...uses('A') })).toBe(42201);
  });

  it('blocks a soft delete for a live referrer, and a permanent one for any', () => {
    registry.register('user', user, uses('A'));
    expect(registry.error('DELETE /subjects/A')).toEqual({ code: 42206, message: expect.stringContaining('"user"') });
    expect(registry.code('DELETE /subjects/A/versions/1')).toBe(42206);
    registry.ok('DELETE /subjects/user');
    expect(registry.ok('GET /subjects/A/versions/1/referencedby')).toEqual([]);
    registry.ok('DELETE /subjects/A');
    expect(registry.code('DELETE /subjects/A?permanent=true')).toBe(42206);
    expect(registry.ok('GET /schemas/ids/2?format=resolved').schema).toContain(A);
    registry.ok('DELETE /subjects/user?permanent=true');
    registry.ok('DELETE /subjects/A?permanent=true');
  });

  it('finds the version of an Avro schema whose references are written out', () => {
    const entry = registry.register('user', user, uses('A'));
    const { schema } = registry.ok('GET /subjects/user/versions/1?format=resolved');
    expect(schema).toBe(user.replace('"A"', A));
    expect([registry.ok('POST /subjects/user', { schema }), registry.register('user', schema)]).toEqual([entry, entry]);
  });

  it('compares through references', () => {
    registry.register('user', user, uses('A'));
    registry.ok('PUT /config/A', { compatibility: 'NONE' });
    registry.register('A', avro('A', 'x', 'needed'));
    const body = { schema: user, references: [{ name: 'A', subject: 'A', version: 2 }] };
    expect(registry.error('POST /subjects/user/versions', body)).toEqual({
      code: 40901,
      message: expect.stringContaining('needed'),
    });
  });
});

describe('contexts', () => {
  it('have their own ids, subjects and configs', () => {
    registry.register('a', A);
    expect(registry.register(':.c:a', B)).toMatchObject({ subject: ':.c:a', id: 1 });
    expect(registry.ok('POST /contexts/.c/subjects/b/versions', { schema: A })).toMatchObject({
      subject: ':.c:b',
      id: 2,
    });
    expect(registry.ok('GET /contexts')).toEqual(['.', '.c']);
    expect(registry.ok('GET /subjects')).toEqual([':.c:a', ':.c:b', 'a']);
    expect(registry.ok('GET /contexts/.c/subjects')).toEqual([':.c:a', ':.c:b']);
    expect(registry.ok('GET /subjects?subjectPrefix=:.:')).toEqual(['a']);
    expect(registry.ok('GET /subjects?subjectPrefix=:*:a')).toEqual([':.c:a', 'a']);
    expect(registry.ok('GET /subjects/:.:a/versions/1').subject).toBe('a');
    const paths = [
      '/schemas/ids/1',
      '/schemas/ids/1?subject=:.c:',
      '/contexts/c/schemas/ids/1',
      '/schemas/ids/2?subject=b',
    ];
    expect(paths.map((path) => registry.ok(`GET ${path}`).schema)).toEqual([A, B, B, A]);
    expect(registry.code('GET /schemas/ids/2')).toBe(40403);
    expect(registry.ok(`GET /schemas/guids/${md5(A)}/ids`)).toEqual([
      { context: '.', id: 1 },
      { context: '.c', id: 2 },
    ]);
    registry.ok('PUT /contexts/.c/config', { compatibility: 'NONE' });
    registry.register(':.c:a', '"int"');
    expect(registry.code('POST /subjects/a/versions', { schema: '"int"' })).toBe(40901);
  });

  it("resolve a reference in the referrer's context unless it names one", () => {
    registry.register('A', A);
    const schema = avro('User', 'a:A');
    expect(registry.code('POST /subjects/:.c:user/versions', { schema, ...uses('A') })).toBe(42201);
    registry.register(':.c:user', schema, { references: [{ name: 'A', subject: ':.:A', version: 1 }] });
    expect(registry.code('DELETE /subjects/A')).toBe(42206);
  });

  it('can be deleted when they are empty, and still give no id twice', () => {
    registry.register(':.c:a', A);
    expect(registry.code('DELETE /contexts/.c')).toBe(42211);
    registry.purge('/subjects/:.c:a');
    expect(registry.send('DELETE /contexts/.c').response.status).toBe(204);
    expect(registry.ok('GET /contexts')).toEqual(['.']);
    expect(registry.compacted().register(':.c:a', B).id).toBe(2);
  });
});

it.each<[string, unknown, number]>([
  ['GET /subjects/b/versions', undefined, 40401],
  ['GET /subjects/b/versions/latest', undefined, 40401],
  ['POST /subjects/b', { schema: A }, 40401],
  ['DELETE /subjects/b/versions/1', undefined, 40401],
  ['GET /subjects/a/versions/2', undefined, 40402],
  ['DELETE /subjects/a/versions/2', undefined, 40402],
  ['GET /schemas/ids/2', undefined, 40403],
  ['GET /schemas/ids/x/versions', undefined, 40403],
  ['GET /schemas/guids/x', undefined, 40403],
  ['POST /subjects/a', { schema: B }, 40403],
  ['POST /subjects/b/versions', { schema: '{"type":"nothing"}' }, 42201],
  [
    'POST /subjects/b/versions',
    { schema: '{"type":"record","name":"R","fields":[{"name":"x","type":"int","default":"s"}]}' },
    42201,
  ],
  ['POST /subjects/b/versions', { schema: { type: 'int' } }, 42201],
  ['POST /subjects/b/versions', {}, 42201],
  ['POST /subjects/b/versions', { schema: A, schemaType: 'XML' }, 42201],
  ['POST /subjects/b/versions', { schema: A, references: [{ name: 'A' }] }, 42201],
  ['GET /subjects/a/versions/0', undefined, 42202],
  ['GET /subjects/a/versions/2147483648', undefined, 42202],
  ['DELETE /subjects/a/versions/first', undefined, 42202],
  ['POST /subjects/a%00/versions', { schema: A }, 42208],
  ['POST /subjects/__GLOBAL/versions', { schema: A }, 42208],
  ['POST /subjects/:.c:/versions', { schema: A }, 42208],
  ['POST /subjects//versions', { schema: A }, 42208],
  ['POST /subjects/b/versions', { schema: A.padEnd(2 ** 20 + 1) }, 42209],
  ['POST /subjects/b/versions', { schema: A, ruleSet: { domainRules: [{ name: 'r' }, { name: 'r' }] } }, 42210],
  ['POST /subjects/b/versions', '{"schema":', 400],
  ['GET /subjects/%ff/versions', undefined, 400],
  ['GET /subjects?limit=ten', undefined, 400],
  ['GET /subjects/a/other', undefined, 404],
  ['PUT /subjects', { saved: {} }, 405],
])('refuses request %#, %s', (line, body, code) => {
  registry.register('a', A);
  expect(registry.code(line, body)).toBe(code);
});

it.each([
  ['GET /', 'read'],
  ['HEAD /subjects/', 'read'],
  ['POST /subjects/a', 'read'],
  ['POST /compatibility/subjects/a/versions/latest', 'read'],
  ['GET /subjects/%ff/other', 'read'],
  ['POST /contexts/.c/subjects/a/versions?normalize=true', 'write'],
  ['POST /%73ubjects/a/versions', 'write'],
  ['PUT /config/a', 'write'],
  ['DELETE /config/:.c:a', 'write'],
  ['PUT /config/', 'admin'],
  ['PUT /config/:.:', 'admin'],
  ['PUT /config/%3A.c', 'admin'],
  ['PUT /contexts/.c/config', 'admin'],
  ['PUT /mode/a', 'admin'],
  ['DELETE /subjects/a', 'admin'],
  ['DELETE /subjects/a/versions/1', 'admin'],
  ['GET /api/v1/schemas', null],
  ['GET /metrics', null],
])('%s needs the access %s', (line, access) => {
  const [method, url] = line.split(' ') as [string, string];
  expect(accessOf({ method, url })).toBe(access);
});

it('refuses a schema with too many parts, also after another flaw, but reads a stored one', () => {
  const schema = JSON.stringify({ minimum: 'low', anyOf: Array.from({ length: 10_000 }, () => ({})) });
  expect(registry.error('POST /subjects/a/versions', { schemaType: 'JSON', schema })).toEqual({
    code: 42201,
    message: expect.stringContaining('more than 10000 subschemas'),
  });
  registry.append(schemaKey('a', 1), { subject: 'a', version: 1, id: 1, schemaType: 'JSON', schema });
  expect(registry.register('a', '{}', { schemaType: 'JSON' })).toMatchObject({ version: 2 });
});
