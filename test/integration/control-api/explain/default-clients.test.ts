// Services share their library's default client ID, which must neither hide a stuck group nor accuse a healthy one.
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../../../../src/base/system.ts';
import { expectCommitted, ORDERS, startGroup, startStuckAndHealthy } from '../../../support/clients/default-groups.ts';
import { transactionalProducer } from '../../../support/clients/open-transactions.ts';
import { securedClient, topicsSeenBy } from '../../../support/clients/secured-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { call } from '../http/http-client.ts';
import { CONFIG, clientOf, coordinatorOf, fetchFrom } from '../reset/clients.ts';
import { disconnect, summary } from './replayed-consumer.ts';

const PATIENT = { timeout: 30_000 };

async function start(options = {}, kind: 'broker' | 'cluster' = 'broker') {
  const nowMs = systemClock.nowMs.bind(systemClock);
  let aheadMs = 0;
  const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => nowMs() + aheadMs);
  onTestFinished(() => clock.mockRestore());
  const kafka = await startTestkit(kind, { topics: [ORDERS, { name: 'refunds' }], config: CONFIG, ...options });
  const findings = async (group?: string) => (await kafka.explain(group === undefined ? {} : { group })).findings;
  const behind = async () => {
    const { json } = await call(kafka.bootstrapServers.split(',')[0], 'GET /api/v1/overview');
    return json.groups.flatMap(({ id, topics }) =>
      topics.flatMap((each) => (each.behind ? `${id} ${each.topic}` : [])),
    );
  };
  return { kafka, findings, behind, pass: (durationMs: number) => (aheadMs += durationMs) };
}

test.each(['broker', 'cluster'] as const)('a %s finds the stuck one of two groups by its offset', async (kind) => {
  const { kafka, findings, behind, pass } = await start({}, kind);
  await startStuckAndHealthy(kafka);
  pass(120_000);

  await expect.poll(behind, PATIENT).toEqual(['billing orders']);
  const [first] = (await findings('billing')).filter(({ partition }) => partition === 0);
  expect(first).toMatchObject({ topic: 'orders', offset: 14, message: expect.stringMatching(/behind .*for 2 min/) });
  expect(summary(await findings('shipping'))).toEqual(['caught-up']);
});

test('a record that has just arrived does not make an idle group behind, even with an old timestamp', async () => {
  const { kafka, behind, pass } = await start();
  const consumer = await startGroup(kafka, 'shipping');
  await expectCommitted(kafka, 'shipping').toEqual([20, 20, 20]);
  consumer.pause([{ topic: 'orders' }]);
  pass(20_000);
  await kafka.produce('orders', [{ value: 'late', partition: 1, timestamp: 1000 }]);
  pass(5000);
  expect(await behind()).toEqual([]);
  pass(6000);
  expect(await behind()).toEqual(['shipping orders']);
});

test('the records of a long transaction count from its commit', async () => {
  const { kafka, behind, pass } = await start();
  const consumer = await startGroup(kafka, 'shipping');
  await expectCommitted(kafka, 'shipping').toEqual([20, 20, 20]);
  consumer.pause([{ topic: 'orders' }]);
  const transaction = await (await transactionalProducer(kafka.bootstrapServers, 'checkout'))('orders');
  pass(20_000);
  await transaction.commit();
  await kafka.records('orders', { atLeast: 61 });
  expect(await behind()).toEqual([]);
  pass(11_000);
  expect(await behind()).toEqual(['shipping orders']);
});

test('a group that had ended before the records arrived is not behind, until it has been back for a while', async () => {
  const { kafka, behind, pass } = await start();
  const consumer = await startGroup(kafka, 'shipping');
  await expectCommitted(kafka, 'shipping').toEqual([20, 20, 20]);
  await consumer.disconnect();
  pass(2000);
  await kafka.produce('orders', ORDERS.records);
  pass(20_000);
  expect(await behind()).toEqual([]);
  await startGroup(kafka, 'shipping', { fails: () => true });
  expect(await behind()).toEqual([]);
  pass(11_000);
  expect(await behind()).toEqual(['shipping orders']);
});

test('a consumer that has moved to another topic leaves a note that no member reads the old one', async () => {
  const { kafka, findings, pass } = await start();
  const first = await startGroup(kafka, 'billing');
  await expectCommitted(kafka, 'billing').toEqual([20, 20, 20]);
  await first.disconnect();
  await startGroup(kafka, 'billing', { topic: 'refunds' });
  await kafka.produce('orders', ORDERS.records);
  pass(11_000);
  expect(await findings('billing')).toContainEqual(
    expect.objectContaining({
      problem: false,
      message: expect.stringMatching(/60 records left in "orders", but no member/),
    }),
  );
});

test('a denial and a wrong password stay with their user while another one works', async () => {
  const [admin, alice, bob] = ['admin', 'alice', 'bob'].map((username) => ({ username, password: 'secret' }));
  const { kafka, findings } = await start({ users: [admin, alice, bob], acl: true });
  await kafka.addAcls([{ principal: 'alice', consumer: true, topic: 'orders', group: 'shipping' }]);
  await startGroup(kafka, 'shipping', { security: { user: alice } });
  await expect(startGroup(kafka, 'billing', { security: { user: bob } })).rejects.toThrow(/Not authorized/);
  const wrong = { user: { ...bob, password: 'wrong' }, retries: 0 };
  await expect(topicsSeenBy(kafka.bootstrapServers, wrong)).rejects.toThrow(/uthentication failed/);
  await kafka.produce('orders', ORDERS.records);
  await expectCommitted(kafka, 'shipping').toEqual([40, 40, 40]);
  await topicsSeenBy(kafka.bootstrapServers, { user: alice });

  const problems = (await findings()).filter(({ problem }) => problem);
  expect(problems.map(({ cause, group }) => [cause, group]).sort()).toEqual([
    ['access-denied', undefined],
    ['login-denied', undefined],
  ]);
  expect(summary(await findings('shipping'))).toEqual(['caught-up']);
});

test('fetches of a deleted topic are on no other group’s page, and end with their connection', async () => {
  const { kafka, findings } = await start();
  const client = await clientOf(kafka.bootstrapServers);
  const consumer = securedClient(kafka.bootstrapServers, {}).consumer({ groupId: 'shipping' });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: async () => undefined });
  await kafka.seek('idle', { topic: 'orders', to: 'earliest' });
  const { id: topicId } = await kafka.topic('refunds');
  await kafka.deleteTopic('refunds');
  const monotonicMs = systemClock.monotonicMs.bind(systemClock);
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 999 }] }];
  await client.send('Fetch', 13, { sessionEpoch: -1, topics });
  const later = vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => monotonicMs() + 5000);
  onTestFinished(() => later.mockRestore());
  await client.send('Fetch', 13, { sessionEpoch: -1, topics });

  const mentions = async (group?: string) => JSON.stringify(await findings(group)).includes('keeps fetching');
  expect([await mentions(), await mentions('shipping'), await mentions('idle')]).toEqual([true, false, false]);
  await disconnect(client);
  expect(summary(await findings()).filter((cause) => cause.endsWith('!'))).toEqual(['no-members!']);
});

test.each(['leaves', 'is removed'])('a report has a group whose member fails after a reset, and %s', async (end) => {
  const { kafka, pass } = await start({ topics: [{ name: 'orders', partitions: 3 }] });
  await coordinatorOf(kafka.bootstrapServers, 'billing');
  const client = await clientOf(kafka.bootstrapServers);
  const { MemberMetadata, MemberAssignment } = kafkajs.AssignerProtocol;
  const { memberId, generationId } = await client.send('JoinGroup', 3, {
    ...{ groupId: 'billing', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000, protocolType: 'consumer' },
    protocols: [{ name: 'range', metadata: MemberMetadata.encode({ version: 0, topics: ['orders'] }) }],
  });
  const member = { groupId: 'billing', memberId };
  const assignment = MemberAssignment.encode({ version: 0, assignment: { orders: [0, 1, 2] } });
  await client.send('SyncGroup', 2, { ...member, generationId, assignments: [{ memberId, assignment }] });
  await client.send('OffsetFetch', 5, {
    groupId: 'billing',
    topics: [{ name: 'orders', partitionIndexes: [0, 1, 2] }],
  });
  await fetchFrom(client, 'orders', 0);
  pass(1000);
  await kafka.reset();
  pass(10);
  await kafka.produce('orders', [{ value: 'first', partition: 0 }]);
  await fetchFrom(client, 'orders', 0);
  if (end === 'leaves') await client.send('LeaveGroup', 2, member);
  await disconnect(client);
  if (end !== 'leaves') await kafka.expireMember('billing', memberId);

  const { text } = await kafka.report();
  expect(text).toMatch(/^Group "billing": no members/m);
  expect(text).toMatch(/^(Problem|Note): Group "billing".* offset 0 of orders-0/m);
});
