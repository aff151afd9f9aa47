/**
 * The KIP-848 groups of a shard: heartbeats, leaving, fencing, and the timers that expire members.
 *
 * Every heartbeat goes through the same steps, each of which may write records:
 *
 *     member and its subscription ─▶ group epoch (subscription or metadata changed) ─▶ target assignment (if the
 *     group epoch is ahead of it) ─▶ the member's current assignment (reconciliation.ts) ─▶ response
 *
 * The only soft state is the timers and the set of groups whose subscriptions have been checked against the latest
 * metadata. If that set is lost, the groups are checked again.
 */

import { SnapshotRegistry } from '../../../base/timeline-map.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { ConsumerHeartbeatCommand, DecisionBuilder } from '../commands.ts';
import type { ConsumerGroupHeartbeatInput, ConsumerGroupHeartbeatResult, GroupClient } from '../group-coordinator.ts';
import { groupNotFoundMessage } from '../group-errors.ts';
import {
  type Departure,
  type LeaveCause,
  memberJoined,
  memberLeft,
  type RebalanceTrigger,
  rebalanceStarted,
} from '../group-events.ts';
import { newGroupMetadataTombstone } from '../group-records.ts';
import type { GroupStore } from '../group-store.ts';
import { isWithinAssignmentInterval } from '../modern/group-times.ts';
import { groupNotFoundError, heartbeatFailure, lostGroupError } from '../modern/heartbeat-errors.ts';
import {
  checkCapacity,
  currentMember,
  identifySender,
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
  type Sender,
} from '../modern/member-checks.ts';
import { finishRemoval, memberKey } from '../modern/membership.ts';
import { groupMetadataHash } from '../modern/metadata-hash.ts';
import type { ConsumerGroupRecord } from '../modern/modern-records.ts';
import { memberTombstones, newEpochRecord } from '../modern/modern-records.ts';
import { type Assignment, sameNames, sortedUnique, topicPartitionsOf } from '../modern/topic-assignment.ts';
import { assignors } from './assignors.ts';
import {
  ConsumerGroup,
  type ConsumerMember,
  newCurrentRecord,
  newMemberRecord,
  replacementRecords,
} from './consumer-group.ts';
import type { ConsumerGroupConfig } from './consumer-group-config.ts';
import { ConsumerRegexes } from './consumer-regexes.ts';
import { type OwnedPartitions, ownsSubsetOf, reconcile, sameCurrentAssignment } from './reconciliation.ts';
import { computeTarget, type Regexes, subscribedTopicIds, subscribedTopicNames } from './target-assignment.ts';

const sessionKey = (groupId: string, memberId: string) => `consumer session ${memberKey(groupId, memberId)}`;
const rebalanceKey = (groupId: string, memberId: string) => `consumer rebalance ${memberKey(groupId, memberId)}`;
export const joinKey = (groupId: string, memberId: string) => `consumer join ${memberKey(groupId, memberId)}`;
export const syncKey = (groupId: string, memberId: string) => `consumer sync ${memberKey(groupId, memberId)}`;

/** Online migration between classic and KIP-848 groups, implemented by group-migration.ts. */
export interface Migration {
  /** Returns the records that convert a classic group to a KIP-848 group. Throws if the upgrade is not allowed. */
  upgrade(groupId: string): ConsumerGroupRecord[];
  /** Fails the classic group's pending requests. Call this once the request that upgrades the group is accepted. */
  upgraded(groupId: string, decision: DecisionBuilder): void;
  /** Downgrades the group if only classic members remain, and returns whether it did. */
  maybeDowngrade(group: ConsumerGroup, leaving: ReadonlySet<string>, decision: DecisionBuilder): boolean;
  /** Whether the group would be downgraded if these members left. */
  mayDowngrade(group: ConsumerGroup, leaving: ReadonlySet<string>, restCount: number): boolean;
  /** Downgrades the group when a classic static member replaces the group's last KIP-848 member. */
  downgradeReplacing(group: ConsumerGroup, step: Replacement, decision: DecisionBuilder): void;
}

export interface Replacement {
  readonly replaced: ConsumerMember;
  readonly joining: ConsumerMember;
  /** Whether the target assignment is older than the group epoch. If so, the classic group starts with a rebalance. */
  readonly isStale: boolean;
}

/** The state of one member while a request is being handled. */
export interface Step extends Sender<ConsumerMember> {
  readonly group: ConsumerGroup;
  readonly client: GroupClient;
  /** The member with the request's changes applied. */
  readonly updated: ConsumerMember;
  readonly owned: OwnedPartitions;
  /**
   * The existing static member, if a joining classic member replaces it. The group may be downgraded if the replaced
   * member was the last one that used the KIP-848 protocol.
   */
  readonly replacedByClassic: ConsumerMember | null;
}

export class ConsumerGroups {
  readonly #config: ConsumerGroupConfig;
  readonly #store: GroupStore;
  readonly #migration: Migration;
  readonly #regexes: ConsumerRegexes;
  /** For each group, the group epoch at which its subscriptions were last checked against the metadata. */
  readonly #refreshed = new Map<string, number>();

  constructor(config: ConsumerGroupConfig, store: GroupStore, migration: Migration) {
    this.#config = config;
    this.#store = store;
    this.#migration = migration;
    this.#regexes = new ConsumerRegexes(config);
  }

  get(groupId: string): ConsumerGroup | undefined {
    const group = this.#store.get(groupId);
    return group?.kind === 'consumer' ? group : undefined;
  }

  heartbeat(command: ConsumerHeartbeatCommand, decision: DecisionBuilder): ConsumerGroupHeartbeatResult {
    const { input } = command;
    try {
      return input.memberEpoch === LEAVE_GROUP_MEMBER_EPOCH || input.memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH
        ? this.#leave(input, decision)
        : this.#heartbeat(command, decision);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      decision.discard();
      return heartbeatFailure(error.error, error.message);
    }
  }

  #heartbeat(
    { input, client, newMemberId }: ConsumerHeartbeatCommand,
    decision: DecisionBuilder,
  ): ConsumerGroupHeartbeatResult {
    const { groupId, instanceId, memberEpoch } = input;
    const memberId = input.memberId === '' ? newMemberId : input.memberId;
    const group = this.#getOrCreate(groupId, memberEpoch === JOIN_GROUP_MEMBER_EPOCH, decision);
    checkCapacity(group, { memberId, instanceId }, this.#config.groupSizeMax);
    const { before, replacedId } = identifySender(
      group,
      { memberId, instanceId, memberEpoch },
      {
        ownsOnlyAssigned: (member) => ownsSubsetOf(input.topicPartitions, member.assigned),
        // A classic member does not announce that it leaves temporarily.
        isReplaceable: (holder) => holder.classic !== null,
      },
    );
    if (replacedId !== null) decision.records.push(...replacementRecords(group, replacedId, before));
    const updated = withSubscription(before, input, client);
    const step = { group, client, before, updated, replacedId, owned: input.topicPartitions, replacedByClassic: null };
    const after = this.advance(step, decision);
    this.scheduleSession(groupId, memberId, decision);
    if (this.get(groupId) !== group) this.#upgraded(group, decision);
    const sendsFullAssignment =
      memberEpoch === JOIN_GROUP_MEMBER_EPOCH ||
      (input.rebalanceTimeoutMs !== -1 &&
        (input.subscribedTopicNames !== null || input.subscribedTopicRegex !== null) &&
        input.topicPartitions !== null);
    return {
      error: 'NONE',
      errorMessage: null,
      memberId,
      memberEpoch: after.memberEpoch,
      heartbeatIntervalMs: this.#config.timesOf(groupId).heartbeatIntervalMs,
      assignment: sendsFullAssignment || !samePartitions(before, after) ? topicPartitionsOf(after.assigned) : null,
    };
  }

  /**
   * If this KIP-848 group replaces a classic group, fails the classic group's pending requests. Then starts the session
   * timers of all members.
   */
  #upgraded(group: ConsumerGroup, decision: DecisionBuilder): void {
    this.#migration.upgraded(group.groupId, decision);
    for (const { memberId, classic } of group.members()) {
      this.scheduleSession(group.groupId, memberId, decision, classic?.sessionTimeoutMs);
    }
  }

  /**
   * Updates the member's subscription, the group epoch, the target assignment and the member's current assignment, in
   * that order. Returns the updated member.
   */
  advance(step: Step, decision: DecisionBuilder): ConsumerMember {
    const { group, before, updated } = step;
    const { groupId } = group;
    let namesChanged = false;
    if (!sameSubscription(before, updated)) {
      decision.records.push(newMemberRecord(groupId, updated));
      namesChanged = !sameNames(before.subscribedTopicNames, updated.subscribedTopicNames);
    }
    const regex = this.#regexes.update(step, decision);
    const regexes = group.regexes();
    const mustAssign = namesChanged || regex === 'resolved' || this.#changesAssignor(step);
    const groupEpoch = this.#groupEpoch(step, mustAssign, regexes, decision);
    reportStep(step, { groupEpoch, subscriptionChanged: namesChanged || regex === 'resolved', mustAssign }, decision);
    const replaced = step.replacedByClassic;
    const downgrades =
      replaced !== null && this.#migration.mayDowngrade(group, new Set([replaced.memberId]), group.memberCount);
    if (downgrades && groupEpoch > group.epochs().assignmentEpoch) {
      this.#downgrade(group, { replaced, joining: updated, isStale: true }, decision);
      return updated;
    }
    const { targetEpoch, target } = this.#target(step, groupEpoch, regexes, decision);

    const image = this.#config.image();
    const after = reconcile(updated, {
      targetEpoch,
      target,
      subscribedTopicIds: subscribedTopicIds(updated, regexes, image),
      subscriptionChanged: namesChanged || regex !== 'unchanged',
      owned: step.owned,
      isFree: (topicId, partition) => group.holderOf(topicId, partition) === undefined,
    });
    if (!sameCurrent(updated, after)) {
      decision.records.push(newCurrentRecord(groupId, after));
      if (after.classic === null) this.#scheduleRebalanceEnd(groupId, after, decision);
    }
    if (downgrades) this.#downgrade(group, { replaced, joining: after, isStale: false }, decision);
    return after;
  }

  #downgrade(group: ConsumerGroup, replacement: Replacement, decision: DecisionBuilder): void {
    for (const { memberId } of group.members()) this.#cancelTimers(group.groupId, memberId, decision);
    this.#migration.downgradeReplacing(group, replacement, decision);
  }

  #groupEpoch(step: Step, bump: boolean, regexes: Regexes, decision: DecisionBuilder): number {
    const { group, updated, replacedId } = step;
    const { groupEpoch, metadataHash } = group.epochs();
    const refreshedEpoch = this.#refreshed.get(group.groupId);
    // A group epoch below `refreshedEpoch` means that the records of the last metadata check were rolled back. The
    // subscriptions must then be checked against the metadata again.
    if (!bump && refreshedEpoch !== undefined && groupEpoch >= refreshedEpoch) return groupEpoch;
    const hash = this.#metadataHashOf(group.membersWith(updated, replacedId), regexes);
    let epoch = groupEpoch;
    if (bump || hash !== metadataHash) {
      epoch++;
      decision.records.push(newEpochRecord(group, epoch, hash));
      if (group.hasPartitionMetadata) {
        decision.records.push({ kind: 'consumerPartitionMetadata', groupId: group.groupId, value: null });
      }
    }
    this.#refreshed.set(group.groupId, epoch);
    return epoch;
  }

  #target(
    { group, updated, replacedId }: Step,
    groupEpoch: number,
    regexes: Regexes,
    decision: DecisionBuilder,
  ): { readonly targetEpoch: number; readonly target: Assignment } {
    const { assignmentEpoch } = group.epochs();
    if (groupEpoch <= assignmentEpoch || this.isAssignmentDelayed(group, decision.nowMs)) {
      return { targetEpoch: assignmentEpoch, target: group.target(replacedId ?? updated.memberId) };
    }
    const { records, target } = computeTarget({
      group,
      groupEpoch,
      updated,
      replacedId,
      assignor: assignors[preferredAssignor(group.membersWith(updated, replacedId), this.#config)],
      regexes,
      image: this.#config.image(),
      nowMs: decision.nowMs,
    });
    decision.records.push(...records);
    return { targetEpoch: groupEpoch, target };
  }

  /**
   * Whether the next target assignment must wait until the assignment interval has passed. The delay lets members that
   * join in quick succession share one new assignment, so that partitions do not move after every join.
   */
  isAssignmentDelayed(group: ConsumerGroup, nowMs: number): boolean {
    return isWithinAssignmentInterval(group, this.#config.timesOf(group.groupId), nowMs);
  }

  /** Whether a subscribed topic has changed in a way for which the next `advance` will bump the group epoch. */
  hasStaleMetadata(group: ConsumerGroup): boolean {
    const { groupEpoch, metadataHash } = group.epochs();
    if (groupEpoch >= (this.#refreshed.get(group.groupId) ?? Infinity)) return false;
    if (this.#metadataHashOf(group.members(), group.regexes()) !== metadataHash) return true;
    this.#refreshed.set(group.groupId, groupEpoch);
    return false;
  }

  #metadataHashOf(members: Iterable<ConsumerMember>, regexes: Regexes): ReturnType<typeof groupMetadataHash> {
    const names = new Set<string>();
    for (const member of members) for (const name of subscribedTopicNames(member, regexes)) names.add(name);
    return groupMetadataHash(names, this.#config.image());
  }

  #changesAssignor({ group, before, updated, replacedId }: Step): boolean {
    if (before.serverAssignor === updated.serverAssignor) return false;
    const after = preferredAssignor(group.membersWith(updated, replacedId), this.#config);
    return after !== preferredAssignor(group.members(), this.#config);
  }

  #getOrCreate(groupId: string, joins: boolean, decision: DecisionBuilder): ConsumerGroup {
    const persisted = this.#store.get(groupId);
    if (persisted?.kind === 'consumer') return persisted;
    if (!joins) this.#checkNotLost(groupId);
    if (persisted === undefined && !joins) {
      throw new KafkaError(
        'GROUP_ID_NOT_FOUND',
        `${groupNotFoundMessage(groupId, 'consumer', false)} Join the group first.`,
      );
    }
    const created = new ConsumerGroup(groupId, new SnapshotRegistry());
    if (persisted === undefined) return created;
    if (!joins || persisted.kind !== 'classic') {
      throw groupNotFoundError(groupId, 'consumer', true);
    }
    const records = this.#migration.upgrade(groupId);
    decision.records.push(newGroupMetadataTombstone(groupId), ...records);
    for (const record of records) created.replay(record);
    return created;
  }

  /** Fences the member of a group that no longer exists, if `rejoinsLostGroups` is set. */
  #checkNotLost(groupId: string): void {
    const persisted = this.#store.get(groupId);
    // An offset commit may have created an empty classic group with the same id in the meantime.
    const isLost = persisted === undefined || (persisted.kind === 'classic' && persisted.members.length === 0);
    if (isLost && this.#config.rejoinsLostGroups === true) throw lostGroupError(groupId, 'consumer');
  }

  #leave(input: ConsumerGroupHeartbeatInput, decision: DecisionBuilder): ConsumerGroupHeartbeatResult {
    const { groupId, memberId, instanceId, memberEpoch } = input;
    const group = this.get(groupId);
    if (group === undefined) {
      this.#checkNotLost(groupId);
      throw groupNotFoundError(groupId, 'consumer', this.#store.get(groupId) !== undefined);
    }
    const member = currentMember(group, input);
    if (instanceId !== null && memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
      // The member is expected to return, so it keeps its partitions until its session expires.
      const departed = {
        ...member,
        memberEpoch: LEAVE_GROUP_STATIC_MEMBER_EPOCH,
        assigned: withEpochsZero(member.assigned),
        pendingRevocation: new Map(),
      };
      decision.records.push(newCurrentRecord(groupId, departed));
      if (member.memberEpoch !== departed.memberEpoch)
        decision.events.push(memberLeft(groupId, member, { cause: 'left' }));
    } else {
      this.removeMembers(group, [member], { cause: 'left' }, decision);
    }
    return {
      error: 'NONE',
      errorMessage: null,
      memberId,
      memberEpoch,
      heartbeatIntervalMs: 0,
      assignment: null,
    };
  }

  /** Removes the members and bumps the group epoch. The next heartbeat computes a new assignment for the rest. */
  removeMembers(
    group: ConsumerGroup,
    members: readonly ConsumerMember[],
    departure: Departure,
    decision: DecisionBuilder,
  ): void {
    if (members.length === 0) return;
    const { groupId } = group;
    for (const member of members) decision.events.push(memberLeft(groupId, member, departure));
    const leaving = new Set(members.map(({ memberId }) => memberId));
    for (const memberId of leaving) this.#cancelTimers(groupId, memberId, decision);
    if (this.#migration.maybeDowngrade(group, leaving, decision)) {
      for (const { memberId } of group.members()) this.#cancelTimers(groupId, memberId, decision);
      return;
    }
    for (const memberId of leaving) decision.records.push(...memberTombstones(group, memberId));
    const rest = [...group.members()].filter(({ memberId }) => !leaving.has(memberId));
    const unusedRegexes = new Set(members.map(({ subscribedTopicRegex }) => subscribedTopicRegex));
    for (const { subscribedTopicRegex } of rest) unusedRegexes.delete(subscribedTopicRegex);
    const regexes = group.regexes();
    for (const regularExpression of unusedRegexes) {
      if (!regexes.has(regularExpression)) continue;
      decision.records.push({ kind: 'consumerRegex', groupId, regularExpression, value: null });
    }
    const hash = this.#metadataHashOf(rest, regexes);
    const groupEpoch = group.epochs().groupEpoch + 1;
    decision.records.push(newEpochRecord(group, groupEpoch, hash));
    finishRemoval(group, { removed: members, departure, groupEpoch }, decision);
  }

  // Timers.

  memberExpired(
    groupId: string,
    memberId: string,
    cause: Exclude<LeaveCause, 'left'>,
    decision: DecisionBuilder,
  ): void {
    const group = this.get(groupId);
    const member = group?.member(memberId);
    if (group === undefined || member === undefined) return;
    const { hasOwnSessionTimeout, ...times } = this.#config.timesOf(groupId);
    const sessionTimeoutMs = member.classic?.sessionTimeoutMs ?? times.sessionTimeoutMs;
    const timeoutMs = cause === 'rebalance-timeout' ? member.rebalanceTimeoutMs : sessionTimeoutMs;
    this.removeMembers(group, [member], { cause, timeoutMs, hasOwnSessionTimeout }, decision);
  }

  /** Removes a member that did not revoke its partitions within its rebalance timeout. */
  rebalanceExpired(groupId: string, memberId: string, memberEpoch: number, decision: DecisionBuilder): void {
    const group = this.get(groupId);
    const member = group?.member(memberId);
    if (group === undefined || member?.memberEpoch !== memberEpoch) return;
    this.removeMembers(group, [member], { cause: 'rebalance-timeout', timeoutMs: member.rebalanceTimeoutMs }, decision);
  }

  resolveRegexes(groupId: string, mayDescribe: GroupClient['mayDescribe'], decision: DecisionBuilder): void {
    const group = this.get(groupId);
    if (group === undefined) {
      this.#regexes.abandon(groupId);
      return;
    }
    const epoch = this.#regexes.resolve(group, mayDescribe, decision);
    if (epoch === null) return;
    this.#refreshed.set(groupId, epoch);
    decision.events.push(rebalanceStarted(groupId, { cause: 'regex-resolved' }));
  }

  /**
   * Handles topics that were created, deleted or given more partitions. Each group that subscribes to one of these
   * topics checks the metadata again on its next heartbeat.
   */
  topicsChanged(names: readonly string[], createdAtVersion: number | null): void {
    if (createdAtVersion !== null) this.#regexes.topicsCreated(createdAtVersion);
    for (const groupId of [...this.#refreshed.keys()]) {
      const group = this.get(groupId);
      if (group === undefined || names.some((name) => group.subscribesTo(name))) this.#refreshed.delete(groupId);
    }
  }

  loaded(decision: DecisionBuilder): void {
    this.#regexes.topicsCreated(this.#config.image().highestOffset);
    for (const [groupId, group] of this.#store.entries()) {
      if (group.kind !== 'consumer') continue;
      for (const member of group.members()) {
        this.scheduleSession(groupId, member.memberId, decision, member.classic?.sessionTimeoutMs);
        if (member.state === 'UNREVOKED_PARTITIONS') this.#scheduleRebalanceEnd(groupId, member, decision);
      }
    }
  }

  scheduleSession(
    groupId: string,
    memberId: string,
    decision: DecisionBuilder,
    timeoutMs = this.#config.timesOf(groupId).sessionTimeoutMs,
  ): void {
    decision.schedule(sessionKey(groupId, memberId), timeoutMs, { kind: 'consumerMemberExpired', groupId, memberId });
  }

  #scheduleRebalanceEnd(groupId: string, member: ConsumerMember, decision: DecisionBuilder): void {
    const { memberId, memberEpoch, rebalanceTimeoutMs } = member;
    if (member.state !== 'UNREVOKED_PARTITIONS') {
      decision.cancel(rebalanceKey(groupId, memberId));
      return;
    }
    decision.schedule(rebalanceKey(groupId, memberId), rebalanceTimeoutMs, {
      kind: 'consumerRebalanceExpired',
      groupId,
      memberId,
      memberEpoch,
    });
  }

  /**
   * Cancels all of a member's timers except the session timer. If the removal cannot be written, the member stays in
   * the group, and must still expire if its client has died.
   */
  #cancelTimers(groupId: string, memberId: string, decision: DecisionBuilder): void {
    for (const key of [rebalanceKey, joinKey, syncKey]) decision.cancel(key(groupId, memberId));
  }
}

/** Reports an event if a member has joined. If the group epoch was bumped, also reports the cause. */
function reportStep(
  { group, updated, replacedId }: Step,
  outcome: { readonly groupEpoch: number; readonly subscriptionChanged: boolean; readonly mustAssign: boolean },
  decision: DecisionBuilder,
): void {
  const { groupId } = group;
  const { memberId } = updated;
  const isNew = replacedId === null && group.member(memberId) === undefined;
  if (isNew || replacedId !== null) decision.events.push(memberJoined(groupId, updated, replacedId));
  if (outcome.groupEpoch === group.epochs().groupEpoch) return;
  let trigger: RebalanceTrigger = { cause: 'topics-changed' };
  if (isNew) trigger = { cause: 'member-joined', member: updated };
  else if (outcome.subscriptionChanged) trigger = { cause: 'subscription-changed', member: updated };
  else if (outcome.mustAssign) trigger = { cause: 'assignor-changed', member: updated };
  decision.events.push(rebalanceStarted(groupId, trigger));
}

/** Returns the assignor that most members request, or the broker's default if none does. A tie follows the broker's list. */
export function preferredAssignor(members: Iterable<ConsumerMember>, config: ConsumerGroupConfig) {
  const votes = new Map<string, number>();
  for (const { serverAssignor } of members) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  let preferred = config.assignors[0]!;
  let count = 0;
  for (const name of config.assignors) {
    if ((votes.get(name) ?? 0) > count) {
      preferred = name;
      count = votes.get(name)!;
    }
  }
  return preferred;
}

/** Applies a heartbeat to a member. Fields that the request omits keep their values. */
function withSubscription(
  member: ConsumerMember,
  input: ConsumerGroupHeartbeatInput,
  client: GroupClient,
): ConsumerMember {
  return {
    ...member,
    instanceId: input.instanceId ?? member.instanceId,
    rackId: input.rackId ?? member.rackId,
    rebalanceTimeoutMs: input.rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : input.rebalanceTimeoutMs,
    serverAssignor: input.serverAssignor ?? member.serverAssignor,
    subscribedTopicNames:
      input.subscribedTopicNames === null ? member.subscribedTopicNames : sortedUnique(input.subscribedTopicNames),
    subscribedTopicRegex: input.subscribedTopicRegex ?? member.subscribedTopicRegex,
    clientId: client.clientId,
    clientHost: client.clientHost,
    classic: null,
  };
}

function sameSubscription(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    sameNames(a.subscribedTopicNames, b.subscribedTopicNames) &&
    sameClassic(a.classic, b.classic)
  );
}

function sameClassic(a: ConsumerMember['classic'], b: ConsumerMember['classic']): boolean {
  if (a === null || b === null) return a === b;
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.supportedProtocols.length === b.supportedProtocols.length &&
    a.supportedProtocols.every(({ name, metadata }, i) => {
      const other = b.supportedProtocols[i]!;
      return name === other.name && metadata.equals(other.metadata);
    })
  );
}

function sameCurrent(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    sameCurrentAssignment(a.assigned, b.assigned) &&
    sameCurrentAssignment(a.pendingRevocation, b.pendingRevocation)
  );
}

function samePartitions(a: ConsumerMember, b: ConsumerMember): boolean {
  return sameCurrentAssignment(withEpochsZero(a.assigned), withEpochsZero(b.assigned));
}

function withEpochsZero(held: ConsumerMember['assigned']): ConsumerMember['assigned'] {
  return new Map(
    [...held].map(([topicId, partitions]) => [topicId, new Map([...partitions.keys()].map((each) => [each, 0]))]),
  );
}
