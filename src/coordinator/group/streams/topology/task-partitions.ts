/** Translates tasks into the partitions that they consume, which interactive queries use to find a key's host. */
import type { MetadataImage } from '../../../../metadata/metadata-image.ts';
import type { ConfiguredTopology } from './configured-topology.ts';
import { inputTopicsOf } from './topology.ts';

export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: number[];
}

/**
 * Returns the `activePartitions` or `standbyPartitions` of a member's endpoint. The latter cover both standby and
 * warm-up tasks, so `held` is a list. Tasks and topics that no longer exist are skipped.
 */
export function partitionsOfTasks(
  held: readonly ReadonlyMap<string, ReadonlySet<number>>[],
  { subtopologies }: ConfiguredTopology,
  image: Pick<MetadataImage, 'topicsByName'>,
): TopicPartitions[] {
  const result: TopicPartitions[] = [];
  for (const subtopologyId of new Set(held.flatMap((tasks) => [...tasks.keys()]))) {
    const subtopology = subtopologies?.get(subtopologyId);
    if (subtopology === undefined) continue;
    const numbers = held.flatMap((tasks) => [...(tasks.get(subtopologyId) ?? [])]).sort((a, b) => a - b);
    for (const topic of new Set(inputTopicsOf(subtopology))) {
      // An input topic may have fewer partitions than the subtopology has tasks.
      const count = image.topicsByName.get(topic)?.partitions.size ?? 0;
      const end = numbers.findIndex((partition) => partition >= count);
      const partitions = end < 0 ? numbers : numbers.slice(0, end);
      if (partitions.length > 0) result.push({ topic, partitions });
    }
  }
  return result;
}
