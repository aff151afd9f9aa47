/** Reads all subjects and settings of any registry, with GET requests only, and reports what it could not read. */
import * as v from 'valibot';
import { abbreviatedList, counted, quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import {
  contextOf,
  encodedSubject,
  isTransient,
  nullIfAbsent,
  type RegistrySession,
  StatusError,
} from './registry-api.ts';
import { subjectUrl } from './registry-entries.ts';
import { RetryingApi } from './retrying-api.ts';

/** A config or a mode without a subject is the registry's own. */
export interface RegistryExport {
  readonly ottlaSchemaExport: 1;
  readonly configs: object[];
  readonly modes: object[];
  readonly versions: Version[];
}

export interface ExportOptions {
  /** Whether to leave out what the registry refuses, instead of failing. */
  readonly isPartial: boolean;
  readonly onProgress: (line: string) => void;
}

type Entry = { readonly id: number; readonly schema: string; readonly [field: string]: unknown };
type Version = Entry & { readonly subject: string };

const CONCURRENT_SUBJECTS = 4;
const FAR_OFFSET = 1_000_000;
const SAMPLED_IDS = 10;
const APICURIO_SUBJECTS_MAX = 1000;
/** Registries respond with these statuses to a route or a parameter that they lack. */
const UNSUPPORTED = [400, 404, 405, 422, 501];

export class RegistryExporter {
  readonly #api: RetryingApi;
  readonly #options: ExportOptions;
  readonly #warnings: string[] = [];
  /** The names whose config or mode is left out, by cause. One missing permission may affect thousands. */
  readonly #unreadSettings = new Map<string, string[]>();
  #progress = 'Listing the subjects';

  constructor(session: RegistrySession, options: ExportOptions) {
    this.#options = options;
    this.#api = new RetryingApi(session, () => options.onProgress(`${this.#progress}; waiting for the registry`));
  }

  /** The result is sorted and has no timestamp, so an unchanged registry gives the same file. */
  async run(): Promise<{ exported: RegistryExport; warnings: string[] }> {
    const { items: listed, isPaged } = await this.#subjects('deleted=true');
    for (const context of await this.#unlistedContexts([...listed])) {
      const more = await this.#subjects(`deleted=true&subjectPrefix=${encodedSubject(context)}`).catch((error) =>
        this.#leaveOut(`context ${quoted(context)}`, error, true),
      );
      for (const subject of more?.items ?? []) listed.add(subject);
    }
    const subjects = [...listed].sort();
    const contexts = subjects.map(contextOf).filter(Boolean);
    const scopes = [...new Set(['', ...(contexts.length > 0 ? [':.__GLOBAL:'] : []), ...contexts, ...subjects])];
    const exported: RegistryExport = { ottlaSchemaExport: 1, configs: [], modes: [], versions: [] };
    for (let start = 0; start < scopes.length; start += CONCURRENT_SUBJECTS) {
      this.#progress = `Read ${Math.max(0, start + listed.size - scopes.length)} of ${counted(listed.size, 'subject')}`;
      const reads = scopes.slice(start, start + CONCURRENT_SUBJECTS).map(async (scope) => {
        const config = await this.#setting('config', scope);
        const mode = await this.#setting('mode', scope);
        const versions = listed.has(scope) ? await this.#subject(scope, Boolean(config?.['alias'])) : null;
        return { subject: scope || undefined, config, mode: mode?.['mode'], versions };
      });
      for (const { subject, config, mode, versions } of await Promise.all(reads)) {
        if (config) exported.configs.push({ subject, ...config });
        if (mode) exported.modes.push({ subject, mode });
        exported.versions.push(...(versions ?? []));
      }
    }
    if (listed.size === 0) this.#warnings.push('The registry lists no subjects. It may hide them from this login.');
    else await this.#checkList({ items: listed, isPaged }, exported.versions);
    for (const [cause, names] of this.#unreadSettings)
      this.#warnings.push(`${cause} ${abbreviatedList(names.sort())}.`);
    return { exported, warnings: this.#warnings.sort() };
  }

  #get<Schema extends v.GenericSchema>(url: string, shape: Schema, what: string): Promise<v.InferOutput<Schema>> {
    this.#options.onProgress(this.#progress);
    return this.#api.get(url, shape, `read ${what}`);
  }

  /** A registry may limit the length of a list, filter a page after cutting it, or ignore `offset`. */
  async #list<Item>(url: string, item: v.GenericSchema<Item>, what: string, sizeMax = Infinity): Promise<List<Item>> {
    let page = await this.#get(url, v.array(item), what);
    const items = new Set(page);
    const pageAt = (offset: number): Promise<Item[]> =>
      this.#get(`${url}&offset=${offset}`, v.array(item), what).catch((error: unknown) => {
        if (error instanceof StatusError && UNSUPPORTED.includes(error.status)) return page;
        throw error;
      });
    for (let offset = page.length; page.length > 0 && items.size < sizeMax; offset += page.length) {
      const next = await pageAt(offset);
      const isRepeated = String(next.sort()) === String(page.sort());
      // Filtered pages of subjects can also be equal, but they end.
      if (isRepeated && (typeof page[0] === 'number' || (await pageAt(FAR_OFFSET)).length > 0)) {
        return { items, isPaged: false };
      }
      page = next;
      for (const each of page) items.add(each);
    }
    return { items, isPaged: true };
  }

  #subjects(query: string): Promise<List<string>> {
    return this.#list(`/subjects?${query}`, v.string(), 'the list of subjects');
  }

  async #unlistedContexts(subjects: readonly string[]): Promise<string[]> {
    const seen = new Set(subjects.map(contextOf));
    // The registry's URL may select one context.
    if (!seen.has('')) return [];
    const names = await this.#get('/contexts', v.array(v.string()), 'the contexts').catch(nullIfRefused);
    return (names ?? []).map((name) => `:${name}:`).filter((each) => /^:\.[^:]+:$/.test(each) && !seen.has(each));
  }

  /** The list may have been truncated or filtered. The owners of ids that the export lacks can prove that. */
  async #checkList({ items: listed, isPaged }: List<string>, versions: readonly Version[]): Promise<void> {
    const ids = new Set(versions.map(({ id }) => id));
    const missing = [...ids].map((id) => id + 1).filter((id) => !ids.has(id));
    const contexts = new Set([...listed].map(contextOf));
    const owners = v.array(v.object({ subject: v.string() }));
    let problem = !isPaged && listed.size % APICURIO_SUBJECTS_MAX === 0 ? 'may lack others' : null;
    for (const id of missing.sort((one, other) => other - one).slice(0, SAMPLED_IDS)) {
      const found = await this.#get(`/schemas/ids/${id}/versions`, owners, `schema ${id}`).catch(nullIfRefused);
      const unlisted = found?.find(({ subject }) => !listed.has(subject) && contexts.has(contextOf(subject)));
      if (unlisted) problem = `lacks others, such as ${quoted(unlisted.subject)}`;
    }
    if (problem === null) return;
    const advice = "Check the login's permissions and the registry's limit, such as Apicurio's ccompat.max-subjects.";
    this.#warnings.push(`The registry lists ${counted(listed.size, 'subject')}, and the export ${problem}. ${advice}`);
  }

  async #setting(kind: 'config' | 'mode', scope: string): Promise<Record<string, unknown> | null> {
    const [path, name] = scope === '' ? ['', 'the registry'] : [`/${encodedSubject(scope)}`, quoted(scope)];
    const what = `the ${kind} of ${name}`;
    const read = (query = '') => this.#get(`/${kind}${path}${query}`, v.nullable(v.looseObject({})), what);
    try {
      const setting = await read();
      if (scope === '' || setting?.['compatibilityLevel'] !== 'NONE') return setting;
      // Apicurio reports NONE for a subject that inherits its level.
      const effective = (await read('?defaultToGlobal=true').catch(nullIfRefused)) ?? setting;
      return effective['compatibilityLevel'] === 'NONE' ? setting : null;
    } catch (error) {
      const { status } = refusal(error);
      if (status === 404 && (kind === 'mode' || scope !== '')) return null;
      // A mode changes no id and no verdict, and some registries show it only to administrators.
      if (!UNSUPPORTED.includes(status) && !(kind === 'mode' && status === 403)) this.#requirePartial(what, error);
      const cause = `The registry responded with status ${status}, so the export lacks the ${kind} of`;
      this.#unreadSettings.getOrInsertComputed(cause, () => []).push(name);
      return null;
    }
  }

  async #subject(subject: string, hasAlias: boolean): Promise<Version[] | null> {
    const what = `subject ${quoted(subject)}`;
    if (hasAlias || subject === contextOf(subject)) {
      const cause = hasAlias ? 'its alias hides them' : 'its name is empty';
      this.#warnings.push(`The export lacks the versions of ${what}, because ${cause}.`);
      return null;
    }
    return this.#versions(subject, what).catch(async (error: unknown) => {
      // A proxy that decodes an escaped slash also causes status 404.
      const isDeleted = refusal(error).status === 404 && !(await this.#subjects('deleted=false')).items.has(subject);
      return this.#leaveOut(isDeleted ? `the deleted ${what}` : what, error, isDeleted);
    });
  }

  async #versions(subject: string, what: string): Promise<Version[]> {
    const url = `${subjectUrl(subject)}/versions`;
    const all = [...(await this.#list(`${url}?deleted=true`, v.number(), what)).items].sort(
      (one, other) => one - other,
    );
    const listLive = async (): Promise<Set<number>> =>
      new Set((await this.#list(`${url}?deleted=false`, v.number(), what, all.length).catch(nullIfAbsent))?.items);
    const live = await listLive();
    const shape = v.looseObject({ id: v.number(), schema: v.string() });
    const read = (version: number | string, query = '?deleted=true'): Promise<Entry> =>
      this.#get(`${url}/${version}${query}`, shape, `version ${version} of ${what}`);
    const versions: Version[] = [];
    const add = (version: number, entry: Entry | null, isLive: boolean): void => {
      if (entry === null) return;
      const { id, guid, schemaType, references, metadata, ruleSet, schema } = entry;
      const deleted = isLive ? undefined : true;
      versions.push({ subject, version, id, guid, deleted, schemaType, references, metadata, ruleSet, schema });
    };
    const latest = await read('latest').catch(nullIfRefused);
    for (const version of all) {
      const leaveOut = async (error: unknown): Promise<null> => {
        // Apicurio lists the versions of a soft-deleted subject, but does not return them.
        const isDeleted = refusal(error).status === 404 && !(await listLive()).has(version);
        return this.#leaveOut(`${isDeleted ? 'the deleted ' : ''}version ${version} of ${what}`, error, isDeleted);
      };
      add(version, latest?.['version'] === version ? latest : await read(version).catch(leaveOut), live.has(version));
    }
    // Apicurio lists only the first 500 versions, whatever the offset.
    for (let version = (all.at(-1) ?? 0) + 1; version <= Number(latest?.['version']); version++) {
      const entry = await read(version, '').catch(nullIfAbsent);
      add(version, entry ?? (await read(version).catch(nullIfAbsent)), entry !== null);
    }
    return versions;
  }

  #leaveOut(what: string, error: unknown, isOptional: boolean): null {
    if (!isOptional) this.#requirePartial(what, error);
    this.#warnings.push(`The registry responded with status ${refusal(error).status}, so the export lacks ${what}.`);
    return null;
  }

  #requirePartial(what: string, error: unknown): void {
    if (this.#options.isPartial) return;
    const { code, message } = refusal(error);
    const advice = `Nothing was exported. Add --partial to leave out ${what} and whatever else is refused.`;
    throw new TestkitError(code, `${message.replace(/\.?$/, '.')} ${advice}`, { cause: error });
  }
}

interface List<Item> {
  readonly items: Set<Item>;
  readonly isPaged: boolean;
}

/** Returns an error that concerns one item, and throws one that would affect all the others too. */
function refusal(error: unknown): StatusError {
  if (error instanceof StatusError && !isTransient(error.status) && error.status !== 401) return error;
  throw error;
}

/** A rejection handler for a request that only cross-checks another one. */
function nullIfRefused(error: unknown): null {
  if (
    error instanceof StatusError ? !isTransient(error.status) : (error as TestkitError).code === 'OTTLA_REQUEST_FAILED'
  )
    return null;
  throw error;
}
