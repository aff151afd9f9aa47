/** Checks a schema against its subject's compatibility level, and registers it. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { RegisteredSchema, SchemaCheck, SchemaType } from '../../public/schemas.ts';
import { call } from '../shell/api.ts';
import { navigate } from '../shell/route.ts';
import { Dialog, Field, STAY_OPEN } from '../ui/dialog.tsx';
import { plural } from '../ui/format.ts';
import { ErrorNotice, Notice } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { formOf, newSchemaOf, type ReferenceRow, type SchemaForm } from './schema-form.ts';
import { TYPE_NAMES } from './schema-lines.ts';
import { SubjectInput, useSubjects } from './subject-input.tsx';

const PROBLEMS_SHOWN = 100;

const EXAMPLES: Readonly<Record<SchemaType, { schema: string; reference: string }>> = {
  AVRO: {
    schema: '{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}',
    reference: 'Full name of the type',
  },
  PROTOBUF: { schema: 'syntax = "proto3"; message Order { int64 id = 1; }', reference: 'Path of the import' },
  JSON: { schema: '{"type": "object", "properties": {"id": {"type": "integer"}}}', reference: 'Value of $ref' },
};

export interface RegisterDialogProps {
  /** The subject's latest version. Without it, the user names the subject. */
  readonly latest?: RegisteredSchema;
  readonly onClose: () => void;
}

export function RegisterDialog({ latest, onClose }: RegisterDialogProps): JSX.Element {
  const [form, setForm] = useState(() => formOf(latest));
  const [outcome, setOutcome] = useState<{ form: SchemaForm; result: SchemaCheck | Error } | null>(null);
  const change = (changes: Partial<SchemaForm>): void => setForm((last) => ({ ...last, ...changes }));
  const subject = latest?.subject ?? form.subject.trim();

  const run = async (action: 'check' | 'register'): Promise<unknown> => {
    try {
      const input = { subject, ...newSchemaOf(form) };
      const result = await call('checkSchema', input);
      if (action === 'register' && result.compatible) {
        const { version, id } = await call('registerSchema', input);
        toast(`The schema is version ${version} of ${subject}, with ID ${id}.`);
        return navigate(['schemas', subject], { version });
      }
      setOutcome({ form, result });
    } catch (error) {
      setOutcome({ form, result: error as Error });
    }
    return STAY_OPEN;
  };

  return (
    <Dialog
      title={latest ? `New version of ${subject}` : 'Register a schema'}
      submitLabel="Register"
      actions={
        <button type="button" onClick={(event) => event.currentTarget.form?.reportValidity() && run('check')}>
          Check
        </button>
      }
      onSubmit={() => run('register')}
      onClose={onClose}
    >
      <div class="fields schema-form">
        {latest === undefined && (
          <Field label="Subject" hint="Serializers look for TOPIC-value and TOPIC-key.">
            <input
              required
              placeholder="orders-value"
              spellcheck={false}
              autocapitalize="off"
              value={form.subject}
              onInput={(event) => change({ subject: event.currentTarget.value })}
            />
          </Field>
        )}
        <Field label="Type">
          <select value={form.type} onChange={(event) => change({ type: event.currentTarget.value as SchemaType })}>
            {Object.entries(TYPE_NAMES).map(([type, name]) => (
              <option key={type} value={type}>
                {name}
              </option>
            ))}
          </select>
        </Field>
      </div>

      <Field label="Schema">
        <textarea
          required
          rows={14}
          autofocus={latest !== undefined}
          placeholder={EXAMPLES[form.type].schema}
          spellcheck={false}
          autocapitalize="off"
          value={form.text}
          onInput={(event) => change({ text: event.currentTarget.value })}
        />
      </Field>
      <ReferenceRows type={form.type} rows={form.references} onChange={(references) => change({ references })} />
      {outcome && <Outcome result={outcome.result} isStale={outcome.form !== form} />}
    </Dialog>
  );
}

/** Problems stay visible while the user corrects them, but a success must not outlast an edit. */
function Outcome({ result, isStale }: { result: SchemaCheck | Error; isStale: boolean }): JSX.Element | null {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => element.current?.scrollIntoView({ block: 'nearest' }), [result]);
  if (isStale && !(result instanceof Error) && result.compatible) return null;
  return (
    <div ref={element} class="schema-outcome">
      {result instanceof Error ? (
        <ErrorNotice error={result} />
      ) : result.compatible ? (
        <Notice tone="good">The schema is valid and compatible.</Notice>
      ) : (
        <Notice tone="bad">
          <strong>The schema cannot be registered.</strong>
          <ul aria-label="Problems">
            {result.messages.slice(0, PROBLEMS_SHOWN).map((message, index) => (
              <li key={index}>
                <Text value={message} lengthMax={2000} />
              </li>
            ))}
          </ul>
          {result.messages.length > PROBLEMS_SHOWN &&
            `Not shown: ${plural(result.messages.length - PROBLEMS_SHOWN, 'more problem')}.`}
        </Notice>
      )}
      {isStale && <small class="muted">This result is from before your last edit.</small>}
    </div>
  );
}

interface ReferenceRowsProps {
  readonly type: SchemaType;
  readonly rows: readonly ReferenceRow[];
  readonly onChange: (rows: ReferenceRow[]) => void;
}

function ReferenceRows({ type, rows, onChange }: ReferenceRowsProps): JSX.Element {
  const subjects = useSubjects().filter((subject) => subject.type === type);
  const change = (index: number, changes: Partial<ReferenceRow>): void =>
    onChange(rows.with(index, { ...rows[index]!, ...changes }));

  return (
    <div class="produce-field">
      <div class="row">
        <strong>References</strong>
        <button
          type="button"
          class="link end"
          onClick={() => onChange([...rows, { name: '', subject: '', version: '' }])}
        >
          Add reference
        </button>
      </div>

      {rows.map(({ name, subject, version }, index) => (
        <div key={index} class="schema-reference">
          <input
            aria-label={`Reference ${index + 1} name`}
            placeholder={EXAMPLES[type].reference}
            spellcheck={false}
            autocapitalize="off"
            value={name}
            onInput={(event) => change(index, { name: event.currentTarget.value })}
          />
          <SubjectInput
            label={`Reference ${index + 1} subject`}
            placeholder="Subject"
            subjects={subjects}
            value={subject}
            onChange={(value) => change(index, { subject: value })}
          />
          <input
            aria-label={`Reference ${index + 1} version`}
            placeholder="Latest"
            inputMode="numeric"
            value={version}
            onInput={(event) => change(index, { version: event.currentTarget.value })}
          />
          <button
            type="button"
            aria-label={`Remove reference ${index + 1}`}
            onClick={() => onChange(rows.toSpliced(index, 1))}
          >
            ×
          </button>
        </div>
      ))}
    </div>
  );
}
