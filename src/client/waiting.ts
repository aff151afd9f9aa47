/** Waits that end early when their session is aborted. */
import * as v from 'valibot';
import type { Timer } from '../base/clock.ts';
import { integer } from './checked-input.ts';

/** The default is below the 5 seconds that Jest and Vitest allow a test, so that the test shows this wait's message. */
export const WAIT_DEFAULT_MS = 4000;
export const WAIT_MAX_MS = 600_000;

export const timeoutField = (): v.GenericSchema<number | undefined> => v.optional(integer(0, WAIT_MAX_MS));

export interface Waits {
  readonly timer: Timer;
  readonly signal: AbortSignal;
}

/** Resolves after the delay, or rejects with the signal's reason. */
export function pause({ timer, signal }: Waits, delayMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const abort = (): void => {
      handle.cancel();
      reject(signal.reason);
    };
    const handle = timer.schedule(delayMs, () => {
      signal.removeEventListener('abort', abort);
      resolve();
    });
    signal.addEventListener('abort', abort, { once: true });
  });
}

/** Settles as `promise` does, or rejects with the signal's reason if the signal aborts first. */
export function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    else signal.addEventListener('abort', abort, { once: true });
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
