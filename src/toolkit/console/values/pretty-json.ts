/** Lays out JSON for reading and editing. Numbers keep their digits, and members keep their order. */
import { type Json, JsonNumber, parseExactJson } from '../../json/exact-json.ts';

const DEPTH_MAX = 1000;
/** An object or an array stays on one line if it has at most this many characters. */
const INLINE_LENGTH_MAX = 72;
/** Without this limit, the result would grow with the product of the depth and the number of values. */
const INDENT_LEVELS_MAX = 20;

/** Returns the text unchanged if it is not JSON, or is nested too deeply. */
export function prettyJson(text: string): string {
  try {
    return block(parseExactJson(text, { depthMax: DEPTH_MAX }), 0);
  } catch {
    return text;
  }
}

/** Returns a phrase such as `unexpected "}" at line 2, column 1`, or null if the text is one JSON value. */
export function jsonProblemOf(text: string): string | null {
  try {
    parseExactJson(text, { depthMax: DEPTH_MAX });
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

function block(value: Json, depth: number): string {
  if (!isContainer(value)) return scalar(value);
  // The top level always has one member per line, so that a small schema keeps its layout when it gains a field.
  const line = inline(value, depth === 0 ? 2 : INLINE_LENGTH_MAX);
  if (line !== null) return line;
  const indent = (levels: number): string => '  '.repeat(Math.min(levels, INDENT_LEVELS_MAX));
  const lines = Array.from(membersOf(value), ([name, item]) => `${indent(depth + 1)}${name}${block(item, depth + 1)}`);
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  return `${open}\n${lines.join(',\n')}\n${indent(depth)}${close}`;
}

/** Returns null as soon as the line is too long, or has a list of objects, which reads best with one on each line. */
function inline(value: Json, lengthMax: number): string | null {
  if (lengthMax <= 0 || (typeof value === 'string' && value.length > lengthMax)) return null;
  if (!isContainer(value)) return scalar(value);
  let line = '';
  for (const [name, item] of membersOf(value)) {
    if (item instanceof Map && Array.isArray(value)) return null;
    line += `${line === '' ? '' : ', '}${name}`;
    const text = inline(item, lengthMax - line.length - 2);
    if (text === null) return null;
    line += text;
  }
  if (line.length + 2 > lengthMax) return null;
  return Array.isArray(value) ? `[${line}]` : `{${line}}`;
}

/** Yields each item with the text that precedes it, which is empty in an array. */
function* membersOf(container: Json[] | Map<string, Json>): Generator<[string, Json]> {
  for (const [name, item] of container.entries()) {
    yield [typeof name === 'string' ? `${JSON.stringify(name)}: ` : '', item];
  }
}

function isContainer(value: Json): value is Json[] | Map<string, Json> {
  return Array.isArray(value) || value instanceof Map;
}

function scalar(value: Json): string {
  return value instanceof JsonNumber ? value.text : JSON.stringify(value);
}
