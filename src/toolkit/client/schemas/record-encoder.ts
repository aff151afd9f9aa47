/** Encodes the keys and values of new records with registered schemas. */

import { isUtf8 } from 'node:buffer';
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { runToCompletion } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { type Json, parseExactJson } from '../../json/exact-json.ts';
import { assertJson, JsonLimitError, JsonSyntaxError } from '../../json/json-reader.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { PlainSchemas, ProduceOptions } from '../../public/schemas.ts';
import {
  DECODED_LENGTH_MAX,
  DEPTH_MAX,
  type EncodedValue,
  type MessageFinder,
  type ParsedSchema,
  SchemaError,
  ValueError,
} from '../../schema-formats/parsed-schema.ts';
import type { EncodedRecord } from '../records/encoded-record.ts';
import type { TopicRecords } from '../records/producer.ts';
import { TAG_PREFIX, untagged } from './javascript-values.ts';
import { problemOf } from './record-decoder.ts';
import { afterLookups, RegisteredMessages } from './registered-messages.ts';
import { RegistryApi } from './registry-api.ts';
import { type StoredSchema, schemaById, subjectVersion } from './registry-entries.ts';
import { guidPrefix, ID_HEADERS, idPrefix, type RecordField } from './schema-ids.ts';
import { SchemaLoader } from './schema-loader.ts';
import { type MappingSession, topicMapping } from './topic-mapping.ts';

/** One key or value is parsed and encoded without a pause, and a parsed value takes far more memory than its text. */
export const JSON_VALUES_MAX = 250_000;
/** A schema's defaults can turn `{}` into a large payload, so the size of the input does not bound that of the result. */
export const ENCODED_BYTES_MAX = 128 * 1024 * 1024;

interface FieldSchema {
  readonly field: RecordField;
  readonly parsed: ParsedSchema;
  readonly message: string | undefined;
  readonly findMessage: MessageFinder;
  /** Such as `schema 5 of subject "orders-value"`. */
  readonly name: string;
  readonly prefix: Buffer;
  readonly idIn: NonNullable<ProduceOptions['schemaIdIn']>;
}

export class RecordEncoder {
  readonly #schemas: readonly FieldSchema[];

  private constructor(schemas: readonly FieldSchema[]) {
    this.#schemas = schemas;
  }

  /** Looks up the schemas. Without any, the encoder calls no registry and returns every record as it is. */
  static async create(session: MappingSession, topic: string, options: ProduceOptions): Promise<RecordEncoder> {
    const api = new RegistryApi(session);
    const loader = new SchemaLoader(api);
    const messages = new RegisteredMessages(session);
    const schemas: FieldSchema[] = [];
    const hasSchema = (options.keySchema ?? options.valueSchema) !== undefined;
    if (!hasSchema && options.schemaIdIn === 'none') throw invalid('schemaIdIn requires keySchema or valueSchema.');
    const mapping = hasSchema ? await topicMapping(session, topic) : {};
    for (const field of ['key', 'value'] as const) {
      if (options[`${field}Schema`] !== undefined)
        schemas.push(await schemaOf({ api, loader, messages, topic, field }, options, mapping));
      else if (options[`${field}Message`] !== undefined) throw invalid(`${field}Message requires ${field}Schema.`);
    }
    return new RecordEncoder(schemas);
  }

  /** Throws if a schema lacks the message that was named, which `encode` reports only once there is a record. */
  checkMessages(): void {
    for (const { field, parsed, message } of this.#schemas) {
      try {
        // Only the lookup of the message can fail here.
        if (message !== undefined) parsed.example(message);
      } catch (cause) {
        throw cause instanceof ValueError ? invalid(`A ${problemOf(field, cause)}`) : cause;
      }
    }
  }

  /**
   * Each field that has a schema holds JSON text. `name`, such as "line 3", replaces the index in error messages. Call
   * this through `afterLookups`, because an Any may name the type of another subject.
   */
  encode(record: EncodedRecord, index: number, name?: string): EncodedRecord {
    let result = record;
    for (const schema of this.#schemas) {
      const { field, prefix, idIn } = schema;
      const text = record[field];
      if (text === null) continue;
      const { messagePath, payload } = encoded(schema, text, name === undefined ? `records[${index}].` : `${name}: `);
      // A copied record may have the header of its old schema, which would take precedence over the prefix.
      const headers = result.headers.filter(([header]) => header !== ID_HEADERS[field]);
      if (idIn === 'header') headers.push([ID_HEADERS[field], Buffer.concat([prefix, messagePath])]);
      result = {
        ...result,
        [field]: idIn !== 'prefix' ? payload : Buffer.concat([prefix, messagePath, payload]),
        headers,
      };
    }
    return result;
  }
}

/** Encodes all records of a call in time slices, so that a record that does not fit is found before any is written. */
export async function encodeWithSchemas(
  session: MappingSession,
  { topic, records, nameOf }: TopicRecords,
  options: ProduceOptions,
): Promise<readonly EncodedRecord[]> {
  const encoder = await RecordEncoder.create(session, topic, options);
  if (options.keySchema === undefined && options.valueSchema === undefined) return records;
  const budget = timeSlices(session);
  const results: EncodedRecord[] = [];
  let bytes = 0;
  for (const record of records) {
    const pending = afterLookups(() => encoder.encode(record, results.length, nameOf?.(results.length)));
    const result = pending instanceof Promise ? await pending : pending;
    results.push(result);
    bytes += (result.key?.length ?? 0) + (result.value?.length ?? 0);
    if (bytes > ENCODED_BYTES_MAX) {
      const problem = `The encoded records take more than ${ENCODED_BYTES_MAX / 2 ** 20} MiB`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', `${problem}, which is the limit of one call. Split them.`);
    }
    session.onResultBytes?.(bytes);
    if (budget.isSpent()) await budget.nextIteration();
  }
  return results;
}

/** Rejects if a reader's options are incomplete, or name a schema that cannot be used. */
export async function checkPlainSchemas(session: MappingSession, topic: string, options: PlainSchemas): Promise<void> {
  if ((options.keySchema ?? options.valueSchema) !== undefined && options.schemaIdIn !== 'none') {
    throw invalid(
      'To read with a given schema, set schemaIdIn to "none". A record that has a schema id needs only decode.',
    );
  }
  (await RecordEncoder.create(session, topic, options)).checkMessages();
}

interface Lookup {
  readonly api: RegistryApi;
  readonly loader: SchemaLoader;
  readonly messages: RegisteredMessages;
  readonly topic: string;
  readonly field: RecordField;
}

async function schemaOf(lookup: Lookup, options: ProduceOptions, mapping: PlainSchemas): Promise<FieldSchema> {
  const { field, loader } = lookup;
  const wanted = options[`${field}Schema`]!;
  const mapped = mapping[`${field}Schema`];
  const idIn = options.schemaIdIn ?? (mapped === undefined ? 'prefix' : 'none');
  const message = options[`${field}Message`] ?? (wanted === mapped ? mapping[`${field}Message`] : undefined);
  const stored = await storedSchema(lookup, wanted);
  const name = `schema ${stored.id}${typeof wanted === 'string' ? ` of subject ${quoted(wanted)}` : ''}`;
  if (message !== undefined && stored.type !== 'PROTOBUF') {
    throw invalid(`${field}Message names a Protobuf message, but ${name} has the type ${stored.type}. Omit it.`);
  }
  const isInHeader = idIn === 'header';
  if (isInHeader && stored.guid === null) {
    throw invalid(`The registry has no GUID for ${name}, so a header cannot name it. Put the id in the prefix.`);
  }
  const prefix = isInHeader ? guidPrefix(stored.guid!) : idPrefix(stored.id);
  const findMessage = lookup.messages.finder(stored.subject);
  try {
    return { field, parsed: await loader.load(stored), message, findMessage, name, prefix, idIn };
  } catch (cause) {
    if (!(cause instanceof SchemaError)) throw cause;
    throw new TestkitError('OTTLA_REQUEST_FAILED', `Could not use ${name}. ${printable(cause.message)}`, { cause });
  }
}

async function storedSchema({ api, topic, field }: Lookup, wanted: string | number): Promise<StoredSchema> {
  if (typeof wanted === 'string') return subjectVersion(api, wanted);
  const stored = await schemaById(api, wanted, `${topic}-${field}`);
  if (stored !== null) return stored;
  throw new TestkitError(
    'OTTLA_NOT_FOUND',
    `There is no schema with the id ${wanted}. Register it, or name a subject.`,
  );
}

/** `place` precedes the name of the field in an error message. */
function encoded(
  { field, parsed, message, findMessage, name }: FieldSchema,
  text: Buffer,
  place: string,
): EncodedValue {
  try {
    const value = parsedJson(text);
    const hasTags = text.includes(TAG_PREFIX);
    return parsed.encode(hasTags ? untagged(parsed.type, value) : value, message, findMessage);
  } catch (cause) {
    if (cause instanceof JsonLimitError) {
      const problem = `${place}${field} has ${cause.message}, which is the limit with a schema.`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', problem);
    }
    if (cause instanceof JsonSyntaxError) {
      const advice = 'With a schema it must be a JSON value, in which a string has quotes.';
      throw invalid(`${place}${field} is not valid JSON (${printable(cause.message)}). ${advice}`);
    }
    if (!(cause instanceof ValueError || cause instanceof SchemaError)) throw cause;
    const error = cause instanceof ValueError ? cause : new ValueError('', `cannot be checked. ${cause.message}`);
    throw invalid(`${place}${problemOf(field, error)} It must fit ${name}.`);
  }
}

function parsedJson(text: Buffer): Json {
  if (text.length > DECODED_LENGTH_MAX)
    throw new JsonLimitError(`more than ${DECODED_LENGTH_MAX / 2 ** 20} MiB of JSON`);
  if (!isUtf8(text)) throw new JsonSyntaxError('it is not UTF-8');
  const limits = { depthMax: DEPTH_MAX, valuesMax: JSON_VALUES_MAX };
  // A value and its separator take at least two bytes.
  if (text.length >= 2 * JSON_VALUES_MAX) runToCompletion(assertJson(text, limits));
  return parseExactJson(text.toString(), limits);
}
