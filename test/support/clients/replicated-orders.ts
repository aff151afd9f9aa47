// The topic `orders` on three brokers, which a test fills before it damages a replica, and reads afterwards.
import type { Kafka } from 'kafkajs';
import { expect } from 'vitest';

const topic = 'orders';
const VALUES = Array.from({ length: 30 }, (_, index) => String(index).padStart(2, '0'));
const PATIENCE = { timeout: 60_000 };

export class ReplicatedOrders {
  readonly #kafka: Kafka;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Broker N + 1 leads partition N, which gets two batches of five records. */
  async create({ minIsr = 2, inTransaction = false } = {}): Promise<void> {
    const admin = this.#kafka.admin();
    const producer = this.#kafka.producer(inTransaction ? { transactionalId: 'writer' } : {});
    try {
      await Promise.all([admin.connect(), producer.connect()]);
      const replicaAssignment = [0, 1, 2].map((partition) => ({
        partition,
        replicas: [0, 1, 2].map((index) => ((partition + index) % 3) + 1),
      }));
      const configEntries = [{ name: 'min.insync.replicas', value: String(minIsr) }];
      await admin.createTopics({ topics: [{ topic, replicaAssignment, configEntries }], waitForLeaders: false });
      await this.untilInSync();

      const transaction = inTransaction ? await producer.transaction() : null;
      const messages = VALUES.map((value, index) => ({ value, partition: index % 3 }));
      for (const half of [messages.slice(0, 15), messages.slice(15)]) {
        // Each send has one partition, because kafkajs can duplicate records when it retries a send to several leaders.
        for (const partition of [0, 1, 2]) {
          const batch = half.filter((message) => message.partition === partition);
          await (transaction ?? producer).send({ topic, acks: -1, messages: batch });
        }
      }
      await transaction?.commit();
    } finally {
      await Promise.all([admin.disconnect(), producer.disconnect()]);
    }
  }

  /** Waits until each partition of every topic has `count` replicas in its ISR. */
  async untilInSync(count = 3): Promise<void> {
    const admin = this.#kafka.admin();
    const isrSizes = async (): Promise<Set<number>> => {
      await admin.connect();
      const { topics } = await admin.fetchTopicMetadata({ topics: await admin.listTopics() });
      return new Set(topics.flatMap(({ partitions }) => partitions.map(({ isr }) => isr.length)));
    };
    try {
      await expect.poll(isrSizes, PATIENCE).toEqual(new Set([count]));
    } finally {
      await admin.disconnect();
    }
  }

  /** Expects a `read_committed` consumer to receive every record once. It commits its offsets. */
  async expectAll(groupId = 'readers'): Promise<void> {
    const consumer = this.#kafka.consumer({ groupId, maxWaitTimeInMs: 50 });
    const received: string[] = [];
    try {
      await consumer.connect();
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({ eachMessage: async ({ message }) => void received.push(String(message.value)) });
      await expect.poll(() => received.toSorted(), PATIENCE).toEqual(VALUES);
    } finally {
      await consumer.disconnect();
    }
  }
}
