// `produce TOPIC` encodes each line of its input with the topic's subject. `consume TOPIC GROUP` prints $COUNT decoded values.
const { readFileSync } = require('node:fs');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
const { Kafka, logLevel } = require('kafkajs');

const RECORDS_PER_REQUEST = 2000;
const [command, topic, groupId] = process.argv.slice(2);
const kafka = new Kafka({ brokers: [process.env.BROKER], logLevel: logLevel.NOTHING });
const registry = new SchemaRegistry({ host: `http://${process.env.BROKER}` });

async function produce() {
  const producer = kafka.producer();
  await producer.connect();
  const id = await registry.getLatestSchemaId(`${topic}-value`);
  const lines = readFileSync(0, 'utf8').trimEnd().split('\n');
  for (let first = 0; first < lines.length; first += RECORDS_PER_REQUEST) {
    const messages = [];
    for (const line of lines.slice(first, first + RECORDS_PER_REQUEST))
      messages.push({ value: await registry.encode(id, JSON.parse(line)) });
    await producer.send({ topic, messages });
  }
  await producer.disconnect();
}

async function consume() {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 10 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let left = Number(process.env.COUNT);
  await consumer.run({
    async eachBatch({ batch: { messages } }) {
      let text = '';
      for (const { value } of messages) text += `${JSON.stringify(await registry.decode(value))}\n`;
      await new Promise((resolve) => process.stdout.write(text, resolve));
      left -= messages.length;
      if (left === 0) void consumer.disconnect();
    },
  });
}

void (command === 'produce' ? produce() : consume());
