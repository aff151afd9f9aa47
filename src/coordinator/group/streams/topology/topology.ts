/**
 * The topology of a streams group (KIP-1071): the topics that each subtopology reads and writes. It has the same shape in
 * a heartbeat and in the group's record. This file holds the checks that need no metadata.
 */
import { abbreviatedList } from '../../../../base/phrases.ts';
import { isInternalTopic, topicNameProblem } from '../../../../base/topic-name.ts';
import type { StreamsGroupTopologyValue } from '../../../../wire/schema/streams-group-topology-record.ts';
import type { Rejection } from '../../modern/heartbeat-errors.ts';

export type Topology = StreamsGroupTopologyValue;
export type Subtopology = Topology['subtopologies'][number];
/** A repartition or changelog topic. A partition count or replication factor of 0 means that none was specified. */
export type InternalTopic = Subtopology['stateChangelogTopics'][number];

export function invalidTopology(message: string): Rejection {
  return { error: 'STREAMS_INVALID_TOPOLOGY', message };
}

/** The source topics and repartition topics that the subtopology's tasks consume. */
export function inputTopicsOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}

export function internalTopicsOf({ repartitionSourceTopics, stateChangelogTopics }: Subtopology): InternalTopic[] {
  return [...repartitionSourceTopics, ...stateChangelogTopics];
}

/** The topics that must exist before tasks are assigned. The group's metadata hash covers exactly these. */
export function requiredTopicsOf({ subtopologies }: Topology): Set<string> {
  return new Set(
    subtopologies.flatMap((each) => [...inputTopicsOf(each), ...each.stateChangelogTopics.map(({ name }) => name)]),
  );
}

/** Every topic that the topology names. A client needs the Describe permission on all of them. */
export function namedTopicsOf(topology: Topology): Set<string> {
  const topics = requiredTopicsOf(topology);
  for (const { repartitionSinkTopics } of topology.subtopologies) {
    for (const topic of repartitionSinkTopics) topics.add(topic);
  }
  return topics;
}

/** Counts the elements of all lists in the topology. A topic counts once for each list that names it. */
export function topologySize({ subtopologies }: Topology): number {
  let size = subtopologies.length;
  for (const each of subtopologies) {
    size += each.sourceTopics.length + each.sourceTopicRegex.length + each.repartitionSinkTopics.length;
    for (const { topicConfigs } of internalTopicsOf(each)) size += 1 + topicConfigs.length;
    for (const group of each.copartitionGroups) {
      size += 1 + group.sourceTopics.length + group.sourceTopicRegex.length + group.repartitionSourceTopics.length;
    }
  }
  return size;
}

/** Checks the result of `namedTopicsOf`. Kafka does so before it authorizes the topics. */
export function checkTopicNames(topics: ReadonlySet<string>): Rejection | null {
  const reserved = [...topics].filter(isInternalTopic);
  if (reserved.length > 0) {
    return invalidTopology(`A topology cannot use the broker's own topics. Remove ${abbreviatedList(reserved)}.`);
  }
  for (const topic of topics) {
    const problem = topicNameProblem(topic);
    if (problem !== null) return invalidTopology(problem);
  }
  return null;
}

/** Kafka makes this check before any other check of a heartbeat's fields. */
export function checkNoSourcePatterns({ subtopologies }: Topology): Rejection | null {
  if (subtopologies.every(({ sourceTopicRegex }) => sourceTopicRegex.length === 0)) return null;
  const message =
    'A streams group cannot subscribe by regular expression. Name the source topics, or set group.protocol=classic.';
  return { error: 'INVALID_REQUEST', message };
}

/** Kafka makes this check after the other checks of a joining member's fields. */
export function checkChangelogTopics({ subtopologies }: Topology): Rejection | null {
  const sized = subtopologies.flatMap((each) => each.stateChangelogTopics).find(({ partitions }) => partitions !== 0);
  if (sized === undefined) return null;
  return invalidTopology(
    `The topology gives changelog topic ${sized.name} a partition count of ${sized.partitions}. Send 0, because it gets one partition per task.`,
  );
}

/** Whether two topologies are equal. Only the order of subtopologies and of copartitioned topics does not matter. */
export function isSameTopology(a: Topology, b: Topology): boolean {
  return a.epoch === b.epoch && canonicalText(a) === canonicalText(b);
}

export function sortedSubtopologies({ subtopologies }: Topology): Subtopology[] {
  return subtopologies.toSorted((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1));
}

function canonicalText(topology: Topology): string {
  const internal = ({ name, partitions, replicationFactor, topicConfigs }: InternalTopic) => [
    name,
    partitions,
    replicationFactor,
    topicConfigs.map(({ key, value }) => [key, value]),
  ];
  return JSON.stringify(
    sortedSubtopologies(topology).map((each) => [
      each.subtopologyId,
      each.sourceTopics,
      each.sourceTopicRegex,
      each.repartitionSinkTopics,
      each.repartitionSourceTopics.map(internal),
      each.stateChangelogTopics.map(internal),
      each.copartitionGroups
        .map((group) => [group.sourceTopics, group.sourceTopicRegex, group.repartitionSourceTopics])
        .map((lists) => JSON.stringify(lists.map((indexes) => indexes.toSorted())))
        .sort(),
    ]),
  );
}
