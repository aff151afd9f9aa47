/**
 * The invariants after a severe outage (outages.ts). Every acknowledged record that was left on any replica's disk is either served, or
 * synced to files that a warning names. All replicas have the records that are served.
 */
import type { ExistingPartition } from './existing-partition.ts';
import type { History, Place } from './history.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';
import { storedRecords } from './stored-records.ts';
import { Violation } from './violation.ts';
import type { Watch } from './watch.ts';

const SHARE_STATE_TOPIC = '__share_group_state';
const SAVED_WARNING = 'saved records that may have been acknowledged before truncating them';
/** A power loss can take a log's topic id, and the broker then renames its whole folder. */
const STRAY_WARNING = 'marked a log as stray: it is not in the cluster metadata';

interface SavedFields {
  readonly topic: string;
  readonly partition: number;
  readonly directory: string;
}

export class LossWatch {
  /** The number of acknowledged records that were found only in saved files. */
  savedCount = 0;
  readonly #cluster: SimulatedCluster;
  readonly #watch: Watch;
  readonly #history: History;
  /** The acknowledged records that the next check must find. An offset may be acknowledged again with another value. */
  readonly #expected = new Map<string, Place>();
  readonly #warnings: (SavedFields & { readonly nodeId: number })[] = [];

  constructor(cluster: SimulatedCluster, watch: Watch, history: History) {
    this.#cluster = cluster;
    this.#watch = watch;
    this.#history = history;
    cluster.whenWarned = (nodeId, message, fields) => {
      if (message === SAVED_WARNING) this.#warnings.push({ ...(fields as SavedFields), nodeId });
      if (message !== STRAY_WARNING) return;
      const { directory, renamedTo } = fields as Record<'directory' | 'renamedTo', string>;
      const [, parent, topic, partition] = /^(.*)\/([^.]+)-(\d+)(?:\.|$)/.exec(directory)!;
      this.#warnings.push({ nodeId, topic: topic!, partition: Number(partition), directory: `${parent}/${renamedTo}` });
    };
  }

  /** Counts everything below a leader's high watermark as acknowledged, which covers the internal topics. */
  noteCommitted(): void {
    for (const partition of this.#watch.partitions) {
      const highWatermark = this.#watch.leaderOf(partition)?.highWatermark ?? 0;
      if (highWatermark === 0) continue;
      for (const place of this.#stored(partition.state.leader, partition)) {
        if (place.offset < highWatermark) this.#expected.set(keyOf(place), place);
      }
    }
  }

  /** Must be called after the damage and before the nodes start. */
  forgetDestroyed(partitions: readonly ExistingPartition[]): void {
    this.#noteAcknowledged();
    const left = partitions.flatMap((one) => one.state.replicas.flatMap((nodeId) => this.#stored(nodeId, one)));
    const keys = new Set(left.map(keyOf));
    for (const key of this.#expected.keys()) if (!keys.has(key)) this.#expected.delete(key);
  }

  /** `served` is what a consumer has read after the clients stopped, keyed by `log@offset`. Throws a Violation. */
  check(served: ReadonlyMap<string, string>): void {
    this.#noteAcknowledged();
    const saved = new Set(this.#saved().map(keyOf));
    for (const [key, { log, offset, value }] of this.#expected) {
      if (served.get(`${log}@${offset}`) === value) continue;
      if (offset < this.#deletedBefore(log)) continue;
      if (!saved.has(key)) {
        throw new Violation(
          `${log}@${offset} was acknowledged and on a returning disk, but is neither served nor saved`,
        );
      }
      this.savedCount++;
    }
    for (const partition of this.#watch.partitions) this.#checkReplicas(partition, served);
  }

  #checkReplicas(partition: ExistingPartition, served: ReadonlyMap<string, string>): void {
    const { log, state } = partition;
    const deletedBefore = this.#deletedBefore(log);
    const places = this.#stored(state.leader, partition).filter(
      ({ offset }) => offset >= deletedBefore && served.has(`${log}@${offset}`),
    );
    for (const nodeId of state.replicas) {
      const keys = new Set(this.#stored(nodeId, partition).map(keyOf));
      const missing = places.find((place) => !keys.has(keyOf(place)));
      if (missing !== undefined)
        throw new Violation(`${log}: node ${nodeId} differs from the leader at ${missing.offset}`);
    }
  }

  /** Returns the offset before which DeleteRecords, or the share coordinator's pruning, may have deleted records. */
  #deletedBefore(log: string): number {
    if (!log.startsWith(SHARE_STATE_TOPIC)) return this.#history.deletions.get(log)?.wanted ?? 0;
    const partition = this.#watch.partitions.find((one) => one.log === log)!;
    // After an unclean election, a follower may have pruned more than its new leader.
    const startOffsets = partition.state.replicas.map((nodeId) => {
      const replica = this.#cluster.running.get(nodeId)?.broker?.partitions.find(partition.topic, partition.partition);
      return typeof replica === 'object' ? replica.log.logStartOffset : 0;
    });
    return Math.max(...startOffsets);
  }

  #noteAcknowledged(): void {
    for (const place of this.#history.acknowledged.splice(0)) this.#expected.set(keyOf(place), place);
  }

  #stored(nodeId: number, { topic, partition, log }: ExistingPartition): Place[] {
    const directory = this.#cluster.logPathOf(nodeId, `${topic}-${partition}`);
    return Array.from(storedRecords(this.#cluster.diskOf(nodeId), directory), (record) => ({ log, ...record }));
  }

  #saved(): Place[] {
    return this.#warnings.flatMap(({ nodeId, topic, partition, directory }) => {
      const log = this.#watch.partitions.find((one) => one.topic === topic && one.partition === partition)?.log;
      if (log === undefined) return [];
      const synced = this.#cluster.diskOf(nodeId).crashClone('power-loss');
      return Array.from(storedRecords(synced, directory), (record) => ({ log, ...record }));
    });
  }
}

function keyOf({ log, offset, value }: Place): string {
  return `${log}@${offset} ${value}`;
}
