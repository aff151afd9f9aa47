/** Finds keys and values without a schema id in a topic that has a subject, on which a registry's deserializers fail. */
import { unlessAborted } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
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

/** The result is only for a remark, so a failed lookup gives no field. */
export async function fieldsNeedingIds(session: MappingSession, topic: string): Promise<RecordField[]> {
  const expired = new AbortController();
  const timeout = session.timer.schedule(LOOKUP_TIMEOUT_MS, () => expired.abort());
  try {
    const found = await unlessAborted(fieldsWithSubject(session, topic), expired.signal);
    const mapping = found.length === 0 ? {} : await topicMapping(session, topic);
    return found.filter((field) => mapping[`${field}Schema`] === undefined);
  } catch (error) {
    if (error instanceof TestkitError || expired.signal.aborted) return [];
    throw error;
  } finally {
    timeout.cancel();
  }
}
