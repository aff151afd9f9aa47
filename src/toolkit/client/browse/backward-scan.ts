/**
 * Reads one partition backwards. A Fetch request only reads forwards, so the scan fetches a window of offsets that ends
 * at its position. The window grows while it fits in one response, which crosses the gaps of compaction in a few
 * requests, and shrinks when a response ends before the position.
 */

import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordStream } from '../../../wire/records/record-stream.ts';
import { ensureValidBatch, type Record } from '../../../wire/records/records.ts';
import type { RecordData } from '../../public/records.ts';
import { batchesOf, markerIn, readLargeBatch } from '../records/fetched-batches.ts';
import type { FetchedPartition } from '../records/partition-requests.ts';
import { lastRecordsOf } from './batch-records.ts';
import type { RecordSearch } from './record-search.ts';
import type { Scan, ScanRange, ScanStep } from './scan.ts';
import { scannedRecord } from './scanned-record.ts';
import type { TopicLog } from './topic-log.ts';
import { type Outcome, outcomeOf } from './transactions.ts';

const WINDOW_GROWTH = 4;
/** After a window was too large, the next one has this share of the offsets that the response covered. */
const WINDOW_FILL = 0.8;
const FETCH_BYTES_MIN = 64 * 1024;
/** The merge sees the latest timestamp among this many of the next records, and as many batches. */
const LOOKAHEAD = 16;

export class BackwardScan implements Scan {
  readonly partition: number;
  isUnavailable = false;
  heldBytes = 0;
  readonly #log: TopicLog;
  #startOffset: number;
  /** The offsets from here on have been returned, do not match, or are in `#records`. */
  #examinedOffset: number;
  #timestamp: number;
  #windowOffsets: number;
  /** The expected size of the next window. A response fills its limit, so a higher limit would only copy later records. */
  #fetchBytes = FETCH_BYTES_MIN;
  /** The first offset of the fetched window, and its batches below `#examinedOffset` in ascending order. */
  #windowOffset = 0;
  #batches: Buffer[] = [];
  #windowBytes = 0;
  /** The matches of one batch that have not been returned, newest first. */
  #records: Record[] = [];
  #outcome: Outcome = 'committed';
  /** The outcome of each producer's transaction at the position. The marker that the scan passed last decides it. */
  readonly #outcomes = new Map<number, Outcome>();

  constructor(log: TopicLog, range: ScanRange, windowOffsets: number) {
    this.#log = log;
    this.partition = range.partition;
    this.#startOffset = range.startOffset;
    this.#examinedOffset = range.endOffset;
    this.#timestamp = range.timestamp ?? Number.POSITIVE_INFINITY;
    this.#windowOffsets = windowOffsets;
  }

  /** Every matching record from this offset on has been returned, and none below it. */
  get offset(): number {
    return this.#records.length > 0 ? this.#records[0]!.offset + 1 : this.#examinedOffset;
  }

  get remaining(): number {
    return Math.max(0, this.offset - this.#startOffset);
  }

  get timestamp(): number {
    return this.#timestamp;
  }

  get hasRecord(): boolean {
    return this.#records.length > 0;
  }

  get fetchOffset(): number {
    return Math.max(this.#startOffset, this.#examinedOffset - this.#windowOffsets);
  }

  take(): RecordData {
    const record = scannedRecord(this.#records.shift()!, this.#log.name, this.partition);
    // After the last record, the estimate must not come from the next batch: a full page leaves part of a batch unread.
    if (this.hasRecord) this.#estimateTimestamp();
    return this.#outcome === 'committed' ? record : { ...record, transaction: this.#outcome };
  }

  async advance(options: ScanStep): Promise<void> {
    const needsWindow = this.#batches.length === 0;
    if (needsWindow) await this.#fetch(options.maxBytes);
    // A search examines a window at once, because the fetch would be wasted if its time ended in between.
    if (this.#batches.length > 0 && (!needsWindow || options.search !== null)) await this.#decode(options);
  }

  accept(fetched: FetchedPartition, maxBytes: number): void {
    const { fetchOffset } = this;
    const batches = [...batchesOf(fetched)];
    const endOffset = this.#examinedOffset;
    const reached = batches.length === 0 ? endOffset : header.nextOffset(batches.at(-1)!, 0);
    if (reached < endOffset) {
      const covered = Math.floor(WINDOW_FILL * (reached - fetchOffset));
      this.#windowOffsets = Math.max(1, Math.min(covered, endOffset - reached));
      return;
    }
    this.#batches = batches.filter((batch) => header.baseOffset(batch, 0) < endOffset);
    const bytes = fetched.records?.length ?? 0;
    const usedBytes = this.#batches.reduce((sum, batch) => sum + batch.length, 0);
    const growth = usedBytes === 0 ? WINDOW_GROWTH : Math.min(WINDOW_GROWTH, (WINDOW_FILL * maxBytes) / usedBytes);
    this.#windowOffsets = Math.ceil(Math.max(1, growth) * (endOffset - fetchOffset));
    this.#fetchBytes = Math.max(FETCH_BYTES_MIN, Math.ceil((Math.max(1, growth) * usedBytes) / WINDOW_FILL));
    this.#windowOffset = fetchOffset;
    this.#windowBytes = bytes;
    this.heldBytes = bytes;
    if (this.#batches.length === 0) this.#examinedOffset = fetchOffset;
    this.#estimateTimestamp();
  }

  release(): void {
    this.#examinedOffset = this.offset;
    this.#records = [];
    this.#batches = [];
    this.heldBytes = 0;
  }

  async #fetch(maxBytes: number): Promise<void> {
    this.heldBytes = 0;
    const fetched = await this.#log.fetch(this.partition, this.fetchOffset, {
      maxBytes: Math.min(maxBytes, this.#fetchBytes),
    });
    if (fetched === null) this.isUnavailable = true;
    else if (fetched.errorCode === 0) this.accept(fetched, maxBytes);
    else await this.#returnToLog();
  }

  async #decode({ search, count }: ScanStep): Promise<void> {
    const { budget, session } = this.#log;
    let batch = await runTimeSliced(this.#findRecords(search, count, false), budget);
    while (batch === 'large') batch = await readLargeBatch(session, this.#findRecords(search, count, true), budget);
    this.#estimateTimestamp();
    this.#outcome = 'committed';
    if (batch === null || !header.isTransactional(header.attributes(batch, 0))) return;
    const producerId = header.producerId(batch, 0);
    const address = { partition: this.partition, offset: this.#records[0]!.offset };
    const outcome = this.#outcomes.get(producerId) ?? (await outcomeOf(this.#log, address, batch));
    if (outcome === null) {
      this.release();
      await this.#returnToLog();
    } else {
      this.#outcome = outcome;
      this.#outcomes.set(producerId, outcome);
    }
  }

  /**
   * Examines batches until one has a match, and returns that batch. Returns null at the start of the window, or when
   * the search must stop. Unless `readsLarge` is set, it stops before a large batch.
   */
  *#findRecords(search: RecordSearch | null, count: number, readsLarge: boolean): Steps<Buffer | null | 'large'> {
    for (let batch = this.#batches.pop(); batch !== undefined; batch = this.#batches.pop()) {
      let examinedOffset = header.baseOffset(batch, 0);
      if (this.#batches.length === 0) examinedOffset = Math.min(examinedOffset, this.#windowOffset);
      if (header.isControl(header.attributes(batch, 0))) this.#noteMarker(batch);
      else {
        ensureValidBatch(batch, 0);
        const stream = new RecordStream(batch);
        if (stream.isLarge && !readsLarge) {
          this.#batches.push(batch);
          return 'large';
        }
        const selection = { startOffset: this.#startOffset, endOffset: this.#examinedOffset, search, count };
        const { records, bytes, unreadOffset } = yield* lastRecordsOf(batch, stream, selection);
        this.#records = records;
        this.heldBytes = this.#windowBytes + bytes;
        // The rest of the batch is decoded again if the page needs it.
        if (unreadOffset !== null) {
          examinedOffset = unreadOffset;
          this.#batches.push(batch);
        }
      }
      this.#examinedOffset = Math.max(this.#startOffset, examinedOffset);
      this.#timestamp = Number(header.maxTimestamp(batch, 0));
      if (this.#records.length > 0) return batch;
      if (search?.shouldStop === true) break;
      yield;
    }
    return null;
  }

  #noteMarker(batch: Buffer): void {
    const marker = markerIn(batch);
    const producerId = header.producerId(batch, 0);
    if (marker === null) this.#outcomes.delete(producerId);
    else this.#outcomes.set(producerId, marker === 'abort' ? 'aborted' : 'committed');
  }

  /**
   * A record with an old timestamp must not hold back the newer ones below it, so the estimate looks ahead. A batch that the
   * position divides has later records above the position, so its maximum timestamp is too high. It counts only if no record
   * is decoded, which makes the merge decode it early. Without a record or a batch, the estimate stays as it is.
   */
  #estimateTimestamp(): void {
    const batches = this.#batches
      .slice(-LOOKAHEAD)
      .filter((batch) => !this.hasRecord || header.nextOffset(batch, 0) <= this.#examinedOffset);
    const timestamps = [
      ...this.#records.slice(0, LOOKAHEAD).map(({ timestamp }) => Number(timestamp)),
      ...batches.map((batch) => Number(header.maxTimestamp(batch, 0))),
    ];
    if (timestamps.length > 0) this.#timestamp = Math.max(...timestamps);
  }

  /** Follows a log whose start has moved up, or that was truncated. Any other failure makes the partition unavailable. */
  async #returnToLog(): Promise<void> {
    const range = (await this.#log.ranges([this.partition])).get(this.partition);
    if (range === undefined || (range.startOffset <= this.#startOffset && range.endOffset >= this.#examinedOffset)) {
      this.isUnavailable = true;
      return;
    }
    this.#startOffset = Math.max(this.#startOffset, range.startOffset);
    this.#examinedOffset = Math.min(this.#examinedOffset, range.endOffset);
  }
}
