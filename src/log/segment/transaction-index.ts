/**
 * `.txnindex` lists the aborted transactions whose marker is in the segment. An entry holds an int16 version (0) and
 * four int64 values: the producer id, the first offset, the last offset (the marker's) and the last stable offset at
 * that time. Last offsets ascend. The file exists only if there is an entry.
 */
import type { Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { readInt64, writeInt64 } from '../../wire/int64.ts';
import { type SegmentPlace, TRANSACTION_INDEX_SUFFIX } from '../log-files.ts';
import { CorruptIndexError } from '../storage-error.ts';
import { IndexFile } from './index-file.ts';

const ENTRY_SIZE = 34;

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: Offset;
  /** The offset of the transaction's abort marker. */
  readonly lastOffset: Offset;
  /** The last stable offset at the time when the marker was written. */
  readonly lastStableOffset: Offset;
}

export class TransactionIndex extends IndexFile {
  constructor(fileSystem: FileSystem, place: SegmentPlace, onDisk: boolean) {
    super(fileSystem, place, TRANSACTION_INDEX_SUFFIX, ENTRY_SIZE, onDisk);
  }

  /** This file is never preallocated, so an all-zero entry is corruption rather than padding. */
  protected override isPadding(): boolean {
    return false;
  }

  protected override check(entries: Buffer, count: number): void {
    let lastOffset = -1;
    for (let i = 0; i < count; i++) {
      const at = i * ENTRY_SIZE;
      const next = readInt64(entries, at + 18);
      if (entries.readInt16BE(at) !== 0 || next <= lastOffset || next < this.place.baseOffset) {
        throw new CorruptIndexError(`${this.path}: entry ${i} is invalid`);
      }
      lastOffset = next;
    }
  }

  append(transaction: AbortedTransaction): void {
    const at = this.extend();
    const entries = this.loaded();
    entries.writeInt16BE(0, at);
    writeInt64(entries, at + 2, transaction.producerId);
    writeInt64(entries, at + 10, transaction.firstOffset);
    writeInt64(entries, at + 18, transaction.lastOffset);
    writeInt64(entries, at + 26, transaction.lastStableOffset);
  }

  entry(index: number): AbortedTransaction {
    const entries = this.loaded();
    const at = index * ENTRY_SIZE;
    return {
      producerId: readInt64(entries, at + 2),
      firstOffset: readInt64(entries, at + 10),
      lastOffset: readInt64(entries, at + 18),
      lastStableOffset: readInt64(entries, at + 26),
    };
  }

  /** Returns no entries if the file is corrupt. */
  readableEntries(): AbortedTransaction[] {
    try {
      return Array.from({ length: this.entryCount }, (_, index) => this.entry(index));
    } catch (error) {
      if (error instanceof CorruptIndexError) return [];
      throw error;
    }
  }

  /**
   * Adds the transactions that overlap [fetchOffset, endOffset) to `found`. Returns true if later segments need not be
   * searched, which is the case once an entry's last stable offset reaches `endOffset`.
   */
  collect(fetchOffset: Offset, endOffset: Offset, found: AbortedTransaction[]): boolean {
    // Skip the transactions that ended below `fetchOffset`. They can neither overlap the range nor end the search.
    for (let i = this.#firstFrom(fetchOffset); i < this.entryCount; i++) {
      const entry = this.entry(i);
      if (entry.firstOffset < endOffset) found.push(entry);
      if (entry.lastStableOffset >= endOffset) return true;
    }
    return false;
  }

  /** Returns the index of the first entry whose marker is at or after `offset`. */
  #firstFrom(offset: Offset): number {
    const entries = this.loaded();
    let low = 0;
    let high = this.entryCount;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (readInt64(entries, middle * ENTRY_SIZE + 18) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Keeps only transactions whose marker is below `offset`. */
  truncateTo(offset: Offset): void {
    let count = this.entryCount;
    while (count > 0 && this.entry(count - 1).lastOffset >= offset) count--;
    this.truncateToCount(count);
  }
}
