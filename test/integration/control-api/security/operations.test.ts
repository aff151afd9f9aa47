import { inspect } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { asAdmin, topicsSeenBy } from '../../../support/clients/secured-client.ts';

const admin = { username: 'admin', password: 'admin-secret' };
const rule = { principal: 'bob', operation: 'READ', topic: 't' } as const;

async function start(options: object = {}) {
  const broker = await Broker.start({ port: 0, ephemeral: true, users: [admin], acl: true, ...options });
  onTestFinished(() => broker.stop());
  return broker;
}

test('without an authorizer, the error says how to enable ACLs, and everything is allowed', async () => {
  const broker = await start({ acl: false });
  const error = {
    code: 'OTTLA_NOT_ENABLED',
    kafkaError: 'SECURITY_DISABLED',
    message: expect.stringContaining('--acl'),
  };
  await expect(broker.acls()).rejects.toMatchObject(error);
  await expect(broker.addAcls(rule)).rejects.toMatchObject(error);
  await expect(broker.removeAcls(rule)).rejects.toMatchObject(error);
  expect(await broker.checkAcl(rule)).toMatchObject({ allowed: true, reason: 'no-authorizer' });
});

test('a change over HTTP is in effect on every broker when the call resolves', { timeout: 60_000 }, async () => {
  // The fourth broker is not a controller, so it forwards every change.
  const cluster = await start({ brokers: 4 });
  const addresses = cluster.bootstrapServers.split(',');
  const remotes = await Promise.all(addresses.map((address) => connect(address, admin)));
  const onAll = (read) => Promise.all(remotes.map(read));
  for (const [index, remote] of remotes.entries()) {
    await remote.addAcls(rule);
    expect(await onAll((each) => each.checkAcl(rule))).toMatchObject(Array(4).fill({ allowed: true }));
    await remote.removeAcls(rule);
    expect(await onAll((each) => each.acls({ topic: 't' }))).toEqual([[], [], [], []]);
    const quotas = { producer_byte_rate: 1000 + index };
    await remote.setQuotas({ clientId: 'c' }, quotas);
    expect(await onAll((each) => each.quotas())).toEqual(Array(4).fill([{ clientId: 'c', quotas }]));
    const user = { username: 'a/b c', password: `secret ${index}` };
    await remote.setUser(user.username, { password: user.password });
    await Promise.all(
      addresses.map((address) => topicsSeenBy(address, { user, mechanism: 'scram-sha-512', retries: 0 })),
    );
  }
});

test('HTTP Basic follows a password as it is set, changed and deleted', async () => {
  const broker = await start();
  const login = (password: string) => connect(broker.bootstrapServers, { username: 'carol', password });
  await broker.setUser('carol', { password: 'one' });
  await login('one');
  await broker.setUser('carol', { password: 'two' });
  await expect(login('one')).rejects.toMatchObject({ code: 'OTTLA_NOT_AUTHENTICATED' });
  await login('two');
  await broker.deleteUser('carol');
  await expect(login('two')).rejects.toMatchObject({ code: 'OTTLA_NOT_AUTHENTICATED' });
});

test('HTTP checks the permission before it reads the body', async () => {
  const broker = await start({
    users: [admin, { username: 'bob', password: 'x' }],
    acls: [{ principal: 'bob', operations: ['DESCRIBE', 'DESCRIBE_CONFIGS'], cluster: true }],
  });
  const headers = { authorization: `Basic ${btoa('bob:x')}`, 'content-type': 'application/json' };
  const statusOf = async (path: string, init = {}) =>
    (await fetch(`http://${broker.bootstrapServers}/api/v1/${path}`, { headers, ...init })).status;
  for (const path of ['acls', 'acls/remove', 'users/x', 'quotas'])
    expect(await statusOf(path, { method: 'POST', body: '{' })).toBe(403);
  for (const path of ['acls', 'users', 'quotas']) expect(await statusOf(path)).toBe(200);
  expect(await statusOf('users/admin/startup')).toBe(403);
});

test('no error quotes a password', async () => {
  const broker = await start();
  const remote = await connect(broker.bootstrapServers, admin);
  for (const options of [
    '987654',
    { password: 987654 },
    { password: '987654\0' },
    { password: '987654'.repeat(1000) },
    { pasword: '987654' },
    { password: '987654', iterations: 1 },
    {},
  ]) {
    for (const each of [broker, remote]) {
      const error = await each.setUser('x', options as never).catch((failure) => failure);
      expect(error.code).toBe('OTTLA_INVALID_ARGUMENT');
      expect(inspect(error)).not.toContain('987654');
    }
  }
  for (const body of ['{"password":x987654}', '"987654"', 'password=987654']) {
    const headers = { authorization: `Basic ${btoa('admin:admin-secret')}`, 'content-type': 'application/json' };
    const response = await fetch(`http://${broker.bootstrapServers}/api/v1/users/x`, { method: 'POST', headers, body });
    expect([response.status, await response.text()]).toEqual([400, expect.not.stringContaining('987654')]);
  }
});

test('a call with one bad rule adds nothing', async () => {
  const broker = await start({ releaseVersion: '4.3' });
  const many = (count: number, topic: string) => Array(count).fill({ principal: 'x', producer: true, topic });
  for (const [rules, message] of [
    [[{ ...rule, permission: 'DENY', host: '127.0.0.0/8' }], /CIDR range.*metadata.version/],
    [[{ ...rule, host: '127.0.0.0/40' }], /^acls\[1\]: .*prefix length/],
    [[{ ...rule, operations: ['RAED'] }], /Did you mean "READ"/],
    [[{ ...rule, resourceType: 'GROUP' }], /together/],
    [[{ ...rule, resourceType: 'CLUSTER', resourceName: 'mine' }], /kafka-cluster/],
    [[{ principal: 'x', consumer: true, topic: 't' }], /needs a topic and a group/],
    [many(3334, 't'), /10000 ACLs/],
    [many(30, 't'.repeat(30_000)), /characters of names/],
  ] as const) {
    await expect(broker.addAcls([rule, ...rules])).rejects.toThrow(message);
  }
  expect(await broker.acls()).toEqual([]);
});

test('a removal finds an address both as it was added here and as another tool stored it', async () => {
  const broker = await start();
  const stored = {
    resourceType: 2,
    resourceName: 't',
    resourcePatternType: 3,
    principal: 'User:bob',
    host: '::1',
    operation: 3,
    permissionType: 3,
  };
  await asAdmin(broker.bootstrapServers, { user: admin }, (client) => client.createAcls({ acl: [stored] }));
  await broker.addAcls({ ...rule, host: '::1' });
  for (const host of ['::1', '0:0:0:0:0:0:0:1'])
    expect(await broker.removeAcls({ ...rule, host: '::1' })).toMatchObject([{ host }]);
});
