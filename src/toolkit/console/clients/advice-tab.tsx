import type { JSX } from 'preact';
import type { Advice } from '../../public/delivery.ts';
import { Permitted } from '../security/permitted.tsx';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Empty } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';

/** Each call reads the ends of the logs. */
const POLL_MS = 10_000;
const TEXT_LENGTH_MAX = 1000;

const COLUMNS: readonly Column<Advice>[] = [
  {
    title: 'Client and advice',
    cell: ({ clientId, evidence, risk, setting, remedy }) => (
      <>
        <div>
          <strong>
            <Text value={clientId} />
          </strong>
        </div>
        <Text value={`${evidence} ${risk}`} lengthMax={TEXT_LENGTH_MAX} />
        <div class="muted">
          {setting !== '' && (
            <>
              <code>{setting}</code>:{' '}
            </>
          )}
          <Text value={remedy} lengthMax={TEXT_LENGTH_MAX} />
        </div>
      </>
    ),
  },
];

export function AdviceTab(): JSX.Element {
  const polled = usePoll((signal) => call('advice', {}, signal), { everyMs: POLL_MS });
  return (
    <Permitted polled={polled} action="see advice" permission="Describe">
      {(rows) =>
        rows.length === 0 ? (
          <Empty title="No advice">Client settings that could lose, repeat or reorder records appear here.</Empty>
        ) : (
          <Table label="Advice" columns={COLUMNS} rows={rows} keyOf={(row) => JSON.stringify(row)} />
        )
      }
    </Permitted>
  );
}
