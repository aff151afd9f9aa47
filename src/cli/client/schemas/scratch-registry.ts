/** A registry in memory with copies of another's subjects, in which `schemas check` can register a changed import. */
import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import {
  encodedSubject,
  nullIfAbsent,
  RegistryApi,
  type RegistrySession,
} from '../../../toolkit/client/schemas/registry-api.ts';
import { subjectUrl, subjectVersion, versionNumbers } from '../../../toolkit/client/schemas/registry-entries.ts';
import { setCompatibility } from '../../../toolkit/client/schemas/subject-changes.ts';
import { levelOf } from '../../../toolkit/client/schemas/subjects.ts';
import { handleRequest } from '../../../toolkit/schema-registry/handle-request.ts';
import { RegistryState } from '../../../toolkit/schema-registry/registry-state.ts';
import { inContextOf, type SubjectSchema } from './schema-imports.ts';

/** Returns a session of the new registry, which has the subjects of `schemas` and all that they refer to. */
export async function scratchRegistry(
  source: RegistrySession,
  schemas: readonly SubjectSchema[],
): Promise<RegistrySession> {
  const state = new RegistryState({ compatibility: 'BACKWARD' });
  let offset = 0;
  const session: RegistrySession = {
    ...source,
    registry: async (request) => {
      const { records, response } = handleRequest(state, request, { writeRefusal: null });
      const bytes = (text: string | Buffer | null) => (text === null ? null : Buffer.from(text));
      for (const { key, value } of records) state.replay({ key: bytes(key), value: bytes(value), offset: offset++ });
      return response;
    },
  };
  const [from, to] = [new RegistryApi(source), new RegistryApi(session)];
  const copied = new Set<string>();
  const copy = async (subject: string, version: number): Promise<void> => {
    const key = `${version} ${subject}`;
    if (copied.has(key)) return;
    copied.add(key);

    const { id, type, schema, references } = await subjectVersion(from, subject, version);
    for (const each of references) await copy(inContextOf(subject, each.subject), each.version);
    const send = (method: 'PUT' | 'POST', url: string, body: object) =>
      to.call({ method, url, body: JSON.stringify(body), response: v.unknown(), action: `copy ${quoted(subject)}` });
    const modeUrl = `/mode/${encodedSubject(subject)}?force=true`;
    await send('PUT', modeUrl, { mode: 'IMPORT' });
    await send('POST', `${subjectUrl(subject)}/versions`, { id, version, schemaType: type, schema, references });
    await send('PUT', modeUrl, { mode: 'READWRITE' });
  };
  const subjects = schemas.flatMap(({ subject, references = [] }) => [
    subject,
    ...references.map((each) => inContextOf(subject, each.subject)),
  ]);
  for (const subject of new Set(subjects)) {
    for (const version of (await versionNumbers(from, subject).catch(nullIfAbsent)) ?? []) await copy(subject, version);
    await setCompatibility(session, { subject, level: await levelOf(from, subject) });
  }
  return session;
}
