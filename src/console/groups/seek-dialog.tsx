import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { GroupDetails, SeekOptions } from '../../public/groups.ts';
import { call } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';
import { toast } from '../ui/toast.tsx';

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
} as const;
type Target = keyof typeof TARGETS;

/** Chooses new offsets for a group, and says what will happen before it commits them. */
export function SeekDialog({ group, initial, onClose }: SeekDialogProps): JSX.Element {
  const isShare = group.type === 'share';
  const topics = [...new Set(group.partitions.map((each) => each.topic))];
  const [topic, setTopic] = useState(initial.topic ?? (topics.length === 1 ? topics[0]! : ''));
  const [partition, setPartition] = useState(String(initial.partition ?? ''));
  const [target, setTarget] = useState<Target>('earliest');
  const [offset, setOffset] = useState('');
  const [time, setTime] = useState(localInputTime);
  const seek = async (): Promise<void> => {
    const targets = { offset: { offset: Number(offset) }, time: { timestamp: new Date(time).getTime() } };
    const changed = await call('seekGroup', {
      group: group.id,
      to: target === 'offset' || target === 'time' ? targets[target] : target,
      ...(topic === '' ? {} : { topic }),
      ...(partition === '' ? {} : { partition: Number(partition) }),
    });
    toast(`${isShare ? 'Set new start' : 'Committed new'} offsets for ${plural(changed.length, 'partition')}.`);
  };
  const scope = partition === '' ? `every partition of ${topic || 'its topics'}` : `${topic}-${partition}`;
  return (
    <Dialog title="Change the group's offsets?" submitLabel="Seek" isDestructive onSubmit={seek} onClose={onClose}>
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
          <select value={target} onChange={(event) => setTarget(event.currentTarget.value as Target)}>
            {Object.entries(TARGETS).map(([value, { label }]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </select>
        </Field>
        {target === 'offset' && (
          <Field label="Offset">
            <input type="number" required min={0} value={offset} onInput={(e) => setOffset(e.currentTarget.value)} />
          </Field>
        )}
        {target === 'time' && (
          <Field label="Local time">
            <input
              type="datetime-local"
              required
              step={1}
              value={time}
              onInput={(e) => setTime(e.currentTarget.value)}
            />
          </Field>
        )}
      </div>
      <Notice tone="warn">
        In {scope}, the group {TARGETS[target].effect}. Its current offsets are overwritten.
        {isShare && ' Its acknowledgements and delivery counts there are discarded.'}
      </Notice>
    </Dialog>
  );
}

/** Returns the current time in the format of a `datetime-local` input. */
function localInputTime(): string {
  const now = new Date();
  return new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().replace(/\..*/, '');
}
