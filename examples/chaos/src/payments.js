// Writes a payment for each order, with kafkajs. Usage: node payments.js VARIANT
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, Partitioners } from 'kafkajs';

const GROUP = 'billing';
const IDEMPOTENT = { idempotent: true };
const TRANSACTIONAL = { idempotent: true, transactionalId: 'billing-1' };

const variants = {
  'at-least-once': { settings: IDEMPOTENT, handle: sendThenCommit },
  transactional: { settings: TRANSACTIONAL, handle: transact },
  'commit-first': { settings: IDEMPOTENT, handle: commitThenSend },
  'ignored-send': { settings: { retry: { retries: 0 } }, handle: ignoreFailures },
  // Bug: kafkajs retries by default, but its producer is not idempotent by default.
  'no-idempotence': { settings: {}, handle: sendThenCommit },
  'offsets-outside': { settings: TRANSACTIONAL, handle: transactThenCommit },
};

async function sendThenCommit({ consumer, producer, batch }) {
  await send(producer, batch);
  await consumer.commitOffsets([positionAfter(batch)]);
}

async function transact({ producer, batch }) {
  const transaction = await producer.transaction();
  await send(transaction, batch);
  const topics = [{ topic: batch.topic, partitions: [positionAfter(batch)] }];
  await transaction.sendOffsets({ consumerGroupId: GROUP, topics });
  await transaction.commit();
}

// Bug: a crash after the commit loses the batch.
async function commitThenSend({ consumer, producer, batch }) {
  await consumer.commitOffsets([positionAfter(batch)]);
  await send(producer, batch);
}

// Bug: the offsets are committed even if the send has failed.
async function ignoreFailures({ consumer, producer, batch }) {
  await send(producer, batch).catch(console.error);
  await consumer.commitOffsets([positionAfter(batch)]);
}

// Bug: a crash between the two commits repeats the batch.
async function transactThenCommit({ consumer, producer, batch }) {
  const transaction = await producer.transaction();
  await send(transaction, batch);
  await transaction.commit();
  await consumer.commitOffsets([positionAfter(batch)]);
}

/** Each call writes to one partition, because kafkajs can lose a part of a call that spans brokers. See the README. */
async function send(sender, { partition, messages: orders }) {
  const outputs = { paid: [], 'orders.dlq': [] };
  for (const { key, value } of orders) {
    outputs[/^\d+$/.test(value) ? 'paid' : 'orders.dlq'].push({ partition, key, value: `${randomUUID()} ${value}` });
  }
  for (const [topic, messages] of Object.entries(outputs)) {
    if (messages.length > 0) await sender.send({ topic, messages });
  }
}

function positionAfter(batch) {
  return { topic: batch.topic, partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) };
}

/** Handles orders until something fails. */
async function serve({ settings, handle }) {
  const kafka = new Kafka({ clientId: 'payments', brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...settings });
  const consumer = kafka.consumer({ groupId: GROUP });
  try {
    await producer.connect();
    // The previous producer's transaction must end before the offsets are read, and kafkajs ends it only on first use.
    if (settings.transactionalId) await (await producer.transaction()).abort();
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    // A failure is final, because the producer's state is then unknown. The consumer stops itself on such an error,
    // whereas disconnect() can hang if it is called while the set of brokers changes.
    let failure;
    const eachBatch = async ({ batch }) => {
      if (failure) throw failure;
      try {
        await handle({ consumer, producer, batch });
      } catch (error) {
        failure = Object.assign(new Error(error.message), { retriable: false });
        throw failure;
      }
    };
    await new Promise((_, reject) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => {
        if (!payload.restart) reject(payload.error);
      });
      consumer.run({ autoCommit: false, eachBatch }).catch(reject);
    });
  } finally {
    await Promise.allSettled([consumer.disconnect(), producer.disconnect()]);
  }
}

const variant = variants[process.argv[2]];
if (variant === undefined) throw new Error(`Name one of the variants: ${Object.keys(variants).join(', ')}`);
for (;;) {
  await serve(variant).catch((error) => console.error(`Resuming from the committed offsets after: ${error}`));
  await sleep(100);
}
