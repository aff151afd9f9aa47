import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { GroupDetails, SeekOptions } from '../../public/groups.ts';
import { call } from '../shell/api.ts';
import { usePreview } from '../shell/preview.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { localInputTime, localTimeHint, OFFSET_INPUT, offsetIn, useForm } from '../ui/form.ts';
import { plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';
import { toast } from '../ui/toast.tsx';
import { OtherGroupField } from './other-group-field.tsx';
import { SeekPreview } from './seek-preview.tsx';

export type SeekScope = Pick<SeekOptions, 'topic' | 'partition'>;

export interface SeekDialogProps {
  readonly group: GroupDetails;
  readonly initial: SeekScope;
  readonly onClose: () => void;
}

const TARGETS = {
  earliest: { label: 'Earliest', effect: 'reads all retained records again' },
  latest: { label: 'Latest', effect: 'skips all records that it has not read' },
  offset: { label: 'Offset', effect: 'continues at this offset, and may skip or repeat records' },
  time: { label: 'Time', effect: 'continues at the first record from this time on, and may skip or repeat records' },
  shift: { label: 'Shift', effect: 'moves by this many offsets, but not beyond the start or the end of the log' },
  group: { label: 'Another group', effect: 'continues where the source group is, if that has an offset' },
} as const;
type Target = keyof typeof TARGETS;

/** Chooses new offsets for a group, and says what will happen before it commits them. */
export function SeekDialog({ group, initial, onClose }: SeekDialogProps): JSX.Element {
  const isShare = group.type === 'share';
  const topics = [...new Set(group.partitions.map((each) => each.topic))];
  const [topic, setTopic] = useState(initial.topic ?? (topics.length === 1 ? topics[0]! : ''));
  const [partition, setPartition] = useState(String(initial.partition ?? ''));
  const [{ target, offset, time, shift, source }, bound] = useForm({
    target: 'earliest' as Target,
    offset: '',
    time: localInputTime(),
    shift: '',
    source: '',
  });

  const positions: Record<Target, SeekOptions['to'] | null> = {
    earliest: 'earliest',
    latest: 'latest',
    offset: offsetIn(offset),
    time: !(new Date(time).getTime() >= 0) ? null : { timestamp: new Date(time).getTime() },
    shift: shift === '' || !Number.isSafeInteger(Number(shift)) ? null : { shift: Number(shift) },
    group: source === '' ? null : { group: source },
  };
  const to = positions[target];
  const input = to && {
    group: group.id,
    to,
    ...(topic === '' ? {} : { topic }),
    ...(partition === '' ? {} : { partition: Number(partition) }),
  };
  // An error about the members ends when they have left.
  const preview = usePreview(input && { input, memberCount: group.members.length }, (asked, signal) =>
    call('seekGroup', { ...asked.input, dryRun: true }, signal),
  );

  const seek = async (): Promise<void> => {
    if (input === null) throw new Error(`Enter ${target === 'time' ? 'a time from 1970 on' : 'the new position'}.`);
    const changed = await call('seekGroup', input);
    toast(`${isShare ? 'Set new start' : 'Committed new'} offsets for ${plural(changed.length, 'partition')}.`);
  };

  const allTopics = target === 'group' ? "the source group's topics" : 'its topics';
  const scope = partition === '' ? `every partition of ${topic || allTopics}` : `${topic}-${partition}`;

  return (
    <Dialog
      title="Change the group's offsets?"
      submitLabel="Seek"
      isDestructive
      preview={preview}
      onSubmit={seek}
      onClose={onClose}
    >
      <div class="fields">
        <Field label="Topic">
          <select
            value={topic}
            onChange={(event) => {
              setTopic(event.currentTarget.value);
              setPartition('');
            }}
          >
            <option value="">All topics</option>
            {topics.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </Field>
        <Field label="Partition">
          <select value={partition} disabled={topic === ''} onChange={(e) => setPartition(e.currentTarget.value)}>
            <option value="">All partitions</option>
            {group.partitions.map(
              (each) => each.topic === topic && <option key={each.partition}>{each.partition}</option>,
            )}
          </select>
        </Field>
      </div>

      <div class="fields">
        <Field label="Position">
          <select {...bound('target')}>
            {Object.entries(TARGETS).map(([value, { label }]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </select>
        </Field>
        {target === 'offset' && (
          <Field label="Offset">
            <input required {...OFFSET_INPUT} {...bound('offset')} />
          </Field>
        )}
        {target === 'time' && (
          <Field label="Local time" hint={localTimeHint(time)}>
            <input type="datetime-local" required step={1} {...bound('time')} />
          </Field>
        )}
        {target === 'shift' && (
          <Field label="Shift by" hint="A negative number moves back.">
            <input type="number" required {...bound('shift')} />
          </Field>
        )}
        {target === 'group' && <OtherGroupField ownId={group.id} {...bound('source')} />}
      </div>

      <div class="seek-preview">
        {preview.data ? (
          <SeekPreview current={group.partitions} planned={preview.data} />
        ) : (
          <div class="empty muted">The new offsets appear here.</div>
        )}
      </div>
      <Notice tone="warn">
        In {scope}, the group {TARGETS[target].effect}. Its current offsets are overwritten.
        {isShare && ' Its acknowledgements and delivery counts there are discarded.'}
      </Notice>
    </Dialog>
  );
}
