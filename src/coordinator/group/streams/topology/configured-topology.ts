/**
 * Resolves a topology against the cluster's topics. The result says how many tasks each subtopology has, or why tasks
 * cannot be assigned yet. It stays valid for as long as the group's metadata hash is unchanged.
 */
import { abbreviatedList, counted } from '../../../../base/phrases.ts';
import type { MetadataImage } from '../../../../metadata/metadata-image.ts';
import type { Rejection } from '../../modern/heartbeat-errors.ts';
import { type ExistingCount, largest, repartitionCounts } from './partition-counts.ts';
import {
  type InternalTopic,
  inputTopicsOf,
  internalTopicsOf,
  invalidTopology,
  type Subtopology,
  sortedSubtopologies,
  type Topology,
} from './topology.ts';
import { type StreamsStatus, streamsStatus } from './topology-status.ts';

/** A subtopology in which every internal topic has its partition count. */
export interface ConfiguredSubtopology extends Subtopology {
  /** The tasks are numbered from 0. Each consumes the partition with its number from every input topic. */
  readonly taskCount: number;
}

export interface ConfiguredTopology {
  /** Null if the topology is ready, which means that its tasks can be assigned. */
  readonly status: StreamsStatus | null;
  /** Keyed and sorted by id. Null if source topics are missing or topics are incorrectly partitioned. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology> | null;
  /** The internal topics to create. It is empty unless the status is MISSING_INTERNAL_TOPICS. */
  readonly missingTopics: readonly InternalTopic[];
}

/**
 * The limit for the partitions that a group reads, where a partition counts once for each subtopology that reads it. It
 * bounds the number of tasks, which one heartbeat assigns in a single step.
 */
const INPUT_PARTITIONS_MAX = 100_000;

/** Test the result with `'error' in result`. An error fails the heartbeat, which must then write no records. */
export function configureTopology(
  topology: Topology,
  image: Pick<MetadataImage, 'topicsByName'>,
): ConfiguredTopology | Rejection {
  const defect = structuralDefect(topology);
  // No Kafka Streams client sends such a topology, and Kafka has no specific error code for it.
  if (defect !== null) return { error: 'INVALID_REQUEST', message: `The topology is malformed: ${defect}.` };

  const existing: ExistingCount = (topic) => image.topicsByName.get(topic)?.partitions.size;
  const sources = new Set(topology.subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const missingSources = [...sources].filter((topic) => existing(topic) === undefined).sort();
  if (missingSources.length > 0) {
    const detail = `Create the source topics that do not exist: ${abbreviatedList(missingSources)}.`;
    return unresolved(streamsStatus('MISSING_SOURCE_TOPICS', detail));
  }

  const inputs = topology.subtopologies.flatMap((each) => [...new Set(inputTopicsOf(each))]);
  const inputCount = inputs.reduce((sum, topic) => sum + (existing(topic) ?? 0), 0);
  if (inputCount > INPUT_PARTITIONS_MAX) {
    return invalidTopology(
      `The subtopologies read ${inputCount} partitions in total, and the limit is ${INPUT_PARTITIONS_MAX}. Split the application.`,
    );
  }

  const counts = repartitionCounts(topology, existing);
  if ('error' in counts) return counts;
  if ('statusCode' in counts) return unresolved(counts);

  const subtopologies = new Map<string, ConfiguredSubtopology>();
  for (const subtopology of sortedSubtopologies(topology)) {
    const { subtopologyId, repartitionSourceTopics, stateChangelogTopics } = subtopology;
    const taskCount = largest(inputTopicsOf(subtopology).map((topic) => existing(topic) ?? counts.get(topic)));
    if (taskCount === 0) return invalidTopology(`Subtopology ${subtopologyId} reads no topic. Give it a source topic.`);
    subtopologies.set(subtopologyId, {
      ...subtopology,
      taskCount,
      repartitionSourceTopics: repartitionSourceTopics.map((topic) => sized(topic, counts.get(topic.name)!)),
      stateChangelogTopics: stateChangelogTopics.map((topic) => sized(topic, taskCount)),
    });
  }
  return withInternalTopicsChecked(subtopologies, existing);
}

function sized(topic: InternalTopic, partitions: number): InternalTopic {
  return topic.partitions === 0 ? { ...topic, partitions } : topic;
}

function unresolved(status: StreamsStatus): ConfiguredTopology {
  return { status, subtopologies: null, missingTopics: [] };
}

function withInternalTopicsChecked(
  subtopologies: ReadonlyMap<string, ConfiguredSubtopology>,
  existing: ExistingCount,
): ConfiguredTopology {
  const internalTopics = new Map(
    [...subtopologies.values()].flatMap(internalTopicsOf).map((topic) => [topic.name, topic]),
  );
  const missingTopics: InternalTopic[] = [];
  for (const topic of internalTopics.values()) {
    const count = existing(topic.name);
    if (count === undefined) missingTopics.push(topic);
    else if (count !== topic.partitions) {
      const detail = `Internal topic ${topic.name} has ${counted(count, 'partition')}, but the topology needs ${topic.partitions}. Change its partition count, or reset the application.`;
      return unresolved(streamsStatus('INCORRECTLY_PARTITIONED_TOPICS', detail));
    }
  }
  if (missingTopics.length === 0) return { status: null, subtopologies, missingTopics };
  const detail = `The group is waiting for its internal topics: ${abbreviatedList(missingTopics.map(({ name }) => name))}.`;
  return { status: streamsStatus('MISSING_INTERNAL_TOPICS', detail), subtopologies, missingTopics };
}

function structuralDefect({ epoch, subtopologies }: Topology): string | null {
  if (epoch < 0) return 'its epoch is negative';
  if (hasDuplicates(subtopologies.map(({ subtopologyId }) => subtopologyId))) return 'two subtopologies share an id';
  for (const subtopology of subtopologies) {
    const { subtopologyId, sourceTopics, repartitionSourceTopics, stateChangelogTopics } = subtopology;
    for (const group of subtopology.copartitionGroups) {
      if (
        group.sourceTopics.some((index) => sourceTopics[index] === undefined) ||
        group.repartitionSourceTopics.some((index) => repartitionSourceTopics[index] === undefined)
      ) {
        return `a copartition group of subtopology ${subtopologyId} has a topic index that is out of range`;
      }
    }
    if (
      [repartitionSourceTopics, stateChangelogTopics].some((topics) => hasDuplicates(topics.map(({ name }) => name)))
    ) {
      return `subtopology ${subtopologyId} lists an internal topic twice`;
    }
    for (const { name, partitions, topicConfigs } of internalTopicsOf(subtopology)) {
      if (partitions < 0) return `topic ${name} has a negative partition count`;
      if (hasDuplicates(topicConfigs.map(({ key }) => key))) return `topic ${name} lists a config twice`;
    }
  }
  return null;
}

function hasDuplicates(names: readonly string[]): boolean {
  return new Set(names).size < names.length;
}
