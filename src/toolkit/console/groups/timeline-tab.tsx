import type { JSX } from 'preact';
import type { EventKind } from '../../public/events.ts';
import { EventList } from '../events/event-list.tsx';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Empty, Loaded, Notice } from '../ui/layout.tsx';

const KINDS: readonly EventKind[] = [
  'rebalance',
  'member-joined',
  'member-left',
  'member-timed-out',
  'streams-group-blocked',
];
const EVENTS_MAX = 500;

/** Shows the rebalances of a group, with the joins, leaves and timeouts around them. */
export function TimelineTab({ group }: { group: string }): JSX.Element {
  const polled = usePoll((signal) => call('events', { group, kind: KINDS, limit: EVENTS_MAX }, signal), { key: group });
  return (
    <Loaded polled={polled}>
      {({ events, unreachable, dropped }) => (
        <>
          {unreachable.length > 0 && (
            <Notice tone="warn">The events of broker {unreachable.join(' and ')} are unavailable.</Notice>
          )}
          {events.length === 0 ? (
            <Empty title="No recent rebalances">
              Each rebalance is listed here with its cause, until the broker stops or is reset.
            </Empty>
          ) : (
            <EventList events={events} label="Rebalances" ownGroup={group} />
          )}
          {(dropped || events.length === EVENTS_MAX) && <p class="muted">Older events may be missing.</p>}
        </>
      )}
    </Loaded>
  );
}
