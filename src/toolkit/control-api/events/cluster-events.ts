/** Reads the events of all brokers, and waits for new ones. */

import { pause, unlessAborted } from '../../../base/abortable-waits.ts';
import { TestkitError } from '../../public/errors.ts';
import type { EventFilter, EventPage, KafkaEvent } from '../../public/events.ts';
import type { Input } from '../../public/operations.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { type Cursor, cursorText, type Position, parseCursor, positionText } from './cursor.ts';
import { readEvents, WATCH_MS, watchEvents } from './node-events.ts';

/** How long a broker in another process may take to respond before the page is returned without its events. */
const CALL_TIMEOUT_MS = 10_000;
/** The shortest time between two reads of one call, so that a flood of events that do not match costs little. */
const READ_INTERVAL_MS = 25;

export async function clusterEvents(session: Session, input: Input<'events'>): Promise<EventPage> {
  const { after = '', waitMs = 0, limit = null, ...filter } = input;
  const { clock, signal } = session;
  // The page's cursor is no longer that of the mark.
  const { markId, ...cursor } = parseCursor(after);

  const deadlineMs = clock.monotonicMs() + waitMs;
  let dropped = false;
  for (;;) {
    const readAtMs = clock.monotonicMs();
    const page = await unlessAborted(readPage(session, cursor, { filter, limit, timeoutMs: CALL_TIMEOUT_MS }), signal);
    dropped ||= page.dropped;
    const remainingMs = Math.ceil(deadlineMs - clock.monotonicMs());
    if (page.events.length > 0 || remainingMs <= 0) return { ...page, dropped };
    await untilChanged(session, cursor, page.unreachable, Math.min(remainingMs, WATCH_MS));
    const earlyMs = Math.min(readAtMs + READ_INTERVAL_MS, deadlineMs) - clock.monotonicMs();
    if (earlyMs > 0) await pause(session, Math.ceil(earlyMs));
  }
}

/** Advances `cursor` past the events that it reads. A broker that cannot be reached keeps its position. */
export async function readPage(
  { cluster, caller }: Session,
  cursor: Cursor,
  { filter, limit, timeoutMs }: { filter: EventFilter; limit: number | null; timeoutMs: number },
): Promise<EventPage> {
  const unreachable: number[] = [];
  let dropped = false;
  const read = async (nodeId: number): Promise<readonly KafkaEvent[]> => {
    try {
      const after = cursor.positions.get(nodeId) ?? null;
      const since = Math.max(Number(filter.since ?? 0), after === null ? cursor.sinceMs : 0);
      const args = { caller, filter: { ...filter, since }, after, limit };
      const page = await cluster.call(nodeId, readEvents, args, timeoutMs);
      cursor.positions.set(nodeId, page.position);
      dropped ||= page.dropped;
      return page.events;
    } catch (error) {
      if (!(error instanceof TestkitError) || error.code !== 'OTTLA_UNREACHABLE') throw error;
      if ((filter.nodeId ?? nodeId) === nodeId) unreachable.push(nodeId);
      return [];
    }
  };
  const events = (await Promise.all(cluster.memberIds().map(read))).flat().sort((a, b) => a.time - b.time);
  return { events: limit === null ? events : events.slice(-limit), cursor: cursorText(cursor), dropped, unreachable };
}

/** Resolves when any broker may have new events, or after the timeout. */
async function untilChanged(
  { cluster, timer, signal }: Session,
  cursor: Cursor,
  unreachable: readonly number[],
  timeoutMs: number,
): Promise<void> {
  const watches = cluster.home.service(Watches);
  const { promise: changed, resolve } = Promise.withResolvers<void>();
  for (const nodeId of cluster.brokerIds()) {
    const position = cursor.positions.get(nodeId);
    if (position !== undefined && !unreachable.includes(nodeId))
      void watches.of(cluster, nodeId, position).then(resolve);
  }
  const timeout = timer.schedule(timeoutMs, resolve);
  await unlessAborted(changed, signal).finally(() => timeout.cancel());
}

/**
 * The watches in flight. A watch on a broker in another process occupies a connection and cannot be cancelled, so all
 * calls that wait at the same position share one.
 */
class Watches {
  readonly #inFlight = new Map<string, Promise<void>>();

  /** Never rejects, because the read that follows reports the failure. */
  of(cluster: ClusterLinks, nodeId: number, position: Position): Promise<void> {
    const key = positionText(nodeId, position);
    let watch = this.#inFlight.get(key);
    if (watch === undefined) {
      const end = (): void => void this.#inFlight.delete(key);
      watch = cluster.call(nodeId, watchEvents, position, CALL_TIMEOUT_MS).then(end, end);
      this.#inFlight.set(key, watch);
    }
    return watch;
  }

  close(): void {}
}
