/** The text of a schema as the console shows and compares it. */
import type { RegisteredSchema, SchemaType } from '../../public/schemas.ts';
import { prettyJson } from '../values/pretty-json.ts';
import { diffLines, type LineDiff } from './line-diff.ts';

export type SchemaContent = Pick<RegisteredSchema, 'type' | 'schema' | 'references'>;

export const TYPE_NAMES: Readonly<Record<SchemaType, string>> = {
  AVRO: 'Avro',
  PROTOBUF: 'Protobuf',
  JSON: 'JSON Schema',
};

/** The registry stores Avro and JSON schemas on one line. */
export function readableText({ type, schema }: Pick<SchemaContent, 'type' | 'schema'>): string {
  return type === 'PROTOBUF' ? schema.trimEnd() : prettyJson(schema);
}

/** Two versions can differ in their references alone, so those are compared too. */
export function diffSchemas({ before, after }: { before: SchemaContent; after: SchemaContent }): LineDiff {
  const linesOf = (content: SchemaContent): string[] =>
    content.references
      .map(({ name, subject, version }) => `// Reference ${name}: ${subject}, version ${version}`)
      .concat(readableText(content).split('\n'));
  // Appending a member to a JSON list adds a comma to the line above, which is not a change of that line.
  return diffLines({ before: linesOf(before), after: linesOf(after) }, (line) => line.replace(/,$/, ''));
}
