/** Completes a cluster's start. A client may take its metadata from any broker, and each replicates it at its own pace. */
import type { Clock, Timer } from '../base/clock.ts';
import { sleep } from '../base/sleep.ts';
import type { MetadataProgress } from '../node/node.ts';
import { ClusterError } from '../node/public-errors.ts';

const POLL_MS = 1;
/** A broker may have thousands of logs to create. */
const TIMEOUT_MS = 300_000;

/** Resolves when every broker has applied what is committed now. `poll` has null for a broker that is not running. */
export async function untilCaughtUp(
  poll: () => Promise<readonly (MetadataProgress | null)[]>,
  { clock, timer }: { readonly clock: Clock; readonly timer: Timer },
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
  let brokers = await poll();
  const goal = Math.max(...brokers.map((each) => each?.committedOffset ?? -1));
  for (;;) {
    const lagging = brokers.find((each) => each !== null && each.appliedOffset < goal);
    if (!lagging) return;
    if (clock.monotonicMs() >= deadlineMs) {
      throw new ClusterError(`Broker ${lagging.nodeId} did not apply the cluster's metadata in time. Check its log.`);
    }
    await sleep(timer, POLL_MS);
    brokers = await poll();
  }
}
