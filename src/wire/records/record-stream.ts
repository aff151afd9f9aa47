/**
 * Reads the records of a batch of any size in bounded memory, and yields regularly. An ordinary batch is decompressed in
 * one call, and any other in chunks. A small record is returned as a RecordCursor, and a large one as a LargeRecord:
 *
 *     try {
 *       for (let i = 0; i < records.count; i++) {
 *         const record = records.next() ?? (yield* records.nextInSteps());
 *       }
 *       yield* records.ensureNoneRemaining();
 *     } finally {
 *       records.close();
 *     }
 */
import type { Pause, Steps } from '../../base/steps.ts';
import { ByteWindow, VARINT_SIZE_MAX, WINDOW_SIZE } from './byte-window.ts';
import { decompressedChunks } from './compression.ts';
import { HEAD_SIZE_MAX, LargeRecord } from './large-record.ts';
import { ordinaryRecordBytes } from './ordinary-batch.ts';
import * as header from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';
import { isCompressed, oversizedRecord } from './record-size-limit.ts';
import {
  checkedCompressionType,
  checkedRecordCount,
  ensureMagic,
  type Record,
  recordAt,
  storedRecordBytes,
  trailingBytes,
} from './records.ts';
import { owned } from './reused-memory.ts';

/** A record above this size is a LargeRecord. */
export const SMALL_RECORD_SIZE_MAX = WINDOW_SIZE / 2;
/** The work between two yields is counted in bytes, plus this much for each record. */
const RECORD_WORK = 128;
const STEP_WORK = 1024 * 1024;
const OBJECT_SIZE = 128;

/** The work since the last yield. Streams that run one after another share it, so that many small batches yield too. */
export interface Pace {
  work: number;
}

export interface StreamOptions {
  /** `max.decompressed.message.bytes` */
  readonly recordSizeMax?: number;
  /** See `DecompressionRules`. */
  readonly isStrict?: boolean;
  readonly pace?: Pace;
  /** The result of `ordinaryRecordBytes`, if the caller has it already. */
  readonly decompressed?: Buffer | null | undefined;
}

export type StreamedRecord = RecordCursor | LargeRecord;

/** Every method throws RecordError. A record is valid until the stream advances. */
export class RecordStream {
  readonly count: number;
  /** Whether the batch is decompressed in chunks. Reading it may then take long and need a large decoder. */
  readonly isLarge: boolean;
  readonly #window: ByteWindow;
  readonly #recordSizeMax: number;
  readonly #pace: Pace;
  #cursor: RecordCursor;
  #large: LargeRecord | null = null;

  /** Reads the batch at the start of the buffer. It does not check the CRC. */
  constructor(batch: Buffer, options: StreamOptions = {}) {
    const { recordSizeMax, isStrict = false, pace = { work: 0 } } = options;
    ensureMagic(batch, 0);
    this.count = checkedRecordCount(batch, 0);
    // A batch that compaction has emptied is not decompressed, whatever its codec.
    let whole = this.count === 0 ? batch.subarray(0, 0) : options.decompressed;
    if (whole === undefined) whole = ordinaryRecordBytes(batch, isStrict);
    this.isLarge = whole === null;
    this.#window = new ByteWindow(
      whole === null
        ? decompressedChunks(checkedCompressionType(batch), storedRecordBytes(batch), isStrict)
        : owned(whole),
    );
    this.#cursor = this.#newCursor();
    this.#recordSizeMax = (isCompressed(batch, 0) ? recordSizeMax : undefined) ?? Number.POSITIVE_INFINITY;
    this.#pace = pace;
  }

  /** The buffer that the positions of a returned cursor refer to. */
  get bytes(): Buffer {
    return this.#window.bytes;
  }

  /** The memory that the decoder of a large batch holds. */
  get decoderSize(): number {
    return this.#window.decoderSize;
  }

  /** Returns the next record, or null if the caller must use `nextInSteps`. It saves a generator for most records. */
  next(): RecordCursor | null {
    const window = this.#window;
    if (this.#large !== null || this.#pace.work >= STEP_WORK || !window.isFilled(HEAD_SIZE_MAX)) return null;
    const size = this.#nextSize();
    return size <= SMALL_RECORD_SIZE_MAX && window.isFilled(VARINT_SIZE_MAX + size) ? this.#take(size) : null;
  }

  *nextInSteps(): Steps<StreamedRecord> {
    const window = this.#window;
    yield* this.#leaveRecord();
    if (this.#pace.work >= STEP_WORK) {
      this.#pace.work = 0;
      yield;
    }
    yield* window.fill(HEAD_SIZE_MAX);
    const size = this.#nextSize();
    if (size > SMALL_RECORD_SIZE_MAX) {
      this.#pace.work += size;
      this.#large = new LargeRecord(window);
      return this.#large;
    }
    yield* window.fill(VARINT_SIZE_MAX + size);
    this.#cursor = this.#newCursor();
    return this.#take(size);
  }

  /** Call it after the last record. It also makes the decoder check the end of the compressed data. */
  *ensureNoneRemaining(): Steps<void> {
    yield* this.#leaveRecord();
    yield* this.#window.fill(1);
    if (this.#window.available > 0) throw trailingBytes();
  }

  /** Returns a cursor on the current record whose key, value and headers stay valid when the stream advances. */
  detached(cursor: RecordCursor): RecordCursor {
    if (!this.#window.isTransient) return cursor;
    const copy = Buffer.from(this.bytes.subarray(cursor.start, cursor.end));
    const detached = new RecordCursor(copy, 0, copy.length);
    detached.next();
    return detached;
  }

  close(): void {
    this.#window.close();
  }

  *#leaveRecord(): Steps<void> {
    if (this.#large !== null) yield* this.#large.skip();
    this.#large = null;
  }

  #newCursor(): RecordCursor {
    return new RecordCursor(this.#window.bytes, this.#window.position, this.#window.end);
  }

  /** Returns the size of the next record without its length prefix, and does not advance. */
  #nextSize(): number {
    const window = this.#window;
    const { position } = window;
    const size = window.varint();
    window.position = position;
    if (size > this.#recordSizeMax) throw oversizedRecord(this.#recordSizeMax);
    return size;
  }

  #take(size: number): RecordCursor {
    this.#cursor.next();
    this.#window.position = this.#cursor.end;
    this.#pace.work += size + RECORD_WORK;
    return this.#cursor;
  }
}

export type LoadedRecords<Item = Record> = Generator<Item | Pause, void, void>;
type RecordRange = { readonly startOffset: number; readonly endOffset?: number };

/** Estimates the memory that the objects of a loaded record take. */
export const objectsSize = (headerCount: number): number => OBJECT_SIZE * (1 + headerCount);

/** Estimates the memory that a loaded record takes, including its objects. */
export function loadedSize({ key, value, headers }: Record): number {
  let size = objectsSize(headers.length) + (key?.length ?? 0) + (value?.length ?? 0);
  for (const item of headers) size += item.key.length + (item.value?.length ?? 0);
  return size;
}

/**
 * Yields the records of a batch from `startOffset` on, and undefined wherever the caller should check its time budget.
 * The records stay valid. Throws RecordError, also for a record that is too large to load.
 */
export function recordsOf(batch: Buffer, range: RecordRange, records = new RecordStream(batch)): LoadedRecords {
  return convertedRecords(batch, range, records, (cursor) => recordAt(batch, cursor));
}

/** Like `recordsOf`, for a caller that builds its own object from each record. */
export function* convertedRecords<Item>(
  batch: Buffer,
  { startOffset, endOffset = Number.POSITIVE_INFINITY }: RecordRange,
  records: RecordStream,
  convert: (cursor: RecordCursor, offset: number) => Item,
): LoadedRecords<Item> {
  const baseOffset = header.baseOffset(batch, 0);
  try {
    for (let i = 0; i < records.count; i++) {
      const record = records.next() ?? (yield* records.nextInSteps());
      const offset = baseOffset + record.offsetDelta;
      if (offset < startOffset || offset >= endOffset) continue;
      yield convert(record instanceof LargeRecord ? yield* record.load() : records.detached(record), offset);
    }
    yield* records.ensureNoneRemaining();
  } finally {
    records.close();
  }
}
