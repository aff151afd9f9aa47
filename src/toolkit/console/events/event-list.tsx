import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { severityOf } from '../../control-api/events/severity.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { href } from '../shell/route.ts';
import { Command } from '../ui/command.tsx';
import { formatCount, formatTime } from '../ui/format.ts';
import { Badge } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { clientLabelOf, labelOf, messageOf } from './kinds.ts';
import { type Remedy, remediesOf } from './remedy.ts';

export interface EventListProps {
  /** The events in any order. */
  readonly events: readonly KafkaEvent[];
  readonly label?: string;
  /** The group that the page is about, to which the events do not link. */
  readonly ownGroup?: string;
  /** How many events are shown at first. */
  readonly initialCount?: number;
}

const EVENTS_PER_STEP = 50;
const MESSAGE_LENGTH_MAX = 1200;

/** Lists events, newest first, each with what to change. The caller shows its own empty state. */
export function EventList({
  events,
  label = 'Events',
  ownGroup,
  initialCount = EVENTS_PER_STEP,
}: EventListProps): JSX.Element {
  const [limit, setLimit] = useState(initialCount);
  // The sort is stable, so reversing keeps the later of two events in one millisecond on top.
  const newestFirst = events.toSorted((a, b) => a.time - b.time).reverse();
  return (
    <div class="card">
      <ol class="events" aria-label={label}>
        {newestFirst.slice(0, limit).map((event) => (
          <EventRow key={event.id} event={event} ownGroup={ownGroup} />
        ))}
      </ol>
      {events.length > limit && (
        <button type="button" class="link more" onClick={() => setLimit(limit + EVENTS_PER_STEP)}>
          Show more ({formatCount(events.length - limit)} left)
        </button>
      )}
    </div>
  );
}

function EventRow({ event, ownGroup }: { event: KafkaEvent; ownGroup: string | undefined }): JSX.Element {
  const { time, firstTime, count, topic, group, clientId, error, kind, nodeId } = event;
  const { subject } = event.details;
  const isMissing = kind === 'topic-deleted' || error === 'INVALID_TOPIC_EXCEPTION';

  return (
    <li>
      <time class="muted" title={`${formatTime(time, { milliseconds: true })} on broker ${nodeId}`}>
        {formatTime(time)}
      </time>
      <span>
        <Badge tone={severityOf(event)}>{labelOf(event)}</Badge>
      </span>
      <div class="event-text">
        <p>
          <Text value={sentenceOf(messageOf(event))} lengthMax={MESSAGE_LENGTH_MAX} />
        </p>
        <p class="event-facts muted">
          {remediesOf(event).map((remedy) => (
            <RemedyView key={remedy.type} remedy={remedy} />
          ))}
          {topic !== undefined && !isMissing && <Subject noun="Topic" name={topic} link={href(['topics', topic])} />}
          {kind === 'schema-rejected' && typeof subject === 'string' && (
            <Subject noun="Subject" name={subject} link={href(['schemas', subject])} />
          )}
          {group !== undefined && group !== ownGroup && (
            <Subject noun="Group" name={group} link={href(['groups', group])} />
          )}
          {clientId !== undefined && (
            <Subject
              noun="Client"
              name={clientLabelOf(clientId)}
              link={href(['clients', 'events'], { client: clientId })}
            />
          )}
          {error !== undefined && <code>{error}</code>}
        </p>
      </div>
      <span class="event-count muted" title={count > 1 ? `First at ${formatTime(firstTime)}` : undefined}>
        {count > 1 && `${formatCount(count)} times`}
      </span>
    </li>
  );
}

function Subject({ noun, name, link }: { noun: string; name: string; link: string }): JSX.Element {
  return (
    <span>
      {noun}{' '}
      <a href={link}>
        <Text value={name} lengthMax={60} />
      </a>
    </span>
  );
}

function RemedyView({ remedy }: { remedy: Remedy }): JSX.Element {
  switch (remedy.type) {
    case 'advice':
      return <span class="event-remedy">{remedy.text}</span>;
    case 'acl':
      return <Command args={remedy.command} />;
    case 'client':
      return (
        <span class="event-remedy">
          Client setting <code>{remedy.setting}</code>
        </span>
      );
    case 'group': {
      const { group, setting } = remedy;
      const link = group === undefined ? href(['groups']) : href(['groups', group], { tab: 'settings', setting });
      return (
        <span class="event-remedy">
          Group setting{' '}
          <a class="mono" href={link}>
            {setting}
          </a>
          , set with <code>ottla configs set</code>
        </span>
      );
    }
    case 'quota':
      return (
        <span class="event-remedy">
          Quota{' '}
          <a class="mono" href={href(['security'], { tab: 'quotas', search: remedy.setting })}>
            {remedy.setting}
          </a>
          , set with <code>ottla quotas set</code>
        </span>
      );
    case 'topic':
    case 'broker': {
      const query = { tab: 'settings', setting: remedy.setting };
      const link =
        remedy.type === 'topic'
          ? href(['topics', remedy.topic], query)
          : href(['cluster'], { ...query, broker: remedy.nodeId });
      return (
        <span class="event-remedy">
          {remedy.type === 'topic' ? 'Topic' : 'Broker'} setting{' '}
          <a class="mono" href={link}>
            {remedy.setting}
          </a>
        </span>
      );
    }
  }
}

/** Most messages are written for a log line, without a capital letter or a full stop. */
function sentenceOf(message: string): string {
  return `${message.charAt(0).toUpperCase()}${message.slice(1)}${/[.…:]$/.test(message) ? '' : '.'}`;
}
