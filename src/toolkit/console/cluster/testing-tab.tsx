/** The controls for chaos, faults, the KDC, `advance`, snapshots and `reset`. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { refuseMisspeltTopics } from '../../control-api/reset/kept-topics.ts';
import type { ClusterStatus } from '../../public/cluster.ts';
import type { Snapshot } from '../../public/snapshots.ts';
import { ApiError, call } from '../shell/api.ts';
import { type Polled, refresh, usePoll } from '../shell/polling.ts';
import { confirm } from '../ui/confirm.tsx';
import { Dialog, Field } from '../ui/dialog.tsx';
import { formatBytes, formatCount, formatTime, plural } from '../ui/format.ts';
import { Loaded, Notice, Section } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { toast } from '../ui/toast.tsx';
import { ChaosSection } from './chaos-section.tsx';
import { DeliverySection } from './delivery-section.tsx';
import { FaultsSection } from './faults-section.tsx';
import { KdcSection } from './kdc-section.tsx';
import { LoginsSection } from './logins-section.tsx';

export function TestingTab({ polled }: { polled: Polled<ClusterStatus> }): JSX.Element {
  // Alter implies Describe, so a caller that may not describe the cluster may not alter it either.
  const isDenied = polled.error instanceof ApiError && polled.error.code === 'OTTLA_NOT_AUTHORIZED';
  if (isDenied || polled.data?.mayAlter === false) {
    return <Notice>Faults, advancing time, snapshots and resets need the Alter permission on the cluster.</Notice>;
  }
  return (
    <Loaded polled={polled}>
      {({ brokers, ephemeral, resetEnabled, kdcEnabled }) => (
        <>
          <ChaosSection />
          <DeliverySection />
          <FaultsSection nodeIds={brokers.filter(({ state }) => state === 'running').map(({ nodeId }) => nodeId)} />
          {kdcEnabled && <KdcSection />}
          <LoginsSection />
          <TimeSection isEnabled={ephemeral} />
          <ResetSection isEnabled={resetEnabled} />
        </>
      )}
    </Loaded>
  );
}

function TimeSection({ isEnabled }: { isEnabled: boolean }): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  const [duration, setDuration] = useState('1h');

  const advance = async (): Promise<void> => {
    await call('advance', { duration: duration.trim() });
    toast(`Advanced time by ${duration.trim()}.`);
  };

  return (
    <Section title="Time">
      <div class="card padded control">
        <p>
          Make the existing data older, so that retention, compaction and transaction timeouts apply now.
          {!isEnabled && (
            <small class="muted">
              This needs a broker that was started with <code>--ephemeral</code>.
            </small>
          )}
        </p>
        <button type="button" disabled={!isEnabled} onClick={() => setAsking(true)}>
          Advance time
        </button>
      </div>

      {isAsking && (
        <Dialog
          title="Advance time"
          submitLabel="Advance"
          isDestructive
          onSubmit={advance}
          onClose={() => setAsking(false)}
        >
          <p>
            Records and committed offsets that expire are deleted, and transactions that time out are aborted. This
            cannot be undone.
          </p>
          <Field
            label="Duration"
            hint="For example 30s, 1h30m or 8d. The clock and the timestamps of records do not change."
          >
            <input required value={duration} onInput={(event) => setDuration(event.currentTarget.value)} />
          </Field>
        </Dialog>
      )}
    </Section>
  );
}

function ResetSection({ isEnabled }: { isEnabled: boolean }): JSX.Element {
  const [asked, setAsked] = useState<{ snapshot?: string } | null>(null);
  const [isSaving, setSaving] = useState(false);
  const polled = usePoll((signal) => call('listSnapshots', {}, signal), { everyMs: 3000 });

  const save = async (): Promise<void> => {
    if (isSaving) return;
    setSaving(true);
    try {
      const { id, records } = await call('snapshot', {});
      toast(`Saved snapshot ${id} with ${plural(records, 'record')}.`);
    } catch (error) {
      toast((error as Error).message);
    }
    setSaving(false);
    refresh();
  };

  const columns: Column<Snapshot>[] = [
    { title: 'Snapshot', cell: ({ id }) => <code>{id}</code> },
    { title: 'Taken', cell: ({ time }) => time !== undefined && formatTime(time) },
    { title: 'Topics', isNumeric: true, isMinor: true, cell: ({ topics }) => formatCount(topics) },
    { title: 'Records', isNumeric: true, isMinor: true, cell: ({ records }) => formatCount(records) },
    { title: 'Size', isNumeric: true, isMinor: true, cell: ({ bytes }) => formatBytes(bytes) },
    {
      title: '',
      cell: ({ id }) => (
        <span class="row-actions">
          <button type="button" class="link" disabled={!isEnabled} onClick={() => setAsked({ snapshot: id })}>
            Reset to this
          </button>
          <button type="button" class="link danger" onClick={() => askToDelete(id)}>
            Delete
          </button>
        </span>
      ),
    },
  ];

  return (
    <Section title="Snapshots and reset">
      <div class="card padded control">
        <p>
          Return topics, records, settings and committed offsets to a saved state. Clients stay connected.
          {!isEnabled && (
            <small class="muted">
              A reset needs a broker that was started with <code>--ephemeral</code> or{' '}
              <code>ottla.reset.enable=true</code>.
            </small>
          )}
        </p>
        <span class="row">
          <button type="button" aria-busy={isSaving} onClick={save}>
            Take snapshot
          </button>
          <button type="button" class="danger" disabled={!isEnabled} onClick={() => setAsked({})}>
            Reset to startup
          </button>
        </span>
      </div>

      <Loaded polled={polled}>
        {(rows) => rows.length > 0 && <Table label="Snapshots" columns={columns} rows={rows} keyOf={({ id }) => id} />}
      </Loaded>
      {asked && <ResetDialog {...asked} onClose={() => setAsked(null)} />}
    </Section>
  );
}

function ResetDialog({ snapshot, onClose }: { snapshot?: string; onClose: () => void }): JSX.Element {
  const [deleteTopics, setDeleteTopics] = useState(false);
  const [keptText, setKeptText] = useState('');
  const target = snapshot === undefined ? 'the state at startup' : `snapshot ${snapshot}`;
  const reset = async (): Promise<void> => {
    const keepTopics = keptText.split(/[\s,]+/).filter((name) => name !== '');
    refuseMisspeltTopics(
      keepTopics,
      (await call('listTopics', {})).map(({ name }) => name),
    );
    await call('reset', { deleteTopics, keepTopics, ...(snapshot === undefined ? {} : { snapshot }) });
    toast(`Reset to ${target}.`);
  };
  return (
    <Dialog title={`Reset to ${target}?`} submitLabel="Reset" isDestructive onSubmit={reset} onClose={onClose}>
      <p>
        {snapshot === undefined
          ? 'All records and committed offsets are deleted, including those that a data directory had before the start. Only the seeds and the settings of the start are restored.'
          : `All records are replaced by those of ${target}, and settings and committed offsets are restored.`}{' '}
        Faults, events and other groups without members are removed. This cannot be undone.
      </p>
      <label class="row">
        <input
          type="checkbox"
          checked={deleteTopics}
          onChange={(event) => setDeleteTopics(event.currentTarget.checked)}
        />
        Delete newer topics instead of emptying them
      </label>
      <Field label="Topics to keep" hint="Separate the names with commas. _schemas is always kept.">
        <input
          spellcheck={false}
          autocapitalize="off"
          value={keptText}
          onInput={(event) => setKeptText(event.currentTarget.value)}
        />
      </Field>
    </Dialog>
  );
}

function askToDelete(id: string): void {
  confirm({
    title: `Delete snapshot ${id}?`,
    consequence: 'A test that resets to this snapshot will fail. The topics are not changed.',
    submitLabel: 'Delete snapshot',
    action: () => call('deleteSnapshot', { id }),
  });
}
