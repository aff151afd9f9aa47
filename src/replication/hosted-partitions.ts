/**
 * The partitions that this broker hosts, and the operations of clients and coordinators on them (Kafka's
 * ReplicaManager).
 *
 *   absent --metadata assigns a replica to this broker--> online --replica reassigned or deleted--> absent
 *   online --its log directory fails--> offline (KAFKA_STORAGE_ERROR until the broker restarts)
 *
 * The metadata log decides what is hosted. Only `apply` adds and removes partitions, and it is called in log order.
 *
 * High watermarks are written to `replication-offset-checkpoint` periodically and at shutdown, because a restarted
 * follower that becomes the leader must not report a lower high watermark than before. The log alone does not reveal
 * the high watermark, unless the partition has no other replicas.
 */

import { AssertionError, assert } from '../base/assert.ts';
import type { BufferPool } from '../base/buffer-pool.ts';
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import { evictOldest } from '../base/evict-oldest.ts';
import type { BrokerEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import { runTimeSliced, runToCompletion, type SliceBudget, type Steps } from '../base/steps.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import { FolderTakenError } from '../log/directory/folder-claim.ts';
import type { LogConfig } from '../log/log-config.ts';
import { causeOf, HeldCheckpointError, isTemporary } from '../log/storage-error.ts';
import { LOST_DIRECTORY } from '../metadata/directory-id.ts';
import { TopicMetricsTable } from '../metrics/topic-metrics.ts';
import type { ErrorName } from '../wire/errors.ts';
import {
  type AppendEntry,
  type AppendRequest,
  type AppendServices,
  appendRecords,
  type EntryResult,
} from './append-records.ts';
import { type DeletedRecords, deleteRecords, type RecordDeletion } from './delete-records.ts';
import { type FetchRequest, type FetchResult, type FetchServices, fetchRecords } from './fetch-records.ts';
import { type FetchWaiter, Partition, type PartitionEvents, type PartitionState } from './partition.ts';
import type { PartitionLookup } from './partition-lookup.ts';
import {
  endOfLeaderEpoch,
  type LeaderEpochEnd,
  type LeaderEpochQuery,
  type ListedOffset,
  type ListOffsetQuery,
  listOffset,
} from './partition-offsets.ts';
import { RecentDeletions } from './recent-deletions.ts';
import type { ActiveProducer, ReplicaLogs } from './replica-log.ts';
import {
  endTransaction,
  startTransactionVerification,
  type TransactionEnd,
  type TransactionStart,
} from './transactions.ts';

/** The topic changes since the last call of `apply`. This is a subset of `MetadataChanges`. */
export interface TopicChanges {
  readonly deletedTopics: Iterable<TopicIdentity>;
  /** The current state of each partition that was created or changed. */
  readonly changedPartitions: Iterable<{
    readonly topic: TopicIdentity;
    readonly partition: number;
    readonly current: PartitionState;
  }>;
}

interface TopicIdentity {
  readonly name: string;
  readonly topicId: Uuid;
}

export class DeletedEndOffsets extends Map<string, Offset> {}

export interface HostedPartitionsOptions {
  /** A local cluster keeps these across the broker's restarts. */
  readonly deletedEndOffsets?: DeletedEndOffsets;
  readonly onAppended?: AppendServices['appended'];
  readonly brokerId: number;
  readonly clock: Clock;
  readonly timer: Timer;
  /**
   * The time-slicing budgets for work on thousands of partitions: `timeBudget` is for background work, and
   * `requestBudget` is for requests.
   */
  readonly timeBudget: SliceBudget;
  readonly requestBudget: SliceBudget;
  readonly logs: ReplicaLogs;
  readonly logger: Logger;
  /** Returns the log options, which are derived from the topic's current configs. */
  readonly logConfig: (topic: string) => LogConfig;
  /** Returns the topic's current `min.insync.replicas`. */
  readonly minInsyncReplicas: (topic: string) => number;
  /** `replica.high.watermark.checkpoint.interval.ms` */
  readonly highWatermarkCheckpointIntervalMs: number;
  /** The maximum number of waiting fetches. Further fetches return the available data immediately. */
  readonly waitingFetchesMax: number;
  /** `replica.lag.time.max.ms` */
  readonly lagTimeMaxMs: number;
  /** Whether the broker is registered, unfenced and not shutting down. */
  readonly isIsrEligible: (brokerId: number) => boolean;
  /** Returns the epoch of the broker's active incarnation, or null if there is none. */
  readonly brokerEpochOf: (brokerId: number) => BrokerEpoch | null;
  /** Whether Apache Kafka brokers are registered, which may move records to remote storage. Absent means no. */
  readonly isMixedCluster?: () => boolean;
  /** Requests an ISR change from the controller. */
  readonly isrShouldChange: (partition: Partition, isr: readonly number[]) => void;
  /** Replicates the follower partitions. It is notified whenever a partition's role or leader may have changed. */
  readonly followers: FollowerRoles;
  /** Throttles the data sent to followers that are not in the ISR. */
  readonly throttle: FetchServices['throttle'];
  /** The pool of read buffers. Absent if the transport retains the buffers that it sends. */
  readonly readBuffers?: BufferPool | undefined;
  /**
   * Called when this broker becomes a partition's leader, gets a new leader epoch or stops leading. Coordinators load
   * and unload their state in response.
   */
  readonly onLeadershipChange: (partition: Partition, leads: boolean) => void;
  /**
   * Called when a log is not in the directory that the metadata assigns to it, or when it has no assigned directory.
   */
  readonly onMisplaced: (replica: {
    readonly topicId: Uuid;
    readonly partition: number;
    readonly directoryId: Uuid;
  }) => void;
}

export interface FollowerRoles {
  /** Starts replicating the partition from its leader, in its current leader epoch. */
  follow(partition: Partition): void;
  /** Stops replicating a partition, if it is being replicated. Called when this broker starts leading or removes it. */
  unfollow(partition: Partition): void;
}

const TIERED_REPLICA_REFUSED =
  'refused a replica of a topic with remote.storage.enable, because the cluster has Apache Kafka brokers; reassign the partition to them, or turn off its remote storage';
const OPEN_RETRY_MS = 1000;
const PARTITIONS_PER_STEP = 1000;

interface HostedTopic {
  readonly topicId: Uuid;
  readonly minInsyncReplicas: () => number;
  /** An entry for every partition that the topic has in the metadata, including those hosted only by other brokers. */
  readonly partitions: Map<number, Partition | 'elsewhere' | 'offline'>;
}

const DELETED_TOPICS_MAX = 1000;

export class HostedPartitions implements PartitionLookup {
  readonly topicMetrics = new TopicMetricsTable();
  /**
   * The largest log end offset of each recently deleted topic. If a topic of that name exists at a reset, its offsets
   * continue from there, because connected consumers still have their old positions.
   */
  readonly deletedEndOffsets: DeletedEndOffsets;
  readonly recentDeletions: RecentDeletions;
  readonly #options: HostedPartitionsOptions;
  readonly #logger: Logger;
  readonly #topics = new Map<string, HostedTopic>();
  readonly #events: PartitionEvents;
  readonly #nowMs = () => this.#options.clock.monotonicMs();
  readonly #appendServices: AppendServices;
  readonly #fetchServices: FetchServices;
  readonly #unopened = new Map<string, { topic: TopicIdentity; index: number; state: PartitionState }>();
  #openTimer: TimerHandle | null = null;
  #isRetrying = false;
  readonly #waitingFetches = new Set<FetchWaiter>();
  #fetchesMayWait = true;
  #refusesWrites = false;
  #isrShrinks = 0;
  #isrExpands = 0;
  #stopped = false;
  #checkpointTimer: TimerHandle | null = null;
  #isrTimer: TimerHandle | null = null;
  /** The high watermarks that this process last checkpointed. If they are unchanged, the next checkpoint is skipped. */
  #checkpointedPartitions: ReadonlyMap<Partition, Offset> = new Map();

  constructor(options: HostedPartitionsOptions) {
    this.#options = options;
    this.deletedEndOffsets = options.deletedEndOffsets ?? new DeletedEndOffsets();
    this.#logger = options.logger;
    this.recentDeletions = new RecentDeletions(options.clock);
    this.#events = {
      storageFailed: (error) => this.failStorage(error),
      isrShouldChange: options.isrShouldChange,
      isIsrEligible: options.isIsrEligible,
      brokerEpochOf: options.brokerEpochOf,
    };
    this.#appendServices = {
      partitions: this,
      timer: options.timer,
      refusesWrites: () => this.#refusesWrites,
      appended: options.onAppended,
      storageFailed: (error) => this.failStorage(error),
    };
    this.#fetchServices = {
      partitions: this,
      timer: options.timer,
      timeBudget: options.requestBudget,
      throttle: options.throttle,
      readBuffers: options.readBuffers,
      mayWait: () => this.#fetchesMayWait && this.#waitingFetches.size < options.waitingFetchesMax,
      waitBegan: (waiter) => this.#waitingFetches.add(waiter),
      waitEnded: (waiter) => this.#waitingFetches.delete(waiter),
    };
  }

  /** Starts the periodic high watermark checkpoint and the check for lagging followers. */
  start(): void {
    assert(this.#checkpointTimer === null, 'hosted partitions start once');
    this.#scheduleCheckpoint();
    this.#scheduleIsrCheck();
  }

  /** Completes all waiting fetches and prevents new waits. Called when the broker is about to stop. */
  endFetchWaits(): void {
    this.#fetchesMayWait = false;
    for (const waiter of [...this.#waitingFetches]) waiter.leadershipChanged();
  }

  /**
   * Completes all waiting requests as if this broker had lost the leadership, and writes the final high watermark
   * checkpoint. It does not close the logs, which belong to the log directories.
   */
  stop(): void {
    this.#stopped = true;
    this.#checkpointTimer?.cancel();
    this.#checkpointTimer = null;
    this.#isrTimer?.cancel();
    this.#isrTimer = null;
    this.#openTimer?.cancel();
    this.#openTimer = null;
    runToCompletion(this.#checkpointHighWatermarks());
    for (const partition of this.online()) partition.close('NOT_LEADER_OR_FOLLOWER');
  }

  /**
   * Applies a metadata change. A large change is time-sliced and returns a promise, which the caller must await before
   * applying the next change. The call fails only if an invariant is broken. If a log cannot be created, its log
   * directory goes offline and the call still succeeds.
   */
  apply(changes: TopicChanges): void | Promise<void> {
    const applied = runTimeSliced(this.#steps(changes), this.#options.timeBudget, () => !this.#stopped);
    if (applied instanceof Promise) return applied.then(() => undefined);
  }

  /** Applies the changes, one partition per step. */
  *#steps(changes: TopicChanges): Steps<void> {
    for (const { name, topicId } of changes.deletedTopics) {
      if (this.#topics.get(name)?.topicId === topicId) yield* this.#deleteTopic(name);
    }
    for (const { topic, partition, current } of changes.changedPartitions) {
      // The topic may have been deleted and recreated under the same name since the last call of `apply`.
      const known = this.#topics.get(topic.name);
      if (known !== undefined && known.topicId !== topic.topicId) yield* this.#deleteTopic(topic.name);
      this.#applyPartition(this.#hostedTopic(topic), topic, partition, current);
      yield;
    }
  }

  /** Applies the topic's current configs to its partitions. */
  configsChanged(topic: string): void {
    const config = this.#options.logConfig(topic);
    for (const partition of this.#topics.get(topic)?.partitions.values() ?? []) {
      if (!(partition instanceof Partition)) continue;
      partition.configsChanged(config);
      this.#options.logs.checkMemoryRetention?.(partition);
    }
  }

  find(topic: string, partition: number): Partition | ErrorName {
    const hosted = this.#topics.get(topic)?.partitions.get(partition);
    switch (hosted) {
      case undefined:
        return 'UNKNOWN_TOPIC_OR_PARTITION';
      case 'elsewhere':
        return 'NOT_LEADER_OR_FOLLOWER';
      case 'offline':
        return 'KAFKA_STORAGE_ERROR';
      default:
        return hosted;
    }
  }

  /** The number of Fetch requests that are waiting for data. */
  get waitingFetchCount(): number {
    return this.#waitingFetches.size;
  }

  /** How many times the ISR has shrunk and expanded, summed over the partitions that this broker leads. */
  get isrChanges(): { readonly shrinks: number; readonly expands: number } {
    return { shrinks: this.#isrShrinks, expands: this.#isrExpands };
  }

  /** The number of this broker's replicas whose disk has failed. */
  get offlineCount(): number {
    let count = 0;
    for (const topic of this.#topics.values()) {
      for (const partition of topic.partitions.values()) if (partition === 'offline') count++;
    }
    return count;
  }

  /** Every partition with a usable log. */
  *online(): IterableIterator<Partition> {
    for (const topic of this.#topics.values()) {
      for (const partition of topic.partitions.values()) {
        if (partition instanceof Partition) yield partition;
      }
    }
  }

  /** Handles a client's Produce request. All appends are done when it returns. */
  append(request: AppendRequest): EntryResult[] | Promise<EntryResult[]> {
    return appendRecords(this.#appendServices, request);
  }

  /** Whether a write with acks=all waits for nothing but a plain write to this broker's file. */
  writesBriefly({ topic, partition }: AppendEntry): boolean {
    const found = this.find(topic, partition);
    return typeof found === 'string' || (found.state.replicas.length === 1 && found.log.writesBriefly);
  }

  /** From now on, a client's write that expects a response fails with NOT_LEADER_OR_FOLLOWER. */
  refuseWrites(): void {
    this.#refusesWrites = true;
  }

  /** Determines which batches must be verified with the transaction coordinator before they are appended (KIP-890). */
  startTransactionVerification(entries: readonly AppendEntry[], bumpsEpoch: boolean): readonly TransactionStart[] {
    return startTransactionVerification(this, entries, bumpsEpoch);
  }

  /**
   * Appends a transaction marker and resolves to NONE once the marker is replicated. Markers for the group
   * coordinator's topic do not use this method, because that coordinator writes them itself.
   */
  endTransaction(partition: { readonly topic: string; readonly partition: number }, end: TransactionEnd) {
    const { clock, timer } = this.#options;
    return endTransaction({ partitions: this, clock, timer }, partition, end);
  }

  fetch(request: FetchRequest): FetchResult[] | Promise<FetchResult[]> {
    return fetchRecords(this.#fetchServices, request);
  }

  listOffset(query: ListOffsetQuery): ListedOffset | Promise<ListedOffset> {
    return listOffset(this, query, this.#options.requestBudget);
  }

  endOfLeaderEpoch(query: LeaderEpochQuery): LeaderEpochEnd {
    return endOfLeaderEpoch(this, query);
  }

  /** Returns the producer state of this broker's replica, for DescribeProducers. */
  activeProducers(
    topic: string,
    partition: number,
    { leaderOnly = false }: { readonly leaderOnly?: boolean } = {},
  ): readonly ActiveProducer[] | ErrorName {
    const found = this.find(topic, partition);
    if (typeof found === 'string') return found;
    const leadership = found.checkLeadership(-1, leaderOnly);
    return leadership === 'NONE' ? found.log.activeProducers() : leadership;
  }

  /** Handles a DeleteRecords request. Returns one result for each deletion, in the order of `deletions`. */
  deleteRecords(deletions: readonly RecordDeletion[], timeoutMs: number): DeletedRecords[] | Promise<DeletedRecords[]> {
    return deleteRecords({ partitions: this, timer: this.#options.timer }, deletions, timeoutMs);
  }

  /** Takes the partitions of a failed log directory offline. Calling it again is harmless. */
  failStorage(error: unknown): void {
    let failedCount = 0;
    for (const topic of this.#topics.values()) {
      for (const [index, partition] of topic.partitions) {
        if (!(partition instanceof Partition) || !partition.log.offline) continue;
        const led = partition.isLeader;
        failedCount++;
        topic.partitions.set(index, 'offline');
        this.#options.followers.unfollow(partition);
        partition.close('KAFKA_STORAGE_ERROR');
        if (led) this.#options.onLeadershipChange(partition, false);
      }
    }
    if (failedCount === 0) return;
    this.#logger.error('partitions are offline: their log directory failed', { partitions: failedCount, error });
  }

  /** Fails the appends that are waiting for this partition's log, because its disk is full. */
  writesPaused({ topic, partition }: { readonly topic: string; readonly partition: number }): void {
    const found = this.find(topic, partition);
    if (found instanceof Partition) found.writesPaused();
  }

  /**
   * Checkpoints the high watermarks in time-sliced steps. Each high watermark is read at a different moment, which is
   * harmless because a checkpoint is allowed to lag.
   */
  *#checkpointHighWatermarks(): Steps<void> {
    if (!this.#highWatermarksMoved()) return;
    const highWatermarks = new Map<string, Offset>();
    const seen = new Map<Partition, Offset>();
    for (const partition of this.online()) {
      if (seen.size % PARTITIONS_PER_STEP === PARTITIONS_PER_STEP - 1) yield;
      highWatermarks.set(checkpointKey(partition.topic, partition.partition), partition.highWatermark);
      seen.set(partition, partition.highWatermark);
    }
    try {
      yield* this.#options.logs.checkpointHighWatermarks(highWatermarks);
      this.#checkpointedPartitions = seen;
    } catch (error) {
      this.#storageFailedIn(error);
    }
  }

  /**
   * Whether any high watermark has moved or any partition was added or removed. If nothing has changed, the caller
   * skips the checkpoint, which would require building a key for each of thousands of partitions.
   */
  #highWatermarksMoved(): boolean {
    const checkpointed = this.#checkpointedPartitions;
    let count = 0;
    for (const partition of this.online()) {
      if (checkpointed.get(partition) !== partition.highWatermark) return true;
      count++;
    }
    return count !== checkpointed.size;
  }

  #scheduleCheckpoint(): void {
    this.#checkpointTimer = this.#options.timer.schedule(this.#options.highWatermarkCheckpointIntervalMs, () => {
      const next = (): void => {
        if (!this.#stopped) this.#scheduleCheckpoint();
      };
      const written = runTimeSliced(this.#checkpointHighWatermarks(), this.#options.timeBudget, () => !this.#stopped);
      // This promise rejects only if an invariant is broken, so the rejection is deliberately left unhandled.
      if (written instanceof Promise) void written.then(next);
      else next();
    });
  }

  /** Checks for lagging followers twice per `replica.lag.time.max.ms`, as Apache Kafka does. */
  #scheduleIsrCheck(): void {
    const intervalMs = Math.max(1, Math.floor(this.#options.lagTimeMaxMs / 2));
    this.#isrTimer = this.#options.timer.schedule(intervalMs, () => {
      for (const partition of this.online()) partition.maybeShrinkIsr();
      this.#scheduleIsrCheck();
    });
  }

  #hostedTopic({ name, topicId }: TopicIdentity): HostedTopic {
    const known = this.#topics.get(name);
    if (known !== undefined) return known;
    const minInsyncReplicas = () => this.#options.minInsyncReplicas(name);
    const hosted: HostedTopic = { topicId, minInsyncReplicas, partitions: new Map() };
    this.#topics.set(name, hosted);
    return hosted;
  }

  #applyPartition(hosted: HostedTopic, topic: TopicIdentity, index: number, state: PartitionState): void {
    const known = hosted.partitions.get(index);
    if (!state.replicas.includes(this.#options.brokerId)) {
      // Replace the entry first, because the waiting requests that are notified below look the partition up again.
      hosted.partitions.set(index, 'elsewhere');
      if (known instanceof Partition) this.#deletePartition(known, 'NOT_LEADER_OR_FOLLOWER');
    } else if (known instanceof Partition) {
      this.#applyState(known, state);
    } else if (known === 'offline') {
      // If opening the log failed and will be retried, the retry must use the latest partition state.
      const key = `${topic.topicId}:${index}`;
      if (this.#unopened.has(key)) this.#unopened.set(key, { topic, index, state });
    } else {
      const partition = this.#openPartition(hosted, topic, index, state);
      hosted.partitions.set(index, partition ?? 'offline');
      if (partition !== null) this.#applyState(partition, state);
    }
  }

  #applyState(partition: Partition, state: PartitionState): void {
    if (partition.busy !== null) {
      // The log is being truncated, and the truncation must finish before this broker may lead the partition. Later
      // state changes are queued after this one.
      const applyLater = (): void => this.#applyLater(partition, state);
      partition.busy.then(applyLater, applyLater);
      return;
    }
    const led = partition.isLeader;
    const { leaderEpoch } = partition;
    const inSyncBefore = partition.state.isr.length;
    try {
      partition.applyState(state);
    } catch (error) {
      this.#storageFailedIn(error);
      return;
    }
    this.#checkDirectory(partition, state);
    const leads = partition.isLeader;
    if (led && leads) {
      const inSync = partition.state.isr.length;
      if (inSync < inSyncBefore) this.#isrShrinks++;
      else if (inSync > inSyncBefore) this.#isrExpands++;
    }
    if (led !== leads || (leads && leaderEpoch !== partition.leaderEpoch)) {
      this.#options.onLeadershipChange(partition, leads);
    }
    const { followers } = this.#options;
    if (leads || partition.state.leader === -1) followers.unfollow(partition);
    else followers.follow(partition);
  }

  #applyLater(partition: Partition, state: PartitionState): void {
    if (this.find(partition.topic, partition.partition) === partition) this.#applyState(partition, state);
  }

  /** Handles a file system error. An assertion failure is rethrown instead, and stops the node. */
  #storageFailedIn(error: unknown): void {
    if (error instanceof AssertionError) throw error;
    this.failStorage(error);
  }

  #checkDirectory({ topic, topicId, partition }: Partition, state: PartitionState): void {
    const assigned = assignedDirectory(state, this.#options.brokerId);
    if (assigned === null || (assigned === LOST_DIRECTORY && !isRestored(state, this.#options.brokerId))) return;
    const directoryId = this.#options.logs.misplacedIn(topic, partition, assigned);
    if (directoryId !== null) this.#options.onMisplaced({ topicId, partition, directoryId });
  }

  #openPartition(hosted: HostedTopic, topic: TopicIdentity, index: number, state: PartitionState): Partition | null {
    const { logs, logConfig, brokerId, lagTimeMaxMs } = this.#options;
    try {
      let log = logs.log(topic.name, index);
      if (log !== undefined && log.topicId !== topic.topicId) {
        logs.deleteLog(topic.name, index);
        log = undefined;
      }

      const known = log !== undefined;
      const config = logConfig(topic.name);
      // An existing replica has all its records locally, so it keeps working and can be reassigned.
      if (!known && config.remoteStorageEnable && this.#options.isMixedCluster?.()) {
        if (!this.#isRetrying) this.#logger.error(TIERED_REPLICA_REFUSED, { topic: topic.name, partition: index });
        this.#openLater(topic, index, state);
        return null;
      }

      // The topic's configs may have changed since the log was opened.
      log?.updateConfig(config);
      log ??= logs.createLog({
        topic: topic.name,
        partition: index,
        topicId: topic.topicId,
        config,
        directoryId: assignedDirectory(state, brokerId) ?? ZERO_UUID,
      });

      return new Partition({
        topic: topic.name,
        partition: index,
        topicId: topic.topicId,
        brokerId,
        log,
        checkpointedHighWatermark: known ? logs.checkpointedHighWatermark(topic.name, index) : 0,
        minInsyncReplicas: hosted.minInsyncReplicas,
        metrics: this.topicMetrics.of(topic.name),
        lagTimeMaxMs,
        nowMs: this.#nowMs,
        events: this.#events,
      });
    } catch (error) {
      const isTaken = error instanceof FolderTakenError;
      const isLoggedOnce = isTaken || causeOf(error) instanceof HeldCheckpointError;
      if (!(isLoggedOnce && this.#isRetrying))
        this.#logger.error('failed to open a partition log', { topic: topic.name, partition: index, error });
      if (!isTaken) this.#storageFailedIn(error);
      if (isTaken || isTemporary(causeOf(error))) this.#openLater(topic, index, state);
      return null;
    }
  }

  /**
   * Retries opening a log until it succeeds or the partition is removed. This is used when the disk is full, file
   * descriptors have run out, the name of the partition's folder is already in use (FolderTakenError), or a tiered
   * replica is refused.
   */
  #openLater(topic: TopicIdentity, index: number, state: PartitionState): void {
    this.#unopened.set(`${topic.topicId}:${index}`, { topic, index, state });
    this.#openTimer ??= this.#options.timer.schedule(OPEN_RETRY_MS, () => {
      this.#openTimer = null;
      const unopened = [...this.#unopened.values()];
      this.#unopened.clear();
      this.#isRetrying = true;
      for (const each of unopened) {
        const hosted = this.#topics.get(each.topic.name);
        if (hosted?.topicId !== each.topic.topicId || hosted.partitions.get(each.index) !== 'offline') continue;
        hosted.partitions.delete(each.index);
        this.#applyPartition(hosted, each.topic, each.index, each.state);
      }
      this.#isRetrying = false;
    });
  }

  *#deleteTopic(name: string): Steps<void> {
    const hosted = this.#topics.get(name);
    if (hosted === undefined) return;
    // Remove the topic first, so that the waiting requests that are notified below cannot look it up again.
    this.#topics.delete(name);
    this.topicMetrics.forget(name);
    this.recentDeletions.add(name);
    for (const partition of hosted.partitions.values()) {
      if (!(partition instanceof Partition)) continue;
      this.#rememberEndOffset(partition);
      this.#deletePartition(partition, 'UNKNOWN_TOPIC_OR_PARTITION');
      yield;
    }
  }

  #rememberEndOffset({ topic, log }: Partition): void {
    const offsets = this.deletedEndOffsets;
    const endOffset = Math.max(log.logEndOffset, offsets.get(topic) ?? 0);
    offsets.delete(topic);
    if (endOffset > 0) offsets.set(topic, endOffset);
    evictOldest(offsets, DELETED_TOPICS_MAX);
  }

  #deletePartition(partition: Partition, error: ErrorName): void {
    const led = partition.isLeader;
    this.#options.followers.unfollow(partition);
    partition.close(error);
    if (led) this.#options.onLeadershipChange(partition, false);
    try {
      this.#options.logs.deleteLog(partition.topic, partition.partition);
    } catch (failure) {
      this.#storageFailedIn(failure);
    }
  }
}

/** Returns the directory that the metadata assigns to this broker's replica, or null if it has none. */
function assignedDirectory({ directories, replicas }: PartitionState, brokerId: number): Uuid | null {
  return directories?.[replicas.indexOf(brokerId)] ?? null;
}

/**
 * Whether a damaged replica may report its real directory again. Apache Kafka's controller elects no lost replica, so if
 * all are lost, its last known leader reports first. Ottla's controller has no last known leader in that case.
 */
function isRestored(state: PartitionState, brokerId: number): boolean {
  const { leader, isr, directories = [], lastKnownElr = [] } = state;
  if (leader !== -1) return isr.includes(brokerId);
  return directories.every((id) => id === LOST_DIRECTORY) && [...isr, ...lastKnownElr].includes(brokerId);
}

function checkpointKey(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}
