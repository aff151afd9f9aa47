// Usage: `node warm-code-cache.cjs <bundle folder> <empty folder> [features]`. It runs common paths, so that the code
// caches written at exit contain their functions. The first run starts plain brokers and serves a round trip. A second
// run, with `features`, writes the caches of the other parts and leaves those of a plain start as small as they are.
const { join } = require('node:path');
const { setFlagsFromString } = require('node:v8');

const [bundles, directory, stage] = process.argv.slice(2);
const { Broker, parts, runCommandLine } = require(join(bundles, 'load.cjs'));

// This comes before the change of flags, which would make V8 reject the first run's caches. It also fails if the
// top-level code of two parts uses each other.
if (stage === 'features') for (const name of parts.names) parts.load(name);

// The cache records which functions had baseline (Sparkplug) code, and V8 then compiles those on their first call. That
// is wasted on functions that startup calls once. The flag is restored before the cache is written, because V8 accepts
// a cache only in a process with the same flags.
setFlagsFromString('--no-sparkplug');
process.prependOnceListener('exit', () => setFlagsFromString('--sparkplug'));

function command(...args) {
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...args);
  return runCommandLine();
}

/** @param {{ bootstrapServers: string }} broker */
async function roundTrip({ bootstrapServers }) {
  const { Kafka, logLevel } = require('kafkajs');
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'warm', maxWaitTimeInMs: 10 })];
  await producer.connect();
  await producer.send({ topic: 'warm', messages: [{ value: 'warm' }] });
  await consumer.subscribe({ topic: 'warm', fromBeginning: true });
  await new Promise((resolve) => consumer.run({ eachMessage: async () => resolve() }));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
}

const common = { port: 0, topics: [{ name: 'warm' }] };

async function warmPlainStart() {
  for (const options of [{ ephemeral: true }, { dataDir: directory }, { dataDir: directory }]) {
    const broker = await Broker.start({ ...common, ...options });
    if (options.ephemeral) await roundTrip(broker);
    await broker.stop();
  }
  await command('--port', '0', '--data-dir', directory);
  // On Windows, `process.kill` would terminate the process without running its signal handlers.
  process.emit('SIGTERM', 'SIGTERM');
}

async function warmFeatures() {
  const secured = { tls: true, users: [{ username: 'warm', password: 'warm' }], acl: true };
  for (const options of [{}, secured, { brokers: 3 }]) {
    const broker = await Broker.start({ ...common, ephemeral: true, ...options });
    await broker.produce('warm', [{ value: 'warm' }]);
    await broker.records('warm');
    if (options !== secured && options.brokers === undefined) await roundTrip(broker);
    await broker.reset();
    if (options !== secured) {
      const [address] = broker.bootstrapServers.split(',');
      for (const words of [['wait'], ['topics', 'list'], ['reset']]) await command(...words, '--bootstrap', address);
    }
    await broker.stop();
  }
}

void (stage === 'features' ? warmFeatures() : warmPlainStart());
