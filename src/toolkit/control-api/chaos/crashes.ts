/**
 * The crash moments of a run. One at a time is offered, then taken by the caller, and then finished.
 *
 *     offered ──take──> taken ──finish──> finished
 *     offered ──CRASH_HOLD_MS, or the run ends──> withdrawn
 *     taken ──CRASH_LIMIT_MS, a reset, or the application survives──> withdrawn
 *
 * Only the caller can kill the application. A crash is reported as a fault when it is taken, but it counts for an
 * experiment only when it is finished.
 */
import type { Clock } from '../../../base/clock.ts';
import type { CrashMoment } from '../../public/chaos.ts';
import { CRASH_LIMIT_MS } from '../../public/chaos-handle.ts';

/** A moment that nobody takes is withdrawn. Requests are not held for longer either, because the callback may wait for one. */
export const CRASH_HOLD_MS = 5000;

interface Pending {
  readonly moment: CrashMoment;
  readonly onTaken: () => void;
  readonly onFinished: () => void;
  readonly offeredAtMs: number;
}

export class Crashes {
  readonly #clock: Clock;
  readonly #taken = new Set<number>();
  #count = 0;
  #latest: Pending | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The number of the moment that is in progress, or null. */
  get current(): number | null {
    return this.#pending?.moment.number ?? null;
  }

  get holdsRequests(): boolean {
    return this.#latest !== null && this.#clock.monotonicMs() - this.#latest.offeredAtMs < CRASH_HOLD_MS;
  }

  wasTaken(number: number): boolean {
    return this.#taken.has(number);
  }

  offer(moment: Omit<CrashMoment, 'number'>, callbacks: Pick<Pending, 'onTaken' | 'onFinished'>): number {
    this.#latest = {
      moment: { number: ++this.#count, ...moment },
      ...callbacks,
      offeredAtMs: this.#clock.monotonicMs(),
    };
    return this.#count;
  }

  /** Returns the same moment until it is finished, so that a caller can repeat a wait whose response was lost. */
  take(): CrashMoment | null {
    const pending = this.#pending;
    if (pending === null) return null;
    if (!this.wasTaken(pending.moment.number)) pending.onTaken();
    this.#taken.add(pending.moment.number);
    return pending.moment;
  }

  /** Returns false if no such moment was taken. */
  finish(number: number): boolean {
    if (!this.wasTaken(number)) return false;
    if (this.current !== number) return true;
    this.#latest?.onFinished();
    this.#latest = null;
    return true;
  }

  withdraw({ evenIfTaken }: { evenIfTaken: boolean }): void {
    if (evenIfTaken || !this.wasTaken(this.#count)) this.#latest = null;
  }

  get #pending(): Pending | null {
    const limitMs = this.wasTaken(this.#count) ? CRASH_LIMIT_MS : CRASH_HOLD_MS;
    return this.#latest !== null && this.#clock.monotonicMs() - this.#latest.offeredAtMs < limitMs
      ? this.#latest
      : null;
  }
}
