/**
 * A rate per second over a sliding window of samples. It gives the same results as Kafka's quotas (KIP-13, KIP-124).
 *
 *     | sample | sample | ...  | current |        at most `sampleCount` full samples and the current one
 *     oldest still in the window         now
 *
 * A sample is complete `sampleMs` after it began, and expires `sampleCount * sampleMs` after its last event. The rate
 * is the sum of the samples divided by the length of the window. A new window is assumed to be at least
 * `sampleCount - 1` samples long, so that one early event does not produce a high rate. With `elapsedOnly`, the length
 * is the time that has really elapsed, but at least `sampleMs`.
 */
interface Sample {
  startMs: number;
  lastEventMs: number;
  sum: number;
}

export interface RateWindow {
  readonly sampleCount: number;
  readonly sampleMs: number;
  /**
   * Divides by the elapsed time only, like Kafka's replication quotas, so that a burst in a new window gives a high
   * rate.
   */
  readonly elapsedOnly?: boolean;
}

export class SampledRate {
  readonly #window: RateWindow;
  readonly #samples: Sample[] = [];
  #current = 0;

  constructor(window: RateWindow) {
    this.#window = window;
  }

  /** A negative `value` undoes an earlier recording. */
  record(value: number, nowMs: number): void {
    let sample = this.#currentSample(nowMs);
    if (nowMs - sample.startMs >= this.#window.sampleMs) sample = this.#advance(nowMs);
    sample.sum += value;
    sample.lastEventMs = nowMs;
  }

  /** Returns the rate per second. */
  rate(nowMs: number): number {
    this.#forgetOld(nowMs);
    let sum = 0;
    for (const sample of this.#samples) sum += sample.sum;
    return (sum / this.windowMs(nowMs)) * 1000;
  }

  /** The time that `rate` divides by. */
  windowMs(nowMs: number): number {
    this.#forgetOld(nowMs);
    const { sampleCount, sampleMs, elapsedOnly = false } = this.#window;
    this.#currentSample(nowMs);
    let oldestMs = nowMs;
    for (const { startMs } of this.#samples) if (startMs < oldestMs) oldestMs = startMs;
    const elapsedMs = nowMs - oldestMs;
    if (elapsedOnly) return Math.max(elapsedMs, sampleMs);
    const missing = sampleCount - 1 - Math.floor(elapsedMs / sampleMs);
    return Math.max(elapsedMs + Math.max(missing, 0) * sampleMs, 1);
  }

  /** Returns the throttle time that brings the rate down to `limit`, or 0 if the rate is within the limit. */
  delayMs(limit: number, nowMs: number): number {
    const rate = this.rate(nowMs);
    return rate > limit ? Math.round(((rate - limit) / limit) * this.windowMs(nowMs)) : 0;
  }

  /** The time of the most recent recording. */
  get lastEventMs(): number {
    return this.#samples[this.#current]?.lastEventMs ?? 0;
  }

  #currentSample(nowMs: number): Sample {
    this.#samples[this.#current] ??= { startMs: nowMs, lastEventMs: nowMs, sum: 0 };
    return this.#samples[this.#current]!;
  }

  #advance(nowMs: number): Sample {
    this.#current = (this.#current + 1) % (this.#window.sampleCount + 1);
    const sample = this.#currentSample(nowMs);
    reset(sample, nowMs);
    return sample;
  }

  #forgetOld(nowMs: number): void {
    const ageMs = this.#window.sampleCount * this.#window.sampleMs;
    for (const sample of this.#samples) if (nowMs - sample.lastEventMs >= ageMs) reset(sample, nowMs);
  }
}

function reset(sample: Sample, nowMs: number): void {
  sample.startMs = nowMs;
  sample.lastEventMs = nowMs;
  sample.sum = 0;
}
