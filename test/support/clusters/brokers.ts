// Starts brokers as separate processes: Ottla from its build, and Apache Kafka 4.4.0, the reference for comparisons. Both return the same
// handle, so a test does not know which one it talks to.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  freePort,
  type RunningProcess,
  repositoryPath,
  runOrThrow,
  startProcess,
  temporaryFolder,
  waitUntilServing,
} from '../processes.ts';
import { type JavaToolchain, javaArguments, prepareJava, programArguments, toolsOf } from '../toolchain.ts';
import { SHARD_CONFIG } from './short-waits.ts';

/** This allows for a JVM on a busy machine. */
const START_TIMEOUT_MS = 180_000;

/** The `--release-version` that gives the default feature levels of the reference broker. */
export const REFERENCE_RELEASE = '4.4';

/** The file in which each formatter stores the bootstrap records. */
const BOOTSTRAP_FILES = {
  ottla: 'bootstrap.checkpoint',
  apache: '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint',
};

export interface RunningBroker {
  readonly kind: 'ottla' | 'apache';
  /** host:port */
  readonly bootstrap: string;
  readonly port: number;
  readonly controllerPort: number;
  readonly dataPath: string;
  /** Values specific to this broker, keyed by their placeholders in the arguments and output of tools. */
  readonly places: ReadonlyMap<string, string>;
  /** The pid of the current process. */
  readonly pid: number;
  output(): string;
  /** Sends SIGTERM and waits. The data stays until `remove`. */
  stop(): Promise<void>;
  /** kill -9 */
  kill(): Promise<void>;
  /** Starts again on the same port and data. */
  restart(): Promise<void>;
  /** Kills the process if it is still running, and removes the data. */
  remove(): Promise<void>;
}

export interface ClusterToJoin {
  readonly nodeId: number;
  readonly clusterId: string;
  /** In the format of `controller.quorum.bootstrap.servers`. */
  readonly controllers: string;
}

export interface BrokerOptions {
  /** server.properties entries on top of `singleNodeProperties`; `<data>` in a value is the data directory, `<port>` the broker's port. */
  readonly properties?: Readonly<Record<string, string>>;
  /** The address of the first listener, if `properties` gives it another one than 127.0.0.1. */
  readonly host?: string;
  /** Makes the node a broker-only member of this cluster. By default it is a single-node cluster. */
  readonly joins?: ClusterToJoin;
  /** The release whose feature levels a new directory gets. The defaults differ, so a comparison passes `REFERENCE_RELEASE`. */
  readonly releaseVersion?: string;
  /** An existing data directory, which `remove` keeps. By default a new one is created. */
  readonly dataPath?: string;
  /** Options for Apache Kafka's JVM. They replace the defaults, which suit a short-lived process. */
  readonly jvmOptions?: readonly string[];
  /** Formats Apache Kafka's directory without starting a process for it. */
  readonly runStorageTool?: (args: readonly string[]) => Promise<unknown>;
  /** Node options for Ottla's process, and variables to add to the environment that it inherits. */
  readonly nodeArguments?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Runs the broker in a new session. See `startProcess`. */
  readonly ownSession?: boolean;
  /** The timeout for startup and for a clean shutdown, for brokers that need more than a few minutes. */
  readonly startTimeoutMs?: number;
}

/** If set, both sides of a comparison are Apache Kafka, which checks the tests themselves. */
export const selfTest = process.env['OTTLA_COMPAT_SELFTEST'] === 'apache';

export interface NodePorts {
  readonly broker: number;
  readonly controller: number;
}

/** Configures one combined node with low replication factors, short delays and small internal topics. */
export function singleNodeProperties(ports: NodePorts, dataPath: string): Record<string, string> {
  return {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${ports.controller}`,
    listeners: `PLAINTEXT://127.0.0.1:${ports.broker},CONTROLLER://127.0.0.1:${ports.controller}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': dataPath,
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '4',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'transaction.state.log.num.partitions': '2',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
    'log.retention.ms': '-1',
    // A KIP-848 member often gets its partitions with the second heartbeat.
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.heartbeat.interval.ms': '500',
  };
}

/** These override `singleNodeProperties`. */
function memberProperties({ nodeId, controllers }: ClusterToJoin, port: number): Record<string, string> {
  return {
    'process.roles': 'broker',
    'node.id': String(nodeId),
    'controller.quorum.bootstrap.servers': controllers,
    listeners: `PLAINTEXT://127.0.0.1:${port}`,
  };
}

function isFirstListenerTls(properties: Readonly<Record<string, string>>): boolean {
  const name = properties['listeners']!.split(':')[0];
  const entries = properties['listener.security.protocol.map']!.split(',');
  return entries.some((entry) => entry.startsWith(`${name}:`) && entry.endsWith('SSL'));
}

export async function startBroker(
  kind: RunningBroker['kind'],
  launch: (propertiesPath: string) => RunningProcess,
  prepare: (propertiesPath: string) => Promise<void>,
  options: BrokerOptions,
  baseProperties = singleNodeProperties,
): Promise<RunningBroker> {
  const folder = temporaryFolder(kind);
  const dataPath = options.dataPath ?? join(folder.path, 'data');
  const propertiesPath = join(folder.path, 'server.properties');
  const port = await freePort();
  const controllerPort = await freePort();
  const properties = {
    ...baseProperties({ broker: port, controller: controllerPort }, '<data>'),
    ...(options.joins === undefined ? {} : memberProperties(options.joins, port)),
    ...(kind === 'ottla' && SHARD_CONFIG),
    ...options.properties,
  };
  // In a properties file, the backslashes of a path on Windows would begin escapes.
  const data = dataPath.replaceAll('\\', '/');
  writeFileSync(
    propertiesPath,
    Object.entries(properties)
      .map(([key, value]) => `${key}=${value.replaceAll('<data>', data).replaceAll('<port>', String(port))}\n`)
      .join(''),
  );
  if (options.dataPath === undefined) await prepare(propertiesPath);
  const { host = '127.0.0.1' } = options;
  const address = { host, port, isTls: isFirstListenerTls(properties) };
  let broker = launch(propertiesPath);
  await waitUntilServing(broker, address, options.startTimeoutMs ?? START_TIMEOUT_MS);
  const bootstrap = `${host}:${port}`;
  return {
    kind,
    bootstrap,
    port,
    controllerPort,
    dataPath,
    places: new Map([
      ['broker', bootstrap],
      ['port', String(port)],
      ['data', dataPath],
      ['bootstrap-file', join(dataPath, BOOTSTRAP_FILES[kind])],
    ]),
    get pid() {
      return broker.pid;
    },
    output: () => broker.output(),
    stop: () => broker.stop('SIGTERM', options.startTimeoutMs),
    kill: () => broker.stop('SIGKILL'),
    async restart() {
      broker = launch(propertiesPath);
      await waitUntilServing(broker, address, options.startTimeoutMs ?? START_TIMEOUT_MS);
    },
    async remove() {
      await broker.stop('SIGKILL');
      folder.remove();
    },
  };
}

/** The arguments work for both kafka-storage and `ottla`. */
export function formatArguments(propertiesPath: string, { joins, releaseVersion }: BrokerOptions): string[] {
  // Any 16 bytes make a cluster id.
  const clusterId = joins?.clusterId ?? Buffer.from(propertiesPath.slice(-16)).toString('base64url');
  const quorum = joins === undefined ? ['--standalone'] : [];
  const release = releaseVersion === undefined ? [] : ['--release-version', releaseVersion];
  return ['format', ...quorum, ...release, '--cluster-id', clusterId, '--config', propertiesPath];
}

/** Returns the path of the built CLI, or OTTLA_MAIN if it is set. */
export function ottlaMainPath(): string {
  const path = process.env['OTTLA_MAIN'] ?? join(repositoryPath, 'dist', 'bundle', 'main.cjs');
  if (!existsSync(path)) throw new Error(`${path} is missing: run npm run build first`);
  return path;
}

export async function startOttla(options: BrokerOptions = {}): Promise<RunningBroker> {
  const mainPath = ottlaMainPath();
  return startBroker(
    'ottla',
    (propertiesPath) =>
      startProcess(process.execPath, [...(options.nodeArguments ?? []), mainPath, 'start', propertiesPath], {
        env: { ...process.env, ...options.environment },
        ownSession: options.ownSession === true,
      }),
    async (propertiesPath) => {
      // A single-node cluster formats itself at the default feature levels.
      if (options.joins === undefined && options.releaseVersion === undefined) return;
      await runOrThrow(process.execPath, [mainPath, ...formatArguments(propertiesPath, options)]);
    },
    options,
  );
}

export async function startApacheKafka(java: JavaToolchain, options: BrokerOptions = {}): Promise<RunningBroker> {
  return startBroker(
    'apache',
    (propertiesPath) =>
      // Our programs are on the class path because the broker's settings may name their classes.
      startProcess('java', programArguments(java, options.jvmOptions ?? '512m', 'kafka.Kafka', [propertiesPath]), {
        ownSession: options.ownSession === true,
      }),
    async (propertiesPath) => {
      const args = formatArguments(propertiesPath, options);
      if (options.runStorageTool !== undefined) await options.runStorageTool(args);
      else await runOrThrow('java', javaArguments(java, '256m', 'kafka.tools.StorageTool', args));
    },
    options,
  );
}

/** Starts the broker under test: Ottla, or Apache Kafka with OTTLA_COMPAT_SELFTEST=apache, which checks the tests themselves. */
export async function startTested(options: BrokerOptions = {}): Promise<RunningBroker> {
  return selfTest ? startApacheKafka(toolsOf(await prepareJava()), options) : startOttla(options);
}
