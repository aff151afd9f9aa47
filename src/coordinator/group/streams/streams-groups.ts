/**
 * The streams groups (KIP-1071) of a shard: heartbeats, leaving, and the timers that expire members.
 * streams-heartbeat.ts writes a heartbeat's records, and this class keeps the soft state and builds the response.
 */
import { unreachable } from '../../../base/assert.ts';
import { SnapshotRegistry } from '../../../base/timeline-map.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { ClassicGroups } from '../classic/classic-groups.ts';
import type { DecisionBuilder } from '../commands.ts';
import { type Departure, type ExpiryCause, memberLeft } from '../group-events.ts';
import { newGroupMetadataTombstone } from '../group-records.ts';
import type { GroupStore } from '../group-store.ts';
import { groupNotFoundError, lostGroupError } from '../modern/heartbeat-errors.ts';
import {
  checkCapacity,
  currentMember,
  identifySender,
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
} from '../modern/member-checks.ts';
import { finishRemoval, memberKey } from '../modern/membership.ts';
import { isReconciledTo } from '../modern/modern-group.ts';
import { memberTombstones } from '../modern/modern-records.ts';
import { HeartbeatPace, type MemberProgress } from './heartbeat-pace.ts';
import {
  EMPTY_HEARTBEAT_RESULT,
  type StreamsCommand,
  type StreamsHeartbeatCommand,
  type StreamsHeartbeatResult,
  streamsHeartbeatFailure,
} from './streams-commands.ts';
import { eventMember, shutdownRequested } from './streams-events.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsGroupConfig } from './streams-group-config.ts';
import { advance, type Heartbeat, type HeartbeatOutcome } from './streams-heartbeat.ts';
import { runsOnlyAssignedTasks } from './streams-heartbeat-check.ts';
import { newCurrentRecord, type StreamsMember, sameEndpoint } from './streams-member.ts';
import { endpointsOf, statusesOf, tasksToSend } from './streams-response.ts';
import { computeTargets, type ResolvedTopology, TopologyResolver } from './streams-target.ts';
import { cancelRebalanceEnd, scheduleInitialDelay, scheduleRebalanceEnd, scheduleSession } from './streams-timers.ts';
import { NO_TASKS, sameEntries } from './tasks.ts';
import { STREAMS_STATUS } from './topology/topology-status.ts';

/** The number of task offsets that are kept for one member. They only make assignments stickier. */
const REPORTED_OFFSETS_MAX = 10_000;

export class StreamsGroups {
  readonly #config: StreamsGroupConfig;
  readonly #store: GroupStore;
  readonly #classic: Pick<ClassicGroups, 'get'>;
  readonly #topologies = new TopologyResolver();
  readonly #pace = new HeartbeatPace();
  /** The groups whose initial rebalance delay is running. */
  readonly #delayed = new Set<string>();

  constructor(config: StreamsGroupConfig, store: GroupStore, classic: Pick<ClassicGroups, 'get'>) {
    this.#config = config;
    this.#store = store;
    this.#classic = classic;
  }

  get(groupId: string): StreamsGroup | undefined {
    const group = this.#store.get(groupId);
    return group?.kind === 'streams' ? group : undefined;
  }

  handle(command: StreamsCommand, decision: DecisionBuilder): StreamsHeartbeatResult | null {
    switch (command.kind) {
      case 'streamsHeartbeat':
        try {
          return command.input.memberEpoch < 0 ? this.#leave(command, decision) : this.#heartbeat(command, decision);
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error;
          // A leave fails before it writes a record, and the event for its shutdown request must be kept.
          if (command.input.memberEpoch >= 0) decision.discard();
          return streamsHeartbeatFailure(error.error, error.message);
        }
      case 'streamsDescriptionStored': {
        const { groupId, topologyEpoch } = command;
        const metadata = this.get(groupId)?.metadata();
        if (metadata === undefined || metadata.storedDescriptionTopologyEpoch === topologyEpoch) return null;
        const value = { ...metadata, storedDescriptionTopologyEpoch: topologyEpoch };
        decision.records.push({ kind: 'streamsEpoch', groupId, value });
        return null;
      }
      case 'streamsSessionExpired':
        this.sessionExpired(command.groupId, command.memberId, decision);
        return null;
      case 'streamsRebalanceExpired': {
        const group = this.get(command.groupId);
        const member = group?.member(command.memberId);
        if (group === undefined || member?.memberEpoch !== command.memberEpoch) return null;
        this.#remove(group, member, { cause: 'rebalance-timeout', timeoutMs: member.rebalanceTimeoutMs }, decision);
        return null;
      }
      case 'streamsInitialDelayPassed':
        this.#initialDelayPassed(command.groupId, decision);
        return null;
      default:
        return unreachable(command);
    }
  }

  sessionExpired(
    groupId: string,
    memberId: string,
    decision: DecisionBuilder,
    cause: ExpiryCause = 'session-timeout',
  ): void {
    this.#pace.forget(memberKey(groupId, memberId));
    const group = this.get(groupId);
    // The member's join may have been rolled back after its soft state was noted.
    group?.forgetSoftStateOf(memberId);
    const member = group?.member(memberId);
    if (group === undefined || member === undefined) return;
    const { sessionTimeoutMs: timeoutMs, hasOwnSessionTimeout } = this.#config.settingsOf(groupId);
    this.#remove(group, member, { cause, timeoutMs, hasOwnSessionTimeout }, decision);
  }

  loaded(decision: DecisionBuilder): void {
    for (const [groupId, group] of this.#store.entries()) {
      if (group.kind !== 'streams') continue;
      for (const member of group.members()) {
        scheduleSession(groupId, member.memberId, this.#config.settingsOf(groupId).sessionTimeoutMs, decision);
        if (member.state === 'UNREVOKED_TASKS') scheduleRebalanceEnd(groupId, member, decision);
      }
    }
  }

  #heartbeat(command: StreamsHeartbeatCommand, decision: DecisionBuilder): StreamsHeartbeatResult {
    const { input, client } = command;
    const { groupId, memberId } = input;
    const isJoining = input.memberEpoch === JOIN_GROUP_MEMBER_EPOCH;
    const group = isJoining ? this.#getOrCreate(groupId, decision) : this.#existing(groupId);
    if (isJoining) checkCapacity(group, input, this.#config.groupSizeMax);
    const settings = this.#config.settingsOf(groupId);
    const startsDelay = group.memberCount === 0 && settings.initialRebalanceDelayMs > 0 && !this.#delayed.has(groupId);
    const beat: Heartbeat = {
      ...identifySender(group, input, { ownsOnlyAssigned: (member) => runsOnlyAssignedTasks(input, member) }),
      group,
      input,
      client,
      settings,
      image: this.#config.image(),
      isInInitialDelay: startsDelay || this.#delayed.has(groupId),
    };
    const outcome = advance(beat, this.#topologies, decision);

    scheduleSession(groupId, memberId, settings.sessionTimeoutMs, decision);
    if (startsDelay) {
      this.#delayed.add(groupId);
      scheduleInitialDelay(groupId, settings.initialRebalanceDelayMs, decision);
    }
    if (isJoining && beat.isInInitialDelay) {
      const source = settings.hasOwnInitialDelay ? 'streams-group' : 'streams';
      const delayMs = settings.initialRebalanceDelayMs;
      this.#config.onInitialDelay?.({ groupId, source, delayMs, timeMs: decision.nowMs });
    }
    if (input.taskOffsets !== null || input.taskEndOffsets !== null) {
      const old = group.reportedOffsets(memberId);
      group.soft.reportedOffsets.set(memberId, {
        taskOffsets: input.taskOffsets?.slice(0, REPORTED_OFFSETS_MAX) ?? old.taskOffsets,
        taskEndOffsets: input.taskEndOffsets?.slice(0, REPORTED_OFFSETS_MAX) ?? old.taskEndOffsets,
      });
    }
    noteShutdown(group, command, decision);
    if (isJoining) this.#pace.forget(memberKey(groupId, memberId));
    return this.#respond(beat, outcome, decision.nowMs);
  }

  #respond(beat: Heartbeat, outcome: HeartbeatOutcome, nowMs: number): StreamsHeartbeatResult {
    const { group, input, before, settings } = beat;
    const { after } = outcome;
    const { soft } = group;
    const hasNewTasks = !sameEntries(before.assigned, after.assigned);
    if (!sameEndpoint(before, after) || (hasNewTasks && after.userEndpoint !== null)) soft.endpointInformationEpoch++;
    const knowsEndpoints = input.endpointInformationEpoch === soft.endpointInformationEpoch;
    // Replay creates a new group again from its records, and the epoch then starts at 0.
    const isStored = this.get(group.groupId) === group;
    return {
      error: 'NONE',
      errorMessage: null,
      memberId: after.memberId,
      memberEpoch: after.memberEpoch,
      ...this.#pace.next(memberKey(group.groupId, after.memberId), progressOf(outcome), settings, nowMs),
      taskOffsetIntervalMs: settings.taskOffsetIntervalMs,
      acceptableRecoveryLag: settings.acceptableRecoveryLag,
      status: statusesOf(beat, outcome),
      tasks: tasksToSend(beat, outcome, nowMs),
      endpointInformationEpoch: isStored ? soft.endpointInformationEpoch : 0,
      partitionsByUserEndpoint: knowsEndpoints ? null : endpointsOf(beat, outcome),
      missingTopics: outcome.configured.missingTopics,
      isRebalance: outcome.groupEpoch > group.metadata().epoch,
    };
  }

  /** An empty classic group becomes a streams group, and keeps its offsets. No other group can be converted. */
  #getOrCreate(groupId: string, decision: DecisionBuilder): StreamsGroup {
    const persisted = this.#store.get(groupId);
    if (persisted?.kind === 'streams') return persisted;
    if (this.#isEmptyClassic(groupId)) decision.records.push(newGroupMetadataTombstone(groupId));
    else if (persisted !== undefined) {
      const wayOut =
        persisted.kind === 'classic'
          ? 'Stop every member with group.protocol=classic first'
          : 'Delete that group, or use another application.id';
      throw new KafkaError('GROUP_ID_NOT_FOUND', `Group ${groupId} is a ${persisted.kind} group. ${wayOut}.`);
    }
    return new StreamsGroup(groupId, new SnapshotRegistry());
  }

  #existing(groupId: string): StreamsGroup {
    const persisted = this.#store.get(groupId);
    if (persisted?.kind === 'streams') return persisted;
    // An offset commit may have created an empty classic group with the id of a lost group.
    if (this.#config.rejoinsLostGroups && (persisted === undefined || this.#isEmptyClassic(groupId))) {
      throw lostGroupError(groupId, 'streams');
    }
    throw groupNotFoundError(groupId, 'streams', persisted !== undefined);
  }

  #isEmptyClassic(groupId: string): boolean {
    return this.#classic.get(groupId)?.state === 'Empty';
  }

  #leave(command: StreamsHeartbeatCommand, decision: DecisionBuilder): StreamsHeartbeatResult {
    const { groupId, memberId, memberEpoch } = command.input;
    const group = this.#existing(groupId);
    // The request of a member that has already been removed counts too, because its fatal error is no less real.
    if (group.memberCount > 0) noteShutdown(group, command, decision);
    const member = currentMember(group, command.input);
    if (memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
      // The member is expected to return, so it keeps its tasks until its session expires.
      const activeSince = new Map([...member.activeSince.keys()].map((task) => [task, 0]));
      const departed = { ...member, memberEpoch, pendingRevocation: NO_TASKS, activeSince };
      decision.records.push(newCurrentRecord(groupId, departed));
      if (member.memberEpoch !== memberEpoch) {
        decision.events.push(memberLeft(groupId, eventMember(member), { cause: 'left' }));
      }
    } else this.#remove(group, member, { cause: 'left' }, decision);
    return { ...EMPTY_HEARTBEAT_RESULT, memberId, memberEpoch };
  }

  /** Removes the member and bumps the group epoch. The next heartbeat computes a new assignment for the others. */
  #remove(group: StreamsGroup, member: StreamsMember, departure: Departure, decision: DecisionBuilder): void {
    const { groupId } = group;
    const epoch = group.metadata().epoch + 1;
    decision.records.push(...memberTombstones(group, member.memberId));
    decision.records.push({ kind: 'streamsEpoch', groupId, value: { ...group.metadata(), epoch } });
    cancelRebalanceEnd(groupId, member.memberId, decision);
    decision.events.push(memberLeft(groupId, eventMember(member), departure));
    finishRemoval(group, { removed: [eventMember(member)], departure, groupEpoch: epoch }, decision);
  }

  /** Computes the first target assignment, unless the topics have changed. The next heartbeat then does so. */
  #initialDelayPassed(groupId: string, decision: DecisionBuilder): void {
    this.#delayed.delete(groupId);
    const group = this.get(groupId);
    const topology = group?.topology();
    if (group === undefined || topology === undefined || group.memberCount === 0) return;
    const { groupEpoch, metadataHash, assignmentEpoch } = group.epochs();
    let resolved: ResolvedTopology;
    try {
      resolved = this.#topologies.resolve(topology, this.#config.image());
    } catch (error) {
      if (error instanceof KafkaError) return;
      throw error;
    }
    if (resolved.metadataHash !== metadataHash || groupEpoch <= assignmentEpoch) return;
    const { records } = computeTargets({
      group,
      groupEpoch,
      sender: null,
      topology: resolved.configured,
      numStandbyReplicas: this.#config.settingsOf(groupId).numStandbyReplicas,
      nowMs: decision.nowMs,
    });
    for (const record of records) decision.records.push(record);
  }
}

function noteShutdown(group: StreamsGroup, { input, client }: StreamsHeartbeatCommand, decision: DecisionBuilder) {
  if (!input.shutdownApplication || group.soft.shutdownRequestedBy !== null) return;
  group.soft.shutdownRequestedBy = input.memberId;
  decision.events.push(shutdownRequested(group.groupId, input.memberId, client.clientId));
}

function progressOf({ after, groupEpoch, configured }: HeartbeatOutcome): MemberProgress {
  if (configured.status?.statusCode === STREAMS_STATUS.MISSING_SOURCE_TOPICS) return 'missing-source-topics';
  return configured.status === null && isReconciledTo(after, groupEpoch) ? 'settled' : 'waiting';
}
