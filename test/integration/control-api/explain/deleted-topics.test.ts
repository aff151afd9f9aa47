// A deletion is one clause of a finding. It hides no similar name, and gets no remedy.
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

test.each(['invoices', 'order'])('the note about the deleted topic %s names a similar one, if any', async (name) => {
  const kafka = await startTestkit('broker', { topics: [{ name }, { name: 'orders' }] });
  await kafka.produce('orders', records(1));
  await readOnce(kafka, 'crm', name);
  await kafka.deleteTopic(name);

  const [{ problem, message, remedy }] = (await kafka.explain({ relevant: true })).findings;
  const similar = name === 'order' ? ', while "orders" has records' : '';
  expect([problem, message]).toEqual([false, `Group "crm" reads "${name}", which was deleted${similar}.`]);
  expect(remedy === '').toBe(name === 'invoices');
});

test.each(['ordrs', 'dev.orders'])('a deletion during the set-up does not hide %s', async (name) => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }, { name }] });
  await kafka.deleteTopic('orders');
  await kafka.createTopic('orders');
  await kafka.produce(name, records(1));
  await readOnce(kafka, 'crm', 'orders');

  const { findings, text } = await kafka.explain({ relevant: true });
  expect(findings).toMatchObject([{ cause: 'empty-topic', problem: name === 'ordrs' }]);
  expect(text).toContain(`deleted and created again, and has had no record since, while "${name}" has records`);
});

test('the note of a consumer without a group names the deletion too', async () => {
  const { kafka, consumer } = await start();
  await kafka.deleteTopic('jbos');
  await kafka.createTopic('jbos');
  await (await consumer()).fetch([0], 'jbos');

  const { text } = await kafka.explain();
  expect(text).toMatch(
    /without a group .* reads "jbos", which was deleted and created again.* while "jobs" has records/,
  );
});

test('so does the finding of a client that may not create the topic again', async () => {
  const { kafka } = await start({ settings: { 'auto.create.topics.enable': false } });
  await kafka.deleteTopic('jbos');
  const client = await clientOf(kafka.bootstrapServers);
  await client.send('Metadata', 9, { topics: [{ name: 'jbos' }], allowAutoTopicCreation: true });

  const { text } = await kafka.explain();
  expect(text).toContain('A client deleted the topic');
});
