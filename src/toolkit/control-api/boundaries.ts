/** Gives every broker the log boundaries of the whole cluster, because any of them may get a replica later. */
import { errorMessage } from '../../base/error-text.ts';
import type { LogBoundary } from '../../base/log-boundaries.ts';
import { isDiskError } from '../../log/storage-error.ts';
import { TestkitError } from '../public/errors.ts';
import type { ClusterLinks, NodeOperation, TestkitNode } from './link/cluster-links.ts';

/** A broker's metadata may lack a topic for this long after its creation. */
const METADATA_LAG_MS = 60_000;
const CALL_TIMEOUT_MS = 5000;

/** Adds boundaries on every broker, and returns all that the brokers have. */
export type ShareBoundaries = (added: readonly LogBoundary[]) => Promise<readonly LogBoundary[]>;

/** Returns all boundaries of the broker. */
export const addBoundaries = {
  name: 'boundaries.add',
  worksWhilePaused: true,
  run(node: TestkitNode, added: readonly LogBoundary[]): LogBoundary[] {
    if (added.length > 0) keepBoundaries(node, added);
    return node.ages.boundaries.all();
  },
} satisfies NodeOperation<readonly LogBoundary[], LogBoundary[]>;

/** Leaves out the brokers that are down, or do not offer their links. */
export function sharingIn(cluster: ClusterLinks): ShareBoundaries {
  return async (added) => {
    const calls = cluster.brokerIds().map((nodeId) =>
      cluster.call(nodeId, addBoundaries, added, CALL_TIMEOUT_MS).catch((error: unknown) => {
        if (error instanceof TestkitError) return [];
        throw error;
      }),
    );
    return (await Promise.all(calls)).flat();
  };
}

/** Catches up after a restart, or on a new disk. */
export async function adoptBoundaries(node: TestkitNode): Promise<void> {
  const known = await sharingIn(node.cluster)([]);
  if (known.length === 0 || node.stopped.aborted) return;
  node.ages.boundaries.merge(known);
  keepBoundaries(node, []);
}

/** A failed save does not fail the caller, because emptying a topic must work on a full disk. */
export function keepBoundaries(node: TestkitNode, added: readonly LogBoundary[]): void {
  const { boundaries } = node.ages;
  const settledMs = node.clock.nowMs() - METADATA_LAG_MS;
  boundaries.retain(({ topicId, atMs }) => atMs > settledMs || node.image().topicsById.has(topicId));
  boundaries.set(added);
  try {
    node.saveBoundaries();
  } catch (error) {
    if (!isDiskError(error)) throw error;
    node.logger.warn('could not save which records were loaded or emptied, so a restart forgets it', {
      reason: errorMessage(error),
    });
  }
}

/** `endOffsets` has the offset after the loaded records of each partition, or 0 if it gets none. */
export function loadedBoundaries(topicId: string, endOffsets: readonly number[], atMs: number): LogBoundary[] {
  return endOffsets.flatMap((endOffset, partition) =>
    endOffset > 0 ? { kind: 'loaded' as const, topicId, partition, endOffset, atMs } : [],
  );
}
