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
    const walk = compact(this.#fileSystem, job);
    let abort = () => {};
    let goOn = () => {};
    let aborted = false;
    const done = new Promise<CompactionResult | null>((resolve, reject) => {
      const turn = () => {
        try {
          const step = walk.next();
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
        if (!aborted) timer = this.#timer.schedule(delayMs, turn);
      };
      wait(0);
      let ended = false;
      goOn = () => {
        if (!ended) wait(0);
      };
      abort = () => {
        aborted = true;
        timer?.cancel();
        try {
          // Throwing into the generator makes it close its files.
          walk.throw(new Error('aborted'));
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
        goOn();
      },
    };
  }
}
