/** Lists and reads the files of a folder, and distinguishes a broken schema from a file that is not meant as one. */
import { basename, relative } from 'node:path';
import { errorMessage } from '../../base/error-text.ts';
import { quoted } from '../../base/phrases.ts';
import { decodeText } from '../../base/text-file.ts';
import { fileExists, folderFiles, isFile } from '../../io/folder-files.ts';
import { readStart } from '../../io/limited-read.ts';
import { type StartupSchema, slashed } from '../../toolkit/control-api/seeds/schema-links.ts';
import { jsonOf } from '../../toolkit/control-api/seeds/schema-outline.ts';
import type { Json } from '../../toolkit/json/exact-json.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { builtInImport } from '../../toolkit/schema-formats/protobuf/built-in-imports.ts';
import { readSchemaFile, SCHEMA_FILE_BYTES_MAX, typeOfName } from '../schema-file.ts';

export type FileSchema = StartupSchema & { readonly path: string };

const TOPIC_NAME = /^(.+-(?:key|value))(?:\.schema)?\.\w+$/;
const CERTAIN_NAME = /(\.avsc|\.proto|(-key|-value|\.schema)\.json)$/i;
const SCHEMA_KEYWORDS = ['$ref', '$defs', 'definitions', 'allOf', 'anyOf', 'oneOf'];
/** Records have fields with these names too. */
const COMMON_KEYWORDS = ['$id', 'properties', 'enum', 'const'];
const JSON_TYPE = /^(object|array|string|number|integer|boolean|null)(,|$)/;
const AVRO_TYPE = /^(record|enum|fixed|map|array|string|bytes|int|long|float|double|boolean)$/;
const SCHEMA_TEXT =
  /json-schema\.org|"\$(ref|defs)"|\btype["']?\s*:\s*["'](object|array|string|integer|number|record|enum|fixed)["']/;

export function filesIn(root: string, isExcluded?: (path: string) => boolean, isRecursive = true): string[] {
  try {
    const paths = folderFiles(root, isRecursive, isExcluded);
    return paths.filter((path) => /\.(avsc|avro|avdl|proto|json)$/i.test(path) && !isBuiltIn(path));
  } catch (error) {
    const reasons: Record<string, string> = { ENOENT: 'there is no such folder', ENOTDIR: 'it is a file' };
    const reason = reasons[(error as NodeJS.ErrnoException).code ?? ''] ?? errorMessage(error);
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Cannot read the schema folder ${quoted(root)}: ${reason}.`);
  }
}

/** Serializers send no reference for these files, so a project's copy of one must not become a reference. */
export function isBuiltIn(path: string): boolean {
  const name = /(?:^|\/)((?:google|confluent)\/(?:\w+\/)?\w+\.proto)$/.exec(slashed(path))?.[1];
  return name !== undefined && Boolean(builtInImport(name));
}

export function isDotAvro({ path }: FileSchema): boolean {
  return /\.avro$/i.test(path);
}

export function hasTopicName({ path }: FileSchema): boolean {
  return TOPIC_NAME.test(basename(path));
}

export function subjectOf(path: string, folder: string): string {
  return TOPIC_NAME.exec(basename(path))?.[1] ?? slashed(relative(folder, path)).replace(/^(\.\.\/)+/, '');
}

export function skippedFile(path: string, skipped: string): FileSchema {
  return { subject: '', type: 'JSON', schema: '', path, skipped };
}

/** Reads a file that must be a schema. */
export function readNeeded(path: string, folder: string): FileSchema {
  const file = { subject: subjectOf(path, folder), path, folder, source: path };
  try {
    return { ...file, ...readSchemaFile(path) };
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    return { ...file, type: typeOfName(path) ?? 'AVRO', schema: '', problem: error.message };
  }
}

/** Any JSON object is a valid schema, but a sample record or a package.json is not meant as one. */
export function readEntry(path: string, folder: string): FileSchema {
  const other = skippedFile(path, 'not a schema');
  if (/\.avdl$/i.test(path)) return skippedFile(path, 'Avro IDL');
  // Opening a FIFO would block. A dangling link with a schema's name is an error.
  if (!isFile(path) && (fileExists(path) || !CERTAIN_NAME.test(path))) return other;
  const file = readNeeded(path, folder);
  if (CERTAIN_NAME.test(path)) return file;
  if (file.problem !== undefined) return isBrokenSchema(path) ? file : other;
  const root = jsonOf(file.schema);
  if (isDotAvro(file)) return isAvro(root) ? file : other;
  if (file.type === 'AVRO' || isJsonSchema(root)) return file;
  return root instanceof Map && COMMON_KEYWORDS.some((each) => root.has(each)) ? { ...file, mayBeData: true } : other;
}

function isAvro(root: Json): boolean {
  return [root].flat().some((each) => AVRO_TYPE.test(String(each instanceof Map ? each.get('type') : each)));
}

function isJsonSchema(root: Json): boolean {
  if (!(root instanceof Map)) return false;
  if (String(root.get('$schema')).includes('json-schema.org') || JSON_TYPE.test(String(root.get('type')))) return true;
  if (SCHEMA_KEYWORDS.some((keyword) => root.has(keyword))) return true;
  const properties = root.get('properties');
  const values = properties instanceof Map ? [...properties.values()] : [];
  // With a `type` on either level, nested objects suggest a schema in which that type is misspelled.
  const isSubschema = (each: Json): boolean => each instanceof Map && (each.has('type') || root.has('type'));
  return values.some(isJsonSchema) || (values.length > 0 && values.every(isSubschema));
}

/** Judges a .json or .avro file that `readSchemaFile` has refused. */
function isBrokenSchema(path: string): boolean {
  let bytes: Buffer;
  try {
    bytes = readStart(path, SCHEMA_FILE_BYTES_MAX);
  } catch {
    // Nothing shows that an unreadable file can be left out.
    return true;
  }
  // A schema that was refused for its NUL characters must be reported, and not skipped.
  const text = decodeText(bytes).replaceAll('\0', '').trim();
  // The header of an Avro data file contains its schema.
  if (text.startsWith('Obj\x01')) return false;
  const root = jsonOf(text);
  if (root !== null) return isJsonSchema(root) || (root instanceof Map && isAvro(root));
  const isJsonLines = text.split(/[\r\n]+/, 2).every((line) => jsonOf(line) !== null);
  return !isJsonLines && SCHEMA_TEXT.test(text);
}
