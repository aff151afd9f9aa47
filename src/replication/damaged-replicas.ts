/** Finds the replicas that lost records while their broker was down. */
import type { Uuid } from '../base/uuid.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import { isOnlineDirectory, LOST_DIRECTORY } from '../metadata/directory-id.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';

export interface DamagedReplica {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** Whether the only sign of damage is that the log is absent. */
  readonly isOnlyMissing: boolean;
}

/**
 * Call this when the logs are loaded, and before missing ones are created. `unregisteredImage` precedes the broker's
 * registration, which may remove it from the ISR. A replica whose loss is already in the metadata is left out.
 */
export function damagedReplicas(
  { image, unregisteredImage }: Record<'image' | 'unregisteredImage', MetadataImage>,
  brokerId: number,
  logs: LogDirectories,
): DamagedReplica[] {
  const liveIds = logs.live.map(({ directoryId }) => directoryId);
  const damaged: DamagedReplica[] = [];
  for (const { name: topic, topicId, partitions } of image.topicsById.values()) {
    for (const [partition, { replicas, directories, elr }] of partitions) {
      const directoryId = directories[replicas.indexOf(brokerId)];
      if (directoryId === undefined || directoryId === LOST_DIRECTORY) continue;
      const log = logs.log(topic, partition);
      const mayBeOffline = log === undefined && logs.offlinePaths.size > 0 && !liveIds.includes(directoryId);
      if (mayBeOffline) continue;

      // Any other replica may lack a log because it was assigned while the broker was down.
      const before = unregisteredImage.topicsById.get(topicId)?.partitions.get(partition);
      const wasInSync = [elr, before?.isr, before?.elr, before?.lastKnownElr].some((ids) => ids?.includes(brokerId));
      const isMissing = log === undefined && wasInSync;
      const isShort = (log?.logEndOffset ?? 0) < logs.checkpointedEndOffset(topic, partition);
      const hasHole = log !== undefined && log.holeOffset !== null;
      const isLost = isShort || hasHole || !isOnlineDirectory(directoryId, liveIds);
      if (isMissing || isLost) damaged.push({ topic, topicId, partition, isOnlyMissing: !isLost });
    }
  }
  return damaged;
}
