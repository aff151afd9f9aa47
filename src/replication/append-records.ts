/**
 * The Produce path. Batches are appended synchronously in call order, and the response then waits as `acks` requires
 * (Kafka's appendRecords and DelayedProduce).
 *
 *   acks=0   does not wait, unless disk writes lag. It then waits like acks=1, because nothing else slows the producer.
 *   acks=1   waits until the batch is in the leader's file, so an acknowledged record survives a process kill.
 *   acks=-1  waits until the high watermark has passed the batch, so every ISR member has it.
 *
 * A request waits once for all its partitions together, and it waits for replicas no longer than its timeout. The
 * number of waiting requests is bounded, because each connection has a limit on in-flight requests.
 */

import type { Timer } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import type { Long } from '../base/long.ts';
import { PackageLoadError } from '../base/packages.ts';
import type { Steps } from '../base/steps.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import type { Uuid } from '../base/uuid.ts';
import { mayBeLarge, type ValidationResult, validateProduceRecords } from '../log/log-validator.ts';
import { isDiskError, isShortage, StorageError } from '../log/storage-error.ts';
import type { ErrorName } from '../wire/errors.ts';
import { OffsetWaits } from './offset-waits.ts';
import type { Partition } from './partition.ts';
import type { PartitionLookup } from './partition-lookup.ts';
import type { TransactionGuard, TransactionOptions } from './replica-log.ts';

export interface AppendEntry {
  readonly topic: string;
  /** The topic id, or null if the request names the topic. An id that is not the topic's causes UNKNOWN_TOPIC_ID. */
  readonly topicId: Uuid | null;
  readonly partition: number;
  /** The bytes as the client sent them. A valid request has exactly one batch. */
  readonly records: Buffer | null;
  /** The transaction coordinator's verdict on a transactional batch. Absent if no verification was requested. */
  readonly verification?: TransactionVerification;
  /**
   * The error to return if the caller has decided that the batch must not be appended. An error for an invalid batch or
   * an error of the partition takes precedence over this error.
   */
  readonly rejection?: { readonly error: ErrorName; readonly message: string } | undefined;
  /** The result of the entry's `LargeBatch.validation`. */
  readonly validated?: ValidationResult;
}

/** The work that must end before an entry can be appended. */
export type Deferral = LargeBatch | PossibleRetry;

/** A batch whose original may be in a part of the log that has to be searched first. */
export interface PossibleRetry {
  /** Yields the entry's `rejection` if the log could not be read. */
  readonly search: Promise<NonNullable<AppendEntry['rejection']> | null>;
}

/** A batch that takes too long to validate in one step. */
export interface LargeBatch {
  readonly validation: Steps<ValidationResult>;
  /** Returns false once the append is certain to fail, so that the validation can be abandoned. */
  readonly isWanted: () => boolean;
}

/**
 * The result of verifying a transactional batch with the coordinator (KIP-890). `guard` is a token that the log checks
 * during the append. If the transaction was already open, `guard` is a placeholder that the log never issued. The log
 * accepts that placeholder only while the transaction is open, so the append fails if the transaction has since ended.
 */
export type TransactionVerification =
  | { readonly kind: 'verified'; readonly guard: TransactionGuard }
  | { readonly kind: 'refused'; readonly error: ErrorName; readonly message: string | null };

export interface AppendRequest {
  /** The value that the client sent. Any value other than 0, 1 or -1 causes INVALID_REQUIRED_ACKS. */
  readonly acks: number;
  /** The version of the Produce request, which determines the batch formats that the client may send. */
  readonly produceVersion: number;
  readonly timeoutMs: number;
  /** Whether the client may write to internal topics. This is meant only for tools that repair a cluster. */
  readonly internalTopicsAllowed: boolean;
  readonly nowMs: number;
  /** The entries are iterated once, and each entry is appended before the iterator is advanced. */
  readonly entries: Iterable<AppendEntry>;
  /**
   * Called immediately for an entry that fails without being appended, even if the request still waits for other
   * entries.
   */
  readonly onRejected?: ((entry: AppendEntry, error: ErrorName) => void) | undefined;
  /**
   * Called for an entry that cannot be appended yet. The append then ends before that entry, and has no result for it.
   * The caller awaits the search or runs the validation, and appends the entry again with the result. Without this
   * function, the validation blocks and nothing is searched.
   */
  readonly onDeferred?: (deferral: Deferral) => void;
}

/** The result for one entry. Results are in the order of the entries. */
export interface EntryResult {
  error: ErrorName;
  readonly message: string | null;
  readonly recordErrors: readonly {
    readonly batchIndex: number;
    readonly message: string | null;
    readonly setting?: string;
  }[];
  /** Why the batch is invalid, if the response has no message that says so. */
  readonly reason?: string;
  /** The size after recompression, if that exceeded a limit. It is a lower bound if recompression stopped early. */
  readonly rewrittenSize?: number | undefined;
  /** -1 if nothing was appended. */
  readonly baseOffset: Offset;
  readonly logAppendTimeMs: Long;
  readonly logStartOffset: Offset;
}

export interface AppendServices {
  readonly partitions: PartitionLookup;
  readonly timer: Timer;
  /** Whether the whole cluster is stopping. A write with acks=0 is still appended, because nobody would resend it. */
  refusesWrites(): boolean;
  storageFailed(error: unknown): void;
  /** Called for a batch that is new in the log, and so not for a retry that the log already has. */
  appended?: ((topic: string, recordCount: number) => void) | undefined;
}

const noRecordErrors: EntryResult['recordErrors'] = [];

export function failedEntry(error: ErrorName, message: string | null = null): EntryResult {
  return { error, message, recordErrors: noRecordErrors, baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 };
}

/** Appends all entries before it returns. The result is a promise if any acknowledgement is still pending. */
export function appendRecords(
  services: AppendServices,
  request: AppendRequest,
): EntryResult[] | Promise<EntryResult[]> {
  const results: EntryResult[] = [];
  const { acks } = request;
  let waits: OffsetWaits<EntryResult[]> | null = null;
  let waitsForReplicas = false;

  for (const entry of request.entries) {
    const admitted = admit(services, entry, request);
    if ('error' in admitted) {
      results.push(admitted);
      request.onRejected?.(entry, admitted.error);
      continue;
    }

    const { partition, records } = admitted;
    const appended = appendToLog(services, request, { partition, records }, entry);
    if (appended === null) break;
    partition.metrics.produceRequested();
    results.push(appended.result);
    if (appended.result.error !== 'NONE') countFailure(partition, appended.result.error, records);

    if (appended.endOffset === null) {
      request.onRejected?.(entry, appended.result.error);
      continue;
    }

    const mustWait = acks !== 0 || partition.log.isLagging;
    if (!mustWait) continue;
    waits ??= new OffsetWaits(results);
    waitsForReplicas ||= acks === -1 && partition.state.replicas.length > 1;
    waits.add(partition, acks === -1 ? 'committed' : 'written', appended.endOffset, (error) => {
      // The ISR may have shrunk below min.insync.replicas while the batch was being replicated.
      const isUnderMinIsr = acks === -1 && error === 'NONE' && !partition.hasEnoughInSyncReplicas;
      if (isUnderMinIsr) appended.result.error = 'NOT_ENOUGH_REPLICAS_AFTER_APPEND';
      // A duplicate batch may already have an error code as its result, so a successful wait must not set NONE.
      else if (error !== 'NONE') appended.result.error = error;
    });
  }

  if (waits === null) return results;
  // The timeout applies only to the wait for replicas. As in Apache Kafka, a write to the local log has no timeout.
  return waits.whenSettled(services.timer, waitsForReplicas ? request.timeoutMs : null);
}

/** Runs the checks that precede the append, in the same order as Apache Kafka. */
function admit(
  { partitions, refusesWrites }: AppendServices,
  entry: AppendEntry,
  request: AppendRequest,
): { readonly partition: Partition; readonly records: Buffer } | EntryResult {
  const { records } = entry;
  const partition = partitions.find(entry.topic, entry.partition);
  if (partition === 'UNKNOWN_TOPIC_OR_PARTITION') return failedEntry(partition);

  // In this case Apache Kafka sends no response at all, whereas this broker returns an error.
  if (records === null) return failedEntry('INVALID_RECORD', 'a partition to produce to has null records');
  const invalid = validateProduceRecords(records, request.produceVersion);
  if (invalid !== null) return { ...failedEntry(invalid.error, invalid.message), recordErrors: invalid.recordErrors };
  if (entry.verification?.kind === 'refused') {
    return failedEntry(entry.verification.error, entry.verification.message);
  }

  const { acks } = request;
  if (acks !== 0 && acks !== 1 && acks !== -1) return failedEntry('INVALID_REQUIRED_ACKS');
  if (isInternalTopic(entry.topic) && !request.internalTopicsAllowed) return failedEntry('INVALID_TOPIC_EXCEPTION');

  if (typeof partition === 'string') return failedEntry(partition);
  if (entry.topicId !== null && entry.topicId !== partition.topicId) return failedEntry('UNKNOWN_TOPIC_ID');
  const leadership = partition.checkLeadership(-1, true);
  if (leadership !== 'NONE') return failedEntry(leadership);
  if (acks !== 0 && refusesWrites()) return failedEntry('NOT_LEADER_OR_FOLLOWER');

  if (entry.rejection !== undefined) return failedEntry(entry.rejection.error, entry.rejection.message);
  // min.insync.replicas applies only to acks=all.
  if (acks === -1 && !partition.hasEnoughInSyncReplicas) {
    partition.metrics.produceRequested();
    partition.metrics.produceFailed();
    return { ...failedEntry('NOT_ENOUGH_REPLICAS'), logStartOffset: partition.log.logStartOffset };
  }
  return { partition, records };
}

/** Errors that Apache Kafka does not count in its metric of failed Produce requests. */
const expectedErrors: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'CORRUPT_MESSAGE',
  'KAFKA_STORAGE_ERROR',
  'DUPLICATE_SEQUENCE_NUMBER',
]);

function countFailure(partition: Partition, error: ErrorName, records: Buffer): void {
  if (error === 'MESSAGE_TOO_LARGE') partition.metrics.rejected(records.length);
  if (!expectedErrors.has(error)) partition.metrics.produceFailed();
}

/** Apache Kafka's response omits the log start offset for these errors, and includes it for all other errors. */
const withoutLogStartOffset: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'CORRUPT_MESSAGE',
  'KAFKA_STORAGE_ERROR',
]);

/** Errors for which Apache Kafka logs the error message but does not send that message to the client. */
const withoutMessage: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'DUPLICATE_SEQUENCE_NUMBER',
  'RECORD_LIST_TOO_LARGE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'INVALID_PRODUCER_EPOCH',
  'UNKNOWN_PRODUCER_ID',
]);

interface AppendOutcome {
  readonly result: EntryResult;
  /** The offset that the response waits for, or null if the log does not hold the batch. */
  readonly endOffset: Offset | null;
}

/** Returns null if the batch was passed to `onDeferred`. */
function appendToLog(
  services: AppendServices,
  { nowMs, onDeferred }: AppendRequest,
  { partition, records }: { readonly partition: Partition; readonly records: Buffer },
  entry: AppendEntry,
): AppendOutcome | null {
  try {
    const { verification } = entry;
    let { validated } = entry;
    const { log, leaderEpoch } = partition;
    const search = onDeferred === undefined ? null : log.searchForRetry(records);
    if (search !== null) {
      onDeferred?.({ search });
      return null;
    }

    if (validated === undefined && onDeferred !== undefined && mayBeLarge(records) && !log.offline) {
      const started = log.validate(records, leaderEpoch, nowMs);
      if (!('kind' in started)) {
        onDeferred({
          validation: withPackageErrors(started),
          isWanted: () => partition.isLeader && !partition.log.offline,
        });
        return null;
      }
      validated = started;
    }

    let options: TransactionOptions | undefined = validated === undefined ? undefined : { validated };
    if (verification?.kind === 'verified') options = { ...options, transactionGuard: verification.guard };
    const appended = partition.append(records, 'client', nowMs, options);
    if (appended.kind === 'appended') services.appended?.(entry.topic, appended.lastOffset - appended.firstOffset + 1);
    return outcomeOf(appended);
  } catch (error) {
    // Nothing was appended, and the other partitions of the request are not affected.
    if (error instanceof PackageLoadError)
      return { result: failedEntry('UNKNOWN_SERVER_ERROR', error.message), endOffset: null };
    if (!isStorageFailure(error)) throw error;
    services.storageFailed(error);
    return { result: failedEntry('KAFKA_STORAGE_ERROR'), endOffset: null };
  }
}

function outcomeOf(appended: ReturnType<Partition['append']>): AppendOutcome {
  switch (appended.kind) {
    case 'appended':
    case 'duplicate':
      return {
        result: {
          error: 'NONE',
          message: null,
          recordErrors: noRecordErrors,
          baseOffset: appended.firstOffset,
          logAppendTimeMs: appended.logAppendTimeMs,
          logStartOffset: appended.logStartOffset,
        },
        endOffset: appended.lastOffset + 1,
      };
    case 'failed': {
      const { error, recordErrors, rewrittenSize, reason } = appended;
      const logStartOffset = withoutLogStartOffset.has(error) ? -1 : appended.logStartOffset;
      return {
        result: {
          error,
          message: withoutMessage.has(error) ? null : appended.message,
          recordErrors,
          ...(rewrittenSize === undefined ? {} : { rewrittenSize }),
          ...(reason === undefined ? {} : { reason }),
          baseOffset: -1,
          logAppendTimeMs: -1,
          logStartOffset,
        },
        endOffset: appended.duplicateBelow ?? null,
      };
    }
  }
}

/** A missing codec fails only this entry, as it does for an ordinary batch. */
function* withPackageErrors(validation: Steps<ValidationResult>): Steps<ValidationResult> {
  try {
    return yield* validation;
  } catch (error) {
    if (!(error instanceof PackageLoadError)) throw error;
    const { message } = error;
    return { kind: 'invalid', error: 'UNKNOWN_SERVER_ERROR', message, recordErrors: [], reason: message };
  }
}

/**
 * Whether an error comes from the disk. Checking for a `code` property is not enough, because errors from zlib, the
 * module loader and argument checks also have that property.
 */
function isStorageFailure(error: unknown): boolean {
  return error instanceof StorageError || isDiskError(error) || isShortage(error);
}
