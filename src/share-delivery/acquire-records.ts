/**
 * Reads one share partition's log and acquires records from it for one fetch.
 *
 * A fetch is limited by a number of records, but the log is read by size. Each read is therefore sized from the records
 * of the previous one, and further reads follow if it falls short or if the available records lie far apart.
 */
import type { Offset } from '../base/flavor.ts';
import { StorageError } from '../log/storage-error.ts';
import type { AbortedTransaction, LogReadResult } from '../replication/replica-log.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { AcquiredRange, AcquireOptions } from './acquisition.ts';
import { AcquiredBatches, excerptOf } from './log-excerpts.ts';
import { sizeOf } from './record-runs.ts';
import type { ShareDependencies } from './share-dependencies.ts';
import type { SharePartition } from './share-partition.ts';

export interface PartitionRequest extends AcquireOptions {
  readonly memberId: string;
  readonly maxBytes: number;
  /** The first batch is returned even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
  /** Returns false once the member can no longer receive the response. */
  isWanted(): boolean;
}

export interface Acquired {
  readonly records: Buffer;
  readonly ranges: readonly AcquiredRange[];
  readonly count: number;
}

const READ_BYTES_MIN = 32 * 1024;
const FIRST_READ_BYTES = 512 * 1024;

export async function acquireRecords(
  { readBuffers: buffers, timeBudget, settingsOf }: ShareDependencies,
  share: SharePartition,
  request: PartitionRequest,
): Promise<Acquired | ErrorName> {
  const { memberId, mode, maxRecords, batchSize } = request;
  const { readsCommitted, inFlightLimit } = settingsOf(share.name.groupId);
  const endOffset = share.readableEndOffset;
  const batches = new AcquiredBatches(buffers);
  const ranges: AcquiredRange[] = [];
  let count = 0;
  let foundNothing = false;
  // Reading only forwards keeps the batches of the response in offset order.
  let fromOffset: Offset = 0;

  while (count < maxRecords) {
    if (fromOffset > 0 && timeBudget.isSpent()) {
      if (count > 0) break;
      await timeBudget.nextIteration();
    }

    const fetchOffset = share.nextFetchOffset(fromOffset);
    if (fetchOffset === null || fetchOffset >= endOffset) break;

    const wantedCount = Math.min(maxRecords - count, inFlightLimit);
    const bytesLeft = request.maxBytes - batches.sizeInBytes;
    const wantedBytes = Math.max(readSize(share, wantedCount), foundNothing ? FIRST_READ_BYTES : 0);
    const minOneBatch = (request.minOneBatch && count === 0) || wantedBytes < bytesLeft;
    const pending = share.log.read(fetchOffset, Math.min(wantedBytes, bytesLeft), { minOneBatch, endOffset, buffers });
    let read: LogReadResult;
    if (pending instanceof Promise) {
      share.beginRead();
      let isEmpty = false;
      try {
        read = await pending;
        isEmpty = minOneBatch && read.kind === 'records' && read.records.length === 0;
      } finally {
        share.endRead(isEmpty ? { fetchOffset, endOffset } : null);
      }
    } else {
      read = pending;
    }

    if (read.kind === 'failed') {
      // Retention may have overtaken the read.
      if (read.error === 'OFFSET_OUT_OF_RANGE' && fetchOffset < share.log.log.logStartOffset) continue;
      if (count > 0 || read.error === 'OFFSET_OUT_OF_RANGE') break;
      return read.error;
    }
    const isTooLarge = read.records.length > bytesLeft && !(request.minOneBatch && count === 0);
    if (read.records.length === 0 || isTooLarge || share.isClosed || !request.isWanted()) {
      buffers?.give(read.records);
      break;
    }

    const aborted = readsCommitted ? abortedTransactions(share, fetchOffset, read.nextOffset) : [];
    if (aborted === null) {
      buffers?.give(read.records);
      if (count > 0) break;
      return 'KAFKA_STORAGE_ERROR';
    }

    const excerpt = excerptOf(read, aborted);
    share.sizeEstimate = { bytesPerOffset: excerpt.bytesPerOffset, largestBatchSize: excerpt.largestBatchSize };
    const choice = share.acquire(excerpt, { memberId, mode, maxRecords, batchSize, acquiredCount: count });
    batches.add(excerpt, choice.ranges);
    for (const { firstOffset, lastOffset, deliveryCount } of choice.ranges) {
      ranges.push({ firstOffset, lastOffset, deliveryCount });
      count += sizeOf({ firstOffset, lastOffset });
    }

    if (choice.isThrottled) break;
    foundNothing = excerpt.batches.length === 0;
    fromOffset = read.nextOffset;
  }

  return { records: batches.finish(), ranges, count };
}

/** The estimate includes one more batch, because the wanted records rarely end at the end of a batch. */
function readSize({ sizeEstimate }: SharePartition, recordCount: number): number {
  if (sizeEstimate === null) return FIRST_READ_BYTES;
  return Math.max(READ_BYTES_MIN, Math.ceil(recordCount * sizeEstimate.bytesPerOffset) + sizeEstimate.largestBatchSize);
}

/** Returns null if the transaction index cannot be read. */
function abortedTransactions(
  share: SharePartition,
  fetchOffset: Offset,
  endOffset: Offset,
): readonly AbortedTransaction[] | null {
  try {
    return share.log.log.abortedTransactions(fetchOffset, endOffset);
  } catch (error) {
    if (error instanceof StorageError) return null;
    throw error;
  }
}
