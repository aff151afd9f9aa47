/** Writes and reads message formats v0 and v1 without the broker's conversion code. */
import assert from 'node:assert/strict';
import { crc32 } from 'node:zlib';
import { type Long, toLong } from '../../src/base/long.ts';
import { compress, decompress } from '../../src/wire/records/compression.ts';
import { type CompressionType, compressionTypes } from '../../src/wire/records/record-batch.ts';

export const oldCodecs = ['none', 'gzip', 'snappy', 'lz4'] as const;
/** The header checksums of an LZ4 frame with Kafka's flags, in formats v0 and v1. */
export const LZ4_CHECKSUMS = [0x1a, 0x82] as const;

export interface OldMessage {
  readonly offset: number;
  readonly attributes: number;
  readonly timestamp: Long;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

export function messageOf(magic: number, message: Partial<OldMessage> = {}): Buffer {
  const { offset = 0, attributes = 0, timestamp = -1, key = null, value = null } = message;
  let position = magic === 0 ? 18 : 26;
  const bytes = Buffer.alloc(position + 8 + (key?.length ?? 0) + (value?.length ?? 0));
  bytes.writeBigInt64BE(BigInt(offset));
  bytes.writeInt32BE(bytes.length - 12, 8);
  bytes.set([magic, attributes], 16);
  if (magic > 0) bytes.writeBigInt64BE(BigInt(timestamp), 18);
  for (const field of [key, value]) {
    position = bytes.writeInt32BE(field?.length ?? -1, position);
    position += field?.copy(bytes, position) ?? 0;
  }
  return withCrc(bytes);
}

export function withCrc(message: Buffer): Buffer {
  message.writeUInt32BE(crc32(message.subarray(16)), 12);
  return message;
}

/** Returns the messages in a wrapper, or unchanged for the codec `none`. */
export function wrapped(
  magic: number,
  codec: CompressionType,
  inner: Buffer,
  wrapper: Partial<OldMessage> = {},
): Buffer {
  if (codec === 'none') return inner;
  const value = compress(codec, codec === 'gzip' ? 1 : null, inner);
  if (codec === 'lz4') value[6] = LZ4_CHECKSUMS[magic]!;
  return messageOf(magic, { attributes: compressionTypes.indexOf(codec), value, ...wrapper });
}

export function messageSetOf(magic: number, codec: CompressionType, messages: readonly Partial<OldMessage>[]): Buffer {
  return wrapped(magic, codec, Buffer.concat(messages.map((each, offset) => messageOf(magic, { offset, ...each }))));
}

/** Reads a set of complete messages without opening wrappers, and checks each magic byte and CRC. */
export function outerMessagesOf(magic: number, set: Buffer): OldMessage[] {
  const messages: OldMessage[] = [];
  let position = 0;
  const field = (): Buffer | null => {
    const size = set.readInt32BE(position);
    position += 4 + Math.max(size, 0);
    return size < 0 ? null : set.subarray(position - size, position);
  };
  while (position < set.length) {
    const bytes = set.subarray(position, position + 12 + set.readInt32BE(position + 8));
    assert.equal(bytes[16], magic);
    assert.equal(bytes.readUInt32BE(12), crc32(bytes.subarray(16)));
    position += magic === 0 ? 18 : 26;
    const timestamp = magic === 0 ? -1 : toLong(bytes.readBigInt64BE(18));
    messages.push({
      offset: Number(bytes.readBigInt64BE()),
      attributes: bytes[17]!,
      timestamp,
      key: field(),
      value: field(),
    });
  }
  return messages;
}

/** Reads a set as a consumer does, and returns absolute offsets. */
export function messagesOf(magic: number, set: Buffer): OldMessage[] {
  return outerMessagesOf(magic, set).flatMap((outer) => {
    const codec = compressionTypes[outer.attributes & 7]!;
    if (codec === 'none') return [outer];
    const value = Buffer.from(outer.value!);
    if (codec === 'lz4') {
      assert.equal(value[6], LZ4_CHECKSUMS[magic]);
      value[6] = LZ4_CHECKSUMS[1];
    }
    const inner = outerMessagesOf(magic, decompress(codec, value, 2 ** 30));
    const baseOffset = outer.offset - inner.at(-1)!.offset;
    assert.equal(magic === 0 ? baseOffset : inner[0]!.offset, 0);
    return inner.map((message) => ({ ...message, offset: baseOffset + message.offset }));
  });
}
