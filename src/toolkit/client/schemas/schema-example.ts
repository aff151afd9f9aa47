import { parseExactJson } from '../../json/exact-json.ts';
import { JsonLimitError } from '../../json/json-reader.ts';
import type { Input } from '../../public/operations.ts';
import type { SchemaExample, TopicEncoding, TopicSchemas } from '../../public/schemas.ts';
import { DEPTH_MAX, type ParsedSchema, SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import { fieldSchemas } from './field-schemas.ts';
import { problemOf } from './record-decoder.ts';
import { RegistryApi, type RegistrySession } from './registry-api.ts';
import { subjectVersion } from './registry-entries.ts';
import type { RecordField } from './schema-ids.ts';
import { SchemaLoader } from './schema-loader.ts';
import type { MappingSession } from './topic-mapping.ts';

export async function schemaExample(
  session: RegistrySession,
  { subject, message }: Input<'schemaExample'>,
): Promise<SchemaExample> {
  const api = new RegistryApi(session);
  const stored = await subjectVersion(api, subject);
  return exampleOf(() => new SchemaLoader(api).load(stored), message);
}

export async function topicSchemas(session: MappingSession, { topic }: Input<'topicSchemas'>): Promise<TopicSchemas> {
  const schemas = await fieldSchemas(session, topic, {}, { fields: ['key', 'value'] });
  const encodingOf = async (field: RecordField): Promise<TopicEncoding | null> => {
    const schema = schemas.find((each) => each.field === field);
    if (schema === undefined) return null;
    const { wanted, stored, parsed, message, isMapped } = schema;
    const { text } = await exampleOf(async () => parsed, message);
    const place = isMapped && { idIn: 'none' as const };
    return {
      schema: String(wanted),
      id: stored.id,
      type: stored.type,
      ...(message && { message }),
      ...place,
      example: text,
    };
  };
  return { key: await encodingOf('key'), value: await encodingOf('value') };
}

/** An example is returned only after it has been encoded. */
export async function exampleOf(load: () => Promise<ParsedSchema>, message?: string): Promise<SchemaExample> {
  try {
    const schema = await load();
    const text = schema.example(message);
    if (text === undefined) return { text: null, problem: 'No small value that fits the schema was found.' };
    schema.encode(parseExactJson(text, { depthMax: DEPTH_MAX }), message);
    return { text, problem: null };
  } catch (error) {
    if (error instanceof SchemaError || error instanceof ValueError)
      return { text: null, problem: problemOf('value', error) };
    if (error instanceof JsonLimitError) return { text: null, problem: `The example has ${error.message}.` };
    throw error;
  }
}
