// Ways to use kafkajs. ../stage.ts describes the argument and the output.
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], logLevel: logLevel.ERROR });
const orderOf = (message) => JSON.parse(message.value);
const after = (message) => String(Number(message.offset) + 1);
let consumer;

async function handle({ message }) {
  const { id, workMs = 0, isBad } = orderOf(message);
  if (isBad) throw new Error(`Order ${id} is invalid.`);
  await sleep(workMs);
  console.log(`handled ${id}`);
}

async function consume(run, { topics = ['orders'], fromBeginning = true, ...settings } = {}) {
  consumer = kafka.consumer({ groupId: 'billing', ...settings });
  process.once('SIGTERM', quit);
  await consumer.subscribe({ topics, fromBeginning });
  await consumer.run(run?.eachBatch ? run : { eachMessage: handle, ...run });
}

async function quit() {
  await consumer.disconnect();
  process.exit();
}

async function connected(settings) {
  const producer = kafka.producer(settings);
  await producer.connect();
  return producer;
}

/** Returns false if the record is not due. It is then delivered again after at most `pauseMaxMs`. */
function isDue({ topic, partition, message, pause }, pauseMaxMs) {
  const waitMs = Number(message.timestamp) + (orderOf(message).delayMs ?? 0) - Date.now();
  if (waitMs <= 0) return true;
  setTimeout(pause(), Math.min(waitMs, pauseMaxMs));
  consumer.seek({ topic, partition, offset: message.offset });
  return false;
}

const commit = ({ topic, partition, message }, offset = after(message)) =>
  consumer.commitOffsets([{ topic, partition, offset }]);

async function forwardFailures(topic, topics) {
  const producer = await connected();
  const eachMessage = async (payload) => {
    if (!isDue(payload, Number.POSITIVE_INFINITY)) return;
    await handle(payload).catch(() => {
      const value = JSON.stringify({ id: orderOf(payload.message).id, delayMs: 12_000 });
      return producer.send({ topic, messages: [{ value }] });
    });
    await commit(payload);
  };
  await consume({ autoCommit: false, eachMessage }, { topics });
}

async function writeTransaction(producer, seconds, end) {
  const transaction = await producer.transaction();
  for (let id = 0; id < seconds; id++) {
    await transaction.send({ topic: 'orders', messages: [{ value: JSON.stringify({ id }) }] });
    await sleep(1000);
  }
  await transaction[end]();
}

const FORMS = {
  plain: () => consume(),
  tail: () => consume({}, { fromBeginning: false }),
  'large-fetches': () => consume({}, { minBytes: 100_000, maxWaitTimeInMs: 12_000 }),
  'never-commits': () => consume({ autoCommit: false }),
  // These are the defaults. With the test runner's NODE_ENV, kafkajs retries within milliseconds, which load distorts.
  retrying: () => consume({}, { retry: { initialRetryTime: 300, multiplier: 2, maxRetryTime: 30_000, retries: 5 } }),
  'retry-topic': () => forwardFailures('orders-retry', ['orders', 'orders-retry']),
  'dead-letters': () => forwardFailures('orders-dlt', ['orders']),
  delay: () =>
    consume(
      {
        autoCommit: false,
        async eachMessage(payload) {
          if (!isDue(payload, 1000)) return;
          await handle(payload);
          await commit(payload);
        },
      },
      { maxWaitTimeInMs: 1000 },
    ),
  backpressure() {
    let queue = Promise.resolve();
    let pending = 0;
    const eachMessage = async (payload) => {
      if (++pending >= 3) consumer.pause([{ topic: 'orders' }]);
      queue = queue.then(async () => {
        await handle(payload);
        await commit(payload);
        if (--pending === 0) consumer.resume([{ topic: 'orders' }]);
      });
    };
    return consume({ autoCommit: false, eachMessage });
  },
  'circuit-breaker': () =>
    consume({
      async eachMessage(payload) {
        await handle(payload);
        if (orderOf(payload.message).opensBreaker) setTimeout(payload.pause(), 15_000);
      },
    }),
  'transient-error'() {
    let hasFailed = false;
    return consume({
      async eachMessage(payload) {
        if (orderOf(payload.message).failsOnce && !hasFailed) {
          hasFailed = true;
          throw new Error('The database is busy.');
        }
        await handle(payload);
      },
    });
  },
  'rare-commits'() {
    let last;
    setInterval(() => last && commit(last), 20_000);
    const eachMessage = async (payload) => {
      await handle(payload);
      last = payload;
    };
    return consume({ autoCommit: false, eachMessage });
  },
  async rewind() {
    process.on('SIGUSR2', () => consumer.seek({ topic: 'orders', partition: 0, offset: '0' }));
    await consume();
  },
  async 'batch-job'() {
    await consume();
    consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => payload.offsetLag === '0' && setImmediate(quit));
  },
  async 'exactly-once'() {
    const producer = await connected({ transactionalId: 'billing', maxInFlightRequests: 1, idempotent: true });
    const eachBatch = async ({ batch: { topic, partition, messages }, heartbeat }) => {
      const transaction = await producer.transaction();
      for (const message of messages) {
        await handle({ message });
        await transaction.send({ topic: 'paid', messages: [{ value: message.value }] });
        const topics = [{ topic, partitions: [{ partition, offset: after(message) }] }];
        await transaction.sendOffsets({ consumerGroupId: 'billing', topics });
        await heartbeat();
      }
      await transaction.commit();
    };
    await consume({ autoCommit: false, eachBatch });
  },
  async 'checkpointing-producer'() {
    const producer = await connected({ transactionalId: 'sink' });
    await writeTransaction(producer, 25, 'commit');
    await producer.disconnect();
  },
  async 'aborting-producer'() {
    const producer = await connected({ transactionalId: 'sink' });
    for (const end of ['abort', 'commit', 'abort']) await writeTransaction(producer, 2, end);
    await producer.disconnect();
  },
  'own-offset': () =>
    consume({
      autoCommit: false,
      async eachMessage(payload) {
        await handle(payload);
        await commit(payload, payload.message.offset);
      },
    }),
  preloaded() {
    const timer = setInterval(() => undefined, 1000);
    process.once('SIGUSR2', () => consume().then(() => clearInterval(timer)));
    console.log('loaded');
  },
  crash: () =>
    consume(
      {
        autoCommitThreshold: 1,
        eachMessage: (payload) => handle(payload).catch(() => process.exit(1)),
      },
      { sessionTimeout: 6000, heartbeatInterval: 2000 },
    ),
};

FORMS[process.argv[2]]();
