// Snapshots, pruning and cleanup. The differential scripts compare the responses with Apache Kafka's.
import { expect, test } from 'vitest';
import { ONE_UUID } from '../../../../src/base/uuid.ts';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { batch, INTERVAL_MS, keyOf, ServiceFixture } from './service-fixture.ts';

const [a, b] = [keyOf(0), keyOf(1)];
const kindsIn = (f: ServiceFixture) => f.log.decoded().map(({ kind, value }) => (value === null ? 'tombstone' : kind));

test('a snapshot with the merged state follows the configured number of updates', async () => {
  const f = await new ServiceFixture(2).load();
  await f.initialize(a);
  for (let offset = 0; offset < 4; offset++) await f.write(a, 0, batch(offset, offset, 0, 1));
  expect(kindsIn(f)).toEqual(['snapshot', 'update', 'update', 'snapshot', 'update']);
  expect(f.log.decoded()[3]!.value).toMatchObject({ snapshotEpoch: 1, stateBatches: [batch(0, 2, 0, 1)] });
});

test('concurrent writes share a batch, and wait for no timer', async () => {
  const f = await new ServiceFixture().load();
  await Promise.all([f.initialize(a), f.initialize(b), f.write(a, 1), f.write(b, 2)]);
  expect(f.log.batches).toHaveLength(1);
});

test('a read writes a record only for a new leader epoch', async () => {
  const f = await new ServiceFixture().load();
  await f.initialize(a);
  for (const leaderEpoch of [0, 4, 4]) await f.service.run({ kind: 'read', key: a, leaderEpoch });
  expect(kindsIn(f)).toEqual(['snapshot', 'update']);
});

test('a cold partition is snapshotted so that the log shrinks, and an idle log then stays as it is', async () => {
  const f = await new ServiceFixture().load();
  await f.initialize(a, 7);
  await f.initialize(b);
  for (let offset = 1; offset <= 20; offset++) await f.write(b, offset);
  await f.time.pass(4 * INTERVAL_MS);
  expect(kindsIn(f)).toEqual(['snapshot', 'snapshot']);
  const { logEndOffset } = f.log;
  await f.time.pass(10 * INTERVAL_MS);
  expect(f.log.logEndOffset).toBe(logEndOffset);
  await f.load();
  expect([await f.startOffsetOf(a), await f.startOffsetOf(b)]).toEqual([7, 20]);
});

test('a sweep reaches every partition of a large shard', async () => {
  const f = await new ServiceFixture().load();
  const keys = Array.from({ length: 700 }, (_, partition) => keyOf(partition));
  await Promise.all(keys.flatMap((key) => [f.initialize(key), f.write(key, 1)]));
  await f.time.pass(4 * INTERVAL_MS);
  expect(kindsIn(f)).toEqual(keys.map(() => 'snapshot'));
});

test('an uncommitted snapshot does not allow pruning', async () => {
  const f = await new ServiceFixture(0).load();
  await f.initialize(a, 5);
  f.log.commitsAtOnce = false;
  const lost = f.write(a, 9);
  await f.time.pass(5 * INTERVAL_MS);
  f.resign();
  expect(await lost).toMatchObject({ error: 'NOT_COORDINATOR' });
  f.log.truncate();
  await f.load();
  expect(await f.startOffsetOf(a)).toBe(5);
});

test('a log without state is pruned to its end', async () => {
  const f = await new ServiceFixture().load();
  await f.initialize(a);
  await f.service.run({ kind: 'delete', key: a });
  await f.time.pass(INTERVAL_MS);
  expect(kindsIn(f)).toEqual(['snapshot', 'tombstone']);
  await f.time.pass(INTERVAL_MS);
  expect(kindsIn(f)).toEqual([]);
});

test("a deleted topic's state is deleted at once, or by the next sweep if the shard was not loaded", async () => {
  const f = await new ServiceFixture().load();
  const other = keyOf(0, ONE_UUID);
  await Promise.all([a, b, other].map((key) => f.initialize(key, 3)));
  f.service.topicsDeleted([a.topicId]);
  expect([await f.startOffsetOf(a), await f.startOffsetOf(b), await f.startOffsetOf(other)]).toEqual([-1, -1, 3]);
  f.resign();
  f.deletedTopics.add(ONE_UUID);
  f.service.topicsDeleted([ONE_UUID]);
  await f.load();
  await f.time.pass(INTERVAL_MS);
  expect(f.log.decoded().at(-1)).toEqual({ kind: 'snapshot', key: other, value: null });
});

test.each([
  ['NOT_ENOUGH_REPLICAS', 'COORDINATOR_NOT_AVAILABLE'],
  ['KAFKA_STORAGE_ERROR', 'NOT_COORDINATOR'],
] as const)('a write that fails with %s is undone, and is reported as %s', async (cause, error) => {
  const f = await new ServiceFixture().load();
  await f.initialize(a);
  f.log.failWith = cause;
  expect(await f.write(a, 9)).toMatchObject({ error, message: expect.stringContaining(cause) });
  expect(await f.startOffsetOf(a)).toBe(0);
});

test('records of unknown types and versions do not fail a load', async () => {
  const f = await new ServiceFixture().load();
  await f.initialize(a, 4);
  f.resign();
  const records = [
    { key: Buffer.from([0, 9]), value: Buffer.from([0, 0]) },
    { key: f.log.records()[0]!.key, value: Buffer.from([0, 9]) },
  ];
  f.log.append({ topic: '', partition: 0 }, buildBatch({ records, nowMs: 0 }));
  await f.load();
  expect(await f.startOffsetOf(a)).toBe(4);
});
