// The differential scripts compare the responses with Kafka's. These tests cover time, failures and replay.
import { describe, expect, test } from 'vitest';
import { type GroupRecord, groupRecordCodec } from '../../../../src/coordinator/group/group-records.ts';
import { readRecords } from '../../../../src/wire/records/records.ts';
import { idOf, imageOf } from './consumer-group-fixture.ts';
import { ShardFixture, testConfig } from './shard-fixture.ts';
import { ShareFixture, settle } from './share-group-fixture.ts';

const timesOf = () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 });
const logOf = (f: ShareFixture) => f.base.log.batches.flatMap((batch) => [...readRecords(batch)]);
const typesOf = (f: ShareFixture, from: number) =>
  logOf(f)
    .slice(from)
    .map(({ key, value }) => `${value === null ? '-' : ''}${key!.readInt16BE(0)}`)
    .join(' ');
const starting = (...offsets: [number, number][]) => [
  { topicName: 't', partitions: offsets.map(([partitionIndex, startOffset]) => ({ partitionIndex, startOffset })) },
];

/** A group whose only member had both partitions and has left. */
async function emptyGroup(): Promise<ShareFixture> {
  const f = await ShareFixture.start();
  await f.beat('a');
  await f.beat('a');
  await f.leave('a');
  return f;
}

describe('membership', () => {
  test("writes Kafka's records in Kafka's order, and none for an ordinary heartbeat", async () => {
    const f = await ShareFixture.start();
    const written = async (act: () => Promise<unknown>) => {
      const from = logOf(f).length;
      await act();
      return typesOf(f, from);
    };
    expect(await written(() => f.beat('a'))).toBe('10 11 13 12 14 15 15');
    expect(await written(() => f.beat('a'))).toBe('11 13 12 14');
    expect(await written(() => f.beat('a'))).toBe('');
    expect(await written(() => f.leave('a'))).toBe('-14 -13 -10 11 12');
    expect(await written(() => f.service.deleteGroup('g'))).toBe('15 15 -12 -15 -11');
  });

  test('a silent member expires, also after a coordinator change, and the rest take its partitions', async () => {
    const before = await ShareFixture.start();
    await before.beat('a');
    await before.beat('b');
    before.base.service.close();
    const f = await ShareFixture.start({ log: before.base.log, store: before.store });
    await f.advance(44_000);
    expect(await f.assigned('a')).toHaveLength(1);
    await f.advance(1000);
    expect(f.memberIds()).toEqual(['a']);
    expect(await f.assigned('a')).toEqual(['t0', 't1']);
  });

  test('a full group refuses new members only', async () => {
    const f = await ShareFixture.start({ config: { groupSizeMax: 1 } });
    await f.beat('a');
    expect((await f.beat('b')).error).toBe('GROUP_MAX_SIZE_REACHED');
    expect((await f.beat('a', { memberEpoch: 0 })).error).toBe('NONE');
  });

  test('the assignment interval delays new partitions, but not the loss of an unsubscribed topic', async () => {
    const f = await ShareFixture.start({ config: { timesOf } });
    await f.advance(1);
    expect([await f.assigned('a'), await f.assigned('a')]).toEqual([[], []]);
    await f.advance(1000);
    expect(await f.assigned('a')).toEqual(['t0', 't1']);
    expect(await f.assigned('a', ['other'])).toEqual([]);
  });

  test('with eager assignment, a member polls for its first partitions and skips the interval', async () => {
    const f = await ShareFixture.start({ config: { timesOf, assignsEagerly: true } });
    await f.advance(1);
    const beat = async () => (await f.beat('a', { topics: ['late'] })).heartbeatIntervalMs;
    expect(await beat()).toBe(200);
    f.image = imageOf({ name: 'late', partitionCount: 1 });
    expect([await beat(), await beat()]).toEqual([50, 5000]);
    expect(await f.assigned('a', ['late'])).toEqual(['late0']);
  });

  test('a heartbeat whose records are lost leaves no trace', async () => {
    const f = await ShareFixture.start();
    await f.beat('a');
    f.base.log.failWith = 'NOT_ENOUGH_REPLICAS';
    expect((await f.beat('a')).error).toBe('COORDINATOR_NOT_AVAILABLE');
    f.base.log.failWith = null;
    expect(await f.assigned('a')).toEqual(['t0', 't1']);
  });
});

describe('initialization', () => {
  test('a topic is assigned only when all its partitions are initialized, and a retry leaves their start offset unset', async () => {
    const f = await ShareFixture.start();
    f.store.failing.add('t1');
    expect([await f.assigned('a'), await f.assigned('a')]).toEqual([[], []]);
    f.store.failing.clear();
    await f.beat('a');
    expect(f.store.states.has('t1')).toBe(false);
    await f.advance(500);
    await f.beat('a');
    expect(await f.assigned('a')).toEqual(['t0', 't1']);
    expect(f.store.startOffsets()).toEqual({ t0: -1, t1: -1 });
  });

  test("a new coordinator retries at once, and fences the old coordinator's late requests", async () => {
    const old = await ShareFixture.start();
    const { store } = old;
    const late: (() => void)[] = [];
    store.held = late;
    await old.beat('a');
    await old.beat('a');
    expect(late).toHaveLength(2);
    old.base.service.close();
    store.held = null;
    const f = await ShareFixture.start({ log: old.base.log, store });
    await f.beat('a');
    expect(await f.assigned('a')).toEqual(['t0', 't1']);
    store.states.get('t0')!.startOffset = 7;
    for (const release of late) release();
    await settle();
    expect(store.startOffsets()).toEqual({ t0: 7, t1: -1 });
  });

  test('a recreated topic is initialized again, even if the coordinator missed the deletion', async () => {
    const f = await emptyGroup();
    f.image = imageOf({ name: 't', topicId: idOf('u'), partitionCount: 1 });
    await f.beat('a');
    expect(await f.assigned('a')).toEqual(['u0']);
    expect((await f.beat('a')).rebalanced).toBe(false);
    expect(f.store.startOffsets()).toMatchObject({ u0: -1 });
  });

  test("a deleted topic is removed from the group's record", async () => {
    const f = await emptyGroup();
    f.image = imageOf();
    f.base.service.topicsChanged(['t'], null);
    await settle();
    const { key, value } = logOf(f).at(-1)!;
    expect(groupRecordCodec.decode(key!, value)).toMatchObject({
      kind: 'shareTopics',
      value: { initializedTopics: [] },
    });
  });
});

describe('offsets and deletion', () => {
  test('each partition reports its own failure, and a negative partition index does not harm the group', async () => {
    const f = await ShareFixture.start();
    f.store.failing.add('t1');
    const failures = [
      { kind: 'done' },
      { error: 'COORDINATOR_NOT_AVAILABLE' },
      { error: 'UNKNOWN_TOPIC_OR_PARTITION' },
    ];
    expect(await f.service.offsets.alter('g', starting([0, 3], [1, 3], [-1, 3]))).toMatchObject({
      value: [{ partitions: failures.map((result) => ({ result })) }],
    });
    expect(f.service.offsets.partitionsOf('g')).toMatchObject({ value: [{ partitions: [0] }] });
    f.store.failing.clear();
    await f.service.offsets.alter('g', starting([1, 3]));
    const positions = [
      { value: { startOffset: 3, lag: 6 } },
      { error: 'LEADER_NOT_AVAILABLE' },
      { value: { lag: -1 } },
    ];
    expect(await f.service.offsets.describe('g', [{ topicName: 't', partitions: [0, 1, -1] }])).toMatchObject([
      { partitions: positions.map((result) => ({ result })) },
    ]);
    expect((await f.service.deleteGroup('g')).error).toBe('NONE');
  });

  test('a group survives until all of its state is deleted', async () => {
    const f = await emptyGroup();
    expect(await f.base.service.deleteGroups(['g'])).toMatchObject([{ error: 'COORDINATOR_LOAD_IN_PROGRESS' }]);
    f.store.failing.add('t1');
    expect(await f.service.deleteGroup('g')).toMatchObject({
      error: 'COORDINATOR_NOT_AVAILABLE',
      message: expect.any(String),
    });
    expect(f.memberIds()).toEqual([]);
    f.store.failing.clear();
    expect((await f.service.deleteGroup('g')).error).toBe('NONE');
    expect([f.memberIds(), f.store.startOffsets()]).toEqual(['GROUP_ID_NOT_FOUND', {}]);
  });

  test('a member that joins during a deletion gets new state, which the deletion cannot remove', async () => {
    const f = await emptyGroup();
    const held: (() => void)[] = [];
    f.store.held = held;
    const deleting = f.service.deleteGroup('g');
    await settle();
    f.store.held = null;
    expect([await f.assigned('a'), await f.assigned('a')]).toEqual([[], []]);
    for (const release of held) release();
    expect((await deleting).error).toBe('NON_EMPTY_GROUP');
    await settle();
    expect(await f.assigned('a')).toEqual(['t0', 't1']);
    expect(f.store.startOffsets()).toEqual({ t0: -1, t1: -1 });
  });

  test('an offset deletion returns per-topic results only if the group has ever had state', async () => {
    const f = await ShareFixture.start();
    await f.beat('a', { topics: ['missing'] });
    await f.leave('a');
    expect(await f.service.offsets.delete('g', ['t'])).toEqual({ kind: 'done', value: [] });
    await f.service.offsets.alter('g', starting([0, 1]));
    expect(await f.service.offsets.delete('g', ['t'])).toMatchObject({ value: [{ failure: undefined }] });
    expect(await f.service.offsets.delete('g', ['t'])).toMatchObject({
      value: [{ failure: { error: 'UNKNOWN_TOPIC_OR_PARTITION' } }],
    });
  });

  test('the number of queued changes per group is limited', async () => {
    const f = await emptyGroup();
    f.store.held = [];
    for (let i = 0; i < 65; i++) void f.service.offsets.delete('g', ['t']);
    expect(await f.service.offsets.delete('g', ['t'])).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' });
  });
});

test('a log replays to the same group wherever compaction has stopped', async () => {
  const f = await emptyGroup();
  await f.service.deleteGroup('g');
  for (const memberId of ['a', 'b', 'a', 'c', 'b']) await f.beat(memberId);
  await f.leave('a');
  await f.beat('b', { topics: ['t', 'other'] });
  const log = logOf(f);
  const replayed = (records: readonly GroupRecord[]) => {
    const { shard, registry, nextOffset } = new ShardFixture({
      share: { ...testConfig.share, image: () => f.image },
    }).load(...records);
    registry.take(nextOffset);
    const described = shard.share.describe('g', nextOffset);
    if (described.kind === 'failed') return described;
    const members = [...described.value.members].sort((a, b) => a.memberId.localeCompare(b.memberId));
    return { ...described.value, members, topics: shard.share.initializedTopics('g', nextOffset) };
  };
  const decoded = (records: typeof log) => records.map(({ key, value }) => groupRecordCodec.decode(key!, value));
  const expected = replayed(decoded(log));
  expect(expected).toMatchObject({ members: [{ memberId: 'b' }, { memberId: 'c' }], topics: [{ partitions: [0, 1] }] });
  for (let end = 0; end <= log.length; end++) {
    const cleaned = log
      .slice(0, end)
      .filter(({ key }, i, all) => !all.slice(i + 1).some((each) => each.key!.equals(key!)));
    for (const head of [cleaned, cleaned.filter(({ value }) => value !== null)]) {
      expect(replayed(decoded([...head, ...log.slice(end)])), `cleaned up to ${end}`).toEqual(expected);
    }
  }
});
