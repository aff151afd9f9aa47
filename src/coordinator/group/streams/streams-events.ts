/** The events that only streams groups report. They share the events about members and rebalances with other groups. */

import type { BrokerEvent } from '../../../base/event-log.ts';
import { groupName, namingTopics, plain, text } from '../../../base/event-text.ts';
import type { StreamsMember } from './streams-member.ts';
import { namedTopicsOf, type Topology } from './topology/topology.ts';
import { STREAMS_STATUS, type StreamsStatus } from './topology/topology-status.ts';

export function eventMember({ memberId, clientId, instanceId }: StreamsMember) {
  return { memberId, clientId, instanceId, protocol: 'streams' } as const;
}

/** Returns null for missing internal topics, which the broker creates by itself. */
export function topologyBlocked(
  groupId: string,
  topology: Topology,
  { statusCode, statusDetail }: StreamsStatus,
): BrokerEvent | null {
  if (statusCode === STREAMS_STATUS.MISSING_INTERNAL_TOPICS) return null;
  const cause =
    statusCode === STREAMS_STATUS.MISSING_SOURCE_TOPICS ? 'missing-source-topics' : 'incorrectly-partitioned';
  return {
    kind: 'streams-group-blocked',
    message: 'streams group gets no tasks: the topics do not fit its topology',
    explanation: text`streams group ${groupName(groupId)} gets no tasks: ${namingTopics(statusDetail, namedTopicsOf(topology))}`,
    fields: { group: groupId, cause, reason: statusDetail },
    repeatKey: `${cause} ${groupId}`,
  };
}

export function shutdownRequested(groupId: string, memberId: string, clientId: string): BrokerEvent {
  return {
    kind: 'streams-group-blocked',
    message: 'streams application is shutting down at the request of a member',
    explanation: text`member ${plain(memberId)} asked every member of streams group ${groupName(groupId)} to shut down`,
    fields: { group: groupId, cause: 'shutdown-requested', member: memberId, clientId },
  };
}
