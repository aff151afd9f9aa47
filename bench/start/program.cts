// The measured Node.js programs, which print their durations as a JSON array. This file is CommonJS and imports nothing at its top level,
// because a built-in module that it loaded first would be missing from Ottla's time.
type Library = typeof import('../../src/index.ts');
type KafkaConfig = import('kafkajs').KafkaConfig;

const TOPIC = 'orders';

async function timed<Result>(action: () => Promise<Result>): Promise<[ms: number, result: Result]> {
  const startNs = process.hrtime.bigint();
  const result = await action();
  return [Number(process.hrtime.bigint() - startNs) / 1e6, result];
}

/** Produces one record and consumes it in a group. The time excludes loading kafkajs and disconnecting. */
async function roundTripMs(config: KafkaConfig, value: string): Promise<number> {
  const { Kafka, logLevel } = require('kafkajs') as typeof import('kafkajs');
  const kafka = new Kafka({ ...config, logLevel: logLevel.NOTHING });
  // Disconnecting waits for the pending Fetch, which takes five seconds by default.
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })];
  const [ms] = await timed(async () => {
    await producer.connect();
    await producer.send({ topic: TOPIC, messages: [{ value }] });
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await new Promise<void>((resolve, reject) => {
      consumer.run({ eachMessage: async () => resolve() }).catch(reject);
    });
  });
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  return ms;
}

async function embedded(entry: string): Promise<number[]> {
  const start = () => (require(entry) as Library).Broker.start({ port: 0, ephemeral: true, topics: [{ name: TOPIC }] });
  const [firstMs, first] = await timed(start);
  await first.stop();
  const [secondMs, broker] = await timed(start);
  const use = () => roundTripMs({ brokers: [broker.bootstrapServers] }, 'paid');
  const times = [firstMs, secondMs, await use()];
  const [firstResetMs] = await timed(() => broker.reset());
  await use();
  const [secondResetMs] = await timed(() => broker.reset());
  times.push(firstResetMs, secondResetMs);
  await broker.stop();
  return times;
}

/** Sends every connection to the relay, whichever address the broker advertises. */
async function relayed(port: number, value: string): Promise<number[]> {
  const { connect } = require('node:net') as typeof import('node:net');
  const config: KafkaConfig = {
    brokers: [`127.0.0.1:${port}`],
    socketFactory: ({ onConnect }) => connect(port, '127.0.0.1', onConnect),
  };
  return [await roundTripMs(config, value)];
}

const [mode, target = '', option = ''] = process.argv.slice(2);
void (mode === 'embedded' ? embedded(target) : relayed(Number(target), option)).then((times) =>
  console.log(JSON.stringify(times)),
);
