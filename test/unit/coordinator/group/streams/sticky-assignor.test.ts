import { describe, expect, test } from 'vitest';
import { assignTasks } from '../../../../../src/coordinator/group/streams/assignor/sticky-assignor.ts';
import type { TaskRole, Tasks } from '../../../../../src/coordinator/group/streams/tasks.ts';
import type { ConfiguredTopology } from '../../../../../src/coordinator/group/streams/topology/configured-topology.ts';
import { SeededRandom } from '../../../../fuzz/seeded-random.ts';
import { internalTopic, subtopology } from './topologies.ts';

/** Task ids such as `0_3`. */
interface Held {
  readonly active: readonly string[];
  readonly standby: readonly string[];
}

/** A member's id is its process id followed by a dash and a thread number. */
type Group = ReadonlyMap<string, Held>;

const NOTHING: Held = { active: [], standby: [] };
const processOf = (memberId: string): string => memberId.split('-')[0]!;
const joined = (group: Group, ...memberIds: string[]): Group =>
  new Map([...group, ...memberIds.map((memberId) => [memberId, NOTHING] as const)]);
const groupOf = (...memberIds: string[]): Group => joined(new Map(), ...memberIds);

/** The subtopologies with even ids have state. */
function topologyWith(...taskCounts: number[]): ConfiguredTopology {
  const subtopologies = taskCounts.map((taskCount, at) => {
    const stateChangelogTopics = at % 2 === 0 ? [internalTopic(`store-${at}`)] : [];
    return [`${at}`, { ...subtopology(`${at}`, { stateChangelogTopics }), taskCount }] as const;
  });
  return { status: null, subtopologies: new Map(subtopologies), missingTopics: [] };
}

function assign(
  group: Group,
  topology: ConfiguredTopology,
  numStandbyReplicas = 0,
  offsets: Readonly<Record<string, Readonly<Record<string, number>>>> = {},
): Group {
  const split = (id: string) => ({ subtopologyId: id.split('_')[0]!, partition: Number(id.split('_')[1]) });
  const members = [...group].map(([memberId, { active, standby }]) => ({
    memberId,
    processId: processOf(memberId),
    assigned: new Map([
      ...active.map((id) => [id, 'active'] as const),
      ...standby.map((id) => [id, 'standby'] as const),
    ]) as Tasks,
    taskOffsets: Object.entries(offsets[memberId] ?? {}).map(([id, offset]) => ({ ...split(id), offset })),
  }));
  const ids = (tasks: Tasks, role: TaskRole) => [...tasks.keys()].filter((id) => tasks.get(id) === role).sort();
  return new Map(
    [...assignTasks({ members, topology, numStandbyReplicas })].map(([memberId, tasks]) => [
      memberId,
      { active: ids(tasks, 'active'), standby: ids(tasks, 'standby') },
    ]),
  );
}

const spread = (counts: readonly number[]): number => Math.max(...counts) - Math.min(...counts);

describe('the sticky task assignor', () => {
  test('assigns nothing while the topology is not ready, or the group is empty', () => {
    const waiting = { ...topologyWith(2), status: { statusCode: 3, statusDetail: '' } };
    expect(assign(groupOf('a-0'), waiting)).toEqual(groupOf('a-0'));
    expect(assign(groupOf(), topologyWith(2)).size).toBe(0);
  });

  test('spreads each subtopology over the members, also when one member gives up half of its tasks', () => {
    const topology = topologyWith(4, 4);
    const grown = joined(assign(groupOf('a-0'), topology), 'b-0');
    for (const group of [groupOf('a-0', 'b-0'), grown]) {
      for (const { active } of assign(group, topology).values())
        expect(active.map((id) => id[0]).join('')).toBe('0011');
    }
  });

  test('spreads few tasks over the processes', () => {
    const assigned = assign(groupOf('a-0', 'a-1', 'b-0', 'b-1'), topologyWith(2));
    expect([...assigned].filter(([, { active }]) => active.length > 0).map(([id]) => id)).toEqual(['a-0', 'b-0']);
  });

  test('promotes the standby when the active member is gone', () => {
    const group = new Map([
      ['a-0', { active: [], standby: ['0_1'] }],
      ['b-0', { active: [], standby: ['0_0'] }],
    ]);
    expect([...assign(group, topologyWith(2)).values()].map(({ active }) => active)).toEqual([['0_1'], ['0_0']]);
  });

  test('gives a task to the member that reports the most local state', () => {
    const offsets = { 'a-0': { '0_0': 5 }, 'b-0': { '0_0': 90, '7_0': 1 }, 'c-0': { '0_0': 20 } };
    expect([...assign(groupOf('a-0', 'b-0', 'c-0'), topologyWith(1), 1, offsets).values()]).toEqual([
      NOTHING,
      { active: ['0_0'], standby: [] },
      { active: [], standby: ['0_0'] },
    ]);
  });

  test('keeps a standby where a task was active before it moved', () => {
    const topology = topologyWith(3);
    const after = assign(joined(assign(groupOf('a-0'), topology, 1), 'b-0', 'c-0'), topology, 1);
    expect(after.get('a-0')).toEqual({ active: ['0_0'], standby: [expect.stringMatching(/0_[12]/)] });
  });

  test('assigns 5,000 tasks with two standbys to 500 members', () => {
    const memberIds = Array.from({ length: 500 }, (_, at) => `p${at % 125}-${at}`);
    const assigned = [...assign(groupOf(...memberIds), topologyWith(2500, 0, 2500), 2).values()];
    expect(new Set(assigned.map(({ active }) => active.length))).toEqual(new Set([10]));
    expect(new Set(assigned.map(({ standby }) => standby.length))).toEqual(new Set([20]));
  });

  test('keeps its guarantees while members come and go and topics change', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const random = new SeededRandom(seed);
      const standbys = random.nextInt(3);
      let counts = Array.from({ length: 1 + random.nextInt(4) }, () => 1 + random.nextInt(10));
      let before = groupOf('p0-first');
      for (let step = 0; step < 8; step++) {
        const where = `seed ${seed}, step ${step}`;
        const stayed = new Map([...before].filter(() => random.nextInt(5) > 0));
        const added = Array.from({ length: 1 + random.nextInt(2) }, (_, at) => `p${random.nextInt(4)}-${step}.${at}`);
        before = joined(stayed, ...added);
        if (random.nextInt(4) === 0) counts = counts.map(() => 1 + random.nextInt(10));
        const topology = topologyWith(...counts);
        const after = assign(before, topology, standbys);
        expectValid(after, counts, standbys, where);
        expectSticky(before, after, where);
        expect(assign(new Map([...before].reverse()), topology, standbys), where).toEqual(after);
        expectSticky(after, assign(after, topology, standbys), where);
        before = after;
      }
    }
  });
});

function expectValid(group: Group, counts: readonly number[], standbys: number, where: string): void {
  const tasks = counts.flatMap((count, id) => Array.from({ length: count }, (_, number) => `${id}_${number}`)).sort();
  const held = [...group.values()];
  expect(held.flatMap(({ active }) => active).sort(), where).toEqual(tasks);
  expect(spread(held.map(({ active }) => active.length)), where).toBeLessThanOrEqual(1);

  const copies = Math.min(standbys, new Set([...group.keys()].map(processOf)).size - 1);
  const stateful = tasks.filter((id) => Number(id[0]) % 2 === 0);
  expect(held.flatMap(({ standby }) => standby).sort(), where).toEqual(
    stateful.flatMap((id) => Array(copies).fill(id)),
  );
  const placements = [...group].flatMap(([memberId, { active, standby }]) =>
    [...active, ...standby].map((id) => `${processOf(memberId)} ${id}`),
  );
  expect(new Set(placements).size, where).toBe(placements.length);
}

/** No balanced assignment leaves more active tasks where they were. */
function expectSticky(before: Group, after: Group, where: string): void {
  const tasks = new Set([...after.values()].flatMap(({ active }) => active));
  const share = Math.floor(tasks.size / after.size);
  const owned = [...before.values()].map(({ active }) => active.filter((id) => tasks.has(id)).length);
  const best =
    owned.reduce((sum, count) => sum + Math.min(count, share), 0) +
    Math.min(tasks.size % after.size, owned.filter((count) => count > share).length);
  const kept = [...after].flatMap(([id, { active }]) => active.filter((task) => before.get(id)!.active.includes(task)));
  expect(kept.length, where).toBe(best);
}
