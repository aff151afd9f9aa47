/**
 * Counts the bytes that the high watermark has passed. A waiting fetch compares this count with its `min.bytes`.
 *
 * The class tracks the size of each batch between the high watermark and the log end. If a slow follower lets too many
 * batches accumulate, adjacent batches share one entry. Their bytes are then counted slightly late, when the high
 * watermark passes the last of them. Bytes go uncounted only if the log is truncated.
 */
import type { Offset } from '../base/flavor.ts';

const remembered = 1024;

export class AdvancedBytes {
  #endOffsets: Offset[] = [];
  #sizes: number[] = [];
  #first = 0;

  appended(endOffset: Offset, sizeInBytes: number): void {
    const last = this.#endOffsets.length - 1;
    if (last - this.#first + 1 >= remembered) {
      this.#endOffsets[last] = endOffset;
      this.#sizes[last]! += sizeInBytes;
      return;
    }
    this.#endOffsets.push(endOffset);
    this.#sizes.push(sizeInBytes);
  }

  /** Forgets the truncated batches. The batches that replace them are counted when they are appended. */
  truncateTo(logEndOffset: Offset): void {
    while (this.#endOffsets.length > this.#first && this.#endOffsets.at(-1)! > logEndOffset) {
      this.#endOffsets.pop();
      this.#sizes.pop();
    }
  }

  /** Returns the total size of the batches that end at or before `offset`. Each batch is counted only once. */
  advanceTo(offset: Offset): number {
    let bytes = 0;
    while (this.#first < this.#endOffsets.length && this.#endOffsets[this.#first]! <= offset) {
      bytes += this.#sizes[this.#first]!;
      this.#first++;
    }
    if (this.#first === this.#endOffsets.length) {
      this.#endOffsets.length = 0;
      this.#sizes.length = 0;
      this.#first = 0;
    } else if (this.#first > remembered) {
      this.#endOffsets = this.#endOffsets.slice(this.#first);
      this.#sizes = this.#sizes.slice(this.#first);
      this.#first = 0;
    }
    return bytes;
  }
}
