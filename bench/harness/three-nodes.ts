/**
 * Three nodes, each broker and controller and a process of its own, of Apache Kafka's or of Ottla's, with the same properties. What
 * `watch.ts` tells of a broker is told of each of them.
 */
import { BrokerCluster, type ClusterServer } from '../../test/support/clusters/broker-cluster.ts';
import { ottlaMainPath } from '../../test/support/clusters/brokers.ts';
import { runOrThrow, startProcess } from '../../test/support/processes.ts';
import { runStorageTool } from './java-clients.ts';
import { isProfiling, profileArguments } from './profile.ts';
import { javaOfServer, type ServerKind } from './side-by-side.ts';
import { newProbe, noteProcess, noteServing, type Probe } from './watch.ts';

/** Whoever is killed while it stops has more to do at its next start. */
const STOP_TIMEOUT_MS = 180_000;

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

  portOf(nodeId: number): number {
    return this.#cluster.portOf(nodeId);
  }

  /** As the Java programs take them: who may be killed. */
  get processList(): string {
    return this.#cluster.runningIds.map((nodeId) => `${nodeId}=${this.processId(nodeId)}`).join(',');
  }

  /** kill -9 */
  async kill(nodeId: number): Promise<void> {
    await this.note();
    await this.#cluster.stopNode(nodeId, 'SIGKILL');
  }

  /** A node that was killed, also by somebody else. */
  async startAgain(nodeId: number): Promise<void> {
    await this.#cluster.stopNode(nodeId, 'SIGKILL');
    await this.#cluster.startNode(nodeId);
    await this.#forgetStart([nodeId]);
  }

  /** All at once, cleanly. */
  async stopAll(): Promise<void> {
    await this.note();
    await Promise.all(
      this.#cluster.runningIds.map((nodeId) => this.#cluster.stopNode(nodeId, 'SIGTERM', STOP_TIMEOUT_MS)),
    );
  }

  /** All at once; resolves when each of them answers. */
  async startAll(): Promise<void> {
    await Promise.all(this.nodeIds.map((nodeId) => this.#cluster.startNode(nodeId)));
    await this.#forgetStart(this.nodeIds);
  }

  /** What the processes that run have used: before they end. */
  async note(): Promise<void> {
    for (const nodeId of this.#cluster.runningIds) {
      await noteProcess(this.kind, this.processId(nodeId), this.#probes.get(nodeId) ?? null);
    }
  }

  async remove(): Promise<void> {
    // A process that is killed leaves no profile.
    if (isProfiling()) await Promise.all(this.nodeIds.map((nodeId) => this.#cluster.stopNode(nodeId)));
    await this.#cluster.remove();
  }

  async #forgetStart(nodeIds: readonly number[]): Promise<void> {
    for (const nodeId of nodeIds) await noteServing(this.processId(nodeId), this.#probes.get(nodeId) ?? null);
  }
}

/** `probes` is filled: one of each node. */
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
