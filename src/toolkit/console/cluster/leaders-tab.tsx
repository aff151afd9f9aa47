/** The leaders and ISRs of all partitions. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { PartitionState } from '../../public/cluster.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { setQuery, useRoute } from '../shell/route.ts';
import { CreateTopicDialog } from '../topics/create-topic-dialog.tsx';
import { askToDeleteTopic } from '../topics/delete-topic.tsx';
import { TOPIC_COLUMN } from '../topics/topic-column.tsx';
import { plural } from '../ui/format.ts';
import { Empty, Loaded } from '../ui/layout.tsx';
import { PrincipalNote } from '../ui/principal-note.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { healthCell, healthOf, severityOf } from './partition-health.tsx';

export function LeadersTab(): JSX.Element {
  const { query } = useRoute();
  const [search, show] = [query.get('search') ?? '', query.get('show') ?? ''];
  const [isCreating, setCreating] = useState(false);
  const polled = usePoll((signal) => call('listPartitions', {}, signal), { everyMs: 2000 });

  const isShown = (row: PartitionState): boolean => {
    const health = healthOf(row);
    // A problem of an internal topic stops groups or transactions, so it is always shown.
    if (show === 'all' || health === 'no leader' || health === 'under-replicated') return true;
    return !row.internal && (show !== 'problems' || health === 'unknown');
  };
  const rows = (polled.data ?? [])
    .filter(isShown)
    .filter(({ topic, partition }) => `${topic}-${partition}`.toLowerCase().includes(search.trim().toLowerCase()))
    .sort((a, b) => severityOf(a) - severityOf(b) || Number(a.internal) - Number(b.internal));

  return (
    <>
      <div class="row">
        <input
          type="search"
          aria-label="Filter partitions"
          placeholder="Filter by topic"
          value={search}
          onInput={(event) => setQuery({ search: event.currentTarget.value })}
        />
        <select aria-label="Show" value={show} onChange={(event) => setQuery({ show: event.currentTarget.value })}>
          <option value="">Your topics</option>
          <option value="all">With internal topics</option>
          <option value="problems">Only problems</option>
        </select>
        {polled.data && <span class="muted">{plural(rows.length, 'partition')}</span>}
        <button type="button" class="primary end" onClick={() => setCreating(true)}>
          Create topic
        </button>
      </div>

      <Loaded polled={polled}>
        {() => {
          if (rows.length > 0) {
            return (
              <div class="leaders">
                <Table label="Partitions" columns={columnsFor(rows)} rows={rows} keyOf={keyOf} />
              </div>
            );
          }
          if (search.trim() !== '') return <Empty title="No partition matches the filter" />;
          if (show === 'problems')
            return (
              <Empty title="No problems">
                Every partition has a leader and a full ISR.
                <PrincipalNote />
              </Empty>
            );
          return (
            <Empty title="No topics yet">
              Create a topic to see where its partitions are placed.
              <PrincipalNote />
            </Empty>
          );
        }}
      </Loaded>
      {isCreating && <CreateTopicDialog onClose={() => setCreating(false)} />}
    </>
  );
}

function keyOf({ topic, partition }: PartitionState): string {
  return `${topic} ${partition}`;
}

function columnsFor(rows: readonly PartitionState[]): Column<PartitionState>[] {
  // Only a topic's first row offers to delete it, so that the button is not mistaken for one that deletes a partition.
  const firstRows = new Map(rows.toReversed().map((row) => [row.topic, row]));
  return [
    TOPIC_COLUMN,
    { title: 'Partition', isNumeric: true, cell: ({ partition }) => partition },
    { title: 'Leader', isNumeric: true, sortBy: ({ leader }) => leader ?? -1, cell: ({ leader }) => leader ?? '–' },
    { title: 'Replicas', isMinor: true, cell: ({ replicas }) => replicas.join(', ') },
    { title: 'ISR', cell: ({ isr }) => isr.join(', ') || '–' },
    { title: 'State', sortBy: severityOf, cell: healthCell },
    {
      title: '',
      isMinor: true,
      cell: (row) =>
        !row.internal &&
        firstRows.get(row.topic) === row && (
          <button
            type="button"
            class="link danger"
            aria-label={`Delete topic ${row.topic}`}
            onClick={() => askToDeleteTopic(row.topic)}
          >
            Delete topic
          </button>
        ),
    },
  ];
}
