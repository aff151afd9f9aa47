// Another program deletes the same closed segment from every copy of a partition while the brokers are stopped.
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { securedClient } from '../support/clients/secured-client.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { temporaryFolder } from '../support/processes.ts';

/** Two of these do not fit into one segment. */
const LARGE = Buffer.alloc(600_000);

test('the other records are served, the offsets continue, and an aborted record stays aborted', async () => {
  const folder = temporaryFolder('deleted-segment');
  const small = ['offsets.topic', 'transaction.state.log'].map((prefix) => `--override=${prefix}.num.partitions=1`);
  const cluster = await ProcessCluster.start(folder.path, 3, ...small);
  const kafka = securedClient(cluster.bootstrap, {});
  const [admin, producer, writer] = [kafka.admin(), kafka.producer(), kafka.producer({ transactionalId: 'writer' })];
  const consumer = kafka.consumer({ groupId: 'readers', maxWaitTimeInMs: 50 });
  const disconnect = () => Promise.all([admin, producer, writer, consumer].map((client) => client.disconnect()));
  onTestFinished(async () => {
    await disconnect();
    await cluster.stop();
    folder.remove();
  });
  const deleteSegment = (brokerId: number, topic: string, index: number) => {
    const log = join(cluster.dataDir, `broker-${brokerId}`, `${topic}-0`);
    const segments = readdirSync(log).filter((name) => name.endsWith('.log'));
    rmSync(join(log, segments.sort()[index]!));
  };

  await Promise.all([admin.connect(), producer.connect(), writer.connect()]);
  const topics = Object.entries({ shared: [1, 2, 3], sole: [1] }).map(([topic, replicas]) => ({
    topic,
    replicaAssignment: [{ partition: 0, replicas }],
    configEntries: [{ name: 'segment.bytes', value: '1048576' }],
  }));
  await admin.createTopics({ topics, waitForLeaders: false });
  for (const key of 'abcd') await producer.send({ topic: 'shared', messages: [{ key, value: LARGE }] });
  const aborted = await writer.transaction();
  for (const key of 'ab') await aborted.send({ topic: 'sole', messages: [{ key, value: LARGE }] });
  await aborted.abort();
  const committed = await writer.transaction();
  await committed.send({ topic: 'sole', messages: [{ key: 'c', value: LARGE }] });
  await committed.commit();
  await disconnect();

  await cluster.stop();
  for (const brokerId of [1, 2, 3]) deleteSegment(brokerId, 'shared', 0);
  deleteSegment(1, 'sole', 1);
  await cluster.start();

  const received: string[] = [];
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: ['shared', 'sole'], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ topic, message }) => void received.push(`${topic} ${message.key}`) });
  await expect.poll(() => received.toSorted()).toEqual(['shared b', 'shared c', 'shared d', 'sole c']);
  expect(await producer.send({ topic: 'shared', messages: [{ value: 'e' }] })).toMatchObject([{ baseOffset: '4' }]);
  expect(cluster.output().match(/serving the records after them/g)).toHaveLength(2);
});
