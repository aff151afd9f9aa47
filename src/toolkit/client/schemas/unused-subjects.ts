/** Finds keys and values without a schema id in a topic that has a subject, on which a registry's deserializers fail. */
import { unlessAborted } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import { RegistryApi } from './registry-api.ts';
import { latestSchema } from './registry-entries.ts';
import { framedPayload, type RecordField } from './schema-ids.ts';
import { type MappingSession, topicMapping } from './topic-mapping.ts';
import { fieldsWithSubject } from './topic-subjects.ts';

const LOOKUP_TIMEOUT_MS = 5000;

export function lacksSchemaId(field: RecordField, bytes: Buffer | null, headers: RecordData['rawHeaders']): boolean {
  return bytes !== null && framedPayload(field, bytes, headers) === null;
}

/** Returns a warning for each of these fields that has a subject. */
export async function unusedSubjectNotes(
  session: MappingSession,
  topic: string,
  fields: readonly RecordField[],
): Promise<string[]> {
  if (fields.length === 0) return [];
  return (await fieldsNeedingIds(session, topic))
    .filter((field) => fields.includes(field))
    .map(
      (field) =>
        `The subject ${quoted(`${topic}-${field}`)} exists, but a ${field} for ${quoted(topic)} has no schema id, so consumers ` +
        'that use the registry cannot read it. To encode JSON, pipe it from "ottla consume --json" to "ottla produce --json".',
    );
}

/** Returns the fields that have a subject and no mapping. A failed lookup gives none, so that records stay readable. */
export async function fieldsNeedingIds(
  session: MappingSession,
  topic: string,
  { skipsJson = false } = {},
): Promise<RecordField[]> {
  const lookUp = async (): Promise<RecordField[]> => {
    const found = await fieldsWithSubject(session, topic);
    const mapping = found.length === 0 ? {} : await topicMapping(session, topic);
    const fields: RecordField[] = [];
    for (const field of found.filter((each) => mapping[`${each}Schema`] === undefined)) {
      const isSkipped =
        skipsJson && (await latestSchema(new RegistryApi(session), `${topic}-${field}`)).type === 'JSON';
      if (!isSkipped) fields.push(field);
    }
    return fields;
  };
  const expired = new AbortController();
  const timeout = session.timer.schedule(LOOKUP_TIMEOUT_MS, () => expired.abort());
  try {
    return await unlessAborted(lookUp(), expired.signal);
  } catch (error) {
    if (error instanceof TestkitError || expired.signal.aborted) return [];
    throw error;
  } finally {
    timeout.cancel();
  }
}
