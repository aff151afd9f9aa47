/** Reads all subjects and settings of any registry, with GET requests only. */
import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { contextOf, encodedSubject, nullIfAbsent, type RegistryApi, RegistryRefusal } from './registry-api.ts';
import { subjectUrl } from './registry-entries.ts';

/** A config or a mode without a subject is the registry's own. */
export interface RegistryExport {
  readonly ottlaSchemaExport: 1;
  readonly configs: object[];
  readonly modes: object[];
  readonly versions: object[];
}

type Warn = (message: string) => void;

const CONCURRENT_SUBJECTS = 4;

/** The result is sorted and has no timestamp, so an unchanged registry gives the same file. */
export async function exportRegistry(api: RegistryApi, warn: Warn): Promise<RegistryExport> {
  const subjects = await allSubjects(api);
  const contexts = subjects.map(contextOf).filter(Boolean);
  const scopes = [...new Set(['', ...(contexts.length > 0 ? [':.__GLOBAL:'] : []), ...contexts, ...subjects])];
  const result: RegistryExport = { ottlaSchemaExport: 1, configs: [], modes: [], versions: [] };
  for (let start = 0; start < scopes.length; start += CONCURRENT_SUBJECTS) {
    const reads = scopes.slice(start, start + CONCURRENT_SUBJECTS).map((scope) => readScope(api, scope, warn));
    for (const read of await Promise.all(reads)) {
      for (const list of ['configs', 'modes', 'versions'] as const) result[list].push(...read[list]);
    }
  }
  return result;
}

/** A registry may limit the length of a list, or may ignore `offset`. */
async function allSubjects(api: RegistryApi): Promise<string[]> {
  const subjects = new Set<string>();
  for (let offset = -1; subjects.size > offset; ) {
    offset = subjects.size;
    const page = await api.get(`/subjects?deleted=true&offset=${offset}`, v.array(v.string()), 'list the subjects');
    for (const subject of page) subjects.add(subject);
  }
  return [...subjects].sort();
}

async function readScope(
  api: RegistryApi,
  scope: string,
  warn: Warn,
): Promise<Omit<RegistryExport, 'ottlaSchemaExport'>> {
  const [path, name] = scope === '' ? ['', 'the registry'] : [`/${encodedSubject(scope)}`, quoted(scope)];
  const config = await api.get(`/config${path}`, v.looseObject({}), `read the config of ${name}`).catch(nullIfAbsent);
  const mode = await api
    .get(`/mode${path}`, v.object({ mode: v.string() }), `read the mode of ${name}`)
    .catch((error: unknown) => {
      // A mode changes no id and no verdict, and some registries have none or show it only to administrators.
      if (!(error instanceof RegistryRefusal && [403, 405, 501].includes(error.status))) return nullIfAbsent(error);
      warn(`The mode of ${name} is left out, because the registry responded with status ${error.status}.`);
      return null;
    });
  const isSubject = scope !== contextOf(scope);
  if (isSubject && config?.['alias']) warn(`The versions of ${name} are left out, because its alias hides them.`);
  const subject = scope || undefined;
  return {
    configs: config ? [{ subject, ...config }] : [],
    modes: mode ? [{ subject, ...mode }] : [],
    versions: isSubject && !config?.['alias'] ? await versionsOf(api, scope) : [],
  };
}

async function versionsOf(api: RegistryApi, subject: string): Promise<object[]> {
  const url = `${subjectUrl(subject)}/versions`;
  const action = `read the versions of subject ${quoted(subject)}`;
  const all = await api.get(`${url}?deleted=true`, v.array(v.number()), action);
  const live = new Set(await api.get(url, v.array(v.number()), action).catch(nullIfAbsent));
  const entry = v.looseObject({ id: v.number(), schema: v.string() });
  const versions: object[] = [];
  for (const version of all.sort((one, other) => one - other)) {
    const { id, guid, schemaType, references, metadata, ruleSet, schema } = await api.get(
      `${url}/${version}?deleted=true`,
      entry,
      action,
    );
    const deleted = live.has(version) ? undefined : true;
    versions.push({ subject, version, id, guid, deleted, schemaType, references, metadata, ruleSet, schema });
  }
  return versions;
}
