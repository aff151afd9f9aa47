import { addLongs, type Long } from '../../base/long.ts';
import { crc32c } from '../crc32c.ts';
import { readInt64, readLong, writeInt64 } from '../int64.ts';

/**
 * Reads and patches the header of a v2 record batch in place. A batch is identified by its buffer and the position of
 * its first byte. Nothing is copied or validated here; `records.ts` locates and validates batches.
 *
 *     position  bytes  field
 *            0      8  base offset             not under the CRC
 *            8      4  batch length            bytes after this field; not under the CRC
 *           12      4  partition leader epoch  not under the CRC
 *           16      1  magic                   not under the CRC
 *           17      4  CRC-32C of everything that follows
 *           21      2  attributes: 0-2 compression, 3 timestamp type, 4 transactional, 5 control, 6 delete horizon
 *           23      4  last offset delta
 *           27      8  base timestamp          the delete horizon, where that attribute is set
 *           35      8  max timestamp
 *           43      8  producer id
 *           51      2  producer epoch
 *           53      4  base sequence
 *           57      4  record count
 *           61         records, compressed as one block
 *
 * Source: KIP-98, KIP-534 (delete horizon).
 */

/** The combined size of the base offset and length fields. These two fields start a batch in every format version. */
export const LOG_OVERHEAD = 12;
/** The size of the header of a v2 batch. */
export const RECORD_BATCH_OVERHEAD = 61;
export const CURRENT_MAGIC = 2;

export const NO_TIMESTAMP = -1;
export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
export const NO_SEQUENCE = -1;
export const NO_PARTITION_LEADER_EPOCH = -1;

export const LENGTH_POSITION = 8;
export const PARTITION_LEADER_EPOCH_POSITION = 12;
export const MAGIC_POSITION = 16;
export const CRC_POSITION = 17;
export const ATTRIBUTES_POSITION = 21;
export const LAST_OFFSET_DELTA_POSITION = 23;
export const BASE_TIMESTAMP_POSITION = 27;
export const MAX_TIMESTAMP_POSITION = 35;
export const PRODUCER_ID_POSITION = 43;
export const PRODUCER_EPOCH_POSITION = 51;
export const BASE_SEQUENCE_POSITION = 53;
export const RECORD_COUNT_POSITION = 57;

export const COMPRESSION_MASK = 0x07;
export const LOG_APPEND_TIME_FLAG = 0x08;
export const TRANSACTIONAL_FLAG = 0x10;
export const CONTROL_FLAG = 0x20;
export const DELETE_HORIZON_FLAG = 0x40;

export type TimestampType = 'CreateTime' | 'LogAppendTime';

/** The compression types. The index of each is its id in the batch attributes. */
export const compressionTypes = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
export type CompressionType = (typeof compressionTypes)[number];

export function baseOffset(buffer: Buffer, position: number): number {
  return readInt64(buffer, position);
}

/** The length field, which excludes the base offset and the length itself. It is not validated. */
export function batchLength(buffer: Buffer, position: number): number {
  return readInt32(buffer, position + LENGTH_POSITION);
}

/** The size of the whole batch, according to its length field. */
export function sizeInBytes(buffer: Buffer, position: number): number {
  return LOG_OVERHEAD + readInt32(buffer, position + LENGTH_POSITION);
}

export function partitionLeaderEpoch(buffer: Buffer, position: number): number {
  return readInt32(buffer, position + PARTITION_LEADER_EPOCH_POSITION);
}

/** The magic byte, signed. It has the same position in every format version. */
export function magic(buffer: Buffer, position: number): number {
  return (buffer[position + MAGIC_POSITION]! << 24) >> 24;
}

/** The stored CRC, unsigned. */
export function crc(buffer: Buffer, position: number): number {
  return readInt32(buffer, position + CRC_POSITION) >>> 0;
}

/** Computes the CRC from the batch's bytes. The batch must be complete. */
export function computeCrc(buffer: Buffer, position: number): number {
  return crc32c(buffer, position + ATTRIBUTES_POSITION, position + sizeInBytes(buffer, position));
}

/** Returns all 16 attribute bits. Only the low seven are defined. */
export function attributes(buffer: Buffer, position: number): number {
  return (buffer[position + ATTRIBUTES_POSITION]! << 8) | buffer[position + ATTRIBUTES_POSITION + 1]!;
}

export function lastOffsetDelta(buffer: Buffer, position: number): number {
  return readInt32(buffer, position + LAST_OFFSET_DELTA_POSITION);
}

/** The last offset, inclusive. A batch that compaction has emptied keeps its offset range. */
export function lastOffset(buffer: Buffer, position: number): number {
  return baseOffset(buffer, position) + lastOffsetDelta(buffer, position);
}

/** The offset after the batch. */
export function nextOffset(buffer: Buffer, position: number): number {
  return lastOffset(buffer, position) + 1;
}

/**
 * The base timestamp in milliseconds, to which each record's timestamp delta is added. If `hasDeleteHorizon` is true,
 * the base timestamp is also the delete horizon.
 */
export function baseTimestamp(buffer: Buffer, position: number): Long {
  return readLong(buffer, position + BASE_TIMESTAMP_POSITION);
}

/**
 * Computes a record's timestamp by adding its delta to the base timestamp. The addition uses exact 64-bit arithmetic,
 * because some clients send timestamps in nanoseconds, which exceed 2^53.
 */
export function timestampAt(baseTimestamp: Long, delta: Long): Long {
  return addLongs(baseTimestamp, delta);
}

/** The largest timestamp in milliseconds. With LogAppendTime, it is the timestamp of every record. */
export function maxTimestamp(buffer: Buffer, position: number): Long {
  return readLong(buffer, position + MAX_TIMESTAMP_POSITION);
}

/** The time after which compaction may remove this batch's tombstones and markers (KIP-534), or null. */
export function deleteHorizonMs(buffer: Buffer, position: number): Long | null {
  return hasDeleteHorizon(attributes(buffer, position)) ? baseTimestamp(buffer, position) : null;
}

/** Returns -1 if the batch has no producer id. */
export function producerId(buffer: Buffer, position: number): number {
  return readInt64(buffer, position + PRODUCER_ID_POSITION);
}

/**
 * Returns the exact producer id, whereas `producerId` clamps it to ±(2^53-1). Use this function to copy the id or to
 * show it in an error message.
 */
export function exactProducerId(buffer: Buffer, position: number): Long {
  return readLong(buffer, position + PRODUCER_ID_POSITION);
}

export function producerEpoch(buffer: Buffer, position: number): number {
  return (
    (((buffer[position + PRODUCER_EPOCH_POSITION]! << 8) | buffer[position + PRODUCER_EPOCH_POSITION + 1]!) << 16) >> 16
  );
}

export function baseSequence(buffer: Buffer, position: number): number {
  return readInt32(buffer, position + BASE_SEQUENCE_POSITION);
}

/** The sequence of the last record, or -1 if there is no base sequence. Sequences wrap from 2^31-1 to 0. */
export function lastSequence(buffer: Buffer, position: number): number {
  const first = baseSequence(buffer, position);
  return first === NO_SEQUENCE ? NO_SEQUENCE : incrementSequence(first, lastOffsetDelta(buffer, position));
}

/** The record count that the header declares. It is verified only when the records are read. */
export function recordCount(buffer: Buffer, position: number): number {
  return readInt32(buffer, position + RECORD_COUNT_POSITION);
}

/** Returns the position of the first record in the batch at `position`. */
export function recordsPosition(position: number): number {
  return position + RECORD_BATCH_OVERHEAD;
}

export function incrementSequence(sequence: number, increment: number): number {
  const sum = sequence + increment;
  return sum > 0x7fff_ffff ? sum - 0x8000_0000 : sum;
}

export function decrementSequence(sequence: number, decrement: number): number {
  return sequence < decrement ? 0x8000_0000 - (decrement - sequence) : sequence - decrement;
}

/** Returns null for an unknown compression id. */
export function compressionType(attributes: number): CompressionType | null {
  return compressionTypes[attributes & COMPRESSION_MASK] ?? null;
}

export function compressionId(type: CompressionType): number {
  return compressionTypes.indexOf(type);
}

export function timestampType(attributes: number): TimestampType {
  return isLogAppendTime(attributes) ? 'LogAppendTime' : 'CreateTime';
}

export function isLogAppendTime(attributes: number): boolean {
  return (attributes & LOG_APPEND_TIME_FLAG) !== 0;
}

export function isTransactional(attributes: number): boolean {
  return (attributes & TRANSACTIONAL_FLAG) !== 0;
}

export function isControl(attributes: number): boolean {
  return (attributes & CONTROL_FLAG) !== 0;
}

export function hasDeleteHorizon(attributes: number): boolean {
  return (attributes & DELETE_HORIZON_FLAG) !== 0;
}

export function setBaseOffset(buffer: Buffer, position: number, value: number): void {
  writeInt64(buffer, position, value);
}

export function setBatchLength(buffer: Buffer, position: number, value: number): void {
  writeInt32(buffer, position + LENGTH_POSITION, value);
}

export function setPartitionLeaderEpoch(buffer: Buffer, position: number, value: number): void {
  writeInt32(buffer, position + PARTITION_LEADER_EPOCH_POSITION, value);
}

/** This setter and the setters below change fields that the CRC covers. Call `updateCrc` after the last change. */
export function setAttributes(buffer: Buffer, position: number, value: number): void {
  buffer[position + ATTRIBUTES_POSITION] = value >>> 8;
  buffer[position + ATTRIBUTES_POSITION + 1] = value;
}

export function setLastOffsetDelta(buffer: Buffer, position: number, value: number): void {
  writeInt32(buffer, position + LAST_OFFSET_DELTA_POSITION, value);
}

export function setBaseTimestamp(buffer: Buffer, position: number, value: Long): void {
  writeInt64(buffer, position + BASE_TIMESTAMP_POSITION, value);
}

export function setMaxTimestamp(buffer: Buffer, position: number, value: Long): void {
  writeInt64(buffer, position + MAX_TIMESTAMP_POSITION, value);
}

export function setProducerId(buffer: Buffer, position: number, value: Long): void {
  writeInt64(buffer, position + PRODUCER_ID_POSITION, value);
}

export function setProducerEpoch(buffer: Buffer, position: number, value: number): void {
  buffer[position + PRODUCER_EPOCH_POSITION] = value >>> 8;
  buffer[position + PRODUCER_EPOCH_POSITION + 1] = value;
}

export function setBaseSequence(buffer: Buffer, position: number, value: number): void {
  writeInt32(buffer, position + BASE_SEQUENCE_POSITION, value);
}

export function setRecordCount(buffer: Buffer, position: number, value: number): void {
  writeInt32(buffer, position + RECORD_COUNT_POSITION, value);
}

export function updateCrc(buffer: Buffer, position: number): void {
  writeInt32(buffer, position + CRC_POSITION, computeCrc(buffer, position));
}

function readInt32(buffer: Buffer, position: number): number {
  return (
    (buffer[position]! << 24) | (buffer[position + 1]! << 16) | (buffer[position + 2]! << 8) | buffer[position + 3]!
  );
}

function writeInt32(buffer: Buffer, position: number, value: number): void {
  buffer[position] = value >>> 24;
  buffer[position + 1] = value >>> 16;
  buffer[position + 2] = value >>> 8;
  buffer[position + 3] = value;
}
