/**
 * The message formats v0 and v1. A message set is a sequence of messages, of which the last may be truncated.
 *
 *     position  bytes  field
 *            0      8  offset
 *            8      4  length      bytes after this field
 *           12      4  CRC-32 of everything that follows
 *           16      1  magic
 *           17      1  attributes: 0-2 compression, 3 timestamp type (v1)
 *           18      8  timestamp   only in v1
 *                      key size int32 (negative: null) | key | value size int32 (negative: null) | value
 *
 * A compressed message is a wrapper, whose value is a compressed message set. It has the offset of its last inner
 * message. Inner offsets are absolute in v0, and relative to the first inner message in v1. Source: KIP-31, KIP-32.
 */
import type { Long } from '../../../base/long.ts';
import type { Steps } from '../../../base/steps.ts';
import { readLong } from '../../../wire/int64.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { invalidRecord } from '../../../wire/records/record-cursor.ts';
import { RecordError } from '../../../wire/records/record-error.ts';

export type OldMagic = 0 | 1;

export const CRC_POSITION = 12;
export const ATTRIBUTES_POSITION = 17;
export const TIMESTAMP_POSITION = 18;
export const SIZE_FIELD_SIZE = 4;
/** The most bytes that one step checksums or copies. */
export const STEP_SIZE = 262_144;

export interface Message {
  readonly magic: OldMagic;
  readonly offset: number;
  /** 0 if the message is not a wrapper. */
  readonly compressionId: number;
  readonly isLogAppendTime: boolean;
  readonly timestamp: Long;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

export function keySizePosition(magic: OldMagic): number {
  return magic === 0 ? TIMESTAMP_POSITION : TIMESTAMP_POSITION + 8;
}

/** The size of a message without its key and value. */
export function messageOverhead(magic: OldMagic): number {
  return keySizePosition(magic) + 2 * SIZE_FIELD_SIZE;
}

/** Parses one complete message without checking its CRC. The key and value are views. Throws RecordError. */
export function parseMessage(bytes: Buffer, magic: OldMagic): Message {
  if (header.magic(bytes, 0) !== magic) {
    throw invalidRecord(`a message set of magic ${magic} contains a message of magic ${header.magic(bytes, 0)}`);
  }
  const key = fieldAt(bytes, keySizePosition(magic));
  const value = fieldAt(bytes, keySizePosition(magic) + SIZE_FIELD_SIZE + (key?.length ?? 0));
  const attributes = bytes[ATTRIBUTES_POSITION]!;
  return {
    magic,
    offset: header.baseOffset(bytes, 0),
    compressionId: attributes & header.COMPRESSION_MASK,
    isLogAppendTime: magic === 1 && header.isLogAppendTime(attributes),
    timestamp: magic === 0 ? header.NO_TIMESTAMP : readLong(bytes, TIMESTAMP_POSITION),
    key,
    value,
  };
}

function fieldAt(bytes: Buffer, position: number): Buffer | null {
  const start = position + SIZE_FIELD_SIZE;
  if (start > bytes.length) throw invalidRecord('the message is truncated');
  const size = bytes.readInt32BE(position);
  if (size > bytes.length - start) throw invalidRecord('a key or value is longer than its message');
  return size < 0 ? null : bytes.subarray(start, start + size);
}

let zlib: typeof import('node:zlib') | undefined;

export function crc32(bytes: Buffer, initial = 0): number {
  zlib ??= process.getBuiltinModule('node:zlib');
  return zlib.crc32(bytes, initial);
}

export function* crc32InSteps(bytes: Buffer, initial = 0): Steps<number> {
  let crc = initial;
  for (let start = 0; start < bytes.length; start += STEP_SIZE) {
    if (start > 0) yield;
    crc = crc32(bytes.length <= STEP_SIZE ? bytes : bytes.subarray(start, start + STEP_SIZE), crc);
  }
  return crc;
}

/** Throws RecordError. */
export function* ensureValidCrc(message: Buffer): Steps<void> {
  const stored = message.readUInt32BE(CRC_POSITION);
  const computed = yield* crc32InSteps(message.subarray(header.MAGIC_POSITION));
  if (stored !== computed) {
    throw new RecordError('corrupt-batch', `CRC mismatch: a message has ${stored}, but its data gives ${computed}`);
  }
}
