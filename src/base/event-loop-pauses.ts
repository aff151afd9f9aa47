/** Detects that the event loop was blocked, from the lateness of a timer. */
import type { Clock, Timer } from './clock.ts';

const INTERVAL_MS = 250;

/** Reports the least duration of each pause. The returned function ends the watch, and reports a pause that has just ended. */
export function watchPauses(clock: Clock, timer: Timer, onPause: (pauseMs: number) => void): () => void {
  let checkedMs = clock.monotonicMs();
  const check = (): void => {
    const dueMs = checkedMs + INTERVAL_MS;
    checkedMs = clock.monotonicMs();
    if (checkedMs - dueMs > INTERVAL_MS) onPause(checkedMs - dueMs);
  };
  const tick = (): void => {
    next = timer.schedule(INTERVAL_MS, tick);
    check();
  };
  let next = timer.schedule(INTERVAL_MS, tick);
  return () => {
    next.cancel();
    check();
  };
}

export const BLOCKED_BROKER_ADVICE =
  'Run a client with spawn or execFile instead of spawnSync or execSync, or give the broker its own process with "ottla run".';

/** A client adds this if a port of its own machine neither refuses the connection nor responds. */
export const BLOCKED_BROKER_HINT = `A broker from Broker.start or a test fixture cannot respond while its process's event loop is blocked, as by a synchronous call or a breakpoint. ${BLOCKED_BROKER_ADVICE}`;
