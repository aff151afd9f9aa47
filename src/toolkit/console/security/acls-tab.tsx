import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Acl } from '../../public/security.ts';
import { ApiError, call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, useRoute } from '../shell/route.ts';
import { confirm } from '../ui/confirm.tsx';
import { FilteredTable } from '../ui/filtered-table.tsx';
import { plural } from '../ui/format.ts';
import { Empty, Notice } from '../ui/layout.tsx';
import { RowAction } from '../ui/row-action.tsx';
import type { Column } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { ACL_COLUMNS } from './acl-columns.tsx';
import { AclDialog } from './acl-dialog.tsx';
import { aclText } from './acl-terms.ts';
import { Permitted } from './permitted.tsx';

const COLUMNS: readonly Column<Acl>[] = [
  ...ACL_COLUMNS,
  {
    title: '',
    cell: (acl) => <RowAction label="Remove" subject={aclText(acl)} isDestructive onClick={() => askToRemove([acl])} />,
  },
];

export function AclsTab(): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const { query } = useRoute();
  const principal = query.get('principal');
  const ofPrincipal = (acls: readonly Acl[]): Acl[] =>
    acls.filter((acl) => acl.principal === (principal ?? acl.principal));
  const polled = usePoll((signal) => call('listAcls', {}, signal), { everyMs: 3000, stopsOn: areAclsOff });

  if (areAclsOff(polled.error)) {
    return (
      <Empty title="This broker does not use ACLs">
        To use them, start it with <code>--acl --user NAME:PASSWORD</code>, or set <code>authorizer.class.name</code>.
        <div>
          <a href={href(['security'], { tab: 'check' })}>Check what a user may do now</a>
        </div>
      </Empty>
    );
  }

  const buttons = (matches: readonly Acl[]): JSX.Element => (
    <>
      {matches.length > 1 && (
        <button type="button" class="danger" onClick={() => askToRemove(matches)}>
          Remove these
        </button>
      )}
      <button type="button" class="primary" onClick={() => setAdding(true)}>
        Add ACLs
      </button>
    </>
  );

  return (
    <>
      {principal !== null && (
        <Notice>
          These are the ACLs that name <Text value={principal} />. <a href={href(['security'])}>Show all</a>
        </Notice>
      )}
      <Permitted polled={polled} action="see ACLs" permission="Describe">
        {(acls) => (
          <FilteredTable
            label="ACLs"
            noun="ACL"
            columns={COLUMNS}
            rows={ofPrincipal(acls)}
            keyOf={(acl) => JSON.stringify(acl)}
            textsOf={(acl) => [aclText(acl)]}
            actions={(matches) =>
              buttons(principal !== null && !query.get('search')?.trim() ? ofPrincipal(acls) : matches)
            }
          >
            {acls.length > 0 ? (
              <Empty title="No ACL names this user">
                It may still have access through <code>User:*</code>, or as a super user.
              </Empty>
            ) : (
              <Empty title="No ACLs yet">
                Only super users have access, unless <code>allow.everyone.if.no.acl.found</code> is true.
              </Empty>
            )}
          </FilteredTable>
        )}
      </Permitted>
      {isAdding && <AclDialog existing={polled.data ?? []} onClose={() => setAdding(false)} />}
    </>
  );
}

/** The authorizer changes only with a restart, which starts the view again. */
function areAclsOff(error: unknown): boolean {
  return error instanceof ApiError && error.kafkaError === 'SECURITY_DISABLED';
}

function askToRemove(acls: readonly Acl[]): void {
  const permissions = new Set(acls.map(({ permission }) => permission));
  confirm({
    title: `Remove ${plural(acls.length, 'ACL')}?`,
    consequence: (
      <>
        <span class="acl-lines">
          {acls.map((acl) => (
            <Text key={JSON.stringify(acl)} value={aclText(acl)} />
          ))}
        </span>
        {permissions.has('ALLOW') && 'Clients lose this access at once, unless another ACL allows it. '}
        {permissions.has('DENY') && 'Clients that are denied now may gain access.'}
      </>
    ),
    submitLabel: 'Remove',
    async action() {
      const removed = await call('removeAcls', { acls });
      toast(`Removed ${plural(removed.length, 'ACL')}.`);
    },
  });
}
