/** The replayed state of the share partitions that one partition of `__share_group_state` stores. */
import type { LeaderEpoch, Offset } from '../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../base/timeline-map.ts';
import { coordinatorKeyOf } from './share-key.ts';
import type { ShareRecord, Snapshot, Update } from './share-records.ts';
import type { SharePartitionKey } from './share-state.ts';
import { mergeStateBatches } from './state-batches.ts';

export interface StoredState {
  readonly key: SharePartitionKey;
  /** The latest snapshot, with all later updates merged into it. */
  readonly value: Snapshot;
  /** The highest leader epoch in the log. An initialization resets `value.leaderEpoch`, but not this. */
  readonly fencingLeaderEpoch: LeaderEpoch;
  /** The offset of the latest snapshot. A replay from this offset rebuilds `value`. */
  readonly snapshotOffset: Offset;
  /** The number of updates since the latest snapshot. */
  readonly updateCount: number;
}

/** The base of an update whose snapshot was pruned. A later snapshot or tombstone replaces the result. */
const NO_SNAPSHOT: Snapshot = {
  snapshotEpoch: 0,
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1,
  deliveryCompleteCount: -1,
  createTimestamp: 0,
  writeTimestamp: 0,
  stateBatches: [],
};

export class SharePartitionStates {
  readonly #states: TimelineMap<string, StoredState>;

  constructor(registry: SnapshotRegistry) {
    this.#states = new TimelineMap(registry);
  }

  get size(): number {
    return this.#states.size;
  }

  get(key: SharePartitionKey): StoredState | undefined {
    return this.#states.get(coordinatorKeyOf(key));
  }

  values(): IterableIterator<StoredState> {
    return this.#states.values();
  }

  /** Returns the offset of the oldest snapshot that is still current, or infinity if there is no state. */
  firstNeededOffset(): Offset {
    let first = Number.POSITIVE_INFINITY;
    for (const { snapshotOffset } of this.#states.values()) first = Math.min(first, snapshotOffset);
    return first;
  }

  replay({ kind, key, value }: ShareRecord, offset: Offset): void {
    if (kind === 'other') return;
    const id = coordinatorKeyOf(key);
    if (value === null) {
      this.#states.delete(id);
      return;
    }
    const old = this.#states.get(id);
    const fencingLeaderEpoch = Math.max(old?.fencingLeaderEpoch ?? -1, value.leaderEpoch);
    if (kind === 'snapshot') {
      const merged = { ...value, stateBatches: mergeStateBatches([], value.stateBatches, value.startOffset) };
      this.#states.set(id, { key, value: merged, fencingLeaderEpoch, snapshotOffset: offset, updateCount: 0 });
      return;
    }
    this.#states.set(id, {
      key,
      value: withUpdate(old?.value ?? NO_SNAPSHOT, value),
      fencingLeaderEpoch,
      snapshotOffset: old?.snapshotOffset ?? offset,
      updateCount: (old?.updateCount ?? 0) + 1,
    });
  }
}

/** In an update, a start offset or leader epoch of -1 leaves the stored one unchanged. */
export function withUpdate(snapshot: Snapshot, update: Update): Snapshot {
  const startOffset = update.startOffset === -1 ? snapshot.startOffset : update.startOffset;
  return {
    ...snapshot,
    leaderEpoch: update.leaderEpoch === -1 ? snapshot.leaderEpoch : update.leaderEpoch,
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: mergeStateBatches(snapshot.stateBatches, update.stateBatches, startOffset),
  };
}
