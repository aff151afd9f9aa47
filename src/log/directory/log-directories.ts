/**
 * Manages all entries of `log.dirs`, like Kafka's `LogManager`: it finds the directory of a log, places new logs, and
 * handles disk failures.
 *
 *     a directory:  live --(its disk fails)--> offline, until the broker restarts
 *     a log:        is in one live directory; during a move it also has a future log (`…-future`) in another one
 *
 * A directory that cannot be opened at start-up is offline, and the others keep serving.
 *
 * A move between directories ends with two folder renames. A crash between them leaves the partition with logs in two
 * directories. The cluster metadata is updated before either rename, so the valid log is the one in the directory to
 * which the metadata assigns the replica.
 */

import { assert } from '../../base/assert.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Steps } from '../../base/steps.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { ONE_UUID, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { CleanerOptions, CleanerSettings } from '../cleaner/log-cleaner.ts';
import type { LogConfig } from '../log-config.ts';
import { partitionDirectoryName } from '../log-files.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { IncomingBatch } from '../producers/append-admission.ts';
import { isDiskError, StorageError } from '../storage-error.ts';
import type { SoleReplicaTopicId } from './directory-types.ts';
import {
  type CreateLogOptions,
  type FoundLog,
  LogDirectory,
  type LogDirectoryOptions,
  type RetentionOptions,
} from './log-directory.ts';

export interface LogDirectoriesOptions extends Omit<LogDirectoryOptions, 'path' | 'onOffline'> {
  /** The entries of `log.dirs`, without duplicates. */
  readonly paths: readonly string[];
  /** Called once for each directory that fails, at start-up or later. Its logs return KAFKA_STORAGE_ERROR. */
  readonly onOffline: (failed: OfflineDirectory) => void;
}

export interface OfflineDirectory {
  readonly path: string;
  /** ZERO_UUID if the directory failed before its `meta.properties` could be read. */
  readonly directoryId: Uuid;
  readonly error: Error;
}

/** What the cluster metadata says about a log that was found on disk. */
export interface WantedLog {
  readonly config: LogConfig;
  /** The directory to which the metadata assigns this broker's replica. */
  readonly directoryId: Uuid;
  /** Whether the partition has other replicas. */
  readonly isReplicated: boolean;
}

export interface PlacedLogOptions extends CreateLogOptions {
  /**
   * The directory to which the metadata assigns this broker's replica. ZERO_UUID means that the metadata specifies no
   * directory, and ONE_UUID means that the broker chooses the directory.
   */
  readonly directoryId: Uuid;
}

/** The directory id that lets the broker choose the directory (KIP-858). */
const UNASSIGNED: Uuid = ONE_UUID;
/** The directory id of a replica that has lost records. */
const LOST: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg';
/** The reserved ids MIGRATING, UNASSIGNED and LOST. */
const RESERVED_DIRECTORY_IDS: readonly Uuid[] = [ZERO_UUID, UNASSIGNED, LOST];
const PREFERENCES_MAX = 10_000;
const LOGS_PER_STEP = 1000;
const DEDUPE_BUFFER_SIZE_MIN = 1024 * 1024;

/** Two directories hold a log of the same partition, and the broker cannot determine which one is valid. */
export class DuplicateLogError extends Error {
  override name = 'DuplicateLogError';
}

export class LogDirectories {
  readonly paths: readonly string[];
  readonly #options: LogDirectoriesOptions;
  /** The directories that could be opened, in the order of `log.dirs`. */
  readonly #directories: LogDirectory[] = [];
  readonly #offlinePaths = new Set<string>();
  /** The directories that AlterReplicaLogDirs requested for logs that do not exist yet, by `topic-partition`. */
  readonly #preferredPaths = new Map<string, string>();
  #cordonedPaths: ReadonlySet<string> = new Set();

  private constructor(options: LogDirectoriesOptions) {
    this.#options = options;
    this.paths = options.paths;
  }

  /**
   * Locks every directory and reads its markers and checkpoints, but opens no log. Throws LogDirectoryLockedError if a
   * directory is in use, and StorageError if no directory can be used.
   */
  static open(options: LogDirectoriesOptions): LogDirectories {
    const opened = new LogDirectories(options);
    try {
      for (const path of options.paths) opened.#open(path);
    } catch (error) {
      opened.abandon();
      throw error;
    }
    return opened;
  }

  #open(path: string): void {
    const { tailCacheBytesMax, tailCacheBytesMaxPerLog, openFilesMax, paths } = this.#options;
    // The node's limits are split evenly among the directories, so an idle directory leaves its share unused.
    const share = (amount: number): number => Math.max(1, Math.floor(amount / paths.length));
    try {
      const directory = LogDirectory.open({
        ...this.#options,
        path,
        tailCacheBytesMax: share(tailCacheBytesMax),
        tailCacheBytesMaxPerLog: Math.min(tailCacheBytesMaxPerLog, share(tailCacheBytesMax)),
        openFilesMax: share(openFilesMax),
        onOffline: (error) => this.#wentOffline({ path, directoryId: directory.directoryId, error }),
      });
      this.#directories.push(directory);
    } catch (error) {
      if (!isDiskError(error) || !(error instanceof Error)) throw error;
      this.#options.logger.error('could not open a log directory; marking it offline', {
        directory: path,
        reason: error.message,
      });
      this.#wentOffline({ path, directoryId: ZERO_UUID, error });
    }
  }

  #wentOffline(failed: OfflineDirectory): void {
    this.#offlinePaths.add(failed.path);
    this.#options.onOffline(failed);
  }

  /** The online directories, in the order of `log.dirs`. */
  get live(): readonly LogDirectory[] {
    return this.#directories.filter(({ offline }) => !offline);
  }

  get offlinePaths(): ReadonlySet<string> {
    return this.#offlinePaths;
  }

  isCordoned(path: string): boolean {
    return this.#cordonedPaths.has(path);
  }

  /** Sets `cordoned.log.dirs`, the directories that get no new replicas. Returns true if the set changed. */
  cordon(paths: readonly string[]): boolean {
    const before = this.#cordonedPaths;
    this.#cordonedPaths = new Set(paths);
    return before.size !== this.#cordonedPaths.size || paths.some((path) => !before.has(path));
  }

  /** Ids of the live directories that are cordoned. */
  get cordonedIds(): Uuid[] {
    return this.live.filter(({ path }) => this.isCordoned(path)).map(({ directoryId }) => directoryId);
  }

  /** Returns undefined if the directory is offline or not listed in `log.dirs`. */
  directory(path: string): LogDirectory | undefined {
    return this.live.find((directory) => directory.path === path);
  }

  /**
   * The broker epoch of the last shutdown if that shutdown was clean in every directory, or null after a crash. The
   * value is -1 if the clean-shutdown markers have no epoch or different epochs, or if a directory is offline.
   */
  get cleanShutdownBrokerEpoch(): number | null {
    const epochs = new Set(this.live.map(({ cleanShutdownBrokerEpoch }) => cleanShutdownBrokerEpoch));
    if (epochs.size === 1 && this.#offlinePaths.size === 0) return [...epochs][0]!;
    return epochs.has(null) ? null : -1;
  }

  /** Opens the logs of all directories concurrently. `wantedOf` returns null for a log not assigned to this broker. */
  async loadLogs(
    wantedOf: (log: FoundLog) => WantedLog | null,
    soleReplicaTopicId?: SoleReplicaTopicId,
  ): Promise<void> {
    const livePaths = this.live.map(({ path }) => path);
    await Promise.all(
      this.live.map(async (directory) => {
        try {
          await directory.loadLogs((found) => wantedOf(found)?.config ?? null, {
            livePaths,
            soleReplicaTopicId,
            isReplicated: (found) => wantedOf(found)?.isReplicated === true,
          });
        } catch (error) {
          // A directory that fails during loading is treated like one that could not be opened.
          if (!directory.offline) throw error;
        }
      }),
    );
    const assignedOf = ({ topicPartition: { topic, partition }, topicId }: PartitionLog): Uuid =>
      wantedOf({ topic, partition, topicId, isFuture: false })?.directoryId ?? ZERO_UUID;
    this.#resolveDuplicateLogs(assignedOf);
    this.#adoptMoveSources(assignedOf);
    for (const directory of this.live) {
      for (const future of [...directory.futureLogs()]) this.#settleFuture(directory, future, assignedOf(future));
    }
  }

  #resolveDuplicateLogs(assignedOf: (log: PartitionLog) => Uuid): void {
    const owners = new Map<string, LogDirectory>();
    for (const directory of this.live) {
      for (const log of [...directory.logs()]) {
        const { topic, partition } = log.topicPartition;
        const name = partitionDirectoryName(topic, partition);
        const other = owners.get(name);
        owners.set(name, directory);
        if (other === undefined) continue;
        // A disk can return while its replica is still being restored in another directory.
        const ahead = isBehind(log, other.log(topic, partition)!) ? other : directory;
        const assigned = assignedOf(log) === LOST ? ahead.directoryId : assignedOf(log);
        // A move always copies a log into a different directory. If one directory has both a log and a future log of
        // the same partition, that log must be a leftover from an earlier move.
        const isLeft = (each: LogDirectory) => each.futureLog(topic, partition) !== undefined;
        const isOtherKept = isLeft(directory) === isLeft(other) ? other.directoryId === assigned : isLeft(directory);
        const [kept, dropped] = isOtherKept ? [other, directory] : [directory, other];
        if (kept.directoryId !== assigned && !isLeft(dropped)) {
          throw new DuplicateLogError(
            `Both ${other.path} and ${directory.path} hold a log for ${name}, and the cluster metadata assigns it to ` +
              'neither. Delete the copy in the directory that failed recently, then start the broker again.',
          );
        }
        this.#options.logger.warn('completed an interrupted move between log directories', {
          log: name,
          directory: kept.path,
        });
        dropped.deleteLog(topic, partition, { isLeftover: true });
        owners.set(name, kept);
      }
    }
  }

  /**
   * A current log can have a future log's name (see `renameToCurrent`). If its move was interrupted, the partition has two
   * future logs and no current one. The one that is further ahead then becomes the current log.
   */
  #adoptMoveSources(assignedOf: (log: PartitionLog) => Uuid): void {
    for (const directory of this.live) {
      for (const future of [...directory.futureLogs()]) {
        const { topic, partition } = future.topicPartition;
        const rivals = this.live.filter((other) => other !== directory && other.futureLog(topic, partition));
        if (rivals.length === 0 || this.log(topic, partition) !== undefined) continue;
        const isBetter = (other: LogDirectory): boolean => {
          const rival = other.futureLog(topic, partition)!;
          return isBehind(future, rival) || (!isBehind(rival, future) && other.directoryId === assignedOf(rival));
        };
        if (!rivals.some(isBetter)) directory.renameToCurrent(directory.adoptFutureLog(topic, partition));
      }
    }
  }

  /**
   * Handles a future log that was found at start-up. It becomes the current log if the metadata already assigns the
   * replica to its directory and the current log is not ahead of it. Otherwise the move resumes when the partition is
   * served.
   */
  #settleFuture(directory: LogDirectory, future: PartitionLog, assigned: Uuid): void {
    const { topic, partition } = future.topicPartition;
    const name = partitionDirectoryName(topic, partition);
    const others = this.live.filter((other) => other !== directory && other.futureLog(topic, partition) !== undefined);
    if (others.length > 0 || directory.log(topic, partition) !== undefined) {
      // This future log is safe to delete, because a second future log exists or the current log is in this directory.
      directory.deleteFutureLog(topic, partition, { isLeftover: true });
      return;
    }
    const current = this.log(topic, partition);
    if (assigned !== directory.directoryId) return;
    if (current !== undefined && isBehind(future, current)) return;
    const before = this.#holder(topic, partition);
    if (current !== undefined && future.advanceLogStartOffset(Math.min(current.logStartOffset, future.logEndOffset))) {
      directory.checkpoint();
    }
    directory.renameToCurrent(directory.adoptFutureLog(topic, partition));
    before?.deleteLog(topic, partition, { isLeftover: true });
    if (before === undefined && future.directory !== `${directory.path}/${name}`) return;
    this.#options.logger.warn('completed an interrupted move between log directories', {
      log: name,
      directory: directory.path,
    });
  }

  /** The combined counters of all cleaners since start-up. */
  get cleaning(): LogDirectory['cleaning'] {
    const sum = { cleanings: 0, bytesFreed: 0, uncleanable: 0 };
    for (const { cleaning } of this.#directories) {
      sum.cleanings += cleaning.cleanings;
      sum.bytesFreed += cleaning.bytesFreed;
      sum.uncleanable += cleaning.uncleanable;
    }
    return sum;
  }

  *logs(): IterableIterator<PartitionLog> {
    for (const directory of this.live) yield* directory.logs();
  }

  log(topic: string, partition: number): PartitionLog | undefined {
    return this.#holder(topic, partition)?.log(topic, partition);
  }

  #holder(topic: string, partition: number): LogDirectory | undefined {
    for (const directory of this.#directories) {
      if (!directory.offline && directory.log(topic, partition) !== undefined) return directory;
    }
    return undefined;
  }

  /** Returns the id of the directory that holds the partition's log, or ZERO_UUID if there is no such log. */
  directoryIdOf(topic: string, partition: number): Uuid {
    return this.#holder(topic, partition)?.directoryId ?? ZERO_UUID;
  }

  /**
   * Returns the id of the directory that holds the log if the metadata assigns the log to a different directory
   * (`assigned`). Returns null if the log is in the assigned directory or is being moved there.
   */
  misplacedIn(topic: string, partition: number, assigned: Uuid): Uuid | null {
    const actual = this.directoryIdOf(topic, partition);
    if (actual === assigned || actual === ZERO_UUID) return null;
    return this.future(topic, partition)?.directory.directoryId === assigned ? null : actual;
  }

  /** Returns the future log that will replace the partition's log, and its directory. */
  future(
    topic: string,
    partition: number,
  ): { readonly log: PartitionLog; readonly directory: LogDirectory } | undefined {
    for (const directory of this.live) {
      const log = directory.futureLog(topic, partition);
      if (log !== undefined) return { log, directory };
    }
    return undefined;
  }

  /** Returns the directory that holds the log, or undefined if that directory is offline or there is no log. */
  directoryOf(topic: string, partition: number): LogDirectory | undefined {
    return this.#holder(topic, partition);
  }

  /**
   * Creates a log. The directory is chosen in this order: the directory that AlterReplicaLogDirs requested, the
   * directory that the metadata specifies, and the directory with the fewest logs.
   *
   * If the partition has a future log, no log is created. The source of that copy is gone, so the future log becomes
   * the current log. Throws StorageError on a disk error, or if the log may already exist in an offline directory.
   */
  createLog(options: PlacedLogOptions): PartitionLog {
    const { topic, partition, directoryId } = options;
    const name = partitionDirectoryName(topic, partition);
    const named = this.live.find((directory) => directory.directoryId === directoryId);
    if (named === undefined && directoryId !== UNASSIGNED && this.#offlinePaths.size > 0) {
      throw new StorageError(
        `Cannot create ${name}: its log directory ${directoryId} is not online, and the log may already exist in a ` +
          `failed directory (${[...this.#offlinePaths].join(', ')}). Repair the directory and restart the broker.`,
      );
    }
    const copy = this.future(topic, partition);
    if (copy?.log.topicId === options.topicId) {
      copy.directory.renameToCurrent(copy.directory.adoptFutureLog(topic, partition));
      copy.log.updateConfig(options.config);
      return copy.log;
    }
    this.deleteFutureLog(topic, partition);
    const preferred = this.directory(this.#preferredPaths.get(name) ?? '');
    const isAssigned = !RESERVED_DIRECTORY_IDS.includes(directoryId);
    const target = preferred ?? (isAssigned ? named : undefined) ?? this.#emptiest();
    for (const directory of this.live) if (directory !== target) directory.logCreatedElsewhere(topic, partition);
    const log = target.createLog(options);
    this.#preferredPaths.delete(name);
    return log;
  }

  #emptiest(): LogDirectory {
    const live = this.live;
    if (live.length === 0) throw new StorageError('every log directory is offline');
    const open = live.filter(({ path }) => !this.isCordoned(path));
    // All directories are cordoned. The controller assigns no new replicas to such a broker, but a replica that was
    // assigned earlier still needs a directory.
    if (open.length === 0) return live[0]!;
    return open.reduce((least, directory) => (directory.logCount < least.logCount ? directory : least));
  }

  /** Stores the preferred directory for a log that has not been created yet. */
  prefer(topic: string, partition: number, path: string): void {
    // Some of the requested logs are never created, so the map's size is limited to keep their entries from piling up.
    evictOldest(this.#preferredPaths, PREFERENCES_MAX - 1);
    this.#preferredPaths.set(partitionDirectoryName(topic, partition), path);
  }

  deleteLog(topic: string, partition: number): boolean {
    this.deleteFutureLog(topic, partition);
    return this.#holder(topic, partition)?.deleteLog(topic, partition) ?? false;
  }

  deleteFutureLog(topic: string, partition: number): boolean {
    return this.future(topic, partition)?.directory.deleteFutureLog(topic, partition) ?? false;
  }

  /**
   * Returns the high watermark that was checkpointed before this start, or 0 if there is none. A log that was just
   * moved may have an entry only in its former directory. The log's own directory takes precedence, because an entry
   * elsewhere is stale or belongs to an earlier topic of the same name.
   */
  checkpointedHighWatermark(topic: string, partition: number): Offset {
    const own = this.#holder(topic, partition)?.checkpointedHighWatermark(topic, partition);
    return own ?? Math.max(0, ...this.live.map((each) => each.checkpointedHighWatermark(topic, partition) ?? 0));
  }

  /** Returns the offset that a log, which may be missing now, had at least reached before this start. */
  checkpointedEndOffset(topic: string, partition: number): Offset {
    const own = this.#holder(topic, partition)?.checkpointedEndOffset(topic, partition);
    return own ?? Math.max(0, ...this.live.map((each) => each.checkpointedEndOffset(topic, partition)));
  }

  *checkpointHighWatermarks(highWatermarks: ReadonlyMap<string, Offset>): Steps<void> {
    const parts = new Map<LogDirectory, Map<string, Offset>>(this.live.map((directory) => [directory, new Map()]));
    let count = 0;
    for (const [name, offset] of highWatermarks) {
      if (++count % LOGS_PER_STEP === 0) yield;
      const dash = name.lastIndexOf('-');
      const holder = this.#holder(name.slice(0, dash), Number(name.slice(dash + 1)));
      if (holder !== undefined) parts.get(holder)?.set(name, offset);
    }
    if (count >= LOGS_PER_STEP) yield;
    for (const [directory, part] of parts) directory.checkpointHighWatermarks(part);
  }

  startRetention(options: RetentionOptions): void {
    for (const directory of this.live) directory.startRetention(options);
  }

  checkMemoryRetention(log: TopicPartition): void {
    for (const directory of this.#directories) directory.checkMemoryRetention(log);
  }

  get isAtMemoryLimit(): boolean {
    return (this.#options.memoryLimit?.refusal() ?? null) !== null;
  }

  /**
   * Decides once per Produce request, before anything is appended, whether there is space for it. Returns null if all
   * batches are accepted. Otherwise returns one element per batch: the reason for its rejection, or null. Free disk
   * space is checked only for idempotent producers.
   */
  admit(batches: readonly IncomingBatch[], isIdempotent: boolean): (string | null)[] | null {
    const { memoryLimit } = this.#options;
    const forAll = (reason: string | null): string[] | null => (reason === null ? null : batches.map(() => reason));
    if (memoryLimit !== undefined) {
      const refusal = memoryLimit.refusal();
      if (refusal !== null || !this.#directories[0]!.simulatesFullDisk) return forAll(refusal);
    }
    if (!isIdempotent) return null;
    if (this.#directories.length === 1) return forAll(this.#directories[0]!.admit(batches));
    const holders = batches.map(({ topic, partition }) => this.#holder(topic, partition));
    const reasons = new Map(
      [...new Set(holders)].map((holder) => [
        holder,
        holder?.admit(batches.filter((_, index) => holders[index] === holder)) ?? null,
      ]),
    );
    return [...reasons.values()].every((reason) => reason === null)
      ? null
      : holders.map((holder) => reasons.get(holder) ?? null);
  }

  /** Starts one cleaner per directory. The dedupe buffer and the I/O limit are split among them. */
  startCleaner(options: CleanerOptions): void {
    const count = this.live.length;
    assert(count > 0, 'at least one log directory must be online');
    const settings = (): CleanerSettings => {
      const all = options.settings();
      const share = Math.max(DEDUPE_BUFFER_SIZE_MIN, Math.floor(all.dedupeBufferSize / count));
      return {
        ...all,
        dedupeBufferSize: Math.min(all.dedupeBufferSize, share),
        bytesPerSecond: all.bytesPerSecond / count,
      };
    };
    for (const directory of this.live) directory.startCleaner({ ...options, settings });
  }

  cleanerSettingsChanged(): void {
    for (const directory of this.live) directory.cleanerSettingsChanged();
  }

  async close(options: { readonly brokerEpoch: number }): Promise<void> {
    await Promise.all(this.#directories.map((directory) => directory.close(options)));
  }

  /** Stops all directories without syncing, as `kill -9` would. */
  abandon(): void {
    for (const directory of this.#directories) directory.abandon();
  }

  /** Like `abandon`, but resolves once all writes in flight have ended. */
  async kill(): Promise<void> {
    await Promise.all(this.#directories.map((directory) => directory.kill()));
  }
}

/** Compares two logs of one replica by their latest leader epoch, and then by their log end offset. */
function isBehind(log: PartitionLog, other: PartitionLog): boolean {
  if (log.latestEpoch !== other.latestEpoch) return log.latestEpoch < other.latestEpoch;
  return log.logEndOffset < other.logEndOffset;
}
