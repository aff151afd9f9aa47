/** A member of a streams group, and its conversion to and from records. */
import type { StreamsGroupCurrentMemberAssignmentValue } from '../../../wire/schema/streams-group-current-member-assignment-record.ts';
import type { StreamsGroupMemberMetadataValue } from '../../../wire/schema/streams-group-member-metadata-record.ts';
import type { StreamsGroupRecord } from '../modern/modern-records.ts';
import { NO_TASKS, sameEntries, type TaskId, type Tasks, taskId, taskLists, tasksFromLists } from './tasks.ts';

export type StreamsMemberState = 'STABLE' | 'UNREVOKED_TASKS' | 'UNRELEASED_TASKS' | 'UNKNOWN';

export interface UserEndpoint {
  readonly host: string;
  readonly port: number;
}

/** What a member reports about itself. */
export interface StreamsMemberMetadata {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly topologyEpoch: number;
  /** Each stream thread is a member. The threads of one application instance share a process id and its state stores. */
  readonly processId: string;
  /** The member's `application.server`, at which it serves interactive queries. */
  readonly userEndpoint: UserEndpoint | null;
  readonly clientTags: ReadonlyMap<string, string>;
}

/** How far a member has progressed towards its target assignment. */
export interface StreamsMemberAssignment {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: StreamsMemberState;
  readonly assigned: Tasks;
  readonly pendingRevocation: Tasks;
  /** The epoch in which the member received each active task of `assigned` and `pendingRevocation`. */
  readonly activeSince: ReadonlyMap<TaskId, number>;
}

export interface StreamsMember extends StreamsMemberMetadata, StreamsMemberAssignment {
  readonly memberId: string;
}

export const NO_ASSIGNMENT: StreamsMemberAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: 'STABLE',
  assigned: NO_TASKS,
  pendingRevocation: NO_TASKS,
  activeSince: new Map(),
};

const STATE_CODES: Readonly<Record<StreamsMemberState, number>> = {
  STABLE: 1,
  UNREVOKED_TASKS: 2,
  UNRELEASED_TASKS: 3,
  UNKNOWN: 127,
};
const KNOWN_STATES = ['STABLE', 'UNREVOKED_TASKS', 'UNRELEASED_TASKS'] as const;

export function newStreamsMember(memberId: string): StreamsMember {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: new Map(),
    ...NO_ASSIGNMENT,
  };
}

/** Compares the metadata that an assignor may use. */
export function samePlacement(a: StreamsMemberMetadata, b: StreamsMemberMetadata): boolean {
  return (
    a.topologyEpoch === b.topologyEpoch &&
    a.rackId === b.rackId &&
    a.processId === b.processId &&
    sameEntries(a.clientTags, b.clientTags)
  );
}

export function sameEndpoint(a: StreamsMemberMetadata, b: StreamsMemberMetadata): boolean {
  return a.userEndpoint?.host === b.userEndpoint?.host && a.userEndpoint?.port === b.userEndpoint?.port;
}

export function sameMetadata(a: StreamsMemberMetadata, b: StreamsMemberMetadata): boolean {
  return (
    samePlacement(a, b) &&
    sameEndpoint(a, b) &&
    a.instanceId === b.instanceId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs
  );
}

export function sameAssignment(a: StreamsMemberAssignment, b: StreamsMemberAssignment): boolean {
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    sameEntries(a.assigned, b.assigned) &&
    sameEntries(a.pendingRevocation, b.pendingRevocation) &&
    sameEntries(a.activeSince, b.activeSince)
  );
}

export function metadataFrom(value: StreamsGroupMemberMetadataValue): StreamsMemberMetadata {
  return { ...value, clientTags: new Map(value.clientTags.map((tag) => [tag.key, tag.value])) };
}

/**
 * A record of an older release has no assignment epochs. The member epoch is used instead, because no task can have
 * been assigned in a later epoch.
 */
export function assignmentFrom(value: StreamsGroupCurrentMemberAssignmentValue): StreamsMemberAssignment {
  const activeSince = new Map<TaskId, number>();
  for (const list of [value.activeTasksPendingRevocation, value.activeTasks]) {
    for (const { subtopologyId, partitions, assignmentEpochs } of list) {
      const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : [];
      for (const [i, partition] of partitions.entries()) {
        activeSince.set(taskId(subtopologyId, partition), epochs[i] ?? value.memberEpoch);
      }
    }
  }
  return {
    memberEpoch: value.memberEpoch,
    previousMemberEpoch: value.previousMemberEpoch,
    state: KNOWN_STATES.find((state) => STATE_CODES[state] === value.state) ?? 'UNKNOWN',
    assigned: tasksFromLists(value),
    pendingRevocation: tasksFromLists({
      activeTasks: value.activeTasksPendingRevocation,
      standbyTasks: value.standbyTasksPendingRevocation,
      warmupTasks: value.warmupTasksPendingRevocation,
    }),
    activeSince,
  };
}

export function newMemberRecord(groupId: string, member: StreamsMember): StreamsGroupRecord {
  return {
    kind: 'streamsMember',
    groupId,
    memberId: member.memberId,
    value: {
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      topologyEpoch: member.topologyEpoch,
      processId: member.processId,
      userEndpoint: member.userEndpoint,
      clientTags: [...member.clientTags.keys()].sort().map((key) => ({ key, value: member.clientTags.get(key)! })),
    },
  };
}

export function newTargetRecord(groupId: string, memberId: string, target: Tasks): StreamsGroupRecord {
  return { kind: 'streamsTarget', groupId, memberId, value: taskLists(target) };
}

export function newCurrentRecord(groupId: string, member: StreamsMember): StreamsGroupRecord {
  type Entry = { subtopologyId: string; partitions: number[] };
  const withEpochs = ({ subtopologyId, partitions }: Entry) => ({
    subtopologyId,
    partitions,
    assignmentEpochs: partitions.map((partition) => member.activeSince.get(taskId(subtopologyId, partition))!),
  });
  const withoutEpochs = (entry: Entry) => ({ ...entry, assignmentEpochs: [] });
  const assigned = taskLists(member.assigned);
  const revoking = taskLists(member.pendingRevocation);
  return {
    kind: 'streamsCurrent',
    groupId,
    memberId: member.memberId,
    value: {
      memberEpoch: member.memberEpoch,
      previousMemberEpoch: member.previousMemberEpoch,
      state: STATE_CODES[member.state],
      activeTasks: assigned.activeTasks.map(withEpochs),
      standbyTasks: assigned.standbyTasks.map(withoutEpochs),
      warmupTasks: assigned.warmupTasks.map(withoutEpochs),
      activeTasksPendingRevocation: revoking.activeTasks.map(withEpochs),
      standbyTasksPendingRevocation: revoking.standbyTasks.map(withoutEpochs),
      warmupTasksPendingRevocation: revoking.warmupTasks.map(withoutEpochs),
    },
  };
}
