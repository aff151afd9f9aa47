/** Tracks the resources that one request has used, and the resulting throttle time. */
import type { Clock } from '../../base/clock.ts';
import type { Steps } from '../../base/steps.ts';
import { KafkaError } from '../../wire/errors.ts';

/**
 * The maximum number of entries (configs, offsets, members and so on) in a response. Without a limit, a small request
 * could produce a huge response by listing the same resource many times.
 */
const RESPONSE_ENTRIES_MAX = 1_000_000;

export class RequestUsage {
  /** The size of the whole request in bytes, including its header. */
  readonly requestSize: number;
  /**
   * The throttle time that is reported to the client. The connection is also muted for this long after the response
   * (KIP-219).
   */
  throttleTimeMs = 0;
  /** True if the request's time has been charged to a quota, or is exempt from client quotas. */
  timeCharged = false;
  /** Null if no client has a request time quota, in which case time is not measured. */
  readonly #clock: Clock | null;
  #busyMs = 0;
  #responseEntries = 0;
  /** The time at which work on the request last started or resumed, or null while the handler is waiting. */
  #busySinceMs: number | null;

  constructor(requestSize: number, clock: Clock | null) {
    this.requestSize = requestSize;
    this.#clock = clock;
    this.#busySinceMs = clock === null ? null : clock.monotonicMs();
  }

  /** Counts entries while the response is being built. Throws a KafkaError if the total exceeds the limit. */
  addResponseEntries(count: number): void {
    this.#responseEntries += count;
    if (this.#responseEntries <= RESPONSE_ENTRIES_MAX) return;
    throw new KafkaError(
      'INVALID_REQUEST',
      `The response would have more than ${RESPONSE_ENTRIES_MAX} entries. Split the request into smaller ones.`,
    );
  }

  /** The total that `addResponseEntries` has counted. */
  get responseEntryCount(): number {
    return this.#responseEntries;
  }

  /** Wraps `steps` so that steps in later event-loop iterations also count towards `busyMs`. */
  charged<Result>(steps: Steps<Result>): Steps<Result> {
    return this.#clock === null ? steps : this.#charged(steps);
  }

  *#charged<Result>(steps: Steps<Result>): Steps<Result> {
    for (;;) {
      const wasPaused = this.#busySinceMs === null;
      if (wasPaused) this.resume();
      const step = steps.next();
      if (wasPaused) this.pause();
      if (step.done === true) return step.value;
      yield;
    }
  }

  /** Returns the event-loop time spent on this request, excluding waits. */
  busyMs(): number {
    if (this.#clock === null || this.#busySinceMs === null) return this.#busyMs;
    return this.#busyMs + this.#clock.monotonicMs() - this.#busySinceMs;
  }

  /** Stops measuring time while the handler waits. */
  pause(): void {
    this.#busyMs = this.busyMs();
    this.#busySinceMs = null;
  }

  /** Resumes measuring time after a wait. */
  resume(): void {
    if (this.#clock !== null) this.#busySinceMs = this.#clock.monotonicMs();
  }
}
