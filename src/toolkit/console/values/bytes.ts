/** Converts between bytes and the forms in which the console shows them. */
import { printable } from '../../../base/printable.ts';
import { readableJson } from './json-escapes.ts';
import { isJson } from './json-nodes.ts';

const PREVIEW_BYTES = 300;
const PREVIEW_HEX_BYTES = 32;
const JSON_START = /^(?:[\s[{]*"|\s*\[[\s[]*(?:-?[\d.]+|true|false|null)\s*,)/;
/** `String.fromCharCode` takes each byte as an argument, and the stack limits their number. */
const BASE64_STEP_BYTES = 8192;

export function fromBase64(base64: string): Uint8Array {
  // The loop below blocks the tab for a large record, so it is only for browsers that lack the native decoder.
  const native = Uint8Array as { fromBase64?: (base64: string) => Uint8Array };
  if (native.fromBase64 !== undefined) return native.fromBase64(base64);
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = binary.charCodeAt(index);
  return bytes;
}

export function toBase64(bytes: Uint8Array): string {
  let binary = '';
  for (let start = 0; start < bytes.length; start += BASE64_STEP_BYTES) {
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(start, start + BASE64_STEP_BYTES));
  }
  return btoa(binary);
}

/** Returns null unless the bytes are UTF-8. A prefix may end inside a character, which is then left out. */
export function textOf(bytes: Uint8Array, { isPrefix = false } = {}): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: isPrefix });
  } catch {
    return null;
  }
}

/** Detects data that is valid UTF-8 by chance, such as a big-endian integer or a small Avro record. */
export function looksBinary(text: string): boolean {
  const sample = text.slice(0, 1000);
  return sample.replace(/[\P{Cc}\t\n\r]/gu, '').length > sample.length / 8;
}

/** Escapes what `printable` escapes, and also the characters that have no width and would go unnoticed. */
export function visible(text: string): string {
  return printable(text).replace(/[\u200b\u2060\ufeff]/g, (character) => `\\u${character.charCodeAt(0).toString(16)}`);
}

export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/** Returns null unless the text consists of pairs of hex digits, with any white space between the pairs. */
export function fromHex(text: string): Uint8Array | null {
  const groups = text.split(/\s+/).map((group) => group.replace(/^0x/i, ''));
  if (groups.some((group) => group.length % 2 === 1 || /[^0-9a-f]/i.test(group))) return null;
  return Uint8Array.from(groups.join('').match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}

/** Formats 8 bytes per line, with their offset and their ASCII characters. Such a line fits a narrow window. */
export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let start = 0; start < bytes.length; start += 8) {
    const line = bytes.subarray(start, start + 8);
    const ascii = String.fromCharCode(...line).replace(/[^ -~]/g, '.');
    lines.push(`${start.toString(16).padStart(8, '0')}  ${toHex(line).padEnd(23)}  ${ascii}`);
  }
  return lines.join('\n');
}

/** Returns one line for a table row. `size` is the full size, if `bytes` is only the beginning. */
export function previewOf(bytes: Uint8Array | null, size = bytes?.length ?? 0): string {
  if (bytes === null) return 'null';
  if (size === 0) return '(empty)';
  const isPrefix = size > Math.min(bytes.length, PREVIEW_BYTES);
  const text = textOf(bytes.subarray(0, PREVIEW_BYTES), { isPrefix });
  if (text === null || looksBinary(text)) {
    return `0x${toHex(bytes.subarray(0, PREVIEW_HEX_BYTES)).replaceAll(' ', '')}${size > PREVIEW_HEX_BYTES ? '…' : ''}`;
  }
  // In other text, such as a Windows path, a backslash does not begin an escape.
  const hasEscapes = text.includes('\\') && (isPrefix ? JSON_START.test(text) : isJson(text));
  return previewOfText(hasEscapes ? readableJson(text) : text, { isPrefix });
}

export function previewOfText(text: string, { isPrefix }: { isPrefix: boolean }): string {
  return `${visible(text.replace(/[\t\n\r][\t\n\r ]*/g, ' '))}${isPrefix ? '…' : ''}`;
}
