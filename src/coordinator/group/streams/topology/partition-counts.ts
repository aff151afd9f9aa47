/**
 * Decides how many partitions the repartition topics of a topology need.
 *
 * 1. A topic whose count the application specified keeps that count.
 * 2. Any other topic gets the largest known count among the inputs of the first subtopology that writes to it.
 * 3. Topics that must be copartitioned, such as the two sides of a join, get the same count.
 *
 * The counts must equal Kafka's exactly. Otherwise a group that moves between Ottla and Apache Kafka would find its
 * existing topics incorrectly partitioned.
 */
import { inHashOrder } from '../../../../base/java-hash.ts';
import { MinHeap } from '../../../../base/min-heap.ts';
import { abbreviatedList, counted } from '../../../../base/phrases.ts';
import type { Rejection } from '../../modern/heartbeat-errors.ts';
import { invalidTopology, type Subtopology, type Topology } from './topology.ts';
import { type StreamsStatus, streamsStatus } from './topology-status.ts';

/** Returns the partition count of a topic, or undefined if the topic does not exist. */
export type ExistingCount = (topic: string) => number | undefined;

/** Every source topic must exist, and the indexes in the copartition groups must be valid. */
export function repartitionCounts(
  topology: Topology,
  existing: ExistingCount,
): Map<string, number> | StreamsStatus | Rejection {
  // The result can depend on the order of the visits, which in Kafka is that of a HashMap.
  const subtopologies = inHashOrder(topology.subtopologies, ({ subtopologyId }) => subtopologyId);
  const topics = subtopologies.flatMap((each) => each.repartitionSourceTopics);
  const specified = new Map(topics.filter((each) => each.partitions !== 0).map((each) => [each.name, each.partitions]));
  const counts = propagateCounts(subtopologies, specified, existing);

  const circular = subtopologies.flatMap((each) => each.repartitionSinkTopics).find((topic) => !counts.has(topic));
  if (circular !== undefined) {
    return invalidTopology(
      `No source topic leads to repartition topic ${circular}, so its partition count is unknown. Check the topology for a cycle.`,
    );
  }
  const unwritten = topics.find(({ name }) => !counts.has(name));
  if (unwritten !== undefined) {
    return invalidTopology(
      `No subtopology writes to repartition topic ${unwritten.name}, so its partition count is unknown. Add a writer or specify the count.`,
    );
  }
  const repartitionTopics = new Set(topics.map(({ name }) => name));
  return copartition(subtopologies, { counts, specified, repartitionTopics, existing }) ?? counts;
}

/**
 * Passes counts from inputs to outputs. The result is that of sweeping over the subtopologies until nothing changes,
 * but each subtopology is visited only once: in the first sweep in which one of its inputs has a count. A visit is
 * numbered `sweep * subtopologies.length + position`.
 */
function propagateCounts(
  subtopologies: readonly Subtopology[],
  specified: ReadonlyMap<string, number>,
  existing: ExistingCount,
): Map<string, number> {
  const counts = new Map(specified);
  const { length } = subtopologies;
  const readers = new Map<string, number[]>();
  const visits = new MinHeap<number>((a, b) => a - b);
  subtopologies.forEach(({ sourceTopics, repartitionSourceTopics }, position) => {
    for (const { name } of repartitionSourceTopics) {
      readers.getOrInsertComputed(name, () => []).push(position);
    }
    if (sourceTopics.length > 0 || repartitionSourceTopics.some(({ name }) => counts.has(name))) visits.push(position);
  });

  const visited = new Set<number>();
  for (let visit = visits.pop(); visit !== undefined; visit = visits.pop()) {
    const position = visit % length;
    if (visited.has(position)) continue;
    visited.add(position);
    const { sourceTopics, repartitionSourceTopics, repartitionSinkTopics } = subtopologies[position]!;
    const count = largest([
      ...sourceTopics.map(existing),
      ...repartitionSourceTopics.map(({ name }) => counts.get(name)),
    ]);
    for (const topic of repartitionSinkTopics) {
      if (counts.has(topic)) continue;
      counts.set(topic, count);
      for (const reader of readers.get(topic) ?? []) visits.push(visit + ((reader - position + length) % length));
    }
  }
  return counts;
}

interface Copartitioning {
  /** The counts so far, which `copartition` updates. */
  readonly counts: Map<string, number>;
  readonly specified: ReadonlyMap<string, number>;
  readonly repartitionTopics: ReadonlySet<string>;
  readonly existing: ExistingCount;
}

function copartition(subtopologies: readonly Subtopology[], state: Copartitioning): StreamsStatus | null {
  const { counts, specified, repartitionTopics, existing } = state;
  const countOf = (topic: string): number => existing(topic) ?? counts.get(topic)!;
  const differ = (topics: readonly string[]): boolean => topics.some((topic) => countOf(topic) !== countOf(topics[0]!));
  const mismatch = (topics: readonly string[]): StreamsStatus => {
    // One topic is listed for each distinct count, so that an abbreviated list still shows the conflict.
    const examples = new Map(topics.toSorted().map((topic) => [countOf(topic), topic]));
    const list = abbreviatedList([...examples].map(([count, topic]) => `${topic} has ${counted(count, 'partition')}`));
    return streamsStatus(
      'INCORRECTLY_PARTITIONED_TOPICS',
      `Copartitioned topics need equal partition counts, but ${list}. Add partitions, or repartition the stream before the join.`,
    );
  };

  for (const { sourceTopics, repartitionSourceTopics, copartitionGroups } of subtopologies) {
    for (const group of copartitionGroups) {
      const topics = [
        ...group.sourceTopics.map((index) => sourceTopics[index]!),
        ...group.repartitionSourceTopics.map((index) => repartitionSourceTopics[index]!.name),
      ];
      if (topics.length === 0) continue;
      const sources = topics.filter((topic) => !repartitionTopics.has(topic));
      if (differ(sources)) return mismatch(sources);
      // A group without a source topic follows the counts that are specified for its own topics.
      const leader = sources[0] ?? topics.find((topic) => specified.has(topic));
      const count = leader === undefined ? largest(topics.map(countOf)) : countOf(leader);
      const conflicting = topics.find((topic) => specified.has(topic) && countOf(topic) !== count);
      if (conflicting !== undefined) return mismatch([leader!, conflicting]);
      for (const topic of topics) if (repartitionTopics.has(topic)) counts.set(topic, count);
    }
  }
  return null;
}

/** Returns 0 if no count is known. */
export function largest(counts: readonly (number | undefined)[]): number {
  return counts.reduce<number>((max, count) => Math.max(max, count ?? 0), 0);
}
