/**
 * Writes a record in the JSON form that `record-json.ts` describes. A key or value that appears as JSON is copied byte
 * for byte, so it may hold characters that a terminal acts on. Everywhere else, those are escaped.
 */
import { isUtf8 } from 'node:buffer';
import { printable } from '../../../base/printable.ts';
import { CHEAP_ITEMS_PER_STEP, NO_STEPS, runToCompletion, type Steps } from '../../../base/steps.ts';
import { BYTES_PER_STEP, hasLineBreak, withoutWhitespace } from '../../json/json-literals.ts';
import { JsonLimitError, JsonReader, JsonSyntaxError } from '../../json/json-reader.ts';
import { type JsonOutput, stringLiteral, writeBase64, writeString, writeText } from '../../json/json-writer.ts';
import type { RecordData, RecordEncoding } from '../../public/records.ts';
import type { EncodedRecord } from './encoded-record.ts';

type Headers = RecordData['rawHeaders'];

/** The limit on the nesting of a key or value. Parsers in other languages refuse or fail on deeper documents. */
export const DEPTH_MAX = 1000;

export function recordToJson(record: RecordData, encoding?: RecordEncoding): string {
  const output = { text: '' };
  runToCompletion(writeRecord(record, output, encoding));
  return output.text;
}

export function* writeRecord(record: RecordData, output: JsonOutput, encoding?: RecordEncoding): Steps<void> {
  const { topic, partition, offset, transaction } = record;
  output.text += `{"topic":${stringLiteral(topic)},"partition":${partition},"offset":${offset},"timestamp":${record.exactTimestamp ?? record.timestamp},`;
  const isFixed = encoding === 'base64';
  yield* isFixed ? writeBase64Content(record, output) : writeContent(record, output);
  if (isFixed || transaction !== undefined) output.text += `,"transaction":${JSON.stringify(transaction ?? null)}`;
  if ((record.decodedKeyJson ?? record.keyError) !== undefined) yield* writeDecoded('key', record, output, isFixed);
  if ((record.decodedValueJson ?? record.valueError) !== undefined)
    yield* writeDecoded('value', record, output, isFixed);
  output.text += '}';
}

function* writeDecoded(field: 'key' | 'value', record: RecordData, output: JsonOutput, isFixed: boolean): Steps<void> {
  const name = field === 'key' ? 'decodedKey' : 'decodedValue';
  const [schema, json, error] = [record[`${field}Schema`], record[`${name}Json`], record[`${field}Error`]];
  if (schema !== undefined) output.text += `,"${field}Schema":${printable(JSON.stringify(schema))}`;
  if (error !== undefined) {
    output.text += `,"${field}Error":`;
    yield* writeString(error, output);
  }
  if (json === undefined) return;
  output.text += isFixed ? `,"${name}Json":` : `,"${name}":`;
  if (isFixed) yield* writeString(json, output);
  // The payload of a JSON schema may be formatted, but a record must stay on one line.
  else yield* writeText(/[\r\n]/.test(json) ? yield* withoutWhitespace(Buffer.from(json)) : json, output);

  const logicalName = field === 'key' ? 'logicalKeyJson' : 'logicalValueJson';
  if (!isFixed || record[logicalName] === undefined) return;
  output.text += `,"${logicalName}":`;
  yield* writeString(record[logicalName], output);
}

/** The parser finds the same bytes and the same `Input` in the result. */
export function newRecordToJson(record: EncodedRecord): string {
  const output = { text: '' };
  runToCompletion(writeNewContent('key', record, output));
  runToCompletion(writeNewContent('value', record, output));
  runToCompletion(writeHeadersMember(record.headers, output));
  const partition = record.partition === undefined ? '' : `,"partition":${record.partition}`;
  const timestamp = record.timestamp === undefined ? '' : `,"timestamp":${record.timestamp}`;
  return `{${output.text}${partition}${timestamp}}`;
}

function* writeNewContent(field: 'key' | 'value', record: EncodedRecord, output: JsonOutput): Steps<void> {
  const [bytes, input] = [record[field], record[`${field}Input`]];
  const decodedName = field === 'key' ? 'decodedKey' : 'decodedValue';
  if (bytes === null || input === undefined) yield* writeBase64Member(`"${field}Base64":`, bytes, output);
  else if (input.form === 'text') yield* writeMember(field, bytes, output, writeString);
  else if (input.form === 'json') yield* writeMember(field, bytes, output, writeText);
  else {
    if (input.json !== undefined) output.text += `"${field}":${JSON.stringify(bytes.toString())},`;
    yield* writeMember(decodedName, input.json ?? bytes, output, writeText);
  }
  if (input?.needsSchema !== undefined) output.text += `,"${field}Error":${JSON.stringify(input.needsSchema)}`;
  if (input?.message !== undefined) output.text += `,"${field}Schema":${JSON.stringify({ message: input.message })}`;
  output.text += ',';
}

function* writeContent({ key, value, rawHeaders }: RecordData, output: JsonOutput): Steps<void> {
  yield* writeMember('key', key, output, mayBeDocument(key) && (yield* isJson(key)) ? writeText : writeString);
  output.text += ',';
  yield* writeMember('value', value, output, mayBeDocument(value) && (yield* isJson(value)) ? writeText : writeString);
  output.text += ',';
  yield* writeHeadersMember(rawHeaders, output);
}

function writeHeadersMember(headers: Headers, output: JsonOutput): Steps<void> {
  output.text += headers.length === 0 ? '"headers":{}' : '"headers":';
  return headers.length === 0 ? NO_STEPS : writeHeaders(headers, output);
}

function* writeBase64Content({ key, value, rawHeaders }: RecordData, output: JsonOutput): Steps<void> {
  yield* writeBase64Member('"keyBase64":', key, output);
  yield* writeBase64Member(',"valueBase64":', value, output);
  output.text += ',"headers":[';
  for (const [index, [name, item]] of rawHeaders.entries()) {
    output.text += index === 0 ? '{"name":' : ',{"name":';
    yield* writeString(name, output);
    yield* writeBase64Member(',"valueBase64":', item, output);
    output.text += '}';
    if (output.text.length >= BYTES_PER_STEP) yield;
  }
  output.text += ']';
}

function* writeBase64Member(prefix: string, bytes: Buffer | null, output: JsonOutput): Steps<void> {
  output.text += prefix;
  if (bytes === null) output.text += 'null';
  else yield* writeBase64(bytes, output);
}

function writeMember(
  name: string,
  bytes: Buffer | null,
  output: JsonOutput,
  write: (text: Buffer, output: JsonOutput) => Steps<void>,
): Steps<void> {
  if (bytes === null) {
    output.text += `"${name}":null`;
    return NO_STEPS;
  }
  const isText = isUtf8(bytes);
  output.text += isText ? `"${name}":` : `"${name}Base64":`;
  return isText ? write(bytes, output) : writeBase64(bytes, output);
}

/** If such a text is JSON, parsing it as a key or value gives the same bytes again. */
function mayBeDocument(text: Buffer | null): text is Buffer {
  if (text === null) return false;
  const [first, last] = [text[0], text[text.length - 1]];
  return ((first === 0x7b && last === 0x7d) || (first === 0x5b && last === 0x5d)) && !hasLineBreak(text);
}

function* isJson(text: Buffer): Steps<boolean> {
  const reader = new JsonReader(text, { depthMax: DEPTH_MAX });
  try {
    yield* reader.value();
    reader.assertEnd();
    return true;
  } catch (error) {
    if (error instanceof JsonSyntaxError || error instanceof JsonLimitError) return false;
    throw error;
  }
}

function* writeHeaders(headers: Headers, output: JsonOutput): Steps<void> {
  const isObject = yield* fitsObject(headers);
  let separator = isObject ? '{' : '[';
  for (const [name, value] of headers) {
    output.text += isObject ? separator : `${separator}{"name":`;
    separator = ',';
    yield* writeString(name, output);
    output.text += isObject ? ':' : ',';
    if (!isObject) yield* writeMember('value', value, output, writeString);
    else if (value === null) output.text += 'null';
    else yield* writeString(value, output);
    if (!isObject) output.text += '}';
    if (output.text.length >= BYTES_PER_STEP) yield;
  }
  output.text += isObject ? '}' : ']';
}

function* fitsObject(headers: Headers): Steps<boolean> {
  const names = new Set<string>();
  for (const [name, value] of headers) {
    // A JavaScript program that parses the object would move numeric names to the front.
    if (names.has(name) || /^\d+$/.test(name) || (value !== null && !isUtf8(value))) return false;
    if (names.add(name).size % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  return true;
}
