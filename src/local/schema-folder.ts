/** Finds the schema files of a folder and those that a file imports, and names their subjects. */

import { basename, dirname, relative, resolve } from 'node:path';
import { errorMessage } from '../base/error-text.ts';
import { quoted } from '../base/phrases.ts';
import { fileExists, folderFiles } from '../io/folder-files.ts';
import { importPaths, linkSchemas, slashed } from '../toolkit/control-api/seeds/schema-links.ts';
import { jsonOf, outlineOf } from '../toolkit/control-api/seeds/schema-outline.ts';
import type { StartupSchema } from '../toolkit/control-api/seeds/startup-schemas.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import { builtInImport } from '../toolkit/schema-formats/protobuf/built-in-imports.ts';
import { readSchemaFile } from './schema-file.ts';

type FileSchema = StartupSchema & { readonly path: string };

const SCHEMA_NAME = /\.(avsc|proto|json)$/i;
const TOPIC_NAME = /^(.+-(?:key|value))(?:\.schema)?\.\w+$/;
const JSON_KEYWORDS = ['$id', '$ref', '$defs', 'definitions', 'properties', 'allOf', 'anyOf', 'oneOf', 'enum', 'const'];
const JSON_TYPE = /^(object|array|string|number|integer|boolean|null)(,|$)/;

/** Also returns the files outside the folder that its files import. Throws a TestkitError. */
export function readSchemaFolder(folder: string): StartupSchema[] {
  const files = filesIn(folder)
    .map((path) => read(path, folder))
    .filter(isSchema);
  if (files.length === 0) throw invalid(`The folder ${folder} has no .avsc, .proto or JSON Schema file.`);
  const schemas = named(withImports(files, folder));
  const paths = new Map<string, string>();
  for (const { subject, path } of schemas) {
    const other = paths.get(subject);
    if (other !== undefined)
      throw invalid(`${other} and ${path} both have the subject ${quoted(subject)}. Rename one.`);
    paths.set(subject, path);
  }
  return schemas;
}

/** Returns the files that `file` may use. Without a folder, an Avro type or an `$id` is looked for beside it. */
export function readImportable(file: FileSchema, folder?: string): StartupSchema[] {
  const root = folder ?? dirname(file.path);
  const isByPath = file.type === 'PROTOBUF' && folder === undefined;
  const others = (isByPath ? [] : filesIn(root, folder !== undefined)).flatMap((path) => {
    try {
      return resolve(path) === resolve(file.path) ? [] : read(path, root);
    } catch (error) {
      // An unrelated file must not fail the command. If this one is needed, the missing name is reported.
      if (error instanceof TestkitError) return [];
      throw error;
    }
  });
  return withImports([file], root, others).slice(1);
}

function read(path: string, folder: string): FileSchema {
  const subject = TOPIC_NAME.exec(basename(path))?.[1] ?? slashed(relative(folder, path)).replace(/^(\.\.\/)+/, '');
  return { subject, path, folder, source: path, ...readSchemaFile(path) };
}

function filesIn(root: string, isRecursive = true): string[] {
  try {
    return folderFiles(root, isRecursive).filter((path) => SCHEMA_NAME.test(path) && !isBuiltIn(path));
  } catch (error) {
    const reasons: Record<string, string> = { ENOENT: 'there is no such folder', ENOTDIR: 'it is a file' };
    const reason = reasons[(error as NodeJS.ErrnoException).code ?? ''] ?? errorMessage(error);
    throw invalid(`Cannot read the schema folder ${quoted(root)}: ${reason}.`);
  }
}

/** Serializers send no reference for these files, so a project's copy of one must not become a reference. */
function isBuiltIn(path: string): boolean {
  const name = /(?:^|\/)((?:google|confluent)\/(?:\w+\/)?\w+\.proto)$/.exec(slashed(path))?.[1];
  return name !== undefined && Boolean(builtInImport(name));
}

/** Any JSON object is a valid schema, but a sample record or a package.json is not meant as one. */
function isSchema({ type, schema, path }: FileSchema): boolean {
  if (type !== 'JSON' || /(-key|-value|\.schema)\.json$/i.test(path)) return true;
  const root = jsonOf(schema);
  if (!(root instanceof Map)) return false;
  if (String(root.get('$schema')).includes('json-schema.org')) return true;
  return JSON_TYPE.test(String(root.get('type'))) || JSON_KEYWORDS.some((keyword) => root.has(keyword));
}

/** The imports of `others` are followed only if one of `files` imports them by path. */
function withImports(files: FileSchema[], folder: string, others: FileSchema[] = []): FileSchema[] {
  const byPath = new Map(files.map((file) => [resolve(file.path), file]));
  for (const file of byPath.values()) {
    for (const name of outlineOf(file.type, file.schema).used.keys()) {
      if (!SCHEMA_NAME.test(name) || isBuiltIn(name) || file.references?.some((each) => each.name === name)) continue;
      const path = importPaths(file, name).find((each) => fileExists(each));
      if (path !== undefined && !byPath.has(path)) byPath.set(path, read(path, folder));
    }
  }
  return [...byPath.values(), ...others.filter(({ path }) => !byPath.has(resolve(path)))];
}

/** Serializers look up an imported .proto file under its import path, so that is one of its subjects. */
function named(files: FileSchema[]): FileSchema[] {
  const subjects = new Set(files.map(({ subject }) => subject));
  const imports = linkSchemas(files.filter(({ type }) => type === 'PROTOBUF')).flatMap(({ links }) => [...links]);
  const aliases = imports.flatMap(([subject, file]) =>
    subjects.size === subjects.add(subject).size ? [] : { ...file, subject },
  );
  return [...files, ...aliases];
}

function invalid(message: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', message);
}
