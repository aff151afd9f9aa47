/**
 * Worker threads that recover logs. Each is started with its first job, takes one after the other, and is ended with the opening of
 * its log directory: a start without anything to recover costs nothing.
 */

import type { Worker } from 'node:worker_threads';
import { errorMessage } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import type { RecoveryProgress } from '../log/recovery/log-loader.ts';
import type { RecoveredLog, RecoveryJob, RecoveryThread, RecoveryThreads } from '../log/recovery/log-recovery.ts';
import { errorOf, type ThrownInThread } from './worker-error.ts';
import { workerOptions } from './worker-options.ts';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type RecoveryNews =
  | { readonly kind: 'progress'; readonly progress: RecoveryProgress }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly message: string; readonly fields: object | undefined }
  | { readonly kind: 'done'; readonly recovered: RecoveredLog }
  | { readonly kind: 'failed'; readonly error: ThrownInThread };

const LOG_BYTES_MIN = 1_048_576;
/** Walking this much takes about as long as it takes a thread to start. */
const BYTES_MIN = 16 * 1_048_576;

/** `count`: threads at once in one log directory. */
export function recoveryThreads(count: () => number): RecoveryThreads {
  const newThread = (logger: Logger) => new WorkerRecovery(logger);
  return { count, logBytesMin: LOG_BYTES_MIN, bytesMin: BYTES_MIN, newThread };
}

interface Order {
  readonly onProgress: (progress: RecoveryProgress) => void;
  readonly resolve: (recovered: RecoveredLog) => void;
  readonly reject: (error: Error) => void;
}

class WorkerRecovery implements RecoveryThread {
  readonly #logger: Logger;
  /** Null before the first job, and when it has ended. */
  #worker: Worker | null = null;
  #order: Order | null = null;
  /** Why it is ending. */
  #failure: Error | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  recover(job: RecoveryJob, onProgress: (progress: RecoveryProgress) => void): Promise<RecoveredLog> {
    return new Promise((resolve, reject) => {
      this.#worker ??= this.#start();
      this.#order = { onProgress, resolve, reject };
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
    // The worker is ours: it says nothing else.
    worker.on('message', (news: RecoveryNews) => this.#heard(news, worker));
    worker.on('error', (error: unknown) => {
      // Of the thread, not of the disk: it must not take the directory offline.
      this.#failure = new Error(errorMessage(error));
    });
    // Only now nothing is written any more.
    worker.on('exit', () => {
      this.#worker = null;
      this.#takeOrder()?.reject(this.#failure ?? new Error('the recovery thread ended early'));
    });
    return worker;
  }

  #heard(news: RecoveryNews, worker: Worker): void {
    switch (news.kind) {
      case 'progress':
        this.#order?.onProgress(news.progress);
        return;
      case 'log':
        this.#logger[news.level](news.message, news.fields);
        return;
      case 'done':
        this.#takeOrder()?.resolve(news.recovered);
        return;
      case 'failed':
        // It may have left files open.
        this.#failure = errorOf(news.error);
        void worker.terminate();
        return;
      default:
        news satisfies never;
    }
  }

  #takeOrder(): Order | null {
    const order = this.#order;
    this.#order = null;
    return order;
  }
}
