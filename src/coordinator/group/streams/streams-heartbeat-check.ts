/** Validates the fields of a StreamsGroupHeartbeat request. The checks of each function run in Kafka's order. */
import { counted } from '../../../base/phrases.ts';
import { KafkaError } from '../../../wire/errors.ts';
import { checkHeartbeatIds, invalidRequest, type Rejection } from '../modern/heartbeat-errors.ts';
import { JOIN_GROUP_MEMBER_EPOCH, LEAVE_GROUP_STATIC_MEMBER_EPOCH } from '../modern/member-checks.ts';
import { ownedTasksOf, type StreamsHeartbeatInput } from './streams-commands.ts';
import { reportSizeProblem } from './streams-limits.ts';
import type { StreamsMember } from './streams-member.ts';
import { listedTasks, TASK_ROLES, taskId } from './tasks.ts';
import type { ConfiguredTopology } from './topology/configured-topology.ts';
import { checkChangelogTopics, checkNoSourcePatterns } from './topology/topology.ts';

/** Makes the checks that do not depend on the group's state. */
export function validateStreamsHeartbeat(input: StreamsHeartbeatInput): Rejection | null {
  const { memberEpoch, topology } = input;
  const unsupported = topology && checkNoSourcePatterns(topology);
  if (unsupported !== null) return unsupported;
  const blank = checkHeartbeatIds('streams', input);
  if (blank !== null) return blank;
  const tooLarge = reportSizeProblem(input);
  if (tooLarge !== null) return invalidRequest(tooLarge);
  const lists = [input.activeTasks, input.standbyTasks, input.warmupTasks];
  if (memberEpoch === JOIN_GROUP_MEMBER_EPOCH) {
    if (input.rebalanceTimeoutMs === -1) return invalidRequest('A joining member must set RebalanceTimeoutMs.');
    if (lists.some((list) => list?.length !== 0)) {
      return invalidRequest(
        'A joining member runs no tasks. Send empty lists in ActiveTasks, StandbyTasks and WarmupTasks.',
      );
    }
    return topology === null
      ? invalidRequest('A joining member must send its Topology.')
      : checkChangelogTopics(topology);
  }
  if (memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH && input.instanceId === null) {
    return invalidRequest('Only a static member can leave temporarily. Set InstanceId.');
  }
  if (memberEpoch < LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
    return invalidRequest(
      `MemberEpoch ${memberEpoch} is out of range. Send the current epoch, 0 to join, or -1 or -2 to leave.`,
    );
  }
  if (lists.some((list) => list !== null) && lists.includes(null)) {
    return invalidRequest('A task-type is missing. Send all of ActiveTasks, StandbyTasks and WarmupTasks, or none.');
  }
  return topology === null
    ? null
    : invalidRequest('Only a joining member sends a Topology. Send null in later heartbeats.');
}

/** Throws if the member reports a task that the topology does not have, or two offsets for one task. */
export function checkReportedTasks(input: StreamsHeartbeatInput, { status, subtopologies }: ConfiguredTopology): void {
  const owned = status === null ? ownedTasksOf(input) : null;
  for (const { subtopologyId, partitions } of TASK_ROLES.flatMap((role) => owned?.[`${role}Tasks`] ?? [])) {
    const taskCount = subtopologies?.get(subtopologyId)?.taskCount;
    const unknown = partitions.find((partition) => partition < 0 || partition >= (taskCount ?? 0));
    if (taskCount !== undefined && unknown === undefined) continue;
    const problem =
      taskCount === undefined
        ? `The group's topology has no subtopology ${subtopologyId}`
        : `Subtopology ${subtopologyId} has ${counted(taskCount, 'task')}, and none has the number ${unknown}`;
    throw new KafkaError('INVALID_REQUEST', `${problem}. Report only assigned tasks.`);
  }
  for (const offsets of [input.taskOffsets, input.taskEndOffsets]) {
    const seen = new Set<string>();
    for (const { subtopologyId, partition } of offsets ?? []) {
      const task = taskId(subtopologyId, partition);
      if (seen.has(task)) {
        const message = `Task ${partition} of subtopology ${subtopologyId} has two offsets. Send only one.`;
        throw new KafkaError('INVALID_REQUEST', message);
      }
      seen.add(task);
    }
  }
}

/** Returns false if the heartbeat does not report the member's tasks. */
export function runsOnlyAssignedTasks(input: StreamsHeartbeatInput, member: StreamsMember): boolean {
  const owned = ownedTasksOf(input);
  return owned !== null && [...listedTasks(owned)].every(([task, role]) => member.assigned.get(task) === role);
}
