/** The groups that read a topic, with their lag in that topic alone. */
import type { JSX } from 'preact';
import { sumOfLags } from '../../client/admin/uncommitted-start.ts';
import type { GroupOverview } from '../../public/groups.ts';
import { GROUP_COLUMNS } from '../groups/groups-view.tsx';
import { Lag } from '../groups/lag-tab.tsx';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Empty, Loaded } from '../ui/layout.tsx';
import { PrincipalNote } from '../ui/principal-note.tsx';
import { type Column, Table } from '../ui/table.tsx';

interface TopicGroup extends GroupOverview {
  readonly includesOtherTopics: boolean;
}

/** A lagging group of several topics costs one more call per poll. Beyond this many, its total is shown as a bound. */
const DESCRIBED_GROUPS_MAX = 50;

const COLUMNS: readonly Column<TopicGroup>[] = [
  ...GROUP_COLUMNS.filter(({ title }) => title !== 'Topics' && title !== 'Lag'),
  {
    title: 'Lag',
    isNumeric: true,
    sortBy: ({ lag }) => lag ?? -1,
    cell: ({ lag, includesOtherTopics }) => (
      <>
        {includesOtherTopics && '≤ '}
        <Lag lag={lag} />
      </>
    ),
  },
];

export function GroupsTab({ topic }: { topic: string }): JSX.Element {
  const polled = usePoll((signal) => groupsOf(topic, signal), { key: topic, everyMs: 2000 });
  return (
    <Loaded polled={polled}>
      {(groups) =>
        groups.length > 0 ? (
          <>
            <Table label="Groups" columns={COLUMNS} rows={groups} keyOf={({ id }) => id} />
            <small class="muted">The lag counts only this topic.</small>
          </>
        ) : (
          <Empty title="No group reads this topic">
            A group appears when it subscribes to the topic or commits an offset for it.
            <PrincipalNote />
          </Empty>
        )
      }
    </Loaded>
  );
}

async function groupsOf(topic: string, signal: AbortSignal): Promise<TopicGroup[]> {
  const groups = (await call('groupOverviews', {}, signal))
    .filter(({ topics }) => topics.includes(topic))
    .map((group) => ({ ...group, includesOtherTopics: group.topics.length > 1 && Boolean(group.lag) }));
  for (const group of groups.filter((each) => each.includesOtherTopics).slice(0, DESCRIBED_GROUPS_MAX)) {
    // A group that was deleted in the meantime must not hide the others.
    const details = await call('describeGroup', { group: group.id }, signal).catch(() => signal.throwIfAborted());
    if (details === undefined) continue;
    const lags = details.partitions.flatMap((each) => (each.topic === topic ? [each.lag] : []));
    group.lag = lags.length === 0 ? null : sumOfLags(lags);
    group.includesOtherTopics = false;
  }
  return groups;
}
