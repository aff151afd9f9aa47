import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPosition } from '../../public/records.ts';
import type { Partitioner } from '../../public/schemas.ts';
import { useSubjects } from '../schemas/subject-input.tsx';
import { call, request } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { plural } from '../ui/format.ts';
import { toast } from '../ui/toast.tsx';
import { BytesInput, TextInput } from './bytes-input.tsx';
import { draftOf, EMPTY, type HeaderDraft, holds, NULL } from './draft.ts';
import {
  bytesToSend,
  type Decoded,
  type Part,
  type PartDraft,
  partDraftOf,
  produceCallOf,
  schemaHeaderOf,
} from './encoding.ts';
import { PartInput } from './part-input.tsx';
import { PartitionerField } from './partitioner-field.tsx';
import { TopicField, useTopics } from './topic-field.tsx';
import { useExample } from './use-example.ts';

/** A stored record. Its bytes must be complete. */
export interface InitialRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly decodedKey: Decoded | undefined;
  readonly decodedValue: Decoded | undefined;
  readonly headers: readonly (readonly [name: string, value: Uint8Array | null])[];
  readonly partition: number;
}

export interface ProduceDialogProps {
  readonly topic: string;
  readonly partitionCount: number;
  readonly initial?: InitialRecord | undefined;
  readonly onProduced?: (position: RecordPosition) => void;
  readonly onClose: () => void;
}

/** A stored header's `isNew` is false, so it is sent even if it is blank. */
type HeaderRow = HeaderDraft & { readonly id: number; readonly isNew: boolean };

const STORED_HEADERS_SHOWN = 50;
const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

export function ProduceDialog({
  topic: ownTopic,
  partitionCount: ownPartitionCount,
  initial,
  onProduced,
  onClose,
}: ProduceDialogProps): JSX.Element {
  const subjects = useSubjects();
  const topics = useTopics();
  const [topic, setTopic] = useState(ownTopic);
  const partitionCount =
    topic === ownTopic
      ? Math.max(ownPartitionCount, (initial?.partition ?? 0) + 1)
      : (topics?.find(({ name }) => name === topic)?.partitionCount ?? 0);

  const [compression, setCompression] = useState('none');
  const [partitioner, setPartitioner] = useState<Partitioner | undefined>(undefined);
  const [isSpread, setSpread] = useState(false);

  const [key, setKey] = useState(() => partDraftOf(initial?.key ?? null, initial?.decodedKey, 'key'));
  const [value, setValue] = useState<PartDraft>(() =>
    initial?.value ? partDraftOf(initial.value, initial.decodedValue) : { content: EMPTY },
  );
  const schemas = usePoll((signal) => call('topicSchemas', { topic }, signal), { key: topic, everyMs: null }).data;
  useExample(subjects, key, setKey, initial ? null : schemas?.key);
  useExample(subjects, value, setValue, initial ? null : schemas?.value);
  const isMoved = (part: Part): boolean => topic !== ownTopic && Boolean(schemas?.[part]);

  const [isTombstone, setTombstone] = useState(initial?.value === null);
  const [partition, setPartition] = useState(initial?.partition ?? null);
  const [headers, setHeaders] = useState<readonly HeaderRow[]>(
    () => initial?.headers.map(([name, bytes], id) => ({ id, isNew: false, name, value: draftOf(bytes) })) ?? [],
  );

  const chooseTopic = (name: string): void => {
    setTopic(name);
    // The same key can belong to a different partition in another topic.
    setPartition(name === ownTopic ? (initial?.partition ?? null) : null);
  };

  const choosePartition = (choice: string): void => {
    setSpread(choice === 'spread');
    setPartition(choice === '' || choice === 'spread' ? null : Number(choice));
  };

  const produce = async (): Promise<void> => {
    const filled = headers.filter((header) => !header.isNew || header.name !== '' || header.value.text !== '');
    const sentValue = isTombstone ? { ...value, content: NULL } : value;
    const hasOwnEncoding = [key, value].some(({ stored, staysPlain }) => stored !== undefined || staysPlain);
    const target = topic !== ownTopic && hasOwnEncoding ? await call('topicSchemas', { topic }) : undefined;
    const { query, body } = produceCallOf({ key, value: sentValue, headers: filled, partition }, target);
    if (compression !== 'none') query.set('compression', compression);
    if (partitioner !== undefined) query.set('partitioner', partitioner);
    if (isSpread && canSpread) query.set('spread', 'true');

    const path = `/topics/${encodeURIComponent(topic)}/records${query.size === 0 ? '' : `?${query}`}`;
    const response = await request(path, { method: 'POST', body }).catch((error: Error) => {
      // The path of a field begins with the record's place in the call, which has only this record.
      error.message = error.message.replace(/^.*?records\[0\](\.?)/, (_, dot) => (dot ? '' : 'The record'));
      throw error;
    });

    const [position] = JSON.parse(response) as [RecordPosition];
    toast(`Produced to partition ${position.partition} at offset ${position.offset}.`);
    onProduced?.(position);
  };

  const hasKey = key.content.format !== 'Null';
  const canSpread = !hasKey && partitionCount > 1;
  const keyBytes = bytesToSend(key, isMoved('key')) ?? key.content;
  const isKeyEdited =
    initial !== undefined && partition !== null && partitionCount > 1 && !holds(keyBytes, initial.key);

  const schemaHeaders = Object.entries({ key, value })
    .filter(([, { stored, choice }]) => stored !== undefined && choice !== 'none')
    .map(([part]) => schemaHeaderOf(part as Part));

  return (
    <Dialog
      title={`${initial ? 'Resend from' : 'Produce to'} ${ownTopic}`}
      submitLabel="Produce"
      onSubmit={produce}
      onClose={onClose}
    >
      {initial && <TopicField topics={topics} value={topic} onChange={chooseTopic} />}
      <PartInput
        topic={topic}
        part="key"
        subjects={subjects}
        ofTopic={schemas?.key}
        isMoved={isMoved('key')}
        draft={key}
        onChange={setKey}
      />
      <PartInput
        topic={topic}
        part="value"
        subjects={subjects}
        ofTopic={schemas?.value}
        isMoved={isMoved('value')}
        draft={value}
        onChange={setValue}
        replacement={isTombstone && <p class="muted">The value is null. In a compacted topic, this deletes the key.</p>}
      >
        <label class="row">
          <input
            type="checkbox"
            checked={isTombstone}
            onChange={(event) => setTombstone(event.currentTarget.checked)}
          />
          Tombstone
        </label>
      </PartInput>
      <Headers headers={headers} schemaHeaders={schemaHeaders} onChange={setHeaders} />

      <div class="fields">
        <Field
          label="Partition"
          hint={isKeyEdited ? 'The key has changed. Choose Automatic to use the partition of the new key.' : ''}
        >
          <select
            value={partition ?? (isSpread && canSpread ? 'spread' : '')}
            onChange={(event) => choosePartition(event.currentTarget.value)}
          >
            <option value="">Automatic ({hasKey ? 'by the hash of the key' : '0 without a key'})</option>
            {canSpread && <option value="spread">Any (spread over the partitions)</option>}
            {Array.from({ length: partitionCount }, (_, index) => (
              <option key={index} value={index}>
                {index}
              </option>
            ))}
          </select>
        </Field>
        <Field label="Compression">
          <select value={compression} onChange={(event) => setCompression(event.currentTarget.value)}>
            {COMPRESSIONS.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </Field>
      </div>
      {hasKey && partition === null && partitionCount !== 1 && (
        <PartitionerField value={partitioner} onChange={setPartitioner} />
      )}
    </Dialog>
  );
}

function Headers({
  headers,
  schemaHeaders,
  onChange,
}: {
  headers: readonly HeaderRow[];
  /** The names of the stored headers that the choice of a schema controls, and that are therefore not listed. */
  schemaHeaders: readonly string[];
  onChange: (headers: HeaderRow[]) => void;
}): JSX.Element {
  const listed = headers.filter(({ name, isNew }) => isNew || !schemaHeaders.includes(name));
  const shown = listed.filter(({ id, isNew }) => isNew || id < STORED_HEADERS_SHOWN);

  const change = (header: HeaderRow, changes: Partial<HeaderDraft>): void =>
    onChange(headers.map((other) => (other === header ? { ...header, ...changes } : other)));
  const add = (): void =>
    onChange([...headers, { id: (headers.at(-1)?.id ?? -1) + 1, isNew: true, name: '', value: EMPTY }]);

  return (
    <div class="produce-field">
      <div class="row">
        <strong>Headers</strong>
        <button type="button" class="link end" onClick={add}>
          Add header
        </button>
      </div>
      {shown.map((header, index) => (
        <div key={header.id} class="produce-header">
          <TextInput
            label={`Header ${index + 1} name`}
            placeholder="name"
            text={header.name}
            onChange={(name) => change(header, { name })}
          />
          <BytesInput
            label={`Header ${index + 1} value`}
            draft={header.value}
            onChange={(value) => change(header, { value })}
          />
          <button
            type="button"
            aria-label={`Remove header ${index + 1}`}
            onClick={() => onChange(headers.filter((other) => other !== header))}
          >
            ×
          </button>
        </div>
      ))}
      {shown.length < listed.length && (
        <small class="muted">Sent unchanged: {plural(listed.length - shown.length, 'more header')}.</small>
      )}
    </div>
  );
}
