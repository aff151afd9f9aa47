/**
 * The `sticky` assignor of streams groups. It is a pure function, and the order of the members does not affect it.
 *
 * - Every task is active on exactly one member. The members' numbers of active tasks differ by at most one.
 * - Within that balance, as many active tasks as possible stay with their members. A task that has to move prefers a
 *   process that already has its state.
 * - A task with a changelog gets `numStandbyReplicas` standbys, as far as there are processes. No process holds a task
 *   twice. Standbys also prefer existing state, and otherwise go to the members with the fewest tasks.
 *
 * As in Apache Kafka 4.4, racks and client tags have no influence.
 */
import { MinHeap } from '../../../../base/min-heap.ts';
import type { AssignedTasks, HeldTasks, StreamsMemberToAssign, TaskAssignmentInput } from './task-assignor.ts';

export const STICKY_ASSIGNOR = 'sticky';

interface Task {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly isStateful: boolean;
  /** The member on which the task was active. */
  owner: Member | null;
  /** The other members that have state for the task, with the most useful state first. */
  readonly replicas: { readonly member: Member; readonly isStandby: boolean; readonly offset: number }[];
  /** The processes that have been given the task in any role. */
  readonly placedOn: Set<Process>;
}

interface Member {
  readonly process: Process;
  readonly activeTasks: Map<string, Set<number>>;
  readonly standbyTasks: Map<string, Set<number>>;
  taskCount: number;
}

interface Process {
  readonly index: number;
  readonly members: Member[];
  taskCount: number;
  /** The position in `members` of the first member with the fewest tasks. */
  idlest: number;
}

type Role = keyof AssignedTasks;

/** Returns an assignment for every member. */
export function assignTasks(input: TaskAssignmentInput): ReadonlyMap<string, AssignedTasks> {
  const tasksById = newTasks(input);
  const processesById = new Map<string, Process>();
  const assignment = new Map<string, AssignedTasks>();
  for (const each of input.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))) {
    const process = processesById.get(each.processId) ?? {
      index: processesById.size,
      members: [],
      taskCount: 0,
      idlest: 0,
    };
    processesById.set(each.processId, process);
    const member: Member = { process, activeTasks: new Map(), standbyTasks: new Map(), taskCount: 0 };
    process.members.push(member);
    assignment.set(each.memberId, { activeTasks: member.activeTasks, standbyTasks: member.standbyTasks });
    noteState(member, each, tasksById);
  }
  if (assignment.size === 0) return assignment;

  const processes = [...processesById.values()];
  const tasks = [...tasksById.values()].flat();
  for (const { replicas } of tasks) {
    replicas.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || b.offset - a.offset);
  }
  placeCopies({ role: 'activeTasks', tasks, copies: 1, processes });
  const standbys = Math.min(input.numStandbyReplicas, processes.length - 1);
  if (standbys > 0) {
    placeCopies({
      role: 'standbyTasks',
      tasks: tasks.filter((task) => task.isStateful),
      copies: 1 + standbys,
      processes,
    });
  }
  return assignment;
}

function newTasks({ topology }: TaskAssignmentInput): Map<string, Task[]> {
  const tasks = new Map<string, Task[]>();
  if (topology.status !== null) return tasks;
  for (const [subtopologyId, { taskCount, stateChangelogTopics }] of topology.subtopologies ?? []) {
    const isStateful = stateChangelogTopics.length > 0;
    const newTask = (_: unknown, partition: number): Task => ({
      subtopologyId,
      partition,
      isStateful,
      owner: null,
      replicas: [],
      placedOn: new Set(),
    });
    tasks.set(subtopologyId, Array.from({ length: taskCount }, newTask));
  }
  return tasks;
}

/** Records which tasks the member has state for. Tasks that the topology lacks are ignored. */
function noteState(member: Member, held: StreamsMemberToAssign, tasks: ReadonlyMap<string, readonly Task[]>): void {
  const known = (ids: HeldTasks): Task[] =>
    [...ids].flatMap(([id, numbers]) => [...numbers.keys()].flatMap((number) => tasks.get(id)?.[number] ?? []));
  for (const task of known(held.activeTasks)) task.owner ??= member;

  const standbys = new Set(known(held.standbyTasks));
  const offsets = new Map([...standbys].map((task) => [task, 0]));
  for (const { subtopologyId, partition, offset } of held.taskOffsets) {
    const task = tasks.get(subtopologyId)?.[partition];
    if (task !== undefined) offsets.set(task, offset);
  }
  for (const [task, offset] of offsets) task.replicas.push({ member, isStandby: standbys.has(task), offset });
}

interface Round {
  readonly role: Role;
  /** Sorted by subtopology. */
  readonly tasks: readonly Task[];
  /** On how many processes each task is after this round. */
  readonly copies: number;
  readonly processes: readonly Process[];
}

function placeCopies(round: Round): void {
  const { role, tasks, copies } = round;
  const claimCapacity = evenShares(round);
  const offer = (task: Task, member: Member): void => {
    if (task.placedOn.size < copies && !task.placedOn.has(member.process) && claimCapacity(member)) {
      place(task, member, role);
    }
  };
  const holdersOf = ({ owner, replicas }: Task): Member[] => [
    ...(owner === null ? [] : [owner]),
    ...replicas.map(({ member }) => member),
  ];

  // The subtopologies are interleaved, so that a member that must give up tasks keeps some of each subtopology.
  const interleaved = tasks.toSorted((a, b) => a.partition - b.partition);
  for (const task of interleaved) {
    if (role === 'standbyTasks') {
      for (const { member, isStandby } of task.replicas) if (isStandby) offer(task, member);
    } else if (task.owner !== null) offer(task, task.owner);
  }
  for (const task of interleaved) {
    if (task.placedOn.size === copies) continue;
    for (const member of holdersOf(task)) {
      offer(task, member);
      offer(task, idlestOf(member.process));
    }
  }
  placeOnIdlest(round);
}

/**
 * Returns a function that claims capacity for one more task on a member. Every member's share is the average, rounded
 * down. The remainder allows that many members one more task, and goes to those that ask first.
 */
function evenShares({ tasks, copies, processes }: Round): (member: Member) => boolean {
  const members = processes.flatMap((process) => process.members);
  let total = 0;
  for (const { taskCount } of processes) total += taskCount;
  for (const { placedOn } of tasks) total += copies - placedOn.size;
  const share = Math.floor(total / members.length);
  let remainder = (total % members.length) - members.filter(({ taskCount }) => taskCount > share).length;
  return ({ taskCount }) => taskCount < share || (taskCount === share && remainder-- > 0);
}

/** Consecutive tasks go to different members, which spreads each subtopology over the group. */
function placeOnIdlest({ role, tasks, copies, processes }: Round): void {
  const byLoad = new MinHeap<Process>(
    (a, b) =>
      idlestOf(a).taskCount - idlestOf(b).taskCount ||
      a.taskCount / a.members.length - b.taskCount / b.members.length ||
      a.index - b.index,
    processes,
  );
  for (const task of tasks) {
    const taken: Process[] = [];
    while (task.placedOn.size < copies) {
      const process = byLoad.pop()!;
      taken.push(process);
      if (!task.placedOn.has(process)) place(task, idlestOf(process), role);
    }
    for (const process of taken) byLoad.push(process);
  }
}

function idlestOf({ members, idlest }: Process): Member {
  return members[idlest]!;
}

function place(task: Task, member: Member, role: Role): void {
  const { process } = member;
  const numbers = member[role].get(task.subtopologyId) ?? new Set();
  member[role].set(task.subtopologyId, numbers.add(task.partition));
  task.placedOn.add(process);
  member.taskCount++;
  process.taskCount++;
  if (member !== idlestOf(process)) return;
  // Earlier members have more tasks than this one had, so the next member with its former count is the idlest. If
  // there is none, the minimum has risen by one and the search starts over.
  const { members } = process;
  let next = process.idlest + 1;
  while (next < members.length && members[next]!.taskCount >= member.taskCount) next++;
  process.idlest = next < members.length ? next : members.findIndex(({ taskCount }) => taskCount === member.taskCount);
}
