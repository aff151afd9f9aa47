/** Lists a broker's events, for the report of a failure. */
import { suggestionOf } from '../../../base/event-text.ts';
import { abbreviatedList, counted, quoted } from '../../../base/phrases.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { mostSevere, severityOf } from './severity.ts';

const PROBLEMS_MAX = 20;
const ROUTINE_EVENTS_MAX = 10;
const SEPARATE_WARNINGS_MAX = 3;

/** Routine events have a limit of their own, so that they never displace a problem. */
export function eventList(events: readonly KafkaEvent[], { namesBrokers }: { namesBrokers: boolean }): string[] {
  const routine = events.filter((event) => severityOf(event) === 'neutral');
  const problems = events.filter((event) => severityOf(event) !== 'neutral');

  // Each line quotes its latest event, and counts the earlier ones.
  const earlierByLatest = new Map<KafkaEvent, KafkaEvent[]>();
  for (const alike of Map.groupBy(problems, likenessOf).values()) {
    if (alike.length > SEPARATE_WARNINGS_MAX) earlierByLatest.set(alike.at(-1)!, alike.slice(0, -1));
    else for (const event of alike) earlierByLatest.set(event, []);
  }
  const candidates = problems.filter((event) => earlierByLatest.has(event));
  const shown = new Set([...mostSevere(candidates, PROBLEMS_MAX), ...routine.slice(-ROUTINE_EVENTS_MAX)]);

  let omittedCount = events.length;
  const lines = events
    .filter((event) => shown.has(event))
    .map((event) => {
      const earlier = earlierByLatest.get(event) ?? [];
      omittedCount -= 1 + earlier.length;
      return `${clockTime(event.time)}${namesBrokers ? ` broker ${event.nodeId}` : ''} ${lineOf(event, earlier)}`;
    });
  return omittedCount > 0 ? [`This leaves out ${counted(omittedCount, 'event')}.`, ...lines] : lines;
}

/** A refusal is like no other event, because any of them may be the cause of the failure. */
function likenessOf(event: KafkaEvent): unknown {
  const { kind, details } = event;
  return severityOf(event) === 'warn' ? `${kind} ${details['cause']} ${'pausedMs' in details}` : event;
}

function clockTime(timeMs: number): string {
  const date = new Date(timeMs);
  return `${date.toTimeString().slice(0, 8)}${date.toISOString().slice(-5, -1)}`;
}

function lineOf(event: KafkaEvent, earlier: readonly KafkaEvent[]): string {
  // The broker is about to end, so a pasted command would change another one.
  const message = suggestionOf(event)?.summary ?? event.message;
  const repeats = event.count > 1 ? ` (${event.count} times)` : '';
  return `${event.kind}: ${message}${repeats}${earlier.length > 0 ? othersClause(earlier) : ''}`;
}

function othersClause(earlier: readonly KafkaEvent[]): string {
  const names = new Set(earlier.toReversed().flatMap(({ group, topic }) => group ?? topic ?? []));
  const subjects = names.size > 0 ? `, for ${abbreviatedList([...names].map(quoted))}` : '';
  return ` (and ${earlier.length} more like it${subjects})`;
}
