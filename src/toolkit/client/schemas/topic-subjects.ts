/** Finds the subjects that a registry's serializers use for a topic by default. */
import * as v from 'valibot';
import { TestkitError } from '../../public/errors.ts';
import { RegistryApi } from './registry-api.ts';
import type { RecordField } from './schema-ids.ts';
import type { MappingSession } from './topic-mapping.ts';

/** Returns the fields that have a subject, and none without a registry. Rejects if the registry fails. */
export async function fieldsWithSubject(session: MappingSession, topic: string): Promise<RecordField[]> {
  if ((await session.mayHaveSubjects?.()) !== true) return [];
  try {
    // Unlike a request for one subject, a list causes no denial.
    const url = `/subjects?subjectPrefix=${encodeURIComponent(topic)}-`;
    const subjects = await new RegistryApi(session).get(url, v.array(v.string()), 'list the subjects');
    return (['key', 'value'] as const).filter((field) => subjects.includes(`${topic}-${field}`));
  } catch (error) {
    if (error instanceof TestkitError && error.code === 'OTTLA_NOT_ENABLED') return [];
    throw error;
  }
}
