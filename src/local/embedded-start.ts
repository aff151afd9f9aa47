/** Starts the broker or the cluster behind `Broker.start`. The options must have passed `checkStartOptions`. */
import { inspect } from 'node:util';
import { type Logger, type LogSink, loggerTo } from '../base/logger.ts';
import { providerAccess } from '../io/regular-file.ts';
import { Node } from '../node/node.ts';
import { loadConfig } from '../node/settings/load-config.ts';
import { reportRefusals } from '../toolkit/control-api/kdc/refusals.ts';
import { aclsOption } from './acls-option.ts';
import type { BrokerOptions, ClusterOptions } from './broker-options.ts';
import { invalidOption } from './checked-options.ts';
import { isFormatted } from './formatted-directory.ts';
import { LocalCluster } from './local-cluster.ts';
import { LocalSecurity, placeOfNode } from './local-security.ts';
import { securityOf, settingsOf, startupOf } from './start-options.ts';

/**
 * The default logger of a single broker. A cluster does not use it, because tests kill a cluster's brokers on purpose,
 * and the resulting errors should not become process warnings.
 */
const ERRORS_AS_WARNINGS: LogSink = {
  error: (message, fields) =>
    process.emitWarning(message, { type: 'OttlaWarning', detail: fields === undefined ? '' : inspect(fields) }),
};

/** The default logger of a cluster. It reports only the failures of the program's own authorizer function. */
const AUTHORIZER_ERRORS_AS_WARNINGS: LogSink = {
  error: (message, fields) => {
    if (fields !== undefined && 'event' in fields && fields.event === 'access-denied') {
      ERRORS_AS_WARNINGS.error?.(message, fields);
    }
  },
};

/** `owner` replaces the `logger` option for a caller that owns the process. */
export async function startBroker(
  options: BrokerOptions,
  owner?: { readonly logger: Logger; readonly onFatal: () => void },
): Promise<{ node: Node; security: LocalSecurity }> {
  const host = options.host ?? '127.0.0.1';
  const flags = new Map([
    ['listeners', `PLAINTEXT://${host.includes(':') ? `[${host}]` : host}:${options.port ?? 9092}`],
  ]);
  if (options.dataDir !== undefined) flags.set('log.dirs', options.dataDir);
  if (options.metricsPort !== undefined) flags.set('ottla.metrics.port', String(options.metricsPort));
  const { ephemeral = false } = options;
  const sources = {
    flags,
    overrides: settingsOf(options),
    providerAccess,
    isFormatted: ephemeral ? undefined : isFormatted,
  };
  const security = await LocalSecurity.prepare(securityOf(options), () => placeOfNode(sources, ephemeral));
  return security.closingOnFailure(async () => {
    const config = loadConfig({ ...sources, securityFlags: security.flags });
    const logger = owner?.logger ?? loggerTo(options.logger ?? ERRORS_AS_WARNINGS);
    const startup = await startupOf(
      options,
      { count: 1, firstId: config.nodeId },
      ephemeral ? [] : [config.metadataLogDir, ...config.logDirs],
    );
    const node = await Node.start({
      config,
      ephemeral,
      format: true,
      releaseVersion: options.releaseVersion,
      ...startup,
      startup,
      acls: aclsOption(options, sources.overrides),
      kdc: security.kdc,
      logger,
      ...owner,
      onStopped: () => security.close(),
      ...(ephemeral ? {} : { onDirectoriesLocked: () => security.save(config.metadataLogDir, logger) }),
      ...(options.policies === undefined ? {} : { policies: options.policies }),
      authorizer: options.authorizer && { authorize: options.authorizer },
    });
    security.saveAddress(node.bootstrapServers, logger);
    reportRefusals(security.kdc, () => node.testkit);
    return { node, security };
  });
}

export async function startCluster(options: ClusterOptions, logger?: Logger): Promise<LocalCluster> {
  const { brokers, port = 9092, host = '127.0.0.1', ephemeral, dataDir = './data', policies } = options;
  const directory = ephemeral === true ? null : dataDir;
  const settings = new Map(settingsOf(options));
  // Tests that were written for Kafka's or Spring's embedded cluster name broker 0.
  const firstId = settings.get('node.id') === '0' ? 0 : 1;
  if (firstId === 0) {
    if (directory !== null) throw invalidOption("a cluster's IDs can start at 0 (node.id=0) only if it is ephemeral");
    settings.delete('node.id');
  }
  const startup = await startupOf(options, { count: brokers, firstId }, directory === null ? [] : [directory]);
  const security = await LocalSecurity.prepare(securityOf(options), () => ({ directory, hosts: [host], settings }));
  const clusterLogger = logger ?? loggerTo(options.logger ?? AUTHORIZER_ERRORS_AS_WARNINGS);
  const cluster = await security.closingOnFailure(() =>
    LocalCluster.start({
      brokers,
      firstId,
      port,
      host,
      dataDir: directory,
      releaseVersion: options.releaseVersion,
      security,
      settings,
      acls: aclsOption(options, settings),
      ...startup,
      policies,
      authorizer: options.authorizer,
      logger: clusterLogger,
    }),
  );
  security.saveAddress(cluster.bootstrapServers, clusterLogger);
  return cluster;
}
