import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ScramUser } from '../../public/security.ts';
import { call } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import { usePoll } from '../shell/polling.ts';
import { href } from '../shell/route.ts';
import { confirm } from '../ui/confirm.tsx';
import { FilteredTable } from '../ui/filtered-table.tsx';
import { userGuard } from '../ui/guards.ts';
import { Empty, Notice } from '../ui/layout.tsx';
import { RowAction } from '../ui/row-action.tsx';
import type { Column } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { Permitted } from './permitted.tsx';
import { AddUserDialog, isOwnUser, PasswordDialog } from './user-dialogs.tsx';

export function UsersTab(): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const [edited, setEdited] = useState<ScramUser | null>(null);
  const polled = usePoll((signal) => call('listUsers', {}, signal), { everyMs: 3000 });
  const offersScram = broker.value?.saslMechanisms.some((mechanism) => mechanism.startsWith('SCRAM-'));

  const columns: Column<ScramUser>[] = [
    {
      title: 'User',
      sortBy: ({ name }) => name,
      cell: ({ name }) => (
        <a href={href(['security'], { principal: `User:${name}` })} title="Show the ACLs of this user">
          <Text value={name} />
        </a>
      ),
    },
    {
      title: 'Mechanisms',
      isMinor: true,
      cell: ({ credentials }) => credentials.map(({ mechanism }) => mechanism).join(', '),
    },
    {
      title: '',
      cell: (user) => (
        <span class="row-actions">
          <RowAction label="Change password" subject={`of ${user.name}`} onClick={() => setEdited(user)} />
          <RowAction label="Delete" subject={user.name} isDestructive onClick={() => askToDelete(user)} />
        </span>
      ),
    },
  ];

  const actions = (): JSX.Element => (
    <button type="button" class="primary" onClick={() => setAdding(true)}>
      Add user
    </button>
  );

  return (
    <Permitted polled={polled} action="see users" permission="Describe">
      {(users) => (
        <>
          {!offersScram && (
            <Notice>
              This listener does not offer SCRAM, so users cannot log in with it here. A broker that is started with{' '}
              <code>--user NAME:PASSWORD</code> offers it.
            </Notice>
          )}
          <FilteredTable
            label="Users"
            noun="user"
            columns={columns}
            rows={users}
            keyOf={({ name }) => name}
            textsOf={({ name }) => [name]}
            actions={actions}
          >
            <Empty title="No stored users yet">Add one to give an application its own login.</Empty>
          </FilteredTable>
          <small class="muted">
            The users of <code>--user</code>, and those who log in with PLAIN, OAuth or a certificate, are not stored
            and not listed.
          </small>
          {isAdding && <AddUserDialog onClose={() => setAdding(false)} />}
          {edited && <PasswordDialog user={edited} onClose={() => setEdited(null)} />}
        </>
      )}
    </Permitted>
  );
}

function askToDelete({ name }: ScramUser): void {
  confirm({
    title: `Delete user ${name}?`,
    consequence: (
      <>
        The user can no longer log in with SCRAM. Its open Kafka connections, its ACLs and its quotas remain.{' '}
        {isOwnUser(name) && <strong>You are logged in as this user, and may lose access to this page.</strong>}
      </>
    ),
    submitLabel: 'Delete user',
    guard: userGuard(name),
    async action() {
      await call('deleteUser', { user: name });
      toast(`Deleted user ${name}.`);
    },
  });
}
