/**
 * Compacts one log, like Kafka's Cleaner, in a synchronous generator. A worker thread runs it on a real disk; ephemeral
 * brokers and tests run it inline. It reads inactive segments and writes new ones next to them:
 *
 *     1. It reads the dirty part into a map from key to last offset, and stops early if the map fills up.
 *     2. It groups the segments that the map covers, so that each group fits into one segment. It copies the records to
 *        keep into `<base offset>.log.cleaned`, and syncs that file and its indexes. A record is kept if it is the
 *        latest for its key, or if its offset is beyond the range that the map covers.
 *     3. The log swaps in each finished group (segment-swap.ts). This file never modifies a live segment.
 *
 * Offsets do not change. The generator yields after each group, after each chunk of I/O and inside large batches, so
 * that the caller can abort or throttle it.
 */

import type { Offset } from '../../base/flavor.ts';
import type { Long } from '../../base/long.ts';
import type { Pause, Steps } from '../../base/steps.ts';
import type { FileSystem } from '../../io/file-system.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { type Pace, RecordStream } from '../../wire/records/record-stream.ts';
import { COMPACTION_RESERVE_FRACTION, DiskSpaceGuard } from '../directory/reserved-space.ts';
import { CLEANED_SUFFIX, LOG_SUFFIX, segmentFileName } from '../log-files.ts';
import { scanBatches } from '../segment/batch-scanner.ts';
import { LogSegment, RELATIVE_OFFSET_MAX } from '../segment/log-segment.ts';
import { OpenFiles } from '../segment/open-files.ts';
import type { AbortedTransaction } from '../segment/transaction-index.ts';
import { CorruptFileError } from '../storage-error.ts';
import { type BatchRule, compactBatch, type RecordRule } from './batch-compaction.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import { KeyOffsetMap, slotsIn } from './key-offset-map.ts';
import { type KeyedRecord, keyedRecord } from './keyed-record.ts';

export interface CompactionSegment {
  readonly baseOffset: Offset;
  readonly sizeInBytes: number;
  readonly offsetIndexSize: number;
  readonly timeIndexSize: number;
}

/** Locates the last batch or marker of an active producer. Compaction keeps it to preserve the producer's state. */
export interface ProducerLastBatch {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The last offset of the producer's last data batch, or -1 if no data batch of this epoch is known. */
  readonly lastDataOffset: Offset;
}

/** A job contains only plain data, because it is sent to a worker thread. */
export interface CompactionJob {
  readonly directory: string;
  /** All segments that begin below `firstUncleanableOffset`, in order. None of them is active. */
  readonly segments: readonly CompactionSegment[];
  readonly firstDirtyOffset: Offset;
  /** The exclusive end of the range that may be compacted. It is always a segment's base offset. */
  readonly firstUncleanableOffset: Offset;
  /** All aborted transactions that overlap the segments. */
  readonly abortedTransactions: readonly AbortedTransaction[];
  readonly producers: readonly ProducerLastBatch[];
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  readonly deleteRetentionMs: Long;
  readonly maxDecompressedMessageBytes: number;
  readonly nowMs: number;
  /** `log.cleaner.dedupe.buffer.size` */
  readonly dedupeBufferSize: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly dedupeBufferLoadFactor: number;
  /** The approximate number of bytes to read between two yields. */
  readonly ioStepSize: number;
  /** The secret key of the hash function in the offset map. It consists of 16 random bytes. */
  readonly hashKey: Uint8Array;
}

export interface CleanedGroup {
  readonly baseOffset: Offset;
  readonly sizeInBytes: number;
  readonly replacedBaseOffsets: readonly Offset[];
}

export type CompactionStep =
  { readonly kind: 'io'; readonly bytes: number } | { readonly kind: 'cleaned'; readonly group: CleanedGroup };

export interface CompactionResult {
  /** The first dirty offset for the next compaction. */
  readonly endOffset: Offset;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  readonly keyCount: number;
}

export type Compaction = Generator<CompactionStep, CompactionResult, void>;

/** Throws file system errors, and RecordError or CorruptFileError if a segment contains invalid batches. */
export function* compact(fileSystem: FileSystem, job: CompactionJob): Compaction {
  const run = new CompactionRun(fileSystem, job).run();
  try {
    for (;;) {
      const step = run.next();
      if (step.done === true) return step.value;
      yield step.value ?? { kind: 'io', bytes: 0 };
    }
  } finally {
    // This closes the files of an aborted run. The return value is discarded, so the cast is safe.
    run.return(undefined as never);
  }
}

/** A step without a value is a pause between records. */
type Work<Result> = Generator<CompactionStep | Pause, Result, void>;

class CompactionRun {
  readonly #fileSystem: FileSystem;
  readonly #job: CompactionJob;
  readonly #files: OpenFiles;
  readonly #diskSpace: DiskSpaceGuard;
  readonly #map: KeyOffsetMap;
  /** The last offset (inclusive) whose key has been put into the map. */
  #latestOffset: Offset = -1;
  readonly #producers: ReadonlyMap<number, ProducerLastBatch>;
  readonly #pace: Pace = { work: 0 };
  #bytesRead = 0;
  #bytesWritten = 0;

  constructor(fileSystem: FileSystem, job: CompactionJob) {
    this.#fileSystem = fileSystem;
    this.#job = job;
    this.#files = new OpenFiles(fileSystem, 4);
    this.#diskSpace = new DiskSpaceGuard(() => fileSystem.volumeSize(job.directory), COMPACTION_RESERVE_FRACTION);
    // Size the map for at most one key per dirty offset, because most logs need only a small part of the buffer.
    const keysMax = job.firstUncleanableOffset - job.firstDirtyOffset;
    const slotsNeeded = Math.ceil(keysMax / job.dedupeBufferLoadFactor) + 2;
    this.#map = new KeyOffsetMap(Math.max(4, Math.min(slotsIn(job.dedupeBufferSize), slotsNeeded)), job.hashKey);
    this.#producers = new Map(job.producers.map((producer) => [producer.producerId, producer]));
  }

  *run(): Work<CompactionResult> {
    yield* this.#readKeys();
    const endOffset = this.#latestOffset + 1;
    const segments = this.#job.segments.filter(({ baseOffset }) => baseOffset < endOffset);
    let target: LogSegment | null = null;
    const transactions = new CleanedTransactions(this.#job.abortedTransactions, (aborted) =>
      target?.transactionIndex.append(aborted),
    );
    for (const group of groupSegments(segments, this.#job)) {
      target = new LogSegment({
        fileSystem: this.#fileSystem,
        files: this.#files,
        directory: this.#job.directory,
        baseOffset: group[0]!.baseOffset,
        suffix: CLEANED_SUFFIX,
        existingSize: null,
        nowMs: this.#job.nowMs,
        rollJitterMs: 0,
      });
      try {
        for (const segment of group) yield* this.#cleanInto(target, segment, transactions);
        this.#finish(target);
      } finally {
        target.closeFile();
      }
      const replacedBaseOffsets = group.map(({ baseOffset }) => baseOffset);
      yield {
        kind: 'cleaned',
        group: { baseOffset: target.baseOffset, sizeInBytes: target.size, replacedBaseOffsets },
      };
    }
    return {
      endOffset,
      bytesRead: this.#bytesRead,
      bytesWritten: this.#bytesWritten,
      keyCount: this.#map.size,
    };
  }

  *#readKeys(): Work<void> {
    const { segments, firstDirtyOffset, firstUncleanableOffset, abortedTransactions } = this.#job;
    const transactions = new CleanedTransactions(
      abortedTransactions.filter(({ lastOffset }) => lastOffset >= firstDirtyOffset),
      () => {},
    );
    for (let index = 0; index < segments.length; index++) {
      const endOffset = segments[index + 1]?.baseOffset ?? firstUncleanableOffset;
      if (endOffset <= firstDirtyOffset) continue;
      if (yield* this.#readKeysOf(segments[index]!, transactions)) return;
      // The map covers the whole segment, including any offset gap after the segment's last record.
      this.#latestOffset = Math.max(this.#latestOffset, endOffset - 1);
    }
  }

  /** Adds the keys of a segment to the map. Returns true if the map is full. */
  *#readKeysOf(segment: CompactionSegment, transactions: CleanedTransactions): Work<boolean> {
    const sizeMax = Math.max(
      1,
      Math.min(Math.floor(this.#map.slotCount * this.#job.dedupeBufferLoadFactor), this.#map.slotCount - 1),
    );
    for (const { batches, size } of this.#scan(segment)) {
      for (const stored of batches) {
        if (batch.lastOffset(stored, 0) < this.#job.firstDirtyOffset) continue;
        const discarded = transactions.mayDiscard(stored, 0);
        const isControl = batch.isControl(batch.attributes(stored, 0));
        if (!isControl && !discarded && !(yield* this.#putKeys(stored, sizeMax))) {
          yield { kind: 'io', bytes: size };
          return true;
        }
        this.#latestOffset = Math.max(this.#latestOffset, batch.lastOffset(stored, 0));
      }
      yield { kind: 'io', bytes: size };
    }
    return false;
  }

  /** Adds the keys of a batch to the map. Returns false if the map fills up before the end of the batch. */
  *#putKeys(stored: Buffer, sizeMax: number): Steps<boolean> {
    const baseOffset = batch.baseOffset(stored, 0);
    const records = new RecordStream(stored, {
      recordSizeMax: this.#job.maxDecompressedMessageBytes,
      pace: this.#pace,
    });
    try {
      for (let i = 0; i < records.count; i++) {
        const record: KeyedRecord = records.next() ?? (yield* keyedRecord(records, this.#job.hashKey));
        const offset = baseOffset + record.offsetDelta;
        if (record.keySize < 0 || offset < this.#job.firstDirtyOffset) continue;
        if (this.#map.size >= sizeMax) return false;
        this.#map.put(record.keyBytes ?? records.bytes, record.keyPosition, record.keySize, offset);
        this.#latestOffset = offset;
      }
      return true;
    } finally {
      records.close();
    }
  }

  *#cleanInto(target: LogSegment, segment: CompactionSegment, transactions: CleanedTransactions): Work<void> {
    const { indexIntervalBytes, nowMs, deleteRetentionMs, maxDecompressedMessageBytes, hashKey } = this.#job;
    const rule: RecordRule = {
      nowMs,
      deleteRetentionMs,
      maxDecompressedMessageBytes,
      hashKey,
      pace: this.#pace,
      isLatest: (records, cursor, offset) => {
        if (offset > this.#latestOffset) return 'unmapped';
        if (cursor.keySize < 0) return 'superseded';
        return offset >= this.#map.get(records, cursor.keyPosition, cursor.keySize) ? 'latest' : 'superseded';
      },
    };
    for (const { batches, size } of this.#scan(segment)) {
      let output: Buffer[] = [];
      let outputSize = 0;
      for (const stored of batches) {
        const bytes = yield* compactBatch(stored, this.#batchRule(stored, 0, transactions), rule);
        if (bytes.length === 0) continue;
        target.enter(bytes, 0, indexIntervalBytes);
        output.push(bytes);
        outputSize += bytes.length;
        // Rewritten batches can be larger than the chunk that they came from.
        if (outputSize <= 2 * size) continue;
        this.#write(target, output, outputSize);
        yield { kind: 'io', bytes: outputSize };
        output = [];
        outputSize = 0;
      }
      this.#write(target, output, outputSize);
      yield { kind: 'io', bytes: size + outputSize };
    }
  }

  #batchRule(buffer: Buffer, position: number, transactions: CleanedTransactions): BatchRule {
    const mayDiscard = transactions.mayDiscard(buffer, position);
    const isControl = batch.isControl(batch.attributes(buffer, position));
    const deleteHorizonMs = batch.deleteHorizonMs(buffer, position);
    const horizonPassed = deleteHorizonMs !== null && deleteHorizonMs <= this.#job.nowMs;
    return {
      discardRecords: mayDiscard && (!isControl || horizonPassed),
      keepEmpty:
        this.#isProducerLastBatch(buffer, position, isControl) ||
        // Keep the last batch of the compacted range even if it is empty. It preserves the log end offset in case all
        // later segments are lost.
        batch.nextOffset(buffer, position) === this.#job.firstUncleanableOffset,
      isMarkerObsolete: mayDiscard && isControl,
    };
  }

  #isProducerLastBatch(buffer: Buffer, position: number, isControl: boolean): boolean {
    const producer = this.#producers.get(batch.producerId(buffer, position));
    if (producer === undefined) return false;
    if (producer.lastDataOffset >= 0) return batch.lastOffset(buffer, position) === producer.lastDataOffset;
    return isControl && batch.producerEpoch(buffer, position) === producer.producerEpoch;
  }

  #write(target: LogSegment, output: readonly Buffer[], size: number): void {
    if (size === 0) return;
    this.#diskSpace.take(size);
    const handle = this.#files.acquire(target.file);
    try {
      handle.writevSync(output, target.writtenSize);
    } finally {
      this.#files.release(target.file);
    }
    target.writtenSize += size;
    this.#bytesWritten += size;
  }

  /** Syncs the new segment and its indexes, which must be durable before they replace the old segments. */
  #finish(target: LogSegment): void {
    target.becomeInactive();
    const handle = this.#files.acquire(target.file);
    handle.syncSync();
    this.#files.release(target.file);
    for (const path of target.persistIndexes()) this.#files.sync(path);
  }

  /** Reads a segment in chunks, and yields the batches and the size of each. */
  *#scan(segment: CompactionSegment): Generator<{ readonly batches: Buffer[]; readonly size: number }, void, void> {
    const path = `${this.#job.directory}/${segmentFileName(segment.baseOffset, LOG_SUFFIX)}`;
    using handle = this.#fileSystem.open(path, 'read');
    let stepSize = this.#job.ioStepSize;
    for (let from = 0; from < segment.sizeInBytes;) {
      const to = Math.min(from + stepSize, segment.sizeInBytes);
      const batches: Buffer[] = [];
      const end = scanBatches(handle, from, to, (buffer, position) => {
        batches.push(buffer.subarray(position, position + batch.sizeInBytes(buffer, position)));
        return true;
      });
      if (end === from) {
        // Either the next batch is larger than the chunk, or there is no valid batch here.
        if (to === segment.sizeInBytes) throw new CorruptFileError(`${path}: no record batch at position ${from}`);
        stepSize *= 2;
        continue;
      }
      this.#bytesRead += end - from;
      yield { batches, size: end - from };
      from = end;
      stepSize = this.#job.ioStepSize;
    }
  }
}

/** Groups adjacent segments whose total size, index sizes and offset range fit into one segment. */
export function groupSegments(
  segments: readonly CompactionSegment[],
  limits: Pick<CompactionJob, 'segmentBytes' | 'segmentIndexBytes' | 'firstUncleanableOffset'>,
): CompactionSegment[][] {
  const groups: CompactionSegment[][] = [];
  let group: CompactionSegment[] = [];
  let [size, offsetIndexSize, timeIndexSize] = [0, 0, 0];
  segments.forEach((segment, index) => {
    const lastOffset = (segments[index + 1]?.baseOffset ?? limits.firstUncleanableOffset) - 1;
    const fits =
      group.length > 0 &&
      size + segment.sizeInBytes <= limits.segmentBytes &&
      offsetIndexSize + segment.offsetIndexSize <= limits.segmentIndexBytes &&
      timeIndexSize + segment.timeIndexSize <= limits.segmentIndexBytes &&
      (segment.sizeInBytes === 0 || lastOffset - group[0]!.baseOffset <= RELATIVE_OFFSET_MAX);
    if (!fits) {
      group = [];
      groups.push(group);
      size = offsetIndexSize = timeIndexSize = 0;
    }
    group.push(segment);
    size += segment.sizeInBytes;
    offsetIndexSize += segment.offsetIndexSize;
    timeIndexSize += segment.timeIndexSize;
  });
  return groups;
}
