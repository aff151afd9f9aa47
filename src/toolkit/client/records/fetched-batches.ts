/** Reads the batches of a Fetch response, and finds out which of them belong to aborted transactions. */

import type { Waits } from '../../../base/abortable-waits.ts';
import type { Steps } from '../../../base/steps.ts';
import { runTimeSliced, type SliceBudget } from '../../../base/steps.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { controlRecordType } from '../../../wire/records/control-batch.ts';
import { inLargeBatchQueue } from '../../../wire/records/large-batch-queue.ts';
import * as header from '../../../wire/records/record-batch.ts';
import {
  convertedRecords,
  type LoadedRecords,
  objectsSize,
  RecordStream,
} from '../../../wire/records/record-stream.ts';
import { batches, ensureValidBatch, readRecords, recordTimestamp } from '../../../wire/records/records.ts';
import type { RecordData } from '../../public/records.ts';
import { NO_HEADERS } from './encoded-record.ts';
import type { FetchedPartition } from './partition-requests.ts';

const KEPT_DECODER_SIZE_MAX = 32 * 1024 * 1024;

/** Yields the complete batches. A response may end with part of a batch. */
export function* batchesOf({ records }: FetchedPartition): Generator<Buffer> {
  if (records === null) return;
  for (const { position, sizeInBytes } of batches(records)) yield records.subarray(position, position + sizeInBytes);
}

/** Returns null for a batch that is not a transaction marker, or whose marker compaction has removed. */
export function markerIn(batch: Buffer): 'abort' | 'commit' | null {
  if (!header.isControl(header.attributes(batch, 0))) return null;
  const type = controlRecordType(readRecords(batch)[0]?.key ?? null);
  return type === 'abort' || type === 'commit' ? type : null;
}

/**
 * Returns a function that must be called for each batch of a `read_committed` response in order. The response lists
 * where each aborted transaction starts, and the producer's next abort marker ends it (KIP-98).
 */
export function abortedBatchTest({ abortedTransactions }: FetchedPartition): (batch: Buffer) => boolean {
  const upcoming = [...(abortedTransactions ?? [])].sort((a, b) => b.firstOffset - a.firstOffset);
  const aborting = new Set<number>();
  return (batch) => {
    if (!header.isTransactional(header.attributes(batch, 0))) return false;
    const lastOffset = header.lastOffset(batch, 0);
    while (upcoming.length > 0 && upcoming.at(-1)!.firstOffset <= lastOffset) aborting.add(upcoming.pop()!.producerId);
    const producerId = header.producerId(batch, 0);
    if (markerIn(batch) === 'abort') aborting.delete(producerId);
    return aborting.has(producerId);
  };
}

/** A record has these fields if its reader was opened with `describesBatches`. */
export interface BatchRecord extends RecordData {
  readonly timestampType?: header.TimestampType;
  readonly leaderEpoch?: number;
}

type RecordDraft = { -readonly [Field in keyof BatchRecord]: BatchRecord[Field] };

export interface BatchSource {
  readonly transaction: RecordData['transaction'];
  readonly describesBatches?: boolean | undefined;
}

export interface OffsetRange {
  /** A batch may begin before the offset that was fetched. The records before this offset are omitted. */
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Decodes a batch in parts, because a compressed batch may expand to more than fits into memory. */
export class BatchDecoder {
  /** The offset after the records that have been decoded. */
  nextOffset: number;
  readonly #batch: Buffer;
  readonly #stream: RecordStream;
  readonly #records: LoadedRecords<RecordDraft>;

  /** Throws RecordError. */
  constructor(batch: Buffer, range: OffsetRange, { topic, partition }: TopicPartition) {
    ensureValidBatch(batch, 0);
    this.#batch = batch;
    this.#stream = new RecordStream(batch);
    this.#records = convertedRecords(batch, range, this.#stream, (cursor, offset) => {
      const { key, value } = cursor;
      const timestamp = recordTimestamp(batch, cursor.timestampDelta);
      const rawHeaders =
        cursor.headerCount === 0 ? NO_HEADERS : cursor.headers().map((item) => [item.key, item.value] as const);
      const record: RecordDraft = { topic, partition, offset, timestamp: Number(timestamp), key, value, rawHeaders };
      if (typeof timestamp === 'bigint') record.exactTimestamp = timestamp;
      return record;
    });
    this.nextOffset = range.startOffset;
  }

  get isDone(): boolean {
    return this.nextOffset >= header.nextOffset(this.#batch, 0);
  }

  get isLarge(): boolean {
    return this.#stream.isLarge;
  }

  /** Whether the decoder takes so much memory that an idle reader should decode the batch again instead of keeping it. */
  get isHeavy(): boolean {
    return this.#stream.decoderSize > KEPT_DECODER_SIZE_MAX;
  }

  /** Whether the next part is what a new decoder of `batch` would return from `offset` on. */
  continues(batch: Buffer, offset: number): boolean {
    return offset === this.nextOffset && batch.equals(this.#batch);
  }

  /**
   * Appends records until they take `bytesMax` of memory or the list has `lengthMax` items, and returns how much memory
   * they take. Throws RecordError.
   */
  *decode(source: BatchSource, records: RecordData[], bytesMax: number, lengthMax = Infinity): Steps<number> {
    const { transaction, describesBatches } = source;
    const batchEnd = header.nextOffset(this.#batch, 0);
    const timestampType = header.timestampType(header.attributes(this.#batch, 0));
    const leaderEpoch = header.partitionLeaderEpoch(this.#batch, 0);
    let bytes = 0;
    // With wrong offset deltas, more records may follow the last offset, and no later poll would reach them.
    while ((bytes < bytesMax && records.length < lengthMax) || (this.isDone && !this.isLarge)) {
      const step = this.#records.next();
      if (step.done === true) {
        this.nextOffset = Math.max(this.nextOffset, batchEnd);
        break;
      }
      if (step.value === undefined) {
        yield;
        continue;
      }
      const record = step.value;
      if (transaction !== undefined) record.transaction = transaction;
      if (describesBatches === true) {
        record.timestampType = timestampType;
        record.leaderEpoch = leaderEpoch;
      }
      records.push(record);
      bytes += objectsSize(record.rawHeaders.length) + recordSize(record);
      // The offset deltas of an uncompressed batch need not increase.
      this.nextOffset = Math.max(this.nextOffset, Math.min(record.offset + 1, batchEnd));
    }
    return bytes;
  }
}

/** The size of a record's key, value and headers. */
export function recordSize({ key, value, rawHeaders }: RecordData): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  if (rawHeaders.length > 0) for (const [name, item] of rawHeaders) bytes += name.length + (item?.length ?? 0);
  return bytes;
}

/** Records keep the buffers that they were decoded from in memory, including aborted batches and the rest of their own. */
export function retainedBytes(records: readonly RecordData[]): number {
  const buffers = new Set<ArrayBufferLike | undefined>();
  for (const { key, value, rawHeaders } of records)
    buffers.add((value ?? key ?? rawHeaders.find(([, item]) => item !== null)?.[1])?.buffer);
  return buffers.values().reduce((sum, buffer) => sum + (buffer?.byteLength ?? 0), 0);
}

/** Runs steps that read a large batch. All sessions of a broker share its timer, and therefore one queue. */
export function readLargeBatch<Result>(
  { timer, signal }: Waits,
  steps: Steps<Result>,
  budget: SliceBudget,
): Promise<Result> {
  return inLargeBatchQueue(timer, async () => {
    signal.throwIfAborted();
    return runTimeSliced(steps, budget);
  });
}
