/** The list of groups. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { GroupOverview } from '../../public/groups.ts';
import { unfolded } from '../overview/items.ts';
import { call } from '../shell/api.ts';
import { nextPoll, usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute } from '../shell/route.ts';
import { formatCount, plural } from '../ui/format.ts';
import { Badge, Empty, Loaded, Page } from '../ui/layout.tsx';
import { PrincipalNote } from '../ui/principal-note.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { ChooseGroupDialog } from './choose-group-dialog.tsx';
import { nameOf, StateBadge, stateOf, typeOf } from './labels.tsx';
import { Lag } from './lag-tab.tsx';

const POLL_INTERVAL_MS = 2000;
const TOPICS_SHOWN = 3;

export const GROUP_COLUMNS: readonly Column<GroupOverview>[] = [
  {
    title: 'Group',
    sortBy: ({ id }) => id,
    cell: ({ id }) => (
      <a href={href(['groups', id])}>
        <Text value={nameOf(id)} lengthMax={120} />
      </a>
    ),
  },
  { title: 'State', sortBy: ({ state }) => state, cell: (group) => <StateBadge group={group} /> },
  { title: 'Type', isMinor: true, sortBy: typeOf, cell: (group) => <Text value={typeOf(group)} lengthMax={40} /> },
  { title: 'Topics', isMinor: true, cell: ({ topics }) => <Topics topics={topics} /> },
  {
    title: 'Members',
    isNumeric: true,
    sortBy: ({ memberCount }) => memberCount ?? -1,
    cell: ({ memberCount }) => <span class={memberCount ? '' : 'muted'}>{formatCount(memberCount)}</span>,
  },
  { title: 'Lag', isNumeric: true, sortBy: ({ lag }) => lag ?? -1, cell: ({ lag }) => <Lag lag={lag} /> },
];

export function GroupsView(): JSX.Element {
  const polled = usePoll((signal) => call('groupOverviews', {}, signal), { everyMs: POLL_INTERVAL_MS });
  const [isChoosing, setChoosing] = useState(false);
  const actions = (
    <button type="button" onClick={() => setChoosing(true)}>
      Configure a group
    </button>
  );
  return (
    <Page title="Groups" actions={actions}>
      <Loaded polled={polled}>
        {(groups) =>
          groups.length > 0 ? (
            <GroupList groups={groups} />
          ) : (
            <Empty title="No groups yet">
              A group appears when a consumer with a <code>group.id</code> subscribes to a topic or commits an offset.
              <PrincipalNote />
            </Empty>
          )
        }
      </Loaded>
      {isChoosing && <ChooseGroupDialog onClose={() => setChoosing(false)} />}
    </Page>
  );
}

function GroupList({ groups }: { groups: readonly GroupOverview[] }): JSX.Element {
  const search = useRoute().query.get('search') ?? '';
  const wanted = search.trim().toLowerCase();

  const { troubled, isComplete } = useProblems();
  const markOf = ({ id }: GroupOverview): string => (troubled.has(id) ? 'Problem' : '');
  const state: Column<GroupOverview> = {
    title: 'State',
    sortBy: (group) => `${troubled.has(group.id) ? 0 : 1} ${group.state}`,
    cell: (group) => (
      <>
        <StateBadge group={group} /> {troubled.has(group.id) && <Badge tone="warn">{markOf(group)}</Badge>}
      </>
    ),
  };
  const columns = GROUP_COLUMNS.map((column) => (column.title === state.title ? state : column));

  const rows = groups.filter((group) =>
    [nameOf(group.id), stateOf(group), markOf(group), typeOf(group), ...group.topics].some((text) =>
      text.toLowerCase().includes(wanted),
    ),
  );

  return (
    <>
      <div class="row">
        <input
          type="search"
          aria-label="Filter groups"
          placeholder="Filter by ID, topic, state or type"
          value={search}
          onInput={(event) => setQuery({ search: event.currentTarget.value })}
        />
        <span class="muted end">
          {wanted !== '' && `${formatCount(rows.length)} of `}
          {plural(groups.length, 'group')}
        </span>
      </div>

      {rows.length === 0 ? (
        <Empty title="No group matches the filter" />
      ) : (
        <Table label="Groups" columns={columns} rows={rows} keyOf={({ id }) => id} />
      )}
      {!isComplete && <p class="muted">Not every group could be checked for problems. Open a group to check it.</p>}
    </>
  );
}

function useProblems(): { troubled: ReadonlySet<string | undefined>; isComplete: boolean } {
  const pauseMs = useRef(0);
  const { data, error } = usePoll(async (signal) => {
    await nextPoll(pauseMs.current, signal);
    const overview = await call('overview', {}, signal);
    pauseMs.current = overview.pollIntervalMs;
    return overview;
  });
  // After a failed poll, the last problems may no longer be true.
  if (error || !data) return { troubled: new Set(), isComplete: !error };
  const { omitted } = data;
  const problems = unfolded(data, data.problems);
  return {
    troubled: new Set(problems.filter(({ problem }) => problem).map(({ group }) => group)),
    isComplete: omitted.groups + omitted.unexaminedGroups === 0,
  };
}

function Topics({ topics }: { topics: readonly string[] }): JSX.Element {
  return (
    <span class="group-topics">
      {topics.slice(0, TOPICS_SHOWN).map((topic, index) => (
        <span key={topic}>
          {index > 0 && ', '}
          <a href={href(['topics', topic])}>
            <Text value={topic} lengthMax={60} />
          </a>
        </span>
      ))}
      {topics.length > TOPICS_SHOWN && ` and ${formatCount(topics.length - TOPICS_SHOWN)} more`}
      {topics.length === 0 && '–'}
    </span>
  );
}
