// Runs three combined nodes of Ottla or Apache Kafka 4.4.0 as separate processes, from server.properties files and a formatted dynamic
// quorum. Both return the same handle, so a test does not know which one it talks to.

import { randomBytes } from 'node:crypto';
import { copyFileSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  freePort,
  type RunningProcess,
  runOrThrow,
  startProcess,
  temporaryFolder,
  waitUntilServing,
} from '../processes.ts';
import { type JavaToolchain, javaArguments } from '../toolchain.ts';
import { ottlaMainPath, REFERENCE_RELEASE, type RunningBroker } from './brokers.ts';
import { SHARD_CONFIG } from './short-waits.ts';

const NODE_IDS = [1, 2, 3];
/** Three Java brokers that open ten thousand partitions each, on two cores, take minutes. */
const START_TIMEOUT_MS = 300_000;

interface ClusterNode {
  readonly id: number;
  readonly port: number;
  readonly controllerPort: number;
  readonly directoryId: string;
  readonly dataPath: string;
  readonly configPath: string;
}

/** How one of the two servers is formatted and started. */
export interface ClusterServer {
  readonly kind: RunningBroker['kind'];
  readonly format: (args: readonly string[]) => Promise<unknown>;
  readonly launch: (configPath: string, nodeId: number) => RunningProcess;
}

export class BrokerCluster {
  readonly #server: ClusterServer;
  readonly #folder = temporaryFolder('cluster');
  readonly #nodes: readonly ClusterNode[];
  readonly #running = new Map<number, RunningProcess>();

  private constructor(server: ClusterServer, nodes: readonly Pick<ClusterNode, 'id' | 'port' | 'controllerPort'>[]) {
    this.#server = server;
    this.#nodes = nodes.map((node) => ({
      ...node,
      directoryId: newId(),
      dataPath: join(this.#folder.path, `data-${node.id}`),
      configPath: join(this.#folder.path, `node-${node.id}.properties`),
    }));
  }

  /** `properties` are added to the server.properties of every node, on top of the cluster membership settings. */
  static async start(server: ClusterServer, properties: Readonly<Record<string, string>>): Promise<BrokerCluster> {
    const nodes = [];
    for (const id of NODE_IDS) nodes.push({ id, port: await freePort(), controllerPort: await freePort() });
    const cluster = new BrokerCluster(server, nodes);
    try {
      await cluster.#format(properties);
      await Promise.all([cluster.startNode(1), cluster.startNode(2)]);
      // Node 3 starts after the first election, so tests can rely on it not leading the quorum.
      await cluster.startNode(3);
    } catch (error) {
      await cluster.remove();
      throw error;
    }
    return cluster;
  }

  get kind(): RunningBroker['kind'] {
    return this.#server.kind;
  }

  get bootstrap(): string {
    return this.#nodes.map(({ port }) => address(port)).join(',');
  }

  get nodeIds(): readonly number[] {
    return NODE_IDS;
  }

  /** Returns the pid of the node's latest process. */
  processId(id: number): number {
    const node = this.#running.get(id);
    if (node === undefined) throw new Error(`node ${id} is not running`);
    return node.pid;
  }

  portOf(id: number): number {
    return this.#node(id).port;
  }

  get runningIds(): readonly number[] {
    return [...this.#running.keys()];
  }

  get runningPorts(): readonly number[] {
    return this.runningIds.map((id) => this.portOf(id));
  }

  /** `snapshot` is a copy of the first node's latest snapshot, if any, because the node owns the original's directory. */
  get places(): ReadonlyMap<string, string> {
    const places = new Map([
      ['brokers', this.bootstrap],
      ['controllers', this.#nodes.map(({ controllerPort }) => address(controllerPort)).join(',')],
    ]);
    for (const { id, port, controllerPort, directoryId, dataPath, configPath } of this.#nodes) {
      places.set(`broker ${id}`, address(port)).set(`controller ${id}`, address(controllerPort));
      places.set(`port ${id}`, String(port)).set(`controller port ${id}`, String(controllerPort));
      places.set(`directory ${id}`, directoryId).set(`data ${id}`, dataPath).set(`config ${id}`, configPath);
    }
    const newest = newestSnapshot(this.#nodes[0]!.dataPath);
    if (newest === null) return places;
    const copy = join(this.#folder.path, basename(newest));
    if (!existsSync(copy)) copyFileSync(newest, copy);
    return places.set('snapshot', copy);
  }

  async startNode(id: number): Promise<void> {
    const { configPath, port } = this.#node(id);
    const node = this.#server.launch(configPath, id);
    this.#running.set(id, node);
    await waitUntilServing(node, { host: '127.0.0.1', port }, START_TIMEOUT_MS);
  }

  /** Stops cleanly, unless the signal is SIGKILL or the shutdown takes longer than `graceMs`. */
  async stopNode(id: number, signal: NodeJS.Signals = 'SIGTERM', graceMs?: number): Promise<void> {
    await this.#running.get(id)?.stop(signal, graceMs);
    this.#running.delete(id);
  }

  async remove(): Promise<void> {
    await Promise.all([...this.#running.values()].map((node) => node.stop('SIGKILL')));
    this.#folder.remove();
  }

  #node(id: number): ClusterNode {
    const node = this.#nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  async #format(properties: Readonly<Record<string, string>>): Promise<void> {
    const controllers = this.#nodes.map(({ controllerPort }) => address(controllerPort)).join(',');
    const voters = this.#nodes
      .map((node) => `${node.id}@${address(node.controllerPort)}:${node.directoryId}`)
      .join(',');
    const clusterId = newId();
    for (const { id, port, controllerPort, dataPath, configPath } of this.#nodes) {
      const settings = {
        'process.roles': 'broker,controller',
        'node.id': String(id),
        'controller.quorum.bootstrap.servers': controllers,
        listeners: `PLAINTEXT://${address(port)},CONTROLLER://${address(controllerPort)}`,
        'controller.listener.names': 'CONTROLLER',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'log.dirs': dataPath,
        ...properties,
      };
      const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
      writeFileSync(configPath, lines.join(''));
      const args = ['--config', configPath, '--cluster-id', clusterId, '--initial-controllers', voters];
      await this.#server.format(['format', ...args]);
    }
  }
}

/** The cluster has the same feature levels as that of `startApacheCluster`. */
export function startOttlaCluster(properties: Readonly<Record<string, string>>): Promise<BrokerCluster> {
  const mainPath = ottlaMainPath();
  const server: ClusterServer = {
    kind: 'ottla',
    format: (args) => runOrThrow(process.execPath, [mainPath, ...args, '--release-version', REFERENCE_RELEASE]),
    launch: (configPath) => startProcess(process.execPath, [mainPath, 'start', configPath]),
  };
  return BrokerCluster.start(server, { ...SHARD_CONFIG, ...properties });
}

export function startApacheCluster(
  java: JavaToolchain,
  properties: Readonly<Record<string, string>>,
): Promise<BrokerCluster> {
  const server: ClusterServer = {
    kind: 'apache',
    format: (args) => runOrThrow('java', javaArguments(java, '256m', 'kafka.tools.StorageTool', args)),
    launch: (configPath) => startProcess('java', javaArguments(java, '320m', 'kafka.Kafka', [configPath])),
  };
  return BrokerCluster.start(server, properties);
}

function address(port: number): string {
  return `127.0.0.1:${port}`;
}

/** Returns a Kafka UUID without a leading dash, which would be parsed as an option. */
function newId(): string {
  for (;;) {
    const id = randomBytes(16).toString('base64url');
    if (!id.startsWith('-')) return id;
  }
}

function newestSnapshot(dataPath: string): string | null {
  const folder = join(dataPath, '__cluster_metadata-0');
  const names = readdirSync(folder).filter(
    (name) => name.endsWith('.checkpoint') && !name.startsWith('00000000000000000000-'),
  );
  const newest = names.sort().at(-1);
  return newest === undefined ? null : join(folder, newest);
}
