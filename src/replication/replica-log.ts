/** The part of `log/` that replication uses: one replica's files, and the directory that holds them. */
import type { LogDirectories } from '../log/directory/log-directories.ts';
import type { PartitionLog } from '../log/partition-log.ts';

export type {
  AbortedTransaction,
  ActiveProducer,
  AppendOrigin,
  AppendResult,
  LogReadResult,
  ReadOptions,
  TimestampOffset,
  TransactionGuard,
  TransactionOptions,
} from '../log/partition-log.ts';

/**
 * One replica's log, in which logStartOffset <= writtenEndOffset <= logEndOffset. Everything below `writtenEndOffset`
 * survives a process kill.
 */
export type ReplicaLog = Pick<
  PartitionLog,
  | 'topicPartition'
  | 'topicId'
  | 'config'
  | 'offline'
  | 'updateConfig'
  | 'logStartOffset'
  | 'emptiedOffset'
  | 'logEndOffset'
  | 'writtenEndOffset'
  | 'segmentTimes'
  | 'isLagging'
  | 'writesBriefly'
  | 'latestEpoch'
  | 'validate'
  | 'searchForRetry'
  | 'appendAsLeader'
  | 'appendAsFollower'
  | 'saveRecordsFrom'
  | 'holeOffset'
  | 'acceptHoles'
  | 'truncateAtHole'
  | 'truncateTo'
  | 'truncateFullyAndStartAt'
  | 'read'
  | 'offsetForTimestamp'
  | 'maxTimestampOffset'
  | 'endOffsetForEpoch'
  | 'epochForOffset'
  | 'assignEpochStartOffset'
  | 'lastStableOffset'
  | 'abortedTransactions'
  | 'activeProducers'
  | 'startTransactionVerification'
  | 'flush'
  | 'advanceLogStartOffset'
  | 'onStartAdvancing'
  | 'saveLogStartOffset'
  | 'savedLogStartOffset'
>;

/** The logs of all directories of this broker. */
export interface ReplicaLogs
  extends Pick<LogDirectories, 'deleteLog' | 'checkpointedHighWatermark' | 'checkpointHighWatermarks' | 'misplacedIn'>,
    Partial<Pick<LogDirectories, 'checkMemoryRetention'>> {
  log(topic: string, partition: number): ReplicaLog | undefined;
  createLog(options: Parameters<LogDirectories['createLog']>[0]): ReplicaLog;
}
