/**
 * Converts stored v2 batches to a message set. Each batch keeps its codec. Headers, transaction markers and empty batches
 * are dropped, and aborted records are kept, because the old formats know nothing of these.
 */
import type { Steps } from '../../../base/steps.ts';
import { LargeRecord } from '../../../wire/records/large-record.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { RecordStream } from '../../../wire/records/record-stream.ts';
import { batches, checkedCompressionType, ensureValidBatch, recordTimestamp } from '../../../wire/records/records.ts';
import type { OldMagic } from './message.ts';
import { MessageWriter } from './message-writer.ts';

/** A large batch is delivered in parts of about 8 MiB, one for each fetch, unless the fetch allows more. */
export const LARGE_BATCH_PART_SIZE = 8_388_608;

export interface DownConversionOptions {
  readonly magic: OldMagic;
  readonly fetchOffset: number;
  /** As in Kafka, the first batch is returned even if it exceeds this size after the conversion. */
  readonly maxBytes: number;
  /** The limit on the stored size of the first batch. */
  readonly firstBatchSizeMax: number;
}

export type DownConversion =
  | { readonly kind: 'messages'; readonly messages: Buffer }
  /** No batch has a record at or after the fetch offset. The search continues at `nextOffset`. */
  | { readonly kind: 'skipped'; readonly nextOffset: number }
  /** The first batch exceeds `firstBatchSizeMax`. */
  | { readonly kind: 'oversized' };

/** Throws RecordError for a batch that cannot be converted, but only if there are no messages to return before it. */
export function* downConvert(stored: Buffer, options: DownConversionOptions): Steps<DownConversion> {
  const parts: Buffer[] = [];
  let size = 0;
  let nextOffset = options.fetchOffset;
  try {
    for (const { position, sizeInBytes } of batches(stored)) {
      yield;
      const batch = stored.subarray(position, position + sizeInBytes);
      // The messages get new CRCs, so the consumer could not detect a corrupt batch itself.
      ensureValidBatch(batch, 0);
      nextOffset = Math.max(nextOffset, header.nextOffset(batch, 0));
      if (header.isControl(header.attributes(batch, 0)) || header.recordCount(batch, 0) === 0) continue;
      if (size === 0 && sizeInBytes > options.firstBatchSizeMax) return { kind: 'oversized' };
      const converted = yield* convertBatch(batch, options);
      const grownSize = converted.parts.reduce((sum, part) => sum + part.length, size);
      if (size > 0 && grownSize > options.maxBytes) break;
      parts.push(...converted.parts);
      size = grownSize;
      if (!converted.isComplete || (size > 0 && size >= options.maxBytes)) break;
    }
  } catch (error) {
    if (size === 0 || !(error instanceof RecordError)) throw error;
  }
  return size === 0 ? { kind: 'skipped', nextOffset } : { kind: 'messages', messages: Buffer.concat(parts, size) };
}

function* convertBatch(
  batch: Buffer,
  { magic, fetchOffset, maxBytes }: DownConversionOptions,
): Steps<{ readonly parts: readonly Buffer[]; readonly isComplete: boolean }> {
  const type = checkedCompressionType(batch);
  if (type === 'zstd') throw new RecordError('unknown-compression', 'Message formats v0 and v1 do not support zstd');
  const baseOffset = header.baseOffset(batch, 0);
  const writer = new MessageWriter(magic, type, header.timestampType(header.attributes(batch, 0)));
  const records = new RecordStream(batch);
  // Like Kafka, this returns an ordinary compressed batch from its start. The consumer skips what it did not request.
  const startOffset = type === 'none' || records.isLarge ? fetchOffset : 0;
  const sizeMax = records.isLarge ? Math.max(maxBytes, LARGE_BATCH_PART_SIZE) : Number.POSITIVE_INFINITY;
  let index = 0;
  try {
    for (; index < records.count && writer.size < sizeMax; index++) {
      const record = records.next() ?? (yield* records.nextInSteps());
      const offset = baseOffset + record.offsetDelta;
      if (offset < startOffset) continue;
      const { key, value } = record instanceof LargeRecord ? yield* record.load() : record;
      const appending = writer.append({ offset, timestamp: recordTimestamp(batch, record.timestampDelta), key, value });
      if (appending !== undefined) yield* appending;
    }
  } finally {
    records.close();
  }
  // Compaction may have removed the batch's last records. A consumer that got only the others could never advance.
  return { parts: writer.lastOffset < fetchOffset ? [] : yield* writer.close(), isComplete: index === records.count };
}
