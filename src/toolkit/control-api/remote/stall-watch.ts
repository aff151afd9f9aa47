/**
 * Detects a broker that is paused or hangs. Its connections stay open, so a call to it looks the same as a call that is
 * waiting for records. A second request, which a working broker serves at once, tells the two apart.
 */
import { pause } from '../../../base/abortable-waits.ts';
import { API_ROOT } from '../http/routes.ts';
import { ACCEPT_TIMEOUT_MS, type HttpTarget, sendHttp } from './http-request.ts';

const CHECK_INTERVAL_MS = 1000;
const STALL_MS = 2000;

/** Resolves when `target` has stalled while one of `others` responds. Rejects when the signal aborts. */
export async function untilStalled(
  target: HttpTarget,
  others: readonly HttpTarget[],
  signal: AbortSignal,
): Promise<void> {
  const waits = { timer: target.timer, signal };
  for (;;) {
    await pause(waits, CHECK_INTERVAL_MS);
    let hasResponded = false;
    const own = responds(target, signal).then((result) => {
      hasResponded = result;
    });
    await Promise.race([own, pause(waits, STALL_MS)]);
    for (const other of others) {
      if (hasResponded) break;
      // If the whole machine is slow, the target responds before the others do, and the call stays where it is.
      const isBetter = await Promise.race([responds(other, signal), pause(waits, STALL_MS)]);
      if (isBetter === true && !hasResponded) return;
    }
  }
}

/** Any status counts, so the request needs no login. */
async function responds(target: HttpTarget, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return false;
  const call = { method: 'GET', path: API_ROOT, timeoutMs: ACCEPT_TIMEOUT_MS, signal };
  return 'status' in (await sendHttp({ ...target, login: undefined }, call));
}
