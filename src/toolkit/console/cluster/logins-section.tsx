import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatDuration } from '../../client/duration.ts';
import { parseLifetime } from '../../control-api/kdc/kdc-durations.ts';
import { earlierSessionsNote, loginFacts } from '../../control-api/logins/status-text.ts';
import type { LoginChange, LoginStatus } from '../../public/logins.ts';
import { call } from '../shell/api.ts';
import { refresh, usePoll } from '../shell/polling.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { Loaded, Section } from '../ui/layout.tsx';
import { toast } from '../ui/toast.tsx';

async function apply(change: LoginChange): Promise<void> {
  toast(`Changed the logins.${earlierSessionsNote(await call('changeLogins', change))}`);
}

export function LoginsSection(): JSX.Element | null {
  const [isAsking, setAsking] = useState(false);
  const polled = usePoll((signal) => call('logins', {}, signal), { everyMs: 3000 });
  if (!polled.data?.enabled) return null;

  const button = (label: string, change: LoginChange): JSX.Element => (
    <button type="button" onClick={() => void apply(change).then(refresh, (error: Error) => toast(error.message))}>
      {label}
    </button>
  );

  return (
    <Section title="Logins">
      <Loaded polled={polled}>
        {(status) => (
          <>
            <div class="card padded control">
              <p>
                Test how clients renew their logins.
                <small class="muted">
                  {loginFacts(status)
                    .map((fact) => fact.join(': '))
                    .join(', ')}
                </small>
              </p>
              <span class="row">
                <button type="button" onClick={() => setAsking(true)}>
                  Change lifetimes
                </button>
                {status.refuseRenewals === 0
                  ? button('Refuse next renewal', { refuseRenewals: 1 })
                  : button('Allow renewals', { refuseRenewals: 0 })}
                {status.tokenEndpoint === 'running' && button('Stop token endpoint', { tokenEndpoint: 'stopped' })}
                {status.tokenEndpoint === 'stopped' && button('Start token endpoint', { tokenEndpoint: 'running' })}
              </span>
            </div>
            {isAsking && <LifetimesDialog status={status} onClose={() => setAsking(false)} />}
          </>
        )}
      </Loaded>
    </Section>
  );
}

function LifetimesDialog({ status, onClose }: { status: LoginStatus; onClose: () => void }): JSX.Element {
  const token = formatDuration(status.tokenLifetimeMs);
  const [form, bound] = useForm({
    session: formatDuration(status.sessionLifetimeMs),
    token,
  });
  const save = async (): Promise<void> =>
    apply({
      sessionLifetimeMs: parseLifetime(form.session, 'The session lifetime'),
      ...(form.token !== token && { tokenLifetimeMs: parseLifetime(form.token, 'The token lifetime') }),
    });
  return (
    <Dialog title="Change the lifetimes" submitLabel="Save" onSubmit={save} onClose={onClose}>
      <Field label="Session lifetime" hint="For example 5s. With 0, the configuration applies.">
        <input required {...VERBATIM} {...bound('session')} />
      </Field>
      <Field label="Token lifetime" hint="For new OIDC tokens, and for all IAM signatures.">
        <input required {...VERBATIM} {...bound('token')} />
      </Field>
    </Dialog>
  );
}
