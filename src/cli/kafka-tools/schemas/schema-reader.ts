/** Encodes the keys and values of lines as Confluent's line readers for Avro, Protobuf and JSON Schema do. */

import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';
import { problemOf } from '../../../toolkit/client/schemas/record-decoder.ts';
import { RegistryApi } from '../../../toolkit/client/schemas/registry-api.ts';
import { refuseEncryption, type StoredSchema, schemaById } from '../../../toolkit/client/schemas/registry-entries.ts';
import { idPrefix } from '../../../toolkit/client/schemas/schema-ids.ts';
import { SchemaLoader } from '../../../toolkit/client/schemas/schema-loader.ts';
import { parseExactJson, printExactJson } from '../../../toolkit/json/exact-json.ts';
import { JsonLimitError, JsonSyntaxError } from '../../../toolkit/json/json-reader.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import { branchName } from '../../../toolkit/schema-formats/avro/avro-types.ts';
import {
  DEPTH_MAX,
  type EncodedValue,
  type ParsedSchema,
  SchemaError,
  ValueError,
} from '../../../toolkit/schema-formats/parsed-schema.ts';
import { READER_PROPERTIES } from '../console/line-reader.ts';
import { choiceOf, isOn, type Properties } from '../console/properties.ts';
import { parseInteger } from '../tool-options.ts';
import { rootType, withoutLogicalTypes } from './avro-json.ts';
import { REGISTRY_PROPERTIES, refuseSerializerProperties } from './registry.ts';
import { type FieldSettings, givenSchema, registeredSchema, subjectOf } from './schema-choice.ts';

export const SCHEMA_READER_PROPERTIES = [
  ...REGISTRY_PROPERTIES,
  ...['value', 'key'].flatMap((field) =>
    ['schema', 'schema.file', 'schema.id', 'schema.full.name', 'refs', 'subject.name.strategy'].map(
      (name) => `${field}.${name}`,
    ),
  ),
  'key.serializer',
  'auto.register',
  'use.latest.version',
  'latest.compatibility.strict',
  'normalize.schemas',
  'json.fail.invalid.schema',
  ...READER_PROPERTIES,
];

type FieldEncoder = (text: Buffer, lineNumber: number) => Buffer | Promise<Buffer>;

const KEY_BYTES = { String: null, Short: 2, Integer: 4, Long: 8 };

/** The returned function takes a record whose key and value are the text of a line. */
export async function schemaEncoder(
  settings: Omit<FieldSettings, 'field'>,
): Promise<(record: EncodedRecord, lineNumber: number) => Promise<EncodedRecord>> {
  const { properties } = settings;
  refuseSerializerProperties(properties);
  const value = await fieldEncoder({ ...settings, field: 'value' });
  const hasKeySchema = isOn(properties, 'parse.key') && !properties.has('key.serializer');
  const key = hasKeySchema ? await fieldEncoder({ ...settings, field: 'key' }) : plainKeyEncoder(properties);
  return async (record, lineNumber) => ({
    ...record,
    key: record.key && (await key(record.key, lineNumber)),
    value: record.value && (await value(record.value, lineNumber)),
  });
}

function plainKeyEncoder(properties: Properties): FieldEncoder {
  const classes = Object.keys(KEY_BYTES).map((type) => `org.apache.kafka.common.serialization.${type}Serializer`);
  const size = Object.values(KEY_BYTES)[classes.indexOf(choiceOf(properties, 'key.serializer', classes))];
  choiceOf(properties, 'key.serializer.encoding', ['UTF-8', 'UTF8']);
  if (!size) return (text) => text;
  return (text, lineNumber) => {
    parseInteger(text.toString(), `The key of line ${lineNumber}`, 8 * size);
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(BigInt(text.toString()));
    return bytes.subarray(-size);
  };
}

/** The schema is registered with the first value that fits it. */
async function fieldEncoder(settings: FieldSettings): Promise<FieldEncoder> {
  const { field, properties } = settings;
  const given = await givenSchema(settings);
  let schema = await load(settings, given);
  let prefix: Buffer | undefined;
  return async (text, lineNumber) => {
    const encoded = (): EncodedValue => encode(settings, schema, text, lineNumber);
    if (prefix === undefined) {
      const first = encoded();
      const subject = subjectOf(settings, () => recordName(schema, first));
      const registered = await registeredSchema(settings, given, subject);
      if (registered.isLatest) {
        const latest = await load(settings, registered);
        const isStrict = isOn(properties, 'latest.compatibility.strict', true);
        const [reason] = isStrict ? latest.incompatibilities(schema, 'backward') : [];
        if (reason)
          throw invalid(`The latest version of ${subject} cannot read the ${field}'s schema. ${reason.problem}`);
        schema = latest;
      }
      // A new version inherits the rules of its subject.
      refuseEncryption((await schemaById(new RegistryApi(settings.session), registered.id, subject)) ?? given);
      prefix = idPrefix(registered.id);
    }
    const { messagePath, payload } = encoded();
    return Buffer.concat([prefix, messagePath, payload]);
  };
}

async function load({ session, field }: FieldSettings, stored: StoredSchema): Promise<ParsedSchema> {
  try {
    const parsed = await new SchemaLoader(new RegistryApi(session)).load(stored);
    return parsed.type === 'AVRO' ? withoutLogicalTypes(parsed) : parsed;
  } catch (error) {
    throw error instanceof SchemaError ? invalid(`The ${field}'s schema cannot be used. ${error.message}`) : error;
  }
}

function encode({ field, properties }: FieldSettings, schema: ParsedSchema, text: Buffer, line: number): EncodedValue {
  try {
    const value = parseExactJson(text.toString(), { depthMax: DEPTH_MAX });
    if (schema.type === 'JSON' && !isOn(properties, 'json.fail.invalid.schema', true)) {
      return { messagePath: Buffer.alloc(0), payload: Buffer.from(printExactJson(value)) };
    }
    return schema.encode(value, properties.get(`${field}.schema.full.name`)?.trim());
  } catch (error) {
    if (error instanceof JsonSyntaxError || error instanceof JsonLimitError) {
      throw invalid(`Line ${line}: the ${field} must be JSON, in which a string has quotes (${error.message}).`);
    }
    if (!(error instanceof ValueError || error instanceof SchemaError)) throw error;
    throw invalid(`Line ${line}: ${problemOf(field, error)}`);
  }
}

function recordName(schema: ParsedSchema, { payload, messagePath }: EncodedValue): string {
  if (schema.type === 'AVRO') return branchName(rootType(schema));
  if (schema.type === 'PROTOBUF') return schema.decode(payload, messagePath).message!;
  const { title } = JSON.parse(schema.text('canonical')) as { title?: unknown };
  if (typeof title === 'string') return title;
  throw invalid('This subject name strategy needs a JSON schema that has a title.');
}
