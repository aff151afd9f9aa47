/** Divides records into the batches of each partition, and refuses records that the topic would reject. */

import { quoted } from '../../../base/phrases.ts';
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../../base/steps.ts';
import { type CompressionType, RECORD_BATCH_OVERHEAD } from '../../../wire/records/record-batch.ts';
import { varintSize } from '../../../wire/records/record-writer.ts';
import { buildBatch, type RecordInput } from '../../../wire/records/records.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Partitioner } from '../../public/schemas.ts';
import { lacksSchemaId } from '../schemas/unused-subjects.ts';
import { compressedBatch } from './compressed-batch.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { partitionOf } from './partitioner.ts';
import { type TargetPreview, type TargetTopic, unknownPartition } from './target-topics.ts';

export interface PlannedBatch {
  /** The positions of the batch's records in the input. */
  readonly indexes: number[];
  /** An upper bound of the batch's size before compression. */
  bytes: number;
  headerCount: number;
}

export interface PlanOptions {
  /** Names the record at an index, for error messages. */
  readonly nameOf: (index: number) => string;
  readonly compression: CompressionType;
  readonly partitioner: Partitioner | undefined;
  /**
   * Spreads the records for which the partitioner has no partition. Otherwise they go to partition 0, so that they are
   * read in the order in which they were written, and a test behaves the same in every run.
   */
  readonly nextPartition: (() => number) | null;
}

type RecordChecks = Pick<PlanOptions, 'nameOf' | 'compression'>;

const BATCH_BYTES = 1024 * 1024;
/** A batch is built without a pause, and tiny headers cost far more time than their bytes suggest. */
const BATCH_HEADERS = 50_000;
/** The size of a batch if the topic's limit is unknown. It equals the Java client's default `batch.size`. */
const CAUTIOUS_BATCH_BYTES = 16 * 1024;
/** The attributes, the timestamp delta and the offset delta take 3 bytes in a batch's first record, and at most 16. */
const PREFIX_BYTES = { first: 3, max: 16 } as const;

/** Returns each partition's batches in order. */
export function* planBatches(
  topic: TargetTopic,
  records: readonly EncodedRecord[],
  options: PlanOptions,
): Steps<Map<number, PlannedBatch[]>> {
  const { nameOf, partitioner, nextPartition } = options;
  const partitionCount = topic.metadata.partitions.length;
  const batchBytes = Math.min(topic.batchBytesMax ?? CAUTIOUS_BATCH_BYTES, BATCH_BYTES);
  const plan = new Map<number, PlannedBatch[]>();
  const openBatches = new Array<PlannedBatch | undefined>(partitionCount);
  for (let index = 0; index < records.length; index++) {
    const record = records[index]!;
    const partition =
      record.partition ??
      (record.key === null && nextPartition !== null
        ? nextPartition()
        : partitionOf(record.key, partitionCount, partitioner)) ??
      nextPartition?.() ??
      0;
    const contentBytes = contentSize(record);
    if (partition >= partitionCount) {
      throw refusal(nameOf(index), unknownPartition(topic.metadata, partition), 'UNKNOWN_TOPIC_OR_PARTITION');
    }
    assertKeyed(topic, record, nameOf, index);
    const plainBytes = loneBatchSize(contentBytes);
    if (plainBytes > (topic.batchBytesMax ?? plainBytes))
      yield* assertFitsCompressed(topic, { record, index, plainBytes }, options);
    const bytes = withLength(PREFIX_BYTES.max + contentBytes);
    const headerCount = record.headers.length;
    let batch = openBatches[partition];
    if (batch === undefined || batch.bytes + bytes > batchBytes || batch.headerCount + headerCount > BATCH_HEADERS) {
      batch = { indexes: [], bytes: RECORD_BATCH_OVERHEAD, headerCount: 0 };
      openBatches[partition] = batch;
      plan.getOrInsertComputed(partition, () => []).push(batch);
    }
    batch.indexes.push(index);
    batch.bytes += bytes;
    batch.headerCount += headerCount;
    if ((index + 1) % CHEAP_ITEMS_PER_STEP === 0 || headerCount > CHEAP_ITEMS_PER_STEP) yield;
  }
  return plan;
}

export function recordInput({ key, value, headers, timestamp }: EncodedRecord): RecordInput {
  const named = headers.length === 0 ? undefined : headers.map(([name, item]) => ({ key: name, value: item }));
  return { key, value, timestamp, headers: named };
}

/** The size of an uncompressed batch that has only this record. */
export function loneBatchSizeOf(record: EncodedRecord): number {
  return loneBatchSize(contentSize(record));
}

/** Throws for the first record that `planBatches` or the broker would refuse, whichever partition it went to. */
export function* checkRecords(
  topic: TargetPreview,
  records: readonly EncodedRecord[],
  options: RecordChecks & { readonly nowMs: number },
): Steps<void> {
  const { nameOf, nowMs } = options;
  for (const [index, record] of records.entries()) {
    assertKeyed(topic, record, nameOf, index);
    const plainBytes = loneBatchSizeOf(record);
    if (plainBytes > (topic.batchBytesMax ?? plainBytes))
      yield* assertFitsCompressed(topic, { record, index, plainBytes }, options);
    const aheadMs = Number(record.timestamp ?? nowMs) - nowMs;
    const side = aheadMs < 0 ? 'before' : 'after';
    if (Math.abs(aheadMs) > topic.marginsMs[side]) {
      const problem = `Its timestamp is further from now than message.timestamp.${side}.max.ms of topic ${quoted(topic.name)} allows.`;
      throw refusal(nameOf(index), `${problem} Raise that setting, or use the current time.`, 'INVALID_TIMESTAMP');
    }
    const plain = topic.validated.find((field) => lacksSchemaId(field, record[field], record.headers));
    if (plain !== undefined) {
      const problem = `Its ${plain} has no schema id, which confluent.${plain}.schema.validation of topic ${quoted(topic.name)} requires.`;
      throw refusal(nameOf(index), `${problem} Leave such records out, or turn that setting off.`, 'INVALID_RECORD');
    }
    if ((index + 1) % CHEAP_ITEMS_PER_STEP === 0 || record.headers.length > CHEAP_ITEMS_PER_STEP) yield;
  }
}

function loneBatchSize(contentBytes: number): number {
  return RECORD_BATCH_OVERHEAD + withLength(PREFIX_BYTES.first + contentBytes);
}

function assertKeyed(
  { name, isCompacted }: TargetTopic,
  record: EncodedRecord,
  nameOf: (index: number) => string,
  index: number,
): void {
  if (isCompacted && record.key === null) {
    throw refusal(nameOf(index), `Topic ${quoted(name)} is compacted, so every record needs a key.`, 'INVALID_RECORD');
  }
}

/** A record that is too large gets a batch of its own, so its compressed size is known before anything is written. */
function* assertFitsCompressed(
  { name, batchBytesMax }: TargetTopic,
  { record, index, plainBytes }: { record: EncodedRecord; index: number; plainBytes: number },
  { compression, nameOf }: RecordChecks,
): Steps<void> {
  let bytes = plainBytes;
  if (compression !== 'none') {
    yield;
    bytes = (yield* compressedBatch(buildBatch({ nowMs: 0, records: [recordInput(record)] }), compression)).length;
  }
  if (batchBytesMax !== null && bytes > batchBytesMax) {
    const size = compression === 'none' ? `${bytes} bytes` : `${bytes} bytes with ${compression}`;
    const problem = `It takes ${size}, but max.message.bytes of topic ${quoted(name)} is ${batchBytesMax}.`;
    throw refusal(nameOf(index), `${problem} Raise that setting, or send less.`, 'MESSAGE_TOO_LARGE');
  }
}

function refusal(record: string, problem: string, kafkaError: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `Cannot write ${record}. ${problem}`, { kafkaError });
}

/** The encoded size of a record's key, value and headers. */
function contentSize({ key, value, headers }: EncodedRecord): number {
  let bytes = withLength(key?.length ?? 0) + withLength(value?.length ?? 0) + varintSize(headers.length);
  if (headers.length === 0) return bytes;
  for (const [name, item] of headers) bytes += withLength(Buffer.byteLength(name)) + withLength(item?.length ?? 0);
  return bytes;
}

function withLength(bytes: number): number {
  return varintSize(bytes) + bytes;
}
