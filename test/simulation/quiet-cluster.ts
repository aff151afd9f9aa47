/** A simulated cluster without clients or random faults, for tests that script one scenario. By default, it has Kafka's timeouts. */
import { SeededRandom } from '../fuzz/seeded-random.ts';
import { CONTROLLER_IDS, DATA_PATH, SimulatedCluster } from './simulated-cluster.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import { Life, VirtualTime } from './virtual-time.ts';

const KAFKA_DEFAULTS = `
  broker.session.timeout.ms=9000
  broker.heartbeat.interval.ms=2000
  controller.quorum.election.timeout.ms=1000
  controller.quorum.fetch.timeout.ms=2000
  controller.quorum.election.backoff.max.ms=1000
  metadata.max.idle.interval.ms=500
`;
const TIMEOUT_MS = 60_000;

export class QuietCluster {
  readonly time = new VirtualTime();
  readonly network: SimulatedNetwork;
  readonly nodes: SimulatedCluster;
  /** The log lines of all nodes. */
  readonly lines: string[] = [];

  private constructor(seed: number, settings: string) {
    const { time } = this;
    const random = new SeededRandom(seed);
    this.network = new SimulatedNetwork(time, random, () => false);
    this.nodes = new SimulatedCluster({
      time,
      network: this.network,
      random,
      furtherBrokers: 1,
      settings: KAFKA_DEFAULTS + settings,
      dataPaths: [DATA_PATH],
      trace: (line) => this.lines.push(line),
    });
  }

  /** Nodes 1 to 3 are brokers and controllers; node 4 is only a broker. */
  static async start(seed = 1, settings = '', prepare?: (cluster: QuietCluster) => void): Promise<QuietCluster> {
    const cluster = new QuietCluster(seed, settings);
    prepare?.(cluster);
    for (const nodeId of cluster.nodes.nodeIds) cluster.nodes.start(nodeId);
    // A node schedules its first event only after some promises have settled.
    await cluster.run(0);
    await cluster.until(() => cluster.nodes.isWhole);
    await cluster.run(1000);
    return cluster;
  }

  get hasActiveController(): boolean {
    return [...this.nodes.running.values()].some(({ quorum }) => quorum?.controller.active);
  }

  get activeControllerId(): number {
    const nodeId = CONTROLLER_IDS.find((id) => this.nodes.running.get(id)?.quorum?.controller.active);
    if (nodeId === undefined) throw new Error('no controller is active');
    return nodeId;
  }

  /** Whether the committed metadata of any running node has the broker fenced. */
  isFenced(brokerId: number): boolean {
    return [...this.nodes.running.values()].some(({ quorum }) => quorum?.image.brokers.get(brokerId)?.fenced);
  }

  /** Returns the virtual time that it took, in milliseconds. */
  async until(holds: () => boolean): Promise<number> {
    const startMs = this.time.nowMs;
    while (!holds()) {
      if (this.time.nowMs - startMs > TIMEOUT_MS || !(await this.time.next()))
        throw new Error(`the condition never became true: ${holds}`);
      if (this.nodes.failure !== null) throw this.nodes.failure;
    }
    return this.time.nowMs - startMs;
  }

  /** Lets virtual time pass until `work` has settled. */
  async settled<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const result = work.finally(() => {
      isDone = true;
    });
    await this.until(() => isDone);
    return result;
  }

  async run(durationMs: number): Promise<void> {
    let isOver = false;
    this.time.schedule(new Life(), durationMs, 'the test continues', () => {
      isOver = true;
    });
    await this.until(() => isOver);
  }
}
