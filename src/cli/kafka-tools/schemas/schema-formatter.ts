/** The output of Confluent's formatters for Avro, Protobuf and JSON Schema. */

import type { BatchRecord } from '../../../toolkit/client/records/fetched-batches.ts';
import { problemOf } from '../../../toolkit/client/schemas/record-decoder.ts';
import { RegistryApi, type RegistrySession } from '../../../toolkit/client/schemas/registry-api.ts';
import { type StoredSchema, schemaByGuid, schemaById } from '../../../toolkit/client/schemas/registry-entries.ts';
import { type FramedPayload, framedPayload, type RecordField } from '../../../toolkit/client/schemas/schema-ids.ts';
import { SchemaLoader } from '../../../toolkit/client/schemas/schema-loader.ts';
import { type Json, parseExactJson, printExactJson } from '../../../toolkit/json/exact-json.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import type { SchemaType } from '../../../toolkit/public/schemas.ts';
import { DEPTH_MAX, SchemaError, ValueError } from '../../../toolkit/schema-formats/parsed-schema.ts';
import type { Part } from '../../client/consume/block-printer.ts';
import { deserializerOf } from '../console/deserializers.ts';
import { defaultFormatter } from '../console/formatter.ts';
import { isOn, type Properties } from '../console/properties.ts';
import { avroJson, rootType, withoutLogicalTypes } from './avro-json.ts';
import { loadMessageTypes, protobufJson } from './protobuf-json.ts';
import { FORMATS, REGISTRY_PROPERTIES, refuseSerializerProperties } from './registry.ts';

/** These work as they do in Kafka's default formatter. */
const LAYOUT_PROPERTIES = [
  ...['timestamp', 'partition', 'offset', 'headers', 'key'].map((field) => `print.${field}`),
  ...['key', 'line', 'headers'].map((name) => `${name}.separator`),
  'headers.deserializer',
  'null.literal',
];

export const SCHEMA_FORMATTER_PROPERTIES = [
  ...REGISTRY_PROPERTIES,
  ...LAYOUT_PROPERTIES,
  'key.deserializer',
  'print.schema.ids',
  'schema.id.separator',
  'preserve.json.field.name',
  'json.fail.invalid.schema',
];

type Decoder = (framed: FramedPayload) => string;

export function schemaFormatter(
  type: SchemaType,
  properties: Properties,
  { session, isTerminal }: { readonly session: RegistrySession; readonly isTerminal: boolean },
): (record: BatchRecord) => Promise<Part[]> {
  refuseSerializerProperties(properties);
  if (isOn(properties, 'use.latest.version'))
    throw invalid(
      'use.latest.version is not implemented for a consumer. Remove it to decode each record with its own schema.',
    );
  const layout = new Map([...properties].filter(([name]) => LAYOUT_PROPERTIES.some((each) => name.startsWith(each))));
  const format = defaultFormatter(layout, { isTerminal });
  const nullLiteral = properties.get('null.literal') ?? 'null';
  const idSeparator = isOn(properties, 'print.schema.ids') ? (properties.get('schema.id.separator') ?? '\t') : null;
  const plainKey = properties.has('key.deserializer') ? (deserializerOf(properties, 'key') ?? String) : null;
  const api = new RegistryApi(session);
  const decoders = new Map<string, Decoder>();

  const decoded = async (field: RecordField, bytes: Buffer, record: BatchRecord): Promise<[string, unknown]> => {
    const framed = framedPayload(field, bytes, record.rawHeaders);
    if (framed === null || framed === 'malformed header') {
      const advice = field === 'key' ? 'Name its deserializer with --key-deserializer.' : 'Use kafka-console-consumer.';
      throw invalid(`Unknown magic byte! The ${field} has no schema id. ${advice}`);
    }
    const { schema: id } = framed;
    const subject = `${record.topic}-${field}`;
    const key = `${id} ${subject}`;
    try {
      if (!decoders.has(key)) {
        const stored = await (typeof id === 'number' ? schemaById(api, id, subject) : schemaByGuid(api, id));
        if (stored === null) throw invalid(`The registry has no schema with the id ${id}.`);
        if (stored.type !== type) {
          const { title, script } = FORMATS[stored.type];
          throw invalid(`The ${field} is in ${title}. Use kafka-${script}-console-consumer.`);
        }
        decoders.set(key, await decoderOf(api, stored, properties));
      }
      return [decoders.get(key)!(framed), id];
    } catch (error) {
      if (!(error instanceof ValueError || error instanceof SchemaError)) throw error;
      throw invalid(`The ${field} cannot be decoded with schema ${id}: ${problemOf(field, error)}`);
    }
  };

  const shown = async (field: RecordField, record: BatchRecord): Promise<Buffer> => {
    const bytes = record[field];
    if (field === 'key' && plainKey !== null) return Buffer.from(bytes === null ? nullLiteral : plainKey(bytes));
    const [text, id] =
      bytes === null ? [nullLiteral, field === 'key' ? nullLiteral : 'null'] : await decoded(field, bytes, record);
    return Buffer.from(idSeparator === null ? text : `${text}${idSeparator}${id}`);
  };

  return async (record) =>
    format({
      ...record,
      key: isOn(properties, 'print.key') ? await shown('key', record) : null,
      value: await shown('value', record),
      // Without a deserializer, Confluent's formatter prints the null literal for the value of every header.
      rawHeaders: layout.has('headers.deserializer')
        ? record.rawHeaders
        : record.rawHeaders.map(([name]) => [name, null]),
    });
}

async function decoderOf(api: RegistryApi, stored: StoredSchema, properties: Properties): Promise<Decoder> {
  const treeOf = (json: string): Json => parseExactJson(json, { depthMax: 2 * DEPTH_MAX });
  if (stored.type === 'PROTOBUF') {
    const { parsed, catalog } = await loadMessageTypes(api, stored);
    return ({ payload, messagePath }) => {
      const { json, message } = parsed.decode(payload, messagePath, { omitsUnknownFields: true });
      return protobufJson(treeOf(json), catalog.message(message!)!, isOn(properties, 'preserve.json.field.name'));
    };
  }
  const parsed = await new SchemaLoader(api).load(stored);
  if (stored.type === 'JSON') {
    return ({ payload }) => {
      const value = treeOf(parsed.decode(payload).json);
      if (isOn(properties, 'json.fail.invalid.schema', true)) parsed.encode(value);
      return printExactJson(value);
    };
  }
  const plain = withoutLogicalTypes(parsed);
  const root = rootType(plain);
  return ({ payload }) => {
    plain.decode(payload);
    return avroJson(root, payload);
  };
}
