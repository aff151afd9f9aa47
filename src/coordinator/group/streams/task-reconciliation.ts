/**
 * Moves a member of a streams group one step towards its target assignment.
 *
 *     STABLE ──must give up tasks──▶ UNREVOKED_TASKS ──heartbeat without those tasks──┐
 *        │                                                                            │
 *        ├──some tasks are held by others──▶ UNRELEASED_TASKS ◀───────────────────────┤
 *        └──otherwise──▶ STABLE in the target's epoch ◀──all are released──┘◀─────────┘
 *
 * Invariants:
 * - A task is active on at most one member.
 * - At most one member of a process holds a task, in any role, because the members share the task's state directory.
 * - A member receives no further task, and does not reach the target's epoch, until it has given up its old tasks.
 *
 * A member that changes the role of a task keeps the task open, so that its state stays in memory.
 */
import { KafkaError } from '../../../wire/errors.ts';
import { isReconciledTo } from '../modern/modern-group.ts';
import type { TaskHolder } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import { listedTasks, NO_TASKS, sameEntries, type TaskId, type TaskLists, type TaskRole, type Tasks } from './tasks.ts';

export interface Reconciliation {
  readonly targetEpoch: number;
  readonly target: Tasks;
  /** The tasks that the member runs, or `null` if its heartbeat does not report them. */
  readonly owned: TaskLists | null;
  /** The id under which `holdersOf` knows the member. For a returning static member, that is its previous id. */
  readonly storedId: string;
  readonly holdersOf: (task: TaskId) => readonly TaskHolder[];
  readonly processOf: (memberId: string) => string | undefined;
}

export function reconcile(member: StreamsMember, input: Reconciliation): StreamsMember {
  // Apache Kafka can leave a returning static member in the target's epoch without the target's tasks.
  if (isReconciledTo(member, input.targetEpoch) && sameEntries(member.assigned, input.target)) return member;
  const { owned } = input;
  switch (member.state) {
    case 'STABLE':
    case 'UNRELEASED_TASKS':
      return step(member, member.memberEpoch, input);
    case 'UNREVOKED_TASKS':
      return mayRunAny(owned, member.pendingRevocation) ? member : step(member, member.memberEpoch + 1, input);
    case 'UNKNOWN':
      // A later release wrote the state. It can be left safely only by a member that runs nothing.
      if (owned !== null && listedTasks(owned).next().done === true) return step(member, input.targetEpoch, input);
      throw new KafkaError(
        'FENCED_MEMBER_EPOCH',
        'The member has a state that this release does not know. Close every task and join the group again.',
      );
  }
}

/** `revokingEpoch` is the member's epoch if it has to give up tasks first. */
function step(member: StreamsMember, revokingEpoch: number, input: Reconciliation): StreamsMember {
  const { target, targetEpoch } = input;
  const assigned = new Map<TaskId, TaskRole>();
  const revoking = new Map([...member.assigned].filter(([task]) => !target.has(task)));
  const grants = new Map<TaskId, TaskRole>();
  let isWaiting = false;
  for (const [task, role] of target) {
    const held = member.assigned.get(task);
    if (held === role) {
      assigned.set(task, role);
      continue;
    }
    const isFree = isFreeFor(member, task, role, input);
    isWaiting ||= !isFree;
    if (held === undefined || role === 'active') {
      if (isFree) grants.set(task, role);
      // A standby or warm-up task keeps catching up until it is promoted.
      if (held !== undefined) assigned.set(task, held);
    } else {
      if (isFree) assigned.set(task, role);
      // Even if an active task continues as a standby, the member must confirm that it has stopped processing.
      if (held === 'active' || !isFree) revoking.set(task, held);
    }
  }

  const mustRevoke = revoking.size > 0 && mayRunAny(input.owned, revoking);
  if (!mustRevoke) for (const [task, role] of grants) assigned.set(task, role);
  const pendingRevocation = mustRevoke ? revoking : NO_TASKS;
  const activeSince = new Map<TaskId, number>();
  for (const [task, role] of [...assigned, ...pendingRevocation]) {
    if (role !== 'active') continue;
    activeSince.set(task, member.assigned.get(task) === 'active' ? member.activeSince.get(task)! : targetEpoch);
  }
  return {
    ...member,
    memberEpoch: mustRevoke ? revokingEpoch : targetEpoch,
    previousMemberEpoch: member.memberEpoch,
    state: mustRevoke ? 'UNREVOKED_TASKS' : isWaiting ? 'UNRELEASED_TASKS' : 'STABLE',
    assigned,
    pendingRevocation,
    activeSince,
  };
}

function isFreeFor(member: StreamsMember, task: TaskId, role: TaskRole, input: Reconciliation): boolean {
  const held = member.assigned.get(task);
  // Only a standby can take over from an active task in place.
  if (held === 'active' && role === 'warmup') return false;
  return input.holdersOf(task).every((holder) => {
    if (holder.memberId === input.storedId) return holder.role === held;
    if (role === 'active' && holder.role === 'active') return false;
    return input.processOf(holder.memberId) !== member.processId;
  });
}

function mayRunAny(owned: TaskLists | null, tasks: Tasks): boolean {
  return owned === null || [...listedTasks(owned)].some(([task, role]) => tasks.get(task) === role);
}
