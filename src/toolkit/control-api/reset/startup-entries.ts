/** Saves the versions that the startup registered, so that a reset restores them with the ids that the seeds carry. */
import type { ClientSession } from '../../client/client-session.ts';
import { RegistryRefusal } from '../../client/schemas/registry-api.ts';
import { subjectUrl } from '../../client/schemas/registry-entries.ts';
import type { RegisteredSchema } from '../../public/schemas.ts';
import { contextOf, qualified } from '../../schema-registry/store/subject-names.ts';

/** Returns the JSON entries of the versions, and of all versions that they refer to. */
export async function startupEntries(
  { registry }: ClientSession,
  versions: readonly Pick<RegisteredSchema, 'subject' | 'version'>[],
): Promise<string[]> {
  const urlOf = (subject: string, version: number) => `${subjectUrl(subject)}/versions/${version}?deleted=true`;
  const urls = new Set(versions.map(({ subject, version }) => urlOf(subject, version)));
  const entries: string[] = [];
  for (const url of urls) {
    const response = await registry!({ method: 'GET', url });
    if (response.status !== 200) throw new RegistryRefusal('read a schema that was just registered', response);
    const { body } = response;
    entries.push(body);
    const { subject, references = [] }: Pick<RegisteredSchema, 'subject'> & Partial<RegisteredSchema> =
      JSON.parse(body);
    for (const reference of references)
      urls.add(urlOf(qualified(reference.subject, contextOf(subject)), reference.version));
  }
  return entries;
}
