// Builders of topologies and of the metadata that they are resolved against.

import type {
  InternalTopic,
  Subtopology,
  Topology,
} from '../../../../../src/coordinator/group/streams/topology/topology.ts';
import type { MetadataImage, TopicImage } from '../../../../../src/metadata/metadata-image.ts';

export function internalTopic(name: string, more: Partial<InternalTopic> = {}): InternalTopic {
  return { name, partitions: 0, replicationFactor: 0, topicConfigs: [], ...more };
}

export function subtopology(subtopologyId: string, more: Partial<Subtopology> = {}): Subtopology {
  return {
    subtopologyId,
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
    ...more,
  };
}

export function topologyOf(...subtopologies: Subtopology[]): Topology {
  return { epoch: 0, subtopologies };
}

export function copartitioned(sourceTopics: number[], repartitionSourceTopics: number[] = []): Partial<Subtopology> {
  return { copartitionGroups: [{ sourceTopics, sourceTopicRegex: [], repartitionSourceTopics }] };
}

/** An image that knows only the partition count of each topic. */
export function imageOf(counts: Readonly<Record<string, number>>): Pick<MetadataImage, 'topicsByName'> {
  const topics = Object.entries(counts).map(([name, size]) => [name, { partitions: { size } } as TopicImage] as const);
  return { topicsByName: new Map(topics) };
}
