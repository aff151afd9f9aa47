/** The first page: who writes and reads which topics, and where the records stop. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { Finding } from '../../public/explain.ts';
import type { FlowOmissions, Overview } from '../../public/overview.ts';
import { Findings } from '../groups/findings.tsx';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute } from '../shell/route.ts';
import { FirstRecord } from '../topics/first-record.tsx';
import { formatCount, plural } from '../ui/format.ts';
import { Empty, Loaded, Notice, Page } from '../ui/layout.tsx';
import { type Items, itemsOf, unfolded } from './items.ts';
import { Picture } from './picture.tsx';
import { ratesOf, withSample } from './rates.ts';
import { select } from './selection.ts';
import { type WriteOrder, writeOrderOf } from './write-order.ts';

/** Few enough that the picture starts on the first screen. */
const PROBLEMS_SHOWN = 2;

export function OverviewView(): JSX.Element {
  const history = useRef<readonly Overview[]>([]);
  const order = useRef<WriteOrder>(new Map());
  const polled = usePoll(
    async (signal) => {
      const overview = await call('overview', {}, signal);
      history.current = withSample(history.current, overview);
      const rates = ratesOf(history.current);
      order.current = writeOrderOf(overview, rates, order.current);
      return { overview, items: itemsOf(overview, rates, order.current) };
    },
    { everyMs: ({ overview }) => overview.pollIntervalMs },
  );
  return (
    <Page title="Overview" summary={polled.data && summaryOf(polled.data.overview)}>
      <Loaded polled={polled}>
        {({ overview, items }) => {
          const own = overview.topics.filter(({ internal }) => !internal);
          return (
            <>
              <Omissions {...overview.omitted} />
              <Problems
                findings={[
                  ...unfolded(overview, overview.problems),
                  ...items.consumers.flatMap(({ notes = [] }) => notes),
                ]}
              />
              {own.length + items.consumers.length > 0 && <FilteredPicture items={items} />}
              {own.every(({ written }) => !written) && <FirstRecord topic={own[0]?.name} />}
            </>
          );
        }}
      </Loaded>
    </Page>
  );
}

function summaryOf({ producers, topics, groups, omitted }: Overview): string {
  const topicCount = topics.filter(({ internal, exists }) => exists && !internal).length + omitted.topics;
  return [
    ...(omitted.clientsDenied ? [] : [plural(producers.length, 'producer')]),
    plural(topicCount, 'topic'),
    plural(groups.length + omitted.groups, 'group'),
  ].join(' · ');
}

function Omissions(omitted: FlowOmissions): JSX.Element | null {
  const { topics, groups, unexaminedGroups, clientsDenied, clientsTruncated, unreachable } = omitted;
  const sentences = [
    ...unreachable.map((id) => `Broker ${id} does not respond, so its groups and clients may be missing.`),
    clientsDenied &&
      'Showing producers needs the Describe permission on the cluster. Only the topics and groups that you may describe appear.',
    clientsTruncated && 'There are too many clients to show them all.',
    topics > 0 && `The overview lacks ${plural(topics, 'topic')}, which you can find under Topics.`,
    groups > 0 && `The overview lacks ${plural(groups, 'group')}, which you can find under Groups.`,
    unexaminedGroups > 0 && `The search for problems skipped ${plural(unexaminedGroups, 'group')}.`,
  ].filter(Boolean);
  if (sentences.length === 0) return null;
  return <Notice tone={unreachable.length > 0 ? 'warn' : 'neutral'}>{sentences.join(' ')}</Notice>;
}

function Problems({ findings }: { findings: readonly Finding[] }): JSX.Element {
  const [showsAll, setShowsAll] = useState(false);
  const rank = ({ problem, cause }: Finding): number => (problem ? 0 : cause === 'empty-topic' ? 2 : 1);
  // The broker lists the most recently active group first, so its order changes from one poll to the next.
  const sorted = findings.toSorted((a, b) => rank(a) - rank(b) || (a.group ?? '').localeCompare(b.group ?? ''));
  const linkOf = ({ group }: Finding): JSX.Element =>
    group === undefined ? (
      <a href={href(['clients'])}>Show the clients</a>
    ) : (
      <a href={href(['groups', group])}>Show the group</a>
    );
  return (
    <>
      <Findings findings={showsAll ? sorted : sorted.slice(0, PROBLEMS_SHOWN)} linkOf={linkOf} />
      {findings.length > PROBLEMS_SHOWN && (
        <p>
          <button type="button" class="link" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? 'Show fewer findings' : `Show ${plural(findings.length - PROBLEMS_SHOWN, 'more finding')}`}
          </button>
        </p>
      )}
    </>
  );
}

function FilteredPicture({ items }: { items: Items }): JSX.Element {
  const { query } = useRoute();
  const search = query.get('search') ?? '';
  const [showsIdle, showsInternal] = [query.has('showIdle'), query.has('showInternal')];
  const showsEnded = query.has('showEnded');

  const selection = select(items, { search, showsIdle, showsInternal, showsEnded });
  const { idle, internal, excess } = selection.hidden;
  const hidden = [
    selection.foldedCount > 0 && plural(selection.foldedCount, 'ended group'),
    idle > 0 && plural(idle, 'idle topic'),
    internal > 0 && plural(internal, 'internal topic'),
    excess > 0 && `${formatCount(excess)} more, which the filter finds`,
  ].filter(Boolean);

  const toggle = (label: string, parameter: string): JSX.Element => (
    <label class="row">
      <input
        type="checkbox"
        checked={query.has(parameter)}
        onChange={(event) => setQuery({ [parameter]: event.currentTarget.checked ? 'true' : undefined })}
      />
      {label}
    </label>
  );

  return (
    <>
      <div class="row">
        <input
          type="search"
          aria-label="Filter the overview"
          placeholder="Filter by topic, group or client"
          value={search}
          onInput={(event) => setQuery({ search: event.currentTarget.value })}
        />
        {(showsEnded || selection.foldedCount > 0) && toggle('Ended groups', 'showEnded')}
        {(showsIdle || idle > 0) && toggle('Idle topics', 'showIdle')}
        {toggle('Internal topics', 'showInternal')}
        {hidden.length > 0 && <span class="end muted">Not shown: {hidden.join(' · ')}</span>}
      </div>
      {selection.topics.length + selection.consumers.length > 0 ? (
        <Picture key={query.toString()} all={items} selected={selection} />
      ) : (
        <Empty title={search.trim() === '' ? 'Every topic is idle' : 'Nothing matches the filter'} />
      )}
    </>
  );
}
