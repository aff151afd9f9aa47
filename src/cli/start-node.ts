/** Starts the single node that a command line describes, with its topics, seeds and snapshot. */
import type { Logger } from '../base/logger.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { invalidOption } from '../local/checked-options.ts';
import type { LocalSecurity } from '../local/local-security.ts';
import { Node } from '../node/node.ts';
import { systemPlatform } from '../node/platform.ts';
import { reportRefusals } from '../toolkit/control-api/kdc/refusals.ts';
import type { StartCommand } from './command-line.ts';
import { saveEphemeralClientFiles } from './security-arguments.ts';
import { readStartup, readStartupAcls } from './startup-arguments.ts';

/** A fatal error after the start exits the process. */
export async function startNode(
  command: StartCommand,
  { config, security }: { readonly config: NodeConfig; readonly security: LocalSecurity },
  logger: Logger,
): Promise<Node> {
  const { ephemeral, format, releaseVersion } = command;
  if (command.chaos !== undefined && !config.isBroker) {
    throw invalidOption('--chaos needs a broker, but process.roles is only controller.');
  }
  const startup = readStartup(command, config, ephemeral ? [] : [config.metadataLogDir, ...config.logDirs]);
  const node = await Node.start({
    config,
    ephemeral,
    format,
    releaseVersion,
    clusterId: config.clusterId,
    ...startup,
    startup,
    acls: readStartupAcls(command, config),
    kdc: security.kdc,
    logger,
    platform: systemPlatform,
    onDirectoriesLocked: () =>
      ephemeral ? saveEphemeralClientFiles(security, logger) : security.save(config.metadataLogDir, logger),
    onStopped: () => security.close(),
    onFatal: () => process.exit(1),
  });
  security.saveAddress(node.bootstrapServers, logger);
  reportRefusals(security.kdc, () => node.testkit);
  return node;
}
