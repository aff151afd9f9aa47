import type { SchemaType } from '../public/schemas.ts';
import { parseAvro } from './avro/avro-schema.ts';
import { parseJsonSchema } from './json-schema/json-schema.ts';
import { type ParsedSchema, SCHEMA_LENGTH_MAX, SchemaError, type SchemaSource } from './parsed-schema.ts';
import { parseProtobuf } from './protobuf/protobuf-schema.ts';

/** The arrow functions keep one format from loading the others. */
const PARSERS: Record<SchemaType, (source: SchemaSource) => ParsedSchema> = {
  AVRO: (source) => parseAvro(source),
  JSON: (source) => parseJsonSchema(source),
  PROTOBUF: (source) => parseProtobuf(source),
};

/** Throws a SchemaError. */
export function parseSchema(type: SchemaType, source: SchemaSource): ParsedSchema {
  if (source.text.length > SCHEMA_LENGTH_MAX) {
    throw new SchemaError(`The schema is longer than ${SCHEMA_LENGTH_MAX} characters. Split it with references.`);
  }
  const other = source.references.find(({ schema }) => schema.type !== type);
  if (other !== undefined) {
    throw new SchemaError(
      `The reference ${JSON.stringify(other.name)} has the type ${other.schema.type}, not ${type}.`,
    );
  }
  return PARSERS[type](source);
}
