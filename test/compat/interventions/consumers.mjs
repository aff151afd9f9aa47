// The consumers of kafkajs and @platformatic/kafka. libraries.ts describes the arguments and the output.

const [specifier, address, ...topics] = process.argv.slice(2);
const library = await import(specifier);
const OLD_OFFSETS = [2n, 0n];

async function readKafkajs({ topic, reset, when }, report) {
  const { Kafka, logLevel } = library.default;
  const kafka = new Kafka({
    clientId: when,
    brokers: address.split(','),
    connectionTimeout: 30_000,
    logLevel: logLevel.NOTHING,
  });
  const consumer = kafka.consumer({ groupId: topic });
  consumer.on(consumer.events.CRASH, ({ payload }) => report(`error: ${payload.error}`));
  await consumer.subscribe({ topic, fromBeginning: reset === 'earliest' });
  await consumer.run({ eachMessage: async ({ message }) => report(message.value) });
}

/** It reads in a group even if the application chooses the offsets. */
async function readPlatformatic({ topic, way, reset, when, count }, report) {
  const consumer = new library.Consumer({ clientId: when, bootstrapBrokers: address.split(','), groupId: topic });
  const offsets = Array.from({ length: count }, (_, partition) => ({
    topic,
    partition,
    offset: OLD_OFFSETS[partition % 2],
  }));
  const own = when === 'afterwards' ? { mode: 'manual', offsets } : { mode: reset };
  const start = way === 'group' ? { mode: 'committed' } : { ...own, autocommit: false };
  for await (const { value } of await consumer.consume({ topics: [topic], fallbackMode: reset, ...start }))
    report(value);
}

for (const topic of topics) {
  const [way, reset, when, , count] = topic.split('.');
  const report = (text) => process.stdout.write(`${topic} ${text}\n`);
  const read = specifier === 'kafkajs' ? readKafkajs : readPlatformatic;
  read({ topic, way, reset, when, count: Number(count) }, report).catch((error) => report(`error: ${error}`));
}
