/**
 * Opens the logs of one directory at start-up. Cheap work is time-sliced on the event loop. Large recovery scans run in
 * worker threads if they are available, up to the configured number at once.
 *
 *     folder --(not a log)--------------------------------------------> next
 *            --(little to scan, or no threads)--> opened inline ------> next
 *            --(much to scan)--> recovered in a thread, then opened --> next
 *
 * If a thread fails, its log is recovered inline. If the disk fails or the directory is closed, no more logs are opened
 * and the threads are terminated.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { sleep } from '../../base/sleep.ts';
import { isDiskError, isFailedSync, isShortage, StorageError, UnsupportedFormatError } from '../storage-error.ts';
import type { LogLoaderOptions } from './log-folder.ts';
import { type LoadedLog, loadLogInSteps, type RecoveryProgress } from './log-loader.ts';
import type { RecoveredLog, RecoveryThread, RecoveryThreads } from './log-recovery.ts';

/** A folder that is to be opened as a log. */
export interface FoundFolder {
  readonly options: LogLoaderOptions;
  readonly opened: (loaded: LoadedLog) => void;
}

export interface LogOpenerOptions {
  readonly path: string;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
  /** The names of the directory's entries. */
  readonly names: readonly string[];
  /** Returns null for an entry that is not a log or should not be opened. */
  readonly find: (name: string) => FoundFolder | null;
  /** If undefined, all recovery runs on the event loop. */
  readonly recovery: RecoveryThreads | undefined;
}

/** How often the opener yields to the event loop, and how often it logs its progress. */
const TIME_SLICE_MS = 25;
const REPORT_MS = 10_000;

export class LogOpener {
  readonly #options: LogOpenerOptions;
  readonly #threads: RecoveryThread[] = [];
  #sliceStartMs: number;
  #reportMs: number;
  #foldersDone = 0;
  /** The total bytes to scan in the logs that are large enough for a thread. */
  #bytesFound = 0;
  /** The number of logs and bytes that threads have recovered. */
  #logsRecovered = 0;
  #bytesRecovered = 0;
  #stopped = false;
  /** The first error, after which no more logs are opened. */
  #failure: { readonly error: unknown } | null = null;
  #ended: Promise<unknown> = Promise.resolve();

  constructor(options: LogOpenerOptions) {
    this.#options = options;
    this.#sliceStartMs = options.clock.monotonicMs();
    this.#reportMs = this.#sliceStartMs;
  }

  /**
   * Opens the logs. Rejects with the loader's error, or with StorageError if the opener is stopped. The promise settles
   * only after all threads have ended.
   */
  async run(): Promise<void> {
    const { recovery, names, path, logger } = this.#options;
    const queue = names.values();
    const lanes = Array.from({ length: recovery?.count() ?? 1 }, () => this.#openFrom(queue));
    this.#ended = Promise.all(lanes);
    await this.#ended;
    if (this.#failure !== null) throw this.#failure.error;
    if (this.#logsRecovered > 0) {
      const recovered = { logs: this.#logsRecovered, bytes: this.#bytesRecovered };
      logger.info('recovered logs in worker threads', { directory: path, ...recovered });
    }
  }

  /** Stops opening logs, and resolves when all work in the directory has ended. */
  async stop(): Promise<void> {
    this.abandon();
    await this.#ended;
  }

  /** Like `stop`, but does not wait. */
  abandon(): void {
    this.#stopped = true;
    for (const thread of this.#threads) void thread.end();
  }

  /** Never rejects. */
  async #openFrom(queue: Iterable<string>): Promise<void> {
    const thread = this.#options.recovery?.newThread(this.#options.logger) ?? null;
    if (thread !== null) this.#threads.push(thread);
    try {
      for (const name of queue) {
        this.#throwIfStopped();
        const folder = this.#options.find(name);
        if (folder !== null) await this.#open(folder, thread);
        this.#foldersDone++;
      }
    } catch (error) {
      this.#failure ??= { error };
      this.abandon();
    } finally {
      await thread?.end();
    }
  }

  async #open(folder: FoundFolder, thread: RecoveryThread | null): Promise<void> {
    const { options } = folder;
    const steps = openInSteps(folder);
    const first = steps.next().value ?? null;
    if (thread === null || first === null || !this.#isForThread(first.bytes)) {
      await this.#yieldIfDue(first);
      for (const progress of steps) await this.#yieldIfDue(progress);
      return;
    }
    steps.return();
    const recovered = await this.#recover(options, thread, first.bytes);
    const known = recovered === null ? {} : { cleanShutdown: true, recoveredProducers: recovered.producers };
    await this.#open({ ...folder, options: { ...options, ...known } }, null);
  }

  /** Decides whether a log with `bytes` to scan is recovered in a thread. Call it only once per log. */
  #isForThread(bytes: number): boolean {
    const { recovery } = this.#options;
    if (recovery === undefined || bytes < recovery.logBytesMin) return false;
    this.#bytesFound += bytes;
    return this.#bytesFound >= recovery.bytesMin;
  }

  /** Returns null if the thread failed for a reason that is unrelated to the log. */
  async #recover(options: LogLoaderOptions, thread: RecoveryThread, bytes: number): Promise<RecoveredLog | null> {
    const { environment, ...folder } = options;
    const job = { ...folder, producerIdExpirationMs: environment.producerIdExpirationMs() };
    const { clock, logger } = this.#options;
    try {
      const recovered = await thread.recover(job, (progress) => this.#report(progress, clock.monotonicMs()));
      this.#throwIfStopped();
      this.#logsRecovered++;
      this.#bytesRecovered += bytes;
      return recovered;
    } catch (error) {
      this.#throwIfStopped();
      if (wouldFailInline(error)) throw error;
      const reason = errorMessage(error);
      logger.warn('a recovery thread failed; recovering the log in the main thread', {
        log: options.directory,
        reason,
      });
      return null;
    }
  }

  #report(progress: RecoveryProgress | null, nowMs: number): void {
    const { logger, names, path } = this.#options;
    if (nowMs - this.#reportMs < REPORT_MS) return;
    this.#reportMs = nowMs;
    const { length: folders } = names;
    logger.info('opening logs', { directory: path, foldersDone: this.#foldersDone, folders, ...progress });
  }

  async #yieldIfDue(progress: RecoveryProgress | null): Promise<void> {
    const { clock, timer } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#report(progress, nowMs);
    if (nowMs - this.#sliceStartMs < TIME_SLICE_MS) return;
    await sleep(timer, 0);
    // The directory may have been closed in the meantime, and another broker may have locked it.
    this.#throwIfStopped();
    this.#sliceStartMs = clock.monotonicMs();
  }

  #throwIfStopped(): void {
    if (this.#stopped) throw new StorageError('the log directory was closed');
  }
}

/** Yields before the recovery scan and between its chunks, and yields null once the log is open. */
function* openInSteps({ options, opened }: FoundFolder): Generator<RecoveryProgress | null, void, undefined> {
  opened(yield* loadLogInSteps(options));
  yield null;
}

/**
 * Whether an error from a recovery thread would also occur if the log were recovered on the event loop.
 *
 * Returns false for a lack of disk space or file descriptors, because recovery on the event loop needs less of both and
 * can postpone its writes. Returns true for any failed fsync, because an fsync must never be retried.
 */
function wouldFailInline(error: unknown): boolean {
  if (error instanceof UnsupportedFormatError) return true;
  if (!isDiskError(error)) return false;
  return !isShortage(error) || isFailedSync(error);
}
