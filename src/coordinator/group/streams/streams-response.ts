/** Builds the parts of a heartbeat's response that describe the group: the statuses and the members' endpoints. */
import { abbreviatedList } from '../../../base/phrases.ts';
import type { EndpointPartitions } from './streams-commands.ts';
import type { Heartbeat, HeartbeatOutcome } from './streams-heartbeat.ts';
import { tasksBySubtopology } from './tasks.ts';
import { partitionsOfTasks } from './topology/task-partitions.ts';
import { type StreamsStatus, streamsStatus } from './topology/topology-status.ts';

const DELAYS = {
  'initial-delay': 'The group is waiting for more members, for up to group.streams.initial.rebalance.delay.ms.',
  'assignment-interval': 'The next assignment is due group.streams.assignment.interval.ms after the previous one.',
} as const;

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
    const detail = `Member ${shutdownRequestedBy} asked every instance of the application to shut down. See its log for the cause.`;
    statuses.push(streamsStatus('SHUTDOWN_APPLICATION', detail));
  }
  const missingTags = settings.rackAwareTags.filter((tag) => !after.clientTags.has(tag));
  if (missingTags.length > 0) {
    const names = abbreviatedList(missingTags.map((tag) => `client.tag.${tag}`));
    statuses.push(streamsStatus('MISSING_CLIENT_TAGS', `The group expects tags that the member lacks. Set ${names}.`));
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
