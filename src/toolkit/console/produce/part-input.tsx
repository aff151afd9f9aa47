/** The input for a record's key or value, which is either bytes or JSON to encode with a schema. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { SubjectSummary } from '../../public/schemas.ts';
import { SubjectInput } from '../schemas/subject-input.tsx';
import { href } from '../shell/route.ts';
import { Text } from '../ui/text.tsx';
import { isJson } from '../values/json-nodes.ts';
import { jsonProblemOf } from '../values/pretty-json.ts';
import { BytesInput, TextInput } from './bytes-input.tsx';
import { NULL } from './draft.ts';
import { type Encoding, jsonOf, outgoing, type Part, type PartDraft } from './encoding.ts';

export interface PartInputProps {
  readonly topic: string;
  readonly part: Part;
  readonly subjects: readonly SubjectSummary[];
  readonly draft: PartDraft;
  readonly onChange: (draft: PartDraft) => void;
  /** Is shown in place of the input. */
  readonly replacement?: ComponentChildren;
  /** More controls for the heading. */
  readonly children?: ComponentChildren;
}

export function PartInput(props: PartInputProps): JSX.Element {
  const { topic, part, subjects, draft, onChange, replacement, children } = props;
  const { bytes, encoding, stored } = draft;
  const label = part === 'key' ? 'Key' : 'Value';
  const suggested = subjects.find(({ subject }) => subject === `${topic}-${part}`)?.subject;

  // A look at the bytes must not discard the user's edits of the decoded form.
  const [lastEncoding, setLastEncoding] = useState(encoding);
  const encode = (): void => {
    const base: Encoding = lastEncoding ?? { schema: suggested ?? '', message: '', idIn: 'prefix', json: '' };
    const json = stored === undefined && bytes.format === 'Text' ? bytes.text : base.json;
    onChange({ ...draft, encoding: { ...base, json } });
  };

  const stopEncoding = ({ json }: Encoding): void => {
    setLastEncoding(encoding);
    const typed = json === '' && part === 'key' ? NULL : ({ format: 'Text', text: json } as const);
    onChange({ ...draft, encoding: null, bytes: stored || bytes.format === 'Hex' || bytes.kept ? bytes : typed });
  };

  const isBrokenJson =
    part === 'value' && bytes.format === 'Text' && /^\s*[[{]/.test(bytes.text) && !isJson(bytes.text);

  return (
    <div class="produce-field">
      <div class="row">
        <strong>{label}</strong>
        <span class="row end produce-choices">
          {!replacement && (encoding !== null || stored !== undefined || subjects.length > 0) && (
            <button type="button" class="link" onClick={() => (encoding === null ? encode() : stopEncoding(encoding))}>
              <Text value={switchLabelOf(part, draft, suggested)} lengthMax={80} />
            </button>
          )}
          {children}
        </span>
      </div>
      {replacement ||
        (encoding === null ? (
          <BytesInput
            label={label}
            subject={`The ${part}`}
            draft={bytes}
            onChange={(changed) => onChange({ ...draft, bytes: changed })}
            isMain={part === 'value'}
            isNullWhenCleared={part === 'key'}
          >
            {isBrokenJson && 'This is not valid JSON. It is sent as it is.'}
          </BytesInput>
        ) : (
          <EncodingInput {...props} label={label} encoding={encoding} />
        ))}
    </div>
  );
}

function switchLabelOf(part: Part, { encoding, stored }: PartDraft, suggested: string | undefined): string {
  if (stored !== undefined) return encoding === null ? `Edit the decoded ${part}` : `Edit the ${part}'s bytes`;
  if (encoding !== null) return `Send the ${part} without a schema`;
  return suggested === undefined ? `Encode the ${part} with a schema` : `Encode with ${suggested}`;
}

function EncodingInput(props: PartInputProps & { label: string; encoding: Encoding }): JSX.Element {
  const { topic, part, label, subjects, draft, encoding, onChange } = props;
  const change = (changes: Partial<Encoding>): void => onChange({ ...draft, encoding: { ...encoding, ...changes } });

  const isId = /^\d+$/.test(encoding.schema);
  const link = isId
    ? href(['schemas'], { id: encoding.schema, subject: `${topic}-${part}` })
    : href(['schemas', encoding.schema]);

  // An ID may be that of an earlier version, whose type the list of subjects does not have.
  const type = subjects.find(({ subject, id }) => subject === encoding.schema || String(id) === encoding.schema)?.type;
  const isOwnSchema = encoding.schema === draft.stored?.encoding.schema;
  const hasMessages = isOwnSchema
    ? draft.stored?.encoding.message !== ''
    : type === 'PROTOBUF' || (type === undefined && (encoding.message !== '' || isId));

  const chooseSchema = (schema: string): void => {
    const chosen = subjects.find(({ subject }) => subject === schema);
    change({ schema, ...(chosen !== undefined && chosen.type !== 'PROTOBUF' && { message: '' }) });
  };

  return (
    <>
      <div class="produce-encoding">
        <span class="row">
          <span class="muted">{isId ? 'Schema ID' : 'Subject'}</span>
          <SubjectInput
            label={`${label} schema`}
            placeholder="Subject or ID"
            subjects={subjects}
            value={encoding.schema}
            onChange={chooseSchema}
          />
        </span>
        {(hasMessages || encoding.message !== '') && (
          <span class="row">
            <span class="muted">Message</span>
            <input
              aria-label={`${label} message`}
              placeholder="The first one"
              spellcheck={false}
              autocapitalize="off"
              value={encoding.message}
              onInput={(event) => change({ message: event.currentTarget.value })}
            />
          </span>
        )}
        <select
          aria-label={`Place of the ${part}'s schema ID`}
          value={encoding.idIn}
          onChange={(event) => change({ idIn: event.currentTarget.value as Encoding['idIn'] })}
        >
          <option value="prefix">ID in the prefix</option>
          <option value="header">ID in a header</option>
          <option value="none">No ID</option>
        </select>
      </div>

      <TextInput
        label={label}
        placeholder="JSON"
        text={encoding.json}
        onChange={(json) => change({ json })}
        isMain={part === 'value'}
      />

      <small class="row muted">
        <span aria-live="polite">
          <Text value={hintOf(draft, jsonOf(part, encoding))} />
        </span>
        {(isId || type !== undefined) && (
          <a class="end" href={link} target="_blank" rel="noreferrer">
            Show the schema in a new tab
          </a>
        )}
      </small>
    </>
  );
}

function hintOf(draft: PartDraft, json: string): string {
  if (outgoing(draft) === draft.stored?.bytes) return 'The stored bytes are sent until you change something.';
  if (json.trim() === '') return 'Write JSON. A string needs quotes.';
  const problem = jsonProblemOf(json);
  if (problem !== null) return `This is not valid JSON: ${problem}.`;
  return json.trim() === 'null' ? 'Null is sent without a schema.' : 'The JSON is encoded with the schema.';
}
