/**
 * Checks with the transaction coordinator before a batch may open a transaction in a partition (KIP-890). Without this
 * check, a batch that arrives after its transaction has ended would open a hanging transaction.
 *
 * - Up to Produce version 10, the producer must have added the partition, or the batch fails with INVALID_TXN_STATE.
 * - Version 11 has the same rule, but the error is TRANSACTION_ABORTABLE.
 * - From version 12, the broker adds the partition to the transaction implicitly.
 *
 * Later batches of an open transaction are not checked, because the transaction was verified with its first batch.
 */

import type { Clock, Timer } from '../../base/clock.ts';
import { sleep } from '../../base/sleep.ts';
import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts';
import type { TopicPartitions } from '../../coordinator/transaction/transaction-metadata.ts';
import type { AppendEntry, TransactionVerification } from '../../replication/append-records.ts';
import type { HostedPartitions } from '../../replication/hosted-partitions.ts';
import type { TransactionStart } from '../../replication/transactions.ts';
import { type ErrorName, KafkaError } from '../../wire/errors.ts';

export interface ProduceVerificationServices {
  readonly transactions: Pick<TransactionCoordinator, 'addPartitions' | 'verifyPartitions'>;
  readonly partitions: Pick<HostedPartitions, 'startTransactionVerification'>;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly transactionSettings: {
    /** `transaction.partition.verification.enable` */
    readonly verificationEnabled: () => boolean;
    /** `add.partitions.to.txn.retry.backoff.ms` and `.max.ms` */
    readonly retryBackoffMs: number;
    readonly retryBackoffMaxMs: number;
  };
}

type Unverified = Extract<TransactionStart, { kind: 'unverified' }>;

const firstVersionThatKnowsAbortable = 11;
const firstVersionThatAddsPartitions = 12;
const clientTransactionVersion = 2;

export class ProduceVerification {
  readonly #services: ProduceVerificationServices;

  constructor(services: ProduceVerificationServices) {
    this.#services = services;
  }

  /** Returns the entries with their verification results. It returns synchronously if the coordinator is not needed. */
  verify(
    transactionalId: string | null,
    produceVersion: number,
    entries: readonly AppendEntry[],
  ): readonly AppendEntry[] | Promise<readonly AppendEntry[]> {
    const { transactionSettings, partitions } = this.#services;
    if (transactionalId === null) return entries;
    // The partition is added even if verification is disabled. Otherwise it would never get the transaction's marker.
    const adds = produceVersion >= firstVersionThatAddsPartitions;
    if (!adds && !transactionSettings.verificationEnabled()) return entries;
    const starts = partitions.startTransactionVerification(entries, adds);
    const unverified = starts.filter((start): start is Unverified => start.kind === 'unverified');
    ensureOneProducer(starts);
    if (unverified.length === 0) return entries.map((entry, index) => withVerification(entry, starts[index]!, null));
    const toVerify = entries.filter((_entry, index) => starts[index]!.kind === 'unverified');
    const { producerId, producerEpoch } = unverified[0]!;
    const producer = { transactionalId, producerId, producerEpoch, partitions: byTopic(toVerify) };
    const outcomes = adds ? this.#add(producer) : this.#verify(producer, produceVersion);
    return outcomes.then((errorOf) =>
      entries.map((entry, index) => withVerification(entry, starts[index]!, errorOf(entry), produceVersion)),
    );
  }

  async #verify(
    producer: Parameters<TransactionCoordinator['verifyPartitions']>[0],
    produceVersion: number,
  ): Promise<(entry: AppendEntry) => ErrorName> {
    const results = await this.#services.transactions.verifyPartitions(producer);
    const errors = new Map(results.map(({ topic, partition, error }) => [`${topic}-${partition}`, error]));
    return ({ topic, partition }) => {
      const error = errors.get(`${topic}-${partition}`) ?? 'UNKNOWN_SERVER_ERROR';
      const unknownToClient = error === 'TRANSACTION_ABORTABLE' && produceVersion < firstVersionThatKnowsAbortable;
      return unknownToClient ? 'INVALID_TXN_STATE' : error;
    };
  }

  /**
   * Adds the partitions to the transaction. The broker retries CONCURRENT_TRANSACTIONS itself instead of returning it
   * to the producer, because the previous transaction's markers take only milliseconds to write.
   */
  async #add(
    producer: Parameters<TransactionCoordinator['verifyPartitions']>[0],
  ): Promise<(entry: AppendEntry) => ErrorName> {
    const { transactions, clock, timer, transactionSettings } = this.#services;
    const startedMs = clock.monotonicMs();
    for (;;) {
      const error = await transactions.addPartitions({ ...producer, clientTransactionVersion });
      const waitedMs = clock.monotonicMs() - startedMs;
      if (error !== 'CONCURRENT_TRANSACTIONS' || waitedMs >= transactionSettings.retryBackoffMaxMs) return () => error;
      await sleep(timer, transactionSettings.retryBackoffMs);
    }
  }
}

function ensureOneProducer(starts: readonly TransactionStart[]): void {
  let first: Unverified | Extract<TransactionStart, { kind: 'ongoing' }> | null = null;
  for (const start of starts) {
    if (start.kind !== 'unverified' && start.kind !== 'ongoing') continue;
    first ??= start;
    if (first.producerId !== start.producerId || first.producerEpoch !== start.producerEpoch) {
      throw new KafkaError(
        'INVALID_PRODUCER_ID_MAPPING',
        'All transactional batches in a request must have the same producer id and epoch.',
      );
    }
  }
}

function byTopic(entries: readonly AppendEntry[]): readonly TopicPartitions[] {
  const found = new Map<string, Set<number>>();
  for (const { topic, partition } of entries) {
    const partitions = found.get(topic);
    if (partitions === undefined) found.set(topic, new Set([partition]));
    else partitions.add(partition);
  }
  return [...found].map(([topic, partitions]) => ({ topic, partitions: [...partitions] }));
}

function withVerification(
  entry: AppendEntry,
  start: TransactionStart,
  error: ErrorName | null,
  produceVersion = 0,
): AppendEntry {
  switch (start.kind) {
    case 'not-transactional':
      return entry;
    case 'failed':
      // The error is stored in the entry so that the append is certain to fail. Otherwise, if this broker became the
      // partition's leader before the append, it would accept the unverified batch. That batch would open a transaction
      // that the coordinator does not know about.
      return { ...entry, verification: { kind: 'refused', error: start.error, message: null } };
    case 'ongoing':
      return { ...entry, verification: { kind: 'verified', guard: start.guard } };
    case 'unverified':
      if (error === 'NONE') return { ...entry, verification: { kind: 'verified', guard: start.guard } };
      return { ...entry, verification: refusal(error ?? 'UNKNOWN_SERVER_ERROR', produceVersion) };
  }
}

/**
 * Maps a coordinator error to one that producers understand. NOT_ENOUGH_REPLICAS makes every producer retry without
 * refreshing its metadata.
 */
function refusal(error: ErrorName, produceVersion: number): TransactionVerification {
  switch (error) {
    case 'PRODUCER_FENCED':
      return { kind: 'refused', error: 'INVALID_PRODUCER_EPOCH', message: null };
    case 'INVALID_TXN_STATE':
      return {
        kind: 'refused',
        error,
        message: 'The transaction does not include this partition. Add the partition before producing to it.',
      };
    case 'CONCURRENT_TRANSACTIONS':
      if (produceVersion >= firstVersionThatAddsPartitions) return { kind: 'refused', error, message: null };
      break;
    case 'NETWORK_EXCEPTION':
    case 'COORDINATOR_LOAD_IN_PROGRESS':
    case 'COORDINATOR_NOT_AVAILABLE':
    case 'NOT_COORDINATOR':
      break;
    default:
      return { kind: 'refused', error, message: null };
  }
  return {
    kind: 'refused',
    error: 'NOT_ENOUGH_REPLICAS',
    message:
      'The transaction coordinator could not confirm that the transaction includes this partition ' +
      `(${error}). Retry the request.`,
  };
}
