/** Decides what `explain` makes of each kind of event. A new kind does not compile until it has a row here. */
import type { EventKind } from '../../public/events.ts';
import type { FindingCause } from '../../public/explain.ts';

type Use =
  /** Its text is a finding about a consumer; see event-causes.ts. */
  | 'consumer'
  /** Its text is a finding about a producer; see producer-failures.ts. */
  | 'producer'
  /** Its numbers are evidence for a group's causes. */
  | 'history';

type Role = (
  | { readonly supports: FindingCause; readonly uses: readonly [Use, ...Use[]] }
  | { readonly explainsNothing: string }
) & {
  /** Healthy programs cause it all the time. */
  readonly isRoutine?: true;
};

export const EVENT_ROLES: Readonly<Record<EventKind, Role>> = {
  'topic-created': { explainsNothing: 'The metadata shows which topics exist.', isRoutine: true },
  'topic-deleted': { supports: 'topic-recreated', uses: ['history'], isRoutine: true },
  'member-joined': { supports: 'stuck-at-record', uses: ['history'], isRoutine: true },
  'member-left': { supports: 'no-members', uses: ['history'], isRoutine: true },
  'member-timed-out': { supports: 'slow-handler', uses: ['history'] },
  rebalance: { supports: 'rebalancing', uses: ['history'], isRoutine: true },
  'record-rejected': { supports: 'record-rejected', uses: ['producer'] },
  'request-rejected': { supports: 'request-rejected', uses: ['consumer', 'producer'] },
  'offset-out-of-range': { explainsNothing: 'The fetch notes have the same offset, and can be tied to a group.' },
  'lock-expired': { supports: 'slow-handler', uses: ['history'] },
  'record-archived': { supports: 'stuck-at-record', uses: ['history'] },
  'dead-letter-failed': { explainsNothing: 'It follows record-archived, which says why the group lost the record.' },
  'transaction-aborted': { supports: 'transaction-aborted', uses: ['producer'], isRoutine: true },
  'producer-fenced': { supports: 'producer-fenced', uses: ['producer'] },
  'transactional-id-expired': { explainsNothing: 'A producer that still uses the ID causes request-rejected.' },
  'offsets-expired': { supports: 'offset-out-of-range', uses: ['history'] },
  'partitions-unassigned': { supports: 'partitions-unassigned', uses: ['history'] },
  'consumer-blocked': { supports: 'open-transaction', uses: ['history'] },
  'leader-changed': { explainsNothing: 'The metadata shows whether a partition has a leader.', isRoutine: true },
  'schema-rejected': { supports: 'schema-rejected', uses: ['producer'] },
  'schema-warning': { explainsNothing: 'Nothing was refused.' },
  'login-denied': { supports: 'login-denied', uses: ['consumer'] },
  'login-warning': { explainsNothing: 'A login that fails causes login-denied.' },
  'access-denied': { supports: 'access-denied', uses: ['consumer', 'producer'] },
  // A quota turns this cause into a note.
  'client-throttled': { supports: 'slow-handler', uses: ['history'] },
  'address-unreachable': { supports: 'address-unreachable', uses: ['consumer'] },
  reset: { explainsNothing: 'The logs record where a reset ended.', isRoutine: true },
  'internal-topic-unavailable': { supports: 'internal-topic-unavailable', uses: ['consumer'] },
  'streams-group-blocked': { supports: 'streams-group-blocked', uses: ['consumer'] },
  'old-client': { explainsNothing: 'It names no group or topic, and the client may have been served.' },
  'feature-unavailable': { explainsNothing: 'A client may probe for a feature, and work without it.' },
  'fault-hit': { supports: 'fault-hit', uses: ['consumer', 'history'] },
};

export const ALL_KINDS = Object.keys(EVENT_ROLES) as readonly EventKind[];

export function kindsFor(use: Use): EventKind[] {
  return ALL_KINDS.filter((kind) => 'uses' in EVENT_ROLES[kind] && EVENT_ROLES[kind].uses.includes(use));
}

export function causeOf(kind: EventKind): FindingCause {
  const role = EVENT_ROLES[kind];
  return 'supports' in role ? role.supports : 'unknown';
}
