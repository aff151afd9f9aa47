import { addLongs, type Long, subtractLongs } from '../base/long.ts';
import type { ErrorName } from '../wire/errors.ts';
import { isSaturated } from '../wire/int64.ts';
import type { CompressionType, TimestampType } from '../wire/records/record-batch.ts';
import * as header from '../wire/records/record-batch.ts';
import { RecordCursor } from '../wire/records/record-cursor.ts';
import { RecordError } from '../wire/records/record-error.ts';
import { limitedRecordBytes } from '../wire/records/record-size-limit.ts';
import { summarizeRecords } from '../wire/records/record-summary.ts';
import { RecordWriter } from '../wire/records/record-writer.ts';
import { batchSizeAt, checkedRecordCount, ensureNoneRemaining } from '../wire/records/records.ts';

/**
 * Validates a batch of magic 2 before the leader appends it, and assigns its offsets and timestamps. This corresponds
 * to Kafka's LogValidator and the checks that UnifiedLog runs before it.
 *
 * A batch is normally patched in place. Its records are scanned as bytes, and its base offset and leader epoch are
 * overwritten, which leaves the CRC valid. Changing the attributes or the max timestamp requires a new CRC, so they are
 * written only if their values must change. Records are rewritten only if the topic requires a different compression.
 *
 * Three quirks match Kafka: the offset deltas of uncompressed records are not checked (old clients got them wrong),
 * unused attribute bits are accepted, and so are trailing bytes that are too short to be another batch.
 */

/** The source of the records, like Kafka's `AppendOrigin`. It determines which checks apply. */
export type AppendOrigin = 'client' | 'coordinator' | 'raft-leader' | 'replication';

export interface ValidationOptions {
  readonly topic: string;
  readonly partition: number;
  /** Whether `cleanup.policy` includes `compact`, in which case records without a key are rejected. */
  readonly compactedTopic: boolean;
  /** `compression.type` */
  readonly compressionType: 'producer' | 'uncompressed' | Exclude<CompressionType, 'none'>;
  readonly compressionLevels: { readonly gzip: number; readonly lz4: number; readonly zstd: number };
  readonly timestampType: TimestampType;
  readonly timestampBeforeMaxMs: Long;
  readonly timestampAfterMaxMs: Long;
  /** The size limit for one batch, before and after recompression. It does not apply to the raft leader's batches. */
  readonly maxMessageBytes: number;
  /** The size limit for one record of a compressed batch. */
  readonly maxDecompressedMessageBytes: number;
  readonly partitionLeaderEpoch: number;
  readonly origin: AppendOrigin;
}

export interface ValidBatch {
  readonly kind: 'valid';
  /**
   * Exactly one batch with its final offsets. It is the input buffer, patched in place, or a new buffer if
   * `recompressed` is true.
   */
  readonly records: Buffer;
  readonly baseOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
  readonly recordCount: number;
  /** -1 if no record has a timestamp. */
  readonly maxTimestampMs: Long;
  /** -1 if the timestamp type is CreateTime. */
  readonly logAppendTimeMs: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly lastSequence: number;
  readonly transactional: boolean;
  readonly control: boolean;
  /** The compression of the stored batch. */
  readonly compressionType: CompressionType;
  /** Whether the records were rewritten with a different compression. */
  readonly recompressed: boolean;
}

export type RecordSetting = 'cleanup.policy' | 'message.timestamp.before.max.ms' | 'message.timestamp.after.max.ms';

export interface BatchRecordError {
  /** The index of the record in the batch. */
  readonly batchIndex: number;
  readonly message: string;
  /** The topic config that the record violates. */
  readonly setting?: RecordSetting;
}

export interface InvalidBatch {
  readonly kind: 'invalid';
  readonly error: ErrorName;
  /** The message for the response, or null where Apache Kafka sends none. */
  readonly message: string | null;
  readonly recordErrors: readonly BatchRecordError[];
  /** The message for the broker's own log. */
  readonly reason: string;
}

export type ValidationResult = ValidBatch | InvalidBatch;

/** The first version of Produce that allows zstd compression (KIP-110). */
const ZSTD_PRODUCE_VERSION_MIN = 7;
/** The maximum number of record errors that a response lists. The response's error message still counts all errors. */
const RECORD_ERRORS_MAX = 10_000;
const NO_RECORD_ERRORS: readonly BatchRecordError[] = [];

/**
 * Checks that the records of a Produce request are exactly one batch of magic 2, before they reach a log. Returns null
 * if they are. The result includes an error message only if the first batch is malformed. This matches Apache Kafka,
 * where a malformed first batch fails the whole request.
 */
export function validateProduceRecords(records: Buffer, produceVersion: number): InvalidBatch | null {
  let size: number;
  try {
    size = batchSizeAt(records, 0);
  } catch (error) {
    const invalid = recordErrorResult(error);
    return { ...invalid, message: invalid.reason };
  }
  if (size === 0) return invalidRecord('no complete record batch');
  if (header.magic(records, 0) !== header.CURRENT_MAGIC) return invalidRecord('a record batch of magic 0 or 1');
  if (size < header.RECORD_BATCH_OVERHEAD) return corrupt(`a record batch of ${size} bytes`);
  if (produceVersion < ZSTD_PRODUCE_VERSION_MIN && header.compressionType(header.attributes(records, 0)) === 'zstd') {
    return invalid('UNSUPPORTED_COMPRESSION_TYPE', null, `zstd in version ${produceVersion} of Produce`);
  }
  return validateSingleBatch(records, size);
}

/**
 * Validates the single batch in `records`, assigns offsets starting at `baseOffset`, and returns the batch to store.
 * `records` may be modified even if the producer state later rejects the batch.
 */
export function validateAndAssignOffsets(
  records: Buffer,
  baseOffset: number,
  nowMs: number,
  options: ValidationOptions,
): ValidationResult {
  try {
    return validate(records, baseOffset, nowMs, options);
  } catch (error) {
    return recordErrorResult(error);
  }
}

/** Throws RecordError. */
function validate(records: Buffer, baseOffset: number, nowMs: number, options: ValidationOptions): ValidationResult {
  const size = batchSizeAt(records, 0);
  if (size === 0) return invalidRecord('no complete record batch');
  const refused = validateHeader(records, size, options);
  if (refused !== null) return refused;
  const attributes = header.attributes(records, 0);
  const source = header.compressionType(attributes);
  if (source === null) {
    const codec = attributes & header.COMPRESSION_MASK;
    const message = `Compression codec ${codec} does not exist. Use gzip, snappy, lz4, zstd or none.`;
    return invalid('UNSUPPORTED_COMPRESSION_TYPE', message, message);
  }
  const batch = size === records.length ? records : records.subarray(0, size);
  const target = targetCompression(options, source);
  // An uncompressed control batch is never compressed, whatever the topic's compression type.
  const inPlace = source === target || (source === 'none' && header.isControl(attributes));

  // Uncompressed records, the common case, are scanned in place.
  const isPlain = source === 'none';
  const bytes = isPlain ? batch : limitedRecordBytes(batch, 0, options.maxDecompressedMessageBytes);
  const recordsStart = isPlain ? header.recordsPosition(0) : 0;
  const validator = new RecordValidator(batch, nowMs, options, !isPlain || target !== 'none', inPlace);
  const recordErrors = validator.run(bytes, recordsStart);
  if (recordErrors !== null) return recordErrors;
  const lastOffset = baseOffset + validator.count - 1;

  const stored = inPlace
    ? patch(batch, lastOffset, validator.maxTimestamp, nowMs, options)
    : rebuild(
        batch,
        bytes,
        { recordsStart, baseOffset, lastOffset, nowMs, maxTimestamp: validator.maxTimestamp, target },
        options,
      );
  if (!inPlace && options.origin !== 'raft-leader' && stored.length > options.maxMessageBytes) {
    return tooLarge(stored.length, options);
  }
  const logAppendTime = options.timestampType === 'LogAppendTime';
  return {
    kind: 'valid',
    records: stored,
    baseOffset,
    lastOffset,
    recordCount: validator.count,
    maxTimestampMs: logAppendTime ? nowMs : validator.maxTimestamp,
    logAppendTimeMs: logAppendTime ? nowMs : header.NO_TIMESTAMP,
    producerId: header.producerId(stored, 0),
    producerEpoch: header.producerEpoch(stored, 0),
    baseSequence: header.baseSequence(stored, 0),
    lastSequence: header.lastSequence(stored, 0),
    transactional: header.isTransactional(attributes),
    control: header.isControl(attributes),
    compressionType: inPlace ? source : target,
    recompressed: !inPlace,
  };
}

/** Checks in Kafka's order: header fields, size, CRC, a single batch, then client restrictions. Throws RecordError. */
function validateHeader(records: Buffer, size: number, options: ValidationOptions): InvalidBatch | null {
  const { origin } = options;
  if (header.magic(records, 0) !== header.CURRENT_MAGIC) return invalidRecord('a record batch of magic 0 or 1');
  if (origin === 'raft-leader' && header.partitionLeaderEpoch(records, 0) !== options.partitionLeaderEpoch) {
    return invalidRecord("the batch does not carry the raft leader's epoch");
  }
  if (origin === 'client' && header.baseOffset(records, 0) !== 0) {
    return invalidRecord(`the base offset is ${header.baseOffset(records, 0)}, not 0`);
  }
  if (origin !== 'raft-leader' && size > options.maxMessageBytes) return tooLarge(size, options);
  if (size < header.RECORD_BATCH_OVERHEAD) return corrupt(`a record batch of ${size} bytes`);
  if (header.crc(records, 0) !== header.computeCrc(records, 0)) {
    return corrupt(`the batch does not match its CRC ${header.crc(records, 0)}`);
  }
  const another = validateSingleBatch(records, size);
  if (another !== null) return another;

  const count = checkedRecordCount(records, 0);
  if (count === 0) return invalidRecord('a record batch without records');
  if (origin !== 'client') return null;
  const delta = header.lastOffsetDelta(records, 0);
  if (delta + 1 !== count) return invalidRecord(`last offset delta ${delta}, but ${count} records`);
  if (header.isControl(header.attributes(records, 0))) return invalidRecord('clients may not write control records');
  const producerId = header.producerId(records, 0);
  // Producer ids outside JavaScript's safe integer range are clamped to the same value and would share one producer
  // state. One producer's batches would then be dropped as duplicates of another producer's batches.
  if (isSaturated(producerId)) {
    const message = `Producer id ${header.exactProducerId(records, 0)} is out of range. Use an id from InitProducerId.`;
    return invalid('INVALID_RECORD', message, message);
  }
  if (producerId >= 0 && header.baseSequence(records, 0) < 0) {
    return invalidRecord(`sequence ${header.baseSequence(records, 0)} of producer ${producerId}`);
  }
  return null;
}

/** Rejects a second batch after the first. Trailing bytes that are too short to be a batch are allowed. */
function validateSingleBatch(records: Buffer, size: number): InvalidBatch | null {
  if (size === records.length) return null;
  try {
    return batchSizeAt(records, size) === 0 ? null : invalidRecord('more than one record batch');
  } catch (error) {
    return recordErrorResult(error);
  }
}

function targetCompression(options: ValidationOptions, source: CompressionType): CompressionType {
  if (options.compressionType === 'producer') return source;
  return options.compressionType === 'uncompressed' ? 'none' : options.compressionType;
}

/** Validates the structure, keys and timestamps of the records in one batch. */
class RecordValidator {
  readonly count: number;
  /** -1 if no record has a timestamp. */
  maxTimestamp: Long = header.NO_TIMESTAMP;

  readonly #batch: Buffer;
  readonly #nowMs: number;
  readonly #options: ValidationOptions;
  /** Whether offset deltas must count up from 0. Kafka requires this only for compressed batches stored in place. */
  readonly #deltasMatter: boolean;
  /** Whether error messages give the size of a null key or value as -1 rather than 0. The choice matches Kafka. */
  readonly #reportsNullSize: boolean;
  readonly #errors: BatchRecordError[] = [];
  #errorCount = 0;
  #timestampRefused = false;

  constructor(batch: Buffer, nowMs: number, options: ValidationOptions, compression: boolean, inPlace: boolean) {
    this.#batch = batch;
    this.#nowMs = nowMs;
    this.#options = options;
    this.count = header.recordCount(batch, 0);
    this.#deltasMatter = compression && inPlace;
    this.#reportsNullSize = inPlace && header.compressionType(header.attributes(batch, 0)) !== 'none';
  }

  /** Returns the errors of individual records. Throws RecordError if `bytes` has malformed records from `start` on. */
  run(bytes: Buffer, start: number): InvalidBatch | null {
    const { compactedTopic, timestampType, timestampBeforeMaxMs, timestampAfterMaxMs } = this.#options;
    const nowMs = this.#nowMs;
    const createTime = timestampType === 'CreateTime';
    // A timestamp between `earliestMs` and `latestMs` is certainly valid, so ordinary records skip the slower check
    // with exact int64 arithmetic.
    const earliestMs = typeof timestampBeforeMaxMs === 'number' ? nowMs - timestampBeforeMaxMs : 0;
    const latestMs = nowMs + (typeof timestampAfterMaxMs === 'number' ? Math.min(timestampAfterMaxMs, nowMs) : nowMs);
    const fromClientLogAppendTime = header.isLogAppendTime(header.attributes(this.#batch, 0));
    const baseTimestamp = header.baseTimestamp(this.#batch, 0);
    const batchTimestamp = header.maxTimestamp(this.#batch, 0);
    // Most batches are valid as a whole, which a summary shows without a check of each record.
    const summary = fromClientLogAppendTime ? null : summarizeRecords(bytes, start, this.count);
    if (summary !== null && typeof baseTimestamp === 'number' && !(compactedTopic && summary.hasNullKey)) {
      const newestMs = baseTimestamp + summary.timestampDeltaMax;
      if (baseTimestamp + summary.timestampDeltaMin >= earliestMs && newestMs <= latestMs) {
        this.maxTimestamp = Math.max(header.NO_TIMESTAMP, newestMs);
        return null;
      }
    }
    const cursor = new RecordCursor(bytes, start, bytes.length);
    let maxTimestamp: Long = header.NO_TIMESTAMP;
    let deltasCount = true;
    for (let i = 0; i < this.count; i++) {
      cursor.next();
      const timestamp = fromClientLogAppendTime
        ? batchTimestamp
        : header.timestampAt(baseTimestamp, cursor.timestampDelta);
      if (timestamp > maxTimestamp) maxTimestamp = timestamp;
      if (cursor.offsetDelta !== i) deltasCount = false;
      if (compactedTopic && cursor.keySize < 0) {
        this.#refuseKey(i);
      } else if (createTime && timestamp !== header.NO_TIMESTAMP) {
        const isUnusual = timestamp < earliestMs || timestamp > latestMs;
        if (isUnusual && isOutOfRange(timestamp, nowMs, timestampBeforeMaxMs, timestampAfterMaxMs)) {
          this.#refuseTimestamp(i, timestamp, cursor);
        }
      } else if (fromClientLogAppendTime) {
        this.#refuseTimestampType(i, timestamp, cursor);
      }
    }
    ensureNoneRemaining(cursor);
    this.maxTimestamp = maxTimestamp;
    if (this.#errorCount > 0) return this.#refusal();
    if (!deltasCount && this.#deltasMatter) {
      const message = 'The offset deltas of compressed records must count up from 0';
      return invalid('INVALID_RECORD', message, message);
    }
    return null;
  }

  #refuseKey(batchIndex: number): void {
    const { topic, partition } = this.#options;
    this.#refuse(
      batchIndex,
      `The record has no key, but ${topic}-${partition} is compacted. Give every record a key.`,
      'cleanup.policy',
    );
  }

  #refuseTimestamp(batchIndex: number, timestamp: Long, cursor: RecordCursor): void {
    this.#timestampRefused = true;
    const { timestampBeforeMaxMs, timestampAfterMaxMs } = this.#options;
    const offset = header.baseOffset(this.#batch, 0) + cursor.offsetDelta;
    const earliest = subtractLongs(this.#nowMs, timestampBeforeMaxMs);
    const latest = addLongs(this.#nowMs, timestampAfterMaxMs);
    this.#refuse(
      batchIndex,
      `The record at offset ${offset} has timestamp ${timestamp}, but the topic accepts only [${earliest}, ${latest}]. ` +
        "Check the producer's clock and the topic's timestamp limits.",
      timestamp < earliest ? 'message.timestamp.before.max.ms' : 'message.timestamp.after.max.ms',
    );
  }

  #refuseTimestampType(batchIndex: number, timestamp: Long, cursor: RecordCursor): void {
    this.#timestampRefused = true;
    const offset = header.baseOffset(this.#batch, 0) + cursor.offsetDelta;
    const keySize = this.#reportsNullSize ? cursor.keySize : Math.max(0, cursor.keySize);
    const valueSize = this.#reportsNullSize ? cursor.valueSize : Math.max(0, cursor.valueSize);
    this.#refuse(
      batchIndex,
      `The record at offset ${offset} (timestamp ${timestamp}, key size ${keySize}, value size ${valueSize}) is ` +
        'marked LogAppendTime, which only the broker may set. Send it as CreateTime.',
    );
  }

  #refuse(batchIndex: number, message: string, setting?: RecordSetting): void {
    if (this.#errorCount++ >= RECORD_ERRORS_MAX) return;
    this.#errors.push({ batchIndex, message, ...(setting === undefined ? {} : { setting }) });
  }

  #refusal(): InvalidBatch {
    const shown = this.#errors.slice(0, 3).map(({ batchIndex, message }) => `Record ${batchIndex}: ${message}`);
    const message = this.#timestampRefused
      ? 'The batch was rejected because a record has an invalid timestamp. See the record errors for details.'
      : `The batch was rejected because ${this.#errorCount} of its records failed validation (up to three are ` +
        `listed). ${shown.join(' ')}`;
    const error = this.#timestampRefused ? 'INVALID_TIMESTAMP' : 'INVALID_RECORD';
    return { kind: 'invalid', error, message, recordErrors: this.#errors, reason: message };
  }
}

function patch(
  batch: Buffer,
  lastOffset: number,
  recordsMaxTimestamp: Long,
  nowMs: number,
  options: ValidationOptions,
): Buffer {
  header.setBaseOffset(batch, 0, lastOffset - header.lastOffsetDelta(batch, 0));
  header.setPartitionLeaderEpoch(batch, 0, options.partitionLeaderEpoch);
  const logAppendTime = options.timestampType === 'LogAppendTime';
  const maxTimestamp = logAppendTime ? nowMs : recordsMaxTimestamp;
  const attributes = header.attributes(batch, 0);
  if (header.isLogAppendTime(attributes) !== logAppendTime || header.maxTimestamp(batch, 0) !== maxTimestamp) {
    const kept = header.COMPRESSION_MASK | header.TRANSACTIONAL_FLAG | header.CONTROL_FLAG | header.DELETE_HORIZON_FLAG;
    header.setAttributes(batch, 0, (attributes & kept) | (logAppendTime ? header.LOG_APPEND_TIME_FLAG : 0));
    header.setMaxTimestamp(batch, 0, maxTimestamp);
    header.updateCrc(batch, 0);
  }
  return batch;
}

interface Rebuild {
  /** The position of the first record in the uncompressed bytes. */
  readonly recordsStart: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly nowMs: number;
  readonly maxTimestamp: Long;
  readonly target: CompressionType;
}

/** Rewrites the records with the topic's compression. Throws RecordError where Kafka's batch builder would fail. */
function rebuild(batch: Buffer, bytes: Buffer, to: Rebuild, options: ValidationOptions): Buffer {
  const attributes = header.attributes(batch, 0);
  const transactional = header.isTransactional(attributes);
  const producerId = header.producerId(batch, 0);
  const producerEpoch = header.producerEpoch(batch, 0);
  if (header.isControl(attributes)) throw refusedByBuilder('control records cannot be recompressed');
  if (transactional && producerId === header.NO_PRODUCER_ID)
    throw refusedByBuilder('a transaction without producer id');
  if (producerId !== header.NO_PRODUCER_ID) {
    if (producerEpoch === header.NO_PRODUCER_EPOCH) throw refusedByBuilder('a producer id without epoch');
    if (header.baseSequence(batch, 0) < 0) throw refusedByBuilder('a producer id without sequence');
  }

  const sourceBase = header.baseTimestamp(batch, 0);
  const fromClientLogAppendTime = header.isLogAppendTime(attributes);
  const batchTimestamp = header.maxTimestamp(batch, 0);
  const count = header.recordCount(batch, 0);
  const writer = new RecordWriter(bytes.length + 16 * Math.min(count, bytes.length));
  const cursor = new RecordCursor(bytes, to.recordsStart, bytes.length);
  let baseTimestamp: Long = 0;
  for (let i = 0; i < count; i++) {
    cursor.next();
    const timestamp = fromClientLogAppendTime ? batchTimestamp : header.timestampAt(sourceBase, cursor.timestampDelta);
    if (timestamp < 0 && timestamp !== header.NO_TIMESTAMP) throw refusedByBuilder(`negative timestamp ${timestamp}`);
    if (i === 0) baseTimestamp = timestamp;
    writer.appendEncoded(subtractLongs(timestamp, baseTimestamp), i, bytes, cursor.keyLengthPosition, cursor.end);
  }
  const level = to.target === 'none' || to.target === 'snappy' ? null : options.compressionLevels[to.target];
  return writer.close({
    baseOffset: to.baseOffset,
    lastOffset: to.lastOffset,
    partitionLeaderEpoch: options.partitionLeaderEpoch,
    compressionType: to.target,
    compressionLevel: level,
    timestampType: options.timestampType,
    baseTimestamp,
    maxTimestamp: options.timestampType === 'LogAppendTime' ? to.nowMs : to.maxTimestamp,
    producerId,
    producerEpoch,
    baseSequence: header.baseSequence(batch, 0),
    transactional,
    control: false,
    hasDeleteHorizon: false,
  });
}

function refusedByBuilder(reason: string): RecordError {
  return new RecordError('invalid-record', reason);
}

/** Matches Kafka's check, including its behaviour on int64 overflow. */
function isOutOfRange(timestamp: Long, nowMs: number, beforeMaxMs: Long, afterMaxMs: Long): boolean {
  const ageMs = subtractLongs(nowMs, timestamp);
  return ageMs > beforeMaxMs || subtractLongs(0, ageMs) > afterMaxMs;
}

function tooLarge(size: number, { topic, partition, maxMessageBytes }: ValidationOptions): InvalidBatch {
  return invalid(
    'MESSAGE_TOO_LARGE',
    null,
    `a batch of ${size} bytes for ${topic}-${partition} exceeds max.message.bytes (${maxMessageBytes})`,
  );
}

function invalidRecord(reason: string): InvalidBatch {
  return invalid('INVALID_RECORD', null, reason);
}

function corrupt(reason: string): InvalidBatch {
  return invalid('CORRUPT_MESSAGE', null, reason);
}

function invalid(error: ErrorName, message: string | null, reason: string): InvalidBatch {
  return { kind: 'invalid', error, message, recordErrors: NO_RECORD_ERRORS, reason };
}

/** Converts a RecordError to a result, and rethrows any other error. */
function recordErrorResult(error: unknown): InvalidBatch {
  if (!(error instanceof RecordError)) throw error;
  switch (error.kind) {
    case 'corrupt-batch':
      return corrupt(error.message);
    case 'invalid-record':
    // Apache Kafka returns the uninformative UNKNOWN_SERVER_ERROR here; see docs/deviations.md.
    case 'broken-compression':
      return invalidRecord(error.message);
    case 'oversized-record':
      return invalid('INVALID_RECORD', error.message, error.message);
    case 'unknown-compression':
      return invalid('UNSUPPORTED_COMPRESSION_TYPE', error.message, error.message);
    // Java producers react to this error by splitting the batch. Apache Kafka has no such limit; see
    // docs/deviations.md.
    case 'too-large':
      return invalid('MESSAGE_TOO_LARGE', error.message, error.message);
    default:
      return error.kind satisfies never;
  }
}
