import type { ModernGroup } from './modern-group.ts';

/** The timing settings of one group. The group's dynamic configuration overrides the broker's settings. */
export interface GroupTimes {
  readonly sessionTimeoutMs: number;
  /** Whether the session timeout comes from the group's config, and not from the broker's. */
  readonly hasOwnSessionTimeout?: boolean | undefined;
  readonly heartbeatIntervalMs: number;
  /** The minimum time between two target assignments. */
  readonly assignmentIntervalMs: number;
}

/** Whether the last target assignment is so recent that the next one must wait. */
export function isWithinAssignmentInterval(
  group: ModernGroup,
  { assignmentIntervalMs }: { readonly assignmentIntervalMs: number },
  nowMs: number,
): boolean {
  const { assignmentTimestampMs } = group.epochs();
  // A timestamp in the future was taken from another broker's clock, or from this broker's clock before it was set
  // back. Apache Kafka waits until its clock reaches the timestamp; Ottla ignores the timestamp.
  const sinceMs = nowMs - assignmentTimestampMs;
  return assignmentTimestampMs !== 0 && sinceMs >= 0 && sinceMs < assignmentIntervalMs;
}
