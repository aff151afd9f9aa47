import type { MetadataImage } from './metadata-image.ts';

const counts = new WeakMap<MetadataImage['topicsById'], number>();

/** The number of partitions in the cluster. It is computed once for each state of the topics. */
export function partitionCountOf({ topicsById }: Pick<MetadataImage, 'topicsById'>): number {
  let count = counts.get(topicsById);
  if (count !== undefined) return count;
  count = 0;
  for (const { partitions } of topicsById.values()) count += partitions.size;
  counts.set(topicsById, count);
  return count;
}
