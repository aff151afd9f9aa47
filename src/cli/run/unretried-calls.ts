/** The global set-up cannot see that a test has failed, so it prints the injected errors and waits that can reach an application. */
import { printable } from '../../base/printable.ts';
import { sleep } from '../../base/sleep.ts';
import { systemTimer } from '../../base/system.ts';
import { delaysByKind } from '../../toolkit/control-api/explain/initial-delays.ts';
import { unretriedCalls } from '../../toolkit/control-api/explain/injected-errors.ts';
import type { ClusterLinks } from '../../toolkit/control-api/link/cluster-links.ts';
import { notify } from '../start-flags.ts';

const POLL_MS = 500;
/** A library gets this long to retry. */
const RETRY_MS = 2000;

/** Prints each kind of call or wait once. The result prints what is left when the run ends, and never rejects. */
export function printUnretriedCalls(links: () => ClusterLinks): () => Promise<void> {
  const printed = new Set<string>();
  const print = async (ageMs: number): Promise<void> => {
    const cluster = links();
    const calls = await unretriedCalls(cluster, cluster.platform.clock.nowMs() - ageMs);
    for (const [kind, { message, remedy }] of [...calls, ...(await delaysByKind(cluster))]) {
      if (!printed.has(kind)) notify(printable(`${message} ${remedy}`));
      printed.add(kind);
    }
  };
  const poll = async (): Promise<never> => {
    for (;;) {
      await sleep(systemTimer, POLL_MS);
      await print(RETRY_MS).catch(() => undefined);
    }
  };
  void poll();
  return () => print(0).catch(() => undefined);
}
