/**
 * A record as one line of JSON, for the HTTP API, `--json`, pipes and seed files. The conversion keeps every byte.
 *
 *     {"topic":"orders","partition":0,"offset":7,"timestamp":1700000000000,"key":"a","value":{"total":12},"headers":{}}
 *
 * - A key or value that is a JSON object or array on one line appears as it is stored, whatever characters its strings
 *   hold. Other text is a string, and bytes that are not UTF-8 are in `keyBase64` or `valueBase64`.
 * - `headers` is an object of strings. If that would lose a repeated name, the order or binary data, it is a list of
 *   `{"name":…,"value":…}` or `{"name":…,"valueBase64":…}`. Input may also use `[name, value]` pairs.
 * - With the encoding `base64`, the form does not depend on the data. Every record has `keyBase64`, `valueBase64`, a list
 *   of headers with `valueBase64`, and `transaction`, each of which is null or empty if the record has none.
 * - On input, only `value` is required. A record with an `offset` was read from a topic, so its `topic`, `partition` and
 *   `offset` describe its origin and do not decide where it is written. A record with a `transaction` is refused.
 * - On input, `typedKey` and `typedValue` hold text as a person gives it to a command, which for a schema is JSON.
 * - Input may also be the JSON that kcat or rpk prints.
 * - A decoded record also has `valueSchema`, and either `decodedValue` or `valueError`, and the same for its key. With the
 *   encoding `base64`, it has the text of the decoded value in `decodedValueJson`.
 * - A schema encodes the decoded value in place of `value`, so that decoded records can be edited and written again.
 *   Without a schema, it is ignored, and a record that has nothing else is refused, with the reason in `valueError`.
 *
 * This file parses the form, and `record-to-json.ts` writes it. Both work on source text, because a parsed value would
 * already have lost the digits of an integer beyond 2^53. A parsed record may share its memory with the text.
 */
import { type Long, toLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { CHEAP_ITEMS_PER_STEP, runToCompletion, type Steps } from '../../../base/steps.ts';
import {
  BACKSLASH,
  bytesOfBase64,
  bytesOfLiteral,
  hasLineBreak,
  QUOTE,
  textOfLiteral,
  withoutWhitespace,
} from '../../json/json-literals.ts';
import { JsonLimitError, JsonReader, JsonSyntaxError, OPEN_ARRAY, OPEN_OBJECT } from '../../json/json-reader.ts';
import { uncommittedProblem } from '../../public/copied-record.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields } from '../../public/schemas.ts';
import { fieldSuggestion } from '../checked-input.ts';
import {
  type EncodedRecord,
  type Input,
  isTimestamp,
  NO_HEADERS,
  PARTITION_MAX,
  RECORDS_MAX,
  type RecordDraft,
  STRUCTURED,
  TIMESTAMP_RULE,
  TYPED,
} from './encoded-record.ts';
import { DEPTH_MAX } from './record-to-json.ts';

type Header = RecordData['rawHeaders'][number];
/** The source of an object's members, by name. */
type Fields = Map<string, Buffer>;

/** The limits on the headers of one record, and on those of all records in an array. */
export const HEADERS_MAX = { record: 50_000, array: 500_000 } as const;
/** A record has at most 22 different fields. The limit ends one that repeats them. */
const FIELDS_MAX = 100;
/** No valid number or field name is longer, and an error message shows less. */
const SHORT_BYTES_MAX = 512;
/** A record's `valueSchema` is parsed without a pause. */
const SCHEMA_BYTES_MAX = 64 * 1024;
const CONTENT_FIELDS = ['key', 'value', 'headers', 'partition', 'timestamp', 'keyBase64', 'valueBase64'];
const TYPED_FIELDS = { key: 'typedKey', value: 'typedValue' } as const;
const ORIGIN_FIELDS = ['topic', 'offset', 'transaction'];
const COMMON_FIELDS = [...CONTENT_FIELDS, ...ORIGIN_FIELDS];
const PLAIN_FIELDS = new Set(COMMON_FIELDS.filter((name) => !name.endsWith('Base64')));
/** The fields that accompany a key or a value. */
const NAMES = {
  key: { base64: 'keyBase64', decoded: 'decodedKey', decodedJson: 'decodedKeyJson', schema: 'keySchema' },
  value: { base64: 'valueBase64', decoded: 'decodedValue', decodedJson: 'decodedValueJson', schema: 'valueSchema' },
} as const;
const DECODED_FIELD = /^((key|value)(Schema|Error)|decoded(Key|Value)(Json)?|logical(Key|Value)Json|decodedHeaders)$/;
const EXAMPLE = '{"key":"a","value":{"total":12}}';
const NULL = Buffer.from('null');

/**
 * Parses one record to produce. The message of the TestkitError begins with `subject`, such as "line 3". With
 * `keepsPartition`, the partition also applies to a record that has an offset.
 */
export function newRecordFromJson(
  text: string | Buffer,
  subject: string,
  { keepsPartition = false } = {},
): EncodedRecord {
  const parser = new RecordParser(typeof text === 'string' ? Buffer.from(text) : text, subject);
  return runToCompletion(parser.whole(parser.newRecord(keepsPartition)));
}

/** Parses a JSON array of records to produce. */
export function newRecordsFromJson(
  text: string,
  subject: string,
  onRecord?: (record: EncodedRecord) => void,
): EncodedRecord[] {
  return runToCompletion(newRecordsInSteps(Buffer.from(text), subject, onRecord));
}

/** Like `newRecordsFromJson`, for valid UTF-8. `onRecord` may throw to end the parsing. */
export function newRecordsInSteps(
  bytes: Buffer,
  subject: string,
  onRecord?: (record: EncodedRecord) => void,
): Steps<EncodedRecord[]> {
  const parser = new RecordParser(bytes, subject);
  return parser.whole(parser.newRecords(onRecord));
}

/** Parses a result of `recordToJson`. A stored record may have any number of headers. */
export function recordFromJson(bytes: Buffer, subject: string): RecordData {
  const parser = new RecordParser(bytes, subject, Number.POSITIVE_INFINITY);
  return runToCompletion(parser.whole(parser.storedRecord()));
}

class RecordParser {
  readonly #reader: JsonReader;
  readonly #subject: string;
  readonly #headersMax: number;
  /** The index of the current record, if it is in an array. */
  #index: number | null = null;

  constructor(bytes: Buffer, subject: string, headersMax: number = HEADERS_MAX.record) {
    this.#reader = new JsonReader(bytes, { depthMax: DEPTH_MAX });
    this.#subject = subject;
    this.#headersMax = headersMax;
  }

  /** Runs the steps that parse the whole text, and turns the reader's errors into a TestkitError. */
  *whole<Result>(steps: Steps<Result>): Steps<Result> {
    try {
      const result = yield* steps;
      this.#reader.assertEnd();
      return result;
    } catch (error) {
      if (error instanceof JsonLimitError) {
        throw this.#excess(`a value has ${error.message}, which is the limit. Pass such a document as a string.`);
      }
      if (!(error instanceof JsonSyntaxError)) throw error;
      throw this.#invalid(`this is not valid JSON (${printable(error.message)}). A record looks like ${EXAMPLE}.`);
    }
  }

  *newRecords(onRecord?: (record: EncodedRecord) => void): Steps<EncodedRecord[]> {
    const reader = this.#reader;
    if (reader.peek() !== OPEN_ARRAY) throw this.#invalid(`expected an array of records, such as [${EXAMPLE}].`);
    const records: EncodedRecord[] = [];
    let headerCount = 0;
    for (let hasNext = reader.enter(OPEN_ARRAY); hasNext; hasNext = reader.hasNext(OPEN_ARRAY)) {
      if (records.length === RECORDS_MAX) {
        throw this.#invalid(`an array must have at most ${RECORDS_MAX} records, which is the limit. Split it.`);
      }
      this.#index = records.length;
      const record = yield* this.newRecord();
      this.#index = null;
      headerCount += record.headers.length;
      if (headerCount > HEADERS_MAX.array) {
        throw this.#excess(`the records have more than ${HEADERS_MAX.array} headers, which is the limit. Split them.`);
      }
      onRecord?.(record);
      if (records.push(record) % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
    return records;
  }

  *newRecord(keepsPartition = false): Steps<EncodedRecord> {
    const { fields, headers } = yield* this.#record();
    const isKcat = fields.has('payload') && fields.has('offset') && !hasValue(fields);
    const decodedByKcat = isKcat ? renameKcatFields(fields) : [];
    const isPlain = !isKcat && hasOnlyPlainFields(fields);
    if (!isPlain) this.#assertKnown(fields);
    const transaction = transactionOf(fields);
    if (transaction !== null) throw this.#invalid(uncommittedProblem(transaction));
    const [key, keyInput] =
      (isPlain && asItIs(fields.get('key'))) || (yield* this.#given(fields, 'key', decodedByKcat));
    const [value, valueInput] =
      (isPlain && asItIs(fields.get('value'))) || (yield* this.#given(fields, 'value', decodedByKcat));
    if (value === null && !hasValue(fields)) throw this.#invalid('"value" is required. Use null for a tombstone.');
    const partition = fields.has('offset') && !keepsPartition ? NULL : (fields.get('partition') ?? NULL);
    const timestamp = fields.get('timestamp') ?? NULL;
    const record: RecordDraft = { key, value, headers, keyInput, valueInput };
    if (fields.has('offset')) record.origin = yield* topicOf(fields);
    if (!isNull(partition)) record.partition = this.#partition(partition);
    if (!isNull(timestamp)) record.timestamp = this.#timestamp(timestamp);
    return record;
  }

  *storedRecord(): Steps<RecordData> {
    const { fields, headers } = yield* this.#record();
    const timestamp = this.#timestamp(fields.get('timestamp') ?? Buffer.from('-1'));
    const transaction = transactionOf(fields);
    return {
      topic: yield* topicOf(fields),
      partition: Number(fields.get('partition')?.toString()),
      offset: Number(fields.get('offset')?.toString()),
      timestamp: Number(timestamp),
      key: yield* this.#content(fields, 'key'),
      value: yield* this.#content(fields, 'value'),
      rawHeaders: headers,
      ...(typeof timestamp === 'bigint' ? { exactTimestamp: timestamp } : {}),
      ...(transaction === null ? {} : { transaction }),
      ...decodedFieldsOf(fields),
    };
  }

  *#record(): Steps<{ fields: Fields; headers: readonly Header[] }> {
    const reader = this.#reader;
    if (reader.peek() !== OPEN_OBJECT) {
      yield* reader.value();
      throw this.#invalid(`a record must be an object, such as ${EXAMPLE}.`);
    }
    const fields: Fields = new Map();
    let headers: readonly Header[] = NO_HEADERS;
    let count = 0;
    for (let hasNext = reader.enter(OPEN_OBJECT); hasNext; hasNext = reader.hasNext(OPEN_OBJECT)) {
      if (++count > FIELDS_MAX) {
        this.#assertKnown(fields);
        throw this.#excess(`a record has more than ${FIELDS_MAX} fields, which is the limit. Give each field once.`);
      }
      const literal = yield* reader.name();
      const name = commonName(literal) ?? (yield* textOfLiteral(literal));
      if (name !== 'headers') fields.set(name, yield* reader.value());
      else if (headers.length === 0) headers = yield* this.#headers(fields.has('offset'));
      else throw this.#invalid('"headers" is given more than once.');
    }
    return { fields, headers };
  }

  /** kcat prints a flat list of names and values. Elsewhere, such a list is more likely a mistake. */
  *#headers(mayBeFlat: boolean): Steps<readonly Header[]> {
    const reader = this.#reader;
    const opening = reader.peek();
    if (opening !== OPEN_OBJECT && opening !== OPEN_ARRAY) {
      if (isNull(yield* reader.value())) return NO_HEADERS;
      throw this.#invalid('"headers" must be an object, such as {"source":"test"}.');
    }
    if (!reader.enter(opening)) return NO_HEADERS;
    const headers: Header[] = [];
    const isFlat = mayBeFlat && reader.peek() === QUOTE;
    do {
      if (headers.length === this.#headersMax) {
        throw this.#excess(`a record has more than ${this.#headersMax} headers, which is the limit. Send fewer.`);
      }
      const header: Header | null =
        opening === OPEN_OBJECT
          ? [yield* textOfLiteral(yield* reader.name()), yield* bytesOf(yield* reader.value())]
          : yield* isFlat ? this.#nameAndValue() : this.#listedHeader();
      if (header === null) {
        const forms = '{"name":"source","value":"test"} or ["source","test"]';
        throw this.#invalid(`headers[${headers.length}] must look like ${forms}.`);
      }
      if (headers.push(header) % CHEAP_ITEMS_PER_STEP === 0) yield;
    } while (reader.hasNext(opening));
    return headers;
  }

  *#listedHeader(): Steps<Header | null> {
    const reader = this.#reader;
    if (reader.peek() !== OPEN_ARRAY) return yield* this.#headerObject();
    const header = reader.enter(OPEN_ARRAY) ? yield* this.#nameAndValue() : null;
    return header === null || reader.hasNext(OPEN_ARRAY) ? null : header;
  }

  *#nameAndValue(): Steps<Header | null> {
    const reader = this.#reader;
    const name = yield* reader.value();
    if (name[0] !== QUOTE || !reader.hasNext(OPEN_ARRAY)) return null;
    const value = yield* reader.value();
    return [yield* textOfLiteral(name), yield* bytesOf(value)];
  }

  *#headerObject(): Steps<Header | null> {
    const reader = this.#reader;
    if (reader.peek() !== OPEN_OBJECT || !reader.enter(OPEN_OBJECT)) return null;
    const fields: Fields = new Map([[yield* textOfLiteral(yield* reader.name()), yield* reader.value()]]);
    if (!reader.hasNext(OPEN_OBJECT)) return null;
    fields.set(yield* textOfLiteral(yield* reader.name()), yield* reader.value());
    const name = fields.get('name') ?? fields.get('key');
    if (reader.hasNext(OPEN_OBJECT) || name?.[0] !== QUOTE || !hasValue(fields)) return null;
    return [yield* textOfLiteral(name), yield* this.#content(fields, 'value')];
  }

  *#content(fields: Fields, name: 'key' | 'value'): Steps<Buffer | null> {
    const encoded = fields.get(NAMES[name].base64);
    if (encoded === undefined) return yield* bytesOf(fields.get(name) ?? NULL);
    if (fields.has(name)) throw this.#invalid(`"${name}" and "${name}Base64" cannot be combined.`);
    if (isNull(encoded)) return null;
    const bytes = yield* bytesOfBase64(encoded);
    if (bytes === null) throw this.#invalid(`"${name}Base64" must be a string in base64, not ${shown(encoded)}.`);
    return bytes;
  }

  *#given(fields: Fields, name: 'key' | 'value', decodedByKcat: readonly string[]): Steps<[Buffer | null, Input?]> {
    const bytes = yield* this.#content(fields, name);
    const [source, typed] = [fields.get(name), fields.get(TYPED_FIELDS[name])];
    const literal = fields.get(NAMES[name].decodedJson);
    const json = literal?.[0] === QUOTE ? yield* bytesOfLiteral(literal) : fields.get(NAMES[name].decoded);
    const names = namesIn(fields.get(NAMES[name].schema));
    const given = (input: Input, content = bytes): [Buffer | null, Input] => [
      content,
      names === null ? input : { ...input, ...names },
    ];

    if (typed !== undefined) {
      if (typed[0] === QUOTE && (source ?? json ?? bytes) === null) return given(TYPED, yield* bytesOfLiteral(typed));
      throw this.#invalid(`"${TYPED_FIELDS[name]}" must be a string, and the only form of the ${name}.`);
    }
    if (json !== undefined) {
      if (source !== undefined || fields.has(NAMES[name].base64)) return given({ form: 'decoded', json });
      const reason = fields.get(`${name}Error`);
      const needsSchema = reason?.[0] === QUOTE ? yield* textOfLiteral(reason) : 'is given only in decoded form.';
      return given({ form: 'decoded', needsSchema }, json);
    }
    if (source === undefined || bytes === null) return [bytes];
    if (decodedByKcat.includes(name))
      return given({ form: 'decoded', json: source, needsSchema: 'was decoded by kcat.' });
    return given(inputOf(source));
  }

  #assertKnown(fields: Fields): void {
    for (const name of fields.keys()) {
      if (COMMON_FIELDS.includes(name) || name === TYPED_FIELDS.key || name === TYPED_FIELDS.value) continue;
      // A "valueSchema" that is no object is a misplaced option.
      if (DECODED_FIELD.test(name) && !(name.endsWith('Schema') && isScalar(fields.get(name)!))) continue;
      const advice = hasValue(fields) ? '' : ` Put the record's data in "value", as in ${EXAMPLE}.`;
      throw this.#invalid(`a record has no field ${quoted(name)}.${fieldSuggestion(name, CONTENT_FIELDS)}${advice}`);
    }
  }

  #partition(source: Buffer): number {
    const partition = Number(numberText(source));
    if (Number.isInteger(partition) && partition >= 0 && partition <= PARTITION_MAX) return partition;
    throw this.#invalid(`"partition" must be a whole number from 0 to ${PARTITION_MAX}, not ${shown(source)}.`);
  }

  #timestamp(source: Buffer): Long {
    const text = numberText(source);
    const timestamp = /^\d{16,19}$/.test(text) ? BigInt(text) : Number(text);
    if (!isTimestamp(timestamp)) throw this.#invalid(`"timestamp" ${TIMESTAMP_RULE}, not ${shown(source)}.`);
    return typeof timestamp === 'bigint' ? toLong(timestamp) : timestamp;
  }

  #invalid(problem: string): TestkitError {
    return new TestkitError('OTTLA_INVALID_ARGUMENT', `${this.#place()}: ${problem}`);
  }

  #excess(problem: string): TestkitError {
    return new TestkitError('OTTLA_LIMIT_EXCEEDED', `${this.#place()}: ${problem}`);
  }

  #place(): string {
    return this.#index === null ? this.#subject : `${this.#subject}: records[${this.#index}]`;
  }
}

/**
 * Returns the fields that kcat has decoded. Those that report an error stay, so that a record without its stored bytes
 * is refused.
 */
function renameKcatFields(fields: Fields): string[] {
  fields.set('value', fields.get('payload')!);
  if (!fields.has('timestamp')) fields.set('timestamp', fields.get('ts') ?? NULL);
  for (const name of ['payload', 'ts', 'tstype', 'broker']) fields.delete(name);
  return ['key', 'value'].filter((name) => fields.delete(`${name}_schema_id`));
}

/** Recognizes the usual names without decoding them. */
function commonName(literal: Buffer): string | undefined {
  return COMMON_FIELDS.find((name) => {
    if (name.length !== literal.length - 2) return false;
    for (let index = 0; index < name.length; index++) if (name.charCodeAt(index) !== literal[index + 1]) return false;
    return true;
  });
}

function decodedFieldsOf(fields: Fields): DecodedFields {
  const decoded: Record<string, unknown> = {};
  for (const [name, source] of fields) {
    if (name === NAMES.key.decoded || name === NAMES.value.decoded) decoded[`${name}Json`] = source.toString();
    else if (DECODED_FIELD.test(name)) decoded[name] = JSON.parse(source.toString());
  }
  return decoded;
}

function transactionOf(fields: Fields): 'aborted' | 'open' | null {
  const source = fields.get('transaction') ?? NULL;
  if (isNull(source)) return null;
  return source.toString() === '"open"' ? 'open' : 'aborted';
}

function* topicOf(fields: Fields): Steps<string> {
  const literal = fields.get('topic');
  return literal?.[0] === QUOTE ? yield* textOfLiteral(literal) : '';
}

function namesIn(schema: Buffer | undefined): Pick<Input, 'message' | 'recordName'> | null {
  if (schema?.[0] !== OPEN_OBJECT || schema.length > SCHEMA_BYTES_MAX) return null;
  const { message, name } = JSON.parse(schema.toString());
  return { ...(typeof message === 'string' && { message }), ...(typeof name === 'string' && { recordName: name }) };
}

function isScalar(source: Buffer): boolean {
  return source[0] !== OPEN_OBJECT && !isNull(source);
}

function hasValue(fields: Fields): boolean {
  return fields.has('value') || fields.has('valueBase64');
}

/** No other JSON value begins with this letter. */
function isNull(source: Buffer): boolean {
  return source[0] === NULL[0];
}

function hasOnlyPlainFields(fields: Fields): boolean {
  for (const name of fields.keys()) if (!PLAIN_FIELDS.has(name)) return false;
  return true;
}

/** Returns null if a key or value needs a conversion. Most need none, and so are spared its generators. */
function asItIs(source: Buffer = NULL): [Buffer | null, Input?] | null {
  if (isNull(source)) return [null];
  if (source[0] === QUOTE) return source.includes(BACKSLASH) ? null : [source.subarray(1, -1), inputOf(source)];
  return hasLineBreak(source) ? null : [source, inputOf(source)];
}

function inputOf(source: Buffer): Input {
  return source[0] === QUOTE ? { form: 'text', json: source } : STRUCTURED;
}

function* bytesOf(source: Buffer): Steps<Buffer | null> {
  if (isNull(source)) return null;
  if (source[0] === QUOTE) return yield* bytesOfLiteral(source);
  // The indentation of a formatted document belongs to the document and not to the record.
  return hasLineBreak(source) ? yield* withoutWhitespace(source) : source;
}

function numberText(source: Buffer): string {
  return source.length > SHORT_BYTES_MAX ? 'NaN' : source.toString();
}

function shown(source: Buffer): string {
  const text = source.toString('utf8', 0, SHORT_BYTES_MAX);
  if (source[0] !== QUOTE) return quoted(text).slice(1, -1);
  return quoted(source.length > SHORT_BYTES_MAX ? text.slice(1) : JSON.parse(text));
}
