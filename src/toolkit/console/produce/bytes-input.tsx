import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatBytes } from '../ui/format.ts';
import { visible } from '../values/bytes.ts';
import { converted, type Draft, EMPTY, type Format, NULL, withEdit, withLineFeeds } from './draft.ts';

interface BytesInputProps {
  readonly label: string;
  /** Begins an error message. */
  readonly subject?: string;
  readonly draft: Draft;
  readonly onChange: (draft: Draft) => void;
  /** The record's value has several lines, and its own control for null. */
  readonly isMain?: boolean;
  readonly isNullWhenCleared?: boolean;
  readonly isTextOnly?: boolean;
  /** A hint. */
  readonly children?: ComponentChildren;
}

export function BytesInput(props: BytesInputProps): JSX.Element {
  const { label, subject = label, draft, onChange, isMain = false, isNullWhenCleared, isTextOnly, children } = props;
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
        {!isTextOnly && <option>Hex</option>}
        {!isMain && <option>Null</option>}
      </select>
      <small class="muted" aria-live="polite">
        {problem?.message ?? (hasInvisible ? 'The text has control characters. Hex shows them.' : children)}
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
export function TextInput({ label, placeholder, text, onChange, isMain = false }: TextInputProps): JSX.Element {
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
