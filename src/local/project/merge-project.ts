/** Merges a project file under what was given beside it, by the rules of the option table. */
import { printable } from '../../base/printable.ts';
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../../config/registry-settings.ts';
import { rejectSeeds } from '../../node/startup-seeds.ts';
import { hasSchema } from '../../toolkit/client/schemas/schema-options.ts';
import { mappingIn } from '../../toolkit/client/schemas/topic-mapping.ts';
import { invalidOption } from '../checked-options.ts';
import type { FrontEnd } from '../start/front-ends.ts';
import {
  defined,
  type GivenOptions,
  type GivenTopic,
  mappingSettings,
  mergedBy,
  textOf,
} from '../start/given-options.ts';
import { expanded, OPTION_ROWS } from '../start/option-table.ts';
import { readSchemas } from '../start/schemas.ts';
import { checkFoundFile } from './found-file.ts';
import { Project, type ProjectInputs } from './project.ts';

export function openProject({ project, foundProjects = [] }: GivenOptions, notify?: (line: string) => void): Project {
  const [path = project!, other] = foundProjects;
  if (other !== undefined)
    throw invalidOption(`Both ${path} and ${other} exist. Remove one, or choose with --project.`);
  const file = new Project(path);
  notify?.(`using ${printable(path)}`);
  return file;
}

/** The shorthands of `given` must have been expanded. Throws a StartError. */
export function mergeProject(
  project: Project,
  given: GivenOptions,
  frontEnd: FrontEnd,
  notify?: (line: string) => void,
): GivenOptions {
  const file = appliedPart(expanded(project.options), given, frontEnd);
  const { snapshotSettings, inputs } = project.readInputs(file);
  const merged: Record<string, unknown> = { ...file, ...given };
  for (const [name, { type, merge }] of OPTION_ROWS) {
    if (merge === undefined || !(name in file && name in given)) continue;
    if (merge === 'append') merged[name] = [file[name], given[name]].flat();
    else if (type === 'topics') merged[name] = mergedTopics(file.topics!, given.topics!);
    else if (type === 'users') merged[name] = mergedBy('username', file.users, given.users);
    else merged[name] = Object.assign({}, file[name], given[name]);
  }
  if (given.project === undefined) {
    const { host = null, port = given.port ?? null, dataDir = null } = file;
    const others = { overrides: textOf(given.config), environment: frontEnd.isStandalone ? process.env : {} };
    const applied = {
      config: textOf(file.config),
      host,
      port,
      dataDir,
      snapshotSettings,
      inputs: [...folderInputs(project, file, merged), ...inputs],
    };
    for (const notice of checkFoundFile(project, applied, others)) notify?.(notice);
  }
  return merged;
}

/** Links and imports can lead out of the file's folders. Which files are loaded depends on the other sources too. */
function folderInputs({ options }: Project, file: GivenOptions, merged: GivenOptions): ProjectInputs['inputs'] {
  if (!file.schemaDirs && !file.schemaImportDirs) return [];
  const key = file.schemaDirs ? ('schemaDir' in options ? 'schemaDir' : 'schemaDirs') : 'schemaImportDirs';
  const typed = [
    ...(file.schemaDirs ? [] : (merged.schemaDirs ?? [])),
    ...(merged.schemaImportDirs ?? []).slice(file.schemaImportDirs?.length),
  ];
  try {
    return readSchemas(merged).schemas.flatMap(({ path, folder }) =>
      folder === undefined || typed.includes(folder) ? [] : [[key, path!] as const],
    );
  } catch (error) {
    return rejectSeeds(error);
  }
}

/** Removes what the front end ignores, and what is replaced or contradicted by something that was given. */
function appliedPart(file: GivenOptions, given: GivenOptions, { ignoredInFile = [] }: FrontEnd): GivenOptions {
  const hasNoRegistry = ({ config }: GivenOptions): boolean => /^false$/i.test(String(config?.[REGISTRY_ENABLE]));
  const dropped = new Set([
    ...ignoredInFile,
    ...OPTION_ROWS.flatMap(([name, { merge, overrules }]) => (name in given && !merge ? [name, overrules] : [])),
    ...(given.ephemeral ? ['dataDir', 'log.dirs'] : []),
    'dataDir' in given && 'ephemeral',
    hasNoRegistry(given) && REGISTRY_PORT,
    hasNoRegistry(file) && REGISTRY_PORT in given.config! && REGISTRY_ENABLE,
  ]);
  // A caller that asks for port 0 may run beside others, so the file's other ports become 0 too.
  const freed = OPTION_ROWS.flatMap(([name, { type, setting, overrules }]) =>
    given.port === 0 && type === 'port' ? [name, setting, overrules] : [],
  );
  const kept = <T extends object>(fields: T, replaced: object = {}): T =>
    Object.fromEntries(
      Object.entries(fields)
        .filter(([name]) => !dropped.has(name) && !(name in replaced))
        .map(([name, value]) => [name, freed.includes(name) ? 0 : value]),
    ) as T;
  return { ...kept(file), config: kept(file.config!, given.config) };
}

function mergedTopics(file: readonly GivenTopic[], given: readonly GivenTopic[]): GivenTopic[] {
  const listed = new Map(file.map((topic) => [topic.name, topic]));
  const topics = given.map((topic) => {
    const base = listed.get(topic.name);
    if (base === undefined) return topic;
    // A schema can be named by a field or by a setting. The given one replaces both, because the seed would otherwise
    // be written with one schema and read with another.
    const isPlain = (topic.schemaIdIn ?? base.schemaIdIn ?? 'none') === 'none';
    const fields = isPlain && hasSchema(base) && mappingIn(textOf(topic.configs));
    const settings = isPlain && hasSchema(mappingIn(textOf(base.configs))) && mappingSettings(topic);
    const configs = { ...base.configs, ...settings, ...defined(topic.configs ?? {}) };
    return { ...base, ...fields, ...defined(topic), configs };
  });
  return mergedBy('name', file, topics);
}
