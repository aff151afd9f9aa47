/**
 * Injects random faults into a simulated cluster until the fault phase ends: kills of any number of nodes, power losses, clean stops,
 * paused processes, clock jumps and drift, network partitions of all shapes, slow and lossy links, duplicate requests, broken connections
 * and slow disks. In some worlds, disks also fail, fill up or are replaced by empty ones.
 *
 * Unless records are synced before they are acknowledged, a machine loses power only while all replicas are in sync, and no other node
 * crashes until they are in sync again. A broker that returns from an unclean shutdown is removed from the ISR and ELR whatever data it
 * still has. Two such brokers would be min.insync.replicas unclean shutdowns at once, for which KIP-966 guarantees nothing. The same limit
 * applies to a replaced disk, synced or not. Plain kills may hit all nodes at once. outages.ts goes beyond these limits.
 *
 * A quorum voter gets an empty disk only when voters are identified by directory id (kraft.version 1). A voter identified only by its node
 * id would vote twice in an epoch, and would lack records that it had acknowledged.
 */
import { SeededRandom } from '../fuzz/seeded-random.ts';
import type { DiskOperation } from '../support/disks/simulated-disk.ts';
import type { History } from './history.ts';
import { CONTROLLER_IDS, type Crash, hostOf, type SimulatedCluster } from './simulated-cluster.ts';
import type { SimulatedNetwork } from './simulated-network.ts';
import { Life, type VirtualTime } from './virtual-time.ts';
import type { Watch } from './watch.ts';

const KINDS = [
  'kill',
  'kill',
  'kill several',
  'kill all mid-write',
  'power loss',
  'clean stop',
  'clean stop of all, without responses',
  'stand still',
  'clock jump',
  'clock drift',
  'partition',
  'partition',
  'slow',
  'loss',
  'duplicates',
  'break',
] as const;
const DISK_KINDS = ['disk failure', 'full disk'] as const;
const REPLACING_KINDS = ['replaced disk', 'replaced disk', 'replaced disk'] as const;
const ALL_KINDS = [...KINDS, ...DISK_KINDS, ...REPLACING_KINDS];

export type FaultKind = (typeof ALL_KINDS)[number];

/** Retention and similar tasks read the wall clock, so it must not be off by days. */
const CLOCK_JUMP_MS_MAX = 3 * 3_600_000;
const CLOCK_SKEW_MS_MAX = 10 * 3_600_000;

const GROWING: ReadonlySet<DiskOperation['kind']> = new Set<DiskOperation['kind']>([
  'write',
  'create',
  'make-directory',
]);

export interface FaultsOptions {
  readonly time: VirtualTime;
  readonly network: SimulatedNetwork;
  readonly cluster: SimulatedCluster;
  readonly watch: Watch;
  readonly history: History;
  readonly random: SeededRandom;
  readonly clientHosts: readonly string[];
  readonly isSynced: boolean;
  readonly disksFail: boolean;
  readonly disksAreReplaced: boolean;
  /** Whether a voter change is in progress. */
  readonly votersAreBusy: () => boolean;
  readonly say: (text: string) => void;
}

export class Faults {
  readonly counts = new Map<FaultKind, number>();
  readonly #options: FaultsOptions;
  readonly #random: SeededRandom;
  readonly #life = new Life();
  readonly #kinds: readonly FaultKind[];
  /** The node that lost power or its disk, until it is in sync again. */
  #forgetful: number | null = null;
  #isActive = false;
  /** If set, all nodes are killed as soon as a record is acknowledged that one of them is still writing. */
  #isMalicious = false;
  #acknowledgedCount = 0;

  readonly #acts: Record<FaultKind, () => void> = {
    kill: () => this.#crash(this.#anyNode, 'kill'),
    'kill several': () => {
      for (const nodeId of this.#options.cluster.nodeIds) if (!this.#random.oneIn(3)) this.#crash(nodeId, 'kill');
    },
    'kill all mid-write': () => {
      this.#isMalicious = true;
    },
    'power loss': () => this.#losePower(),
    'clean stop': () => this.#stop(this.#anyNode),
    'clean stop of all, without responses': () => this.#stopAllWithoutResponses(),
    'stand still': () => this.#standStill(this.#anyNode),
    'clock jump': () => this.#jumpClock(this.#anyNode),
    'clock drift': () => this.#driftClock(this.#anyNode),
    partition: () => this.#partition(),
    slow: () => this.#slow(),
    loss: () => this.#forAWhile('lossPercent', this.#random.pick([1, 5, 20]), 'much is lost on the way'),
    duplicates: () => this.#forAWhile('duplicatePercent', this.#random.pick([5, 20, 50]), 'requests arrive twice'),
    'disk failure': () => this.#failDisk(this.#anyNode),
    'full disk': () => this.#fillDisk(this.#anyNode),
    'replaced disk': () => this.#replaceDisk(),
    break: () => {
      for (let count = this.#random.nextInt(10); count >= 0; count--) this.#options.network.breakOne();
      this.#options.say('connections break');
    },
  };

  constructor(options: FaultsOptions) {
    this.#options = options;
    this.#random = options.random;
    const { disksFail, disksAreReplaced } = options;
    this.#kinds = [...KINDS, ...(disksFail ? DISK_KINDS : []), ...(disksAreReplaced ? REPLACING_KINDS : [])];
    options.cluster.whenEnded = (nodeId) => {
      options.say(`node ${nodeId} has ended by itself`);
      if (this.#isActive) this.#restartLater(nodeId);
      else this.#restart(nodeId);
    };
  }

  /** The node that lost power or its disk, until it is in sync again. */
  get forgetful(): number | null {
    return this.#forgetful;
  }

  begin(): void {
    this.#isActive = true;
    this.#schedule();
  }

  /** Repairs all faults except clock skew and drift. */
  end(): void {
    const { network, cluster, say } = this.#options;
    this.#isActive = false;
    network.heal();
    for (const { files } of cluster.running.values()) files.slowness = 1;
    for (const { nodeId, isSick } of [...cluster.running.values()]) if (isSick) cluster.crash(nodeId, 'kill');
    for (const nodeId of cluster.nodeIds) this.#restart(nodeId);
    say('peace');
  }

  /** Must be called after each event. */
  observe(): void {
    const { cluster, watch } = this.#options;
    if (this.#isMalicious && this.#isActive) this.#maybeKillAll();
    if (this.#forgetful !== null && cluster.isWhole && watch.isInSync) this.#forgetful = null;
  }

  #schedule(): void {
    this.#after(200 + this.#random.nextInt(3000), () => {
      this.#happen(this.#random.pick(this.#kinds));
      this.#schedule();
    });
  }

  /** Skips the action if the fault phase has ended by then. */
  #after(delayMs: number, action: () => void): void {
    this.#options.time.schedule(this.#life, delayMs, 'fault', () => {
      if (this.#isActive) action();
    });
  }

  #happen(kind: FaultKind): void {
    if (kind === 'power loss' && !this.#mayLosePower) return;
    if (kind === 'replaced disk' && this.#replaceableDisks.length === 0) return;
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#acts[kind]();
  }

  get #anyNode(): number {
    return this.#random.pick(this.#options.cluster.nodeIds);
  }

  get #mayLosePower(): boolean {
    return this.#options.isSynced || this.#mayForget;
  }

  /** Whether a node may lose data now. */
  get #mayForget(): boolean {
    const { cluster, watch } = this.#options;
    const isHealthy = [...cluster.running.values()].every(({ isSick }) => !isSick);
    return this.#forgetful === null && isHealthy && cluster.isWhole && watch.isInSync;
  }

  #losePower(): void {
    const { cluster, watch, isSynced } = this.#options;
    if (isSynced) {
      const isEverybody = this.#random.oneIn(3);
      const victims = isEverybody ? cluster.nodeIds : [this.#random.pick(cluster.nodeIds)];
      for (const nodeId of victims) this.#crash(nodeId, 'power-loss');
      return;
    }
    this.#forgetful = this.#random.pick(cluster.nodeIds);
    watch.hasForgotten(this.#forgetful);
    this.#crash(this.#forgetful, 'power-loss');
  }

  #maybeKillAll(): void {
    const { cluster, history, say } = this.#options;
    const { length } = history.acknowledged;
    const last = length > this.#acknowledgedCount ? history.acknowledged.at(-1) : undefined;
    this.#acknowledgedCount = length;
    if (last === undefined) return;
    const name = last.log.split(' ', 1)[0]!;
    const writing = [...cluster.running.values()].filter(({ nodeId, files }) =>
      files.isWriting(`${cluster.logPathOf(nodeId, name)}/`),
    );
    if (writing.length === 0) return;
    this.#isMalicious = false;
    say(`node ${writing.map(({ nodeId }) => nodeId)} still writes ${last.log}@${last.offset}, which is acknowledged`);
    for (const nodeId of cluster.nodeIds) this.#crash(nodeId, 'kill');
  }

  #crash(nodeId: number, kind: Crash): void {
    const { cluster, say } = this.#options;
    if (!cluster.running.has(nodeId)) return;
    if (this.#forgetful !== null && this.#forgetful !== nodeId) return;
    say(`${kind} of node ${nodeId}`);
    cluster.crash(nodeId, kind);
    this.#restartLater(nodeId);
  }

  #stop(nodeId: number, whenStopped: () => void = () => undefined): void {
    const { cluster, say } = this.#options;
    if ((cluster.running.get(nodeId)?.node ?? null) === null) return;
    say(`node ${nodeId} is told to stop`);
    void cluster.stop(nodeId).then(() => {
      say(`node ${nodeId} has stopped`);
      whenStopped();
      if (this.#isActive) this.#restartLater(nodeId);
      else this.#restart(nodeId);
    });
  }

  /** Leaves batches in the logs that their producers will retry, when every replica has only a snapshot of their state. */
  #stopAllWithoutResponses(): void {
    const { cluster, network, clientHosts, say } = this.#options;
    say('clients get no responses');
    for (const nodeId of cluster.nodeIds) for (const host of clientHosts) network.block(hostOf(nodeId), host);

    this.#after(500, () => {
      for (const host of clientHosts) network.breakOutgoing(host);
      for (const nodeId of cluster.nodeIds) this.#stop(nodeId);
      this.#healLater();
    });
  }

  #restartLater(nodeId: number): void {
    const downMs = this.#random.oneIn(2) ? this.#random.nextInt(500) : this.#random.nextInt(10_000);
    this.#after(downMs, () => this.#restart(nodeId));
  }

  #restart(nodeId: number): void {
    const { cluster, say } = this.#options;
    if (cluster.running.has(nodeId)) return;
    say(`node ${nodeId} is started`);
    cluster.start(nodeId);
  }

  /** Pauses the node, like SIGSTOP followed by SIGCONT. */
  #standStill(nodeId: number): void {
    const { cluster, time, say } = this.#options;
    const running = cluster.running.get(nodeId);
    if (running === undefined) return;
    const ms = this.#random.oneIn(2) ? this.#random.nextInt(1500) : this.#random.nextInt(8000);
    say(`node ${nodeId} stands still for ${ms} ms`);
    running.life.stoppedUntilMs = time.nowMs + ms;
  }

  /**
   * Makes all or some of the operations on one of the node's directories fail. After a while the node is restarted with the data that was
   * written, as an operator would do.
   */
  #failDisk(nodeId: number): void {
    const { cluster, say } = this.#options;
    const running = cluster.running.get(nodeId);
    if (running === undefined || running.isSick || this.#forgetful !== null) return;
    const path = this.#random.pick(cluster.dataPaths);
    const oneIn = this.#random.pick([1, 3, 20]);
    const random = new SeededRandom(this.#random.nextInt(2 ** 30));
    say(`one of ${oneIn} operations on ${path} of node ${nodeId} fails`);
    running.isSick = true;
    running.files.fault = (operation) => (operation.path.startsWith(path) && random.oneIn(oneIn) ? 'EIO' : null);
    this.#after(this.#random.nextInt(10_000), () => {
      if (cluster.running.get(nodeId) !== running) return;
      if (this.#random.oneIn(2)) this.#stop(nodeId);
      else this.#crash(nodeId, 'kill');
    });
  }

  #fillDisk(nodeId: number): void {
    const { cluster, say } = this.#options;
    const running = cluster.running.get(nodeId);
    if (running === undefined || running.isSick || this.#forgetful !== null) return;
    say(`the disk of node ${nodeId} is full`);
    running.isSick = true;
    running.files.fault = ({ kind }) => (GROWING.has(kind) ? 'ENOSPC' : null);
    this.#after(this.#random.nextInt(8000), () => {
      say(`the disk of node ${nodeId} has room`);
      running.files.fault = null;
    });
  }

  /** `path` is one of the node's directories, or null for its whole disk. */
  get #replaceableDisks(): readonly { readonly nodeId: number; readonly path: string | null }[] {
    const { cluster, watch, votersAreBusy } = this.#options;
    if (!this.#mayForget) return [];
    const paths = [null, ...cluster.dataPaths.slice(1)];
    const votersAreSafe = !votersAreBusy() && watch.votersHaveTheirDisks;
    return cluster.nodeIds
      .flatMap((nodeId) => paths.map((path) => ({ nodeId, path })))
      .filter(({ nodeId, path }) => votersAreSafe || path !== null || !CONTROLLER_IDS.includes(nodeId));
  }

  /** A node is killed or stopped cleanly, and restarts without the data of the replaced disk. */
  #replaceDisk(): void {
    const { cluster, watch, say } = this.#options;
    const { nodeId, path } = this.#random.pick(this.#replaceableDisks);
    this.#forgetful = nodeId;
    const isTakenOut = path !== null && this.#random.oneIn(2);
    const replace = () => {
      say(`node ${nodeId} gets ${isTakenOut ? 'no' : 'a'} new disk${path === null ? '' : ` for ${path}`}`);
      cluster.replaceDisk(nodeId, path, isTakenOut);
      if (path === null) watch.isNew(nodeId);
      else watch.hasForgotten(nodeId);
    };
    if (this.#random.oneIn(3)) this.#stop(nodeId, replace);
    else {
      this.#crash(nodeId, 'kill');
      replace();
    }
  }

  #jumpClock(nodeId: number): void {
    const { cluster, say } = this.#options;
    const clock = cluster.clockOf(nodeId);
    const size = this.#random.pick([100, 5000, 100_000, CLOCK_JUMP_MS_MAX]);
    const ms = this.#random.nextInt(2 * size) - size;
    if (Math.abs(clock.skewMs + ms) > CLOCK_SKEW_MS_MAX) return;
    say(`the clock of node ${nodeId} jumps by ${ms} ms`);
    clock.skewMs += ms;
  }

  #driftClock(nodeId: number): void {
    const { cluster, say } = this.#options;
    const rate = this.#random.pick([0.5, 0.9, 0.99, 1, 1, 1.01, 1.1, 2]);
    say(`the clock of node ${nodeId} goes at ${rate}`);
    cluster.clockOf(nodeId).rate = rate;
  }

  /** Cuts a node off from one or all of the others, in one or both directions, and sometimes from clients too. */
  #partition(): void {
    const random = this.#random;
    const { cluster, network, clientHosts, say } = this.#options;
    const nodeId = random.pick(cluster.nodeIds);
    const others = cluster.nodeIds.filter((other) => other !== nodeId);
    const peers = random.oneIn(2) ? others : [random.pick(others)];
    const shape = random.pick(['both ways', 'to it', 'from it'] as const);
    const withClients = random.oneIn(4);
    const hosts = peers.map(hostOf);
    if (withClients) hosts.push(...clientHosts);
    for (const host of hosts) {
      if (shape !== 'from it') network.block(host, hostOf(nodeId));
      if (shape !== 'to it') network.block(hostOf(nodeId), host);
    }
    say(`node ${nodeId} is cut off from ${peers.join(' and ')}${withClients ? ' and clients' : ''}, ${shape}`);
    this.#healLater();
  }

  #healLater(): void {
    const { network, say } = this.#options;
    this.#after(this.#random.nextInt(10_000), () => {
      say('the network is whole');
      network.heal();
    });
  }

  #slow(): void {
    const random = this.#random;
    const { cluster, network, say } = this.#options;
    const nodeId = random.pick(cluster.nodeIds);
    if (random.oneIn(2)) {
      const running = cluster.running.get(nodeId);
      if (running === undefined) return;
      running.files.slowness = random.pick([10, 100, 500]);
      say(`the disk of node ${nodeId} is slow`);
      this.#after(random.nextInt(8000), () => {
        running.files.slowness = 1;
      });
      return;
    }
    const factor = random.pick([10, 100, 1000]);
    for (const other of cluster.nodeIds) {
      if (other !== nodeId && random.oneIn(2)) network.slow(hostOf(nodeId), hostOf(other), factor);
      if (other !== nodeId && random.oneIn(2)) network.slow(hostOf(other), hostOf(nodeId), factor);
    }
    say(`the network of node ${nodeId} is slow`);
  }

  #forAWhile(what: 'lossPercent' | 'duplicatePercent', percent: number, text: string): void {
    const { network, say } = this.#options;
    say(`${text}: ${percent} %`);
    network[what] = percent;
    this.#after(this.#random.nextInt(8000), () => {
      network[what] = 0;
    });
  }
}
