/**
 * The state of one transactional id, and all of its transitions. Values are immutable: a transition returns the next
 * value, which is written to the log and becomes the current state when the record is replayed.
 *
 *     (none) ──init──▶ Empty ──add──▶ Ongoing ──commit──▶ PrepareCommit ──markers written──▶ CompleteCommit
 *                        ▲               │ ▲                                                      │
 *                        │               │ └────────────── add (also from CompleteAbort) ◀────────┤
 *                        │               └─abort, timeout, init──▶ PrepareAbort ──markers──▶ CompleteAbort
 *                        └──────────────────────── init ──────────────────────────────────────────┘
 *     Empty, CompleteCommit, CompleteAbort ──unused for long──▶ (none): a tombstone
 *
 * In Kafka, the states Dead and PrepareEpochFence exist only in memory while a record is being written. Ottla replays
 * records immediately and never enters them; they appear here because the log's schema names them.
 *
 * With transaction.version 2 (KIP-890), ending a transaction bumps the producer epoch, so a delayed request cannot
 * become part of the next transaction. When the epoch is exhausted, the producer gets a new producer id.
 */
import { bumpsEpoch } from '../../wire/records/control-batch.ts';

export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;
export type TransactionState = (typeof transactionStates)[number];

export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

export interface TransactionMetadata {
  readonly producerId: number;
  /**
   * The producer id before the last transition, or -1 if it is unknown. A producer that missed a response may still
   * send this id.
   */
  readonly previousProducerId: number;
  /** The producer id that takes effect once the markers are written, or -1 if the id does not change. */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  /**
   * The producer epoch before the last bump, or -1 if there is none. A request with this epoch is recognised as a
   * retry. As in Kafka, this field is not persisted.
   */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly state: TransactionState;
  /** The transaction's partitions, in the order in which they were added. */
  readonly partitions: readonly TopicPartitions[];
  /** -1 before the first transaction. */
  readonly startTimestampMs: number;
  readonly lastUpdateTimestampMs: number;
  /** The transaction.version that the transaction's client uses: 0 or 2. */
  readonly clientTransactionVersion: number;
}

export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
const PRODUCER_EPOCH_MAX = 32_767;
const NO_PARTITIONS: readonly TopicPartitions[] = [];

/** Whether the producer needs a new producer id. The highest epoch is reserved for fencing the producer. */
export function isEpochExhausted(producerEpoch: number): boolean {
  return producerEpoch >= PRODUCER_EPOCH_MAX - 1;
}

/** Returns the initial state of a transactional id that has never been used. */
export function newTransactionMetadata(producerId: number, timeoutMs: number, nowMs: number): TransactionMetadata {
  return {
    producerId,
    previousProducerId: producerId,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: 0,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs,
    state: 'Empty',
    partitions: NO_PARTITIONS,
    startTimestampMs: -1,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: 0,
  };
}

/** The transition for InitProducerId when no transaction is open. */
export function initialised(
  metadata: TransactionMetadata,
  next: {
    readonly producerId: number;
    readonly producerEpoch: number;
    readonly lastProducerEpoch: number;
    readonly timeoutMs: number;
    readonly nowMs: number;
  },
): TransactionMetadata {
  return {
    producerId: next.producerId,
    previousProducerId: metadata.producerId,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: next.producerEpoch,
    lastProducerEpoch: next.lastProducerEpoch,
    timeoutMs: next.timeoutMs,
    state: 'Empty',
    partitions: NO_PARTITIONS,
    startTimestampMs: -1,
    lastUpdateTimestampMs: next.nowMs,
    clientTransactionVersion: 0,
  };
}

export function withPartitions(
  metadata: TransactionMetadata,
  added: readonly TopicPartitions[],
  clientTransactionVersion: number,
  nowMs: number,
): TransactionMetadata {
  const ongoing = metadata.state === 'Ongoing';
  return {
    ...metadata,
    previousProducerId: metadata.producerId,
    nextProducerId: NO_PRODUCER_ID,
    state: 'Ongoing',
    partitions: union(ongoing ? metadata.partitions : NO_PARTITIONS, added),
    startTimestampMs: ongoing ? metadata.startTimestampMs : nowMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion,
  };
}

/**
 * The transition to PrepareCommit or PrepareAbort. `nextProducerId` is set if the epoch is exhausted. `beginsNow` is
 * true if no transaction was open, in which case the current time becomes the start time. This happens with
 * transaction.version 2, where a client may abort without knowing whether its transaction began.
 */
export function prepared(
  metadata: TransactionMetadata,
  end: {
    readonly committed: boolean;
    readonly clientTransactionVersion: number;
    readonly nextProducerId: number;
    readonly beginsNow: boolean;
    readonly nowMs: number;
  },
): TransactionMetadata {
  const { producerEpoch } = metadata;
  const bumps = bumpsEpoch(end.clientTransactionVersion);
  return {
    ...metadata,
    previousProducerId: metadata.producerId,
    nextProducerId: end.nextProducerId,
    producerEpoch: bumps ? Math.min(producerEpoch + 1, PRODUCER_EPOCH_MAX) : producerEpoch,
    lastProducerEpoch: bumps ? producerEpoch : metadata.lastProducerEpoch,
    state: end.committed ? 'PrepareCommit' : 'PrepareAbort',
    partitions: end.beginsNow ? NO_PARTITIONS : metadata.partitions,
    startTimestampMs: end.beginsNow ? end.nowMs : metadata.startTimestampMs,
    lastUpdateTimestampMs: end.nowMs,
    clientTransactionVersion: end.clientTransactionVersion,
  };
}

/**
 * The transition for an abort by the coordinator, after a timeout or because another producer took over the
 * transactional id. It bumps the producer epoch regardless of transaction.version, which fences the old producer.
 */
export function fenced(
  metadata: TransactionMetadata,
  end: { readonly transactionVersion: number; readonly nextProducerId: number; readonly nowMs: number },
): TransactionMetadata {
  const { transactionVersion, nextProducerId, nowMs } = end;
  const aborted = { committed: false, clientTransactionVersion: transactionVersion, nextProducerId, beginsNow: false };
  if (bumpsEpoch(transactionVersion)) return prepared(metadata, { ...aborted, nowMs });
  const producerEpoch = Math.min(metadata.producerEpoch + 1, PRODUCER_EPOCH_MAX);
  const next = { ...metadata, producerEpoch, lastProducerEpoch: NO_PRODUCER_EPOCH };
  return prepared(next, { ...aborted, clientTransactionVersion: 0, nowMs });
}

/** The transition to CompleteCommit or CompleteAbort, once every partition has its marker. */
export function completed(metadata: TransactionMetadata, nowMs: number): TransactionMetadata {
  const rotates = metadata.nextProducerId !== NO_PRODUCER_ID && bumpsEpoch(metadata.clientTransactionVersion);
  return {
    ...metadata,
    producerId: rotates ? metadata.nextProducerId : metadata.producerId,
    producerEpoch: rotates ? 0 : metadata.producerEpoch,
    previousProducerId: metadata.producerId,
    nextProducerId: NO_PRODUCER_ID,
    state: metadata.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    partitions: NO_PARTITIONS,
    lastUpdateTimestampMs: nowMs,
  };
}

/** Whether the commit or abort is decided, but its markers are not all written. */
export function isPrepared(metadata: TransactionMetadata): boolean {
  return metadata.state === 'PrepareCommit' || metadata.state === 'PrepareAbort';
}

export function containsPartition(metadata: TransactionMetadata, topic: string, partition: number): boolean {
  return metadata.partitions.some((each) => each.topic === topic && each.partitions.includes(partition));
}

export function containsAll(metadata: TransactionMetadata, partitions: readonly TopicPartitions[]): boolean {
  return partitions.every((each) => each.partitions.every((index) => containsPartition(metadata, each.topic, index)));
}

function union(known: readonly TopicPartitions[], added: readonly TopicPartitions[]): readonly TopicPartitions[] {
  const byTopic = new Map(known.map(({ topic, partitions }) => [topic, new Set(partitions)]));
  for (const { topic, partitions } of added) {
    const indexes = byTopic.getOrInsertComputed(topic, () => new Set());
    for (const index of partitions) indexes.add(index);
  }
  return [...byTopic].map(([topic, partitions]) => ({ topic, partitions: [...partitions] }));
}
