import { expect, test } from 'vitest';
import type { Assignment } from '../../../../src/coordinator/group/modern/topic-assignment.ts';
import { assignShares } from '../../../../src/coordinator/group/share/share-assignor.ts';

const range = (count: number) => Array.from({ length: count }, (_, i) => i);
const topic = (name: string, count: number) => ({ topicId: name, topicName: name, partitions: range(count) });
const flat = (assignment: Assignment) =>
  [...assignment].flatMap(([topicId, partitions]) => [...partitions].map((each) => `${topicId}${each}`)).sort();

function assign(memberIds: readonly number[], topics: ReturnType<typeof topic>[], old = new Map<string, Assignment>()) {
  const subscribedTopicNames = topics.map(({ topicName }) => topicName);
  const members = memberIds.map((id) => ({
    memberId: `m${id}`,
    subscribedTopicNames,
    assignment: old.get(`m${id}`) ?? new Map(),
  }));
  return assignShares(members, topics);
}

function isBalanced(targets: Map<string, Assignment>, partitionCount: number): boolean {
  const lists = [...targets.values()].map(flat);
  const sizes = lists.map(({ length }) => length);
  const holders = new Map<string, number>();
  for (const partition of lists.flat()) holders.set(partition, (holders.get(partition) ?? 0) + 1);
  return (
    Math.min(...sizes) >= Math.max(1, Math.max(...sizes) - 1) &&
    holders.size === partitionCount &&
    [...holders.values()].every((count) => count === Math.ceil(targets.size / partitionCount))
  );
}

test('stays balanced and stable while members and partitions come and go', () => {
  let seed = 1;
  const random = (bound: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % bound;
  };
  let targets = new Map<string, Assignment>();
  for (let round = 0; round < 2000; round++) {
    const memberIds = range(1 + random(14)).filter((id) => id === 0 || random(4) > 0);
    const counts = [1 + random(6), random(5)] as const;
    const topics = [topic('a', counts[0]), topic('b', counts[1])];
    targets = assign(memberIds, topics, targets);
    expect(isBalanced(targets, counts[0] + counts[1]), `round ${round}`).toBe(true);
    expect([...assign(memberIds, topics, targets).values()].map(flat)).toEqual([...targets.values()].map(flat));
  }
});

test("a new member takes only its share, and only a departed member's partitions move when it leaves", () => {
  const topics = [topic('a', 12)];
  const three = assign([0, 1, 2], topics);
  const four = assign([0, 1, 2, 3], topics, three);
  for (const [memberId, before] of three)
    expect(flat(before)).toEqual(expect.arrayContaining(flat(four.get(memberId)!)));
  for (const [memberId, after] of assign([1, 2, 3], topics, four)) {
    expect(flat(after)).toEqual(expect.arrayContaining(flat(four.get(memberId)!)));
  }
});

test('a member gets only the topics that it subscribes to', () => {
  const member = (memberId: string, ...subscribedTopicNames: string[]) => ({
    memberId,
    subscribedTopicNames,
    assignment: new Map([['b', new Set([0])]]),
  });
  const targets = assignShares(
    [member('x', 'a'), member('y', 'a', 'b'), member('z', 'missing')],
    [topic('a', 1), topic('b', 2), topic('unwanted', 1)],
  );
  expect([...targets.values()].map(flat)).toEqual([['a0'], ['a0', 'b0', 'b1'], []]);
});
