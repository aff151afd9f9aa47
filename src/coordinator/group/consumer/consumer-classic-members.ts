/**
 * Classic-protocol members of KIP-848 groups, which exist during online migration. Their JoinGroup goes through the
 * same steps as a KIP-848 heartbeat, the member epoch serves as their generation, and SyncGroup returns their
 * assignment. No request waits for other members. A member learns from its Heartbeat response that it must rejoin.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { type ErrorName, KafkaError } from '../../../wire/errors.ts';
import { WireError } from '../../../wire/wire-error.ts';
import {
  type ClassicMemberWrittenCommand,
  type DecisionBuilder,
  type JoinGroupCommand,
  joinGroupFailure,
  type SyncGroupCommand,
  syncGroupFailure,
} from '../commands.ts';
import type { HeartbeatInput, JoinGroupInput, LeaveGroupResult, LeavingMember } from '../group-coordinator.ts';
import { checkCapacity, currentMember, successorOf } from '../modern/member-checks.ts';
import { sortedUnique } from '../modern/topic-assignment.ts';
import { type ConsumerGroup, type ConsumerMember, replacementRecords } from './consumer-group.ts';
import type { ConsumerGroupConfig } from './consumer-group-config.ts';
import { type ConsumerGroups, joinKey, syncKey } from './consumer-groups.ts';
import { readSubscription, writeAssignment } from './embedded-protocol.ts';

export class ConsumerClassicMembers {
  readonly #config: ConsumerGroupConfig;
  readonly #groups: ConsumerGroups;
  /**
   * The keys of the running timers that limit how long a member may take to rejoin. They are tracked so that asking a
   * member to rejoin a second time does not extend its deadline.
   */
  readonly #joinTimerKeys = new Set<string>();

  constructor(config: ConsumerGroupConfig, groups: ConsumerGroups) {
    this.#config = config;
    this.#groups = groups;
  }

  join(group: ConsumerGroup, command: JoinGroupCommand, decision: DecisionBuilder): void {
    try {
      this.#join(group, command, decision);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      decision.discard();
      decision.replyToJoin(command.requestId, joinGroupFailure('', error.error));
    }
  }

  #join(group: ConsumerGroup, command: JoinGroupCommand, decision: DecisionBuilder): void {
    const { input, client, requestId } = command;
    const { groupId, groupInstanceId } = input;
    if (this.#config.migrationPolicy === 'disabled') {
      throw new KafkaError(
        'INCONSISTENT_GROUP_PROTOCOL',
        `Consumer group ${groupId} rejects classic members while group.consumer.migration.policy is disabled.`,
      );
    }

    const isUnknown = input.memberId === '';
    const memberId = isUnknown ? command.newMemberId : input.memberId;
    checkCapacity(group, { memberId, instanceId: groupInstanceId }, this.#config.groupSizeMax);
    if (!supportsProtocols(group, input)) {
      throw new KafkaError(
        'INCONSISTENT_GROUP_PROTOCOL',
        `Member ${memberId} has no protocol in common with the group.`,
      );
    }
    if (isUnknown && groupInstanceId === null && input.requiresKnownMemberId) {
      decision.replyToJoin(requestId, joinGroupFailure(memberId, 'MEMBER_ID_REQUIRED'));
      return;
    }

    let before = group.memberOrNew(memberId);
    let replacedId: string | null = null;
    const existing = groupInstanceId === null ? undefined : group.staticMember(groupInstanceId);
    if (groupInstanceId !== null) {
      if (!isUnknown) before = currentMember(group, { memberId, instanceId: groupInstanceId });
      else if (existing !== undefined) {
        before = successorOf(existing, memberId);
        replacedId = existing.memberId;
        decision.records.push(...replacementRecords(group, replacedId, before));
      }
    }

    const subscription = subscriptionOf(input);
    const image = this.#config.image();
    const owned: { topicId: Uuid; partitions: readonly number[] }[] = [];
    for (const { topic, partitions } of subscription.ownedPartitions) {
      const topicId = image.topicsByName.get(topic)?.topicId;
      if (topicId !== undefined) owned.push({ topicId, partitions });
    }

    const updated: ConsumerMember = {
      ...before,
      instanceId: groupInstanceId ?? before.instanceId,
      rackId: subscription.rackId ?? before.rackId,
      rebalanceTimeoutMs: input.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : input.rebalanceTimeoutMs,
      subscribedTopicNames: sortedUnique(subscription.topics),
      // The classic protocol has no broker-side regex subscriptions.
      subscribedTopicRegex: '',
      clientId: client.clientId,
      clientHost: client.clientHost,
      classic: {
        sessionTimeoutMs: input.sessionTimeoutMs,
        // Copy the metadata, because the request's buffer belongs to the connection.
        supportedProtocols: input.protocols.map(({ name, metadata }) => ({ name, metadata: Buffer.from(metadata) })),
      },
    };
    const replacedByClassic = existing ?? null;
    const after = this.#groups.advance(
      { group, client, before, updated, replacedId, owned, replacedByClassic },
      decision,
    );

    decision.settled = (error) => ({
      kind: 'classicMemberWritten',
      groupId,
      memberId,
      requestId,
      sessionTimeoutMs: input.sessionTimeoutMs,
      syncTimeoutMs: input.rebalanceTimeoutMs,
      result: {
        kind: 'joinGroup',
        result: {
          ...joinGroupFailure(memberId, 'NONE'),
          generationId: after.memberEpoch,
          protocolType: 'consumer',
          protocolName: input.protocols[0]!.name,
        },
      },
      error,
    });
  }

  sync(group: ConsumerGroup, { input, requestId }: SyncGroupCommand, decision: DecisionBuilder): void {
    const { groupId, memberId } = input;
    const checked = checkMember(group, memberId, input.groupInstanceId, input.generationId);
    const member = typeof checked === 'string' ? null : checked;
    const [protocol] = member?.classic?.supportedProtocols ?? [];
    let error: ErrorName = typeof checked === 'string' ? checked : 'NONE';
    if (member !== null && error === 'NONE') {
      const otherType = input.protocolType !== null && input.protocolType !== 'consumer';
      const otherName = input.protocolName !== null && input.protocolName !== protocol?.name;
      if (otherType || otherName) error = 'INCONSISTENT_GROUP_PROTOCOL';
      // A member that still has partitions to revoke is not asked to rejoin here. That member has just joined, and will
      // rejoin anyway once it has revoked the partitions.
      else if (this.#isBehind(group, member, decision) && member.state !== 'UNREVOKED_PARTITIONS') {
        this.#startJoinTimer(groupId, member, decision);
        error = 'REBALANCE_IN_PROGRESS';
      }
    }
    if (member === null || member.classic === null || protocol === undefined || error !== 'NONE') {
      decision.replyToSync(requestId, syncGroupFailure(error));
      return;
    }
    const { sessionTimeoutMs } = member.classic;
    const assignment = writeAssignment(member.assigned, protocol.metadata, this.#config.image());
    decision.settled = (failed) => ({
      kind: 'classicMemberWritten',
      groupId,
      memberId,
      requestId,
      sessionTimeoutMs,
      syncTimeoutMs: null,
      result: {
        kind: 'syncGroup',
        result: { error: 'NONE', protocolType: input.protocolType, protocolName: input.protocolName, assignment },
      },
      error: failed,
    });
  }

  /** Responds to a JoinGroup or SyncGroup request once its records are committed or have failed. */
  written(command: ClassicMemberWrittenCommand, decision: DecisionBuilder): void {
    const { groupId, memberId, requestId, result, error } = command;
    if (result.kind === 'joinGroup') {
      decision.replyToJoin(requestId, error === null ? result.result : joinGroupFailure('', error));
    } else {
      decision.replyToSync(requestId, error === null ? result.result : syncGroupFailure(error));
    }
    if (this.#groups.get(groupId)?.member(memberId) === undefined) return;
    // Start the session timer even if the write timed out. The records may still be committed, and the member must then
    // expire if its client has died.
    this.#groups.scheduleSession(groupId, memberId, decision, command.sessionTimeoutMs);
    if (error !== null) return;
    if (command.syncTimeoutMs === null) {
      decision.cancel(syncKey(groupId, memberId));
      return;
    }
    this.#joinTimerKeys.delete(joinKey(groupId, memberId));
    decision.cancel(joinKey(groupId, memberId));
    decision.schedule(syncKey(groupId, memberId), command.syncTimeoutMs, {
      kind: 'consumerMemberExpired',
      groupId,
      memberId,
      cause: 'rebalance-timeout',
    });
  }

  heartbeat(group: ConsumerGroup, input: HeartbeatInput, decision: DecisionBuilder): ErrorName {
    const { groupId, memberId } = input;
    const member = checkMember(group, memberId, input.groupInstanceId, input.generationId);
    if (typeof member === 'string') return member;
    this.#groups.scheduleSession(groupId, memberId, decision, member.classic?.sessionTimeoutMs);
    const mustJoin =
      this.#isBehind(group, member, decision) ||
      member.state === 'UNREVOKED_PARTITIONS' ||
      (member.state === 'UNRELEASED_PARTITIONS' && !waitsForOthers(group, member));
    if (!mustJoin) return 'NONE';
    this.#startJoinTimer(groupId, member, decision);
    return 'REBALANCE_IN_PROGRESS';
  }

  /**
   * Whether the member must rejoin to get a newer assignment. There are two cases:
   *
   * 1. The target assignment is newer than the member's epoch.
   * 2. A new target assignment is due, perhaps because a topic has changed, and the group has only classic members.
   *    No KIP-848 heartbeat will trigger the computation, so a JoinGroup request has to.
   */
  #isBehind(group: ConsumerGroup, { memberEpoch }: ConsumerMember, decision: DecisionBuilder): boolean {
    const { groupEpoch, assignmentEpoch } = group.epochs();
    if (memberEpoch < assignmentEpoch) return true;
    if (this.#groups.isAssignmentDelayed(group, decision.nowMs)) return false;
    const isDue = memberEpoch < groupEpoch || this.#groups.hasStaleMetadata(group);
    return isDue && [...group.members()].every(({ classic }) => classic !== null);
  }

  leave(group: ConsumerGroup, leaving: readonly LeavingMember[], decision: DecisionBuilder): LeaveGroupResult {
    const left: ConsumerMember[] = [];
    const members = leaving.map(({ memberId, groupInstanceId }) => {
      try {
        const member = leavingMember(group, memberId, groupInstanceId);
        if (!left.includes(member)) left.push(member);
        return { memberId, groupInstanceId, error: 'NONE' as const };
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return { memberId, groupInstanceId, error: error.error };
      }
    });
    this.#groups.removeMembers(group, left, { cause: 'left', reason: leaving[0]?.reason ?? null }, decision);
    return { error: 'NONE', members };
  }

  expired(groupId: string, memberId: string): void {
    this.#joinTimerKeys.delete(joinKey(groupId, memberId));
  }

  #startJoinTimer(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember, decision: DecisionBuilder): void {
    const key = joinKey(groupId, memberId);
    if (this.#joinTimerKeys.has(key)) return;
    this.#joinTimerKeys.add(key);
    decision.schedule(key, rebalanceTimeoutMs, {
      kind: 'consumerMemberExpired',
      groupId,
      memberId,
      cause: 'rebalance-timeout',
    });
  }
}

function supportsProtocols(group: ConsumerGroup, input: JoinGroupInput): boolean {
  if (input.protocolType !== 'consumer' || input.protocols.length === 0) return false;
  const supported = [...group.members()].flatMap(({ classic }) =>
    classic === null ? [] : [new Set(classic.supportedProtocols.map(({ name }) => name))],
  );
  return input.protocols.some(({ name }) => supported.every((names) => names.has(name)));
}

function subscriptionOf(input: JoinGroupInput) {
  try {
    return readSubscription(input.protocols[0]!.metadata);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw new KafkaError('INCONSISTENT_GROUP_PROTOCOL', 'The subscription in the JoinGroup request cannot be decoded.');
  }
}

function checkMember(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
  generationId: number,
): ConsumerMember | ErrorName {
  const member = instanceId === null ? group.member(memberId) : group.staticMember(instanceId);
  if (member === undefined) return 'UNKNOWN_MEMBER_ID';
  if (member.memberId !== memberId) return 'FENCED_INSTANCE_ID';
  if (member.classic === null) return 'UNKNOWN_MEMBER_ID';
  return generationId === member.memberEpoch ? member : 'ILLEGAL_GENERATION';
}

/**
 * Finds the member that a LeaveGroup request names. Administrators use LeaveGroup to remove members of either protocol,
 * and may identify a static member by its instance id alone.
 */
function leavingMember(group: ConsumerGroup, memberId: string, instanceId: string | null): ConsumerMember {
  const holder = memberId === '' && instanceId !== null ? group.staticMember(instanceId) : undefined;
  return holder ?? currentMember(group, { memberId, instanceId });
}

function waitsForOthers(group: ConsumerGroup, member: ConsumerMember): boolean {
  for (const [topicId, partitions] of group.target(member.memberId)) {
    const assigned = member.assigned.get(topicId);
    for (const partition of partitions) {
      if (assigned?.has(partition) !== true && group.holderOf(topicId, partition) !== undefined) return true;
    }
  }
  return false;
}
