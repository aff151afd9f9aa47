// A console tool that names a group is recognized by its client ID.
import { Kafka, logLevel } from 'kafkajs';
import { expect, test } from 'vitest';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { records, start } from './replayed-consumer.ts';

/** Reads one batch in the group "workers", and closes the consumer. */
async function read({ kafka }, clientId, autoCommit) {
  const client = new Kafka({ ...kafka.kafkajsConfig(), clientId, logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'workers', maxWaitTimeInMs: 10 });
  const processed = new Promise((resolve) => consumer.on(consumer.events.END_BATCH_PROCESS, resolve));
  await consumer.subscribe({ topic: 'jobs', fromBeginning: true });
  await consumer.run({ autoCommit, eachMessage: async () => undefined });
  await processed;
  await consumer.disconnect();
  await expect.poll(async () => (await kafka.explain()).endedGroups).toContain('workers');
}

test.each([
  ['console-consumer', 'no-members'],
  ['perf-consumer-client', 'no-members'],
  ['billing', 'no-members!'],
])('a record after client %s has ended gives %s', async (clientId, cause) => {
  const broker = await start();
  await read(broker, clientId, true);
  await broker.kafka.produce('jobs', records(1));
  expect(await broker.causes()).toEqual([cause]);
});

test('a record after "ottla consume --group" has ended is a note', async () => {
  const { kafka, causes } = await start();
  const { exitCode } = await clientCli('-b', kafka.bootstrapServers)('consume jobs --group workers --until-end');
  expect(exitCode).toBe(0);
  await kafka.produce('jobs', records(1));
  await expect.poll(causes).toEqual(['no-members']);
});

test("a tool's peeks are no crashes, and do not hide that an application has stopped", async () => {
  const broker = await start();
  await broker.kafka.seek('workers', { topic: 'jobs', to: 'earliest' });
  for (const _ of [1, 2, 3]) await read(broker, 'console-consumer', false);
  expect(await broker.causes()).toEqual(['no-members']);

  await read(broker, 'billing', true);
  await broker.kafka.produce('jobs', records(1));
  for (const _ of [1, 2, 3]) await read(broker, 'console-consumer', false);
  expect((await broker.causes()).join()).toContain('no-members');
  expect((await broker.kafka.explain()).text).not.toMatch(/console tool|may have failed|skip it|groups seek/);
});
