/** The subscriptions and assignments of consumer and share groups, whose members are given topic partitions. */
import type { Uuid } from '../../../base/uuid.ts';

/** A member's target assignment. */
export type Assignment = ReadonlyMap<Uuid, ReadonlySet<number>>;

export const NO_PARTITIONS: Assignment = new Map();

export function assignmentOf(
  topics: readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[],
): Assignment {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
}

export function topicPartitionsOf(
  assignment: ReadonlyMap<Uuid, { keys(): Iterable<number> }>,
): { topicId: Uuid; partitions: number[] }[] {
  return [...assignment].map(([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()].sort((a, b) => a - b),
  }));
}

export function sameAssignment(a: Assignment, b: Assignment): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== partitions.size) return false;
    for (const partition of partitions) if (!others.has(partition)) return false;
  }
  return true;
}

export function sortedUnique(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort();
}

export function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((name, i) => name === b[i]));
}
