/** The events that a group shard reports to the broker's event log. All types of group use the same events. */

import type { BrokerEvent } from '../../base/event-log.ts';
import { type EventText, groupName, joined, plain, text, topicName, unchecked } from '../../base/event-text.ts';
import { clientPhrase, counted } from '../../base/phrases.ts';

type TimeoutCause = 'session-timeout' | 'rebalance-timeout';
/** Chaos, a reset or an administrator ends a session as its timeout would, but the events must not blame the client or a setting. */
export type ExpiryCause = 'session-timeout' | 'chaos' | 'reset' | 'administrator' | 'disconnected';
export type LeaveCause = 'left' | TimeoutCause | ExpiryCause;

const REMOVERS = { chaos: 'chaos', reset: 'reset', administrator: 'an administrator' };

export type RebalanceCause =
  | 'member-joined'
  | 'member-left'
  | 'member-rejoined'
  | 'session-timeout'
  | 'rebalance-timeout'
  | 'chaos'
  | 'reset'
  | 'administrator'
  | 'disconnected'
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
  readonly member?: EventMember | undefined;
  /** The length of the timeout that the member missed. */
  readonly timeoutMs?: number | undefined;
  readonly hasOwnSessionTimeout?: boolean | undefined;
  /** The reason that the client sent (KIP-800). */
  readonly reason?: string | null | undefined;
}

export interface Departure {
  readonly cause: LeaveCause;
  /** The length of the timeout that expired for the member. */
  readonly timeoutMs?: number;
  /** Whether the session timeout comes from the group's config, and not from the broker's. */
  readonly hasOwnSessionTimeout?: boolean | undefined;
  /** The reason that the client sent (KIP-800). */
  readonly reason?: string | null;
}

/** A classic member stores its instance id in `groupInstanceId`, and a member of a KIP-848 group in `instanceId`. */
export interface EventMember {
  readonly memberId: string;
  readonly clientId: string;
  readonly groupInstanceId?: string | null;
  readonly instanceId?: string | null;
  readonly classic?: object | null;
  /** A classic member whose first JoinGroup is waiting has the coordinator's fixed timeout instead of its own. */
  readonly isNew?: boolean;
  readonly rebalanceTimeoutMs?: number;
  /** The members of classic and KIP-848 groups omit this field. */
  readonly protocol?: 'share' | 'streams';
}

export function memberJoined(groupId: string, member: EventMember, replaces: string | null = null): BrokerEvent {
  const protocol = protocolOf(member);
  const replacement =
    replaces === null ? '' : text`, and replaced member ${plain(replaces)}, which had the same group.instance.id`;
  return {
    kind: 'member-joined',
    message: 'member joined',
    explanation: text`member ${plain(member.memberId)} of ${plain(clientPhrase(member.clientId))} joined group ${groupName(groupId)} with the ${protocol} protocol${replacement}`,
    fields: { ...memberFields(groupId, member), protocol, replaces },
  };
}

export function memberLeft(groupId: string, member: EventMember, departure: Departure): BrokerEvent {
  const { cause, timeoutMs, reason, hasOwnSessionTimeout } = departure;
  const fields = { ...memberFields(groupId, member), cause, reason };
  if (cause === 'left') {
    const explanation = text`member ${plain(member.memberId)} left group ${groupName(groupId)}${givenReason(reason)}`;
    return { kind: 'member-left', message: 'member left', explanation, fields };
  }
  if (cause === 'disconnected') {
    return {
      kind: 'member-timed-out',
      message: 'member removed: its client disconnected without leaving the group',
      explanation: text`member ${plain(member.memberId)} disconnected without leaving group ${groupName(groupId)}, so Ottla assumed that its client had ended and removed it (ottla.fast.rejoin.enable); in production, its partitions would wait for its session timeout of ${plain(String(timeoutMs))} ms`,
      fields: {
        ...fields,
        setting: timeoutSetting('session-timeout', { ...member, isNew: false }, hasOwnSessionTimeout),
        limit: timeoutMs,
      },
    };
  }
  if (cause === 'chaos' || cause === 'reset' || cause === 'administrator') {
    const explanation = text`${plain(REMOVERS[cause])} removed member ${plain(member.memberId)} from group ${groupName(groupId)}`;
    return { kind: 'member-timed-out', message: `member removed by ${REMOVERS[cause]}`, explanation, fields };
  }
  return {
    kind: 'member-timed-out',
    message: `member removed: it missed its ${cause === 'session-timeout' ? 'session' : 'rebalance'} timeout`,
    explanation: text`member ${plain(member.memberId)} ${plain(missed(cause, member, timeoutMs))}, and was removed from group ${groupName(groupId)}`,
    fields: { ...fields, setting: timeoutSetting(cause, member, hasOwnSessionTimeout), limit: timeoutMs },
  };
}

export function rebalanceStarted(groupId: string, trigger: RebalanceTrigger): BrokerEvent {
  const { cause, member, timeoutMs, reason } = trigger;
  return {
    kind: 'rebalance',
    message: 'group is rebalancing',
    explanation: text`group ${groupName(groupId)} is rebalancing because ${plain(causeOf(trigger))}${givenReason(reason)}`,
    fields: {
      group: groupId,
      cause,
      member: member?.memberId,
      clientId: member?.clientId,
      reason,
      setting: settingOf(trigger),
      limit: cause in REMOVERS || cause === 'disconnected' ? undefined : timeoutMs,
    },
  };
}

const LISTED_TOPICS_MAX = 10;

/** `topics` has one element for each partition whose offset has expired. */
export function offsetsExpired(groupId: string, topics: readonly string[], retentionMs: number): BrokerEvent {
  const distinct = [...new Set(topics)];
  const listed = distinct.slice(0, LISTED_TOPICS_MAX);
  const others = distinct.length > listed.length ? text` and ${distinct.length - listed.length} more` : '';
  const setting = 'offsets.retention.minutes';
  const limit = retentionMs / 60_000;
  return {
    kind: 'offsets-expired',
    message: 'committed offsets expired',
    explanation: text`group ${groupName(groupId)} lost ${plain(counted(topics.length, 'committed offset'))} of ${joined(listed.map(topicName), ', ')}${others} after ${setting} (${limit}), so auto.offset.reset decides where its consumers continue`,
    fields: { group: groupId, topics: listed, partitionCount: topics.length, setting, limit },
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
      return `${who} ${missed(cause, member, timeoutMs)}`;
    case 'chaos':
    case 'reset':
    case 'administrator':
      return `${REMOVERS[cause]} removed ${who}`;
    case 'disconnected':
      return `${who} disconnected without leaving`;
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

function settingOf({ cause, member, hasOwnSessionTimeout }: RebalanceTrigger): string | null {
  if (cause === 'group-too-large') return 'group.max.size';
  if (cause === 'protocol-downgraded') return 'group.protocol';
  if (member === undefined) return null;
  if (cause === 'assignor-changed')
    return speaksClassic(member) ? 'partition.assignment.strategy' : 'group.remote.assignor';
  return cause === 'session-timeout' || cause === 'rebalance-timeout'
    ? timeoutSetting(cause, member, hasOwnSessionTimeout)
    : null;
}

function missed(cause: TimeoutCause, member: EventMember | undefined, timeoutMs: number | undefined): string {
  if (cause === 'session-timeout' && member?.isNew) return `was still waiting to join at the limit of ${timeoutMs} ms`;
  const length = timeoutMs === undefined ? '' : ` of ${timeoutMs} ms`;
  // A classic group waits for the longest rebalance timeout of its members.
  const isOfOthers = cause === 'rebalance-timeout' && (member?.rebalanceTimeoutMs ?? timeoutMs) !== timeoutMs;
  return `missed ${isOfOthers ? "the group's" : 'its'} ${cause === 'session-timeout' ? 'session' : 'rebalance'} timeout${length}`;
}

function timeoutSetting(cause: TimeoutCause, member: EventMember, isOfGroup = false): string | null {
  if (cause === 'rebalance-timeout') return 'max.poll.interval.ms';
  if (member.isNew) return null;
  return speaksClassic(member)
    ? 'session.timeout.ms'
    : `${isOfGroup ? '' : 'group.'}${protocolOf(member)}.session.timeout.ms`;
}

function givenReason(reason: string | null | undefined): EventText {
  return reason ? text` (the client's reason: ${unchecked(reason)})` : text``;
}

function speaksClassic(member: EventMember): boolean {
  return protocolOf(member) === 'classic';
}

function protocolOf(member: EventMember): 'classic' | 'consumer' | 'share' | 'streams' {
  return member.protocol ?? (member.classic === null ? 'consumer' : 'classic');
}

function memberFields(group: string, member: EventMember): Readonly<Record<string, unknown>> {
  const instanceId = member.groupInstanceId ?? member.instanceId;
  return { group, member: member.memberId, instanceId, clientId: member.clientId };
}
