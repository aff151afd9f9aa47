/** Runs each compaction in a worker thread of its own, which ends with it: the event loop is never held, and idle costs nothing. */

import type { CompactionJob, CompactionResult, CompactionStep } from '../log/cleaner/compaction.ts';
import type { CompactionRunner, RunningCompaction, RunOptions } from '../log/cleaner/log-cleaner.ts';
import { errorOf, type ThrownInThread, thrownInThread } from './worker-error.ts';
import { workerOptions } from './worker-options.ts';

export interface CompactionOrder {
  readonly job: CompactionJob;
  /** One float64: bytes per second. Shared, for the thread hears of nothing while it works. */
  readonly limit: SharedArrayBuffer;
}

export type CompactionNews =
  | Extract<CompactionStep, { kind: 'cleaned' }>
  | { readonly kind: 'done'; readonly result: CompactionResult }
  | { readonly kind: 'failed'; readonly error: ThrownInThread };

/** Node's code for a thread that did not begin: no file handle was left for it. */
const NOT_STARTED = 'ERR_WORKER_INIT_FAILED';

export class CompactionThread implements CompactionRunner {
  start(job: CompactionJob, { bytesPerSecond, onGroup }: RunOptions): RunningCompaction {
    const limit = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
    limit[0] = bytesPerSecond;
    const workerData: CompactionOrder = { job, limit: limit.buffer };
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    const worker = new Worker(new URL('./compaction-worker.js', import.meta.url), { ...workerOptions(), workerData });
    let aborted = false;
    const done = new Promise<CompactionResult | null>((resolve, reject) => {
      let result: CompactionResult | null = null;
      let failure: Error | null = null;
      // The worker is ours: it says nothing else.
      worker.on('message', (news: CompactionNews) => {
        if (aborted) return;
        if (news.kind === 'cleaned') onGroup(news.group);
        else if (news.kind === 'done') result = news.result;
        else failure = errorOf(news.error);
      });
      worker.on('error', (error: unknown) => {
        // Of the thread, not of the disk: it must not take the directory offline.
        const { code, ...thrown } = thrownInThread(error);
        failure = errorOf({ ...thrown, syscall: null, code: code === NOT_STARTED ? 'EMFILE' : code });
      });
      // Only now nothing is written any more.
      worker.on('exit', () => {
        if (aborted) resolve(null);
        else if (failure !== null) reject(failure);
        else if (result !== null) resolve(result);
        else reject(new Error('the compaction thread ended early'));
      });
    });
    return {
      done,
      limit: (allowed) => {
        limit[0] = allowed;
      },
      abort: () => {
        aborted = true;
        void worker.terminate();
      },
    };
  }
}
