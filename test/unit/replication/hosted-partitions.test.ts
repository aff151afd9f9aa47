import { describe, expect, test } from 'vitest';
import type { SliceBudget } from '../../../src/base/steps.ts';
import { TimeBudget } from '../../../src/base/time-budget.ts';
import { Partition } from '../../../src/replication/partition.ts';
import { SteppedTurns } from '../../support/budgets.ts';
import { FakeLog, FakeLogs, FakeTime, Hosted, newPartitionState, settle, topicId } from './fakes.ts';

const otherTopicId = 'BbCdEfGhIjKlMnOpQrStUg';

describe('metadata', () => {
  test('a new partition gets a log and a leader epoch', () => {
    const hosted = new Hosted();
    expect(hosted.log().topicId).toBe(topicId);
    expect(hosted.log().epochs).toEqual([{ epoch: 0, startOffset: 0 }]);
    expect(hosted.leadership).toEqual(['t-0 epoch 0 leads true']);
  });

  test('a new leader epoch begins at the end of the log', async () => {
    const hosted = new Hosted();
    await hosted.produce(1, { records: 4 });
    hosted.setTopic('t', [newPartitionState({ leaderEpoch: 2, partitionEpoch: 1 })]);
    expect(hosted.log().epochs).toEqual([
      { epoch: 0, startOffset: 0 },
      { epoch: 2, startOffset: 4 },
    ]);
    expect(hosted.leadership.at(-1)).toBe('t-0 epoch 2 leads true');
  });

  test('a stale partition state is ignored', () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ leaderEpoch: 2, partitionEpoch: 7 })]);
    hosted.setTopic('t', [newPartitionState({ leader: 3, leaderEpoch: 1, partitionEpoch: 6 })]);
    expect(hosted.partition().leaderEpoch).toBe(2);
  });

  test('partitions of other brokers are known, but not hosted', () => {
    const hosted = new Hosted();
    hosted.setTopic('elsewhere', [newPartitionState({ leader: 2, isr: [2], replicas: [2] })], otherTopicId);
    expect(hosted.partitions.find('elsewhere', 0)).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(hosted.partitions.find('elsewhere', 1)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    expect(hosted.partitions.find('nowhere', 0)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    expect(hosted.logs.log('elsewhere', 0)).toBeUndefined();
  });

  test('a partition that moves away loses its log', () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [
      newPartitionState({ leader: 2, leaderEpoch: 1, partitionEpoch: 1, isr: [2], replicas: [2] }),
    ]);
    expect(hosted.logs.deleted).toEqual(['t-0']);
    expect(hosted.partitions.find('t', 0)).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(hosted.leadership.at(-1)).toBe('t-0 epoch 0 leads false');
  });

  test('a recreated topic starts with an empty log', async () => {
    const hosted = new Hosted();
    await hosted.produce(1);
    hosted.setTopic('t', [newPartitionState()], otherTopicId);
    expect(hosted.logs.deleted).toEqual(['t-0']);
    expect(hosted.log()).toMatchObject({ topicId: otherTopicId, logEndOffset: 0 });
    hosted.deleteTopic('t', topicId); // The old topic's deletion arrives late.
    expect(hosted.partition().topicId).toBe(otherTopicId);
  });

  test('the log of an earlier topic with the same name is not reused', () => {
    const logs = new FakeLogs();
    logs.add(new FakeLog('t', 0, otherTopicId));
    const hosted = new Hosted({ logs });
    expect(hosted.logs.deleted).toEqual(['t-0']);
    expect(hosted.log().topicId).toBe(topicId);
  });

  test("a directory failure during log creation takes the directory's partitions offline", () => {
    const hosted = new Hosted();
    hosted.logs.failure = new Error('EIO');
    hosted.setTopic('other', [newPartitionState()], otherTopicId);
    expect(hosted.partitions.find('other', 0)).toBe('KAFKA_STORAGE_ERROR');
    expect(hosted.partitions.find('t', 0)).toBe('KAFKA_STORAGE_ERROR');
  });

  test('a failed directory leaves the partitions of other directories online', () => {
    const hosted = new Hosted();
    hosted.setTopic('other', [newPartitionState()], otherTopicId);
    hosted.log().offline = true;
    hosted.partitions.failStorage(new Error('EIO'));
    expect(hosted.partitions.find('t', 0)).toBe('KAFKA_STORAGE_ERROR');
    expect(hosted.partitions.find('other', 0)).toBeInstanceOf(Partition);
    expect(hosted.leadership.at(-1)).toBe('t-0 epoch 0 leads false');
  });

  test('a log that is not in its assigned directory is reported', () => {
    const hosted = new Hosted();
    const [here, there] = ['aaaaaaaaaaaaaaaaaaaaaA', 'bbbbbbbbbbbbbbbbbbbbbA'];
    hosted.logs.misplaced = here;
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, directories: [there] })]);
    expect(hosted.misplaced).toEqual([{ topicId, partition: 0, directoryId: here }]);
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 2, directories: [here] })]);
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 3 })]);
    expect(hosted.misplaced).toHaveLength(1);
  });

  test('new configs reach the logs', () => {
    const hosted = new Hosted();
    const before = hosted.log().config;
    hosted.log().config = { ...before, maxMessageBytes: 1 };
    hosted.partitions.configsChanged('t');
    expect(hosted.log().config).toEqual(before);
  });
});

describe('a change of many partitions', () => {
  /** Creating or deleting a log blocks the event loop for 5 ms. */
  class SlowLogs extends FakeLogs {
    time: FakeTime | null = null;
    override createLog(options: Parameters<FakeLogs['createLog']>[0]): FakeLog {
      this.time?.advance(5);
      return super.createLog(options);
    }
    override deleteLog(topic: string, partition: number): boolean {
      this.time?.advance(5);
      return super.deleteLog(topic, partition);
    }
  }

  const many = { name: 'many', topicId: otherTopicId };

  function newWorld(count: number) {
    const logs = new SlowLogs();
    const time = new FakeTime();
    logs.time = time;
    const stepped = new SteppedTurns();
    const timeBudget = new TimeBudget({ clock: time, nextIteration: stepped.nextIteration, limitMs: 10 });
    const hosted = new Hosted({ logs, timeBudget });
    stepped.run();
    const nextIteration = async (): Promise<void> => {
      stepped.run();
      await settle();
    };
    const changedPartitions = Array.from({ length: count }, (_, partition) => ({
      topic: many,
      partition,
      current: newPartitionState(),
    }));
    const held = () =>
      changedPartitions.filter(({ partition }) => typeof hosted.partitions.find('many', partition) !== 'string').length;
    return { hosted, logs, changedPartitions, held, nextIteration };
  }

  test('is applied synchronously if it fits in the time budget', () => {
    const { hosted, changedPartitions, held } = newWorld(2);
    expect(hosted.partitions.apply({ changedPartitions, deletedTopics: [] })).toBeUndefined();
    expect(held()).toBe(2);
  });

  test('yields when its time budget is spent, for both topic creation and deletion', async () => {
    const { hosted, logs, changedPartitions, held, nextIteration } = newWorld(10);
    const created = hosted.partitions.apply({ changedPartitions, deletedTopics: [] });
    const timeBudget: number[] = [held()];
    while (held() < 10) {
      await nextIteration();
      timeBudget.push(held());
    }
    expect(timeBudget).toEqual([3, 5, 7, 9, 10]);
    await created;
    await nextIteration();

    const gone = hosted.partitions.apply({ changedPartitions: [], deletedTopics: [many] });
    expect(logs.deleted).toHaveLength(3);
    // Partitions that are about to be deleted can no longer be found.
    expect(held()).toBe(0);
    await nextIteration();
    expect(logs.deleted).toHaveLength(5);
    for (let turn = 0; turn < 3; turn++) await nextIteration();
    await gone;
    expect(logs.deleted).toHaveLength(10);
  });

  test('ends when the broker stops, because another process may own the directory by then', async () => {
    const { hosted, changedPartitions, held, nextIteration } = newWorld(10);
    const created = hosted.partitions.apply({ changedPartitions, deletedTopics: [] });
    hosted.partitions.stop();
    await nextIteration();
    await created;
    expect(held()).toBe(3);
    expect(hosted.time.scheduled).toBe(0);
  });
});

describe('high watermarks', () => {
  test('are checkpointed periodically, and only if they have changed', async () => {
    const hosted = new Hosted();
    hosted.partitions.start();
    await hosted.produce(1, { records: 2 });
    await settle();
    hosted.time.advance(5000);
    hosted.time.advance(5000);
    expect(hosted.logs.written).toEqual([new Map([['t-0', 2]])]);
    await hosted.produce(1);
    await settle();
    hosted.partitions.stop();
    expect(hosted.logs.written.at(-1)).toEqual(new Map([['t-0', 3]]));
    expect(hosted.time.scheduled).toBe(0);
  });

  describe('of thousands of partitions', () => {
    async function newWorld() {
      const stepped = new SteppedTurns();
      // The budget is always spent, so each step runs in a separate event-loop iteration.
      const timeBudget: SliceBudget = {
        isSpent: () => true,
        nextIteration: () => new Promise((resolve) => stepped.nextIteration(resolve)),
      };
      const hosted = new Hosted({ timeBudget });
      hosted.partitions.start();
      hosted.setTopic(
        't',
        Array.from({ length: 2500 }, () => newPartitionState({ partitionEpoch: 1 })),
      );
      const nextIteration = async (): Promise<void> => {
        stepped.run();
        await settle();
      };
      for (let turn = 0; turn < 2500; turn++) await nextIteration();
      return { hosted, stepped, nextIteration };
    }

    test('are collected in time slices, and a change during the pass goes into the next checkpoint', async () => {
      const { hosted, stepped, nextIteration } = await newWorld();
      hosted.time.advance(5000);
      expect(hosted.logs.written).toHaveLength(0);
      await hosted.produce(1, { records: 2 });
      await settle();
      for (let turn = 0; turn < 3; turn++) {
        expect(stepped.isDue).toBe(true);
        await nextIteration();
      }
      const [written] = hosted.logs.written;
      expect(written!.size).toBe(2500);
      // This high watermark was read before it advanced.
      expect(written!.get('t-0')).toBe(0);
      hosted.time.advance(5000);
      for (let turn = 0; turn < 3; turn++) await nextIteration();
      expect(hosted.logs.written.at(-1)!.get('t-0')).toBe(2);
    });

    test('are written once if the broker stops during a checkpoint', async () => {
      const { hosted, nextIteration } = await newWorld();
      hosted.time.advance(5000);
      await nextIteration();
      hosted.partitions.stop();
      for (let turn = 0; turn < 3; turn++) await nextIteration();
      expect(hosted.logs.written.map(({ size }) => size)).toEqual([2500]);
      expect(hosted.time.scheduled).toBe(0);
    });
  });

  test('start at the checkpoint on a follower, and at the log end on a leader without followers', () => {
    const newLogs = () => {
      const logs = new FakeLogs(new Map([['t-0', 3]]));
      const log = logs.add(new FakeLog('t', 0, topicId));
      log.logStartOffset = 1;
      log.foundEndOffset = 5;
      return logs;
    };
    expect(new Hosted({ logs: newLogs() }).partition().highWatermark).toBe(5);
    const follower = new Hosted({ logs: newLogs(), brokerId: 2 });
    expect(follower.partitions.find('t', 0)).toBe('NOT_LEADER_OR_FOLLOWER');
    follower.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] })]);
    expect(follower.partition().highWatermark).toBe(3);
  });

  test('are capped at the log end if the checkpoint is ahead of a damaged log', () => {
    const logs = new FakeLogs(new Map([['t-0', 30]]));
    logs.add(new FakeLog('t', 0, topicId));
    const hosted = new Hosted({ logs });
    expect(hosted.partition().highWatermark).toBe(0);
  });

  test('a failed checkpoint takes the partitions of its directory offline', async () => {
    const hosted = new Hosted();
    hosted.partitions.start();
    hosted.logs.failure = new Error('EIO');
    await hosted.produce(1);
    await settle();
    hosted.time.advance(5000);
    expect(hosted.partitions.find('t', 0)).toBe('KAFKA_STORAGE_ERROR');
  });
});

describe('offsets', () => {
  const list = (hosted: Hosted, timestamp: number, changes: object = {}) =>
    hosted.partitions.listOffset({
      topic: 't',
      partition: 0,
      timestamp,
      currentLeaderEpoch: -1,
      visibility: 'uncommitted',
      leaderOnly: true,
      ...changes,
    });

  test('looks up the earliest and latest offsets, timestamps, and the tiered storage offsets', async () => {
    const hosted = new Hosted();
    await hosted.produce(1, { records: 3 });
    await settle();
    hosted.partitions.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 1 }], 1000);
    expect(list(hosted, -1)).toEqual({ error: 'NONE', timestamp: -1, offset: 3, leaderEpoch: 0 });
    expect(list(hosted, -2)).toEqual({ error: 'NONE', timestamp: -1, offset: 1, leaderEpoch: 0 });
    expect(list(hosted, -4)).toEqual({ error: 'NONE', timestamp: -1, offset: 1, leaderEpoch: 0 });
    for (const tiered of [-5, -6]) {
      expect(list(hosted, tiered)).toEqual({ error: 'NONE', timestamp: -1, offset: -1, leaderEpoch: -1 });
    }
    expect(await list(hosted, 1_700_000_000_000)).toMatchObject({ offset: 0, leaderEpoch: 0 });
    expect(await list(hosted, -3)).toMatchObject({ timestamp: 1_700_000_000_002, error: 'NONE' });
    expect(await list(hosted, 1_800_000_000_000)).toMatchObject({ error: 'NONE', offset: -1 });
  });

  test('finds a record that is written during the lookup', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    void hosted.produce(0);
    const asked = list(hosted, -3);
    hosted.log().finishWrites();
    expect(await asked).toMatchObject({ error: 'NONE', offset: 0 });
  });

  test('read_committed ends at the last stable offset, and a replica sees the whole log', async () => {
    const hosted = new Hosted();
    await hosted.produce(1, { records: 3 });
    await settle();
    hosted.log().firstUnstableOffset = 2;
    expect(list(hosted, -1, { visibility: 'committed' })).toMatchObject({ offset: 2 });
    hosted.log().holdWrites = true;
    hosted.produce(0);
    expect(list(hosted, -1)).toMatchObject({ offset: 3 });
    expect(list(hosted, -1, { visibility: 'replica' })).toMatchObject({ offset: 4 });
  });

  test('a new leader returns OFFSET_NOT_AVAILABLE until its high watermark has caught up (KIP-207)', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] })]);
    await hosted.produce(1);
    expect(list(hosted, -1)).toMatchObject({ error: 'NONE', offset: 0 });
    hosted.setTopic('t', [newPartitionState({ leaderEpoch: 1, partitionEpoch: 2, isr: [1, 2], replicas: [1, 2] })]);
    expect(list(hosted, -1)).toMatchObject({ error: 'OFFSET_NOT_AVAILABLE', offset: -1 });
    expect(list(hosted, -2)).toMatchObject({ error: 'NONE', offset: 0 });
    expect(list(hosted, -1, { visibility: 'replica' })).toMatchObject({ error: 'NONE', offset: 1 });
    hosted.followerFetched(2, 1);
    expect(list(hosted, -1)).toMatchObject({ error: 'NONE', offset: 1 });
  });

  test('a leader epoch ends where the next one begins', async () => {
    const hosted = new Hosted();
    await hosted.produce(1, { records: 2 });
    hosted.setTopic('t', [newPartitionState({ leaderEpoch: 4, partitionEpoch: 1 })]);
    await hosted.produce(1);
    const end = (leaderEpoch: number, currentLeaderEpoch = -1) =>
      hosted.partitions.endOfLeaderEpoch({ topic: 't', partition: 0, currentLeaderEpoch, leaderEpoch });
    expect(end(0)).toEqual({ error: 'NONE', leaderEpoch: 0, endOffset: 2 });
    expect(end(3)).toEqual({ error: 'NONE', leaderEpoch: 0, endOffset: 2 });
    expect(end(4)).toEqual({ error: 'NONE', leaderEpoch: 4, endOffset: 3 });
    expect(end(5)).toEqual({ error: 'NONE', leaderEpoch: -1, endOffset: -1 });
    expect(end(4, 3)).toMatchObject({ error: 'FENCED_LEADER_EPOCH' });
    expect(end(4, 5)).toMatchObject({ error: 'UNKNOWN_LEADER_EPOCH' });
  });
});

describe('deleting records', () => {
  /** Without other replicas there is nothing to wait for. */
  const deleteBefore = async (hosted: Hosted, beforeOffset: number, topic = 't') =>
    (await hosted.partitions.deleteRecords([{ topic, partition: 0, beforeOffset }], 1000))[0];

  test('moves the log start offset up to the high watermark, never back', async () => {
    const hosted = new Hosted();
    await hosted.produce(1, { records: 5 });
    await settle();
    expect(await deleteBefore(hosted, 3)).toEqual({ error: 'NONE', lowWatermark: 3 });
    expect(await deleteBefore(hosted, 1)).toEqual({ error: 'NONE', lowWatermark: 3 });
    expect(await deleteBefore(hosted, 6)).toEqual({ error: 'OFFSET_OUT_OF_RANGE', lowWatermark: -1 });
    expect(await deleteBefore(hosted, -2)).toEqual({ error: 'OFFSET_OUT_OF_RANGE', lowWatermark: -1 });
    expect(await deleteBefore(hosted, -1)).toEqual({ error: 'NONE', lowWatermark: 5 });
  });

  test('is allowed if cleanup.policy is empty', async () => {
    const hosted = new Hosted();
    hosted.log().config = { ...hosted.log().config, cleanupPolicy: { compact: false, delete: false } };
    await hosted.produce(1, { records: 3 });
    expect(await deleteBefore(hosted, 2)).toEqual({ error: 'NONE', lowWatermark: 2 });
  });

  test('is refused for compacted and internal topics', async () => {
    const hosted = new Hosted();
    hosted.log().config = { ...hosted.log().config, cleanupPolicy: { compact: true, delete: false } };
    expect(await deleteBefore(hosted, 0)).toMatchObject({ error: 'POLICY_VIOLATION' });
    expect(await deleteBefore(hosted, 0, '__consumer_offsets')).toMatchObject({ error: 'INVALID_TOPIC_EXCEPTION' });
    expect(await deleteBefore(hosted, 0, 'nowhere')).toMatchObject({ error: 'UNKNOWN_TOPIC_OR_PARTITION' });
  });
});

describe('producer state', () => {
  function replicaOf(leader: number): Hosted {
    const hosted = new Hosted();
    hosted.setTopic('t', [
      newPartitionState({ leader, leaderEpoch: 1, partitionEpoch: 1, isr: [2], replicas: [2, 1] }),
    ]);
    return hosted;
  }

  test.each([2, -1])('a replica whose leader is %i returns it, unless the caller needs the leader', (leader) => {
    const { partitions } = replicaOf(leader);
    expect(partitions.activeProducers('t', 0)).toEqual([]);
    expect(partitions.activeProducers('t', 0, { leaderOnly: true })).toBe('NOT_LEADER_OR_FOLLOWER');
  });

  test('a follower also returns it during a truncation', async () => {
    const hosted = replicaOf(2);
    const truncation = hosted.partition().truncateFullyAndStartAt(5);
    expect(hosted.partitions.activeProducers('t', 0)).toEqual([]);
    await truncation;
  });
});
