// Short ways to write Avro schemas and values in tests.
import { parseExactJson } from '../../src/toolkit/json/exact-json.ts';
import { parseSchema } from '../../src/toolkit/schema-formats/parse-schema.ts';
import { type ParsedSchema, ValueError } from '../../src/toolkit/schema-formats/parsed-schema.ts';

export function avroText(text: string, references: readonly ParsedSchema[] = [], isStored = false): ParsedSchema {
  return parseSchema('AVRO', {
    text,
    references: references.map((schema, i) => ({ name: `r${i}`, schema })),
    isStored,
  });
}

export function avro(schema: unknown, ...references: ParsedSchema[]): ParsedSchema {
  return avroText(JSON.stringify(schema), references);
}

export function field(name: string, type: unknown, more: object = {}): object {
  return { name, type, ...more };
}

export function record(name: string, ...fields: object[]): object {
  return { type: 'record', name, fields };
}

export function encoded(schema: ParsedSchema, json: string): Buffer {
  return schema.encode(parseExactJson(json, { depthMax: 1000 })).payload;
}

/** Returns the path and the problem of the ValueError that `action` throws. */
export function valueProblem(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof ValueError) return `value${error.path} ${error.message}`;
    throw error;
  }
  throw new Error('The value was accepted.');
}
