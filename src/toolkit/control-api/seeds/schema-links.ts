/** Finds the schemas that each schema imports or names, and an order in which they can be registered. */
import { dirname, resolve, sep } from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { quoted } from '../../../base/phrases.ts';
import type { NewSchema, SchemaType } from '../../public/schemas.ts';
import { outlineOf, type SchemaOutline } from './schema-outline.ts';

/** It is plain data, like a seed. */
export interface StartupSchema extends NewSchema {
  readonly subject: string;
  readonly type: SchemaType;
  readonly schema: string;
  /** The file, if the schema came from one. */
  readonly path?: string;
  /** The folder in which the file was found, if the user did not name the file. */
  readonly folder?: string;
  /** How an error names the schema. The default is its `--schema` flag. */
  readonly source?: string;
  /** The reason why a folder's file is not registered. It is only counted. */
  readonly skipped?: string;
  /** A sentence that names a folder's file, and says why it cannot be loaded. */
  readonly problem?: string;
  /** The file may be a record that only resembles a schema, so it is skipped if it is invalid. */
  readonly mayBeData?: boolean;
  /** The glob that would leave the file out. */
  readonly exclusion?: string | undefined;
}

export interface LinkedSchema<T> {
  readonly given: T;
  /** The schemas to refer to by name, in addition to the given references. They all precede this one. */
  readonly links: Map<string, T>;
  /** A sentence about a link that was left out because it would close a cycle. */
  cycle?: string;
  /** A sentence about a name that several files define. Such a schema must not be registered. */
  ambiguity?: string;
}

type Entry<T> = SchemaOutline & { readonly given: T; readonly index: number };

/** Returns `roots` and what they use, with each schema after those that it uses and after its earlier versions. */
export function linkSchemas<T extends StartupSchema>(schemas: readonly T[], roots = schemas): LinkedSchema<T>[] {
  const entries = schemas.map((given, index) => ({ given, index, ...outlineOf(given.type, given.schema) }));
  const byName = indexed(entries, namesOf);
  const bySubject = indexed(entries, ({ given }) => [given.subject]);

  const started = new Set<T>();
  const done = new Map<T, LinkedSchema<T>>();

  const visit = (entry: Entry<T>): void => {
    const { given, index } = entry;
    if (started.has(given)) return;
    started.add(given);

    const { subject, type, references = [] } = given;
    const versions = bySubject.get(subject)!;
    const nextIndex = versions.find((each) => each.index > index)?.index ?? entries.length;
    versions.filter((each) => each.index < index).forEach(visit);
    for (const reference of references) {
      if (reference.subject !== subject) bySubject.get(reference.subject)?.forEach(visit);
    }

    const linked: LinkedSchema<T> = { given, links: new Map() };
    const subjects = new Set(references.map((each) => each.subject));
    for (const [name, spellings] of entry.used) {
      if (references.some((each) => each.name === name)) continue;
      const fallbacks = fileUrlPaths(given, name).map(slashed);
      const isOther = (match: Entry<T>): boolean => match.given.subject !== subject;
      const matches = [...importPaths(given, name).map(slashed), name, ...spellings, ...fallbacks]
        .map((each) => byName.get(`${type} ${each}`))
        .find((each) => each?.some(isOther))
        ?.filter(isOther);
      if (matches === undefined) continue;
      // One Avro reference brings all the types that its schema defines.
      if (type === 'AVRO' && matches.some((each) => subjects.has(each.given.subject))) continue;

      const before = (end: number) => matches.findLast((each) => each.index < end);
      const target = bestInFolder(linked, name, matches) ?? before(index) ?? before(nextIndex) ?? matches[0]!;
      visit(target);
      subjects.add(target.given.subject);
      if (done.has(target.given)) linked.links.set(name, target.given);
      else
        linked.cycle = `It and ${nameOf(target.given)} depend on each other, which a registry cannot store. Merge them.`;
    }

    done.set(given, linked);
  };

  const wanted = new Set(roots);
  entries.filter(({ given }) => wanted.has(given)).forEach(visit);
  return [...done.values()];
}

/** A folder has no order that could decide between two files, so a tie is an error. */
function bestInFolder<T extends StartupSchema>(
  linked: LinkedSchema<T>,
  name: string,
  matches: Entry<T>[],
): Entry<T> | undefined {
  const user = linked.given;
  let best = matches.filter(({ given }) => given.folder !== undefined);
  const preferences: ((entry: Entry<T>) => boolean)[] = [
    ({ given }) => given.subject === name,
    ({ defined: [outermost] }) => outermost === name,
    ({ given }) => user.path !== undefined && resolve(given.path!, '..') === resolve(user.path, '..'),
  ];
  for (const isPreferred of preferences) if (best.some(isPreferred)) best = best.filter(isPreferred);
  const other = best.find(({ given }) => given.schema !== best[0]!.given.schema);
  if (other === undefined) return best[0];
  const files = `${nameOf(best[0]!.given)} and ${nameOf(other.given)}`;
  linked.ambiguity ??= `${nameOf(user)} uses ${quoted(name)}, which both ${files} define. Keep it in one file of its own.`;
  return best[0];
}

/** Returns the absolute paths at which an import or a `$ref` may be, the most likely first. */
export function importPaths({ type, path, folder }: StartupSchema, name: string): string[] {
  if (path === undefined || type === 'AVRO') return [];
  const roots = [resolve(dirname(path))];
  if (type === 'JSON') return [resolve(roots[0]!, percentDecoded(name))];
  for (let root = roots[0]!; root !== dirname(root); root = dirname(root)) roots.push(dirname(root));
  const paths = [...(folder === undefined ? [] : [folder]), ...roots].map((root) => resolve(root, name));
  return paths.filter((each) => each !== resolve(path));
}

/** Some repositories write a relative `$ref` as `file://sibling.json`. A schema with that `$id` takes precedence. */
export function fileUrlPaths(user: StartupSchema, name: string): string[] {
  return name.startsWith('file:') ? importPaths(user, name.replace(/^file:(\/\/)?/, '')) : [];
}

/** Returns the absolute path, and then ever shorter endings of it. */
export function pathEndings(path: string): string[] {
  const segments = slashed(resolve(path)).split('/');
  return segments.map((_, start) => segments.slice(start).join('/'));
}

function namesOf({ given: { type, subject, path }, defined }: Entry<StartupSchema>): string[] {
  // An import may be relative to an unknown root, so any ending of the path may be its name.
  const endings = path === undefined ? [] : pathEndings(path);
  // Serializers register an imported file under its import path, so a subject also counts as a name.
  return [...defined, ...(type === 'AVRO' ? [] : [subject, ...endings])].map((name) => `${type} ${name}`);
}

function indexed<T>(items: readonly T[], keysOf: (item: T) => string[]): Map<string, T[]> {
  const index = new Map<string, T[]>();
  for (const item of items) for (const key of keysOf(item)) index.getOrInsertComputed(key, () => []).push(item);
  return index;
}

export function nameOf({ path, subject }: StartupSchema): string {
  return path ?? `subject ${quoted(subject)}`;
}

export function slashed(path: string): string {
  return path.replaceAll(sep, '/');
}
