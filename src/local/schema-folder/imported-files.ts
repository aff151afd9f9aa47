/** Finds the files that schemas import or name. */
import { dirname, resolve } from 'node:path';
import { isFile } from '../../io/folder-files.ts';
import { fileUrlPaths, importPaths, type StartupSchema } from '../../toolkit/control-api/seeds/schema-links.ts';
import { outlineOf } from '../../toolkit/control-api/seeds/schema-outline.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { type FileSchema, filesIn, isBuiltIn, isDotAvro, readNeeded } from './folder-entry.ts';
import { withLocalSelfReferences } from './self-references.ts';

interface ImportSources {
  /** A path that is not found near its file is looked for in these folders, in order. */
  readonly roots?: readonly string[];
  /** These supply the Avro types and `$id`s that nothing else defines. */
  readonly library?: readonly FileSchema[];
  /** The schemas that the user named. Their imports are looked for only in `roots` and `library`. */
  readonly given?: readonly StartupSchema[];
  readonly isExcluded?: (path: string) => boolean;
}

interface Import {
  readonly name: string;
  /** The name and its other spellings, each preceded by the schema type. */
  readonly keys: readonly string[];
  readonly isPath: boolean;
}

/** Returns `files`, followed by what they use. */
export function withImports(files: readonly FileSchema[], sources: ImportSources = {}): FileSchema[] {
  const { roots = [], library = [], given = [], isExcluded } = sources;
  const byPath = new Map(files.map((file) => [resolve(file.path), file]));
  const users = [...byPath.values(), ...given];
  const known = new Set(users.flatMap((each) => [`${each.type} ${each.subject}`, ...definedBy(each)]));
  const byName = definers(library);
  const givenPaths = new Set(given.map(({ path }) => path && resolve(path)));

  const isUsable = (path: string): boolean => isFile(path) && !isExcluded?.(path);
  const add = (found: FileSchema): void => {
    const file = withLocalSelfReferences(found);
    byPath.set(resolve(file.path), file);
    users.push(file);
  };

  const addFromRootsOrLibrary = ({ name, keys, isPath }: Import): void => {
    const root = isPath ? roots.find((each) => isUsable(resolve(each, name))) : undefined;
    const found = root ? [readNeeded(resolve(root, name), root)] : keys.flatMap((key) => byName.get(key) ?? []);
    for (const file of found) if (!byPath.has(resolve(file.path))) add(file);
    if (root) known.add(keys[0]!);
  };

  const addImport = (user: StartupSchema, used: Import): void => {
    const { name, keys, isPath } = used;
    const isKnown = keys.some((key) => known.has(key));
    const near = isPath && [...importPaths(user, name), ...(isKnown ? [] : fileUrlPaths(user, name))].find(isUsable);
    if (near && user.folder !== undefined) {
      if (!byPath.has(near)) add(readNeeded(near, user.folder));
    } else if (!isKnown && !(near && givenPaths.has(near))) addFromRootsOrLibrary(used);
  };

  // `users` grows during the loop, so the imports of an added file are followed too.
  for (const user of users) {
    for (const used of importsOf(user)) addImport(user, used);
  }
  return [...byPath.values()];
}

/** Returns the names that a schema uses, except those that are built in or that its references supply. */
function importsOf({ type, schema, references }: StartupSchema): Import[] {
  return [...outlineOf(type, schema).used]
    .filter(([name]) => !isBuiltIn(name) && !references?.some((each) => each.name === name))
    .map(([name, spellings]) => ({
      name,
      keys: [name, ...spellings].map((each) => `${type} ${each}`),
      isPath: type !== 'AVRO' && /\.(avsc|proto|json)$/i.test(name),
    }));
}

function definedBy({ type, schema }: StartupSchema): string[] {
  return type === 'PROTOBUF' ? [] : Array.from(outlineOf(type, schema).defined, (name) => `${type} ${name}`);
}

/** A type's own files take precedence over those that only contain it. The linker reports a tie. */
function definers(library: readonly FileSchema[]): Map<string, FileSchema[]> {
  const [own, nested] = [new Map<string, FileSchema[]>(), new Map<string, FileSchema[]>()];
  for (const file of library) {
    for (const [position, key] of definedBy(file).entries()) {
      const index = position === 0 ? own : nested;
      index.getOrInsertComputed(key, () => []).push(file);
    }
  }
  return new Map([...nested, ...own]);
}

/** Returns the files that `file` may use. Without a folder, an Avro type or an `$id` is looked for beside it. */
export function readImportable(file: FileSchema, folder?: string): StartupSchema[] {
  const root = folder ?? dirname(file.path);
  const isByPath = file.type === 'PROTOBUF' && folder === undefined;
  const others = (isByPath ? [] : filesIn(root, undefined, folder !== undefined))
    .filter(isFile)
    .map((path) => readNeeded(path, root))
    // An unrelated file must not fail the command. If this one is needed, the missing name is reported.
    .filter(({ problem }) => problem === undefined);
  const imported = withImports([{ ...file, folder: root }]);
  const problem = imported.find((each) => each.problem)?.problem;
  if (problem !== undefined) throw new TestkitError('OTTLA_INVALID_ARGUMENT', problem);
  const paths = new Set(imported.map(({ path }) => resolve(path)));
  const names = new Set(others.filter((each) => !isDotAvro(each)).flatMap(definedBy));
  const isCopy = (each: FileSchema): boolean => isDotAvro(each) && definedBy(each).some((name) => names.has(name));
  return [...imported.slice(1), ...others.filter((each) => !paths.has(resolve(each.path)) && !isCopy(each))];
}
