/** Lists the latest unusual events that no finding covers. The events must be those that the caller may see. */

import { suggestionOf } from '../../../base/event-text.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { Finding } from '../../public/explain.ts';
import { RECENT_MS, topicsIn } from './event-causes.ts';
import { ownershipOf } from './event-owners.ts';
import { EVENT_ROLES } from './event-roles.ts';
import type { Evidence } from './evidence.ts';
import type { GroupCase } from './group-case.ts';
import { duration } from './wording.ts';

const FACTS_MAX = 4;

export function isOfGroup(evidence: Evidence, { id, topics, clientIds }: GroupCase, event: KafkaEvent): boolean {
  if (event.group !== undefined) return event.group === id;
  const named = topicsIn(event);
  if (named.length > 0) return named.some((each) => topics.includes(each));
  return clientIds.includes(event.clientId ?? '') && ownershipOf(evidence, id, event) === 'own';
}

/** `covered` has the topics that other findings are about. It is null if there are no other findings. */
export function unusualEvents(
  events: readonly KafkaEvent[],
  nowMs: number,
  covered: ReadonlySet<unknown> | null,
): Finding[] {
  // An event that supports a cause and gave no finding is resolved. Only some rejected requests support one.
  const recent = events
    .filter((event) => covered === null || topicsIn(event).some((each) => !covered.has(each) && !isInternalTopic(each)))
    .filter(({ kind }) => kind === 'request-rejected' || 'explainsNothing' in EVENT_ROLES[kind])
    .filter(({ time }) => nowMs - time < RECENT_MS);
  const failoverMsByTopic = new Map(recent.filter(isFailover).map(({ topic, time }) => [topic, time]));
  // Without the leader's return, the latest event would say that no broker leads a partition that has recovered.
  const endsOutage = ({ topic, time, details }: KafkaEvent): boolean =>
    details['cause'] === 'replica-returned' && time >= (failoverMsByTopic.get(topic) ?? Infinity);
  const unusual = recent.filter((each) => !EVENT_ROLES[each.kind].isRoutine || isFailover(each) || endsOutage(each));
  if (unusual.length === 0) return [];
  const message = `${covered === null ? 'No client shows a known cause now. ' : ''}${factsOf(unusual, nowMs)}`;
  return [{ cause: 'unknown', problem: false, message, remedy: "If a client still fails, read that client's log." }];
}

/** A producer may have timed out during a failover, of which no broker has another trace. */
function isFailover({ kind, details }: KafkaEvent): boolean {
  return kind === 'leader-changed' && details['cause'] === 'broker-fenced';
}

/** Events that differ only in a number count as repeats. */
function factsOf(events: readonly KafkaEvent[], nowMs: number): string {
  const alike = Map.groupBy(events.toReversed(), ({ kind, topic, clientId, error, details }) =>
    JSON.stringify([kind, topic, clientId, error, details['cause'], details['member'], details['host']]),
  );
  const facts = [...alike.values()].slice(0, FACTS_MAX).map((all) => {
    const latest = all[0]!;
    const count = all.reduce((sum, each) => sum + each.count, 0);
    const repeats = count > 1 ? `${count} times, last ` : '';
    const text = suggestionOf(latest)?.summary ?? latest.message;
    return `${text} (logged ${repeats}${duration(Math.max(0, nowMs - latest.time))} ago)`;
  });
  return `Latest events: ${facts.reverse().join('; ')}.`;
}
