import type { Timer } from '../base/clock.ts';
import { sleep } from '../base/sleep.ts';

const CONFIRMATION_MS = 5000;
const POLL_MS = 250;

/**
 * Resolves with the verdict that a running cluster's quorum is lost once it has held for five seconds, and with null as
 * soon as it does not hold. The leader may be about to add a voter that restores the majority. An active controller
 * proves nothing, because a leader without voters stays active for a minute.
 */
export async function lastingRefusal(check: () => Error | null, timer: Timer): Promise<Error | null> {
  for (let heldMs = 0; ; heldMs += POLL_MS) {
    const refusal = check();
    if (refusal === null || heldMs >= CONFIRMATION_MS) return refusal;
    await sleep(timer, POLL_MS);
  }
}
