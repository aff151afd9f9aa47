import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';

async function start(options = {}, host = (advertised) => advertised) {
  const warnings = [];
  const logger = { warn: (message, fields) => fields?.advice && warnings.push(message) };
  const kafka = await Broker.start({ port: 0, ephemeral: true, logger, ...options });
  onTestFinished(() => kafka.stop());
  const client = new kafkajs.Kafka({ brokers: kafka.bootstrapServers.split(',').map(host), logLevel: 0 });
  const send = async (topic) => {
    const producer = client.producer();
    await producer.connect();
    await producer.send({ topic, messages: [{ value: 'v' }] });
    await producer.disconnect();
  };
  const consume = async (topic, beforeJoin = async () => undefined) => {
    const consumer = client.consumer({ groupId: topic, maxWaitTimeInMs: 20 });
    await consumer.subscribe({ topic });
    await beforeJoin(topic);
    await consumer.run({ eachMessage: async () => undefined });
    await consumer.disconnect();
  };
  const listed = async () =>
    (await kafka.advice()).flatMap(({ kind, topic }) => (kind === 'fails-on-kafka' ? topic : []));
  return { kafka, warnings, send, consume, listed };
}

test("kafkajs's subscription to a missing topic gets one warning, and advice", async () => {
  const { kafka, warnings, send, consume, listed } = await start();
  await consume('a');
  expect(await listed()).toEqual(['a']);
  expect(JSON.stringify(await kafka.events())).not.toContain('Apache Kafka');
  await consume('b', send);
  expect(warnings).toEqual([expect.stringMatching(/subscribe\(\).*UNKNOWN_TOPIC_OR_PARTITION.*--topic a\)/)]);
  expect(await listed()).toEqual(['a', 'b']);
  await kafka.reset();
  expect(await listed()).toEqual([]);
});

test('a consumer is noticed although it joins on another connection', async () => {
  const otherName = (address) =>
    address.replace(/^[^:]+/, (host) => (host === 'localhost' ? '127.0.0.1' : 'localhost'));
  const { warnings, consume } = await start({}, otherName);
  await consume('a');
  expect(warnings).toHaveLength(1);
});

test.each([{}, { brokers: 3 }])('a topic that existed, or that send() created, is not listed: %o', async (options) => {
  const { warnings, send, consume, listed } = await start({ ...options, topics: [{ name: 'declared' }] });
  await send('sent');
  await consume('sent');
  await consume('declared');
  expect(warnings).toEqual([]);
  await consume('missing');
  await send('missing');
  expect(await listed()).toEqual(['missing']);
});

test.each([
  ['3.2', 0],
  ['3.3', 1],
])('kafkajs on an emulated Kafka %s gets %i warnings', async (emulate, count) => {
  const { warnings, consume, listed } = await start({ emulate });
  await consume('a');
  expect([warnings.length, (await listed()).length]).toEqual([count, count]);
});

test.each([
  ["kafka-go's Writer", {}, 'ApiVersions:0 Metadata:8', ['write fails with UNKNOWN_TOPIC_OR_PARTITION']],
  ["kafka-go's Writer", { emulate: '2.8' }, 'ApiVersions:0 Metadata:8', ['write fails with LEADER_NOT_AVAILABLE']],
  ["kafka-go's Writer", { config: { 'ottla.shortcuts.enable': false } }, 'ApiVersions:0 Metadata:8', []],
  ["kafka-go's Writer", { config: { 'auto.create.topics.enable': false } }, 'ApiVersions:0 Metadata:8', []],
  ["kafka-go's Reader", {}, 'ApiVersions:0 JoinGroup:2 Metadata:6', ['no partitions']],
  ["kafka-go's DialLeader", {}, 'ApiVersions:0 Metadata:6', []],
  ['another unnamed client', {}, 'Metadata:8', []],
])('the requests of %s with %j (%s) get the warnings %j', async (_name, options, requests, expected) => {
  const { kafka, warnings } = await start(options);
  const [host, port] = kafka.bootstrapServers.split(':');
  const connection = await RawConnection.open({ host, port: Number(port) });
  for (const [api, version] of requests.split(' ').map((each) => each.split(':'))) {
    const body = api === 'Metadata' ? { topics: [{ name: 'a' }], allowAutoTopicCreation: true } : {};
    await connection.send({ api, version: Number(version), body });
  }
  connection.close();
  expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
});
