/** Waits that end early when a signal aborts. */
import type { Timer } from './clock.ts';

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
