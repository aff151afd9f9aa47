/** Finds the topics in which a connected consumer may have a position, which must stay valid if the topic is deleted. */
import { FetchNotes } from '../../../apis/evidence/fetch-notes.ts';
import { GroupNotes } from '../../../apis/evidence/group-notes.ts';
import type { ContinuedTopic } from '../../../replication/continued-topics.ts';
import type { ConnectionFate } from '../../../wire/connection-context.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { userPartitions } from './step-waits.ts';

/** A reset clears the notes of fetches, and a consumer may not fetch a new topic before the next reset. */
class FetchedTopics {
  readonly byConnection = new Map<ConnectionFate, Set<string>>();
}

/** What one broker knows. */
export interface TopicReaders {
  /** The group is null for a fetch, which names none. */
  readonly readers: readonly { readonly topic: string; readonly groupId: string | null }[];
  readonly endOffsets: readonly (readonly [topic: string, offset: number])[];
}

export function topicReadersOn(node: TestkitNode): TopicReaders {
  const { byConnection } = node.lasting(FetchedTopics);
  for (const { fate, topic } of node.lasting(FetchNotes).reads) {
    byConnection.getOrInsertComputed(fate, () => new Set()).add(topic);
  }
  for (const fate of byConnection.keys()) if (fate.closedBy !== null) byConnection.delete(fate);
  const fetched = new Set([...byConnection.values()].flatMap((topics) => [...topics]));

  const members = [...node.lasting(GroupNotes).members.values()].filter(({ fate }) => fate.closedBy === null);
  const readers = [
    ...[...fetched].map((topic) => ({ topic, groupId: null })),
    ...members.flatMap(({ group, heldTopics }) => heldTopics.map((topic) => ({ topic, groupId: group }))),
  ];
  const hosted = userPartitions(node).map(({ topic, log }) => [topic, log.logEndOffset] as const);
  return { readers, endOffsets: [...largestByTopic([...node.partitions.deletedEndOffsets, ...hosted])] };
}

/** Returns those that were being read, and do not exist after the reset. */
export function continuedTopics(
  brokers: readonly TopicReaders[],
  exists: (topic: string) => boolean,
): ContinuedTopic[] {
  const endOffsets = largestByTopic(brokers.flatMap((broker) => broker.endOffsets));
  const stranded = brokers.flatMap(({ readers }) => readers).filter(({ topic }) => !exists(topic));
  return [...Map.groupBy(stranded, ({ topic }) => topic)].map(([topic, readers]) => ({
    topic,
    offset: endOffsets.get(topic) ?? 0,
    groupIds: [...new Set(readers.flatMap(({ groupId }) => groupId ?? []))],
  }));
}

export function largestByTopic(offsets: readonly (readonly [topic: string, offset: number])[]): Map<string, number> {
  return new Map(offsets.toSorted((a, b) => a[1] - b[1]));
}
