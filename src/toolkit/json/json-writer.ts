/** Writes JSON in steps, so that a large text neither blocks the event loop nor has to be in memory as a whole. */
import { printable } from '../../base/printable.ts';
import { NO_STEPS, type Steps } from '../../base/steps.ts';
import { BYTES_PER_STEP, characterStart } from './json-literals.ts';

/** A writer appends to the text. The caller may take the text away between two steps. */
export interface JsonOutput {
  text: string;
}

/** Writes plain data as JSON.stringify does, except that a Buffer becomes a string in base64. */
export function* writeJson(value: unknown, output: JsonOutput): Steps<void> {
  if (isSmall(value)) output.text += JSON.stringify(value) ?? 'null';
  else if (typeof value === 'string') yield* writeString(value, output);
  else if (Buffer.isBuffer(value)) yield* writeBase64(value, output);
  else if (Array.isArray(value)) {
    for (let start = 0; start < value.length; start += SMALL.items) {
      const items = value.slice(start, start + SMALL.items);
      output.text += start === 0 ? '[' : ',';
      // One call for several items is faster.
      if (items.every(isSmall)) output.text += JSON.stringify(items).slice(1, -1);
      else
        for (const [index, item] of items.entries()) {
          if (index > 0) output.text += ',';
          yield* writeJson(item, output);
        }
      if (output.text.length >= BYTES_PER_STEP) yield;
    }
    output.text += ']';
  } else {
    let separator = '{';
    for (const [name, item] of Object.entries(value as object)) {
      if (item === undefined) continue;
      output.text += `${separator}${JSON.stringify(name)}:`;
      separator = ',';
      yield* writeJson(item, output);
    }
    output.text += separator === '{' ? '{}' : '}';
  }
  if (output.text.length >= BYTES_PER_STEP) yield;
}

const SMALL = { items: 32, length: 1024 } as const;

function isSmall(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return isShortScalar(value);
  if (Buffer.isBuffer(value)) return false;
  const items = Array.isArray(value) ? value : Object.values(value);
  return items.length <= SMALL.items && items.every(isShortScalar);
}

function isShortScalar(value: unknown): boolean {
  return typeof value === 'string' ? value.length <= SMALL.length : typeof value !== 'object' || value === null;
}

/** Writes text or valid UTF-8 as a string, with an escape for every character that a terminal acts on. */
export function writeString(text: string | Buffer, output: JsonOutput): Steps<void> {
  if (text.length > BYTES_PER_STEP) return writeLongString(text, output);
  output.text += stringLiteral(text.toString());
  return NO_STEPS;
}

function* writeLongString(text: string | Buffer, output: JsonOutput): Steps<void> {
  output.text += '"';
  yield* writeParts(text, output, (part) => stringLiteral(part).slice(1, -1));
  output.text += '"';
}

export function stringLiteral(text: string): string {
  // Most text has nothing to escape, and one test for that is much faster than the two conversions.
  return /[^ !#-[\]-~]/.test(text) ? printable(JSON.stringify(text)) : `"${text}"`;
}

/** Writes text or valid UTF-8. */
export function writeText(text: string | Buffer, output: JsonOutput): Steps<void> {
  if (text.length > BYTES_PER_STEP) return writeParts(text, output, (part) => part);
  output.text += text.toString();
  return NO_STEPS;
}

/** No part that `convert` receives ends inside a character. */
function* writeParts(text: string | Buffer, output: JsonOutput, convert: (part: string) => string): Steps<void> {
  for (let start = 0; start < text.length;) {
    if (start > 0) yield;
    let end = start + BYTES_PER_STEP;
    if (typeof text !== 'string') end = characterStart(text, end);
    else if ((text.codePointAt(end - 1) ?? 0) > 0xffff) end++;
    output.text += convert(typeof text === 'string' ? text.slice(start, end) : text.toString('utf8', start, end));
    start = end;
  }
}

/** The parts need no padding between them, because BYTES_PER_STEP is a multiple of 3. */
export function* writeBase64(bytes: Buffer, output: JsonOutput): Steps<void> {
  output.text += '"';
  for (let start = 0; start < bytes.length; start += BYTES_PER_STEP) {
    if (start > 0) yield;
    output.text += bytes.toString('base64', start, start + BYTES_PER_STEP);
  }
  output.text += '"';
}
