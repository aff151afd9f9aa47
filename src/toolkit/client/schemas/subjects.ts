/** The operations that read subjects. */

import * as v from 'valibot';
import { COMPATIBILITY_LEVELS } from '../../../base/compatibility-levels.ts';
import { quoted } from '../../../base/phrases.ts';
import type { Input } from '../../public/operations.ts';
import type { CompatibilityLevel, RegisteredSchema, SchemaDetails, SubjectSummary } from '../../public/schemas.ts';
import { contextOf, encodedSubject, nullIfAbsent, RegistryApi, type RegistrySession } from './registry-api.ts';
import { entrySchema, int32, subjectNames, subjectUrl, subjectVersion, versionNumbers } from './registry-entries.ts';

/** An entry includes its text, so the list is read in pages. */
const PAGE_ENTRIES = 500;
/** Each schema that refers to a version takes one call. */
const REFERRERS_MAX = 1000;
const ALL_CONTEXTS = encodeURIComponent(':*:');

export async function listSchemas(session: RegistrySession): Promise<SubjectSummary[]> {
  const summaries: SubjectSummary[] = [];
  for await (const { subject, version, id, type } of latestVersions(new RegistryApi(session))) {
    summaries.push({ subject, version, id, type });
  }
  return summaries.sort(bySubjectAndVersion);
}

/** Yields the latest version of every subject. `skip` handles the failure to read a page or a subject. */
export async function* latestVersions(api: RegistryApi, skip = nullIfAbsent): AsyncGenerator<RegisteredSchema> {
  const missing = new Set(await subjectNames(api));
  const entry = entrySchema();
  for (let offset = 0; missing.size > 0; offset += PAGE_ENTRIES) {
    const url = `/schemas?latestOnly=true&subjectPrefix=${ALL_CONTEXTS}&offset=${offset}&limit=${PAGE_ENTRIES}`;
    const page = (await api.get(url, v.array(entry), 'list the schemas').catch(skip)) ?? [];
    const found = page.filter(({ subject }) => missing.delete(subject));
    if (found.length === 0) break;
    yield* found;
  }
  // Not every registry has that route or its parameters, and a change may shift the pages.
  for (const subject of missing) {
    const url = `${subjectUrl(subject)}/versions/latest`;
    const latest = await api.get(url, entry, `read subject ${quoted(subject)}`).catch(skip);
    if (latest !== null) yield { ...latest, subject };
  }
}

export async function describeSchema(
  session: RegistrySession,
  { subject, version }: Input<'describeSchema'>,
): Promise<SchemaDetails> {
  const api = new RegistryApi(session);
  const entry = await subjectVersion(api, subject, version);
  return {
    ...entry,
    versions: (await versionNumbers(api, subject)).sort((a, b) => a - b),
    compatibility: await levelOf(api, entry.subject),
    referencedBy: await referrersOf(api, entry),
  };
}

/** Returns the subject's own level, or else the global one. The subject need not have a version. */
export async function levelOf(api: RegistryApi, subject: string): Promise<CompatibilityLevel> {
  const config = v.object({ compatibilityLevel: v.nullish(v.picklist(COMPATIBILITY_LEVELS)) });
  const action = `read the compatibility level of subject ${quoted(subject)}`;
  // A subject's config may have only other fields, and an old registry ignores defaultToGlobal.
  for (const url of [`/config/${encodedSubject(subject)}?defaultToGlobal=true`, '/config']) {
    const level = (await api.get(url, config, action).catch(nullIfAbsent))?.compatibilityLevel;
    if (typeof level === 'string') return level;
  }
  return 'BACKWARD';
}

async function referrersOf(
  api: RegistryApi,
  { subject, version }: RegisteredSchema,
): Promise<SchemaDetails['referencedBy']> {
  const action = `find the references to subject ${quoted(subject)}`;
  const url = `${subjectUrl(subject)}/versions/${version}/referencedby`;
  const ids = (await api.get(url, v.array(int32()), action).catch(nullIfAbsent)) ?? [];
  const context = contextOf(subject);
  const query = context === '' ? '' : `?subject=${encodedSubject(context)}`;
  const places = v.array(v.object({ subject: v.string(), version: int32() }));
  const referrers: SchemaDetails['referencedBy'][] = [];
  for (const id of new Set(ids.slice(0, REFERRERS_MAX))) {
    referrers.push((await api.get(`/schemas/ids/${id}/versions${query}`, places, action).catch(nullIfAbsent)) ?? []);
  }
  return referrers.flat().sort(bySubjectAndVersion);
}

type Place = Pick<RegisteredSchema, 'subject' | 'version'>;

function bySubjectAndVersion(a: Place, b: Place): number {
  if (a.subject === b.subject) return a.version - b.version;
  return a.subject < b.subject ? -1 : 1;
}
