/** How each kind of event is labelled. */

import { suggestionOf } from '../../../base/event-text.ts';
import { OWN_CLIENT_ID } from '../../control-api/events/severity.ts';
import type { EventKind, KafkaEvent } from '../../public/events.ts';

export const LABELS: Readonly<Record<EventKind, string>> = {
  'record-rejected': 'Record rejected',
  'request-rejected': 'Request rejected',
  'schema-rejected': 'Schema rejected',
  'schema-warning': 'Schema warning',
  'access-denied': 'Access denied',
  'login-denied': 'Login denied',
  'login-warning': 'Login warning',
  'producer-fenced': 'Producer fenced',
  'address-unreachable': 'Address unreachable',
  'internal-topic-unavailable': 'Topic unavailable',
  'streams-group-blocked': 'Streams group blocked',
  'dead-letter-failed': 'Dead letter failed',
  'feature-unavailable': 'Feature unavailable',
  'partitions-unassigned': 'Partitions unassigned',
  'consumer-blocked': 'Consumer blocked',
  'old-client': 'Old client',
  'client-throttled': 'Client throttled',
  'member-timed-out': 'Member timed out',
  'offset-out-of-range': 'Offset out of range',
  'lock-expired': 'Lock expired',
  'record-archived': 'Record archived',
  'transaction-aborted': 'Transaction aborted',
  'transactional-id-expired': 'Transactional ID expired',
  'offsets-expired': 'Offsets expired',
  'leader-changed': 'Leader changed',
  rebalance: 'Rebalance',
  'member-joined': 'Member joined',
  'member-left': 'Member left',
  'topic-created': 'Topic created',
  'topic-deleted': 'Topic deleted',
  'fault-hit': 'Fault hit',
  reset: 'Reset',
};

/** Another broker of the cluster may run a later version, which has more kinds. */
export function labelOf({ kind, details }: KafkaEvent): string {
  if (kind === 'member-timed-out' && ['administrator', 'chaos', 'reset'].includes(String(details['cause'])))
    return 'Member removed';
  return LABELS[kind] ?? kind;
}

/** Leaves out a command at the end of the message, because the event's remedy shows it. */
export function messageOf({ message, clientId, details }: KafkaEvent): string {
  const suggestion = suggestionOf({ details });
  const text = suggestion === undefined ? message : `${suggestion.summary}. ${suggestion.purpose}:`;
  return clientId === OWN_CLIENT_ID ? text.replace(`client ${clientId}`, `the ${clientLabelOf(clientId)}`) : text;
}

export function clientLabelOf(clientId: string): string {
  return clientId === OWN_CLIENT_ID ? 'console or control API' : clientId;
}
