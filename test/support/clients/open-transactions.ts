// Leaves transactions open or hanging, on Ottla or Apache Kafka. Call these inside a test.

import { Kafka, type KafkaConfig, logLevel, Partitioners } from 'kafkajs';
import { onTestFinished } from 'vitest';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { until } from '../until.ts';
import { errorOf, first, PlainClient } from './plain-client.ts';

/** A broker needs this setting to accept the batch of `hangTransaction`. */
export const UNVERIFIED = { 'transaction.partition.verification.enable': 'false' };

/** Returns a function that begins a transaction and writes one record to partition 0 of a topic. */
export async function transactionalProducer(
  bootstrap: string,
  transactionalId: string,
  config: Partial<KafkaConfig> = {},
) {
  const retry = { initialRetryTime: 20, maxRetryTime: 500, retries: 50 };
  const kafka = new Kafka({
    brokers: bootstrap.split(','),
    clientId: transactionalId,
    logLevel: logLevel.NOTHING,
    retry,
    ...config,
  });
  const producer = kafka.producer({
    transactionalId,
    transactionTimeout: 600_000,
    createPartitioner: Partitioners.DefaultPartitioner,
    retry,
  });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  return async (topic: string) => {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ partition: 0, value: 'uncommitted' }] });
    return transaction;
  };
}

/** Writes a transactional batch to partition 0, without adding the partition to a transaction. */
export async function hangTransaction(
  bootstrap: string,
  topic: string,
  { producerId, producerEpoch = 0 }: { producerId: number; producerEpoch?: number },
): Promise<void> {
  const calledMs = Date.now();
  const nowMs = calledMs - 60_000;
  const records = buildBatch({
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
    nowMs,
    records: [{ key: null, value: Buffer.from('hanging'), timestamp: nowMs }],
  });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  const sendTo = async (address: string) => {
    const client = await PlainClient.open(address);
    const body = await client.send('Produce', 9, { transactionalId: 'lost', acks: -1, timeoutMs: 20_000, topicData });
    client.close();
    return errorOf(first(body, 'responses', 'partitionResponses'));
  };
  await until(
    () => Promise.all(bootstrap.split(',').map(sendTo)),
    (errors) => errors.includes('NONE'),
  );

  // Transactions are listed by age, and a write can take less than a millisecond. The next one must be younger.
  await until(() => Date.now() > calledMs);
}
