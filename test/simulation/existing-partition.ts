/** Lists the partitions of a metadata image. */
import type { MetadataImage, PartitionImage } from '../../src/metadata/metadata-image.ts';
import { LOSSY_TOPIC } from './administrator.ts';
import { logOf } from './history.ts';

export interface ExistingPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly log: string;
  readonly state: PartitionImage;
}

export function partitionsOf(image: MetadataImage): readonly ExistingPartition[] {
  return Array.from(image.topicsByName.values()).flatMap(({ name, topicId, partitions }) =>
    Array.from(partitions, ([partition, state]) => {
      return { topic: name, topicId, partition, log: logOf({ topic: name, topicId, partition }), state };
    }),
  );
}

/** Whether the log belongs to the topic that may lose records. */
export function isLossy(log: string): boolean {
  return log.startsWith(`${LOSSY_TOPIC}-`);
}
