/** Collects the cluster's events by following their cursor. */
import type { EventKind, EventPage, KafkaEvent } from '../../public/events.ts';

/** Each kind has its own limit, as in the broker, so that routine events cannot push out the problems. */
export const EVENTS_PER_KIND_MAX = 1000;

export interface EventFeed extends EventPage {
  /** Whether older events are missing, because a broker or this feed has dropped them. */
  readonly dropped: boolean;
}

export const EMPTY_FEED: EventFeed = { events: [], cursor: '', dropped: false, unreachable: [] };

/** Returns the feed with the events that followed it, oldest first. */
export async function advanced(feed: EventFeed, read: (after: string) => Promise<EventPage>): Promise<EventFeed> {
  const page = await read(feed.cursor);
  // Only the brokers know which events a reset has removed, because they are not all cleared at the same moment.
  if (feed.cursor !== '' && page.events.some(({ kind }) => kind === 'reset')) return advanced(EMPTY_FEED, read);
  const dropped = feed.dropped || page.dropped;
  if (page.events.length === 0) return { ...page, events: feed.events, dropped };
  // A repeat has the ID of the event that it replaces.
  const repeated = new Set(page.events.map(({ id }) => id));
  const all = [...feed.events.filter(({ id }) => !repeated.has(id)), ...page.events].sort((a, b) => a.time - b.time);
  const events = newestOfEachKind(all);
  return { ...page, events, dropped: dropped || events.length < all.length };
}

function newestOfEachKind(events: readonly KafkaEvent[]): KafkaEvent[] {
  const counts = new Map<EventKind, number>();
  const isKept = ({ kind }: KafkaEvent): boolean => {
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    return count <= EVENTS_PER_KIND_MAX;
  };
  return events.toReversed().filter(isKept).reverse();
}
