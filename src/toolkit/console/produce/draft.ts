/** The editable form of a key, a value or a header's value. Converting bytes to a draft and back changes nothing. */
import { fromHex, looksBinary, textOf, toBase64, toHex } from '../values/bytes.ts';

export type Format = 'Text' | 'Hex' | 'Null';

export interface Draft {
  readonly format: Format;
  readonly text: string;
  /** Bytes that are too many for a text area. They are sent in place of `text`. */
  readonly kept?: Uint8Array;
}

export interface HeaderDraft {
  readonly name: string;
  readonly value: Draft;
}

export const EDITABLE_BYTES_MAX = { Text: 256 * 1024, Hex: 64 * 1024 };
export const EMPTY: Draft = { format: 'Text', text: '' };
export const NULL: Draft = { format: 'Null', text: '' };

export function draftOf(bytes: Uint8Array | null): Draft {
  if (bytes === null) return NULL;
  const text = textOf(bytes);
  const format = text === null || looksBinary(text) ? 'Hex' : 'Text';
  if (bytes.length > EDITABLE_BYTES_MAX[format]) return { format, text: '', kept: bytes };
  return { format, text: format === 'Hex' ? toHex(bytes) : text! };
}

/** Throws an error that begins with `subject` if the hex digits are invalid. */
export function bytesOf({ format, text, kept }: Draft, subject: string): Uint8Array | null {
  if (format === 'Null') return null;
  const bytes = kept ?? (format === 'Hex' ? fromHex(text) : new TextEncoder().encode(text));
  if (bytes === null) throw new Error(`${subject} must consist of pairs of hex digits, such as 00 ff.`);
  return bytes;
}

export function base64Of(draft: Draft, subject: string): string | null {
  const bytes = bytesOf(draft, subject);
  return bytes === null ? null : toBase64(bytes);
}

export function holds({ format, text, kept }: Draft, bytes: Uint8Array | null): boolean {
  if (format === 'Null' || bytes === null) return format === 'Null' && bytes === null;
  const held = kept ?? (format === 'Hex' ? fromHex(text) : new TextEncoder().encode(text));
  return held?.length === bytes.length && held.every((byte, index) => byte === bytes[index]);
}

/** Shows the same bytes in another format, or throws if it cannot hold them. */
export function converted(draft: Draft, format: Format, subject: string): Draft {
  if (format === 'Null') return NULL;
  const bytes = bytesOf(draft, subject) ?? new Uint8Array();
  if (bytes.length > EDITABLE_BYTES_MAX[format]) throw new Error(`${subject} is too large to edit in this format.`);
  const text = format === 'Hex' ? toHex(bytes) : textOf(bytes);
  if (text === null) throw new Error(`${subject} is not valid UTF-8, so it can only be edited as hex.`);
  return { format, text };
}

/** Returns the text as a text area reports it, which is with a line feed for every kind of line break. */
export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

/** Applies a text area's change to the original text, so that the line breaks outside the change stay as they are. */
export function withEdit(original: string, edited: string): string {
  if (!original.includes('\r')) return edited;
  const before = withLineFeeds(original);
  const shared = Math.min(before.length, edited.length);
  let prefix = 0;
  while (prefix < shared && before[prefix] === edited[prefix]) prefix++;
  let suffix = 0;
  while (prefix + suffix < shared && before.at(-1 - suffix) === edited.at(-1 - suffix)) suffix++;
  const originalIndex = (count: number): number => {
    let index = 0;
    for (let seen = 0; seen < count; seen++) index += original.startsWith('\r\n', index) ? 2 : 1;
    return index;
  };
  const inserted = edited.slice(prefix, edited.length - suffix);
  const head = original.slice(0, originalIndex(prefix));
  const rest =
    (original.includes('\r\n') ? inserted.replaceAll('\n', '\r\n') : inserted) +
    original.slice(originalIndex(before.length - suffix));
  // A carriage return and a line feed that become neighbours must remain two line breaks.
  return head.endsWith('\r') && rest.startsWith('\n') ? `${head}\r${rest}` : head + rest;
}
