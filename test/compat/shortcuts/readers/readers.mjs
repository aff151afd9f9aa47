// The readers of kafkajs and @platformatic/kafka. libraries.ts describes the arguments and the output.

import { createRequire } from 'node:module';

const [folder, specifier, address, ...names] = process.argv.slice(2);
const library = createRequire(`${folder}/`)(specifier);

async function readKafkajs(_way, topic, report) {
  const kafka = new library.Kafka({ clientId: 'app', brokers: [address], connectionTimeout: 30_000 });
  const consumer = kafka.consumer({ groupId: topic, heartbeatInterval: 500 });
  consumer.on(consumer.events.CRASH, ({ payload }) => report(`error: ${payload.error}`));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => report(message.value) });
}

async function readPlatformatic(way, topic, report) {
  const options = { clientId: 'app', bootstrapBrokers: [address], groupId: topic, requestTimeout: 600_000 };
  const consumer = new library.Consumer({ ...options, heartbeatInterval: 500, maxWaitTime: 3000 });
  if (way === 'group') {
    const stream = await consumer.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' });
    for await (const { value } of stream) report(value);
    return;
  }
  const { id, partitions } = (await consumer.metadata({ topics: [topic] })).topics.get(topic);
  const partition = { partition: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1, partitionMaxBytes: 1_000_000 };
  for (let fetchOffset = 0n; ; fetchOffset++) {
    const topics = [{ topicId: id, partitions: [{ ...partition, fetchOffset }] }];
    const { responses } = await consumer.fetch({ node: partitions[0].leader, maxWaitTime: 500_000, topics });
    report(responses[0].partitions[0].records[0].records[0].value);
  }
}

for (const name of names) {
  const report = (text) => process.stdout.write(`${name} ${text}\n`);
  const read = specifier === 'kafkajs' ? readKafkajs : readPlatformatic;
  read(...name.split(':'), report).catch((error) => report(`error: ${error}`));
}
