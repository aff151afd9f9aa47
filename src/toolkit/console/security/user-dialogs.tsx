import type { JSX } from 'preact';
import type { ScramMechanism, ScramUser } from '../../public/security.ts';
import { call } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { userGuard } from '../ui/guards.ts';
import { Notice } from '../ui/layout.tsx';
import { toast } from '../ui/toast.tsx';

export function isOwnUser(name: string): boolean {
  return broker.value?.principal === `User:${name}`;
}

export function AddUserDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [{ name, password, mechanism }, bound] = useForm({
    name: '',
    password: '',
    mechanism: '' as ScramMechanism | '',
  });
  const add = async (): Promise<void> => {
    const user = name.trim();
    if (user === '') throw new Error('Enter a name.');
    // The operation would replace that user's password.
    if ((await call('listUsers', {})).some((each) => each.name === user)) {
      throw new Error(`User ${user} already exists. Choose another name, or change its password in the list.`);
    }
    await call('setUser', { user, password, ...(mechanism !== '' && { mechanism }) });
    toast(`Added user ${user}.`);
  };
  return (
    <Dialog title="Add a SCRAM user" submitLabel="Add" onSubmit={add} onClose={onClose}>
      <div class="fields">
        <Field label="Name">
          <input required {...VERBATIM} {...bound('name')} />
        </Field>
        <Field label="Password">
          <input required type="password" autocomplete="new-password" {...bound('password')} />
        </Field>
      </div>
      <Field label="Mechanisms">
        <select {...bound('mechanism')}>
          <option value="">SCRAM-SHA-256 and SCRAM-SHA-512</option>
          <option>SCRAM-SHA-256</option>
          <option>SCRAM-SHA-512</option>
        </select>
      </Field>
    </Dialog>
  );
}

/** Replaces every credential of a user. It keeps the mechanisms, and does not lower the number of iterations. */
export function PasswordDialog({ user, onClose }: { user: ScramUser; onClose: () => void }): JSX.Element {
  const { name, credentials } = user;
  const [{ password }, bound] = useForm({ password: '' });
  const save = async (): Promise<void> => {
    await call('setUser', {
      user: name,
      password,
      iterations: Math.max(...credentials.map(({ iterations }) => iterations)),
      ...(credentials.length === 1 && { mechanism: credentials[0]!.mechanism }),
    });
    toast(`Changed the password of ${name}.`);
  };
  return (
    <Dialog
      title={`Change the password of ${name}`}
      guard={userGuard(name)}
      submitLabel="Save"
      onSubmit={save}
      onClose={onClose}
    >
      <Field label="New password" hint="Clients need it at their next SCRAM login.">
        <input required type="password" autocomplete="new-password" {...bound('password')} />
      </Field>
      {isOwnUser(name) && <Notice tone="warn">You are logged in as this user, and may have to log in again.</Notice>}
    </Dialog>
  );
}
