/** Decides which events are problems. The console runs this in a browser too. */
import type { EventKind, KafkaEvent } from '../../public/events.ts';

export type Severity = 'neutral' | 'warn' | 'bad';

/** This repeats TESTKIT_CLIENT_ID, whose module cannot run in a browser. */
export const OWN_CLIENT_ID = 'ottla-testkit';

const SEVERITIES: Readonly<Record<EventKind, Severity>> = {
  'record-rejected': 'bad',
  'request-rejected': 'bad',
  'schema-rejected': 'bad',
  'schema-warning': 'warn',
  'access-denied': 'bad',
  'login-denied': 'bad',
  'login-warning': 'warn',
  'producer-fenced': 'bad',
  'address-unreachable': 'bad',
  'internal-topic-unavailable': 'bad',
  'streams-group-blocked': 'bad',
  'dead-letter-failed': 'bad',
  'feature-unavailable': 'bad',
  'partitions-unassigned': 'warn',
  'consumer-blocked': 'warn',
  'old-client': 'warn',
  'client-throttled': 'warn',
  'member-timed-out': 'warn',
  'offset-out-of-range': 'warn',
  'lock-expired': 'warn',
  'record-archived': 'warn',
  'transaction-aborted': 'neutral',
  'transactional-id-expired': 'neutral',
  'offsets-expired': 'neutral',
  'leader-changed': 'neutral',
  rebalance: 'neutral',
  'member-joined': 'neutral',
  'member-left': 'neutral',
  'topic-created': 'neutral',
  'topic-deleted': 'neutral',
  'fault-hit': 'neutral',
  reset: 'neutral',
};

export function severityOf({ kind, details }: KafkaEvent): Severity {
  if (kind === 'transaction-aborted' && details['cause'] === 'timeout') return 'warn';
  if (kind === 'member-timed-out' && details['cause'] === 'administrator') return 'neutral';
  const isUncleanElection = kind === 'leader-changed' && details['cause'] === 'unclean-election';
  if (isUncleanElection && details['isLossPossible'] !== false) return 'bad';
  return SEVERITIES[kind] ?? 'neutral';
}

/** A failed call of the console or the control API is not listed as a problem, because its caller received the error. */
export function isProblem(event: KafkaEvent): boolean {
  return severityOf(event) !== 'neutral' && event.clientId !== OWN_CLIENT_ID;
}

/** Cuts a list to `countMax` events, in their order. It drops warnings before rejections, and older events first. */
export function mostSevere(events: readonly KafkaEvent[], countMax: number): KafkaEvent[] {
  const rank = (event: KafkaEvent): number => Number(severityOf(event) === 'bad');
  const kept = new Set(events.toSorted((a, b) => rank(a) - rank(b)).slice(-countMax));
  return events.filter((event) => kept.has(event));
}
