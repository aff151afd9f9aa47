// A program written against release a57bb463 that uses the exports, options and methods that this release added. It is
// compiled and run as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Kafka, logLevel } from 'kafkajs';
import type * as ottla from 'ottla';
import { Broker, connect } from 'ottla';
import defaultSetup, { createGlobalSetup, type GlobalSetup, type GlobalSetupOptions } from 'ottla/global-setup';

/** Compiles only while each type is exported and has these fields. */
export type Types = [
  Pick<ottla.ClusterOptions, 'shortcuts'>,
  Pick<ottla.FlowClient, 'activeTopics'>,
  Pick<ottla.Overview, 'notes'>,
  Pick<GlobalSetupOptions, 'brokers' | 'topics' | 'project' | 'env' | 'port' | 'registryPort'>,
];
export const causes: ottla.FindingCause[] = [
  'topic-recreated',
  'producer-fenced',
  'transaction-aborted',
  'schema-rejected',
];

async function withoutShortcuts(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true, shortcuts: false, topics: ['orders'] });
  const consumer = new Kafka({ ...broker.kafkajsConfig(), logLevel: logLevel.NOTHING }).consumer({ groupId: 'shop' });
  await consumer.subscribe({ topic: 'orders' });
  await assert.rejects(consumer.subscribe({ topic: 'missing' }), { type: 'UNKNOWN_TOPIC_OR_PARTITION' });
  assert.deepEqual(await broker.advice({ shortcuts: true }), []);
  await consumer.disconnect();
  await broker.stop();
}

async function globalSetup(): Promise<void> {
  assert.equal(typeof defaultSetup, 'function');
  const setup: GlobalSetup = createGlobalSetup({
    project: false,
    topics: ['orders'],
    env: { KAFKA_URL: 'kafka://{bootstrapServers}' },
  });
  const teardown = await setup();
  const { KAFKA_URL, KAFKA_BROKERS } = process.env;
  assert.equal(KAFKA_URL, `kafka://${KAFKA_BROKERS}`);
  const { topics } = await (await connect()).overview();
  assert.ok(topics.some(({ name }) => name === 'orders'));
  await teardown();
}

void withoutShortcuts()
  .then(globalSetup)
  .then(() => console.log('done'));
