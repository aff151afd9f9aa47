import { describe, expect, test } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { groupRecordCodec, newOffsetCommitRecord } from '../../../src/coordinator/group/group-records.ts';
import { partitionForKey } from '../../../src/coordinator/partition-for-key.ts';
import { KafkaError } from '../../../src/wire/errors.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import { buildBatch, readRecords } from '../../../src/wire/records/records.ts';
import { allSettled, budgetOf, SteppedTurns } from '../../support/budgets.ts';
import { ServiceFixture } from './group/service-fixture.ts';
import { MemoryPartitions, settle } from './support.ts';

const value = { offset: 8, leaderEpoch: -1, metadata: '', commitTimestamp: 1, expireTimestamp: -1, topicId: ZERO_UUID };

/** Records a promise's result without awaiting it. */
function watch<T>(promise: Promise<T>): { value: T | undefined } {
  const seen: { value: T | undefined } = { value: undefined };
  void promise.then((value) => {
    seen.value = value;
  });
  return seen;
}

test('the partition of a key follows from its Java hash code', () => {
  // String.hashCode is 96354 for "abc" and Integer.MIN_VALUE for "polygenelubricants". "ünï" covers non-ASCII code
  // units.
  expect(partitionForKey('abc', 50)).toBe(96354 % 50);
  expect(partitionForKey('polygenelubricants', 50)).toBe(0);
  expect(partitionForKey('', 50)).toBe(0);
});

describe('serving', () => {
  test('a partition that is not led here has no coordinator', async () => {
    const f = new ServiceFixture();
    expect((await f.commit(1)).error).toBe('NOT_COORDINATOR');
    expect(await f.committed()).toBe('NOT_COORDINATOR');
    expect(await f.heartbeat('m', 1)).toBe('NOT_COORDINATOR');
    expect(await f.service.listGroups([], [])).toEqual({ error: 'NONE', groups: [] });
  });

  test('during a load, requests fail with a retriable error and heartbeats succeed', async () => {
    const before = new ServiceFixture();
    await before.service.load(0, 1);
    await before.commit(1);
    let open = () => {};
    before.log.gate = new Promise((resolve) => {
      open = resolve;
    });
    const f = new ServiceFixture({ log: before.log });
    const loaded = f.service.load(0, 2);
    expect((await f.commit(2)).error).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(await f.committed()).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect((await f.service.listGroups([], [])).error).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(await f.heartbeat('m', 1)).toBe('NONE');
    expect((await f.sync('m', 1)).error).toBe('REBALANCE_IN_PROGRESS');
    open();
    await loaded;
    expect(await f.committed()).toBe('t-0:1');
  });

  test('a failed read is retried soon, unless leadership has moved', async () => {
    const before = new ServiceFixture();
    await before.service.load(0, 1);
    await before.commit(1);
    const f = new ServiceFixture({ log: before.log });
    const fail = () => {
      f.log.gate = Promise.reject(new KafkaError('KAFKA_STORAGE_ERROR', 'too many open files'));
    };
    fail();
    await f.service.load(0, 2);
    expect(await f.committed()).toBe('NOT_COORDINATOR');
    f.log.gate = null;
    await f.time.pass(1000);
    expect(await f.committed()).toBe('t-0:1');
    fail();
    await f.service.load(0, 3);
    f.log.gate = null;
    f.service.resigned(0, 4);
    await f.time.pass(5000);
    expect(await f.committed()).toBe('NOT_COORDINATOR');
  });

  test('a long log is loaded within the shared time budget, and nothing is served until it is complete', async () => {
    const before = new ServiceFixture();
    await before.service.load(0, 1);
    for (let i = 0; i < 100; i++) await before.commit(i);
    // Each clock read takes 1 ms and the budget is 10 ms, so an iteration loads ten batches.
    let nowMs = 0;
    const stepped = new SteppedTurns();
    const timeBudget = budgetOf({ nowMs: () => 0, monotonicMs: () => nowMs++ }, stepped.nextIteration);
    const f = new ServiceFixture({ log: before.log, timeBudget });
    const loads = [f.service.load(0, 2), f.service.load(1, 2)];
    let turnCount = 0;
    for (await allSettled(); stepped.isDue; await allSettled()) {
      const startMs = nowMs;
      stepped.run();
      await allSettled();
      expect(nowMs - startMs).toBeLessThanOrEqual(15);
      turnCount++;
      if (turnCount < 15) expect((await f.commit(2)).error).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    }
    await Promise.all(loads);
    expect(turnCount).toBeGreaterThanOrEqual(20);
    expect(await f.committed()).toBe('t-0:99');
  });

  test('a large batch is loaded over several iterations, and the load can be abandoned between them', async () => {
    const record = groupRecordCodec.encode(newOffsetCommitRecord({ groupId: 'g', topic: 't', partition: 0, value }));
    const log = new MemoryPartitions();
    log.append(
      { topic: '', partition: 0 },
      buildBatch({ nowMs: 0, records: Array.from({ length: 5000 }, () => record) }),
    );
    let nowMs = 0;
    const stepped = new SteppedTurns();
    const timeBudget = budgetOf({ nowMs: () => 0, monotonicMs: () => nowMs++ }, stepped.nextIteration);
    const f = new ServiceFixture({ log, timeBudget });
    const load = f.service.load(0, 1);
    await allSettled();
    stepped.run();
    await allSettled();
    f.service.resigned(0, 2);
    while (stepped.isDue) {
      stepped.run();
      await allSettled();
    }
    await load;
    expect(nowMs).toBeLessThan(40);
    expect(await f.committed()).toBe('NOT_COORDINATOR');
    const again = f.service.load(0, 3);
    for (await allSettled(); stepped.isDue; await settle()) stepped.run();
    await again;
    expect(nowMs).toBeGreaterThan(60);
    expect(await f.committed()).toBe('t-0:8');
  });

  test('a response waits for the high watermark, and reads see nothing earlier', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    f.log.commitsAtOnce = false;
    const response = watch(f.commit(1));
    const stable = watch(f.committed('g', true));
    await settle();
    expect(f.log.logEndOffset).toBe(1);
    expect(response.value).toBeUndefined();
    expect(await f.committed()).toBe('');
    expect(await f.state()).toBe('GROUP_ID_NOT_FOUND');
    expect(stable.value).toBeUndefined();
    f.log.commit();
    await settle();
    expect(response.value?.error).toBe('NONE');
    expect(stable.value).toBe('t-0:1');
    expect(await f.committed()).toBe('t-0:1');
  });

  test('concurrent commands share a batch', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    await Promise.all([f.commit(1), f.commit(2), f.commit(3)]);
    expect(f.log.batches.length).toBe(1);
    expect(f.log.logEndOffset).toBe(3);
    expect(await f.committed()).toBe('t-0:3');
  });

  test('a batch does not exceed the size limit of the topic', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    f.log.sizeMax = 200;
    await Promise.all([f.commit(1), f.commit(2)]);
    expect(f.log.batches.length).toBe(2);
    f.log.sizeMax = 70;
    expect((await f.commit(3)).error).toBe('INVALID_COMMIT_OFFSET_SIZE');
    expect(await f.committed()).toBe('t-0:2');
  });

  test('a write that is not committed in time fails, and may still be committed later', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    f.log.commitsAtOnce = false;
    const response = watch(f.commit(1));
    await f.time.pass(4999);
    expect(response.value).toBeUndefined();
    await f.time.pass(1);
    expect(response.value?.error).toBe('COORDINATOR_NOT_AVAILABLE');
    f.log.commit();
    await settle();
    expect(await f.committed()).toBe('t-0:1');
  });

  test('a full queue refuses requests', async () => {
    const f = new ServiceFixture({ queueCountMax: 2 });
    await f.service.load(0, 1);
    const responses = await Promise.all([f.commit(1), f.commit(2), f.commit(3)]);
    expect(responses.map((response) => response.error)).toEqual(['NONE', 'NONE', 'COORDINATOR_NOT_AVAILABLE']);
  });
});

describe('write batching (group.coordinator.append.linger.ms)', () => {
  test.each([
    ['-1: what is there at once goes in one batch', -1, [2, 1]],
    ['0: each request by itself', 0, [1, 1, 1]],
  ])('%s', async (_name, appendLingerMs, sizes) => {
    const f = new ServiceFixture({ appendLingerMs });
    await f.service.load(0, 1);
    await Promise.all([f.commit(1), f.commit(2)]);
    await f.commit(3);
    expect(f.log.batches.map((batch) => readRecords(batch).length)).toEqual(sizes);
  });

  test('with 5 ms, records within that time of the first share a batch, and responses wait for it', async () => {
    const f = new ServiceFixture({ appendLingerMs: 5 });
    await f.service.load(0, 1);
    const responses: string[] = [];
    const commit = (offset: number) => void f.commit(offset).then(({ error }) => responses.push(`${offset} ${error}`));
    commit(1);
    await f.time.pass(3);
    commit(2);
    await f.time.pass(1);
    expect(f.log.batches).toEqual([]);
    expect(responses).toEqual([]);
    await f.time.pass(1);
    expect(f.log.batches.map((batch) => readRecords(batch).length)).toEqual([2]);
    expect(responses).toEqual(['1 NONE', '2 NONE']);
    commit(3);
    await f.time.pass(4);
    expect(f.log.batches).toHaveLength(1);
    await f.time.pass(1);
    expect(responses).toContain('3 NONE');
  });

  test('a full batch does not wait', async () => {
    const f = new ServiceFixture({ appendLingerMs: 1000 });
    f.log.sizeMax = 300;
    await f.service.load(0, 1);
    const responses = [f.commit(1), f.commit(2), f.commit(3)];
    await settle();
    expect(f.log.batches.length).toBeGreaterThan(0);
    await f.time.pass(1000);
    for (const { error } of await Promise.all(responses)) expect(error).toBe('NONE');
  });
});

describe('a failed append', () => {
  test('rolls back the replayed records, and fails every command of the batch', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    await f.commit(1);
    f.log.failWith = 'NOT_ENOUGH_REPLICAS';
    const responses = await Promise.all([f.commit(2), f.commit(3, { groupId: 'new' })]);
    expect(responses.map((response) => response.error)).toEqual([
      'COORDINATOR_NOT_AVAILABLE',
      'COORDINATOR_NOT_AVAILABLE',
    ]);
    expect(await f.committed('g', true)).toBe('t-0:1');
    expect((await f.service.listGroups([], [])).groups.map((group) => group.groupId)).toEqual(['g']);
    f.log.failWith = null;
    expect((await f.commit(4)).error).toBe('NONE');
    expect(await f.committed()).toBe('t-0:4');
  });

  test('keeps what was written before and is not committed yet', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    f.log.commitsAtOnce = false;
    const first = watch(f.commit(1));
    await settle();
    f.log.failWith = 'KAFKA_STORAGE_ERROR';
    expect((await f.commit(2)).error).toBe('NOT_COORDINATOR');
    f.log.commit();
    await settle();
    expect(first.value?.error).toBe('NONE');
    expect(await f.committed()).toBe('t-0:1');
  });

  test('of records that cannot be encoded fails only their request', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    // Each invalid UTF-8 byte in a name becomes three bytes when it is encoded again, which overflows the record key.
    const groupId = Buffer.alloc(12_000, 0xff).toString();
    expect((await f.commit(1, { groupId })).error).toBe('UNKNOWN_SERVER_ERROR');
    expect((await f.commit(2)).error).toBe('NONE');
  });

  test('for the last member that leaves keeps the offsets of its group for the full retention period', async () => {
    const f = new ServiceFixture({ config: { offsetsRetentionMs: 60_000, offsetsRetentionCheckIntervalMs: 10_000 } });
    await f.service.load(0, 1);
    const joined = f.join({ sessionTimeoutMs: 1_800_000 });
    await f.time.pass(1);
    const { memberId } = await joined;
    await f.sync(memberId, 1);
    await f.commit(7, { memberId, generationIdOrMemberEpoch: 1 });
    // The group has been stable for longer than that.
    await f.time.pass(120_000);
    f.log.failWith = 'NOT_ENOUGH_REPLICAS';
    await f.service.leaveGroup('g', [{ memberId, groupInstanceId: null, reason: null }]);
    f.log.failWith = null;
    await f.time.pass(50_000);
    expect(await f.committed()).toBe('t-0:7');
    await f.time.pass(20_000);
    expect(await f.committed()).toBe('');
  });

  test('for a new group fails the join of its first member, which can rejoin', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    f.log.failWith = 'NOT_ENOUGH_REPLICAS';
    expect(await f.join()).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' });
    expect(await f.state()).toBe('GROUP_ID_NOT_FOUND');
    f.log.failWith = null;
    const joined = f.join();
    await f.time.pass(1);
    expect(await joined).toMatchObject({ error: 'NONE', generationId: 1 });
  });
});

describe('a member of a KIP-848 group whose removal cannot be written', () => {
  async function withMember(): Promise<ServiceFixture> {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    expect((await f.beginToBeat()).error).toBe('NONE');
    f.log.failWith = 'NOT_ENOUGH_REPLICAS';
    return f;
  }

  async function memberCount(f: ServiceFixture): Promise<number> {
    const [group] = await f.service.describeConsumerGroups(['g']);
    return group!.members.length;
  }

  test('is removed soon after writes recover, if its session has expired', async () => {
    const f = await withMember();
    await f.time.pass(46_000);
    expect(await memberCount(f)).toBe(1);
    f.log.failWith = null;
    await f.time.pass(5000);
    expect(await memberCount(f)).toBe(0);
  });

  test('expires with its session, if it has left and does not retry', async () => {
    const f = await withMember();
    expect((await f.beat({ memberEpoch: -1 })).error).toBe('COORDINATOR_NOT_AVAILABLE');
    f.log.failWith = null;
    expect(await memberCount(f)).toBe(1);
    await f.time.pass(46_000);
    expect(await memberCount(f)).toBe(0);
  });
});

describe('losing and gaining leadership', () => {
  test('records from another writer are loaded before anything else is served', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 1);
    await f.commit(1);
    const restored = { groupId: 'restored', topic: 't', partition: 0, value };
    const record = { ...groupRecordCodec.encode(newOffsetCommitRecord(restored)), timestamp: 1 };
    f.log.append({ topic: '__consumer_offsets', partition: 0 }, buildBatch({ records: [record], nowMs: 1 }));
    expect((await f.commit(2)).error).toBe('NOT_COORDINATOR');
    await f.time.pass(1);
    expect(await f.committed('restored')).toBe('t-0:8');
    expect((await f.commit(3)).error).toBe('NONE');
    expect(await f.committed()).toBe('t-0:3');
  });

  test('a shard that detects another writer writes nothing more until it has reloaded', async () => {
    const f = new ServiceFixture({ appendLingerMs: 0 });
    await f.service.load(0, 1);
    await f.commit(1);
    const record = { key: Buffer.from('theirs'), value: null, timestamp: 1 };
    f.log.append({ topic: '__consumer_offsets', partition: 0 }, buildBatch({ records: [record], nowMs: 1 }));
    const before = f.log.batches.length;
    const responses = await Promise.all([f.commit(2), f.commit(3), f.commit(4)]);
    expect(responses.map(({ error }) => error)).toEqual(Array(3).fill('NOT_COORDINATOR'));
    expect(f.log.batches).toHaveLength(before + 1);
  });

  test('unloading fails pending requests, and an older resignation changes nothing', async () => {
    const f = new ServiceFixture({ config: { initialRebalanceDelayMs: 3000 } });
    await f.service.load(0, 5);
    f.service.resigned(0, 4);
    f.log.commitsAtOnce = false;
    const commit = watch(f.commit(1));
    const join = watch(f.join());
    await settle();
    expect(join.value).toBeUndefined();
    f.service.resigned(0, 5);
    await settle();
    expect(commit.value?.error).toBe('NOT_COORDINATOR');
    expect(join.value?.error).toBe('NOT_COORDINATOR');
    expect((await f.commit(1)).error).toBe('NOT_COORDINATOR');
    await f.time.pass(100_000);
  });

  test('the partition itself may report that leadership is lost', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 5);
    f.log.loseLeadership();
    expect((await f.commit(1)).error).toBe('NOT_COORDINATOR');
  });

  test('an older election is ignored, and a newer one reloads the shard', async () => {
    const f = new ServiceFixture();
    await f.service.load(0, 5);
    await f.commit(1);
    await f.service.load(0, 4);
    expect((await f.commit(2)).error).toBe('NONE');
    await f.service.load(0, 6);
    expect(await f.committed()).toBe('t-0:2');
  });

  test('a restart keeps offsets and members', async () => {
    const before = new ServiceFixture();
    await before.service.load(0, 1);
    const joining = before.join();
    await before.time.pass(1);
    const { memberId } = await joining;
    await before.sync(memberId, 1, { [memberId]: 'A' });
    await before.commit(7, { generationIdOrMemberEpoch: 1, memberId });
    before.service.close();
    expect((await before.commit(8)).error).toBe('COORDINATOR_NOT_AVAILABLE');

    const f = new ServiceFixture({ log: before.log });
    await f.service.load(0, 2);
    expect(await f.committed()).toBe('t-0:7');
    expect(await f.state()).toBe('Stable');
    expect(await f.heartbeat(memberId, 1)).toBe('NONE');
    expect(await f.sync(memberId, 1)).toMatchObject({ error: 'NONE', assignment: Buffer.from('A') });
    await f.time.pass(10_000);
    expect(await f.state()).toBe('Empty');
    expect(await f.committed()).toBe('t-0:7');
  });

  test('acknowledged writes are visible immediately, although the high watermark of a new leader lags', async () => {
    const before = new ServiceFixture();
    await before.service.load(0, 1);
    await before.commit(1);
    const { highWatermark } = before.log;
    expect((await before.commit(2)).error).toBe('NONE');
    before.log.highWatermark = highWatermark;
    before.log.commitsAtOnce = false;
    const f = new ServiceFixture({ log: before.log });
    await f.service.load(0, 2);
    expect(await f.committed()).toBe('t-0:2');
    void f.commit(3);
    await settle();
    expect(await f.committed()).toBe('t-0:2');
    f.log.commit();
    await settle();
    expect(await f.committed()).toBe('t-0:3');
  });

  test('a transaction in the log takes effect at its commit marker', async () => {
    const before = new ServiceFixture();
    await before.service.load(0, 1);
    await before.commit(1);
    const producer = { producerId: 7, producerEpoch: 0, nowMs: 1 };
    const pending = (partition: number, producerId: number) =>
      buildBatch({
        ...producer,
        producerId,
        baseSequence: 0,
        transactional: true,
        records: [groupRecordCodec.encode(newOffsetCommitRecord({ groupId: 'g', topic: 't', partition, value }))],
      });
    before.log.append({ topic: '', partition: 0 }, pending(0, 7));
    before.log.append({ topic: '', partition: 0 }, pending(1, 8));
    before.log.append({ topic: '', partition: 0 }, pending(2, 9));
    before.log.append(
      { topic: '', partition: 0 },
      buildEndTransactionBatch({ ...producer, type: 'commit', coordinatorEpoch: 1 }),
    );
    before.log.append(
      { topic: '', partition: 0 },
      buildEndTransactionBatch({ ...producer, producerId: 8, type: 'abort', coordinatorEpoch: 1 }),
    );
    const f = new ServiceFixture({ log: before.log });
    await f.service.load(0, 2);
    expect(await f.committed()).toBe('t-0:8');
    expect((await f.commit(9)).error).toBe('NONE');
    expect(await f.committed()).toBe('t-0:9');
  });
});
