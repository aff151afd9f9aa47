/** Follows the imports of the file of `ottla schemas register` or `check`. */
import { readImportable } from '../../../local/schema-folder/imported-files.ts';
import {
  contextOf,
  nullIfAbsent,
  RegistryApi,
  type RegistrySession,
} from '../../../toolkit/client/schemas/registry-api.ts';
import { entrySchema, subjectUrl } from '../../../toolkit/client/schemas/registry-entries.ts';
import { linkSchemas } from '../../../toolkit/control-api/seeds/schema-links.ts';
import { outlineOf } from '../../../toolkit/control-api/seeds/schema-outline.ts';
import type { StartupSchema } from '../../../toolkit/control-api/seeds/startup-schemas.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { NewSchema, RegisteredSchema, SchemaReference } from '../../../toolkit/public/schemas.ts';

export type SubjectSchema = NewSchema & { readonly subject: string };
type Version = Pick<RegisteredSchema, 'subject' | 'version'>;
/** Returns the version of its subject that holds an imported file. */
export type ImportResolver = (schema: SubjectSchema, path: string) => Promise<Version>;

/** Returns the references of `file`. `resolve` gets each imported file after the files that it imports. */
export async function referencesOf(
  session: RegistrySession,
  file: StartupSchema & { readonly path: string },
  resolve: ImportResolver,
): Promise<SchemaReference[]> {
  if (outlineOf(file.type, file.schema).used.size === 0) return [...(file.references ?? [])];
  const api = new RegistryApi(session);
  const others = readImportable(file, file.folder).filter(({ subject }) => subject !== file.subject);
  const linked = new Map(linkSchemas([file, ...others], [file]).map((each) => [each.given, each]));
  for (const { ambiguity } of linked.values())
    if (ambiguity) throw new TestkitError('OTTLA_INVALID_ARGUMENT', ambiguity);
  const resolved = new Map<StartupSchema, Version>();
  const visit = async (user: StartupSchema, subject: string): Promise<SchemaReference[]> => {
    const { links, cycle } = linked.get(user)!;
    if (cycle !== undefined) throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${user.path}: ${cycle}`);
    const references = [...(user.references ?? [])];
    if (links.size === 0) return references;
    const url = `${subjectUrl(subject)}/versions/latest`;
    const latest = await api.get(url, entrySchema(), 'read the latest version').catch(nullIfAbsent);
    for (const [name, used] of links) {
      if (!resolved.has(used)) {
        const { type, schema } = used;
        // The registry may already keep this import under a subject of the team's choice.
        const known = latest?.references.find((each) => each.name === name)?.subject;
        const own = inContextOf(subject, known ?? (type === 'PROTOBUF' ? name : used.subject));
        const imported = { subject: own, type, schema, normalize: file.normalize ?? false };
        resolved.set(used, await resolve({ ...imported, references: await visit(used, own) }, used.path!));
      }
      references.push({ name, subject: resolved.get(used)!.subject, version: resolved.get(used)!.version });
    }
    return references;
  };
  return visit(file, file.subject);
}

export function inContextOf(user: string, subject: string): string {
  return contextOf(subject) === '' ? contextOf(user) + subject : subject;
}
