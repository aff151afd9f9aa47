/**
 * Reads a topic without a group. It follows leader changes and a moving log start. Progress is measured in offsets and
 * not in records, because markers, aborted transactions and compaction leave offsets that have no record to return.
 */

import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { errorName } from '../../../wire/errors.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import { EARLIEST, LATEST } from '../log-offsets.ts';
import { assertTopicName } from '../topic-names.ts';
import { abortedBatchTest, BatchDecoder, type BatchSource, batchesOf, readLargeBatch } from './fetched-batches.ts';
import {
  type FetchedPartition,
  type FetchOptions,
  fetchPartitions,
  type Isolation,
  leaderless,
  partitionOffsets,
  readError,
} from './partition-requests.ts';
import { unknownPartition } from './target-topics.ts';
import { TransactionOutcomes } from './transaction-outcomes.ts';

export interface ReadOptions {
  readonly topic: string;
  /** Defaults to all partitions, including those that are added while the reader follows the topic. */
  readonly partitions?: readonly number[] | undefined;
  /** Retries if one of `partitions` is unknown. A group may assign a new partition before every broker knows it. */
  readonly awaitsPartitions?: boolean;
  /**
   * Where each partition starts. Defaults to `earliest`. An offset outside the log moves to the log's nearer end, and a
   * partition that `offsets` omits starts at its earliest record.
   */
  readonly from?:
    | 'earliest'
    | 'latest'
    | { readonly offset: number }
    | { readonly offsets: ReadonlyMap<number, number> }
    | { readonly timestamp: number }
    | undefined;
  /** Kafka's `auto.offset.reset`. It replaces the nearer end for `from.offsets`, and for an offset that leaves the log later. */
  readonly reset?: 'earliest' | 'latest' | 'none' | { readonly timestamp: number } | undefined;
  /** Defaults to `read_committed`. With `read_uncommitted`, a record's `transaction` marks it as aborted or open. */
  readonly isolation?: Isolation | undefined;
  /** Keeps reading new records. By default, the reader ends at the offsets that were the last when it opened. */
  readonly follow?: boolean | undefined;
  /** Adds the fields of BatchRecord to each record. */
  readonly describesBatches?: boolean | undefined;
  /** Reports offsets that are skipped because the log now starts after them. */
  readonly onDeleted?: (range: { partition: number; offset: number; endOffset: number }) => void;
}

export interface PollOptions {
  readonly waitMs?: number;
  readonly limits?: PollLimits | undefined;
}

/** Lets a caller that queues records bound what one poll fetches, decodes and keeps in memory. */
export interface PollLimits {
  readonly partitions: ReadonlySet<number>;
  /** A poll decodes about `bytes` and at most `count` records of each partition. */
  readonly bytes: number;
  readonly count: number;
  /** Whether the decoder of an unfinished batch is kept for the next poll. */
  readonly keepsDecoders: boolean;
  /** Returns how much to fetch of each partition, given the largest batch so far. */
  fetchBytes(batchBytesMax: number): number;
  /** Returns the response to decode, in place of the one that was fetched. */
  prepare(fetched: FetchedPartition): FetchedPartition;
  /** Counts one partition's records, and returns whether the poll may decode another partition. */
  admit(records: readonly RecordData[]): boolean;
}

export interface PartitionProgress {
  readonly partition: number;
  /** The next offset to read. */
  readonly offset: number;
  /** The end of the readable records when the reader opened. */
  readonly endOffset: number;
  /** The first offset of the oldest open transaction as of the last fetch, or null. */
  readonly openTransactionOffset: number | null;
}

type Cursor = { -readonly [Field in keyof PartitionProgress]: PartitionProgress[Field] } & {
  isStopped: boolean;
  isFetching: boolean;
  outcomes: TransactionOutcomes;
  /** The decoder of a batch that the last poll did not finish. */
  unfinished: BatchDecoder | null;
};

interface Fetched {
  readonly leaderId: number;
  readonly cursors: readonly Cursor[];
  readonly result: PromiseSettledResult<readonly FetchedPartition[]>;
}

interface DecodeLimit {
  readonly bytesMax: number;
  /** The length that the list of records may reach. */
  readonly lengthMax: number;
}

const FETCH_WAIT_MS = 250;
const METADATA_AGE_MAX_MS = 500;
/** A poll stops decoding at this size, so that highly compressed batches do not exhaust the memory. */
const POLL_BYTES_MAX = 16 * 1024 * 1024;
/**
 * A session counts its memory only between polls, and hundreds of sessions may be in the middle of one. Its polls
 * therefore start at this size, and then stay a fraction of what it has read.
 */
const COUNTED_POLL = { bytesMin: 128 * 1024, fraction: 1 / 4 } as const;

export class Reader {
  readonly isolation: Isolation;
  /** The number of records that were skipped because their transaction was aborted. */
  abortedCount = 0;
  readonly #session: ClientSession;
  readonly #options: ReadOptions;
  readonly #budget: SliceBudget;
  /** A partition moves to the end when it returns records, so that it cannot fill every response. */
  readonly #cursors = new Map<number, Cursor>();
  /** The fetch in flight to each leader. A poll returns with the first response, and the others serve later polls. */
  readonly #fetches = new Map<number, Promise<Fetched>>();
  #topic: TopicMetadata;
  #refreshAtMs: number;
  #decodedBytes = 0;
  /** The largest batch so far. A smaller part of a response might hold no complete batch. */
  #batchBytesMax = 0;

  private constructor(session: ClientSession, options: ReadOptions, topic: TopicMetadata) {
    this.#session = session;
    this.#options = options;
    this.isolation = options.isolation ?? 'read_committed';
    this.#budget = timeSlices(session);
    this.#topic = topic;
    this.#refreshAtMs = session.clock.monotonicMs() + METADATA_AGE_MAX_MS;
  }

  /** Resolves when the start offsets are fixed. */
  static async open(session: ClientSession, options: ReadOptions): Promise<Reader> {
    assertTopicName(options.topic);
    return session.client.retrying(async () => {
      const reader = new Reader(session, options, await session.client.topic(options.topic));
      await reader.#seek();
      return reader;
    });
  }

  /** Whether every record that existed when the reader opened has been returned. */
  get isCaughtUp(): boolean {
    return [...this.#cursors.values()].every((cursor) => cursor.isStopped || cursor.offset >= cursor.endOffset);
  }

  get progress(): PartitionProgress[] {
    return [...this.#cursors.values()].sort((a, b) => a.partition - b.partition);
  }

  stopReading(partition: number): void {
    this.#cursors.get(partition)!.isStopped = true;
  }

  /**
   * Returns the next records. The list is empty if none arrive within `waitMs` or 250 ms, whichever is less. Rejects with
   * OTTLA_NOT_FOUND if the topic is deleted, and with the last error if a partition stays unreadable.
   */
  async poll({ waitMs = FETCH_WAIT_MS, limits }: PollOptions = {}): Promise<RecordData[]> {
    const { client, clock } = this.#session;
    const records: RecordData[] = [];
    if (this.#budget.isSpent()) await this.#budget.nextIteration();
    await client.retrying(async () => {
      if (clock.monotonicMs() >= this.#refreshAtMs) await this.#refresh();
      try {
        await this.#receive(Math.max(0, Math.floor(Math.min(waitMs, FETCH_WAIT_MS))), records, limits);
      } catch (error) {
        this.#refreshAtMs = 0;
        // The cursors have passed these records, so they must be returned. A lasting error recurs in the next poll.
        if (records.length === 0) throw error;
      }
    });
    return records;
  }

  get #pollBytes(): number {
    if (this.#session.onResultBytes === undefined) return POLL_BYTES_MAX;
    return Math.min(POLL_BYTES_MAX, Math.max(COUNTED_POLL.bytesMin, this.#decodedBytes * COUNTED_POLL.fraction));
  }

  async #seek(): Promise<void> {
    const { from = 'earliest', partitions = this.#topic.partitions.map((_, index) => index) } = this.#options;
    const unknown = partitions.find((partition) => this.#topic.partitions[partition] === undefined);
    if (unknown !== undefined && this.#options.awaitsPartitions === true) throw leaderless(this.#topic, unknown);
    if (unknown !== undefined) throw new TestkitError('OTTLA_INVALID_ARGUMENT', unknownPartition(this.#topic, unknown));
    const timestamp = typeof from === 'object' && 'timestamp' in from ? Math.max(0, from.timestamp) : EARLIEST;
    const ends = await this.#offsetsAt(partitions, LATEST);
    const starts = from === 'latest' ? ends : await this.#offsetsAt(partitions, timestamp);
    // A group's offset may be beyond an open transaction, and moving it back would repeat records.
    const isAhead =
      typeof from === 'object' &&
      'offsets' in from &&
      [...ends].some(([partition, end]) => (from.offsets.get(partition) ?? 0) > end);
    const limits = isAhead ? await this.#offsetsAt(partitions, LATEST, 'read_uncommitted') : ends;
    for (const [partition, endOffset] of ends) {
      const start = starts.get(partition) ?? -1;
      let wanted = 0;
      if (typeof from === 'object' && 'offset' in from) wanted = from.offset;
      if (typeof from === 'object' && 'offsets' in from) {
        wanted = from.offsets.get(partition) ?? 0;
        if (this.#options.reset !== undefined) {
          // The first fetch shows whether the offset is in the log.
          this.#add(partition, wanted, endOffset);
          continue;
        }
      }
      if (start > wanted && timestamp === EARLIEST && from !== 'latest') {
        this.#options.onDeleted?.({ partition, offset: wanted, endOffset: start });
      }
      this.#add(
        partition,
        start < 0 ? endOffset : Math.max(start, Math.min(wanted, limits.get(partition) ?? endOffset)),
        endOffset,
      );
    }
  }

  #add(partition: number, offset: number, endOffset: number): void {
    const state = { openTransactionOffset: null, isStopped: false, isFetching: false, unfinished: null };
    this.#cursors.set(partition, { partition, offset, endOffset, ...state, outcomes: new TransactionOutcomes() });
  }

  #offsetsAt(
    partitions: readonly number[],
    timestamp: number,
    isolation = this.isolation,
  ): Promise<Map<number, number>> {
    return partitionOffsets(this.#session.client, this.#topic, { partitions, timestamp, isolation });
  }

  async #refresh(): Promise<void> {
    const { topic: name, follow, partitions } = this.#options;
    const topic = await this.#session.client.topic(name).catch((error: unknown) => {
      if (error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return null;
      throw error;
    });
    if (topic?.topicId !== this.#topic.topicId) {
      throw new TestkitError('OTTLA_NOT_FOUND', `Topic ${quoted(name)} was deleted while it was being read.`);
    }
    this.#topic = topic;
    this.#refreshAtMs = this.#session.clock.monotonicMs() + METADATA_AGE_MAX_MS;
    if (follow !== true || partitions !== undefined) return;
    for (let added = this.#cursors.size; added < topic.partitions.length; added++) this.#add(added, 0, 0);
  }

  /** Starts the missing fetches, and decodes the first response into `records`. */
  async #receive(waitMs: number, records: RecordData[], limits: PollLimits | undefined): Promise<void> {
    const { follow = false } = this.#options;
    const wanted = [...this.#cursors.values()].filter(
      (cursor) =>
        !cursor.isStopped &&
        !cursor.isFetching &&
        (limits?.partitions.has(cursor.partition) ?? true) &&
        (follow || cursor.offset < cursor.endOffset),
    );
    const groups = Map.groupBy(wanted, ({ partition }) => this.#topic.partitions[partition]?.leaderId ?? -1);
    const partitionBytes = limits?.fetchBytes(this.#batchBytesMax);
    for (const [leaderId, led] of groups) {
      if (leaderId >= 0 && !this.#fetches.has(leaderId)) this.#startFetch(leaderId, led, { waitMs, partitionBytes });
    }
    const orphan = groups.get(-1)?.[0];
    const failures: unknown[] = orphan === undefined ? [] : [leaderless(this.#topic, orphan.partition)];
    if (this.#fetches.size > 0) {
      const { leaderId, cursors, result } = await Promise.race(this.#fetches.values());
      this.#fetches.delete(leaderId);
      for (const cursor of cursors) cursor.isFetching = false;
      if (result.status === 'rejected') throw result.reason;
      let bytes = 0;
      for (const fetched of result.value) {
        const cursor = this.#cursors.get(fetched.partitionIndex)!;
        if (cursor.isStopped || bytes >= this.#pollBytes) continue;
        const count = records.length;
        const limit = {
          bytesMax: Math.min(this.#pollBytes, limits?.bytes ?? POLL_BYTES_MAX),
          lengthMax: count + (limits?.count ?? Number.POSITIVE_INFINITY),
        };
        bytes += await this.#read(cursor, limits?.prepare(fetched) ?? fetched, records, limit).catch(
          (error: unknown) => {
            failures.push(error instanceof RecordError ? this.#unreadable(cursor, error) : error);
            return 0;
          },
        );
        if (limits?.keepsDecoders === false) cursor.unfinished = null;
        if (limits?.admit(records.slice(count)) === false) break;
      }
      this.#decodedBytes += bytes;
    }
    if (failures.length > 0) throw failures[0];
  }

  #startFetch(
    leaderId: number,
    cursors: readonly Cursor[],
    limits: Pick<FetchOptions, 'waitMs' | 'partitionBytes'>,
  ): void {
    for (const cursor of cursors) cursor.isFetching = true;
    const offsets = new Map(cursors.map(({ partition, offset }) => [partition, offset]));
    const options = { leaderId, offsets, isolation: this.isolation, ...limits };
    const settled = Promise.allSettled([fetchPartitions(this.#session.client, this.#topic, options)]);
    this.#fetches.set(
      leaderId,
      settled.then(([result]) => ({ leaderId, cursors, result })),
    );
  }

  /** Decodes one partition's response into `records`, advances its cursor, and returns the decoded size. */
  async #read(cursor: Cursor, fetched: FetchedPartition, records: RecordData[], limit: DecodeLimit): Promise<number> {
    const { partition } = cursor;
    const { bytesMax, lengthMax } = limit;
    if (errorName(fetched.errorCode) === 'OFFSET_OUT_OF_RANGE') return this.#returnToLog(cursor).then(() => 0);
    if (fetched.errorCode !== 0) throw readError(this.#topic, partition, fetched.errorCode);
    const { logStartOffset, lastStableOffset, highWatermark } = fetched;
    // After a reset or `emptyTopic`, Ottla returns no error for a deleted offset.
    if (cursor.offset < logStartOffset) {
      this.#options.onDeleted?.({ partition, offset: cursor.offset, endOffset: logStartOffset });
      cursor.offset = logStartOffset;
      return 0;
    }
    cursor.openTransactionOffset = lastStableOffset >= 0 && lastStableOffset < highWatermark ? lastStableOffset : null;
    const isCommitted = this.isolation === 'read_committed';
    const isAborted = abortedBatchTest(fetched);
    const endOffset = this.#options.follow === true ? Number.POSITIVE_INFINITY : cursor.endOffset;
    const fetchFrom = (offset: number) => this.#fetchAhead(partition, offset);
    if (!isCommitted) cursor.outcomes.scan(fetched);
    const fetchOffset = cursor.offset;
    let bytes = 0;
    for (const batch of batchesOf(fetched)) {
      this.#batchBytesMax = Math.max(this.#batchBytesMax, batch.length);
      const transaction = isCommitted ? undefined : await cursor.outcomes.of(batch, highWatermark, fetchFrom);
      const isSkipped = isCommitted && isAborted(batch);
      if (isSkipped) this.abortedCount += header.recordCount(batch, 0);
      if (isSkipped || header.isControl(header.attributes(batch, 0))) {
        cursor.offset = Math.max(cursor.offset, header.nextOffset(batch, 0));
      } else {
        const source = { transaction, describesBatches: this.#options.describesBatches };
        const decoder = this.#decoderOf(cursor, batch, endOffset);
        const steps = this.#decode(
          cursor,
          decoder,
          { source, limit: { bytesMax: bytesMax - bytes, lengthMax } },
          records,
        );
        const decoded = decoder.isLarge
          ? readLargeBatch(this.#session, steps, this.#budget)
          : runTimeSliced(steps, this.#budget);
        bytes += decoded instanceof Promise ? await decoded : decoded;
      }
      if (bytes >= bytesMax || records.length >= lengthMax || cursor.offset >= endOffset) break;
      if (this.#budget.isSpent()) await this.#budget.nextIteration();
    }
    // An unclean leader election can shorten the log. A reader that waited for the old end would never finish.
    if (cursor.offset === fetchOffset) await this.#checkEnd(cursor, fetched);
    // A partition keeps its place until its batch is finished, so that only few decoders are held at a time.
    else if (cursor.unfinished === null && this.#cursors.delete(partition)) this.#cursors.set(partition, cursor);
    return bytes;
  }

  #decoderOf(cursor: Cursor, batch: Buffer, endOffset: number): BatchDecoder {
    const { unfinished, offset: startOffset } = cursor;
    cursor.unfinished = null;
    if (unfinished?.continues(batch, startOffset)) return unfinished;
    return new BatchDecoder(
      batch,
      { startOffset, endOffset },
      { topic: this.#options.topic, partition: cursor.partition },
    );
  }

  /** Decodes a batch or its next part into `records`, advances the cursor, and returns the decoded size. */
  *#decode(
    cursor: Cursor,
    decoder: BatchDecoder,
    { source, limit }: { source: BatchSource; limit: DecodeLimit },
    records: RecordData[],
  ): Steps<number> {
    try {
      const bytes = yield* decoder.decode(source, records, limit.bytesMax, limit.lengthMax);
      if (!decoder.isDone && !decoder.isHeavy) cursor.unfinished = decoder;
      return bytes;
    } finally {
      // The records before an error are returned too.
      cursor.offset = decoder.nextOffset;
    }
  }

  async #checkEnd(cursor: Cursor, { lastStableOffset }: FetchedPartition): Promise<void> {
    if (Math.max(cursor.offset, lastStableOffset) >= cursor.endOffset) return;
    const ends = await this.#offsetsAt([cursor.partition], LATEST);
    cursor.endOffset = Math.min(cursor.endOffset, ends.get(cursor.partition)!);
  }

  /** Retention has deleted the records at the cursor, or the log was truncated below the cursor. */
  async #returnToLog(cursor: Cursor): Promise<void> {
    const { partition } = cursor;
    const { reset, topic } = this.#options;
    if (reset === 'none') {
      const problem = `Offset ${cursor.offset} is outside partition ${partition} of topic ${quoted(topic)}`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${problem}, and auto.offset.reset is none.`);
    }
    const start = (await this.#offsetsAt([partition], EARLIEST)).get(partition)!;
    const end = (await this.#offsetsAt([partition], LATEST)).get(partition)!;
    if (start > cursor.offset) this.#options.onDeleted?.({ partition, offset: cursor.offset, endOffset: start });
    if (typeof reset === 'object') {
      const found = (await this.#offsetsAt([partition], Math.max(0, reset.timestamp))).get(partition) ?? -1;
      cursor.offset = found < 0 ? end : found;
    } else if (reset !== undefined) cursor.offset = reset === 'earliest' ? start : end;
    cursor.offset = Math.max(start, Math.min(cursor.offset, end));
    cursor.endOffset = Math.min(cursor.endOffset, end);
    cursor.outcomes = new TransactionOutcomes();
  }

  async #fetchAhead(partition: number, offset: number): Promise<FetchedPartition> {
    if (this.#budget.isSpent()) await this.#budget.nextIteration();
    const { leaderId } = this.#topic.partitions[partition]!;
    const options = { leaderId, offsets: new Map([[partition, offset]]), isolation: this.isolation, waitMs: 0 };
    const [fetched] = await fetchPartitions(this.#session.client, this.#topic, options);
    if (fetched?.errorCode === 0) return fetched;
    // Whatever the error is, the retry fetches from the cursor again and handles the error there.
    throw leaderless(this.#topic, partition);
  }

  #unreadable({ partition, offset }: Cursor, cause: RecordError): TestkitError {
    const place = `offset ${offset} in partition ${partition} of topic ${quoted(this.#options.topic)}`;
    return new TestkitError('OTTLA_REQUEST_FAILED', `Could not read the batch at ${place}: ${cause.message}.`, {
      cause,
    });
  }
}
