/** Merges a project file under the options of `Broker.start`. */
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../../config/registry-settings.ts';
import { EMULATE_RELEASE } from '../../releases/emulation/emulated-release.ts';
import type { BrokerOptions } from '../broker-options.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import { checkStartOptions, topicsOf } from '../start-options.ts';
import { Project } from './project.ts';

/** Calls `start` with the merged options, which have no `project`. */
export async function startWithProject<T>(
  { project: path, ...explicit }: BrokerOptions,
  start: (options: BrokerOptions) => Promise<T>,
): Promise<T> {
  const project = new Project(path!);
  const given = defined(explicit);
  topicsOf(given);
  const file = { ...project.options, config: { ...project.options.config } };
  if (given.ephemeral === true) delete file.dataDir;
  if (given.dataDir !== undefined) delete file.ephemeral;
  if (given.schemaRegistry === false) delete file.registryPort;
  if (given.registryPort !== undefined && !file.schemaRegistry) delete file.schemaRegistry;
  if (given.emulate !== undefined) delete file.config[EMULATE_RELEASE];
  if (given.schemaRegistry !== undefined) delete file.config[REGISTRY_ENABLE];
  if (given.registryPort !== undefined) delete file.config[REGISTRY_PORT];
  const topics = given.topics?.map((topic) => {
    const base = file.topics?.find(({ name }) => name === topic.name);
    return { ...base, ...defined(topic), configs: { ...base?.configs, ...defined(topic.configs ?? {}) } };
  });
  const options = {
    ...file,
    ...(project.from !== undefined && given.from === undefined && { from: readSnapshotFile(project.from) }),
    ...given,
    config: { ...file.config, ...defined(given.config ?? {}) },
    schemas: { ...file.schemas, ...given.schemas },
    topics: mergedBy('name', file.topics, topics),
    ...(file.users && { users: mergedBy('username', file.users, given.users) }),
    ...(file.acls && { acls: file.acls.concat(given.acls ?? []) }),
  };
  try {
    checkStartOptions(options);
    return await start(options);
  } catch (error) {
    throw project.locate(error);
  }
}

/** The file's order is kept, so that its first user remains the super user. */
export function mergedBy<T>(key: keyof T, file: readonly T[] = [], given: readonly T[] = []): T[] {
  return [...new Map([...file, ...given].map((item) => [item[key], item])).values()];
}

function defined<T extends object>(fields: T): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}
