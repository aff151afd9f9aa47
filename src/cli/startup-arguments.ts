/** Combines `--topic`, `--schema`, `--seed`, `--from` and `--acl-file` into what the brokers start with. */

import { runToCompletion } from '../base/steps.ts';
import { authorizerSettings } from '../config/definitions/authorizer-settings.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { readAclFile } from '../local/acl-file.ts';
import { invalidOption } from '../local/checked-options.ts';
import { mergedBy } from '../local/project/project-option.ts';
import { readSchemaExport } from '../local/schema-export-file.ts';
import { schemasOption, withSchemaDir } from '../local/schemas-option.ts';
import { readSeeds } from '../local/seed-files.ts';
import { loadSnapshotFile } from '../local/snapshot-file.ts';
import { usedDirectory } from '../local/snapshot-option.ts';
import { seedsOf, startupOfCopy } from '../local/start-options.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import type { StartupState } from '../toolkit/control-api/reset/startup-state.ts';
import { expandRules } from '../toolkit/control-api/security/acl-rules.ts';
import type { Seed } from '../toolkit/control-api/seeds/seed.ts';
import type { StartupSchema } from '../toolkit/control-api/seeds/startup-schemas.ts';
import { fittedTo } from '../toolkit/control-api/snapshots/copy-snapshot.ts';
import type { Acl } from '../toolkit/public/security.ts';
import type { StartCommand } from './command-line.ts';
import { readSchemas } from './schema-arguments.ts';
import { withSeedTopics } from './seed-arguments.ts';
import { startTopics } from './start-config.ts';

/** Reads the files. `directories` is empty if the brokers are ephemeral. Throws a StartError. */
export function readStartup(
  command: StartCommand,
  config: NodeConfig,
  directories: readonly string[],
): StartupState & { readonly seeds: readonly Seed[] } {
  const file = command.project?.options;
  const exportPath = command.schemaExport ?? file?.schemaExport;
  const schemaExport = exportPath === undefined ? undefined : readSchemaExport(exportPath);
  let schemas = readSchemas(command.schemas);
  if (file) schemas = schemasUnder(schemasOption(file.schemas), schemas);
  const schemaDir = command.schemaDir ?? file?.schemaDir;
  if (schemaDir !== undefined) schemas = withSchemaDir(schemaDir, schemas);
  const givenTopics = startTopics(command, config);
  let seeds: Seed[] = readSeeds(
    command.seeds,
    [...(schemaExport?.latest ?? []), ...schemas].map(({ subject }) => subject),
    givenTopics,
  ).map((seed) => ({ ...seed, partitioner: command.partitioner }));
  if (file) seeds = mergedBy('topic', seedsOf(file), seeds);
  const topics = withSeedTopics(givenTopics, seeds);
  if (command.from === null) return { topics, schemaExport, schemas, seeds };
  refuseCopy(command, config, directories);
  const brokers = { count: command.brokers, firstId: command.brokers > 1 ? 1 : config.nodeId };
  const from = fittedTo(brokers, loadSnapshotFile(command.from).stored);
  return startupOfCopy(from, { topics, schemaExport, schemas, seeds });
}

/** Throws a StartError. */
export function readStartupAcls({ aclFiles = [], project }: StartCommand, config: NodeConfig): Acl[] {
  const listed = project?.options.acls ?? [];
  if (aclFiles.length + listed.length === 0) return [];
  if (!authorizerSettings(config.settings).enforcesAcls) {
    throw invalidOption(
      '--acl-file would not be enforced. Add --acl and --user NAME:PASSWORD, or set authorizer.class.name.',
    );
  }
  if (!config.isBroker) throw invalidOption('--acl-file needs a broker, but process.roles is only controller.');
  try {
    // The files are added in one request, so the limits also apply to their sum.
    const acls = aclFiles.flatMap((path) => readAclFile(path, 'add'));
    return runToCompletion(expandRules([...listed, ...acls], { purpose: 'add', placeOf: () => '--acl-file' }));
  } catch (error) {
    return rejectSeeds(error);
  }
}

/** The flags may give several versions of a subject. They take its place in the file's order. */
function schemasUnder(file: StartupSchema[], flags: StartupSchema[]): StartupSchema[] {
  return mergedBy('subject', file, flags).flatMap((last) =>
    flags.includes(last) ? flags.filter(({ subject }) => subject === last.subject) : last,
  );
}

function refuseCopy({ brokers, format }: StartCommand, config: NodeConfig, directories: readonly string[]): void {
  if (brokers === 1 && !(config.isBroker && config.isController && config.quorumVoters.length <= 1)) {
    throw invalidOption(
      '--from needs a single broker, or a cluster that is started with --brokers. This node is one of several.',
    );
  }
  if (!format) throw invalidOption('--from cannot be used with --no-format, because it needs a new data directory.');
  const used = usedDirectory(directories);
  if (used === undefined) return;
  throw invalidOption(
    `--from needs a new data directory, but ${used} already has data. Choose another with --data-dir, use --ephemeral, ` +
      'or omit --from to keep the existing data.',
  );
}
