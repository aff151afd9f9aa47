/**
 * The commands of a transaction shard. New producer ids arrive with the command. If a command needs one and has none,
 * the shard changes nothing and responds with `needsProducerId`, and the command is resubmitted with an id.
 */
import type { ErrorName } from '../../wire/errors.ts';
import type { Decision, Effect } from '../shard.ts';
import type {
  AddPartitionsInput,
  DecidedTransaction,
  EndTransactionInput,
  InitProducerIdInput,
  PartitionVerification,
  ProducerIdResult,
  ProducerOfTransaction,
  VerifyPartitionsInput,
} from './transaction-coordinator.ts';
import type { TransactionLogRecord } from './transaction-records.ts';

export type TransactionCommand =
  | {
      readonly kind: 'initProducerId';
      readonly input: InitProducerIdInput & { readonly transactionalId: string };
      readonly newProducerId: number | null;
    }
  | { readonly kind: 'addPartitions'; readonly input: AddPartitionsInput }
  | { readonly kind: 'verifyPartitions'; readonly input: VerifyPartitionsInput }
  | { readonly kind: 'endTransaction'; readonly input: EndTransactionInput; readonly newProducerId: number | null }
  /** Aborts a timed-out transaction whose producer epoch is exhausted, which requires a new producer id. */
  | { readonly kind: 'abortTimedOut'; readonly producer: ProducerOfTransaction; readonly newProducerId: number }
  /** The transaction's marker has been written to all of its partitions. */
  | { readonly kind: 'markersWritten'; readonly producer: ProducerOfTransaction; readonly decidedAtMs: number }
  /** Runs one slice of an expiry pass that is independent of the periodic one. The response is true after the last. */
  | { readonly kind: 'removeExpiredNow'; readonly isFirstSlice: boolean }
  // Timers.
  | { readonly kind: 'abortAllTimedOut' }
  | { readonly kind: 'removeExpired' }
  /**
   * Reports the result of writing the PrepareCommit or PrepareAbort records of these transactions. `error` is null if
   * the write was committed.
   */
  | { readonly kind: 'decided'; readonly transactionalIds: readonly string[]; readonly error: ErrorName | null };

export type NeedsProducerId = 'needsProducerId';

/** The response type of each kind of command. */
export interface TransactionResponses {
  initProducerId: ProducerIdResult | NeedsProducerId;
  addPartitions: ErrorName;
  verifyPartitions: readonly PartitionVerification[];
  endTransaction: ProducerIdResult | NeedsProducerId;
  abortTimedOut: null;
  markersWritten: null;
  abortAllTimedOut: null;
  removeExpired: null;
  removeExpiredNow: boolean;
  decided: null;
}

export type TransactionResponse = TransactionResponses[TransactionCommand['kind']];

/** Work that the shard asks the coordinator service to do. */
export type TransactionReply =
  | {
      readonly kind: 'writeMarkers';
      readonly statePartition: number;
      readonly transactions: readonly DecidedTransaction[];
    }
  | {
      readonly kind: 'abortWithNewProducerId';
      readonly statePartition: number;
      readonly producer: ProducerOfTransaction;
    };

export type TransactionEffect = Effect<TransactionCommand, TransactionReply>;
export type TransactionDecision<R extends TransactionResponse = TransactionResponse> = Decision<
  TransactionCommand,
  R,
  TransactionLogRecord,
  TransactionReply
>;
