/** Gives a schema of the startup a reference to each earlier one that it imports or names. */
import { dirname, resolve, sep } from 'node:path';
import type { RegisteredSchema, SchemaReference, SchemaType } from '../../public/schemas.ts';
import type { SchemaOutline } from './schema-outline.ts';

export interface OutlinedSchema extends SchemaOutline {
  readonly subject: string;
  readonly type: SchemaType;
  /** The path of the file, if the schema came from one. */
  readonly path?: string | undefined;
}

type Version = Pick<RegisteredSchema, 'subject' | 'version'>;

export class EarlierSchemas {
  /** The key is a type and a name. A later schema takes over the names that it shares with an earlier one. */
  readonly #byName = new Map<string, Version>();

  add({ type, defined, path }: OutlinedSchema, { subject, version }: Version): void {
    // Serializers register an imported file under its import path, so a subject also counts as a name.
    const names = type === 'AVRO' ? defined : [...defined, subject, ...(path === undefined ? [] : pathEndings(path))];
    const target = { subject, version };
    for (const name of names) this.#byName.set(`${type} ${name}`, target);
  }

  /** Returns the `given` references, followed by those for the other names that an earlier schema defines. */
  referencesOf({ subject, type, used, path }: OutlinedSchema, given: readonly SchemaReference[]): SchemaReference[] {
    const references = [...given];
    const names = new Set(given.map(({ name }) => name));
    const subjects = new Set(given.map((each) => each.subject));
    for (const [name, spellings] of used) {
      const beside = path === undefined || type === 'AVRO' ? [] : [slashed(resolve(dirname(path), name))];
      const target = [...beside, name, ...spellings]
        .map((each) => this.#byName.get(`${type} ${each}`))
        .find((each) => each !== undefined && each.subject !== subject);
      // One Avro reference brings all the types that its schema defines.
      if (target === undefined || names.has(name) || (type === 'AVRO' && subjects.has(target.subject))) continue;
      references.push({ name, ...target });
      subjects.add(target.subject);
    }
    return references;
  }
}

/** An import is relative to a root that is not known here, so any ending of the path may be its name. */
function pathEndings(path: string): string[] {
  const segments = slashed(resolve(path)).split('/');
  return segments.map((_, start) => segments.slice(start).join('/'));
}

function slashed(path: string): string {
  return path.replaceAll(sep, '/');
}
