/**
 * Finds the next record that a consumer would receive from a position. Transaction markers and aborted records take up
 * offsets, and many clients commit only the offset after the last record that they processed. The difference between the
 * end of the log and such a commit never reaches 0, so lag is counted from the next record instead.
 */
import { runToCompletion, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordStream } from '../../../wire/records/record-stream.ts';
import type { ClusterClient } from '../cluster-client.ts';
import type { ISOLATION_LEVELS, LocatedPartition } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { abortedBatchTest, batchesOf, readLargeBatch } from '../records/fetched-batches.ts';
import type { FetchedPartition } from '../records/partition-requests.ts';
import { sendFetch } from '../records/partition-requests.ts';

/** The first request reads little, because the first batch usually has the answer. */
const FIRST_PARTITION_BYTES = 16 * 1024;
const PARTITION_BYTES = 1024 * 1024;
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;
/** The limit per leader. Offsets that were not scanned count as records. */
const SCANNED_BYTES_MAX = 64 * 1024 * 1024;

export interface LogPosition extends LocatedPartition {
  readonly offset: number;
  readonly endOffset: number;
}

export interface NextRecord {
  /** It is the end offset if no record is left. */
  offset: number;
  /** Every offset from `offset` to this one counts as a record. */
  lastConsecutiveOffset?: number;
  /** Whether an open transaction keeps a `read_committed` consumer from reading this offset. */
  isBlocked: boolean;
  /** Whether a transaction's batch was skipped. Compaction also leaves offsets without records. */
  skipsTransaction?: boolean;
  /** Whether such a batch had aborted records, as opposed to a marker. */
  skipsAborted?: boolean;
  /** The timestamp of the first record in the batch of `offset`. */
  timestampMs?: number;
}

type Scan = LogPosition & NextRecord;

type Isolation = keyof typeof ISOLATION_LEVELS;

/** Returns the next record of each position, by partition name. */
export async function nextRecords(
  client: ClusterClient,
  positions: readonly LogPosition[],
  isolation: Isolation = 'read_committed',
): Promise<Map<string, NextRecord>> {
  const scans = positions.map((position) => ({ ...position, isBlocked: false }));
  const readable = scans.filter(({ topic }) => !client.isDenied('READ', 'TOPIC', topic));
  await Promise.all(
    [...Map.groupBy(readable, ({ leader }) => leader!)].map(([leader, led]) => scanAt(client, leader, led, isolation)),
  );
  return new Map(scans.map((scan) => [partitionName(scan), scan]));
}

async function scanAt(
  client: ClusterClient,
  leader: number,
  scans: readonly Scan[],
  isolation: Isolation,
): Promise<void> {
  const unfinished = new Map(scans.map((scan) => [partitionName(scan), scan]));
  const budget = timeSlices(client.waits);
  let partitionMaxBytes = FIRST_PARTITION_BYTES;
  for (let scannedBytes = 0; unfinished.size > 0 && scannedBytes < SCANNED_BYTES_MAX;) {
    const topics = [...Map.groupBy(unfinished.values(), ({ topic }) => topic)].map(([topic, ofTopic]) => ({
      topic,
      offsets: ofTopic.map(({ partition, offset }) => [partition, offset] as const),
    }));
    const limits = { maxBytes: RESPONSE_BYTES_MAX, partitionMaxBytes };
    const body = await sendFetch(client, leader, { topics, isolation, ...limits });
    let hasProgressed = false;
    for (const { topic, partitions } of body.responses) {
      for (const fetched of partitions) {
        const name = partitionName({ topic, partition: fetched.partitionIndex });
        const scan = unfinished.get(name);
        if (scan === undefined) continue;
        const from = scan.offset;
        // After an error, such as a missing Read permission, the remaining offsets count as records.
        if (fetched.errorCode !== 0) scan.lastConsecutiveOffset = scan.endOffset;
        const isFinished = fetched.errorCode !== 0 || (await advance(client, scan, fetched));
        if (budget.isSpent()) await budget.nextIteration();
        if (isFinished) unfinished.delete(name);
        hasProgressed ||= isFinished || scan.offset > from;
        scannedBytes += fetched.records?.length ?? 0;
      }
    }
    if (!hasProgressed) return;
    partitionMaxBytes = PARTITION_BYTES;
  }
}

/** Moves the scan past the batches that a consumer would skip. Returns whether the scan is finished. */
async function advance(client: ClusterClient, scan: Scan, fetched: FetchedPartition): Promise<boolean> {
  const { lastStableOffset } = fetched;
  const isAborted = abortedBatchTest(fetched);
  for (const batch of batchesOf(fetched)) {
    if (header.magic(batch, 0) !== header.CURRENT_MAGIC) return true;
    const hasAborted = isAborted(batch);
    const isMarker = header.isControl(header.attributes(batch, 0));
    if (hasAborted && !isMarker) scan.skipsAborted = true;
    if (!hasAborted && !isMarker) {
      const offset = await firstRecordFrom(client, batch, scan.offset);
      if (offset !== null) {
        scan.offset = Math.min(offset, scan.endOffset);
        scan.timestampMs = Number(header.baseTimestamp(batch, 0));
        scan.lastConsecutiveOffset = lastConsecutiveOffsetIn(fetched, scan.offset);
        return true;
      }
    } else scan.skipsTransaction = true;
    scan.offset = Math.min(Math.max(scan.offset, header.nextOffset(batch, 0)), scan.endOffset);
  }
  scan.isBlocked = scan.offset < scan.endOffset && lastStableOffset >= 0 && scan.offset >= lastStableOffset;
  return scan.offset === scan.endOffset || scan.isBlocked;
}

/** Returns the last fetched offset before the first marker, aborted record or gap that follows the record at `offset`. */
function lastConsecutiveOffsetIn(fetched: FetchedPartition, offset: number): number {
  const isAborted = abortedBatchTest(fetched);
  let last = offset;
  for (const batch of batchesOf(fetched)) {
    if (header.magic(batch, 0) !== header.CURRENT_MAGIC || header.baseOffset(batch, 0) > last + 1) break;
    const isSkipped = isAborted(batch) || header.isControl(header.attributes(batch, 0));
    const isCompacted = header.recordCount(batch, 0) <= header.lastOffsetDelta(batch, 0);
    if (!isSkipped && !isCompacted) last = Math.max(last, header.lastOffset(batch, 0));
  }
  return last;
}

/** Only a batch from which compaction has removed records needs to be opened. */
function firstRecordFrom(
  { waits }: ClusterClient,
  batch: Buffer,
  offset: number,
): number | null | Promise<number | null> {
  const baseOffset = header.baseOffset(batch, 0);
  if (header.recordCount(batch, 0) > header.lastOffsetDelta(batch, 0)) {
    return offset <= header.lastOffset(batch, 0) ? Math.max(offset, baseOffset) : null;
  }
  const records = new RecordStream(batch);
  const steps = firstOffsetIn(records, { baseOffset, offset });
  return records.isLarge ? readLargeBatch(waits, steps, timeSlices(waits)) : runToCompletion(steps);
}

function* firstOffsetIn(
  records: RecordStream,
  { baseOffset, offset }: { readonly baseOffset: number; readonly offset: number },
): Steps<number | null> {
  try {
    for (let i = 0; i < records.count; i++) {
      const { offsetDelta } = records.next() ?? (yield* records.nextInSteps());
      if (baseOffset + offsetDelta >= offset) return baseOffset + offsetDelta;
    }
    return null;
  } finally {
    records.close();
  }
}
