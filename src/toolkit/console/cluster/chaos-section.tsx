import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ChaosExperiment, ChaosFault, ChaosIntensity, ChaosKind, ChaosReport } from '../../public/chaos.ts';
import { call } from '../shell/api.ts';
import { refresh, usePoll } from '../shell/polling.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { formatTime, plural } from '../ui/format.ts';
import { Badge, Loaded, Section } from '../ui/layout.tsx';
import { Options } from '../ui/options.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { CopyButton } from '../values/controls.tsx';

const FAULTS_SHOWN = 8;
const SCOPES = { clientId: 'Client ID', group: 'Group', topic: 'Topic' } as const;
const SCOPE_KEYS = ['clientId', 'group', 'topic'] as const;
const INTENSITIES: Readonly<Record<ChaosIntensity, string>> = { gentle: 'Gentle', normal: 'Normal', harsh: 'Harsh' };

const COLUMNS: readonly Column<ChaosFault>[] = [
  { title: 'Time', isMinor: true, cell: ({ time }) => formatTime(time) },
  { title: 'Kind', isMinor: true, cell: ({ kind }) => <Badge>{kind}</Badge> },
  { title: 'Latest faults', cell: ({ description }) => <Text value={description} /> },
  { title: 'Call', cell: (fault) => <CopyButton text={() => fault.call} /> },
];

const EXPERIMENT_COLUMNS: readonly Column<ChaosExperiment>[] = [
  { title: 'Experiment', cell: ({ name }) => name },
  { title: 'State', cell: ({ state }) => <Badge tone={state === 'missed' ? 'warn' : 'neutral'}>{state}</Badge> },
  { title: 'Outcome', isMinor: true, cell: ({ description }) => <Text value={description} /> },
];

export function ChaosSection(): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  const polled = usePoll((signal) => call('chaosStatus', {}, signal));

  const stop = ({ id }: ChaosReport): void =>
    void call('stopChaos', { id })
      .then(
        ({ faultCount }) => toast(`Stopped chaos after ${plural(faultCount, 'fault')}.`),
        (error: Error) => toast(error.message),
      )
      .then(refresh);

  return (
    <Section title="Chaos">
      <Loaded polled={polled}>
        {({ run, availableKinds }) => (
          <>
            <div class="card padded control">
              <p>
                Cause the faults of a healthy production cluster, which a correct application survives.
                {run !== null && <RunSummary run={run} />}
              </p>
              <button type="button" onClick={() => (run?.state === 'running' ? stop(run) : setAsking(true))}>
                {run?.state === 'running' ? 'Stop chaos' : 'Start chaos'}
              </button>
            </div>

            {run?.experiments !== undefined && run.experiments.length > 0 && (
              <Table
                label="Experiments"
                columns={EXPERIMENT_COLUMNS}
                rows={run.experiments}
                keyOf={({ name }) => name}
              />
            )}
            {run !== null && run.faults.length > 0 && (
              <Table
                label="Hits of chaos"
                columns={COLUMNS}
                rows={run.faults.slice(-FAULTS_SHOWN).reverse()}
                keyOf={({ number }) => String(number)}
              />
            )}
            {isAsking && <StartDialog available={availableKinds} onClose={() => setAsking(false)} />}
          </>
        )}
      </Loaded>
    </Section>
  );
}

function RunSummary({ run }: { run: ChaosReport }): JSX.Element {
  const scope = SCOPE_KEYS.flatMap((key) => (run[key] === null ? [] : `${key} ${run[key]}`));
  return (
    <small class="muted">
      <Badge tone={run.state === 'running' ? 'warn' : 'neutral'}>{run.state}</Badge>{' '}
      <Text value={[`Seed ${run.seed}`, run.intensity, ...scope, plural(run.faultCount, 'fault')].join(', ')} />
    </small>
  );
}

function StartDialog({ available, onClose }: { available: readonly ChaosKind[]; onClose: () => void }): JSX.Element {
  const [form, bound] = useForm({
    seed: '',
    intensity: 'normal' as ChaosIntensity,
    clientId: '',
    group: '',
    topic: '',
  });
  const [kinds, setKinds] = useState<readonly ChaosKind[]>([]);
  const toggle = (kind: ChaosKind): void =>
    setKinds((last) => (last.includes(kind) ? last.filter((each) => each !== kind) : [...last, kind]));

  const start = async (): Promise<void> => {
    const scope = Object.fromEntries(
      SCOPE_KEYS.flatMap((key) => (form[key].trim() === '' ? [] : [[key, form[key].trim()]])),
    );
    const { seed } = await call('startChaos', {
      ...scope,
      intensity: form.intensity,
      ...(form.seed !== '' && { seed: Number(form.seed) }),
      ...(kinds.length > 0 && { kinds }),
    });
    toast(`Started chaos with seed ${seed}.`);
  };

  return (
    <Dialog title="Start chaos" submitLabel="Start" onSubmit={start} onClose={onClose}>
      <div class="fields">
        <Field label="Intensity" hint="Gentle suits a day of development.">
          <select {...bound('intensity')}>
            <Options labels={INTENSITIES} />
          </select>
        </Field>
        <Field label="Seed">
          <input type="number" min={0} placeholder="Random" {...bound('seed')} />
        </Field>
      </div>

      <div class="fields">
        {SCOPE_KEYS.map((key) => (
          <Field key={key} label={SCOPES[key]}>
            <input placeholder="Any" {...VERBATIM} {...bound(key)} />
          </Field>
        ))}
      </div>

      <details>
        <summary>Use only some kinds of faults</summary>
        {available.map((kind) => (
          <label key={kind} class="row">
            <input type="checkbox" checked={kinds.includes(kind)} onChange={() => toggle(kind)} />
            {kind}
          </label>
        ))}
      </details>
    </Dialog>
  );
}
