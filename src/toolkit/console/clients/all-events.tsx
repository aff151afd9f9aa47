import type { JSX } from 'preact';
import { isProblem } from '../../control-api/events/severity.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { EventFeed } from '../events/event-feed.ts';
import { EventList } from '../events/event-list.tsx';
import { clientLabelOf, LABELS, labelOf } from '../events/kinds.ts';
import type { Polled } from '../shell/polling.ts';
import { setQuery, useRoute } from '../shell/route.ts';
import { plural } from '../ui/format.ts';
import { Empty, Loaded } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { containsWords } from '../ui/word-search.ts';

export function AllEvents({ feed }: { feed: Polled<EventFeed> }): JSX.Element {
  const { query } = useRoute();
  const search = query.get('search') ?? '';
  const kind = query.get('kind') ?? '';
  const client = query.get('client');

  const matches = (event: KafkaEvent): boolean =>
    (kind === '' || (kind === 'problems' ? isProblem(event) : event.kind === kind)) &&
    (client === null || event.clientId === client) &&
    containsWords(search, [
      labelOf(event),
      event.message,
      event.topic,
      clientLabelOf(event.clientId ?? ''),
      event.error,
      event.setting,
    ]);
  const shown = feed.data?.events.filter(matches) ?? [];

  return (
    <Loaded polled={feed}>
      {({ events, dropped }) => (
        <>
          <div class="row">
            <input
              type="search"
              aria-label="Search events"
              placeholder="Search events"
              value={search}
              onInput={(event) => setQuery({ search: event.currentTarget.value })}
            />
            <select aria-label="Kind" value={kind} onChange={(event) => setQuery({ kind: event.currentTarget.value })}>
              <option value="">All kinds</option>
              <option value="problems">All problems</option>
              {Object.entries(LABELS).map(([value, label]) => (
                <option key={value} value={value}>
                  {label}
                </option>
              ))}
            </select>
            {client !== null && (
              <button type="button" title="Remove this filter" onClick={() => setQuery({ client: undefined })}>
                Client <Text value={clientLabelOf(client)} lengthMax={24} /> ×
              </button>
            )}
            <span class="muted end">
              {plural(shown.length, 'event')}
              {dropped && ' · older events were dropped'}
            </span>
          </div>

          {shown.length > 0 ? (
            <EventList events={shown} />
          ) : events.length > 0 ? (
            <Empty title="No event matches">
              <button
                type="button"
                class="link"
                onClick={() => setQuery({ search: undefined, kind: undefined, client: undefined })}
              >
                Clear the filters
              </button>
            </Empty>
          ) : (
            <Empty title="No events yet">
              New topics, rebalances, leader changes and rejected requests appear here, each with its cause.
            </Empty>
          )}
        </>
      )}
    </Loaded>
  );
}
