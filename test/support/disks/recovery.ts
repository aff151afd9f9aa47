// Emulates the recovery threads on any file system, with one step per event-loop iteration.
import { silentLogger } from '../../../src/base/logger.ts';
import type { FileSystem } from '../../../src/io/file-system.ts';
import {
  type RecoveredLog,
  type RecoveryJob,
  type RecoveryThread,
  type RecoveryThreads,
  recoverLog,
} from '../../../src/log/recovery/log-recovery.ts';

export class RecoveryInTurns implements RecoveryThreads {
  readonly #fileSystem: FileSystem;
  readonly #count: number;
  /** Even the smallest log is recovered in a thread. */
  logBytesMin = 1;
  bytesMin = 1;
  /** The folders of the logs whose recovery has started, in order. */
  readonly begun: string[] = [];
  readonly recovered: RecoveredLog[] = [];
  running = 0;
  runningMax = 0;
  threadsEnded = 0;
  /** Throw from this hook to fail the thread. `step` counts from 0. */
  beforeStep: (directory: string, step: number) => void = () => {};

  constructor(fileSystem: FileSystem, count = 2) {
    this.#fileSystem = fileSystem;
    this.#count = count;
  }

  readonly count = (): number => this.#count;

  newThread(): RecoveryThread {
    let isEnded = false;
    return {
      recover: async (job, onProgress) => {
        this.begun.push(job.directory);
        this.runningMax = Math.max(this.runningMax, ++this.running);
        try {
          // Only plain data can cross a thread boundary.
          const walk = recoverLog(this.#fileSystem, silentLogger, structuredClone<RecoveryJob>(job));
          for (let count = 0; ; count++) {
            await new Promise((resolve) => setImmediate(resolve));
            if (isEnded) throw new Error('the thread was terminated');
            this.beforeStep(job.directory, count);
            const step = walk.next();
            if (step.done === true) {
              this.recovered.push(step.value);
              return structuredClone(step.value);
            }
            onProgress(structuredClone(step.value));
          }
        } finally {
          this.running--;
        }
      },
      end: async () => {
        if (!isEnded) this.threadsEnded++;
        isEnded = true;
      },
    };
  }
}
