/**
 * `.index` is a sparse map from offset to file position. An entry holds a batch's last offset, as an int32 relative to
 * the segment's base offset, and the batch's position as an int32. Both values ascend.
 */
import type { FilePosition, Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { INDEX_SUFFIX, type SegmentPlace } from '../log-files.ts';
import { CorruptIndexError } from '../storage-error.ts';
import { IndexFile } from './index-file.ts';

const ENTRY_SIZE = 8;
const OFFSET_FIELD = 0;
const POSITION_FIELD = 4;

export class OffsetIndex extends IndexFile {
  constructor(fileSystem: FileSystem, place: SegmentPlace, onDisk: boolean) {
    super(fileSystem, place, INDEX_SUFFIX, ENTRY_SIZE, onDisk);
  }

  protected override check(entries: Buffer, count: number): void {
    let offset = -1;
    let position = -1;
    for (let i = 0; i < count; i++) {
      const nextOffset = entries.readInt32BE(i * ENTRY_SIZE);
      const nextPosition = entries.readInt32BE(i * ENTRY_SIZE + 4);
      // The first entry may have the relative offset 0, because a compacted segment can start with such an entry.
      if (nextOffset <= offset || nextPosition <= position) {
        throw new CorruptIndexError(`${this.path}: entry ${i} is out of order`);
      }
      offset = nextOffset;
      position = nextPosition;
    }
  }

  isFull(sizeMax: number): boolean {
    return this.entryCount >= Math.floor(sizeMax / ENTRY_SIZE);
  }

  append(offset: Offset, position: FilePosition): void {
    const at = this.extend();
    const entries = this.loaded();
    entries.writeInt32BE(offset - this.place.baseOffset, at);
    entries.writeInt32BE(position, at + 4);
  }

  entry(index: number): { offset: Offset; position: FilePosition } {
    const entries = this.loaded();
    return {
      offset: this.place.baseOffset + entries.readInt32BE(index * ENTRY_SIZE),
      position: entries.readInt32BE(index * ENTRY_SIZE + 4),
    };
  }

  /** Returns the position of the last entry at or below `offset`, or 0 if there is none. A scan starts from there. */
  lookup(offset: Offset): FilePosition {
    return this.#positionOf(this.#floor(OFFSET_FIELD, offset - this.place.baseOffset));
  }

  /** Returns the position of the last entry at or below `position`, or 0 if there is none. */
  lookupPosition(position: FilePosition): FilePosition {
    return this.#positionOf(this.#floor(POSITION_FIELD, position));
  }

  #positionOf(index: number): FilePosition {
    return index < 0 ? 0 : this.loaded().readInt32BE(index * ENTRY_SIZE + POSITION_FIELD);
  }

  /** Returns the last entry without loading the index, or null if that is not possible. */
  peekLast(): { offset: Offset; position: FilePosition } | null {
    const entry = this.readLastEntry();
    if (entry === null || entry.readInt32BE(4) <= 0) return null;
    return { offset: this.place.baseOffset + entry.readInt32BE(0), position: entry.readInt32BE(4) };
  }

  /** Position of the last entry, 0 when there is none. */
  lastPosition(): FilePosition {
    return this.#positionOf(this.entryCount - 1);
  }

  /** Index of the last entry whose `field` is not above `value`; -1 when there is none. */
  #floor(field: typeof OFFSET_FIELD | typeof POSITION_FIELD, value: number): number {
    const entries = this.loaded();
    let low = -1;
    let high = this.entryCount - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (entries.readInt32BE(middle * ENTRY_SIZE + field) <= value) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Removes the entries at or above `offset`. */
  truncateTo(offset: Offset): void {
    this.truncateToCount(this.#floor(OFFSET_FIELD, offset - 1 - this.place.baseOffset) + 1);
  }
}
