/** A window that slides over the decompressed bytes of a batch. Its size does not depend on the size of the batch. */
import type { Steps } from '../../base/steps.ts';
import type { Chunks } from './codec-types.ts';
import { invalidRecord } from './record-cursor.ts';

export const WINDOW_SIZE = 512 * 1024;
export const VARINT_SIZE_MAX = 5;

export class ByteWindow {
  /** The unread bytes are `bytes[position, end)`. */
  readonly bytes: Buffer;
  position = 0;
  end: number;
  /** Whether `fill` overwrites `bytes`. */
  readonly isTransient: boolean;
  /** The memory that the decoder held when it returned its latest chunk. */
  decoderSize = 0;
  /** Null once all bytes have entered the window. */
  #chunks: Chunks | null;
  /** The part of the latest chunk that has not entered the window. */
  #pending: Buffer | null = null;
  /** The number of bytes that have left the window. */
  #dropped = 0;

  constructor(source: Buffer | Chunks) {
    const isWhole = Buffer.isBuffer(source);
    this.isTransient = !isWhole;
    this.bytes = isWhole ? source : Buffer.allocUnsafeSlow(WINDOW_SIZE);
    this.end = isWhole ? source.length : 0;
    this.#chunks = isWhole ? null : source;
  }

  get available(): number {
    return this.end - this.position;
  }

  /** The number of bytes that have been read. */
  get consumed(): number {
    return this.#dropped + this.position;
  }

  /** Whether `fill(size)` has nothing to do. */
  isFilled(size: number): boolean {
    return this.end - this.position >= size || this.#chunks === null;
  }

  /** Makes `size` bytes available, or all that remain. `size` is `WINDOW_SIZE` at most. Throws RecordError. */
  *fill(size: number): Steps<void> {
    if (this.isFilled(size)) return;
    this.bytes.copyWithin(0, this.position, this.end);
    this.#dropped += this.position;
    this.end -= this.position;
    this.position = 0;
    while (this.end < size && this.#chunks !== null) {
      if (this.#pending === null) {
        yield;
        const chunk = this.#chunks.next();
        this.decoderSize = chunk.value?.buffer.byteLength ?? 0;
        if (chunk.done === true) this.#chunks = null;
        else this.#pending = chunk.value;
      } else {
        const copied = this.#pending.copy(this.bytes, this.end);
        this.end += copied;
        this.#pending = copied < this.#pending.length ? this.#pending.subarray(copied) : null;
      }
    }
  }

  /** Reads a zigzag varint. The caller must have filled `VARINT_SIZE_MAX` bytes. Throws RecordError. */
  varint(): number {
    let value = 0;
    for (let shift = 0; shift < 7 * VARINT_SIZE_MAX; shift += 7) {
      if (this.position >= this.end) throw invalidRecord('the record is truncated');
      const byte = this.bytes[this.position++]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return (value >>> 1) ^ -(value & 1);
    }
    throw invalidRecord('a varint is longer than 5 bytes');
  }

  /** Reads `size` bytes, and passes them to `receive` in parts that are valid only during the call. Throws RecordError. */
  *read(size: number, receive?: Receiver): Steps<void> {
    for (let left = size; left > 0;) {
      yield* this.fill(1);
      const taken = Math.min(left, this.available, WINDOW_SIZE);
      if (taken === 0) throw invalidRecord('the record is truncated');
      this.position += taken;
      left -= taken;
      const steps = receive?.(this.bytes.subarray(this.position - taken, this.position));
      if (steps !== undefined) yield* steps;
      // A transient window yields whenever it is refilled.
      if (left > 0 && !this.isTransient) yield;
    }
  }

  /** Releases the decoder. */
  close(): void {
    this.#chunks?.return();
  }
}

/** It returns steps if it has more work to do before the next part. */
export type Receiver = (part: Buffer) => Steps<void> | undefined;
