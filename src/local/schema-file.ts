/** Reads an .avsc, .proto or .json file as editors save it. */
import { dirname, extname, isAbsolute } from 'node:path';
import { errorMessage } from '../base/error-text.ts';
import { printable } from '../base/printable.ts';
import { decodeTextFile } from '../base/text-file.ts';
import { isTooLarge, readLimited } from '../io/limited-read.ts';
import { type Json, parseExactJson } from '../toolkit/json/exact-json.ts';
import { JsonLimitError, JsonSyntaxError } from '../toolkit/json/json-reader.ts';
import { invalid, type TestkitError } from '../toolkit/public/errors.ts';
import type { SchemaType } from '../toolkit/public/schemas.ts';
import { SCHEMA_LENGTH_MAX } from '../toolkit/schema-formats/parsed-schema.ts';

export interface SchemaFile {
  readonly type: SchemaType;
  /** The text, whose lines have the same numbers as in the file. */
  readonly schema: string;
}

/** This holds the longest schema in any encoding. */
export const SCHEMA_FILE_BYTES_MAX = 4 * SCHEMA_LENGTH_MAX;
/** This only protects the parser's stack. The registry applies the limit of each format. */
const JSON_DEPTH_MAX = 1000;
const TYPES_BY_EXTENSION: Readonly<Record<string, SchemaType>> = {
  '.avsc': 'AVRO',
  '.avro': 'AVRO',
  '.proto': 'PROTOBUF',
  '.json': 'JSON',
};
/** JSON Schema has none of these types, so they reveal an Avro schema in a .json file. */
const AVRO_NAMED_TYPES: readonly Json[] = ['record', 'enum', 'fixed'];

/** `type` defaults to that of the extension. Throws a TestkitError that names the file. */
export function readSchemaFile(path: string, type?: SchemaType): SchemaFile {
  return parseSchemaFile(path, readBytes(path), type);
}

/** Like `readSchemaFile`, for the file's content. */
export function parseSchemaFile(path: string, bytes: Buffer, givenType?: SchemaType): SchemaFile {
  if (/\.avdl$/i.test(path)) throw invalid(idlAdvice(path));
  const type = givenType ?? typeOfName(path);
  if (type === undefined) {
    const advice = 'Name it .avsc, .proto or .json, or use "ottla schemas" with --type.';
    throw invalid(`${path}: the name does not say whether this is Avro, Protobuf or JSON Schema. ${advice}`);
  }
  const schema = textOf(path, bytes);
  if (type === 'PROTOBUF') return { type, schema };
  const root = parseJson(path, schema);
  if (!(root instanceof Map)) return { type, schema };
  // JSON Schema ignores unknown keywords, so it would accept such a file as a schema that allows everything.
  if (typeof root.get('schema') === 'string' && !root.has('type') && !root.has('$schema')) {
    throw invalid(`${path} holds a registry's request or response. Extract its schema with "jq -r .schema".`);
  }
  const isAvro = givenType === undefined && AVRO_NAMED_TYPES.includes(root.get('type') ?? null);
  return { type: isAvro ? 'AVRO' : type, schema };
}

export function typeOfName(path: string): SchemaType | undefined {
  return TYPES_BY_EXTENSION[extname(path).toLowerCase()];
}

export function idlAdvice(path: string): string {
  const command = `avro-tools idl2schemata ${JSON.stringify(path)} ${JSON.stringify(dirname(path))}`;
  return printable(`${path} is Avro IDL. Convert it to .avsc first, and any others likewise: ${command}`);
}

function readBytes(path: string): Buffer {
  try {
    return readLimited(path, SCHEMA_FILE_BYTES_MAX);
  } catch (error) {
    if (isTooLarge(error)) throw tooLong(path);
    const reasons: Record<string, string> = {
      ENOENT: `there is no such file${isAbsolute(path) ? '' : ` in ${process.cwd()}`}`,
      EISDIR: 'it is a directory',
    };
    const reason = reasons[(error as NodeJS.ErrnoException).code ?? ''] ?? errorMessage(error);
    throw invalid(`Cannot read the schema file ${path}: ${reason}.`);
  }
}

function textOf(path: string, bytes: Buffer): string {
  if (bytes.length > SCHEMA_FILE_BYTES_MAX) throw tooLong(path);
  const text = decodeTextFile(bytes, (line, problem) => invalid(`${path}, line ${line}: ${problem}.`));
  if (text === '') throw invalid(`${path} is empty.`);
  // Protobuf's line comments end only at an LF.
  const schema = text.replace(/\r+\n?/g, (end) => (end.endsWith('\n') ? '\n' : '\n'.repeat(end.length)));
  if (schema.length > SCHEMA_LENGTH_MAX) throw tooLong(path);
  return schema;
}

function parseJson(path: string, text: string): Json {
  try {
    return parseExactJson(text, { depthMax: JSON_DEPTH_MAX, comments: true });
  } catch (error) {
    if (error instanceof JsonLimitError) throw invalid(`${path} has ${error.message}, which is over the limit.`);
    if (error instanceof JsonSyntaxError) throw invalid(`${path} is not valid JSON: ${error.message}.`);
    throw error;
  }
}

function tooLong(path: string): TestkitError {
  return invalid(`${path} is longer than ${SCHEMA_LENGTH_MAX} characters, which is the limit. Split the schema.`);
}
