/** Runs the CLI in this process, in the role that the variables ask for, or with the image's defaults for a broker. */
import { createRequire } from 'node:module';
import { kraftStartedLines, zooKeeperStartedLines } from '../../src/cli/kafka-tools/started-lines.ts';
import { runningInstances } from '../../src/cli/running-brokers.ts';
import type * as Cli from '../../src/main.ts';
import { adaptStart } from './adapt-start.ts';
import { otherProductWarning } from './other-products.ts';
import { exitOnError, exitWith, log } from './output.ts';
import { chooseRole } from './roles.ts';

/** Compose starts the ZooKeeper service at the same time as a broker, or just before it. */
const ZOOKEEPER_WAIT_MS = 8000;

/** The image replaces images of both eras, so it prints the lines of both, for any start and any settings. */
async function announceIfServing(): Promise<void> {
  const [own] = await runningInstances(({ pid }) => pid === process.pid);
  if (own?.state !== 'serving') return;
  const { nodeId } = own.brokers[0]!;
  const lines = [...zooKeeperStartedLines(nodeId), ...kraftStartedLines(nodeId, { isBroker: true })];
  for (const line of lines) log('info', line);
}

// The CLI suggests commands and starts a cluster's brokers with this path. A daemon must run this file again.
if (!process.argv.includes('-daemon')) process.argv[1] = '/usr/local/bin/ottla';
const cli = createRequire(import.meta.url)('/opt/ottla/dist/bundle/load.cjs') as typeof Cli;

async function start(): Promise<void> {
  const role = await chooseRole({ args: process.argv.slice(2) }).catch(exitWith);
  if (role !== null) return role.start(cli).catch(exitWith);
  const warning = process.argv.length === 2 ? otherProductWarning(process.env) : null;
  if (warning !== null) log('warn', warning);
  await cli.runCommandLine((command) => exitOnError(() => adaptStart(command)), {
    logsStartedLines: false,
    zooKeeperWaitMs: ZOOKEEPER_WAIT_MS,
    // Testcontainers runs Confluent's start files beside a stand-in, and must not wait for it to name a founder.
    ignoresLocalStandIn: process.env['OTTLA_IMAGE_KEEPS_CLUSTER_ID'] !== undefined,
  });
  await announceIfServing();
}

void start();
