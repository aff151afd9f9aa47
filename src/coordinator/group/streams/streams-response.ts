/** Builds the parts of a heartbeat's response: the member's tasks, the statuses and the members' endpoints. */
import { fieldText } from '../../../base/event-log.ts';
import { abbreviatedList } from '../../../base/phrases.ts';
import { JOIN_GROUP_MEMBER_EPOCH } from '../modern/member-checks.ts';
import { type EndpointPartitions, ownedTasksOf } from './streams-commands.ts';
import type { Heartbeat, HeartbeatOutcome } from './streams-heartbeat.ts';
import { sameEntries, type TaskLists, taskLists, tasksBySubtopology, tasksFromLists } from './tasks.ts';
import { partitionsOfTasks } from './topology/task-partitions.ts';
import { type StreamsStatus, streamsStatus } from './topology/topology-status.ts';

const DELAYS = {
  'initial-delay': 'The group is waiting for more members, for up to group.streams.initial.rebalance.delay.ms.',
  'assignment-interval': 'The next assignment is due group.streams.assignment.interval.ms after the previous one.',
} as const;

/** This is less than the default heartbeat interval, so the next regular heartbeat gets the tasks. */
const RESEND_AFTER_MS = 4000;

/**
 * Returns the member's tasks if it needs them. Apache Kafka sends them only when they change, so a member that loses
 * that response never gets them. A client reports its tasks after every failed heartbeat. If that report differs from
 * the assignment and is not corrected in time, the tasks are sent again.
 */
export function tasksToSend(beat: Heartbeat, { after }: HeartbeatOutcome, nowMs: number): TaskLists | null {
  const { input, before } = beat;
  const { disagreesSinceMs } = beat.group.soft;
  const owned = ownedTasksOf(input);
  if (owned !== null && sameEntries(tasksFromLists(owned), after.assigned)) disagreesSinceMs.delete(after.memberId);
  else if (owned !== null && !disagreesSinceMs.has(after.memberId)) disagreesSinceMs.set(after.memberId, nowMs);
  const isOverdue = nowMs - (disagreesSinceMs.get(after.memberId) ?? nowMs) >= RESEND_AFTER_MS;
  if (!isOverdue && input.memberEpoch !== JOIN_GROUP_MEMBER_EPOCH && sameEntries(before.assigned, after.assigned)) {
    return null;
  }
  disagreesSinceMs.delete(after.memberId);
  return taskLists(after.assigned);
}

/** Returns the statuses in Kafka's order. */
export function statusesOf({ group, settings }: Heartbeat, outcome: HeartbeatOutcome): StreamsStatus[] {
  const { after, topologyEpoch, delayedBy, configured } = outcome;
  const statuses: StreamsStatus[] = [];
  if (after.topologyEpoch < topologyEpoch) {
    const detail = `The member has topology epoch ${after.topologyEpoch}, but the group has ${topologyEpoch}. Upgrade this instance.`;
    statuses.push(streamsStatus('STALE_TOPOLOGY', detail));
  }
  if (delayedBy !== null) statuses.push(streamsStatus('ASSIGNMENT_DELAYED', DELAYS[delayedBy]));
  if (configured.status !== null) statuses.push(configured.status);
  const { shutdownRequestedBy } = group.soft;
  if (shutdownRequestedBy !== null) {
    // The id is shortened, because a status that is too long to encode would fail the heartbeats of every member.
    const detail = `Member ${fieldText(shutdownRequestedBy)} asked every instance of the application to shut down. See its log for the cause.`;
    statuses.push(streamsStatus('SHUTDOWN_APPLICATION', detail));
  }
  const missingTags = settings.rackAwareTags.filter((tag) => !after.clientTags.has(tag));
  if (missingTags.length > 0) {
    const detail = `The member lacks the rack-aware tags ${abbreviatedList(missingTags)}. Set client.tag.<tagKey> for each.`;
    statuses.push(streamsStatus('MISSING_CLIENT_TAGS', detail));
  }
  return statuses;
}

/** Returns the partitions behind each member's endpoint, from which interactive queries find the host of a key. */
export function endpointsOf(beat: Heartbeat, { after, configured }: HeartbeatOutcome): EndpointPartitions[] {
  const storedId = beat.replacedId ?? after.memberId;
  const others = [...beat.group.members()].filter(({ memberId }) => memberId !== storedId);
  return [...others, after].flatMap(({ userEndpoint, assigned }) => {
    if (userEndpoint === null) return [];
    const replicas = [tasksBySubtopology(assigned, 'standby'), tasksBySubtopology(assigned, 'warmup')];
    return {
      userEndpoint,
      activePartitions: partitionsOfTasks([tasksBySubtopology(assigned, 'active')], configured, beat.image),
      standbyPartitions: partitionsOfTasks(replicas, configured, beat.image),
    };
  });
}
