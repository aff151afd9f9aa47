// The programs of kafkajs and @platformatic/kafka. libraries.ts describes the input and the output.

import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const [folder, specifier] = process.argv.slice(2);
const library = createRequire(`${folder}/`)(specifier);

function kafkajs(address, topic, call, closers) {
  // The default of one second would make the outcome depend on the machine's load.
  const kafka = new library.Kafka({ brokers: [address], connectionTimeout: 30_000 });
  const record = { topic, messages: [{ value: 'a' }] };
  const admin = kafka.admin();
  async function connected(client) {
    closers.push(() => client.disconnect());
    await call(() => client.connect());
    return client;
  }
  async function write(options) {
    const producer = await connected(kafka.producer(options));
    await call(() => producer.send(record));
  }
  return {
    write,
    idempotent: () => write({ idempotent: true }),
    describe: () => call(() => admin.fetchTopicMetadata({ topics: [topic] })),
    async create() {
      await connected(admin);
      await call(() => admin.createTopics({ topics: [{ topic }] }));
    },
    async join() {
      const consumer = await connected(kafka.consumer({ groupId: topic }));
      await call(() => consumer.subscribe({ topic }));
      const { payload } = await new Promise((resolve, reject) => {
        consumer.on(consumer.events.GROUP_JOIN, resolve);
        consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
        consumer.run({ eachMessage: async () => {} }).catch(reject);
      });
      if (!payload.memberAssignment[topic]?.length) throw new Error('no partitions');
    },
    async transaction() {
      const producer = await connected(kafka.producer({ transactionalId: topic, idempotent: true }));
      const transaction = await call(() => producer.transaction());
      await transaction.send(record);
      await transaction.commit();
    },
  };
}

function platformatic(address, topic, call, closers) {
  const record = { messages: [{ topic, value: Buffer.from('a') }] };
  function open(Client, options) {
    const client = new Client({ clientId: 'app', bootstrapBrokers: [address], ...options });
    closers.push(() => client.close());
    return client;
  }
  function write(options) {
    const producer = open(library.Producer, { autocreateTopics: true, ...options });
    return call(() => producer.send(record));
  }
  const admin = open(library.Admin);
  return {
    write,
    idempotent: () => write({ idempotent: true }),
    describe: () => call(() => admin.metadata({ topics: [topic] })),
    create: () => admin.createTopics({ topics: [topic] }),
    async join() {
      const consumer = open(library.Consumer, { groupId: topic, autocreateTopics: true });
      const stream = await call(() => consumer.consume({ topics: [topic] }));
      stream.on('error', () => {});
      closers.push(() => stream.close());
      if (!consumer.assignments[0]?.partitions.length) throw new Error('no partitions');
    },
    async transaction() {
      const producer = open(library.Producer, { transactionalId: topic, idempotent: true });
      const transaction = await call(() => producer.beginTransaction());
      await transaction.send(record);
      await transaction.commit();
    },
  };
}

async function retried(action, retries) {
  try {
    return await action();
  } catch (error) {
    if (retries === 0) throw error;
    await sleep(250);
    return retried(action, retries - 1);
  }
}

const causeOf = (error) =>
  error.errors?.length ? causeOf(error.errors.at(-1)) : (error.type ?? error.apiId ?? error.message);

createInterface({ input: process.stdin }).on('line', async (line) => {
  const [address, topic, retries, ...steps] = line.split(' ');
  const closers = [];
  const call = (action) => retried(action, Number(retries));
  const client = (specifier === 'kafkajs' ? kafkajs : platformatic)(address, topic, call, closers);
  let outcome = 'ok';
  for (const step of steps) {
    try {
      await client[step]();
    } catch (error) {
      outcome = `${step}: ${causeOf(error)}`;
      break;
    }
  }
  process.stdout.write(`${topic}\t${outcome}\n`);
  for (const close of closers.reverse()) await close().catch(() => {});
});
