/** Returns the disk space of the records that a reset deletes, without `file.delete.delay.ms`. */
import { copyReserve } from '../../../log/directory/reserved-space.ts';
import type { Partition } from '../../../replication/partition.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { SNAPSHOT_BYTES_MAX } from './snapshot-store.ts';

export async function releaseSpace({ logDirectories }: TestkitNode): Promise<void> {
  await Promise.all(logDirectories.live.map((directory) => directory.releaseSpace()));
}

/**
 * Empties the replicas that are on a full disk, without waiting for the other replicas. The ordinary steps cannot,
 * because they complete the paused writes and append markers and restored records before the space is free.
 */
export async function emptyFullDisks(node: TestkitNode, replicas: readonly Partition[]): Promise<void> {
  await releaseSpace(node);
  for (const directory of node.ephemeral ? [] : node.logDirectories.live) {
    const volume = directory.volumeSize();
    if (volume === null || volume.totalBytes <= 0) continue;
    const logOf = ({ topic, partition }: Partition) => directory.log(topic, partition);
    // The size of the logs stands in for that of the snapshot, which may not have been built yet.
    const bytes = replicas.reduce((sum, replica) => sum + (logOf(replica)?.sizeInBytes ?? 0), 0);
    if (volume.freeBytes >= copyReserve(volume) + Math.min(bytes, SNAPSHOT_BYTES_MAX)) continue;
    for (const replica of replicas) {
      const log = logOf(replica);
      if (log !== replica.log || replica.busy !== null) continue;
      log.discardRecords();
      replica.recordsDiscarded();
      await directory.releaseSpace();
    }
  }
}
