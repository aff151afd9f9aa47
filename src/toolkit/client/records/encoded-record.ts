/** Validates the records that a caller wants to produce, and converts their keys, values and headers to bytes. */
import * as v from 'valibot';
import { errorMessage } from '../../../base/error-text.ts';
import { LONG_MAX, type Long, toLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { NewRecord, RecordData } from '../../public/records.ts';
import type { ProduceOptions } from '../../public/schemas.ts';
import { integer } from '../checked-input.ts';
import { isPlainJson, jsonTextOf } from '../schemas/javascript-values.ts';

/** A NewRecord whose content is bytes. */
export interface EncodedRecord extends NewRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: RecordData['rawHeaders'];
  readonly timestamp?: Long;
  /** These are absent for bytes. */
  readonly keyInput?: Input | undefined;
  readonly valueInput?: Input | undefined;
  /** The topic of a line that a reader printed. */
  readonly origin?: string;
}

/** Assigning the optional fields is much faster than spreading them, which matters for every record of a long input. */
export type RecordDraft = { -readonly [Field in keyof EncodedRecord]: EncodedRecord[Field] };

/** How a key or value was given, from which `input-to-encode.ts` decides whether a schema encodes it. */
export interface Input {
  /** `typed` is text of a command, which may be JSON. `text` is a string, and `json` is any other JSON value. */
  readonly form: 'typed' | 'text' | 'json' | 'decoded';
  /** The JSON text for a schema, if that is not what is written without one. */
  readonly json?: Buffer;
  /** The Protobuf message as which it was read. */
  readonly message?: string;
  /** The Avro record as which it was read. */
  readonly recordName?: string;
  /** Says why it cannot be written without a schema, as the rest of a sentence that begins with the field. */
  readonly needsSchema?: string;
}

export const TYPED: Input = { form: 'typed' };
export const TEXT: Input = { form: 'text' };
export const STRUCTURED: Input = { form: 'json' };

/** The limit on the records of one call, and of one topic's seed. */
export const RECORDS_MAX = 100_000;
const LONE_SURROGATE = /\p{Surrogate}/u;
export const PARTITION_MAX = 2 ** 31 - 1;
export const NO_HEADERS: RecordData['rawHeaders'] = [];

export function newRecordsValidator(): v.GenericSchema {
  return v.pipe(
    v.array(newRecordValidator(), 'must be an array, such as [{ key: "a", value: "text" }]'),
    v.maxLength(RECORDS_MAX, `must have at most ${RECORDS_MAX} records`),
    v.description('The records to write. Each partition receives its records in this order.'),
  );
}

export function newRecordValidator(): v.GenericSchema {
  const content = 'A string is written as UTF-8, null as null, and anything else as JSON.';
  const described = (schema: v.GenericSchema, text: string) => v.pipe(schema, v.description(text));
  const readWith = (field: string) =>
    v.optional(
      described(
        v.object(
          { message: v.optional(v.string()) },
          'is an option of the call, unless it comes from a decoded record',
        ),
        `The ${field}Schema of a decoded record, whose Protobuf message is kept.`,
      ),
    );
  return v.strictObject(
    {
      key: v.optional(described(v.unknown(), content)),
      value: described(v.nonOptional(v.unknown()), `${content} A null value is a tombstone.`),
      headers: v.optional(
        described(
          v.pipe(v.unknown(), v.check(isHeaders, 'must be a plain object, or a list of [name, value] pairs')),
          'An object, or a list of [name, value] pairs if a name is repeated.',
        ),
      ),
      partition: v.optional(
        described(integer(0, PARTITION_MAX), "Defaults to the partitioner's choice for the key, or 0 without a key."),
      ),
      timestamp: v.optional(
        described(
          v.pipe(v.unknown(), v.check(isTimestamp, TIMESTAMP_RULE)),
          'Milliseconds since the epoch. Defaults to the current time.',
        ),
      ),
      keySchema: readWith('key'),
      valueSchema: readWith('value'),
    },
    'must be an object, such as { key: "a", value: "text" }',
  );
}

export const TIMESTAMP_RULE = 'must be a whole number of milliseconds since the epoch';

/** Kafka stores -1 for a record that has no timestamp. */
export function isTimestamp(value: unknown): boolean {
  if (typeTag(value) === 'Date') return isTimestamp(Number(value));
  if (typeof value === 'bigint') return value >= -1n && value <= LONG_MAX;
  return Number.isSafeInteger(value) && (value as number) >= -1;
}

function isHeaders(headers: unknown): boolean {
  if (!Array.isArray(headers)) return typeTag(headers) === 'Object';
  return headers.every((pair) => Array.isArray(pair) && pair.length === 2 && typeof pair[0] === 'string');
}

/** Encodes a record that matches `newRecordValidator`. `index` and `subject` name it in error messages. */
export function encodeRecord(record: NewRecord, index: number, subject?: string): EncodedRecord {
  const { key, value, headers, partition, timestamp } = record;
  const place = { subject, index };
  const pairs: readonly (readonly [string, unknown])[] = Array.isArray(headers)
    ? headers
    : Object.entries(headers ?? {});
  return {
    key: bytesOf(key, place, 'key'),
    value: bytesOf(value, place, 'value'),
    headers:
      pairs.length === 0
        ? NO_HEADERS
        : pairs.flatMap(([name, item]) => (item === undefined ? [] : [[name, bytesOf(item, place, 'headers')]])),
    ...(partition === undefined ? {} : { partition }),
    ...(timestamp === undefined
      ? {}
      : { timestamp: typeof timestamp === 'bigint' ? toLong(timestamp) : Number(timestamp) }),
  };
}

/** Like `encodeRecord`, but also describes the key and the value for `RecordEncoder`. */
export function recordForSchemas(
  record: NewRecord,
  index: number,
  options: ProduceOptions,
  subject?: string,
): EncodedRecord {
  const { headers, partition, timestamp } = record;
  const place = { subject, index };
  const [key, keyInput] = contentOf(record.key, record.keySchema?.message, options.keySchema, place, 'key');
  const [value, valueInput] = contentOf(record.value, record.valueSchema?.message, options.valueSchema, place, 'value');
  // Spreading would take several times as long, and this runs for every record.
  const content = { key, value, headers, partition, timestamp } as NewRecord;
  return Object.assign(encodeRecord(content, index, subject), { keyInput, valueInput });
}

interface Place {
  readonly subject: string | undefined;
  readonly index: number;
}

/** A program does not know whether the topic has a schema, so a value gets a form for either case. */
function contentOf(
  content: unknown,
  message: string | undefined,
  namedSchema: ProduceOptions['keySchema'],
  place: Place,
  field: 'key' | 'value',
): [Buffer | null, Input?] {
  const withMessage = (input: Input): Input => (message === undefined ? input : { ...input, message });
  const tagged = (): Buffer => Buffer.from(jsonTextOf(content, nameOf(place, field)));
  if (namedSchema !== undefined) {
    const json = tagged();
    return json.toString('latin1', 0, 4) === 'null' ? [null] : [json, withMessage({ form: 'decoded' })];
  }

  if (typeof content === 'string') return [bytesOf(content, place, field), TEXT];
  if (content === null || content === undefined || isBytes(content)) return [bytesOf(content, place, field)];
  if (isPlainJson(content)) return [bytesOf(content, place, field), withMessage(STRUCTURED)];

  // JSON.stringify refuses a Map, and a schema refuses a function, which JSON.stringify omits.
  const json = orError(tagged);
  if (json instanceof TestkitError) return [bytesOf(content, place, field), withMessage(STRUCTURED)];
  const plain = orError(() => bytesOf(content, place, field));
  if (!(plain instanceof TestkitError)) return [plain, withMessage({ form: 'decoded', json })];
  const needsSchema = `cannot be written as JSON: ${errorMessage(plain.cause)}`;
  return [json, withMessage({ form: 'decoded', needsSchema })];
}

function orError<Result>(convert: () => Result): Result | TestkitError {
  try {
    return convert();
  } catch (error) {
    if (error instanceof TestkitError) return error;
    throw error;
  }
}

function nameOf({ subject, index }: Place, field: string): string {
  return `${subject === undefined ? '' : `${subject}: `}records[${index}].${field}`;
}

function isBytes(content: unknown): boolean {
  return ArrayBuffer.isView(content) || typeTag(content) === 'ArrayBuffer';
}

function bytesOf(content: unknown, place: Place, field: string): Buffer | null {
  if (content === null || content === undefined) return null;
  if (Buffer.isBuffer(content)) return content;
  if (ArrayBuffer.isView(content)) return Buffer.from(content.buffer, content.byteOffset, content.byteLength);
  if (typeTag(content) === 'ArrayBuffer') return Buffer.from(content as ArrayBuffer);
  try {
    if (typeof content !== 'string') return Buffer.from(jsonOf(content));
    if (!LONE_SURROGATE.test(content)) return Buffer.from(content);
    throw new TypeError('it has a lone surrogate, which has no UTF-8 form.');
  } catch (cause) {
    const form = typeof content === 'string' ? 'text' : 'JSON';
    const message = `${nameOf(place, field)} cannot be written as ${form}: ${errorMessage(cause)}`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message, { cause });
  }
}

function jsonOf(content: unknown): string {
  // JSON.stringify would silently write these as nothing.
  const type = typeTag(content);
  if (/^(Symbol|\w*Function)$/.test(type) && !('toJSON' in Object(content))) throw new TypeError(`it is a ${type}.`);
  const text = stringified(content);
  // A replacer is slow, so it runs only if the text has what a lost value would leave.
  if (/\{\}|null/.test(text)) JSON.stringify(content, refuseLoss);
  return text;
}

/** A replacer that throws for what JSON.stringify writes as {} or null although it has content. */
function refuseLoss(this: Record<string, unknown>, name: string, item: unknown): unknown {
  const subject = name === '' ? 'it' : `its member ${quoted(name)}`;
  if (typeof item === 'number' && !Number.isFinite(item)) throw new TypeError(`${subject} is ${item}.`);
  if (item === null && typeTag(this[name]) === 'Date') throw new TypeError(`${subject} is an invalid Date.`);
  const type = typeTag(item);
  if (/^(Map|Set|Promise|RegExp|Blob|File|DataView|Generator|\w+ Iterator)$/.test(type))
    throw new TypeError(`${subject} is a ${type}.`);
  if (/^(Error|ArrayBuffer)$/.test(type) && Object.keys(item as object).length === 0)
    throw new TypeError(`${subject} is an ${type}.`);
  return typeof item === 'bigint' ? null : item;
}

function stringified(content: unknown): string {
  try {
    return JSON.stringify(content);
  } catch {
    // JSON.stringify refuses a bigint, and a replacer would slow down all other values.
    return JSON.stringify(content, (_name, item) => (typeof item === 'bigint' ? JSON.rawJSON(String(item)) : item));
  }
}

/** Unlike `instanceof`, this also recognizes the objects of a test that Jest runs in a context of its own. */
function typeTag(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
