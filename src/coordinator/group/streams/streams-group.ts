/**
 * The state of a streams group (KIP-1071). Everything except `soft` is replayed from the log, and can be read as of an
 * earlier log offset.
 *
 *     Empty ──join──▶ NotReady (topics are missing or do not fit the topology) ──▶ Assigning (group epoch >
 *     assignment epoch) ──▶ Reconciling (members converge) ──▶ Stable
 */
import type { Offset } from '../../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import type { StreamsGroupMetadataValue } from '../../../wire/schema/streams-group-metadata-record.ts';
import type { StreamsGroupTopologyValue } from '../../../wire/schema/streams-group-topology-record.ts';
import {
  FIRST_EPOCH,
  ModernGroup,
  type ReconciliationState,
  reconciliationState,
  setOrDelete,
} from '../modern/modern-group.ts';
import type { ModernRecord, StreamsGroupRecord } from '../modern/modern-records.ts';
import {
  assignmentFrom,
  metadataFrom,
  NO_ASSIGNMENT,
  newStreamsMember,
  type StreamsMember,
  type StreamsMemberAssignment,
} from './streams-member.ts';
import { NO_TASKS, type TaskId, type TaskRole, type Tasks, tasksFromLists } from './tasks.ts';

export type StreamsGroupState = ReconciliationState | 'NotReady';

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

const FIRST_METADATA: StreamsGroupMetadataValue = {
  epoch: FIRST_EPOCH,
  metadataHash: 0,
  validatedTopologyEpoch: -1,
  lastAssignmentConfigs: [],
  storedDescriptionTopologyEpoch: -1,
  failedDescriptionTopologyEpoch: -1,
};
const FIRST_TARGET_EPOCH = { assignmentEpoch: FIRST_EPOCH, assignmentTimestamp: 0 };
const NO_OFFSETS: ReportedOffsets = { taskOffsets: [], taskEndOffsets: [] };

export class StreamsGroup extends ModernGroup<StreamsMember, Tasks> {
  readonly kind = 'streams';
  readonly soft: StreamsSoftState = {
    shutdownRequestedBy: null,
    endpointInformationEpoch: 0,
    reportedOffsets: new Map(),
    disagreesSinceMs: new Map(),
  };
  readonly #metadata: TimelineMap<'value', StreamsGroupMetadataValue>;
  readonly #topology: TimelineMap<'value', StreamsGroupTopologyValue>;
  readonly #holders: TimelineMap<TaskId, readonly TaskHolder[]>;

  constructor(groupId: string, registry: SnapshotRegistry) {
    super(groupId, registry, NO_TASKS);
    this.#metadata = new TimelineMap(registry);
    this.#topology = new TimelineMap(registry);
    this.#holders = new TimelineMap(registry);
  }

  /** Returns the group epoch, and the inputs for which it was last bumped. */
  metadata(atOffset?: Offset): StreamsGroupMetadataValue {
    return this.#metadata.get('value', atOffset) ?? FIRST_METADATA;
  }

  /** The first member sets the topology, which then stays until the group is deleted. */
  topology(atOffset?: Offset): StreamsGroupTopologyValue | undefined {
    return this.#topology.get('value', atOffset);
  }

  memberOrNew(memberId: string): StreamsMember {
    return this.member(memberId) ?? newStreamsMember(memberId);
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
    const state = reconciliationState(this, atOffset);
    const isValidated = this.topology(atOffset)?.epoch === this.metadata(atOffset).validatedTopologyEpoch;
    return state === 'Empty' || isValidated ? state : 'NotReady';
  }

  tombstones(): ModernRecord[] {
    const { groupId } = this;
    return [
      ...this.tombstonesOfMembers(),
      { kind: 'streamsTargetEpoch', groupId, value: null },
      { kind: 'streamsEpoch', groupId, value: null },
      { kind: 'streamsTopology', groupId, value: null },
    ];
  }

  replay(record: StreamsGroupRecord): void {
    switch (record.kind) {
      case 'streamsEpoch':
        this.replayEpoch(record.value);
        setOrDelete(this.#metadata, 'value', record.value);
        return;
      case 'streamsTargetEpoch':
        this.replayTargetEpoch(record.value ?? FIRST_TARGET_EPOCH);
        return;
      case 'streamsTopology':
        setOrDelete(this.#topology, 'value', record.value);
        return;
      case 'streamsTarget':
        this.replayTarget(record.memberId, record.value && tasksFromLists(record.value));
        return;
      case 'streamsMember':
        if (record.value === null) this.#removeMember(record.memberId);
        else this.updateMember(record.memberId, metadataFrom(record.value));
        return;
      case 'streamsCurrent':
        if (record.value !== null) this.#putAssignment(record.memberId, assignmentFrom(record.value));
        else if (this.member(record.memberId) !== undefined) this.#putAssignment(record.memberId, NO_ASSIGNMENT);
        return;
    }
  }

  #putAssignment(memberId: string, assignment: StreamsMemberAssignment): void {
    this.#freeTasks(this.memberOrNew(memberId));
    this.updateMember(memberId, assignment);
    for (const [task, role] of [...assignment.assigned, ...assignment.pendingRevocation]) {
      this.#holders.set(task, [...this.holdersOf(task), { memberId, role }]);
    }
  }

  #removeMember(memberId: string): void {
    const member = this.deleteMember(memberId);
    if (member === undefined) return;
    this.#freeTasks(member);
    this.forgetSoftStateOf(memberId);
    if (this.memberCount === 0) this.soft.shutdownRequestedBy = null;
  }

  #freeTasks({ memberId, assigned, pendingRevocation }: StreamsMember): void {
    for (const task of [...assigned.keys(), ...pendingRevocation.keys()]) {
      const others = this.holdersOf(task).filter((holder) => holder.memberId !== memberId);
      setOrDelete(this.#holders, task, others.length === 0 ? null : others);
    }
  }
}
