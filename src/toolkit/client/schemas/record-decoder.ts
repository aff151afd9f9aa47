/**
 * Decodes the keys and values that name a schema, and those of internal topics. Whatever keeps one from being decoded is
 * a result, and not an error.
 */
import { shortened } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields, RecordSchema } from '../../public/schemas.ts';
import { SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import { decodeInternalRecord } from './internal-records.ts';
import { type FoundSchema, RecordSchemas } from './record-schemas.ts';
import type { RegistrySession } from './registry-api.ts';
import { type FramedPayload, framedPayload, ID_HEADERS, type RecordField } from './schema-ids.ts';

export type RecordContent = Pick<RecordData, 'topic' | 'key' | 'value' | 'rawHeaders'>;

interface Decoded {
  readonly schema?: RecordSchema;
  readonly json?: string;
  readonly error?: string;
}

const REASON_LENGTH_MAX = 500;

export class RecordDecoder {
  readonly #schemas: RecordSchemas;
  readonly #budget: SliceBudget;
  #lookup: Promise<void> | null = null;

  constructor(session: RegistrySession) {
    this.#schemas = new RecordSchemas(session);
    this.#budget = this.withLookups(timeSlices(session));
  }

  /** The time that has gone into looking up and parsing schemas. */
  get lookupMs(): number {
    return this.#schemas.lookupMs;
  }

  /** Rejects only if the session has ended. */
  async decode(record: RecordContent): Promise<DecodedFields> {
    if (this.#budget.isSpent()) await this.#budget.nextIteration();
    return runTimeSliced(this.steps(record), this.#budget);
  }

  /** Returns a budget that also pauses steps until the schema that they need has been looked up. */
  withLookups(budget: SliceBudget): SliceBudget {
    return {
      isSpent: () => this.#lookup !== null || budget.isSpent(),
      nextIteration: () => this.#lookup ?? budget.nextIteration(),
    };
  }

  /** Like `decode`, but without a promise for each record. The steps need a budget from `withLookups`. */
  *steps(record: RecordContent): Steps<DecodedFields> {
    if (isInternalTopic(record.topic)) return yield* decodeInternalRecord(record);
    const fields: { -readonly [Name in keyof DecodedFields]: DecodedFields[Name] } = {};
    const key = record.key === null ? null : yield* this.#decode('key', record.key, record);
    if (key?.schema !== undefined) fields.keySchema = key.schema;
    if (key?.json !== undefined) fields.decodedKeyJson = key.json;
    if (key?.error !== undefined) fields.keyError = key.error;
    const value = record.value === null ? null : yield* this.#decode('value', record.value, record);
    if (value?.schema !== undefined) fields.valueSchema = value.schema;
    if (value?.json !== undefined) fields.decodedValueJson = value.json;
    if (value?.error !== undefined) fields.valueError = value.error;
    return fields;
  }

  *#decode(field: RecordField, bytes: Buffer, { topic, rawHeaders }: RecordContent): Steps<Decoded | null> {
    const framed = framedPayload(field, bytes, rawHeaders);
    if (framed === null) return null;
    if (framed === 'malformed header') {
      return { error: `The header ${ID_HEADERS[field]} is not byte 1 followed by the 16 bytes of a GUID.` };
    }
    const query = { topic, field, schema: framed.schema };
    for (;;) {
      const found = this.#schemas.get(query);
      if (typeof found === 'string') return { error: shortened(found, REASON_LENGTH_MAX) };
      if (found !== undefined) return decoded(field, framed, found);
      this.#lookup ??= this.#schemas.lookUp(query).finally(() => {
        this.#lookup = null;
      });
      yield;
    }
  }
}

/** The length of the text that decoding has added to a record. */
export function decodedLength({ decodedKeyJson, decodedValueJson, keyError, valueError }: DecodedFields): number {
  return ((decodedKeyJson ?? keyError)?.length ?? 0) + ((decodedValueJson ?? valueError)?.length ?? 0);
}

function decoded(field: RecordField, { payload, messagePath }: FramedPayload, found: FoundSchema): Decoded {
  const { id, type, parsed } = found;
  const schema: RecordSchema = messagePath === undefined ? { id, type } : { id, type, idIn: 'header' };
  try {
    const { json, message } = parsed.decode(payload, messagePath);
    return { schema: message === undefined ? schema : { ...schema, message }, json };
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
