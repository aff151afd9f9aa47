/** The segments of one log in offset order. There is always at least one, and the last one is active. */

import { assert } from '../../base/assert.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Long } from '../../base/long.ts';
import { type FileRead, findBatch, type ReadEnvironment, readSegment, type TimestampSearch } from '../log-reader.ts';
import type { InactiveSegment, ReadOptions } from '../log-types.ts';
import type { LogSegment } from './log-segment.ts';
import type { AbortedTransaction } from './transaction-index.ts';

export class LogSegments {
  readonly #environment: ReadEnvironment;
  #segments: LogSegment[];

  constructor(environment: ReadEnvironment, segments: readonly LogSegment[]) {
    this.#environment = environment;
    this.#segments = [...segments];
  }

  get active(): LogSegment {
    return this.#segments[this.#segments.length - 1]!;
  }

  get count(): number {
    return this.#segments.length;
  }

  get firstBaseOffset(): Offset {
    return this.#segments[0]!.baseOffset;
  }

  get sizeInBytes(): number {
    let total = 0;
    for (const segment of this.#segments) total += segment.size;
    return total;
  }

  all(): readonly LogSegment[] {
    return this.#segments;
  }

  add(segment: LogSegment): void {
    this.#segments.push(segment);
  }

  /** Removes an empty segment from the list after a newer one has been added. */
  takeEmpty(segment: LogSegment): LogSegment {
    assert(segment.size === 0 && segment !== this.active, 'the segment must be empty and inactive');
    this.#segments = this.#segments.filter((other) => other !== segment);
    return segment;
  }

  /** Removes all segments from the list. The caller must add a new one immediately. */
  takeAll(): LogSegment[] {
    return this.#segments.splice(0);
  }

  /** Removes the segments that begin at or after `offset` from the list, except the first segment. */
  takeFrom(offset: Offset): LogSegment[] {
    return this.#segments.splice(this.#floorIndex(offset - 1) + 1);
  }

  /** Removes the oldest segment from the list, unless it is the active one. */
  dropOldest(): void {
    if (this.#segments.length > 1) this.#segments.shift();
  }

  /** Replaces adjacent inactive segments with a single segment. */
  replace(replaced: readonly LogSegment[], by: LogSegment): void {
    const index = this.#segments.indexOf(replaced[0]!);
    assert(
      index >= 0 && index + replaced.length < this.#segments.length,
      'only inactive segments of this log can be replaced',
    );
    this.#segments.splice(index, replaced.length, by);
  }

  /** Returns the segment that contains `offset`, or the first segment. */
  floor(offset: Offset): LogSegment {
    return this.#segments[this.#floorIndex(offset)]!;
  }

  /** Returns all segments except the active one, oldest first. */
  inactive(): InactiveSegment[] {
    const found: InactiveSegment[] = [];
    for (let i = 0; i + 1 < this.#segments.length; i++) {
      const segment = this.#segments[i]!;
      found.push({
        baseOffset: segment.baseOffset,
        endOffset: this.#segments[i + 1]!.baseOffset,
        sizeInBytes: segment.size,
        largestTimestampMs: segment.largestTimestampMs,
      });
    }
    return found;
  }

  /** Returns the inactive segments, starting with the one that contains `offset`. */
  closedFrom(offset: Offset): readonly LogSegment[] {
    return this.#segments.slice(this.#floorIndex(offset), -1);
  }

  /** Returns the index of the last segment that begins at or before `offset`, or 0 if there is no such segment. */
  #floorIndex(offset: Offset): number {
    let low = 0;
    let high = this.#segments.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#segments[middle]!.baseOffset <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Like `readSegment`, but continues with the next segment if compaction left a gap at the end of one. */
  async read(
    fetchOffset: Offset,
    bytesMax: number,
    options: ReadOptions,
    indexIntervalBytes: number,
  ): Promise<FileRead | null> {
    // Use a copy of the list. If a segment is removed during the read, the read fails and LogReads restarts it.
    const segments = this.#segments.slice(this.#floorIndex(fetchOffset));
    for (const segment of segments) {
      const found = await readSegment(this.#environment, segment, fetchOffset, bytesMax, options, indexIntervalBytes);
      if (found !== null) return found;
    }
    return null;
  }

  /** Returns the first batch that may have a record at or after `startOffset` with at least `timestampMs`. */
  findBatch(search: TimestampSearch): Buffer | null {
    for (const segment of this.#segments) {
      if (segment.maxTimestampMs < search.timestampMs) continue;
      const found = findBatch(this.#environment.files, segment, search);
      if (found !== null) return found;
    }
    return null;
  }

  /** The largest timestamp of all records, or -1 if none has a timestamp. */
  get maxTimestampMs(): Long {
    let largest: Long = -1;
    for (const { maxTimestampMs } of this.#segments) if (maxTimestampMs > largest) largest = maxTimestampMs;
    return largest;
  }

  /**
   * Returns the aborted transactions that overlap [fetchOffset, endOffset). Clients process them in order of first
   * offset. The indexes are ordered by last offset, so the result has to be sorted.
   */
  abortedTransactions(fetchOffset: Offset, endOffset: Offset): AbortedTransaction[] {
    const found: AbortedTransaction[] = [];
    for (let index = this.#floorIndex(fetchOffset); index < this.#segments.length; index++) {
      if (this.#segments[index]!.transactionIndex.collect(fetchOffset, endOffset, found)) break;
    }
    return found.sort((left, right) => left.firstOffset - right.firstOffset);
  }

  moveTo(directory: string): void {
    for (const segment of this.#segments) segment.moveTo(directory);
  }

  closeFiles(): void {
    for (const segment of this.#segments) segment.closeFile();
  }
}
