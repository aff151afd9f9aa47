/**
 * Worker threads that recover logs. Each thread starts when it gets its first job, runs one job at a time, and ends
 * once its log directory is open. If the broker has nothing to recover at start-up, no thread is created.
 */

import type { Worker } from 'node:worker_threads';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import type { RecoveryProgress } from '../recovery/log-loader.ts';
import type { RecoveredLog, RecoveryJob, RecoveryThread, RecoveryThreads } from '../recovery/log-recovery.ts';
import { errorOf, type ThrownInThread } from './worker-error.ts';
import { workerOptions } from './worker-options.ts';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type RecoveryMessage =
  | { readonly kind: 'progress'; readonly progress: RecoveryProgress }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly message: string; readonly fields: object | undefined }
  | { readonly kind: 'done'; readonly recovered: RecoveredLog }
  | { readonly kind: 'failed'; readonly error: ThrownInThread };

const LOG_BYTES_MIN = 1_048_576;
/** The minimum number of bytes to scan before threads are used. Starting a thread takes about as long as that scan. */
const BYTES_MIN = 16 * 1_048_576;

/** `count` returns the number of concurrent threads per log directory. */
export function recoveryThreads(count: () => number): RecoveryThreads {
  const newThread = (logger: Logger) => new WorkerRecovery(logger);
  return { count, logBytesMin: LOG_BYTES_MIN, bytesMin: BYTES_MIN, newThread };
}

interface PendingJob {
  readonly onProgress: (progress: RecoveryProgress) => void;
  readonly resolve: (recovered: RecoveredLog) => void;
  readonly reject: (error: Error) => void;
}

class WorkerRecovery implements RecoveryThread {
  readonly #logger: Logger;
  /** Null before the first job and after the thread has exited. */
  #worker: Worker | null = null;
  #pendingJob: PendingJob | null = null;
  /** The error that is making the thread exit. */
  #failure: Error | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  recover(job: RecoveryJob, onProgress: (progress: RecoveryProgress) => void): Promise<RecoveredLog> {
    return new Promise((resolve, reject) => {
      this.#worker ??= this.#start();
      this.#pendingJob = { onProgress, resolve, reject };
      this.#worker.postMessage(job);
    });
  }

  async end(): Promise<void> {
    await this.#worker?.terminate();
  }

  #start(): Worker {
    this.#failure = null;
    const threads = process.getBuiltinModule('node:worker_threads');
    const worker = new threads.Worker(new URL('./recovery-worker.js', import.meta.url), workerOptions());
    // The message needs no validation, because recovery-worker.ts sends only RecoveryMessage values.
    worker.on('message', (message: RecoveryMessage) => this.#onMessage(message, worker));
    worker.on('error', (error: unknown) => {
      // This is a failure of the thread, not of the disk, so it must not take the directory offline.
      this.#failure = new Error(errorMessage(error));
    });
    // Reject the job only when the thread has exited, because until then the thread may still write files.
    worker.on('exit', () => {
      this.#worker = null;
      this.#takePendingJob()?.reject(this.#failure ?? new Error('the recovery thread ended early'));
    });
    return worker;
  }

  #onMessage(message: RecoveryMessage, worker: Worker): void {
    switch (message.kind) {
      case 'progress':
        this.#pendingJob?.onProgress(message.progress);
        return;
      case 'log':
        this.#logger[message.level](message.message, message.fields);
        return;
      case 'done':
        this.#takePendingJob()?.resolve(message.recovered);
        return;
      case 'failed':
        // Terminate the thread, because the failed job may have left files open.
        this.#failure = errorOf(message.error);
        void worker.terminate();
        return;
      default:
        message satisfies never;
    }
  }

  #takePendingJob(): PendingJob | null {
    const pendingJob = this.#pendingJob;
    this.#pendingJob = null;
    return pendingJob;
  }
}
