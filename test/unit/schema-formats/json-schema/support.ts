import { parseExactJson } from '../../../../src/toolkit/json/exact-json.ts';
import { parseSchema } from '../../../../src/toolkit/schema-formats/parse-schema.ts';
import { DEPTH_MAX, type ParsedSchema, ValueError } from '../../../../src/toolkit/schema-formats/parsed-schema.ts';

export const DRAFT_4 = 'http://json-schema.org/draft-04/schema#';
export const DRAFT_2019 = 'https://json-schema.org/draft/2019-09/schema';
export const DRAFT_2020 = 'https://json-schema.org/draft/2020-12/schema';

/** A string is JSON text, which can hold numbers that JavaScript cannot. */
export type Source = string | object | boolean;

export function schemaOf(source: Source, references: Record<string, ParsedSchema> = {}): ParsedSchema {
  return parseSchema('JSON', {
    text: typeof source === 'string' ? source : JSON.stringify(source),
    references: Object.entries(references).map(([name, schema]) => ({ name, schema })),
  });
}

/** Returns null if the JSON text fits the schema, and otherwise the path and the problem. */
export function problemOf(schema: ParsedSchema, json: string): string | null {
  try {
    schema.encode(parseExactJson(json, { depthMax: DEPTH_MAX }));
    return null;
  } catch (error) {
    if (error instanceof ValueError) return `${error.path} ${error.message}`.trim();
    throw error;
  }
}
