/**
 * Outages for which KIP-966 guarantees nothing: any nodes are killed, stopped or lose power together, and return with damaged logs.
 *
 * - A tolerable outage begins with a full ISR, damages one copy of a partition, and starts all nodes within a broker session. Losing
 *   unsynced records counts as damage. All invariants must hold.
 * - A severe outage may begin with a smaller ISR, damage every copy, and start the nodes far apart. loss-watch.ts checks the result.
 *
 * A voter's metadata is lost only under the conditions in faults.ts.
 */
import type { SeededRandom } from '../fuzz/seeded-random.ts';
import { type Backup, backUp, DAMAGES, type Damage, damage } from './damage.ts';
import type { ExistingPartition } from './existing-partition.ts';
import type { FaultsOptions } from './faults.ts';
import type { LossWatch } from './loss-watch.ts';
import { CONTROLLER_IDS, hostOf, SESSION_TIMEOUT_MS } from './simulated-cluster.ts';
import { Life } from './virtual-time.ts';

export type OutageKind = Damage | 'lost directory' | 'lost disk' | 'tolerable outage' | 'severe outage';

const ENDINGS = ['kill', 'power-loss', 'clean stop'] as const;

export interface OutagesOptions extends FaultsOptions {
  /** Runs the simulation until the condition holds. Throws a Violation if that takes too long. */
  readonly until: (what: string, holds: () => boolean) => Promise<void>;
}

export class Outages {
  readonly counts = new Map<OutageKind, number>();
  /** Whether an outage is in progress. */
  isActive = false;
  readonly #options: OutagesOptions;
  readonly #random: SeededRandom;
  readonly #life = new Life();
  /** Keyed by `nodeId log directory`, so that a backup is never restored into the leftover of a move. */
  readonly #backups = new Map<string, Backup>();

  constructor(options: OutagesOptions) {
    this.#options = options;
    this.#random = options.random;
  }

  /** Resolves when all replicas are in sync again. */
  async tolerable(): Promise<void> {
    const { cluster, watch, isSynced, votersAreBusy } = this.#options;
    const random = this.#random;
    await this.#begin('tolerable outage');
    const nodeIds = this.#someNodes();
    const victim = random.pick(nodeIds);
    const mayLoseDisk = !CONTROLLER_IDS.includes(victim) || (!votersAreBusy() && watch.votersHaveTheirDisks);
    const partitions = await this.#takeDown(nodeIds, isSynced ? nodeIds : [victim]);

    // The ISR shrinks during a clean stop, so with min.insync.replicas=1 the victim may have acknowledged records alone.
    const replicated = partitions.filter((partition) => watch.hasOtherCompleteCopy(victim, partition));
    const paths = [...(mayLoseDisk ? [null] : []), ...cluster.dataPaths.slice(1)];
    const mayLoseDirectory = paths.length > 0 && replicated.length === partitions.length;
    if (mayLoseDirectory && random.oneIn(2)) this.#loseDirectory(victim, random.pick(paths));
    else this.#damageCopies(victim, replicated);

    await this.#bringBack(nodeIds, random.pick([1, 500, SESSION_TIMEOUT_MS]));
  }

  /** Resolves when all replicas are in sync again. */
  async severe(losses: LossWatch): Promise<void> {
    const { cluster, network } = this.#options;
    const random = this.#random;
    await this.#begin('severe outage');
    if (random.oneIn(2)) await this.#isolate(random.pick(cluster.nodeIds));
    losses.noteCommitted();
    const nodeIds = this.#someNodes();
    const partitions = await this.#takeDown(nodeIds, nodeIds);
    network.heal();

    for (const nodeId of nodeIds) {
      const paths = [...(CONTROLLER_IDS.includes(nodeId) ? [] : [null]), ...cluster.dataPaths.slice(1)];
      if (paths.length > 0 && random.oneIn(4)) this.#loseDirectory(nodeId, random.pick(paths));
      else if (!random.oneIn(3)) this.#damageCopies(nodeId, partitions);
    }
    // The acknowledgement of a destroyed record may still be in flight.
    await this.#wait(200);
    losses.forgetDestroyed(partitions);

    await this.#bringBack(nodeIds, random.pick([1, 4, 6]) * SESSION_TIMEOUT_MS);
  }

  /** Lets the clients work, and meanwhile takes the backups that become older copies. Some are kept from before earlier outages. */
  async #begin(kind: OutageKind): Promise<void> {
    const { cluster, watch } = this.#options;
    await this.#wait(300 + this.#random.nextInt(700));
    for (const { topic, partition, log, state } of watch.partitions) {
      for (const nodeId of state.replicas) {
        const directory = cluster.logPathOf(nodeId, `${topic}-${partition}`);
        const key = `${nodeId} ${log} ${directory}`;
        if (this.#backups.has(key) && this.#random.oneIn(2)) continue;
        this.#backups.set(key, backUp(cluster.diskOf(nodeId), directory));
      }
    }
    await this.#wait(300 + this.#random.nextInt(1000));
    await this.#untilInSync();
    this.isActive = true;
    this.#count(kind, 'begins');
  }

  #someNodes(): readonly number[] {
    const { nodeIds } = this.#options.cluster;
    const some = nodeIds.filter(() => !this.#random.oneIn(3));
    return some.length === 0 || this.#random.oneIn(2) ? nodeIds : some;
  }

  async #isolate(nodeId: number): Promise<void> {
    const { cluster, network, say } = this.#options;
    say(`node ${nodeId} is cut off`);
    for (const other of cluster.nodeIds.filter((id) => id !== nodeId)) {
      network.block(hostOf(nodeId), hostOf(other));
      network.block(hostOf(other), hostOf(nodeId));
    }
    await this.#wait(this.#random.nextInt(2 * SESSION_TIMEOUT_MS));
  }

  /** Returns the partitions as the last running node knew them. */
  async #takeDown(nodeIds: readonly number[], mayLosePower: readonly number[]): Promise<readonly ExistingPartition[]> {
    const { cluster, watch, isSynced, say, until } = this.#options;
    let { partitions } = watch;
    const common = this.#random.pick([...ENDINGS, null]);
    for (const nodeId of nodeIds) {
      const wanted = common ?? this.#random.pick(ENDINGS);
      const ending = wanted === 'power-loss' && !mayLosePower.includes(nodeId) ? 'kill' : wanted;
      say(`${ending} of node ${nodeId}`);
      if (ending === 'power-loss' && !isSynced) watch.hasForgotten(nodeId);
      if (ending === 'clean stop') void cluster.stop(nodeId);
      else cluster.crash(nodeId, ending);
    }
    await until('the nodes have stopped', () => {
      if (cluster.running.size > 0) partitions = watch.partitions;
      return nodeIds.every((nodeId) => !cluster.running.has(nodeId));
    });
    return partitions;
  }

  #damageCopies(nodeId: number, partitions: readonly ExistingPartition[]): void {
    const { cluster, watch } = this.#options;
    const disk = cluster.diskOf(nodeId);
    for (const { topic, partition, log } of partitions) {
      const directory = cluster.logPathOf(nodeId, `${topic}-${partition}`);
      if (!disk.exists(directory) || this.#random.oneIn(4)) continue;
      const kind = this.#random.pick(DAMAGES);
      this.#count(kind, `of ${log} in ${directory} of node ${nodeId}`);
      const backup = this.#backups.get(`${nodeId} ${log} ${directory}`) ?? new Map();
      damage(kind, { disk, directory, backup }, this.#random);
      watch.isDamaged(nodeId, log);
    }
  }

  /** A null `path` stands for the whole disk. */
  #loseDirectory(nodeId: number, path: string | null): void {
    const { cluster, watch } = this.#options;
    this.#count(path === null ? 'lost disk' : 'lost directory', `of node ${nodeId}`);
    cluster.replaceDisk(nodeId, path);
    if (path === null) watch.isNew(nodeId);
    else watch.hasForgotten(nodeId);
  }

  async #bringBack(nodeIds: readonly number[], spreadMs: number): Promise<void> {
    const { cluster, time, say } = this.#options;
    for (const nodeId of nodeIds) {
      time.schedule(this.#life, this.#random.nextInt(spreadMs), 'outage', () => {
        say(`node ${nodeId} is started`);
        cluster.start(nodeId);
      });
    }
    await this.#untilInSync();
    this.isActive = false;
  }

  #untilInSync(): Promise<void> {
    const { cluster, watch, until } = this.#options;
    return until('all replicas are in sync after an outage', () => cluster.isWhole && watch.isInSync);
  }

  #wait(durationMs: number): Promise<void> {
    const { time, until } = this.#options;
    const endMs = time.nowMs + durationMs;
    return until('the clients have worked', () => time.nowMs >= endMs);
  }

  #count(kind: OutageKind, detail: string): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#options.say(`${kind} ${detail}`);
  }
}
