// kafkajs clients that disconnect when their test ends.

import kafkajs, {
  type Consumer,
  type EachMessagePayload,
  type Kafka,
  type KafkaConfig,
  type Transaction,
} from 'kafkajs';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { type EmbeddedBroker, startEmbedded } from '../clusters/embedded.ts';
import { until } from '../until.ts';

/** Returns a silent client. By default, kafkajs allows a connection only one second, which a busy machine can exceed. */
export function kafkajsClient(config: KafkaConfig): Kafka {
  const timeouts = { connectionTimeout: 60_000, authenticationTimeout: 60_000 };
  return new kafkajs.Kafka({ logLevel: kafkajs.logLevel.NOTHING, ...timeouts, ...config });
}

/** Connects a producer, consumer or admin client for the rest of the test. */
export async function connected<T extends { connect(): Promise<void>; disconnect(): Promise<void> }>(
  client: T,
): Promise<T> {
  onTestFinished(() => client.disconnect());
  await client.connect();
  return client;
}

/**
 * Sends the first value to partition 0, the second to partition 1, and so on, each in a send of its own. If one leader
 * refuses a send, kafkajs also repeats the parts that are still in flight to other leaders, with new sequence numbers.
 * That duplicates records on Apache Kafka too, often after a CONCURRENT_TRANSACTIONS.
 */
export async function sendToEachPartition(
  transaction: Transaction,
  topic: string,
  values: readonly string[],
): Promise<void> {
  for (const [partition, value] of values.entries())
    await transaction.send({ topic, messages: [{ partition, value }] });
}

/** Collects a consumer's records. `untilSeen` waits for a number of them. */
export async function collect(
  consumer: Consumer,
  topic: string,
  autoCommit = true,
): Promise<{ seen: EachMessagePayload[]; untilSeen(count: number): Promise<unknown> }> {
  const seen: EachMessagePayload[] = [];
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommit,
    eachMessage: async (payload) => {
      seen.push(payload);
    },
  });
  return {
    seen,
    untilSeen: (count) => until(() => seen.length >= count),
  };
}

/** Runs one broker for the enclosing `describe` block. `kafka` returns a client of it. */
export function useKafkajs() {
  let broker: EmbeddedBroker;
  let kafka: KafkaClient;

  beforeAll(async () => {
    broker = await startEmbedded();
    kafka = kafkajsClient({ clientId: 'compat', brokers: [broker.bootstrap] });
  });

  afterAll(async () => {
    await broker?.stop();
  });

  async function createTopic(topic: string, numPartitions = 1): Promise<void> {
    const admin = await connected(kafka.admin());
    expect(await admin.createTopics({ topics: [{ topic, numPartitions }] })).toBe(true);
  }

  return { kafka: () => kafka, createTopic };
}
