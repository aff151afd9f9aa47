/**
 * A shared limit on how long work may run in one event-loop iteration. Work beyond the limit is queued for later
 * iterations, so that timers and sockets are served in between.
 *
 *   before each task: isSpent()? ──no──▶ run it
 *                          └──yes──▶ later(task)
 *
 * Invariants:
 * - Deferred tasks run in FIFO order. Once the budget is spent, they run before tasks that arrive later.
 * - Each task runs in its own callback, so that promises settle between tasks.
 * - At least one task runs in each iteration.
 */
import type { Clock } from './clock.ts';

export interface TimeBudgetOptions {
  readonly clock: Clock;
  /** Runs the action at the end of this event-loop iteration or in a later one. Actions run in call order. */
  readonly nextIteration: (action: () => void) => void;
  readonly limitMs: number;
}

/**
 * The maximum number of callbacks that are rescheduled for the next event-loop iteration. If thousands of tasks are
 * waiting, rescheduling a callback for each would take longer than running the tasks.
 */
const CALLBACKS_KEPT_MAX = 256;

/**
 * A task that exceeds the budget by at least this much counts as an overrun. Such a task apparently cannot be split,
 * and the same caller's next task will probably take just as long. `nextIteration` therefore lets pending requests run
 * first.
 */
const OVERRUN_MS = 10;

export class TimeBudget {
  readonly #clock: Clock;
  readonly #nextIteration: (action: () => void) => void;
  readonly #limitMs: number;
  /**
   * The time at which the budget of this event-loop iteration ends, or null if no task has run in this iteration yet.
   */
  #endMs: number | null = null;
  readonly #waiting: (() => void)[] = [];
  /** The number of scheduled `#runOne` calls. */
  #callbacks = 0;
  readonly #runOne = (): void => this.#run();
  readonly #endIteration = (): void => {
    this.#endMs = null;
  };

  constructor({ clock, nextIteration, limitMs }: TimeBudgetOptions) {
    this.#clock = clock;
    this.#nextIteration = nextIteration;
    this.#limitMs = limitMs;
  }

  /** Whether the budget of this iteration is spent. If it is, the caller should pass its remaining work to `later`. */
  isSpent(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (this.#endMs !== null) return nowMs >= this.#endMs;
    this.#endMs = nowMs + this.#limitMs;
    this.#nextIteration(this.#endIteration);
    return false;
  }

  later(action: () => void): void {
    this.#waiting.push(action);
    this.#callBack();
  }

  /**
   * A caller awaits this method when the budget is spent, and continues when the promise resolves. If the last task
   * exceeded the budget by `OVERRUN_MS` or more, the caller is queued only after the event loop has polled the sockets
   * again. Requests that arrived during the long task therefore run before the caller's next task.
   */
  nextIteration(): Promise<void> {
    const isOverrun = this.#endMs !== null && this.#clock.monotonicMs() >= this.#endMs + OVERRUN_MS;
    return new Promise((resolve) => {
      // Two nested callbacks are needed. The outer callback may still run in this event-loop iteration, but the inner
      // callback always runs after the sockets have been polled again.
      if (isOverrun) this.#nextIteration(() => this.#nextIteration(() => this.later(resolve)));
      else this.later(resolve);
    });
  }

  #callBack(): void {
    this.#callbacks++;
    this.#nextIteration(this.#runOne);
  }

  #run(): void {
    this.#callbacks--;
    const action = this.isSpent() ? undefined : this.#waiting.shift();
    if (this.#callbacks < Math.min(this.#waiting.length, CALLBACKS_KEPT_MAX)) this.#callBack();
    action?.();
  }
}
