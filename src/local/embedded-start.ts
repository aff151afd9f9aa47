/** Carries out a plan in this process. Only the cluster of `ottla start` has other processes (cli/cluster/). */

import { inspect } from 'node:util';
import { errorMessage } from '../base/error-text.ts';
import { type Logger, type LogSink, loggerTo } from '../base/logger.ts';
import { ownCli } from '../base/own-cli.ts';
import { DEFAULT_PORT } from '../config/sources/developer-profile.ts';
import { Node } from '../node/node.ts';
import type { NodeOptions } from '../node/node-options.ts';
import { reportRefusals } from '../toolkit/control-api/kdc/refusals.ts';
import { invalidOption } from './checked-options.ts';
import { LocalCluster } from './local-cluster.ts';
import { LocalSecurity } from './local-security.ts';
import { readAcls, readStartup } from './start/content.ts';
import { reportClusterLinks, reportLinks } from './start/found-links.ts';
import { foundByMembers } from './start/found-sources.ts';
import type { StartPlan } from './start/plan.ts';
import { loadPlanConfig, type PlanConfig } from './start/plan-config.ts';

/**
 * The default logger of a single broker. A cluster does not use it, because tests kill a cluster's brokers on purpose,
 * and the resulting errors should not become process warnings.
 */
const ERRORS_AS_WARNINGS: Required<Pick<LogSink, 'error' | 'warn'>> = {
  error: (message, fields) =>
    process.emitWarning(message, { type: 'OttlaWarning', detail: fields === undefined ? '' : inspect(fields) }),
  // A test whose clients reach another program fails without any trace in the broker.
  warn: (message, fields) => {
    if (fields !== undefined && 'takenAlias' in fields) process.emitWarning(message, { type: 'OttlaWarning' });
  },
};

/** The default logger of a cluster. Of the errors, it reports only those of the program's own authorizer function. */
const AUTHORIZER_ERRORS_AS_WARNINGS: LogSink = {
  warn: ERRORS_AS_WARNINGS.warn,
  error: (message, fields) => {
    if (fields !== undefined && 'event' in fields && fields.event === 'access-denied') {
      ERRORS_AS_WARNINGS.error(message, fields);
    }
  },
};

export async function startBroker(
  plan: StartPlan,
  logger: Logger = loggerTo(plan.logger ?? ERRORS_AS_WARNINGS),
  loaded?: PlanConfig & { readonly nodeOptions?: Partial<NodeOptions> },
): Promise<{ node: Node; security: LocalSecurity }> {
  const { config, security } = loaded ?? (await loadPlanConfig(plan));
  const { ephemeral, policies, authorizer, frontEnd } = plan;

  return security.closingOnFailure(async () => {
    const needsBroker = plan.chaos ? '--chaos' : frontEnd.ownsProcess && !frontEnd.isStandalone && '--managed';
    if (needsBroker && !config.isBroker)
      throw invalidOption(`${needsBroker} needs a broker, but process.roles is only controller.`);

    if (!ephemeral) reportLinks(plan, config.origins?.directories ?? [], logger);
    const startup = await readStartup(plan, config, [config.metadataLogDir, ...config.logDirs], logger);
    const node = await Node.start({
      config,
      ephemeral,
      format: plan.format ?? true,
      releaseVersion: plan.releaseVersion,
      clusterId: config.clusterId,
      ...startup,
      startup,
      acls: readAcls(plan, config),
      kdc: security.kdc,
      logger,
      notify: plan.notify,
      ...loaded?.nodeOptions,
      onDirectoriesLocked() {
        loaded?.nodeOptions?.onDirectoriesLocked?.();
        if (!ephemeral) security.save(config.metadataLogDir, logger);
        else if (frontEnd.ownsProcess) saveEphemeralClientFiles(security, logger);
      },
      onStopped: () => security.close(),
      ...(frontEnd.ownsProcess && { onFatal: () => process.exit(1) }),
      ...(policies && { policies }),
      authorizer: authorizer && { authorize: authorizer },
    });

    if (frontEnd.ownsProcess) ownCli.propertiesFile = security.client?.propertiesFile;
    security.saveAddress(node.bootstrapServers, logger);
    reportRefusals(security.kdc, () => node.testkit);
    return { node, security };
  });
}

export async function startCluster(
  plan: StartPlan,
  logger: Logger = loggerTo(plan.logger ?? AUTHORIZER_ERRORS_AS_WARNINGS),
): Promise<LocalCluster> {
  const { port = DEFAULT_PORT, host = '127.0.0.1', dataDir = './data', ephemeral, logLevel } = plan;
  const directory = ephemeral ? null : dataDir;
  if (!ephemeral) reportClusterLinks(plan, logger);
  const startup = await readStartup(plan, null, [dataDir], logger);
  const security = await LocalSecurity.prepare(plan.security, () => ({
    directory,
    hosts: [host],
    settings: plan.settings,
  }));
  const cluster = await security.closingOnFailure(() =>
    LocalCluster.start({
      brokers: plan.cluster!.count,
      firstId: plan.cluster!.firstId,
      port,
      host,
      hasDefaultHost: plan.hasDefaultHost,
      dataDir: directory,
      found: foundByMembers(plan),
      releaseVersion: plan.releaseVersion,
      security,
      settings: new Map([...(logLevel ? [['ottla.log.level', logLevel] as const] : []), ...plan.settings]),
      acls: readAcls(plan, null),
      ...startup,
      policies: plan.policies,
      authorizer: plan.authorizer,
      logger,
    }),
  );
  if (ephemeral && plan.frontEnd.ownsProcess) saveEphemeralClientFiles(security, logger);
  if (plan.frontEnd.ownsProcess) ownCli.propertiesFile = security.client?.propertiesFile;
  security.saveAddress(cluster.bootstrapServers, logger);
  return cluster;
}

/**
 * Writes the files that clients need to connect. An ephemeral broker has no data directory, so they go into a temporary
 * directory that lasts only as long as the process.
 */
export function saveEphemeralClientFiles(security: LocalSecurity, logger: Logger): void {
  try {
    security.saveForClients();
  } catch (error) {
    logger.warn('cannot write client.properties; set TMPDIR to a writable directory', {
      error: errorMessage(error),
      caCertificate: security.caCertificate,
    });
  }
}
