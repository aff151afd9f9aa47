/** The events that a group shard reports to the broker's event log. All types of group use the same events. */
import type { BrokerEvent } from '../../base/event-log.ts';
import { clientPhrase } from '../../base/phrases.ts';

export type LeaveCause = 'left' | 'session-timeout' | 'rebalance-timeout';

export type RebalanceCause =
  | 'member-joined'
  | 'member-left'
  | 'member-rejoined'
  | 'session-timeout'
  | 'rebalance-timeout'
  | 'subscription-changed'
  | 'member-changed'
  | 'config-changed'
  | 'topics-changed'
  | 'partitions-initialized'
  | 'regex-resolved'
  | 'assignor-changed'
  | 'assignment-not-written'
  | 'group-too-large'
  | 'protocol-downgraded';

export interface RebalanceTrigger {
  readonly cause: RebalanceCause;
  /** The member that caused the rebalance. */
  readonly member?: Member | undefined;
  /** The length of the timeout that the member missed. */
  readonly timeoutMs?: number | undefined;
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
  /** The members of classic and KIP-848 groups omit this field. */
  readonly protocol?: 'share' | 'streams';
}

export function memberJoined(groupId: string, member: Member, replaces: string | null = null): BrokerEvent {
  const protocol = protocolOf(member);
  return {
    kind: 'member-joined',
    message: 'member joined',
    explanation:
      `member ${member.memberId} of ${clientPhrase(member.clientId)} joined group ${groupId} with the ${protocol} protocol` +
      (replaces === null ? '' : `, and replaced member ${replaces}, which had the same group.instance.id`),
    fields: { ...memberFields(groupId, member), protocol, replaces },
  };
}

export function memberLeft(groupId: string, member: Member, { cause, timeoutMs, reason }: Departure): BrokerEvent {
  const fields = { ...memberFields(groupId, member), cause, reason };
  if (cause === 'left') {
    const explanation = `member ${member.memberId} left group ${groupId}${givenReason(reason)}`;
    return { kind: 'member-left', message: 'member left', explanation, fields };
  }
  return {
    kind: 'member-timed-out',
    message: `member removed: it missed its ${cause === 'session-timeout' ? 'session' : 'rebalance'} timeout`,
    explanation: `member ${member.memberId} ${missed(cause, timeoutMs)}, and was removed from group ${groupId}`,
    fields: { ...fields, setting: timeoutSetting(cause, member), limit: timeoutMs },
  };
}

export function rebalanceStarted(groupId: string, trigger: RebalanceTrigger): BrokerEvent {
  const { cause, member, timeoutMs, reason } = trigger;
  return {
    kind: 'rebalance',
    message: 'group is rebalancing',
    explanation: `group ${groupId} is rebalancing because ${causeOf(trigger)}${givenReason(reason)}`,
    fields: {
      group: groupId,
      cause,
      member: member?.memberId,
      clientId: member?.clientId,
      reason,
      setting: settingOf(trigger),
      limit: timeoutMs,
    },
  };
}

function causeOf({ cause, member, timeoutMs }: RebalanceTrigger): string {
  const who = member === undefined ? 'a member' : `member ${member.memberId}`;
  switch (cause) {
    case 'member-joined':
      return `${who} joined`;
    case 'member-left':
      return `${who} left`;
    case 'member-rejoined':
      return `${who} joined again`;
    case 'session-timeout':
    case 'rebalance-timeout':
      return `${who} ${missed(cause, timeoutMs)}`;
    case 'subscription-changed':
      return `${who} changed its subscription`;
    case 'member-changed':
      return `${who} changed its metadata`;
    case 'config-changed':
      return 'its number of standby replicas or its rack-aware tags changed';
    case 'topics-changed':
      return 'a subscribed topic was created or deleted, or its partitions changed';
    case 'partitions-initialized':
      return 'the share state of new partitions is ready, so they can be assigned';
    case 'regex-resolved':
      return 'the topics that match a subscribed pattern have changed';
    case 'assignor-changed':
      return `${who} changed the group's assignor`;
    case 'assignment-not-written':
      return 'the coordinator could not store the assignment';
    case 'group-too-large':
      return 'it has more members than group.max.size allows';
    case 'protocol-downgraded':
      return 'its last member with the consumer protocol is gone, which makes it a classic group';
  }
}

function settingOf({ cause, member }: RebalanceTrigger): string | null {
  if (cause === 'group-too-large') return 'group.max.size';
  if (cause === 'protocol-downgraded') return 'group.protocol';
  if (member === undefined) return null;
  if (cause === 'assignor-changed')
    return speaksClassic(member) ? 'partition.assignment.strategy' : 'group.remote.assignor';
  return cause === 'session-timeout' || cause === 'rebalance-timeout' ? timeoutSetting(cause, member) : null;
}

function missed(cause: Exclude<LeaveCause, 'left'>, timeoutMs: number | undefined): string {
  const length = timeoutMs === undefined ? '' : ` of ${timeoutMs} ms`;
  return `missed its ${cause === 'session-timeout' ? 'session' : 'rebalance'} timeout${length}`;
}

function timeoutSetting(cause: Exclude<LeaveCause, 'left'>, member: Member): string {
  if (cause === 'rebalance-timeout') return 'max.poll.interval.ms';
  return speaksClassic(member) ? 'session.timeout.ms' : `group.${protocolOf(member)}.session.timeout.ms`;
}

function givenReason(reason: string | null | undefined): string {
  return reason ? ` (the client's reason: ${reason})` : '';
}

function speaksClassic(member: Member): boolean {
  return protocolOf(member) === 'classic';
}

function protocolOf(member: Member): string {
  return member.protocol ?? (member.classic === null ? 'consumer' : 'classic');
}

function memberFields(group: string, member: Member): Readonly<Record<string, unknown>> {
  const instanceId = member.groupInstanceId ?? member.instanceId;
  return { group, member: member.memberId, instanceId, clientId: member.clientId };
}
