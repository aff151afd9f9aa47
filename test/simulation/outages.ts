/**
 * Outages for which KIP-966 guarantees nothing: any nodes are killed, stopped or lose power together, and return with damaged logs.
 *
 * - A tolerable outage begins with a full ISR, damages one copy of a partition, and starts all nodes within a broker session. Losing
 *   unsynced records counts as damage. All invariants must hold.
 * - A staggered outage damages nothing. The nodes fail one by one and start far apart, so stale replicas return first. Meanwhile
 *   reconfigurer.ts changes the assignments and `min.insync.replicas`. All invariants must hold.
 * - A severe outage may begin with a smaller ISR, damage every copy, start the nodes far apart, and meet the same changes.
 *   loss-watch.ts checks the result.
 *
 * A voter's metadata is lost only under the conditions in faults.ts.
 */
import type { SeededRandom } from '../fuzz/seeded-random.ts';
import { shuffled } from './administrator.ts';
import { type Backup, backUp, DAMAGES, type Damage, damage } from './damage.ts';
import { closedSegments, deleteSegment } from './deleted-segments.ts';
import { type ExistingPartition, isLossy } from './existing-partition.ts';
import type { FaultsOptions } from './faults.ts';
import type { LossWatch } from './loss-watch.ts';
import type { Reconfiguration, Reconfigurer } from './reconfigurer.ts';
import { CONTROLLER_IDS, hostOf, SESSION_TIMEOUT_MS } from './simulated-cluster.ts';
import { Life } from './virtual-time.ts';

export type OutageKind =
  | Damage
  | Reconfiguration
  | `hole in ${'one copy' | 'several copies' | 'all copies'}`
  | 'lost directory'
  | 'lost disk'
  | `${'tolerable' | 'staggered' | 'severe'} outage`;

const ENDINGS = ['kill', 'power-loss', 'clean stop'] as const;

export interface OutagesOptions extends FaultsOptions {
  /** Runs the simulation until the condition holds. Throws a Violation if that takes too long. */
  readonly until: (what: string, holds: () => boolean) => Promise<void>;
  /** Returns a function that reports whether the work is done. */
  readonly inBackground: (work: Promise<void>) => () => boolean;
  readonly reconfigurer: Reconfigurer;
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
  /** It is null until the severe outage. */
  #losses: LossWatch | null = null;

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
    else this.#damageCopies(victim, this.#makeHoles([victim], replicated));

    await this.#bringBack(nodeIds, random.pick([1, 500, SESSION_TIMEOUT_MS]));
  }

  /** Resolves when all replicas are in sync again. It may leave sole replicas, for which no damage is tolerable. */
  async staggered(): Promise<void> {
    const { cluster, isSynced } = this.#options;
    const random = this.#random;
    await this.#begin('staggered outage');
    const endReconfiguring = this.#reconfigure();
    const nodeIds = shuffled(cluster.nodeIds, random).slice(random.nextInt(2));
    for (const nodeId of nodeIds) {
      await this.#wait(random.nextInt(SESSION_TIMEOUT_MS));
      await this.#takeDown([nodeId], isSynced ? [nodeId] : []);
    }

    // The controller has time to elect leaders without the last node, which may have the only copy of some records.
    const [last, ...others] = random.oneIn(2) ? nodeIds.toReversed() : shuffled(nodeIds, random);
    this.#start(others, SESSION_TIMEOUT_MS);
    await this.#wait(random.pick([2, 4]) * SESSION_TIMEOUT_MS);
    await this.#bringBack([last!], 1);
    await endReconfiguring();
  }

  /** Resolves when all replicas are in sync again. */
  async severe(losses: LossWatch): Promise<void> {
    const { cluster, network } = this.#options;
    const random = this.#random;
    this.#losses = losses;
    await this.#begin('severe outage');
    const endReconfiguring = random.oneIn(2) ? this.#reconfigure() : null;
    if (random.oneIn(2)) await this.#isolate(random.pick(cluster.nodeIds));
    losses.noteCommitted();
    const nodeIds = this.#someNodes();
    const partitions = await this.#takeDown(nodeIds, nodeIds);
    network.heal();

    const withoutHoles = this.#makeHoles(nodeIds, partitions);
    for (const nodeId of nodeIds) {
      const paths = [...(CONTROLLER_IDS.includes(nodeId) ? [] : [null]), ...cluster.dataPaths.slice(1)];
      if (paths.length > 0 && random.oneIn(4)) this.#loseDirectory(nodeId, random.pick(paths));
      else if (!random.oneIn(3)) this.#damageCopies(nodeId, withoutHoles);
    }
    // The acknowledgement of a destroyed record may still be in flight.
    await this.#wait(200);
    losses.noteCopies();

    await this.#bringBack(nodeIds, random.pick([1, 4, 6]) * SESSION_TIMEOUT_MS);
    await endReconfiguring?.();
  }

  /** Counts only the changes that are made while a node is down. Returns a function that ends the changes. */
  #reconfigure(): () => Promise<void> {
    const { cluster, reconfigurer, inBackground, say, until } = this.#options;
    const confirmed = (kind: Reconfiguration, detail: string) =>
      cluster.isWhole ? say(`${kind} ${detail}`) : this.#count(kind, detail);
    let isOver = false;
    const isDone = inBackground(reconfigurer.run(() => isOver, confirmed));
    return async () => {
      isOver = true;
      await until('the last reconfiguration has ended', isDone);
      await this.#untilInSync();
    };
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
      if (ending === 'clean stop') void cluster.stop(nodeId);
      else cluster.crash(nodeId, ending);
      if (ending === 'power-loss' && !isSynced) {
        watch.hasForgotten(nodeId);
        this.#losses?.hasForgotten(nodeId);
      }
    }
    await until('the nodes have stopped', () => {
      if (cluster.running.size > 0) partitions = watch.partitions;
      return nodeIds.every((nodeId) => !cluster.running.has(nodeId));
    });
    return partitions;
  }

  /** Returns the partitions that it has left alone. */
  #makeHoles(nodeIds: readonly number[], partitions: readonly ExistingPartition[]): ExistingPartition[] {
    const others: ExistingPartition[] = [];
    for (const partition of partitions) {
      const { replicas } = partition.state;
      const stopped = shuffled(nodeIds, this.#random).filter((nodeId) => replicas.includes(nodeId));
      const wantedCount = this.#random.pick([0, 0, 0, 0, 1, 2, replicas.length, replicas.length]);
      const count = this.#makeHole(stopped.slice(0, wantedCount), partition);
      if (count === 0) others.push(partition);
      else if (count === 1) this.#count('hole in one copy', `of ${partition.log}`);
      else
        this.#count(count < replicas.length ? 'hole in several copies' : 'hole in all copies', `of ${partition.log}`);
    }
    return others;
  }

  /** Deletes the segment with the same offset from each node's copy, if it is closed there. Returns the number of damaged copies. */
  #makeHole(nodeIds: readonly number[], { topic, partition, log }: ExistingPartition): number {
    const { cluster, watch, say } = this.#options;
    // An unclean election may prefer a copy with a hole to a whole one, and only a severe outage may leave replicas that differ.
    if (isLossy(log) && this.#losses === null) return 0;

    let offset: number | undefined;
    let count = 0;
    for (const nodeId of nodeIds) {
      const disk = cluster.diskOf(nodeId);
      const segments = closedSegments(disk, cluster.logPathOf(nodeId, `${topic}-${partition}`));
      if (segments.length === 0) continue;
      offset ??= (this.#random.oneIn(3) ? segments[0]! : this.#random.pick(segments)).baseOffset;
      const segment = segments.find(({ baseOffset, endOffset }) => baseOffset <= offset! && offset! < endOffset);
      if (segment === undefined) continue;

      const hole = deleteSegment(disk, segment);
      say(`${segment.path} of node ${nodeId} is deleted, which ends at ${segment.endOffset}`);
      watch.isDamaged(nodeId, log);
      this.#losses?.hasHole(nodeId, log, hole);
      count++;
    }
    return count;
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
      this.#losses?.isDamaged(nodeId, log);
    }
  }

  /** A null `path` stands for the whole disk. */
  #loseDirectory(nodeId: number, path: string | null): void {
    const { cluster, watch } = this.#options;
    this.#count(path === null ? 'lost disk' : 'lost directory', `of node ${nodeId}`);
    cluster.replaceDisk(nodeId, path);
    if (path === null) watch.isNew(nodeId);
    else watch.hasForgotten(nodeId);
    this.#losses?.hasForgotten(nodeId);
  }

  async #bringBack(nodeIds: readonly number[], spreadMs: number): Promise<void> {
    this.#start(nodeIds, spreadMs);
    await this.#untilInSync();
    this.isActive = false;
  }

  #start(nodeIds: readonly number[], spreadMs: number): void {
    const { cluster, time, say } = this.#options;
    for (const nodeId of nodeIds) {
      time.schedule(this.#life, this.#random.nextInt(spreadMs), 'outage', () => {
        say(`node ${nodeId} is started`);
        cluster.start(nodeId);
      });
    }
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
