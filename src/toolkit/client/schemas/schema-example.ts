import { parseExactJson } from '../../json/exact-json.ts';
import { JsonLimitError } from '../../json/json-reader.ts';
import type { Input } from '../../public/operations.ts';
import type { SchemaExample } from '../../public/schemas.ts';
import { DEPTH_MAX, type ParsedSchema, SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import { problemOf } from './record-decoder.ts';
import { RegistryApi, type RegistrySession } from './registry-api.ts';
import { subjectVersion } from './registry-entries.ts';
import { SchemaLoader } from './schema-loader.ts';

export async function schemaExample(
  session: RegistrySession,
  { subject, message }: Input<'schemaExample'>,
): Promise<SchemaExample> {
  const api = new RegistryApi(session);
  const stored = await subjectVersion(api, subject);
  return exampleOf(() => new SchemaLoader(api).load(stored), message);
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
