/**
 * The phases of a classic group's rebalance and the timers that end them.
 *
 *     prepare ─▶ (initial delay, or: wait for all members, at most the rebalance timeout) ─▶ complete the join phase
 *             ─▶ (wait for the SyncGroup of each member, at most the rebalance timeout)   ─▶ stable, or prepare again
 *
 * Timer keys are unique within a shard, and scheduling a key again replaces its timer. A timer does nothing if its
 * group has been deleted.
 */

import { assert } from '../../../base/assert.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import { type DecisionBuilder, joinGroupFailure, syncGroupFailure } from '../commands.ts';
import type { GroupConfig } from '../group-config.ts';
import {
  type Departure,
  type ExpiryCause,
  memberLeft,
  type RebalanceTrigger,
  rebalanceStarted,
} from '../group-events.ts';
import { newGroupMetadataRecord } from '../group-records.ts';
import type { ClassicGroup, ClassicMember } from './classic-group.ts';

// Ids may contain spaces, so the key includes the group id's length to keep the keys of different members distinct.
const sessionKey = (groupId: string, memberId: string) => `session ${groupId.length} ${groupId} ${memberId}`;
const joinKey = (groupId: string) => `join ${groupId}`;
const syncKey = (groupId: string) => `sync ${groupId}`;

const NO_BYTES = Buffer.alloc(0);

function reportRebalanceTimeout(
  group: ClassicGroup,
  member: ClassicMember,
  timeoutMs: number,
  decision: DecisionBuilder,
): void {
  decision.events.push(memberLeft(group.groupId, member, { cause: 'rebalance-timeout', timeoutMs }));
}

export class Rebalance {
  readonly #config: GroupConfig;

  constructor(config: GroupConfig) {
    this.#config = config;
  }

  /** Starts or restarts the member's session timer. */
  scheduleSession(
    group: ClassicGroup,
    member: ClassicMember,
    decision: DecisionBuilder,
    timeoutMs = member.sessionTimeoutMs,
  ): void {
    this.scheduleSessionOf({ groupId: group.groupId, memberId: member.memberId }, timeoutMs, decision);
  }

  scheduleSessionOf(
    member: { readonly groupId: string; readonly memberId: string },
    timeoutMs: number,
    decision: DecisionBuilder,
  ): void {
    decision.schedule(sessionKey(member.groupId, member.memberId), timeoutMs, { kind: 'memberExpired', ...member });
  }

  cancelSession(group: ClassicGroup, memberId: string, decision: DecisionBuilder): void {
    decision.cancel(sessionKey(group.groupId, memberId));
  }

  maybePrepareOrCompleteJoin(group: ClassicGroup, trigger: RebalanceTrigger, decision: DecisionBuilder): void {
    if (group.canRebalance) this.prepare(group, trigger, decision);
    else this.maybeCompleteJoin(group, decision);
  }

  prepare(group: ClassicGroup, trigger: RebalanceTrigger, decision: DecisionBuilder): void {
    if (group.members.size > 0) decision.events.push(rebalanceStarted(group.groupId, trigger));
    // Members that are waiting for an assignment in the old generation must rejoin.
    if (group.state === 'CompletingRebalance') this.failSyncs(group, 'REBALANCE_IN_PROGRESS', decision);
    group.pendingSyncMembers.clear();
    decision.cancel(syncKey(group.groupId));

    const initial = group.state === 'Empty';
    group.transitionTo('PreparingRebalance', decision.nowMs);
    if (initial) {
      // KIP-134: give the other members of a starting application time to join.
      const delayMs = this.#config.initialRebalanceDelayMs;
      const remainingMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0);
      this.#scheduleInitialDelay(group, { delayMs, remainingMs }, decision);
    } else if (group.hasAllMembersJoined) {
      this.completeJoin(group, decision);
    } else {
      this.#scheduleJoinPhaseEnd(group, decision);
    }
  }

  /** Ends the join phase if all members have joined. The initial rebalance ends only when its delay has passed. */
  maybeCompleteJoin(group: ClassicGroup, decision: DecisionBuilder): void {
    if (group.state !== 'PreparingRebalance' || group.previousState === 'Empty') return;
    if (group.hasAllMembersJoined) this.completeJoin(group, decision);
  }

  initialDelayPassed(
    group: ClassicGroup,
    passed: { readonly delayMs: number; readonly remainingMs: number },
    decision: DecisionBuilder,
  ): void {
    if (group.newMemberAdded && passed.remainingMs !== 0) {
      group.newMemberAdded = false;
      const delayMs = Math.min(this.#config.initialRebalanceDelayMs, passed.remainingMs);
      const remainingMs = Math.max(passed.remainingMs - passed.delayMs, 0);
      this.#scheduleInitialDelay(group, { delayMs, remainingMs }, decision);
    } else {
      this.completeJoin(group, decision);
    }
  }

  /** Ends the join phase: removes the members that did not rejoin, and sends the new generation to the others. */
  completeJoin(group: ClassicGroup, decision: DecisionBuilder): void {
    if (group.state !== 'PreparingRebalance') return;
    decision.cancel(joinKey(group.groupId));

    this.#removeAbsentMembers(group, decision);
    if (!group.maybeElectNewJoinedLeader() && group.members.size > 0) {
      // Only static members that have not rejoined are left. Wait until they rejoin or their sessions expire.
      this.#scheduleJoinPhaseEnd(group, decision);
      return;
    }

    group.initNextGeneration(decision.nowMs);
    if (group.members.size === 0) {
      decision.records.push(newGroupMetadataRecord(group.groupId, group.metadataValue(new Map())));
      return;
    }
    this.#startSyncPhase(group, decision);
  }

  #removeAbsentMembers(group: ClassicGroup, decision: DecisionBuilder): void {
    const timeoutMs = group.rebalanceTimeoutMs;
    for (const member of [...group.members.values()]) {
      // KIP-345: a static member that has not rejoined stays in the group until its session times out.
      if (member.awaitingJoin !== null || member.groupInstanceId !== null) continue;
      reportRebalanceTimeout(group, member, timeoutMs, decision);
      group.remove(member.memberId);
      this.cancelSession(group, member.memberId, decision);
    }
  }

  /** Responds to every JoinGroup request. Only the leader gets the member list, because it computes the assignment. */
  #startSyncPhase(group: ClassicGroup, decision: DecisionBuilder): void {
    for (const member of group.members.values()) {
      const members = group.isLeader(member.memberId) ? group.membersForLeader() : [];
      group.completeJoin(member, group.joinResult(member.memberId, { members }), decision);
      this.scheduleSession(group, member, decision);
      member.isNew = false;
      group.pendingSyncMembers.add(member.memberId);
    }

    decision.schedule(syncKey(group.groupId), group.rebalanceTimeoutMs, {
      kind: 'syncPhaseExpired',
      groupId: group.groupId,
      generationId: group.generationId,
    });
  }

  /** Removes the members that received the new generation but never sent SyncGroup. */
  syncPhaseExpired(group: ClassicGroup, generationId: number, decision: DecisionBuilder): void {
    if (group.generationId !== generationId) return;
    if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return;
    if (group.pendingSyncMembers.size === 0) return;
    const late = [...group.pendingSyncMembers];
    const first = group.members.get(late[0]!);
    const timeoutMs = group.rebalanceTimeoutMs;
    for (const memberId of late) {
      const member = group.members.get(memberId);
      if (member !== undefined) reportRebalanceTimeout(group, member, timeoutMs, decision);
      group.remove(memberId);
      this.cancelSession(group, memberId, decision);
    }
    this.prepare(group, { cause: 'rebalance-timeout', member: first, timeoutMs }, decision);
  }

  syncReceived(group: ClassicGroup, memberId: string, decision: DecisionBuilder): void {
    group.pendingSyncMembers.delete(memberId);
    if (group.pendingSyncMembers.size === 0) decision.cancel(syncKey(group.groupId));
  }

  memberExpired(group: ClassicGroup, memberId: string, decision: DecisionBuilder): void {
    if (group.pendingJoinMembers.has(memberId)) {
      group.remove(memberId);
      if (group.state === 'PreparingRebalance' && group.hasAllMembersJoined) this.completeJoin(group, decision);
      return;
    }
    const member = group.members.get(memberId);
    if (member === undefined) return;
    // A member with a pending request cannot send heartbeats, so it does not expire. The exception is a new member
    // whose first join has timed out.
    if (!member.isNew && (member.awaitingJoin !== null || member.awaitingSync !== null)) return;
    this.endSession(group, member, decision);
  }

  /** Removes a member whose session has timed out, and rebalances the group. */
  endSession(
    group: ClassicGroup,
    member: ClassicMember,
    decision: DecisionBuilder,
    cause: ExpiryCause = 'session-timeout',
  ): void {
    const timeoutMs =
      member.isNew && cause !== 'disconnected' ? this.#config.newMemberJoinTimeoutMs : member.sessionTimeoutMs;
    this.removeMember(group, member, { cause, timeoutMs }, decision);
    if (group.state === 'Stable' || group.state === 'CompletingRebalance') {
      this.maybePrepareOrCompleteJoin(group, { cause, member, timeoutMs }, decision);
    } else if (group.state === 'PreparingRebalance' && group.hasAllMembersJoined) this.completeJoin(group, decision);
  }

  /**
   * Removes a member. Its pending requests fail with UNKNOWN_MEMBER_ID, which makes the client rejoin as a new member.
   */
  removeMember(group: ClassicGroup, member: ClassicMember, departure: Departure, decision: DecisionBuilder): void {
    decision.events.push(memberLeft(group.groupId, member, departure));
    group.completeJoin(member, joinGroupFailure('', 'UNKNOWN_MEMBER_ID'), decision);
    // Apache Kafka leaves a pending SyncGroup request unanswered until the client times out. Ottla fails the request,
    // which has the same effect sooner.
    group.completeSync(member, syncGroupFailure('UNKNOWN_MEMBER_ID'), decision);
    group.remove(member.memberId);
  }

  /**
   * Fails all pending SyncGroup requests. The members keep their last assignments, because cooperative ones go on
   * reading those partitions, and an upgrade to KIP-848 must not give them to others (KAFKA-21645).
   */
  failSyncs(group: ClassicGroup, error: ErrorName, decision: DecisionBuilder): void {
    assert(group.state === 'CompletingRebalance', 'members wait for assignments only in CompletingRebalance');
    for (const member of group.members.values()) {
      if (group.completeSync(member, syncGroupFailure(error), decision)) this.scheduleSession(group, member, decision);
    }
  }

  propagateAssignments(group: ClassicGroup, assignments: ReadonlyMap<string, Buffer>, decision: DecisionBuilder): void {
    assert(group.state === 'CompletingRebalance', 'assignments are sent only in CompletingRebalance');
    for (const member of group.members.values()) {
      member.assignment = assignments.get(member.memberId) ?? NO_BYTES;
      const result = {
        error: 'NONE',
        protocolType: group.protocolType,
        protocolName: group.protocolName,
        assignment: member.assignment,
      } as const;
      // Restart the session timer. It may have fired, and been ignored, while the SyncGroup request was pending.
      if (group.completeSync(member, result, decision)) this.scheduleSession(group, member, decision);
    }
  }

  #scheduleInitialDelay(
    group: ClassicGroup,
    delay: { readonly delayMs: number; readonly remainingMs: number },
    decision: DecisionBuilder,
  ): void {
    decision.schedule(joinKey(group.groupId), delay.delayMs, {
      kind: 'initialDelayPassed',
      groupId: group.groupId,
      ...delay,
    });
  }

  #scheduleJoinPhaseEnd(group: ClassicGroup, decision: DecisionBuilder): void {
    decision.schedule(joinKey(group.groupId), group.rebalanceTimeoutMs, {
      kind: 'joinPhaseExpired',
      groupId: group.groupId,
    });
  }
}
