// Tests delivery to share consumers on a virtual clock, with a share coordinator whose writes the test controls.

import { describe, expect, test } from 'vitest';
import type { BrokerEvent } from '../../../src/base/event-log.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import type { ShareStateResult, ShareStateUpdate } from '../../../src/coordinator/share-state/share-state.ts';
import { MetricCollection } from '../../../src/metrics/metric-family.ts';
import type { AcknowledgeType } from '../../../src/share-delivery/acknowledgements.ts';
import type { DeadLetterRange } from '../../../src/share-delivery/dead-letters.ts';
import { ShareDelivery } from '../../../src/share-delivery/share-delivery.ts';
import type { ShareFetchRequest } from '../../../src/share-delivery/share-fetch.ts';
import type { ShareSession } from '../../../src/share-delivery/share-sessions.ts';
import type { ShareSettings } from '../../../src/share-delivery/share-settings.ts';
import type { ConnectionContext } from '../../../src/wire/connection-context.ts';
import type { ErrorName } from '../../../src/wire/errors.ts';
import { neverSpent } from '../../support/budgets.ts';
import { Hosted, newBatch, newPartitionState, topicId } from '../replication/fakes.ts';
import { defaultRules, StoredOffsets } from './fakes.ts';

const key = { groupId: 'g', topicId, partition: 0 };
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const outcome = <T>(promise: Promise<T>) => Promise.race([promise, settle().then(() => 'waiting' as const)]);
const done = <T>(value: T): ShareStateResult<T> => ({ kind: 'done', value });
const failed = (error: ErrorName): ShareStateResult<never> => ({ kind: 'failed', error, message: null });

class Scene {
  readonly hosted = new Hosted();
  readonly time = this.hosted.time;
  readonly events: BrokerEvent[] = [];
  readonly updates: ShareStateUpdate[] = [];
  readonly deadLetters: { readonly range: DeadLetterRange; readonly finish: () => void }[] = [];
  stored = new StoredOffsets(0);
  settings: ShareSettings;
  hasDeadLetterQueue = false;
  readError: ErrorName | null = null;
  /** While this is not null, each write adds a function that completes it. */
  heldWrites: ((error?: ErrorName) => void)[] | null = null;
  readonly shares = new ShareDelivery({
    partitions: this.hosted.partitions,
    store: {
      read: async () => (this.readError === null ? done(this.stored.state) : failed(this.readError)),
      readSummary: async () => {
        const { state, deliveryCompleteCount } = this.stored;
        return this.readError === null
          ? done({ ...state, leaderEpoch: 0, deliveryCompleteCount })
          : failed(this.readError);
      },
      write: async (_key, update) => {
        this.updates.push(update);
        const held = this.heldWrites;
        const error = held === null ? undefined : await new Promise<ErrorName | undefined>((end) => held.push(end));
        if (error !== undefined) return failed(error);
        this.stored.apply(update);
        return done(null);
      },
    },
    deadLetters: {
      isEnabled: () => this.hasDeadLetterQueue,
      checkQueue: () => {},
      write: (range) => new Promise((finish) => this.deadLetters.push({ range, finish })),
    },
    settingsOf: () => this.settings,
    sessionsMax: 10,
    clock: this.time,
    timer: this.time,
    timeBudget: neverSpent,
    readBuffers: undefined,
    events: { report: (event) => this.events.push(event) },
    logger: silentLogger,
  });

  constructor(settings: Partial<ShareSettings> = {}) {
    this.settings = { ...defaultRules, ...settings };
  }

  async produce(...batches: readonly (number | Buffer)[]): Promise<void> {
    for (const batch of batches) {
      this.hosted.partition().append(typeof batch === 'number' ? newBatch(batch) : batch, 'client', 0);
    }
    await settle();
  }

  open(memberId: string): ShareSession {
    const session = this.shares.sessions.open('g', memberId, {} as ConnectionContext);
    this.shares.sessions.add(session, key, true);
    for (const partition of session.partitions.values()) partition.topic = 't';
    return session;
  }

  results(session: ShareSession, request: Partial<ShareFetchRequest> = {}) {
    return this.shares.fetch({
      session,
      partitions: [...session.partitions.values()],
      mode: 'batch-optimized',
      maxRecords: 500,
      batchSize: 500,
      maxWaitMs: 3_600_000,
      minBytes: 1,
      maxBytes: 50_000_000,
      ...request,
    });
  }

  /** Resolves with a text such as `0-4#1`, which gives each range and its delivery count. */
  async fetch(session: ShareSession, request: Partial<ShareFetchRequest> = {}): Promise<string> {
    const [result] = await this.results(session, request);
    if (result !== undefined && result.error !== 'NONE') return result.error;
    return (
      result?.ranges.map((range) => `${range.firstOffset}-${range.lastOffset}#${range.deliveryCount}`).join() ?? ''
    );
  }

  async acknowledge(session: ShareSession, firstOffset: number, lastOffset: number, type: AcknowledgeType) {
    return (await this.shares.acknowledge(session, key, [{ firstOffset, lastOffset, type }]))?.error ?? 'NONE';
  }

  metric(name: string): number[] {
    const samples = new MetricCollection();
    this.shares.collectMetrics(samples);
    return samples
      .families()
      .flatMap((family) => (family.name.endsWith(name) ? family.samples.map((s) => s.value) : []));
  }
}

async function holding(count: number, settings: Partial<ShareSettings> = {}) {
  const scene = new Scene(settings);
  await scene.produce(count);
  const [a, b] = [scene.open('a'), scene.open('b')];
  expect(await scene.fetch(a)).toBe(`0-${count - 1}#1`);
  return { scene, a, b };
}

describe('a waiting fetch', () => {
  test('is woken by new records, and only one of the waiting members gets them', async () => {
    const { scene, a, b } = await holding(2);
    const [first, second] = [scene.fetch(a), scene.fetch(b)];
    expect(await outcome(first)).toBe('waiting');
    await scene.produce(3);
    expect([await outcome(first), await outcome(second)]).toEqual(['2-4#1', 'waiting']);
  });

  test('is woken when the window moves', async () => {
    const { scene, a, b } = await holding(100, { inFlightLimit: 100 });
    await scene.produce(10);
    const fetch = scene.fetch(b);
    await scene.acknowledge(a, 1, 99, 'accept');
    expect(await outcome(fetch)).toBe('waiting');
    await scene.acknowledge(a, 0, 0, 'accept');
    expect(await fetch).toBe('100-109#1');
  });

  test('acquires nothing until minBytes are available or its time is up', async () => {
    const { scene, a, b } = await holding(1);
    const minBytes = 2 * newBatch(1).length;
    const first = scene.fetch(a, { minBytes });
    await scene.produce(1);
    expect(await outcome(first)).toBe('waiting');
    expect(scene.shares.view(key)?.endOffset).toBe(1);
    await scene.produce(1);
    expect(await first).toBe('1-2#1');
    const second = scene.fetch(b, { minBytes, maxWaitMs: 500 });
    await scene.produce(1);
    scene.time.advance(500);
    expect(await second).toBe('3-3#1');
  });

  test('acquires nothing for a client that has left', async () => {
    const { scene, a, b } = await holding(1);
    const fetch = scene.fetch(b);
    await settle();
    b.connection.hasClientLeft = true;
    await scene.produce(1);
    expect(await fetch).toBe('');
    expect(await scene.fetch(a)).toBe('1-1#1');
  });

  test.each([
    ['its connection closes', (_: Scene, b: ShareSession) => b.connection.onClosed?.()],
    ['its member opens a new session', (scene: Scene) => scene.open('b')],
  ])('ends when %s, although the partition stays idle', async (_, endSession) => {
    const { scene, b } = await holding(1);
    const timerCount = scene.time.scheduled;
    const fetch = scene.fetch(b);
    await settle();
    endSession(scene, b);
    expect(await outcome(fetch)).toBe('');
    expect(scene.time.scheduled).toBe(timerCount);
  });

  test('ends when the broker stops, which leaves no timer', async () => {
    const idleTimers = new Scene().time.scheduled;
    const { scene, b } = await holding(1);
    const fetch = scene.fetch(b);
    await settle();
    expect(scene.time.scheduled).toBe(idleTimers + 2);
    scene.shares.close();
    expect(await fetch).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(scene.time.scheduled).toBe(idleTimers);
  });
});

describe('reading', () => {
  test('fetches that wait for a file read get different records', async () => {
    const scene = new Scene();
    await scene.produce(2, 2, 2);
    scene.hosted.log().slowReads = true;
    const fetches = ['a', 'b', 'c'].map((memberId) => scene.fetch(scene.open(memberId), { maxRecords: 2 }));
    expect((await Promise.all(fetches)).sort()).toEqual(['0-1#1', '2-3#1', '4-5#1']);
  });

  test('a file read that finds no batch is not repeated until the log grows', async () => {
    const { scene, a, b } = await holding(1);
    await scene.produce(1);
    let reads = 0;
    scene.hosted.log().read = async (fetchOffset) => {
      if (++reads > 10) throw new Error('the fetches are spinning');
      return { kind: 'records', records: Buffer.alloc(0), fetchOffset, nextOffset: fetchOffset };
    };
    expect(await outcome(Promise.race([scene.fetch(a), scene.fetch(b)]))).toBe('waiting');
  });

  test('a response holds only the acquired batches, however far apart they are', async () => {
    const scene = new Scene();
    const large = () => newBatch(1, 0, 200_000);
    await scene.produce(1, large(), large(), large(), large(), 1, 1);
    const a = scene.open('a');
    await scene.fetch(a, { maxRecords: 6 });
    await scene.acknowledge(a, 0, 0, 'release');
    await scene.acknowledge(a, 5, 5, 'release');
    const [result] = await scene.results(a, { maxRecords: 3 });
    expect(result?.ranges.map(({ firstOffset }) => firstOffset)).toEqual([0, 5, 6]);
    expect(result?.records.length).toBe(3 * newBatch(1).length);
  });

  test('maxBytes limits a response, except for its first batch', async () => {
    const scene = new Scene();
    await scene.produce(1, 1, 1, 1);
    const a = scene.open('a');
    expect(await scene.fetch(a, { maxBytes: 1 })).toBe('0-0#1');
    expect(await scene.fetch(a, { maxBytes: 3 * newBatch(1).length - 1 })).toBe('1-2#1');
  });

  test('the start offset follows the log start offset, and is stored', async () => {
    const { scene, a } = await holding(2);
    await scene.produce(2, 4);
    scene.hosted.partition().deleteRecordsBefore(5);
    expect(await scene.fetch(a)).toBe('5-7#1');
    expect(await scene.acknowledge(a, 0, 1, 'release')).toBe('NONE');
    expect(scene.stored.startOffset).toBe(5);
  });

  test.each([
    ['earliest', 0],
    ['latest', 4],
    [1500, 2],
    [10, 4],
  ] as const)(
    'share.auto.offset.reset %s stores the start offset %i before any delivery',
    async (offsetReset, start) => {
      const scene = new Scene({ offsetReset });
      scene.stored = new StoredOffsets(-1);
      await scene.produce(newBatch(2, scene.time.nowMs() - 2000), newBatch(2, scene.time.nowMs() - 1000));
      await outcome(scene.fetch(scene.open('a')));
      expect(scene.stored.startOffset).toBe(start);
    },
  );
});

describe('a lock', () => {
  test('expires unless it is renewed', async () => {
    const { scene, a, b } = await holding(4);
    const fetch = scene.fetch(b);
    scene.time.advance(29_999);
    expect(await scene.acknowledge(a, 0, 1, 'renew')).toBe('NONE');
    expect(await outcome(fetch)).toBe('waiting');
    scene.time.advance(1);
    expect(await fetch).toBe('2-3#2');
    expect(await scene.acknowledge(a, 2, 2, 'accept')).toBe('INVALID_RECORD_STATE');
    expect(await scene.acknowledge(a, 0, 1, 'accept')).toBe('NONE');
    expect(scene.events).toMatchObject([{ kind: 'lock-expired', fields: { memberId: 'a', recordCount: 2 } }]);
    expect(scene.metric('acquisitionlocktimeout_total')).toEqual([2]);
    expect(scene.metric('recordacknowledgements_total')).toEqual([0, 2, 0, 0, 2]);
  });

  test('that is shorter after a config change expires before an older one', async () => {
    const { scene, a, b } = await holding(1);
    scene.settings = { ...scene.settings, lockDurationMs: 1000 };
    await scene.produce(1);
    expect(await scene.fetch(b)).toBe('1-1#1');
    scene.time.advance(1000);
    expect(await scene.fetch(a)).toBe('1-1#2');
  });

  test('that expires at the delivery limit archives its records', async () => {
    const { scene, a } = await holding(3, { deliveryCountLimit: 2 });
    scene.time.advance(30_000);
    expect(await scene.fetch(a)).toBe('0-2#2');
    scene.time.advance(30_000);
    await settle();
    expect(scene.stored.startOffset).toBe(3);
    expect(scene.events.filter(({ kind }) => kind === 'record-archived')).toMatchObject([
      { fields: { firstOffset: 0, lastOffset: 2, deliveryCount: 2 } },
    ]);
  });

  test('ends with the connection of its session', async () => {
    const { scene, a, b } = await holding(2);
    const fetch = scene.fetch(b);
    a.connection.onClosed?.();
    expect(await fetch).toBe('0-1#2');
    expect(scene.metric('sharesessionevictions_total')).toEqual([1]);
  });

  test('survives a new leader epoch of the same leader, but not a new leader', async () => {
    const { scene, a, b } = await holding(2);
    const fetch = scene.fetch(b);
    scene.hosted.setTopic('t', [newPartitionState({ leaderEpoch: 1, partitionEpoch: 1 })]);
    expect(await scene.acknowledge(a, 0, 0, 'accept')).toBe('NONE');
    scene.hosted.setTopic('t', [newPartitionState({ leader: 2, leaderEpoch: 2, partitionEpoch: 2, replicas: [1, 2] })]);
    expect(await fetch).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(await scene.acknowledge(a, 1, 1, 'accept')).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });
});

describe('an acknowledgement', () => {
  test('takes effect once it is committed, and those that arrive meanwhile share a write', async () => {
    const { scene, a, b } = await holding(3);
    const writes: (() => void)[] = [];
    scene.heldWrites = writes;
    const fetch = scene.fetch(b);
    const acknowledged = (['release', 'accept', 'reject'] as const).map((type, at) =>
      scene.acknowledge(a, at, at, type),
    );
    expect([await outcome(acknowledged[0]!), await outcome(fetch)]).toEqual(['waiting', 'waiting']);
    writes[0]!();
    expect([await acknowledged[0], await fetch, await outcome(acknowledged[1]!)]).toEqual(['NONE', '0-0#2', 'waiting']);
    writes[1]!();
    expect(await Promise.all(acknowledged)).toEqual(['NONE', 'NONE', 'NONE']);
    expect(scene.updates.map(({ deliveryCompleteCount }) => deliveryCompleteCount)).toEqual([0, 2]);
  });

  test('is rolled back if its write fails, and can be repeated', async () => {
    const { scene, a } = await holding(2);
    scene.heldWrites = [];
    const acknowledged = scene.acknowledge(a, 0, 1, 'accept');
    scene.heldWrites[0]!('NOT_COORDINATOR');
    expect(await acknowledged).toBe('COORDINATOR_NOT_AVAILABLE');
    expect(scene.shares.view(key)?.records).toMatchObject([{ state: 'acquired', memberId: 'a', lastOffset: 1 }]);
    scene.heldWrites = null;
    expect(await scene.acknowledge(a, 0, 1, 'accept')).toBe('NONE');
  });

  test.each(['is in flight', 'has failed'])(
    'of records past the delivery limit is confirmed only once they are stored, if their write %s',
    async (state) => {
      const { scene, a } = await holding(2, { deliveryCountLimit: 2 });
      scene.time.advance(30_000);
      expect(await scene.fetch(a)).toBe('0-1#2');
      const writes: ((error?: ErrorName) => void)[] = [];
      scene.heldWrites = writes;
      scene.time.advance(30_000);
      if (state === 'has failed') writes[0]!('NOT_COORDINATOR');
      await settle();
      const acknowledged = scene.acknowledge(a, 0, 1, 'accept');
      expect([await outcome(acknowledged), scene.stored.startOffset]).toEqual(['waiting', 0]);
      scene.heldWrites = null;
      writes.at(-1)!();
      expect([await acknowledged, scene.stored.startOffset]).toEqual(['NONE', 2]);
      const writeCount = scene.updates.length;
      expect([await scene.acknowledge(a, 0, 1, 'accept'), scene.updates.length]).toEqual(['NONE', writeCount]);
    },
  );

  test.each([
    ['FENCED_STATE_EPOCH', 'NOT_LEADER_OR_FOLLOWER'],
    ['FENCED_LEADER_EPOCH', 'NOT_LEADER_OR_FOLLOWER'],
    ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['INVALID_REQUEST', 'UNKNOWN_SERVER_ERROR'],
  ] as const)('drops the cached partition after %s', async (cause, error) => {
    const { scene, a } = await holding(2);
    scene.heldWrites = [];
    const acknowledged = [scene.acknowledge(a, 0, 0, 'accept'), scene.acknowledge(a, 1, 1, 'accept')];
    scene.heldWrites[0]!(cause);
    expect(await Promise.all(acknowledged)).toEqual([error, error]);
    expect(scene.shares.view(key)).toBeNull();
  });
});

describe('a dead letter', () => {
  test('is copied after ARCHIVING is stored, and holds the start offset until then', async () => {
    const { scene, a } = await holding(2);
    scene.hasDeadLetterQueue = true;
    scene.heldWrites = [];
    const rejected = scene.acknowledge(a, 0, 1, 'reject');
    await settle();
    expect(scene.deadLetters).toEqual([]);
    scene.heldWrites[0]!();
    scene.heldWrites = null;
    expect(await rejected).toBe('NONE');
    expect(scene.deadLetters).toMatchObject([{ range: { topic: 't', lastOffset: 1, cause: 'rejected' } }]);
    expect(scene.shares.view(key)?.startOffset).toBe(0);
    scene.deadLetters[0]!.finish();
    await settle();
    expect(scene.stored.startOffset).toBe(2);
  });

  test('is copied again by the next leader, and is not delivered', async () => {
    const { scene, a } = await holding(1, { deliveryCountLimit: 2 });
    scene.hasDeadLetterQueue = true;
    await scene.acknowledge(a, 0, 0, 'release');
    await scene.fetch(a);
    await scene.acknowledge(a, 0, 0, 'release');
    scene.shares.dropPartitions();
    expect(await outcome(scene.fetch(a))).toBe('waiting');
    expect(scene.deadLetters.map(({ range }) => range.cause)).toEqual(['delivery-limit', 'delivery-limit']);
  });
});

describe('the cache', () => {
  test("drops a group's partitions after its last session has ended and the releases are stored", async () => {
    const { scene, a, b } = await holding(2);
    scene.shares.sessions.close(b);
    scene.shares.sessions.close(a);
    await settle();
    expect(scene.metric('cached_partitions')).toEqual([0]);
    expect(await scene.fetch(scene.open('c'))).toBe('0-1#2');
  });

  test('drops an idle partition, but not one that a fetch waits for', async () => {
    const { scene, a } = await holding(2);
    await scene.acknowledge(a, 0, 1, 'accept');
    const fetch = scene.fetch(a, { maxWaitMs: 400_000 });
    await settle();
    scene.time.advance(400_000);
    await fetch;
    expect(scene.shares.view(key)).not.toBeNull();
    scene.time.advance(600_000);
    expect(scene.shares.view(key)).toBeNull();
  });

  test.each([
    ['a new state epoch', 2, 0],
    ['a recreated group with the same state epoch', 1, -1],
    ['a reset that repeats both the state epoch and the start offset', 1, 0],
  ])('is not served to a new session after %s', async (_, stateEpoch, startOffset) => {
    const { scene, a, b } = await holding(2);
    await scene.acknowledge(a, 0, 1, 'accept');
    scene.stored = Object.assign(new StoredOffsets(startOffset), { stateEpoch });
    expect(await outcome(scene.fetch(b))).toBe('0-1#1');
  });

  test('is not served after a reset to the start offset that it was loaded with', async () => {
    const { scene, a, b } = await holding(2);
    await scene.acknowledge(a, 0, 1, 'accept');
    scene.shares.dropPartitions();
    expect(await scene.fetch(a, { minBytes: 0 })).toBe('');
    scene.stored = new StoredOffsets(0);
    expect(await outcome(scene.fetch(b))).toBe('0-1#1');
  });

  test('keeps its locks when a new session finds the state unchanged', async () => {
    const { scene, a, b } = await holding(3);
    await scene.acknowledge(a, 1, 1, 'accept');
    expect(await scene.fetch(b, { minBytes: 0 })).toBe('');
    scene.shares.dropPartitions();
    expect(await scene.fetch(a)).toBe('0-0#1,2-2#1');
    expect(await scene.fetch(scene.open('c'), { minBytes: 0 })).toBe('');
    expect(await scene.acknowledge(a, 0, 0, 'accept')).toBe('NONE');
  });

  test('is verified by the next fetch if the coordinator was unavailable', async () => {
    const { scene, a, b } = await holding(2);
    await scene.acknowledge(a, 0, 1, 'accept');
    scene.stored = Object.assign(new StoredOffsets(0), { stateEpoch: 2 });
    scene.readError = 'COORDINATOR_NOT_AVAILABLE';
    expect(await scene.fetch(b, { minBytes: 0 })).toBe('');
    scene.readError = null;
    expect(await outcome(scene.fetch(b))).toBe('0-1#1');
  });

  test('reports a search for the start offset that throws, and loads again with the next fetch', async () => {
    const scene = new Scene({ offsetReset: 1000 });
    scene.stored = new StoredOffsets(-1);
    await scene.produce(1);
    scene.hosted.log().offsetForTimestamp = () => Promise.reject(new Error('the codec cannot be loaded'));
    const a = scene.open('a');
    const fetching = scene.fetch(a, { maxWaitMs: 500 });
    expect(await outcome(fetching)).toBe('waiting');
    scene.time.advance(500);
    expect(await fetching).toBe('UNKNOWN_SERVER_ERROR');
    scene.settings = { ...scene.settings, offsetReset: 'earliest' };
    expect(await scene.fetch(a)).toBe('0-0#1');
  });

  test('loads again with the next fetch if the coordinator is unavailable', async () => {
    const scene = new Scene();
    await scene.produce(1);
    scene.readError = 'COORDINATOR_NOT_AVAILABLE';
    const a = scene.open('a');
    const fetch = scene.fetch(a, { maxWaitMs: 500 });
    await settle();
    scene.time.advance(500);
    expect(await fetch).toBe('');
    scene.readError = null;
    expect(await scene.fetch(a)).toBe('0-0#1');
  });
});
