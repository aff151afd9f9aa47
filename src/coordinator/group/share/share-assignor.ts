/**
 * The `simple` assignor of share groups. Topics that have the same subscribers form a pool, and each pool is assigned
 * on its own. For a pool with M members and P partitions:
 *
 * - Every partition goes to ceil(M / P) members. Partitions are therefore shared only if members outnumber them.
 * - Every member gets a partition, and the members' partition counts differ by at most one.
 * - A member keeps its partitions as far as these rules allow.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { Assignment } from '../modern/topic-assignment.ts';
import type { SharedTopic } from './share-topics.ts';

export const SHARE_ASSIGNOR_NAME = 'simple';

export interface ShareMemberToAssign {
  readonly memberId: string;
  readonly subscribedTopicNames: readonly string[];
  /** The member's previous target assignment. */
  readonly assignment: Assignment;
}

/** A partition, and the number of members that it still has to be assigned to. */
interface Slot {
  readonly topicId: Uuid;
  readonly partition: number;
  free: number;
}

interface Pool {
  readonly members: readonly ShareMemberToAssign[];
  readonly topics: SharedTopic[];
}

/** Returns an assignment for every member. `topics` lists the partitions that may be assigned. */
export function assignShares(
  members: readonly ShareMemberToAssign[],
  topics: readonly SharedTopic[],
): Map<string, Assignment> {
  const targets = new Map(members.map(({ memberId }) => [memberId, new Map<Uuid, Set<number>>()]));
  for (const pool of poolsOf(members, topics)) {
    for (const [index, slots] of assignPool(pool).entries()) {
      const target = targets.get(pool.members[index]!.memberId)!;
      for (const { topicId, partition } of slots) {
        target.getOrInsertComputed(topicId, () => new Set()).add(partition);
      }
    }
  }
  return targets;
}

function poolsOf(members: readonly ShareMemberToAssign[], topics: readonly SharedTopic[]): Iterable<Pool> {
  const subscribers = new Map(topics.map(({ topicName }) => [topicName, [] as number[]]));
  for (const [index, { subscribedTopicNames }] of members.entries()) {
    for (const name of subscribedTopicNames) subscribers.get(name)?.push(index);
  }

  // Within a pool, any member can take any partition, so one quota fits all of them.
  const pools = new Map<string, Pool>();
  for (const topic of topics) {
    const indexes = subscribers.get(topic.topicName)!;
    if (indexes.length === 0 || topic.partitions.length === 0) continue;
    const key = indexes.join();
    pools
      .getOrInsertComputed(key, () => ({ members: indexes.map((index) => members[index]!), topics: [] }))
      .topics.push(topic);
  }
  return pools.values();
}

/** Returns the partitions of each member, in the order of the members. */
function assignPool({ members, topics }: Pool): Slot[][] {
  const partitionCount = topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
  const sharing = Math.ceil(members.length / partitionCount);
  const slotsByTopic = new Map(
    topics.map(({ topicId, partitions }) => [
      topicId,
      new Map(partitions.map((partition): [number, Slot] => [partition, { topicId, partition, free: sharing }])),
    ]),
  );
  // Every member gets `quota` partitions, and `extraCount` members get one more.
  const quota = Math.floor((sharing * partitionCount) / members.length);
  let extraCount = (sharing * partitionCount) % members.length;
  const held = members.map((): Slot[] => []);
  const take = (slots: Slot[], slot: Slot): void => {
    slots.push(slot);
    slot.free--;
  };

  const previous = members.map(({ assignment }) =>
    [...assignment].flatMap(([topicId, partitions]) => {
      const slots = slotsByTopic.get(topicId);
      return slots === undefined ? [] : [...partitions].flatMap((partition) => slots.get(partition) ?? []);
    }),
  );
  // All members keep their quotas before any keeps an extra partition, which could otherwise displace another's.
  for (const [index, slots] of held.entries()) {
    for (const slot of previous[index]!) if (slots.length < quota && slot.free > 0) take(slots, slot);
  }

  // The extra partitions go first to members that already have one, so that it does not move.
  for (const [index, slots] of held.entries()) {
    if (extraCount === 0) break;
    const kept = new Set(slots);
    const extra = previous[index]!.find((slot) => slot.free > 0 && !kept.has(slot));
    if (extra === undefined) continue;
    take(slots, extra);
    extraCount--;
  }

  // The remaining partitions are dealt out one by one, which spreads each topic over the members. If partitions are
  // shared, the quota is 1, so a member below its quota cannot receive a partition twice.
  const needy = held.filter((slots) => slots.length < quota);
  let next = 0;
  for (const slot of [...slotsByTopic.values()].flatMap((slots) => [...slots.values()])) {
    while (slot.free > 0 && next < needy.length) {
      const slots = needy[next++]!;
      take(slots, slot);
      if (slots.length < quota) needy.push(slots);
    }
    // There is always such a member, because more than `sharing` members are at their quota.
    while (slot.free > 0) take(held.find((slots) => slots.length === quota && !slots.includes(slot))!, slot);
  }
  return held;
}
