/**
 * Handles JoinGroup for a classic group with Kafka's rules, for new and existing members, both dynamic (KIP-394) and
 * static (KIP-345).
 */

import {
  type DecisionBuilder,
  type JoinGroupCommand,
  joinGroupFailure,
  type StaticMemberWrittenCommand,
} from '../commands.ts';
import type { GroupConfig } from '../group-config.ts';
import type { JoinGroupInput } from '../group-coordinator.ts';
import { memberJoined } from '../group-events.ts';
import { newGroupMetadataRecord } from '../group-records.ts';
import { type ClassicGroup, type ClassicMember, sameProtocols } from './classic-group.ts';
import type { Rebalance } from './rebalance.ts';

/** A member id must fit in a protocol string, even if each character takes three bytes. */
const MEMBER_ID_PREFIX_LENGTH_MAX = 10_000;

const NO_BYTES = Buffer.alloc(0);

export function joinClassicGroup(
  group: ClassicGroup,
  command: JoinGroupCommand,
  parts: { readonly config: GroupConfig; readonly rebalance: Rebalance },
  decision: DecisionBuilder,
): void {
  const { input, requestId } = command;
  if (!acceptsMember(group, input, parts.config.groupSizeMax)) {
    group.remove(input.memberId);
    decision.replyToJoin(requestId, joinGroupFailure('', 'GROUP_MAX_SIZE_REACHED'));
  } else if (!group.supportsProtocols(input.protocolType, input.protocols)) {
    decision.replyToJoin(requestId, joinGroupFailure(input.memberId, 'INCONSISTENT_GROUP_PROTOCOL'));
  } else if (input.memberId === '') {
    joinNew(group, command, parts, decision);
  } else {
    joinExisting(group, command, parts, decision);
  }
}

/**
 * Enforces `group.max.size`. In PreparingRebalance only the members that have rejoined count, so a group that exceeds a
 * lowered limit shrinks to the members that rejoin first. In later states all members count. A static member that
 * restarts without a member id replaces itself and needs no extra capacity.
 */
function acceptsMember(group: ClassicGroup, { memberId, groupInstanceId }: JoinGroupInput, sizeMax: number): boolean {
  const formerId = memberId === '' && groupInstanceId !== null ? group.staticMembers.get(groupInstanceId) : undefined;
  const member = group.members.get(formerId ?? memberId);
  switch (group.state) {
    case 'Empty':
      return true;
    case 'PreparingRebalance':
      return (member !== undefined && member.awaitingJoin !== null) || group.awaitingJoinCount < sizeMax;
    case 'CompletingRebalance':
    case 'Stable':
      return member !== undefined || group.members.size < sizeMax;
  }
}

function joinNew(
  group: ClassicGroup,
  command: JoinGroupCommand,
  parts: { readonly rebalance: Rebalance; readonly config: GroupConfig },
  decision: DecisionBuilder,
): void {
  const { input, client, requestId } = command;
  const { groupInstanceId } = input;
  const prefix = (groupInstanceId ?? client.clientId).slice(0, MEMBER_ID_PREFIX_LENGTH_MAX);
  const newMemberId = `${prefix}-${command.newMemberIdSuffix}`;

  if (groupInstanceId !== null) {
    const oldMemberId = group.staticMembers.get(groupInstanceId);
    if (oldMemberId === undefined) addMember(group, command, newMemberId, parts, decision);
    else returnAsStaticMember(group, command, { groupInstanceId, oldMemberId, newMemberId }, parts.rebalance, decision);
  } else if (input.requiresKnownMemberId) {
    // The client must join again with this id, so a client that never gets a response adds no member (KIP-394).
    group.pendingJoinMembers.add(newMemberId);
    parts.rebalance.scheduleSessionOf(
      { groupId: group.groupId, memberId: newMemberId },
      input.sessionTimeoutMs,
      decision,
    );
    decision.replyToJoin(requestId, joinGroupFailure(newMemberId, 'MEMBER_ID_REQUIRED'));
  } else {
    addMember(group, command, newMemberId, parts, decision);
  }
}

function joinExisting(
  group: ClassicGroup,
  command: JoinGroupCommand,
  parts: { readonly rebalance: Rebalance; readonly config: GroupConfig },
  decision: DecisionBuilder,
): void {
  const { input, requestId } = command;
  const { memberId } = input;
  if (group.pendingJoinMembers.has(memberId)) {
    // This member id was issued to a dynamic member, which was asked to rejoin with it (KIP-394). A dynamic member has
    // no instance id, so a request that includes an instance id violates the protocol.
    if (input.groupInstanceId !== null) decision.replyToJoin(requestId, joinGroupFailure('', 'UNKNOWN_SERVER_ERROR'));
    else addMember(group, command, memberId, parts, decision);
    return;
  }

  const error = group.checkMember(memberId, input.groupInstanceId);
  const member = group.members.get(memberId);
  if (error !== 'NONE' || member === undefined) {
    decision.replyToJoin(requestId, joinGroupFailure(memberId, error));
    return;
  }

  const hasSameProtocols = sameProtocols(member, input.protocols);
  switch (group.state) {
    case 'PreparingRebalance':
      break;
    case 'CompletingRebalance':
      if (!hasSameProtocols) break;
      // The member probably missed its JoinGroup response, so send the current generation again.
      decision.replyToJoin(
        requestId,
        group.joinResult(memberId, { members: group.isLeader(memberId) ? group.membersForLeader() : [] }),
      );
      return;
    case 'Stable':
      // A leader that rejoins always triggers a rebalance. The leader may have noticed a change, such as new
      // partitions, that is not visible in its JoinGroup metadata.
      if (group.isLeader(memberId) || !hasSameProtocols) break;
      decision.replyToJoin(requestId, group.joinResult(memberId, { members: [] }));
      return;
    case 'Empty':
      decision.replyToJoin(requestId, joinGroupFailure(memberId, 'UNKNOWN_MEMBER_ID'));
      return;
  }

  updateMember(group, member, input, decision);
  member.awaitingJoin = requestId;
  // The cause is reported as a rejoin and not as a subscription change. The member's metadata also lists the partitions
  // that the member owns, so the metadata can change while the subscription stays the same.
  parts.rebalance.maybePrepareOrCompleteJoin(
    group,
    { cause: 'member-rejoined', member, reason: input.reason },
    decision,
  );
}

function addMember(
  group: ClassicGroup,
  command: JoinGroupCommand,
  memberId: string,
  parts: { readonly rebalance: Rebalance; readonly config: GroupConfig },
  decision: DecisionBuilder,
): void {
  const { input, client } = command;
  const member: ClassicMember = {
    memberId,
    groupInstanceId: input.groupInstanceId,
    clientId: client.clientId,
    clientHost: client.clientHost,
    protocolType: input.protocolType,
    rebalanceTimeoutMs: input.rebalanceTimeoutMs,
    sessionTimeoutMs: input.sessionTimeoutMs,
    protocols: ownedProtocols(input),
    assignment: NO_BYTES,
    awaitingJoin: command.requestId,
    awaitingSync: null,
    isNew: true,
  };

  const isInitialRebalance = group.state === 'PreparingRebalance' && group.previousState === 'Empty';
  if (isInitialRebalance) group.newMemberAdded = true;
  if (isInitialRebalance || group.state === 'Empty') {
    const delayMs = parts.config.initialRebalanceDelayMs;
    parts.config.onInitialDelay?.({ groupId: group.groupId, source: 'classic', delayMs, timeMs: decision.nowMs });
  }
  group.add(member);
  decision.events.push(memberJoined(group.groupId, member));

  // A new member does not know its id and cannot send heartbeats. A client that disconnects and retries would leave a
  // dead member behind each time. A separate timeout for the first join removes such members.
  parts.rebalance.scheduleSession(group, member, decision, parts.config.newMemberJoinTimeoutMs);
  parts.rebalance.maybePrepareOrCompleteJoin(group, { cause: 'member-joined', member, reason: input.reason }, decision);
}

/**
 * Updates the member from a new JoinGroup request. If an earlier JoinGroup request of the member is still pending, that
 * request fails, because the client has abandoned it.
 */
function updateMember(
  group: ClassicGroup,
  member: ClassicMember,
  input: JoinGroupInput,
  decision: DecisionBuilder,
): void {
  group.completeJoin(member, joinGroupFailure(member.memberId, 'REBALANCE_IN_PROGRESS'), decision);
  member.protocols = ownedProtocols(input);
  member.rebalanceTimeoutMs = input.rebalanceTimeoutMs;
  member.sessionTimeoutMs = input.sessionTimeoutMs;
}

/** Handles a restarted static member, which joins without a member id and replaces its previous incarnation. */
function returnAsStaticMember(
  group: ClassicGroup,
  command: JoinGroupCommand,
  ids: { readonly groupInstanceId: string; readonly oldMemberId: string; readonly newMemberId: string },
  rebalance: Rebalance,
  decision: DecisionBuilder,
): void {
  const { input, requestId } = command;
  const oldLeader = group.leaderId;
  const member = group.replaceStaticMember(ids, decision);
  decision.events.push(memberJoined(group.groupId, member, ids.oldMemberId));
  rebalance.scheduleSession(group, member, decision);

  const before = {
    oldRebalanceTimeoutMs: member.rebalanceTimeoutMs,
    oldSessionTimeoutMs: member.sessionTimeoutMs,
    oldProtocols: member.protocols,
  };
  updateMember(group, member, input, decision);
  member.awaitingJoin = requestId;

  switch (group.state) {
    case 'Stable':
      if (group.protocolName !== group.selectProtocol()) {
        rebalance.maybePrepareOrCompleteJoin(group, { cause: 'assignor-changed', member }, decision);
        return;
      }
      // The change does not affect the other members, so write the new member id without a rebalance.
      decision.records.push(newGroupMetadataRecord(group.groupId, group.metadataValue(assignmentsOf(group))));
      decision.settled = (error) => ({
        kind: 'staticMemberWritten',
        groupId: group.groupId,
        requestId,
        ...ids,
        ...before,
        oldLeader,
        supportsSkippingAssignment: input.supportsSkippingAssignment,
        error,
      });
      return;
    case 'CompletingRebalance':
      // Rebalance again, because the leader may be computing an assignment that uses the old member id.
      rebalance.prepare(group, { cause: 'member-joined', member }, decision);
      return;
    case 'PreparingRebalance':
    case 'Empty':
      rebalance.maybeCompleteJoin(group, decision);
      return;
  }
}

/**
 * Completes a static member's JoinGroup request once the write that `returnAsStaticMember` started has been committed
 * or has failed.
 */
export function staticMemberWritten(
  group: ClassicGroup,
  command: StaticMemberWrittenCommand,
  rebalance: Rebalance,
  decision: DecisionBuilder,
): void {
  const member = group.members.get(command.newMemberId);
  if (member === undefined) return;
  if (command.error !== null) {
    decision.replyToJoin(command.requestId, {
      ...group.joinResult('', { members: [] }),
      leader: command.oldLeader ?? '',
      error: command.error,
    });
    restoreStaticMember(group, member, command, rebalance, decision);
    return;
  }

  const isLeader = group.isLeader(command.newMemberId);
  // A rebalance has started in the meantime. This member gets its response together with the others.
  if (group.state === 'PreparingRebalance') return;
  if (command.supportsSkippingAssignment) {
    group.completeJoin(
      member,
      {
        ...group.joinResult(command.newMemberId, { members: isLeader ? group.membersForLeader() : [] }),
        skipAssignment: isLeader,
      },
      decision,
    );
  } else {
    // Clients from before KIP-814 cannot be told to skip the assignment. The response therefore names the old member id
    // as the leader, so that a returning leader acts as a follower and computes no new assignment.
    group.completeJoin(
      member,
      { ...group.joinResult(command.newMemberId, { members: [] }), leader: command.oldLeader ?? '' },
      decision,
    );
  }
}

/** Gives a static member its previous id and settings again, because the new ones could not be written. */
function restoreStaticMember(
  group: ClassicGroup,
  member: ClassicMember,
  command: StaticMemberWrittenCommand,
  rebalance: Rebalance,
  decision: DecisionBuilder,
): void {
  member.awaitingJoin = null;
  member.protocols = command.oldProtocols;
  member.rebalanceTimeoutMs = command.oldRebalanceTimeoutMs;
  member.sessionTimeoutMs = command.oldSessionTimeoutMs;

  const ids = {
    groupInstanceId: command.groupInstanceId,
    oldMemberId: command.newMemberId,
    newMemberId: command.oldMemberId,
  };
  rebalance.scheduleSession(group, group.replaceStaticMember(ids, decision), decision);
}

function assignmentsOf(group: ClassicGroup): Map<string, Buffer> {
  return new Map([...group.members.values()].map((member) => [member.memberId, member.assignment]));
}

/** Copies the protocols, because the request's buffer belongs to the connection. */
function ownedProtocols(input: JoinGroupInput): ClassicMember['protocols'] {
  return input.protocols.map((protocol) => ({ name: protocol.name, metadata: Buffer.from(protocol.metadata) }));
}
