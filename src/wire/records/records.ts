import { type Long, subtractLongs } from '../../base/long.ts';
import type { Steps } from '../../base/steps.ts';
import { decompress } from './compression.ts';
import * as header from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';
import { RecordError } from './record-error.ts';
import { RecordWriter } from './record-writer.ts';

/**
 * Locates batches in a buffer, reads their records and builds batches. Only compaction, the coordinators, the metadata
 * log and tools read or build records. Produced and fetched data is passed on as bytes.
 */
export interface RecordHeader {
  readonly key: string;
  readonly value: Buffer | null;
}

export interface Record {
  readonly offset: number;
  readonly timestamp: Long;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

export interface BatchPosition {
  readonly position: number;
  readonly sizeInBytes: number;
}

/**
 * The size of the smallest v0 record, excluding its offset and length fields. Kafka rejects any batch that is shorter
 * than this, whatever its format version.
 */
const RECORD_OVERHEAD_MAGIC_0 = 14;
const HEADER_SIZE_UP_TO_MAGIC = 17;
/**
 * The limit of the functions that decompress a whole batch at once. They are for the batches that brokers write, such
 * as metadata and markers. Batches from clients are read with record-stream.ts, which has no limit.
 */
const WHOLE_BATCH_SIZE_MAX = 100 * 1024 * 1024;
/** A broker writes a few small records into a control batch, but an imported snapshot may contain anything. */
const CONTROL_SIZE_MAX = 1024 * 1024;
const NO_HEADERS: readonly RecordHeader[] = [];

/**
 * Returns the size of the batch at `position`, or 0 at the end of the buffer or for a truncated batch. Throws
 * RecordError for an invalid length or magic. Batches of magic 0 and 1 are accepted, so a caller that needs magic 2
 * must check it.
 */
export function batchSizeAt(buffer: Buffer, position: number): number {
  const remaining = buffer.length - position;
  if (remaining < header.LOG_OVERHEAD) return 0;
  const length = header.batchLength(buffer, position);
  if (length < RECORD_OVERHEAD_MAGIC_0) {
    throw new RecordError(
      'corrupt-batch',
      `The batch declares a length of ${length} bytes, but a batch needs at least ${RECORD_OVERHEAD_MAGIC_0}`,
    );
  }
  if (remaining < HEADER_SIZE_UP_TO_MAGIC) return 0;
  const magic = header.magic(buffer, position);
  if (magic < 0 || magic > header.CURRENT_MAGIC) {
    throw new RecordError('corrupt-batch', `The batch has the unknown magic byte ${magic}`);
  }
  // Reject a batch whose total size exceeds 2^31-1. Apache Kafka also fails on it, because adding the size of the
  // offset and length fields to `length` overflows an int32.
  if (length > 0x7fff_ffff - header.LOG_OVERHEAD)
    throw new RecordError('corrupt-batch', `The batch length ${length} is out of range`);
  const size = header.LOG_OVERHEAD + length;
  return size > remaining ? 0 : size;
}

/**
 * Yields the complete batches in `buffer`. Throws RecordError for an invalid length or magic. Hot paths call
 * `batchSizeAt` directly instead.
 */
export function* batches(buffer: Buffer): Generator<BatchPosition, void, undefined> {
  let position = 0;
  for (let size = batchSizeAt(buffer, 0); size > 0; size = batchSizeAt(buffer, position)) {
    yield { position, sizeInBytes: size };
    position += size;
  }
}

/** Throws RecordError if the batch at `position` is not a v2 batch, is too short for its header, or has a wrong CRC. */
export function ensureValidBatch(buffer: Buffer, position: number): void {
  ensureMagic(buffer, position);
  const stored = header.crc(buffer, position);
  const computed = header.computeCrc(buffer, position);
  if (stored !== computed) {
    throw new RecordError(
      'corrupt-batch',
      `CRC mismatch: the batch header has ${stored}, but its data gives ${computed}`,
    );
  }
}

export function ensureMagic(buffer: Buffer, position: number): void {
  const size = batchSizeAt(buffer, position);
  if (size === 0) throw new RecordError('corrupt-batch', 'The batch is truncated');
  const magic = header.magic(buffer, position);
  if (magic !== header.CURRENT_MAGIC) throw new RecordError('corrupt-batch', `Unsupported batch magic ${magic}`);
  if (size < header.RECORD_BATCH_OVERHEAD) {
    throw new RecordError(
      'corrupt-batch',
      `The batch has ${size} bytes, but its header alone needs ${header.RECORD_BATCH_OVERHEAD}`,
    );
  }
}

/** Returns the codec of the batch at `position`. Throws RecordError. */
export function checkedCompressionType(buffer: Buffer, position = 0): header.CompressionType {
  const attributes = header.attributes(buffer, position);
  const type = header.compressionType(attributes);
  if (type === null) {
    throw new RecordError(
      'unknown-compression',
      `The batch uses compression id ${attributes & header.COMPRESSION_MASK}, which is not a known codec`,
    );
  }
  return type;
}

/** Returns the records of the complete batch at `position` as they are stored, which may be compressed. */
export function storedRecordBytes(buffer: Buffer, position = 0): Buffer {
  return buffer.subarray(header.recordsPosition(position), position + header.sizeInBytes(buffer, position));
}

/**
 * Returns the decompressed records of the complete batch at `position`, as a view if the batch is uncompressed. Throws
 * RecordError.
 */
export function recordBytes(buffer: Buffer, position: number, maxSize = WHOLE_BATCH_SIZE_MAX): Buffer {
  return decompress(checkedCompressionType(buffer, position), storedRecordBytes(buffer, position), maxSize);
}

/**
 * Returns a cursor that is positioned before the first record of the batch at `position`. The batch must be complete.
 * Throws RecordError.
 */
export function openRecords(buffer: Buffer, position: number, maxSize?: number): RecordCursor {
  const bytes = recordBytes(buffer, position, maxSize);
  return new RecordCursor(bytes, 0, bytes.length);
}

/** Returns the declared record count. Throws RecordError if it is negative. */
export function checkedRecordCount(buffer: Buffer, position: number): number {
  const count = header.recordCount(buffer, position);
  if (count < 0) throw new RecordError('invalid-record', `The v2 batch declares a negative record count, ${count}`);
  return count;
}

/** Throws RecordError if bytes remain. Call it after the last record. */
export function ensureNoneRemaining(cursor: RecordCursor): void {
  if (cursor.hasRemaining) throw trailingBytes();
}

export function trailingBytes(): RecordError {
  return new RecordError('invalid-record', 'The batch has trailing bytes after its last declared record');
}

/** Returns the timestamp of a record of the batch at the start of the buffer. */
export function recordTimestamp(batch: Buffer, timestampDelta: Long): Long {
  return header.isLogAppendTime(header.attributes(batch, 0))
    ? header.maxTimestamp(batch, 0)
    : header.timestampAt(header.baseTimestamp(batch, 0), timestampDelta);
}

/** Returns the cursor's current record. Its key, value and header values are views of the cursor's buffer. */
export function recordAt(batch: Buffer, cursor: RecordCursor): Record {
  return {
    offset: header.baseOffset(batch, 0) + cursor.offsetDelta,
    timestamp: recordTimestamp(batch, cursor.timestampDelta),
    key: cursor.key,
    value: cursor.value,
    headers: cursor.headerCount === 0 ? NO_HEADERS : cursor.headers(),
  };
}

/**
 * Reads all records of the complete v2 batch at the start of the buffer. Keys and values are views of the batch or of
 * the decompressed data. The CRC is not checked; use `ensureValidBatch` for that. Throws RecordError.
 */
export function readRecords(batch: Buffer): Record[] {
  ensureMagic(batch, 0);
  const count = checkedRecordCount(batch, 0);
  const records: Record[] = [];
  // A batch that compaction has emptied is not decompressed, whatever its codec. Apache Kafka does the same.
  if (count === 0) return records;
  const cursor = openRecords(batch, 0, header.isControl(header.attributes(batch, 0)) ? CONTROL_SIZE_MAX : undefined);
  const baseOffset = header.baseOffset(batch, 0);
  const baseTimestamp = header.baseTimestamp(batch, 0);
  const logAppendTime = header.isLogAppendTime(header.attributes(batch, 0));
  const maxTimestamp = header.maxTimestamp(batch, 0);
  for (let i = 0; i < count; i++) {
    cursor.next();
    records.push({
      offset: baseOffset + cursor.offsetDelta,
      timestamp: logAppendTime ? maxTimestamp : header.timestampAt(baseTimestamp, cursor.timestampDelta),
      key: cursor.key,
      value: cursor.value,
      headers: cursor.headerCount === 0 ? NO_HEADERS : cursor.headers(),
    });
  }
  ensureNoneRemaining(cursor);
  return records;
}

export interface RecordInput {
  /** In milliseconds. Defaults to the batch's `nowMs`. */
  readonly timestamp?: Long | undefined;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers?: readonly RecordHeader[] | undefined;
  /** Defaults to the previous record's offset plus one. Offsets increase, and may have gaps after compaction. */
  readonly offset?: number;
}

export interface BatchOptions {
  /** Defaults to 0, which is what clients send. */
  readonly baseOffset?: number;
  readonly partitionLeaderEpoch?: number;
  readonly compressionType?: header.CompressionType;
  readonly compressionLevel?: number;
  /** With LogAppendTime, `nowMs` is the timestamp of all records. */
  readonly timestampType?: header.TimestampType;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly transactional?: boolean;
  readonly control?: boolean;
  /** The delete horizon (KIP-534). If it is set, record timestamps are stored relative to it. */
  readonly deleteHorizonMs?: Long;
  /** The inclusive last offset. Set it if the batch covers offsets beyond its last record. */
  readonly lastOffset?: number;
  /** Overrides the largest record timestamp. Compaction uses it to preserve the original value. */
  readonly maxTimestamp?: Long;
  readonly nowMs: number;
  /**
   * The records of the batch. The list is empty if compaction has removed them all. `lastOffset` and `maxTimestamp`
   * then keep their values from the original batch.
   */
  readonly records: readonly RecordInput[];
}

/** Builds one batch, including its CRC. */
export function buildBatch(options: BatchOptions): Buffer {
  const building = beginBatch(options);
  appendRecords(building, options, options.records.length);
  return closeBatch(building, options);
}

/** Like `buildBatch`, but yields after every `recordsPerStep` records. It is meant for thousands of records. */
export function* buildBatchInSteps(options: BatchOptions, recordsPerStep: number): Steps<Buffer> {
  const building = beginBatch(options);
  for (let end = recordsPerStep; end < options.records.length; end += recordsPerStep) {
    appendRecords(building, options, end);
    yield;
  }
  appendRecords(building, options, options.records.length);
  return closeBatch(building, options);
}

interface BatchBuilding {
  readonly writer: RecordWriter;
  readonly baseOffset: number;
  readonly baseTimestamp: Long;
  /** The last offset and the largest timestamp of the records written so far. */
  lastOffset: number;
  maxTimestamp: Long;
}

function beginBatch(options: BatchOptions): BatchBuilding {
  const { records, nowMs } = options;
  const baseOffset = options.baseOffset ?? 0;
  const firstTimestamp = records.length === 0 ? header.NO_TIMESTAMP : (records[0]!.timestamp ?? nowMs);
  let sizeHint = 0;
  for (const { key, value } of records) sizeHint += 32 + (key?.length ?? 0) + (value?.length ?? 0);
  return {
    writer: new RecordWriter(sizeHint),
    baseOffset,
    baseTimestamp: options.deleteHorizonMs ?? firstTimestamp,
    lastOffset: baseOffset - 1,
    maxTimestamp: header.NO_TIMESTAMP,
  };
}

/** Appends the records that have not been written yet, up to but excluding `endIndex`. */
function appendRecords(building: BatchBuilding, { records, nowMs }: BatchOptions, endIndex: number): void {
  const { writer, baseOffset, baseTimestamp } = building;
  let { lastOffset, maxTimestamp } = building;
  for (let i = writer.recordCount; i < endIndex; i++) {
    const record = records[i]!;
    lastOffset = record.offset ?? lastOffset + 1;
    const timestamp = record.timestamp ?? nowMs;
    if (timestamp > maxTimestamp) maxTimestamp = timestamp;
    writer.append(
      subtractLongs(timestamp, baseTimestamp),
      lastOffset - baseOffset,
      record.key,
      record.value,
      record.headers ?? NO_HEADERS,
    );
  }
  building.lastOffset = lastOffset;
  building.maxTimestamp = maxTimestamp;
}

function closeBatch(building: BatchBuilding, options: BatchOptions): Buffer {
  const { writer, baseOffset, baseTimestamp, lastOffset, maxTimestamp } = building;
  const timestampType = options.timestampType ?? 'CreateTime';
  return writer.close({
    baseOffset,
    lastOffset: options.lastOffset ?? lastOffset,
    partitionLeaderEpoch: options.partitionLeaderEpoch ?? header.NO_PARTITION_LEADER_EPOCH,
    compressionType: options.compressionType ?? 'none',
    compressionLevel: options.compressionLevel ?? null,
    timestampType,
    baseTimestamp,
    maxTimestamp: options.maxTimestamp ?? (timestampType === 'LogAppendTime' ? options.nowMs : maxTimestamp),
    producerId: options.producerId ?? header.NO_PRODUCER_ID,
    producerEpoch: options.producerEpoch ?? header.NO_PRODUCER_EPOCH,
    baseSequence: options.baseSequence ?? header.NO_SEQUENCE,
    transactional: options.transactional ?? false,
    control: options.control ?? false,
    hasDeleteHorizon: options.deleteHorizonMs !== undefined,
  });
}
