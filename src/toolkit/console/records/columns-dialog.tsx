import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { BINARY_FORMATS } from '../../../base/binary-formats.ts';
import type { BrowsedRecord } from '../../public/browse.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { Text } from '../ui/text.tsx';
import { fieldsOf } from './content.ts';
import { COLUMNS_MAX, withColumnToggled, withFormat } from './display.ts';
import { type DisplayProps, TOO_MANY_COLUMNS } from './use-display.ts';

const SUGGESTIONS_MAX = 100;
const SAMPLE_BYTES_MAX = 256 * 1024;

export interface ColumnsDialogProps extends DisplayProps {
  readonly topic: string;
  /** The records whose fields are offered. */
  readonly records: readonly BrowsedRecord[];
  readonly onClose: () => void;
}

export function ColumnsDialog({ topic, records, display, onDisplay, onClose }: ColumnsDialogProps): JSX.Element {
  const [draft, setDraft] = useState(display);
  const [typed, setTyped] = useState('');
  const offered = [...new Set([...display.columns, ...useFields(topic, records)])];

  const apply = async (): Promise<void> => {
    const columns = [...new Set([...draft.columns, typed.trim()])].filter((column) => column !== '');
    if (columns.length > COLUMNS_MAX) throw new Error(TOO_MANY_COLUMNS);
    // The broker checks the expressions, and has almost nothing to read below this offset.
    if (columns.length > 0) await call('browseRecords', { topic, columns, offset: 0, limit: 1 });
    onDisplay({ ...draft, columns });
  };

  return (
    <Dialog title="Columns" submitLabel="Apply" onSubmit={apply} onClose={onClose}>
      {offered.length > 0 && (
        <fieldset class="record-fields" aria-label="Fields">
          {offered.map((column) => (
            <label key={column} class="mono">
              <input
                type="checkbox"
                checked={draft.columns.includes(column)}
                onChange={() => setDraft(withColumnToggled(draft, column))}
              />
              <Text value={column} />
            </label>
          ))}
        </fieldset>
      )}

      <Field
        label="Add an expression"
        hint="It is written like a filter, as in value.customer.name or size(value.items)."
      >
        <input
          class="mono"
          spellcheck={false}
          autocapitalize="off"
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </Field>

      <div class="fields">
        {['key', 'value'].map((part) => (
          <Field key={part} label={`Read ${part}s as`}>
            <select
              value={draft.formats.get(part) ?? ''}
              onChange={({ currentTarget }) => {
                const format = BINARY_FORMATS.find((candidate) => candidate === currentTarget.value);
                setDraft(withFormat(draft, part, format));
              }}
            >
              <option value="">Automatic</option>
              {BINARY_FORMATS.map((format) => (
                <option key={format}>{format}</option>
              ))}
            </select>
          </Field>
        ))}
      </div>
    </Dialog>
  );
}

/** Uses the records that were listed when the dialog opened, so that a live list does not move the choices. */
function useFields(topic: string, records: readonly BrowsedRecord[]): string[] {
  const [listed] = useState(records);
  // The start of a long record is not valid JSON, so one such record is loaded.
  const { data: loaded } = usePoll(
    async (signal) => {
      const long = listed.find(({ truncated, size }) => truncated && size <= SAMPLE_BYTES_MAX);
      if (long === undefined) return [];
      return [
        await call('readRecord', { topic, partition: long.partition, offset: long.offset, decode: true }, signal),
      ];
    },
    { everyMs: null },
  );
  return useMemo(
    () => [...new Set([...listed, ...(loaded ?? [])].flatMap(fieldsOf))].slice(0, SUGGESTIONS_MAX),
    [loaded],
  );
}
