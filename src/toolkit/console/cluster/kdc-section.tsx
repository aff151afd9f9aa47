import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatDuration } from '../../client/duration.ts';
import { parseClockOffset, parseLifetime, parseTicketLifetime } from '../../control-api/kdc/kdc-durations.ts';
import type { KdcStatus } from '../../public/kerberos.ts';
import { call } from '../shell/api.ts';
import { refresh, usePoll } from '../shell/polling.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { Badge, Loaded, Section } from '../ui/layout.tsx';
import { toast } from '../ui/toast.tsx';

export function KdcSection(): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  const polled = usePoll((signal) => call('kdc', {}, signal), { everyMs: 3000 });
  const setRunning = (running: boolean): void =>
    void call('changeKdc', { running })
      .then(
        () => toast(running ? 'Started the KDC.' : 'Stopped the KDC.'),
        (error: Error) => toast(error.message),
      )
      .then(refresh);
  return (
    <Section title="Kerberos">
      <Loaded polled={polled}>
        {(kdc) => (
          <>
            <div class="card padded control">
              <p>
                Test how clients handle short tickets, clock skew and an outage of the KDC.
                <small class="muted">
                  <Badge tone={kdc.running ? 'neutral' : 'warn'}>{kdc.running ? 'running' : 'stopped'}</Badge>{' '}
                  {summaryOf(kdc)}
                </small>
              </p>
              <span class="row">
                <button type="button" onClick={() => setAsking(true)}>
                  Change KDC
                </button>
                <button type="button" onClick={() => setRunning(!kdc.running)}>
                  {kdc.running ? 'Stop KDC' : 'Start KDC'}
                </button>
              </span>
            </div>
            {isAsking && <ChangeDialog kdc={kdc} onClose={() => setAsking(false)} />}
          </>
        )}
      </Loaded>
    </Section>
  );
}

function summaryOf({ realm, kdcAddress, ticketLifetimeMs, renewLifetimeMs, clockOffsetMs }: KdcStatus): string {
  return [
    `${realm} at ${kdcAddress}`,
    `tickets last ${formatDuration(ticketLifetimeMs)}`,
    renewLifetimeMs === 0 ? 'not renewable' : `renewable for ${formatDuration(renewLifetimeMs)}`,
    ...(clockOffsetMs === 0 ? [] : [`clock offset ${formatDuration(clockOffsetMs)}`]),
  ].join(', ');
}

function ChangeDialog({ kdc, onClose }: { kdc: KdcStatus; onClose: () => void }): JSX.Element {
  const [form, bound] = useForm({
    ticket: formatDuration(kdc.ticketLifetimeMs),
    renew: formatDuration(kdc.renewLifetimeMs),
    offset: formatDuration(kdc.clockOffsetMs),
  });
  const save = async (): Promise<void> => {
    await call('changeKdc', {
      ticketLifetimeMs: parseTicketLifetime(form.ticket, 'The ticket lifetime'),
      renewLifetimeMs: parseLifetime(form.renew, 'The renewable lifetime'),
      clockOffsetMs: parseClockOffset(form.offset, 'The clock offset'),
    });
    toast('Changed the KDC.');
  };
  return (
    <Dialog title="Change the KDC" submitLabel="Save" onSubmit={save} onClose={onClose}>
      <Field label="Ticket lifetime" hint="For example 30s or 10h. Tickets that were already issued do not change.">
        <input required {...VERBATIM} {...bound('ticket')} />
      </Field>
      <Field label="Renewable lifetime" hint="With 0, tickets are not renewable.">
        <input required {...VERBATIM} {...bound('renew')} />
      </Field>
      <Field label="Clock offset" hint="10m puts the KDC's clock ahead, and -10m puts it behind.">
        <input required {...VERBATIM} {...bound('offset')} />
      </Field>
    </Dialog>
  );
}
