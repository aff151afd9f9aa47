/**
 * A cluster of three Apache Kafka or Ottla processes with the same properties. Each node is both a broker and a controller. The figures of
 * `watch.ts` are collected for every node.
 */
import { BrokerCluster, type ClusterServer } from '../../test/support/clusters/broker-cluster.ts';
import { ottlaMainPath } from '../../test/support/clusters/brokers.ts';
import { runOrThrow, startProcess } from '../../test/support/processes.ts';
import { runStorageTool } from './java-clients.ts';
import { isProfiling, profileArguments } from './profile.ts';
import { javaOfServer, type ServerKind } from './side-by-side.ts';
import { newProbe, noteProcess, noteServing, type Probe } from './watch.ts';

export class ThreeNodes {
  readonly kind: ServerKind;
  readonly #cluster: BrokerCluster;
  readonly #probes: ReadonlyMap<number, Probe>;

  private constructor(cluster: BrokerCluster, probes: ReadonlyMap<number, Probe>) {
    this.kind = cluster.kind;
    this.#cluster = cluster;
    this.#probes = probes;
  }

  static async start(kind: ServerKind, properties: Readonly<Record<string, string>>): Promise<ThreeNodes> {
    const probes = new Map<number, Probe>();
    const cluster = await BrokerCluster.start(await (kind === 'ottla' ? ottlaServer(probes) : apacheServer()), {
      'default.replication.factor': '3',
      'min.insync.replicas': '2',
      ...properties,
    });
    const nodes = new ThreeNodes(cluster, probes);
    await nodes.#forgetStart(cluster.nodeIds);
    return nodes;
  }

  get bootstrap(): string {
    return this.#cluster.bootstrap;
  }

  get nodeIds(): readonly number[] {
    return this.#cluster.nodeIds;
  }

  get processIds(): readonly number[] {
    return this.#cluster.runningIds.map((nodeId) => this.processId(nodeId));
  }

  processId(nodeId: number): number {
    return this.#cluster.processId(nodeId);
  }

  /** The running nodes as `nodeId=pid,…`, from which the Java programs choose the one to kill. */
  get processList(): string {
    return this.#cluster.runningIds.map((nodeId) => `${nodeId}=${this.processId(nodeId)}`).join(',');
  }

  /** Restarts a node that a Java program has killed. */
  async startAgain(nodeId: number): Promise<void> {
    await this.#cluster.stopNode(nodeId, 'SIGKILL');
    await this.#cluster.startNode(nodeId);
    await this.#forgetStart([nodeId]);
  }

  /** Records the resource usage of the running nodes. Call it before they exit. */
  async note(): Promise<void> {
    for (const nodeId of this.#cluster.runningIds) {
      await noteProcess(this.kind, this.processId(nodeId), this.#probes.get(nodeId) ?? null);
    }
  }

  async remove(): Promise<void> {
    // A killed process writes no profile.
    if (isProfiling()) await Promise.all(this.nodeIds.map((nodeId) => this.#cluster.stopNode(nodeId)));
    await this.#cluster.remove();
  }

  async #forgetStart(nodeIds: readonly number[]): Promise<void> {
    for (const nodeId of nodeIds) await noteServing(this.processId(nodeId), this.#probes.get(nodeId) ?? null);
  }
}

/** Adds each node's probe to `probes` when the node is launched. */
async function ottlaServer(probes: Map<number, Probe>): Promise<ClusterServer> {
  const mainPath = ottlaMainPath();
  return {
    kind: 'ottla',
    format: (args) => runOrThrow(process.execPath, [mainPath, ...args]),
    launch: (configPath, nodeId) => {
      const probe = probes.get(nodeId) ?? newProbe();
      probes.set(nodeId, probe);
      const nodeArguments = [...profileArguments(), ...probe.nodeArguments];
      return startProcess(process.execPath, [...nodeArguments, mainPath, 'start', configPath], { ownSession: true });
    },
  };
}

async function apacheServer(): Promise<ClusterServer> {
  const options = await javaOfServer();
  return {
    kind: 'apache',
    format: runStorageTool,
    launch: (configPath) => startProcess('java', options(configPath), { ownSession: true }),
  };
}
