import type { JSX } from 'preact';
import { holdersOf } from '../../client/admin/holders.ts';
import type { FetchPosition } from '../../public/explain.ts';
import type { GroupDetails, GroupPartition } from '../../public/groups.ts';
import { setQuery, useRoute } from '../shell/route.ts';
import { TOPIC_COLUMN } from '../topics/topic-column.tsx';
import { Chart } from '../ui/chart.tsx';
import { formatCount } from '../ui/format.ts';
import { Badge, Empty, Section } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { CHARTED_PARTITIONS, chartedPartitions, type LagSample } from './lag-history.ts';
import { recordHref } from './record-href.ts';

export interface LagTabProps {
  readonly group: GroupDetails;
  readonly positions: readonly FetchPosition[];
  readonly history: readonly LagSample[];
  readonly onSeek: (partition: GroupPartition) => void;
}

export function LagTab({ group, positions, history, onSeek }: LagTabProps): JSX.Element {
  const search = useRoute().query.get('search') ?? '';
  if (group.partitions.length === 0) {
    return (
      <Empty title="No partitions">
        The group has no offsets and subscribes to no topic, among those that exist and that you may see.
      </Empty>
    );
  }

  const charted = chartedPartitions(history);
  const wanted = search.trim().toLowerCase();
  const rows = group.partitions.filter((row) => `${row.topic}-${row.partition}`.toLowerCase().includes(wanted));

  const offsets = new Map(positions.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
  const positionOf = ({ topic, partition }: GroupPartition): number | null =>
    offsets.get(`${topic}-${partition}`) ?? null;
  const differing = rows.find((row) => positionOf(row) !== null && positionOf(row) !== row.committedOffset);

  const filter = (
    <input
      type="search"
      aria-label="Filter partitions"
      placeholder="Filter partitions"
      value={search}
      onInput={(event) => setQuery({ search: event.currentTarget.value })}
    />
  );

  return (
    <>
      <Section title="Partitions" actions={filter}>
        {rows.length === 0 ? (
          <Empty title="No partition matches the filter" />
        ) : (
          <Table
            label="Partitions"
            columns={columnsOf(group, positionOf, onSeek)}
            rows={rows}
            keyOf={({ topic, partition }) => `${topic}-${partition}`}
          />
        )}
        {differing && group.type !== 'share' && (
          <p class="muted">
            The group last fetched {differing.topic}-{differing.partition} from offset{' '}
            {formatCount(positionOf(differing))}, and has committed{' '}
            {differing.committedOffset === null ? 'no offset' : `offset ${formatCount(differing.committedOffset)}`}. A
            client fetches ahead of its application and commits separately, so the fetch position does not show what was
            processed.
          </p>
        )}
      </Section>

      <div class="columns">
        <Chart
          title="Total lag"
          series={['All partitions']}
          samples={history.map(({ timeMs, total }) => ({ timeMs, values: [total] }))}
        />
        {group.partitions.length > 1 && (
          <Chart
            title={group.partitions.length > CHARTED_PARTITIONS ? 'Partitions with the most lag' : 'Lag by partition'}
            series={charted}
            samples={history.map(({ timeMs, lags }) => ({
              timeMs,
              values: charted.map((name) => lags.get(name) ?? null),
            }))}
          />
        )}
      </div>
    </>
  );
}

function columnsOf(
  { type, members }: GroupDetails,
  positionOf: (row: GroupPartition) => number | null,
  onSeek: LagTabProps['onSeek'],
): Column<GroupPartition>[] {
  const isShare = type === 'share';
  const holders = holdersOf(members);

  const position: Column<GroupPartition> = {
    title: 'Fetch position',
    isNumeric: true,
    isMinor: true,
    sortBy: (row) => positionOf(row) ?? -1,
    cell: (row) => <OffsetLink row={row} offset={positionOf(row)} />,
  };

  const owner: Column<GroupPartition> = {
    title: isShare ? 'Members' : 'Member',
    isMinor: true,
    sortBy: ({ memberId }) => memberId ?? '',
    cell: (row) =>
      row.memberId === null ? (
        <span class="muted">Unassigned</span>
      ) : (
        <span class="mono muted">
          <Text value={holders(row).join(', ')} lengthMax={80} />
        </span>
      ),
  };

  const seek: Column<GroupPartition> = {
    title: '',
    cell: (row) => (
      <button type="button" class="link" aria-label={`Seek ${row.topic}-${row.partition}`} onClick={() => onSeek(row)}>
        Seek
      </button>
    ),
  };

  return [
    TOPIC_COLUMN,
    { title: 'Partition', isNumeric: true, sortBy: ({ partition }) => partition, cell: ({ partition }) => partition },
    {
      title: isShare ? 'Start offset' : 'Committed',
      isNumeric: true,
      sortBy: ({ committedOffset }) => committedOffset ?? -1,
      cell: (row) => <OffsetLink row={row} offset={row.committedOffset} />,
    },
    // The members of a share group do not choose their offsets.
    ...(isShare ? [] : [position]),
    {
      title: 'End offset',
      isNumeric: true,
      isMinor: true,
      sortBy: ({ endOffset }) => endOffset ?? -1,
      cell: ({ endOffset }) => formatCount(endOffset),
    },
    {
      title: 'Lag',
      isNumeric: true,
      sortBy: ({ lag }) => lag ?? -1,
      cell({ lag, endOffset }) {
        if (endOffset === null) return <Badge tone="bad">No leader</Badge>;
        return lag === null ? <span class="muted">Unknown</span> : <Lag lag={lag} />;
      },
    },
    members.length > 0 ? owner : seek,
  ];
}

function OffsetLink({ row, offset }: { row: GroupPartition; offset: number | null }): JSX.Element {
  const target = recordHref(row, offset);
  if (target === null) return <span>{formatCount(offset)}</span>;
  return (
    <a href={target} title="Show the record at this offset">
      {formatCount(offset)}
    </a>
  );
}

export function Lag({ lag }: { lag: number | null }): JSX.Element {
  return <span class={lag ? 'lagging' : 'muted'}>{formatCount(lag)}</span>;
}
