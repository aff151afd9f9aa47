/**
 * How long all who share it may work in one turn of the event loop; the rest waits, in order, for turns to come. Between them timers,
 * sockets and everybody else have theirs.
 *
 *   before each piece: isSpent()? ──no──▶ do it
 *                          └──yes──▶ later(the piece)
 *
 * Invariants: what was put off runs first in, first out, and ahead of what comes in afterwards once a turn is full; each runs in a
 * callback of its own, so that promises settle in between; at least one piece is done in each turn.
 */
import type { Clock } from './clock.ts';

export interface TurnBudgetOptions {
  readonly clock: Clock;
  /** Runs the action in a later turn, or at the end of this one; in the order of the calls. */
  readonly nextTurn: (action: () => void) => void;
  readonly limitMs: number;
}

/** Callbacks that a full turn hands on to the next. One for each of thousands who wait would take longer than their work. */
const CALLBACKS_KEPT_MAX = 256;

/** A piece that ends this long after the budget could not be divided, and the next one of its loop is likely to be as long. */
const OVERRUN_MS = 10;

export class TurnBudget {
  readonly #clock: Clock;
  readonly #nextTurn: (action: () => void) => void;
  readonly #limitMs: number;
  /** Of the work of this turn; null before its first piece. */
  #endMs: number | null = null;
  readonly #waiting: (() => void)[] = [];
  /** Calls of `#runOne` that are to come. */
  #callbacks = 0;
  readonly #runOne = (): void => this.#run();
  readonly #endTurn = (): void => {
    this.#endMs = null;
  };

  constructor({ clock, nextTurn, limitMs }: TurnBudgetOptions) {
    this.#clock = clock;
    this.#nextTurn = nextTurn;
    this.#limitMs = limitMs;
  }

  /** Whether this turn has had enough. Who asks goes on, or leaves the rest to `later`. */
  isSpent(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (this.#endMs !== null) return nowMs >= this.#endMs;
    this.#endMs = nowMs + this.#limitMs;
    this.#nextTurn(this.#endTurn);
    return false;
  }

  later(action: () => void): void {
    this.#waiting.push(action);
    this.#callBack();
  }

  /**
   * Resolves when a loop that found the budget spent may continue. After a piece that overran the budget by far, the loop joins the
   * queue only when the sockets have been polled again. A request that arrived during that piece then runs before the next one.
   */
  nextTurn(): Promise<void> {
    const isOverrun = this.#endMs !== null && this.#clock.monotonicMs() >= this.#endMs + OVERRUN_MS;
    return new Promise((resolve) => {
      // The first callback may still run in this iteration; the second always runs after the next poll.
      if (isOverrun) this.#nextTurn(() => this.#nextTurn(() => this.later(resolve)));
      else this.later(resolve);
    });
  }

  #callBack(): void {
    this.#callbacks++;
    this.#nextTurn(this.#runOne);
  }

  #run(): void {
    this.#callbacks--;
    const action = this.isSpent() ? undefined : this.#waiting.shift();
    if (this.#callbacks < Math.min(this.#waiting.length, CALLBACKS_KEPT_MAX)) this.#callBack();
    action?.();
  }
}
