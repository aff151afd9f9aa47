import { TestkitError } from '../public/errors.ts';
import type { ClusterLinks } from './link/cluster-links.ts';
import { awaitMetadata } from './time/advance-steps.ts';

const PROPAGATION_TIMEOUT_MS = 5000;

/** Waits until every broker has the newest metadata of any. The change is committed, so a broker's failure is ignored. */
export async function metadataPropagated(cluster: ClusterLinks): Promise<void> {
  const reach = (offset: number): Promise<number[]> =>
    Promise.all(
      cluster.brokerIds().map((nodeId) =>
        cluster.call(nodeId, awaitMetadata, { offset }, PROPAGATION_TIMEOUT_MS).catch((error: unknown) => {
          if (error instanceof TestkitError) return 0;
          throw error;
        }),
      ),
    );
  await reach(Math.max(0, ...(await reach(0))));
}
