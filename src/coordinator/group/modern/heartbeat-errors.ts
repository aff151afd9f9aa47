/** The errors of heartbeats. */
import type { ErrorName } from '../../../wire/errors.ts';
import type { ConsumerGroupHeartbeatResult } from '../group-coordinator.ts';

export function heartbeatFailure(error: ErrorName, errorMessage: string | null): ConsumerGroupHeartbeatResult {
  return { error, errorMessage, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
}

export function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === '';
}
