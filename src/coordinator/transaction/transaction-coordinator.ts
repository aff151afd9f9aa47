/**
 * The transaction coordinator's interface for API handlers and produce verification, implemented by
 * transaction-coordinator-service.ts. Errors are returned as values; no method rejects.
 */
import type { ErrorName } from '../../wire/errors.ts';
import type { TopicPartitions } from './transaction-metadata.ts';

export const TRANSACTION_STATE_TOPIC = '__transaction_state';

export interface ProducerOfTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface InitProducerIdInput {
  /** `null` for an idempotent producer without transactions. */
  readonly transactionalId: string | null;
  readonly timeoutMs: number;
  /** The producer's previous id and epoch (KIP-360). Both are -1 if it sent none. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Names the client in the event for an open transaction that this request aborts. */
  readonly clientId?: string | null;
}

/** If there is an error, the producer id and epoch are -1. */
export interface ProducerIdResult {
  readonly error: ErrorName;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface AddPartitionsInput extends ProducerOfTransaction {
  readonly partitions: readonly TopicPartitions[];
  /** The transaction.version that the client uses. */
  readonly clientTransactionVersion: number;
}

export interface VerifyPartitionsInput extends ProducerOfTransaction {
  readonly partitions: readonly TopicPartitions[];
}

export interface PartitionVerification {
  readonly topic: string;
  readonly partition: number;
  readonly error: ErrorName;
}

export interface EndTransactionInput extends ProducerOfTransaction {
  readonly committed: boolean;
  readonly clientTransactionVersion: number;
}

export interface TransactionFilters {
  /** An empty list matches all states. */
  readonly states: readonly string[];
  readonly producerIds: readonly number[];
  /** Matches only transactions that have run for longer than this. -1 matches all. */
  readonly durationMs: number;
}

export interface ListedTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly state: string;
}

export interface ListTransactionsResult {
  readonly error: ErrorName;
  readonly unknownStates: readonly string[];
  readonly transactions: readonly ListedTransaction[];
}

export interface DescribedTransaction {
  readonly error: ErrorName;
  readonly transactionalId: string;
  readonly state: string;
  readonly timeoutMs: number;
  readonly startTimestampMs: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: readonly TopicPartitions[];
}

export interface TransactionCoordinator {
  /** The partition of `__transaction_state` that owns the transactional id. */
  partitionFor(transactionalId: string): number;
  initProducerId(input: InitProducerIdInput): Promise<ProducerIdResult>;
  addPartitions(input: AddPartitionsInput): Promise<ErrorName>;
  /** Checks whether each partition is in the producer's open transaction (KIP-890). Changes nothing. */
  verifyPartitions(input: VerifyPartitionsInput): Promise<readonly PartitionVerification[]>;
  endTransaction(input: EndTransactionInput): Promise<ProducerIdResult>;
  listTransactions(filters: TransactionFilters): Promise<ListTransactionsResult>;
  describeTransaction(transactionalId: string): DescribedTransaction;
}

/** A transaction whose commit or abort is recorded in the log, and whose markers must be written. */
export interface DecidedTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly committed: boolean;
  /**
   * When the coordinator decided to commit or abort. The time distinguishes this transaction from the producer's next
   * transaction, because before transaction.version 2 both have the same producer epoch.
   */
  readonly decidedAtMs: number;
  readonly transactionVersion: number;
  readonly partitions: readonly TopicPartitions[];
}

/**
 * The result of writing a marker. `gone` means that the partition was deleted. `fenced` means that the partition has
 * seen a newer coordinator or producer epoch. `retry` means that its leader cannot accept the marker at the moment.
 */
export type MarkerResult = 'written' | 'gone' | 'fenced' | 'retry';

export interface MarkerWriter {
  /** Resolves when the marker is committed or has failed. Never rejects. */
  write(
    partition: { readonly topic: string; readonly partition: number },
    end: {
      readonly producerId: number;
      readonly producerEpoch: number;
      readonly coordinatorEpoch: number;
      readonly committed: boolean;
    },
  ): Promise<MarkerResult>;
}
