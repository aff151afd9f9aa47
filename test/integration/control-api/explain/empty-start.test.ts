// A consumer without lookups has read an empty partition, and has closed before the first record arrived.
import { Consumer } from '@platformatic/kafka';
import { expect, test } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { until } from '../../../support/until.ts';
import { records } from './replayed-consumer.ts';

const ADVICE = 'may start at the end';
const start = () => startTestkit('broker', { topics: [{ name: 'orders' }] });

async function runConsumer(kafka, groupId: string, mode: string, { clientId = 'app', listsEnd = false } = {}) {
  const consumer = new Consumer({ groupId, clientId, bootstrapBrokers: kafka.bootstrapServers.split(',') });
  if (listsEnd) await consumer.listOffsets({ topics: ['orders'] });
  // A second fetch could outlast the consumer, and receive the test's record.
  const stream = await consumer.consume({
    topics: ['orders'],
    maxWaitTime: 50,
    maxFetches: 1,
    mode,
    autocommit: false,
  });
  await new Promise((resolve) => stream.resume().on('fetch', resolve));
  await stream.close();
  await consumer.close();
}

async function remedyAfterRecord(kafka) {
  await kafka.produce('orders', records(1));
  const { findings } = await until(
    () => kafka.explain({ group: 'crm' }),
    ({ findings }) => findings[0]?.cause === 'no-members',
  );
  return findings[0].remedy;
}

test.each([
  ['latest', true],
  ['earliest', false],
])('a consumer with the mode %s may start at the end: %s', async (mode, isAdvised) => {
  const kafka = await start();
  await runConsumer(kafka, 'crm', mode);
  expect((await remedyAfterRecord(kafka)).includes(ADVICE)).toBe(isAdvised);
});

test.each(['app', 'other'])(
  'the start of an earlier consumer with the client ID %s does not count',
  async (clientId) => {
    const kafka = await start();
    await runConsumer(kafka, 'billing', 'latest', { clientId });
    await runConsumer(kafka, 'crm', 'earliest');
    expect(await remedyAfterRecord(kafka)).not.toContain(ADVICE);
  },
);

test('a consumer that asks for both ends of an emptied log gets no such advice', async () => {
  const kafka = await start();
  await kafka.produce('orders', records(3));
  await kafka.reset({ deleteTopics: false });
  await runConsumer(kafka, 'crm', 'earliest', { listsEnd: true });
  expect(await remedyAfterRecord(kafka)).not.toContain(ADVICE);
});
