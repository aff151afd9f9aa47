/**
 * `.timeindex` is a sparse map from timestamp to offset. An entry holds an int64 timestamp and an int32 offset relative
 * to the segment's base offset, and means that no record up to that offset has a later timestamp. Timestamps ascend
 * strictly. The last entry of an inactive segment holds the segment's largest timestamp.
 */

import type { Offset } from '../../base/flavor.ts';
import type { Long } from '../../base/long.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { readLong, writeInt64 } from '../../wire/int64.ts';
import { type SegmentPlace, TIME_INDEX_SUFFIX } from '../log-files.ts';
import { CorruptIndexError } from '../storage-error.ts';
import { IndexFile } from './index-file.ts';

const ENTRY_SIZE = 12;

export class TimeIndex extends IndexFile {
  constructor(fileSystem: FileSystem, place: SegmentPlace, onDisk: boolean) {
    super(fileSystem, place, TIME_INDEX_SUFFIX, ENTRY_SIZE, onDisk);
  }

  /** An all-zero entry (timestamp 0 at the base offset) is valid only if it is the only entry in the file. */
  protected override isPadding(entries: Buffer, index: number): boolean {
    return entries.length > ENTRY_SIZE && super.isPadding(entries, index);
  }

  protected override check(entries: Buffer, count: number): void {
    let timestampMs: Long = Number.NEGATIVE_INFINITY;
    let offset = -1;
    for (let i = 0; i < count; i++) {
      const nextTimestampMs = readLong(entries, i * ENTRY_SIZE);
      const nextOffset = entries.readInt32BE(i * ENTRY_SIZE + 8);
      if (nextTimestampMs <= timestampMs || nextOffset < offset || nextOffset < 0) {
        throw new CorruptIndexError(`${this.path}: entry ${i} is out of order`);
      }
      timestampMs = nextTimestampMs;
      offset = nextOffset;
    }
  }

  /**
   * Whether the index is full. Space for one entry is reserved, because a final entry is added when the segment becomes
   * inactive.
   */
  isFull(sizeMax: number): boolean {
    return this.entryCount >= Math.floor(sizeMax / ENTRY_SIZE) - 1;
  }

  /**
   * Appends an entry only if `timestampMs` is above the last entry's timestamp, or above -1 if the index is empty.
   * Returns whether it did.
   */
  maybeAppend(timestampMs: Long, offset: Offset): boolean {
    if (timestampMs <= this.lastTimestampMs()) return false;
    const at = this.extend();
    const entries = this.loaded();
    writeInt64(entries, at, timestampMs);
    entries.writeInt32BE(offset - this.place.baseOffset, at + 8);
    return true;
  }

  /** Returns the last entry without loading the index, or null if that is not possible. */
  peekLast(): { timestampMs: Long; offset: Offset } | null {
    const entry = this.readLastEntry();
    if (entry === null) return null;
    const timestampMs = readLong(entry, 0);
    const relativeOffset = entry.readInt32BE(8);
    return timestampMs < 0 || relativeOffset < 0
      ? null
      : { timestampMs, offset: this.place.baseOffset + relativeOffset };
  }

  /** Returns the timestamp of the last entry, or -1 if the index is empty. */
  lastTimestampMs(): Long {
    const count = this.entryCount;
    return count === 0 ? -1 : readLong(this.loaded(), (count - 1) * ENTRY_SIZE);
  }

  /** Returns the offset of the last entry, or the segment's base offset if the index is empty. */
  lastOffset(): Offset {
    const count = this.entryCount;
    return count === 0 ? this.place.baseOffset : this.entry(count - 1).offset;
  }

  entry(index: number): { timestampMs: Long; offset: Offset } {
    const entries = this.loaded();
    return {
      timestampMs: readLong(entries, index * ENTRY_SIZE),
      offset: this.place.baseOffset + entries.readInt32BE(index * ENTRY_SIZE + 8),
    };
  }

  /**
   * Returns the offset from which to scan for `timestampMs`. This is the offset of the last entry with a smaller
   * timestamp, or the base offset if there is no such entry.
   */
  lookup(timestampMs: Long): Offset {
    const entries = this.loaded();
    let low = -1;
    let high = this.entryCount - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      // The comparison is strict. An entry with an equal timestamp points to the end of a batch, and the wanted record
      // may come before that offset.
      if (readLong(entries, middle * ENTRY_SIZE) < timestampMs) low = middle;
      else high = middle - 1;
    }
    return low < 0 ? this.place.baseOffset : this.entry(low).offset;
  }

  /** Removes the entries at or above `offset`. */
  truncateTo(offset: Offset): void {
    let count = this.entryCount;
    while (count > 0 && this.entry(count - 1).offset >= offset) count--;
    this.truncateToCount(count);
  }
}
