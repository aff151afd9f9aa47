// Wire-level clients for the tests of reset, which need exact control over offsets, sequences and epochs.
import { onTestFinished } from 'vitest';
import type { Testkit } from '../../../../src/index.ts';
import { nextOffset, recordCount } from '../../../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { errorOf, first, isCoordinatorStarting, PlainClient } from '../../../support/clients/plain-client.ts';
import { until } from '../../../support/until.ts';

/** Small internal topics, so that they are created quickly. */
export const CONFIG = { 'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3 };

export async function clientOf(bootstrapServers: string): Promise<PlainClient> {
  const client = await PlainClient.open(bootstrapServers);
  onTestFinished(() => client.close());
  return client;
}

/** Returns the address of a group's coordinator. */
export async function coordinatorOf(bootstrapServers: string, groupId: string): Promise<string> {
  const client = await clientOf(bootstrapServers);
  const { host, port } = await until(
    () => client.send('FindCoordinator', 0, { key: groupId }),
    (response) => errorOf(response) === 'NONE',
  );
  return `${host}:${port}`;
}

export const write = (kafka: Testkit, topic: string, ...values: string[]) =>
  kafka.produce(
    topic,
    values.map((value) => ({ key: 'k', value, partition: 0 })),
  );

export const read = async (kafka: Testkit, topic: string) =>
  (await kafka.records(topic)).map((record) => record.text());

export async function fetchFrom(client: PlainClient, topic: string, fetchOffset: number, options = {}) {
  const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000_000 }] }];
  const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1_000_000, sessionEpoch: -1, topics, ...options };
  const partition = first(await client.send('Fetch', 12, request), 'responses', 'partitions');
  const records = partition['records'] as Buffer;
  return {
    error: errorOf(partition),
    firstOffset: records.length === 0 || recordCount(records, 0) === 0 ? null : Number(records.readBigInt64BE(0)),
    nextOffset: records.length === 0 ? fetchOffset : nextOffset(records, 0),
    aborted: partition['abortedTransactions'],
  };
}

/** A transactional producer of partition 0 that keeps its epoch across transactions, like librdkafka and kafkajs. */
export async function transactionalProducer(client: PlainClient, transactionalId: string, topic: string) {
  const send = (api: string, body: object) =>
    until(
      () => client.send(api, 3, { transactionalId, ...body }),
      (response) => {
        const error = errorOf(response);
        return !isCoordinatorStarting(error) && error !== 'CONCURRENT_TRANSACTIONS';
      },
    );
  await client.findCoordinator('transaction', transactionalId);
  const initialised = await send('InitProducerId', {
    transactionTimeoutMs: 600_000,
    producerId: -1,
    producerEpoch: -1,
  });
  const producer = {
    producerId: initialised['producerId'] as number,
    producerEpoch: initialised['producerEpoch'] as number,
  };
  let baseSequence = 0;
  return {
    async begin() {
      const body = {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [0] }],
      };
      await until(
        () => client.send('AddPartitionsToTxn', 3, body),
        (response) => first(response, 'resultsByTopicV3AndBelow', 'resultsByPartition')['partitionErrorCode'] === 0,
      );
    },
    async write(value: string) {
      const records = [{ key: Buffer.from('k'), value: Buffer.from(value) }];
      const batch = buildBatch({
        ...producer,
        baseSequence: baseSequence++,
        transactional: true,
        nowMs: Date.now(),
        records,
      });
      const topicData = [{ name: topic, partitionData: [{ index: 0, records: batch }] }];
      const body = await client.send('Produce', 9, { transactionalId, acks: -1, timeoutMs: 30_000, topicData });
      return errorOf(first(body, 'responses', 'partitionResponses'));
    },
    async commitOffset(groupId: string, committedOffset: number) {
      await client.findCoordinator('group', groupId);
      await send('AddOffsetsToTxn', { ...producer, groupId });
      const topics = [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset }] }];
      await until(
        () => client.send('TxnOffsetCommit', 3, { transactionalId, ...producer, groupId, topics }),
        (response) => errorOf(first(response, 'topics', 'partitions')) === 'NONE',
      );
    },
    end: async (committed: boolean) => errorOf(await send('EndTxn', { ...producer, committed })),
  };
}
