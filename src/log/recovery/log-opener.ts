/**
 * Opens the logs of one directory at start. What is nearly free is done in the event loop, which it gives way to; the walk
 * over a log that a crash left goes to a thread where there are threads, as many at once as they are to be.
 *
 *     folder --(no log)-----------------------------------------> next
 *            --(little to walk, or no threads)--> opened in line -> next
 *            --(much to walk)--> recovered by a thread, then opened -> next
 *                                  a thread that fails: recovered in line after all
 *     the disk fails, or the directory is closed: nothing more is opened, threads are ended
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { sleep } from '../../base/sleep.ts';
import { isDiskError, isFailedSync, isShortage, StorageError, UnsupportedFormatError } from '../storage-error.ts';
import { type LoadedLog, type LogLoaderOptions, loadLogInSteps, type RecoveryProgress } from './log-loader.ts';
import type { RecoveredLog, RecoveryThread, RecoveryThreads } from './log-recovery.ts';

/** A folder that is to be opened as a log. */
export interface FoundFolder {
  readonly options: LogLoaderOptions;
  readonly opened: (loaded: LoadedLog) => void;
}

export interface LogsOpeningOptions {
  readonly path: string;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
  /** Of what is in the directory. */
  readonly names: readonly string[];
  /** Null for what is no log, or none to be opened. */
  readonly find: (name: string) => FoundFolder | null;
  /** Absent: all is done in the event loop. */
  readonly recovery: RecoveryThreads | undefined;
}

/** Opening logs gives way to the rest of the node, other directories among it, this often; and tells how far it is that often. */
const TURN_MS = 25;
const REPORT_MS = 10_000;

export class LogsOpening {
  readonly #options: LogsOpeningOptions;
  readonly #threads: RecoveryThread[] = [];
  #turnMs: number;
  #reportMs: number;
  #foldersDone = 0;
  /** Of logs that are large enough for a thread. */
  #bytesFound = 0;
  /** By threads. */
  #logsRecovered = 0;
  #bytesRecovered = 0;
  #stopped = false;
  /** What ended it early; the first of several. */
  #failure: { readonly error: unknown } | null = null;
  #ended: Promise<unknown> = Promise.resolve();

  constructor(options: LogsOpeningOptions) {
    this.#options = options;
    this.#turnMs = options.clock.monotonicMs();
    this.#reportMs = this.#turnMs;
  }

  /** Rejects with what the loader throws, and with StorageError when it is stopped. No thread is left then. */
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

  /** Resolves when nothing is done in the directory any more. */
  async stop(): Promise<void> {
    this.abandon();
    await this.#ended;
  }

  /** As `stop`, without waiting for it. */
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
        this.#assertGoesOn();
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
      await this.#giveWay(first);
      for (const progress of steps) await this.#giveWay(progress);
      return;
    }
    steps.return();
    const recovered = await this.#recover(options, thread, first.bytes);
    const known = recovered === null ? {} : { cleanShutdown: true, recoveredProducers: recovered.producers };
    await this.#open({ ...folder, options: { ...options, ...known } }, null);
  }

  /** Of a log; asked once for each that is to be walked. */
  #isForThread(bytes: number): boolean {
    const { recovery } = this.#options;
    if (recovery === undefined || bytes < recovery.logBytesMin) return false;
    this.#bytesFound += bytes;
    return this.#bytesFound >= recovery.bytesMin;
  }

  /** Null when the thread could not do it, which says nothing about the log. */
  async #recover(options: LogLoaderOptions, thread: RecoveryThread, bytes: number): Promise<RecoveredLog | null> {
    const { environment, ...folder } = options;
    const job = { ...folder, producerIdExpirationMs: environment.producerIdExpirationMs() };
    const { clock, logger } = this.#options;
    try {
      const recovered = await thread.recover(job, (progress) => this.#report(progress, clock.monotonicMs()));
      this.#assertGoesOn();
      this.#logsRecovered++;
      this.#bytesRecovered += bytes;
      return recovered;
    } catch (error) {
      this.#assertGoesOn();
      if (isAboutTheLog(error)) throw error;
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

  async #giveWay(progress: RecoveryProgress | null): Promise<void> {
    const { clock, timer } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#report(progress, nowMs);
    if (nowMs - this.#turnMs < TURN_MS) return;
    await sleep(timer, 0);
    // Another one may have the directory by now.
    this.#assertGoesOn();
    this.#turnMs = clock.monotonicMs();
  }

  #assertGoesOn(): void {
    if (this.#stopped) throw new StorageError('the log directory was closed');
  }
}

/** A step before the walk, between its pieces, and once behind each log (null). */
function* openInSteps({ options, opened }: FoundFolder): Generator<RecoveryProgress | null, void, undefined> {
  opened(yield* loadLogInSteps(options));
  yield null;
}

/**
 * The same would come of it here. But for want of room or of file handles: a thread needs more of both, and what cannot be
 * written or opened can wait. A sync that failed cannot.
 */
function isAboutTheLog(error: unknown): boolean {
  if (error instanceof UnsupportedFormatError) return true;
  if (!isDiskError(error)) return false;
  return !isShortage(error) || isFailedSync(error);
}
