/**
 * The state of a streams group (KIP-1071). Everything except `soft` is replayed from the log, and can be read as of an
 * earlier log offset.
 *
 *     Empty ──join──▶ NotReady (topics are missing or do not fit the topology) ──▶ Assigning (group epoch >
 *     assignment epoch) ──▶ Reconciling (members converge) ──▶ Stable
 *
 * Compaction keeps only the last record of each key, so a group's records may be replayed in any order, and a tombstone
 * may name something that does not exist. Replay therefore relies on no other record.
 */

import type { Offset } from '../../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import type { StreamsGroupMetadataValue } from '../../../wire/schema/streams-group-metadata-record.ts';
import type { StreamsGroupTopologyValue } from '../../../wire/schema/streams-group-topology-record.ts';
import type { StreamsGroupRecord } from '../modern/modern-records.ts';
import {
  assignmentFrom,
  isReconciledTo,
  memberTombstones,
  metadataFrom,
  NO_ASSIGNMENT,
  newStreamsMember,
  type StreamsMember,
  type StreamsMemberAssignment,
  type StreamsMemberMetadata,
} from './streams-member.ts';
import { NO_TASKS, type TaskId, type TaskRole, type Tasks, tasksFromLists } from './tasks.ts';

export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

export interface TargetEpoch {
  readonly assignmentEpoch: number;
  /** When the target assignment was computed, in milliseconds, or 0 if the next one need not wait. */
  readonly assignmentTimestamp: number;
}

/** A member holds a task as long as the task is assigned to it or is pending revocation. */
export interface TaskHolder {
  readonly memberId: string;
  readonly role: TaskRole;
}

export interface TaskOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: number;
}

/** For each task, the sums of the changelog offsets that a member has restored, and of the changelogs' end offsets. */
export interface ReportedOffsets {
  readonly taskOffsets: readonly TaskOffset[];
  readonly taskEndOffsets: readonly TaskOffset[];
}

/** The state that Kafka's records have no fields for. It is lost when the coordinator moves. */
export interface StreamsSoftState {
  /** The member that asked the whole application to shut down. The request ends when the group becomes empty. */
  shutdownRequestedBy: string | null;
  /** Increases whenever a member's endpoint, or the tasks behind an endpoint, change. */
  endpointInformationEpoch: number;
  readonly reportedOffsets: Map<string, ReportedOffsets>;
  /** Since when each member has reported other tasks than those that are assigned to it. */
  readonly disagreesSinceMs: Map<string, number>;
}

const FIRST_EPOCH = 1;
const FIRST_METADATA: StreamsGroupMetadataValue = {
  epoch: FIRST_EPOCH,
  metadataHash: 0,
  validatedTopologyEpoch: -1,
  lastAssignmentConfigs: [],
  storedDescriptionTopologyEpoch: -1,
  failedDescriptionTopologyEpoch: -1,
};
const FIRST_TARGET_EPOCH: TargetEpoch = { assignmentEpoch: FIRST_EPOCH, assignmentTimestamp: 0 };
const NO_OFFSETS: ReportedOffsets = { taskOffsets: [], taskEndOffsets: [] };

export class StreamsGroup {
  readonly kind = 'streams';
  readonly groupId: string;
  readonly soft: StreamsSoftState = {
    shutdownRequestedBy: null,
    endpointInformationEpoch: 0,
    reportedOffsets: new Map(),
    disagreesSinceMs: new Map(),
  };
  readonly #metadata: TimelineMap<'value', StreamsGroupMetadataValue>;
  readonly #targetEpoch: TimelineMap<'value', TargetEpoch>;
  readonly #topology: TimelineMap<'value', StreamsGroupTopologyValue>;
  readonly #members: TimelineMap<string, StreamsMember>;
  /** The member id for each instance id. */
  readonly #staticMembers: TimelineMap<string, string>;
  readonly #targets: TimelineMap<string, Tasks>;
  readonly #holders: TimelineMap<TaskId, readonly TaskHolder[]>;

  constructor(groupId: string, registry: SnapshotRegistry) {
    this.groupId = groupId;
    this.#metadata = new TimelineMap(registry);
    this.#targetEpoch = new TimelineMap(registry);
    this.#topology = new TimelineMap(registry);
    this.#members = new TimelineMap(registry);
    this.#staticMembers = new TimelineMap(registry);
    this.#targets = new TimelineMap(registry);
    this.#holders = new TimelineMap(registry);
  }

  /** Returns the group epoch, and the inputs for which it was last bumped. */
  metadata(atOffset?: Offset): StreamsGroupMetadataValue {
    return this.#metadata.get('value', atOffset) ?? FIRST_METADATA;
  }

  targetEpoch(atOffset?: Offset): TargetEpoch {
    return this.#targetEpoch.get('value', atOffset) ?? FIRST_TARGET_EPOCH;
  }

  /** The first member sets the topology, which then stays until the group is deleted. */
  topology(atOffset?: Offset): StreamsGroupTopologyValue | undefined {
    return this.#topology.get('value', atOffset);
  }

  get memberCount(): number {
    return this.#members.size;
  }

  member(memberId: string, atOffset?: Offset): StreamsMember | undefined {
    return this.#members.get(memberId, atOffset);
  }

  members(atOffset?: Offset): IterableIterator<StreamsMember> {
    return this.#members.values(atOffset);
  }

  staticMember(instanceId: string): StreamsMember | undefined {
    const memberId = this.#staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.#members.get(memberId);
  }

  target(memberId: string, atOffset?: Offset): Tasks {
    return this.#targets.get(memberId, atOffset) ?? NO_TASKS;
  }

  hasTarget(memberId: string): boolean {
    return this.#targets.has(memberId);
  }

  holdersOf(task: TaskId): readonly TaskHolder[] {
    return this.#holders.get(task) ?? [];
  }

  reportedOffsets(memberId: string): ReportedOffsets {
    return this.soft.reportedOffsets.get(memberId) ?? NO_OFFSETS;
  }

  forgetSoftStateOf(memberId: string): void {
    this.soft.reportedOffsets.delete(memberId);
    this.soft.disagreesSinceMs.delete(memberId);
  }

  state(atOffset?: Offset): StreamsGroupState {
    const members = [...this.members(atOffset)];
    if (members.length === 0) return 'Empty';
    const { epoch, validatedTopologyEpoch } = this.metadata(atOffset);
    if (this.topology(atOffset)?.epoch !== validatedTopologyEpoch) return 'NotReady';
    const { assignmentEpoch } = this.targetEpoch(atOffset);
    if (epoch > assignmentEpoch) return 'Assigning';
    return members.every((member) => isReconciledTo(member, assignmentEpoch)) ? 'Stable' : 'Reconciling';
  }

  /** Returns the tombstones that delete the group, in the order that Kafka's replay requires. */
  tombstones(): StreamsGroupRecord[] {
    const { groupId } = this;
    const memberIds = new Set([...this.#members.keys(), ...this.#targets.keys()]);
    return [
      ...[...memberIds].flatMap((memberId) => memberTombstones(groupId, memberId)),
      { kind: 'streamsTargetEpoch', groupId, value: null },
      { kind: 'streamsEpoch', groupId, value: null },
      { kind: 'streamsTopology', groupId, value: null },
    ];
  }

  replay(record: StreamsGroupRecord): void {
    switch (record.kind) {
      case 'streamsEpoch':
        setOrDelete(this.#metadata, 'value', record.value);
        return;
      case 'streamsTargetEpoch':
        setOrDelete(this.#targetEpoch, 'value', record.value);
        return;
      case 'streamsTopology':
        setOrDelete(this.#topology, 'value', record.value);
        return;
      case 'streamsTarget':
        setOrDelete(this.#targets, record.memberId, record.value && tasksFromLists(record.value));
        return;
      case 'streamsMember':
        if (record.value === null) this.#removeMember(record.memberId);
        else this.#putMetadata(record.memberId, metadataFrom(record.value));
        return;
      case 'streamsCurrent':
        if (record.value !== null) this.#putAssignment(record.memberId, assignmentFrom(record.value));
        else if (this.#members.has(record.memberId)) this.#putAssignment(record.memberId, NO_ASSIGNMENT);
        return;
    }
  }

  #putMetadata(memberId: string, metadata: StreamsMemberMetadata): void {
    const old = this.#members.get(memberId) ?? newStreamsMember(memberId);
    this.#freeInstance(old);
    this.#members.set(memberId, { ...old, ...metadata });
    if (metadata.instanceId !== null) this.#staticMembers.set(metadata.instanceId, memberId);
  }

  #putAssignment(memberId: string, assignment: StreamsMemberAssignment): void {
    const old = this.#members.get(memberId) ?? newStreamsMember(memberId);
    this.#freeTasks(old);
    this.#members.set(memberId, { ...old, ...assignment });
    for (const [task, role] of [...assignment.assigned, ...assignment.pendingRevocation]) {
      this.#holders.set(task, [...this.holdersOf(task), { memberId, role }]);
    }
  }

  #removeMember(memberId: string): void {
    const member = this.#members.delete(memberId);
    if (member === undefined) return;
    this.#freeTasks(member);
    this.#freeInstance(member);
    this.forgetSoftStateOf(memberId);
    if (this.memberCount === 0) this.soft.shutdownRequestedBy = null;
  }

  #freeInstance({ memberId, instanceId }: StreamsMember): void {
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) this.#staticMembers.delete(instanceId);
  }

  #freeTasks({ memberId, assigned, pendingRevocation }: StreamsMember): void {
    for (const task of [...assigned.keys(), ...pendingRevocation.keys()]) {
      const others = this.holdersOf(task).filter((holder) => holder.memberId !== memberId);
      setOrDelete(this.#holders, task, others.length === 0 ? null : others);
    }
  }
}

function setOrDelete<K, V>(map: TimelineMap<K, V>, key: K, value: V | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}
