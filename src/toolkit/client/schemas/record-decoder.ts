/**
 * Decodes the keys and values that name a schema, and those of internal topics. Whatever keeps one from being decoded is
 * a result, and not an error.
 */
import { quoted, shortened } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields, PlainSchemas, RecordSchema } from '../../public/schemas.ts';
import { type DecodeOptions, type ParsedSchema, SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import { decodeInternalRecord } from './internal-records.ts';
import { type FoundSchema, RecordSchemas } from './record-schemas.ts';
import { LookupNeeded, RegisteredMessages } from './registered-messages.ts';
import { framedPayload, ID_HEADERS, type RecordField } from './schema-ids.ts';
import { type MappingSession, topicMapping } from './topic-mapping.ts';
import { fieldsNeedingIds, lacksSchemaId } from './unused-subjects.ts';

interface Payload {
  readonly schema: number | string;
  readonly payload: Buffer;
  /** A string, which names the message, means that the record has no schema id. */
  readonly messagePath?: Buffer | string;
}

export type RecordContent = Pick<RecordData, 'topic' | 'key' | 'value' | 'rawHeaders'>;

/** A printed line may go to another registry, in which only the name says which Avro record it holds. */
export interface LineSchema extends RecordSchema {
  readonly name?: string;
}

interface Decoded {
  readonly schema?: LineSchema;
  readonly json?: string;
  readonly logicalJson?: string | undefined;
  readonly error?: string;
}

export const REASON_LENGTH_MAX = 500;
/** A reader that follows a topic must learn of new types and new versions. */
const MESSAGES_MEMORY_MS = 10_000;

export class RecordDecoder {
  readonly #schemas: RecordSchemas;
  readonly #budget: SliceBudget;
  readonly #session: MappingSession;
  readonly #given: PlainSchemas & Pick<DecodeOptions, 'logical'>;
  readonly #mappings = new Map<string, PlainSchemas>();
  readonly #fieldsNeedingIds = new Map<string, readonly RecordField[]>();
  #messages: RegisteredMessages | undefined;
  #messagesExpiryMs = Number.POSITIVE_INFINITY;
  #otherLookupsMs = 0;
  #lookup: Promise<void> | null = null;

  /** The given schemas take precedence over a topic's mapping, which takes precedence over what a record names. */
  constructor(session: MappingSession, given: PlainSchemas & Pick<DecodeOptions, 'logical'> = {}) {
    this.#session = session;
    this.#given = given;
    this.#schemas = new RecordSchemas(session);
    this.#budget = this.withLookups(timeSlices(session));
  }

  /** The time that has gone into looking up and parsing schemas. */
  get lookupMs(): number {
    return this.#schemas.lookupMs + this.#otherLookupsMs;
  }

  /** Returns a promise only if it must wait. That rejects only if the session has ended, or the topic's settings cannot be requested. */
  decode(record: RecordContent): DecodedFields | Promise<DecodedFields> {
    const run = (): DecodedFields | Promise<DecodedFields> => runTimeSliced(this.shownSteps(record), this.#budget);
    return this.#budget.isSpent() ? this.#budget.nextIteration().then(run) : run();
  }

  /** Returns a budget that also pauses steps until the schema that they need has been looked up. */
  withLookups(budget: SliceBudget): SliceBudget {
    return {
      isSpent: () => this.#lookup !== null || budget.isSpent(),
      nextIteration: () => this.#lookup ?? budget.nextIteration(),
    };
  }

  /** Decodes without a promise for each record. The steps need a budget from `withLookups`. */
  *steps(record: RecordContent, formatTimes = false, namesRecords = false): Steps<DecodedFields> {
    if (isInternalTopic(record.topic)) return yield* decodeInternalRecord(record);
    const options = { formatTimes, namesRecords };
    const fields: { -readonly [Name in keyof DecodedFields]: DecodedFields[Name] } = {};
    const key = record.key === null ? null : yield* this.#decode('key', record.key, record, options);
    if (key?.schema !== undefined) fields.keySchema = key.schema;
    if (key?.json !== undefined) fields.decodedKeyJson = key.json;
    if (key?.logicalJson !== undefined) fields.logicalKeyJson = key.logicalJson;
    if (key?.error !== undefined) fields.keyError = key.error;
    const value = record.value === null ? null : yield* this.#decode('value', record.value, record, options);
    if (value?.schema !== undefined) fields.valueSchema = value.schema;
    if (value?.json !== undefined) fields.decodedValueJson = value.json;
    if (value?.logicalJson !== undefined) fields.logicalValueJson = value.logicalJson;
    if (value?.error !== undefined) fields.valueError = value.error;
    return fields;
  }

  /** Like `steps`, for a person, who also needs to see data that lacks an id although the topic has a subject. */
  *shownSteps(record: RecordContent, formatTimes = false): Steps<DecodedFields> {
    return yield* this.#withMissingIds(record, yield* this.steps(record, formatTimes, true), false);
  }

  /** Like `steps`, for a test, which must not pass on plain JSON where consumers expect Avro or Protobuf. */
  *testedSteps(record: RecordContent): Steps<DecodedFields> {
    const decoded = yield* this.steps(record);
    const needsNoIds = this.#fieldsNeedingIds.get(record.topic)?.length === 0;
    return needsNoIds ? decoded : yield* this.#withMissingIds(record, decoded, true);
  }

  *#withMissingIds(record: RecordContent, decoded: DecodedFields, isTested: boolean): Steps<DecodedFields> {
    const { topic, rawHeaders } = record;
    let fields = decoded;
    for (const field of isInternalTopic(topic) ? [] : (['key', 'value'] as const)) {
      if (fields[`${field}Schema`] !== undefined || !lacksSchemaId(field, record[field], rawHeaders)) continue;
      while (!this.#fieldsNeedingIds.has(topic)) {
        this.#startLookup(async () => {
          this.#fieldsNeedingIds.set(topic, await fieldsNeedingIds(this.#session, topic, { skipsJson: isTested }));
        });
        yield;
      }
      if (!this.#fieldsNeedingIds.get(topic)!.includes(field)) continue;
      const problem = `It has no schema id, although the subject ${quoted(`${topic}-${field}`)} exists.`;
      const remedy = `Write it with a registry's serializer, map the topic with ottla.${field}.schema (readers need DescribeConfigs for that), or read the stored data, as text() does.`;
      fields = { [`${field}Error`]: isTested ? `${problem} ${remedy}` : problem, ...fields };
    }
    return fields;
  }

  /** The steps need a budget from `withLookups`. */
  *mappingOf(topic: string): Steps<PlainSchemas> {
    while (!this.#mappings.has(topic)) {
      this.#startLookup(async () => {
        this.#mappings.set(topic, await topicMapping(this.#session, topic));
      });
      yield;
    }
    return this.#mappings.get(topic)!;
  }

  /** Does nothing while another lookup is in flight, so the caller must check again after it has yielded. */
  #startLookup(lookUp: () => Promise<void>): void {
    const { clock } = this.#session;
    const startMs = clock.monotonicMs();
    this.#lookup ??= lookUp().finally(() => {
      this.#otherLookupsMs += clock.monotonicMs() - startMs;
      this.#lookup = null;
    });
  }

  /** Throws a LookupNeeded or a ValueError. */
  #findMessage(subject: string, fullName: string): ParsedSchema | undefined {
    if (this.#messages === undefined || this.#session.clock.monotonicMs() >= this.#messagesExpiryMs) {
      this.#messages = new RegisteredMessages(this.#session);
      this.#messagesExpiryMs = Number.POSITIVE_INFINITY;
    }
    return this.#messages.finder(subject)(fullName);
  }

  *#decode(
    field: RecordField,
    bytes: Buffer,
    { topic, rawHeaders }: RecordContent,
    { formatTimes, namesRecords }: { formatTimes: boolean; namesRecords: boolean },
  ): Steps<Decoded | null> {
    const plain =
      plainPayload(field, bytes, this.#given) ??
      plainPayload(field, bytes, this.#mappings.get(topic) ?? (yield* this.mappingOf(topic)));
    const framed = plain ?? framedPayload(field, bytes, rawHeaders);
    if (framed === null) return null;
    if (framed === 'malformed header') {
      return { error: `The header ${ID_HEADERS[field]} is not byte 1 followed by the 16 bytes of a GUID.` };
    }
    const query = { topic, field, schema: framed.schema, isPlain: plain !== null };
    for (;;) {
      const found = this.#schemas.get(query);
      if (typeof found === 'string') return { error: shortened(found, REASON_LENGTH_MAX) };
      if (found === undefined) {
        this.#lookup ??= this.#schemas.lookUp(query).finally(() => {
          this.#lookup = null;
        });
        yield;
        continue;
      }
      try {
        const findMessage = (fullName: string): ParsedSchema | undefined => this.#findMessage(found.subject, fullName);
        const result = decoded(field, framed, found, { formatTimes, findMessage, logical: this.#given.logical });
        const name = namesRecords ? found.parsed.recordName : undefined;
        return name === undefined ? result : { ...result, schema: { ...result.schema!, name } };
      } catch (error) {
        if (!(error instanceof LookupNeeded)) throw error;
        this.#startLookup(error.lookUp);
      }
      yield;
      this.#messagesExpiryMs = this.#session.clock.monotonicMs() + MESSAGES_MEMORY_MS;
    }
  }
}

/** The length of the text that decoding has added to a record. */
export function decodedLength(fields: DecodedFields): number {
  // The logical form is the longer one. It counts instead, so that a limit admits the same records in every language.
  const key = fields.logicalKeyJson ?? fields.decodedKeyJson ?? fields.keyError ?? '';
  return key.length + (fields.logicalValueJson ?? fields.decodedValueJson ?? fields.valueError ?? '').length;
}

function plainPayload(field: RecordField, payload: Buffer, schemas: PlainSchemas): Payload | null {
  const schema = field === 'key' ? schemas.keySchema : schemas.valueSchema;
  return schema === undefined ? null : { schema, payload, messagePath: schemas[`${field}Message`] ?? '' };
}

function decoded(
  field: RecordField,
  { payload, messagePath }: Payload,
  found: FoundSchema,
  options: DecodeOptions,
): Decoded {
  const { id, type, parsed } = found;
  const idIn = typeof messagePath === 'string' ? 'none' : 'header';
  const schema: RecordSchema = messagePath === undefined ? { id, type } : { id, type, idIn };
  try {
    const { json, logicalJson, message } = parsed.decode(payload, messagePath, options);
    return { schema: message === undefined ? schema : { ...schema, message }, json, logicalJson };
  } catch (error) {
    if (!(error instanceof ValueError || error instanceof SchemaError)) throw error;
    const reason = `The ${field} cannot be decoded with schema ${id}: ${problemOf(field, error)}`;
    return { schema, error: shortened(reason, REASON_LENGTH_MAX) };
  }
}

/** Returns a sentence such as `value.items[2].price must be a long, not a string.` */
export function problemOf(field: RecordField, error: ValueError | SchemaError): string {
  const text = error instanceof ValueError ? `${field}${error.path} ${error.message}` : error.message;
  return printable(/[.?]$/.test(text) ? text : `${text}.`);
}
