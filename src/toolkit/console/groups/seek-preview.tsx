import type { JSX } from 'preact';
import type { GroupPartition } from '../../public/groups.ts';
import { formatCount } from '../ui/format.ts';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';

export interface SeekPreviewProps {
  readonly current: readonly GroupPartition[];
  readonly planned: readonly GroupPartition[];
}

export function SeekPreview({ current, planned }: SeekPreviewProps): JSX.Element {
  const offsets = new Map(current.map((each) => [nameOf(each), each.committedOffset]));
  const columns: Column<GroupPartition>[] = [
    { title: 'Partition', cell: (row) => <Text value={nameOf(row)} /> },
    { title: 'Now', isNumeric: true, cell: (row) => formatCount(offsets.get(nameOf(row))) },
    { title: 'New offset', isNumeric: true, cell: (row) => <strong>{formatCount(row.committedOffset)}</strong> },
    { title: 'New lag', isNumeric: true, cell: ({ lag }) => formatCount(lag) },
  ];
  return <Table label="Preview" columns={columns} rows={planned} keyOf={nameOf} />;
}

function nameOf({ topic, partition }: GroupPartition): string {
  return `${topic}-${partition}`;
}
