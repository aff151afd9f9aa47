/**
 * The share groups of a shard (KIP-932): heartbeats, leaving, and the timers that expire members.
 *
 * A heartbeat takes the same steps as in a KIP-848 group, each of which may write records:
 *
 *     member and its subscription ─▶ group epoch ─▶ target assignment ─▶ the member's current assignment
 *
 * There are two differences. Members may share a partition, so a member moves to its target in one step. And a
 * partition is assigned only after its share state has been initialized (share-state-changes.ts).
 */
import type { Offset } from '../../../base/flavor.ts';
import type { Long } from '../../../base/long.ts';
import { SnapshotRegistry } from '../../../base/timeline-map.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { DecisionBuilder, GroupResponse, MemberExpiry } from '../commands.ts';
import type { GroupClient } from '../group-coordinator.ts';
import {
  type Departure,
  type ExpiryCause,
  memberJoined,
  memberLeft,
  type RebalanceTrigger,
  rebalanceStarted,
} from '../group-events.ts';
import type { GroupStore } from '../group-store.ts';
import { isWithinAssignmentInterval } from '../modern/group-times.ts';
import { groupNotFoundError, heartbeatFailure, lostGroupError } from '../modern/heartbeat-errors.ts';
import {
  checkCapacity,
  currentMember,
  identifySender,
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_MEMBER_EPOCH,
} from '../modern/member-checks.ts';
import { finishRemoval, memberKey } from '../modern/membership.ts';
import { groupMetadataHash } from '../modern/metadata-hash.ts';
import type { GroupEpochs } from '../modern/modern-group.ts';
import { memberTombstones, newEpochRecord, newTargetEpochRecord } from '../modern/modern-records.ts';
import {
  type Assignment,
  sameAssignment,
  sameNames,
  sortedUnique,
  topicPartitionsOf,
} from '../modern/topic-assignment.ts';
import { assignShares, SHARE_ASSIGNOR_NAME } from './share-assignor.ts';
import type {
  DescribedShareGroup,
  ShareCommand,
  ShareGroupHeartbeatInput,
  ShareGroupHeartbeatResult,
  ShareResult,
} from './share-commands.ts';
import {
  newCurrentRecord,
  newMemberRecord,
  newTargetRecord,
  ShareGroup,
  type ShareMember,
  subscribedNamesOf,
} from './share-group.ts';
import type { ShareGroupConfig } from './share-group-config.ts';
import { findShareGroup } from './share-group-lookup.ts';
import { ShareStateChanges } from './share-state-changes.ts';
import { hasUnassigned, type SubscribedPartitions, subscribedPartitions } from './share-subscriptions.ts';
import type { SharedTopic, ShareTopics } from './share-topics.ts';

/** With `assignsEagerly`, the heartbeat interval while the group is about to get a new assignment. */
const ASSIGNING_HEARTBEAT_INTERVAL_MS = 50;
/** With `assignsEagerly`, the heartbeat interval of a member that subscribes to a topic that does not exist. */
const MISSING_TOPIC_HEARTBEAT_INTERVAL_MS = 200;

/** How a group's subscriptions compare with the metadata. It is valid while its first three fields are current. */
interface Survey extends SubscribedPartitions {
  readonly epochs: GroupEpochs;
  readonly topics: ShareTopics;
  readonly topicsByName: MetadataImage['topicsByName'];
  readonly metadataHash: Long;
  readonly hasUnassigned: boolean;
}

export class ShareGroups {
  readonly #config: ShareGroupConfig;
  readonly #store: GroupStore;
  readonly #stateChanges: ShareStateChanges;
  /** Makes the cost of an ordinary heartbeat independent of the number of members and partitions. */
  readonly #surveys = new WeakMap<ShareGroup, Survey>();

  constructor(config: ShareGroupConfig, store: GroupStore) {
    this.#config = config;
    this.#store = store;
    this.#stateChanges = new ShareStateChanges(config, store);
  }

  handle(command: ShareCommand, decision: DecisionBuilder): GroupResponse {
    switch (command.kind) {
      case 'shareHeartbeat':
        try {
          return this.#heartbeat(command.input, command.client, decision);
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error;
          decision.discard();
          return heartbeatFailure(error.error, error.message);
        }
      case 'shareMemberExpired':
        this.expireMember(command.groupId, command.memberId, decision);
        return null;
      default:
        return this.#stateChanges.handle(command, decision);
    }
  }

  #heartbeat(
    input: ShareGroupHeartbeatInput,
    client: GroupClient,
    decision: DecisionBuilder,
  ): ShareGroupHeartbeatResult {
    const { groupId, memberId, memberEpoch } = input;
    const group = this.#groupOf(input);
    if (memberEpoch === LEAVE_GROUP_MEMBER_EPOCH) {
      this.#remove(group, currentMember(group, { memberId }), { cause: 'left' }, decision);
      return { error: 'NONE', errorMessage: null, memberId, memberEpoch, heartbeatIntervalMs: 0, assignment: null };
    }

    checkCapacity(group, { memberId }, this.#config.groupSizeMax);
    // Partitions are not exclusive, so it does not matter which ones a member with its previous epoch still owns.
    const { before } = identifySender(group, { memberId, memberEpoch }, { ownsOnlyAssigned: () => true });
    const updated = withSubscription(before, input, client);
    const namesChanged = !sameNames(before.subscribedTopicNames, updated.subscribedTopicNames);
    if (namesChanged || !sameClient(before, updated)) decision.records.push(newMemberRecord(groupId, updated));
    if (group.member(memberId) === undefined) decision.events.push(memberJoined(groupId, updated));

    const survey = namesChanged ? this.#newSurvey(group, group.membersWith(updated)) : this.#surveyOf(group);
    const trigger = triggerOf(group, survey, namesChanged ? updated : null);
    const groupEpoch = group.epochs().groupEpoch + (trigger === null ? 0 : 1);
    if (trigger !== null) {
      decision.records.push(newEpochRecord(group, groupEpoch, survey.metadataHash));
      decision.events.push(rebalanceStarted(groupId, trigger));
    }

    const { targetEpoch, target } = this.#target(group, updated, groupEpoch, survey.initialized, decision);
    const after = this.#reconcile(updated, targetEpoch, target, trigger !== null);
    const assignmentChanged = !sameAssignment(before.assigned, after.assigned);
    if (assignmentChanged || after.memberEpoch !== before.memberEpoch) {
      decision.records.push(newCurrentRecord(groupId, after));
    }

    this.#scheduleSession(groupId, memberId, decision);
    const needsInitialization = survey.uninitialized.length > 0;
    return {
      error: 'NONE',
      errorMessage: null,
      memberId,
      memberEpoch: after.memberEpoch,
      heartbeatIntervalMs: this.#heartbeatIntervalMs(groupId, after, needsInitialization || targetEpoch < groupEpoch),
      // A client repeats its subscription when it joins or after a failed heartbeat, whose response it may have missed.
      assignment: assignmentChanged || input.subscribedTopicNames !== null ? topicPartitionsOf(after.assigned) : null,
      rebalanced: trigger !== null,
      needsInitialization,
    };
  }

  /** A group of another type is never converted, even if it is empty. */
  #groupOf({ groupId, memberEpoch }: ShareGroupHeartbeatInput): ShareGroup {
    const persisted = this.#store.get(groupId);
    if (persisted?.kind === 'share') return persisted;
    if (persisted !== undefined) throw groupNotFoundError(groupId, 'share', true);
    if (memberEpoch === JOIN_GROUP_MEMBER_EPOCH) return new ShareGroup(groupId, new SnapshotRegistry());
    throw this.#config.rejoinsLostGroups
      ? lostGroupError(groupId, 'share')
      : groupNotFoundError(groupId, 'share', false);
  }

  #surveyOf(group: ShareGroup): Survey {
    const known = this.#surveys.get(group);
    const isCurrent = known?.epochs === group.epochs() && known.topics === group.topics();
    if (isCurrent && known.topicsByName === this.#config.image().topicsByName) return known;
    const survey = this.#newSurvey(group, [...group.members()]);
    this.#surveys.set(group, survey);
    return survey;
  }

  #newSurvey(group: ShareGroup, members: readonly ShareMember[]): Survey {
    const topics = group.topics();
    const image = this.#config.image();
    const partitions = subscribedPartitions(members, topics, image);
    return {
      ...partitions,
      epochs: group.epochs(),
      topics,
      topicsByName: image.topicsByName,
      metadataHash: groupMetadataHash(subscribedNamesOf(members), image),
      hasUnassigned: hasUnassigned(group, partitions.initialized),
    };
  }

  #target(
    group: ShareGroup,
    member: ShareMember,
    groupEpoch: number,
    topics: readonly SharedTopic[],
    decision: DecisionBuilder,
  ): { readonly targetEpoch: number; readonly target: Assignment } {
    const { groupId } = group;
    const { assignmentEpoch } = group.epochs();
    const isUrgent = this.#config.assignsEagerly && member.assigned.size === 0;
    const mustWait = () =>
      !isUrgent && isWithinAssignmentInterval(group, this.#config.timesOf(groupId), decision.nowMs);
    if (groupEpoch <= assignmentEpoch || mustWait()) {
      return { targetEpoch: assignmentEpoch, target: group.target(member.memberId) };
    }
    const members = group.membersWith(member).map(({ memberId, subscribedTopicNames }) => ({
      memberId,
      subscribedTopicNames,
      assignment: group.target(memberId),
    }));
    const targets = assignShares(members, topics);
    for (const [memberId, target] of targets) {
      if (!group.hasTarget(memberId) || !sameAssignment(group.target(memberId), target)) {
        decision.records.push(newTargetRecord(groupId, memberId, target));
      }
    }
    decision.records.push(newTargetEpochRecord(group, groupEpoch, decision.nowMs));
    return { targetEpoch: groupEpoch, target: targets.get(member.memberId)! };
  }

  /** The target may be older than the subscription, so topics that the member has dropped are left out. */
  #reconcile(member: ShareMember, targetEpoch: number, target: Assignment, epochBumped: boolean): ShareMember {
    const { memberEpoch, subscribedTopicNames } = member;
    if (memberEpoch === targetEpoch && !epochBumped) return member;
    const { topicsByName } = this.#config.image();
    const topicIds = new Set(subscribedTopicNames.map((name) => topicsByName.get(name)?.topicId));
    const assigned = new Map([...target].filter(([topicId]) => topicIds.has(topicId)));
    if (memberEpoch === targetEpoch) return { ...member, assigned };
    return { ...member, assigned, memberEpoch: targetEpoch, previousMemberEpoch: memberEpoch };
  }

  #heartbeatIntervalMs(groupId: string, member: ShareMember, isAssigning: boolean): number {
    const { heartbeatIntervalMs } = this.#config.timesOf(groupId);
    if (!this.#config.assignsEagerly) return heartbeatIntervalMs;
    if (isAssigning) return Math.min(heartbeatIntervalMs, ASSIGNING_HEARTBEAT_INTERVAL_MS);
    const { topicsByName } = this.#config.image();
    if (member.subscribedTopicNames.every((name) => topicsByName.has(name))) return heartbeatIntervalMs;
    return Math.min(heartbeatIntervalMs, MISSING_TOPIC_HEARTBEAT_INTERVAL_MS);
  }

  /**
   * Removes a member and bumps the group epoch. Its session timer keeps running, because the member must still expire
   * if the removal cannot be written.
   */
  #remove(group: ShareGroup, member: ShareMember, departure: Departure, decision: DecisionBuilder): void {
    const { groupId } = group;
    const rest = [...group.members()].filter((each) => each !== member);
    const groupEpoch = group.epochs().groupEpoch + 1;
    decision.records.push(
      ...memberTombstones(group, member.memberId),
      newEpochRecord(group, groupEpoch, groupMetadataHash(subscribedNamesOf(rest), this.#config.image())),
    );
    decision.events.push(memberLeft(groupId, member, departure));
    finishRemoval(group, { removed: [member], departure, groupEpoch }, decision);
  }

  /** Removes a member whose session has timed out. */
  expireMember(
    groupId: string,
    memberId: string,
    decision: DecisionBuilder,
    cause: ExpiryCause = 'session-timeout',
  ): MemberExpiry {
    const group = findShareGroup(this.#store, groupId);
    if (group.kind === 'failed') return { kind: 'unknownGroup' };
    const member = group.member(memberId);
    if (member === undefined)
      return { kind: 'unknownMember', memberIds: [...group.members()].map((each) => each.memberId) };
    const { sessionTimeoutMs: timeoutMs, hasOwnSessionTimeout } = this.#config.timesOf(groupId);
    this.#remove(group, member, { cause, timeoutMs, hasOwnSessionTimeout }, decision);
    return { kind: 'expired' };
  }

  topicsChanged(names: readonly string[], decision: DecisionBuilder): void {
    this.#stateChanges.forgetDeletedTopics(names, decision);
  }

  loaded(decision: DecisionBuilder): void {
    for (const group of this.#store.shareGroups()) {
      for (const { memberId } of group.members()) this.#scheduleSession(group.groupId, memberId, decision);
    }
  }

  #scheduleSession(groupId: string, memberId: string, decision: DecisionBuilder): void {
    const key = `share session ${memberKey(groupId, memberId)}`;
    const { sessionTimeoutMs } = this.#config.timesOf(groupId);
    decision.schedule(key, sessionTimeoutMs, { kind: 'shareMemberExpired', groupId, memberId });
  }

  /** Whether the id belongs to a share group, counting records that are not committed yet. */
  has(groupId: string): boolean {
    return this.#store.get(groupId)?.kind === 'share';
  }

  /** Returns the initialized partitions of the topics that still exist. An unknown group has none. */
  initializedTopics(groupId: string, atOffset: Offset): SharedTopic[] {
    const group = findShareGroup(this.#store, groupId, atOffset);
    if (group.kind === 'failed') return [];
    const { topicsById } = this.#config.image();
    return [...group.topics(atOffset).initialized.values()].filter(({ topicId }) => topicsById.has(topicId));
  }

  describe(groupId: string, atOffset: Offset): ShareResult<DescribedShareGroup> {
    const group = findShareGroup(this.#store, groupId, atOffset);
    if (group.kind === 'failed') return group;
    const { groupEpoch, assignmentEpoch } = group.epochs(atOffset);
    const { topicsById } = this.#config.image();
    const members = [...group.members(atOffset)].map((member) => {
      const { memberId, rackId, memberEpoch, clientId, clientHost, subscribedTopicNames } = member;
      const assignment = topicPartitionsOf(member.assigned).flatMap((topic) => {
        const topicName = topicsById.get(topic.topicId)?.name;
        return topicName === undefined ? [] : [{ ...topic, topicName }];
      });
      return { memberId, rackId, memberEpoch, clientId, clientHost, subscribedTopicNames, assignment };
    });
    const groupState = group.state(atOffset);
    return {
      kind: 'done',
      value: { groupState, groupEpoch, assignmentEpoch, assignorName: SHARE_ASSIGNOR_NAME, members },
    };
  }
}

/** Returns the reason to bump the group epoch, if there is one. `changed` is a member with a new subscription. */
function triggerOf(group: ShareGroup, survey: Survey, changed: ShareMember | null): RebalanceTrigger | null {
  if (changed !== null) {
    const isNew = group.member(changed.memberId) === undefined;
    return { cause: isNew ? 'member-joined' : 'subscription-changed', member: changed };
  }
  const { groupEpoch, assignmentEpoch, metadataHash } = group.epochs();
  if (survey.metadataHash !== metadataHash) return { cause: 'topics-changed' };
  // If the assignment is behind the group epoch, the next one includes the new partitions anyway.
  return survey.hasUnassigned && assignmentEpoch >= groupEpoch ? { cause: 'partitions-initialized' } : null;
}

function withSubscription(member: ShareMember, input: ShareGroupHeartbeatInput, client: GroupClient): ShareMember {
  return {
    ...member,
    rackId: input.rackId ?? member.rackId,
    subscribedTopicNames:
      input.subscribedTopicNames === null ? member.subscribedTopicNames : sortedUnique(input.subscribedTopicNames),
    clientId: client.clientId,
    clientHost: client.clientHost,
  };
}

function sameClient(a: ShareMember, b: ShareMember): boolean {
  return a.rackId === b.rackId && a.clientId === b.clientId && a.clientHost === b.clientHost;
}
