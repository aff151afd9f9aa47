/** What one request has cost so far, and how long its connection is held up for it. */
import type { Clock } from '../../base/clock.ts';
import type { Steps } from '../../base/steps.ts';
import { KafkaError } from '../../wire/errors.ts';

/** Configs, offsets, members and the like. A request of few bytes can ask for any number, by naming one thing again and again. */
const ANSWERED_MAX = 1_000_000;

export class RequestUsage {
  /** Of the whole request, header included. */
  readonly requestSize: number;
  /** Told to the client, and the time for which its connection is not read after the answer (KIP-219). */
  throttleTimeMs = 0;
  /** The time was charged, or is none of a client's. */
  timeCharged = false;
  /** Null: nobody has a quota of time, and it is not taken. */
  readonly #clock: Clock | null;
  #busyMs = 0;
  #answered = 0;
  /** Null while the request waits for something. */
  #busySinceMs: number | null;

  constructor(requestSize: number, clock: Clock | null) {
    this.requestSize = requestSize;
    this.#clock = clock;
    this.#busySinceMs = clock === null ? null : clock.monotonicMs();
  }

  /** Counts what the answer tells, before it is complete. Throws KafkaError where that is more than one answer may hold. */
  answers(count: number): void {
    this.#answered += count;
    if (this.#answered <= ANSWERED_MAX) return;
    throw new KafkaError(
      'INVALID_REQUEST',
      `The response would have more than ${ANSWERED_MAX} entries. Split the request into smaller ones.`,
    );
  }

  /** The sum of what `answers` has counted. */
  get answeredCount(): number {
    return this.#answered;
  }

  /** The same steps, of which those in later event-loop iterations count towards `busyMs` too. */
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

  /** Time in which the event loop did nothing else. */
  busyMs(): number {
    if (this.#clock === null || this.#busySinceMs === null) return this.#busyMs;
    return this.#busyMs + this.#clock.monotonicMs() - this.#busySinceMs;
  }

  /** The handler waits. */
  pause(): void {
    this.#busyMs = this.busyMs();
    this.#busySinceMs = null;
  }

  /** It goes on. */
  resume(): void {
    if (this.#clock !== null) this.#busySinceMs = this.#clock.monotonicMs();
  }
}
