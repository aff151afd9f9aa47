import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ClientQuota } from '../../public/security.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { confirm } from '../ui/confirm.tsx';
import { FilteredTable } from '../ui/filtered-table.tsx';
import { formatBytes } from '../ui/format.ts';
import { Empty } from '../ui/layout.tsx';
import { RowAction } from '../ui/row-action.tsx';
import type { Column } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { Permitted } from './permitted.tsx';
import { QuotaDialog } from './quota-dialog.tsx';
import { entityOf, entityText } from './quota-terms.ts';

export function QuotasTab(): JSX.Element {
  const [edited, setEdited] = useState<{ quota?: ClientQuota } | null>(null);
  const polled = usePoll((signal) => call('listQuotas', {}, signal), { everyMs: 3000 });

  const columns: Column<ClientQuota>[] = [
    { title: 'Applies to', sortBy: entityText, cell: (quota) => <Text value={entityText(quota)} /> },
    { title: 'Limits per broker', cell: limitsOf },
    {
      title: '',
      cell: (quota) => (
        <span class="row-actions">
          <RowAction label="Edit" subject={entityText(quota)} onClick={() => setEdited({ quota })} />
          <RowAction label="Remove" subject={entityText(quota)} isDestructive onClick={() => askToRemove(quota)} />
        </span>
      ),
    },
  ];

  const actions = (): JSX.Element => (
    <button type="button" class="primary" onClick={() => setEdited({})}>
      Add quota
    </button>
  );

  return (
    <>
      <Permitted polled={polled} action="see quotas" permission="DescribeConfigs">
        {(quotas) => (
          <FilteredTable
            label="Quotas"
            noun="quota"
            columns={columns}
            rows={quotas}
            keyOf={(quota) => JSON.stringify(entityOf(quota))}
            textsOf={(quota) => [entityText(quota), ...Object.keys(quota.quotas)]}
            actions={actions}
          >
            <Empty title="No quotas yet">
              A quota throttles a user, a client ID or an IP address that exceeds a rate.
            </Empty>
          </FilteredTable>
        )}
      </Permitted>
      {edited && <QuotaDialog {...edited} existing={polled.data ?? []} onClose={() => setEdited(null)} />}
    </>
  );
}

function limitsOf({ quotas }: ClientQuota): JSX.Element[] {
  return Object.entries(quotas).map(([name, limit]) => (
    <div key={name}>
      <code class="muted">{name}</code>{' '}
      <span class="numeric" title={String(limit)}>
        {name.endsWith('_byte_rate') ? `${formatBytes(limit)}/s` : limit}
      </span>
    </div>
  ));
}

function askToRemove(quota: ClientQuota): void {
  confirm({
    title: 'Remove this quota?',
    consequence: (
      <>
        The limits of{' '}
        <strong>
          <Text value={entityText(quota)} />
        </strong>{' '}
        are removed. A more general quota then applies, if there is one.
      </>
    ),
    submitLabel: 'Remove',
    async action() {
      const quotas = Object.fromEntries(Object.keys(quota.quotas).map((name) => [name, null]));
      await call('setQuotas', { ...quota, quotas });
      toast('Removed the quota.');
    },
  });
}
