// An offset expiry pass runs in slices, with other commands between them. group-offsets.test.ts covers which offsets
// expire.
import { describe, expect, test } from 'vitest';
import { newOffsetCommitRecord, newOffsetCommitTombstone } from '../../../../src/coordinator/group/group-records.ts';
import { readRecords } from '../../../../src/wire/records/records.ts';
import { allSettled, budgetOf, SteppedTurns } from '../../../support/budgets.ts';
import { seededRandom } from '../../../support/disks/logs.ts';
import { ServiceFixture } from './service-fixture.ts';
import { ShardFixture, testConfig } from './shard-fixture.ts';

const TOPIC_ID = 'abcdefghijklmnopqrstuA';
const DAY_MS = 86_400_000;
/** The tombstones per slice: each costs 20, out of a budget of 4,000. */
const PIECE_RECORDS_MAX = 200;

function commit(f: ShardFixture, groupId: string, partition: number): void {
  f.replay(
    newOffsetCommitRecord({
      groupId,
      topic: `t${partition % 3}`,
      partition,
      value: {
        offset: 1,
        leaderEpoch: -1,
        metadata: '',
        commitTimestamp: f.nowMs,
        expireTimestamp: -1,
        topicId: TOPIC_ID,
      },
    }),
  );
}

/** Runs one slice, and returns whether the pass continues immediately. */
function runSlice(f: ShardFixture): boolean {
  const { records, effects } = f.handle({ kind: 'expireOffsets' });
  expect(records.length).toBeLessThanOrEqual(PIECE_RECORDS_MAX);
  const [next] = effects;
  if (next?.kind !== 'schedule') throw new Error('nothing more is scheduled');
  expect(next.longWork).toBe(true);
  return next.delayMs === 0;
}

function finish(f: ShardFixture): number {
  let count = 1;
  while (runSlice(f)) count++;
  return count;
}

/** By group and partition. */
function offsetsOf(f: ShardFixture, groupId: string): string[] {
  const { response } = f.handle({
    kind: 'fetchOffsets',
    input: { groupId, memberId: null, memberEpoch: -1, topics: null, requireStable: false },
  });
  // The kind of command determines the response type.
  const { topics } = response as unknown as { topics: { partitions: { partition: number }[] }[] };
  return topics.flatMap(({ partitions }) => partitions.map(({ partition }) => `${groupId} ${partition}`)).sort();
}

describe('an expiry pass', () => {
  test('over one large group writes a few hundred tombstones per slice, and deletes the group in the last', () => {
    const f = new ShardFixture();
    for (let i = 0; i < 3000; i++) commit(f, 'g', i);
    f.nowMs += 7 * DAY_MS;
    expect(finish(f)).toBeGreaterThanOrEqual(15);
    expect(f.written.length).toBe(3001);
    expect(f.written.at(-1)).toMatchObject({ kind: 'groupMetadata', groupId: 'g', value: null });
    expect(f.written.filter(({ kind }) => kind === 'groupMetadata').length).toBe(1);
    expect(f.listed()).toEqual([]);
  });

  test('over many groups in which nothing expires checks four thousand per slice', () => {
    const f = new ShardFixture();
    for (let i = 0; i < 10_000; i++) commit(f, `g${i}`, 0);
    // Group and offset.
    expect(finish(f)).toBeGreaterThanOrEqual(5);
    expect(f.written).toEqual([]);
  });

  test('keeps a group whose first offsets are committed again before its last ones are checked', () => {
    const f = new ShardFixture();
    for (let i = 0; i < 1000; i++) commit(f, 'g', i);
    f.nowMs += 7 * DAY_MS;
    expect(runSlice(f)).toBe(true);
    expect(f.written[0]).toMatchObject({ topic: 't0', partition: 0, value: null });
    commit(f, 'g', 0);
    finish(f);
    expect(offsetsOf(f, 'g')).toEqual(['g 0']);
    expect(f.written.filter(({ kind }) => kind === 'groupMetadata')).toEqual([]);
  });

  test('keeps a group that gains members during the pass', () => {
    const f = new ShardFixture();
    for (let i = 0; i < 1000; i++) commit(f, 'g', i);
    f.nowMs += 7 * DAY_MS;
    expect(runSlice(f)).toBe(true);
    const before = f.written.length;
    f.stableWithTwo();
    const since = f.written.length;
    expect(since).toBeGreaterThan(before);
    finish(f);
    // Only unsubscribed topics expire, and the members subscribe to t.
    expect(offsetsOf(f, 'g')).toEqual([]);
    expect(f.written.slice(since).every(({ kind }) => kind === 'offsetCommit')).toBe(true);
    expect(f.state).toBe('Stable');
  });

  test.each([1, 2, 3])(
    'with commits and deletions between its slices deletes only the expired offsets (seed %i)',
    (seed) => {
      const random = seededRandom(seed);
      const f = new ShardFixture();
      const groupIds = Array.from({ length: 12 }, (_, i) => `g${i}`);
      const expected = new Set<string>();
      for (const groupId of groupIds) {
        const count = 1 + random.nextInt(600);
        for (let i = 0; i < count; i++) commit(f, groupId, i);
      }
      f.nowMs += 7 * DAY_MS;
      while (runSlice(f)) {
        for (let i = 0; i < 5; i++) {
          const groupId = groupIds[random.nextInt(groupIds.length)]!;
          const partition = random.nextInt(620);
          if (random.nextInt(1000) < 500) {
            commit(f, groupId, partition);
            expected.add(`${groupId} ${partition}`);
          } else {
            f.replay(newOffsetCommitTombstone({ groupId, topic: `t${partition % 3}`, partition }));
            expected.delete(`${groupId} ${partition}`);
          }
        }
      }
      const left = groupIds.flatMap((groupId) => offsetsOf(f, groupId));
      expect(left).toEqual([...expected].sort((a, b) => compare(a, b, groupIds)));
      // A later pass finds only the groups that deletions left without offsets.
      finish(f);
      expect(
        f
          .listed()
          .map(({ groupId }) => groupId)
          .sort(),
      ).toEqual([...new Set(left.map((each) => each.split(' ')[0]))].sort());
      expect(groupIds.flatMap((groupId) => offsetsOf(f, groupId))).toEqual(left);
    },
  );
});

function compare(a: string, b: string, groupIds: readonly string[]): number {
  const [groupA, groupB] = [a.split(' ')[0]!, b.split(' ')[0]!];
  if (groupA !== groupB) return groupIds.indexOf(groupA) - groupIds.indexOf(groupB);
  return a < b ? -1 : 1;
}

test('slices share the time budget of all partitions, and commands are served between them', async () => {
  const stepped = new SteppedTurns();
  let nowMs = 0;
  // Each clock read takes 1 ms, and an iteration's budget is 10 ms.
  const timeBudget = budgetOf({ nowMs: () => 0, monotonicMs: () => nowMs++ }, stepped.nextIteration);
  const f = new ServiceFixture({ timeBudget, config: { offsetsRetentionMs: 1 } });
  const load = f.service.load(0, 1);
  await allSettled();
  while (stepped.isDue) stepped.run();
  await load;
  const partitions = Array.from({ length: 1000 }, (_, partition) => ({
    partition,
    committedOffset: 1,
    committedLeaderEpoch: -1,
    metadata: null,
  }));
  await f.commit(1, { topics: [{ name: 't', topicId: TOPIC_ID, partitions }] });
  const { batches } = f.log;
  const before = batches.length;
  const tombstones = () =>
    batches
      .slice(before)
      .flatMap((batch) => readRecords(batch))
      .filter(({ value }) => value === null).length;
  await f.time.pass(testConfig.offsetsRetentionCheckIntervalMs);
  expect(tombstones()).toBe(0);
  const seen: number[] = [];
  while (tombstones() < 1001) {
    stepped.run();
    await allSettled();
    seen.push(tombstones());
    expect((await f.commit(2, { groupId: 'h' })).error).toBe('NONE');
    await f.time.pass(0);
  }
  expect(seen.filter((count, i) => count > (seen[i - 1] ?? 0)).length).toBeGreaterThanOrEqual(4);
  expect(await f.committed()).toBe('');
});
