// The commands of programs.ts, with kafka-node.
const { once } = require('node:events');
const { promisify } = require('node:util');
const kafka = require('kafka-node');

const [kafkaHost, command, ...args] = process.argv.slice(2);
const password = process.env.ALICE_PASSWORD;
const sasl = password && { mechanism: 'plain', username: 'alice', password };
const call = (object, method, ...values) => promisify(object[method]).apply(object, values);

async function connected() {
  const client = new kafka.KafkaClient({ kafkaHost, clientId: 'old', sasl });
  await once(client, 'ready');
  return client;
}

const commands = {
  async produce(topic, codecs, count) {
    const producer = new kafka.HighLevelProducer(await connected(), { requireAcks: -1, ackTimeoutMs: 30_000 });
    for (const codec of codecs.split(',')) {
      const keys = Array.from({ length: Number(count) }, (_, index) => `${codec}-${index}`);
      const messages = keys.map((key) => new kafka.KeyedMessage(key, key.repeat(20)));
      await call(producer, 'send', [{ topic, messages, attributes: ['none', 'gzip', 'snappy'].indexOf(codec) }]);
    }
  },

  async consume(topic, groupId, count) {
    const options = { kafkaHost, id: 'old', groupId, fromOffset: 'earliest', autoCommit: false, sasl };
    const consumer = new kafka.ConsumerGroup(options, topic);
    let seen = 0;
    consumer.on('message', ({ partition, offset, key, value }) => {
      console.log(`${partition} ${offset} ${key} ${value}`);
      seen++;
    });
    while (seen < Number(count)) await once(consumer, 'done');
    await call(consumer, 'close', true);
  },

  async admin(topic, group) {
    const client = await connected();
    const [admin, offsets] = [new kafka.Admin(client), new kafka.Offset(client)];
    const [, { metadata }] = await call(admin, 'listTopics');
    console.log(`partitions ${Object.keys(metadata[topic]).length}`);
    console.log(`end ${(await call(offsets, 'fetchLatestOffsets', [topic]))[topic][0]}`);
    console.log(`committed ${(await call(offsets, 'fetchCommits', group, [{ topic, partition: 0 }]))[topic][0]}`);
    console.log(`first ${(await call(offsets, 'fetchEarliestOffsets', [topic]))[topic][0]}`);
    console.log(`groups ${Object.keys(await call(admin, 'listGroups'))}`);
    console.log(`state ${(await call(admin, 'describeGroups', [group]))[group].state}`);
    const resources = [{ resourceType: 'topic', resourceName: topic, configNames: ['retention.ms'] }];
    console.log(`retention ${(await call(admin, 'describeConfigs', { resources }))[0].configEntries[0].configValue}`);
    await call(admin, 'createTopics', [{ topic: 'created', partitions: 2, replicationFactor: 1 }]);
  },
};

commands[command](...args).then(() => process.stdout.write('', () => process.exit(0)));
