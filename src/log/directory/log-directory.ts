/**
 * One entry of `log.dirs`. It locks the directory, opens and recovers its logs, creates and deletes logs, and maintains
 * the checkpoints. log-directories.ts combines several directories.
 *
 *     open -> loadLogs -> (createLog, deleteLog, checkpoints) -> close
 *                    any disk failure -> offline; only close is allowed
 *
 * The parts are directory-loader.ts (opening logs), folder-changes.ts (their folders), directory-space.ts (free disk
 * space), directory-checkpoints.ts, lock-fence.ts and idle-syncs.ts.
 *
 * `open` reads the clean-shutdown marker, `loadLogs` removes it before touching any log, and `close` writes it last. A
 * crash in between is therefore always detected, and a start that fails before `loadLogs` changes nothing. Checkpoints
 * may lag behind the logs but are never ahead of them. Idle logs need no timers: retention and the lock each use one
 * timer for the whole directory, and other timers run only while work is pending.
 */

import { assert } from '../../base/assert.ts';
import type { Offset } from '../../base/flavor.ts';
import { microtask } from '../../base/microtask.ts';
import { CLUSTER_METADATA_TOPIC } from '../../base/topic-name.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { ONE_UUID, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import {
  type FileLock,
  type FileSystem,
  isRefusal,
  lockRefusalMessage,
  type VolumeSize,
} from '../../io/file-system.ts';
import { makeDirectoryDurable } from '../../io/make-directory.ts';
import { type CleanerOptions, LogCleaner } from '../cleaner/log-cleaner.ts';
import { MemoryRetention } from '../cleaner/memory-retention.ts';
import { RetentionChecks, type RetentionOptions } from '../cleaner/retention-checks.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { LOCK_FILE, partitionDirectoryName } from '../log-files.ts';
import { TailBudget } from '../log-tail.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { IncomingBatch } from '../producers/append-admission.ts';
import { LogOpener } from '../recovery/log-opener.ts';
import type { RemoteRecords } from '../recovery/remote-records.ts';
import { OpenFiles } from '../segment/open-files.ts';
import { SegmentWrites } from '../segment/segment-writes.ts';
import { asStorageError, isDiskError, LogDirectoryLockedError, StorageError } from '../storage-error.ts';
import { DirectoryCheckpoints } from './directory-checkpoints.ts';
import { readCleanShutdownMarker, removeCleanShutdownMarker, writeCleanShutdownMarker } from './directory-files.ts';
import { DirectoryLoader, type ScanContext } from './directory-loader.ts';
import { DirectorySpace } from './directory-space.ts';
import type { CreateLogOptions, DirectoryHealth, FoundLog, LogDirectoryOptions } from './directory-types.ts';
import { FolderChanges } from './folder-changes.ts';
import { FolderSyncs } from './folder-syncs.ts';
import { IdleSyncs } from './idle-syncs.ts';
import { LockFence } from './lock-fence.ts';
import { PendingRemovals } from './pending-removals.ts';
import type { SimulatedCondition } from './simulated-condition.ts';

export type { CreateLogOptions, FoundLog, LogDirectoryOptions, RetentionOptions };
export { LogDirectoryLockedError };

/** The number of logs that are synced concurrently after recovery. */
const CONCURRENT_FLUSHES = 8;
/** How often a slow `close` logs its progress. */
const CLOSE_REPORT_MS = 1000;
/**
 * The delay before a new log start offset is checkpointed. It is short enough that a crash rarely undoes a deletion of
 * records. It is long enough to coalesce the checkpoints of several deletions, which matters because a checkpoint costs
 * two fsyncs.
 */
const LOG_START_CHECKPOINT_DELAY_MS = 100;

export class LogDirectory {
  readonly path: string;
  readonly #options: LogDirectoryOptions;
  readonly #environment: LogEnvironment;
  readonly #files: OpenFiles;
  readonly #lock: FileLock;
  /** Null if the lock cannot be lost. */
  readonly #fence: LockFence | null;
  readonly #cleanShutdownBrokerEpoch: number | null;
  /** The current logs, keyed by `topic-partition`. */
  readonly #logs = new Map<string, PartitionLog>();
  /** The future logs (`….<uuid>-future`), keyed by `topic-partition`. Each will replace a log in another directory. */
  readonly #futureLogs = new Map<string, PartitionLog>();
  /** Logs that have been replaced by a log in another directory and have not been passed to `discard` yet. */
  readonly #releasedLogs = new Map<string, PartitionLog>();
  /** From `meta.properties`. */
  #directoryId: Uuid = ZERO_UUID;
  #metadataLog: PartitionLog | null = null;
  readonly #checkpoints: DirectoryCheckpoints;
  readonly #pendingRemovals: PendingRemovals;
  readonly #folders: FolderChanges;
  readonly #space: DirectorySpace;
  readonly #loader: DirectoryLoader;
  /** Null until `loadLogs` is called. */
  #opener: LogOpener | null = null;
  #retention: RetentionChecks | null = null;
  #memoryRetention: MemoryRetention | null = null;
  #cleaner: LogCleaner | null = null;
  #idleSyncs: IdleSyncs | null = null;
  #failure: StorageError | null = null;
  #closed = false;

  private constructor(given: LogDirectoryOptions, lock: FileLock) {
    this.#fence = lock.state === undefined ? null : new LockFence(given, lock.state);
    this.#files = new OpenFiles(this.#fence?.fileSystem ?? given.fileSystem, given.openFilesMax, given.descriptors);
    const options = { ...given, fileSystem: this.#files.fileSystem };
    const { fileSystem, path } = options;
    this.path = path;
    this.#options = options;
    this.#lock = lock;

    this.#cleanShutdownBrokerEpoch = readCleanShutdownMarker(fileSystem, path);
    // After a crash, the last rename of a checkpoint file may not be durable yet. Sync the directory, because the
    // broker is about to read the checkpoints and rely on them.
    if (this.#cleanShutdownBrokerEpoch === null) fileSystem.syncDirectory(path);

    this.#checkpoints = new DirectoryCheckpoints({
      ...options,
      logs: () => [...this.#releasedLogs, ...this.#futureLogs, ...this.#logs],
      onFailure: (error) => this.#goOffline(error),
    });
    this.#pendingRemovals = new PendingRemovals({ ...options, skipsDelay: options.memoryLimit !== undefined });

    const health: DirectoryHealth = { isOffline: () => this.offline, goOffline: (cause) => this.#goOffline(cause) };
    this.#folders = new FolderChanges({
      ...options,
      ...health,
      checkpoints: this.#checkpoints,
      pendingRemovals: this.#pendingRemovals,
      isCurrent: (log) => this.log(log.topicPartition.topic, log.topicPartition.partition) === log,
    });

    const writes = new SegmentWrites(options);
    this.#space = new DirectorySpace({ ...options, ...health }, writes);
    this.#environment = {
      fileSystem,
      clock: options.clock,
      timer: options.timer,
      random: options.random,
      logger: options.logger,
      files: this.#files,
      pendingRemovals: this.#pendingRemovals,
      folderSyncs: new FolderSyncs(),
      tailBudget: new TailBudget(options.tailCacheBytesMax),
      tailCacheBytesMaxPerLog: options.tailCacheBytesMaxPerLog,
      writes,
      endOfIteration: options.endOfIteration ?? microtask,
      producerIdExpirationMs: options.producerIdExpirationMs,
      ages: options.ages,
      storageFailed: (error) => this.#goOffline(error),
      reserveSpace: (bytes, log) => {
        this.checkMemoryRetention(log);
        this.#space.reserve(bytes);
      },
      writesPaused: (log, error) => this.#space.writesPaused(log, error, this.log(log.topic, log.partition)),
      syncFolders: () => this.#folders.sync(),
      logChanged: (log) => {
        // The metadata log is synced with every write, and its no-op records would keep the timer running.
        if (log.topic !== CLUSTER_METADATA_TOPIC) this.#idleSyncs?.changed(log);
      },
      checkpointOutdated: () => this.#checkpoints.later(options.recoveryPointCheckpointIntervalMs),
      logStartOffsetAdvanced: (log) => {
        this.checkMemoryRetention(log);
        this.#environment.logChanged(log);
        const { logStartOffsetCheckpointIntervalMs = LOG_START_CHECKPOINT_DELAY_MS } = options;
        this.#checkpoints.later(Math.min(LOG_START_CHECKPOINT_DELAY_MS, logStartOffsetCheckpointIntervalMs));
      },
      saveLogStartOffsets: () => this.#checkpoints.save(),
      lowerCleanerOffset: (...args) => this.#checkpoints.lowerCleanerOffset(...args),
      checkpointNow: (mode) => this.#checkpoints.write(mode),
    };

    this.#loader = new DirectoryLoader(this.#environment, this.#checkpoints, this.#folders);
  }

  /** Locks the directory and reads its markers and checkpoints, but opens no log. Throws LogDirectoryLockedError. */
  static open(options: LogDirectoryOptions): LogDirectory {
    makeDirectoryDurable(options.fileSystem, options.path);
    const lockPath = `${options.path}/${LOCK_FILE}`;
    const lock = options.fileSystem.lock(lockPath);
    if (isRefusal(lock)) {
      throw new LogDirectoryLockedError(
        `Cannot lock the log directory: ${lockRefusalMessage(options.path, lockPath, lock)}`,
      );
    }
    try {
      return new LogDirectory(options, lock);
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  /** The file system for everything in this directory. It closes an idle log's file if file descriptors run out. */
  get fileSystem(): FileSystem {
    return this.#options.fileSystem;
  }

  /** The broker epoch of the last clean shutdown, -1 if the marker has no epoch, or null after a crash. */
  get cleanShutdownBrokerEpoch(): number | null {
    return this.#cleanShutdownBrokerEpoch;
  }

  get offline(): boolean {
    return this.#failure !== null;
  }

  /** The cleaner's counters since start-up. */
  get cleaning(): LogCleaner['stats'] {
    return this.#cleaner?.stats ?? { cleanings: 0, bytesFreed: 0, uncleanable: 0 };
  }

  /** The directory's id, which is ZERO_UUID until `identify` is called. */
  get directoryId(): Uuid {
    return this.#directoryId;
  }

  /** Sets the directory's id, once its `meta.properties` has been read or written. */
  identify(directoryId: Uuid): void {
    this.#directoryId = directoryId;
    this.#fence?.formatted();
  }

  /** Takes the directory offline because code outside the logs ran into a disk failure. */
  fail(cause: unknown): void {
    this.#goOffline(cause);
  }

  /** Takes the directory offline if it was deleted or its lock was taken, without waiting for the periodic check. */
  failIfLost(): void {
    const loss = this.#closed ? null : this.#fence?.checkNow();
    if (loss) this.#goOffline(loss);
  }

  /** Returns the records that a tiered log has only in remote storage. Call this before `loadLogs`. */
  remoteRecords(topic: string, partition: number, topicId: Uuid): RemoteRecords | null {
    return this.#loader.remoteRecords(this.path, partitionDirectoryName(topic, partition), topicId);
  }

  /** Returns the high watermark that was checkpointed before this start, or undefined if there is none. */
  checkpointedHighWatermark(topic: string, partition: number): Offset | undefined {
    return this.#checkpoints.highWatermarks.get(partitionDirectoryName(topic, partition));
  }

  /** Returns the offset that the log had at least reached before this start. */
  checkpointedEndOffset(topic: string, partition: number): Offset {
    return this.#checkpoints.endOffsets.get(partitionDirectoryName(topic, partition)) ?? 0;
  }

  /**
   * Drops stale checkpoint entries when a log of this name is created in another directory. Never throws: if the write
   * fails, the entries remain.
   */
  logCreatedElsewhere(topic: string, partition: number): void {
    if (this.#failure === null) this.#checkpoints.tryToForget(partitionDirectoryName(topic, partition));
  }

  /** The number of files that are currently open. */
  get openFileCount(): number {
    return this.#files.openCount;
  }

  /**
   * Opens every log except `__cluster_metadata`, and schedules pending deletions. After a crash, it also recovers and
   * syncs the logs. If `configOf` returns null for a log, the log is not in the cluster metadata, and its folder is
   * renamed to `…-stray`. If the disk fails, this takes the directory offline and rejects.
   */
  async loadLogs(
    configOf: (log: FoundLog) => LogConfig | null,
    { livePaths = [this.path], soleReplicaTopicId, isReplicated = () => false }: Partial<ScanContext> = {},
  ): Promise<PartitionLog[]> {
    try {
      const { fileSystem, clock, timer, logger, recovery } = this.#options;
      const cleanShutdown = this.#cleanShutdownBrokerEpoch !== null;
      if (cleanShutdown) removeCleanShutdownMarker(fileSystem, this.path);
      const names = fileSystem.list(this.path);
      const scan = {
        path: this.path,
        livePaths,
        cleanShutdown,
        configOf,
        isReplicated,
        soleReplicaTopicId,
        logs: this.#logs,
        futureLogs: this.#futureLogs,
      };
      const find = (name: string) => this.#loader.find(name, scan);
      this.#opener = new LogOpener({ path: this.path, clock, timer, logger, names, find, recovery });
      await this.#opener.run();
      // Sync the recovered logs, so that a power loss can neither remove records that a consumer has read (KAFKA-10101)
      // nor restore truncated ones.
      const unsynced = [...this.#everyLog()].filter((log) => !cleanShutdown || log.flushedEndOffset < log.logEndOffset);
      for (let i = 0; i < unsynced.length; i += CONCURRENT_FLUSHES) {
        await Promise.all(unsynced.slice(i, i + CONCURRENT_FLUSHES).map((log) => log.flush()));
      }
    } catch (error) {
      if (isDiskError(error)) throw this.#goOffline(error);
      throw error;
    }
    this.#checkpoints.begin();
    if (!this.#closed) this.#fence?.markerRemoved();
    this.#watchFence();
    this.#startIdleSyncs();
    return [...this.#logs.values()];
  }

  #watchFence(): void {
    if (!this.#closed && !this.offline) this.#fence?.watch((error) => this.#goOffline(error));
  }

  #startIdleSyncs(): void {
    const { timer, idleSyncIntervalMs } = this.#options;
    if (idleSyncIntervalMs === undefined || this.#closed || this.offline) return;
    this.#idleSyncs = new IdleSyncs({
      timer,
      checkIntervalMs: idleSyncIntervalMs,
      sync: ({ topic, partition }) => this.log(topic, partition)?.syncWhileIdle(),
    });
    if (this.#cleanShutdownBrokerEpoch !== null) return;
    // Recovery leaves the last segment's indexes and the producer snapshot unwritten.
    for (const log of this.#logs.values()) if (log.sizeInBytes > 0) this.#idleSyncs.changed(log.topicPartition);
  }

  /**
   * Opens or creates `__cluster_metadata-0`, and always recovers and syncs it. The quorum owns this log, so `logs()`
   * does not include it.
   */
  async openMetadataLog(config: LogConfig): Promise<PartitionLog> {
    const options = { topic: CLUSTER_METADATA_TOPIC, partition: 0, topicId: ONE_UUID, config };
    const directory = `${this.path}/${partitionDirectoryName(options.topic, options.partition)}`;
    const isNew = this.#folders.prepareMetadataLog(directory);
    const log = this.#loader.load(directory, options, false);
    if (isNew) log.created();
    this.#metadataLog = log;
    await log.flush();
    this.#watchFence();
    return log;
  }

  log(topic: string, partition: number): PartitionLog | undefined {
    return this.#logs.get(partitionDirectoryName(topic, partition));
  }

  logs(): IterableIterator<PartitionLog> {
    return this.#logs.values();
  }

  futureLog(topic: string, partition: number): PartitionLog | undefined {
    return this.#futureLogs.get(partitionDirectoryName(topic, partition));
  }

  futureLogs(): IterableIterator<PartitionLog> {
    return this.#futureLogs.values();
  }

  /** Returns the size of the volume. If the query fails, this takes the directory offline and returns null. */
  volumeSize(): VolumeSize | null {
    return this.#space.volumeSize();
  }

  /**
   * Deducts the batches of one request from the free disk space and returns null. If there is not enough space, or if
   * writes to one of the target logs are paused, it returns the reason instead. No batch may then be appended.
   */
  admit(batches: readonly IncomingBatch[]): string | null {
    return this.#space.admit(batches);
  }

  /** Replaces the simulated condition of the disk. The change takes effect at once. */
  simulate(condition: SimulatedCondition): void {
    this.#space.simulate(condition);
    if (condition.full === null) for (const log of this.#everyLog()) log.retryPausedWrites();
  }

  get simulatesFullDisk(): boolean {
    return this.#space.simulatesFullDisk;
  }

  /** The number of current and future logs, which decides where a new log is placed. */
  get logCount(): number {
    return this.#logs.size + this.#futureLogs.size;
  }

  *#everyLog(): IterableIterator<PartitionLog> {
    yield* this.#logs.values();
    yield* this.#futureLogs.values();
    yield* this.#releasedLogs.values();
  }

  /** Throws if the log already exists, and throws StorageError on a disk error. */
  createLog(options: CreateLogOptions): PartitionLog {
    const name = partitionDirectoryName(options.topic, options.partition);
    // A log with this name may still be waiting for `discard`. That happens if an earlier topic with this name was
    // deleted while its log was being moved to a directory that failed.
    const released = this.#releasedLogs.get(name);
    if (released !== undefined) this.discard(released);
    return this.#create(options, this.#logs);
  }

  /** Creates an empty future log, which replaces a log in another directory once it has caught up. */
  createFutureLog(options: CreateLogOptions): PartitionLog {
    return this.#create(options, this.#futureLogs);
  }

  #create(options: CreateLogOptions, logs: Map<string, PartitionLog>): PartitionLog {
    const name = partitionDirectoryName(options.topic, options.partition);
    if (this.#failure !== null) throw this.#failure;
    if (logs.has(name)) throw new Error(`log ${name} already exists in ${this.path}`);
    return this.#folders.create(options, logs === this.#futureLogs, (directory, isNew) => {
      const log = isNew ? this.#loader.loadNew(directory, options) : this.#loader.load(directory, options, true);
      log.created();
      logs.set(name, log);
      return log;
    });
  }

  /**
   * Renames the folder to `….<uuid>-delete` immediately, and removes its files after `file.delete.delay.ms`. Returns
   * false if there is no such log. A leftover is a copy that a start found, and is never removed through a link.
   */
  deleteLog(topic: string, partition: number, { isLeftover = false } = {}): boolean {
    const log = this.releaseLog(topic, partition);
    if (log !== undefined) this.discard(log, { isLeftover });
    return log !== undefined;
  }

  deleteFutureLog(topic: string, partition: number, { isLeftover = false } = {}): boolean {
    const name = partitionDirectoryName(topic, partition);
    const log = this.#futureLogs.get(name);
    if (log === undefined) return false;
    this.#futureLogs.delete(name);
    this.discard(log, { isLeftover });
    return true;
  }

  /** Unregisters a log that is being deleted or has moved to another directory. The caller must then call `discard`. */
  releaseLog(topic: string, partition: number): PartitionLog | undefined {
    const name = partitionDirectoryName(topic, partition);
    const log = this.#logs.get(name);
    if (log === undefined) return undefined;
    this.#logs.delete(name);
    this.#space.logReleased(name);
    this.#releasedLogs.set(name, log);
    this.#cleaner?.logDeleted(name);
    return log;
  }

  /** Stops a log that has been unregistered, and schedules the removal of its folder. */
  discard(log: PartitionLog, { isLeftover = false } = {}): void {
    const { topic, partition } = log.topicPartition;
    const name = partitionDirectoryName(topic, partition);
    if (this.#releasedLogs.get(name) === log) this.#releasedLogs.delete(name);
    log.stop(new StorageError(`${name} was deleted`));
    if (this.#failure === null && this.#folders.removeLater(log, isLeftover)) this.#environment.checkpointOutdated();
  }

  /**
   * Makes the future log the current log in memory. `renameToCurrent` renames its folder later, once all its data is on
   * disk.
   */
  adoptFutureLog(topic: string, partition: number): PartitionLog {
    const name = partitionDirectoryName(topic, partition);
    const log = this.#futureLogs.get(name);
    assert(
      log !== undefined && !this.#logs.has(name),
      `${name} must have a future log and no current log in this directory`,
    );
    this.#futureLogs.delete(name);
    this.#logs.set(name, log);
    return log;
  }

  /** Renames the folder of an adopted future log to its final name. */
  renameToCurrent(log: PartitionLog): void {
    if (this.#failure !== null) throw this.#failure;
    this.#folders.renameToCurrent(log);
  }

  /** Returns the offset at which the log's last compaction ended, or null if it was never compacted. */
  cleanerCheckpoint(topic: string, partition: number): Offset | null {
    return this.#cleaner?.checkpointOf(partitionDirectoryName(topic, partition)) ?? null;
  }

  /** Carries over the cleaner checkpoint of a log that was moved here from another directory. */
  setCleanerCheckpoint(topic: string, partition: number, offset: Offset): void {
    this.#cleaner?.setCheckpoint(partitionDirectoryName(topic, partition), offset);
  }

  /** Starts the periodic retention checks, which use one timer for all logs and run until `close`. */
  startRetention(options: RetentionOptions): void {
    assert(this.#retention === null, 'retention must be started only once');
    const { logger, timer } = this.#options;
    // Skip compacted logs, because the cleaner applies their retention between compactions. With
    // `log.cleaner.enable=false`, retention is never applied to them, as in Kafka.
    const appliesTo = (log: PartitionLog) => !log.config.cleanupPolicy.compact;
    this.#retention = new RetentionChecks({ ...options, timer, logger, appliesTo, logs: () => this.#logs.values() });
    this.#retention.start();
    const { memoryLimit } = this.#options;
    if (memoryLimit === undefined) return;
    this.#memoryRetention = new MemoryRetention({ ...options, timer, isTight: () => memoryLimit.isTight });
  }

  /** On an ephemeral broker, frees the segments that the log does not need to retain. */
  checkMemoryRetention({ topic, partition }: TopicPartition): void {
    const log = this.#memoryRetention === null ? undefined : this.log(topic, partition);
    if (log !== undefined) this.#memoryRetention?.check(log);
  }

  #stopTimers(): void {
    this.#checkpoints.end();
    this.#fence?.stopWatching();
    this.#retention?.stop();
    this.#memoryRetention?.stop();
    this.#idleSyncs?.stop();
    this.#pendingRemovals.cancel();
    this.#folders.stop();
  }

  /** Starts the log cleaner, which runs until `close`. */
  startCleaner(options: CleanerOptions): void {
    assert(this.#cleaner === null, 'the cleaner must be started only once');
    this.#cleaner = new LogCleaner(
      {
        ...this.#environment,
        path: this.path,
        checkpoints: this.#checkpoints,
        logs: () => this.#logs.values(),
        storageFailed: (error) => this.#goOffline(error),
      },
      options,
    );
    this.#cleaner.start();
  }

  /** Applies retention, producer expiry and compaction without waiting for their timers. */
  async cleanNow(): Promise<void> {
    await this.#retention?.runNow();
    await this.#cleaner?.cleanNow();
  }

  /** Removes the files that are marked for deletion without their delay, and retries the writes that wait for space. */
  async releaseSpace(): Promise<void> {
    await this.#pendingRemovals.removeNow();
    this.#space.forgetMeasurement();
    for (const log of this.#space.hasPausedWrites ? [...this.logs()] : []) {
      log.retryPausedWrites();
      await log.settled();
    }
  }

  cleanerSettingsChanged(): void {
    this.#cleaner?.settingsChanged();
  }

  /** Writes `replication-offset-checkpoint`. The keys of the map are `topic-partition`. */
  checkpointHighWatermarks(highWatermarks: ReadonlyMap<string, Offset>): void {
    if (this.#failure === null) this.#checkpoints.writeHighWatermarks(highWatermarks);
  }

  /** Checkpoints the recovery points and log start offsets synchronously. */
  checkpoint(): void {
    if (this.#failure === null) this.#checkpoints.checkpoint();
  }

  #goOffline(cause: unknown): StorageError {
    if (this.#failure !== null) return this.#failure;
    // A read can run into a deleted directory before the fence does, and its error would not name the cause.
    const error = asStorageError(this.#fence?.checkNow() ?? cause);
    this.#failure = error;
    this.#options.logger.error('the log directory failed and is offline', {
      directory: this.path,
      reason: error.message,
    });
    this.#stopTimers();
    this.#opener?.abandon();
    this.#cleaner?.abandon();
    for (const log of this.#everyLog()) log.stop(error);
    this.#metadataLog?.stop(error);
    this.#options.onOffline?.(error);
    return error;
  }

  /**
   * Syncs and closes every log, including the metadata log, writes the checkpoints and the clean-shutdown marker, and
   * releases the lock. If the disk has failed, the marker is not written, so the next start runs recovery.
   */
  async close(options: { readonly brokerEpoch: number }): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#stopTimers();
    try {
      await this.#opener?.stop();
      await this.#cleaner?.stop();
      const logs = [...this.#everyLog()];
      if (this.#metadataLog !== null) logs.push(this.#metadataLog);
      await this.#closeLogs(logs);
      if (this.#failure === null) {
        this.#checkpoints.writeLast();
        // If start-up failed before the logs were recovered, do not write the marker, because the logs still need
        // recovery.
        if (this.#checkpoints.begun) writeCleanShutdownMarker(this.#options.fileSystem, this.path, options.brokerEpoch);
      }
    } catch (error) {
      this.#goOffline(error);
    } finally {
      // If the directory has failed, the logs were closed without waiting for their writes in flight, so wait here.
      await this.#environment.writes.ended();
      this.#lock.release();
    }
  }

  async #closeLogs(logs: readonly PartitionLog[]): Promise<void> {
    const { clock, logger } = this.#options;
    let reportMs = clock.monotonicMs();
    for (let i = 0; i < logs.length; i += CONCURRENT_FLUSHES) {
      if (clock.monotonicMs() - reportMs >= CLOSE_REPORT_MS) {
        reportMs = clock.monotonicMs();
        logger.info('syncing logs to disk before stopping', { directory: this.path, logsDone: i, logs: logs.length });
      }
      await Promise.all(logs.slice(i, i + CONCURRENT_FLUSHES).map((log) => log.close()));
    }
  }

  /** Stops as `kill -9` would, but releases files, timers and the lock. Tests and embedded brokers use it. */
  abandon(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#stopTimers();
    this.#opener?.abandon();
    this.#cleaner?.abandon();
    const error = new StorageError('the log directory was abandoned');
    for (const log of this.#everyLog()) log.stop(error);
    this.#metadataLog?.stop(error);
    this.#lock.release();
  }

  /**
   * Like `abandon`, but resolves once the writes in the thread pool have ended. A real kill would stop those writes.
   * Here they continue, so they could modify the logs of a restarted broker unless the caller waits for them.
   */
  kill(): Promise<void> {
    this.abandon();
    return this.#environment.writes.ended();
  }
}
