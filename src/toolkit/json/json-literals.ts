/** Converts the source of JSON values in steps. Every function here requires a source that JsonReader has returned. */
import type { Steps } from '../../base/steps.ts';

export const QUOTE = 0x22;
export const BACKSLASH = 0x5c;
export const BYTES_PER_STEP = 48 * 1024;
const SURROGATE_PAIR = /^\\ud[89ab]..\\ud[c-f]/i;
const UNICODE_ESCAPE_BYTES = 6;

export function isWhitespace(byte: number): boolean {
  return byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09);
}

export function hasLineBreak(source: Buffer): boolean {
  return source.includes(0x0a) || source.includes(0x0d);
}

/** Returns the first position at or after `position` at which a character of valid UTF-8 begins. */
export function characterStart(bytes: Buffer, position: number): number {
  let start = Math.min(position, bytes.length);
  while (start < bytes.length && (bytes[start]! & 0xc0) === 0x80) start++;
  return start;
}

/** Returns the UTF-8 of a string literal's value. Without escapes, it shares its memory with the literal. */
export function* bytesOfLiteral(literal: Buffer): Steps<Buffer> {
  const content = literal.subarray(1, -1);
  if (!content.includes(BACKSLASH)) return content;
  // No escape is shorter than its UTF-8.
  const bytes = Buffer.allocUnsafe(content.length);
  let length = 0;
  for (let start = 0; start < content.length;) {
    if (start > 0) yield;
    const end = stepEnd(content, start);
    length += bytes.write(JSON.parse(`"${content.toString('utf8', start, end)}"`), length);
    start = end;
  }
  return bytes.subarray(0, length);
}

export function* textOfLiteral(literal: Buffer): Steps<string> {
  if (literal.length <= BYTES_PER_STEP) return JSON.parse(literal.toString());
  const bytes = yield* bytesOfLiteral(literal);
  let text = '';
  for (let start = 0; start < bytes.length;) {
    yield;
    const end = characterStart(bytes, start + BYTES_PER_STEP);
    text += bytes.toString('utf8', start, end);
    start = end;
  }
  return text;
}

/** A step ends neither inside an escape, nor between the escapes of a surrogate pair. */
function stepEnd(content: Buffer, start: number): number {
  if (content.length - start <= BYTES_PER_STEP) return content.length;
  let end = start;
  let last = start;
  while (end < start + BYTES_PER_STEP) {
    last = end;
    end += content[end] !== BACKSLASH ? 1 : content[end + 1] === 0x75 ? UNICODE_ESCAPE_BYTES : 2;
  }
  const isInPair = SURROGATE_PAIR.test(content.toString('latin1', last, last + 2 * UNICODE_ESCAPE_BYTES));
  return isInPair ? end + UNICODE_ESCAPE_BYTES : characterStart(content, end);
}

export function* withoutWhitespace(source: Buffer): Steps<Buffer> {
  const bytes = Buffer.allocUnsafe(source.length);
  let length = 0;
  let isInString = false;
  let isEscaped = false;
  for (let start = 0; start < source.length; start += BYTES_PER_STEP) {
    if (start > 0) yield;
    const end = Math.min(start + BYTES_PER_STEP, source.length);
    for (let position = start; position < end; position++) {
      const byte = source[position]!;
      if (byte === QUOTE && !isEscaped) isInString = !isInString;
      isEscaped = byte === BACKSLASH && !isEscaped;
      if (isInString || !isWhitespace(byte)) bytes[length++] = byte;
    }
  }
  return bytes.subarray(0, length);
}

/** Accepts both alphabets, with or without padding. Returns null if the value is not a string in base64. */
export function* bytesOfBase64(source: Buffer): Steps<Buffer | null> {
  if (source[0] !== QUOTE) return null;
  const encoded = yield* bytesOfLiteral(source);
  const bytes = Buffer.allocUnsafe(Math.ceil((encoded.length * 3) / 4));
  let length = 0;
  for (let start = 0; start < encoded.length; start += BYTES_PER_STEP) {
    if (start > 0) yield;
    const text = encoded.toString('latin1', start, start + BYTES_PER_STEP);
    const unpadded = start + BYTES_PER_STEP < encoded.length ? text : text.replace(/={1,2}$/, '');
    const end = length + bytes.write(unpadded, length, 'base64');
    // Node skips what it cannot decode, so the text is valid only if the bytes encode to it again.
    if (bytes.toString('base64url', length, end) !== unpadded.replaceAll('+', '-').replaceAll('/', '_')) return null;
    length = end;
  }
  return bytes.subarray(0, length);
}
