import { expect, test } from 'vitest';
import { disconnect, start } from './replayed-consumer.ts';

const lookUp = async ({ client }, name, partitionIndexes) => {
  await client.send('FindCoordinator', 2, { key: 'workers', keyType: 0 });
  await client.send('OffsetFetch', 5, { groupId: 'workers', topics: [{ name, partitionIndexes }] });
};

test('a missing partition is named until it is created', async () => {
  const { kafka, consumer, findings } = await start();
  await lookUp(await consumer(), 'jobs', [1]);
  const message = expect.stringMatching(/partition jobs-1, which does not exist: "jobs" has 1 partition/);
  expect(await findings()).toMatchObject([{ cause: 'empty-topic', topic: 'jobs', partition: 1, message }]);
  expect((await kafka.explain()).text).toContain('jobs-1');
  await kafka.addPartitions('jobs', { count: 2 });
  expect((await kafka.explain()).text).not.toContain('not exist:');
});

test('missing partitions are named beside one that is read, until a corrected run starts', async () => {
  const { kafka, consumer, pass } = await start();
  const first = await consumer();
  await lookUp(first, 'jobs', [0, 1, 2]);
  await first.fetch([0]);
  await first.commit(5);
  await disconnect(first.client);
  expect((await kafka.explain()).text).toContain('partitions jobs-1, jobs-2, which do not exist');
  pass(100);
  await lookUp(await consumer(), 'jobs', [0]);
  expect((await kafka.explain()).text).not.toContain('not exist');
});

test('an assigned topic that is missing is named', async () => {
  const { consumer, findings } = await start();
  await lookUp(await consumer(), 'other', [0]);
  expect(await findings()).toMatchObject([
    { cause: 'empty-topic', message: expect.stringContaining('does not exist') },
  ]);
});

test.each([
  ['a group', true, 100],
  ['a group', true, -7],
  ['no group', false, 100],
])('a consumer of %s (%s) that seeks to offset %i is told so until it reads', async (_, hasGroup, offset) => {
  const { kafka, consumer } = await start();
  const { client, fetch } = await consumer();
  if (hasGroup) await lookUp({ client }, 'jobs', [0]);
  await fetch([offset]);
  const message = expect.stringMatching(`offset ${offset} of jobs-0, which does not exist.* 0 .* 5`);
  expect((await kafka.explain()).findings).toMatchObject([{ cause: 'offset-out-of-range', offset, message }]);
  await fetch([0]);
  expect((await kafka.explain()).text).not.toContain('which does not exist');
});

test('the offset of a consumer that seeks without looking up its own is named after it has closed', async () => {
  const { kafka, consumer, findings } = await start();
  // The set-up has used the same client ID for another group.
  await kafka.reset();
  const { client, fetch } = await consumer();
  await client.send('FindCoordinator', 2, { key: 'workers', keyType: 0 });
  await fetch([100]);
  await disconnect(client);
  const expected = [{ cause: 'offset-out-of-range', group: 'workers', offset: 100 }];
  expect(await findings()).toMatchObject(expected);
  expect((await kafka.explain()).findings).toMatchObject(expected);
});
