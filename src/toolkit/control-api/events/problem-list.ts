/** Lists the problems among a broker's events, for the report of a failed command. */
import { suggestionOf } from '../../../base/event-text.ts';
import { groupedBy } from '../../../base/grouped-by.ts';
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { mostSevere, severityOf } from './severity.ts';

const LINES_MAX = 20;
const SEPARATE_WARNINGS_MAX = 3;

/** `listed` has the events that the lines quote or count. */
export function problemList(problems: readonly KafkaEvent[]): { lines: string[]; listed: KafkaEvent[] } {
  // Each line quotes its latest event, and counts the earlier ones.
  const earlierByLatest = new Map<KafkaEvent, KafkaEvent[]>();
  for (const alike of groupedBy(problems, likenessOf).values()) {
    if (alike.length > SEPARATE_WARNINGS_MAX) earlierByLatest.set(alike.at(-1)!, alike.slice(0, -1));
    else for (const event of alike) earlierByLatest.set(event, []);
  }

  const candidates = problems.filter((event) => earlierByLatest.has(event));
  const shown = mostSevere(candidates, LINES_MAX);
  return {
    lines: shown.map((event) => lineOf(event, earlierByLatest.get(event)!)),
    listed: shown.flatMap((event) => [event, ...earlierByLatest.get(event)!]),
  };
}

/** A refusal is like no other event, because any of them may be why the command failed. */
function likenessOf(event: KafkaEvent): unknown {
  const { kind, details } = event;
  return severityOf(event) === 'warn' ? `${kind} ${details['cause']} ${'pausedMs' in details}` : event;
}

function lineOf(event: KafkaEvent, earlier: readonly KafkaEvent[]): string {
  // The broker is about to end, so a pasted command would change another one.
  const message = suggestionOf(event)?.summary ?? event.message;
  const repeats = event.count > 1 ? ` (${event.count} times)` : '';
  return printable(`${event.kind}: ${message}${repeats}${earlier.length > 0 ? othersClause(earlier) : ''}`);
}

function othersClause(earlier: readonly KafkaEvent[]): string {
  const names = new Set(earlier.toReversed().flatMap(({ group, topic }) => group ?? topic ?? []));
  const subjects = names.size > 0 ? `, for ${abbreviatedList([...names].map(quoted))}` : '';
  return ` (and ${earlier.length} more like it${subjects})`;
}
