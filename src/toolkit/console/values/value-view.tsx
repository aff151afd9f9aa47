import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatBinary } from '../../../base/binary-formats.ts';
import { formatBytes } from '../ui/format.ts';
import { saveFile } from '../ui/save-file.ts';
import { BinaryChoice, type BinaryChoiceProps } from './binary-choice.tsx';
import { hexDump, looksBinary, textOf, toHex, visible } from './bytes.ts';
import { CopyButton, Switch } from './controls.tsx';
import { isJson } from './json-nodes.ts';
import { JsonTree, type JsonTreeProps } from './json-tree.tsx';

export interface ValueViewProps {
  readonly bytes: Uint8Array | null;
  /** The full size, if `bytes` is only the beginning. */
  readonly size?: number | undefined;
  /** What null means here. */
  readonly nullLabel?: string;
  /** The JSON text that a schema gives the bytes. It is shown first. */
  readonly decoded?: DecodedText | undefined;
  /** Lets the user read the bytes as a number or a UUID. */
  readonly binary?: Omit<BinaryChoiceProps, 'bytes'>;
  readonly columns?: JsonTreeProps['columns'];
}

export interface DecodedText extends Pick<JsonTreeProps, 'json' | 'formattedJson'> {
  readonly isPrefix: boolean;
}

type Form = 'Decoded' | 'JSON' | 'Text' | 'Hex';

/** Parsing and layout block the tab, so each form has a limit. */
const JSON_BYTES_MAX = 2 * 1024 * 1024;
const STEP_BYTES = { Decoded: 32 * 1024, Text: 32 * 1024, Hex: 4096 };
const STEPS_MAX = 16;
const COPY_HEX_BYTES_MAX = 1024 * 1024;
const BINARY_BYTES_MAX = 4096;
/** A lone string gains from the tree only if it has escapes. */
const TREE_START = /^\s*(?:[[{]|".*\\u)/;

/** Shows a key, a value or a header's value in decoded form, or as JSON, text or hex. */
export function ValueView({ bytes, size, nullLabel = 'null', decoded, ...choices }: ValueViewProps): JSX.Element {
  if (bytes === null) return <p class="value-absent muted">{nullLabel}</p>;
  // A schema that a header names can give meaning to an empty payload.
  if ((size ?? bytes.length) === 0 && !decoded) return <p class="value-absent muted">Empty (0 bytes)</p>;
  return <Content stored={bytes} storedSize={size ?? bytes.length} decoded={decoded} {...choices} />;
}

interface ContentProps extends Pick<ValueViewProps, 'binary' | 'columns'> {
  readonly stored: Uint8Array;
  readonly storedSize: number;
  readonly decoded: DecodedText | undefined;
}

function Content({ stored, storedSize, decoded, columns, ...props }: ContentProps): JSX.Element {
  const binary = storedSize <= BINARY_BYTES_MAX ? props.binary : undefined;
  const [chosen, setChosen] = useState<Form | null>(null);
  const [steps, setSteps] = useState(1);

  const reading = useReading({ stored, storedSize, decoded }, chosen);
  const { source, bytes, size, isPrefix, text, hasTree } = reading;
  const { forms, form, extension } = formsOf(reading, decoded, chosen);
  const isTree = form === 'JSON' || (form === 'Decoded' && hasTree);
  const shown = isTree ? bytes : bytes.subarray(0, steps * STEP_BYTES[form]);
  const formatted = chosen === null && binary?.format !== undefined ? formatBinary(stored, binary.format) : null;

  const choose = (choice: Form): void => {
    setChosen(choice);
    setSteps(1);
  };
  const canCopy = !isPrefix && (form === 'Hex' ? size <= COPY_HEX_BYTES_MAX : text !== null);

  return (
    <div class="value-view">
      <div class="row">
        <Switch label="Show as" choices={forms} current={formatted === null ? form : null} onChoose={choose} />
        {binary && !(isTree && formatted === null) && (
          <BinaryChoice
            label={binary.label}
            bytes={stored}
            format={chosen === null ? binary.format : undefined}
            onChoose={(format) => {
              setChosen(null);
              binary.onChoose(format);
            }}
          />
        )}
        <SizeNote storedSize={storedSize} reading={reading} isFormatted={formatted !== null} />
        <span class="row end">
          {canCopy && <CopyButton text={() => formatted ?? (form === 'Hex' ? toHex(bytes) : text!)} />}
          {!isPrefix && (
            <button type="button" class="link" onClick={() => save(bytes, extension)}>
              Save
            </button>
          )}
        </span>
      </div>

      {formatted !== null ? (
        <pre class="value-body">{formatted}</pre>
      ) : isTree ? (
        <JsonTree json={text!} formattedJson={source?.formattedJson} columns={columns} />
      ) : (
        <Plain bytes={shown} form={form} isPrefix={shown.length < size} />
      )}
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

/** The bytes that the view shows, which are either the decoded text or the stored bytes. */
interface Reading {
  /** The decoded text, unless the stored bytes are shown. */
  readonly source: DecodedText | undefined;
  readonly bytes: Uint8Array;
  readonly size: number;
  readonly isPrefix: boolean;
  /** This is null if the bytes are not valid UTF-8. */
  readonly text: string | null;
  readonly mayBeJson: boolean;
  readonly hasTree: boolean;
}

function useReading({ stored, storedSize, decoded }: ContentProps, chosen: Form | null): Reading {
  const source = chosen === null || chosen === 'Decoded' ? decoded : undefined;
  const bytes = useMemo(() => (source ? new TextEncoder().encode(source.json) : stored), [source?.json, stored]);
  const size = source ? bytes.length : storedSize;
  const isPrefix = source?.isPrefix ?? bytes.length < size;

  const text = useMemo(() => textOf(bytes, { isPrefix }), [bytes, isPrefix]);
  const mayBeJson = text !== null && !isPrefix && (source !== undefined || (!decoded && TREE_START.test(text)));
  const hasTree = useMemo(() => mayBeJson && size <= JSON_BYTES_MAX && isJson(text), [text, mayBeJson]);
  return { source, bytes, size, isPrefix, text, mayBeJson, hasTree };
}

/** Returns the forms that are offered, the one that is shown, and the extension of a saved file. */
function formsOf(
  { source, text, hasTree }: Reading,
  decoded: DecodedText | undefined,
  chosen: Form | null,
): { forms: Form[]; form: Form; extension: string } {
  const structured: Form[] = decoded ? ['Decoded'] : hasTree ? ['JSON'] : [];
  const forms: Form[] = [...structured, 'Text', 'Hex'];
  const plain = text === null || looksBinary(text) ? 'Hex' : 'Text';
  const form = chosen !== null && forms.includes(chosen) ? chosen : (structured[0] ?? plain);

  const plainExtension = plain === 'Text' && !decoded ? 'txt' : 'bin';
  return { forms, form, extension: hasTree || source ? 'json' : plainExtension };
}

function SizeNote(props: { storedSize: number; reading: Reading; isFormatted: boolean }): JSX.Element {
  const { source, size, text, mayBeJson } = props.reading;
  return (
    <span class="muted">
      {formatBytes(props.storedSize)}
      {text === null && !props.isFormatted && ' · not valid UTF-8'}
      {mayBeJson && size > JSON_BYTES_MAX && ' · too large for the JSON tree'}
      {source?.isPrefix && ' · too large to load completely in decoded form'}
    </span>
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
