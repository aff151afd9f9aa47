// The rules behind the console's dialogs, which belong to the operations.
import { expect, it } from 'vitest';
import { consumeArguments } from '../../../src/toolkit/console/records/export.ts';
import { API_ROOT, ROUTES } from '../../../src/toolkit/control-api/http/routes.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { transactionalProducer } from '../../support/clients/open-transactions.ts';
import { asAdmin } from '../../support/clients/secured-client.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { browser } from '../client/browse/browser.ts';
import { call } from '../control-api/http/http-client.ts';

const ADMIN = { username: 'admin', password: 'secret' };
const BOB = { username: 'bob', password: 'secret' };
const AS_BOB = { authorization: `Basic ${btoa('bob:secret')}` };
const values = (...texts: string[]) => texts.map((value) => ({ value }));

function copy(address: string, topic: string, body: object, headers = {}) {
  return call(address, `POST ${API_ROOT}${ROUTES.copyRecords.path.replace('{topic}', topic)}`, { body, headers });
}

it('copies the records that a dry run counted, and no later ones', async () => {
  const kafka = await startTestkit('broker', {
    topics: [{ name: 'a', records: values('1', '2', '3') }, { name: 'b' }],
  });
  const { json: count } = await copy(kafka.bootstrapServers, 'a', { to: 'b', dryRun: true });
  await kafka.produce('a', values('4', '5'));
  const { json } = await copy(kafka.bootstrapServers, 'a', { to: 'b', cursor: count.startCursor });
  expect([count.copied, json.copied]).toEqual([3, 3]);
  expect((await kafka.records('b')).map((record) => record.text())).toEqual(['1', '2', '3']);
});

it("aborts neither a transaction that has ended, nor its producer's next one", async () => {
  const kafka = await startTestkit('remote broker', { topics: [{ name: 'orders' }] });
  const begin = await transactionalProducer(kafka.bootstrapServers, 'billing');
  const target = { transactionalId: 'billing', topic: 'orders', partition: 0, startOffset: 0 };
  await (await begin('orders')).commit();
  for (const ended of [target, { transactionalId: 'billing' }])
    await expect(kafka.abortTransaction(ended)).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
  const next = await begin('orders');
  await expect(kafka.abortTransaction(target)).rejects.toThrow('has already ended');
  await next.commit();
  const last = await begin('orders');
  await kafka.abortTransaction({ ...target, startOffset: 4 });
  await expect(last.commit()).rejects.toThrow();
  expect(await kafka.records('orders')).toHaveLength(2);
});

it('changes nothing if a soft-deleted referrer blocks a permanent deletion', async () => {
  const kafka = await startTestkit('broker');
  await kafka.registerSchema('money', { schema: '{"type":"fixed","name":"Money","size":8}' });
  const references = [{ name: 'Money', subject: 'money', version: 1 }];
  await kafka.registerSchema('order', { schema: '{"type":"array","items":"Money"}', references });
  await kafka.deleteSubject('order');
  await expect(kafka.deleteSubject('money', { permanent: true })).rejects.toThrow('Nothing was changed');
  expect(await kafka.schemas()).toMatchObject([{ subject: 'money' }]);
});

it('refuses names that can never match, and still removes such entries', async () => {
  const kafka = await startTestkit('broker', { users: [ADMIN], acl: true });
  const rule = { principal: 'bob', topic: 'orders', operation: 'READ' } as const;
  const refused = [
    () => kafka.setUser('User:bob', { password: 'secret' }),
    () => kafka.setQuotas({ user: 'User:bob' }, { producer_byte_rate: 1000 }),
    ...[{ user: '*' }, { clientId: 'app*' }].map((entity) => () => kafka.setQuotas(entity, { producer_byte_rate: 1 })),
    ...['orders, secret', 'ord*', '..'].flatMap((topic) => [
      () => kafka.addAcls({ ...rule, topic }),
      () => kafka.fault({ api: 'Produce', topic, disconnect: true }),
    ]),
    ...['user:bob', 'Users:bob', 'User:User:bob', 'User:'].map(
      (principal) => () => kafka.addAcls({ ...rule, principal }),
    ),
  ];
  for (const add of refused) await expect(add()).rejects.toMatchObject({ code: 'OTTLA_INVALID_ARGUMENT' });
  expect([await kafka.acls(), await kafka.quotas()]).toEqual([[], []]);

  const acl = {
    resourceType: 2,
    resourceName: 'ord*',
    resourcePatternType: 3,
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  await asAdmin(kafka.bootstrapServers, { user: ADMIN }, (admin) =>
    admin.createAcls({ acl: [{ ...acl, principal: 'user:bob' }] }),
  );
  expect(await kafka.removeAcls(await kafka.acls())).toHaveLength(1);
  await kafka.setQuotas({ user: 'User:bob', clientId: '*' }, { producer_byte_rate: null });
});

it('says that a failed write may have been stored, if one of its attempts timed out', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
  const produce = async () => (await clientCli('--bootstrap', kafka.bootstrapServers)('produce orders once')).stderr;
  await kafka.fault({ api: 'Produce', error: 'INVALID_RECORD' });
  expect(await produce()).not.toContain('may have been stored');

  await kafka.fault({ api: 'Produce', error: 'REQUEST_TIMED_OUT', when: 'after' });
  await kafka.fault({ api: 'Produce', error: 'INVALID_RECORD' });
  expect(await produce()).toMatch(/INVALID_RECORD.*may have been stored/s);
  expect(await kafka.records('orders')).toHaveLength(1);
});

it("offers a command that prints a view's records", async () => {
  const records = ['paid', 'open', 'paid', 'paid'].map((status, id) => ({
    value: { status, id },
    timestamp: Date.now() - id,
  }));
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
  await kafka.produce('orders', records);
  const { run } = browser(() => kafka.bootstrapServers);
  for (const selection of [
    { topic: 'orders', search: '"status": "paid"', offset: 2 },
    { topic: 'orders', filter: 'value.id == 0 || value.id == 3', order: 'oldest', offset: 1 },
    { topic: 'orders', partition: 0, timestamp: records[2]!.timestamp },
  ] as const) {
    const offsetsIn = (lines: string) =>
      lines
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).offset)
        .sort();
    const printed = await outputOf(clientCli('--bootstrap', kafka.bootstrapServers)(consumeArguments(selection)));
    expect(offsetsIn(printed)).toEqual(offsetsIn((await run('exportRecords', selection)).lines));
  }
});

it('reports a missing leader in a download, and copies nothing without it', async () => {
  const topics = [
    { name: 'orders', partitions: 3, replicas: 1 },
    { name: 'copy', replicas: 3 },
  ];
  const cluster = await startTestkit('cluster', { topics });
  await cluster.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ value: 'v', partition })),
  );
  const lost = (await cluster.topic('orders')).partitions.find(({ leader }) => leader === 3)!.partition;
  await cluster.kill(3);
  const [address] = cluster.bootstrapServers.split(',');
  const download = await browser(() => address!).run('exportRecords', { topic: 'orders' });
  expect(download).toMatchObject({ count: 2, unavailable: [lost] });
  const { json } = await copy(address!, 'orders', { to: 'copy' });
  expect(json).toMatchObject({ message: expect.stringContaining(`Could not read partition ${lost}`) });
  expect(await cluster.records('copy')).toEqual([]);
});

it('lets a user who may only read one topic list and download it, and says what a copy lacks', async () => {
  const topics = [{ name: 'orders', records: values('a') }, { name: 'copy' }];
  const kafka = await startTestkit('broker', { users: [ADMIN, BOB], acl: true, topics });
  await kafka.addAcls({ principal: 'bob', topic: 'orders', operation: 'READ' });
  const { run, all } = browser(() => kafka.bootstrapServers, AS_BOB);
  expect(await all({ topic: 'orders' })).toHaveLength(1);
  expect(await run('exportRecords', { topic: 'orders' })).toMatchObject({ count: 1 });
  const attempt = async (dryRun: boolean) =>
    (await copy(kafka.bootstrapServers, 'orders', { to: 'copy', dryRun }, AS_BOB)).json;
  for (const dryRun of [true, false])
    expect(await attempt(dryRun)).toMatchObject({
      code: 'OTTLA_NOT_AUTHORIZED',
      message: expect.stringContaining('"copy"'),
    });
  await kafka.addAcls({ principal: 'bob', topic: 'copy', operation: 'WRITE' });
  expect(await attempt(false)).toMatchObject({ copied: 1 });
});
