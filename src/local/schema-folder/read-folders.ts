/**
 * Chooses the files of a start's schema folders, and names their subjects. A buf.yaml gives the roots and exclusions of Protobuf files.
 *
 * A broken file is returned with its `problem`, so that one error can list it with those that the registry refuses.
 */
import { basename, join, resolve } from 'node:path';
import { errorMessage } from '../../base/error-text.ts';
import { quoted } from '../../base/phrases.ts';
import { linkSchemas, type StartupSchema } from '../../toolkit/control-api/seeds/schema-links.ts';
import { outlineOf } from '../../toolkit/control-api/seeds/schema-outline.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { BrokerOptions } from '../broker-options.ts';
import { idlAdvice } from '../schema-file.ts';
import { findBufFile, readBufModules } from './buf-layout.ts';
import { excluder, exclusionOf, pathIn } from './exclusions.ts';
import {
  type FileSchema,
  filesIn,
  hasTopicName,
  isBuiltIn,
  readEntry,
  skippedFile,
  subjectOf,
} from './folder-entry.ts';
import { withImports } from './imported-files.ts';
import { withLocalSelfReferences } from './self-references.ts';

interface FolderOptions extends Pick<BrokerOptions, 'schemaDirs' | 'schemaImportDirs' | 'schemaExcludes'> {
  /** The schemas that the user named. They replace the folders' subjects of the same name. */
  readonly given: readonly StartupSchema[];
}

interface Layout {
  readonly files: FileSchema[];
  readonly roots?: string[];
}

/** Also returns the files that are imported from elsewhere, and those that were skipped. Throws a TestkitError. */
export function readSchemaFolders(options: FolderOptions): FileSchema[] {
  const { schemaDirs = [], schemaImportDirs = [], schemaExcludes = [], given } = options;
  const folders = [...schemaDirs, ...schemaImportDirs];
  const excluders = folders.map((folder) => excluder(folder, schemaExcludes));
  const isExcluded = (path: string): boolean => excluders.some((each) => each(path));
  const importOnly = new Set(schemaImportDirs.map((folder) => resolve(folder)));
  const layouts = schemaDirs.map((folder) => {
    const paths = filesIn(folder, (path) => isExcluded(path) || importOnly.has(resolve(path)));
    const layout = layoutOf(folder, paths, isExcluded);
    if (layout.files.some(isLoaded)) return { ...layout, files: withSomeSchema(layout.files) };
    const idl = paths.find((path) => /\.avdl$/i.test(path));
    const rest = `${schemaExcludes.length > 0 || layout.roots ? ' that is not excluded' : ''}.${idl ? ` ${idlAdvice(idl)}` : ''}`;
    throw new TestkitError(
      'OTTLA_INVALID_ARGUMENT',
      `The folder ${folder} has no .avsc, .proto or JSON Schema file${rest}`,
    );
  });
  const entries = layouts.flatMap(({ files }) => files);
  const library = schemaImportDirs.flatMap((folder) =>
    filesIn(folder, isExcluded).flatMap((path) => (/\.proto$/i.test(path) ? [] : readEntry(path, folder))),
  );
  const roots = [...layouts.flatMap((layout) => layout.roots ?? []), ...schemaImportDirs];
  const files = named(withImports(entries.filter(isLoaded), { roots, library, given, isExcluded }), given);
  const loaded = new Set(files.map(({ path }) => resolve(path)));
  return [
    ...files.map((file) => ({ ...file, exclusion: exclusionOf(file.path, folders) })),
    ...entries.filter((file) => !isLoaded(file) && !loaded.has(resolve(file.path))),
  ];
}

function isLoaded({ skipped }: FileSchema): boolean {
  return skipped === undefined;
}

/** If every file may be a sample, skipping them could leave the folder without any schema, and without an error. */
function withSomeSchema(files: FileSchema[]): FileSchema[] {
  const hasSchema = files.some((file) => isLoaded(file) && !file.mayBeData);
  return hasSchema ? files : files.map((file) => ({ ...file, mayBeData: false }));
}

function layoutOf(folder: string, paths: string[], isExcluded: (path: string) => boolean): Layout {
  const files = paths.map((path) => withLocalSelfReferences(readEntry(path, folder)));
  const bufFile = files.some(({ type }) => type === 'PROTOBUF') ? findBufFile(folder) : undefined;
  // An exclusion reaches only into the folder, but must also be able to turn off a file above it.
  if (bufFile === undefined || isExcluded(join(folder, basename(bufFile)))) return { files };
  return bufLayout(bufFile, folder, files);
}

function bufLayout(bufFile: string, folder: string, files: FileSchema[]): Layout {
  try {
    const modules = readBufModules(bufFile);
    const moduleOf = ({ path }: FileSchema) => modules.find((each) => each.has(path));
    // A file further up may describe other folders only.
    if (!files.some((file) => file.type === 'PROTOBUF' && moduleOf(file))) return { files };
    const placed = files.map((file) => {
      if (file.type !== 'PROTOBUF') return file;
      const root = moduleOf(file)?.root;
      if (root === undefined) {
        // A topic's schema may lie beside the modules that it imports.
        const isBesideModules = modules.every((each) => pathIn(each.root, file.path) === null);
        return isBesideModules && hasTopicName(file) ? file : skippedFile(file.path, `left out by ${bufFile}`);
      }
      return pathIn(folder, root) === null ? file : { ...file, folder: root, subject: subjectOf(file.path, root) };
    });
    return { files: placed, roots: modules.map(({ root }) => root) };
  } catch (error) {
    const problem = errorMessage(error);
    return { files: [...files, { subject: bufFile, type: 'JSON', schema: '', path: bufFile, folder, problem }] };
  }
}

/** Serializers look up an imported .proto file under its import path, so that is one of its subjects. */
function named(files: FileSchema[], given: readonly StartupSchema[]): FileSchema[] {
  const subjects = new Set(files.map(({ subject }) => subject));
  const imports = linkSchemas(files.filter(({ type }) => type === 'PROTOBUF')).flatMap(({ links }) => [...links]);
  const aliases = imports.flatMap(([subject, file]) => {
    if (subjects.has(subject)) return [];
    subjects.add(subject);
    return { ...file, subject };
  });
  const replaced = new Set(given.map(({ subject }) => subject));
  const owners = new Map(files.toReversed().map((file) => [file.subject, file]));
  return [...files, ...aliases].flatMap((file) => {
    const { subject, path, type, schema } = file;
    if (replaced.has(subject)) return [];
    const owner = owners.get(subject) ?? file;
    if (owner === file) return file;
    // Two folders may each have a copy of a shared file. With imports, equal text need not mean an equal schema.
    const isCopy = owner.folder !== file.folder && owner.schema === schema;
    if (isCopy && [...outlineOf(type, schema).used.keys()].every(isBuiltIn)) return file;
    return { ...file, problem: `${owner.path} and ${path} both have the subject ${quoted(subject)}. Rename one.` };
  });
}
