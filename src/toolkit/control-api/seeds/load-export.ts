/** Loads the export of another registry at startup. */
import type { Logger } from '../../../base/logger.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { contextOf, RegistryRefusal } from '../../client/schemas/registry-api.ts';
import type { NewSchema, SchemaReference, SchemaType } from '../../public/schemas.ts';
import type { ExportedSubjects } from '../../schema-registry/read-export.ts';
import type { RestoreRequest } from '../../schema-registry/restore-subjects.ts';
import { outlineOf, type SchemaOutline } from './schema-outline.ts';

/** It is plain data, like a seed. */
export interface SchemaExport extends ExportedSubjects {
  readonly path: string;
}

/** Only the difference is written, so a restart also completes a load that was interrupted. */
export async function loadExport(
  { registry }: ClientSession,
  { path, saved }: SchemaExport,
  logger: Logger,
): Promise<void> {
  const request: RestoreRequest = { method: 'PUT', url: '/subjects', saved, isImport: true };
  const response = await registry!(request);
  if (response.status !== 200) throw new RegistryRefusal(`load the schema export ${path}`, response);
  logger.info('the schema export is loaded', { path, versions: saved.versions.length });
}

type GivenSchema = NewSchema & { readonly subject: string; readonly type: SchemaType; readonly schema: string };

/** Lets the other schemas of the startup import the latest versions of an export. */
export class ExportedNames {
  readonly #versions: (SchemaOutline & ExportedSubjects['latest'][number])[];

  constructor({ latest }: SchemaExport) {
    this.#versions = latest.map((entry) => ({ ...entry, ...outlineOf(entry.content.type, entry.content.schema) }));
  }

  /** Returns references for the names that `links` leaves open. A schema that lists its own references gets none. */
  referencesOf(given: GivenSchema, links: ReadonlyMap<string, GivenSchema>): SchemaReference[] {
    if (given.references?.length) return [];
    const { subject, type, schema } = given;
    const known = new Set([...links].flatMap(([name, used]) => [name, ...outlineOf(type, used.schema).defined]));
    const context = contextOf(subject);
    const others = this.#versions.filter(
      (each) => each.content.type === type && each.subject !== subject && contextOf(each.subject) === context,
    );
    return [...outlineOf(type, schema).used].flatMap(([name, spellings]) => {
      // Serializers register Protobuf's built-in files too, but those need no reference.
      if (known.has(name) || name.startsWith('google/protobuf/')) return [];
      const target =
        others.find((each) => each.subject === context + name) ??
        others.find(({ defined: [outermost] }) => [name, ...spellings].some((each) => each === outermost));
      if (target === undefined) return [];
      if (type === 'AVRO') for (const each of target.defined) known.add(each);
      return { name, subject: target.subject, version: target.version };
    });
  }
}
