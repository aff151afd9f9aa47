/** Divides the partitions among the members when this client leads a classic group. */
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { partitionName } from '../phrases.ts';

/**
 * A member can join only if it shares an assignor with all others. The third name is that of kafkajs, and the last is the
 * default of franz-go. All but `range` are served round-robin, which is valid for the sticky ones but moves more partitions.
 */
export const ASSIGNORS = ['range', 'roundrobin', 'RoundRobinAssigner', 'sticky', 'cooperative-sticky'] as const;

export interface Subscriber {
  readonly memberId: string;
  readonly topics: readonly string[];
  /** The partitions that a cooperative member keeps reading during the rebalance. */
  readonly owned: readonly TopicPartition[];
}

/** Returns the partitions of each member. */
export function assign(
  assignor: string,
  subscribers: readonly Subscriber[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, TopicPartition[]> {
  const members = [...subscribers].sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
  const assignments = new Map(members.map(({ memberId }): [string, TopicPartition[]] => [memberId, []]));
  const owners = new Map(
    members.flatMap(({ memberId, owned }) => owned.map((each) => [partitionName(each), memberId])),
  );
  let next = 0;
  for (const topic of [...partitionCounts.keys()].sort()) {
    const count = partitionCounts.get(topic)!;
    const candidates = members.filter(({ topics }) => topics.includes(topic));
    for (let partition = 0; partition < count; partition++) {
      const index = assignor === 'range' ? rangeOf(partition, count, candidates.length) : next++ % candidates.length;
      const { memberId } = candidates[index]!;
      const owner = owners.get(partitionName({ topic, partition })) ?? memberId;
      // The owner must give the partition up first, and then starts another rebalance (KIP-429).
      if (assignor === 'cooperative-sticky' && owner !== memberId) continue;
      assignments.get(memberId)!.push({ topic, partition });
    }
  }
  return assignments;
}

/** If the partitions do not divide evenly, the first members get one more. */
function rangeOf(partition: number, partitionCount: number, memberCount: number): number {
  const size = Math.floor(partitionCount / memberCount);
  const longerCount = partitionCount % memberCount;
  return Math.floor(partition < longerCount * (size + 1) ? partition / (size + 1) : (partition - longerCount) / size);
}
