/**
 * Empties a partition and refills it under connected clients, for the control API's reset. Offsets only move forward,
 * and the producer state is kept, so no client sees anything that it would have to recover from.
 */
import type { Offset } from '../base/flavor.ts';
import type { ErrorName } from '../wire/errors.ts';
import * as batch from '../wire/records/record-batch.ts';
import { buildBatch } from '../wire/records/records.ts';
import { OffsetWaits } from './offset-waits.ts';
import type { Partition } from './partition.ts';
import type { ActiveProducer } from './replica-log.ts';
import { type EndServices, endTransaction, type TransactionEnd } from './transactions.ts';

const APPEND_BYTES_MAX = 1024 * 1024;
const CONTINUE_TIMEOUT_MS = 60_000;
/** The largest offset range of one batch. */
const OFFSET_RANGE_MAX = 0x7fff_ffff;

export function openTransactions(partition: Partition): ActiveProducer[] {
  if (partition.lastStableOffset === partition.log.logEndOffset) return [];
  return partition.log.activeProducers().filter((producer) => producer.currentTransactionStartOffset >= 0);
}

/**
 * Returns the markers that abort the partition's open transactions without the producers noticing. The markers keep the
 * producer epoch, and the coordinator still counts each transaction as ongoing. A producer can therefore go on to send,
 * commit or abort, and a commit covers only what it sends from now on. An abort by the coordinator would fence it.
 */
export function silentAborts(partition: Partition): TransactionEnd[] {
  return openTransactions(partition).map(({ producerId, producerEpoch, coordinatorEpoch }) => ({
    producerId,
    producerEpoch,
    coordinatorEpoch: Math.max(coordinatorEpoch, 0),
    committed: false,
    transactionVersion: 0,
  }));
}

/** Resolves with NONE when everything that the leader has appended so far is committed. */
export async function untilCommitted(
  { timer }: Pick<EndServices, 'timer'>,
  partition: Partition,
  timeoutMs: number,
): Promise<ErrorName> {
  const outcome = { error: partition.checkLeadership(-1, true) };
  if (outcome.error !== 'NONE') return outcome.error;
  const waits = new OffsetWaits(outcome);
  waits.add(partition, 'committed', partition.log.logEndOffset, (error) => {
    outcome.error = error;
  });
  return (await waits.whenSettled(timer, timeoutMs)).error;
}

/**
 * Aborts the open transactions and moves the log start offset to the log end, whatever the cleanup policy. If the log
 * ends before `offsetMin`, it skips to that offset. The caller checkpoints the new log start offset.
 */
export async function emptyPartition(
  services: EndServices,
  partition: Partition,
  { offsetMin, timeoutMs }: { readonly offsetMin: Offset; readonly timeoutMs: number },
): Promise<ErrorName> {
  const leadership = partition.checkLeadership(-1, true);
  if (leadership !== 'NONE') return leadership;
  const { leaderEpoch } = partition;
  // The markers are appended synchronously, and the wait below covers their replication.
  for (const end of silentAborts(partition)) void endTransaction(services, partition, end);
  if (openTransactions(partition).length > 0) {
    return partition.hasEnoughInSyncReplicas ? 'KAFKA_STORAGE_ERROR' : 'NOT_ENOUGH_REPLICAS';
  }
  const skipped = skipTo(partition, offsetMin, services.clock.nowMs());
  if (skipped !== 'NONE') return skipped;
  const endOffset = partition.log.logEndOffset;
  // An abort releases the committed records after it. This keeps them from the fetches that are waiting.
  partition.resetOffset = endOffset;
  const committed = await untilCommitted(services, partition, timeoutMs);
  const error = committed === 'NONE' ? partition.checkLeadership(leaderEpoch, true) : committed;
  if (error === 'NONE') partition.deleteRecordsBefore(endOffset);
  return error;
}

/** Makes a new partition start at `offset`. A later leader only learns that the offsets before it never had records. */
export function continueAt(services: EndServices, partition: Partition, offset: Offset): void {
  const { logStartOffset, logEndOffset } = partition.log;
  if (logEndOffset > 0) partition.resetOffset = Math.max(partition.resetOffset, Math.min(offset, logStartOffset));
  else if (offset > 0) void emptyPartition(services, partition, { offsetMin: offset, timeoutMs: CONTINUE_TIMEOUT_MS });
}

/** Covers the offsets up to `offset` with empty batches, like those that compaction leaves, so that followers skip too. */
function skipTo(partition: Partition, offset: Offset, nowMs: number): ErrorName {
  while (partition.log.logEndOffset < offset) {
    const baseOffset = partition.log.logEndOffset;
    const lastOffset = Math.min(offset, baseOffset + OFFSET_RANGE_MAX) - 1;
    const empty = buildBatch({ baseOffset, lastOffset, maxTimestamp: nowMs, nowMs, records: [] });
    const { error } = appendCopies(partition, empty, nowMs);
    if (error !== 'NONE') return error;
  }
  return 'NONE';
}

/**
 * Appends copies of the first batches of `batches`, each directly after the previous one, and returns the rest. The
 * batches come from a log, so they are not validated again, and they keep their timestamps and compression.
 */
export function appendCopies(
  partition: Partition,
  batches: Buffer,
  nowMs: number,
): { readonly error: ErrorName; readonly rest: Buffer } {
  const leadership = partition.checkLeadership(-1, true);
  if (leadership !== 'NONE') return { error: leadership, rest: batches };
  const bytesMax = Math.min(APPEND_BYTES_MAX, partition.log.config.segmentBytes);
  let end = batch.sizeInBytes(batches, 0);
  while (end < batches.length && end + batch.sizeInBytes(batches, end) <= bytesMax) {
    end += batch.sizeInBytes(batches, end);
  }
  const copy = Buffer.from(batches.subarray(0, end));
  let offset = partition.log.logEndOffset;
  for (let position = 0; position < end; position += batch.sizeInBytes(copy, position)) {
    batch.setBaseOffset(copy, position, offset);
    batch.setPartitionLeaderEpoch(copy, position, partition.leaderEpoch);
    offset = batch.nextOffset(copy, position);
  }
  // This origin takes batches that already have their offsets and leader epoch.
  const appended = partition.append(copy, 'raft-leader', nowMs);
  if (appended.kind === 'failed') return { error: appended.error, rest: batches };
  return { error: 'NONE', rest: batches.subarray(appended.kind === 'appended' ? appended.sizeInBytes : end) };
}
