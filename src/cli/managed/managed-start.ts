/** Starts what `ottla --managed` runs: one broker or an in-process cluster, from flags or from JSON options. */

import { resolve } from 'node:path';
import type { Logger } from '../../base/logger.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import type { BrokerOptions, ClusterOptions } from '../../local/broker-options.ts';
import { invalidOption } from '../../local/checked-options.ts';
import { startBroker, startCluster } from '../../local/embedded-start.ts';
import { LocalCluster } from '../../local/local-cluster.ts';
import type { LocalSecurity } from '../../local/local-security.ts';
import { startWithProject } from '../../local/project/project-option.ts';
import { isCluster } from '../../local/start-options.ts';
import type { Node } from '../../node/node.ts';
import type { ClusterLinks } from '../../toolkit/control-api/link/cluster-links.ts';
import type { StartCommand } from '../command-line.ts';
import { DEFAULT_DATA_DIR } from '../running-brokers.ts';
import { saveEphemeralClientFiles } from '../security-arguments.ts';
import { loadStartConfig } from '../start-config.ts';
import { startNode } from '../start-node.ts';
import { readStartup, readStartupAcls } from '../startup-arguments.ts';
import { withContainerVariables } from './container-variables.ts';

const DEFAULT_HOST = '127.0.0.1';

/** A running broker or cluster. */
export interface Managed {
  readonly isCluster: boolean;
  readonly isEphemeral: boolean;
  readonly clusterId: string;
  readonly brokers: readonly { readonly nodeId: number; readonly address: string }[];
  readonly metricsPort: number | null;
  readonly schemaRegistryUrl: string;
  readonly security: LocalSecurity;
  /** Whether a project file was read, whose passwords the launcher does not know. */
  readonly hasProject?: boolean;
  links(): ClusterLinks;
  stop(): Promise<void>;
}

export async function startFromOptions(
  given: BrokerOptions | ClusterOptions,
  { logLevel, logger }: { readonly logLevel: string | null; readonly logger: Logger },
): Promise<Managed> {
  if (given.project !== undefined) {
    const managed = await startWithProject(given, (merged) => startFromOptions(merged, { logLevel, logger }));
    return { ...managed, hasProject: true };
  }
  const plain = withContainerVariables(given, logger);
  const options = logLevel === null ? plain : { ...plain, config: { ...plain.config, 'ottla.log.level': logLevel } };
  const isEphemeral = options.ephemeral === true;
  if (isCluster(options)) return ofCluster(await startCluster(options, logger), isEphemeral, logger);
  const { node, security } = await startBroker(options, { logger, onFatal: () => process.exit(1) });
  if (isEphemeral) saveEphemeralClientFiles(security, logger);
  return ofNode(node, security);
}

export async function startFromFlags(command: StartCommand, logger: Logger): Promise<Managed> {
  try {
    return { ...(await startCommand(command, logger)), hasProject: command.project !== undefined };
  } catch (error) {
    throw command.project?.locate(error) ?? error;
  }
}

async function startCommand(command: StartCommand, logger: Logger): Promise<Managed> {
  if (command.managed?.isCluster === true) {
    return ofCluster(await startClusterFromFlags(command, logger), command.ephemeral, logger);
  }
  const hasListeners = command.propertiesFile !== null || command.overrides.has('listeners');
  const withHost = { ...command, host: command.host ?? (hasListeners ? null : DEFAULT_HOST) };
  const prepared = await loadStartConfig(withHost);
  if (!prepared.config.isBroker) throw invalidOption('--managed needs a broker, but process.roles is only controller.');
  return ofNode(await startNode(withHost, prepared, logger), prepared.security);
}

async function startClusterFromFlags(command: StartCommand, logger: Logger): Promise<LocalCluster> {
  const { brokers, logLevel, releaseVersion } = command;
  const [unsupported] = [
    ...(command.propertiesFile === null ? [] : ['A properties file']),
    ...(command.advertise === null ? [] : ['--advertise']),
    ...(command.metricsPort === null ? [] : ['--metrics-port']),
    ...(command.format ? [] : ['--no-format']),
  ];
  if (unsupported !== undefined) {
    throw invalidOption(`${unsupported} applies to a single managed broker. Remove it, or remove --brokers.`);
  }
  const host = command.host ?? DEFAULT_HOST;
  const dataDir = command.ephemeral ? null : resolve(command.dataDir ?? DEFAULT_DATA_DIR);
  const { config, security } = await loadStartConfig({ ...command, host });
  const cluster = await LocalCluster.start({
    brokers,
    port: command.port ?? DEFAULT_PORT,
    host,
    dataDir,
    releaseVersion,
    security,
    settings: new Map([...(logLevel === null ? [] : [['ottla.log.level', logLevel] as const]), ...command.overrides]),
    acls: readStartupAcls(command, config),
    ...readStartup(command, config, dataDir === null ? [] : [dataDir]),
    logger,
  });
  security.saveAddress(cluster.bootstrapServers, logger);
  return cluster;
}

function ofNode(node: Node, security: LocalSecurity): Managed {
  return {
    isCluster: false,
    isEphemeral: node.ephemeral,
    clusterId: node.clusterId,
    brokers: [{ nodeId: node.nodeId, address: node.bootstrapServers }],
    metricsPort: node.metricsPort,
    schemaRegistryUrl: node.schemaRegistryUrl,
    security,
    links: () => node.testkit.cluster,
    stop: () => node.stop(),
  };
}

function ofCluster(cluster: LocalCluster, isEphemeral: boolean, logger: Logger): Managed {
  const { clusterId, nodeIds, security } = cluster;
  if (isEphemeral) saveEphemeralClientFiles(security, logger);
  return {
    isCluster: true,
    isEphemeral,
    clusterId,
    brokers: cluster.bootstrapServers.split(',').map((address, index) => ({ nodeId: nodeIds[index]!, address })),
    metricsPort: null,
    schemaRegistryUrl: cluster.schemaRegistryUrl,
    security,
    links: () => cluster.links,
    stop: () => cluster.stop(),
  };
}
