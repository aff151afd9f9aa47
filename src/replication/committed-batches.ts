/** Copies a partition's committed records, for the control API's snapshots. */
import type { Offset } from '../base/flavor.ts';
import { type Long, subtractLongs } from '../base/long.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import type { ErrorName } from '../wire/errors.ts';
import { BatchRewriter, rewrittenSizeMax } from '../wire/records/batch-rewriter.ts';
import { inLargeBatchQueue } from '../wire/records/large-batch-queue.ts';
import * as batch from '../wire/records/record-batch.ts';
import { RecordStream } from '../wire/records/record-stream.ts';
import { checkedCompressionType, recordTimestamp } from '../wire/records/records.ts';
import type { Partition } from './partition.ts';
import { openTransactions } from './partition-reset.ts';

const READ_BYTES = 256 * 1024;

export interface CommittedBatches {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The batches that have committed records, without their producer IDs and transactional flags. */
  readonly batches: Buffer;
}

/**
 * Reads up to the high watermark, so an open transaction does not hide the committed records that follow it. `count` is
 * called with the size of each batch, and may throw to enforce a limit.
 */
export async function committedBatches(
  partition: Partition,
  { timeBudget, count }: { readonly timeBudget: SliceBudget; readonly count: (bytes: number) => void },
): Promise<CommittedBatches | ErrorName> {
  const startOffset = partition.log.logStartOffset;
  const endOffset = partition.highWatermark;
  const uncommitted = new UncommittedRanges(partition, startOffset, endOffset);
  const copies: Buffer[] = [];
  for (let offset = startOffset; offset < endOffset;) {
    if (timeBudget.isSpent()) await timeBudget.nextIteration();
    const read = await partition.read(offset, READ_BYTES, { minOneBatch: true, endOffset });
    if (read.kind === 'failed') return read.error;
    const { records } = read;
    if (records.length === 0) break;
    for (let position = 0; position < records.length; position += batch.sizeInBytes(records, position)) {
      const stored = records.subarray(position, position + batch.sizeInBytes(records, position));
      if (batch.isControl(batch.attributes(stored, 0)) || uncommitted.includes(stored)) continue;
      const copy =
        batch.baseOffset(stored, 0) < startOffset
          ? await inLargeBatchQueue(timeBudget, async () => runTimeSliced(recordsFrom(stored, startOffset), timeBudget))
          : anonymous(stored);
      if (batch.recordCount(copy, 0) === 0) continue;
      count(copy.length);
      copies.push(copy);
    }
    offset = read.nextOffset;
  }
  return { startOffset, endOffset, batches: Buffer.concat(copies) };
}

/** The offset ranges of the aborted and open transactions. */
class UncommittedRanges {
  /** Each producer's ranges, the last one first. */
  readonly #ranges = new Map<number, { readonly firstOffset: Offset; readonly lastOffset: Offset }[]>();

  constructor(partition: Partition, startOffset: Offset, endOffset: Offset) {
    const aborted = startOffset < endOffset ? partition.log.abortedTransactions(startOffset, endOffset) : [];
    const open = openTransactions(partition).map(({ producerId, currentTransactionStartOffset: firstOffset }) => ({
      producerId,
      firstOffset,
      lastOffset: Number.POSITIVE_INFINITY,
    }));
    for (const range of [...aborted, ...open].reverse()) {
      this.#ranges.getOrInsertComputed(range.producerId, () => []).push(range);
    }
  }

  /** The batches must be passed in offset order. */
  includes(stored: Buffer): boolean {
    const ranges = this.#ranges.get(batch.producerId(stored, 0));
    if (ranges === undefined || !batch.isTransactional(batch.attributes(stored, 0))) return false;
    const offset = batch.baseOffset(stored, 0);
    while (ranges.length > 0 && ranges.at(-1)!.lastOffset < offset) ranges.pop();
    return ranges.length > 0 && ranges.at(-1)!.firstOffset <= offset;
  }
}

/** A batch that kept its producer ID would rewind the sequence of that producer when it is appended again. */
function anonymous(stored: Buffer): Buffer {
  const copy = Buffer.from(stored);
  if (batch.producerId(copy, 0) === batch.NO_PRODUCER_ID) return copy;
  batch.setAttributes(copy, 0, batch.attributes(copy, 0) & ~batch.TRANSACTIONAL_FLAG);
  batch.setProducerId(copy, 0, batch.NO_PRODUCER_ID);
  batch.setProducerEpoch(copy, 0, batch.NO_PRODUCER_EPOCH);
  batch.setBaseSequence(copy, 0, batch.NO_SEQUENCE);
  batch.updateCrc(copy, 0);
  return copy;
}

/** DeleteRecords can move the log start offset into the middle of a batch. */
function* recordsFrom(stored: Buffer, startOffset: Offset): Steps<Buffer> {
  const skippedOffsets = startOffset - batch.baseOffset(stored, 0);
  const records = new RecordStream(stored);
  const compression = { compressionType: checkedCompressionType(stored), compressionLevel: null };
  const writer = new BatchRewriter(records, compression, rewrittenSizeMax(stored));
  let baseTimestamp: Long | null = null;
  let maxTimestamp: Long = batch.NO_TIMESTAMP;
  try {
    for (let i = 0; i < records.count; i++) {
      const record = records.next() ?? (yield* records.nextInSteps());
      if (record.offsetDelta < skippedOffsets) continue;
      const timestamp = recordTimestamp(stored, record.timestampDelta);
      baseTimestamp ??= timestamp;
      if (timestamp > maxTimestamp) maxTimestamp = timestamp;
      const appending = writer.append(
        record,
        subtractLongs(timestamp, baseTimestamp),
        record.offsetDelta - skippedOffsets,
      );
      if (appending !== undefined) yield* appending;
    }
  } finally {
    records.close();
  }
  return yield* writer.close({
    baseOffset: startOffset,
    lastOffset: batch.lastOffset(stored, 0),
    partitionLeaderEpoch: batch.NO_PARTITION_LEADER_EPOCH,
    timestampType: batch.timestampType(batch.attributes(stored, 0)),
    baseTimestamp: baseTimestamp ?? batch.NO_TIMESTAMP,
    maxTimestamp,
    producerId: batch.NO_PRODUCER_ID,
    producerEpoch: batch.NO_PRODUCER_EPOCH,
    baseSequence: batch.NO_SEQUENCE,
    transactional: false,
    control: false,
    hasDeleteHorizon: false,
  });
}
