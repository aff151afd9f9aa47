/**
 * One segment of a log: `<base offset>.log` and its indexes. This class tracks the sizes, the indexes and the largest
 * timestamp, while LogWriter writes the bytes.
 *
 * Only the last segment of a log is active and grows. `size` counts the appended bytes, and `writtenSize` those that
 * are in the file.
 */

import type { FilePosition, Offset } from '../../base/flavor.ts';
import { clampLong, type Long, subtractLongs } from '../../base/long.ts';
import type { FileSystem } from '../../io/file-system.ts';
import * as batch from '../../wire/records/record-batch.ts';
import type { LogConfig } from '../log-config.ts';
import { SEGMENT_SUFFIXES, SegmentPlace } from '../log-files.ts';
import { CorruptIndexError } from '../storage-error.ts';
import { scanBatches } from './batch-scanner.ts';
import { OffsetIndex } from './offset-index.ts';
import { LogFile, type OpenFiles } from './open-files.ts';
import type { ReadRun } from './sequential-reads.ts';
import { TimeIndex } from './time-index.ts';
import { TransactionIndex } from './transaction-index.ts';

/** The largest offset that an index entry can hold, as an int32 relative to the segment's base offset. */
export const RELATIVE_OFFSET_MAX = 0x7fff_ffff;

/** A stored time index that ends with this value may have clamped a larger timestamp to it, so it is rebuilt. */
const SATURATED_TIMESTAMP = Number.MAX_SAFE_INTEGER;

/**
 * Whether the distance from `logEndOffset` to `lastOffset` is too large for an index entry. If so, the next segment
 * must start after the offset gap.
 */
export function isAfterWideGap(logEndOffset: Offset, lastOffset: Offset): boolean {
  return lastOffset - logEndOffset > RELATIVE_OFFSET_MAX;
}

export interface LogSegmentOptions {
  readonly fileSystem: FileSystem;
  readonly files: OpenFiles;
  readonly directory: string;
  readonly baseOffset: Offset;
  /** Appended to each file name: `.cleaned` while compaction writes the segment, and empty for a live segment. */
  readonly suffix?: string;
  /** The size of the existing file, or null to create a new segment. */
  readonly existingSize: number | null;
  /** If true, a new segment's log file is not created until `makeFile` is called. No files of the segment may exist. */
  readonly isDeferred?: boolean;
  readonly nowMs: number;
  readonly rollJitterMs: number;
}

export class LogSegment {
  readonly baseOffset: Offset;
  readonly file: LogFile;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly transactionIndex: TransactionIndex;
  size: number;
  writtenSize: number;
  /**
   * The state of sequential reads, or null before the first file read. Truncation discards this object, so a read that
   * is still in flight cannot store a stale position for later reads.
   */
  readRun: ReadRun | null = null;
  /** Whether the offset and time index files must not be rewritten, because they prove a pending hole. */
  keepsIndexFiles = false;
  readonly #place: SegmentPlace;
  readonly #fileSystem: FileSystem;
  readonly #files: OpenFiles;
  #createdMs: number;
  #hasFile: boolean;
  readonly #rollJitterMs: number;
  #bytesSinceLastIndexEntry = 0;
  /** The largest timestamp in the segment, or null until it is loaded from the time index. */
  #maxTimestampMs: Long | null = null;
  /** The last offset of the batch that has the largest timestamp. */
  #offsetOfMaxTimestamp: Offset = -1;
  /** The largest timestamp of the first batch, or null until it is read. `segment.ms` is measured from this time. */
  #firstTimestampMs: Long | null = null;

  constructor(options: LogSegmentOptions) {
    const { fileSystem, directory, baseOffset } = options;
    const place = new SegmentPlace(directory, baseOffset, options.suffix);
    const onDisk = options.existingSize !== null;
    this.#fileSystem = fileSystem;
    this.#files = options.files;
    this.#place = place;
    this.baseOffset = baseOffset;
    this.file = new LogFile(place);
    this.offsetIndex = new OffsetIndex(fileSystem, place, onDisk);
    this.timeIndex = new TimeIndex(fileSystem, place, onDisk);
    this.transactionIndex = new TransactionIndex(fileSystem, place, onDisk);
    this.size = options.existingSize ?? 0;
    this.writtenSize = this.size;
    this.#createdMs = options.nowMs;
    this.#rollJitterMs = options.rollJitterMs;
    this.#hasFile = onDisk;
    if (!onDisk) {
      if (options.isDeferred !== true) {
        // Remove any files left by an earlier segment with the same base offset.
        for (const suffix of SEGMENT_SUFFIXES) fileSystem.remove(place.path(suffix));
        this.makeFile();
      }
      this.#maxTimestampMs = -1;
      this.#offsetOfMaxTimestamp = baseOffset;
    }
  }

  /** Whether the log file exists. A new log has none until its first record, so that empty logs are cheap to create. */
  get hasFile(): boolean {
    return this.#hasFile;
  }

  makeFile(): void {
    this.#fileSystem.writeFile(this.file.path, '');
    this.#hasFile = true;
  }

  get maxTimestampMs(): Long {
    this.#maxTimestampMs ??= this.#loadMaxTimestamp();
    return this.#maxTimestampMs;
  }

  #loadMaxTimestamp(): Long {
    // Try to read only the last entry of the time index. A timestamp search visits every segment, and loading a whole
    // index takes milliseconds.
    const last = this.timeIndex.peekLast();
    if (last !== null && last.timestampMs !== SATURATED_TIMESTAMP) {
      this.#offsetOfMaxTimestamp = last.offset;
      return last.timestampMs;
    }
    this.checkedIndexes();
    if (this.timeIndex.lastTimestampMs() === SATURATED_TIMESTAMP) this.rebuildIndexes(DEFAULT_INDEX_INTERVAL_BYTES);
    const timestampMs = this.timeIndex.lastTimestampMs();
    this.#offsetOfMaxTimestamp = this.timeIndex.lastOffset();
    // Unload the indexes, so that checking the age of an idle log does not keep them in memory.
    this.unloadIndexes();
    return timestampMs;
  }

  get offsetOfMaxTimestamp(): Offset {
    return this.maxTimestampMs < 0 ? this.baseOffset : this.#offsetOfMaxTimestamp;
  }

  /**
   * The largest timestamp of the first batch, or Infinity if there is none. Retention and compaction use it to
   * determine the segment's age.
   */
  get firstTimestampMs(): number {
    this.#loadFirstTimestamp();
    return this.#firstTimestampMs !== null && this.#firstTimestampMs >= 0
      ? clampLong(this.#firstTimestampMs)
      : Number.POSITIVE_INFINITY;
  }

  /** The largest record timestamp, or the file's modification time if no record has a timestamp. */
  get largestTimestampMs(): number {
    return this.maxTimestampMs >= 0 ? clampLong(this.maxTimestampMs) : this.modifiedMs;
  }

  get modifiedMs(): number {
    return this.#hasFile ? this.#fileSystem.stat(this.file.path).modifiedMs : this.#createdMs;
  }

  /** Whether the log must roll before an append with this size, largest timestamp and last offset. */
  shouldRoll(
    config: LogConfig,
    sizeInBytes: number,
    maxTimestampMs: Long,
    lastOffset: Offset,
    nowMs: number,
    addedAgeMs: number,
  ): boolean {
    if (lastOffset - this.baseOffset > RELATIVE_OFFSET_MAX) return true;
    if (this.size === 0) return false;
    return (
      this.size > config.segmentBytes - sizeInBytes ||
      this.isTimeToRoll(config, maxTimestampMs, nowMs, addedAgeMs) ||
      this.offsetIndex.isFull(config.segmentIndexBytes) ||
      this.timeIndex.isFull(config.segmentIndexBytes)
    );
  }

  /** Whether `segment.ms` has passed for an append with this largest timestamp. */
  isTimeToRoll(config: LogConfig, maxTimestampMs: Long, nowMs: number, addedAgeMs: number): boolean {
    return this.#timeWaitedMs(nowMs, maxTimestampMs) + addedAgeMs > this.#segmentMs(config) - this.#rollJitterMs;
  }

  /**
   * Returns the age at which the segment must be rolled. A compacted log also rolls after `max.compaction.lag.ms`,
   * because the active segment is never compacted.
   */
  #segmentMs(config: LogConfig): number {
    return config.cleanupPolicy.compact && config.maxCompactionLagMs > 0
      ? Math.min(config.maxCompactionLagMs, config.segmentMs)
      : config.segmentMs;
  }

  #timeWaitedMs(nowMs: number, timestampMs: Long): number {
    this.#loadFirstTimestamp();
    const first = this.#firstTimestampMs ?? -1;
    return first >= 0 ? clampLong(subtractLongs(timestampMs, first)) : nowMs - this.#createdMs;
  }

  #loadFirstTimestamp(): void {
    if (this.#firstTimestampMs !== null || this.writtenSize < batch.RECORD_BATCH_OVERHEAD) return;
    this.#firstTimestampMs = batch.maxTimestamp(this.#readFirstHeader(), 0);
  }

  /** Returns the base offset of the first batch. The file must not be empty. */
  firstOffset(): Offset {
    return batch.baseOffset(this.#readFirstHeader(), 0);
  }

  #readFirstHeader(): Buffer {
    const header = Buffer.alloc(batch.RECORD_BATCH_OVERHEAD);
    const handle = this.#files.acquire(this.file);
    try {
      handle.readSync(header, 0, header.length, 0);
    } finally {
      this.#files.release(this.file);
    }
    return header;
  }

  /** Loads the indexes before an append, so that the append cannot fail on I/O after it has started changing state. */
  loadIndexes(): void {
    // Load the largest timestamp before the indexes, because loading the timestamp may unload the indexes.
    void this.maxTimestampMs;
    void this.offsetIndex.entryCount;
    void this.timeIndex.entryCount;
    void this.transactionIndex.entryCount;
  }

  /** Updates the size, indexes and timestamps for the next batch in the file. */
  enter(buffer: Buffer, position: number, indexIntervalBytes: number): void {
    const sizeInBytes = batch.sizeInBytes(buffer, position);
    const timestampMs = batch.maxTimestamp(buffer, position);
    const lastOffset = batch.lastOffset(buffer, position);
    if (this.size === 0) this.#firstTimestampMs = timestampMs;
    if (timestampMs > this.maxTimestampMs) {
      this.#maxTimestampMs = timestampMs;
      this.#offsetOfMaxTimestamp = lastOffset;
    }
    if (this.#bytesSinceLastIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(lastOffset, this.size);
      this.timeIndex.maybeAppend(this.#maxTimestampMs!, this.#offsetOfMaxTimestamp);
      this.#bytesSinceLastIndexEntry = 0;
    }
    this.#bytesSinceLastIndexEntry += sizeInBytes;
    this.size += sizeInBytes;
  }

  /** Adds the final time index entry once the segment stops accepting appends. Returns false if none was needed. */
  becomeInactive(): boolean {
    return this.timeIndex.maybeAppend(this.maxTimestampMs, this.offsetOfMaxTimestamp);
  }

  /**
   * Writes the index files, and yields the path of each that needs a sync, so that a later failure cannot hide it. The
   * caller must sync the folder too.
   */
  *persistIndexes(): Generator<string, void, undefined> {
    if (!this.keepsIndexFiles && this.offsetIndex.persist(true)) yield this.offsetIndex.path;
    if (!this.keepsIndexFiles && this.timeIndex.persist(true)) yield this.timeIndex.path;
    if (this.transactionIndex.persist(false)) yield this.transactionIndex.path;
  }

  /** Whether `persistIndexes` has anything to write. */
  get hasUnwrittenIndexes(): boolean {
    return this.offsetIndex.isUnwritten || this.timeIndex.isUnwritten || this.transactionIndex.isUnwritten;
  }

  unloadIndexes(): void {
    this.offsetIndex.unload();
    this.timeIndex.unload();
    this.transactionIndex.unload();
  }

  /** Loads the offset and time indexes, checks them against the log file, and rebuilds them if they are invalid. */
  checkedIndexes(): void {
    try {
      const position = this.offsetIndex.lastPosition();
      if (position >= this.size && this.size > 0 && position > 0) {
        throw new CorruptIndexError(
          `${this.offsetIndex.path}: position ${position} is beyond the segment size ${this.size}`,
        );
      }
      void this.timeIndex.entryCount;
    } catch (error) {
      if (!(error instanceof CorruptIndexError)) throw error;
      this.rebuildIndexes(DEFAULT_INDEX_INTERVAL_BYTES);
    }
  }

  /**
   * Rebuilds the offset and time indexes from the batches. It skips the transaction index, which needs producer state.
   */
  rebuildIndexes(indexIntervalBytes: number): void {
    const end = this.size;
    this.startOver();
    const handle = this.#files.acquire(this.file);
    try {
      scanBatches(handle, 0, end, (buffer, position) => {
        this.enter(buffer, position, indexIntervalBytes);
        return true;
      });
    } finally {
      this.#files.release(this.file);
    }
    this.size = end;
    this.becomeInactive();
  }

  /** Resets the size, the timestamps and the offset and time indexes, so that every batch can be added again. */
  startOver(): void {
    this.offsetIndex.reset();
    this.timeIndex.reset();
    this.size = 0;
    this.#bytesSinceLastIndexEntry = 0;
    this.#maxTimestampMs = -1;
    this.#offsetOfMaxTimestamp = this.baseOffset;
    this.#firstTimestampMs = null;
  }

  /** Returns the file position from which to scan for `offset`. It is the start of a batch at or before that offset. */
  positionBefore(offset: Offset): FilePosition {
    // A reader that continues from the previous segment starts at position 0, so no index is loaded for it.
    if (offset <= this.baseOffset) return 0;
    if (offset === this.readRun?.nextOffset) return this.readRun.endPosition;
    this.checkedIndexes();
    return this.offsetIndex.lookup(offset);
  }

  /** Returns the start of a batch at or before `position`. */
  batchStartBefore(position: FilePosition): FilePosition {
    this.checkedIndexes();
    return this.offsetIndex.lookupPosition(position);
  }

  /** Returns null if the first batch is missing, incomplete or fails its CRC check. */
  lastOffsetOfFirstBatch(): Offset | null {
    let lastOffset: Offset | null = null;
    const handle = this.#files.acquire(this.file);
    try {
      scanBatches(handle, 0, this.writtenSize, (buffer, position) => {
        if (batch.computeCrc(buffer, position) === batch.crc(buffer, position)) {
          lastOffset = batch.lastOffset(buffer, position);
        }
        return false;
      });
    } finally {
      this.#files.release(this.file);
    }
    return lastOffset;
  }

  /**
   * Returns the offset after the last batch in the file. Returns the base offset if the file is empty, and null if the
   * file is torn.
   */
  readNextOffset(): Offset | null {
    this.checkedIndexes();
    if (this.writtenSize === 0) return this.offsetIndex.entryCount === 0 ? this.baseOffset : null;
    let nextOffset = this.baseOffset;
    const handle = this.#files.acquire(this.file);
    try {
      const end = scanBatches(handle, this.offsetIndex.lastPosition(), this.writtenSize, (buffer, position) => {
        nextOffset = batch.nextOffset(buffer, position);
        return true;
      });
      return end === this.writtenSize ? nextOffset : null;
    } finally {
      this.#files.release(this.file);
    }
  }

  /**
   * Removes the batch that contains `offset` and all later ones, and returns the next offset. All appended bytes must
   * have been written.
   */
  truncateTo(offset: Offset, nowMs: number): Offset {
    // Reading `maxTimestampMs` rebuilds the time index if it ends with SATURATED_TIMESTAMP. That must happen before the
    // code below reads the last entry of the index.
    void this.maxTimestampMs;
    this.checkedIndexes();

    let nextOffset = this.baseOffset;
    let newSize = this.writtenSize;
    let maxTimestampMs: Long = -1;
    let offsetOfMaxTimestamp = this.baseOffset;
    const handle = this.#files.acquire(this.file);
    try {
      newSize = scanBatches(handle, this.offsetIndex.lookup(offset - 1), this.writtenSize, (buffer, position) => {
        if (batch.lastOffset(buffer, position) >= offset) return false;
        nextOffset = batch.nextOffset(buffer, position);
        return true;
      });

      this.offsetIndex.truncateTo(offset);
      this.timeIndex.truncateTo(offset);
      // The entries of a hole lie between `nextOffset` and `offset`, and those offsets will be written again.
      this.transactionIndex.truncateTo(nextOffset);
      handle.truncate(newSize);

      maxTimestampMs = this.timeIndex.lastTimestampMs();
      offsetOfMaxTimestamp = this.timeIndex.lastOffset();
      // Only the batches from the last offset index entry on need a scan. Both indexes grow together, so the last time
      // index entry already accounts for the earlier batches.
      scanBatches(handle, this.offsetIndex.lastPosition(), newSize, (buffer, position) => {
        const timestampMs = batch.maxTimestamp(buffer, position);
        if (timestampMs > maxTimestampMs) {
          maxTimestampMs = timestampMs;
          offsetOfMaxTimestamp = batch.lastOffset(buffer, position);
        }
        return true;
      });
    } finally {
      this.#files.release(this.file);
    }

    this.size = newSize;
    this.writtenSize = newSize;
    this.readRun = null;
    this.keepsIndexFiles = false;
    this.#maxTimestampMs = maxTimestampMs;
    this.#offsetOfMaxTimestamp = offsetOfMaxTimestamp;
    this.#bytesSinceLastIndexEntry = 0;
    if (newSize === 0) {
      this.#firstTimestampMs = null;
      this.#createdMs = nowMs;
    }
    return nextOffset;
  }

  /** Removes the bytes after `size` from the file. */
  truncateFile(): void {
    const handle = this.#files.acquire(this.file);
    try {
      handle.truncate(this.size);
    } finally {
      this.#files.release(this.file);
    }
    this.writtenSize = this.size;
  }

  /** Updates the paths after the log's folder was renamed. */
  moveTo(directory: string): void {
    this.#place.directory = directory;
  }

  closeFile(): void {
    this.#files.close(this.file);
  }

  /**
   * The segment's files, in the order in which a deletion renames them. The log file is first, so that a crash leaves
   * only orphaned indexes, which the next start removes. In the opposite order, a crash could leave a log file without
   * its transaction index, which would expose aborted records.
   */
  get paths(): string[] {
    return [this.file.path, this.offsetIndex.path, this.timeIndex.path, this.transactionIndex.path];
  }

  /** Called after the files were renamed for deletion. Reads in flight continue. */
  markDeleted(): void {
    this.closeFile();
    this.file.removed = true;
  }

  /** Removes the segment's four files immediately. */
  remove(): void {
    this.#files.remove(this.file);
    this.#fileSystem.remove(this.offsetIndex.path);
    this.#fileSystem.remove(this.timeIndex.path);
    this.#fileSystem.remove(this.transactionIndex.path);
  }
}

/** The `index.interval.bytes` for rebuilding an index that turns out to be corrupt. Any value gives a valid index. */
const DEFAULT_INDEX_INTERVAL_BYTES = 4096;
