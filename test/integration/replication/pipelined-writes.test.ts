// If a request times out, librdkafka's idempotent producer sends its later batches again in a new epoch. Those must not be in the log yet.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';
import { batchOf } from '../../support/disks/logs.ts';
import { until } from '../../support/until.ts';

const topic = 'orders';
const VALUES = ['r1', 'r2', 'r3'];

async function start(options, topicOptions = {}) {
  const kafka = await Broker.start({
    port: 0,
    ephemeral: true,
    topics: [{ name: topic, ...topicOptions }],
    ...options,
  });
  onTestFinished(() => kafka.stop());
  return kafka;
}

/** Sends three requests at once. */
async function sendAll(kafka, { software = 'librdkafka', isIdempotent = true, partition = 0 } = {}) {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: kafka.port });
  onTestFinished(() => connection.close());
  const identity = { clientSoftwareName: software, clientSoftwareVersion: '2.12.0' };
  await connection.send({ api: 'ApiVersions', version: 3, body: identity });
  const responses = VALUES.map((value, baseSequence) => {
    const producer = isIdempotent ? { producerId: 7, producerEpoch: 0, baseSequence } : {};
    const records = batchOf([value], { ...producer, nowMs: Date.now() });
    const body = {
      acks: -1,
      timeoutMs: 60_000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    };
    return connection.send({ api: 'Produce', version: 9, body });
  });
  return { connection, responses };
}

async function withPausedFollower() {
  const config = { 'broker.session.timeout.ms': 300_000, 'replica.lag.time.max.ms': 300_000 };
  const kafka = await start({ brokers: 2, config }, { partitions: 2, replicas: 2 });
  const { partition } = (await kafka.topic(topic)).partitions.find(({ leader }) => leader === 1);
  await kafka.pause(2);
  return { kafka, partition, release: () => kafka.heal(2) };
}

async function withFault(rule) {
  const kafka = await start({});
  const fault = await kafka.fault(rule);
  return { kafka, partition: 0, release: () => (rule.hold ? fault.release() : fault.remove()) };
}

const valuesOf = async (kafka, atLeast) => (await kafka.records(topic, { atLeast })).map((record) => record.text());

/** The log's end, which includes the records that are not committed. */
async function appendedCount(kafka, partition) {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: kafka.port });
  const body = { topics: [{ name: topic, partitionIndexes: [partition] }] };
  const response = await connection.send({ api: 'DescribeProducers', version: 0, body });
  connection.close();
  return (response.body.topics[0].partitions[0].activeProducers[0]?.lastSequence ?? -1) + 1;
}

const WAITS = [
  ['a follower', withPausedFollower],
  ['a fault that holds it', () => withFault({ api: 'Produce', hold: true })],
  ['a slow disk', () => withFault({ disk: 'slow', delayMs: 60_000 })],
];

test.each(WAITS)('drops the requests behind one that waits for %s, if the connection closes', async (_, arrange) => {
  const { kafka, partition, release } = await arrange();
  const { connection } = await sendAll(kafka, { partition });
  await sleep(100);
  connection.close();
  await sleep(100);
  await release();

  await valuesOf(kafka, 1);
  await kafka.produce(topic, [{ partition, value: 'later' }]);
  expect(await valuesOf(kafka, 2)).toEqual(['r1', 'later']);
});

test.each(WAITS)('appends the requests behind one that waits for %s, once it is complete', async (_, arrange) => {
  const { kafka, partition, release } = await arrange();
  const { responses } = await sendAll(kafka, { partition });
  await sleep(100);
  await release();
  await Promise.all(responses);
  expect(await valuesOf(kafka, 3)).toEqual(VALUES);
});

test("pipelines Java's requests, however long the first one waits", async () => {
  const { kafka, partition } = await withPausedFollower();
  await sendAll(kafka, { software: 'apache-kafka-java', partition });
  await until(async () => (await appendedCount(kafka, partition)) === VALUES.length);
});

test('keeps the requests of a librdkafka producer without idempotence that has disconnected', async () => {
  const { kafka, release } = await withFault({ api: 'Produce', hold: true });
  const { connection } = await sendAll(kafka, { isIdempotent: false });
  await sleep(100);
  connection.close();
  await release();
  expect(await valuesOf(kafka, 3)).toEqual(VALUES);
});
