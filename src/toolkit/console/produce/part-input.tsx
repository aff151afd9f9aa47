/** The input for a record's key or value. It shows the schema that will encode it, and lets the user choose another or none. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { SubjectSummary, TopicEncoding } from '../../public/schemas.ts';
import { SubjectInput } from '../schemas/subject-input.tsx';
import { href } from '../shell/route.ts';
import { Text } from '../ui/text.tsx';
import { isJson } from '../values/json-nodes.ts';
import { BytesInput } from './bytes-input.tsx';
import { bytesToSend, choiceOf, type Encoding, encodingOf, type Part, type PartDraft } from './encoding.ts';

export interface PartInputProps {
  readonly topic: string;
  readonly part: Part;
  readonly subjects: readonly SubjectSummary[];
  /** The topic's schema. It is undefined while it is unknown. */
  readonly ofTopic: TopicEncoding | null | undefined;
  /** Whether a stored record goes to another topic that has a schema. */
  readonly isMoved: boolean;
  readonly draft: PartDraft;
  readonly onChange: (draft: PartDraft) => void;
  /** Is shown in place of the input. */
  readonly replacement?: ComponentChildren;
  /** More controls for the heading. */
  readonly children?: ComponentChildren;
}

export function PartInput(props: PartInputProps): JSX.Element {
  const { part, subjects, ofTopic, isMoved, draft, onChange, replacement, children } = props;
  const { content, stored } = draft;
  const label = part === 'key' ? 'Key' : 'Value';
  const topicEncoding = ofTopic && encodingOf(ofTopic, ofTopic.schema);
  const own = stored === undefined ? null : encodingOf(stored.schema);
  const usual = (stored !== undefined || draft.staysPlain) && !isMoved ? own : topicEncoding;
  const encoding = draft.choice === 'none' ? null : (draft.choice ?? usual);

  // A look at the bytes must not discard the user's edits of the decoded form, nor the reverse.
  const [other, setOther] = useState<PartDraft | null>(null);
  const toggle = (): void => {
    setOther(draft);
    const swapped = stored === undefined ? content : (other?.content ?? stored.bytes);
    const unnamed =
      usual === null ? (topicEncoding ?? { schema: '', message: '', idIn: 'prefix' as const }) : undefined;
    const restored = typeof other?.choice === 'object' ? other.choice : unnamed;
    onChange({ ...draft, content: swapped, choice: encoding === null ? restored : 'none' });
  };

  return (
    <div class="produce-field">
      <div class="row">
        <strong>{label}</strong>
        <span class="row end produce-choices">
          {!replacement && (usual !== null || subjects.length > 0) && (
            <button type="button" class="link" onClick={toggle}>
              <Text value={switchLabelOf(props, encoding !== null)} lengthMax={80} />
            </button>
          )}
          {children}
        </span>
      </div>
      {!replacement && encoding && <EncodingInput {...props} label={label} encoding={encoding} />}
      {replacement || (
        <BytesInput
          label={label}
          subject={`The ${part}`}
          draft={content}
          onChange={(changed) => onChange({ ...draft, content: changed })}
          isMain={part === 'value'}
          isNullWhenCleared={part === 'key'}
          isTextOnly={stored !== undefined && encoding !== null}
        >
          {hintOf(props, encoding)}
        </BytesInput>
      )}
    </div>
  );
}

function switchLabelOf({ part, draft, ofTopic }: PartInputProps, isEncoded: boolean): string {
  if (draft.stored !== undefined) return isEncoded ? `Edit the ${part}'s bytes` : `Edit the decoded ${part}`;
  if (isEncoded) return `Send the ${part} without a schema`;
  return ofTopic ? `Encode with ${ofTopic.schema}` : `Encode the ${part} with a schema`;
}

function hintOf({ part, draft, isMoved }: PartInputProps, encoding: Encoding | null | undefined): string {
  const { content, stored } = draft;
  if (encoding === undefined) return '';
  if (encoding === null) {
    const isBrokenJson =
      part === 'value' && content.format === 'Text' && /^\s*[[{]/.test(content.text) && !isJson(content.text);
    return isBrokenJson ? 'This is not valid JSON. It is sent as it is.' : '';
  }
  if (choiceOf(draft, isMoved) === 'none') return `${content.format} is sent without a schema.`;
  if (bytesToSend(draft, isMoved) === stored?.bytes) return 'The stored bytes are sent until you change something.';
  return 'The text is encoded with the schema. It must be JSON, unless the schema is a string.';
}

function EncodingInput(props: PartInputProps & { label: string; encoding: Encoding }): JSX.Element {
  const { topic, part, label, subjects, ofTopic, draft, encoding, onChange } = props;
  const change = (changes: Partial<Encoding>): void => onChange({ ...draft, choice: { ...encoding, ...changes } });

  const isId = /^\d+$/.test(encoding.schema);
  const link = isId
    ? href(['schemas'], { id: encoding.schema, subject: `${topic}-${part}` })
    : href(['schemas', encoding.schema]);

  // An ID may be that of an earlier version, whose type the list of subjects does not have.
  const stored = draft.stored?.schema;
  const known = [...subjects, ...(ofTopic ? [ofTopic] : []), ...(stored ? [stored] : [])];
  const type = known.find(
    (each) => String(each.id) === encoding.schema || ('subject' in each && each.subject === encoding.schema),
  )?.type;
  const hasMessages = type === 'PROTOBUF' || (type === undefined && isId);

  const chooseSchema = (schema: string): void => {
    const chosen = subjects.find(({ subject }) => subject === schema);
    change({ schema, ...(chosen !== undefined && chosen.type !== 'PROTOBUF' && { message: '' }) });
  };

  return (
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
      {(isId || type !== undefined) && (
        <a class="end" href={link} target="_blank" rel="noreferrer">
          <small>Show the schema in a new tab</small>
        </a>
      )}
    </div>
  );
}
