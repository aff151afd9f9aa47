/** Runs compactions on the event loop, one chunk of I/O at a time. In-memory disks and simulated time use it. */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import { asError } from '../../base/error-text.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { type CompactionJob, type CompactionResult, compact } from './compaction.ts';
import type { CompactionRunner, RunningCompaction, RunOptions } from './log-cleaner.ts';

export class InlineCompaction implements CompactionRunner {
  readonly #fileSystem: FileSystem;
  readonly #timer: Timer;

  constructor(fileSystem: FileSystem, timer: Timer) {
    this.#fileSystem = fileSystem;
    this.#timer = timer;
  }

  start(job: CompactionJob, options: RunOptions): RunningCompaction {
    const { onGroup } = options;
    let { bytesPerSecond } = options;
    const steps = compact(this.#fileSystem, job);
    let abort = () => {};
    let resume = () => {};
    let aborted = false;

    const done = new Promise<CompactionResult | null>((resolve, reject) => {
      const runStep = () => {
        try {
          const step = steps.next();
          if (step.done === true) {
            ended = true;
            resolve(step.value);
            return;
          }
          if (step.value.kind === 'cleaned') onGroup(step.value.group);
          wait(step.value.kind === 'io' ? (step.value.bytes / bytesPerSecond) * 1000 : 0);
        } catch (error) {
          ended = true;
          reject(asError(error));
        }
      };

      let timer: TimerHandle | null = null;
      const wait = (delayMs: number) => {
        timer?.cancel();
        if (!aborted) timer = this.#timer.schedule(delayMs, runStep);
      };
      wait(0);

      let ended = false;
      resume = () => {
        if (!ended) wait(0);
      };
      abort = () => {
        aborted = true;
        timer?.cancel();
        try {
          // Throwing into the generator makes it close its files.
          steps.throw(new Error('aborted'));
        } catch {
          resolve(null);
        }
      };
    });

    return {
      done,
      abort: () => abort(),
      limit: (limit) => {
        if (limit === bytesPerSecond) return;
        bytesPerSecond = limit;
        resume();
      },
    };
  }
}
