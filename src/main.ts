// The command line: reads the configuration, starts a node, stops it on a signal.
import { isatty } from 'node:tty';
import { errorMessage, errorStack } from './base/error-text.ts';
import type { Logger } from './base/logger.ts';
import { systemClock, systemRandom, systemTimer } from './base/system.ts';
import { version } from './base/version.ts';
import { banner } from './cli/banner.ts';
import { startCluster } from './cli/cluster-command.ts';
import { runClusterMember } from './cli/cluster-member.ts';
import { type FormatCommand, parseCommandLine, type StartCommand, type WaitCommand } from './cli/command-line.ts';
import { runControlCommand } from './cli/control-commands.ts';
import { formatNode } from './cli/format-command.ts';
import { createLogger, openOutput, STDERR, STDOUT } from './cli/logger.ts';
import { ownMachine } from './cli/machine.ts';
import { prepareForLoad } from './cli/process-tuning.ts';
import { firstAddress, InstanceRecord } from './cli/running-brokers.ts';
import { loadFormatConfig, loadStartConfig, startTopics } from './cli/start-config.ts';
import { onStopSignals } from './cli/stop-signals.ts';
import { ConfigError } from './config/config-key.ts';
import { formatListener, type Listener } from './config/listeners.ts';
import { NodeFileSystem } from './io/node-file-system.ts';
import { ClusterError } from './local/cluster-layout.ts';
import { addressOf } from './net/host-lookup.ts';
import { waitUntilServing } from './net/wait-until-serving.ts';
import { systemPlatform } from './node/platform.ts';
import { StartError, WantedTopicError } from './node/public-errors.ts';
import { Node } from './node.ts';
import { FormatError } from './quorum/format.ts';

/** How long a start may still take that is no longer wanted. */
const STARTING_GRACE_MS = 2000;
/** Who has waited for the start is answered before what no request needs is loaded. */
const FIRST_ANSWERS_MS = 50;

async function start(command: StartCommand): Promise<void> {
  try {
    await (command.brokers > 1 ? startCluster(command) : startBroker(command));
  } catch (error) {
    if (!isForUser(error)) throw error;
    console.error(`ottla: ${error.message}`);
    process.exitCode = 1;
  }
}

/** The message is a sentence that says what to do. */
function isForUser(error: unknown): error is Error {
  return (
    error instanceof ConfigError ||
    error instanceof StartError ||
    error instanceof ClusterError ||
    error instanceof WantedTopicError
  );
}

async function startBroker(command: StartCommand): Promise<void> {
  // `process.stdout` itself is a stream, which nobody needs: logs are written to the descriptor.
  const logger = createLogger({ pretty: isatty(STDOUT) });
  /** Null while the node is starting. A stop then waits for it, but not for a quorum that may never be there. */
  let node: Node | null = null;
  let record: InstanceRecord | null = null;
  let stopping = false;
  const exit = (): never => {
    logger.info('stopped');
    process.exit(0);
  };
  const stop = (): void => {
    node?.stop().then(exit, (error: unknown) => {
      logger.error('the stop failed', { error: errorStack(error) });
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
    hurry: () => process.exit(1),
  });
  const config = loadStartConfig(command);
  const { ephemeral, format } = command;
  record = new InstanceRecord({ listening: config.listeners, dataDirectories: ephemeral ? [] : config.logDirs });
  node = await Node.start({
    config,
    ephemeral,
    format,
    clusterId: config.clusterId,
    topics: startTopics(command, config),
    logger,
    platform: { ...systemPlatform, machine: ownMachine() },
    onFatal: () => process.exit(1),
  });
  if (stopping) return stop();
  const { advertised, nodeId, bootstrapServers } = node;
  record.update({
    state: 'serving',
    listening: node.boundAddresses.map(firstAddress),
    advertised: advertised.map(formatListener),
    clusterId: node.clusterId,
    brokers: [{ nodeId, pid: process.pid, bootstrapServers }],
  });
  openOutput(STDERR).write(`${banner(record, { isBroker: config.isBroker })}\n`);
  systemTimer.schedule(FIRST_ANSWERS_MS, () => {
    prepareForLoad();
    void warnOfUnknownHosts(advertised, logger);
  });
}

/** Clients would connect, be sent there, and hang: nothing else about Kafka is asked so often. */
async function warnOfUnknownHosts(advertised: readonly Listener[], logger: Logger): Promise<void> {
  for (const listener of advertised) {
    if ((await addressOf(listener.host)) !== null) continue;
    logger.warn('clients are sent to a host that this machine does not know: see advertised.listeners', {
      advertised: formatListener(listener),
    });
  }
}

function format(command: FormatCommand): void {
  try {
    const config = loadFormatConfig(command.propertiesFile);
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
    console.error(error.message);
    process.exitCode = 1;
  }
}

async function wait({ host, port, timeoutMs }: WaitCommand): Promise<void> {
  try {
    await waitUntilServing({ host, port, timeoutMs, clock: systemClock, timer: systemTimer });
  } catch (error) {
    const reason = errorMessage(error);
    console.error(`ottla: no broker serves at ${host}:${port} after ${timeoutMs / 1000} s: ${reason}`);
    process.exitCode = 1;
  }
}

/** What `process.argv` says. */
export async function runCommandLine(): Promise<void> {
  const command = parseCommandLine(process.argv.slice(2), version, process.env);
  switch (command.kind) {
    case 'start':
      return start(command);
    case 'status':
    case 'stop':
      process.exitCode = await runControlCommand(command);
      break;
    case 'wait':
      return wait(command);
    case 'format':
      format(command);
      break;
    case 'member':
      runClusterMember(isForUser);
      break;
    case 'exit':
      process.exitCode = command.code;
  }
}
