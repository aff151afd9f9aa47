/** Reads a produced message set with the checks of Kafka 3.9, and holds one decompressed message at a time. */
import { CHEAP_ITEMS_PER_STEP, type Pause, type Steps } from '../../../base/steps.ts';
import { ByteWindow, WINDOW_SIZE } from '../../../wire/records/byte-window.ts';
import { decompressedChunks } from '../../../wire/records/compression.ts';
import { ordinaryContent } from '../../../wire/records/ordinary-batch.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { invalidRecord } from '../../../wire/records/record-cursor.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { oversizedRecord } from '../../../wire/records/record-size-limit.ts';
import { batches } from '../../../wire/records/records.ts';
import { owned } from '../../../wire/records/reused-memory.ts';
import {
  ATTRIBUTES_POSITION,
  ensureValidCrc,
  type Message,
  messageOverhead,
  type OldMagic,
  parseMessage,
} from './message.ts';
import { withStandardChecksum } from './old-lz4.ts';

/** An inner message is held whole, so it is limited to 64 MiB, or to `max.message.bytes` if that is higher. */
export const INNER_MESSAGE_SIZE_MAX = 67_108_864;

export interface MessageLimits {
  readonly maxMessageBytes: number;
  readonly maxDecompressedMessageBytes: number;
}

/** Yields undefined wherever the caller should check its time budget. A message is valid until the next one is read. */
type Messages = Generator<Message | Pause, void, void>;

export interface MessageSet {
  readonly compressionType: header.CompressionType;
  /** The uncompressed messages, or the inner messages of the wrapper. Reading them throws RecordError. */
  readonly messages: Messages;
}

/** Checks the outer messages without decompressing anything. Returns null if none is complete. Throws RecordError. */
export function* openMessageSet(bytes: Buffer, limits: MessageLimits): Steps<MessageSet | null> {
  let count = 0;
  let wrapper: Buffer | null = null;
  for (const message of outerMessages(bytes)) {
    if (message.length > limits.maxMessageBytes) {
      throw new RecordError('too-large', `A message of ${message.length} bytes exceeds max.message.bytes`);
    }
    if (header.magic(message, 0) === header.CURRENT_MAGIC) throw invalidRecord('a message set contains a v2 batch');
    yield* ensureValidCrc(message);
    if ((message[ATTRIBUTES_POSITION]! & header.COMPRESSION_MASK) !== 0) wrapper = message;
    if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  if (count === 0) return null;
  const magic = header.magic(bytes, 0) === 0 ? 0 : 1;
  if (wrapper === null) return { compressionType: 'none', messages: plainMessages(bytes, magic) };
  if (count > 1) throw invalidRecord('a compressed message must be the only message of its set');
  const parsed = parseMessage(wrapper, magic);
  const compressionType = header.compressionType(parsed.compressionId);
  if (compressionType === null) {
    throw new RecordError(
      'unknown-compression',
      `Compression codec ${parsed.compressionId} does not exist. Use gzip, snappy, lz4 or none.`,
    );
  }
  if (compressionType === 'zstd') throw invalidRecord('zstd needs message format v2. Use gzip, snappy or lz4.');
  return { compressionType, messages: innerMessages(parsed, compressionType, limits) };
}

function* outerMessages(bytes: Buffer): Generator<Buffer> {
  for (const { position, sizeInBytes } of batches(bytes)) yield bytes.subarray(position, position + sizeInBytes);
}

function* plainMessages(bytes: Buffer, magic: OldMagic): Messages {
  for (const message of outerMessages(bytes)) yield parseMessage(message, magic);
}

function* innerMessages(wrapper: Message, type: header.CompressionType, limits: MessageLimits): Messages {
  const { magic, value, isLogAppendTime } = wrapper;
  if (value === null) throw invalidRecord('a compressed message has a null value');
  const compressed = type === 'lz4' && magic === 0 ? withStandardChecksum(value) : value;
  const content = ordinaryContent(type, compressed, true);
  const window = new ByteWindow(content === null ? decompressedChunks(type, compressed, true) : owned(content));
  let lastOffset: number | null = null;
  try {
    for (;;) {
      const bytes = yield* nextInnerMessage(window, limits);
      if (bytes === null) break;
      yield* ensureValidCrc(bytes);
      const message = parseMessage(bytes, magic);
      if (message.compressionId !== 0) throw invalidRecord('a compressed message contains another one');
      lastOffset = message.offset;
      // Only the wrapper's timestamp type counts (KIP-32).
      yield { ...message, isLogAppendTime, timestamp: isLogAppendTime ? wrapper.timestamp : message.timestamp };
    }
  } finally {
    window.close();
  }
  if (lastOffset === null) throw invalidRecord('a compressed message contains no messages');
  // Some librdkafka releases leave the wrapper's offset at 0.
  if (magic === 1 && wrapper.offset !== 0 && wrapper.offset < lastOffset) {
    throw invalidRecord(
      `a compressed message has offset ${wrapper.offset}, but its last inner offset is ${lastOffset}`,
    );
  }
}

/** Returns null at the end of the set. As in Kafka, a truncated message ends the set without an error. */
function* nextInnerMessage(window: ByteWindow, limits: MessageLimits): Steps<Buffer | null> {
  if (!window.isFilled(header.LOG_OVERHEAD)) yield* window.fill(header.LOG_OVERHEAD);
  if (window.available < header.LOG_OVERHEAD) return null;
  const size = header.sizeInBytes(window.bytes, window.position);
  ensureInnerSize(size, limits);
  if (size > WINDOW_SIZE && window.isTransient) return yield* loadMessage(window, size);
  if (!window.isFilled(size)) yield* window.fill(size);
  if (window.available < size) return null;
  window.position += size;
  return window.bytes.subarray(window.position - size, window.position);
}

function ensureInnerSize(size: number, { maxMessageBytes, maxDecompressedMessageBytes }: MessageLimits): void {
  if (size < messageOverhead(0)) {
    throw new RecordError('corrupt-batch', `An inner message declares ${size} bytes, which is too few for its header`);
  }
  // This only saves work. The log applies the exact limit to the converted record.
  if (size - messageOverhead(1) > maxDecompressedMessageBytes) throw oversizedRecord(maxDecompressedMessageBytes);
  const sizeMax = Math.max(INNER_MESSAGE_SIZE_MAX, maxMessageBytes);
  if (size > sizeMax) {
    throw new RecordError(
      'oversized-record',
      `A message has ${size} bytes after decompression, but the limit for message formats v0 and v1 is ${sizeMax}. ` +
        'Raise max.message.bytes above its size, or use a newer client.',
    );
  }
}

function* loadMessage(window: ByteWindow, size: number): Steps<Buffer | null> {
  const bytes = Buffer.allocUnsafeSlow(size);
  for (let loaded = 0; loaded < size;) {
    yield* window.fill(1);
    if (window.available === 0) return null;
    const copied = window.bytes.copy(bytes, loaded, window.position, window.end);
    window.position += copied;
    loaded += copied;
  }
  return bytes;
}
