// When one partition of a Produce request fails, kafkajs rewinds the sequences of every partition in that request, including those
// that were appended. Its next batch then looks like a duplicate, and is acknowledged without being stored. These tests cover
// requests that Apache Kafka accepts, so no acknowledged record may be lost. They also pass with OTTLA_COMPAT_SELFTEST=apache.

import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Admin, type Producer } from 'kafkajs';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { sizeInBytes } from '../../src/wire/records/record-batch.ts';
import { readRecords } from '../../src/wire/records/records.ts';
import { type Body, RawConnection } from '../support/clients/raw-client.ts';
import { type EmbeddedBroker, startEmbedded } from '../support/clusters/embedded.ts';

const { CompressionTypes, Kafka, logLevel, Partitioners } = kafkajs;
const PATIENCE_MS = 20_000;
const HOUR_MS = 3_600_000;

let broker: EmbeddedBroker;
let connection: RawConnection;
let admin: Admin;
let producer: Producer;

beforeAll(async () => {
  broker = await startEmbedded({
    'producer.id.expiration.ms': String(HOUR_MS),
    'producer.id.expiration.check.interval.ms': '1000',
  });
  connection = await RawConnection.open({ host: '127.0.0.1', port: Number(broker.bootstrap.split(':').at(-1)) });
});

beforeEach(async () => {
  const kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING });
  admin = kafka.admin();
  producer = kafka.producer({
    idempotent: true,
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await Promise.all([admin.connect(), producer.connect()]);
});

afterEach(async () => {
  await Promise.all([admin.disconnect(), producer.disconnect()]);
});

afterAll(async () => {
  connection?.close();
  await broker?.stop();
});

/** The first partition of the first topic in the response. */
async function partitionResponse(api: string, version: number, body: Body): Promise<Body> {
  const response = await connection.send({ api, version, body }, PATIENCE_MS);
  if (response.kind !== 'answer') throw new Error(`${api}: ${response.kind}`);
  const [topic] = (response.body['topics'] ?? response.body['responses']) as { partitions: Body[] }[];
  return topic!.partitions[0]!;
}

function fetchPartition(topic: string, partition: number): Promise<Body> {
  const partitions = [{ partition, fetchOffset: 0, partitionMaxBytes: 1_000_000 }];
  return partitionResponse('Fetch', 11, { maxWaitMs: 0, maxBytes: 1_000_000, topics: [{ topic, partitions }] });
}

async function storedValues(topic: string, partition = 0): Promise<string[]> {
  const values: string[] = [];
  let batches = (await fetchPartition(topic, partition))['records'] as Buffer;
  while (batches.length > 0) {
    const size = sizeInBytes(batches, 0);
    values.push(...readRecords(batches.subarray(0, size)).map(({ value }) => String(value)));
    batches = batches.subarray(size);
  }
  return values;
}

async function createTopic(topic: string, numPartitions = 1): Promise<void> {
  await admin.createTopics({ topics: [{ topic, numPartitions }], waitForLeaders: false });
  while ((await fetchPartition(topic, numPartitions - 1))['errorCode'] !== 0) await sleep(10);
}

/** Calls `second` right after the response to the request of `first`, so that it is ahead of any retry of that request. */
async function sendAheadOfRetry(first: () => Promise<unknown>, second: () => Promise<unknown>): Promise<void> {
  const responded = new Promise<void>((resolve) => {
    producer.on(producer.events.REQUEST, ({ payload }) => {
      if (payload.apiName === 'Produce') resolve();
    });
  });
  await Promise.all([first(), responded.then(second)]);
}

test('no record is lost when one topic of a request was deleted and created again', async () => {
  await createTopic('orders');
  await createTopic('audit');
  const sendToBoth = (value: string) =>
    producer.sendBatch({ topicMessages: ['orders', 'audit'].map((topic) => ({ topic, messages: [{ value }] })) });
  await sendToBoth('o1');
  await admin.deleteTopics({ topics: ['audit'] });
  while ((await fetchPartition('audit', 0))['errorCode'] === 0) await sleep(10);
  await createTopic('audit');

  await sendAheadOfRetry(
    () => sendToBoth('o2'),
    () => producer.send({ topic: 'orders', messages: [{ value: 'o3' }] }),
  );

  expect(await storedValues('orders')).toEqual(['o1', 'o2', 'o3']);
  expect(await storedValues('audit')).toEqual(['o2']);
});

test('no record is lost when the producer state has expired in one partition of a request', async () => {
  const topic = 'expires';
  await createTopic(topic, 2);
  // Producer state expires by the timestamp of the producer's last record.
  const longAgo = String(Date.now() - 2 * HOUR_MS);
  await producer.send({
    topic,
    messages: [
      { partition: 0, value: 'o1' },
      { partition: 1, value: 'o1', timestamp: longAgo },
    ],
  });
  const describe = { topics: [{ name: topic, partitionIndexes: [1] }] };
  while (((await partitionResponse('DescribeProducers', 0, describe))['activeProducers'] as Body[]).length > 0) {
    await sleep(10);
  }

  await sendAheadOfRetry(
    () => producer.send({ topic, messages: [0, 1].map((partition) => ({ partition, value: 'o2' })) }),
    () => producer.send({ topic, messages: [{ partition: 0, value: 'o3' }] }),
  );

  expect(await storedValues(topic, 0)).toEqual(['o1', 'o2', 'o3']);
  expect(await storedValues(topic, 1)).toEqual(['o1', 'o2']);
});

test('no record is lost after a request with a batch that decompresses to more than 100 MiB', async () => {
  const topic = 'inflates';
  await createTopic(topic, 2);
  const messages = [
    { partition: 0, value: 'o1' },
    { partition: 1, value: Buffer.alloc(101 * 1024 * 1024) },
  ];
  const outcome = await producer.send({ topic, messages, compression: CompressionTypes.GZIP }).then(
    () => 'accepted',
    (error: { type: string }) => error.type,
  );
  await producer.send({ topic, messages: [{ partition: 0, value: 'o2' }] });

  expect(outcome).toBe('accepted');
  expect(await storedValues(topic, 0)).toEqual(['o1', 'o2']);
});
