/**
 * The transaction coordinator's state machine over one partition of `__transaction_state`. It validates requests
 * (KIP-98, KIP-360, KIP-588, KIP-890); transaction-metadata.ts defines the states and transitions.
 *
 * Invariants: a response is sent when its record is committed. Markers are requested only after the decision to commit
 * or abort is committed, and the transaction completes only when every partition has its marker. While a transaction is
 * in PrepareCommit or PrepareAbort, every request for its transactional id fails with CONCURRENT_TRANSACTIONS. An id
 * therefore never has two transactions at once.
 */
import type { Ages } from '../../base/ages.ts';
import { unreachable } from '../../base/assert.ts';
import type { BrokerEvent } from '../../base/event-log.ts';
import type { Offset } from '../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../base/timeline-map.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { bumpsEpoch } from '../../wire/records/control-batch.ts';
import type { CoordinatorShard } from '../shard.ts';
import type {
  TransactionCommand,
  TransactionDecision,
  TransactionEffect,
  TransactionReply,
  TransactionResponse,
} from './commands.ts';
import { ProducerHistory, type StaleProducer } from './producer-history.ts';
import type {
  AddPartitionsInput,
  DecidedTransaction,
  DescribedTransaction,
  EndTransactionInput,
  ListedTransaction,
  PartitionVerification,
  ProducerIdResult,
  ProducerOfTransaction,
  TransactionFilters,
  VerifyPartitionsInput,
} from './transaction-coordinator.ts';
import {
  transactionAbandoned,
  transactionalIdExpired,
  transactionTakenOver,
  transactionTimedOut,
} from './transaction-events.ts';
import {
  completed,
  containsAll,
  containsPartition,
  fenced,
  initialised,
  isEpochExhausted,
  isPrepared,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  newTransactionMetadata,
  prepared,
  type TransactionMetadata,
  withPartitions,
} from './transaction-metadata.ts';
import { newTransactionRecord, newTransactionTombstone, type TransactionLogRecord } from './transaction-records.ts';

export interface TransactionConfig {
  /** `transaction.abort.timed.out.transaction.cleanup.interval.ms` */
  readonly abortTimedOutIntervalMs: number;
  /** `transactional.id.expiration.ms` */
  readonly transactionalIdExpirationMs: number;
  /** `transaction.remove.expired.transaction.cleanup.interval.ms` */
  readonly removeExpiredIntervalMs: number;
  /** The cluster's finalized transaction.version. */
  readonly transactionVersion: () => number;
  readonly ages?: Ages;
}

const ABORT_KEY = 'abort timed out transactions';
const EXPIRY_KEY = 'remove expired transactional ids';
/** The work limit of one slice of an expiry pass. Checking an id costs 1, and writing a tombstone costs more. */
const EXPIRY_SLICE_COST_MAX = 4000;
const EXPIRY_TOMBSTONE_COST = 20;

type ExpiryPass = Iterator<[string, TransactionMetadata]>;
type InitCommand = Extract<TransactionCommand, { kind: 'initProducerId' }>;

export class TransactionShard
  implements CoordinatorShard<TransactionCommand, TransactionResponse, TransactionLogRecord, TransactionReply>
{
  readonly #config: TransactionConfig;
  readonly #statePartition: number;
  readonly #transactions: TimelineMap<string, TransactionMetadata>;
  readonly #history: ProducerHistory;
  /** The ids that the current expiry pass has yet to check, or null between passes. */
  #expiring: ExpiryPass | null = null;
  /** The same for the pass that `removeExpiredNow` runs. */
  #expiringNow: ExpiryPass | null = null;

  constructor(config: TransactionConfig, statePartition: number, registry: SnapshotRegistry) {
    this.#config = config;
    this.#statePartition = statePartition;
    this.#transactions = new TimelineMap(registry);
    this.#history = new ProducerHistory(config.transactionalIdExpirationMs);
  }

  handle(command: TransactionCommand, nowMs: number): TransactionDecision {
    switch (command.kind) {
      case 'initProducerId':
        return this.#initProducerId(command, nowMs);
      case 'addPartitions':
        return this.#addPartitions(command.input, nowMs);
      case 'verifyPartitions':
        return respond(this.#verifyPartitions(command.input));
      case 'endTransaction':
        return this.#endTransaction(command.input, command.newProducerId, nowMs);
      case 'abortTimedOut':
        return this.#abortTimedOut(command.producer, command.newProducerId, nowMs);
      case 'markersWritten':
        return this.#markersWritten(command.producer, command.decidedAtMs, nowMs);
      case 'abortAllTimedOut':
        return this.#abortAllTimedOut(nowMs);
      case 'removeExpired':
        return this.#removeExpired(nowMs);
      case 'removeExpiredNow':
        return this.#removeExpiredNow(command.isFirstSlice, nowMs);
      case 'decided':
        return this.#decided(command.transactionalIds, command.error);
      default:
        return unreachable(command);
    }
  }

  // ---- InitProducerId

  #initProducerId({ input, newProducerId }: InitCommand, nowMs: number): TransactionDecision {
    const { transactionalId, timeoutMs } = input;
    const metadata = this.#transactions.get(transactionalId);
    if (metadata === undefined) {
      if (newProducerId === null) return respond('needsProducerId');
      return this.#initialise(transactionalId, newTransactionMetadata(newProducerId, timeoutMs, nowMs));
    }
    // The previous transaction's markers are still being written. The producer retries.
    if (isPrepared(metadata)) return refuse('CONCURRENT_TRANSACTIONS');
    const expects = input.producerId !== NO_PRODUCER_ID;
    if (expects && !this.#isProducerOf(metadata, input)) return refuse('PRODUCER_FENCED');
    if (metadata.state === 'Ongoing') return this.#fenceOngoing(input, metadata, newProducerId, nowMs);

    const { producerEpoch, lastProducerEpoch } = metadata;
    if (isEpochExhausted(producerEpoch) && (!expects || input.producerEpoch === producerEpoch)) {
      if (newProducerId === null) return respond('needsProducerId');
      const rotated = { producerId: newProducerId, producerEpoch: 0, timeoutMs, nowMs };
      const last = expects ? producerEpoch : NO_PRODUCER_EPOCH;
      return this.#initialise(transactionalId, initialised(metadata, { ...rotated, lastProducerEpoch: last }));
    }
    const same = { producerId: metadata.producerId, timeoutMs, nowMs };
    if (!expects) {
      this.#history.initialized(metadata, false);
      const bumped = { ...same, producerEpoch: producerEpoch + 1, lastProducerEpoch: NO_PRODUCER_EPOCH };
      return this.#initialise(transactionalId, initialised(metadata, bumped));
    }
    if (input.producerEpoch === producerEpoch) {
      this.#history.initialized(metadata, true);
      const bumped = { ...same, producerEpoch: producerEpoch + 1, lastProducerEpoch: producerEpoch };
      return this.#initialise(transactionalId, initialised(metadata, bumped));
    }
    // The producer is retrying after a lost response. No other producer has taken over the transactional id in the
    // meantime, so return the same epoch as in the lost response.
    if (input.producerEpoch === lastProducerEpoch) {
      return this.#initialise(transactionalId, initialised(metadata, { ...same, producerEpoch, lastProducerEpoch }));
    }
    return refuse('PRODUCER_FENCED');
  }

  /**
   * Whether the request comes from the current owner of the transactional id. It must carry either the current producer
   * id, or the previous producer id together with an exhausted epoch (KIP-360).
   */
  #isProducerOf(metadata: TransactionMetadata, { producerId, producerEpoch }: InitCommand['input']): boolean {
    if (producerId === metadata.producerId) return true;
    return producerId === metadata.previousProducerId && isEpochExhausted(producerEpoch);
  }

  /**
   * Aborts the transaction that an earlier incarnation of the producer left open. The new incarnation must retry
   * InitProducerId until the abort has completed.
   */
  #fenceOngoing(
    { transactionalId, clientId, producerId, producerEpoch }: InitCommand['input'],
    metadata: TransactionMetadata,
    newProducerId: number | null,
    nowMs: number,
  ): TransactionDecision {
    const transactionVersion = this.#config.transactionVersion();
    const rotates = bumpsEpoch(transactionVersion) && isEpochExhausted(metadata.producerEpoch);
    if (rotates && newProducerId === null) return respond('needsProducerId');
    const nextProducerId = rotates ? newProducerId! : NO_PRODUCER_ID;
    const next = fenced(metadata, { transactionVersion, nextProducerId, nowMs });
    const isByOwner = producerId === metadata.producerId && producerEpoch === metadata.producerEpoch;
    this.#history.initialized(metadata, isByOwner);
    const events = [(isByOwner ? transactionAbandoned : transactionTakenOver)(transactionalId, metadata, clientId)];
    return { ...this.#decide([[transactionalId, next]], producerFailure('CONCURRENT_TRANSACTIONS')), events };
  }

  #initialise(transactionalId: string, metadata: TransactionMetadata): TransactionDecision {
    const { producerId, producerEpoch } = metadata;
    return this.#write(transactionalId, metadata, { error: 'NONE', producerId, producerEpoch });
  }

  // ---- partitions

  #addPartitions(input: AddPartitionsInput, nowMs: number): TransactionDecision {
    const metadata = this.#transactions.get(input.transactionalId);
    if (metadata === undefined) return respond<ErrorName>('INVALID_PRODUCER_ID_MAPPING');
    // Check the state before the producer id and epoch. With transaction.version 2, the producer may already be using
    // the id and epoch that become current only when the previous transaction completes.
    if (isPrepared(metadata)) return respond<ErrorName>('CONCURRENT_TRANSACTIONS');
    const error = checkProducer(metadata, input);
    if (error !== 'NONE') return respond(error);
    // Clients before transaction.version 2 keep their epoch across transactions. A coordinator that has been replaced
    // without noticing could therefore mistake the producer's next transaction for the ongoing one. For these clients a
    // record is always written, because only a committed write proves that this broker is still the coordinator.
    const isSameTransaction = metadata.state === 'Ongoing' && bumpsEpoch(input.clientTransactionVersion);
    if (isSameTransaction && containsAll(metadata, input.partitions)) return respond<ErrorName>('NONE');
    const next = withPartitions(metadata, input.partitions, input.clientTransactionVersion, nowMs);
    return this.#write(input.transactionalId, next, 'NONE');
  }

  #verifyPartitions(input: VerifyPartitionsInput): readonly PartitionVerification[] {
    const metadata = this.#transactions.get(input.transactionalId);
    const error = metadata === undefined ? 'INVALID_PRODUCER_ID_MAPPING' : checkProducer(metadata, input);
    return input.partitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition): PartitionVerification => {
        if (metadata === undefined || error !== 'NONE') return { topic, partition, error };
        if (isPrepared(metadata)) return { topic, partition, error: 'CONCURRENT_TRANSACTIONS' };
        const added = containsPartition(metadata, topic, partition);
        return { topic, partition, error: added ? 'NONE' : 'TRANSACTION_ABORTABLE' };
      }),
    );
  }

  // ---- EndTxn

  #endTransaction(input: EndTransactionInput, newProducerId: number | null, nowMs: number): TransactionDecision {
    const metadata = this.#transactions.get(input.transactionalId);
    if (metadata === undefined) return refuse('INVALID_PRODUCER_ID_MAPPING');
    if (!bumpsEpoch(input.clientTransactionVersion)) return this.#endWithSameEpoch(input, metadata, nowMs);

    if (isPrepared(metadata)) return refuse('CONCURRENT_TRANSACTIONS');
    const retry = retriedEnd(metadata, input);
    if (metadata.producerId !== input.producerId && retry !== 'of-exhausted-epoch') {
      return refuse('INVALID_PRODUCER_ID_MAPPING');
    }
    if (retry === null && input.producerEpoch !== metadata.producerEpoch) return refuse('PRODUCER_FENCED');
    switch (metadata.state) {
      case 'Ongoing':
        return this.#endWithNextEpoch(input, metadata, newProducerId, false, nowMs);
      case 'CompleteCommit':
      case 'CompleteAbort':
        if (retry !== null) {
          if (input.committed !== (metadata.state === 'CompleteCommit')) {
            // A retry asks for the same result as the original request. If a retried commit finds the transaction
            // aborted, the abort came from the coordinator and not from the producer. Return PRODUCER_FENCED in that
            // case, because Kafka Streams recovers from that error but treats INVALID_TXN_STATE as fatal.
            return refuse(input.committed ? 'PRODUCER_FENCED' : 'INVALID_TXN_STATE');
          }
          const { producerId, producerEpoch } = metadata;
          return respond<ProducerIdResult>({ error: 'NONE', producerId, producerEpoch });
        }
        break;
      default:
    }
    // No transaction is open. A client may not know whether the batches that it sent started a transaction, so an abort
    // is allowed. A commit is not allowed.
    if (input.committed) return refuse('INVALID_TXN_STATE');
    return this.#endWithNextEpoch(input, metadata, newProducerId, true, nowMs);
  }

  #endWithNextEpoch(
    input: EndTransactionInput,
    metadata: TransactionMetadata,
    newProducerId: number | null,
    beginsNow: boolean,
    nowMs: number,
  ): TransactionDecision {
    const rotates = isEpochExhausted(metadata.producerEpoch);
    if (rotates && newProducerId === null) return respond('needsProducerId');
    const nextProducerId = rotates ? newProducerId! : NO_PRODUCER_ID;
    const { committed, clientTransactionVersion } = input;
    const next = prepared(metadata, { committed, clientTransactionVersion, nextProducerId, beginsNow, nowMs });
    // Return the producer id and epoch that will be current once the markers are written.
    const { producerId, producerEpoch } = completed(next, nowMs);
    return this.#decide([[input.transactionalId, next]], { error: 'NONE', producerId, producerEpoch });
  }

  /** Handles EndTxn from clients before transaction.version 2. The epoch is not bumped, and retries are idempotent. */
  #endWithSameEpoch(input: EndTransactionInput, metadata: TransactionMetadata, nowMs: number): TransactionDecision {
    const error = checkProducer(metadata, input);
    if (error !== 'NONE') return refuse(error);
    const done: ProducerIdResult = {
      error: 'NONE',
      producerId: metadata.producerId,
      producerEpoch: metadata.producerEpoch,
    };
    switch (metadata.state) {
      case 'Ongoing': {
        const next = prepared(metadata, {
          committed: input.committed,
          clientTransactionVersion: 0,
          nextProducerId: NO_PRODUCER_ID,
          beginsNow: false,
          nowMs,
        });
        return this.#decide([[input.transactionalId, next]], done);
      }
      case 'PrepareCommit':
      case 'PrepareAbort':
        return refuse('CONCURRENT_TRANSACTIONS');
      case 'CompleteCommit':
        return input.committed ? respond(done) : refuse('INVALID_TXN_STATE');
      case 'CompleteAbort':
        return input.committed ? refuse('INVALID_TXN_STATE') : respond(done);
      default:
        return refuse('INVALID_TXN_STATE');
    }
  }

  // ---- completing a commit or abort

  /** Writes the PrepareCommit or PrepareAbort records. The markers are requested once those records are committed. */
  #decide(
    decisions: readonly (readonly [transactionalId: string, next: TransactionMetadata])[],
    response: TransactionResponse,
  ): TransactionDecision {
    const version = this.#config.transactionVersion();
    const transactionalIds = decisions.map(([transactionalId]) => transactionalId);
    return {
      records: decisions.map(([transactionalId, next]) => newTransactionRecord(transactionalId, next, version)),
      response,
      effects: [],
      settled: (error) => ({ kind: 'decided', transactionalIds, error }),
    };
  }

  #decided(transactionalIds: readonly string[], error: ErrorName | null): TransactionDecision {
    // The next coordinator finds the prepared transactions when it loads the partition.
    if (error === 'NOT_COORDINATOR') return respond(null);
    const transactions = transactionalIds.flatMap((transactionalId): DecidedTransaction[] => {
      const metadata = this.#transactions.get(transactionalId);
      if (metadata === undefined || !isPrepared(metadata)) return [];
      const { producerId, producerEpoch, state, partitions, lastUpdateTimestampMs: decidedAtMs } = metadata;
      const committed = state === 'PrepareCommit';
      const transactionVersion = metadata.clientTransactionVersion;
      return [{ transactionalId, producerId, producerEpoch, committed, decidedAtMs, transactionVersion, partitions }];
    });
    if (transactions.length === 0) return respond(null);
    if (error !== null) {
      // Despite the error, these transactions are still prepared, so their records were not rolled back and may yet be
      // committed. The error may concern only other transactions of the same command, or another batch. Check these
      // transactions again once the pending writes have been committed or have failed.
      const prepared = transactions.map(({ transactionalId }) => transactionalId);
      return { ...respond(null), settled: (later) => ({ kind: 'decided', transactionalIds: prepared, error: later }) };
    }
    const reply: TransactionReply = { kind: 'writeMarkers', statePartition: this.#statePartition, transactions };
    return { ...respond(null), effects: [{ kind: 'reply', reply }] };
  }

  /** Must be idempotent, because the command is resubmitted if its record is not committed in time. */
  #markersWritten(producer: ProducerOfTransaction, decidedAtMs: number, nowMs: number): TransactionDecision {
    const metadata = this.#transactions.get(producer.transactionalId);
    if (metadata === undefined || !isPrepared(metadata) || checkProducer(metadata, producer) !== 'NONE') {
      return respond(null);
    }
    if (metadata.lastUpdateTimestampMs !== decidedAtMs) return respond(null);
    return this.#write(producer.transactionalId, completed(metadata, nowMs), null);
  }

  // ---- timers

  #abortAllTimedOut(nowMs: number): TransactionDecision {
    const transactionVersion = this.#config.transactionVersion();
    const decisions: [string, TransactionMetadata][] = [];
    const effects: TransactionEffect[] = [];
    const events: BrokerEvent[] = [];
    for (const [transactionalId, metadata] of this.#transactions) {
      if (!this.#isTimedOut(metadata, nowMs)) continue;
      if (bumpsEpoch(transactionVersion) && isEpochExhausted(metadata.producerEpoch)) {
        const { producerId, producerEpoch } = metadata;
        const producer = { transactionalId, producerId, producerEpoch };
        const reply = { kind: 'abortWithNewProducerId', statePartition: this.#statePartition, producer } as const;
        effects.push({ kind: 'reply', reply });
        continue;
      }
      const next = fenced(metadata, { transactionVersion, nextProducerId: NO_PRODUCER_ID, nowMs });
      decisions.push([transactionalId, next]);
      this.#history.timedOut(metadata);
      events.push(transactionTimedOut(transactionalId, metadata));
    }
    effects.push(this.#schedule(ABORT_KEY, this.#config.abortTimedOutIntervalMs, { kind: 'abortAllTimedOut' }));
    if (decisions.length === 0) return { ...respond(null), effects };
    return { ...this.#decide(decisions, null), effects, events, divisible: true };
  }

  #abortTimedOut(producer: ProducerOfTransaction, newProducerId: number, nowMs: number): TransactionDecision {
    const metadata = this.#transactions.get(producer.transactionalId);
    if (metadata === undefined || !this.#isTimedOut(metadata, nowMs)) return respond(null);
    if (checkProducer(metadata, producer) !== 'NONE') return respond(null);
    const transactionVersion = this.#config.transactionVersion();
    const next = fenced(metadata, { transactionVersion, nextProducerId: newProducerId, nowMs });
    this.#history.timedOut(metadata);
    const events = [transactionTimedOut(producer.transactionalId, metadata)];
    return { ...this.#decide([[producer.transactionalId, next]], null), events };
  }

  #isTimedOut({ state, startTimestampMs, timeoutMs }: TransactionMetadata, nowMs: number): boolean {
    return state === 'Ongoing' && this.#elapsedMs(startTimestampMs, nowMs) > timeoutMs;
  }

  #elapsedMs(sinceMs: number, nowMs: number): number {
    return nowMs - sinceMs + (this.#config.ages?.ofTime(sinceMs) ?? 0);
  }

  explainStaleProducer(producer: ProducerOfTransaction): StaleProducer {
    return this.#history.explain(producer, this.#transactions.get(producer.transactionalId));
  }

  /** Whether a transaction has timed out or is being aborted, and so may still block consumers. */
  hasUnfinishedAborts(nowMs: number): boolean {
    return [...this.#transactions.values()].some(
      (metadata) => metadata.state === 'PrepareAbort' || this.#isTimedOut(metadata, nowMs),
    );
  }

  #removeExpired(nowMs: number): TransactionDecision {
    this.#expiring ??= this.#transactions.entries();
    const { records, events, isLast } = this.#expireSlice(this.#expiring, nowMs);
    if (isLast) this.#expiring = null;
    const timer = this.#scheduleExpiry(isLast ? this.#config.removeExpiredIntervalMs : 0);
    return { records, response: null, effects: [timer], events, divisible: true };
  }

  #removeExpiredNow(isFirstSlice: boolean, nowMs: number): TransactionDecision {
    if (isFirstSlice || this.#expiringNow === null) this.#expiringNow = this.#transactions.entries();
    const { records, events, isLast } = this.#expireSlice(this.#expiringNow, nowMs);
    return { records, response: isLast, effects: [], events, divisible: true };
  }

  /**
   * Runs one slice of the pass that removes transactional ids that have not been used for
   * `transactional.id.expiration.ms`. An id with an open transaction never expires.
   */
  #expireSlice(
    pass: ExpiryPass,
    nowMs: number,
  ): { records: TransactionLogRecord[]; events: BrokerEvent[]; isLast: boolean } {
    const records: TransactionLogRecord[] = [];
    const events: BrokerEvent[] = [];
    const expirationMs = this.#config.transactionalIdExpirationMs;
    for (let budget = EXPIRY_SLICE_COST_MAX; budget > 0; budget--) {
      const next = pass.next();
      if (next.done === true) return { records, events, isLast: true };
      const [transactionalId, metadata] = next.value;
      const { state, lastUpdateTimestampMs } = metadata;
      if (state !== 'Empty' && state !== 'CompleteCommit' && state !== 'CompleteAbort') continue;
      if (this.#elapsedMs(lastUpdateTimestampMs, nowMs) < expirationMs) continue;
      records.push(newTransactionTombstone(transactionalId));
      events.push(transactionalIdExpired(transactionalId, expirationMs));
      this.#history.expired(metadata);
      budget -= EXPIRY_TOMBSTONE_COST;
    }
    return { records, events, isLast: false };
  }

  #scheduleExpiry(delayMs: number): TransactionEffect {
    return { kind: 'schedule', key: EXPIRY_KEY, delayMs, command: { kind: 'removeExpired' }, longWork: true };
  }

  #schedule(key: string, delayMs: number, command: TransactionCommand): TransactionEffect {
    return { kind: 'schedule', key, delayMs, command };
  }

  #write(transactionalId: string, metadata: TransactionMetadata, response: TransactionResponse): TransactionDecision {
    const record = newTransactionRecord(transactionalId, metadata, this.#config.transactionVersion());
    return { records: [record], response, effects: [] };
  }

  // ---- the log

  replay(record: TransactionLogRecord): void {
    if (record.kind === 'other') return;
    if (record.metadata === null) this.#transactions.delete(record.transactionalId);
    else this.#transactions.set(record.transactionalId, record.metadata);
  }

  /** This topic has no transactional writes. */
  replayEndTransaction(): void {}

  loaded(): TransactionDecision<null> {
    const decided = [...this.#transactions].filter(([, metadata]) => isPrepared(metadata)).map(([id]) => id);
    return {
      records: [],
      response: null,
      effects: [
        this.#schedule(ABORT_KEY, this.#config.abortTimedOutIntervalMs, { kind: 'abortAllTimedOut' }),
        this.#scheduleExpiry(this.#config.removeExpiredIntervalMs),
      ],
      // The previous coordinator decided to commit or abort these transactions, but may not have written all markers.
      settled: (error) => ({ kind: 'decided', transactionalIds: decided, error }),
    };
  }

  unloaded(): readonly TransactionEffect[] {
    return [];
  }

  rolledBack(): readonly TransactionEffect[] {
    return [];
  }

  // ---- reads of the committed state

  transactionalIds(committedOffset: Offset): string[] {
    return [...this.#transactions.keys(committedOffset)];
  }

  /** Lists the given transactional ids, skipping those that do not exist or do not match the filters. */
  list(
    filters: TransactionFilters,
    committedOffset: Offset,
    nowMs: number,
    transactionalIds: readonly string[] = this.transactionalIds(committedOffset),
  ): readonly ListedTransaction[] {
    const found: ListedTransaction[] = [];
    const producerIds = new Set(filters.producerIds);
    const states = new Set(filters.states);
    for (const transactionalId of transactionalIds) {
      const metadata = this.#transactions.get(transactionalId, committedOffset);
      if (metadata === undefined) continue;
      const { producerId, state, startTimestampMs } = metadata;
      if (producerIds.size > 0 && !producerIds.has(producerId)) continue;
      if (states.size > 0 && !states.has(state)) continue;
      if (filters.durationMs >= 0 && nowMs - startTimestampMs <= filters.durationMs) continue;
      found.push({ transactionalId, producerId, state });
    }
    return found;
  }

  describe(transactionalId: string, committedOffset: Offset): DescribedTransaction | null {
    const metadata = this.#transactions.get(transactionalId, committedOffset);
    if (metadata === undefined) return null;
    const { state, timeoutMs, startTimestampMs, producerId, producerEpoch, partitions } = metadata;
    return {
      error: 'NONE',
      transactionalId,
      state,
      timeoutMs,
      startTimestampMs,
      producerId,
      producerEpoch,
      partitions,
    };
  }
}

function respond<R extends TransactionResponse>(response: R): TransactionDecision<R> {
  return { records: [], response, effects: [] };
}

export function producerFailure(error: ErrorName): ProducerIdResult {
  return { error, producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
}

function refuse(error: ErrorName): TransactionDecision {
  return respond(producerFailure(error));
}

function checkProducer(metadata: TransactionMetadata, producer: ProducerOfTransaction): ErrorName {
  if (metadata.producerId !== producer.producerId) return 'INVALID_PRODUCER_ID_MAPPING';
  return metadata.producerEpoch === producer.producerEpoch ? 'NONE' : 'PRODUCER_FENCED';
}

/** Detects a retry of a completed EndTxn request from a producer that never received its new epoch. */
function retriedEnd(
  metadata: TransactionMetadata,
  { producerId, producerEpoch }: ProducerOfTransaction,
): 'of-last-epoch' | 'of-exhausted-epoch' | null {
  if (!bumpsEpoch(metadata.clientTransactionVersion)) return null;
  if (metadata.state !== 'CompleteCommit' && metadata.state !== 'CompleteAbort') return null;
  if (metadata.producerEpoch === producerEpoch + 1) return 'of-last-epoch';
  const exhausted = isEpochExhausted(producerEpoch) && metadata.producerEpoch === 0;
  return exhausted && metadata.previousProducerId === producerId ? 'of-exhausted-epoch' : null;
}
