/**
 * The `sticky` assignor of streams groups. It is a pure function, and the order of the members does not affect it.
 *
 * - Every task is active on exactly one member. The members' numbers of active tasks differ by at most one.
 * - Within that balance, as many active tasks as possible stay with their members. A task that has to move prefers a
 *   process that already has its state.
 * - A task with a changelog gets `numStandbyReplicas` standbys, as far as there are processes. No process holds a task
 *   twice. Standbys also prefer existing state, and otherwise go to the members with the fewest tasks.
 *
 * As in Apache Kafka 4.4, racks and client tags have no influence, and there are no warm-up tasks.
 */
import { MinHeap } from '../../../../base/min-heap.ts';
import type { TaskOffset } from '../streams-group.ts';
import { type TaskId, type TaskRole, type Tasks, taskId } from '../tasks.ts';
import type { ConfiguredTopology } from '../topology/configured-topology.ts';

export const STICKY_ASSIGNOR = 'sticky';

export interface StreamsMemberToAssign {
  readonly memberId: string;
  /** The members of one process are threads that share a state directory. */
  readonly processId: string;
  /** The member's current assignment. As in Kafka, this is not its previous target assignment. */
  readonly assigned: Tasks;
  /** The local state that the member last reported, which may include tasks that it is not assigned. */
  readonly taskOffsets: readonly TaskOffset[];
}

export interface TaskAssignmentInput {
  readonly members: readonly StreamsMemberToAssign[];
  /** If the topology is not ready, no member gets a task. */
  readonly topology: ConfiguredTopology;
  readonly numStandbyReplicas: number;
}

interface Task {
  readonly id: TaskId;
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
  readonly tasks: Map<TaskId, TaskRole>;
}

interface Process {
  readonly index: number;
  readonly members: Member[];
  taskCount: number;
  /** The position in `members` of the first member with the fewest tasks. */
  idlest: number;
}

/** Returns an assignment for every member. */
export function assignTasks(input: TaskAssignmentInput): ReadonlyMap<string, Tasks> {
  const tasksById = newTasks(input);
  const processesById = new Map<string, Process>();
  const assignment = new Map<string, Tasks>();
  // Ties go to the earlier member, so sorting makes the result independent of the order of the joins.
  for (const each of input.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))) {
    const process = processesById.getOrInsertComputed(each.processId, () => ({
      index: processesById.size,
      members: [],
      taskCount: 0,
      idlest: 0,
    }));
    const member: Member = { process, tasks: new Map() };
    process.members.push(member);
    assignment.set(each.memberId, member.tasks);
    noteState(member, each, tasksById);
  }
  if (assignment.size === 0) return assignment;

  const processes = [...processesById.values()];
  const tasks = [...tasksById.values()];
  // A standby's state is kept current, and among other copies the highest offset leaves the least to restore.
  for (const { replicas } of tasks) {
    replicas.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || b.offset - a.offset);
  }

  // Active tasks are placed first, because they do the work: a standby must not take their capacity or their process.
  placeCopies({ role: 'active', tasks, copies: 1, processes });
  const standbys = Math.min(input.numStandbyReplicas, processes.length - 1);
  if (standbys > 0) {
    const stateful = tasks.filter(({ isStateful }) => isStateful);
    levelStandbys(placeCopies({ role: 'standby', tasks: stateful, copies: 1 + standbys, processes }), processes);
  }
  return assignment;
}

function newTasks({ topology }: TaskAssignmentInput): Map<TaskId, Task> {
  const tasks = new Map<TaskId, Task>();
  if (topology.status !== null) return tasks;
  for (const [subtopologyId, { taskCount, stateChangelogTopics }] of topology.subtopologies ?? []) {
    const isStateful = stateChangelogTopics.length > 0;
    for (let partition = 0; partition < taskCount; partition++) {
      const id = taskId(subtopologyId, partition);
      tasks.set(id, { id, partition, isStateful, owner: null, replicas: [], placedOn: new Set() });
    }
  }
  return tasks;
}

/** Records which tasks the member has state for. Tasks that the topology lacks are ignored. */
function noteState(
  member: Member,
  { assigned, taskOffsets }: StreamsMemberToAssign,
  tasks: ReadonlyMap<TaskId, Task>,
): void {
  const offsets = new Map(taskOffsets.map((each) => [taskId(each.subtopologyId, each.partition), each.offset]));
  for (const id of new Set([...assigned.keys(), ...offsets.keys()])) {
    const task = tasks.get(id);
    const role = assigned.get(id);
    if (task === undefined) continue;
    if (role === 'active') task.owner ??= member;
    else task.replicas.push({ member, isStandby: role === 'standby', offset: offsets.get(id) ?? 0 });
  }
}

interface Round {
  readonly role: TaskRole;
  /** Sorted by subtopology. */
  readonly tasks: readonly Task[];
  /** On how many processes each task is after this round. */
  readonly copies: number;
  readonly processes: readonly Process[];
}

interface Placement {
  readonly task: Task;
  readonly member: Member;
}

/** Returns the placements in the order in which they were made, so those that reuse state are first. */
function placeCopies(round: Round): Placement[] {
  const { role, tasks, copies } = round;
  const placements: Placement[] = [];
  const claimCapacity = evenShares(round);
  const offer = (task: Task, member: Member): void => {
    if (task.placedOn.size < copies && !task.placedOn.has(member.process) && claimCapacity(member)) {
      placements.push(place(task, member, role));
    }
  };
  const holdersOf = ({ owner, replicas }: Task): Member[] => [
    ...(owner === null ? [] : [owner]),
    ...replicas.map(({ member }) => member),
  ];

  // The subtopologies are interleaved, so that a member that must give up tasks keeps some of each subtopology.
  const interleaved = tasks.toSorted((a, b) => a.partition - b.partition);
  for (const task of interleaved) {
    if (role === 'standby') {
      for (const { member, isStandby } of task.replicas) if (isStandby) offer(task, member);
    } else if (task.owner !== null) offer(task, task.owner);
  }

  // What could not stay goes where its state is. Another thread of that process will do, because they share a state directory.
  for (const task of interleaved) {
    if (task.placedOn.size === copies) continue;
    for (const member of holdersOf(task)) {
      offer(task, member);
      offer(task, idlestOf(member.process));
    }
  }

  // The remaining tasks have found no room near their state, so only the load matters.
  return placements.concat(placeOnIdlest(round));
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
  let remainder = (total % members.length) - members.filter((member) => loadOf(member) > share).length;
  return (member) => loadOf(member) < share || (loadOf(member) === share && remainder-- > 0);
}

/** Consecutive tasks go to different members, which spreads each subtopology over the group. */
function placeOnIdlest({ role, tasks, copies, processes }: Round): Placement[] {
  const placements: Placement[] = [];
  const byLoad = new MinHeap<Process>(
    (a, b) =>
      loadOf(idlestOf(a)) - loadOf(idlestOf(b)) ||
      a.taskCount / a.members.length - b.taskCount / b.members.length ||
      a.index - b.index,
    processes,
  );
  for (const task of tasks) {
    const taken: Process[] = [];
    while (task.placedOn.size < copies) {
      const process = byLoad.pop()!;
      taken.push(process);
      if (!task.placedOn.has(process)) placements.push(place(task, idlestOf(process), role));
    }
    for (const process of taken) byLoad.push(process);
  }
  return placements;
}

/**
 * The last standbys may have gone to busy members, because the idle members' processes already held those tasks. This
 * pass moves other standbys from the busy members to the idle ones. It is the last step, so it does not update the processes.
 */
function levelStandbys(placements: readonly Placement[], processes: readonly Process[]): void {
  const members = processes.flatMap((process) => process.members).sort((a, b) => loadOf(a) - loadOf(b));
  const fewest = loadOf(members[0]!);
  for (const { task, member: busy } of placements.toReversed()) {
    if (loadOf(busy) < fewest + 2) continue;
    const idle = members.find(
      (each) => loadOf(each) < loadOf(busy) - 1 && (each.process === busy.process || !task.placedOn.has(each.process)),
    );
    if (idle === undefined) continue;
    busy.tasks.delete(task.id);
    task.placedOn.delete(busy.process);
    idle.tasks.set(task.id, 'standby');
    task.placedOn.add(idle.process);
  }
}

function idlestOf({ members, idlest }: Process): Member {
  return members[idlest]!;
}

function place(task: Task, member: Member, role: TaskRole): Placement {
  const { process } = member;
  member.tasks.set(task.id, role);
  task.placedOn.add(process);
  process.taskCount++;
  if (member === idlestOf(process)) advanceIdlest(process);
  return { task, member };
}

/**
 * Called after the idlest member has been given a task. The members before it were already busier, so the search
 * continues after it. If no member has its former load, the minimum has risen by one and the search starts over.
 */
function advanceIdlest(process: Process): void {
  const { members } = process;
  const load = loadOf(idlestOf(process));
  let next = process.idlest + 1;
  while (next < members.length && loadOf(members[next]!) >= load) next++;
  process.idlest = next < members.length ? next : members.findIndex((member) => loadOf(member) === load);
}

function loadOf({ tasks }: Member): number {
  return tasks.size;
}
