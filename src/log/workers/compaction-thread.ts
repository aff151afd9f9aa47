/**
 * Runs each compaction in its own worker thread, so the event loop is never blocked and an idle cleaner costs nothing.
 */

import { PackageLoadError } from '../../base/packages.ts';
import type { CompactionJob, CompactionResult, CompactionStep } from '../cleaner/compaction.ts';
import type { CompactionRunner, RunningCompaction, RunOptions } from '../cleaner/log-cleaner.ts';
import { errorOf, type ThrownInThread, thrownInThread } from './worker-error.ts';
import { workerOptions } from './worker-options.ts';

export interface CompactionWorkerData {
  readonly job: CompactionJob;
  /**
   * The I/O limit in bytes per second, stored as one float64. The limit is passed in shared memory, because the thread
   * does not process messages while it waits for its I/O allowance.
   */
  readonly limit: SharedArrayBuffer;
}

export type CompactionMessage =
  | Extract<CompactionStep, { kind: 'cleaned' }>
  | { readonly kind: 'done'; readonly result: CompactionResult }
  | { readonly kind: 'failed'; readonly error: ThrownInThread };

/** Node's error code for a worker that could not start, which happens when file descriptors run out. */
const NOT_STARTED = 'ERR_WORKER_INIT_FAILED';

export class CompactionThread implements CompactionRunner {
  start(job: CompactionJob, { bytesPerSecond, onGroup }: RunOptions): RunningCompaction {
    const limit = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
    limit[0] = bytesPerSecond;
    const workerData: CompactionWorkerData = { job, limit: limit.buffer };
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    const worker = new Worker(new URL('./compaction-worker.js', import.meta.url), { ...workerOptions(), workerData });

    let aborted = false;
    const done = new Promise<CompactionResult | null>((resolve, reject) => {
      let result: CompactionResult | null = null;
      let failure: Error | null = null;
      // The message needs no validation, because compaction-worker.ts sends only CompactionMessage values.
      worker.on('message', (message: CompactionMessage) => {
        if (aborted) return;
        if (message.kind === 'cleaned') onGroup(message.group);
        else if (message.kind === 'done') result = message.result;
        else failure = errorOf(message.error);
      });

      worker.on('error', (error: unknown) => {
        // This is a failure of the thread, not of the disk, so it must not take the directory offline.
        const { code, ...thrown } = thrownInThread(error);
        failure = code?.endsWith('MODULE_NOT_FOUND')
          ? new PackageLoadError(
              `The installation has changed. If this persists, restart the broker. ${thrown.message}`,
            )
          : errorOf({ ...thrown, syscall: null, code: code === NOT_STARTED ? 'EMFILE' : code });
      });

      // Settle the promise only when the thread has exited, because until then the thread may still write files.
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
