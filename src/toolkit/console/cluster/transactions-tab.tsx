import type { JSX } from 'preact';
import type { OpenTransaction, TransactionPartition } from '../../public/transactions.ts';
import { call, hasCode } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href } from '../shell/route.ts';
import { confirm } from '../ui/confirm.tsx';
import { FilteredTable } from '../ui/filtered-table.tsx';
import { formatCount, formatDuration, plural } from '../ui/format.ts';
import { Badge, Empty, Loaded, Notice } from '../ui/layout.tsx';
import { PrincipalNote } from '../ui/principal-note.tsx';
import { RowAction } from '../ui/row-action.tsx';
import type { Column } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';

const PARTITIONS_SHOWN = 3;
const ENDED = 'The transaction has already ended.';

const COLUMNS: readonly Column<OpenTransaction>[] = [
  { title: 'Transaction', sortBy: nameOf, cell: (row) => <Text value={nameOf(row)} lengthMax={120} /> },
  {
    title: 'State',
    sortBy: ({ state }) => state,
    cell: (row) => <Badge tone={isHanging(row) ? 'bad' : 'neutral'}>{row.state}</Badge>,
  },
  { title: 'Partitions', isMinor: true, cell: ({ partitions }) => <Partitions partitions={partitions} /> },
  { title: 'Producer ID', isNumeric: true, isMinor: true, cell: ({ producerId }) => producerId },
  { title: 'Age', isNumeric: true, sortBy: ({ ageMs }) => ageMs ?? -1, cell: ({ ageMs }) => formatDuration(ageMs) },
  {
    title: 'Timeout',
    isNumeric: true,
    isMinor: true,
    cell: (row) => (isHanging(row) ? 'never' : formatDuration(row.timeoutMs)),
  },
  {
    title: '',
    // In the other states, the outcome is already decided.
    cell: (row) =>
      (isHanging(row) || row.state === 'Ongoing') && (
        <RowAction label="Abort" subject={nameOf(row)} isDestructive onClick={() => askToAbort(row)} />
      ),
  },
];

export function TransactionsTab(): JSX.Element {
  const polled = usePoll((signal) => call('listTransactions', {}, signal), { everyMs: 2000 });
  return (
    <Loaded polled={polled}>
      {(transactions) => (
        <>
          {transactions.some(isHanging) && (
            <Notice tone="warn">
              A hanging transaction never times out, because its coordinator does not know it. It blocks{' '}
              <code>read_committed</code> consumers and compaction until you abort it.
            </Notice>
          )}
          <FilteredTable
            label="Open transactions"
            noun="transaction"
            columns={COLUMNS}
            rows={transactions.toSorted(
              (a, b) => Number(isHanging(b)) - Number(isHanging(a)) || (b.ageMs ?? 0) - (a.ageMs ?? 0),
            )}
            keyOf={(row) => JSON.stringify([row.producerId, row.producerEpoch, isHanging(row) && row.partitions])}
            textsOf={(row) => [nameOf(row), row.state, String(row.producerId), ...row.partitions.map(partitionName)]}
          >
            <Empty title="No open transactions">
              A transaction is listed from its first write until it commits or aborts.
              <PrincipalNote />
            </Empty>
          </FilteredTable>
        </>
      )}
    </Loaded>
  );
}

function isHanging({ state }: OpenTransaction): boolean {
  return state === 'Hanging';
}

function nameOf({ transactionalId, producerId }: OpenTransaction): string {
  return transactionalId ?? `producer ${producerId}`;
}

function partitionName({ topic, partition }: TransactionPartition): string {
  return `${topic}-${partition}`;
}

function Partitions({ partitions }: Pick<OpenTransaction, 'partitions'>): JSX.Element {
  return (
    <>
      {partitions.slice(0, PARTITIONS_SHOWN).map((each) => (
        <div key={partitionName(each)}>
          <a href={href(['topics', each.topic], { partition: each.partition })}>
            <Text value={partitionName(each)} />
          </a>
          {each.startOffset !== null && <span class="muted"> from offset {each.startOffset}</span>}
        </div>
      ))}
      {partitions.length > PARTITIONS_SHOWN && `and ${formatCount(partitions.length - PARTITIONS_SHOWN)} more`}
    </>
  );
}

function askToAbort(transaction: OpenTransaction): void {
  const { partitions } = transaction;
  // The ID of a hanging transaction would abort its producer's current transaction instead.
  const transactionalId = isHanging(transaction) ? null : transaction.transactionalId;
  confirm({
    title: `Abort the transaction of ${nameOf(transaction)}?`,
    consequence: (
      <>
        Its records in{' '}
        {partitions.length === 1 ? partitionName(partitions[0]!) : plural(partitions.length, 'partition')} will never
        reach <code>read_committed</code> consumers.{' '}
        {transactionalId !== null && 'Its producer is fenced, and has to be restarted. '}
        This cannot be undone.
      </>
    ),
    submitLabel: 'Abort transaction',
    async action() {
      await (transactionalId === null ? abortIn(partitions) : abortOngoing(transactionalId, transaction));
      const open = await call('listTransactions', {}).catch(() => []);
      const isPending = open.some((each) => each.transactionalId === transactionalId && each.state === 'PrepareAbort');
      toast(
        isPending
          ? 'The abort is decided, and completes when each of its partitions has a leader.'
          : 'Aborted the transaction.',
      );
    },
  });
}

/** The producer may end its transaction while the dialog is open. Its position tells it from the next one. */
async function abortOngoing(transactionalId: string, { partitions, producerEpoch }: OpenTransaction): Promise<void> {
  const [position] = partitions.flatMap(({ topic, partition, startOffset }) =>
    startOffset === null ? [] : { topic, partition, startOffset },
  );
  const isSame = (each: OpenTransaction): boolean =>
    each.transactionalId === transactionalId && each.producerEpoch === producerEpoch && each.state === 'Ongoing';
  if (position === undefined && !(await call('listTransactions', {})).some(isSame)) throw new Error(ENDED);
  await call('abortTransaction', { transactionalId, ...position });
}

async function abortIn(partitions: readonly TransactionPartition[]): Promise<void> {
  let isAborted = false;
  for (const { topic, partition, startOffset } of partitions) {
    if (startOffset === null) continue;
    try {
      await call('abortTransaction', { topic, partition, startOffset });
      isAborted = true;
    } catch (error) {
      // A second attempt has to get past the partitions that the first one aborted.
      if (!hasCode(error, 'OTTLA_NOT_FOUND')) throw error;
    }
  }
  if (!isAborted) throw new Error(ENDED);
}
