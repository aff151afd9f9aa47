// The cause of a failure survives the end of its consumer, and a long list of partitions.
import { Consumer } from '@platformatic/kafka';
import { expect, test } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { records, start, summary } from './replayed-consumer.ts';

/** By default, this library starts at the end, and does not look up the group's offsets. */
async function runConsumers(kafka, groupIds: string[], mode = 'latest') {
  const bootstrapBrokers = kafka.bootstrapServers.split(',');
  const consumers = groupIds.map((groupId) => new Consumer({ groupId, clientId: 'app', bootstrapBrokers }));
  const streams = await Promise.all(
    consumers.map((each) => each.consume({ topics: ['orders'], maxWaitTime: 50, mode, autocommit: false })),
  );
  for (const stream of streams) stream.resume();
  await Promise.all(streams.map((stream) => new Promise((resolve) => stream.on('fetch', resolve))));
  for (const stream of streams) await stream.close();
  for (const consumer of consumers) await consumer.close();
}

const findingsOf = async (kafka, group: string) => (await kafka.explain({ group })).findings;

test.each(['broker', 'cluster'])(
  'a consumer without lookups keeps its late start after it has closed (%s)',
  async (kind) => {
    const kafka = await startTestkit(kind, { topics: [{ name: 'orders' }] });
    await kafka.produce('orders', records(1));
    for (const group of ['crm', 'later']) {
      await runConsumers(kafka, [group]);
      await expect.poll(async () => summary(await findingsOf(kafka, group))).toEqual(['started-at-latest']);
    }
    expect((await kafka.explain({ relevant: true })).text).toContain('so it skipped 1 earlier record');
  },
);

test('if its fetches may be those of another group, the remedy does not skip the record again', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
  await kafka.produce('orders', records(1));
  await runConsumers(kafka, ['crm', 'billing']);
  await expect
    .poll(() => findingsOf(kafka, 'crm'))
    .toMatchObject([
      { cause: 'no-members', problem: true, remedy: expect.stringContaining("fallbackMode: 'earliest'") },
    ]);
});

test('one that started at the beginning still has its backlog as a problem', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }] });
  await kafka.produce('orders', records(1));
  await runConsumers(kafka, ['crm'], 'earliest');
  await kafka.produce('orders', records(10));
  await expect
    .poll(() => findingsOf(kafka, 'crm'))
    .toMatchObject([{ cause: 'no-members', problem: true, remedy: expect.not.stringContaining('fallbackMode') }]);
});

test('a finding about a partition with a small lag names those that are far behind', async () => {
  const { kafka, consumer, findings, pass } = await start({ partitions: 2 });
  await kafka.produce('jobs', records(100, 1));
  const { lookUp, fetch } = await consumer();
  await lookUp();
  await fetch([0, 0]);
  await fetch([5, 0]);
  pass(20_000);
  expect(await findings()).toMatchObject([
    { partition: 0, message: expect.stringContaining('larger in jobs-1 (100)') },
  ]);
});

test('a finding lists the partitions with the largest lag, and counts the others', async () => {
  const { kafka, consumer, findings } = await start({ partitions: 6 });
  for (const partition of [1, 2, 3, 4, 5]) await kafka.produce('jobs', records(5 + partition, partition));
  const { lookUp, fetch } = await consumer();
  await lookUp();
  await fetch([0, 0, 0, 0, 0, 0]);

  const [{ message }] = await findings();
  expect(message.match(/jobs-\d/g)).toEqual(['jobs-5', 'jobs-4', 'jobs-3', 'jobs-2', 'jobs-1']);
  expect(message).toMatch(/a lag of 45 in .*, and 1 more/);
});
