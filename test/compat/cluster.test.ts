// Runs kafkajs against three combined nodes in one process. Acknowledged records must survive the death of a leader.
import { type Admin, Kafka, logLevel } from 'kafkajs';
import { afterEach, expect, test } from 'vitest';
import { errorCode } from '../../src/wire/errors.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { TestCluster } from '../support/clusters/cluster.ts';
import { until } from '../support/until.ts';

let cluster: TestCluster | null = null;
let kafka: Kafka;

async function start(): Promise<TestCluster> {
  cluster = await TestCluster.start();
  const retry = { initialRetryTime: 50, retries: 100, maxRetryTime: 500 };
  kafka = new Kafka({ brokers: cluster.bootstrap, logLevel: logLevel.NOTHING, retry });
  return cluster;
}

afterEach(async () => {
  await cluster?.remove();
  cluster = null;
});

/** Retries, because a new topic may not have reached every broker yet. */
async function metadataOf(admin: Admin, ...topics: string[]) {
  return untilSuccessful(
    () => admin.fetchTopicMetadata({ topics }),
    () => true,
  );
}

/** Returns the leader of the internal topic's partition to which `id` hashes. */
async function coordinatorOf(admin: Admin, topic: string, id: string): Promise<number> {
  const metadata = await metadataOf(admin, topic);
  let hash = 0;
  for (let i = 0; i < id.length; i++) hash = (Math.imul(hash, 31) + id.charCodeAt(i)) | 0;
  const partitions = metadata.topics[0]!.partitions;
  const partition = (hash & 0x7fffffff) % partitions.length;
  return partitions.find(({ partitionId }) => partitionId === partition)!.leader;
}

/** Like `until`, but also repeats a request that fails, as requests do while a broker is down. */
const untilSuccessful = (request, isDone) =>
  until(
    () => request().catch(() => null),
    (response) => response !== null && isDone(response),
  );

test('a leader that dies under acks=all loses no acknowledged record, and rejoins the ISR', async () => {
  const running = await start();
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 't', numPartitions: 1, replicationFactor: 3 }], waitForLeaders: true });
  const partition = async () => (await admin.fetchTopicMetadata({ topics: ['t'] })).topics[0]!.partitions[0]!;
  await untilSuccessful(partition, ({ isr }) => isr.length === 3);
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const acknowledged: string[] = [];
  const send = async (value: string): Promise<void> => {
    await producer.send({ topic: 't', acks: -1, messages: [{ value }] });
    acknowledged.push(value);
  };
  for (let i = 0; i < 20; i++) await send(`before-${i}`);
  const { leader } = await partition();
  await running.killNode(leader);
  for (let i = 0; i < 20; i++) await send(`after-${i}`);
  await untilSuccessful(partition, (moved) => moved.leader !== leader);
  await running.startNode(leader);
  await untilSuccessful(partition, ({ isr }) => isr.length === 3);
  await producer.disconnect();
  await admin.disconnect();

  const consumer = kafka.consumer({ groupId: 'g' });
  await consumer.connect();
  await consumer.subscribe({ topic: 't', fromBeginning: true });
  const consumed: string[] = [];
  await new Promise<void>((resolve) => {
    void consumer.run({
      eachMessage: async ({ message }) => {
        consumed.push(message.value!.toString());
        if (consumed.length >= acknowledged.length) resolve();
      },
    });
  });
  await consumer.disconnect();
  expect(consumed).toEqual(acknowledged);
});

test('a group and a transactional producer continue after the transaction coordinator dies', async () => {
  const running = await start();
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 't', numPartitions: 3, replicationFactor: 3 }], waitForLeaders: true });
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: 'x' });
  await producer.connect();
  const commit = async (values: readonly string[]): Promise<void> => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 't', messages: values.map((value, partition) => ({ value, partition })) });
    await transaction.commit();
  };
  await commit(['a0', 'a1', 'a2']);

  const consumer = kafka.consumer({ groupId: 'g', sessionTimeout: 30_000, heartbeatInterval: 500 });
  await consumer.connect();
  await consumer.subscribe({ topic: 't', fromBeginning: true });
  const consumed = new Set<string>();
  await consumer.run({
    eachMessage: async ({ message }) => {
      consumed.add(message.value!.toString());
    },
  });
  await untilSuccessful(
    async () => consumed.size,
    (count) => count === 3,
  );
  // Internal topics are replicated to all three brokers.
  const internal = await metadataOf(admin, '__consumer_offsets', '__transaction_state');
  for (const { partitions } of internal.topics)
    expect(partitions.map(({ replicas }) => replicas.length)).toEqual([3, 3, 3]);

  const coordinator = await coordinatorOf(admin, '__transaction_state', 'x');
  await running.killNode(coordinator);
  const aborted = await producer.transaction();
  await aborted.send({ topic: 't', messages: [{ value: 'never', partition: 0 }] });
  await aborted.abort();
  await commit(['b0', 'b1', 'b2']);
  await untilSuccessful(
    async () => consumed.size,
    (count) => count === 6,
  );
  expect([...consumed].sort()).toEqual(['a0', 'a1', 'a2', 'b0', 'b1', 'b2']);
  await running.startNode(coordinator);
  await commit(['c0', 'c1', 'c2']);
  await untilSuccessful(
    async () => consumed.size,
    (count) => count === 9,
  );
  await consumer.disconnect();
  await producer.disconnect();
  await admin.disconnect();
});

test('a transaction commits offsets for a group whose coordinator is another broker', async () => {
  await start();
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 't', numPartitions: 1, replicationFactor: 3 }], waitForLeaders: true });
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: 'x' });
  await producer.connect();
  // These requests create the internal topics.
  await (await producer.transaction()).abort();
  // The coordinator may not have applied the new topic yet, and this call of kafkajs does not retry NOT_COORDINATOR.
  await untilSuccessful(
    () => admin.fetchOffsets({ groupId: 'g0', topics: ['t'] }),
    () => true,
  );
  const coordinator = await coordinatorOf(admin, '__transaction_state', 'x');
  const elsewhere: string[] = [];
  for (const groupId of ['g0', 'g1', 'g2']) {
    if ((await coordinatorOf(admin, '__consumer_offsets', groupId)) !== coordinator) elsewhere.push(groupId);
  }
  expect(elsewhere.length).toBeGreaterThan(0);
  for (const consumerGroupId of elsewhere) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 't', messages: [{ value: 'v' }] });
    const topics = [{ topic: 't', partitions: [{ partition: 0, offset: '1' }] }];
    await transaction.sendOffsets({ consumerGroupId, topics });
    await transaction.commit();
    await untilSuccessful(
      async () => (await admin.fetchOffsets({ groupId: consumerGroupId, topics: ['t'] }))[0]?.partitions[0]?.offset,
      (offset) => offset === '1',
    );
  }
  await producer.disconnect();
  await admin.disconnect();
});

test('every broker forwards admin requests, replicas are reassigned, and min.insync.replicas is enforced', async () => {
  const running = await start();
  for (const [index, broker] of running.bootstrap.entries()) {
    const admin = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING }).admin();
    await admin.connect();
    const name = `by-${index}`;
    await admin.createTopics({ topics: [{ topic: name, replicaAssignment: [{ partition: 0, replicas: [1, 2] }] }] });
    const configs = [{ type: 2, name, configEntries: [{ name: 'retention.ms', value: '1234567' }] }];
    await admin.alterConfigs({ validateOnly: false, resources: configs });
    // The broker applies the change slightly later than the controller.
    await untilSuccessful(
      () => admin.describeConfigs({ includeSynonyms: false, resources: [{ type: 2, name }] }),
      ({ resources }) =>
        resources[0]!.configEntries.some(
          ({ configName, configValue }) => configName === 'retention.ms' && configValue === '1234567',
        ),
    );
    await admin.disconnect();
  }

  const admin = kafka.admin();
  await admin.connect();
  const partitionOf = (topic: string) => async () =>
    (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions[0]!;
  const producer = kafka.producer();
  await producer.connect();
  const messages = [{ value: 'deleted' }, { value: 'moves' }, { value: 'moves, too' }];
  await producer.send({ topic: 'by-0', acks: -1, messages });
  // The new replica gets the whole batch, but its log starts in the middle of it. The client needs the topic's metadata first.
  await admin.fetchTopicOffsets('by-0');
  await admin.deleteTopicRecords({ topic: 'by-0', partitions: [{ partition: 0, offset: '1' }] });
  const partitionAssignment = [{ partition: 0, replicas: [3, 2] }];
  await admin.alterPartitionReassignments({ topics: [{ topic: 'by-0', partitionAssignment }] });
  const moved = await untilSuccessful(
    partitionOf('by-0'),
    ({ replicas, isr }) => replicas.length === 2 && isr.includes(3),
  );
  expect([moved.leader, ...moved.replicas]).toEqual([3, 3, 2]);
  expect((await admin.listPartitionReassignments({})).topics).toEqual([]);
  // A new leader learns the high watermark slightly later.
  await untilSuccessful(
    () => admin.fetchTopicOffsets('by-0'),
    ([offsets]) => offsets?.low === '1' && offsets.high === '3',
  );

  const configEntries = [{ name: 'min.insync.replicas', value: '3' }];
  await admin.createTopics({ topics: [{ topic: 'strict', replicationFactor: 3, numPartitions: 1, configEntries }] });
  await untilSuccessful(partitionOf('strict'), ({ isr }) => isr.length === 3);
  await producer.send({ topic: 'strict', acks: -1, messages: [{ value: 'all three' }] });
  const { leader } = await partitionOf('strict')();
  await running.killNode([1, 2, 3].find((id) => id !== leader)!);
  await untilSuccessful(partitionOf('strict'), ({ isr }) => isr.length === 2);
  const once = new Kafka({
    brokers: [running.bootstrap[leader - 1]!],
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
  }).producer();
  await once.connect();
  const refusal = () =>
    once.send({ topic: 'strict', acks: -1, messages: [{ value: 'too few' }] }).then(
      () => null,
      (error: { cause?: { type?: string } }) => error.cause?.type,
    );
  // The leader may be the last to learn that the ISR shrank.
  await untilSuccessful(refusal, (type) => type === 'NOT_ENOUGH_REPLICAS');
  await once.send({ topic: 'strict', acks: 1, messages: [{ value: 'one is enough' }] });
  await once.disconnect();
  await producer.disconnect();
  await admin.disconnect();
});

test('the controller mutation quota of a client is shared across all brokers (KIP-599)', async () => {
  const running = await start();
  const entity = [{ entityType: 'client-id', entityName: 'busy' }];
  const ops = [{ key: 'controller_mutation_rate', value: 0.001, remove: false }];
  const connections = await Promise.all(
    running.bootstrap.map((address) => RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':')[1]) })),
  );
  const [first] = connections;
  await first!.send({
    api: 'AlterClientQuotas',
    version: 1,
    body: { entries: [{ entity, ops }], validateOnly: false },
  });
  const create = async (connection: RawConnection, name: string): Promise<number | undefined> => {
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
    const body = { topics, timeoutMs: 10_000, validateOnly: false };
    const answer = await connection.send({ api: 'CreateTopics', version: 7, clientId: 'busy', body });
    if (answer.kind !== 'answer') throw new Error(answer.kind);
    return (answer.body as { topics: { errorCode: number }[] }).topics[0]?.errorCode;
  };
  /** Auto-creates the topic with a Metadata request. */
  const name = async (connection: RawConnection, topic: string): Promise<number | undefined> => {
    const body = { topics: [{ name: topic }], allowAutoTopicCreation: true };
    const answer = await connection.send({ api: 'Metadata', version: 9, clientId: 'busy', body });
    if (answer.kind !== 'answer') throw new Error(answer.kind);
    return (answer.body as { topics: { errorCode: number }[] }).topics[0]?.errorCode;
  };
  expect(await create(first!, 'within')).toBe(errorCode('NONE'));
  for (const [index, connection] of connections.entries()) {
    expect(await name(connection, `named-${index}`)).toBe(errorCode('UNKNOWN_TOPIC_OR_PARTITION'));
    expect(await create(connection, `beyond-${index}`)).toBe(errorCode('THROTTLING_QUOTA_EXCEEDED'));
    connection.close();
  }
});
