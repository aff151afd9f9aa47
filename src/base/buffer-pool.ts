/**
 * A pool of large buffers. V8 counts buffer memory as its own and runs a full garbage collection for every few dozen
 * megabytes allocated, so data that only passes through the broker goes into reused buffers.
 *
 *   take -> filled -> returned by its last user (`give`) -> take
 *
 * Forgetting to return a buffer is safe, because the buffer is then garbage-collected. Returning a buffer that is still
 * being read is unsafe, because its next user overwrites it.
 */

/** Smaller buffers are not worth pooling. */
export const POOLED_SIZE_MIN = 65_536;
const SIZE_STEP = 131_072;

/** The owner of a buffer from which views are lent out. */
export interface Lender {
  /** The number of views that have not been returned. The buffer must not be overwritten while this is above 0. */
  lentParts: number;
}

export class BufferPool {
  readonly #bytesMax: number;
  /** Free buffers by size, which is a multiple of SIZE_STEP. */
  readonly #free = new Map<number, ArrayBufferLike[]>();
  #freeBytes = 0;
  readonly #lent = new WeakSet<ArrayBufferLike>();
  readonly #parts = new WeakMap<Buffer, Lender>();

  /** The pool keeps at most `bytesMax` bytes of free buffers. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The total size of the free buffers. */
  get freeBytes(): number {
    return this.#freeBytes;
  }

  /** Returns an uninitialized buffer of `size` bytes. */
  take(size: number): Buffer {
    if (size < POOLED_SIZE_MIN) return Buffer.allocUnsafeSlow(size);
    const rounded = Math.ceil(size / SIZE_STEP) * SIZE_STEP;
    const kept = this.#free.get(rounded)?.pop();
    if (kept !== undefined) this.#freeBytes -= rounded;
    const memory = kept ?? Buffer.allocUnsafeSlow(rounded).buffer;
    this.#lent.add(memory);
    return Buffer.from(memory, 0, size);
  }

  /** Records that `part`, a view created for one borrower, is on loan until the borrower passes it to `give`. */
  lend(part: Buffer, lender: Lender): void {
    lender.lentParts++;
    this.#parts.set(part, lender);
  }

  /**
   * Returns a buffer to the pool. `buffer` is either the same object that was passed to `lend`, or a buffer from `take`
   * (or a view of one) whose memory is not read any more. Other buffers and repeated calls are ignored.
   */
  give(buffer: Buffer): void {
    const lender = this.#parts.get(buffer);
    if (lender !== undefined) {
      this.#parts.delete(buffer);
      lender.lentParts--;
      return;
    }
    const memory = buffer.buffer;
    if (!this.#lent.delete(memory) || this.#freeBytes + memory.byteLength > this.#bytesMax) return;
    this.#freeBytes += memory.byteLength;
    const free = this.#free.get(memory.byteLength);
    if (free === undefined) this.#free.set(memory.byteLength, [memory]);
    else free.push(memory);
  }
}
