// Work on many groups yields to the event loop. Time advances here only when records are written or the clock is read.
import { expect, test } from 'vitest';
import { TimeBudget } from '../../../../src/base/time-budget.ts';
import { allSettled, SteppedTurns } from '../../../support/budgets.ts';
import { MemoryPartitions } from '../support.ts';
import { ServiceFixture } from './service-fixture.ts';

const TOPIC_ID = 'abcdefghijklmnopqrstuA';
const deletedTopics = [{ name: 't', topicId: TOPIC_ID, partitions: [0] }];
const groupIds = Array.from({ length: 2000 }, (_, index) => `g${index}`);

/** Each group has one offset. A record takes 10 µs, so an iteration's 4 ms are 400 records. */
async function withGroups(msPerClockRead = 0) {
  const log = new MemoryPartitions();
  const timeBudget = new SteppedTurns();
  let readsMs = 0;
  let costMs = 0;
  const monotonicMs = (): number => {
    readsMs += costMs;
    return readsMs + log.logEndOffset / 100;
  };
  const budget = new TimeBudget({
    clock: { nowMs: () => 0, monotonicMs },
    nextIteration: timeBudget.nextIteration,
    limitMs: 4,
  });
  const f = new ServiceFixture({ log, timeBudget: budget, queueCountMax: 10_000 });
  await f.service.load(0, 1);
  await Promise.all(groupIds.map((groupId) => f.commit(7, { groupId })));
  timeBudget.run();
  costMs = msPerClockRead;
  /** Returns the number of records written in each event-loop iteration. */
  const runToEnd = async (): Promise<number[]> => {
    const written: number[] = [];
    for (let before = log.logEndOffset; ; before = log.logEndOffset) {
      if (written.length > 0) timeBudget.run();
      await allSettled();
      written.push(log.logEndOffset - before);
      if (!timeBudget.isDue) return written;
    }
  };
  return { f, log, runToEnd };
}

const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

test("a deleted topic's offsets are removed over several iterations", async () => {
  const { f, runToEnd } = await withGroups();
  f.service.topicsDeleted(deletedTopics);
  const written = await runToEnd();
  expect(sum(written)).toBe(groupIds.length);
  expect(Math.max(...written)).toBeLessThanOrEqual(600);
  expect(await f.committed(groupIds.at(-1))).toBe('');
});

test('meanwhile no group reports the deleted topic, and offsets of a new topic of that name stay', async () => {
  const { f, log, runToEnd } = await withGroups();
  const before = log.logEndOffset;
  f.service.topicsDeleted(deletedTopics);
  await allSettled();
  expect(await f.committed('g1999')).toBe('');
  expect(await f.committed('g1998', true)).toBe('');
  const partitions = [{ partition: 0, committedOffset: 1, committedLeaderEpoch: -1, metadata: null }];
  await f.commit(1, { groupId: 'g1997', topics: [{ name: 't', topicId: 'zzzzzzzzzzzzzzzzzzzzzA', partitions }] });
  expect(log.logEndOffset - before).toBeLessThan(1000);
  await runToEnd();
  expect([await f.committed('g1996'), await f.committed('g1997')]).toEqual(['', 't-0:1']);
});

test('a commit that is still queued when its topic is deleted is removed too', async () => {
  const { f, runToEnd } = await withGroups();
  const committed = f.commit(7, { groupId: 'late' });
  f.service.topicsDeleted(deletedTopics);
  await runToEnd();
  await committed;
  expect(await f.committed('late')).toBe('');
});

test('DeleteGroups deletes over several iterations, and reports each group in order', async () => {
  const { f, runToEnd } = await withGroups();
  const deleted = f.service.deleteGroups([...groupIds, 'unknown']);
  const written = await runToEnd();
  expect(sum(written)).toBe(2 * groupIds.length);
  expect(Math.max(...written)).toBeLessThanOrEqual(600);
  expect(await deleted).toEqual([
    ...groupIds.map((groupId) => ({ groupId, error: 'NONE' })),
    { groupId: 'unknown', error: 'GROUP_ID_NOT_FOUND' },
  ]);
});

test('DeleteGroups reports NOT_COORDINATOR for the groups that it had not reached when the partition moved', async () => {
  const { f, runToEnd } = await withGroups();
  const deleted = f.service.deleteGroups(groupIds);
  await allSettled();
  f.service.resigned(0, null);
  await runToEnd();
  const errors = (await deleted).map(({ error }) => error);
  expect([errors.length, errors[0], errors.at(-1)]).toEqual([groupIds.length, 'NONE', 'NOT_COORDINATOR']);
});

test('ListGroups lists over several iterations, and leaves out a group that is deleted before its step', async () => {
  const { f, runToEnd } = await withGroups(2);
  const listed = f.service.listGroups([], []);
  const deleted = f.service.deleteGroups(['g1999']);
  await runToEnd();
  await deleted;
  expect((await listed).groups.map(({ groupId }) => groupId)).toEqual(groupIds.slice(0, -1));
});

test('transactional offsets of a new topic of the same name stay, although they carry no topic id', async () => {
  const { f, runToEnd } = await withGroups();
  f.service.topicsDeleted(deletedTopics);
  await allSettled();
  const partitions = [{ partition: 0, committedOffset: 1, committedLeaderEpoch: -1, metadata: null }];
  const producer = { producerId: 7, producerEpoch: 0 };
  await f.service.commitTransactionalOffsets({
    ...{ groupId: 'g1999', generationId: -1, memberId: '', groupInstanceId: null, ...producer },
    topics: [{ name: 't', topicId: 'zzzzzzzzzzzzzzzzzzzzzA', partitions }],
  });
  await f.service.endTransaction(0, { ...producer, coordinatorEpoch: 0, transactionVersion: 0, committed: true });
  expect(await f.committed('g1999')).toBe('t-0:1');
  await runToEnd();
  expect(await f.committed('g1999')).toBe('t-0:1');
});
