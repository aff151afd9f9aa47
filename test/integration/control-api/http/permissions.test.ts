// The cases are generated from the table of permissions in docs/reference/permissions.md.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import {
  displayName,
  OPERATION_CODES,
  type Operation,
  RESOURCE_TYPE_CODES,
} from '../../../../src/security/authorization/acl-types.ts';
import { allRoutes } from '../../../../src/toolkit/control-api/http/routes.ts';
import { acl, aclFilter, askAt, createAcls, deleteAcls, describeAcls } from '../../../support/clients/acls.ts';
import { ACL_SETTINGS, passwordOf, saslSettings } from '../../../support/clusters/secured.ts';
import { freePort } from '../../../support/processes.ts';
import { call, rawConnection } from './http-client.ts';

const RESOURCES = { topic: 'orders', group: 'billing', cluster: 'kafka-cluster' };
const OPERATIONS = Object.keys(OPERATION_CODES) as Operation[];
const IMPLIED_BY = { Describe: ['Read', 'Write', 'Delete', 'Alter'], DescribeConfigs: ['AlterConfigs'] };
const authorization = `Basic ${Buffer.from(`alice:${passwordOf('alice')}`).toString('base64')}`;

/** Such as "Read on the topic". */
type Permission = string;
const EVERY_PERMISSION = Object.keys(RESOURCES).flatMap((resource) =>
  OPERATIONS.map((operation) => `${displayName(operation)} on the ${resource}`),
);

const SCHEMA_WRITERS: Permission[] = ['Write on the topic', 'Alter on the cluster'];

const page = readFileSync(new URL('../../../../docs/reference/permissions.md', import.meta.url), 'utf8');
const documented = page
  .slice(page.indexOf('| Route | Permissions |'))
  .split('\n\n')[0]!
  .split('\n')
  .slice(2)
  .flatMap((row) => {
    const [, routes, permissions, notes] = row.split('|').map((cell) => cell.trim());
    const needed: Permission[] = permissions === 'None' ? [] : permissions!.split('; ');
    return routes!.split(', ').map((route) => ({ route: route.slice(1, -1), needed, notes: notes! }));
  });

let broker: Broker;
let admin: Awaited<ReturnType<typeof askAt>>;
beforeAll(async () => {
  const port = await freePort();
  const config = {
    listeners: `LOGIN://127.0.0.1:0,OPEN://127.0.0.1:${port}`,
    'listener.security.protocol.map': 'LOGIN:SASL_PLAINTEXT,OPEN:PLAINTEXT',
    'inter.broker.listener.name': 'OPEN',
    ...saslSettings(['LOGIN']),
    ...ACL_SETTINGS,
    'super.users': 'User:ANONYMOUS',
  };
  broker = await Broker.start({ port: 0, ephemeral: true, config });
  admin = await askAt(`127.0.0.1:${port}`);
});
afterAll(async () => {
  admin[Symbol.dispose]();
  await broker.stop();
});

/** Replaces the ACLs of alice. */
async function grant(permissions: readonly Permission[]): Promise<void> {
  const acls = permissions.map((permission) => {
    const [name, resource] = permission.split(' on the ');
    return acl({
      resourceType: RESOURCE_TYPE_CODES[resource!.toUpperCase()],
      resourceName: RESOURCES[resource!],
      operation: OPERATION_CODES[OPERATIONS.find((operation) => displayName(operation) === name)!],
    });
  });
  await deleteAcls(admin, [aclFilter()]);
  if (acls.length > 0) await createAcls(admin, acls);
  await expect.poll(async () => (await describeAcls(admin)).length, { interval: 2, timeout: 60_000 }).toBe(acls.length);
}

function implies(given: Permission, needed: Permission): boolean {
  const [name, resource] = needed.split(' on the ');
  return [name, ...(IMPLIED_BY[name!] ?? [])].some((each) => given === `${each} on the ${resource}`);
}

interface Request {
  readonly id?: string;
  readonly query?: string;
  readonly body?: unknown;
  /** The HTTP status that an authorized caller gets, if it is not a success. */
  readonly status?: number;
}

async function newFault(): Promise<Request> {
  return { id: (await broker.fault({ api: 'Produce', hold: true })).id };
}

async function newRun(): Promise<Request> {
  return { id: (await broker.chaos({ crash() {} })).id };
}

async function withSubject(): Promise<Request> {
  await broker.registerSchema('orders-value', { schema: '"int"' });
  return {};
}

/** Prepares what a route needs in addition to the group and the topic, which has one record. */
const REQUESTS: Record<string, () => Request | Promise<Request>> = {
  'POST /topics': () => broker.deleteTopic('orders').then(() => ({ body: { name: 'orders' } })),
  'POST /topics/{topic}/records': () => ({ body: [{ value: 'b' }] }),
  'GET /topics/{topic}/record-at': () => ({ query: '?partition=0&offset=0' }),
  'POST /topics/{topic}/tail': () => ({ body: { position: Buffer.from('["",[null,null]]').toString('base64url') } }),
  'POST /topics/{topic}/configs': () => ({ body: { configs: { 'retention.ms': 1e9 } } }),
  'POST /brokers/{broker}/configs': () => ({ body: { configs: { 'message.max.bytes': 2e6 } } }),
  // A broker that is not part of a local cluster refuses these with OTTLA_NOT_ENABLED.
  ...Object.fromEntries(
    ['kill', 'restart', 'pause', 'isolate', 'heal'].map((action) => [
      `POST /brokers/{broker}/${action}`,
      () => ({ status: 403 }),
    ]),
  ),
  'GET /schemas/{subject}': withSubject,
  'GET /schemas/{subject}/example': withSubject,
  'DELETE /schemas/{subject}': withSubject,
  'POST /schemas/{subject}': () => ({ body: { schema: '"int"' } }),
  'POST /schemas/{subject}/check': () => ({ body: { schema: '"int"' } }),
  'POST /schemas/{subject}/compatibility': () => ({ body: { level: 'FULL' } }),
  'POST /groups/{group}/seek': () => ({ body: { topic: 'orders', to: 'latest' } }),
  'POST /groups/{group}/members/{memberId}/expire': () => ({ status: 404 }),
  'POST /groups/{group}/configs': () => ({ body: { configs: { 'share.auto.offset.reset': 'earliest' } } }),
  'POST /topics/{topic}/partitions': () => ({ body: { count: 1 } }),
  'POST /topics/{topic}/trim': () => ({ body: { to: 'latest' } }),
  'POST /topics/{topic}/copy': () => ({ body: { to: 'copies', filter: 'false' } }),
  'POST /transactions/abort': () => ({ body: { topic: 'orders', partition: 0, startOffset: 0 }, status: 404 }),
  'POST /acls': () => ({ body: { acls: [{ principal: 'bob', producer: true, topic: 'other' }] } }),
  'POST /acls/remove': () => ({ body: { acls: [{ principal: 'bob', producer: true, topic: 'other' }] } }),
  'GET /acls/check': () => ({ query: '?principal=bob&operation=READ&topic=other' }),
  'POST /users/{user}': () => ({ body: { password: 'secret' } }),
  'DELETE /users/{user}': () => broker.setUser('dora', { password: 'secret' }).then(() => ({})),
  'POST /quotas': () => ({ body: { user: 'dora', quotas: { producer_byte_rate: 1024 } } }),
  'POST /wait': () => ({ body: { group: 'billing', members: 0, timeoutMs: 60_000 } }),
  'POST /faults': () => ({ body: { api: 'Produce' } }),
  'GET /faults/{id}': newFault,
  'DELETE /faults/{id}': newFault,
  'POST /faults/{id}/release': newFault,
  'POST /faults/{id}/wait': async () => ({ ...(await newFault()), body: { timeoutMs: 0 }, status: 504 }),
  'GET /chaos/{id}': newRun,
  'POST /chaos/{id}/stop': newRun,
  'POST /chaos/{id}/wait': async () => ({ ...(await newRun()), body: { timeoutMs: 0 } }),
  'POST /chaos/{id}/crashed': async () => ({ ...(await newRun()), body: { number: 1 }, status: 404 }),
  'POST /delivery/verify': () => ({ body: { from: 'orders', id: { expression: 'valueText' }, ids: ['a'] } }),
  'POST /advance': () => ({ body: { duration: 1 } }),
  'GET /kdc': () => ({ status: 403 }),
  'POST /kdc': () => ({ status: 403 }),
  async 'GET /snapshots/{id}'() {
    // A reset keeps the registry's topic, for which the caller would need the same permissions.
    if ((await broker.topics()).some(({ name }) => name === '_schemas')) await broker.deleteTopic('_schemas');
    return { id: (await broker.snapshot()).id };
  },
  'DELETE /snapshots/{id}': async () => ({ id: (await broker.snapshot()).id }),
};

async function prepare(route: string) {
  await broker.reset({ deleteTopics: true });
  await broker.produce('orders', [{ value: 'a' }]);
  await broker.seek('billing', { topic: 'orders', to: 'earliest' });
  const { id, query = '', body, status } = (await REQUESTS[route]?.()) ?? {};
  const fields = { ...RESOURCES, id, broker: '1', user: 'dora', memberId: 'absent', subject: 'orders-value' };
  const line = `${route.replace(' ', ' /api/v1').replace(/\{(\w+)\}/g, (_, field) => fields[field])}${query}`;
  return { line, status, send: () => call(broker.bootstrapServers, line, { body, headers: { authorization } }) };
}

describe('the documented permissions', () => {
  it('cover every route once, and are valid', () => {
    const routes = allRoutes().map(([, { method, path }]) => `${method} ${path}`);
    expect(documented.map(({ route }) => route).sort()).toEqual(routes.sort());
    expect(EVERY_PERMISSION).toEqual(expect.arrayContaining(documented.flatMap(({ needed }) => needed)));
  });

  it.each(documented)('are necessary and sufficient for $route', async ({ route, needed, notes }) => {
    const { line, status, send } = await prepare(route);
    if (needed.length > 0 && !route.startsWith('GET')) {
      await grant([]);
      const headers = `Host: localhost\r\nAuthorization: ${authorization}\r\nContent-Type: application/json`;
      const request = `${line} HTTP/1.1\r\n${headers}\r\nContent-Length: 10\r\nExpect: 100-continue\r\n\r\n`;
      const first = await rawConnection(broker.bootstrapServers, request).until(/\r\n/);
      expect(first, 'before the body').toMatch(/^HTTP\/1.1 403/);
    }
    for (const missing of needed) {
      // A note names a permission that can replace the one on the topic.
      const alternatives = route.includes('/schemas') ? SCHEMA_WRITERS : [missing.replace('topic', 'cluster')];
      const isAlternative = (each: Permission) => notes.includes(each) && alternatives.includes(each);
      await grant(EVERY_PERMISSION.filter((each) => !implies(each, missing) && !isAlternative(each)));
      expect(await send(), `without ${missing}`).toMatchObject({ status: 403, json: { code: 'OTTLA_NOT_AUTHORIZED' } });
    }
    await grant(needed);
    const response = await send();
    expect(status === undefined ? [200, 201, 204] : [status], response.text).toContain(response.status);
    expect(response.json?.code).not.toBe('OTTLA_NOT_AUTHORIZED');
    const nothing = { topics: [], producers: [], groups: [], readers: [], problems: [] };
    if (route === 'GET /report') expect(response.json.text).not.toMatch(/orders|billing/);
    else if (needed.length === 0)
      expect(response.json).toEqual(route === 'GET /overview' ? expect.objectContaining(nothing) : []);
  });

  it.each([
    ['POST /topics', ['Create on the cluster'], 201],
    ['DELETE /topics/{topic}', ['Delete on the cluster', 'Describe on the topic'], 204],
    ['GET /schemas/{subject}', ['Write on the topic'], 200],
    ['POST /schemas/{subject}', ['Alter on the cluster'], 200],
    ['POST /wait', ['Read on the group'], 204],
  ])('have the noted alternative for %s', async (route, permissions, status) => {
    const { send } = await prepare(route);
    await grant(permissions);
    expect((await send()).status).toBe(status);
  });

  it('refuse a copy without Write on its target, and a wait for records without Read', async () => {
    await prepare('POST /wait');
    await broker.createTopic('copies');
    const post = (path, body) =>
      call(broker.bootstrapServers, `POST /api/v1${path}`, { body, headers: { authorization } });
    await grant(['Read on the topic', 'Write on the topic']);
    for (const dryRun of [false, true])
      expect((await post('/topics/orders/copy', { to: 'copies', dryRun })).status).toBe(403);
    await grant(['Describe on the topic']);
    for (const filter of ['true', 'not valid'])
      expect((await post('/wait', { topic: 'orders', filter })).status).toBe(403);
  });

  it('let a reader of a topic decode its records', async () => {
    await prepare('GET /schemas/{subject}');
    await broker.produce('orders', [{ value: 7 }], { valueSchema: 'orders-value' });
    await grant(['Read on the topic']);
    const line = 'GET /api/v1/topics/orders/records?decode=true';
    const { json } = await call(broker.bootstrapServers, line, { headers: { authorization } });
    expect(json.at(-1).decodedValue).toBe(7);
  });

  it('let a wait for a topic pass only with Describe on the topic', async () => {
    await prepare('POST /wait');
    const options = { body: { topic: 'orders', timeoutMs: 60_000 }, headers: { authorization } };
    for (const [resource, status] of [
      ['group', 403],
      ['topic', 204],
    ]) {
      await grant([`Describe on the ${resource}`]);
      expect((await call(broker.bootstrapServers, 'POST /api/v1/wait', options)).status).toBe(status);
    }
  });

  it.each([
    ['GET /topics', 'Describe on the topic', 'orders'],
    ['GET /partitions', 'Describe on the topic', 'orders'],
    ['GET /topic-statistics', 'Describe on the topic', 'orders'],
    ['GET /groups', 'Describe on the group', 'billing'],
    ['GET /groups', 'Describe on the cluster', 'billing'],
    ['GET /group-overviews', 'Describe on the group', 'billing'],
    ['GET /group-overviews', 'Describe on the cluster', 'billing'],
    ['GET /groups/{group}', 'Describe on the group', 'billing'],
  ])('limit %s with %s to showing %s', async (route, permission, name) => {
    const { send } = await prepare(route);
    await grant([permission]);
    // The length tells an internal topic's name from a random topic ID that contains two underscores.
    expect([...new Set((await send()).text.match(/orders|billing|__[a-z_]{16,}/g))]).toEqual([name]);
  });
});
