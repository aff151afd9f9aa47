/**
 * A token bucket that refills at a steady rate, up to a burst size (KIP-599). A request is admitted or rejected as a
 * whole, so the balance can become negative. The client is then throttled until the balance has returned to zero.
 */
import type { RateWindow } from './sampled-rate.ts';

export class TokenBucket {
  /** The bucket's capacity, expressed as the number of seconds that it takes to fill an empty bucket. */
  readonly #burstSeconds: number;
  /** Infinite before the first use, so that a new bucket starts full. */
  #tokens = Number.POSITIVE_INFINITY;
  #updatedMs = Number.NEGATIVE_INFINITY;

  constructor({ sampleCount, sampleMs }: RateWindow) {
    this.#burstSeconds = (sampleCount * sampleMs) / 1000;
  }

  /** Returns the balance, which may be negative. `limit` is the refill rate in tokens per second. */
  tokens(limit: number, nowMs: number): number {
    const burst = this.#burstSeconds * limit;
    const returned = (limit * (nowMs - this.#updatedMs)) / 1000;
    this.#tokens = this.#tokens === Number.POSITIVE_INFINITY ? burst : Math.min(burst, this.#tokens + returned);
    this.#updatedMs = nowMs;
    return this.#tokens;
  }

  take(count: number, limit: number, nowMs: number): void {
    this.#tokens = this.tokens(limit, nowMs) - count;
  }

  /** Returns the time until a negative balance is back at zero, or 0 if it is not negative. */
  delayMs(limit: number, nowMs: number): number {
    const tokens = this.tokens(limit, nowMs);
    return tokens < 0 ? Math.round((-tokens / limit) * 1000) : 0;
  }

  get lastEventMs(): number {
    return this.#updatedMs;
  }
}
