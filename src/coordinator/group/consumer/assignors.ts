/**
 * The server-side assignors of KIP-848 groups. Both are pure functions of members and topics, and give each partition
 * of a subscribed topic to exactly one subscriber. As in Kafka since 4.0, neither is rack-aware.
 *
 *     uniform  spreads all partitions evenly over all members, and moves as few as possible
 *     range    gives each member a contiguous range of each topic, in member id order, so that topics with the same
 *              partition count are split the same way (co-partitioning)
 */
import { assert } from '../../../base/assert.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type { Assignment } from '../modern/topic-assignment.ts';

export interface MemberToAssign {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** The ids of the topics that the member subscribes to. Topics that do not exist are omitted. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** The member's previous target assignment. */
  readonly assignment: Assignment;
}

export interface AssignmentInput {
  readonly members: readonly MemberToAssign[];
  readonly partitionCount: (topicId: Uuid) => number;
}

/** An assignment for each member, in the order of the members. */
export type Assignor = (input: AssignmentInput) => ReadonlyMap<string, Assignment>;

export type AssignorName = 'uniform' | 'range';

export const assignors: Record<AssignorName, Assignor> = { uniform: assignUniformly, range: assignRanges };

type Draft = Map<Uuid, Set<number>>;

function assignUniformly(input: AssignmentInput): ReadonlyMap<string, Assignment> {
  const [first, ...others] = input.members;
  if (first === undefined) return new Map();
  const isHomogeneous = others.every(({ topicIds }) => sameSet(topicIds, first.topicIds));
  return isHomogeneous ? assignHomogeneous(input, first.topicIds) : assignHeterogeneous(input);
}

/**
 * Computes the assignment when all members subscribe to the same topics. Each member gets a quota of partitions.
 * Partitions move from members that exceed their quota to members that are below their quota.
 */
function assignHomogeneous(
  { members, partitionCount }: AssignmentInput,
  topicIds: ReadonlySet<Uuid>,
): ReadonlyMap<string, Assignment> {
  let total = 0;
  const taken = new Map<Uuid, Uint8Array>();
  for (const topicId of topicIds) {
    const count = partitionCount(topicId);
    total += count;
    taken.set(topicId, new Uint8Array(count));
  }

  // The quotas depend on what each member may keep, so partitions that it cannot keep, as of a dropped topic, do not count.
  const heldCounts = members.map(() => 0);
  for (const [index, { assignment }] of members.entries()) {
    for (const [topicId, partitions] of assignment) {
      const ofTopic = taken.get(topicId);
      if (ofTopic === undefined) continue;
      for (const partition of partitions) {
        if (partition >= ofTopic.length) continue;
        ofTopic[partition] = 1;
        heldCounts[index]!++;
      }
    }
  }

  // New partitions and those of departed members are handed out first, because nobody has to revoke them.
  const unassigned: [Uuid, number][] = [];
  for (const [topicId, ofTopic] of taken) {
    ofTopic.forEach((isTaken, partition) => {
      if (isTaken === 0) unassigned.push([topicId, partition]);
    });
  }

  // A member gives up only what exceeds its quota, which is the fewest moves that reach the balance.
  const quotas = quotasOf(heldCounts, total);
  const result = new Map<string, Assignment>();
  const belowQuota: { readonly draft: Draft; readonly count: number }[] = [];
  members.forEach(({ memberId, assignment }, index) => {
    let left = quotas[index]!;
    if (fits(assignment, left, taken)) {
      result.set(memberId, assignment);
      return;
    }

    const draft: Draft = new Map();
    for (const [topicId, partitions] of assignment) {
      const count = taken.get(topicId)?.length ?? 0;
      for (const partition of partitions) {
        if (partition >= count) continue;
        if (left > 0) {
          left--;
          add(draft, topicId, partition);
        } else {
          unassigned.push([topicId, partition]);
        }
      }
    }
    result.set(memberId, draft);
    if (left > 0) belowQuota.push({ draft, count: left });
  });

  // Only now is every surplus known. The quotas add up to the total, so the surplus fills the gaps exactly.
  let next = 0;
  for (const { draft, count } of belowQuota) {
    for (let i = 0; i < count && next < unassigned.length; i++, next++) add(draft, ...unassigned[next]!);
  }
  assert(next === unassigned.length, 'quotas cover all partitions');
  return result;
}

/**
 * Divides `total` partitions evenly among members that hold `heldCounts` of them. The remainder goes first to members
 * that already hold an extra partition, so that it does not move, and then to the others in join order.
 */
function quotasOf(heldCounts: readonly number[], total: number): number[] {
  const minimum = Math.floor(total / heldCounts.length);
  const indexes = [...heldCounts.keys()];
  const holders = indexes.filter((index) => heldCounts[index]! > minimum);
  const others = indexes.filter((index) => heldCounts[index]! <= minimum);
  const getsExtra = new Set([...holders, ...others].slice(0, total % heldCounts.length));
  return indexes.map((index) => (getsExtra.has(index) ? minimum + 1 : minimum));
}

/** Whether the member can keep its assignment unchanged. In a large group, most members can. */
function fits(assignment: Assignment, quota: number, topics: ReadonlyMap<Uuid, { readonly length: number }>): boolean {
  let count = 0;
  for (const [topicId, partitions] of assignment) {
    const ofTopic = topics.get(topicId);
    if (ofTopic === undefined) return false;
    for (const partition of partitions) if (partition >= ofTopic.length) return false;
    count += partitions.size;
  }
  return count === quota;
}

/** The maximum number of balancing passes over all topics. Balancing ends earlier if a pass moves no partition. */
const PASSES_MAX = 16;

/**
 * Computes the assignment when the subscriptions differ. There are no quotas, because a member may be unable to take its
 * share. The result is improved topic by topic, so it is only as even as moves within one topic can make it.
 */
function assignHeterogeneous({ members, partitionCount }: AssignmentInput): ReadonlyMap<string, Assignment> {
  const drafts: Draft[] = members.map(() => new Map());
  const sizes = members.map(() => 0);
  const subscribers = new Map<Uuid, number[]>();
  members.forEach(({ topicIds }, index) => {
    for (const topicId of topicIds) subscribers.getOrInsertComputed(topicId, () => []).push(index);
  });

  const owners = new Map([...subscribers.keys()].map((id) => [id, new Array<number>(partitionCount(id)).fill(-1)]));
  const give = (topicId: Uuid, partition: number, index: number): void => {
    const before = owners.get(topicId)![partition]!;
    if (before !== -1) {
      const partitions = drafts[before]!.get(topicId)!;
      partitions.delete(partition);
      if (partitions.size === 0) drafts[before]!.delete(topicId);
      sizes[before]!--;
    }
    owners.get(topicId)![partition] = index;
    add(drafts[index]!, topicId, partition);
    sizes[index]!++;
  };

  // Starting from the previous assignment makes the result sticky: a held partition moves only to improve the balance.
  members.forEach(({ topicIds, assignment }, index) => {
    for (const [topicId, partitions] of assignment) {
      if (!topicIds.has(topicId)) continue;
      for (const partition of partitions) if (owners.get(topicId)![partition] === -1) give(topicId, partition, index);
    }
  });

  // Assign the topics with the most partitions per subscriber first, because they are the most constrained.
  const load = (topicId: Uuid) => partitionCount(topicId) / subscribers.get(topicId)!.length;
  const topicIds = [...subscribers.keys()].sort(
    (a, b) => load(b) - load(a) || subscribers.get(a)!.length - subscribers.get(b)!.length || compareUuids(a, b),
  );
  for (const topicId of topicIds) {
    const candidates = bySize(subscribers.get(topicId)!, sizes);
    owners.get(topicId)!.forEach((owner, partition) => {
      if (owner === -1) give(topicId, partition, leastLoaded(candidates, sizes));
    });
  }

  // A move in one topic changes the loads that another was balanced for, so repeat until every topic in a row is unchanged.
  const shared = topicIds.filter((topicId) => subscribers.get(topicId)!.length > 1);
  for (let pass = 0, unchangedCount = 0; pass < PASSES_MAX && unchangedCount < shared.length; pass++) {
    for (const topicId of shared) {
      if (balanceTopic(subscribers.get(topicId)!, owners.get(topicId)!, sizes, (p, to) => give(topicId, p, to)) > 0) {
        unchangedCount = 0;
      } else if (++unchangedCount >= shared.length) {
        break;
      }
    }
  }
  return new Map(members.map(({ memberId }, index) => [memberId, drafts[index]!]));
}

/** Moves partitions of one topic from the most to the least loaded subscriber, and returns how many moved. */
function balanceTopic(
  subscribers: readonly number[],
  owners: readonly number[],
  sizes: readonly number[],
  move: (partition: number, to: number) => void,
): number {
  const candidates = bySize(subscribers, sizes);
  const partitionsByOwner = new Map<number, number[]>();
  for (const [partition, owner] of owners.entries())
    partitionsByOwner.getOrInsertComputed(owner, () => []).push(partition);

  // The loads span all topics, but only a holder of this one can give. At a difference of one, a move would just swap the roles.
  let moved = 0;
  for (;;) {
    let most = -1;
    for (const index of candidates) {
      if ((partitionsByOwner.get(index)?.length ?? 0) > 0 && (most === -1 || sizes[index]! >= sizes[most]!))
        most = index;
    }
    const least = leastLoaded(candidates, sizes);
    if (most === -1 || sizes[most]! - sizes[least]! <= 1) return moved;
    move(partitionsByOwner.get(most)!.pop()!, least);
    moved++;
  }
}

function bySize(indexes: readonly number[], sizes: readonly number[]): readonly number[] {
  return [...indexes].sort((a, b) => sizes[a]! - sizes[b]! || a - b);
}

function leastLoaded(candidates: readonly number[], sizes: readonly number[]): number {
  let least = candidates[0]!;
  for (const index of candidates) if (sizes[index]! < sizes[least]!) least = index;
  return least;
}

function assignRanges({ members, partitionCount }: AssignmentInput): ReadonlyMap<string, Assignment> {
  const sorted = [...members].sort(byInstanceThenMember);
  const counts = new Map<Uuid, number>();
  for (const { topicIds } of sorted) for (const id of topicIds) counts.set(id, (counts.get(id) ?? 0) + 1);

  // Each range begins where the previous subscriber's ended. The first subscribers take the remainder, so equal topics split alike.
  const progress = new Map<Uuid, { next: number; membersBefore: number }>();
  const result = new Map<string, Draft>();
  for (const { memberId, topicIds } of sorted) {
    const draft: Draft = new Map();
    for (const topicId of topicIds) {
      const total = partitionCount(topicId);
      const memberCount = counts.get(topicId)!;
      const done = progress.get(topicId) ?? { next: 0, membersBefore: 0 };
      const extra = done.membersBefore < total % memberCount ? 1 : 0;
      const end = done.next + Math.floor(total / memberCount) + extra;
      for (let partition = done.next; partition < end; partition++) add(draft, topicId, partition);
      progress.set(topicId, { next: end, membersBefore: done.membersBefore + 1 });
    }
    result.set(memberId, draft);
  }
  return new Map(members.map(({ memberId }) => [memberId, result.get(memberId)!]));
}

/**
 * Sorts static members first, by instance id, so that their ranges do not change when a restart gives them new member
 * ids.
 */
function byInstanceThenMember(a: MemberToAssign, b: MemberToAssign): number {
  if (a.instanceId !== null && b.instanceId !== null) return compareText(a.instanceId, b.instanceId);
  if (a.instanceId !== null) return -1;
  if (b.instanceId !== null) return 1;
  return compareText(a.memberId, b.memberId);
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Compares UUIDs as Kafka does, as two signed 64-bit halves. */
function compareUuids(a: Uuid, b: Uuid): number {
  const [left, right] = [Buffer.from(a, 'base64url'), Buffer.from(b, 'base64url')];
  for (const position of [0, 8]) {
    const difference = left.readBigInt64BE(position) - right.readBigInt64BE(position);
    if (difference !== 0n) return difference < 0n ? -1 : 1;
  }
  return 0;
}

function sameSet(a: ReadonlySet<Uuid>, b: ReadonlySet<Uuid>): boolean {
  if (a.size !== b.size) return false;
  for (const each of a) if (!b.has(each)) return false;
  return true;
}

function add(draft: Draft, topicId: Uuid, partition: number): void {
  draft.getOrInsertComputed(topicId, () => new Set()).add(partition);
}
