/** Draws the items as three lists of links. The SVG has only the edges, and each list item states its own in words. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { printable } from '../../../base/printable.ts';
import { nameOf } from '../groups/labels.tsx';
import { href } from '../shell/route.ts';
import { Badge } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import type { Item, Items } from './items.ts';
import { type Edge, type Layout, layOut } from './layout.ts';
import { distinctParts } from './short-names.ts';
import { hasSameRows, steadyLayout } from './steady-layout.ts';

export function Picture(items: { all: Items; selected: Items }): JSX.Element {
  const [pointedKey, setPointedKey] = useState<string | null>(null);
  const [element, shown] = [useRef<HTMLDivElement>(null), useRef<Layout | null>(null)];
  const fresh = layOut(items.selected);
  const layout = shown.current !== null && isBeingRead(element.current) ? steadyLayout(shown.current, items) : fresh;
  shown.current = layout;

  const membersOf = (...kinds: Item['kind'][]) => [...layout.rows.keys()].filter(({ kind }) => kinds.includes(kind));
  const targets = new Set(layout.edges.map(({ client, topic }) => (client.kind === 'producer' ? topic : client)));
  const column = (title: string, members: readonly Item[], none: string): JSX.Element => (
    <div>
      <h2>{title}</h2>
      {members.length === 0 && <p class="muted">{none}</p>}
      <ul aria-label={title}>
        {[...layout.rows]
          .filter(([item]) => members.includes(item))
          .map(([item, row]) => (
            <li key={item.key} class={targets.has(item) ? 'target' : ''} style={{ '--at': row }}>
              <Box item={item} column={members} onPoint={setPointedKey} />
              <span class="spoken">{printable(relationsOf(item, layout.edges))}</span>
            </li>
          ))}
      </ul>
    </div>
  );
  const writes = layout.edges.filter(({ client }) => client.kind === 'producer');
  const reads = layout.edges.filter(({ client }) => client.kind !== 'producer');
  return (
    <div ref={element} class="flow card" style={{ '--rows': layout.rowCount }}>
      {column('Producers', membersOf('producer'), 'None seen')}
      <Edges edges={writes} layout={layout} pointedKey={pointedKey} />
      {column('Topics', membersOf('topic'), 'None')}
      <Edges edges={reads} layout={layout} pointedKey={pointedKey} />
      {column('Groups', membersOf('group', 'reader'), 'None')}
      {!hasSameRows(layout, fresh) && <span class="steady muted">Rows stay in place while you read</span>}
    </div>
  );
}

/** Returns whether the user points at the picture, has the focus in it, or has scrolled past its top. */
function isBeingRead(picture: HTMLElement | null): boolean {
  return picture !== null && (picture.matches(':hover, :focus-within') || picture.getBoundingClientRect().top < 0);
}

function Box({
  item,
  column,
  onPoint,
}: {
  item: Item;
  column: readonly Item[];
  onPoint: (key: string | null) => void;
}): JSX.Element {
  const { key, name, mark, hasProblem, details } = item;
  const [enter, leave] = [() => onPoint(key), () => onPoint(null)];
  const mildTone = item.waitingTopics?.length ? 'neutral' : 'warn';
  const gapClass = mark === null || mildTone === 'neutral' ? '' : 'gap';
  const parts = distinctParts(
    nameOf(name),
    column.map((each) => each.name),
  );

  return (
    <a
      class={`${item.kind} ${hasProblem ? 'problem' : gapClass}`}
      href={hrefOf(item)}
      title={printable([name, ...details].join(' · '))}
      {...{ onMouseEnter: enter, onFocus: enter, onMouseLeave: leave, onBlur: leave }}
    >
      <strong class={parts.length > 1 ? 'parts' : ''}>
        {parts.map((part, index) => (
          <Text key={index} value={part} />
        ))}
      </strong>{' '}
      {mark !== null && <Badge tone={hasProblem ? 'bad' : mildTone}>{hasProblem ? `⚠\ufe0e ${mark}` : mark}</Badge>}{' '}
      <small>
        {details.map((detail, index) => (
          <span key={index}>
            {index > 0 && <span class="separator"> · </span>}
            <Text value={detail} />
          </span>
        ))}
      </small>
    </a>
  );
}

function Edges(props: { edges: readonly Edge[]; layout: Layout; pointedKey: string | null }): JSX.Element {
  const { edges, layout, pointedKey } = props;
  return (
    <svg aria-hidden="true" viewBox={`0 0 2 ${layout.rowCount}`} preserveAspectRatio="none">
      {edges.map((edge) => {
        const { client, topic } = edge;
        const ends = client.kind === 'producer' ? [client, topic] : [topic, client];
        const [from, to] = ends.map((item) => layout.rows.get(item)! + 0.5);
        const isPointed = ends.some(({ key }) => key === pointedKey);
        return (
          <path
            key={`${topic.key} ${client.key}`}
            class={`${stateOf(edge)} ${isPointed ? 'pointed' : ''}`}
            d={`M0 ${from}C1 ${from} 1 ${to} 2 ${to}`}
          />
        );
      })}
    </svg>
  );
}

function stateOf({ client, topic }: Edge): string {
  if (!topic.topic!.written) return 'unwritten';
  if (client.troubledTopics?.includes(topic.name)) return 'troubled';
  if (client.waitingTopics?.includes(topic.name)) return '';
  return client.movingTopics?.includes(topic.name) ? 'active' : '';
}

function hrefOf({ kind, name, topic }: Item): string {
  if (kind === 'group') return href(['groups', name]);
  if (topic === undefined) return href(['clients'], { search: name });
  // A topic that does not exist has no page, and the list shows the names that do.
  return href(topic.exists ? ['topics', name] : ['topics']);
}

function relationsOf(item: Item, edges: readonly Edge[]): string {
  const sentence = (start: string, others: readonly Item[]): string =>
    others.length === 0 ? '' : ` ${start} ${others.map(({ name }) => nameOf(name)).join(', ')}.`;
  if (item.kind !== 'topic') {
    const topics = edges.filter(({ client }) => client === item).map(({ topic }) => topic);
    return sentence(item.kind === 'producer' ? 'Writes to' : 'Reads', topics);
  }
  const clients = edges.filter(({ topic }) => topic === item).map(({ client }) => client);
  const writers = clients.filter(({ kind }) => kind === 'producer');
  const readers = clients.filter(({ kind }) => kind !== 'producer');
  return sentence('Written by', writers) + sentence('Read by', readers);
}
