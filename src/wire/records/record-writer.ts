import type { Long } from '../../base/long.ts';
import { compress } from './compression.ts';
import * as header from './record-batch.ts';

/** The fields of a batch header that the writer cannot derive from the records. */
export interface BatchHeader {
  readonly baseOffset: number;
  /** The last offset of the batch, inclusive. */
  readonly lastOffset: number;
  readonly partitionLeaderEpoch: number;
  readonly compressionType: header.CompressionType;
  /** Null selects the codec's default. */
  readonly compressionLevel: number | null;
  readonly timestampType: header.TimestampType;
  /** The base of the timestamp deltas. If `hasDeleteHorizon` is set, it is also the delete horizon. */
  readonly baseTimestamp: Long;
  readonly maxTimestamp: Long;
  readonly producerId: Long;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly transactional: boolean;
  readonly control: boolean;
  readonly hasDeleteHorizon: boolean;
}

interface HeaderInput {
  readonly key: string;
  readonly value: Buffer | null;
}

const NO_KEYS: readonly Buffer[] = [];

/** Builds a batch. It reserves space for the batch header, and appends the records after that space. */
export class RecordWriter {
  recordCount = 0;
  #buffer: Buffer;
  #position = header.RECORD_BATCH_OVERHEAD;

  constructor(sizeHint: number) {
    this.#buffer = Buffer.allocUnsafe(header.RECORD_BATCH_OVERHEAD + sizeHint);
  }

  append(
    timestampDelta: Long,
    offsetDelta: number,
    key: Buffer | null,
    value: Buffer | null,
    headers: readonly HeaderInput[],
  ): void {
    const keys = headers.length === 0 ? NO_KEYS : headers.map((each) => Buffer.from(each.key));
    let size = 1 + varlongSize(timestampDelta) + varintSize(offsetDelta) + bytesSize(key) + bytesSize(value);
    size += varintSize(headers.length);
    for (let i = 0; i < headers.length; i++) size += bytesSize(keys[i]!) + bytesSize(headers[i]!.value);
    this.#begin(size, timestampDelta, offsetDelta);
    this.#bytes(key);
    this.#bytes(value);
    this.#varint(headers.length);
    for (let i = 0; i < headers.length; i++) {
      this.#bytes(keys[i]!);
      this.#bytes(headers[i]!.value);
    }
  }

  /**
   * Appends a record whose encoded key, value and headers are copied from `source[start, end)`. `start` is a
   * `RecordCursor.keyLengthPosition`.
   */
  appendEncoded(timestampDelta: Long, offsetDelta: number, source: Buffer, start: number, end: number): void {
    this.#begin(1 + varlongSize(timestampDelta) + varintSize(offsetDelta) + end - start, timestampDelta, offsetDelta);
    source.copy(this.#buffer, this.#position, start, end);
    this.#position += end - start;
  }

  /** Starts a record whose encoded key, value and headers have `encodedSize` bytes. `appendPart` adds those bytes. */
  beginEncoded(timestampDelta: Long, offsetDelta: number, encodedSize: number): void {
    const headSize = 1 + varlongSize(timestampDelta) + varintSize(offsetDelta);
    this.#begin(headSize + encodedSize, timestampDelta, offsetDelta, headSize);
  }

  appendPart(part: Buffer): void {
    this.#reserve(part.length);
    this.#position += part.copy(this.#buffer, this.#position);
  }

  /** The uncompressed bytes that have been appended and not dropped. */
  get pending(): Buffer {
    return this.#buffer.subarray(header.RECORD_BATCH_OVERHEAD, this.#position);
  }

  get pendingSize(): number {
    return this.#position - header.RECORD_BATCH_OVERHEAD;
  }

  /** Drops the first `size` pending bytes, which the caller has compressed itself. It must then use `closeWith`. */
  drop(size: number): void {
    this.#buffer.copyWithin(header.RECORD_BATCH_OVERHEAD, header.RECORD_BATCH_OVERHEAD + size, this.#position);
    this.#position -= size;
  }

  /** Returns the finished batch with its CRC. The writer must not be used afterwards. */
  close(fields: BatchHeader): Buffer {
    if (fields.compressionType === 'none' || this.recordCount === 0) {
      return this.#withHeader(this.#buffer.subarray(0, this.#position), fields);
    }
    return this.closeWith(fields, [compress(fields.compressionType, fields.compressionLevel, this.pending)]);
  }

  /** Like `close`, for records that the caller has compressed. */
  closeWith(fields: BatchHeader, compressed: readonly Buffer[]): Buffer {
    return this.#withHeader(
      Buffer.concat([this.#buffer.subarray(0, header.RECORD_BATCH_OVERHEAD), ...compressed]),
      fields,
    );
  }

  #withHeader(batch: Buffer, fields: BatchHeader): Buffer {
    const attributes =
      (this.recordCount > 0 ? header.compressionId(fields.compressionType) : 0) |
      (fields.timestampType === 'LogAppendTime' ? header.LOG_APPEND_TIME_FLAG : 0) |
      (fields.transactional ? header.TRANSACTIONAL_FLAG : 0) |
      (fields.control ? header.CONTROL_FLAG : 0) |
      (fields.hasDeleteHorizon ? header.DELETE_HORIZON_FLAG : 0);
    header.setBaseOffset(batch, 0, fields.baseOffset);
    header.setBatchLength(batch, 0, batch.length - header.LOG_OVERHEAD);
    header.setPartitionLeaderEpoch(batch, 0, fields.partitionLeaderEpoch);
    batch[header.MAGIC_POSITION] = header.CURRENT_MAGIC;
    header.setAttributes(batch, 0, attributes);
    header.setLastOffsetDelta(batch, 0, fields.lastOffset - fields.baseOffset);
    header.setBaseTimestamp(batch, 0, fields.baseTimestamp);
    header.setMaxTimestamp(batch, 0, fields.maxTimestamp);
    header.setProducerId(batch, 0, fields.producerId);
    header.setProducerEpoch(batch, 0, fields.producerEpoch);
    header.setBaseSequence(batch, 0, fields.baseSequence);
    header.setRecordCount(batch, 0, this.recordCount);
    header.updateCrc(batch, 0);
    return batch;
  }

  #reserve(size: number): void {
    const needed = this.#position + size;
    if (needed <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2));
    this.#buffer.copy(grown, 0, 0, this.#position);
    this.#buffer = grown;
  }

  #begin(size: number, timestampDelta: Long, offsetDelta: number, reservedSize = size): void {
    this.#reserve(varintSize(size) + reservedSize);
    this.recordCount++;
    this.#varint(size);
    // The record's attributes byte is always 0, because no record attributes are defined.
    this.#buffer[this.#position++] = 0;
    this.#varlong(timestampDelta);
    this.#varint(offsetDelta);
  }

  #bytes(bytes: Buffer | null): void {
    if (bytes === null) {
      this.#varint(-1);
      return;
    }
    this.#varint(bytes.length);
    this.#buffer.set(bytes, this.#position);
    this.#position += bytes.length;
  }

  #varint(value: number): void {
    let rest = ((value << 1) ^ (value >> 31)) >>> 0;
    while (rest >= 0x80) {
      this.#buffer[this.#position++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#buffer[this.#position++] = rest;
  }

  #varlong(value: Long): void {
    if (typeof value === 'number' && value >= -0x4000_0000 && value < 0x4000_0000) {
      this.#varint(value);
      return;
    }
    let rest = zigzag(value);
    while (rest >= 0x80n) {
      this.#buffer[this.#position++] = Number(rest & 0x7fn) | 0x80;
      rest >>= 7n;
    }
    this.#buffer[this.#position++] = Number(rest);
  }
}

function zigzag(value: Long): bigint {
  const wide = BigInt(value);
  return wide >= 0n ? wide << 1n : (-wide << 1n) - 1n;
}

function bytesSize(bytes: Buffer | null): number {
  return bytes === null ? 1 : varintSize(bytes.length) + bytes.length;
}

export function varintSize(value: number): number {
  const rest = (value << 1) ^ (value >> 31);
  // Each byte of a varint holds seven bits. The `| 1` makes the value 0 count as one byte.
  return ((38 - Math.clz32(rest | 1)) / 7) | 0;
}

function varlongSize(value: Long): number {
  if (typeof value === 'number' && value >= -0x4000_0000 && value < 0x4000_0000) return varintSize(value);
  let size = 1;
  for (let rest = zigzag(value); rest >= 0x80n; rest >>= 7n) size++;
  return size;
}
