/**
 * The errors of heartbeats. A check that needs only the request returns a `Rejection`. A check that needs the group
 * runs in the shard and throws a KafkaError, which the group's heartbeat handler turns into its response.
 */
import { type ErrorName, KafkaError } from '../../../wire/errors.ts';
import type { ConsumerGroupHeartbeatResult } from '../group-coordinator.ts';
import { groupNotFoundMessage } from '../group-errors.ts';
import type { ModernGroupKind } from './modern-records.ts';

export interface Rejection {
  readonly error: ErrorName;
  readonly message: string;
}

export function invalidRequest(message: string): Rejection {
  return { error: 'INVALID_REQUEST', message };
}

/** Rejects a heartbeat with a blank id. The checks run in Kafka's order, and skip an id that is null. */
export function checkHeartbeatIds(
  kind: ModernGroupKind,
  ids: {
    readonly memberId: string | null;
    readonly groupId: string;
    readonly instanceId?: string | null;
    readonly rackId: string | null;
  },
): Rejection | null {
  const setting = kind === 'streams' ? 'application.id' : 'group.id';
  if (ids.memberId?.trim() === '') return invalidRequest('MemberId is blank. Send a member id.');
  if (ids.groupId.trim() === '') return invalidRequest(`GroupId is blank. Set ${setting}.`);
  if (ids.instanceId?.trim() === '') {
    return invalidRequest('InstanceId is blank. Send an id, or null for a dynamic member.');
  }
  if (ids.rackId?.trim() === '') return invalidRequest('RackId is blank. Send the name of a rack, or null.');
  return null;
}

export function groupNotFoundError(groupId: string, kind: ModernGroupKind, existsWithOtherType: boolean): KafkaError {
  return new KafkaError('GROUP_ID_NOT_FOUND', groupNotFoundMessage(groupId, kind, existsWithOtherType));
}

/** Asks the member of a group that no longer exists to rejoin. See `rejoinsLostGroups` in `ConsumerGroupConfig`. */
export function lostGroupError(groupId: string, kind: ModernGroupKind): KafkaError {
  return new KafkaError('UNKNOWN_MEMBER_ID', `${groupNotFoundMessage(groupId, kind, false)} Rejoin the group.`);
}

/** The response to a failed heartbeat of a consumer or share group. */
export function heartbeatFailure(error: ErrorName, errorMessage: string | null): ConsumerGroupHeartbeatResult {
  return { error, errorMessage, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
}
