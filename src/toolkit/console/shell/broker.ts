/** Follows the broker that served this page, in order to report outages and restarts and to reconnect. */
import type { ApiIndex } from '../../control-api/http/routes.ts';
import { isReachable, request } from './api.ts';
import { refresh } from './polling.ts';
import { Store } from './store.ts';

const CHECK_INTERVAL_MS = 1000;
/** A broker that hangs keeps its connections open, so only a timeout detects it. */
const CHECK_TIMEOUT_MS = 10_000;

/** Null until the first response. */
export const broker = new Store<ApiIndex | null>(null);
/** Why the latest check failed. */
export const checkFailure = new Store<Error | null>(null);
/** Whether the broker has restarted since the page was loaded or the notice was dismissed. */
export const hasRestarted = new Store(false);

export async function watchBroker(): Promise<never> {
  for (;;) {
    if (broker.value === null || document.visibilityState === 'visible') await check();
    await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
  }
}

async function check(): Promise<void> {
  const signal = AbortSignal.timeout(CHECK_TIMEOUT_MS);
  const current: ApiIndex | null = await request('', { signal })
    .then(JSON.parse)
    .catch((error: Error) => {
      checkFailure.set(error);
      return null;
    });
  if (current === null) {
    if (signal.aborted) isReachable.set(false);
    return;
  }
  checkFailure.set(null);
  const previous = broker.value;
  if (JSON.stringify(previous) !== JSON.stringify(current)) broker.set(current);
  if (previous !== null && previous.incarnation !== current.incarnation) hasRestarted.set(true);
  if (isReachable.value) return;
  isReachable.set(true);
  refresh();
}
