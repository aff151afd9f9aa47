/** Counts the selected records, and then copies them to another topic. Both happen in steps, which can be stopped. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { CopyStep } from '../../public/copy.ts';
import { PartitionerField } from '../produce/partitioner-field.tsx';
import { TopicField, useTopics } from '../produce/topic-field.tsx';
import { call } from '../shell/api.ts';
import { href } from '../shell/route.ts';
import { Dialog, Field, STAY_OPEN } from '../ui/dialog.tsx';
import { formatCount, plural } from '../ui/format.ts';
import { ErrorNotice, Notice } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { type CopyForm, copyInputOf } from './copy.ts';
import { FailuresNote } from './failures-note.tsx';
import type { Selection } from './feed.ts';
import { jumpInputText } from './filters.tsx';
import type { Jump } from './jump.ts';

const STEP_MS = 500;

export interface CopyOutcome {
  readonly to: string;
  readonly copied: number;
  readonly notes: readonly string[];
  readonly end: 'complete' | 'stopped' | 'failed';
}

export interface CopyDialogProps {
  readonly selection: Selection;
  readonly jump: Jump | null;
  /** Is called whenever the writing ends, which can be after the dialog has closed. */
  readonly onOutcome: (outcome: CopyOutcome) => void;
  readonly onClose: () => void;
}

export function CopyDialog({ selection, jump, onOutcome, onClose }: CopyDialogProps): JSX.Element {
  const [form, setForm] = useState<CopyForm>({
    to: '',
    first: selection.order === 'oldest' ? jumpInputText(jump) : '',
    last: selection.order === 'oldest' ? '' : jumpInputText(jump),
    keepPartitions: false,
    keepTimestamps: false,
  });
  const [count, setCount] = useState<CopyStep | null>(null);
  const [copy, setCopy] = useState<CopyStep | null>(null);
  const [error, setError] = useState<Error | undefined>(undefined);
  const [running, setRunning] = useState<AbortController | null>(null);
  useLayoutEffect(() => () => running?.abort(), [running]);
  const startCursor = useRef<string | undefined>(undefined);
  const isCounted = count?.cursor === null && count.copied > 0;

  const change = (changes: Partial<CopyForm>): void => {
    setForm({ ...form, ...changes });
    setCount(null);
    setError(undefined);
  };
  const run = async (): Promise<unknown> => {
    const stopped = new AbortController();
    setRunning(stopped);
    setError(undefined);
    let step = isCounted ? copy : count;
    let end: CopyOutcome['end'] = 'failed';
    try {
      const input = { ...copyInputOf(selection, form), dryRun: !isCounted, stepMs: STEP_MS };
      do {
        // A step in flight is never aborted, because only its response says what was written.
        const cursor = step?.cursor ?? (isCounted ? startCursor.current : undefined);
        step = await call('copyRecords', { ...input, ...(cursor && { cursor }) });
        startCursor.current = step.startCursor ?? startCursor.current;
        (isCounted ? setCopy : setCount)(step);
      } while (step.cursor !== null && !stopped.signal.aborted);
      end = step.cursor === null ? 'complete' : 'stopped';
    } catch (failure) {
      setError(failure as Error);
    }
    setRunning(null);
    if (isCounted) onOutcome({ to: form.to, copied: step?.copied ?? 0, notes: step?.notes ?? [], end });
    return isCounted && end === 'complete' ? undefined : STAY_OPEN;
  };
  const step = isCounted ? copy : count;
  const canContinue = running === null && Boolean(step?.cursor);
  return (
    // One button counts and then copies, so a double click would otherwise copy before the count has been read.
    <div
      class="record-copy"
      onClickCapture={(event) =>
        event.detail > 1 && event.target instanceof HTMLButtonElement && event.preventDefault()
      }
    >
      <Dialog
        title={`Copy records from ${selection.topic}`}
        submitLabel={canContinue ? 'Continue' : isCounted ? `Copy ${plural(count.copied, 'record')}` : 'Count'}
        actions={running && <StopButton onStop={() => running.abort()} />}
        onSubmit={run}
        onClose={onClose}
      >
        <Scope selection={selection} />
        <fieldset disabled={running !== null || copy !== null}>
          <CopyFields form={form} onChange={change} />
        </fieldset>
        {(running !== null || count !== null) && (
          <Notice>
            {running && (
              <progress
                aria-label={isCounted ? 'Copy progress' : 'Count progress'}
                value={step?.scanned ?? 0}
                max={Math.max(1, step === null ? 0 : step.scanned + step.remaining)}
              />
            )}
            {canContinue && 'Stopped. '}
            {isCounted && (running !== null || copy !== null)
              ? `Copied ${formatCount(copy?.copied ?? 0)} of ${plural(count.copied, 'record')}.`
              : countText(count)}
            {isCounted &&
              error &&
              ' The step that failed may have written records, which another attempt would repeat.'}
            {count && <FailuresNote failures={count.failures} />}
            <Notes notes={(copy ?? count)?.notes ?? []} />
          </Notice>
        )}
        <ErrorNotice error={error} />
      </Dialog>
    </div>
  );
}

export function CopyNotice({ outcome, onDismiss }: { outcome: CopyOutcome; onDismiss: () => void }): JSX.Element {
  const { to, copied, notes, end } = outcome;
  return (
    <Notice tone={end === 'complete' && notes.length === 0 ? 'good' : 'warn'}>
      <span class="row">
        <span>
          Copied {plural(copied, 'record')} to{' '}
          <a href={href(['topics', to])}>
            <Text value={to} />
          </a>
          {end === 'stopped' && ' before the copy was stopped'}
          {end === 'failed' && ' before a step failed, which may have written more'}.
        </span>
        <button type="button" class="link end" onClick={onDismiss}>
          Dismiss
        </button>
      </span>
      <Notes notes={notes} />
    </Notice>
  );
}

function Notes({ notes }: { notes: readonly string[] }): JSX.Element {
  return (
    <>
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </>
  );
}

/** The fields are disabled during a run and this button ends with it, so the focus is kept on the submit button. */
function StopButton({ onStop }: { onStop: () => void }): JSX.Element {
  useLayoutEffect(() => {
    const focusSubmit = (): void => document.querySelector<HTMLElement>('.record-copy [type="submit"]')?.focus();
    focusSubmit();
    return focusSubmit;
  }, []);
  return (
    <button type="button" onClick={onStop}>
      Stop
    </button>
  );
}

function countText(count: CopyStep | null): string {
  if (count === null) return 'Counting…';
  if (count.cursor !== null) return `Counted ${plural(count.copied, 'record')} so far.`;
  return count.copied === 0 ? 'There are no records to copy.' : `Found ${plural(count.copied, 'record')} to copy.`;
}

function Scope({ selection: { partition, search, filter } }: { selection: Selection }): JSX.Element {
  return (
    <p>
      This copies the committed records of {partition === undefined ? 'all partitions' : `partition ${partition}`}
      {search !== undefined && (
        <>
          {' '}
          that contain “<Text value={search} />”
        </>
      )}
      {filter !== undefined && (
        <>
          {search === undefined ? ' that' : ' and'} match{' '}
          <code>
            <Text value={filter} />
          </code>
        </>
      )}
      , with their keys and headers. The originals stay.
    </p>
  );
}

function CopyFields({
  form,
  onChange,
}: {
  form: CopyForm;
  onChange: (changes: Partial<CopyForm>) => void;
}): JSX.Element {
  const bound = (field: 'first' | 'last', label: string, placeholder: string): JSX.Element => (
    <Field label={label} hint="A time without a zone is local.">
      <input
        placeholder={placeholder}
        value={form[field]}
        onInput={(event) => onChange({ [field]: event.currentTarget.value })}
      />
    </Field>
  );

  const option = (field: 'keepPartitions' | 'keepTimestamps', label: string, hint: string): JSX.Element => (
    <div>
      <label class="row">
        <input
          type="checkbox"
          checked={form[field]}
          onChange={(event) => onChange({ [field]: event.currentTarget.checked })}
        />
        {label}
      </label>
      <small class="muted">{hint}</small>
    </div>
  );

  return (
    <>
      <TopicField topics={useTopics()} value={form.to} onChange={(to) => onChange({ to })} />
      <div class="fields">
        {bound('first', 'First offset or time', 'The oldest record')}
        {bound('last', 'Last offset or time', 'The newest record')}
      </div>
      <div class="fields">
        {option('keepPartitions', 'Keep partitions', 'Otherwise the key chooses the partition.')}
        {option('keepTimestamps', 'Keep timestamps', 'Otherwise copies get the current time.')}
      </div>
      {!form.keepPartitions && (
        <PartitionerField value={form.partitioner} onChange={(partitioner) => onChange({ partitioner })} />
      )}
    </>
  );
}
