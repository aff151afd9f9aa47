/**
 * The clocks of one simulated machine. The wall clock may be skewed and may jump in either direction. Both clocks may run fast or slow, and
 * timers with them. The monotonic clock never goes back. A process restart affects neither.
 */
import type { Clock, Timer } from '../../src/base/clock.ts';
import { EPOCH_MS, type Life, type VirtualTime } from './virtual-time.ts';

/** A timer that fired early because of a rounding error must not be rescheduled with a zero delay. */
const DELAY_MS_MIN = 0.001;

export class MachineClock implements Clock {
  /** The wall clock's offset, in addition to the drift from its rate. */
  skewMs: number;
  readonly #time: VirtualTime;
  #rate = 1;
  /** The virtual and the monotonic time at which the rate was last set. */
  #sinceMs = 0;
  #sinceMonotonicMs = 0;

  constructor(time: VirtualTime, skewMs: number) {
    this.#time = time;
    this.skewMs = skewMs;
  }

  get rate(): number {
    return this.#rate;
  }

  /** This clock's seconds per virtual second. */
  set rate(rate: number) {
    this.#sinceMonotonicMs = this.monotonicMs();
    this.#sinceMs = this.#time.nowMs;
    this.#rate = rate;
  }

  nowMs(): number {
    return Math.floor(EPOCH_MS + this.monotonicMs() + this.skewMs);
  }

  monotonicMs(): number {
    return this.#sinceMonotonicMs + (this.#time.nowMs - this.#sinceMs) * this.#rate;
  }

  timer(life: Life, label: string): Timer {
    return {
      schedule: (delayMs, action) => {
        const ownMs = delayMs > 0 ? Math.max(delayMs, DELAY_MS_MIN) : 0;
        return this.#time.schedule(life, ownMs / this.#rate, label, action);
      },
    };
  }
}
