import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPosition } from '../../public/records.ts';
import { request } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { formatBytes, plural } from '../ui/format.ts';
import { toast } from '../ui/toast.tsx';
import { visible } from '../values/bytes.ts';
import { isJson } from '../values/json-nodes.ts';
import {
  bodyOf,
  converted,
  type Draft,
  draftOf,
  EMPTY,
  type Format,
  type HeaderDraft,
  holds,
  NULL,
  withEdit,
  withLineFeeds,
} from './draft.ts';

/** A stored record. Its bytes must be complete. */
export interface InitialRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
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

export function ProduceDialog({
  topic,
  partitionCount,
  initial,
  onProduced,
  onClose,
}: ProduceDialogProps): JSX.Element {
  const [key, setKey] = useState(() => draftOf(initial?.key ?? null));
  const [value, setValue] = useState(() => (initial?.value ? draftOf(initial.value) : EMPTY));
  const [isTombstone, setTombstone] = useState(initial?.value === null);
  const [partition, setPartition] = useState(initial?.partition ?? null);
  const [headers, setHeaders] = useState<readonly HeaderRow[]>(
    () => initial?.headers.map(([name, bytes], id) => ({ id, isNew: false, name, value: draftOf(bytes) })) ?? [],
  );
  const produce = async (): Promise<void> => {
    const filled = headers.filter((header) => !header.isNew || header.name !== '' || header.value.text !== '');
    const body = bodyOf({ key, value: isTombstone ? NULL : value, headers: filled, partition });
    const response = await request(`/topics/${encodeURIComponent(topic)}/records`, { method: 'POST', body });
    const [position] = JSON.parse(response) as [RecordPosition];
    toast(`Produced to partition ${position.partition} at offset ${position.offset}.`);
    onProduced?.(position);
  };
  const isBrokenJson = value.format === 'Text' && /^\s*[[{]/.test(value.text) && !isJson(value.text);
  const isKeyEdited = initial !== undefined && partition !== null && partitionCount > 1 && !holds(key, initial.key);
  return (
    <Dialog
      title={`${initial ? 'Resend' : 'Produce'} to ${topic}`}
      submitLabel="Produce"
      onSubmit={produce}
      onClose={onClose}
    >
      <div class="produce-field">
        <strong>Key</strong>
        <BytesInput label="Key" subject="The key" draft={key} onChange={setKey} isNullWhenCleared />
      </div>
      <div class="produce-field">
        <div class="row">
          <strong>Value</strong>
          <label class="row end">
            <input
              type="checkbox"
              checked={isTombstone}
              onChange={(event) => setTombstone(event.currentTarget.checked)}
            />
            Tombstone
          </label>
        </div>
        {isTombstone ? (
          <p class="muted">The value is null. In a compacted topic, this deletes the key.</p>
        ) : (
          <BytesInput label="Value" subject="The value" draft={value} onChange={setValue} isMain>
            {isBrokenJson && 'This is not valid JSON. It is sent as it is.'}
          </BytesInput>
        )}
      </div>
      <Headers headers={headers} onChange={setHeaders} />
      <Field
        label="Partition"
        hint={isKeyEdited ? 'The key has changed. Choose Automatic to use the partition of the new key.' : ''}
      >
        <select
          value={partition ?? ''}
          onChange={({ currentTarget }) =>
            setPartition(currentTarget.value === '' ? null : Number(currentTarget.value))
          }
        >
          <option value="">Automatic ({key.format === 'Null' ? '0 without a key' : 'by the hash of the key'})</option>
          {Array.from({ length: Math.max(partitionCount, (initial?.partition ?? 0) + 1) }, (_, index) => (
            <option key={index} value={index}>
              {index}
            </option>
          ))}
        </select>
      </Field>
    </Dialog>
  );
}

function Headers({
  headers,
  onChange,
}: {
  headers: readonly HeaderRow[];
  onChange: (headers: HeaderRow[]) => void;
}): JSX.Element {
  const shown = headers.filter(({ id, isNew }) => isNew || id < STORED_HEADERS_SHOWN);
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
      {shown.length < headers.length && (
        <small class="muted">Sent unchanged: {plural(headers.length - shown.length, 'more header')}.</small>
      )}
    </div>
  );
}

interface BytesInputProps {
  readonly label: string;
  /** Begins an error message. */
  readonly subject?: string;
  readonly draft: Draft;
  readonly onChange: (draft: Draft) => void;
  /** The record's value has several lines, and its own control for null. */
  readonly isMain?: boolean;
  readonly isNullWhenCleared?: boolean;
  /** A hint. */
  readonly children?: ComponentChildren;
}

function BytesInput(props: BytesInputProps): JSX.Element {
  const { label, subject = label, draft, onChange, isMain = false, isNullWhenCleared, children } = props;
  const [problem, setProblem] = useState<{ message: string } | null>(null);
  if (draft.kept !== undefined) {
    return (
      <p class="muted">
        {subject} has {formatBytes(draft.kept.length)}, which is too large to edit. It is sent unchanged.{' '}
        <button type="button" class="link" onClick={() => onChange(EMPTY)}>
          Replace it
        </button>
      </p>
    );
  }
  const line = draft.text.replace(/[\t\n\r]/g, '');
  const hasInvisible = visible(line) !== line;
  const edit = (text: string): void => {
    setProblem(null);
    if (text === '' && isNullWhenCleared && draft.format === 'Text') onChange(NULL);
    else onChange({ format: draft.format === 'Hex' ? 'Hex' : 'Text', text });
  };
  const convert = (select: HTMLSelectElement): void => {
    try {
      onChange(converted(draft, select.value as Format, subject));
      setProblem(null);
    } catch (error) {
      select.value = draft.format;
      setProblem(error as Error);
    }
  };
  return (
    <div class="produce-bytes">
      <TextInput
        label={label}
        placeholder={draft.format === 'Null' ? 'null' : 'empty'}
        text={draft.text}
        onChange={edit}
        isMain={isMain}
      />
      <select aria-label={`${label} format`} value={draft.format} onChange={(event) => convert(event.currentTarget)}>
        <option>Text</option>
        <option>Hex</option>
        {!isMain && <option>Null</option>}
      </select>
      <small class="muted" aria-live="polite">
        {problem?.message ?? (children || (hasInvisible && 'The text has control characters. Hex shows them.'))}
      </small>
    </div>
  );
}

interface TextInputProps {
  readonly label: string;
  readonly placeholder: string;
  readonly text: string;
  readonly onChange: (text: string) => void;
  readonly isMain?: boolean;
}

/** Even a short field is a text area, because an input element drops line breaks. */
function TextInput({ label, placeholder, text, onChange, isMain = false }: TextInputProps): JSX.Element {
  const submitOnEnter = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    if (isMain && !event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    (event.currentTarget as HTMLTextAreaElement).form?.requestSubmit();
  };
  return (
    <textarea
      aria-label={label}
      placeholder={placeholder}
      rows={isMain ? 9 : Math.min(3, withLineFeeds(text).split('\n', 3).length)}
      autofocus={isMain}
      spellcheck={false}
      autocapitalize="off"
      value={withLineFeeds(text)}
      onInput={(event) => onChange(withEdit(text, event.currentTarget.value))}
      onKeyDown={submitOnEnter}
    />
  );
}
