// The entry point of the CLI. It parses the command line and runs the selected command.

import { isatty } from 'node:tty';
import { errorMessage, errorStack } from './base/error-text.ts';
import type { Logger } from './base/logger.ts';
import { ownCli } from './base/own-cli.ts';
import { PackageLoadError } from './base/packages.ts';
import { printable } from './base/printable.ts';
import { wordingOf } from './base/suggestion.ts';
import { systemClock, systemRandom, systemTimer } from './base/system.ts';
import { version } from './base/version.ts';
import { type Announce, printBanner } from './cli/banner.ts';
import { runCheck } from './cli/check/check-command.ts';
import { brokerNotice } from './cli/client/connection/broker-notice.ts';
import { findLocalBrokers } from './cli/client/connection/local-brokers.ts';
import { runClientCommand } from './cli/client/run-client-command.ts';
import type { WaitCommand } from './cli/client/wait.ts';
import { startCluster } from './cli/cluster/cluster-command.ts';
import { runClusterMember } from './cli/cluster/cluster-member.ts';
import { type FormatCommand, parseCommandLine, type StartCommand } from './cli/command-line.ts';
import { runControlCommand } from './cli/control-commands.ts';
import { STDOUT } from './cli/descriptor-output.ts';
import { startDetached } from './cli/detach/detached-start.ts';
import { formatNode } from './cli/format-command.ts';
import { portHolderNote } from './cli/found-broker.ts';
import { forUser, invocation } from './cli/invocation.ts';
import { runTool } from './cli/kafka-tools/run-tool.ts';
import { kraftStartedLines, zooKeeperStartedLines } from './cli/kafka-tools/started-lines.ts';
import { namesKafkaTool } from './cli/kafka-tools/tool-names.ts';
import { createLogger } from './cli/logger.ts';
import { reportUsageError, runManaged } from './cli/managed/managed-command.ts';
import { prepareForLoad } from './cli/process-tuning.ts';
import { type ContainerStart, startInContainer } from './cli/registry-service/container-start.ts';
import { runWithBroker } from './cli/run/run-command.ts';
import { expectsTls, firstAddress, InstanceRecord } from './cli/running-brokers.ts';
import { hideSecrets } from './cli/secret-arguments.ts';
import {
  bootstrapHttpLogin,
  bootstrapProtocol,
  bootstrapServesHttp,
  bootstrapServesRegistry,
  loadFormatConfig,
} from './cli/start-config.ts';
import { notify } from './cli/start-flags.ts';
import { startGentleChaos } from './cli/startup-chaos.ts';
import { onStopSignals } from './cli/stop-signals.ts';
import { warnOfUnservedSchemas } from './cli/unserved-schemas.ts';
import { tuneForShortLivedRecords } from './cli/v8-flags.ts';
import { type ImageMeetingOptions, meetBrokers } from './cli/zookeeper/meet-brokers.ts';
import { ConfigError } from './config/config-key.ts';
import { formatListener, type Listener } from './config/listeners.ts';
import { NodeFileSystem } from './io/node-file-system.ts';
import { ClusterError } from './local/cluster-layout.ts';
import { startBroker } from './local/embedded-start.ts';
import { FRONT_ENDS } from './local/start/front-ends.ts';
import { optionsDigest } from './local/start/options-digest.ts';
import { type PlanHooks, type StartPlan, withPlan } from './local/start/plan.ts';
import { loadPlanConfig, type PlanConfig, sourcesOf } from './local/start/plan-config.ts';
import { refusalText } from './local/start/refusals.ts';
import { securityFeatures } from './local/start/unmet-options.ts';
import { addressOf } from './net/host-lookup.ts';
import { waitUntilServing } from './net/wait-until-serving.ts';
import type { Node } from './node/node.ts';
import { StartError, WantedTopicError } from './node/public-errors.ts';
import { FormatError } from './quorum/format.ts';
import { emulatedRelease } from './releases/emulation/emulated-release.ts';

/** How long to wait for startup to finish after a stop signal, before exiting anyway. */
const STARTING_GRACE_MS = 2000;
/**
 * Optional initialization is delayed by this much, so that clients that were waiting for the broker are served first.
 */
const DEFERRED_INIT_DELAY_MS = 50;
const READERS = /^(consume|copy|kafka-.*console-consumer(\.sh|\.bat)?)$/;

async function start(command: StartCommand, image: ImageHooks): Promise<void> {
  const hooks: PlanHooks = { adapt: (merged) => image.adaptStart({ ...command, ...merged }) };
  if (command.managed !== null) return runManaged(command, { ...hooks, notify });
  const frontEnd = { ...FRONT_ENDS.start, ...hooks };
  const serveHere = (announce: Announce): Promise<void> =>
    withPlan(command, { ...frontEnd, notify }, (plan) => {
      if (!plan.cluster) return serve(plan, image, announce);
      return startCluster(plan, (record, options) => {
        record.update({ securityFeatures: securityFeatures(plan, sourcesOf(plan)) });
        announce(record, options);
      });
    });
  try {
    if (command.detach) await startDetached({ serveHere, withQuietPlan: (use) => withPlan(command, frontEnd, use) });
    else await serveHere(printBanner);
  } catch (error) {
    if (!isForUser(error)) throw error;
    console.error(`ottla: ${forUser(wordingOf(error))}${await portHolderNote(error)}`);
    process.exitCode = 1;
  }
}

/** Returns true for errors whose message is written for the user and needs no stack trace. */
function isForUser(error: unknown): error is Error {
  return (
    error instanceof ConfigError ||
    error instanceof StartError ||
    error instanceof ClusterError ||
    error instanceof WantedTopicError
  );
}

async function serve(plan: StartPlan, image: ImageHooks, announce: Announce): Promise<void> {
  // Logs go directly to the file descriptor, so this avoids creating the `process.stdout` stream.
  const logger = createLogger({ pretty: isatty(STDOUT) });
  /**
   * The running node, or null during startup. If a stop signal arrives during startup, the process waits only briefly
   * for startup to finish, because the quorum may never become available.
   */
  let node: Node | null = null;
  let record: InstanceRecord | null = null;
  let stopping = false;

  const exit = (): never => {
    logger.info('stopped');
    process.exit(0);
  };
  const stop = (): void => {
    node?.stop().then(exit, (error: unknown) => {
      logger.error('shutdown failed', { error: errorStack(error) });
      process.exit(1);
    });
  };

  onStopSignals(systemClock, {
    stop(signal) {
      stopping = true;
      record?.update({ state: 'stopping' });
      logger.info('stopping', { signal });
      if (node !== null) stop();
      else
        systemTimer.schedule(STARTING_GRACE_MS, () => {
          if (node === null) exit();
        });
    },
    forceExit: () => process.exit(1),
  });

  const loaded = await loadPlanConfig(plan);
  const { security } = loaded;
  record = new InstanceRecord({
    listening: loaded.config.listeners,
    securityProtocol: bootstrapProtocol(loaded.config),
    dataDirectories: plan.ephemeral ? [] : loaded.config.logDirs,
    processRoles: [...loaded.config.processRoles],
    optionsDigest: optionsDigest(plan, loaded.sources),
  });
  if (security.caCertificate !== null) record.update({ caCertificate: security.caCertificate });

  const startNode = async (given: Pick<PlanConfig, 'config'>) => {
    const { node } = await startBroker(plan, logger, { ...loaded, ...given });
    try {
      return { ...given, node, chaosSeed: plan.chaos && (await startGentleChaos(node.testkit.cluster, plan.chaos)) };
    } catch (error) {
      await node.stop();
      throw error;
    }
  };

  const {
    config,
    chaosSeed,
    node: started,
  } = await (loaded.config.zooKeeperSettings === null
    ? startNode(loaded)
    : meetBrokers(plan, { ...image, loaded, logger }, startNode));
  node = started;
  if (stopping) return stop();

  const { advertised, nodeId, bootstrapServers } = node;
  record.update({
    state: 'serving',
    securityFeatures: securityFeatures(plan, loaded.sources),
    listening: node.boundAddresses.map(firstAddress),
    advertised: advertised.map(formatListener),
    clusterId: node.clusterId,
    processRoles: [...config.processRoles],
    brokers: [{ nodeId, pid: process.pid, bootstrapServers }],
  });

  const registryUrl = bootstrapServesRegistry(config) ? node.schemaRegistryUrl : null;
  announce(record, {
    isBroker: config.isBroker,
    servesHttp: bootstrapServesHttp(config),
    registryUrl,
    httpLogin: bootstrapHttpLogin(config),
    client: security.client,
    emulated: emulatedRelease(config),
    chaosSeed,
    shortcutMode: config.shortcutMode,
    warningLines: config.notes.flatMap(({ bannerLines = [] }) => bannerLines),
  });
  if (image.logsStartedLines) {
    const isKraft = loaded.config.zooKeeperSettings === null;
    for (const line of isKraft ? kraftStartedLines(nodeId, config) : zooKeeperStartedLines(nodeId)) logger.info(line);
  }

  systemTimer.schedule(DEFERRED_INIT_DELAY_MS, () => {
    prepareForLoad(config);
    void warnOfUnknownHosts(advertised, logger);
    void warnOfUnservedSchemas(started, config, logger);
  });
}

/**
 * Warns about advertised hosts that do not resolve. This common mistake makes clients hang after they have
 * bootstrapped.
 */
async function warnOfUnknownHosts(advertised: readonly Listener[], logger: Logger): Promise<void> {
  for (const listener of advertised) {
    if ((await addressOf(listener.host)) !== null) continue;
    logger.warn('an advertised host name does not resolve on this machine; check advertised.listeners', {
      advertised: formatListener(listener),
    });
  }
}

function format(command: FormatCommand): void {
  try {
    const config = loadFormatConfig(command.propertiesFile, { addsUsers: command.scram.length > 0 });
    const lines = formatNode(command, {
      config,
      fileSystem: new NodeFileSystem(),
      random: systemRandom,
      nowMs: systemClock.nowMs(),
      warn: console.error,
    });
    for (const line of lines) console.log(line);
  } catch (error) {
    if (!(error instanceof ConfigError || error instanceof FormatError)) throw error;
    console.error(forUser(wordingOf(error)));
    process.exitCode = 1;
  }
}

async function wait({ host, port, isDefault, timeoutMs }: WaitCommand): Promise<void> {
  const local = await findLocalBrokers([{ host, port }], isDefault);
  const notice = brokerNotice({ host, port }, local);
  if (notice !== null) notify(printable(notice));
  try {
    // TLS is tried first if the broker is known to use it, because a plaintext attempt would make the broker log a
    // warning.
    const triesTlsFirst = local.instances.some(expectsTls);
    await waitUntilServing({ host, port, triesTlsFirst, timeoutMs, clock: systemClock, timer: systemTimer });
  } catch (error) {
    const reason = errorMessage(error);
    console.error(`ottla: no broker responded at ${host}:${port} within ${timeoutMs / 1000} s: ${reason}`);
    process.exitCode = 1;
  }
}

type AdaptStart = (command: StartCommand) => StartCommand;
type ImageOptions = ImageMeetingOptions & {
  /** Whether a node logs Kafka's lines when it serves. By default, only one that a Kafka command starts does. */
  readonly logsStartedLines?: boolean;
};
type ImageHooks = ImageOptions & { readonly adaptStart: AdaptStart };

/** Runs the command that `process.argv` specifies. The container image adds its defaults with the arguments. */
export async function runCommandLine(
  adaptStart: AdaptStart = (command) => command,
  options: ImageOptions = {},
): Promise<void> {
  const image = { ...options, adaptStart };
  const args = process.argv.slice(2);
  hideSecrets(args);
  try {
    await runArguments(args, image);
  } catch (cause) {
    // The system can refuse a call before a start has a plan, for example in a deleted working directory.
    const text = cause instanceof PackageLoadError ? cause.message : refusalText(cause);
    if (text === null) throw cause;
    console.error(`ottla: ${text}`);
    process.exitCode = 1;
  }
}

async function runArguments(args: readonly string[], image: ImageHooks): Promise<void> {
  if (READERS.test(args[0] ?? '')) tuneForShortLivedRecords();
  if (!namesKafkaTool(args[0] ?? '')) return runOwnCommand(args, image);
  process.exitCode = await runTool(args, process, async (ownArgs) => {
    await runOwnCommand(ownArgs, { logsStartedLines: true, ...image });
    return process.exitCode ? 1 : 0;
  });
}

/** The container image calls this in its role as a schema registry. */
export function runRegistryService(settings: ContainerStart): Promise<void> {
  return startInContainer(settings);
}

async function runOwnCommand(args: readonly string[], image: ImageHooks): Promise<void> {
  const command = parseCommandLine(args, version, process.env);
  // A command from the console may be pasted in any directory, so its paths stay absolute.
  ownCli.program = () => invocation(process.argv[1], process.env, (path) => path);
  switch (command.kind) {
    case 'start':
      return start(command, image);
    case 'run':
      return runWithBroker(command);
    case 'check':
      return runCheck(command);
    case 'status':
    case 'stop':
      process.exitCode = await runControlCommand(command);
      break;
    case 'wait':
      return wait(command);
    case 'client':
      process.exitCode = await runClientCommand(command, process);
      break;
    case 'format':
      format(command);
      break;
    case 'member':
      runClusterMember(isForUser);
      break;
    case 'exit':
      // The reader of the help may have gone, as in `ottla --help | head`.
      process.stdout.on('error', (error: NodeJS.ErrnoException) => {
        if (error.code !== 'EPIPE') throw error;
      });
      if (command.managedError !== undefined) reportUsageError(command.managedError);
      process.exitCode = command.code;
  }
}
