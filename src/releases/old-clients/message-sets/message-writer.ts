/** Writes the records of one batch as a message set. message.ts has the format. */
import type { Long } from '../../../base/long.ts';
import type { Steps } from '../../../base/steps.ts';
import { writeInt64 } from '../../../wire/int64.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { withCapacity } from '../../../wire/records/reused-memory.ts';
import { CompressedOutput } from './compressed-output.ts';
import {
  ATTRIBUTES_POSITION,
  CRC_POSITION,
  crc32,
  crc32InSteps,
  keySizePosition,
  type Message,
  messageOverhead,
  type OldMagic,
  SIZE_FIELD_SIZE,
  STEP_SIZE,
  TIMESTAMP_POSITION,
} from './message.ts';
import { setOldChecksum } from './old-lz4.ts';

type Content = Pick<Message, 'offset' | 'timestamp' | 'key' | 'value'>;

export class MessageWriter {
  /** The offset of the last message, or -1. */
  lastOffset = -1;
  readonly #magic: OldMagic;
  readonly #type: header.CompressionType;
  readonly #attributes: number;
  readonly #output: CompressedOutput;
  /** Small messages are collected here, so that they are compressed together. */
  #pending: Buffer = Buffer.allocUnsafe(256);
  #pendingSize = 0;
  /** The written offsets are relative to this one. */
  #baseOffset = 0;
  #maxTimestamp: Long = header.NO_TIMESTAMP;

  constructor(magic: OldMagic, type: header.CompressionType, timestampType: header.TimestampType) {
    this.#magic = magic;
    this.#type = type;
    this.#attributes = magic === 1 && timestampType === 'LogAppendTime' ? header.LOG_APPEND_TIME_FLAG : 0;
    this.#output = new CompressedOutput(type, null);
  }

  /** The size so far, in which the latest messages count as uncompressed. */
  get size(): number {
    return this.#output.size + this.#pendingSize;
  }

  /** The caller must run the returned steps, if there are any. */
  append(content: Content): Steps<void> | undefined {
    const { offset, timestamp, key, value } = content;
    if (this.lastOffset === -1 && this.#magic === 1 && this.#type !== 'none') this.#baseOffset = offset;
    this.lastOffset = offset;
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
    const size = this.#sizeOf(content);
    if (size > STEP_SIZE) return this.#appendLarge({ ...content, offset: offset - this.#baseOffset });
    const start = this.#pendingSize;
    this.#pendingSize += size;
    const target = withCapacity(this.#pending, this.#pendingSize, start, 2 * STEP_SIZE);
    this.#pending = target;
    this.#writeHead(target, start, content, this.#attributes);
    header.setBaseOffset(target, start, offset - this.#baseOffset);
    writeField(target, writeField(target, start + keySizePosition(this.#magic), key), value);
    target.writeUInt32BE(crc32(target.subarray(start + header.MAGIC_POSITION, start + size)), start + CRC_POSITION);
    return this.#pendingSize >= STEP_SIZE ? this.#flush() : undefined;
  }

  /** Returns the parts of the message set, which must have at least one message. */
  *close(): Steps<Buffer[]> {
    yield* this.#flush();
    if (this.#type === 'none') return this.#output.end();
    const value = Buffer.concat(this.#output.end());
    if (this.#type === 'lz4' && this.#magic === 0) setOldChecksum(value);
    const wrapper = { offset: this.lastOffset, timestamp: this.#maxTimestamp, key: null, value };
    return yield* this.#partsOf(wrapper, this.#attributes | header.compressionId(this.#type));
  }

  *#flush(): Steps<void> {
    yield* this.#output.write(this.#pending.subarray(0, this.#pendingSize));
    this.#pendingSize = 0;
  }

  *#appendLarge(content: Content): Steps<void> {
    yield* this.#flush();
    for (const part of yield* this.#partsOf(content, this.#attributes)) yield* this.#output.write(part);
  }

  /** Encodes a message without copying its key or value. */
  *#partsOf(content: Content, attributes: number): Steps<Buffer[]> {
    const head = Buffer.allocUnsafe(keySizePosition(this.#magic));
    this.#writeHead(head, 0, content, attributes);
    header.setBaseOffset(head, 0, content.offset);
    const fields = [...fieldParts(content.key), ...fieldParts(content.value)];
    let crc = crc32(head.subarray(header.MAGIC_POSITION));
    for (const part of fields) crc = yield* crc32InSteps(part, crc);
    head.writeUInt32BE(crc, CRC_POSITION);
    return [head, ...fields];
  }

  /** Writes the fields before the key, except for the offset and the CRC. */
  #writeHead(target: Buffer, start: number, content: Content, attributes: number): void {
    header.setBatchLength(target, start, this.#sizeOf(content) - header.LOG_OVERHEAD);
    target[start + header.MAGIC_POSITION] = this.#magic;
    target[start + ATTRIBUTES_POSITION] = attributes;
    if (this.#magic === 1) writeInt64(target, start + TIMESTAMP_POSITION, content.timestamp);
  }

  #sizeOf({ key, value }: Content): number {
    return messageOverhead(this.#magic) + (key?.length ?? 0) + (value?.length ?? 0);
  }
}

/** Returns the position after the field. */
function writeField(target: Buffer, position: number, field: Buffer | null): number {
  const start = target.writeInt32BE(field?.length ?? -1, position);
  return start + (field?.copy(target, start) ?? 0);
}

function fieldParts(field: Buffer | null): Buffer[] {
  const size = Buffer.allocUnsafe(SIZE_FIELD_SIZE);
  size.writeInt32BE(field?.length ?? -1);
  return field === null ? [size] : [size, field];
}

/**
 * Returns the first `size` bytes of a message that is longer than that. Before Fetch v3, this is how a consumer learns
 * that its fetch size is too small. Kafka 3.9 returns no bytes when it converts, which leaves the consumer waiting for ever.
 */
export function partialMessage(size: number): Buffer {
  const bytes = Buffer.alloc(Math.max(size, header.LOG_OVERHEAD));
  header.setBaseOffset(bytes, 0, -1);
  header.setBatchLength(bytes, 0, Math.max(size + 1, header.RECORD_BATCH_OVERHEAD));
  return bytes.subarray(0, size);
}
