import * as v from 'valibot';
import { eventKinds } from '../../../base/event-log.ts';
import { integer } from '../../client/checked-input.ts';
import { WAIT_MAX_MS } from '../../client/wait-timeouts.ts';
import type { EventKind } from '../../public/events.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';
import { clusterEvents } from './cluster-events.ts';
import { clearEvidence, readEvents, watchEvents } from './node-events.ts';

export const eventOperations: OperationTable<'events'> = {
  events: { input: eventsInput, run: clusterEvents },
};

export const eventNodeOperations: NodeOperations = [readEvents, watchEvents, clearEvidence];

function eventsInput(): v.GenericSchema {
  const field = (schema: v.GenericSchema, text: string) => v.optional(v.pipe(schema, v.description(text)));
  const kinds: readonly EventKind[] = eventKinds();
  const kind = v.picklist(kinds);
  const kindList = v.pipe(v.array(kind), v.minLength(1, 'must list at least one kind'));
  // Unlike a union, this reports a misspelled kind with its nearest choice.
  const oneOrMore = v.lazy((given) => (Array.isArray(given) ? kindList : kind));
  return v.strictObject({
    kind: field(oneOrMore, 'Only events of this kind, or of any kind in a list.'),
    topic: field(v.string(), 'Only events about this topic.'),
    group: field(v.string(), 'Only events about this group.'),
    transactionalId: field(v.string(), 'Only events about this transactional ID.'),
    clientId: field(v.string(), 'Only events of clients with this client ID.'),
    nodeId: field(integer(0), 'Only events that this broker recorded.'),
    since: field(integer(0), 'Only events at or after this time, in milliseconds since the epoch.'),
    after: field(v.string(), 'Only events after this cursor, which an earlier call returned.'),
    limit: field(integer(1), 'Returns only this many events, the newest ones.'),
    waitMs: field(integer(0, WAIT_MAX_MS), 'How long to wait if no event matches yet. The default is 0.'),
  });
}
