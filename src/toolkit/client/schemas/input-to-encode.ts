/**
 * The rule that decides which keys and values a schema encodes. Every writer passes it.
 *
 *     given as                        with a named schema      with the topic's mapping or subject
 *     null                            stays                    stays
 *     a decoded field                 encoded                  encoded
 *     structured data                 encoded                  encoded
 *     bytes                           refused                  stay
 *     text that has a schema's id     like other text          stays
 *     text, for a string schema       encoded                  encoded
 *     other text                      encoded, or refused      stays in a program, and must otherwise be JSON that fits
 */
import { isUtf8 } from 'node:buffer';
import { isJson } from '../../json/exact-json.ts';
import { QUOTE } from '../../json/json-literals.ts';
import { invalid } from '../../public/errors.ts';
import { DEPTH_MAX, type ParsedSchema, SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import type { EncodedRecord } from '../records/encoded-record.ts';
import type { RecordField } from './schema-ids.ts';
import { lacksSchemaId } from './unused-subjects.ts';

export interface TopicSchema {
  readonly field: RecordField;
  readonly parsed: ParsedSchema;
  readonly message: string | undefined;
  /** Whether the topic's settings name the schema, so that its records have no id. */
  readonly isMapped: boolean;
}

/** Returns the JSON text for a schema or a format that the caller named. `place` begins an error message. */
export function jsonForNamed(
  record: EncodedRecord,
  field: RecordField,
  place: string,
  isString = false,
): Buffer | null {
  const [bytes, input] = [record[field], record[`${field}Input`]];
  // Text needs no quotes for a string, but JSON that may fit keeps its meaning.
  if (
    isString &&
    input?.form === 'typed' &&
    !(/^\s*["{n]/.test(bytes!.toString('latin1', 0, 64)) && isJson(bytes!, DEPTH_MAX))
  )
    return asString(bytes!);
  if (input !== undefined || bytes === null) return input?.json ?? bytes;
  throw invalid(`${place}${field} is in base64, which no schema or format encodes. Put the JSON value in "${field}".`);
}

/** Returns the JSON text for the topic's own schema, or null if the key or value stays as it is. */
export function jsonForTopic(record: EncodedRecord, schema: TopicSchema, keepsText: boolean): Buffer | null {
  const { field, parsed, isMapped } = schema;
  const [bytes, input] = [record[field], record[`${field}Input`]];
  if (bytes === null || input === undefined) return null;
  const { form, json } = input;
  if (form === 'decoded') return json ?? bytes;

  // Under a header's id, only the payload of a JSON schema is structured. Any other has been replaced.
  if (!lacksSchemaId(field, bytes, record.headers) && (form !== 'json' || parsed.type === 'JSON')) return null;
  if (form === 'json') return bytes;
  // A reader prints a short payload as a string.
  if (isMapped && record.origin !== undefined && decodes(schema, bytes)) return null;

  if (form === 'typed')
    return !parsed.isString || (bytes[0] === QUOTE && isJson(bytes, DEPTH_MAX)) ? bytes : asString(bytes);
  if (parsed.isString) return isUtf8(bytes) ? (json ?? asString(bytes)) : bytes;
  if (keepsText) return null;
  return isJson(bytes, DEPTH_MAX) ? bytes : asString(bytes);
}

function asString(bytes: Buffer): Buffer {
  return isUtf8(bytes) ? Buffer.from(JSON.stringify(bytes.toString())) : bytes;
}

function decodes({ parsed, message = '' }: TopicSchema, bytes: Buffer): boolean {
  try {
    parsed.decode(bytes, message);
    return true;
  } catch (error) {
    if (error instanceof ValueError || error instanceof SchemaError) return false;
    throw error;
  }
}
