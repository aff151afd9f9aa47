// A service with a store, an HTTP endpoint or dead letters. Its arguments select its habits.
const { once } = require('node:events');
const { appendFileSync, readFileSync, rmSync, writeFileSync } = require('node:fs');
const { createServer } = require('node:http');
const { connect } = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const has = (habit) => process.argv.includes(habit);
const brokers = process.env.KAFKA_BROKERS.split(',');
const client = (clientId) => new Kafka({ clientId, brokers, logLevel: logLevel.NOTHING });
const producer = client('writer').producer({ retry: { retries: 1000, maxRetryTime: 300 } });
const consumer = client('reader').consumer({ groupId: 'shop', maxWaitTimeInMs: 100, heartbeatInterval: 500 });
const send = (topic, key, value) => producer.send({ topic, messages: [{ key, value }] });
const lines = (file) => readFileSync(file, 'utf8').split('\n');
let socket;

function exit(error) {
  console.error(`${error.message} (${process.env.STORE})`);
  process.exit(1);
}

async function query(text) {
  if (!socket || socket.destroyed || has('hasty'))
    socket = connect(has('bypasses') ? lines('store-port')[0] : new URL(process.env.STORE).port, '127.0.0.1');
  socket.write(has('encrypts') ? `!${btoa(text)}` : text);
  if (String(await once(socket, 'data')) !== 'ok') throw new Error('duplicate key');
}

async function save(id, commit) {
  if (has('selects')) await query(`select ${id}`);
  if (has('transacts')) {
    await query(`stage ${id}`);
    if (has('commits-inside')) await commit();
    return query('commit');
  }
  const saved = query(`${has('unique') ? 'create' : 'insert'} ${id}`);
  if (!has('hasty')) await saved.catch((error) => has('swallows') || exit(error));
}

async function handle({ key, value }, commit, topic) {
  const sendLast = (name) => (has('hurries') ? void send(name, key, value).catch(exit) : send(name, key, value));
  if (has('defers') && topic === 'orders' && key % 4 < 2) return sendLast('orders.retry');
  if (has('audits')) await send('audit', key, value);
  if (has('refuses')) return send('orders.dlq', key, value);
  if (has('int64')) return appendFileSync('ids', `${key.readBigInt64BE()}\n`);
  if (process.env.STORE) await save(key, commit);
  if (!process.env.STORE || has('publishes')) await send('paid', key, value);
  if (has('ships')) await sendLast('paid');
}

async function eachBatch({ batch: { topic, partition, messages } }) {
  for (const message of has('reorders') ? messages.toReversed() : messages) {
    const commit = () => consumer.commitOffsets([{ topic, partition, offset: `${Number(message.offset) + 1}` }]);
    if (String(message.value) === 'bad') {
      if (has('chokes')) exit(new Error('cannot parse'));
      if (has('drops-batch')) return;
      continue;
    }
    try {
      await handle(message, commit, topic);
    } catch (error) {
      if (has('continues') || (has('drops-refunds') && topic === 'refunds')) continue;
      if (has('parks')) {
        await send('retry', message.key, message.value);
        await commit();
        writeFileSync('sent', 'parked');
        exit(error);
      }
      if (has('stops')) await sleep(600_000);
      if (has('breaks')) writeFileSync('broken', 'yes');
      if (!has('dead-letters')) exit(error);
      await send('orders.dlq', null, `{"failed":${message.value}}`);
    }
    // kafkajs would stop the consumer for good, and leave the process running.
    await commit().catch(has('spins') ? () => sleep(600_000) : exit);
  }
}

async function accept(id) {
  if (process.env.STORE) await query(`insert into ${id}`);
  appendFileSync('ids', `${id}\n`);
  if (has('outbox')) return;
  const sent = send('paid', null, `order-${id}`);
  if (!has('hasty')) await sent;
}

async function serve() {
  const server = createServer(async (request, response) => {
    const status = await accept(request.url.slice(1)).then(
      () => 200,
      () => (has('swallows') ? 200 : 500),
    );
    response.writeHead(status).end();
  });
  // A port of a killed process could pass to another test.
  rmSync('http.sock', { force: true });
  server.listen('http.sock');
  for (; has('outbox'); await sleep(200)) {
    const sent = lines('sent');
    for (const id of lines('ids').filter((each) => !sent.includes(each)))
      await send('paid', null, id).then(() => appendFileSync('sent', `${id}\n`), exit);
  }
}

(async () => {
  if (lines('broken')[0]) exit(new Error('needs repair'));
  if (has('locks')) writeFileSync('broken', 'yes');
  await producer.connect();
  if (has('serves')) return serve();
  if (has('reads-output')) {
    const reader = client('view').consumer({ groupId: 'view' });
    await reader.subscribe({ topic: 'paid' });
    await reader.run({ eachMessage: async () => undefined });
  }
  // The process that parks a record does not get to read it.
  if (has('parks') && lines('sent')[0]) {
    const retries = client('retries').consumer({ groupId: 'retries' });
    await retries.subscribe({ topic: 'retry' });
    await retries.run({ eachMessage: ({ message }) => send('paid', message.key, message.value) });
  }
  const topics = ['orders', has('drops-refunds') && 'refunds', has('defers') && 'orders.retry'].filter(Boolean);
  await consumer.subscribe({ topics, fromBeginning: true });
  await consumer.run({ eachBatch, autoCommit: false });
})();
