/**
 * Uses the cluster metadata to decide which logs on a broker's disks are replicas assigned to that broker. All other
 * logs are stray.
 */
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import type { FoundLog } from '../log/directory/log-directory.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';

export type LogIdentity = Pick<FoundLog, 'topic' | 'partition' | 'topicId'>;

/**
 * Returns the id of the directory to which the metadata assigns the log, or ZERO_UUID if the metadata does not specify
 * a directory. Returns null if the log is stray. A log is stray if its topic was deleted or recreated, or if the broker
 * is not a replica of the partition.
 */
export function assignedDirectoryId(
  image: MetadataImage,
  brokerId: number,
  { topic, partition, topicId }: LogIdentity,
): Uuid | null {
  const known = image.topicsByName.get(topic);
  const state = known?.topicId === topicId ? known.partitions.get(partition) : undefined;
  if (state === undefined || !state.replicas.includes(brokerId)) return null;
  return state.directories[state.replicas.indexOf(brokerId)] ?? ZERO_UUID;
}

/** Returns the topic's id if the broker has the partition's only replica, and otherwise null. */
export function soleReplicaTopicId(
  image: MetadataImage,
  brokerId: number,
  { topic, partition }: Omit<LogIdentity, 'topicId'>,
): Uuid | null {
  const known = image.topicsByName.get(topic);
  return known?.partitions.get(partition)?.replicas.every((id) => id === brokerId) ? known.topicId : null;
}

/** Deletes any open log whose topic was deleted, or whose replica was reassigned, while the logs were loading. */
export function deleteUnassignedLogs(image: MetadataImage, brokerId: number, directories: LogDirectories): void {
  for (const { topicPartition, topicId } of [...directories.logs()]) {
    if (assignedDirectoryId(image, brokerId, { ...topicPartition, topicId }) !== null) continue;
    directories.deleteLog(topicPartition.topic, topicPartition.partition);
  }
}
