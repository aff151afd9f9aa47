// Produces the topic's name to the topic, and prints the value that it reads back in a group.
// Usage: round-trip.mjs FOLDER LIBRARY BOOTSTRAP TOPIC [CA_FILE]
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const [folder, specifier, bootstrap, topic, caFile] = process.argv.slice(2);
const library = createRequire(`${folder}/`)(specifier);
const tls = caFile && { ca: readFileSync(caFile) };

async function withKafkajs() {
  const kafka = new library.Kafka({ brokers: [bootstrap], ssl: tls, connectionTimeout: 30_000 });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: topic })];
  await producer.connect();
  await producer.send({ topic, messages: [{ value: topic }] });
  await consumer.subscribe({ topic, fromBeginning: true });
  return new Promise((resolve) => consumer.run({ eachMessage: async ({ message }) => resolve(message.value) }));
}

async function withPlatformatic() {
  const options = { clientId: 'app', bootstrapBrokers: [bootstrap], ...(tls && { tls }) };
  await new library.Producer(options).send({ messages: [{ topic, value: Buffer.from(topic) }] });
  const consumer = new library.Consumer({ ...options, groupId: topic });
  for await (const { value } of await consumer.consume({ topics: [topic], mode: 'earliest' })) return value;
}

const value = await (specifier === 'kafkajs' ? withKafkajs() : withPlatformatic());
process.stdout.write(`${value}\n`, () => process.exit());
