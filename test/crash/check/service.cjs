// A service that copies "orders" to "paid" or to a file. Its arguments select its habits.
const { appendFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const has = (habit) => process.argv.includes(habit);
const kafka = new Kafka({
  clientId: 'billing',
  brokers: process.env.KAFKA_BROKERS.split(','),
  logLevel: logLevel.ERROR,
});
const producer = kafka.producer(has('fragile') ? { retry: { retries: 0 } } : {});
const consumer = kafka.consumer({ groupId: 'billing' });
let queue = Promise.resolve();
const buffer = [];

async function write({ key, value, headers }) {
  if (has('slow')) await sleep(600);
  if (has('file')) return appendFileSync('ids', `${key}\n`);
  await producer.send({ topic: 'paid', messages: [{ key: has('rekeys') ? 'other' : key, value, headers }] });
}

async function eachMessage({ topic, partition, message }) {
  if (has('commits-first'))
    await consumer.commitOffsets([{ topic, partition, offset: `${Number(message.offset) + 1}` }]);
  if (has('queues')) {
    queue = queue.then(() => sleep(20)).then(() => write(message));
    return;
  }
  if (has('buffers')) return buffer.push(message) < 50 || Promise.all(buffer.splice(0).map(write));
  if (has('detour') && message.offset === '5') return producer.send({ topic: 'retry', messages: [message] });
  if (has('crashes') || (has('avro') && message.value[0] !== 0)) {
    console.error('\x1b[31mcannot parse the order');
    process.exit(3);
  }
  if (has('hangs')) await sleep(600_000);
  if (message.value.includes('skip')) return;
  const written = write(message).catch(() => has('swallows') || process.exit(1));
  if (!has('hasty')) await written;
}

async function eachBatch({ batch }) {
  const { topic, partition, messages } = batch;
  for (const message of messages) {
    await write(message);
    await consumer.commitOffsets([{ topic, partition, offset: `${Number(batch.lastOffset()) + 1}` }]);
  }
}

(async () => {
  appendFileSync('pids', `${process.pid}\n`);
  await producer.connect();
  if (has('detour')) {
    const retries = kafka.consumer({ groupId: 'retries' });
    await retries.subscribe({ topic: 'retry', fromBeginning: true });
    await retries.run({ eachMessage: ({ message }) => sleep(5000).then(() => write(message)) });
  }
  await consumer.subscribe({ topic: has('elsewhere') ? 'paid' : 'orders' });
  if (has('commits-batch')) return consumer.run({ eachBatch, autoCommit: false });
  await consumer.run({ eachMessage, autoCommit: !has('uncommitted') && !has('commits-first') });
  if (has('seeks')) for (const partition of [0, 1]) consumer.seek({ topic: 'orders', partition, offset: '-1' });
})();
