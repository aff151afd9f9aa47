/** Reads what the brokers of a plan start with: topics, schemas, seeds, a snapshot and ACLs. */

import type { Logger } from '../../base/logger.ts';
import { authorizerSettings } from '../../config/definitions/authorizer-settings.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { TopicSpec } from '../../config/sources/topic-spec.ts';
import { rejectSeeds } from '../../node/startup-seeds.ts';
import type { StartupState } from '../../toolkit/control-api/reset/startup-state.ts';
import { type Seed, seedOf } from '../../toolkit/control-api/seeds/seed.ts';
import type { Acl } from '../../toolkit/public/security.ts';
import { aclsOption } from '../acls-option.ts';
import { invalidOption } from '../checked-options.ts';
import { checkEncoding } from '../schemas-option.ts';
import { seedSources } from '../seed-files.ts';
import { snapshotOption, usedDirectory } from '../snapshot-option.ts';
import { contentOfCopy } from '../snapshot-precedence.ts';
import { type GivenTopic, givenTopic, mappingSettings, mergedBy, textOf } from './given-options.ts';
import type { StartPlan } from './plan.ts';
import { readSchemas } from './schemas.ts';

type Startup = StartupState & { readonly seeds: readonly Seed[] };

/** `config` is null for a cluster in one process, which has only the plan's settings. Rejects with a StartError. */
export async function readStartup(
  plan: StartPlan,
  config: NodeConfig | null,
  directories: readonly string[],
  logger: Logger,
): Promise<Startup> {
  const startup = await readFiles(plan, config).catch(rejectSeeds);
  if (plan.from === undefined) return startup;
  refuseCopy(plan, config, plan.ephemeral ? [] : directories);
  const from = await snapshotOption(plan.from, plan.cluster ?? { count: 1, firstId: config!.nodeId });
  return { ...startup, from, ...contentOfCopy(from, startup, logger, config?.logLevel) };
}

/** Throws a StartError. */
export function readAcls(plan: StartPlan, config: NodeConfig | null): Acl[] {
  if (!plan.acls && !plan.aclFiles) return [];
  const { nameOf } = plan;
  const acls = aclsOption(plan);
  const name = nameOf(plan.aclFiles ? 'aclFiles' : 'acls');
  if (!plan.acl && !authorizerSettings((config ?? plan).settings).enforcesAcls) {
    throw invalidOption(
      `${name} would not be enforced. Add ${nameOf('acl')} and ${nameOf('users')}, or set authorizer.class.name.`,
      'acls',
    );
  }
  if (config?.isBroker === false)
    throw invalidOption(`${name} needs a broker, but process.roles is only controller.`, 'acls');
  return acls;
}

async function readFiles(plan: StartPlan, config: NodeConfig | null): Promise<Startup> {
  const { schemaExport, schemas } = readSchemas(plan);
  const topics = topicsOf(plan, config);
  return { topics: mergedBy('name', topics.map(specOf)), schemaExport, schemas, seeds: topics.flatMap(seedsOf) };
}

/** A listed topic replaces one of KAFKA_CREATE_TOPICS. `--seed` replaces only a topic's records. */
function topicsOf({ topics = [], seeds, partitioner }: StartPlan, config: NodeConfig | null): readonly GivenTopic[] {
  const all = config?.topics.length ? mergedBy<GivenTopic>('name', config.topics.map(givenTopic), topics) : topics;
  const hashed = partitioner && { partitioner };
  if (seeds === undefined) {
    if (hashed && !all.some(({ records }) => records)) throw invalidOption(PARTITIONER_PROBLEM);
    return all.map((topic) => ({ ...topic, ...(topic.records && hashed) }));
  }
  const seeded = [...seedSources(seeds)].map(
    ([name, records]): GivenTopic => ({
      ...all.find((topic) => topic.name === name),
      name,
      records,
      isSeedInFile: true,
      ...hashed,
    }),
  );
  return mergedBy('name', all, seeded);
}

export const PARTITIONER_PROBLEM = '--partitioner needs --seed, because clients choose their own partitions';

function specOf({ name, partitions = -1, replicas = -1, configs, ...topic }: GivenTopic): TopicSpec {
  const mapping = topic.schemaIdIn === 'none' && mappingSettings(topic);
  return { name, partitions, replicationFactor: replicas, configs: textOf({ ...mapping, ...configs }) };
}

function seedsOf({ name, partitions, replicas, configs, records, isSeedInFile, ...encoding }: GivenTopic): Seed[] {
  if (Object.keys(encoding).length > 0) checkEncoding(name, encoding, records !== undefined);
  if (records === undefined) return [];
  return [seedOf(name, records, encoding, isSeedInFile)];
}

function refuseCopy(
  { cluster, format, frontEnd, nameOf }: StartPlan,
  config: NodeConfig | null,
  directories: readonly string[],
): void {
  const from = nameOf('from');
  const isAlone = config?.isBroker && config.isController && config.quorumVoters.length <= 1;
  if (frontEnd.syntax === 'flags' && cluster === null && !isAlone) {
    throw invalidOption(
      `${from} needs a single broker, or a cluster that is started with --brokers. This node is one of several.`,
      'from',
    );
  }
  if (format === false)
    throw invalidOption(`${from} cannot be used with --no-format, because it needs a new data directory.`, 'from');
  const used = usedDirectory(directories);
  if (used === undefined) return;
  throw invalidOption(
    `${from} needs a new data directory, but ${used} already has data. Choose another with ${nameOf('dataDir')}, use ` +
      `${nameOf('ephemeral')}, or omit ${from} to keep the existing data.`,
    'from',
  );
}
