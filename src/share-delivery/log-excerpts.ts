/** Finds the deliverable batches in a read of the log, and cuts out the acquired ones. Only batch headers are parsed. */

import { type BufferPool, POOLED_SIZE_MIN } from '../base/buffer-pool.ts';
import type { LogRead } from '../log/log-types.ts';
import type { AbortedTransaction } from '../replication/replica-log.ts';
import * as batch from '../wire/records/record-batch.ts';
import type { LogExcerpt } from './in-flight-records.ts';
import type { OffsetRange } from './record-runs.ts';

interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export interface RecordsExcerpt extends LogExcerpt {
  readonly records: Buffer;
  readonly batches: readonly (OffsetRange & ByteRange)[];
  readonly largestBatchSize: number;
  /** The average over all batches that were read. */
  readonly bytesPerOffset: number;
}

/** As in Kafka, transaction markers are delivered. The client acknowledges each one as a gap. */
export function excerptOf(read: LogRead, aborted: readonly AbortedTransaction[]): RecordsExcerpt {
  const { records, fetchOffset, nextOffset } = read;
  const abortedByProducer = Map.groupBy(aborted, ({ producerId }) => producerId);
  const batches: (OffsetRange & ByteRange)[] = [];
  let largestBatchSize = 0;
  let offsetCount = 0;
  for (let start = 0, end = 0; start < records.length; start = end) {
    end = start + batch.sizeInBytes(records, start);
    const firstOffset = batch.baseOffset(records, start);
    const lastOffset = batch.lastOffset(records, start);
    largestBatchSize = Math.max(largestBatchSize, end - start);
    offsetCount += lastOffset - firstOffset + 1;
    const attributes = batch.attributes(records, start);
    const isAborted =
      batch.isTransactional(attributes) &&
      !batch.isControl(attributes) &&
      abortedByProducer
        .get(batch.producerId(records, start))
        ?.some((transaction) => transaction.firstOffset <= lastOffset && firstOffset <= transaction.lastOffset);
    if (!isAborted && batch.recordCount(records, start) > 0) batches.push({ firstOffset, lastOffset, start, end });
  }
  return { records, fetchOffset, nextOffset, batches, largestBatchSize, bytesPerOffset: records.length / offsetCount };
}

/** Collects the batches of one partition's response from one or more reads, whose buffers it takes over. */
export class AcquiredBatches {
  sizeInBytes = 0;
  readonly #buffers: BufferPool | undefined;
  readonly #reads: Buffer[] = [];
  readonly #pieces: { readonly records: Buffer; readonly start: number; end: number }[] = [];

  constructor(buffers: BufferPool | undefined) {
    this.#buffers = buffers;
  }

  /** Adds the batches that overlap `ranges`, which must be sorted. */
  add({ records, batches }: RecordsExcerpt, ranges: readonly OffsetRange[]): void {
    if (ranges.length === 0) {
      this.#buffers?.give(records);
      return;
    }
    this.#reads.push(records);
    let index = 0;
    for (const { firstOffset, lastOffset, start, end } of batches) {
      while (index < ranges.length && ranges[index]!.lastOffset < firstOffset) index++;
      if (index === ranges.length) return;
      if (ranges[index]!.firstOffset > lastOffset) continue;
      this.sizeInBytes += end - start;
      const last = this.#pieces.at(-1);
      if (last?.records === records && last.end === start) last.end = end;
      else this.#pieces.push({ records, start, end });
    }
  }

  /** Returns the batches in one buffer. The code that sends it returns it to the pool. */
  finish(): Buffer {
    const buffers = this.#buffers;
    const only = this.#pieces.length === 1 ? this.#pieces[0]! : null;
    if (only !== null && this.sizeInBytes === only.records.length) return only.records;
    // A small part is copied, so that it does not keep a large buffer from being reused.
    if (only !== null && this.sizeInBytes >= POOLED_SIZE_MIN) {
      return buffers?.narrow(only.records, only.start, only.end) ?? only.records.subarray(only.start, only.end);
    }
    const isPooled = buffers !== undefined && this.sizeInBytes >= POOLED_SIZE_MIN;
    const whole = isPooled ? buffers.take(this.sizeInBytes) : Buffer.allocUnsafe(this.sizeInBytes);
    let at = 0;
    for (const { records, start, end } of this.#pieces) at += records.copy(whole, at, start, end);
    for (const records of this.#reads) buffers?.give(records);
    return whole;
  }
}
