import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { PartitionDetails } from '../../public/topics.ts';
import { healthCell } from '../cluster/partition-health.tsx';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { formatCount } from '../ui/format.ts';
import { Loaded } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { AddPartitionsDialog } from './add-partitions-dialog.tsx';
import { TrimDialog } from './trim-dialogs.tsx';

const COLUMNS: readonly Column<PartitionDetails>[] = [
  { title: 'Partition', cell: ({ partition }) => partition, sortBy: ({ partition }) => partition },
  { title: 'Leader', cell: ({ leader }) => leader ?? '–', sortBy: ({ leader }) => leader ?? -1 },
  { title: 'Replicas', cell: ({ replicas }) => replicas.join(', '), isMinor: true },
  { title: 'ISR', cell: ({ isr }) => isr.join(', ') || '–' },
  { title: 'Status', cell: healthCell, sortBy: ({ leader, isr }) => (leader === null ? -1 : isr.length) },
  { ...countColumn('Start offset', ({ startOffset }) => startOffset), isMinor: true },
  countColumn('End offset', ({ endOffset }) => endOffset),
  {
    ...countColumn('Records', ({ startOffset, endOffset }) =>
      startOffset === null || endOffset === null ? null : endOffset - startOffset,
    ),
    isMinor: true,
  },
];

export function PartitionsTab({ topic, isInternal }: { topic: string; isInternal: boolean }): JSX.Element {
  const [dialog, setDialog] = useState<'add' | 'trim' | null>(null);
  const onClose = (): void => setDialog(null);
  const polled = usePoll((signal) => call('describeTopic', { topic }, signal), { key: topic });
  return (
    <Loaded polled={polled}>
      {({ partitions }) => (
        <>
          {!isInternal && (
            <div class="row">
              <button type="button" onClick={() => setDialog('add')}>
                Add partitions
              </button>
              <button type="button" class="danger" onClick={() => setDialog('trim')}>
                Trim
              </button>
            </div>
          )}
          <Table label="Partitions" columns={COLUMNS} rows={partitions} keyOf={({ partition }) => partition} />
          <small class="muted">
            The number of records is the difference between the offsets, so it includes transaction markers and records
            that compaction has removed.
          </small>
          {dialog === 'add' && (
            <AddPartitionsDialog topic={topic} partitionCount={partitions.length} onClose={onClose} />
          )}
          {dialog === 'trim' && <TrimDialog topic={topic} partitionCount={partitions.length} onClose={onClose} />}
        </>
      )}
    </Loaded>
  );
}

function countColumn(title: string, countOf: (row: PartitionDetails) => number | null): Column<PartitionDetails> {
  return { title, isNumeric: true, cell: (row) => formatCount(countOf(row)), sortBy: (row) => countOf(row) ?? -1 };
}
