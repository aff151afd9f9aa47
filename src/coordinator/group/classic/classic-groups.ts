/**
 * Holds the soft (in-memory) state of a shard's classic groups. group-store.ts holds the part of their state that is
 * replayed from the log.
 *
 * Invariants: a group has soft state only while it exists in the store. A group without soft state is rebuilt from its
 * record.
 */

import type { ErrorName } from '../../../wire/errors.ts';
import {
  type AssignmentWrittenCommand,
  DecisionBuilder,
  type GroupEffect,
  type JoinGroupCommand,
  joinGroupFailure,
  type StaticMemberWrittenCommand,
  type SyncGroupCommand,
  syncGroupFailure,
} from '../commands.ts';
import type { GroupConfig } from '../group-config.ts';
import type { HeartbeatInput, LeaveGroupResult, LeavingMember, SyncGroupInput } from '../group-coordinator.ts';
import type { RebalanceTrigger } from '../group-events.ts';
import { newGroupMetadataRecord } from '../group-records.ts';
import type { GroupStore, PersistedClassicGroup } from '../group-store.ts';
import { ClassicGroup } from './classic-group.ts';
import { joinClassicGroup, staticMemberWritten } from './classic-join.ts';
import { Rebalance } from './rebalance.ts';

export class ClassicGroups {
  readonly #config: GroupConfig;
  readonly #store: GroupStore;
  readonly #groups = new Map<string, ClassicGroup>();
  readonly rebalance: Rebalance;
  #loaded = false;

  constructor(config: GroupConfig, store: GroupStore) {
    this.#config = config;
    this.#store = store;
    this.rebalance = new Rebalance(config);
  }

  /** Returns the group's current state, or undefined if there is no classic group with this id. */
  get(groupId: string): ClassicGroup | undefined {
    const persisted = this.#store.get(groupId);
    if (persisted?.kind !== 'classic') {
      this.#groups.delete(groupId);
      return undefined;
    }
    return this.#groups.getOrInsertComputed(groupId, () => this.#fromPersisted(groupId, persisted));
  }

  /**
   * Rebuilds a group's soft state from its GroupMetadata record.
   *
   * After the shard has loaded, a group whose record lists members is rebuilt in only one case: the records that
   * upgrade the group to KIP-848 could not be written. The group is then rebuilt as empty and its members must rejoin,
   * because restored members would have no session timers. The record's timestamp is dropped too, because offset expiry
   * would mistake it for the time at which the group became empty.
   */
  #fromPersisted(groupId: string, persisted: PersistedClassicGroup): ClassicGroup {
    const empty = this.#loaded && persisted.members.length > 0;
    return ClassicGroup.fromPersisted(
      groupId,
      empty
        ? { ...persisted, members: [], protocolName: null, leader: null, currentStateTimestampMs: null }
        : persisted,
    );
  }

  /** Like `get`, but for reads: it does not cache a group that it rebuilds. */
  peek(groupId: string, persisted: PersistedClassicGroup): ClassicGroup {
    return this.#groups.get(groupId) ?? this.#fromPersisted(groupId, persisted);
  }

  /** Installs the classic group that results from downgrading a KIP-848 group. The caller writes its record. */
  adopt(group: ClassicGroup): void {
    this.#groups.set(group.groupId, group);
  }

  /** Drops the soft state of a group that was deleted or is not a classic group. */
  forget(groupId: string): void {
    this.#groups.delete(groupId);
  }

  join(command: JoinGroupCommand, decision: DecisionBuilder): void {
    const { input, requestId } = command;
    const { groupId } = input;
    const persisted = this.#store.get(groupId);
    const parts = { config: this.#config, rebalance: this.rebalance };
    if (persisted?.kind === 'classic') {
      joinClassicGroup(this.get(groupId)!, command, parts, decision);
      return;
    }

    // An empty KIP-848 group or streams group becomes a classic group when a classic member joins. It keeps its offsets.
    const isConvertible =
      (persisted?.kind === 'consumer' || persisted?.kind === 'streams') && persisted.memberCount === 0;
    if (persisted !== undefined && !isConvertible) {
      decision.replyToJoin(requestId, joinGroupFailure('', 'INCONSISTENT_GROUP_PROTOCOL'));
      return;
    }
    if (input.memberId !== '') {
      decision.replyToJoin(requestId, joinGroupFailure(input.memberId, 'UNKNOWN_MEMBER_ID'));
      return;
    }

    if (isConvertible) decision.records.push(...persisted.tombstones());
    const group = new ClassicGroup(groupId, decision.nowMs);
    this.#groups.set(groupId, group);
    joinClassicGroup(group, command, parts, decision);

    // Write the group before its first generation, so that it can be listed and survives a reload.
    decision.records.push(newGroupMetadataRecord(groupId, group.emptyMetadataValue()));
    decision.settled = (error) => ({ kind: 'groupCreated', groupId, requestId, error });
  }

  sync(command: SyncGroupCommand, decision: DecisionBuilder): void {
    const { input, requestId } = command;
    const group = this.get(input.groupId);
    if (group === undefined || group.state === 'Empty') {
      decision.replyToSync(requestId, syncGroupFailure('UNKNOWN_MEMBER_ID'));
      return;
    }

    const error = checkSync(group, input);
    const member = group.members.get(input.memberId);
    if (error !== 'NONE' || member === undefined) {
      decision.replyToSync(requestId, syncGroupFailure(error));
      return;
    }

    switch (group.state) {
      case 'PreparingRebalance':
        decision.replyToSync(requestId, syncGroupFailure('REBALANCE_IN_PROGRESS'));
        return;

      case 'Stable':
        this.rebalance.syncReceived(group, input.memberId, decision);
        decision.replyToSync(requestId, {
          error: 'NONE',
          protocolType: group.protocolType,
          protocolName: group.protocolName,
          assignment: member.assignment,
        });
        return;

      case 'CompletingRebalance': {
        group.completeSync(member, syncGroupFailure('REBALANCE_IN_PROGRESS'), decision);
        member.awaitingSync = requestId;
        this.rebalance.syncReceived(group, input.memberId, decision);
        if (!group.isLeader(input.memberId)) return;

        // Copy the assignments, because the request's buffer belongs to the connection.
        const assignments = new Map(input.assignments.map((each) => [each.memberId, Buffer.from(each.assignment)]));
        decision.records.push(newGroupMetadataRecord(group.groupId, group.metadataValue(assignments)));
        const { generationId, groupId } = group;
        decision.settled = (appendError) => ({
          kind: 'assignmentWritten',
          groupId,
          generationId,
          memberId: input.memberId,
          assignments,
          error: appendError,
        });
        return;
      }
    }
  }

  assignmentWritten(command: AssignmentWrittenCommand, decision: DecisionBuilder): void {
    const group = this.get(command.groupId);
    // Another rebalance may have begun while the record was being written.
    if (group?.state !== 'CompletingRebalance' || group.generationId !== command.generationId) return;
    if (command.error === null) {
      this.rebalance.propagateAssignments(group, command.assignments, decision);
      group.transitionTo('Stable', decision.nowMs);
    } else {
      this.rebalance.failSyncs(group, command.error, decision);
      this.rebalance.maybePrepareOrCompleteJoin(group, { cause: 'assignment-not-written' }, decision);
    }
  }

  groupCreated(requestId: number, error: ErrorName | null, decision: DecisionBuilder): void {
    if (error !== null) decision.replyToJoin(requestId, joinGroupFailure('', error));
  }

  staticMemberWritten(command: StaticMemberWrittenCommand, decision: DecisionBuilder): void {
    const group = this.get(command.groupId);
    if (group !== undefined) staticMemberWritten(group, command, this.rebalance, decision);
  }

  heartbeat(input: HeartbeatInput, decision: DecisionBuilder): ErrorName {
    const group = this.get(input.groupId);
    if (group === undefined) return 'UNKNOWN_MEMBER_ID';
    const error = group.checkMember(input.memberId, input.groupInstanceId);
    const member = group.members.get(input.memberId);
    if (error !== 'NONE' || member === undefined) return error;
    if (input.generationId !== group.generationId) return 'ILLEGAL_GENERATION';
    switch (group.state) {
      case 'Empty':
        return 'UNKNOWN_MEMBER_ID';
      case 'PreparingRebalance':
        this.rebalance.scheduleSession(group, member, decision);
        return 'REBALANCE_IN_PROGRESS';
      case 'CompletingRebalance':
      case 'Stable':
        this.rebalance.scheduleSession(group, member, decision);
        return 'NONE';
    }
  }

  leave(groupId: string, leaving: readonly LeavingMember[], decision: DecisionBuilder): LeaveGroupResult {
    const group = this.get(groupId);
    if (group === undefined) {
      return { error: 'NONE', members: leaving.map((member) => left(member, 'UNKNOWN_MEMBER_ID')) };
    }
    let trigger = null as RebalanceTrigger | null;
    const members = leaving.map((each) => {
      const member = group.members.get(each.memberId || (group.staticMembers.get(each.groupInstanceId ?? '') ?? ''));
      const error = this.#leaveOne(group, each, decision);
      if (error === 'NONE') trigger ??= { cause: 'member-left', member, reason: each.reason };
      return left(each, error);
    });
    if (trigger !== null) {
      if (group.state === 'Stable' || group.state === 'CompletingRebalance') {
        this.rebalance.maybePrepareOrCompleteJoin(group, trigger, decision);
      } else if (group.state === 'PreparingRebalance') {
        this.rebalance.maybeCompleteJoin(group, decision);
      }
    }
    return { error: 'NONE', members };
  }

  #leaveOne(group: ClassicGroup, leaving: LeavingMember, decision: DecisionBuilder): ErrorName {
    const { memberId, groupInstanceId, reason } = leaving;
    if (memberId === '') {
      // KIP-345: an administrator removes a static member by its instance id.
      const staticMemberId = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId);
      if (staticMemberId === undefined) return 'UNKNOWN_MEMBER_ID';
      this.#remove(group, { memberId: staticMemberId, reason }, decision);
      return 'NONE';
    }
    if (group.pendingJoinMembers.has(memberId)) {
      group.remove(memberId);
      this.rebalance.cancelSession(group, memberId, decision);
      return 'NONE';
    }
    const error = group.checkMember(memberId, groupInstanceId);
    if (error === 'NONE') this.#remove(group, leaving, decision);
    return error;
  }

  #remove(
    group: ClassicGroup,
    { memberId, reason }: Pick<LeavingMember, 'memberId' | 'reason'>,
    decision: DecisionBuilder,
  ): void {
    this.rebalance.cancelSession(group, memberId, decision);
    const member = group.members.get(memberId);
    if (member !== undefined) this.rebalance.removeMember(group, member, { cause: 'left', reason }, decision);
  }

  /** Starts the session timer of every member after the shard is loaded. */
  loaded(decision: DecisionBuilder): void {
    for (const [groupId, persisted] of this.#store.entries()) {
      if (persisted.kind !== 'classic' || persisted.members.length === 0) continue;
      const group = this.get(groupId)!;
      for (const member of group.members.values()) this.rebalance.scheduleSession(group, member, decision);
      // The group may be too large if `group.max.size` was lowered after the group's record was written. A rebalance
      // enforces the new limit.
      if (group.members.size > this.#config.groupSizeMax)
        this.rebalance.prepare(group, { cause: 'group-too-large' }, decision);
    }
    this.#loaded = true;
  }

  unloaded(): readonly GroupEffect[] {
    const decision = new DecisionBuilder(0);
    for (const group of this.#groups.values()) failWaiting(group, 'NOT_COORDINATOR', decision);
    this.#groups.clear();
    return decision.effects;
  }

  rolledBack(error: ErrorName): readonly GroupEffect[] {
    const decision = new DecisionBuilder(0);
    for (const [groupId, group] of this.#groups) {
      const persisted = this.#store.get(groupId);
      if (persisted?.kind !== 'classic') {
        failWaiting(group, error, decision);
        this.#groups.delete(groupId);
      }
    }
    return decision.effects;
  }
}

function failWaiting(group: ClassicGroup, error: ErrorName, decision: DecisionBuilder): void {
  for (const member of group.members.values()) {
    group.completeJoin(member, joinGroupFailure(member.memberId, error), decision);
    group.completeSync(member, syncGroupFailure(error), decision);
  }
}

function checkSync(group: ClassicGroup, input: SyncGroupInput): ErrorName {
  const error = group.checkMember(input.memberId, input.groupInstanceId);
  if (error !== 'NONE') return error;
  if (input.generationId !== group.generationId) return 'ILLEGAL_GENERATION';
  if (differs(input.protocolType, group.protocolType) || differs(input.protocolName, group.protocolName)) {
    return 'INCONSISTENT_GROUP_PROTOCOL';
  }
  return 'NONE';
}

function differs(requested: string | null, actual: string | null): boolean {
  return requested !== null && actual !== null && requested !== actual;
}

function left(member: LeavingMember, error: ErrorName): LeaveGroupResult['members'][number] {
  return { memberId: member.memberId, groupInstanceId: member.groupInstanceId, error };
}
