/**
 * A map that can be read as of a past offset, and reverted to it.
 *
 * `SnapshotRegistry` holds snapshots in ascending order of `epoch`, which is an exclusive end offset. Taking a snapshot
 * copies nothing. Instead, the first later change to each key saves the key's old value in the newest snapshot:
 *
 *     snapshot 10 { a: old value of a }   snapshot 20 { b: absent }   current { a, b }
 *
 * To read a key as of epoch E, search the snapshots from E on and take the first saved value. If no snapshot has saved
 * the key, its current value applies.
 *
 * Invariants:
 * - A value is either immutable or another timeline map of the same registry.
 * - A map can be read at an epoch only if a snapshot with exactly that epoch exists.
 */
import { assert } from './assert.ts';

const ABSENT = Symbol('absent');
type Absent = typeof ABSENT;

/** The registry restores a map's old values through this interface. */
interface Restorable {
  restore(undo: Map<unknown, unknown>): void;
}

interface Snapshot {
  readonly epoch: number;
  readonly undo: Map<Restorable, Map<unknown, unknown>>;
}

export class SnapshotRegistry {
  readonly #snapshots: Snapshot[] = [];

  /** Takes a snapshot, unless the newest one already has this epoch. Epochs must not decrease. */
  take(epoch: number): void {
    const newest = this.#snapshots.at(-1);
    if (newest !== undefined) {
      assert(newest.epoch <= epoch, `snapshot epoch ${epoch} is below the newest epoch ${newest.epoch}`);
      if (newest.epoch === epoch) return;
    }
    this.#snapshots.push({ epoch, undo: new Map() });
  }

  has(epoch: number): boolean {
    return this.#indexOf(epoch) !== -1;
  }

  /** Returns the lowest snapshot epoch that is at least `epoch`, or null if there is none. */
  oldestFrom(epoch: number): number | null {
    return this.#snapshots.find((snapshot) => snapshot.epoch >= epoch)?.epoch ?? null;
  }

  get epochs(): number[] {
    return this.#snapshots.map((snapshot) => snapshot.epoch);
  }

  /** Reverts every map to its state at `epoch`. That snapshot is kept and later ones are deleted. */
  revertTo(epoch: number): void {
    const index = this.#indexOf(epoch);
    assert(index !== -1, `no snapshot ${epoch} to revert to`);
    for (let i = this.#snapshots.length - 1; i >= index; i--) {
      for (const [map, undo] of this.#snapshots[i]!.undo) map.restore(undo);
    }
    this.#snapshots.length = index + 1;
    this.#snapshots[index]!.undo.clear();
  }

  /** Deletes the snapshots whose epoch is strictly below `epoch`. */
  deleteBelow(epoch: number): void {
    let count = 0;
    while (count < this.#snapshots.length && this.#snapshots[count]!.epoch < epoch) count++;
    if (count > 0) this.#snapshots.splice(0, count);
  }

  /** Deletes all snapshots, leaving only the current state. */
  clear(): void {
    this.#snapshots.length = 0;
  }

  /** Saves `oldValue` of `key`, unless the newest snapshot already has a value for it. Only TimelineMap calls this. */
  keep(map: Restorable, key: unknown, oldValue: unknown): void {
    const newest = this.#snapshots.at(-1);
    if (newest === undefined) return;
    let undo = newest.undo.get(map);
    if (undo === undefined) {
      undo = new Map();
      newest.undo.set(map, undo);
    }
    if (!undo.has(key)) undo.set(key, oldValue);
  }

  /**
   * Returns the old values that `map` saved in the snapshots from `epoch` on, oldest first. Only TimelineMap calls
   * this.
   */
  undosFrom(map: Restorable, epoch: number): Map<unknown, unknown>[] {
    const index = this.#indexOf(epoch);
    assert(index !== -1, `no snapshot ${epoch} to read at`);
    const undos: Map<unknown, unknown>[] = [];
    for (let i = index; i < this.#snapshots.length; i++) {
      const undo = this.#snapshots[i]!.undo.get(map);
      if (undo !== undefined) undos.push(undo);
    }
    return undos;
  }

  #indexOf(epoch: number): number {
    let low = 0;
    let high = this.#snapshots.length - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      const found = this.#snapshots[middle]!.epoch;
      if (found === epoch) return middle;
      if (found < epoch) low = middle + 1;
      else high = middle - 1;
    }
    return -1;
  }
}

/** The methods that read the map take an optional `epoch`. If it is omitted, they read the current state. */
export class TimelineMap<K, V> {
  readonly #registry: SnapshotRegistry;
  readonly #current = new Map<K, V>();

  constructor(registry: SnapshotRegistry) {
    this.#registry = registry;
  }

  get size(): number {
    return this.#current.size;
  }

  get(key: K, epoch?: number): V | undefined {
    if (epoch !== undefined) {
      for (const undo of this.#registry.undosFrom(this, epoch)) {
        // The cast is safe because only `set` and `delete` save old values, and each saves a V or ABSENT.
        const old = undo.get(key) as V | Absent | undefined;
        if (old === ABSENT) return undefined;
        if (old !== undefined) return old;
      }
    }
    return this.#current.get(key);
  }

  has(key: K, epoch?: number): boolean {
    return epoch === undefined ? this.#current.has(key) : this.get(key, epoch) !== undefined;
  }

  set(key: K, value: V): void {
    const old = this.#current.get(key);
    this.#registry.keep(this, key, old === undefined ? ABSENT : old);
    this.#current.set(key, value);
  }

  /** Returns the removed value. */
  delete(key: K): V | undefined {
    const old = this.#current.get(key);
    if (old === undefined) return undefined;
    this.#registry.keep(this, key, old);
    this.#current.delete(key);
    return old;
  }

  clear(): void {
    for (const key of [...this.#current.keys()]) this.delete(key);
  }

  keys(epoch?: number): IterableIterator<K> {
    return this.#at(epoch).keys();
  }

  values(epoch?: number): IterableIterator<V> {
    return this.#at(epoch).values();
  }

  entries(epoch?: number): IterableIterator<[K, V]> {
    return this.#at(epoch).entries();
  }

  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.#current.entries();
  }

  /** Only SnapshotRegistry calls this. */
  restore(undo: Map<unknown, unknown>): void {
    // The cast is safe because `undo` holds what this map passed to `keep`: keys of type K, and a V or ABSENT for each.
    for (const [key, old] of undo as Map<K, V | Absent>) {
      if (old === ABSENT) this.#current.delete(key);
      else this.#current.set(key, old);
    }
  }

  /** Returns the entries as of `epoch`. The map is copied only if it has changed since then. */
  #at(epoch: number | undefined): Map<K, V> {
    if (epoch === undefined) return this.#current;
    const undos = this.#registry.undosFrom(this, epoch);
    if (undos.length === 0) return this.#current;
    const past = new Map(this.#current);
    for (let i = undos.length - 1; i >= 0; i--) {
      for (const [key, old] of undos[i] as Map<K, V | Absent>) {
        if (old === ABSENT) past.delete(key);
        else past.set(key, old);
      }
    }
    return past;
  }
}
