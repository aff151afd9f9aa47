// The quick start of kafkajs, in a process that a timer keeps alive. Its arguments select its habits.
const { connect } = require('node:net');
const { text } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const has = (habit) => process.argv.includes(habit);
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.NOTHING });
const producer = kafka.producer(has('transacts') ? { transactionalId: 'billing', retry: { retries: 2 } } : {});
const timing = has('dawdles') && { sessionTimeout: 6000, heartbeatInterval: 1000 };
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, ...timing });
setInterval(() => undefined, 1000);

async function query(request) {
  const socket = connect(process.env.DB_PORT, process.env.DB_HOST);
  if ((await text(socket.end(request))) !== 'ok') throw new Error('connection closed');
}

async function handle({ key, value }) {
  if (!has('skips-null') || value !== null) JSON.parse(value.toString());
  if (!has('looks-up')) return producer.send({ topic: 'paid', messages: [{ key, value }] });
  try {
    await query('rate');
  } catch {
    return;
  }
  await query(`insert ${key}`).catch(() => process.exit(1));
}

async function transact({ topic, partition, message: { key, offset } }) {
  const transaction = await producer.transaction();
  for (const value of ['charged', 'shipped']) await transaction.send({ topic: 'paid', messages: [{ key, value }] });
  const partitions = [{ partition, offset: `${Number(offset) + 1}` }];
  await transaction.sendOffsets({ consumerGroupId: 'billing', topics: [{ topic, partitions }] });
  await transaction.commit();
}

async function eachBatch({ batch }) {
  for (const message of batch.messages) {
    if (has('dawdles')) await sleep(4000);
    await handle(message);
  }
}

(async () => {
  // These are the statements with which remedies end.
  new Function('consumer', process.env.REMEDIES ?? '')(consumer);
  await producer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  if (has('transacts'))
    return consumer.run({ autoCommit: false, eachMessage: (each) => transact(each).catch(() => process.exit(1)) });
  await consumer.run(has('dawdles') ? { eachBatch } : { eachMessage: ({ message }) => handle(message) });
})();
