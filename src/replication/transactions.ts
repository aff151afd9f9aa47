/**
 * The partition's side of transactions. It determines which batches must be verified with the transaction coordinator
 * before they may open a transaction (KIP-890), and writes the markers that end transactions (KIP-98).
 */
import type { Clock, Timer } from '../base/clock.ts';
import type { ErrorName } from '../wire/errors.ts';
import { buildEndTransactionBatch } from '../wire/records/control-batch.ts';
import * as batch from '../wire/records/record-batch.ts';
import type { AppendEntry } from './append-records.ts';
import { OffsetWaits } from './offset-waits.ts';
import type { PartitionLookup } from './partition-lookup.ts';
import type { TransactionGuard } from './replica-log.ts';

/** The verification state of one entry. Results are in the order of the entries. */
export type TransactionStart =
  /** The batch is not transactional, or is too malformed to tell. The append validates it. */
  | { readonly kind: 'not-transactional' }
  /** The partition is unavailable, or this broker does not lead it. */
  | { readonly kind: 'failed'; readonly error: ErrorName }
  /** The transaction is already open on the partition, and was verified when it began. */
  | ({ readonly kind: 'ongoing'; readonly guard: TransactionGuard } & Producer)
  | ({ readonly kind: 'unverified'; readonly guard: TransactionGuard } & Producer);

interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

const NOT_TRANSACTIONAL: TransactionStart = { kind: 'not-transactional' };
/**
 * A verification guard that no log ever issues. An append that carries this guard succeeds only if the producer's
 * transaction is already open.
 */
export const NEVER_VERIFIED: TransactionGuard = { producerId: -1 };

export function startTransactionVerification(
  partitions: PartitionLookup,
  entries: readonly AppendEntry[],
  bumpsEpoch: boolean,
): readonly TransactionStart[] {
  return entries.map(({ topic, partition, records }) => {
    if (records === null || !isTransactionalBatch(records)) return NOT_TRANSACTIONAL;
    const producerId = batch.producerId(records, 0);
    if (producerId < 0) return NOT_TRANSACTIONAL;
    const found = partitions.find(topic, partition);
    if (typeof found === 'string') return { kind: 'failed', error: found };
    if (!found.isLeader) return { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER' };
    const producer = { producerId, producerEpoch: batch.producerEpoch(records, 0) };
    const guard = found.log.startTransactionVerification({
      ...producer,
      baseSequence: batch.baseSequence(records, 0),
      bumpsEpoch,
    });
    return guard === null
      ? { kind: 'ongoing', guard: NEVER_VERIFIED, ...producer }
      : { kind: 'unverified', guard, ...producer };
  });
}

/** Checks only the first batch, because the append rejects a request with more than one. */
export function isTransactionalBatch(records: Buffer): boolean {
  if (records.length < batch.RECORD_BATCH_OVERHEAD || records[batch.MAGIC_POSITION] !== batch.CURRENT_MAGIC)
    return false;
  return batch.isTransactional(batch.attributes(records, 0));
}

export interface TransactionEnd extends Producer {
  readonly coordinatorEpoch: number;
  readonly committed: boolean;
  readonly transactionVersion: number;
}

export interface EndServices {
  readonly partitions: PartitionLookup;
  readonly clock: Clock;
  readonly timer: Timer;
}

const MARKER_TIMEOUT_MS = 30_000;

export function endTransaction(
  services: EndServices,
  topicPartition: { readonly topic: string; readonly partition: number },
  end: TransactionEnd,
): Promise<ErrorName> {
  const partition = services.partitions.find(topicPartition.topic, topicPartition.partition);
  if (typeof partition === 'string') return Promise.resolve(partition);
  const leadership = partition.checkLeadership(-1, true);
  if (leadership !== 'NONE') return Promise.resolve(leadership);
  if (!partition.hasEnoughInSyncReplicas) return Promise.resolve('NOT_ENOUGH_REPLICAS');
  const nowMs = services.clock.nowMs();
  const { producerId, producerEpoch, coordinatorEpoch, committed, transactionVersion } = end;
  const type = committed ? 'commit' : 'abort';
  const marker = buildEndTransactionBatch({ producerId, producerEpoch, coordinatorEpoch, type, nowMs });
  const appended = partition.append(marker, 'coordinator', nowMs, { transactionVersion });
  if (appended.kind === 'failed') return Promise.resolve(appended.error);
  const ended: { error: ErrorName } = { error: 'NONE' };
  const waits = new OffsetWaits(ended);
  waits.add(partition, 'committed', appended.lastOffset + 1, (error) => {
    ended.error = error;
  });
  return Promise.resolve(waits.whenSettled(services.timer, MARKER_TIMEOUT_MS)).then(({ error }) => error);
}
