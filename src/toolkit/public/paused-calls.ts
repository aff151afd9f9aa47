import type { Clock, Timer } from '../../base/clock.ts';
import { watchPauses } from '../../base/event-loop-pauses.ts';
import type { OttlaErrorCode } from '../../base/ottla-error.ts';
import { TestkitError } from './errors.ts';
import type { Backend } from './operations.ts';

const PAUSE_MIN_MS = 1000;
/** An expired time limit can cause these. */
const LATE_CODES: readonly OttlaErrorCode[] = [
  'OTTLA_TIMEOUT',
  'OTTLA_UNREACHABLE',
  'OTTLA_REQUEST_FAILED',
  'OTTLA_DELIVERY_VIOLATED',
  'OTTLA_CRASH_SURVIVED',
];

/** Returns a backend whose errors say if this process, and so the application under test, was paused during the call. */
export function namingPauses(backend: Backend, clock: Clock, timer: Timer): Backend {
  return async (name, input, signal) => {
    let pausedMs = 0;
    const endWatch = watchPauses(clock, timer, (pauseMs) => {
      pausedMs += pauseMs;
    });
    try {
      return await backend(name, input, signal).finally(endWatch);
    } catch (error) {
      if (pausedMs < PAUSE_MIN_MS || !(error instanceof TestkitError) || !LATE_CODES.includes(error.code)) throw error;
      const { message, stack = '' } = error;
      error.message +=
        `\nThis process's event loop was blocked for about ${Math.round(pausedMs / 1000)} s during the call, as by a ` +
        "breakpoint or spawnSync. That time counts towards the call's time limit, so raise a wait's timeoutMs while you debug.";
      error.stack = stack.replace(message, () => error.message);
      throw error;
    }
  };
}
