/**
 * Writes a log's appended bytes to its files in order, one write at a time. Appends that arrive while a write is in
 * flight are coalesced into the next `writev`. Syncs run concurrently with writes, and waiting callers share one sync.
 *
 *     appended --(write)--> in the file: survives kill -9 --(fsync)--> flushed: survives power loss
 *
 * A record counts as written once it is in the file and, if the flush policy requires it, flushed. Only then may it be
 * replicated, committed and acknowledged.
 *
 * A lack of disk space or file descriptors only pauses the writes. They stay queued, new appends are rejected, and the
 * first write is retried every 500 ms at the same position. Nothing is rolled back: assigned offsets stay assigned, and
 * a partly written batch is overwritten. Any other failure is permanent: all waiting callers are rejected, and the log
 * directory goes offline. The next start truncates the torn tail that a failed write leaves.
 */

import type { TimerHandle } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import { microtask } from '../base/microtask.ts';
import { sleep } from '../base/sleep.ts';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { FileHandle } from '../io/file-system.ts';
import type { LogEnvironment } from './log-environment.ts';
import type { LogTail, TailBlock } from './log-tail.ts';
import type { LogSegment } from './segment/log-segment.ts';
import { asStorageError, isFailedSync, isShortage, type StorageError, withRemedy } from './storage-error.ts';

/** The largest `flush.ms` that starts a timer. Larger values, such as Kafka's default, leave flushing to the kernel. */
const FLUSH_MS_MAX = 2 ** 31 - 1;

export interface FlushPolicy {
  readonly flushMessages: number;
  readonly flushMs: number;
}

/** The writer copies these options in its constructor and does not keep the object. */
export interface LogWriterOptions {
  readonly topicPartition: TopicPartition;
  readonly environment: LogEnvironment;
  /** The tail cache, which is notified when bytes reach the file. */
  readonly tail: LogTail;
  readonly flushPolicy: FlushPolicy;
  readonly writtenEndOffset: Offset;
  readonly flushedEndOffset: Offset;
}

/** The appends that are coalesced into one write to one segment. */
interface WriteGroup {
  readonly segment: LogSegment;
  readonly position: number;
  readonly blocks: TailBlock[];
  /** The byte range [start, end) to write from each block. */
  readonly starts: number[];
  readonly ends: number[];
  size: number;
  endOffset: Offset;
  readonly written: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** Thrown if a sync cannot open a file for lack of file descriptors. No data is lost, and the sync is retried. */
class PostponedSync extends Error {}

const orPostponed = (error: unknown): unknown =>
  isShortage(error) && !isFailedSync(error) ? new PostponedSync(withRemedy(error as Error)) : error;

interface SyncWaiter {
  readonly isBackground: boolean;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const DONE: Promise<void> = Promise.resolve();
/** Shared empty sets, which save memory with thousands of idle logs. Nothing is ever added to them. */
const NO_SEGMENTS: Set<LogSegment> = new Set();
const NO_PATHS: Set<string> = new Set();
const SHORTAGE_RETRY_MS = 500;
/** The most files that one sync keeps open. After a recovery, a log may have more unsynced files than descriptors. */
const SYNCED_TOGETHER_MAX = 16;
/**
 * A log counts as lagging when more than this many bytes are queued for writing. The value is high enough that a log
 * rarely reaches it during one write to the page cache, and low enough that hundreds of logs can each buffer this much.
 */
const LAGGING_BYTES = 262_144;
/**
 * A write of this size starts without waiting for the end of the event-loop iteration. A larger write would save little,
 * and a producer whose requests were all acknowledged together would alternate with the broker instead of overlapping.
 */
const EARLY_WRITE_BYTES = 65_536;

export class LogWriter {
  readonly #topicPartition: TopicPartition;
  readonly #environment: LogEnvironment;
  readonly #tail: LogTail;
  #flushPolicy: FlushPolicy;
  #inFileEndOffset: Offset;
  #writtenEndOffset: Offset;
  #flushedEndOffset: Offset;
  #queue: WriteGroup[] = [];
  /** The last group in the queue, which still accepts appends. */
  #open: WriteGroup | null = null;
  #inFlight: WriteGroup | null = null;
  #startScheduled = false;
  #lastWritten: Promise<void> = DONE;
  /** Segments with bytes that are not synced. */
  #unsyncedSegments = NO_SEGMENTS;
  #syncingSegments = NO_SEGMENTS;
  /** A segment that a roll created and no write has touched. It has no content, so the sync of its folder is enough. */
  #untouchedSegment: LogSegment | null = null;
  /** Indexes, snapshots and directories that are not synced. */
  #unsyncedPaths = NO_PATHS;
  #syncingPaths = NO_PATHS;
  /** Whether the log's folder is new and its entry in the log directory may not be durable yet. */
  #folderUnsynced = false;
  /** A segment that must not be written until all earlier segments are synced. */
  #syncBefore: LogSegment | null = null;
  #syncWaiters: SyncWaiter[] = [];
  /** Called when the next write completes or is paused. */
  #writeWaiters: (() => void)[] = [];
  #syncing = false;
  #truncations = 0;
  #flushTimer: TimerHandle | null = null;
  #failure: StorageError | null = null;
  /** The reason why writes are paused, or null. */
  #pauseCause: StorageError | null = null;
  #retryTimer: TimerHandle | null = null;
  #hasReportedPostponedSync = false;

  constructor(options: LogWriterOptions) {
    this.#topicPartition = options.topicPartition;
    this.#environment = options.environment;
    this.#tail = options.tail;
    this.#flushPolicy = options.flushPolicy;
    this.#inFileEndOffset = options.writtenEndOffset;
    this.#writtenEndOffset = options.writtenEndOffset;
    this.#flushedEndOffset = options.flushedEndOffset;
  }

  /** The exclusive end of the records that are in the file and, if the flush policy requires it, synced. */
  get writtenEndOffset(): Offset {
    return this.#writtenEndOffset;
  }

  get flushedEndOffset(): Offset {
    return this.#flushedEndOffset;
  }

  get failure(): StorageError | null {
    return this.#failure;
  }

  /** The reason why writes are paused for lack of disk space or file descriptors, or null if they are not. */
  get pauseCause(): StorageError | null {
    return this.#pauseCause;
  }

  /** Whether a large backlog is queued behind the write in flight, which means that the disk is not keeping up. */
  get isLagging(): boolean {
    return this.#inFlight !== null && (this.#queue.length > 1 || (this.#open?.size ?? 0) > LAGGING_BYTES);
  }

  /** Any limit on unsynced records counts, because a later append can make a queued write reach it. */
  get writesBriefly(): boolean {
    const { flushMessages, flushMs } = this.#flushPolicy;
    const maySync = flushMessages < Number.MAX_SAFE_INTEGER || flushMs <= 0;
    return !maySync && this.#pauseCause === null && !this.#environment.writes.isDelayed;
  }

  /**
   * Sets the flush policy. A new `flush.ms` also applies to records that are already unsynced, and their flush interval
   * starts at this call.
   */
  set flushPolicy(policy: FlushPolicy) {
    const isOther = policy.flushMs !== this.#flushPolicy.flushMs;
    this.#flushPolicy = policy;
    if (!isOther || this.#failure !== null) return;
    this.cancelFlushTimer();
    if (this.#inFileEndOffset > this.#flushedEndOffset) this.#syncWithinFlushMs();
  }

  /** Queues the last `size` bytes of `block`, which belong at `position` of `segment`. */
  append(segment: LogSegment, position: number, block: TailBlock, size: number, endOffset: Offset): Promise<void> {
    let group = this.#open;
    if (group === null || group.segment !== segment) {
      group = newGroup(segment, position);
      this.#open = group;
      this.#queue.push(group);
      this.#lastWritten = group.written;
      if (this.#inFlight === null && !this.#startScheduled && this.#retryTimer === null) {
        this.#startScheduled = true;
        this.#environment.endOfIteration(() => this.#start());
      }
    }

    const last = group.blocks.length - 1;
    const start = block.length - size;
    const extendsLastRange = last >= 0 && group.blocks[last] === block && group.ends[last] === start;
    if (extendsLastRange) {
      group.ends[last] = block.length;
    } else {
      group.blocks.push(block);
      group.starts.push(start);
      group.ends.push(block.length);
    }

    const reachesEarlyWriteSize = group.size < EARLY_WRITE_BYTES && group.size + size >= EARLY_WRITE_BYTES;
    if (reachesEarlyWriteSize) microtask(() => this.#writeQueued());
    group.size += size;
    group.endOffset = endOffset;
    return group.written;
  }

  /** Resolves when everything appended so far is in the file and, if the flush policy requires it, synced. */
  drained(): Promise<void> {
    return this.#lastWritten;
  }

  /** Resolves when everything appended so far is in the file, or when writes are paused. */
  async settled(): Promise<void> {
    const last = this.#queue.at(-1) ?? this.#inFlight;
    const isInFlight = () => last !== null && (last === this.#inFlight || this.#queue.includes(last));
    while (this.#retryTimer === null && isInFlight()) {
      await new Promise<void>((resolve) => this.#writeWaiters.push(resolve));
    }
  }

  #start(): void {
    this.#startScheduled = false;
    this.#writeQueued();
  }

  #writeQueued(): void {
    while (this.#inFlight === null && this.#retryTimer === null) {
      const group = this.#queue.shift();
      if (group === undefined || this.#failure !== null) return;
      if (group === this.#open) this.#open = null;
      this.#inFlight = group;
      if (group.segment === this.#untouchedSegment) this.#untouchedSegment = null;

      let acquired = false;
      try {
        // The metadata log may use the reserved disk space.
        if (this.#topicPartition.topic !== CLUSTER_METADATA_TOPIC)
          this.#environment.reserveSpace(group.size, this.#topicPartition);
        if (group.segment === this.#syncBefore) this.#syncEarlier(group.segment);

        const handle = this.#environment.files.acquire(group.segment.file);
        acquired = true;
        const written = this.#environment.writes.write(handle, buffersOf(group), group.size, group.position);
        if (written === null) {
          this.#writeDone(group);
        } else {
          written.then(
            () => {
              this.#writeDone(group);
              this.#writeQueued();
            },
            (error: unknown) => {
              this.#environment.files.release(group.segment.file);
              this.#writeFailed(group, error);
            },
          );
        }
      } catch (error) {
        if (acquired) this.#environment.files.release(group.segment.file);
        this.#writeFailed(group, error);
      }
    }
  }

  /** Notifies the writer that a roll has created the file of `segment`. */
  rolledTo(segment: LogSegment): void {
    this.#untouchedSegment = segment;
  }

  /** Ensures that all earlier segments are synced before the first write to the newly rolled `segment`. */
  syncBefore(segment: LogSegment): void {
    this.#syncBefore = segment;
  }

  /** Syncs the segments before `segment`, all of which have been written completely. */
  #syncEarlier(segment: LogSegment): void {
    for (const earlier of [...this.#unsyncedSegments, ...this.#syncingSegments]) {
      if (earlier.baseOffset < segment.baseOffset) this.#syncNow(earlier);
    }
    this.#syncBefore = null;
  }

  #syncNow(segment: LogSegment): void {
    const { files } = this.#environment;
    const handle = files.acquire(segment.file);
    try {
      handle.syncSync();
    } finally {
      files.release(segment.file);
    }
  }

  #writeFailed(group: WriteGroup, error: unknown): void {
    if (this.#inFlight !== group) return; // The write was discarded in the meantime.
    if (!isShortage(error) || isFailedSync(error)) {
      this.fail(error);
      return;
    }
    this.#inFlight = null;
    this.#queue.unshift(group);
    this.#retryTimer = this.#environment.timer.schedule(SHORTAGE_RETRY_MS, () => this.retryPausedWrites());
    this.#wakeWriteWaiters();
    if (this.#pauseCause !== null) return;
    this.#pauseCause = asStorageError(error);
    this.#environment.writesPaused(this.#topicPartition, this.#pauseCause);
  }

  /** Retries the paused write immediately. */
  retryPausedWrites(): void {
    this.#retryTimer?.cancel();
    this.#retryTimer = null;
    this.#writeQueued();
  }

  /** Completes the paused writes without writing them. The caller must delete their segments at once. */
  skipPausedWrites(): void {
    if (this.#pauseCause === null || this.#inFlight !== null) return;
    for (const group of this.#queue.splice(0)) {
      this.#inFileEndOffset = group.endOffset;
      this.#writtenEndOffset = group.endOffset;
      this.#tail.written(group.endOffset);
      group.resolve();
    }
    this.#open = null;
    this.#pauseCause = null;
    this.#environment.writesPaused(this.#topicPartition, null);
    this.retryPausedWrites();
  }

  #writeDone(group: WriteGroup): void {
    this.#environment.files.release(group.segment.file);
    if (this.#inFlight !== group) return; // The write was discarded in the meantime.
    this.#inFlight = null;
    if (this.#pauseCause !== null) {
      this.#pauseCause = null;
      this.#environment.writesPaused(this.#topicPartition, null);
    }

    group.segment.writtenSize = group.position + group.size;
    this.addUnsyncedSegment(group.segment);
    this.#inFileEndOffset = group.endOffset;
    this.#tail.written(group.endOffset);
    this.#wakeWriteWaiters();

    const { flushMessages, flushMs } = this.#flushPolicy;
    const policyRequiresSync = group.endOffset - this.#flushedEndOffset >= flushMessages || flushMs <= 0;
    if (policyRequiresSync) {
      this.#requestSync({ isBackground: false, resolve: group.resolve, reject: group.reject });
      return;
    }

    this.#syncWithinFlushMs();
    this.#writtenEndOffset = group.endOffset;
    group.resolve();
  }

  #syncWithinFlushMs(): void {
    const { flushMs } = this.#flushPolicy;
    if (this.#flushTimer !== null || flushMs > FLUSH_MS_MAX) return;
    this.#flushTimer = this.#environment.timer.schedule(Math.max(0, flushMs), () => {
      this.#flushTimer = null;
      this.sync().catch(() => {}); // `fail` has already reported the error.
    });
  }

  /** Adds a file or directory that must be synced before the log counts as flushed. */
  addUnsyncedPath(path: string): void {
    if (this.#unsyncedPaths === NO_PATHS) this.#unsyncedPaths = new Set();
    this.#unsyncedPaths.add(path);
  }

  /** Marks the log's folder as newly created, so that the next sync makes it durable. */
  folderCreated(): void {
    this.#folderUnsynced = true;
  }

  addUnsyncedSegment(segment: LogSegment): void {
    if (this.#unsyncedSegments === NO_SEGMENTS) this.#unsyncedSegments = new Set();
    this.#unsyncedSegments.add(segment);
    this.#environment.logChanged(this.#topicPartition);
  }

  /** Whether `path` was added with `addUnsyncedPath`, and its sync has not finished. */
  awaitsSync(path: string): boolean {
    return this.#unsyncedPaths.has(path) || (this.#syncing && this.#syncingPaths.has(path));
  }

  get isSynced(): boolean {
    return (
      this.#unsyncedSegments.size === 0 && this.#unsyncedPaths.size === 0 && !this.#folderUnsynced && !this.#syncing
    );
  }

  /**
   * Resolves when everything written so far is synced. A background sync takes longer but spares other logs' requests:
   * it syncs the small files one by one, and the folder in the thread pool.
   */
  sync({ isBackground = false } = {}): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (this.isSynced) {
      this.#flushedEndOffset = this.#inFileEndOffset;
      return DONE;
    }
    return new Promise((resolve, reject) => this.#requestSync({ isBackground, resolve, reject }));
  }

  #requestSync(waiter: SyncWaiter): void {
    this.#syncWaiters.push(waiter);
    if (this.#syncing) return;
    this.#syncing = true;
    this.#runSyncs().catch((error: unknown) => this.fail(error));
  }

  async #runSyncs(): Promise<void> {
    const { pending } = this.#environment.files;
    while (this.#syncWaiters.length > 0) {
      if (pending.isFull) {
        await pending.turn();
        if (this.#failure !== null) return;
      }

      const waiters = this.#syncWaiters;
      this.#syncWaiters = [];
      const endOffset = this.#inFileEndOffset;
      const truncations = this.#truncations;
      const segments = this.#unsyncedSegments;
      const paths = this.#unsyncedPaths;
      this.#unsyncedSegments = NO_SEGMENTS;
      this.#unsyncedPaths = NO_PATHS;
      this.#syncingPaths = paths;

      const isBackground = waiters.every((waiter) => waiter.isBackground);
      try {
        if (segments.size + paths.size > SYNCED_TOGETHER_MAX) await this.#syncOneByOne(segments, paths);
        if (this.#failure === null) await this.#syncFiles(segments, paths, isBackground);
      } catch (error) {
        if (!(error instanceof PostponedSync)) this.fail(error);
        else if (this.#failure === null) {
          this.#reportPostponedSync(error);
          this.#syncWaiters.push(...waiters);
          for (const segment of segments) if (!segment.file.removed) this.addUnsyncedSegment(segment);
          for (const path of paths) this.addUnsyncedPath(path);
          await sleep(this.#environment.timer, SHORTAGE_RETRY_MS);
          if (this.#failure !== null) return;
          continue;
        }
      }

      if (this.#failure !== null) {
        for (const waiter of waiters) waiter.reject(this.#failure);
        return;
      }
      // Advance the offsets only if the log was not truncated during the sync. After a truncation, the same offsets may
      // hold new records that are not synced.
      if (truncations === this.#truncations) {
        this.#flushedEndOffset = Math.max(this.#flushedEndOffset, endOffset);
        this.#writtenEndOffset = Math.max(this.#writtenEndOffset, endOffset);
      }
      for (const waiter of waiters) waiter.resolve();
      this.#environment.checkpointOutdated();
    }
    // There is no await between the check of the queue and this assignment. A caller that arrives later therefore sees
    // that no sync is running, and starts a new sync.
    this.#syncing = false;
  }

  /** Syncs each file and removes it from its set, so that only the directories remain. */
  async #syncOneByOne(segments: Set<LogSegment>, paths: Set<string>): Promise<void> {
    const { fileSystem, files } = this.#environment;
    // While a segment waits, a synchronous sync must still find it, and `forgetSegment` may drop it.
    this.#syncingSegments = new Set([...this.#syncingSegments, ...segments]);
    try {
      for (const segment of segments) {
        if (files.pending.isFull) await files.pending.turn();
        if (this.#failure !== null) return;
        if (this.#syncingSegments.has(segment)) await this.#syncSegment(segment);
        this.#syncingSegments.delete(segment);
        segments.delete(segment);
      }
      for (const path of paths) {
        if (files.pending.isFull) await files.pending.turn();
        if (this.#failure !== null) return;
        if (fileSystem.exists(path)) {
          if (fileSystem.stat(path).isDirectory) continue;
          const handle = this.#openOrSync(path);
          if (handle !== null) await this.#syncOpen(handle, () => handle.close());
        }
        paths.delete(path);
      }
    } catch (error) {
      throw orPostponed(error);
    }
  }

  /** A small file may be replaced at any time. Windows refuses that while it is open, so there it is synced at once. */
  #openOrSync(path: string): FileHandle | null {
    const { fileSystem, files } = this.#environment;
    if (fileSystem.protectsOpenFiles !== true) return files.open(path);
    files.sync(path);
    return null;
  }

  async #syncFiles(
    segments: ReadonlySet<LogSegment>,
    paths: ReadonlySet<string>,
    isBackground: boolean,
  ): Promise<void> {
    const { fileSystem, files } = this.#environment;
    const syncs: Promise<void>[] = [];
    let hasDirectories = false;
    const opened: FileHandle[] = [];
    const acquired: LogSegment[] = [];

    // Open all files before syncing any, so that a lack of file descriptors leaves the sync safe to retry.
    try {
      for (const segment of segments) {
        files.acquire(segment.file);
        acquired.push(segment);
      }
      for (const path of paths) {
        // The file was deleted in the meantime.
        if (!fileSystem.exists(path)) continue;
        const { isDirectory } = fileSystem.stat(path);
        hasDirectories ||= isDirectory;
        const handle = isDirectory ? null : this.#openOrSync(path);
        if (handle !== null) opened.push(handle);
      }
      for (const segment of segments) syncs.push(this.#syncSegment(segment));
    } catch (error) {
      for (const handle of opened) handle.close();
      throw orPostponed(error);
    } finally {
      for (const segment of acquired) files.release(segment.file);
    }

    for (const handle of opened) {
      if (isBackground) await Promise.allSettled(syncs);
      syncs.push(this.#syncOpen(handle, () => handle.close()));
    }
    await Promise.all(syncs);

    // Sync directories last, because that makes a new segment file durable. If that file survived a power loss while
    // the previous segment was incomplete, the log would have a hole. There must be no await between the last check for
    // unsynced segments and the directory sync, because a roll in between would create another segment file.
    try {
      if (hasDirectories) {
        while (this.#hasUnsyncedClosedSegments()) await this.#syncClosedSegments();
        for (const path of paths) {
          if (!fileSystem.exists(path) || !fileSystem.stat(path).isDirectory) continue;
          if (isBackground) await this.#syncDirectoryInBackground(path);
          else fileSystem.syncDirectory(path);
        }
      }
      if (this.#folderUnsynced) this.#environment.syncFolders();
    } catch (error) {
      throw orPostponed(error);
    }
    this.#folderUnsynced = false;
  }

  /**
   * If the idle log is written and rolled during this sync, the new segment's name may become durable early. The kernel
   * can do that at any time too, and recovery removes a segment that has no record after a gap.
   */
  async #syncDirectoryInBackground(path: string): Promise<void> {
    const { fileSystem } = this.#environment;
    try {
      await fileSystem.syncDirectoryAsync(path);
    } catch (error) {
      // If the folder was renamed before it was opened, `moved` has added its new path to the running sync.
      if (fileSystem.exists(path) || isFailedSync(error)) throw error;
    }
  }

  /**
   * Syncs the segments that became inactive during the current sync. This must finish before the directory is synced,
   * or a power loss could keep a new segment file but lose the end of the previous segment.
   */
  async #syncClosedSegments(): Promise<void> {
    const { written, unwritten } = this.#closedSegments();
    if (unwritten) {
      await new Promise<void>((resolve) => this.#writeWaiters.push(resolve));
      return;
    }
    const syncs: Promise<void>[] = [];
    try {
      for (const segment of written.slice(0, SYNCED_TOGETHER_MAX)) {
        syncs.push(this.#syncSegment(segment));
        this.#unsyncedSegments.delete(segment);
      }
    } finally {
      await Promise.all(syncs);
    }
  }

  #hasUnsyncedClosedSegments(): boolean {
    if (this.#failure !== null) return false;
    const { written, unwritten } = this.#closedSegments();
    return unwritten || written.length > 0;
  }

  /** Returns the inactive segments that are not synced. `unwritten` is true if one still has bytes to be written. */
  #closedSegments(): { written: LogSegment[]; unwritten: boolean } {
    const writing = this.#queue.map(({ segment }) => segment);
    if (this.#inFlight !== null) writing.push(this.#inFlight.segment);
    let active = -1;
    for (const { baseOffset } of [...writing, ...this.#unsyncedSegments]) active = Math.max(active, baseOffset);
    return {
      written: [...this.#unsyncedSegments].filter(({ baseOffset }) => baseOffset < active),
      unwritten: writing.some(({ baseOffset }) => baseOffset < active),
    };
  }

  /**
   * Syncs the inactive segments and then the log's directory, synchronously.
   *
   * It does nothing while an inactive segment still has unwritten bytes. The caller then relies on the file system to
   * persist directory operations in order, which all journaling file systems do.
   */
  syncDirectoryNow(directory: string): void {
    for (const segment of this.#syncingSegments) this.addUnsyncedSegment(segment);
    const { written, unwritten } = this.#closedSegments();
    if (unwritten) return;
    for (const segment of written) {
      this.#syncNow(segment);
      this.#unsyncedSegments.delete(segment);
    }
    this.#environment.fileSystem.syncDirectory(directory);
  }

  #syncSegment(segment: LogSegment): Promise<void> {
    if (segment === this.#untouchedSegment) return DONE;
    const handle = this.#environment.files.acquire(segment.file);
    if (this.#syncingSegments === NO_SEGMENTS) this.#syncingSegments = new Set();
    this.#syncingSegments.add(segment);
    return this.#syncOpen(handle, () => {
      this.#syncingSegments.delete(segment);
      this.#environment.files.release(segment.file);
    });
  }

  #syncOpen(handle: FileHandle, release: () => void): Promise<void> {
    const { pending } = this.#environment.files;
    const synced = handle.sync();
    pending.begin();
    return synced.finally(() => {
      pending.end();
      release();
    });
  }

  #wakeWriteWaiters(): void {
    const waiters = this.#writeWaiters;
    this.#writeWaiters = [];
    for (const wake of waiters) wake();
  }

  /** Updates the paths that are waiting for a sync after the log's folder was renamed. */
  moved(from: string, to: string): void {
    for (const paths of [this.#unsyncedPaths, this.#syncingPaths]) {
      for (const path of [...paths]) {
        if (path !== from && !path.startsWith(`${from}/`)) continue;
        paths.delete(path);
        paths.add(to + path.slice(from.length));
      }
    }
  }

  /** Notifies the writer that the log was truncated to `endOffset`. The write queue must be empty. */
  truncated(endOffset: Offset): void {
    this.#truncations++;
    this.#inFileEndOffset = endOffset;
    this.#writtenEndOffset = endOffset;
    this.#flushedEndOffset = Math.min(this.#flushedEndOffset, endOffset);
  }

  /** Notifies the writer that the log was emptied and restarts at `startOffset`. */
  restarted(startOffset: Offset): void {
    this.#truncations++;
    this.#inFileEndOffset = startOffset;
    this.#writtenEndOffset = startOffset;
    this.#flushedEndOffset = startOffset;
  }

  /** Lowers the flushed end offset and calls `makeDurable`. If that throws, the old offset is restored. */
  lowerFlushedEndOffset(endOffset: Offset, makeDurable: () => void): void {
    const before = this.#flushedEndOffset;
    this.#flushedEndOffset = Math.min(before, endOffset);
    try {
      makeDurable();
    } catch (error) {
      this.#flushedEndOffset = before;
      throw error;
    }
  }

  forgetSegment(segment: LogSegment): void {
    this.#unsyncedSegments.delete(segment);
    this.#syncingSegments.delete(segment);
  }

  /** Stops the writer permanently and rejects all waiting callers with `error`. */
  stop(error: StorageError): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    this.#flushTimer?.cancel();
    this.#flushTimer = null;
    this.#retryTimer?.cancel();
    this.#retryTimer = null;
    const groups = this.#inFlight === null ? this.#queue : [this.#inFlight, ...this.#queue];
    this.#queue = [];
    this.#open = null;
    this.#inFlight = null;
    for (const group of groups) group.reject(error);
    for (const waiter of this.#syncWaiters) waiter.reject(error);
    this.#syncWaiters = [];
    this.#unsyncedSegments = NO_SEGMENTS;
    this.#unsyncedPaths = NO_PATHS;
    this.#wakeWriteWaiters();
  }

  fail(cause: unknown): void {
    if (this.#failure !== null) return;
    const error = asStorageError(cause);
    this.stop(error);
    this.#environment.storageFailed(error);
  }

  /** A start waits for a sync of the metadata log, and would otherwise hang in silence. */
  #reportPostponedSync({ message }: PostponedSync): void {
    if (this.#topicPartition.topic !== CLUSTER_METADATA_TOPIC || this.#hasReportedPostponedSync) return;
    this.#hasReportedPostponedSync = true;
    this.#environment.logger.error('the metadata log waits for disk space or file descriptors', { reason: message });
  }

  cancelFlushTimer(): void {
    this.#flushTimer?.cancel();
    this.#flushTimer = null;
  }
}

function newGroup(segment: LogSegment, position: number): WriteGroup {
  const { promise: written, resolve, reject } = Promise.withResolvers<void>();
  // With acks=0 nobody awaits this promise. Failures reach the log directory through `fail`.
  written.catch(() => {});
  return { segment, position, blocks: [], starts: [], ends: [], size: 0, endOffset: 0, written, resolve, reject };
}

/** Returns views of the group's bytes in the tail cache, for one `writev`. */
function buffersOf(group: WriteGroup): Buffer[] {
  const buffers: Buffer[] = [];
  for (let i = 0; i < group.blocks.length; i++) {
    const { buffer } = group.blocks[i]!;
    const isWhole = group.starts[i] === 0 && group.ends[i] === buffer.length;
    buffers.push(isWhole ? buffer : buffer.subarray(group.starts[i], group.ends[i]));
  }
  return buffers;
}
