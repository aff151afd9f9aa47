/** Reads and prints JSON as Avro's Java library does. A schema's id and GUID depend on the printed text. */
import { type Json, JsonNumber, parseExactJson } from '../../json/exact-json.ts';
import { JsonLimitError, JsonSyntaxError } from '../../json/json-reader.ts';
import { SchemaError } from '../parsed-schema.ts';

export function parseSchemaJson(text: string, depthMax: number): Json {
  let json: Json;
  try {
    json = parseExactJson(text, { depthMax, comments: true });
  } catch (error) {
    if (error instanceof JsonLimitError) throw new SchemaError(`The schema has ${error.message}.`);
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw new SchemaError(`The schema is not valid JSON: ${error.message}.${hintOnSyntax(text)}`);
  }
  if (endsWithComment(text)) {
    throw new SchemaError('Avro allows no comment after the end of the schema. Move the comment, or remove it.');
  }
  return json;
}

function hintOnSyntax(text: string): string {
  if (/^\s*[a-z]+\s*$/.test(text)) return ' The name of a type needs quotes, as in "string".';
  if (/^\s*["[{]/.test(text) || !/\b(?:syntax\s*=\s*["']proto|message\s+\w+\s*\{)/.test(text)) return '';
  return ' It looks like a .proto file, but the type of a schema defaults to AVRO. Set the type to PROTOBUF.';
}

/** The text must be valid JSON with comments, which keeps the search linear. */
function endsWithComment(text: string): boolean {
  if (!text.includes('//') && !text.includes('/*')) return false;
  const end = text.trimEnd().length;
  for (const found of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\/\/[^\r\n]*|\/\*[\s\S]*?\*\//g)) {
    if (found.index + found[0].length >= end) return found[0].startsWith('/');
  }
  return false;
}

export function isIntegerLiteral({ text }: JsonNumber): boolean {
  return !/[.eE]/.test(text);
}

/** Returns the value of an integer literal that fits in 32 bits, and null for any other JSON value. */
export function int32Of(json: Json | undefined): number | null {
  if (!(json instanceof JsonNumber) || !isIntegerLiteral(json)) return null;
  const value = Number(json.text);
  return (value | 0) === value ? value | 0 : null;
}

/** Returns what Java makes of a double: a number such as `1.0E7`, or a string such as `"NaN"`. */
export function javaDouble(value: number): JsonNumber | string {
  if (!Number.isFinite(value)) return String(value);
  const size = Math.abs(value);
  const withPoint = (digits: string): string => (digits.includes('.') ? digits : `${digits}.0`);
  if (size === 0) return new JsonNumber(Object.is(value, -0) ? '-0.0' : '0.0');
  if (size >= 1e-3 && size < 1e7) return new JsonNumber(withPoint(String(value)));
  // Java prints at least two digits, which changes only Double.MIN_VALUE, from 5e-324 to 4.9E-324.
  const [digits, exponent] = value.toExponential(size === Number.MIN_VALUE ? 1 : undefined).split('e');
  return new JsonNumber(`${withPoint(digits!)}E${Number(exponent)}`);
}

/** Java writes the hexadecimal digits of an escape in upper case. */
export function printString(text: string): string {
  const json = JSON.stringify(text);
  if (!json.includes('\\u')) return json;
  return json.replace(/\\(?:u(.{4})|.)/g, (all, code?: string) => (code ? `\\u${code.toUpperCase()}` : all));
}

export function printJson(json: Json, sortsNames = false): string {
  if (typeof json === 'string') return printString(json);
  if (json instanceof JsonNumber) {
    if (isIntegerLiteral(json)) return json.text === '-0' ? '0' : json.text;
    const double = javaDouble(Number(json.text));
    return typeof double === 'string' ? `"${double}"` : double.text;
  }
  if (Array.isArray(json)) return `[${json.map((item) => printJson(item, sortsNames)).join(',')}]`;
  return json instanceof Map ? `{${printMembers(json, sortsNames).slice(1)}}` : String(json);
}

/** Prints each member of an object after a comma. */
export function printMembers(members: ReadonlyMap<string, Json>, sortsNames: boolean): string {
  let text = '';
  for (const name of sortsNames ? [...members.keys()].sort() : members.keys()) {
    text += `,${printString(name)}:${printJson(members.get(name) ?? null, sortsNames)}`;
  }
  return text;
}
