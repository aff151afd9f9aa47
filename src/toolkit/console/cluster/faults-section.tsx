import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { FaultStatus } from '../../public/faults.ts';
import { call } from '../shell/api.ts';
import { refresh, usePoll } from '../shell/polling.ts';
import { formatCount } from '../ui/format.ts';
import { Badge, Empty, Loaded, Section } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { FaultDialog } from './fault-dialog.tsx';
import { effectOf, targetOf } from './fault-form.ts';

const COLUMNS: readonly Column<FaultStatus>[] = [
  {
    title: 'Matches',
    cell: ({ rule, nearestMiss }) => (
      <>
        <Text value={targetOf(rule)} />
        {nearestMiss !== null && (
          <small class="muted nearest-miss">
            Nearest miss: <Text value={nearestMiss} />
          </small>
        )}
      </>
    ),
  },
  { title: 'Effect', cell: ({ rule }) => <Text value={effectOf(rule)} /> },
  {
    title: 'State',
    isMinor: true,
    cell: ({ state, held }) => (
      <Badge tone={state === 'active' || held > 0 ? 'warn' : 'neutral'}>
        {held > 0 ? `holding ${formatCount(held)}` : state}
      </Badge>
    ),
  },
  {
    title: 'Hits',
    isNumeric: true,
    cell: ({ hits, rule: { disk, times = 1 } }) =>
      disk !== undefined || times === 'always' ? formatCount(hits) : `${formatCount(hits)} of ${formatCount(times)}`,
  },
  {
    title: '',
    cell: ({ id, rule, held }) => (
      <span class="row-actions">
        {rule.hold === true && (
          <button
            type="button"
            class="link"
            disabled={held === 0}
            onClick={() => report(call('releaseFault', { id }), 'Released the held requests.')}
          >
            Release
          </button>
        )}
        <button type="button" class="link" onClick={() => report(call('removeFault', { id }), 'Removed the fault.')}>
          Remove
        </button>
      </span>
    ),
  },
];

export function FaultsSection({ nodeIds }: { nodeIds: readonly number[] }): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const polled = usePoll((signal) => call('listFaults', {}, signal));
  const { data: choices } = usePoll((signal) => call('faultChoices', {}, signal), { everyMs: null });
  return (
    <Section
      title="Faults"
      actions={
        <button type="button" class="primary" disabled={choices === undefined} onClick={() => setAdding(true)}>
          Add fault
        </button>
      }
    >
      <Loaded polled={polled}>
        {(faults) =>
          faults.length === 0 ? (
            <Empty title="No faults">
              A fault makes requests fail or wait, so that you can see how your application copes.
            </Empty>
          ) : (
            <Table label="Faults" columns={COLUMNS} rows={faults} keyOf={({ id }) => id} />
          )
        }
      </Loaded>
      {isAdding && choices && <FaultDialog choices={choices} nodeIds={nodeIds} onClose={() => setAdding(false)} />}
    </Section>
  );
}

function report(action: Promise<unknown>, success: string): void {
  void action
    .then(
      () => toast(success),
      (error: Error) => toast(error.message),
    )
    .then(refresh);
}
