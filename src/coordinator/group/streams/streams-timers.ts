/** The timers of streams groups. Each one sends a command to the shard when it fires. */
import type { DecisionBuilder } from '../commands.ts';
import { memberKey } from '../modern/membership.ts';
import type { StreamsMember } from './streams-member.ts';

const rebalanceKey = (groupId: string, memberId: string) => `streams rebalance ${memberKey(groupId, memberId)}`;

/**
 * The session timer is never cancelled. If a member's removal cannot be written, the member stays in the group, and
 * must still expire if its client has died.
 */
export function scheduleSession(groupId: string, memberId: string, timeoutMs: number, decision: DecisionBuilder): void {
  const key = `streams session ${memberKey(groupId, memberId)}`;
  decision.schedule(key, timeoutMs, { kind: 'streamsSessionExpired', groupId, memberId });
}

/** Starts the time limit within which the member must give up its tasks. */
export function scheduleRebalanceEnd(groupId: string, member: StreamsMember, decision: DecisionBuilder): void {
  const { memberId, memberEpoch, rebalanceTimeoutMs } = member;
  const command = { kind: 'streamsRebalanceExpired', groupId, memberId, memberEpoch } as const;
  decision.schedule(rebalanceKey(groupId, memberId), rebalanceTimeoutMs, command);
}

export function cancelRebalanceEnd(groupId: string, memberId: string, decision: DecisionBuilder): void {
  decision.cancel(rebalanceKey(groupId, memberId));
}

export function scheduleInitialDelay(groupId: string, delayMs: number, decision: DecisionBuilder): void {
  decision.schedule(`streams delay ${groupId}`, delayMs, { kind: 'streamsInitialDelayPassed', groupId });
}
