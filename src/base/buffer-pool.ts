/**
 * A pool of large buffers. V8 counts buffers towards its own memory use, and runs a full garbage collection after every
 * few dozen megabytes of buffer allocations. To avoid those collections, data that only passes through the broker is
 * stored in reused buffers.
 *
 *   take -> filled -> returned by its last user (`give`) -> take
 *
 * Forgetting to return a buffer is safe, because the buffer is then garbage-collected. Returning a buffer that is still
 * being read is unsafe, because its next user overwrites it.
 */

/** The size of the smallest buffer that is pooled. Smaller buffers are not worth pooling. */
export const POOLED_SIZE_MIN = 65_536;
const SIZE_STEP = 131_072;

/** The owner of a buffer, which lends views of that buffer to other code. */
export interface Lender {
  /** The number of views that have not been returned. The buffer must not be overwritten while this is above 0. */
  lentParts: number;
}

export class BufferPool {
  readonly #bytesMax: number;
  /** The free buffers, keyed by size. Every size is a multiple of SIZE_STEP. */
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

  /**
   * Marks `part` as on loan until the borrower passes it to `give`. `part` is a view that was created for one borrower.
   */
  lend(part: Buffer, lender: Lender): void {
    lender.lentParts++;
    this.#parts.set(part, lender);
  }

  /** Returns a part of `buffer`. The caller must pass that part to `give` instead of `buffer`. */
  narrow(buffer: Buffer, start: number, end: number): Buffer {
    const part = buffer.subarray(start, end);
    const lender = this.#parts.get(buffer);
    if (lender !== undefined) {
      this.#parts.delete(buffer);
      this.#parts.set(part, lender);
    }
    return part;
  }

  /**
   * Returns a buffer to the pool, or ends a loan. `buffer` is one of the following:
   * - the same object that was passed to `lend`;
   * - a buffer from `take`, or a view of such a buffer. No code may read its memory afterwards.
   *
   * Other buffers and repeated calls are ignored.
   */
  give(buffer: Buffer): void {
    const lender = this.#parts.get(buffer);
    if (lender !== undefined) {
      this.#parts.delete(buffer);
      lender.lentParts--;
      return;
    }
    const memory = buffer.buffer;
    if (!this.#lent.delete(memory) || memory.byteLength > this.#bytesMax) return;
    this.#freeBytes += memory.byteLength;
    const free = this.#free.get(memory.byteLength);
    if (free === undefined) this.#free.set(memory.byteLength, [memory]);
    else free.push(memory);
    if (this.#freeBytes <= this.#bytesMax) return;
    // Other sizes go first. Otherwise, sizes that are no longer in use would keep the pool full for ever.
    for (const size of this.#free.keys()) if (size !== memory.byteLength) this.#dropExcess(size);
    this.#dropExcess(memory.byteLength);
  }

  #dropExcess(size: number): void {
    while (this.#freeBytes > this.#bytesMax && this.#free.get(size)?.pop() !== undefined) this.#freeBytes -= size;
  }
}
