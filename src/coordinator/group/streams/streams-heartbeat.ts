/**
 * Handles the heartbeat of a member that joins or stays in a streams group. Each of these steps may write records:
 *
 *     member metadata ─▶ topology (first member only) ─▶ group epoch (if an input of the assignor changed) ─▶ target
 *     assignment (if the group epoch is ahead of it) ─▶ the member's current assignment (task-reconciliation.ts)
 *
 * Any step may throw a KafkaError, so soft state is changed only afterwards.
 */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { DecisionBuilder } from '../commands.ts';
import type { GroupClient } from '../group-coordinator.ts';
import { memberJoined, type RebalanceTrigger, rebalanceStarted } from '../group-events.ts';
import { isWithinAssignmentInterval } from '../modern/group-times.ts';
import { JOIN_GROUP_MEMBER_EPOCH, type Sender } from '../modern/member-checks.ts';
import { memberTombstones } from '../modern/modern-records.ts';
import { ownedTasksOf, type StreamsHeartbeatInput } from './streams-commands.ts';
import { eventMember, topologyBlocked } from './streams-events.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { StreamsGroupSettings } from './streams-group-config.ts';
import { checkReportedTasks } from './streams-heartbeat-check.ts';
import {
  newCurrentRecord,
  newMemberRecord,
  newTargetRecord,
  type StreamsMember,
  sameAssignment,
  sameMetadata,
  samePlacement,
} from './streams-member.ts';
import {
  assignmentConfigsOf,
  computeTargets,
  type ResolvedTopology,
  sameAssignmentConfigs,
  type TopologyResolver,
} from './streams-target.ts';
import { cancelRebalanceEnd, scheduleRebalanceEnd } from './streams-timers.ts';
import { reconcile } from './task-reconciliation.ts';
import type { ConfiguredTopology } from './topology/configured-topology.ts';
import { isSameTopology, type Topology } from './topology/topology.ts';

export interface Heartbeat extends Sender<StreamsMember> {
  readonly group: StreamsGroup;
  readonly input: StreamsHeartbeatInput;
  readonly client: GroupClient;
  readonly settings: StreamsGroupSettings;
  readonly image: MetadataImage;
  readonly isInInitialDelay: boolean;
}

export interface HeartbeatOutcome {
  /** The member after the heartbeat. */
  readonly after: StreamsMember;
  readonly groupEpoch: number;
  readonly topologyEpoch: number;
  readonly configured: ConfiguredTopology;
  /** Why the target assignment was not brought up to date, or `null` if it was. */
  readonly delayedBy: 'initial-delay' | 'assignment-interval' | null;
}

export function advance(beat: Heartbeat, topologies: TopologyResolver, decision: DecisionBuilder): HeartbeatOutcome {
  const { group, input, before, replacedId, settings } = beat;
  const { groupId } = group;
  const storedId = replacedId ?? before.memberId;
  const updated = updateMember(beat, decision);
  const topology = topologyOf(beat, decision);
  const resolved = topologies.resolve(topology, beat.image);
  const { configured } = resolved;
  checkReportedTasks(input, configured);
  const groupEpoch = updateGroupEpoch(beat, { updated, topology, resolved }, decision);

  let targetEpoch = group.epochs().assignmentEpoch;
  let target = group.target(storedId);
  let delayedBy: HeartbeatOutcome['delayedBy'] = null;
  if (beat.isInInitialDelay) delayedBy = 'initial-delay';
  else if (groupEpoch > targetEpoch && mustWaitToAssign(beat, decision.nowMs)) {
    delayedBy = 'assignment-interval';
  } else if (groupEpoch > targetEpoch) {
    const taskOffsets = input.taskOffsets ?? group.reportedOffsets(storedId).taskOffsets;
    const { records, targets } = computeTargets({
      group,
      groupEpoch,
      sender: { member: updated, storedId, taskOffsets },
      topology: configured,
      numStandbyReplicas: settings.numStandbyReplicas,
      nowMs: decision.nowMs,
    });
    for (const record of records) decision.records.push(record);
    targetEpoch = groupEpoch;
    target = targets.get(updated.memberId)!;
  }

  const after = reconcile(updated, {
    targetEpoch,
    target,
    owned: ownedTasksOf(input),
    storedId,
    holdersOf: (task) => group.holdersOf(task),
    processOf: (memberId) => group.member(memberId)?.processId,
  });
  if (!sameAssignment(updated, after)) {
    decision.records.push(newCurrentRecord(groupId, after));
    if (after.state === 'UNREVOKED_TASKS') scheduleRebalanceEnd(groupId, after, decision);
    else cancelRebalanceEnd(groupId, after.memberId, decision);
  }
  return { after, groupEpoch, topologyEpoch: topology.epoch, configured, delayedBy };
}

/** Applies the heartbeat to the member's metadata. Fields that the request omits keep their values. */
function updateMember({ group, input, client, before, replacedId }: Heartbeat, decision: DecisionBuilder) {
  const { groupId } = group;
  const isJoining = input.memberEpoch === JOIN_GROUP_MEMBER_EPOCH;
  const clientTags = input.clientTags && new Map(input.clientTags.map(({ key, value }) => [key, value]));
  // No Kafka Streams client sends such tags, and Kafka has no specific error code for them.
  if (clientTags?.size !== input.clientTags?.length) {
    throw new KafkaError('INVALID_REQUEST', 'ClientTags lists a key twice. Send each tag once.');
  }
  const endpoint = input.userEndpoint && { host: input.userEndpoint.host, port: input.userEndpoint.port };
  const updated: StreamsMember = {
    ...before,
    instanceId: input.instanceId ?? before.instanceId,
    rackId: isJoining ? input.rackId : (input.rackId ?? before.rackId),
    clientId: client.clientId,
    clientHost: client.clientHost,
    rebalanceTimeoutMs: input.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : input.rebalanceTimeoutMs,
    topologyEpoch: input.topology?.epoch ?? before.topologyEpoch,
    processId: input.processId ?? before.processId,
    userEndpoint: isJoining ? endpoint : (endpoint ?? before.userEndpoint),
    clientTags: clientTags ?? before.clientTags,
  };
  if (replacedId !== null) {
    decision.records.push(
      ...memberTombstones(group, replacedId),
      newMemberRecord(groupId, updated),
      newTargetRecord(groupId, updated.memberId, group.target(replacedId)),
      newCurrentRecord(groupId, updated),
    );
  } else if (!sameMetadata(before, updated)) decision.records.push(newMemberRecord(groupId, updated));
  if (replacedId !== null || group.member(updated.memberId) === undefined) {
    decision.events.push(memberJoined(groupId, eventMember(updated), replacedId));
  }
  return updated;
}

/** Returns the group's topology. A member may join with an older one, but cannot replace it. */
function topologyOf({ group, input }: Heartbeat, decision: DecisionBuilder): Topology {
  const stored = group.topology();
  const sent = input.topology;
  if (stored === undefined) {
    // The group has members but no topology only if the topology's record was unreadable.
    if (sent === null) throw new KafkaError('FENCED_MEMBER_EPOCH', 'The group has no topology. Join the group again.');
    decision.records.push({ kind: 'streamsTopology', groupId: group.groupId, value: sent });
    return sent;
  }
  if (sent === null || sent.epoch < stored.epoch || isSameTopology(sent, stored)) {
    if (sent === null || sent.epoch >= 0) return stored;
    throw new KafkaError('INVALID_REQUEST', 'The topology is malformed: its epoch is negative.');
  }
  throw new KafkaError(
    sent.epoch === stored.epoch ? 'STREAMS_INVALID_TOPOLOGY_EPOCH' : 'INVALID_REQUEST',
    `Group ${group.groupId} already has a different topology, which cannot be changed. Stop the application and delete the group, or use a new application.id.`,
  );
}

/** Bumps the group epoch if an input of the assignor has changed, and returns the epoch. */
function updateGroupEpoch(
  beat: Heartbeat,
  step: { readonly updated: StreamsMember; readonly topology: Topology; readonly resolved: ResolvedTopology },
  decision: DecisionBuilder,
): number {
  const { group, input, before } = beat;
  const { groupId } = group;
  const { updated, resolved } = step;
  const { status } = resolved.configured;
  const stored = group.metadata();
  const value = {
    ...stored,
    epoch: stored.epoch + 1,
    metadataHash: resolved.metadataHash,
    validatedTopologyEpoch: status === null ? step.topology.epoch : -1,
    lastAssignmentConfigs: assignmentConfigsOf(beat.settings),
  };
  // A static member can restart on another host without a rebalance.
  const isMemberUnchanged = input.instanceId === null ? sameMetadata(before, updated) : samePlacement(before, updated);
  let trigger: RebalanceTrigger;
  if (!isMemberUnchanged) {
    const cause = group.member(updated.memberId) === undefined ? 'member-joined' : 'member-changed';
    trigger = { cause, member: eventMember(updated) };
  } else if (
    value.metadataHash !== stored.metadataHash ||
    value.validatedTopologyEpoch !== stored.validatedTopologyEpoch
  ) {
    trigger = { cause: 'topics-changed' };
  } else if (!sameAssignmentConfigs(value.lastAssignmentConfigs, stored.lastAssignmentConfigs ?? [])) {
    trigger = { cause: 'config-changed' };
  } else return stored.epoch;
  decision.records.push({ kind: 'streamsEpoch', groupId, value });
  decision.events.push(rebalanceStarted(groupId, trigger));
  const blocked = status && topologyBlocked(groupId, step.topology, status);
  if (blocked !== null) decision.events.push(blocked);
  return value.epoch;
}

/** The interval lets members that join in quick succession share one new assignment. */
function mustWaitToAssign({ group, settings }: Heartbeat, nowMs: number): boolean {
  if (!isWithinAssignmentInterval(group, settings, nowMs)) return false;
  // An assignment without tasks, made while topics were missing, is not worth keeping.
  return !settings.hasFastHeartbeats || [...group.members()].some(({ memberId }) => group.target(memberId).size > 0);
}
