/** `ottla events` */

import type { Command } from 'commander';
import { eventKinds } from '../../base/event-log.ts';
import { suggestionOf } from '../../base/event-text.ts';
import { ottlaClient, type Wording, wording } from '../../base/suggestion.ts';
import type { EventKind, EventOptions, KafkaEvent } from '../../toolkit/public/events.ts';
import { localTime } from '../terminal-format.ts';
import { addExamples, type Select } from './client-command.ts';
import { retryingBackend } from './connection/http-backend.ts';
import type { Context } from './context.ts';
import { given, INT32_MAX, oneOf, timeMs, wholeNumber } from './flags/flag-values.ts';
import type { Output } from './output/output.ts';

/** How long each request of `--follow` waits for an event. */
const POLL_MS = 20_000;

export function defineEvents(events: Command, select: Select): void {
  events
    .option('-f, --follow', 'keep printing events as they happen')
    .option('--kind <kind,…>', `only these kinds: ${eventKinds().join(', ')}`, collectKinds)
    .option('--topic <topic>', 'only events about this topic')
    .option('--group <group>', 'only events about this group')
    .option('--transactional-id <id>', 'only events about this transactional ID')
    .option('--client-id <id>', 'only events of this client')
    .option('--node-id <id>', 'only events of this broker', wholeNumber(0, INT32_MAX))
    .option('--since <time>', 'only events since a time, such as 2026-01-31T12:00Z, or an age such as 10m', timeMs)
    .option('--last <count>', 'only this many past events, the newest ones', wholeNumber(1))
    .option('--json', 'print each event as one line of JSON')
    .action(({ follow = false, last, kind, topic, group, transactionalId, clientId, nodeId, since }) => {
      const filter = given({ kind, topic, group, transactionalId, clientId, nodeId, since });
      select((context) => printEvents(context, { filter, follow, last }));
    });
  addExamples(events, [
    ['ottla events --follow', ''],
    ['ottla events --group billing --kind rebalance', 'why the group rebalanced'],
    ['ottla events --since 5m --json', 'for a script'],
  ]);
}

function collectKinds(text: string, kinds: readonly EventKind[] = []): EventKind[] {
  return [...kinds, ...text.split(',').map(oneOf(eventKinds()))];
}

async function printEvents(
  context: Context,
  { filter, follow, last }: { filter: EventOptions; follow: boolean; last: number | undefined },
): Promise<void> {
  const { http, output } = context;
  const poll = retryingBackend(context);
  let page = await http('events', { ...filter, ...given({ limit: last }) });
  if (page.events.length === 0) output.hint(follow ? 'Waiting for events. Press Ctrl-C to stop.' : 'No event matches.');
  if (page.dropped && last === undefined) output.hint('The broker has dropped older events.');
  if (page.unreachable.length > 0)
    output.warn(`the events of broker ${page.unreachable.join(', ')} are missing, because it did not respond.`);
  for (;;) {
    if (output.isJson) await output.jsonLines(page.events.map((event) => JSON.stringify(event)));
    else await output.lines(eventLines(page.events, output));
    if (!follow || output.isClosed) return;
    page = await poll('events', { ...filter, after: page.cursor, waitMs: POLL_MS });
    if (page.dropped) output.warn('the broker dropped some events before they could be read.');
  }
}

/** The width of the kind is fixed, so that the lines of `--follow` stay aligned. */
function eventLines(events: readonly KafkaEvent[], output: Output): string[] {
  const width = Math.max(...eventKinds().map((kind) => kind.length));
  return events.map((event) => {
    const { time, kind, nodeId, count, message } = event;
    if (!output.isTerminal) return [new Date(time).toISOString(), nodeId, kind, count, message].join('\t');
    return `${localTime(new Date(time))}  ${kind.padEnd(width)}  ${output.worded(sentenceOf(event))}`;
  });
}

/** A command ends its line, so that it can be copied. */
function sentenceOf(event: KafkaEvent): Wording {
  const times = event.count > 1 ? ` (${event.count} times)` : '';
  const suggestion = suggestionOf(event);
  if (suggestion === undefined) return event.message + times;
  return wording`${suggestion.summary}${times}. ${suggestion.purpose}: ${ottlaClient(...suggestion.command)}`;
}
