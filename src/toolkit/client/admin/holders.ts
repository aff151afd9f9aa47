/** Finds the members that hold a partition. The console uses this too, so it imports only types. */
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { GroupMember } from '../../public/groups.ts';

/** Returns a lookup of the sorted member IDs. Only in a share group can a partition have more than one. */
export function holdersOf(members: readonly GroupMember[]): (partition: TopicPartition) => readonly string[] {
  const holders = new Map<string, string[]>();
  for (const { memberId, assignment } of members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))) {
    for (const { topic, partitions } of assignment) {
      for (const partition of partitions) {
        const key = `${partition} ${topic}`;
        if (!holders.has(key)) holders.set(key, []);
        holders.get(key)!.push(memberId);
      }
    }
  }
  return ({ topic, partition }) => holders.get(`${partition} ${topic}`) ?? [];
}
