import { expect, test } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { batchOf } from '../../../support/disks/logs.ts';
import { withStoredRecords } from '../../../support/large-batches.ts';
import { CONFIG, clientOf, coordinatorOf } from '../reset/clients.ts';

async function start() {
  const config = { ...CONFIG, 'auto.create.topics.enable': false };
  const kafka = await startTestkit('broker', { topics: [{ name: 'jobs' }], config });
  const client = await clientOf(await coordinatorOf(kafka.bootstrapServers, 'workers'));
  const write = (records) =>
    client.send('Produce', 7, {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: 'jobs', partitionData: [{ index: 0, records }] }],
    });
  const fetch = (fetchOffset) =>
    client.send('Fetch', 4, {
      replicaId: -1,
      maxWaitMs: 0,
      topics: [{ topic: 'jobs', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }] }],
    });
  return { kafka, client, write, fetch, findings: async () => (await kafka.explain()).findings };
}

test('a batch that cannot be decompressed explains an empty topic until its producer succeeds', async () => {
  const { write, fetch, findings } = await start();
  await fetch(0);
  expect(await findings()).toMatchObject([{ cause: 'empty-topic', problem: false, topic: 'jobs' }]);
  await write(withStoredRecords(batchOf(['a']), Buffer.from('these bytes are not compressed'), 'gzip'));
  expect(await findings()).toMatchObject([
    { cause: 'record-rejected', problem: true, message: expect.stringMatching(/decompression failed.*gzip/) },
    { cause: 'empty-topic', remedy: expect.stringContaining('refused') },
  ]);
  await expect
    .poll(() => write(batchOf(['a'])).then(findings), { timeout: 20_000 })
    .toMatchObject([{ cause: 'record-rejected', problem: false }]);
});

test('a missing topic is a problem until it exists', async () => {
  const { kafka, client, findings } = await start();
  await client.send('Metadata', 4, { topics: [{ name: 'absent' }], allowAutoTopicCreation: true });
  expect(await findings()).toMatchObject([{ problem: true, command: ['topics', 'create', 'absent'] }]);
  await kafka.createTopic('absent');
  expect(await findings()).toMatchObject([{ cause: 'unknown', problem: false }]);
});

test('a shared transactional ID is one finding, and a problem once it repeats', async () => {
  const { client, findings } = await start();
  const transactionalId = 'shared';
  await client.send('FindCoordinator', 2, { key: transactionalId, keyType: 1 });
  const init = () => client.send('InitProducerId', 1, { transactionalId, transactionTimeoutMs: 60_000 });
  await expect.poll(init, { timeout: 20_000 }).toMatchObject({ errorCode: 0 });
  for (const problem of [false, true]) {
    const { producerId, producerEpoch } = await init();
    await init();
    await client.send('EndTxn', 2, { transactionalId, producerId, producerEpoch, committed: true });
    expect(await findings()).toMatchObject([
      { cause: 'producer-fenced', problem, remedy: expect.stringContaining('its own transactional.id') },
    ]);
  }
});

test('without a cause, a group gets its latest events with repeats counted', async () => {
  const { client, write, fetch, findings } = await start();
  await write(batchOf(['a']));
  await client.send('OffsetFetch', 5, { groupId: 'workers', topics: [{ name: 'jobs', partitionIndexes: [0] }] });
  for (const offset of [9, 9, 9, 0]) await fetch(offset);
  expect(await findings()).toMatchObject([
    { cause: 'unknown', remedy: '' },
    {
      cause: 'unknown',
      message: expect.stringMatching(/Latest events: .*offset 9 .*\(logged 3 times/),
    },
  ]);
});

test('a failover is shown where nothing else explains a failed write', async () => {
  const cluster = await startTestkit('cluster', { topics: [{ name: 'jobs', partitions: 3, replicas: 3 }] });
  expect((await cluster.explain()).findings).toEqual([]);
  await cluster.kill(3);
  await expect
    .poll(async () => (await cluster.explain()).findings)
    .toMatchObject([
      { cause: 'unknown', problem: false, message: expect.stringMatching(/leader of jobs-\d because broker 3/) },
    ]);
});
