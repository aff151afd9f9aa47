/** Encodes the keys and values of new records with registered schemas. */

import { isUtf8 } from 'node:buffer';
import { quoted, shortened } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { runToCompletion } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { type Json, parseExactJson } from '../../json/exact-json.ts';
import { assertJson, JsonLimitError, JsonSyntaxError } from '../../json/json-reader.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { ProduceOptions } from '../../public/schemas.ts';
import {
  DECODED_LENGTH_MAX,
  DEPTH_MAX,
  type EncodedValue,
  SchemaError,
  ValueError,
} from '../../schema-formats/parsed-schema.ts';
import type { EncodedRecord, Input } from '../records/encoded-record.ts';
import type { TopicRecords } from '../records/producer.ts';
import { type FieldSchema, fieldSchemas, type SchemaChoice } from './field-schemas.ts';
import { ForeignIds } from './foreign-ids.ts';
import { jsonForNamed, jsonForTopic } from './input-to-encode.ts';
import { TAG_PREFIX, untagged } from './javascript-values.ts';
import { problemOf, REASON_LENGTH_MAX } from './record-decoder.ts';
import { afterLookups } from './registered-messages.ts';
import { refuseEncryption } from './registry-entries.ts';
import { carriedId, ID_HEADERS, mayCarryId, type RecordField } from './schema-ids.ts';
import type { MappingSession } from './topic-mapping.ts';

/** One key or value is parsed and encoded without a pause, and a parsed value takes far more memory than its text. */
export const JSON_VALUES_MAX = 250_000;
/** A schema's defaults can turn `{}` into a large payload, so the size of the input does not bound that of the result. */
export const ENCODED_BYTES_MAX = 128 * 1024 * 1024;

/** How a front end applies the topic's own schemas. */
export interface Writer extends SchemaChoice {
  /** Text that is not for a string schema stays as it is, so that a program can write a poison record. */
  readonly keepsText?: boolean;
  /** The records whose schema ids must not be those of another topic. The default is those that were read from one. */
  readonly checksIds?: 'all' | 'none';
  /** A sentence that says what to do about such an id. */
  readonly idRemedy?: string;
}

export const PROGRAM_WRITER = { keepsText: true, bypass: 'To write it unencoded, pass it as bytes.' } as const;
const TYPIST = { keepsText: true, bypass: 'To write it as it is, send it without a schema.' } as const;

const FIELDS = ['key', 'value'] as const;
const ID_REMEDY = 'Save the records with "ottla consume --json --decode". If the id is right, remove their "offset".';

export class RecordEncoder {
  readonly #topic: string;
  readonly #schemas: readonly FieldSchema[];
  readonly #writer: Writer;
  readonly #foreignIds: ForeignIds;

  private constructor(session: MappingSession, topic: string, schemas: readonly FieldSchema[], writer: Writer) {
    this.#topic = topic;
    this.#schemas = schemas;
    this.#writer = writer;
    this.#foreignIds = new ForeignIds(session, topic);
  }

  static async create(
    session: MappingSession,
    topic: string,
    options: ProduceOptions,
    writer: Writer,
  ): Promise<RecordEncoder> {
    return new RecordEncoder(session, topic, await fieldSchemas(session, topic, options, writer), writer);
  }

  schemaOf(field: RecordField): FieldSchema | undefined {
    return this.#schemas.find((schema) => schema.field === field);
  }

  mayAffect(record: EncodedRecord): boolean {
    if (this.#schemas.length > 0 || (this.#checksIds(record) && mayCarryId(record))) return true;
    return (record.keyInput?.needsSchema ?? record.valueInput?.needsSchema) !== undefined;
  }

  #checksIds({ origin }: EncodedRecord): boolean {
    const { checksIds } = this.#writer;
    return checksIds === undefined ? origin !== undefined : checksIds === 'all';
  }

  /**
   * A key or value that is not encoded keeps its buffer. `name`, such as "line 3", replaces the index in error messages.
   * Call this through `afterLookups`, because an Any may name the type of another subject.
   */
  encode(record: EncodedRecord, index: number, name?: string): EncodedRecord {
    if (!this.mayAffect(record)) return record;
    const place = name === undefined ? `records[${index}].` : `${name}: `;
    let result = record;
    for (const field of FIELDS) {
      const schema = this.schemaOf(field);
      const json = schema === undefined ? null : this.#jsonToEncode(record, schema, place);
      if (schema === undefined || json === null) {
        this.#checkUnencoded(record, field, place);
        continue;
      }
      const { prefix, idIn } = schema;
      const { messagePath, payload } = this.#encoded(schema, json, record[`${field}Input`], place);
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

  #jsonToEncode(record: EncodedRecord, schema: FieldSchema, place: string): Buffer | null {
    if (schema.isNamed) return jsonForNamed(record, schema.field, place, schema.parsed.isString);
    // Text that stayed as it is would expose what the schema encrypts.
    return jsonForTopic(record, schema, this.#writer.keepsText === true && schema.stored.encryptionRule === undefined);
  }

  #checkUnencoded(record: EncodedRecord, field: RecordField, place: string): void {
    const reason = record[`${field}Input`]?.needsSchema;
    if (reason !== undefined) {
      const problem = `${place}${field} ${printable(shortened(reason, REASON_LENGTH_MAX))}`;
      throw invalid(`${problem} Only a schema can encode it, and none applies to topic ${quoted(this.#topic)}.`);
    }

    const { fields, idRemedy = ID_REMEDY } = this.#writer;
    const schema = this.schemaOf(field);
    if (!this.#checksIds(record) || !fields.includes(field) || schema?.isMapped === true) return;
    const problem = this.#foreignIds.problem(record, field, schema !== undefined);
    if (problem !== null) throw invalid(`${place}${problem} ${idRemedy}`);
  }

  /** `place` precedes the name of the field in an error message. */
  #encoded(schema: FieldSchema, text: Buffer, input: Input | undefined, place: string): EncodedValue {
    const { field, parsed, findMessage, name, stored, isNamed } = schema;
    refuseEncryption(stored);
    const refusal = (problem: string): TestkitError =>
      invalid(`${place}${problem}${isNamed ? '' : ` ${this.#writer.bypass ?? ''}`}`.trim());
    try {
      const message = messageOf(schema, input?.message);
      const json = parsedJson(text);
      const value = text.includes(TAG_PREFIX) ? untagged(parsed.type, json) : json;
      const recordName = input?.recordName;
      const named = recordName === undefined ? undefined : parsed.asRecord?.(value, recordName);
      return parsed.encode(named ?? value, message, findMessage);
    } catch (cause) {
      if (cause instanceof JsonLimitError) {
        const problem = `${place}${field} has ${cause.message}, which is the limit with a schema.`;
        throw new TestkitError('OTTLA_LIMIT_EXCEEDED', problem);
      }
      if (cause instanceof JsonSyntaxError) {
        const advice = isNamed
          ? 'With a schema it must be a JSON value, in which a string has quotes.'
          : `It must fit ${name}.`;
        throw refusal(`${field} is not valid JSON (${printable(cause.message)}). ${advice}`);
      }
      if (!(cause instanceof ValueError || cause instanceof SchemaError)) throw cause;
      const error = cause instanceof ValueError ? cause : new ValueError('', `cannot be checked. ${cause.message}`);
      throw refusal(`${problemOf(field, error)} It must fit ${name}.`);
    }
  }
}

/** Encodes all records of a call in time slices, so that a record that does not fit is found before any is written. */
export async function encodeWithSchemas(
  session: MappingSession,
  { topic, records, nameOf }: TopicRecords,
  options: ProduceOptions,
  writer: Omit<Writer, 'fields'> = records.some(isTyped) ? TYPIST : PROGRAM_WRITER,
): Promise<readonly EncodedRecord[]> {
  // Bytes and null need no lookup, so they can be written while the registry is down.
  const needsLookup = (record: EncodedRecord, field: RecordField): boolean =>
    record[`${field}Input`] !== undefined || (record.origin !== undefined && carriedId(field, record) !== null);
  const fields = FIELDS.filter(
    (field) => options[`${field}Message`] !== undefined || records.some((record) => needsLookup(record, field)),
  );
  const encoder = await RecordEncoder.create(session, topic, options, { ...writer, fields });
  if (!records.some((record) => encoder.mayAffect(record))) return records;

  const budget = timeSlices(session);
  const results: EncodedRecord[] = [];
  let bytes = 0;
  for (const record of records) {
    const pending = afterLookups(() => encoder.encode(record, results.length, nameOf?.(results.length)));
    const result = pending instanceof Promise ? await pending : pending;
    results.push(result);
    if (result === record) continue;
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

function isTyped({ keyInput, valueInput }: EncodedRecord): boolean {
  return keyInput?.form === 'typed' || valueInput?.form === 'typed';
}

/** A record that was read as a Protobuf message stays that message, unless the caller names another. Throws a ValueError. */
function messageOf({ parsed, message, isMessageNamed, isMapped }: FieldSchema, own?: string): string | undefined {
  if (own === undefined || isMessageNamed || parsed.messageName === undefined) return message;
  const refusal = (problem: string): ValueError =>
    new ValueError('', `is a ${quoted(own)}, but ${problem}. To convert it, name the message to write`);
  const find = (name: string): string | undefined => {
    try {
      return parsed.messageName!(name);
    } catch (error) {
      if (error instanceof ValueError) return undefined;
      throw error;
    }
  };
  // The target's file may have another package.
  const found = find(own) ?? find(own.slice(own.lastIndexOf('.') + 1));
  if (found === undefined) throw refusal('the schema has no such message');
  // Without an id, nothing in a record names its message.
  const expected = isMapped ? parsed.messageName(message) : found;
  if (found !== expected) throw refusal(`the topic is mapped to ${quoted(expected)}`);
  return found;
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
