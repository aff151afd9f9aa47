// A topic that a client has deleted had the right name, even if another topic has a similar one.
import { Kafka, logLevel } from 'kafkajs';
import { expect, test } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { clientOf } from '../reset/clients.ts';
import { records, start } from './replayed-consumer.ts';

async function readOnce(kafka, groupId: string, topic: string) {
  const client = new Kafka({ ...kafka.kafkajsConfig(), logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId, maxWaitTimeInMs: 10 });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async () => undefined });
  await fetched;
  await consumer.disconnect();
}

test.each([false, true])("a group's note names the deletion (created again: %s)", async (isRecreated) => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'order' }, { name: 'orders' }] });
  await kafka.produce('orders', records(1));
  await readOnce(kafka, 'crm', 'order');
  await kafka.deleteTopic('order');
  if (isRecreated) await kafka.createTopic('order');

  const { findings, text } = await kafka.explain({ relevant: true });
  expect(findings).toMatchObject([{ cause: 'empty-topic', problem: false, group: 'crm', topic: 'order' }]);
  expect(text).toContain('reads "order", which a client deleted');
  expect(text.includes('created again')).toBe(isRecreated);
  expect(text).not.toMatch(/name|"orders"|never/);
});

test('a deletion during the set-up does not hide a misspelling', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }, { name: 'ordrs' }] });
  await kafka.deleteTopic('orders');
  await kafka.createTopic('orders');
  await kafka.produce('ordrs', records(1));
  await readOnce(kafka, 'crm', 'orders');

  const { findings, text } = await kafka.explain({ relevant: true });
  expect(findings).toMatchObject([{ cause: 'empty-topic', problem: true }]);
  expect(text).toMatch(/deleted and created again, .* while "ordrs" has records/);
});

test('the note of a consumer without a group names the deletion too', async () => {
  const { kafka, consumer } = await start();
  await kafka.deleteTopic('jbos');
  await kafka.createTopic('jbos');
  await (await consumer()).fetch([0], 'jbos');

  const { text } = await kafka.explain();
  expect(text).toMatch(/without a group .* reads "jbos", which a client deleted/);
  expect(text).not.toMatch(/name|"jobs"|never/);
});

test('so does the finding of a client that may not create the topic again', async () => {
  const { kafka } = await start({ settings: { 'auto.create.topics.enable': false } });
  await kafka.deleteTopic('jbos');
  const client = await clientOf(kafka.bootstrapServers);
  await client.send('Metadata', 9, { topics: [{ name: 'jbos' }], allowAutoTopicCreation: true });

  const { text } = await kafka.explain();
  expect(text).toContain('A client deleted the topic');
  expect(text).not.toContain('name');
});

test('in a report these notes share a line, which hides no other empty topic', async () => {
  const names = ['a', 'b', 'c', 'd', 'kept'];
  const kafka = await startTestkit('broker', { topics: names.map((name) => ({ name })) });
  await Promise.all(names.map((name) => readOnce(kafka, `of-${name}`, name)));
  for (const name of names.slice(0, -1)) await kafka.deleteTopic(name);

  const { findings, text } = await kafka.explain({ relevant: true });
  expect(findings).toHaveLength(5);
  expect(text.split('\n')).toEqual([
    expect.stringContaining('"kept", which has never had a record'),
    expect.stringMatching(/deleted topics "a", "b", "c" and 1 more, .* groups "of-a", "of-b", "of-c" and 1 more/),
  ]);
});
