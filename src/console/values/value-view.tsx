import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatBytes } from '../ui/format.ts';
import { saveFile } from '../ui/save-file.ts';
import { hexDump, looksBinary, textOf, toHex, visible } from './bytes.ts';
import { CopyButton, Switch } from './controls.tsx';
import { isJson } from './json-nodes.ts';
import { JsonTree } from './json-tree.tsx';

export { previewOf } from './bytes.ts';

export interface ValueViewProps {
  readonly bytes: Uint8Array | null;
  /** The full size, if `bytes` is only the beginning. */
  readonly size?: number | undefined;
  /** What null means here. */
  readonly nullLabel?: string;
}

type Form = 'JSON' | 'Text' | 'Hex';

/** Parsing and layout block the tab, so each form has a limit. */
const JSON_BYTES_MAX = 2 * 1024 * 1024;
const STEP_BYTES = { Text: 32 * 1024, Hex: 4096 };
const STEPS_MAX = 16;
const COPY_HEX_BYTES_MAX = 1024 * 1024;

/** Shows a key, a value or a header's value as JSON, text or hex. */
export function ValueView({ bytes, size, nullLabel = 'null' }: ValueViewProps): JSX.Element {
  if (bytes === null) return <p class="value-absent muted">{nullLabel}</p>;
  if ((size ?? bytes.length) === 0) return <p class="value-absent muted">Empty (0 bytes)</p>;
  return <Content bytes={bytes} size={size ?? bytes.length} />;
}

function Content({ bytes, size }: { bytes: Uint8Array; size: number }): JSX.Element {
  const isPrefix = bytes.length < size;
  const text = useMemo(() => textOf(bytes, { isPrefix }), [bytes, isPrefix]);
  const mayBeJson = text !== null && !isPrefix && /^\s*[[{]/.test(text);
  const hasTree = useMemo(() => mayBeJson && size <= JSON_BYTES_MAX && isJson(text), [text, mayBeJson]);
  const [chosen, setChosen] = useState<Form | null>(null);
  const [steps, setSteps] = useState(1);
  const forms: Form[] = hasTree ? ['JSON', 'Text', 'Hex'] : ['Text', 'Hex'];
  const best = hasTree ? 'JSON' : text === null || looksBinary(text) ? 'Hex' : 'Text';
  const form = chosen !== null && forms.includes(chosen) ? chosen : best;
  const shown = form === 'JSON' ? bytes : bytes.subarray(0, steps * STEP_BYTES[form]);
  const choose = (choice: Form): void => {
    setChosen(choice);
    setSteps(1);
  };
  const canCopy = !isPrefix && (form === 'Hex' ? size <= COPY_HEX_BYTES_MAX : text !== null);
  return (
    <div class="value-view">
      <div class="row">
        <Switch label="Show as" choices={forms} current={form} onChoose={choose} />
        <span class="muted">
          {formatBytes(size)}
          {text === null && ' · not valid UTF-8'}
          {mayBeJson && size > JSON_BYTES_MAX && ' · too large for the JSON tree'}
        </span>
        <span class="row end">
          {canCopy && <CopyButton text={() => (form === 'Hex' ? toHex(bytes) : text!)} />}
          {!isPrefix && (
            <button
              type="button"
              class="link"
              onClick={() => save(bytes, hasTree ? 'json' : best === 'Text' ? 'txt' : 'bin')}
            >
              Save
            </button>
          )}
        </span>
      </div>
      {form === 'JSON' ? <JsonTree json={text!} /> : <Plain bytes={shown} form={form} isPrefix={shown.length < size} />}
      {shown.length < size && (
        <p class="muted">
          Showing the first {formatBytes(shown.length)} of {formatBytes(size)}.{' '}
          {shown.length < bytes.length && steps < STEPS_MAX && (
            <button type="button" class="link" onClick={() => setSteps(2 * steps)}>
              Show more
            </button>
          )}
        </p>
      )}
    </div>
  );
}

function Plain({ bytes, form, isPrefix }: { bytes: Uint8Array; form: Form; isPrefix: boolean }): JSX.Element {
  const content = useMemo(() => {
    if (form === 'Hex') return hexDump(bytes);
    return withEscapes(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes, { stream: isPrefix }));
  }, [bytes.buffer, bytes.byteOffset, bytes.length, form, isPrefix]);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll the text.
    <pre class={`value-body ${form === 'Hex' ? 'value-hex' : ''}`} tabIndex={0}>
      {content}
    </pre>
  );
}

const MARKED_ESCAPES_MAX = 500;

/** Keeps tabs and line feeds. The first escapes are marked, which tells them from a backslash in the text itself. */
function withEscapes(text: string): ComponentChildren {
  const escaped = (part: string): string => part.replace(/[^\t\n]+/g, (line) => visible(line.replaceAll('\r', '\\r')));
  const children: ComponentChildren[] = [];
  let start = 0;
  for (const { 0: run, index } of text.matchAll(/[^\t\n -~]+/g)) {
    if (children.length >= 2 * MARKED_ESCAPES_MAX) break;
    if (escaped(run) === run) continue;
    let position = index;
    for (const character of run) {
      if (children.length >= 2 * MARKED_ESCAPES_MAX) break;
      position += character.length;
      if (escaped(character) === character) continue;
      children.push(text.slice(start, position - character.length), <mark>{escaped(character)}</mark>);
      start = position;
    }
  }
  return [...children, escaped(text.slice(start))];
}

function save(bytes: Uint8Array, extension: string): void {
  saveFile(`record.${extension}`, new Blob([bytes.slice()], { type: 'application/octet-stream' }));
}
