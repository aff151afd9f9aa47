import { beforeEach, describe, expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import type { SliceBudget } from '../../../src/base/steps.ts';
import { StorageError } from '../../../src/log/storage-error.ts';
import type { FetchPartition, FetchResult } from '../../../src/replication/fetch-records.ts';
import type { Partition } from '../../../src/replication/partition.ts';
import { ReplicaFetchers } from '../../../src/replication/replica-fetchers.ts';
import { errorCode } from '../../../src/wire/errors.ts';
import type { NodeClient } from '../../../src/wire/node-client.ts';
import { NodeUnavailableError } from '../../../src/wire/node-client.ts';
import { setPartitionLeaderEpoch } from '../../../src/wire/records/record-batch.ts';
import { allSettled, neverSpent, OneStepTurns } from '../../support/budgets.ts';
import { FakeLog, Hosted, newBatch, newPartitionState, outcome, settle, topicId } from './fakes.ts';

const LEADER = 1;
const FOLLOWER = 2;
const BACKOFF_MS = 1000;
/** The fake leader holds a fetch with this wait until something changes, and lets a shorter wait expire immediately. */
const WAIT_MAX_MS = 500;

/** A leader and a follower of partition t-0, with a connection that a test can break. */
class Pair {
  readonly leader: Hosted;
  readonly follower: Hosted;
  readonly asked: { readonly sessionId: number; readonly sessionEpoch: number; readonly named: number }[] = [];
  readonly isrs: (readonly number[])[] = [];
  /** The port of each connection that was opened to a leader. */
  readonly dialled: number[] = [];
  readonly warnings: object[] = [];
  readonly fetchers: ReplicaFetchers;
  leaderPort: number | null = 9092;
  fetchersPerLeader = 1;
  reachable = true;
  eligible = true;
  sessionId = 7;

  /** If `client` is given, the follower sends its requests there instead of to the leader. */
  constructor({
    timeBudget = neverSpent,
    client,
    waitMaxMs = WAIT_MAX_MS,
    savesRecords = true,
  }: { timeBudget?: SliceBudget; client?: NodeClient; waitMaxMs?: number; savesRecords?: boolean } = {}) {
    this.leader = new Hosted({
      isIsrEligible: () => this.eligible,
      isrShouldChange: (_partition, isr) => this.isrs.push(isr),
    });
    this.fetchers = new ReplicaFetchers({
      brokerId: FOLLOWER,
      brokerEpoch: () => 5,
      fetchersPerLeader: () => this.fetchersPerLeader,
      addressOf: () => (this.leaderPort === null ? null : { host: 'leader', port: this.leaderPort }),
      newClient: ({ port }) => {
        this.dialled.push(port);
        return client ?? this.#client();
      },
      settings: () => ({
        waitMaxMs,
        minBytes: 1,
        responseBytesMax: 10_000_000,
        partitionBytesMax: 1_000_000,
        backoffMs: BACKOFF_MS,
      }),
      savesRecords,
      throttle: { isOverLimit: () => false, copied: () => undefined },
      clock: { nowMs: () => this.follower.time.nowMs(), monotonicMs: () => this.follower.time.nowMs() },
      timer: { schedule: (delayMs, action) => this.follower.time.schedule(delayMs, action) },
      timeBudget,
      logger: { ...silentLogger, warn: (_message, fields) => this.warnings.push(fields) },
      storageFailed: (error) => {
        throw error;
      },
    });
    this.follower = new Hosted({ brokerId: FOLLOWER, followers: this.fetchers });
  }

  /** Applies a metadata change to both brokers. */
  state(change: Parameters<typeof newPartitionState>[0]): void {
    const state = newPartitionState({ replicas: [LEADER, FOLLOWER], isr: [LEADER, FOLLOWER], ...change });
    this.leader.setTopic('t', [state]);
    this.follower.setTopic('t', [state]);
  }

  /** Lets the follower fetch until it has caught up and its next fetch is waiting. */
  async fetched(rounds = 6): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      await settle();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  get followerPartition(): Partition {
    return this.follower.partition();
  }

  #client(): NodeClient {
    return {
      // The fake handles only Fetch and ListOffsets, whose message types are known here.
      send: (async (exchange: { request: { name: string } }, options: { body: unknown }) => {
        await new Promise((resolve) => setImmediate(resolve));
        if (!this.reachable) throw new NodeUnavailableError('cut', { isRefused: false });
        if (exchange.request.name === 'ListOffsetsRequest') return { apiVersion: 11, body: this.#list(options.body) };
        const { body } = options as { body: (apiVersion: number) => RequestBody };
        return { apiVersion: 17, body: await this.#fetch(body(17)) };
      }) as unknown as NodeClient['send'],
      versions: () => Promise.reject(new NodeUnavailableError('not asked', { isRefused: false })),
      close: () => undefined,
    };
  }

  #list(body: unknown) {
    const { topics } = body as { topics: { partitions: { timestamp: number }[] }[] };
    const { timestamp } = topics[0]!.partitions[0]!;
    const { log } = this.leader.partition();
    const offset = timestamp === -1 ? log.logEndOffset : log.logStartOffset;
    return { topics: [{ partitions: [{ errorCode: 0, offset }] }] };
  }

  async #fetch(body: RequestBody) {
    const named = body.topics.flatMap(({ partitions }) => partitions);
    this.asked.push({ sessionId: body.sessionId, sessionEpoch: body.sessionEpoch, named: named.length });
    for (const partition of named) this.#position = partition;
    const partitions: FetchPartition[] = [
      {
        topic: 't',
        topicId,
        partition: 0,
        fetchOffset: this.#position.fetchOffset,
        partitionMaxBytes: this.#position.partitionMaxBytes,
        currentLeaderEpoch: this.#position.currentLeaderEpoch,
        lastFetchedEpoch: this.#position.lastFetchedEpoch,
        fetcherLogStartOffset: this.#position.logStartOffset,
      },
    ];
    const read = async () =>
      this.leader.partitions.fetch({
        replicaId: body.replicaState.replicaId,
        replicaEpoch: body.replicaState.replicaEpoch,
        leaderOnly: true,
        isolation: 'log-end',
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: 10_000_000,
        partitions,
      });
    let results = await read();
    // A fetch that finds nothing new must wait, or the follower would fetch in a busy loop.
    if (results[0]!.records.length === 0 && results[0]!.error === 'NONE' && results[0]!.divergingEpoch === null) {
      const waits = body.maxWaitMs >= WAIT_MAX_MS && results[0]!.highWatermark === this.#toldHighWatermark;
      if (waits) await this.#untilNews(results[0]!.highWatermark);
      if (!this.reachable) throw new NodeUnavailableError('cut', { isRefused: false });
      results = await read();
    }
    this.#toldHighWatermark = results[0]!.highWatermark;
    return { errorCode: 0, sessionId: this.sessionId, responses: [{ topicId, partitions: results.map(answered) }] };
  }

  async #untilNews(highWatermark: number): Promise<void> {
    const { log } = this.leader.partition();
    const end = log.writtenEndOffset;
    while (
      this.reachable &&
      log.writtenEndOffset === end &&
      this.leader.partition().highWatermark === highWatermark &&
      this.leader.partition().leaderEpoch === this.#position.currentLeaderEpoch
    ) {
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #position!: Position;
  #toldHighWatermark = -1;
}

interface Position {
  fetchOffset: number;
  partitionMaxBytes: number;
  currentLeaderEpoch: number;
  lastFetchedEpoch: number;
  logStartOffset: number;
}

interface RequestBody {
  readonly maxWaitMs: number;
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly replicaState: { readonly replicaId: number; readonly replicaEpoch: number };
  readonly topics: readonly { readonly partitions: readonly Position[] }[];
}

function answered({ error, highWatermark, logStartOffset, records, divergingEpoch }: FetchResult) {
  return {
    partitionIndex: 0,
    errorCode: errorCode(error),
    highWatermark,
    logStartOffset,
    records,
    divergingEpoch: divergingEpoch ?? { epoch: -1, endOffset: -1 },
  };
}

let pair: Pair;

beforeEach(() => {
  pair = new Pair();
});

describe('a follower', () => {
  test('replicates from its leader, which then completes acks=all', async () => {
    pair.state({ partitionEpoch: 1 });
    const answer = pair.leader.produce(-1, { records: 3 });
    await pair.fetched();
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE', baseOffset: 0 }]);
    expect(pair.followerPartition.log.logEndOffset).toBe(3);
    await pair.fetched();
    expect(pair.followerPartition.highWatermark).toBe(3);
    pair.reachable = false;
  });

  // Found by simulation seeds 4 and 7: acknowledged records were lost when all brokers were killed at once.
  test('sends the next fetch, which acknowledges the records, only once they are written to its file', async () => {
    pair.state({ partitionEpoch: 1 });
    await pair.fetched();
    pair.follower.log().holdWrites = true;
    const answer = pair.leader.produce(-1, { records: 3 });
    await pair.fetched();
    expect(pair.followerPartition.log.logEndOffset).toBe(3);
    expect(pair.leader.partition().highWatermark).toBe(0);
    pair.follower.log().finishWrites();
    await pair.fetched();
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE', baseOffset: 0 }]);
    expect(pair.leader.partition().highWatermark).toBe(3);
    pair.reachable = false;
  });

  test('time-slices the first appends to many partitions', async () => {
    const partitions = Array.from({ length: 40 }, (_, partitionIndex) => partitionIndex);
    const records = () => {
      const batch = newBatch(1);
      setPartitionLeaderEpoch(batch, 0, 0);
      return batch;
    };
    const offsets = { highWatermark: 0, logStartOffset: 0, divergingEpoch: { epoch: -1, endOffset: -1 } };
    const responses = [
      {
        topicId,
        partitions: partitions.map((partitionIndex) => ({
          partitionIndex,
          errorCode: 0,
          records: records(),
          ...offsets,
        })),
      },
    ];
    const answers = [{ apiVersion: 17, body: { errorCode: 0, sessionId: 7, responses } }];
    const client = {
      send: () => answers.shift() ?? new Promise(() => {}),
      close: () => undefined,
    } as unknown as NodeClient;
    const timeBudget = new OneStepTurns();
    const { follower } = new Pair({ timeBudget, client });
    const state = newPartitionState({ partitionEpoch: 1, replicas: [LEADER, FOLLOWER], isr: [LEADER, FOLLOWER] });
    follower.setTopic(
      't',
      partitions.map(() => state),
    );
    await allSettled();
    expect(partitions.map((partition) => follower.log('t', partition).logEndOffset)).toEqual(partitions.map(() => 1));
    expect(timeBudget.count).toBe(partitions.length - 1);
  });

  test('starts with a full fetch, and sends another in a new session after a lost connection', async () => {
    pair.state({ partitionEpoch: 1 });
    await pair.leader.produce(1);
    await pair.fetched();
    expect(pair.asked[0]).toEqual({ sessionId: 0, sessionEpoch: 0, named: 1 });
    expect(pair.asked[1]).toMatchObject({ sessionId: 7, sessionEpoch: 1 });
    pair.reachable = false;
    await pair.fetched();
    const before = pair.asked.length;
    pair.reachable = true;
    pair.follower.time.advance(BACKOFF_MS);
    await pair.fetched();
    expect(pair.asked[before]).toMatchObject({ sessionEpoch: 0, named: 1 });
    pair.reachable = false;
  });

  test('that learns of a new leader epoch before the leader does retries sooner than the backoff', async () => {
    pair.state({ partitionEpoch: 1 });
    await pair.fetched();
    const next = newPartitionState({
      replicas: [LEADER, FOLLOWER],
      isr: [LEADER, FOLLOWER],
      leaderEpoch: 1,
      partitionEpoch: 2,
    });
    pair.follower.setTopic('t', [next]);
    // This ends the fetch that is waiting in the old epoch.
    await pair.leader.produce(1);
    await pair.fetched();
    pair.leader.setTopic('t', [next]);
    const answer = pair.leader.produce(-1);
    await pair.fetched();
    expect(await outcome(answer)).toBe('waiting');
    pair.follower.time.advance(BACKOFF_MS / 10);
    await pair.fetched();
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE' }]);
    pair.reachable = false;
  });

  test("truncates an old leader's records that the new leader does not have (KIP-595)", async () => {
    pair.state({ partitionEpoch: 1 });
    await pair.leader.produce(1, { records: 2 });
    await pair.fetched();
    // Broker 2 leads for a while and writes records that are never replicated.
    pair.follower.setTopic('t', [
      newPartitionState({ leader: 2, leaderEpoch: 1, partitionEpoch: 2, replicas: [1, 2], isr: [2] }),
    ]);
    await pair.follower.produce(1, { records: 4 });
    expect(pair.followerPartition.log.logEndOffset).toBe(6);
    pair.state({ leaderEpoch: 2, partitionEpoch: 3, isr: [LEADER] });
    await pair.leader.produce(1, { records: 1 });
    await pair.fetched(10);
    expect(pair.followerPartition.log.logEndOffset).toBe(3);
    expect(pair.followerPartition.log.endOffsetForEpoch(1)).toEqual({ leaderEpoch: 0, endOffset: 2 });
    pair.reachable = false;
  });

  test.each([
    { logStartOffset: 0, savesRecords: true },
    { logStartOffset: 100, savesRecords: true },
    { logStartOffset: 0, savesRecords: false },
  ])('truncates only after a required save has succeeded: %o', async ({ logStartOffset, savesRecords }) => {
    pair.reachable = false;
    pair = new Pair({ savesRecords });
    pair.follower.setTopic('t', [newPartitionState({ leader: 2, replicas: [1, 2], isr: [1, 2] })]);
    const log = pair.follower.log();
    await log.truncateFullyAndStartAt(logStartOffset);
    await pair.follower.produce(1, { records: 4 });
    const saves: unknown[] = [];
    log.saveRecordsFrom = async (offset, bounds) => {
      saves.push({ offset, ...bounds, logEndOffset: log.logEndOffset });
      const cause = Object.assign(new Error('full'), { code: 'ENOSPC' });
      if (saves.length === 1) throw new StorageError('full', { cause });
    };
    pair.state({ leaderEpoch: 2, ordinarySinceEpoch: 1, partitionEpoch: 3, isr: [LEADER] });
    await pair.fetched(10);
    pair.follower.time.advance(BACKOFF_MS);
    await pair.fetched(10);
    pair.reachable = false;
    const save = { offset: 0, ordinarySinceEpoch: 1, logEndOffset: logStartOffset + 4 };
    expect(saves).toMatchObject(savesRecords ? [save, save] : []);
    expect(log.logEndOffset).toBe(0);
  });

  test("that is behind the leader's log start offset resets its log to that offset", async () => {
    pair.leader.log().truncateFullyAndStartAt(100);
    pair.state({ partitionEpoch: 1, leaderEpoch: 1, isr: [LEADER] });
    await pair.leader.produce(1, { records: 2 });
    await pair.fetched(10);
    expect(pair.followerPartition.log).toMatchObject({ logStartOffset: 100, logEndOffset: 102 });
    pair.reachable = false;
  });

  test.each([2, 4])(
    'drops %i unreplicated batches, even though the leader has deleted its records at those offsets',
    async (count) => {
      // Broker 2 leads first.
      pair.follower.setTopic('t', [newPartitionState({ leader: 2, partitionEpoch: 1, replicas: [1, 2], isr: [1, 2] })]);
      for (let index = 0; index < count; index++) await pair.follower.produce(1, { records: 1 });
      pair.leader.log().truncateFullyAndStartAt(2);
      pair.state({ leaderEpoch: 1, partitionEpoch: 2, isr: [LEADER] });
      await pair.leader.produce(1, { records: 3 });
      await pair.fetched(20);
      expect(pair.followerPartition.log).toMatchObject({ logStartOffset: 2, logEndOffset: 5 });
      expect(pair.follower.log().epochs).toEqual([{ epoch: 1, startOffset: 2 }]);
      pair.reachable = false;
    },
  );

  test("gets the whole batch if the leader's log starts in the middle of it, and adopts that log start offset", async () => {
    await pair.leader.produce(1, { records: 3 });
    await pair.leader.partitions.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 1 }], 1000);
    pair.state({ partitionEpoch: 1, isr: [LEADER] });
    await pair.fetched(20);
    expect(pair.followerPartition.log).toMatchObject({ logStartOffset: 1, logEndOffset: 3 });
    expect(pair.isrs).toEqual([[LEADER, FOLLOWER]]);
    pair.reachable = false;
  });

  test("whose log starts after the leader's log end, after an unclean election, replicates the leader's whole log", async () => {
    pair.state({ partitionEpoch: 0 });
    pair.follower.log().truncateFullyAndStartAt(100);
    pair.state({ partitionEpoch: 1, leaderEpoch: 1, isr: [LEADER] });
    await pair.leader.produce(1, { records: 2 });
    await pair.fetched(10);
    expect(pair.followerPartition.log).toMatchObject({ logStartOffset: 0, logEndOffset: 2 });
    pair.reachable = false;
  });

  test('that has no disk space to truncate its log backs off, and then retries', async () => {
    pair.leader.log().truncateFullyAndStartAt(100);
    pair.state({ partitionEpoch: 1, leaderEpoch: 1, isr: [LEADER] });
    const log = pair.follower.log();
    const startAnew = log.truncateFullyAndStartAt.bind(log);
    const cause = Object.assign(new Error('no room'), { code: 'ENOSPC' });
    log.truncateFullyAndStartAt = () => Promise.reject(new StorageError('no room', { cause }));
    await pair.leader.produce(1, { records: 2 });
    await pair.fetched(10);
    log.truncateFullyAndStartAt = startAnew;
    await pair.fetched(10);
    expect(pair.followerPartition.log.logEndOffset).toBe(0);
    pair.follower.time.advance(BACKOFF_MS);
    await pair.fetched(10);
    expect(pair.followerPartition.log).toMatchObject({ logStartOffset: 100, logEndOffset: 102 });
    pair.reachable = false;
  });

  test('that is elected during a truncation becomes leader once it has finished', async () => {
    pair.state({ partitionEpoch: 1 });
    const cut = pair.followerPartition.truncateTo(0);
    pair.follower.setTopic('t', [
      newPartitionState({ leader: 2, leaderEpoch: 1, partitionEpoch: 2, replicas: [1, 2], isr: [2] }),
    ]);
    expect(pair.followerPartition.isLeader).toBe(false);
    await cut;
    await settle();
    expect(pair.followerPartition.isLeader).toBe(true);
    pair.reachable = false;
  });
});

test("a follower reconnects only when the leader's address or the number of fetchers changes", async () => {
  pair.state({ partitionEpoch: 1 });
  pair.fetchers.brokersChanged();
  expect(pair.dialled).toEqual([9092]);
  pair.leaderPort = null;
  pair.fetchers.brokersChanged();
  pair.leaderPort = 9093;
  pair.fetchers.brokersChanged();
  pair.leaderPort = 9094;
  pair.fetchers.brokersChanged();
  expect(pair.dialled).toEqual([9092, 9093, 9094]);
  pair.fetchersPerLeader = 2;
  pair.fetchers.brokersChanged();
  expect(pair.dialled).toEqual([9092, 9093, 9094, 9094]);
  await pair.leader.produce(1);
  await pair.fetched();
  expect(pair.followerPartition.log.logEndOffset).toBe(1);
  pair.reachable = false;
});

describe('in-sync replicas', () => {
  test('a follower that has caught up is proposed for the ISR once', async () => {
    pair.state({ partitionEpoch: 1, isr: [LEADER] });
    await pair.leader.produce(1, { records: 2 });
    await pair.fetched();
    expect(pair.isrs).toEqual([[LEADER, FOLLOWER]]);
    // The follower counts as in sync until the controller has decided.
    pair.reachable = false;
    await pair.fetched();
    const answer = pair.leader.produce(-1);
    expect(await outcome(answer)).toBe('waiting');
    pair.leader.partition().isrChangeRefused();
    pair.eligible = false;
    pair.leader.followerFetched(FOLLOWER, 2);
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE' }]);
  });

  test('a follower that the controller would reject is not proposed', async () => {
    pair.eligible = false;
    pair.state({ partitionEpoch: 1, isr: [LEADER] });
    await pair.leader.produce(1);
    await pair.fetched();
    expect(pair.isrs).toEqual([]);
    pair.reachable = false;
  });

  test('below min.insync.replicas, when the high watermark is frozen, a follower joins only once it has caught up', async () => {
    const isrs: (readonly number[])[] = [];
    const hosted = new Hosted({ isrShouldChange: (_partition, isr) => isrs.push(isr) });
    hosted.minInsyncReplicas = 2;
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, replicas: [1, 2], isr: [1] })]);
    await hosted.produce(1, { records: 5 });
    hosted.followerFetched(2, 0);
    await hosted.produce(1, { records: 5 });
    hosted.followerFetched(2, 3);
    expect([hosted.partition().highWatermark, isrs]).toEqual([0, []]);
    hosted.followerFetched(2, 10);
    expect(isrs).toEqual([[1, 2]]);
  });

  test('a follower that lags for longer than replica.lag.time.max.ms is proposed for removal', () => {
    const isrs: (readonly number[])[] = [];
    const hosted = new Hosted({ isrShouldChange: (_partition, isr) => isrs.push(isr) });
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, replicas: [1, 2], isr: [1, 2] })]);
    hosted.produce(1);
    hosted.time.advance(30_000);
    hosted.partition().maybeShrinkIsr();
    expect(isrs).toEqual([]);
    hosted.time.advance(1);
    hosted.partition().maybeShrinkIsr();
    expect(isrs).toEqual([[1]]);
    hosted.partition().isrChanged({ leader: 1, leaderEpoch: 0, partitionEpoch: 2, isr: [1] });
    expect(hosted.partition().state.isr).toEqual([1]);
  });
});

test('many partitions are added to a fetch session in batches, but sent all at once if the leader keeps no session', async () => {
  const asked: { named: number; maxWaitMs: number }[] = [];
  let sessionId = 7;
  let isWaiting = true;
  const client = {
    send: async (
      _exchange: unknown,
      options: { body: (apiVersion: number) => RequestBody & { maxWaitMs: number } },
    ) => {
      const { topics, maxWaitMs } = options.body(17);
      const partitions = topics.flatMap((topic) => topic.partitions);
      asked.push({ named: partitions.length, maxWaitMs });
      // There is no new data, so a fetch with a max wait blocks.
      do await new Promise((resolve) => setImmediate(resolve));
      while (isWaiting && maxWaitMs > 0);
      return { apiVersion: 17, body: { errorCode: 0, sessionId, responses: [] } };
    },
    versions: () => Promise.reject(new Error('not asked')),
    close: () => undefined,
  } as unknown as NodeClient;
  const follower = new Pair({ client, waitMaxMs: 500 });
  const state = newPartitionState({ replicas: [LEADER, FOLLOWER], isr: [LEADER, FOLLOWER], partitionEpoch: 1 });
  follower.follower.setTopic(
    't',
    Array.from({ length: 1200 }, () => state),
  );
  await follower.fetched();
  expect(asked).toEqual([
    { named: 500, maxWaitMs: 0 },
    { named: 500, maxWaitMs: 0 },
    { named: 200, maxWaitMs: 500 },
  ]);
  sessionId = 0;
  isWaiting = false;
  await follower.fetched();
  expect(asked.at(-1)).toEqual({ named: 1200, maxWaitMs: 500 });
  follower.fetchers.close();
});

test.each([
  ['NONE', 0],
  ['OFFSET_OUT_OF_RANGE', 0],
  ['NOT_LEADER_OR_FOLLOWER', 3],
  ['UNKNOWN_LEADER_EPOCH', 3],
])('a follower truncates at its hole only if a leader responds: after %s, it ends at %i', async (error, endOffset) => {
  let respond: (response: unknown) => void;
  const send = () =>
    new Promise((resolve) => {
      respond = resolve;
    });
  const { follower } = new Pair({ client: { send, close: () => undefined } });
  const follow = (leaderEpoch: number, leader: number) =>
    follower.setTopic('t', [newPartitionState({ leader, leaderEpoch, partitionEpoch: leaderEpoch, replicas: [1, 2] })]);
  follow(1, -1);
  follower.partition().appendAsFollower(newBatch(3));
  follower.log().holeOffset = 0;
  follow(2, LEADER);
  await allSettled();

  const partitions = [answered({ error, highWatermark: 0, logStartOffset: 0, records: null })];
  respond({ apiVersion: 17, body: { errorCode: 0, sessionId: 7, responses: [{ topicId, partitions }] } });
  await allSettled();
  expect(follower.log().logEndOffset).toBe(endOffset);
});

describe('the log start offset that a follower reports', () => {
  /** A follower at offsets 0 to 3, whose leader responds to each fetch when the test says so. */
  async function following() {
    const requests: { maxWaitMs: number; logStartOffset: number | undefined }[] = [];
    let resolveFetch: (response: unknown) => void = () => undefined;
    const client = {
      send: (_exchange: unknown, { body }: { body: (apiVersion: number) => RequestBody }) => {
        const { maxWaitMs, topics } = body(17);
        // An incremental fetch omits a partition whose position has not changed.
        const logStartOffset = topics[0]?.partitions[0]?.logStartOffset ?? requests.at(-1)?.logStartOffset;
        requests.push({ maxWaitMs, logStartOffset });
        return new Promise((resolve) => {
          resolveFetch = resolve;
        });
      },
      close: () => undefined,
    } as unknown as NodeClient;
    const respond = async (logStartOffset: number, records: Buffer | null = null) => {
      const divergingEpoch = { epoch: -1, endOffset: -1 };
      const partitions = [
        { partitionIndex: 0, errorCode: 0, highWatermark: 3, logStartOffset, records, divergingEpoch },
      ];
      resolveFetch({ apiVersion: 17, body: { errorCode: 0, sessionId: 7, responses: [{ topicId, partitions }] } });
      await allSettled();
      return requests.at(-1)!;
    };
    const { follower } = new Pair({ client, waitMaxMs: 500 });
    follower.setTopic('t', [newPartitionState({ partitionEpoch: 1, replicas: [1, 2], isr: [1, 2] })]);
    await allSettled();
    const batch = newBatch(3);
    setPartitionLeaderEpoch(batch, 0, 0);
    await respond(0, batch);
    return { log: follower.log(), respond };
  }

  test('is the checkpointed one, and the fetches before the checkpoint do not wait long', async () => {
    const { log, respond } = await following();
    let finishCheckpoint = () => {};
    log.saved = new Promise((resolve) => {
      finishCheckpoint = resolve;
    });
    expect(await respond(2)).toEqual({ logStartOffset: 0, maxWaitMs: 10 });
    expect(log.logStartOffset).toBe(2);
    finishCheckpoint();
    await allSettled();
    expect(await respond(2)).toEqual({ logStartOffset: 2, maxWaitMs: 500 });
  });

  test('stays the old one while the disk is full, without a busy loop', async () => {
    const { log, respond } = await following();
    log.isDiskFull = true;
    await respond(2);
    expect(await respond(2)).toEqual({ logStartOffset: 0, maxWaitMs: 500 });
    log.isDiskFull = false;
    await log.saveLogStartOffset();
    expect(await respond(2)).toEqual({ logStartOffset: 2, maxWaitMs: 500 });
  });
});

describe('the high watermark of an earlier leader', () => {
  const replicas = [1, 2, 3];

  /** Broker 1 has 2 records, and follows broker 2, whose high watermark is 10. */
  async function lagging(): Promise<Hosted> {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ leader: 2, leaderEpoch: 1, partitionEpoch: 1, replicas, isr: [2] })]);
    hosted.partition().appendAsFollower(newBatch(2));
    hosted.partition().leaderOffsets({ highWatermark: 10, logStartOffset: 0 });
    await settle();
    expect(hosted.partition().highWatermark).toBe(2);
    return hosted;
  }

  test('does not commit records that replace truncated ones', async () => {
    const partition = (await lagging()).partition();
    await partition.truncateTo(0);
    partition.appendAsFollower(newBatch(4));
    await settle();
    expect(partition.highWatermark).toBe(0);
  });

  test('does not commit records that this replica wrote after an unclean election', async () => {
    const hosted = await lagging();
    hosted.minInsyncReplicas = 2;
    hosted.setTopic('t', [newPartitionState({ leaderEpoch: 2, partitionEpoch: 2, replicas, isr: [1] })]);
    hosted.log().holdWrites = true;
    hosted.produce(1, { records: 4 });
    hosted.setTopic('t', [newPartitionState({ leader: 3, leaderEpoch: 3, partitionEpoch: 3, replicas, isr: [3] })]);
    hosted.log().finishWrites();
    await settle();
    expect([hosted.partition().highWatermark, hosted.log().logEndOffset]).toEqual([2, 6]);
  });
});

describe('a follower with one record in each of the epochs 0, 2 and 2', () => {
  const fetched = (fields: object) => () => {
    const empty = { partitionIndex: 0, errorCode: 0, highWatermark: 0, logStartOffset: 0, records: null };
    const partitions = [{ ...empty, divergingEpoch: { epoch: -1, endOffset: -1 }, ...fields }];
    return { errorCode: 0, sessionId: 7, responses: [{ topicId, partitions }] };
  };
  const listed =
    (offset: number, code = 0) =>
    () => ({ topics: [{ partitions: [{ errorCode: code, offset }] }] });
  const outOfRange = fetched({ errorCode: errorCode('OFFSET_OUT_OF_RANGE') });
  const afterElection = (respond: () => object) => () => {
    pair.state({ leaderEpoch: 4, partitionEpoch: 2 });
    return respond();
  };

  /** Returns the follower's log after the leader has sent these responses. */
  async function logAfter([...responses]: (() => object)[]) {
    const send = async () => {
      await settle();
      const respond = responses.shift();
      return respond === undefined ? new Promise(() => {}) : { apiVersion: 17, body: await respond() };
    };
    pair = new Pair({ client: { send, close: () => undefined } as unknown as NodeClient });
    const log = pair.follower.logs.add(new FakeLog('t', 0, topicId));
    for (const leaderEpoch of [0, 2, 2]) log.appendAsLeader(newBatch(1), { leaderEpoch });
    log.finishWrites();
    pair.state({ leaderEpoch: 3, partitionEpoch: 1 });
    await pair.fetched();
    expect(responses).toEqual([]);
    return log;
  }

  test.each([
    ['ListOffsets returns an error', [outOfRange, listed(-1, errorCode('NOT_LEADER_OR_FOLLOWER'))]],
    ['ListOffsets omits the partition', [outOfRange, () => ({ topics: [] })]],
    ['ListOffsets gets no response', [outOfRange, () => Promise.reject(new Error('connection lost'))]],
    ['a lower log end offset arrives after an election', [outOfRange, afterElection(listed(1))]],
    ['a higher log start offset arrives after an election', [outOfRange, listed(9), afterElection(listed(8))]],
  ])('keeps its records if %s', async (_name, responses) => {
    expect(await logAfter(responses)).toMatchObject({ logStartOffset: 0, logEndOffset: 3 });
  });

  test('truncates to the end of epoch 0 if the leader has epoch 1 instead', async () => {
    const log = await logAfter([fetched({ divergingEpoch: { epoch: 1, endOffset: 2 } })]);
    expect(log.logEndOffset).toBe(1);
  });

  test('ignores the offsets of a response whose records it cannot append', async () => {
    const log = await logAfter([fetched({ records: newBatch(1), highWatermark: 3, logStartOffset: 2 })]);
    expect([log.logStartOffset, pair.followerPartition.highWatermark]).toEqual([0, 0]);
  });
});

describe('fetches that keep failing', () => {
  const partitionsWith = (error: string) => ({
    errorCode: 0,
    sessionId: 7,
    responses: [{ topicId, partitions: [answered({ error, highWatermark: 0, logStartOffset: 0, records: null })] }],
  });

  test.each([
    [() => Promise.reject(new Error('ENOTFOUND laptop')), { error: 'ENOTFOUND laptop' }],
    [() => ({ errorCode: errorCode('CLUSTER_AUTHORIZATION_FAILED') }), { error: 'CLUSTER_AUTHORIZATION_FAILED' }],
    [
      () => partitionsWith('KAFKA_STORAGE_ERROR'),
      { topic: 't', partition: 0, error: 'KAFKA_STORAGE_ERROR', failingPartitions: 1 },
    ],
  ])('give one warning after 30 s, and another only after a success: %#', async (fail, fields) => {
    let successes = 0;
    const send = async () => ({ apiVersion: 17, body: await (successes-- > 0 ? partitionsWith('NONE') : fail()) });
    pair = new Pair({ client: { send, close: () => undefined } });
    const warningsAfter = async (seconds: number) => {
      for (let step = 0; step < seconds * 10; step++) {
        await allSettled();
        pair.follower.time.advance(100);
      }
      return pair.warnings.length;
    };
    pair.state({ partitionEpoch: 1 });

    expect(await warningsAfter(29)).toBe(0);
    successes = 1;
    expect([await warningsAfter(29), await warningsAfter(5), await warningsAfter(70)]).toEqual([0, 1, 1]);
    successes = 1;
    expect([await warningsAfter(29), await warningsAfter(5)]).toEqual([1, 2]);
    expect(pair.warnings[0]).toEqual({ leaderId: LEADER, ...fields });
  });
});
