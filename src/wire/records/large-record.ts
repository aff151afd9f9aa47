/** A record that is read in parts, so that it need not fit into memory. record-cursor.ts has the format. */
import type { Long } from '../../base/long.ts';
import type { Steps } from '../../base/steps.ts';
import { type ByteWindow, type Receiver, VARINT_SIZE_MAX } from './byte-window.ts';
import { invalidRecord, RecordCursor } from './record-cursor.ts';
import { RecordError } from './record-error.ts';

/** The most bytes before a record's key length: the length, the attributes and both deltas. */
export const HEAD_SIZE_MAX = 21;
/** The limits of `load`. Each header becomes several objects. */
const LOADED_SIZE_MAX = 128 * 1024 * 1024;
export const LOADED_HEADERS_MAX = 200_000;
const HEADERS_PER_STEP = 16_384;

/** At most one of `inspect`, `copyBody` and `load` may be called. All of them throw RecordError. */
export class LargeRecord {
  readonly timestampDelta: Long;
  readonly offsetDelta: number;
  /** The size of the encoded key, value and headers. */
  readonly encodedSize: number;
  /** `inspect` sets these two. Each is negative for null. */
  keySize = -1;
  valueSize = -1;
  readonly #window: ByteWindow;
  readonly #head: Buffer;
  /** The value of `window.consumed` at the end of the record. */
  readonly #end: number;

  /** The window must be at the start of the record, and be filled with `HEAD_SIZE_MAX` bytes. */
  constructor(window: ByteWindow) {
    const cursor = new RecordCursor(window.bytes, window.position, window.end);
    cursor.nextHead();
    this.timestampDelta = cursor.timestampDelta;
    this.offsetDelta = cursor.offsetDelta;
    this.encodedSize = cursor.end - cursor.keyLengthPosition;
    this.#head = Buffer.from(window.bytes.subarray(cursor.start, cursor.keyLengthPosition));
    window.position = cursor.keyLengthPosition;
    this.#window = window;
    this.#end = window.consumed + this.encodedSize;
  }

  /** Checks the structure as RecordCursor does, and passes the key to `receiveKey`. */
  *inspect(receiveKey?: Receiver): Steps<void> {
    const window = this.#window;
    yield* window.fill(VARINT_SIZE_MAX);
    this.keySize = this.#length();
    yield* window.read(this.keySize, receiveKey);
    yield* window.fill(VARINT_SIZE_MAX);
    this.valueSize = this.#length();
    yield* window.read(this.valueSize);
    yield* window.fill(VARINT_SIZE_MAX);
    const count = window.varint();
    if (count < 0 || count > this.#left) throw invalidRecord(`the header count ${count} is out of range`);
    // The even fields are keys, and the odd ones are values.
    for (let field = 0; field < 2 * count; field++) {
      if (!window.isFilled(VARINT_SIZE_MAX)) yield* window.fill(VARINT_SIZE_MAX);
      const size = this.#length();
      if (size < 0 && field % 2 === 0) throw invalidRecord('a header has a null key');
      if (size > window.available) yield* window.read(size);
      else if (size > 0) window.position += size;
      if ((field + 1) % HEADERS_PER_STEP === 0) yield;
    }
    if (this.#left !== 0) throw invalidRecord(`${this.#left} trailing bytes after the headers`);
  }

  /** Passes the encoded key, value and headers to `receive`, without checking them. */
  copyBody(receive: Receiver): Steps<void> {
    return this.#window.read(this.encodedSize, receive);
  }

  /** Reads the record into a buffer of its own, and returns a cursor that is on the record. */
  *load(): Steps<RecordCursor> {
    if (this.encodedSize > LOADED_SIZE_MAX) {
      const limit = `${LOADED_SIZE_MAX / 2 ** 20} MiB`;
      throw new RecordError('too-large', `A record has ${this.encodedSize} bytes, but at most ${limit} can be read`);
    }
    const bytes = Buffer.allocUnsafeSlow(this.#head.length + this.encodedSize);
    let size = this.#head.copy(bytes);
    yield* this.copyBody((part) => {
      size += part.copy(bytes, size);
      return undefined;
    });
    const cursor = new RecordCursor(bytes, 0, size, LOADED_HEADERS_MAX);
    cursor.next();
    return cursor;
  }

  /** Moves the window to the end of the record. */
  skip(): Steps<void> {
    return this.#window.read(this.#left);
  }

  get #left(): number {
    return this.#end - this.#window.consumed;
  }

  #length(): number {
    const size = this.#window.varint();
    if (Math.max(size, 0) > this.#left) throw invalidRecord('a field is longer than its record');
    return size;
  }
}
