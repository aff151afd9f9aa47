import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import { usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute } from '../shell/route.ts';
import { formatBytes, formatCompact, formatCount, formatTime, plural } from '../ui/format.ts';
import { Badge, Empty, Loaded, Page } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { CreateTopicDialog } from './create-topic-dialog.tsx';
import { askToDeleteTopic } from './delete-topic.tsx';
import { FirstRecord } from './first-record.tsx';
import { TopicRates, type TopicRow } from './topic-rates.ts';

const COLUMNS: readonly Column<TopicRow>[] = [
  { title: 'Name', cell: nameOf, sortBy: ({ name }) => name.toLowerCase() },
  { ...numberColumn('Partitions', 'partitionCount', (row) => formatCount(row.partitionCount)), isMinor: true },
  { ...numberColumn('Replicas', 'replicas', (row) => formatCount(row.replicas)), isMinor: true },
  numberColumn('Records', 'records', (row) => `${atLeast(row)}${formatCount(row.records)}`),
  {
    ...numberColumn('Size', 'bytes', (row) => `${row.bytes === null ? '' : atLeast(row)}${formatBytes(row.bytes)}`),
    isMinor: true,
  },
  numberColumn('Records/s', 'rate', ({ rate }) => <span class={rate ? '' : 'muted'}>{formatCompact(rate)}</span>),
  {
    ...numberColumn('Last written', 'lastWriteTime', ({ lastWriteTime: time }) => (time ? formatTime(time) : '–')),
    isMinor: true,
  },
  { title: '', cell: deleteButtonOf, isMinor: true },
];

export function TopicsView(): JSX.Element {
  const [rates] = useState(() => new TopicRates());
  const [isCreating, setCreating] = useState(false);
  const polled = usePoll(async (signal) =>
    rates.add(await call('topicStatistics', { internal: true }, signal), performance.now()),
  );
  const own = polled.data?.filter(({ internal }) => !internal) ?? [];
  const total = (field: 'partitionCount' | 'records'): number => own.reduce((sum, row) => sum + row[field], 0);
  const summary = [
    plural(own.length, 'topic'),
    plural(total('partitionCount'), 'partition'),
    plural(total('records'), 'record'),
  ];
  return (
    <Page
      title="Topics"
      summary={own.length > 0 && summary.join(' · ')}
      actions={
        <button type="button" class="primary" onClick={() => setCreating(true)}>
          Create topic
        </button>
      }
    >
      <Loaded polled={polled}>
        {(topics) => (
          <>
            {topics.length > 0 ? <TopicList topics={topics} /> : <NoTopics />}
            {own.every(({ records, endOffsetSum }) => records === 0 && endOffsetSum !== null) && (
              <FirstRecord topic={own[0]?.name} />
            )}
          </>
        )}
      </Loaded>
      {isCreating && <CreateTopicDialog onClose={() => setCreating(false)} />}
    </Page>
  );
}

function NoTopics(): JSX.Element {
  const principal = broker.value?.principal ?? 'User:ANONYMOUS';
  if (principal === 'User:ANONYMOUS') return <p class="muted">There are no topics yet.</p>;
  return (
    <p class="muted">
      There are no topics that <Text value={principal} /> may see.
    </p>
  );
}

function TopicList({ topics }: { topics: readonly TopicRow[] }): JSX.Element {
  const { query } = useRoute();
  const filter = query.get('filter') ?? '';
  const showsInternal = query.has('internal');

  const part = filter.trim().toLowerCase();
  const rows = topics.filter(({ name, internal }) => (showsInternal || !internal) && name.toLowerCase().includes(part));

  return (
    <>
      <div class="row">
        <input
          type="search"
          aria-label="Filter topics"
          placeholder="Filter by name"
          value={filter}
          onInput={(event) => setQuery({ filter: event.currentTarget.value })}
        />
        <label class="row">
          <input
            type="checkbox"
            checked={showsInternal}
            onChange={(event) => setQuery({ internal: event.currentTarget.checked ? 'true' : undefined })}
          />
          Internal topics
        </label>
        {part !== '' && <span class="end muted">{formatCount(rows.length)} matching</span>}
      </div>

      {rows.length > 0 ? (
        <div class="topic-list">
          <Table label="Topics" columns={COLUMNS} rows={rows} keyOf={({ name }) => name} />
        </div>
      ) : part === '' ? (
        <NoTopics />
      ) : (
        <Empty title="No topic matches the filter">
          <button type="button" class="link" onClick={() => setQuery({ filter: undefined })}>
            Clear the filter
          </button>
        </Empty>
      )}
    </>
  );
}

function numberColumn(
  title: string,
  field: 'partitionCount' | 'replicas' | 'records' | 'bytes' | 'rate' | 'lastWriteTime',
  cell: Column<TopicRow>['cell'],
): Column<TopicRow> {
  return { title, cell, isNumeric: true, sortBy: (row) => row[field] ?? -1 };
}

/** A partition without a reachable leader is missing from the totals. */
function atLeast({ endOffsetSum }: TopicRow): string {
  return endOffsetSum === null ? '≥ ' : '';
}

function nameOf({ name, internal, cleanupPolicy, leaderless, underReplicated }: TopicRow): JSX.Element {
  return (
    <span class="row">
      <a href={href(['topics', name])}>
        <Text value={name} />
      </a>
      {internal && <Badge>internal</Badge>}
      {cleanupPolicy?.includes('compact') && <Badge>compacted</Badge>}
      {leaderless > 0 && <Badge tone="bad">{formatCount(leaderless)} with no leader</Badge>}
      {underReplicated > 0 && <Badge tone="warn">{formatCount(underReplicated)} under-replicated</Badge>}
    </span>
  );
}

function deleteButtonOf({ name, internal }: TopicRow): JSX.Element | null {
  if (internal) return null;
  return (
    <button type="button" class="link" aria-label={`Delete ${name}`} onClick={() => askToDeleteTopic(name)}>
      Delete
    </button>
  );
}
