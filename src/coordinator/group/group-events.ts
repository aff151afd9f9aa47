/** The events that a group shard reports to the broker's event log. Classic and KIP-848 groups use the same events. */
import type { BrokerEvent } from '../../base/event-log.ts';

export type LeaveCause = 'left' | 'session-timeout' | 'rebalance-timeout';

export type RebalanceCause =
  | 'member-joined'
  | 'member-left'
  | 'member-rejoined'
  | 'session-timeout'
  | 'rebalance-timeout'
  | 'subscription-changed'
  | 'topics-changed'
  | 'regex-resolved'
  | 'assignor-changed'
  | 'assignment-not-written'
  | 'group-too-large'
  | 'protocol-downgraded';

export interface RebalanceTrigger {
  readonly cause: RebalanceCause;
  readonly memberId?: string | undefined;
  /** The reason that the client sent (KIP-800). */
  readonly reason?: string | null | undefined;
}

export interface Departure {
  readonly cause: LeaveCause;
  /** The length of the timeout that expired for the member. */
  readonly timeoutMs?: number;
  /** The reason that the client sent (KIP-800). */
  readonly reason?: string | null;
}

/** A classic member stores its instance id in `groupInstanceId`, and a member of a KIP-848 group in `instanceId`. */
interface Member {
  readonly memberId: string;
  readonly clientId: string;
  readonly groupInstanceId?: string | null;
  readonly instanceId?: string | null;
  readonly classic?: object | null;
}

export function memberJoined(groupId: string, member: Member, replaces: string | null = null): BrokerEvent {
  const protocol = speaksClassic(member) ? 'classic' : 'consumer';
  return {
    kind: 'member-joined',
    message: 'member joined',
    fields: { ...memberFields(groupId, member), protocol, replaces },
  };
}

export function memberLeft(groupId: string, member: Member, { cause, timeoutMs, reason }: Departure): BrokerEvent {
  const fields = { ...memberFields(groupId, member), cause, reason };
  if (cause === 'left') return { kind: 'member-left', message: 'member left', fields };
  const sessionSetting = speaksClassic(member) ? 'session.timeout.ms' : 'group.consumer.session.timeout.ms';
  const [timeout, setting] =
    cause === 'session-timeout' ? ['session', sessionSetting] : ['rebalance', 'max.poll.interval.ms'];
  return {
    kind: 'member-timed-out',
    message: `member removed: it missed its ${timeout} timeout`,
    fields: { ...fields, setting, limit: timeoutMs },
  };
}

export function rebalanceStarted(groupId: string, { cause, memberId, reason }: RebalanceTrigger): BrokerEvent {
  return {
    kind: 'rebalance',
    message: 'group is rebalancing',
    fields: { group: groupId, cause, member: memberId, reason },
  };
}

function speaksClassic(member: Member): boolean {
  return member.classic !== null;
}

function memberFields(group: string, member: Member): Readonly<Record<string, unknown>> {
  const instanceId = member.groupInstanceId ?? member.instanceId;
  return { group, member: member.memberId, instanceId, clientId: member.clientId };
}
