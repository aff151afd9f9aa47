/** Repeats a check until it passes. The Kafka protocol has no way to subscribe to a change of a group or a topic. */

import { pause, unlessAborted } from '../../base/abortable-waits.ts';
import { TestkitError } from '../public/errors.ts';
import type { ClientSession } from './client-session.ts';
import { isRetriable } from './request-errors.ts';

const INTERVAL_MIN_MS = 2;
const INTERVAL_MAX_MS = 50;
/** A check that takes longer has waited for a broker, and has not used the CPU. */
const PAUSE_MAX_MS = 1000;
/** The first check may outlast a short timeout by this much, so that a timeout of 0 checks the condition once. */
const FIRST_CHECK_GRACE_MS = 10_000;

/** Sentences that say what was seen, optionally with a guess at the reason. */
export type Seen = string | { readonly facts: string; readonly guess: string };

export interface Poll {
  /** Completes the sentence "Timed out waiting for …". */
  readonly goal: string;
  readonly timeoutMs: number;
  /** Resolves with null if the condition holds, and otherwise with what was seen instead. */
  check(): Promise<Seen | null>;
}

export class PollTimeoutError extends TestkitError {
  readonly #opening: string;
  readonly #detail: string;
  readonly #guess: string;
  readonly #facts: string;

  constructor(duration: string, detail: string, opening = 'Timed out after', guess = '') {
    const facts = `${opening} ${duration} ${detail}`;
    super('OTTLA_TIMEOUT', guess === '' ? facts : `${facts} ${guess}`);
    this.#opening = opening;
    this.#detail = detail;
    this.#guess = guess;
    this.#facts = facts;
  }

  /** Returns the same failure with another duration, for a caller that waited in several calls. */
  after(duration: string): PollTimeoutError {
    return new PollTimeoutError(duration, this.#detail, this.#opening, this.#guess);
  }

  withoutGuess(): string {
    return this.#facts;
  }
}

/** Rejects with OTTLA_TIMEOUT on time, even if a broker does not respond to the check that is in flight. */
export async function pollUntil(session: ClientSession, { goal, timeoutMs, check }: Poll): Promise<void> {
  const { clock, timer } = session;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  const expired = new AbortController();
  let seen: Seen | null = null;
  const timeoutError = (): TestkitError => {
    const last = seen ?? 'A broker did not respond.';
    const { facts, guess } = typeof last === 'string' ? { facts: last, guess: '' } : last;
    return new PollTimeoutError(`${timeoutMs} ms`, `waiting for ${goal}. ${facts}`, undefined, guess);
  };
  const expireAfter = (delayMs: number) => timer.schedule(delayMs, () => expired.abort(timeoutError()));

  let expiry = expireAfter(timeoutMs + FIRST_CHECK_GRACE_MS);
  try {
    for (let intervalMs = INTERVAL_MIN_MS; ; intervalMs = Math.min(2 * intervalMs, INTERVAL_MAX_MS)) {
      const startMs = clock.monotonicMs();
      seen = await unlessAborted(check().catch(transientFailure), expired.signal);
      if (seen === null) return;
      expiry.cancel();
      const nowMs = clock.monotonicMs();
      // Pausing for as long as the check took leaves at least half of the CPU time to the application under test.
      const pauseMs = Math.max(intervalMs, Math.min(nowMs - startMs, PAUSE_MAX_MS));
      await pause(session, Math.max(0, Math.min(pauseMs, deadlineMs - nowMs)));
      const remainingMs = deadlineMs - clock.monotonicMs();
      if (remainingMs <= 0) throw timeoutError();
      expiry = expireAfter(remainingMs);
    }
  } finally {
    expiry.cancel();
  }
}

/** A topic or a group that does not exist yet, or a leader that is changing, is a reason to keep waiting. */
function transientFailure(error: unknown): string {
  if (error instanceof TestkitError && (error.code === 'OTTLA_NOT_FOUND' || isRetriable(error))) return error.message;
  throw error;
}
