/**
 * A manual clock, and in-memory logs whose writes a test can delay. The fake log tracks batches, offsets and epochs. It does not validate
 * records; the real log's tests cover that.
 */

import type { Clock, Timer, TimerHandle } from '../../../src/base/clock.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import type { Steps } from '../../../src/base/steps.ts';
import type { Uuid } from '../../../src/base/uuid.ts';
import type { LogConfig } from '../../../src/log/log-config.ts';
import type { ValidationResult } from '../../../src/log/log-validator.ts';
import { HostedPartitions, type HostedPartitionsOptions } from '../../../src/replication/hosted-partitions.ts';
import type { Partition, PartitionState } from '../../../src/replication/partition.ts';
import type {
  AbortedTransaction,
  AppendResult,
  LogReadResult,
  ReplicaLog,
  ReplicaLogs,
  TimestampOffset,
} from '../../../src/replication/replica-log.ts';
import {
  baseOffset,
  lastOffsetDelta,
  maxTimestamp,
  partitionLeaderEpoch,
  setBaseOffset,
  setPartitionLeaderEpoch,
  sizeInBytes,
} from '../../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { budgetOf } from '../../support/budgets.ts';

export class FakeTime implements Clock, Timer {
  #nowMs = 1_700_000_000_000;
  readonly #actions = new Set<{ atMs: number; action: () => void }>();

  nowMs(): number {
    return this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  get scheduled(): number {
    return this.#actions.size;
  }

  schedule(delayMs: number, action: () => void): TimerHandle {
    const entry = { atMs: this.#nowMs + delayMs, action };
    this.#actions.add(entry);
    return { cancel: () => this.#actions.delete(entry) };
  }

  advance(ms: number): void {
    const endMs = this.#nowMs + ms;
    for (;;) {
      const due = [...this.#actions].filter((entry) => entry.atMs <= endMs).sort((a, b) => a.atMs - b.atMs)[0];
      if (due === undefined) break;
      this.#actions.delete(due);
      this.#nowMs = due.atMs;
      due.action();
    }
    this.#nowMs = endMs;
  }
}

export const logConfig: LogConfig = {
  segmentBytes: 1 << 30,
  segmentMs: 604_800_000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10_485_760,
  indexIntervalBytes: 4096,
  maxMessageBytes: 1_048_588,
  maxDecompressedMessageBytes: 2_147_483_639,
  compressionType: 'producer',
  compressionLevels: { gzip: -1, zstd: 3 },
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  messageTimestampAfterMaxMs: 3_600_000,
  cleanupPolicy: { compact: false, delete: true },
  flushMessages: Number.MAX_SAFE_INTEGER,
  flushMs: Number.MAX_SAFE_INTEGER,
  retentionMs: -1,
  retentionBytes: -1,
  fileDeleteDelayMs: 60_000,
  deleteRetentionMs: 86_400_000,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.MAX_SAFE_INTEGER,
  minCleanableDirtyRatio: 0.5,
};

interface StoredBatch {
  readonly bytes: Buffer;
  readonly baseOffset: number;
  readonly lastOffset: number;
}

/** The options for a single broker, which has no leader to follow and no follower that could join the ISR. */
export const aloneReplica: Pick<
  HostedPartitionsOptions,
  'lagTimeMaxMs' | 'isIsrEligible' | 'brokerEpochOf' | 'isrShouldChange' | 'followers' | 'throttle'
> = {
  lagTimeMaxMs: 30_000,
  isIsrEligible: () => true,
  brokerEpochOf: () => null,
  isrShouldChange: () => undefined,
  followers: { follow: () => undefined, unfollow: () => undefined },
  throttle: { isOverLimit: () => false, responded: () => undefined, sent: () => undefined },
};

export class FakeLog implements ReplicaLog {
  readonly emptiedOffset = 0;
  readonly topicPartition: { topic: string; partition: number };
  readonly topicId: Uuid;
  config: LogConfig;
  startTransactionVerification = () => null;
  searchForRetry = () => null;
  logStartOffset = 0;
  writtenEndOffset = 0;
  /** Writes complete in a microtask unless this is set. */
  holdWrites = false;
  isLagging = false;
  /** Whether the log's directory has failed. */
  offline = false;
  /** If set, reads return promises, as file reads do. */
  slowReads = false;
  firstUnstableOffset: number | null = null;
  aborted: AbortedTransaction[] = [];
  nextAppend: AppendResult | Error | null = null;
  readonly #batches: StoredBatch[] = [];
  readonly #epochs: { epoch: number; startOffset: number }[] = [];
  #initialEndOffset = 0;
  #write: { promise: Promise<void>; resolve: () => void; reject: (error: Error) => void } | null = null;

  constructor(topic: string, partition: number, topicId: Uuid, config: LogConfig = logConfig) {
    this.topicPartition = { topic, partition };
    this.topicId = topicId;
    this.config = config;
  }

  /** Simulates a log that already ended at this offset when the broker started. */
  set foundEndOffset(endOffset: number) {
    this.#initialEndOffset = endOffset;
    this.writtenEndOffset = endOffset;
  }

  get logEndOffset(): number {
    const last = this.#batches.at(-1);
    return Math.max(this.logStartOffset, last === undefined ? this.#initialEndOffset : last.lastOffset + 1);
  }

  holeOffset: number | null = null;

  acceptHoles(): void {}

  async truncateAtHole(): Promise<void> {
    await this.truncateTo(this.holeOffset!);
    this.holeOffset = null;
  }

  get latestEpoch(): number {
    return this.#epochs.at(-1)?.epoch ?? -1;
  }

  get epochs(): readonly { epoch: number; startOffset: number }[] {
    return this.#epochs;
  }

  updateConfig(config: LogConfig): void {
    this.config = config;
  }

  /** The fake accepts every batch when it is appended, so nothing reads this result. */
  validate() {
    return { kind: 'valid' } as ValidationResult;
  }

  appendAsLeader(records: Buffer, options: { leaderEpoch: number }): AppendResult {
    const next = this.nextAppend;
    this.nextAppend = null;
    if (next instanceof Error) throw next;
    if (next !== null) return next;
    this.assignEpochStartOffset(options.leaderEpoch, this.logEndOffset);
    const bytes = Buffer.from(records);
    const first = this.logEndOffset;
    setBaseOffset(bytes, 0, first);
    setPartitionLeaderEpoch(bytes, 0, options.leaderEpoch);
    const lastOffset = first + lastOffsetDelta(bytes, 0);
    this.#batches.push({ bytes, baseOffset: first, lastOffset });
    const write = this.#currentWrite();
    if (!this.holdWrites) queueMicrotask(() => this.finishWrites());
    return {
      kind: 'appended',
      firstOffset: first,
      lastOffset,
      logAppendTimeMs: -1,
      logStartOffset: this.logStartOffset,
      maxTimestampMs: maxTimestamp(bytes, 0),
      recordCount: lastOffset - first + 1,
      sizeInBytes: bytes.length,
      recompressed: false,
      written: write.promise,
    };
  }

  appendAsFollower(records: Buffer): AppendResult {
    const bytes = Buffer.from(records);
    const first = baseOffset(bytes, 0);
    let lastOffset = first - 1;
    for (let at = 0; at < bytes.length; at += sizeInBytes(bytes, at)) {
      const batch = bytes.subarray(at, at + sizeInBytes(bytes, at));
      if (baseOffset(batch, 0) < this.logEndOffset) {
        const { logStartOffset } = this;
        return { kind: 'failed', error: 'OFFSET_OUT_OF_RANGE', message: 'overlaps', recordErrors: [], logStartOffset };
      }
      this.assignEpochStartOffset(partitionLeaderEpoch(batch, 0), baseOffset(batch, 0));
      lastOffset = baseOffset(batch, 0) + lastOffsetDelta(batch, 0);
      this.#batches.push({ bytes: batch, baseOffset: baseOffset(batch, 0), lastOffset });
    }
    const write = this.#currentWrite();
    if (!this.holdWrites) queueMicrotask(() => this.finishWrites());
    return {
      kind: 'appended',
      firstOffset: first,
      lastOffset,
      logAppendTimeMs: -1,
      logStartOffset: this.logStartOffset,
      maxTimestampMs: -1,
      recordCount: lastOffset - first + 1,
      sizeInBytes: bytes.length,
      recompressed: false,
      written: write.promise,
    };
  }

  saveRecordsFrom: ReplicaLog['saveRecordsFrom'] = () => Promise.resolve();

  async truncateTo(offset: number): Promise<void> {
    while ((this.#batches.at(-1)?.lastOffset ?? -1) >= offset) this.#batches.pop();
    while ((this.#epochs.at(-1)?.startOffset ?? -1) >= offset) this.#epochs.pop();
    this.#initialEndOffset = Math.min(this.#initialEndOffset, offset);
    this.writtenEndOffset = Math.min(this.writtenEndOffset, this.logEndOffset);
  }

  async truncateFullyAndStartAt(offset: number): Promise<void> {
    this.#batches.length = 0;
    this.#epochs.length = 0;
    this.logStartOffset = offset;
    this.savedLogStartOffset = Math.min(this.savedLogStartOffset, offset);
    this.#initialEndOffset = offset;
    this.writtenEndOffset = offset;
  }

  finishWrites(): void {
    this.writtenEndOffset = this.logEndOffset;
    this.#write?.resolve();
    this.#write = null;
  }

  failWrites(error: Error): void {
    this.offline = true;
    this.#write?.reject(error);
    this.#write = null;
  }

  #currentWrite() {
    if (this.#write === null) {
      let resolve!: () => void;
      let reject!: (error: Error) => void;
      const promise = new Promise<void>((onDone, onFail) => {
        resolve = onDone;
        reject = onFail;
      });
      this.#write = { promise, resolve, reject };
    }
    return this.#write;
  }

  read(
    fetchOffset: number,
    maxBytes: number,
    options: { minOneBatch: boolean; endOffset: number },
  ): LogReadResult | Promise<LogReadResult> {
    const found: Buffer[] = [];
    let size = 0;
    let nextOffset = fetchOffset;
    for (const batch of this.#batches) {
      if (batch.lastOffset < fetchOffset) continue;
      if (batch.lastOffset >= options.endOffset) break;
      if (size + batch.bytes.length > maxBytes && !(size === 0 && options.minOneBatch)) break;
      found.push(batch.bytes);
      size += batch.bytes.length;
      nextOffset = batch.lastOffset + 1;
    }
    const records = found.length === 1 ? found[0]! : Buffer.concat(found);
    const result: LogReadResult = { kind: 'records', records, fetchOffset, nextOffset };
    return this.slowReads ? Promise.resolve(result) : result;
  }

  async offsetForTimestamp(timestampMs: number): Promise<TimestampOffset | null> {
    const batch = this.#batches.find(({ bytes }) => maxTimestamp(bytes, 0) >= timestampMs);
    return batch === undefined ? null : this.#timeOf(batch);
  }

  async maxTimestampOffset(): Promise<TimestampOffset | null> {
    const [first] = [...this.#batches].sort(
      (a, b) => Number(maxTimestamp(b.bytes, 0)) - Number(maxTimestamp(a.bytes, 0)),
    );
    return first === undefined ? null : this.#timeOf(first);
  }

  #timeOf(batch: StoredBatch): TimestampOffset {
    const leaderEpoch = this.epochForOffset(batch.baseOffset);
    return { offset: batch.baseOffset, timestampMs: maxTimestamp(batch.bytes, 0), leaderEpoch };
  }

  endOffsetForEpoch(leaderEpoch: number): { leaderEpoch: number; endOffset: number } | null {
    if (leaderEpoch > this.latestEpoch) return null;
    const index = this.#epochs.findLastIndex(({ epoch }) => epoch <= leaderEpoch);
    const endOffset = this.#epochs[index + 1]?.startOffset ?? this.logEndOffset;
    return { leaderEpoch: this.#epochs[index]?.epoch ?? leaderEpoch, endOffset };
  }

  epochForOffset(offset: number): number {
    return this.#epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? -1;
  }

  assignEpochStartOffset(leaderEpoch: number, startOffset: number): void {
    if (leaderEpoch > this.latestEpoch) this.#epochs.push({ epoch: leaderEpoch, startOffset });
  }

  lastStableOffset(highWatermark: number): number {
    return Math.min(this.firstUnstableOffset ?? highWatermark, highWatermark);
  }

  async flush(): Promise<void> {
    await this.#write?.promise;
  }

  abortedTransactions(): AbortedTransaction[] {
    return this.aborted;
  }

  activeProducers(): [] {
    return [];
  }

  #onStartAdvancing = () => {};

  onStartAdvancing(listener: () => void): void {
    this.#onStartAdvancing = listener;
  }

  advanceLogStartOffset(offset: number): boolean {
    this.#onStartAdvancing();
    this.logStartOffset = offset;
    return true;
  }

  /** `saveLogStartOffset` waits for this promise. */
  saved: Promise<void> = Promise.resolve();

  savedLogStartOffset = 0;
  /** While this is set, `saveLogStartOffset` resolves without having saved anything. */
  isDiskFull = false;

  async saveLogStartOffset(): Promise<void> {
    const { logStartOffset } = this;
    await this.saved;
    if (!this.isDiskFull) this.savedLogStartOffset = Math.min(logStartOffset, this.logStartOffset);
  }
}

export class FakeLogs implements ReplicaLogs {
  readonly #checkpointed: ReadonlyMap<string, number>;
  readonly written: ReadonlyMap<string, number>[] = [];
  readonly deleted: string[] = [];
  readonly #logs = new Map<string, FakeLog>();
  /** The directory that holds the logs, if it differs from the one in the metadata. */
  misplaced: Uuid | null = null;
  #failure: Error | null = null;

  constructor(checkpointed: ReadonlyMap<string, number> = new Map()) {
    this.#checkpointed = checkpointed;
  }

  checkpointedHighWatermark(topic: string, partition: number): number {
    return this.#checkpointed.get(`${topic}-${partition}`) ?? 0;
  }

  add(log: FakeLog): FakeLog {
    this.#logs.set(`${log.topicPartition.topic}-${log.topicPartition.partition}`, log);
    return log;
  }

  log(topic: string, partition: number): FakeLog | undefined {
    return this.#logs.get(`${topic}-${partition}`);
  }

  createLog(options: { topic: string; partition: number; topicId: Uuid; config: LogConfig }): FakeLog {
    if (this.failure !== null) throw this.failure;
    return this.add(new FakeLog(options.topic, options.partition, options.topicId, options.config));
  }

  get failure(): Error | null {
    return this.#failure;
  }

  /** Fails the single directory that holds all of these logs. */
  set failure(failure: Error | null) {
    this.#failure = failure;
    for (const log of this.#logs.values()) log.offline = failure !== null;
  }

  misplacedIn(_topic: string, _partition: number, assigned: Uuid): Uuid | null {
    return this.misplaced === assigned ? null : this.misplaced;
  }

  deleteLog(topic: string, partition: number): boolean {
    this.deleted.push(`${topic}-${partition}`);
    return this.#logs.delete(`${topic}-${partition}`);
  }

  *checkpointHighWatermarks(highWatermarks: ReadonlyMap<string, number>): Steps<void> {
    yield;
    if (this.failure !== null) throw this.failure;
    this.written.push(highWatermarks);
  }
}

export const brokerId = 1;
export const topicId: Uuid = 'AbCdEfGhIjKlMnOpQrStUg';

export function newPartitionState(changes: Partial<PartitionState> = {}): PartitionState {
  return { leader: brokerId, leaderEpoch: 0, partitionEpoch: 0, isr: [brokerId], replicas: [brokerId], ...changes };
}

/** A broker's partitions with fake dependencies. Topic `t` already exists, with one partition. */
export class Hosted {
  readonly time = new FakeTime();
  readonly logs: FakeLogs;
  readonly misplaced: unknown[] = [];
  readonly leadership: string[] = [];
  minInsyncReplicas = 1;
  readonly partitions: HostedPartitions;

  constructor(options: Partial<HostedPartitionsOptions> & { logs?: FakeLogs } = {}) {
    this.logs = options.logs ?? new FakeLogs();
    this.partitions = new HostedPartitions({
      brokerId,
      clock: this.time,
      timer: this.time,
      timeBudget: budgetOf(this.time),
      requestBudget: budgetOf(this.time),
      logger: silentLogger,
      logConfig: () => logConfig,
      minInsyncReplicas: () => this.minInsyncReplicas,
      highWatermarkCheckpointIntervalMs: 5000,
      waitingFetchesMax: 100,
      onLeadershipChange: (partition, leads) =>
        this.leadership.push(`${partition.topic}-${partition.partition} epoch ${partition.leaderEpoch} leads ${leads}`),
      onMisplaced: (replica) => this.misplaced.push(replica),
      ...aloneReplica,
      ...options,
      logs: this.logs,
    });
    this.setTopic('t', [newPartitionState()]);
  }

  setTopic(name: string, partitions: readonly PartitionState[], id: Uuid = topicId): void {
    const topic = { name, topicId: id };
    const changedPartitions = partitions.map((current, partition) => ({ topic, partition, current }));
    this.partitions.apply({ changedPartitions, deletedTopics: [] });
  }

  deleteTopic(name: string, id: Uuid = topicId): void {
    this.partitions.apply({ changedPartitions: [], deletedTopics: [{ name, topicId: id }] });
  }

  partition(topic = 't', partition = 0): Partition {
    const found = this.partitions.find(topic, partition);
    if (typeof found === 'string') throw new Error(found);
    return found;
  }

  followerFetched(replicaId: number, fetchOffset: number, logStartOffset = 0): void {
    this.partition().recordFollowerFetch({ replicaId, brokerEpoch: -1, fetchOffset, logStartOffset });
  }

  log(topic = 't', partition = 0): FakeLog {
    return this.logs.log(topic, partition)!;
  }

  /** Appends one batch of `records` records, and returns the result without awaiting it. */
  produce(acks: number, options: { topic?: string; partition?: number; records?: number; timeoutMs?: number } = {}) {
    const { topic = 't', partition = 0, records = 1, timeoutMs = 1000 } = options;
    return this.partitions.append({
      acks,
      produceVersion: 12,
      timeoutMs,
      internalTopicsAllowed: false,
      nowMs: this.time.nowMs(),
      entries: [{ topic, topicId: null, partition, records: newBatch(records) }],
    });
  }
}

export function newBatch(recordCount: number, timestampMs = 1_700_000_000_000, valueSize = 8): Buffer {
  const records = Array.from({ length: recordCount }, (_, index) => ({
    timestamp: timestampMs + index,
    key: null,
    value: Buffer.alloc(valueSize, index),
  }));
  return buildBatch({ nowMs: timestampMs, records });
}

/** Lets pending microtasks run. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve();
}

/** Returns the promise's value, or 'waiting' if it is still pending. */
export async function outcome<T>(value: T | Promise<T>): Promise<T | 'waiting'> {
  await settle();
  return Promise.race([value, Promise.resolve('waiting' as const)]);
}
