/**
 * Three combined broker and controller nodes, plus optional broker-only nodes, running the real code on simulated machines. They can be
 * started, stopped, killed, powered off and restarted.
 */
import type { Logger } from '../../src/base/logger.ts';
import type { Uuid } from '../../src/base/uuid.ts';
import { loadNodeConfig, type NodeConfig } from '../../src/config/node-config.ts';
import { readMetaProperties } from '../../src/log/directory/directory-files.ts';
import type { PartitionLog } from '../../src/log/partition-log.ts';
import { StorageError } from '../../src/log/storage-error.ts';
import type { BrokerParts } from '../../src/node/broker.ts';
import { Node } from '../../src/node/node.ts';
import type { Platform } from '../../src/node/platform.ts';
import type { MetadataQuorum } from '../../src/quorum/metadata-quorum.ts';
import { SeededRandom } from '../fuzz/seeded-random.ts';
import { SimulatedDisk } from '../support/disks/simulated-disk.ts';
import { MachineClock } from './machine-clock.ts';
import type { SimulatedNetwork } from './simulated-network.ts';
import { TimedFileSystem } from './timed-file-system.ts';
import { Life, type VirtualTime } from './virtual-time.ts';

export const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw';
const BROKER_PORT = 9092;
export const CONTROLLER_PORT = 9093;
export const DATA_PATH = '/data';
export const CONTROLLER_LISTENER = 'CTRL';
export const CONTROLLER_IDS: readonly number[] = [1, 2, 3];
export const SESSION_TIMEOUT_MS = 3000;
const CLOCK_SKEW_MS_MAX = 3000;

export type Crash = 'kill' | 'power-loss';

export function hostOf(nodeId: number): string {
  return `10.0.0.${nodeId}`;
}

/** One incarnation of a node. */
export interface RunningNode {
  readonly nodeId: number;
  readonly life: Life;
  readonly files: TimedFileSystem;
  quorum: MetadataQuorum | null;
  broker: BrokerParts | null;
  /** Null until the node is serving, and again once it is stopping. */
  node: Node | null;
  /** The node's disk is failing or has failed, so the node may exit. */
  isSick: boolean;
  log?: (line: LogLine) => void;
}

export class SimulatedCluster {
  readonly nodeIds: readonly number[];
  readonly running = new Map<number, RunningNode>();
  /** The first unexpected fatal error of any node, or null. */
  failure: Error | null = null;
  /** Called when a node exits because its disk failed. */
  whenEnded: (nodeId: number) => void = () => undefined;
  whenWarned: (nodeId: number, message: string, fields?: object) => void = () => undefined;
  /** See `TimedFileSystem.syncMs`. It applies to the nodes that start later. */
  syncMs = 0;
  loadConfig = (file: string): NodeConfig => loadNodeConfig({ file });
  readonly dataPaths: readonly string[];
  readonly #time: VirtualTime;
  readonly #network: SimulatedNetwork;
  readonly #random: SeededRandom;
  readonly #disks = new Map<number, SimulatedDisk>();
  /** The directory that was removed from `log.dirs`, keyed by node id. */
  readonly #takenOut = new Map<number, string>();
  readonly #clocks = new Map<number, MachineClock>();
  readonly #settings: string;
  readonly #trace: ((text: string) => void) | null;

  constructor(options: {
    readonly time: VirtualTime;
    readonly network: SimulatedNetwork;
    readonly random: SeededRandom;
    /** The number of broker-only nodes. */
    readonly furtherBrokers: number;
    readonly settings: string;
    /** The first one holds the metadata log. */
    readonly dataPaths: readonly string[];
    readonly trace?: ((text: string) => void) | null;
  }) {
    this.#time = options.time;
    this.#network = options.network;
    this.#random = options.random;
    this.#settings = options.settings;
    this.dataPaths = options.dataPaths;
    this.#trace = options.trace ?? null;
    this.nodeIds = Array.from({ length: CONTROLLER_IDS.length + options.furtherBrokers }, (_, index) => index + 1);
    for (const nodeId of this.nodeIds) {
      this.#disks.set(nodeId, this.#newDisk());
      const skewMs = this.#random.nextInt(2 * CLOCK_SKEW_MS_MAX) - CLOCK_SKEW_MS_MAX;
      this.#clocks.set(nodeId, new MachineClock(this.#time, skewMs));
    }
  }

  get isWhole(): boolean {
    return this.nodeIds.every((nodeId) => (this.running.get(nodeId)?.node ?? null) !== null);
  }

  get bootstrap(): readonly { readonly host: string; readonly port: number }[] {
    return this.nodeIds.map((nodeId) => ({ host: hostOf(nodeId), port: BROKER_PORT }));
  }

  /** Works whether or not the node is running. */
  diskOf(nodeId: number): SimulatedDisk {
    return this.running.get(nodeId)?.files.disk ?? this.#disks.get(nodeId)!;
  }

  /** Returns the directory in which a node has, or would create, the named log. */
  logPathOf(nodeId: number, name: string): string {
    const dash = name.lastIndexOf('-');
    const partitions = this.running.get(nodeId)?.broker?.partitions;
    const found = partitions?.find(name.slice(0, dash), Number(name.slice(dash + 1)));
    // A replica that is being moved may be in a directory with another name. A running node has real logs, so the cast is safe.
    if (typeof found === 'object') return (found.log as PartitionLog).directory;
    return this.logPathsOf(nodeId, name)[0] ?? `${this.dataPaths[0]}/${name}`;
  }

  /** Returns every directory that may become the log when the node starts, including a future replica in another log directory. */
  logPathsOf(nodeId: number, name: string): string[] {
    const disk = this.diskOf(nodeId);
    const isIt = (folder: string) => folder === name || (folder.startsWith(`${name}.`) && folder.endsWith('-future'));
    return this.dataPaths.flatMap((path) => {
      const folders = disk.exists(path) ? disk.list(path).filter(isIt).sort() : [];
      return folders.map((folder) => `${path}/${folder}`);
    });
  }

  /** Returns the id of the metadata directory, or null if it is not formatted. */
  directoryIdOf(nodeId: number): Uuid | null {
    return readMetaProperties(this.diskOf(nodeId), this.dataPaths[0]!)?.directoryId ?? null;
  }

  clockOf(nodeId: number): MachineClock {
    return this.#clocks.get(nodeId)!;
  }

  start(nodeId: number): void {
    const time = this.#time;
    const life = new Life();
    const random = new SeededRandom(this.#random.nextInt(2 ** 30));
    const name = `node ${nodeId}`;
    const files = new TimedFileSystem({ disk: this.#disks.get(nodeId)!, time, life, name, random });
    files.syncMs = this.syncMs;
    const running: RunningNode = { nodeId, life, files, quorum: null, broker: null, node: null, isSick: false };
    this.running.set(nodeId, running);
    this.#network.hostIsBack(hostOf(nodeId));
    const platform: Platform = {
      clock: this.clockOf(nodeId),
      timer: this.clockOf(nodeId).timer(life, `${name} timer`),
      random,
      nextIteration: (action) => void time.schedule(life, 0, `${name} turn`, action),
      fileSystem: files,
      hasDiskBacklog: () => files.hasBacklog(),
      listen: this.#network.listen(hostOf(nodeId), life),
      openSocket: this.#network.opener(hostOf(nodeId), life),
      hostname: () => hostOf(nodeId),
    };
    running.log = ({ source, level, message, fields }) => {
      if (life.isOver) return;
      if (level === 'warn') this.whenWarned(nodeId, message, fields);
      this.#trace?.(`${source} ${level} ${message} ${fields === undefined ? '' : JSON.stringify(fields)}`);
    };
    Node.start({
      config: this.loadConfig(this.#properties(nodeId)),
      ephemeral: false,
      format: true,
      clusterId: CLUSTER_ID,
      topics: [],
      logger: loggerOf(name, new WeakRef(running)),
      platform,
      observer: {
        quorumOpened: (quorum) => {
          running.quorum = quorum;
        },
        brokerCreated: (broker) => {
          running.broker = broker;
        },
      },
      onFatal: (error) => this.#failed(running, error),
    }).then(
      (node) => {
        running.node = node;
        time.note(`${name} serves`);
      },
      (error: unknown) => this.#failed(running, error),
    );
  }

  /** Stops the node as SIGTERM does. A fault may still kill it during the shutdown, in which case the promise never resolves. */
  async stop(nodeId: number): Promise<void> {
    const running = this.running.get(nodeId);
    const node = running?.node ?? null;
    if (running === undefined || node === null) return;
    running.node = null;
    running.life.hasActed = true;
    await node.stop();
    if (!running.life.isOver) this.#end(running, 'kill');
    else await new Promise<never>(() => undefined);
  }

  crash(nodeId: number, kind: Crash): void {
    const running = this.running.get(nodeId);
    if (running !== undefined) this.#end(running, kind);
  }

  /** Gives a stopped node an empty disk. With `path`, only that directory is emptied, and `isTakenOut` also removes it from `log.dirs`. */
  replaceDisk(nodeId: number, path: string | null, isTakenOut = false): void {
    this.#takenOut.delete(nodeId);
    if (path !== null && isTakenOut) this.#takenOut.set(nodeId, path);
    const disk = path === null ? this.#newDisk() : this.#disks.get(nodeId)!;
    if (path !== null) {
      disk.removeDirectory(path);
      disk.syncDirectory('/');
    }
    this.#disks.set(nodeId, disk);
  }

  #newDisk(): SimulatedDisk {
    return new SimulatedDisk({ seed: this.#random.nextInt(2 ** 30), nowMs: () => this.#time.nowMs });
  }

  #end(running: RunningNode, kind: Crash): void {
    const { nodeId } = running;
    this.running.delete(nodeId);
    running.life.isOver = true;
    const unsynced = this.#random.oneIn(2) ? 'none' : 'some';
    const seed = this.#random.nextInt(2 ** 30);
    this.#disks.set(nodeId, running.files.crash(kind, { unsynced, names: 'ordered', seed }));
    this.#network.hostDied(hostOf(nodeId), kind === 'power-loss');
  }

  #failed(running: RunningNode, cause: unknown): void {
    const { nodeId, life, isSick } = running;
    if (life.isOver) return;
    if (isSick && isOfDisk(cause)) {
      this.#end(running, 'kill');
      this.whenEnded(nodeId);
      return;
    }
    this.failure ??= new Error(`node ${nodeId} gave up: ${cause instanceof Error ? cause.stack : String(cause)}`, {
      cause,
    });
  }

  #properties(nodeId: number): string {
    const voters = CONTROLLER_IDS.map((id) => `${id}@${hostOf(id)}:${CONTROLLER_PORT}`).join(',');
    const brokerListener = `PLAINTEXT://${hostOf(nodeId)}:${BROKER_PORT}`;
    const isController = CONTROLLER_IDS.includes(nodeId);
    return `
      process.roles=${isController ? 'broker,controller' : 'broker'}
      node.id=${nodeId}
      listeners=${isController ? `${brokerListener},${CONTROLLER_LISTENER}://${hostOf(nodeId)}:${CONTROLLER_PORT}` : brokerListener}
      controller.listener.names=${CONTROLLER_LISTENER}
      controller.quorum.voters=${voters}
      log.dirs=${this.dataPaths.filter((path) => path !== this.#takenOut.get(nodeId)).join(',')}
      broker.session.timeout.ms=${SESSION_TIMEOUT_MS}
      broker.heartbeat.interval.ms=500
      controller.quorum.election.timeout.ms=500
      controller.quorum.fetch.timeout.ms=1000
      controller.quorum.election.backoff.max.ms=300
      replica.lag.time.max.ms=2000
      replica.fetch.wait.max.ms=200
      replica.fetch.backoff.ms=100
      replica.socket.timeout.ms=3000
      initial.broker.registration.timeout.ms=600000
      metadata.max.idle.interval.ms=0
      offsets.topic.num.partitions=1
      offsets.topic.replication.factor=3
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=3
      transaction.state.log.min.isr=2
      transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
      log.message.timestamp.after.max.ms=${Number.MAX_SAFE_INTEGER}
      leader.imbalance.check.interval.seconds=10
      default.replication.factor=3
      min.insync.replicas=2
      unclean.leader.election.enable=false
      ${this.#settings}
    `;
  }
}

/** Whether the error or one of its causes is a file system error or a StorageError. */
function isOfDisk(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return error instanceof StorageError || 'code' in error || isOfDisk(error.cause);
}

interface LogLine {
  readonly source: string;
  readonly level: string;
  readonly message: string;
  readonly fields: object | undefined;
}

/** A node that never stops leaves its logger registered in the process, so a strong reference would keep every seed in memory. */
function loggerOf(source: string, node: WeakRef<RunningNode>): Logger {
  const line = (level: string) => (message: string, fields?: object) =>
    node.deref()?.log?.({ source, level, message, fields });
  return {
    trace: () => undefined,
    debug: () => undefined,
    info: line('info'),
    warn: line('warn'),
    error: line('error'),
    child: (child) => loggerOf(`${source} ${child}`, node),
  };
}
