/** Merges a project file under the flags of a start. */
import { printable } from '../base/printable.ts';
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../config/registry-settings.ts';
import { aclsOption } from '../local/acls-option.ts';
import { invalidOption } from '../local/checked-options.ts';
import type { FileOption } from '../local/project/fields.ts';
import { checkFoundFile } from '../local/project/found-file.ts';
import { Project } from '../local/project/project.ts';
import { mergedBy, optionsForPort } from '../local/project/project-option.ts';
import { securityOf, settingsOf, topicsOf } from '../local/start-options.ts';
import type { StartCommand } from './command-line.ts';
import { openOutput, STDERR } from './descriptor-output.ts';

/** A temporary broker ignores the file's addresses. Throws a StartError. */
export function withProject(command: StartCommand, { isTemporary = false } = {}): StartCommand {
  const [path, other] = command.projectFlags!.paths;
  if (other !== undefined)
    throw invalidOption(`Both ${path} and ${other} exist. Remove one, or choose with --project.`);
  const project = new Project(path!);
  openOutput(STDERR).write(`ottla: using ${printable(project.path)}\n`);
  let result: StartCommand;
  try {
    result = merged(command, project, isTemporary);
  } catch (error) {
    throw project.locate(error);
  }
  if (command.projectFlags!.isNamed) return result;
  const applied = {
    config: new Map([...result.overrides].filter(([name]) => !command.overrides.has(name))),
    host: command.host === null ? result.host : null,
    port: result.port,
    dataDir: command.dataDir === null ? result.dataDir : null,
  };
  const others = { overrides: command.overrides, environment: isTemporary ? {} : process.env };
  for (const notice of checkFoundFile(project, applied, others)) openOutput(STDERR).write(`ottla: ${notice}\n`);
  return result;
}

function merged(command: StartCommand, project: Project, isTemporary: boolean): StartCommand {
  const file = optionsForPort(project, command.port);
  const {
    brokers,
    port,
    host,
    ephemeral,
    dataDir,
    metricsPort,
    releaseVersion,
    tls,
    users,
    kerberos,
    awsIam,
    oidc,
    acl,
    ...rest
  } = file;
  // A new field does not compile until it is merged here, or is listed as one that other functions read.
  type Elsewhere =
    | 'config'
    | 'emulate'
    | 'schemaExport'
    | 'schemaRegistry'
    | 'registryPort'
    | 'topics'
    | 'schemas'
    | 'schemaDir'
    | 'acls';
  rest satisfies Partial<Record<Exclude<FileOption, Elsewhere>, never>> & Pick<typeof file, Elsewhere>;
  const settings = settingsOf(rest);
  if (isTemporary || command.overrides.get(REGISTRY_ENABLE) === 'false') settings.delete(REGISTRY_PORT);
  if (isTemporary || command.metricsPort !== null) settings.delete('ottla.metrics.port');
  if (command.logLevel !== null) settings.delete('ottla.log.level');
  if (command.ephemeral || command.dataDir !== null) settings.delete('log.dirs');
  if (isTemporary) for (const name of ['listeners', 'advertised.listeners']) settings.delete(name);
  const overrides = new Map([...settings, ...command.overrides]);
  const given = command.security;
  const security = securityOf({
    tls: given.tls || tls === true,
    kerberos: given.kerberos || kerberos === true,
    awsIam: given.awsIam || awsIam === true,
    oidc: given.oidc || oidc === true,
    acl: given.acl || acl === true,
    users: mergedBy('username', users, given.users),
  });
  aclsOption({ ...rest, acl: security.acl }, overrides);
  const listed = topicsOf(rest);
  const topics = command.topics.map((topic) => {
    const base = listed.find(({ name }) => name === topic.name) ?? topic;
    return {
      name: topic.name,
      partitions: topic.partitions < 0 ? base.partitions : topic.partitions,
      replicationFactor: topic.replicationFactor < 0 ? base.replicationFactor : topic.replicationFactor,
      configs: new Map([...base.configs, ...topic.configs]),
    };
  });
  return {
    ...command,
    ...(!isTemporary && {
      port: command.port ?? port ?? null,
      host: command.host ?? host ?? null,
      metricsPort: command.metricsPort ?? metricsPort ?? null,
    }),
    ...(!command.ephemeral && command.dataDir === null && { ephemeral: ephemeral ?? false, dataDir: dataDir ?? null }),
    ...(brokers !== undefined &&
      !command.projectFlags!.hasBrokers && {
        brokers,
        managed: command.managed && { ...command.managed, isCluster: true },
      }),
    releaseVersion: command.releaseVersion ?? releaseVersion,
    from: command.from ?? project.from ?? null,
    topics: mergedBy('name', listed, topics),
    overrides,
    security,
    project,
  };
}
