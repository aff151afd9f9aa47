/**
 * Moves replicas between the log directories of this broker (KIP-113, Kafka's ReplicaAlterLogDirsManager). The current
 * log is copied to a future log in the target directory.
 *
 *     copying --caught up--> assigning --the controller accepts--> switching --> moved
 *     copying, assigning --new target, or partition removed--> cancelled: the future log is deleted
 *     switching --new target--> a separate move starts after this one ends
 *     any --a disk fails--> ended: the future log or the partition goes offline with its directory
 *
 * The current log serves requests until the switch, and the future log serves them afterwards. At the moment of the
 * switch, both logs have the same records. The future log's folder gets its final name only when every acknowledged
 * record is synced in that folder. The old folder is deleted after the rename.
 *
 * If a crash leaves both logs on disk, the log with the higher last leader epoch is taken to be the complete one. If
 * the epochs are equal, the log with the larger end offset is taken.
 */
import type { Timer } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Steps } from '../base/steps.ts';
import type { Uuid } from '../base/uuid.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import type { LogDirectory } from '../log/directory/log-directory.ts';
import { copyReserve } from '../log/directory/reserved-space.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { isPostponed } from '../log/storage-error.ts';
import { allows } from '../metadata/features.ts';
import type { ErrorName } from '../wire/errors.ts';
import { baseOffset } from '../wire/records/record-batch.ts';
import type { HostedPartitions } from './hosted-partitions.ts';
import { Partition } from './partition.ts';
import type { ReplicationThrottle } from './replication-throttle.ts';

export interface ReplicaMovesOptions {
  readonly directories: LogDirectories;
  readonly partitions: HostedPartitions;
  readonly timer: Timer;
  readonly logger: Logger;
  readonly metadataVersion: () => number;
  /** Enforces `replica.alter.log.dirs.io.max.bytes.per.second` across all moves. */
  readonly throttle: Pick<ReplicationThrottle, 'isOverLimit' | 'copied'>;
  /** Reports the replica's current or future directory to the controller. Resolves to true if that succeeds. */
  readonly assign: (replica: {
    readonly topicId: Uuid;
    readonly partition: number;
    readonly directoryId: Uuid;
  }) => Promise<boolean>;
}

export interface DescribedLog {
  readonly topic: string;
  readonly partition: number;
  readonly sizeInBytes: number;
  /** How many offsets the log lags behind the high watermark. A future log is compared with the current log instead. */
  readonly offsetLag: Offset;
  readonly isFuture: boolean;
}

export type DescribedDirectory =
  | { readonly path: string; readonly error: 'KAFKA_STORAGE_ERROR' }
  | {
      readonly path: string;
      readonly error: null;
      readonly totalBytes: number;
      readonly usableBytes: number;
      readonly isCordoned: boolean;
      readonly logs: readonly DescribedLog[];
    };

const COPY_BYTES = 1024 * 1024;
const ASSIGN_RETRY_MS = 1000;
const SHORTAGE_RETRY_MS = 500;
/** How often a throttled move checks whether it may continue. The check also picks up a changed rate limit. */
const THROTTLE_CHECK_MS = 250;
/** How often a move checks whether a truncation has finished. A truncation can take seconds on a slow disk. */
const TRUNCATION_CHECK_MS = 10;
const LOGS_PER_STEP = 256;
const FOLDER_NAME_MAX = 255;
/** The length of the suffix `.<32 hex digits>-future` in the folder name of a future log. */
const FUTURE_SUFFIX_LENGTH = 40;

export class ReplicaMoves {
  readonly #options: ReplicaMovesOptions;
  readonly #moves = new Map<PartitionLog, ReplicaMove>();
  #closed = false;

  constructor(options: ReplicaMovesOptions) {
    this.#options = options;
  }

  /** Resumes the moves that a restart interrupted. Call it once the partitions are online. */
  resume(): void {
    for (const directory of this.#options.directories.live) {
      for (const future of directory.futureLogs()) {
        const partition = this.#options.partitions.find(future.topicPartition.topic, future.topicPartition.partition);
        if (partition instanceof Partition) this.#start(partition, future, directory);
      }
    }
  }

  /** Stops all moves. The future logs stay on disk, and the moves resume after a restart. */
  async close(): Promise<void> {
    this.#closed = true;
    const running = [...this.#moves.values()];
    for (const move of running) move.stop();
    await Promise.all(running.map(({ ended }) => ended));
  }

  /**
   * Handles AlterReplicaLogDirs for one partition. Returns NONE if the replica is in `path` or is being moved there.
   */
  alter(topic: string, partition: number, path: string): ErrorName {
    const { directories, partitions } = this.#options;
    if (`${topic}-${partition}`.length + FUTURE_SUFFIX_LENGTH > FOLDER_NAME_MAX) return 'INVALID_TOPIC_EXCEPTION';
    if (!directories.paths.includes(path)) return 'LOG_DIR_NOT_FOUND';
    const target = directories.directory(path);
    if (target === undefined) return 'KAFKA_STORAGE_ERROR';
    if (directories.isCordoned(path)) return 'INVALID_REPLICA_ASSIGNMENT';

    const found = partitions.find(topic, partition);
    if (found === 'KAFKA_STORAGE_ERROR') return found;
    const finishing = this.#finishing(topic, partition);
    if (finishing !== undefined) {
      // The running move uses both directories until it ends, so the new move has to wait.
      finishing.nextPath = path;
      return 'NONE';
    }

    const future = directories.future(topic, partition);
    if (found instanceof Partition && future !== undefined && future.directory !== target) {
      this.#cancel(found, future.log);
    }

    if (!(found instanceof Partition)) {
      directories.prefer(topic, partition, path);
      return found === 'NOT_LEADER_OR_FOLLOWER' ? 'REPLICA_NOT_AVAILABLE' : found;
    }
    if (directories.directoryOf(topic, partition) === target || future?.directory === target) return 'NONE';
    // An offline directory may already hold a future log of this partition. Refuse the move, because a partition must
    // never have two future logs.
    if (directories.offlinePaths.size > 0) return 'KAFKA_STORAGE_ERROR';

    try {
      const { topicId, log } = found;
      this.#start(found, target.createFutureLog({ topic, partition, topicId, config: log.config }), target);
    } catch (error) {
      this.#options.logger.error('failed to create the future log for a move between log directories', {
        topic,
        partition,
        path,
        error,
      });
      return 'KAFKA_STORAGE_ERROR';
    }
    return 'NONE';
  }

  /** Returns the partition's move if it has already switched to the future log but has not ended. */
  #finishing(topic: string, partition: number): ReplicaMove | undefined {
    const log = this.#options.directories.log(topic, partition);
    return log === undefined ? undefined : this.#moves.get(log);
  }

  #cancel({ topic, partition }: Partition, future: PartitionLog): void {
    this.#moves.get(future)?.stop();
    this.#options.logger.info('a move between log directories was cancelled', { topic, partition });
    this.#options.directories.deleteFutureLog(topic, partition);
  }

  #start(partition: Partition, future: PartitionLog, target: LogDirectory): void {
    if (this.#closed || this.#moves.has(future)) return;
    const move = new ReplicaMove(this.#options, partition, future, target);
    this.#moves.set(future, move);
    void move.ended.then(() => {
      this.#moves.delete(future);
      const { topic, partition: index } = partition;
      if (move.nextPath !== null && !this.#closed) this.alter(topic, index, move.nextPath);
    });
  }

  /** Describes the log directories for DescribeLogDirs. A null `wanted` selects all partitions. */
  *describe(wanted: ((topic: string, partition: number) => boolean) | null): Steps<DescribedDirectory[]> {
    const { directories } = this.#options;
    const described: DescribedDirectory[] = [];
    // A move can end at any yield. All directories are listed first, so that each replica has exactly one current log.
    const listings = directories.paths.map((path) => {
      const directory = directories.directory(path);
      return { path, current: [...(directory?.logs() ?? [])], future: [...(directory?.futureLogs() ?? [])] };
    });
    let count = 0;
    for (const { path, current, future } of listings) {
      const volume = directories.directory(path)?.volumeSize() ?? null;
      if (volume === null) {
        described.push({ path, error: 'KAFKA_STORAGE_ERROR' });
        continue;
      }
      const logs: DescribedLog[] = [];
      for (const isFuture of [false, true]) {
        for (const log of isFuture ? future : current) {
          const { topic, partition } = log.topicPartition;
          if (++count % LOGS_PER_STEP === 0) yield;
          const isRemoved = log.offline && directories.log(topic, partition) === undefined;
          if (isRemoved || wanted?.(topic, partition) === false) continue;
          const offsetLag = this.#offsetLag(log, isFuture);
          logs.push({ topic, partition, sizeInBytes: log.sizeInBytes, offsetLag, isFuture });
        }
      }
      // Before the metadata.version supports cordons, the controller still places replicas in the directory.
      const isCordoned = directories.isCordoned(path) && allows.cordonedLogDirs(this.#options.metadataVersion());
      described.push({ path, error: null, ...volume, isCordoned, logs });
    }
    return described;
  }

  #offsetLag(log: PartitionLog, isFuture: boolean): Offset {
    const { topic, partition } = log.topicPartition;
    const found = this.#options.partitions.find(topic, partition);
    if (!(found instanceof Partition)) return -1;
    return isFuture ? found.log.logEndOffset - log.logEndOffset : Math.max(0, found.highWatermark - log.logEndOffset);
  }
}

class ReplicaMove {
  /** Resolves when the move has ended for any reason. It never rejects. */
  readonly ended: Promise<void>;
  /**
   * The target directory of a later request that arrived too late to cancel this move. A move to that directory starts
   * when this move ends.
   */
  nextPath: string | null = null;
  readonly #options: ReplicaMovesOptions;
  readonly #partition: Partition;
  readonly #future: PartitionLog;
  readonly #target: LogDirectory;
  readonly #current: PartitionLog;
  #stopped = false;
  /** Whether the new directory has been reported to the controller. */
  #assignRequested = false;
  #wake: (() => void) | null = null;
  #waitsForSpace = false;

  constructor(options: ReplicaMovesOptions, partition: Partition, future: PartitionLog, target: LogDirectory) {
    const { topic, partition: index } = partition;
    this.#options = options;
    this.#partition = partition;
    this.#future = future;
    this.#target = target;
    // The partition is online, so it always has a log.
    this.#current = options.directories.log(topic, index)!;
    // Compaction during the move would leave the two logs with different records.
    this.#current.pauseCleaning();
    options.logger.info('moving a log to another directory', {
      topic,
      partition: index,
      from: this.#current.directory,
      to: future.directory,
      offsets: this.#current.logEndOffset - future.logEndOffset,
    });
    this.ended = this.#run().then(
      (moved) => {
        if (!moved) this.#abandoned();
      },
      (error: unknown) => {
        if (!this.#stopped && !this.#isGone) {
          options.logger.error('a move between log directories failed', { topic, partition: index, error });
        }
        this.#abandoned();
      },
    );
  }

  stop(): void {
    this.#stopped = true;
    this.#wake?.();
  }

  /** Whether the move has been stopped or has become impossible. */
  get #isOver(): boolean {
    return this.#stopped || this.#future.offline || this.#current.offline || this.#partition.log !== this.#current;
  }

  /** Whether the partition has been deleted or is offline. */
  get #isGone(): boolean {
    const { topic, partition } = this.#partition;
    return this.#options.partitions.find(topic, partition) !== this.#partition;
  }

  #abandoned(): void {
    this.#current.resumeCleaning();
    const { topic, topicId, partition } = this.#partition;
    const directoryId = this.#options.directories.directoryIdOf(topic, partition);
    // Assign the replica back to its current directory, unless the move will resume after a restart.
    if (!this.#assignRequested || this.#isGone || this.#options.directories.future(topic, partition) !== undefined)
      return;
    void this.#options.assign({ topicId, partition, directoryId });
  }

  /** Runs the move. Resolves to true if the log was moved. */
  async #run(): Promise<boolean> {
    let accepted = false;
    for (;;) {
      await this.#pause(0);
      if (this.#isOver) return false;
      // Report the new directory to the controller only once the future log has nearly caught up. If the old directory
      // fails after the report, the future log becomes the replica even if the copy is incomplete.
      if (!(await this.#aligned()) || !(await this.#copyAll())) {
        await this.#pause(SHORTAGE_RETRY_MS);
        continue;
      }
      if (!accepted) {
        const { topicId, partition } = this.#partition;
        this.#assignRequested = true;
        accepted = await this.#options.assign({ topicId, partition, directoryId: this.#target.directoryId });
        if (!accepted) await this.#pause(ASSIGN_RETRY_MS);
        continue;
      }
      await this.#unlessStopped(this.#future.flush());
      if (!this.#isOver && this.#copyRest()) {
        await this.#switch();
        return true;
      }
      if (this.#partition.busy !== null) await this.#pause(TRUNCATION_CHECK_MS);
    }
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timeout = this.#options.timer.schedule(delayMs, () => this.#wake?.());
      this.#wake = () => {
        this.#wake = null;
        timeout.cancel();
        resolve();
      };
    });
  }

  /** Waits until `work` finishes or the move is stopped. On a full disk, `work` may never finish. */
  #unlessStopped(work: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#wake = resolve;
      work.then(resolve, reject);
      if (this.#stopped) resolve();
    });
  }

  /** Runs `#align`. Returns false if a hole is pending, or the future log cannot be truncated at the moment. */
  async #aligned(): Promise<boolean> {
    // A copy would turn the hole into an ordinary gap, which nothing repairs.
    if (this.#current.holeOffset !== null) return false;
    try {
      await this.#unlessStopped(this.#align());
      return true;
    } catch (error) {
      if (!isPostponed(error)) throw error;
      return false;
    }
  }

  /**
   * Truncates the future log to match the current log, which may have been truncated or reset, or may have lost its
   * oldest records.
   */
  async #align(): Promise<void> {
    const [current, future] = [this.#current, this.#future];
    if (future.holeOffset !== null) await future.truncateAtHole();
    const leaderEpoch = future.latestEpoch;
    const end = leaderEpoch < 0 ? null : current.endOffsetForEpoch(leaderEpoch);
    if (leaderEpoch >= 0 && end?.leaderEpoch !== leaderEpoch) {
      const common = end?.leaderEpoch ?? current.latestEpoch;
      const futureEnd = future.endOffsetForEpoch(common)?.endOffset ?? 0;
      await future.truncateTo(Math.min(futureEnd, end?.endOffset ?? current.logEndOffset));
    } else if (end !== null && end.endOffset < future.logEndOffset) {
      await future.truncateTo(end.endOffset);
    }
    if (future.logEndOffset > current.logEndOffset) await future.truncateTo(current.logEndOffset);
    const isEmpty = future.logStartOffset === future.logEndOffset;
    const mayBeginWithinBatch = isEmpty && future.logEndOffset > current.firstSegmentBaseOffset;
    if (this.#hasFirst && future.logEndOffset >= current.logStartOffset && !mayBeginWithinBatch) return;
    // The batch that contains the log start offset may begin before that offset, so read the batch's base offset.
    const first = await this.#read(current.logStartOffset, 1);
    if (first === null) return;
    const start = first.length === 0 ? current.logStartOffset : Math.min(current.logStartOffset, baseOffset(first, 0));
    if (future.logEndOffset !== start || !this.#hasFirst) await future.truncateFullyAndStartAt(start);
  }

  /** The next offset to copy. The log's first batch may begin before its log start offset. */
  get #nextOffset(): Offset {
    return Math.max(this.#future.logEndOffset, this.#current.logStartOffset);
  }

  /**
   * Copies records at the throttled rate until the future log reaches a recent end offset of the current log. Returns
   * false if the copy stopped before that offset. If producers keep appending, this method cannot catch up completely.
   * `#copyRest` copies the remainder.
   */
  async #copyAll(): Promise<boolean> {
    const { throttle } = this.#options;
    let endOffset = Number.POSITIVE_INFINITY;
    while (this.#future.logEndOffset < Math.min(endOffset, this.#current.logEndOffset)) {
      if (this.#isOver) return false;
      if (!this.#hasFreeSpace()) {
        await this.#pause(SHORTAGE_RETRY_MS);
        continue;
      }
      if (throttle.isOverLimit(this.#partition)) {
        await this.#pause(THROTTLE_CHECK_MS);
        continue;
      }
      endOffset = this.#current.logEndOffset;
      const records = await this.#read(this.#nextOffset, COPY_BYTES);
      // If the log was truncated or its records were deleted meanwhile, `#align` handles that on the next pass.
      if (records === null || this.#isOver) return false;
      const written = this.#append(records);
      if (written === null) return false;
      throttle.copied(this.#partition, records.length);
      await this.#unlessStopped(written);
      await this.#pause(0);
    }
    return !this.#isOver;
  }

  /** Whether the target disk has space to spare. A full disk would block producers and the broker's own writes. */
  #hasFreeSpace(): boolean {
    const volume = this.#target.volumeSize();
    const isKnown = volume !== null && volume.totalBytes > 0;
    const hasFreeSpace = !isKnown || volume.usableBytes >= COPY_BYTES + copyReserve(volume);
    if (hasFreeSpace === this.#waitsForSpace) {
      this.#waitsForSpace = !hasFreeSpace;
      const { topic, partition } = this.#partition;
      const details = { topic, partition, to: this.#target.path, usableBytes: volume?.usableBytes };
      if (hasFreeSpace) this.#options.logger.info('a move between log directories resumed', details);
      else
        this.#options.logger.warn('a move between log directories is paused: the target disk is almost full', details);
    }
    return hasFreeSpace;
  }

  async #read(offset: Offset, bytesMax: number): Promise<Buffer | null> {
    const endOffset = this.#current.logEndOffset;
    const read = await this.#current.read(offset, bytesMax, { minOneBatch: true, endOffset });
    return read.kind === 'records' ? read.records : null;
  }

  /**
   * Whether the future log starts at or before the current log's start offset. This is false if the current log was
   * reset to an earlier offset.
   */
  get #hasFirst(): boolean {
    return this.#future.logStartOffset <= this.#current.logStartOffset;
  }

  /**
   * Whether the future log is a prefix of the current log. This compares leader epochs, because the current log may
   * have been truncated and have grown back to the same length.
   */
  get #isPrefix(): boolean {
    if (!this.#hasFirst) return false;
    const { latestEpoch, logEndOffset } = this.#future;
    if (latestEpoch < 0) return true;
    const end = this.#current.endOffsetForEpoch(latestEpoch);
    return end?.leaderEpoch === latestEpoch && end.endOffset >= logEndOffset;
  }

  #append(records: Buffer): Promise<void> | null {
    const [current, future] = [this.#current, this.#future];
    if (records.length > 0 && this.#isPrefix) {
      const appended = future.appendAsFollower(records, Math.max(this.#partition.leaderEpoch, current.latestEpoch));
      if (appended.kind !== 'appended') return null;
      this.#advanceStart();
      return appended.written;
    }
    return null;
  }

  #advanceStart(): void {
    const start = Math.min(this.#current.logStartOffset, this.#future.logEndOffset);
    if (start > this.#future.logStartOffset) this.#future.advanceLogStartOffset(start);
  }

  /**
   * Copies the records that were appended while the future log was being fsynced. The method is synchronous, so that no
   * append can intervene. Returns false if the copy cannot be finished synchronously.
   */
  #copyRest(): boolean {
    const [current, future] = [this.#current, this.#future];
    // The log cannot be replaced while it is being truncated.
    if (!this.#isPrefix || future.logEndOffset > current.logEndOffset || this.#partition.busy !== null) return false;
    while (future.logEndOffset < current.logEndOffset) {
      const before = future.logEndOffset;
      const read = current.read(this.#nextOffset, COPY_BYTES, { minOneBatch: true, endOffset: current.logEndOffset });
      // The remaining records are not in the tail cache, so they cannot be copied synchronously.
      if (read instanceof Promise || read.kind !== 'records') return false;
      if (this.#append(read.records) === null || future.logEndOffset === before) return false;
    }
    this.#advanceStart();
    // Also copy the leader epochs that have no records, such as the epoch of a leader that has not appended yet.
    for (const { epoch, startOffset } of current.leaderEpochs) {
      if (epoch > future.latestEpoch) future.assignEpochStartOffset(epoch, startOffset);
    }
    return !future.offline;
  }

  async #switch(): Promise<void> {
    const [current, future] = [this.#current, this.#future];
    const { directories, logger } = this.#options;
    const { topic, partition } = this.#partition;
    // The partition is online, so its log is always in an online directory.
    const source = directories.directoryOf(topic, partition)!;
    const cleanedTo = source.cleanerCheckpoint(topic, partition);
    source.releaseLog(topic, partition);
    // Pause compaction, because the log cleaner refers to files by path and the folder is about to be renamed.
    future.pauseCleaning();
    this.#target.adoptFutureLog(topic, partition);
    future.updateConfig(current.config);
    this.#partition.replaceLog(future, future.written());
    if (cleanedTo !== null) this.#target.setCleanerCheckpoint(topic, partition, cleanedTo);
    try {
      await this.#unlessStopped(future.flush());
    } catch (error) {
      // If the flush failed because the topic was deleted, discard the old log. If the target directory failed, keep
      // the old log, because the copy may be incomplete.
      if (!this.#target.offline) source.discard(current);
      throw error;
    }
    // Keep the old log until the target directory has checkpointed the log start offset. Until then, only the source
    // directory's checkpoint prevents deleted records from reappearing after a crash.
    await this.#unlessStopped(future.saveLogStartOffset());
    const isUnsaved = () => future.savedLogStartOffset < Math.min(current.logStartOffset, future.logStartOffset);
    while (isUnsaved() && !this.#stopped && !future.offline) await this.#pause(SHORTAGE_RETRY_MS);
    // If the broker is stopping, leave both logs on disk. After the restart, recovery finishes the move.
    if (this.#stopped) return;
    // The topic may have been deleted by now, and the folder with it.
    if (this.#target.log(topic, partition) === future) this.#target.renameToCurrent(future);
    future.resumeCleaning();
    // The old log may have writes that are paused for lack of disk space. They can be dropped, because their records
    // are already in the new log.
    await current.settled();
    source.discard(current);
    logger.info('moved a log to another directory', { topic, partition, directory: future.directory });
  }
}
