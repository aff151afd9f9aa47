/**
 * A record as one line of JSON, for the HTTP API, `--json`, pipes and seed files. The conversion keeps every byte.
 *
 *     {"topic":"orders","partition":0,"offset":7,"timestamp":1700000000000,"key":"a","value":{"total":12},"headers":{}}
 *
 * - A key or value that is a JSON object or array on one line appears as it is stored. Other text is a string, and
 *   bytes that are not UTF-8 are in `keyBase64` or `valueBase64`.
 * - `headers` is an object of strings. If that would lose a repeated name, the order or binary data, it is a list of
 *   `{"name":…,"value":…}` or `{"name":…,"valueBase64":…}`. Input may also use `[name, value]` pairs.
 * - On input, only `value` is required. A record with an `offset` was read from a topic, so its `topic`, `partition` and
 *   `offset` describe its origin and do not decide where it is written.
 *
 * These functions work on text, because a parsed value would already have lost the digits of an integer beyond 2^53.
 * The output contains no character that a terminal acts on.
 */
import { isUtf8 } from 'node:buffer';
import { errorMessage } from '../../base/error-text.ts';
import { type Long, toLong } from '../../base/long.ts';
import { printable } from '../../base/printable.ts';
import { TestkitError } from '../api/errors.ts';
import type { RecordData } from '../api/records.ts';
import { fieldSuggestion, quoted } from '../checked-input.ts';
import { type EncodedRecord, isTimestamp, NO_HEADERS, PARTITION_MAX, TIMESTAMP_RULE } from './encoded-record.ts';
import { membersOf, partsOf, stringOf, withoutWhitespace } from './json-source.ts';

type Headers = RecordData['rawHeaders'];
/** The source text of an object's members, by name. */
type Fields = ReadonlyMap<string, string>;

const CONTENT_FIELDS = ['key', 'value', 'headers', 'partition', 'timestamp', 'keyBase64', 'valueBase64'];
const ORIGIN_FIELDS = ['topic', 'offset', 'transaction'];
const HEADER_FIELDS = ['name', 'value', 'valueBase64'];
const EXAMPLE = '{"key":"a","value":{"total":12}}';

export function recordToJson(record: RecordData): string {
  const { topic, partition, offset, transaction } = record;
  const position = `"topic":${jsonString(topic)},"partition":${partition},"offset":${offset}`;
  const timestamp = `"timestamp":${record.exactTimestamp ?? record.timestamp}`;
  const state = transaction === undefined ? '' : `,"transaction":"${transaction}"`;
  return `{${position},${timestamp},${contentJson(record, record.rawHeaders)}${state}}`;
}

export function newRecordToJson(record: EncodedRecord): string {
  const partition = record.partition === undefined ? '' : `,"partition":${record.partition}`;
  const timestamp = record.timestamp === undefined ? '' : `,"timestamp":${record.timestamp}`;
  return `{${contentJson(record, record.headers)}${partition}${timestamp}}`;
}

/**
 * Parses one record to produce. The message of the TestkitError begins with `subject`, such as "line 3". With
 * `keepsPartition`, the partition also applies to a record that has an offset.
 */
export function newRecordFromJson(text: string, subject: string, { keepsPartition = false } = {}): EncodedRecord {
  assertJson(text, subject);
  return newRecordOf(text.trim(), subject, keepsPartition);
}

/** Parses a JSON array of records to produce. */
export function newRecordsFromJson(text: string, subject: string): EncodedRecord[] {
  return elementsOf(text, subject).map((source, index) => newRecordOf(source, `${subject}: records[${index}]`));
}

/** Parses a JSON array of results of `recordToJson`. */
export function recordsFromJson(text: string, subject: string): RecordData[] {
  return elementsOf(text, subject).map((source) => {
    const fields = new Map(membersOf(source));
    const timestamp = timestampOf(fields.get('timestamp') ?? '-1', subject);
    const transaction = fields.get('transaction');
    return {
      topic: stringOf(fields.get('topic') ?? '""'),
      partition: Number(fields.get('partition')),
      offset: Number(fields.get('offset')),
      timestamp: Number(timestamp),
      key: bytesIn(fields, 'key', subject),
      value: bytesIn(fields, 'value', subject),
      rawHeaders: headersOf(fields.get('headers'), subject),
      ...(typeof timestamp === 'bigint' ? { exactTimestamp: timestamp } : {}),
      ...(transaction === undefined ? {} : { transaction: transaction === '"open"' ? 'open' : 'aborted' }),
    };
  });
}

function contentJson({ key, value }: Pick<RecordData, 'key' | 'value'>, headers: Headers): string {
  return `${memberJson('key', key, textJson)},${memberJson('value', value, textJson)},"headers":${headersJson(headers)}`;
}

function memberJson(name: string, bytes: Buffer | null, format: (text: string) => string): string {
  if (bytes === null) return `"${name}":null`;
  return isUtf8(bytes) ? `"${name}":${format(bytes.toString())}` : `"${name}Base64":"${bytes.toString('base64')}"`;
}

function textJson(text: string): string {
  const ends = `${text[0]}${text.at(-1)}`;
  return (ends === '{}' || ends === '[]') && printable(text) === text && isJson(text) ? text : jsonString(text);
}

function jsonString(text: string): string {
  return printable(JSON.stringify(text));
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function headersJson(headers: Headers): string {
  if (headers.length === 0) return '{}';
  // A JavaScript program that parses the object would move numeric names to the front.
  const fitsObject =
    new Set(headers.map(([name]) => name)).size === headers.length &&
    headers.every(([name, value]) => !/^\d+$/.test(name) && (value === null || isUtf8(value)));
  if (!fitsObject) {
    return `[${headers.map(([name, value]) => `{"name":${jsonString(name)},${memberJson('value', value, jsonString)}}`)}]`;
  }
  return `{${headers.map(([name, value]) => `${jsonString(name)}:${value === null ? null : jsonString(value.toString())}`)}}`;
}

function invalid(subject: string, problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `${subject}: ${problem}`);
}

function assertJson(text: string, subject: string): void {
  try {
    JSON.parse(text);
  } catch (error) {
    throw invalid(
      subject,
      `this is not valid JSON (${printable(errorMessage(error))}). A record looks like ${EXAMPLE}.`,
    );
  }
}

function elementsOf(text: string, subject: string): string[] {
  assertJson(text, subject);
  if (!text.trimStart().startsWith('[')) throw invalid(subject, `expected an array of records, such as [${EXAMPLE}].`);
  return partsOf(text);
}

function newRecordOf(source: string, subject: string, keepsPartition = false): EncodedRecord {
  if (!source.startsWith('{')) throw invalid(subject, `a record must be an object, such as ${EXAMPLE}.`);
  const fields = new Map(membersOf(source));
  const hasValue = fields.has('value') || fields.has('valueBase64');
  for (const name of fields.keys()) {
    if (CONTENT_FIELDS.includes(name) || ORIGIN_FIELDS.includes(name)) continue;
    const advice = hasValue ? '' : ` Put the record's data in "value", as in ${EXAMPLE}.`;
    throw invalid(subject, `a record has no field ${quoted(name)}.${fieldSuggestion(name, CONTENT_FIELDS)}${advice}`);
  }
  if (!hasValue) throw invalid(subject, '"value" is required. Use null for a tombstone.');
  const partition = fields.has('offset') && !keepsPartition ? 'null' : (fields.get('partition') ?? 'null');
  const timestamp = fields.get('timestamp') ?? 'null';
  return {
    key: bytesIn(fields, 'key', subject),
    value: bytesIn(fields, 'value', subject),
    headers: headersOf(fields.get('headers'), subject),
    ...(partition === 'null' ? {} : { partition: partitionIn(partition, subject) }),
    ...(timestamp === 'null' ? {} : { timestamp: timestampOf(timestamp, subject) }),
  };
}

function partitionIn(source: string, subject: string): number {
  const partition = Number(source);
  if (Number.isInteger(partition) && partition >= 0 && partition <= PARTITION_MAX) return partition;
  throw invalid(subject, `"partition" must be a whole number from 0 to ${PARTITION_MAX}, not ${shown(source)}.`);
}

function timestampOf(source: string, subject: string): Long {
  const timestamp = /^\d{16,19}$/.test(source) ? BigInt(source) : Number(source);
  if (!isTimestamp(timestamp)) throw invalid(subject, `"timestamp" ${TIMESTAMP_RULE}, not ${shown(source)}.`);
  return typeof timestamp === 'bigint' ? toLong(timestamp) : timestamp;
}

function shown(source: string): string {
  if (source.startsWith('"')) return quoted(stringOf(source));
  return quoted(source).slice(1, -1);
}

function bytesIn(fields: Fields, name: 'key' | 'value', subject: string): Buffer | null {
  const encoded = fields.get(`${name}Base64`);
  if (encoded === undefined) return bytesOf(fields.get(name) ?? 'null');
  if (fields.has(name)) throw invalid(subject, `"${name}" and "${name}Base64" cannot be combined.`);
  if (encoded === 'null') return null;
  const text = encoded.startsWith('"') ? stringOf(encoded) : null;
  const bytes = Buffer.from(text ?? '', 'base64');
  // Buffer.from skips what it cannot decode, so the text is valid only if the bytes encode to it again.
  const unpadded = text
    ?.replace(/={1,2}$/, '')
    .replaceAll('+', '-')
    .replaceAll('/', '_');
  if (bytes.toString('base64url') === unpadded) return bytes;
  throw invalid(subject, `"${name}Base64" must be a string in base64, not ${shown(encoded)}.`);
}

function bytesOf(source: string): Buffer | null {
  if (source === 'null') return null;
  if (source.startsWith('"')) return Buffer.from(stringOf(source));
  // The indentation of a formatted document belongs to the document and not to the record.
  return Buffer.from(/[\n\r\t]/.test(source) ? withoutWhitespace(source) : source);
}

function headersOf(source: string | undefined, subject: string): Headers {
  if (source === undefined || source === 'null' || source === '{}') return NO_HEADERS;
  if (source.startsWith('{')) return membersOf(source).map(([name, value]) => [name, bytesOf(value)]);
  if (!source.startsWith('[')) throw invalid(subject, '"headers" must be an object, such as {"source":"test"}.');
  return partsOf(source).map((header, index) => {
    const pair = header.startsWith('[') ? partsOf(header) : [];
    if (pair.length === 2 && pair[0]!.startsWith('"')) return [stringOf(pair[0]!), bytesOf(pair[1]!)];
    const fields = new Map(header.startsWith('{') ? membersOf(header) : []);
    const name = fields.get('name');
    if (name?.startsWith('"') && fields.size === 2 && [...fields.keys()].every((key) => HEADER_FIELDS.includes(key))) {
      return [stringOf(name), bytesIn(fields, 'value', subject)];
    }
    throw invalid(subject, `headers[${index}] must look like {"name":"source","value":"test"} or ["source","test"].`);
  });
}
