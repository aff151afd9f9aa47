/**
 * One entry of `log.dirs`: locks it, opens and recovers its logs, makes and deletes logs, and keeps the checkpoints. What
 * joins several of them is log-directories.ts.
 *
 *     open -> loadLogs -> (createLog, deleteLog, checkpoints) -> close
 *                    any failure of the disk -> offline; only close is left
 *
 * The clean-shutdown marker is read by `open`, removed by `loadLogs`, before any log is touched, and written last by `close`: a
 * crash at any moment in between is seen as one, and a start that comes to nothing changes nothing. Checkpoints may lag behind the
 * logs but never run ahead of them. Idle logs cost no timer: one of the directory's looks for old segments, the others run only
 * while something waits for them.
 */
import { assert } from '../../base/assert.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Logger } from '../../base/logger.ts';
import { microtask } from '../../base/microtask.ts';
import type { Random } from '../../base/random.ts';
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
import { type RetentionOptions, RetentionRounds } from '../cleaner/retention-checks.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { holdsLog, LOCK_FILE, parseDirectoryName, partitionDirectoryName, renamedDirectoryName } from '../log-files.ts';
import { TailBudget } from '../log-tail.ts';
import { PartitionLog } from '../partition-log.ts';
import { AppendAdmission, type IncomingBatch } from '../producers/append-admission.ts';
import { type LoadedLog, type LogLoaderOptions, loadLog } from '../recovery/log-loader.ts';
import { type FoundFolder, LogsOpening } from '../recovery/log-opener.ts';
import type { RecoveryThreads } from '../recovery/log-recovery.ts';
import { OpenFiles } from '../segment/open-files.ts';
import { SegmentWrites, type SegmentWritesOptions } from '../segment/segment-writes.ts';
import {
  asStorageError,
  isDiskError,
  isFailedSync,
  isShortage,
  LogDirectoryLockedError,
  StorageError,
} from '../storage-error.ts';
import { DirectoryCheckpoints } from './directory-checkpoints.ts';
import {
  readCleanShutdownMarker,
  readPartitionMetadata,
  removeCleanShutdownMarker,
  writeCleanShutdownMarker,
  writePartitionMetadata,
} from './directory-files.ts';
import { checkFolder, FolderTakenError } from './folder-claim.ts';
import type { MemoryLimit } from './memory-limit.ts';
import { PendingRemovals } from './pending-removals.ts';
import { APPENDS_LEAVE, DiskRoom } from './reserved-space.ts';

export type { RetentionOptions };
export { LogDirectoryLockedError };

export interface LogDirectoryOptions extends SegmentWritesOptions {
  /** One entry of `log.dirs`. Created when absent. */
  readonly path: string;
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: () => number;
  /** `log.flush.offset.checkpoint.interval.ms`; nothing is written while nothing changes. */
  readonly recoveryPointCheckpointIntervalMs: number;
  /** `log.flush.start.offset.checkpoint.interval.ms`, when it is shorter than what DeleteRecords can wait for. */
  readonly logStartOffsetCheckpointIntervalMs?: number;
  /** Most bytes that all logs of this directory together keep in memory for tail reads. */
  readonly tailCacheBytesMax: number;
  /** Most bytes that one log keeps for tail reads. */
  readonly tailCacheBytesMaxPerLog: number;
  /** Most files that stay open without being in use. */
  readonly openFilesMax: number;
  /** When writes begin, see LogEnvironment; behind the appends of one callback when absent. */
  readonly endOfTurn?: (action: () => void) => void;
  /** Walks over what a crash left go to these; into the event loop when absent. */
  readonly recovery?: RecoveryThreads;
  /** Of an ephemeral broker, which also frees deleted data at once. */
  readonly memoryLimit?: MemoryLimit | undefined;
  /** A read or write failed: every log of this directory now answers KAFKA_STORAGE_ERROR. Called once. */
  readonly onOffline?: (error: Error) => void;
  /** The disk is full, or no file handle is left: what was appended to the log waits, and cannot be acknowledged for now. */
  readonly onWritesHeld?: (log: PartitionLog) => void;
}

export interface CreateLogOptions {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
  readonly config: LogConfig;
}

/** Of a log that `loadLogs` found. */
export interface FoundLog {
  readonly topic: string;
  readonly partition: number;
  /** A copy that was on its way into this directory when the last run ended. */
  readonly isFuture: boolean;
  /** ZERO_UUID where the folder does not say. */
  readonly topicId: Uuid;
}

/** Logs that are synced at once after recovery. */
const CONCURRENT_FLUSHES = 8;
/** DeleteRecords should not come undone by a crash a minute later; a checkpoint's two syncs should not follow each one. */
const LOG_START_CHECKPOINT_DELAY_MS = 100;

export class LogDirectory {
  readonly path: string;
  readonly #options: LogDirectoryOptions;
  readonly #environment: LogEnvironment;
  readonly #files: OpenFiles;
  readonly #lock: FileLock;
  readonly #cleanShutdownBrokerEpoch: number | null;
  /** By `topic-partition`. */
  readonly #logs = new Map<string, PartitionLog>();
  /** Copies that are to replace a log of another directory (`….<uuid>-future`), by `topic-partition`. */
  readonly #futureLogs = new Map<string, PartitionLog>();
  /** Logs with a successor in another directory, until `discard`. */
  readonly #releasedLogs = new Map<string, PartitionLog>();
  /** From `meta.properties`. */
  #directoryId: Uuid = ZERO_UUID;
  #metadataLog: PartitionLog | null = null;
  readonly #room = new DiskRoom(() => this.volumeSize(), APPENDS_LEAVE);
  /** Folders of logs that were made, and how many of them are known to be on disk. */
  #foldersMade = 0;
  #foldersSynced = 0;
  readonly #admission: AppendAdmission;
  /** Logs whose writes wait for free space, with the reason, by `topic-partition`. */
  readonly #heldLogs = new Map<string, string>();
  readonly #checkpoints: DirectoryCheckpoints;
  readonly #pendingRemovals: PendingRemovals;
  /** From the start of `loadLogs` on. */
  #opening: LogsOpening | null = null;
  #retention: RetentionRounds | null = null;
  #memoryRetention: MemoryRetention | null = null;
  #cleaner: LogCleaner | null = null;
  #failure: StorageError | null = null;
  #closed = false;

  private constructor(given: LogDirectoryOptions, lock: FileLock) {
    this.#files = new OpenFiles(given.fileSystem, given.openFilesMax);
    const options = { ...given, fileSystem: this.#files.fileSystem };
    const { fileSystem, path } = options;
    this.path = path;
    this.#options = options;
    this.#lock = lock;
    this.#cleanShutdownBrokerEpoch = readCleanShutdownMarker(fileSystem, path);
    // The checkpoints that are read now hold from now on, also when their last rename was not synced.
    if (this.#cleanShutdownBrokerEpoch === null) fileSystem.syncDirectory(path);
    this.#checkpoints = new DirectoryCheckpoints({
      ...options,
      logs: () => [...this.#releasedLogs, ...this.#futureLogs, ...this.#logs],
      onFailure: (error) => this.#goOffline(error),
    });
    this.#pendingRemovals = new PendingRemovals({ ...options, skipsDelay: options.memoryLimit !== undefined });
    const writes = new SegmentWrites(options);
    this.#admission = new AppendAdmission({
      path: options.path,
      volumeSize: () => this.volumeSize(),
      bytesInFlight: () => writes.bytesUnderWay,
      clock: options.clock,
      logger: options.logger,
    });
    this.#environment = {
      fileSystem,
      clock: options.clock,
      timer: options.timer,
      random: options.random,
      logger: options.logger,
      files: this.#files,
      pendingRemovals: this.#pendingRemovals,
      tailBudget: new TailBudget(options.tailCacheBytesMax),
      tailCacheBytesMaxPerLog: options.tailCacheBytesMaxPerLog,
      writes,
      endOfTurn: options.endOfTurn ?? microtask,
      producerIdExpirationMs: options.producerIdExpirationMs,
      storageFailed: (error) => this.#goOffline(error),
      takeRoom: (bytes, log) => {
        this.checkMemoryRetention(log);
        this.#room.take(bytes, writes.bytesUnderWay);
      },
      writesHeld: (log, error) => this.#writesHeld(log, error),
      syncFolders: () => this.#syncFolders(),
      checkpointOutdated: () => this.#checkpoints.later(options.recoveryPointCheckpointIntervalMs),
      logStartOffsetAdvanced: (log) => {
        this.checkMemoryRetention(log);
        const { logStartOffsetCheckpointIntervalMs = LOG_START_CHECKPOINT_DELAY_MS } = options;
        this.#checkpoints.later(Math.min(LOG_START_CHECKPOINT_DELAY_MS, logStartOffsetCheckpointIntervalMs));
      },
      saveLogStartOffsets: () => this.#checkpoints.save(),
      logTruncated: (log, logEndOffset) => this.#cleaner?.logTruncated(log, logEndOffset),
      checkpointNow: () => this.#checkpoints.write(),
    };
  }

  /** Locks the directory and reads its markers and checkpoints; opens no log. Throws LogDirectoryLockedError. */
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

  /** The disk, for all that lies in this directory: where handles run out, one of an idle log is given up. */
  get fileSystem(): FileSystem {
    return this.#options.fileSystem;
  }

  /** The broker epoch of the last stop when it was clean, -1 where the marker holds none; null after a crash. */
  get cleanShutdownBrokerEpoch(): number | null {
    return this.#cleanShutdownBrokerEpoch;
  }

  get offline(): boolean {
    return this.#failure !== null;
  }

  /** What the cleaner has done since the start. */
  get cleaning(): LogCleaner['figures'] {
    return this.#cleaner?.figures ?? { cleanings: 0, bytesFreed: 0, uncleanable: 0 };
  }

  /** ZERO_UUID until `identify`. */
  get directoryId(): Uuid {
    return this.#directoryId;
  }

  /** The directory's own id, once its `meta.properties` are read or written. */
  identify(directoryId: Uuid): void {
    this.#directoryId = directoryId;
  }

  /** Something that is not the logs' own found the disk failing. */
  fail(cause: unknown): void {
    this.#goOffline(cause);
  }

  /** As the last run left it; undefined where the file does not say. */
  checkpointedHighWatermark(topic: string, partition: number): Offset | undefined {
    return this.#checkpoints.highWatermarks.get(partitionDirectoryName(topic, partition));
  }

  /** Another directory gets a log of that name. Where that cannot be written, the checkpoints only stay as they are. */
  madeElsewhere(topic: string, partition: number): void {
    if (this.#failure === null) this.#checkpoints.tryToForget(partitionDirectoryName(topic, partition));
  }

  /** Files that are open at the moment. */
  get openFileCount(): number {
    return this.#files.openCount;
  }

  /**
   * Opens (and, after a crash, recovers and syncs) every partition's log but `__cluster_metadata`, and schedules pending
   * deletions. `configOf` gives null for a log that the cluster no longer knows: its folder is renamed to `…-stray`.
   * Rejects when the disk fails; the directory is offline then.
   */
  async loadLogs(configOf: (log: FoundLog) => LogConfig | null): Promise<PartitionLog[]> {
    try {
      const { fileSystem, clock, timer, logger, recovery } = this.#options;
      if (this.#cleanShutdownBrokerEpoch !== null) removeCleanShutdownMarker(fileSystem, this.path);
      const names = fileSystem.list(this.path);
      const find = (name: string) => this.#findLog(name, configOf);
      this.#opening = new LogsOpening({ path: this.path, clock, timer, logger, names, find, recovery });
      await this.#opening.run();
      // What recovery accepted must not vanish after a consumer has read it (KAFKA-10101), nor what was cut come back.
      const afterCrash = this.#cleanShutdownBrokerEpoch === null;
      const unsynced = [...this.#everyLog()].filter((log) => afterCrash || log.flushedEndOffset < log.logEndOffset);
      for (let i = 0; i < unsynced.length; i += CONCURRENT_FLUSHES) {
        await Promise.all(unsynced.slice(i, i + CONCURRENT_FLUSHES).map((log) => log.flush()));
      }
    } catch (error) {
      if (isDiskError(error)) throw this.#goOffline(error);
      throw error;
    }
    this.#checkpoints.begin();
    return [...this.#logs.values()];
  }

  #findLog(name: string, configOf: (log: FoundLog) => LogConfig | null): FoundFolder | null {
    const { fileSystem, logger, random } = this.#options;
    const parsed = parseDirectoryName(name);
    if (parsed.kind === 'other' || parsed.kind === 'stray' || parsed.topic === CLUSTER_METADATA_TOPIC) return null;
    const directory = `${this.path}/${name}`;
    if (!fileSystem.stat(directory).isDirectory) return null;
    if (parsed.kind === 'delete') {
      // Its delay began in the last run.
      this.#pendingRemovals.removeDirectoryLater(directory, 0);
      return null;
    }
    const { topic, partition } = parsed;
    const isFuture = parsed.kind === 'future';
    const topicId = readPartitionMetadata(fileSystem, directory) ?? ZERO_UUID;
    const config = configOf({ topic, partition, topicId, isFuture });
    if (config === null) {
      // Somebody's `app-2`, where a directory is shared with other things.
      if (!holdsLog(fileSystem.list(directory))) return null;
      const strayName = renamedDirectoryName(topic, partition, random.bytes(16).toString('hex'), 'stray');
      logger.warn('marked a log as stray: it is not in the cluster metadata', {
        directory,
        topicId,
        renamedTo: strayName,
      });
      fileSystem.rename(directory, `${this.path}/${strayName}`);
      return null;
    }
    const found = { topic, partition, topicId, config };
    return {
      options: this.#loaderOptions(directory, found, this.#cleanShutdownBrokerEpoch !== null),
      opened: (loaded) => {
        const logs = isFuture ? this.#futureLogs : this.#logs;
        const key = partitionDirectoryName(topic, partition);
        const twin = logs.get(key);
        if (twin !== undefined) {
          throw new Error(`${directory} and ${twin.directory} hold the same partition. Move one of them away.`);
        }
        logs.set(key, this.#newLog(directory, found, loaded));
      },
    };
  }

  /** `__cluster_metadata-0`, created when absent, always recovered and synced; belongs to the quorum, not to `logs()`. */
  async openMetadataLog(config: LogConfig): Promise<PartitionLog> {
    const name = partitionDirectoryName(CLUSTER_METADATA_TOPIC, 0);
    const directory = `${this.path}/${name}`;
    const { fileSystem } = this.#options;
    const existed = fileSystem.exists(directory);
    if (!existed) {
      fileSystem.makeDirectory(directory);
      this.#foldersMade++;
    }
    if (readPartitionMetadata(fileSystem, directory) === null) {
      writePartitionMetadata(fileSystem, directory, ONE_UUID);
    }
    const log = this.#load(
      directory,
      { topic: CLUSTER_METADATA_TOPIC, partition: 0, topicId: ONE_UUID, config },
      false,
    );
    if (!existed) log.created();
    this.#metadataLog = log;
    await log.flush();
    return log;
  }

  #load(directory: string, log: CreateLogOptions, cleanShutdown: boolean): PartitionLog {
    return this.#newLog(directory, log, loadLog(this.#loaderOptions(directory, log, cleanShutdown)));
  }

  #loaderOptions(directory: string, log: CreateLogOptions, cleanShutdown: boolean): LogLoaderOptions {
    const { topic, partition, config } = log;
    const name = partitionDirectoryName(topic, partition);
    const metadata = topic === CLUSTER_METADATA_TOPIC;
    return {
      topicPartition: { topic, partition },
      environment: this.#environment,
      directory,
      config,
      nowMs: this.#environment.clock.nowMs(),
      cleanShutdown,
      logStartOffsetCheckpoint: metadata ? 0 : this.#checkpoints.logStartOffset(name),
      recoveryPointCheckpoint: metadata ? 0 : this.#checkpoints.recoveryPoint(name),
      highWatermarkCheckpoint: metadata ? 0 : (this.#checkpoints.highWatermarks.get(name) ?? 0),
      maybeCompacted: config.cleanupPolicy.compact || this.#checkpoints.wasCleaned(name),
    };
  }

  #newLog(directory: string, log: CreateLogOptions, loaded: LoadedLog): PartitionLog {
    const { topic, partition, topicId, config } = log;
    const environment = this.#environment;
    return new PartitionLog({ topicPartition: { topic, partition }, topicId, directory, config, environment, loaded });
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

  /** Of the volume; null when the disk does not say, and the directory is offline then. */
  volumeSize(): VolumeSize | null {
    if (this.#failure !== null) return null;
    try {
      return this.#options.fileSystem.volumeSize(this.path);
    } catch (error) {
      this.#goOffline(error);
      return null;
    }
  }

  /** Counts the batches of one request against the free space, or returns why none of them may be appended. */
  admit(batches: readonly IncomingBatch[]): string | null {
    let bytes = 0;
    for (const { topic, partition, records } of batches) {
      bytes += records?.length ?? 0;
      const held = this.#heldLogs.size === 0 ? undefined : this.#heldLogs.get(partitionDirectoryName(topic, partition));
      if (held !== undefined) return held;
    }
    return this.#admission.admit(bytes);
  }

  /** Logs of either kind, by which a new one's directory is chosen. */
  get logCount(): number {
    return this.#logs.size + this.#futureLogs.size;
  }

  *#everyLog(): IterableIterator<PartitionLog> {
    yield* this.#logs.values();
    yield* this.#futureLogs.values();
    yield* this.#releasedLogs.values();
  }

  /** Throws when the log exists already, StorageError when the disk refuses. */
  createLog(options: CreateLogOptions): PartitionLog {
    const name = partitionDirectoryName(options.topic, options.partition);
    // A topic of that name was deleted while its log was on the way to a directory that failed.
    const released = this.#releasedLogs.get(name);
    if (released !== undefined) this.discard(released);
    return this.#create(options, this.#logs, name);
  }

  /** An empty copy, which takes the place of another directory's log when it has caught up. */
  createFutureLog(options: CreateLogOptions): PartitionLog {
    const { topic, partition } = options;
    const unique = this.#options.random.bytes(16).toString('hex');
    return this.#create(options, this.#futureLogs, renamedDirectoryName(topic, partition, unique, 'future'));
  }

  #create(options: CreateLogOptions, logs: Map<string, PartitionLog>, folder: string): PartitionLog {
    const name = partitionDirectoryName(options.topic, options.partition);
    if (this.#failure !== null) throw this.#failure;
    if (logs.has(name)) throw new Error(`log ${name} already exists in ${this.path}`);
    const directory = `${this.path}/${folder}`;
    let existed = true;
    try {
      // A future log gets that name when it has caught up.
      const hasFinalName = checkFolder(this.#options.fileSystem, this.path, name, options.topicId);
      existed = hasFinalName && folder === name;
      this.#checkpoints.forget(name);
      this.#options.fileSystem.makeDirectory(directory);
      this.#foldersMade++;
      writePartitionMetadata(this.#options.fileSystem, directory, options.topicId);
      const log = this.#load(directory, options, true);
      log.created();
      logs.set(name, log);
      return log;
    } catch (error) {
      if (error instanceof FolderTakenError) throw error;
      if (!isShortage(error)) throw this.#goOffline(error);
      if (!existed) this.#removeNow(directory);
      throw asStorageError(error);
    }
  }

  #syncFolders(): void {
    const made = this.#foldersMade;
    if (made === this.#foldersSynced) return;
    this.fileSystem.syncDirectory(this.path);
    this.#foldersSynced = made;
  }

  #removeNow(directory: string): void {
    try {
      this.#options.fileSystem.removeDirectory(directory);
    } catch (error) {
      this.#goOffline(error);
    }
  }

  /** Renames the folder to `….<uuid>-delete` at once; its files go after `file.delete.delay.ms`. False when there is no such log. */
  deleteLog(topic: string, partition: number): boolean {
    const log = this.releaseLog(topic, partition);
    if (log !== undefined) this.discard(log);
    return log !== undefined;
  }

  deleteFutureLog(topic: string, partition: number): boolean {
    const name = partitionDirectoryName(topic, partition);
    const log = this.#futureLogs.get(name);
    if (log === undefined) return false;
    this.#futureLogs.delete(name);
    this.discard(log);
    return true;
  }

  /** Takes a log out of the books: another directory has its successor. `discard` is to follow. */
  releaseLog(topic: string, partition: number): PartitionLog | undefined {
    const name = partitionDirectoryName(topic, partition);
    const log = this.#logs.get(name);
    if (log === undefined) return undefined;
    this.#logs.delete(name);
    this.#heldLogs.delete(name);
    this.#releasedLogs.set(name, log);
    this.#cleaner?.logDeleted(name);
    return log;
  }

  /** Ends a log that is in the books no more, and schedules the removal of its folder. */
  discard(log: PartitionLog): void {
    const { topic, partition } = log.topicPartition;
    const { fileSystem, random } = this.#options;
    const name = partitionDirectoryName(topic, partition);
    if (this.#releasedLogs.get(name) === log) this.#releasedLogs.delete(name);
    // Open files are closed first: Windows renames no folder with an open file in it.
    log.stop(new StorageError(`${name} was deleted`));
    if (this.#failure !== null) return;
    const directory = `${this.path}/${renamedDirectoryName(topic, partition, random.bytes(16).toString('hex'), 'delete')}`;
    try {
      fileSystem.rename(log.directory, directory);
    } catch (error) {
      // A full disk may have no room for another name, and this is how it gets some.
      if (isShortage(error)) this.#removeNow(log.directory);
      else this.#goOffline(error);
      return;
    }
    log.moveTo(directory);
    this.#pendingRemovals.removeDirectoryLater(directory, log.config.fileDeleteDelayMs);
    this.#environment.checkpointOutdated();
  }

  /** The future log counts as the log from now on; `renameToCurrent` makes it so on disk, once all of it is there. */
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

  /** Gives an adopted log its folder's final name. */
  renameToCurrent(log: PartitionLog): void {
    const { topic, partition } = log.topicPartition;
    if (this.#failure !== null) throw this.#failure;
    const directory = `${this.path}/${partitionDirectoryName(topic, partition)}`;
    try {
      log.closeFiles();
      this.#options.fileSystem.rename(log.directory, directory);
      log.moveTo(directory);
    } catch (error) {
      throw this.#goOffline(error);
    }
    this.#foldersMade++;
    log.created();
    try {
      this.#syncFolders();
    } catch (error) {
      // With the log's next sync, then: a power loss before that leaves a copy that the metadata names.
      if (!isShortage(error) || isFailedSync(error)) throw this.#goOffline(error);
    }
  }

  /** Where the cleaning of a log ended; null when it was never cleaned. */
  cleanerCheckpoint(topic: string, partition: number): Offset | null {
    return this.#cleaner?.checkpointOf(partitionDirectoryName(topic, partition)) ?? null;
  }

  /** A log that came from another directory is as clean as it was there. */
  setCleanerCheckpoint(topic: string, partition: number, offset: Offset): void {
    this.#cleaner?.setCheckpoint(partitionDirectoryName(topic, partition), offset);
  }

  /** From now on old segments are looked for, all logs' by one timer; until `close`. */
  startRetention(options: RetentionOptions): void {
    assert(this.#retention === null, 'retention must be started only once');
    const { logger, timer } = this.#options;
    // What is compacted the cleaner looks after, between two cleanings; with `log.cleaner.enable=false` nobody, as in Kafka.
    const isOurs = (log: PartitionLog) => !log.config.cleanupPolicy.compact;
    this.#retention = new RetentionRounds({ ...options, timer, logger, isOurs, logs: () => this.#logs.values() });
    this.#retention.start();
    const { memoryLimit } = this.#options;
    if (memoryLimit === undefined) return;
    this.#memoryRetention = new MemoryRetention({ ...options, timer, isTight: () => memoryLimit.isTight });
  }

  /** Has an ephemeral broker free what the log no longer keeps. */
  checkMemoryRetention({ topic, partition }: TopicPartition): void {
    const log = this.#memoryRetention === null ? undefined : this.log(topic, partition);
    if (log !== undefined) this.#memoryRetention?.check(log);
  }

  #stopTimers(): void {
    this.#checkpoints.end();
    this.#retention?.stop();
    this.#memoryRetention?.stop();
    this.#pendingRemovals.cancel();
  }

  /** From now on compacted topics are compacted; until `close`. */
  startCleaner(options: CleanerOptions): void {
    assert(this.#cleaner === null, 'the cleaner must be started only once');
    this.#cleaner = new LogCleaner(
      {
        ...this.#environment,
        path: this.path,
        logs: () => this.#logs.values(),
        storageFailed: (error) => this.#goOffline(error),
      },
      options,
    );
    this.#cleaner.start();
  }

  cleanerSettingsChanged(): void {
    this.#cleaner?.settingsChanged();
  }

  /** `replication-offset-checkpoint`; keys are `topic-partition`. */
  checkpointHighWatermarks(highWatermarks: ReadonlyMap<string, Offset>): void {
    if (this.#failure === null) this.#checkpoints.writeHighWatermarks(highWatermarks);
  }

  /** Recovery points and log start offsets, now. */
  checkpoint(): void {
    if (this.#failure === null) this.#checkpoints.checkpoint();
  }

  #writesHeld(topicPartition: TopicPartition, error: StorageError | null): void {
    const { topic, partition } = topicPartition;
    const name = partitionDirectoryName(topic, partition);
    if (error === null) {
      this.#heldLogs.delete(name);
      this.#options.logger.info('writes resumed', { log: name });
      return;
    }
    this.#options.logger.error('writes paused: no disk space or file descriptors left', {
      log: name,
      reason: error.message,
    });
    const log = this.#logs.get(name);
    if (log === undefined) return;
    this.#heldLogs.set(name, error.message);
    this.#options.onWritesHeld?.(log);
  }

  #goOffline(cause: unknown): StorageError {
    if (this.#failure !== null) return this.#failure;
    const error = asStorageError(cause);
    this.#failure = error;
    this.#options.logger.error('the log directory failed and is offline', {
      directory: this.path,
      reason: error.message,
    });
    this.#stopTimers();
    this.#opening?.abandon();
    this.#cleaner?.abandon();
    for (const log of this.#everyLog()) log.stop(error);
    this.#metadataLog?.stop(error);
    this.#options.onOffline?.(error);
    return error;
  }

  /**
   * Syncs and closes every log (the metadata log, too), writes the checkpoints and the clean-shutdown marker, releases the
   * lock. Without the marker when the disk failed; the next start recovers then.
   */
  async close(options: { readonly brokerEpoch: number }): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#stopTimers();
    try {
      await this.#opening?.stop();
      await this.#cleaner?.stop();
      const logs = [...this.#everyLog()];
      if (this.#metadataLog !== null) logs.push(this.#metadataLog);
      for (let i = 0; i < logs.length; i += CONCURRENT_FLUSHES) {
        await Promise.all(logs.slice(i, i + CONCURRENT_FLUSHES).map((log) => log.close()));
      }
      if (this.#failure === null) {
        this.#checkpoints.writeLast();
        // A start that failed before the logs were recovered must not declare them clean.
        if (this.#checkpoints.begun) writeCleanShutdownMarker(this.#options.fileSystem, this.path, options.brokerEpoch);
      }
    } catch (error) {
      this.#goOffline(error);
    } finally {
      // Of a directory that has failed, nobody waited for them.
      await this.#environment.writes.ended();
      this.#lock.release();
    }
  }

  /** For tests and embedded brokers: stops as `kill -9` would, but gives back files, timers and the lock. */
  abandon(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#stopTimers();
    this.#opening?.abandon();
    this.#cleaner?.abandon();
    const error = new StorageError('the log directory was abandoned');
    for (const log of this.#everyLog()) log.stop(error);
    this.#metadataLog?.stop(error);
    this.#lock.release();
  }

  /** `abandon`, and resolves when no thread writes any more: they do not die with it, and would write into the logs of the next start. */
  kill(): Promise<void> {
    this.abandon();
    return this.#environment.writes.ended();
  }
}
