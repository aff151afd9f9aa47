/** Merges a project file under the options of `Broker.start`. */
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../../config/registry-settings.ts';
import { EMULATE_RELEASE } from '../../releases/emulation/emulated-release.ts';
import type { BrokerOptions } from '../broker-options.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import { checkStartOptions, topicsOf } from '../start-options.ts';
import { Project } from './project.ts';

const METRICS_PORT = 'ottla.metrics.port';

/** Calls `start` with the merged options, which have no `project`. */
export async function startWithProject<T>(
  { project: path, ...explicit }: BrokerOptions,
  start: (options: BrokerOptions) => Promise<T>,
): Promise<T> {
  const project = new Project(path!);
  const given = defined(explicit);
  topicsOf(given);
  const file = optionsForPort(project, given.port);
  if (given.ephemeral === true) delete file.dataDir;
  if (given.dataDir !== undefined) delete file.ephemeral;
  if (given.schemaRegistry === false) delete file.registryPort;
  if (given.registryPort !== undefined && !file.schemaRegistry) delete file.schemaRegistry;
  if (given.emulate !== undefined) delete file.config[EMULATE_RELEASE];
  if (given.schemaRegistry !== undefined) delete file.config[REGISTRY_ENABLE];
  if (given.registryPort !== undefined) delete file.config[REGISTRY_PORT];
  if (given.metricsPort !== undefined) delete file.config[METRICS_PORT];
  if (given.dataDir !== undefined) delete file.config['log.dirs'];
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

/** Copies the file's options. A caller that asks for port 0 may run beside others, so its other ports become 0 too. */
export function optionsForPort({ options }: Project, port: number | null | undefined) {
  const file = { ...options, config: { ...options.config } };
  if (port !== 0) return file;
  for (const name of ['registryPort', 'metricsPort'] as const) if (name in file) file[name] = 0;
  for (const name of [REGISTRY_PORT, METRICS_PORT]) if (name in file.config) file.config[name] = 0;
  return file;
}

/** The file's order is kept, so that its first user remains the super user. */
export function mergedBy<T>(key: keyof T, file: readonly T[] = [], given: readonly T[] = []): T[] {
  return [...new Map([...file, ...given].map((item) => [item[key], item])).values()];
}

function defined<T extends object>(fields: T): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}
