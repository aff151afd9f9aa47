/** Reads segment files for timestamp searches and for fetches that miss the tail cache. A fetch costs one read. */

import type { Offset } from '../base/flavor.ts';
import type { Long } from '../base/long.ts';
import type { Steps } from '../base/steps.ts';
import * as batch from '../wire/records/record-batch.ts';
import type { RecordStream } from '../wire/records/record-stream.ts';
import { recordTimestamp } from '../wire/records/records.ts';
import type { LogEnvironment } from './log-environment.ts';
import type { ReadOptions } from './log-types.ts';
import { scanBatches } from './segment/batch-scanner.ts';
import type { LogSegment } from './segment/log-segment.ts';
import type { OpenFiles } from './segment/open-files.ts';
import { ReadRun } from './segment/sequential-reads.ts';
import { CorruptFileError } from './storage-error.ts';

export type ReadEnvironment = Pick<LogEnvironment, 'files' | 'clock'>;

export interface FileRead {
  records: Buffer;
  /** The offset after the last batch of `records`. */
  nextOffset: Offset;
}

const EMPTY = Buffer.alloc(0);

/**
 * Reads whole batches from `segment`, starting with the one that contains `fetchOffset`, or with the next one if that
 * offset is in a gap. Returns null if there is no such batch. Throws on file system errors and invalid data.
 */
export async function readSegment(
  { files, clock }: ReadEnvironment,
  segment: LogSegment,
  fetchOffset: Offset,
  bytesMax: number,
  { minOneBatch, endOffset, buffers }: ReadOptions,
  indexIntervalBytes: number,
): Promise<FileRead | null> {
  const limit = segment.writtenSize;
  segment.readRun ??= new ReadRun();
  const { readRun } = segment;
  let at = segment.positionBefore(fetchOffset);

  // A fetch that has nearly reached its size limit still tries each remaining partition. If the batch is unlikely to
  // fit, only its header is read at first. Otherwise the discarded reads could be many times the size of the response.
  let isProbe = !minOneBatch && readRun.batchBytes > bytesMax;
  // The offset index is sparse, so read extra bytes to cover the distance from the index entry to the requested batch.
  let readSize = (isProbe ? 0 : bytesMax) + (fetchOffset === readRun.nextOffset ? 0 : indexIntervalBytes);
  if (readSize < READ_SIZE_MIN) readSize = READ_SIZE_MIN;

  let found = false;
  for (;;) {
    const length = Math.min(readSize, limit - at);
    if (length < batch.RECORD_BATCH_OVERHEAD) {
      ensureCleanEnd(files, segment, at);
      return null;
    }

    const buffer = buffers?.take(length) ?? Buffer.allocUnsafeSlow(length);
    const handle = files.acquire(segment.file);
    let count: number;
    files.pending.begin();
    try {
      count = await readRun.read(handle, buffer, at, clock);
    } finally {
      files.pending.end();
      files.release(segment.file);
    }

    // Skip the batches that end before the fetch offset.
    let start = 0;
    let size = 0;
    for (; start + batch.RECORD_BATCH_OVERHEAD <= count; start += size) {
      size = batch.sizeInBytes(buffer, start);
      if (!isBatch(buffer, start)) throw noBatch(segment, at + start);
      found = batch.lastOffset(buffer, start) >= fetchOffset;
      if (found) break;
    }
    if (!found) {
      buffers?.give(buffer);
      if (count < length || start === 0) return null;
      at += start;
      continue;
    }

    readRun.batchBytes = size;
    if (isProbe || start + size > count) {
      // The chunk is too short. Read again only if the size limit allows returning the requested batch.
      buffers?.give(buffer);
      isProbe = false;
      if (count < length || (size > bytesMax && !minOneBatch)) return { records: EMPTY, nextOffset: fetchOffset };
      at += start;
      readSize = Math.max(size, Math.min(bytesMax, limit - at));
      if (at + size > limit) return null;
      continue;
    }

    const read = wholeBatchesWithinLimits(buffer, start, count, fetchOffset, bytesMax, minOneBatch, endOffset);
    if (read.records.length > 0) {
      readRun.nextOffset = read.nextOffset;
      readRun.endPosition = at + start + read.records.length;
    } else buffers?.give(buffer);
    return read;
  }
}

/**
 * Whether a valid batch header starts at `position`. Corrupt data and old message formats are never served. A read
 * returns the valid batches before such data, and a read that starts at such data fails.
 */
export function isBatch(buffer: Buffer, position: number): boolean {
  return (
    batch.sizeInBytes(buffer, position) >= batch.RECORD_BATCH_OVERHEAD &&
    batch.magic(buffer, position) === batch.CURRENT_MAGIC
  );
}

/**
 * Checks the bytes at which a scan found no complete batch. As in Kafka, a batch that is merely cut off ends the segment,
 * but an invalid header is an error. Throws CorruptFileError.
 */
function ensureCleanEnd(files: OpenFiles, segment: LogSegment, position: number): void {
  if (segment.writtenSize - position <= batch.MAGIC_POSITION) return;
  const head = Buffer.alloc(batch.MAGIC_POSITION + 1);
  const handle = files.acquire(segment.file);
  try {
    const count = handle.readSync(head, 0, head.length, position);
    if (count === head.length && !isBatch(head, 0)) throw noBatch(segment, position);
  } finally {
    files.release(segment.file);
  }
}

export function noBatch(segment: LogSegment, position: number): CorruptFileError {
  return new CorruptFileError(`no record batch at ${position} of ${segment.file.path}`);
}

/** The minimum size of a file read. Without it, a small fetch would need a separate read for each batch header. */
const READ_SIZE_MIN = 4096;

function wholeBatchesWithinLimits(
  buffer: Buffer,
  start: number,
  count: number,
  fetchOffset: Offset,
  bytesMax: number,
  minOneBatch: boolean,
  endOffset: Offset,
): FileRead {
  let end = start;
  let nextOffset = fetchOffset;
  while (end + batch.RECORD_BATCH_OVERHEAD <= count) {
    const size = batch.sizeInBytes(buffer, end);
    if (!isBatch(buffer, end) || end + size > count) break;
    const next = batch.nextOffset(buffer, end);
    const fits = end + size - start <= bytesMax || (minOneBatch && end === start);
    if (next > endOffset || !fits) break;
    end += size;
    nextOffset = next;
  }
  return { records: end === start ? EMPTY : buffer.subarray(start, end), nextOffset };
}

export interface FoundRecord {
  readonly offset: Offset;
  readonly timestampMs: Long;
  readonly leaderEpoch: number;
}

export interface TimestampSearch {
  readonly timestampMs: Long;
  readonly startOffset: Offset;
}

/** Returns the first batch of `segment` whose header allows that it has the record that `search` describes. */
export function findBatch(files: OpenFiles, segment: LogSegment, search: TimestampSearch): Buffer | null {
  const { timestampMs, startOffset } = search;
  segment.checkedIndexes();
  const from = segment.offsetIndex.lookup(Math.max(segment.timeIndex.lookup(timestampMs), startOffset));
  let found: Buffer | null = null;
  const handle = files.acquire(segment.file);
  try {
    const end = scanBatches(handle, from, segment.writtenSize, (buffer, position) => {
      if (batch.maxTimestamp(buffer, position) < timestampMs || batch.lastOffset(buffer, position) < startOffset) {
        return true;
      }
      if (batch.recordCount(buffer, position) === 0) return true;
      found = buffer.subarray(position, position + batch.sizeInBytes(buffer, position));
      return false;
    });
    if (found === null) ensureCleanEnd(files, segment, end);
  } finally {
    files.release(segment.file);
  }
  return found;
}

/**
 * Returns the first record of a batch at or after `startOffset` whose timestamp is at least `timestampMs`. `records` is
 * the stream of that batch. Throws RecordError.
 */
export function* findInBatch(
  stored: Buffer,
  records: RecordStream,
  search: TimestampSearch,
): Steps<FoundRecord | null> {
  const baseOffset = batch.baseOffset(stored, 0);
  try {
    for (let i = 0; i < records.count; i++) {
      const record = records.next() ?? (yield* records.nextInSteps());
      const offset = baseOffset + record.offsetDelta;
      const timestampMs = recordTimestamp(stored, record.timestampDelta);
      if (timestampMs >= search.timestampMs && offset >= search.startOffset) {
        return { offset, timestampMs, leaderEpoch: batch.partitionLeaderEpoch(stored, 0) };
      }
    }
    return null;
  } finally {
    records.close();
  }
}
