/** Deletes all records of a topic or its oldest ones, after showing how many they are. */
import type { ComponentChildren, JSX } from 'preact';
import type { Input } from '../../public/operations.ts';
import type { TrimmedPartition } from '../../public/topics.ts';
import { call } from '../shell/api.ts';
import { usePreview } from '../shell/preview.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { localInputTime, localTimeHint, OFFSET_INPUT, offsetIn, useForm } from '../ui/form.ts';
import { plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';
import { Options } from '../ui/options.tsx';
import { toast } from '../ui/toast.tsx';

const BOUNDARY_LABELS = { offset: 'Before an offset', time: 'Before a time', latest: 'All records' };

export function EmptyTopicDialog({
  topic,
  ...handlers
}: {
  topic: string;
  onDeleted: () => void;
  onClose: () => void;
}): JSX.Element {
  return (
    <DeletionDialog
      title={`Empty topic ${topic}?`}
      input={{ topic, to: 'latest', redirectConsumers: true }}
      {...handlers}
    >
      <p>The topic keeps its partitions and settings, and its offsets continue from where they are.</p>
    </DeletionDialog>
  );
}

export function TrimDialog({
  topic,
  partitionCount,
  onClose,
}: {
  topic: string;
  partitionCount: number;
  onClose: () => void;
}): JSX.Element {
  const [{ partition, boundary, offset, time }, bound] = useForm({
    partition: '',
    boundary: 'offset' as keyof typeof BOUNDARY_LABELS,
    offset: '',
    time: localInputTime(),
  });

  const to = {
    offset: offsetIn(offset),
    time: time === '' ? null : { timestamp: new Date(time).getTime() },
    latest: 'latest' as const,
  }[boundary];
  const input = to && { topic, to, ...(partition !== '' && { partition: Number(partition) }) };

  return (
    <DeletionDialog title={`Trim topic ${topic}?`} input={input} onClose={onClose}>
      <div class="fields">
        <Field label="Partition">
          <select {...bound('partition')}>
            <option value="">All partitions</option>
            {Array.from({ length: partitionCount }, (_, index) => (
              <option key={index}>{index}</option>
            ))}
          </select>
        </Field>
        <Field label="Records to delete">
          <select {...bound('boundary')}>
            <Options labels={BOUNDARY_LABELS} />
          </select>
        </Field>
      </div>
      {boundary === 'offset' && (
        <Field label="First offset to keep">
          <input required {...OFFSET_INPUT} {...bound('offset')} />
        </Field>
      )}
      {boundary === 'time' && (
        <Field
          label="Local time"
          hint={`Each partition will start at its first record from this time on. ${localTimeHint(time)}`}
        >
          <input type="datetime-local" required step={1} {...bound('time')} />
        </Field>
      )}
    </DeletionDialog>
  );
}

interface DeletionDialogProps {
  readonly title: string;
  /** Null while the form is incomplete. */
  readonly input: Input<'trimTopic'> | null;
  readonly onDeleted?: () => void;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

function DeletionDialog({ title, input, onDeleted, onClose, children }: DeletionDialogProps): JSX.Element {
  const preview = usePreview(input, (asked, signal) => call('trimTopic', { ...asked, dryRun: true }, signal));
  const isReady = preview.data?.some(({ deleted }) => deleted > 0) === true;
  const trim = async (): Promise<void> => {
    // The previewed offsets keep the records that have arrived since the count.
    const trimmed: TrimmedPartition[] = [];
    for (const { partition, startOffset: offset } of preview.data!.filter(({ deleted }) => deleted > 0)) {
      trimmed.push(...(await call('trimTopic', { ...input!, partition, to: { offset } })));
    }
    toast(`Deleted ${amountOf(trimmed)}.`);
    onDeleted?.();
  };
  return (
    <Dialog
      title={title}
      submitLabel="Delete records"
      isDestructive
      isDisabled={!isReady}
      preview={preview}
      onSubmit={trim}
      onClose={onClose}
    >
      {children}
      {input !== null && preview.error === undefined && (
        <Notice tone={isReady ? 'warn' : 'neutral'}>
          {preview.data === undefined && 'Counting the records…'}
          {preview.data &&
            (isReady
              ? `This deletes ${amountOf(preview.data)}, and cannot be undone.`
              : 'There are no records to delete.')}
        </Notice>
      )}
    </Dialog>
  );
}

function amountOf(partitions: readonly TrimmedPartition[]): string {
  const affected = partitions.filter(({ deleted }) => deleted > 0);
  const count = affected.reduce((sum, { deleted }) => sum + deleted, 0);
  return `${plural(count, 'record')} from ${plural(affected.length, 'partition')}`;
}
