/** The steps that consumer, share and streams groups take in the same way for their members. */
import type { DecisionBuilder } from '../commands.ts';
import { type Departure, type EventMember, rebalanceStarted } from '../group-events.ts';
import type { ModernGroup } from './modern-group.ts';
import { newTargetEpochRecord } from './modern-records.ts';

/** Identifies a member within a shard. The length keeps the key unambiguous, because ids may contain spaces. */
export function memberKey(groupId: string, memberId: string): string {
  return `${groupId.length} ${groupId} ${memberId}`;
}

/**
 * Completes the removal of members, after the record that bumps the group epoch to `groupEpoch`. If other members
 * remain, the next heartbeat computes a new assignment for them.
 */
export function finishRemoval(
  group: ModernGroup,
  {
    removed,
    departure,
    groupEpoch,
  }: { readonly removed: readonly EventMember[]; readonly departure: Departure; readonly groupEpoch: number },
  decision: DecisionBuilder,
): void {
  if (removed.length === group.memberCount) {
    // An empty group has nothing to assign. The zero timestamp spares its next member the assignment interval.
    decision.records.push(newTargetEpochRecord(group, groupEpoch, 0));
    return;
  }
  const cause = departure.cause === 'left' ? 'member-left' : departure.cause;
  decision.events.push(rebalanceStarted(group.groupId, { ...departure, cause, member: removed[0] }));
}
