/** Finds keys and values without a schema id in a topic that has a subject, on which a registry's deserializers fail. */
import * as v from 'valibot';
import { unlessAborted } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { RegistryApi } from './registry-api.ts';
import { framedPayload, type RecordField } from './schema-ids.ts';
import { topicMapping } from './topic-mapping.ts';

const LOOKUP_TIMEOUT_MS = 5000;

export function lacksSchemaId(field: RecordField, bytes: Buffer | null, headers: RecordData['rawHeaders']): boolean {
  return bytes !== null && framedPayload(field, bytes, headers) === null;
}

/** Returns a warning for each field that has a subject. The write needs no registry, so a failed lookup gives none. */
export async function unusedSubjectNotes(
  session: ClientSession,
  topic: string,
  fields: readonly RecordField[],
): Promise<string[]> {
  if (fields.length === 0) return [];
  const expired = new AbortController();
  const timeout = session.timer.schedule(LOOKUP_TIMEOUT_MS, () => expired.abort());
  try {
    return (await unlessAborted(withSubject(session, topic, fields), expired.signal)).map(
      (field) =>
        `The subject ${quoted(`${topic}-${field}`)} exists, but a ${field} for ${quoted(topic)} has no schema id, so consumers ` +
        `that use the registry cannot read it. To encode JSON, produce it with --${field}-schema ${topic}-${field}.`,
    );
  } catch (error) {
    if (error instanceof TestkitError || expired.signal.aborted) return [];
    throw error;
  } finally {
    timeout.cancel();
  }
}

async function withSubject(
  session: ClientSession,
  topic: string,
  fields: readonly RecordField[],
): Promise<RecordField[]> {
  if ((await session.mayHaveSubjects?.()) !== true) return [];
  // Unlike a request for one subject, a list causes no denial.
  const url = `/subjects?subjectPrefix=${topic}-`;
  const subjects = await new RegistryApi(session).get(url, v.array(v.string()), 'list the subjects');
  const found = fields.filter((field) => subjects.includes(`${topic}-${field}`));
  const mapping = found.length === 0 ? {} : await topicMapping(session, topic);
  return found.filter((field) => mapping[`${field}Schema`] === undefined);
}
