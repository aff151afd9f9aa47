/** Follows the broker that served this page, in order to report outages and restarts and to reconnect. */
import type { ApiIndex } from '../../testkit/http/routes.ts';
import { isReachable, request } from './api.ts';
import { refresh } from './polling.ts';
import { Store } from './store.ts';

const CHECK_INTERVAL_MS = 1000;

/** Null until the first response. */
export const broker = new Store<ApiIndex | null>(null);
/** Whether the broker has restarted since the page was loaded or the notice was dismissed. */
export const hasRestarted = new Store(false);

export async function watchBroker(): Promise<never> {
  for (;;) {
    if (broker.value === null || document.visibilityState === 'visible') await check();
    await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
  }
}

async function check(): Promise<void> {
  const current: ApiIndex | null = await request('').then(JSON.parse, () => null);
  if (current === null) return;
  const previous = broker.value;
  if (previous?.incarnation !== current.incarnation || previous.principal !== current.principal) {
    broker.set(current);
    hasRestarted.set(previous !== null && previous.incarnation !== current.incarnation);
  }
  if (isReachable.value) return;
  isReachable.set(true);
  refresh();
}
