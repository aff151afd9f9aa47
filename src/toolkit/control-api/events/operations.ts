import * as v from 'valibot';
import { eventKinds } from '../../../base/event-log.ts';
import { integer } from '../../client/checked-input.ts';
import { WAIT_MAX_MS } from '../../client/wait-timeouts.ts';
import type { EventKind } from '../../public/events.ts';
import { optional } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { clusterEvents } from './cluster-events.ts';
import { clearEvidence, readEvents, watchEvents } from './node-events.ts';

export const eventOperations = {
  events: { input: eventsInput, run: clusterEvents },
} satisfies Implementations;

export const eventNodeOperations: NodeOperations = [readEvents, watchEvents, clearEvidence];

function eventsInput() {
  const kinds: readonly EventKind[] = eventKinds();
  const kind = v.picklist(kinds);
  const kindList = v.pipe(v.array(kind), v.minLength(1, 'must list at least one kind'));
  // Unlike a union, this reports a misspelled kind with its nearest choice.
  const oneOrMore = v.lazy((given) => (Array.isArray(given) ? kindList : kind));
  return v.strictObject({
    kind: optional(oneOrMore, 'Only events of this kind, or of any kind in a list.'),
    topic: optional(v.string(), 'Only events about this topic.'),
    group: optional(v.string(), 'Only events about this group.'),
    transactionalId: optional(v.string(), 'Only events about this transactional ID.'),
    clientId: optional(v.string(), 'Only events of clients with this client ID.'),
    nodeId: optional(integer(0), 'Only events that this broker recorded.'),
    since: optional(integer(0), 'Only events at or after this time, in milliseconds since the epoch.'),
    after: optional(v.string(), 'Only events after this cursor, which an earlier call returned.'),
    limit: optional(integer(1), 'Returns only this many events, the newest ones.'),
    waitMs: optional(integer(0, WAIT_MAX_MS), 'How long to wait if no event matches yet. The default is 0.'),
  });
}
