import { addLongs, type Long, subtractLongs } from '../base/long.ts';
import { runToCompletion, type Steps } from '../base/steps.ts';
import type { ErrorName } from '../wire/errors.ts';
import { isSaturated } from '../wire/int64.ts';
import { BatchRewriter, QUICK_SIZE_MAX } from '../wire/records/batch-rewriter.ts';
import { pieceSize } from '../wire/records/compression.ts';
import { LargeRecord } from '../wire/records/large-record.ts';
import { isLargeByHeader, ordinaryRecordBytes } from '../wire/records/ordinary-batch.ts';
import type { CompressionType, TimestampType } from '../wire/records/record-batch.ts';
import * as header from '../wire/records/record-batch.ts';
import { RecordCursor } from '../wire/records/record-cursor.ts';
import { RecordError } from '../wire/records/record-error.ts';
import { ensureRecordSizes, isCompressed } from '../wire/records/record-size-limit.ts';
import { RecordStream, type StreamedRecord } from '../wire/records/record-stream.ts';
import { summarizeRecords } from '../wire/records/record-summary.ts';
import { batchSizeAt, checkedRecordCount, ensureNoneRemaining, recordTimestamp } from '../wire/records/records.ts';

/**
 * Validates a batch of magic 2 before the leader appends it, and assigns its offsets and timestamps. This corresponds
 * to Kafka's LogValidator and the checks that UnifiedLog runs before it.
 *
 * A batch is normally patched in place. Its records are scanned as bytes, and its base offset and leader epoch are
 * overwritten, which leaves the CRC valid. Changing the attributes or the max timestamp requires a new CRC, so they are
 * written only if their values must change. Records are rewritten only if the topic requires a different compression.
 *
 * An ordinary batch is validated in one call. A large one is validated as a stream, in steps (ordinary-batch.ts).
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
  readonly compressionLevels: { readonly gzip: number; readonly zstd: number };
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
  /** The size after recompression, if that exceeded a limit. It is a lower bound if recompression stopped early. */
  readonly rewrittenSize?: number | undefined;
}

export type ValidationResult = ValidBatch | InvalidBatch;

/** The first version of Produce that allows zstd compression (KIP-110). */
const ZSTD_PRODUCE_VERSION_MIN = 7;
/** The maximum number of record errors that a response lists. The response's error message still counts all errors. */
const RECORD_ERRORS_MAX = 10_000;
/** An uncompressed batch of at most this size is ordinary, whatever the topic's compression. */
const ALWAYS_ORDINARY_SIZE = 32 * 1024;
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
  const started = startValidation(records, baseOffset, nowMs, options);
  return 'kind' in started ? started : runToCompletion(started);
}

/** Like `validateAndAssignOffsets`, but returns steps for a large batch, so that the caller can time-slice them. */
export function startValidation(
  records: Buffer,
  baseOffset: number,
  nowMs: number,
  options: ValidationOptions,
): ValidationResult | Steps<ValidationResult> {
  try {
    return validate(records, baseOffset, nowMs, options);
  } catch (error) {
    return recordErrorResult(error);
  }
}

/** Whether `startValidation` may return steps. `records` must have passed `validateProduceRecords`. */
export function mayBeLarge(records: Buffer): boolean {
  return records.length > ALWAYS_ORDINARY_SIZE || isCompressed(records, 0);
}

/** Moves a batch that was validated earlier to its final offsets and leader epoch. The CRC covers neither. */
export function reassignOffsets(valid: ValidBatch, baseOffset: number, leaderEpoch: number): ValidBatch {
  const { records } = valid;
  header.setPartitionLeaderEpoch(records, 0, leaderEpoch);
  const shift = baseOffset - valid.baseOffset;
  if (shift === 0) return valid;
  header.setBaseOffset(records, 0, header.baseOffset(records, 0) + shift);
  return { ...valid, baseOffset, lastOffset: valid.lastOffset + shift };
}

/** A batch whose header is valid, and how it will be stored. */
interface Append {
  readonly batch: Buffer;
  readonly baseOffset: number;
  readonly nowMs: number;
  readonly options: ValidationOptions;
  readonly target: CompressionType;
  /** Whether the batch keeps its records as they are. */
  readonly inPlace: boolean;
}

/** Throws RecordError. */
function validate(
  records: Buffer,
  baseOffset: number,
  nowMs: number,
  options: ValidationOptions,
): ValidationResult | Steps<ValidationResult> {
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
  const append: Append = { batch, baseOffset, nowMs, options, target: inPlace ? source : target, inPlace };
  const isPlain = source === 'none';

  // Uncompressed records, the common case, are scanned in place.
  const bytes = isPlain ? batch : ordinaryRecordBytes(batch, true);
  if (bytes === null || isLargeByHeader(batch, source))
    return withRecordErrors(validateLarge(append, validatorOf(append, source, target)));
  if (!isPlain) ensureRecordSizes(bytes, header.recordCount(batch, 0), options.maxDecompressedMessageBytes);

  const start = isPlain ? header.recordsPosition(0) : 0;
  let maxTimestamp: Long | null = maxTimestampIfValid(append, bytes, start);
  if (maxTimestamp === null) {
    const validator = validatorOf(append, source, target);
    const recordErrors = validator.run(bytes, start);
    if (recordErrors !== null) return recordErrors;
    maxTimestamp = validator.maxTimestamp;
  }

  if (inPlace) return accepted(append, patch(append, maxTimestamp), maxTimestamp);
  const isQuick = bytes.length <= Math.min(pieceSize(target, compressionLevel(append)), QUICK_SIZE_MAX);
  const rebuilding = rebuild(append, maxTimestamp, isQuick && !isPlain ? bytes : undefined);
  return isQuick ? runToCompletion(rebuilding) : withRecordErrors(rebuilding);
}

/**
 * Most batches are valid as a whole, which a summary shows without a check of each record. Returns null if the records
 * must be checked one by one.
 */
function maxTimestampIfValid({ batch, nowMs, options }: Append, bytes: Buffer, start: number): number | null {
  const baseTimestamp = header.baseTimestamp(batch, 0);
  if (typeof baseTimestamp !== 'number' || header.isLogAppendTime(header.attributes(batch, 0))) return null;
  const summary = summarizeRecords(bytes, start, header.recordCount(batch, 0));
  if (summary === null || (options.compactedTopic && summary.hasNullKey)) return null;
  const newestMs = baseTimestamp + summary.timestampDeltaMax;
  const isInRange =
    baseTimestamp + summary.timestampDeltaMin >= earliestMs(nowMs, options) && newestMs <= latestMs(nowMs, options);
  return isInRange ? Math.max(header.NO_TIMESTAMP, newestMs) : null;
}

/** A timestamp from `earliestMs` to `latestMs` is certainly valid, and skips the slower check with exact int64 arithmetic. */
function earliestMs(nowMs: number, { timestampBeforeMaxMs }: ValidationOptions): number {
  return typeof timestampBeforeMaxMs === 'number' ? nowMs - timestampBeforeMaxMs : 0;
}

function latestMs(nowMs: number, { timestampAfterMaxMs }: ValidationOptions): number {
  return nowMs + (typeof timestampAfterMaxMs === 'number' ? Math.min(timestampAfterMaxMs, nowMs) : nowMs);
}

function validatorOf({ batch, nowMs, options, inPlace }: Append, source: CompressionType, target: CompressionType) {
  return new RecordValidator(batch, nowMs, options, source !== 'none' || target !== 'none', inPlace);
}

/** Throws RecordError. */
function* validateLarge(append: Append, validator: RecordValidator): Steps<ValidationResult> {
  const recordErrors = yield* validator.runInSteps();
  if (recordErrors !== null) return recordErrors;
  const { maxTimestamp } = validator;
  return append.inPlace
    ? accepted(append, patch(append, maxTimestamp), maxTimestamp)
    : yield* rebuild(append, maxTimestamp);
}

function* withRecordErrors(steps: Steps<ValidationResult>): Steps<ValidationResult> {
  try {
    return yield* steps;
  } catch (error) {
    return recordErrorResult(error);
  }
}

function accepted(append: Append, stored: Buffer, maxTimestamp: Long): ValidationResult {
  const { batch, baseOffset, nowMs, options, inPlace } = append;
  const attributes = header.attributes(batch, 0);
  const recordCount = header.recordCount(batch, 0);
  if (!inPlace && options.origin !== 'raft-leader' && stored.length > options.maxMessageBytes) {
    return { ...tooLarge(stored.length, options), rewrittenSize: stored.length };
  }
  const logAppendTime = options.timestampType === 'LogAppendTime';
  return {
    kind: 'valid',
    records: stored,
    baseOffset,
    lastOffset: baseOffset + recordCount - 1,
    recordCount,
    maxTimestampMs: logAppendTime ? nowMs : maxTimestamp,
    logAppendTimeMs: logAppendTime ? nowMs : header.NO_TIMESTAMP,
    producerId: header.producerId(stored, 0),
    producerEpoch: header.producerEpoch(stored, 0),
    baseSequence: header.baseSequence(stored, 0),
    lastSequence: header.lastSequence(stored, 0),
    transactional: header.isTransactional(attributes),
    control: header.isControl(attributes),
    compressionType: append.target,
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
  #deltasCount = true;
  readonly #baseTimestamp: Long;
  /** The timestamp of every record if the client marked the batch as LogAppendTime, and otherwise null. */
  readonly #clientAppendTime: Long | null;
  readonly #earliestMs: number;
  readonly #latestMs: number;

  constructor(batch: Buffer, nowMs: number, options: ValidationOptions, compression: boolean, inPlace: boolean) {
    this.#batch = batch;
    this.#nowMs = nowMs;
    this.#options = options;
    this.count = header.recordCount(batch, 0);
    this.#deltasMatter = compression && inPlace;
    this.#reportsNullSize = inPlace && header.compressionType(header.attributes(batch, 0)) !== 'none';
    this.#baseTimestamp = header.baseTimestamp(batch, 0);
    this.#clientAppendTime = header.isLogAppendTime(header.attributes(batch, 0)) ? header.maxTimestamp(batch, 0) : null;
    this.#earliestMs = earliestMs(nowMs, options);
    this.#latestMs = latestMs(nowMs, options);
  }

  /** Returns the errors of individual records. Throws RecordError if `bytes` has malformed records from `start` on. */
  run(bytes: Buffer, start: number): InvalidBatch | null {
    const cursor = new RecordCursor(bytes, start, bytes.length);
    for (let i = 0; i < this.count; i++) {
      cursor.next();
      this.#check(i, cursor);
    }
    ensureNoneRemaining(cursor);
    return this.#verdict();
  }

  /** Like `run`, for a large batch. */
  *runInSteps(): Steps<InvalidBatch | null> {
    const recordSizeMax = this.#options.maxDecompressedMessageBytes;
    const records = new RecordStream(this.#batch, { recordSizeMax, isStrict: true, decompressed: null });
    try {
      for (let i = 0; i < this.count; i++) {
        const record = records.next() ?? (yield* records.nextInSteps());
        if (record instanceof LargeRecord) yield* record.inspect();
        this.#check(i, record);
      }
      yield* records.ensureNoneRemaining();
    } finally {
      records.close();
    }
    return this.#verdict();
  }

  #check(batchIndex: number, record: StreamedRecord): void {
    const { compactedTopic, timestampType, timestampBeforeMaxMs, timestampAfterMaxMs } = this.#options;
    const timestamp = this.#clientAppendTime ?? header.timestampAt(this.#baseTimestamp, record.timestampDelta);
    if (timestamp > this.maxTimestamp) this.maxTimestamp = timestamp;
    if (record.offsetDelta !== batchIndex) this.#deltasCount = false;
    if (compactedTopic && record.keySize < 0) {
      this.#refuseKey(batchIndex);
    } else if (timestampType === 'CreateTime' && timestamp !== header.NO_TIMESTAMP) {
      const isUnusual = timestamp < this.#earliestMs || timestamp > this.#latestMs;
      if (isUnusual && isOutOfRange(timestamp, this.#nowMs, timestampBeforeMaxMs, timestampAfterMaxMs)) {
        this.#refuseTimestamp(batchIndex, timestamp, record);
      }
    } else if (this.#clientAppendTime !== null) {
      this.#refuseTimestampType(batchIndex, timestamp, record);
    }
  }

  #verdict(): InvalidBatch | null {
    if (this.#errorCount > 0) return this.#refusal();
    if (!this.#deltasCount && this.#deltasMatter) {
      const message = 'The offset deltas of compressed records must count up from 0';
      return invalid('INVALID_RECORD', message, message);
    }
    return null;
  }

  #refuseKey(batchIndex: number): void {
    if (!this.#countError()) return;
    const { topic, partition } = this.#options;
    this.#refuse(
      batchIndex,
      `The record has no key, but ${topic}-${partition} is compacted. Give every record a key.`,
      'cleanup.policy',
    );
  }

  #refuseTimestamp(batchIndex: number, timestamp: Long, cursor: StreamedRecord): void {
    this.#timestampRefused = true;
    if (!this.#countError()) return;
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

  #refuseTimestampType(batchIndex: number, timestamp: Long, cursor: StreamedRecord): void {
    this.#timestampRefused = true;
    if (!this.#countError()) return;
    const offset = header.baseOffset(this.#batch, 0) + cursor.offsetDelta;
    const keySize = this.#reportsNullSize ? cursor.keySize : Math.max(0, cursor.keySize);
    const valueSize = this.#reportsNullSize ? cursor.valueSize : Math.max(0, cursor.valueSize);
    this.#refuse(
      batchIndex,
      `The record at offset ${offset} (timestamp ${timestamp}, key size ${keySize}, value size ${valueSize}) is ` +
        'marked LogAppendTime, which only the broker may set. Send it as CreateTime.',
    );
  }

  /** Returns whether the response lists this error. */
  #countError(): boolean {
    return this.#errorCount++ < RECORD_ERRORS_MAX;
  }

  #refuse(batchIndex: number, message: string, setting?: RecordSetting): void {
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

function patch({ batch, baseOffset, nowMs, options }: Append, recordsMaxTimestamp: Long): Buffer {
  const lastOffset = baseOffset + header.recordCount(batch, 0) - 1;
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

function compressionLevel({ target, options }: Append): number | null {
  return target === 'gzip' || target === 'zstd' ? options.compressionLevels[target] : null;
}

/**
 * Rewrites the records with the topic's compression. `decompressed` saves decompressing them again, if the steps run
 * without a pause. Throws RecordError where Kafka's batch builder would fail.
 */
function* rebuild(append: Append, maxTimestamp: Long, decompressed?: Buffer): Steps<ValidationResult> {
  const { batch, baseOffset, nowMs, options } = append;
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

  const records = new RecordStream(batch, { decompressed });
  const compression = { compressionType: append.target, compressionLevel: compressionLevel(append) };
  const sizeMax = options.origin === 'raft-leader' ? Number.POSITIVE_INFINITY : options.maxMessageBytes;
  const writer = new BatchRewriter(records, compression, sizeMax);
  let baseTimestamp: Long = 0;
  try {
    for (let i = 0; i < records.count; i++) {
      const record = records.next() ?? (yield* records.nextInSteps());
      const timestamp = recordTimestamp(batch, record.timestampDelta);
      if (timestamp < 0 && timestamp !== header.NO_TIMESTAMP) throw refusedByBuilder(`negative timestamp ${timestamp}`);
      if (i === 0) baseTimestamp = timestamp;
      const appending = writer.append(record, subtractLongs(timestamp, baseTimestamp), i);
      if (appending !== undefined) yield* appending;
    }
  } finally {
    records.close();
  }
  const stored = yield* writer.close({
    baseOffset,
    lastOffset: baseOffset + records.count - 1,
    partitionLeaderEpoch: options.partitionLeaderEpoch,
    timestampType: options.timestampType,
    baseTimestamp,
    maxTimestamp: options.timestampType === 'LogAppendTime' ? nowMs : maxTimestamp,
    producerId,
    producerEpoch,
    baseSequence: header.baseSequence(batch, 0),
    transactional,
    control: false,
    hasDeleteHorizon: false,
  });
  return accepted(append, stored, maxTimestamp);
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
      return invalidRecord(error.message);
    // Apache Kafka returns the uninformative UNKNOWN_SERVER_ERROR here; see docs/reference/deviations.md.
    case 'broken-compression':
      return invalidRecord(`the batch is marked as compressed, but decompression failed (${error.message})`);
    case 'oversized-record':
      return invalid('INVALID_RECORD', error.message, error.message);
    case 'unknown-compression':
      return invalid('UNSUPPORTED_COMPRESSION_TYPE', error.message, error.message);
    // Only rewriting a batch with the topic's compression has a size limit, which is `max.message.bytes`.
    case 'too-large':
      return { ...invalid('MESSAGE_TOO_LARGE', null, error.message), rewrittenSize: error.size };
    default:
      return error.kind satisfies never;
  }
}
