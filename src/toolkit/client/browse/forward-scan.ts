/** Reads one partition forwards, for the pages that begin with the oldest record. */
import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { loadedSize, RecordStream, recordsOf } from '../../../wire/records/record-stream.ts';
import { ensureValidBatch, type Record } from '../../../wire/records/records.ts';
import type { RecordData } from '../../public/records.ts';
import { batchesOf, readLargeBatch } from '../records/fetched-batches.ts';
import type { FetchedPartition } from '../records/partition-requests.ts';
import type { Scan, ScanRange, ScanStep } from './scan.ts';
import { scannedRecord } from './scanned-record.ts';
import type { TopicLog } from './topic-log.ts';
import { type Outcome, outcomeOf } from './transactions.ts';

/** The matches of one batch are returned in parts of about this size. */
const SELECTED_BYTES_MAX = 8 * 1024 * 1024;

export class ForwardScan implements Scan {
  readonly partition: number;
  isUnavailable = false;
  heldBytes = 0;
  readonly #log: TopicLog;
  /** The offsets below this one have been returned, do not match, or are in `#records`. */
  #examinedOffset: number;
  #endOffset: number;
  #lastTimestamp: number;
  /** The fetched batches that have offsets left to examine, in descending order. */
  #batches: Buffer[] = [];
  #windowBytes = 0;
  /** The matches of one batch that have not been returned, oldest first. */
  #records: Record[] = [];
  #outcome: Outcome = 'committed';
  /** The known outcomes of the transactions at the position, by producer ID. */
  readonly #outcomes = new Map<number, Outcome>();

  constructor(log: TopicLog, range: ScanRange) {
    this.#log = log;
    this.partition = range.partition;
    this.#examinedOffset = range.startOffset;
    this.#endOffset = range.endOffset;
    this.#lastTimestamp = range.timestamp ?? Number.NEGATIVE_INFINITY;
  }

  get offset(): number {
    return this.#records[0]?.offset ?? this.#examinedOffset;
  }

  get remaining(): number {
    return Math.max(0, this.#endOffset - this.offset);
  }

  get timestamp(): number {
    return Number(this.#records[0]?.timestamp ?? this.#lastTimestamp);
  }

  get hasRecord(): boolean {
    return this.#records.length > 0;
  }

  get fetchOffset(): number {
    return this.#examinedOffset;
  }

  take(): RecordData {
    const record = scannedRecord(this.#records.shift()!, this.#log.name, this.partition);
    this.#lastTimestamp = record.timestamp;
    return this.#outcome === 'committed' ? record : { ...record, transaction: this.#outcome };
  }

  async advance(step: ScanStep): Promise<void> {
    const { session, budget } = this.#log;
    if (this.#batches.length === 0) await this.#fetch(step.maxBytes);
    for (let batch = this.#batches.pop(); batch !== undefined; batch = this.#batches.pop()) {
      if (header.isControl(header.attributes(batch, 0))) {
        this.#outcomes.delete(header.producerId(batch, 0));
        this.#pass(batch);
        continue;
      }
      ensureValidBatch(batch, 0);
      const stream = new RecordStream(batch);
      const steps = this.#examine(batch, stream, step);
      await (stream.isLarge ? readLargeBatch(session, steps, budget) : runTimeSliced(steps, budget));
      if (this.hasRecord) return this.#findOutcome(batch);
      if (step.search !== null) this.#lastTimestamp = Number(header.baseTimestamp(batch, 0));
      if (step.search?.shouldStop === true) return;
      if (budget.isSpent()) await budget.nextIteration();
    }
  }

  accept(fetched: FetchedPartition): void {
    this.#batches = [...batchesOf(fetched)].filter((batch) => header.baseOffset(batch, 0) < this.#endOffset).reverse();
    this.#windowBytes = fetched.records?.length ?? 0;
    this.heldBytes = this.#windowBytes;
    if (this.#batches.length > 0) return;
    // The high watermark of a new leader can trail the end that the previous leader reported.
    if (fetched.highWatermark < this.#endOffset) this.isUnavailable = true;
    else this.#examinedOffset = this.#endOffset;
  }

  release(): void {
    this.#lastTimestamp = this.timestamp;
    this.#examinedOffset = this.offset;
    this.#records = [];
    this.#batches = [];
    this.heldBytes = 0;
  }

  async #fetch(maxBytes: number): Promise<void> {
    const fetched = await this.#log.fetch(this.partition, this.fetchOffset, { maxBytes });
    if (fetched === null) this.isUnavailable = true;
    else if (fetched.errorCode === 0) this.accept(fetched);
    else await this.#returnToLog();
  }

  /** Collects the first matches of a batch. If it stops early, the rest is decoded again when the page needs it. */
  *#examine(batch: Buffer, stream: RecordStream, { search, count }: ScanStep): Steps<void> {
    const matcher = search === null || stream.isLarge ? search : yield* search.ofBatch(stream.bytes);
    if (search !== null && matcher === null) return this.#pass(batch);
    let bytes = 0;
    for (const record of recordsOf(batch, { startOffset: this.#examinedOffset, endOffset: this.#endOffset }, stream)) {
      if (record === undefined || matcher !== null) yield;
      if (record === undefined) continue;
      if (matcher === null || (yield* matcher.matches(record))) {
        this.#records.push(record);
        bytes += loadedSize(record);
        this.heldBytes = this.#windowBytes + bytes + (stream.isLarge ? 0 : stream.bytes.length);
      }
      // Continuing inside a large batch means reading it again, which may use up the time of the next call.
      if (stream.isLarge) search?.assertInTime(record);
      const isLate = !stream.isLarge && search?.shouldStop === true;
      const isFull = this.#records.length === count || bytes > SELECTED_BYTES_MAX;
      if ((isFull || isLate) && record.offset < header.lastOffset(batch, 0)) {
        this.#examinedOffset = record.offset + 1;
        this.#batches.push(batch);
        return;
      }
      if (isFull) break;
    }
    this.#pass(batch);
  }

  #pass(batch: Buffer): void {
    this.#examinedOffset = Math.min(this.#endOffset, header.nextOffset(batch, 0));
  }

  async #findOutcome(batch: Buffer): Promise<void> {
    this.#outcome = 'committed';
    if (!header.isTransactional(header.attributes(batch, 0))) return;
    const producerId = header.producerId(batch, 0);
    const outcome = this.#outcomes.get(producerId) ?? (await outcomeOf(this.#log, this, batch));
    if (outcome === null) {
      this.release();
      return this.#returnToLog();
    }
    this.#outcome = outcome;
    this.#outcomes.set(producerId, outcome);
  }

  /** Follows a log whose start has moved up, or that was truncated. Any other failure makes the partition unavailable. */
  async #returnToLog(): Promise<void> {
    const range = (await this.#log.ranges([this.partition])).get(this.partition);
    const { remaining } = this;
    this.#examinedOffset = Math.max(this.#examinedOffset, range?.startOffset ?? 0);
    this.#endOffset = Math.min(this.#endOffset, range?.endOffset ?? this.#endOffset);
    this.isUnavailable = this.remaining === remaining;
    this.#outcomes.clear();
  }
}
