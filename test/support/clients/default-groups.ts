// The usual data of a diagnosis: groups with kafkajs's default client ID, on one topic with three partitions.
import { expect, onTestFinished } from 'vitest';
import { type ClientSecurity, securedClient } from './secured-client.ts';

/** Each partition has the offsets 0 to 19. */
export const ORDERS = {
  name: 'orders',
  partitions: 3,
  records: Array.from({ length: 60 }, (_, id) => ({ value: { id }, partition: id % 3 })),
};

interface GroupOptions {
  readonly topic?: string;
  readonly fromBeginning?: boolean;
  readonly security?: ClientSecurity;
  /** Selects the records at which the handler throws. */
  readonly fails?: (record: { partition: number; offset: number; value: string }) => boolean;
}

/** Resolves when the consumer has joined. Call it inside a test. */
export async function startGroup({ bootstrapServers }, groupId: string, options: GroupOptions = {}) {
  const { topic = 'orders', fromBeginning = true, security = {}, fails } = options;
  // The retries of a handler are kafkajs's default ones, which slow down and end in a restart.
  const retry = { initialRetryTime: 300, maxRetryTime: 30_000, retries: 5 };
  const consumer = securedClient(bootstrapServers, security).consumer({ groupId, maxWaitTimeInMs: 100, retry });
  let isEnding = false;
  onTestFinished(() => {
    isEnding = true;
    return consumer.disconnect();
  });
  await consumer.subscribe({ topic, fromBeginning });
  await consumer.run({
    async eachMessage({ partition, message: { offset, value } }) {
      if (!isEnding && fails?.({ partition, offset: Number(offset), value: String(value) })) throw new Error('failed');
    },
  });
  return consumer;
}

export function expectCommitted(kafka, group: string) {
  const offsets = async () => (await kafka.group(group)).partitions.map(({ committedOffset }) => committedOffset);
  return expect.poll(offsets, { timeout: 30_000 });
}

/** "shipping" reads ORDERS to the end, and "billing" throws at offset 14 of partition 0. */
export async function startStuckAndHealthy(kafka) {
  const shipping = await startGroup(kafka, 'shipping');
  const billing = await startGroup(kafka, 'billing', {
    fails: ({ partition, offset }) => partition === 0 && offset === 14,
  });
  await expectCommitted(kafka, 'shipping').toEqual([20, 20, 20]);
  await expectCommitted(kafka, 'billing').toEqual([14, 20, 20]);
  return { billing, shipping };
}
