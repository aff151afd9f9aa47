/**
 * Stores the start offset of each leader epoch of a log (KIP-101, KIP-279). Entries ascend in epoch and in offset.
 *
 * An entry is written to the checkpoint file before the first batch of its epoch, because a follower that asks for the
 * end of an epoch must get the same response after a crash. The log syncs the file's directory entry together with the
 * batches; if a power loss comes first, recovery rebuilds the entries from the batches.
 *
 * A log's first entry is not synced when it is written, because creating a thousand partitions would then cost a
 * thousand fsyncs. If that entry is lost, recovery rebuilds it too.
 *
 * Truncating entries does not rewrite the file, so the file keeps them until its next write. That is safe because
 * recovery truncates the same entries again.
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { FileSystem } from '../io/file-system.ts';
import { type EpochEntry, readLeaderEpochCheckpoint, writeLeaderEpochCheckpoint } from './directory/checkpoint-file.ts';
import { replaceEvenIfOpen } from './replace-open-file.ts';

export class LeaderEpochCache {
  readonly #fileSystem: FileSystem;
  #path: string;
  #entries: EpochEntry[];
  #dirty = false;
  /** Whether the last entry exists only in memory, because its epoch has no record yet. */
  #begun = false;

  /** `onDisk` says whether a checkpoint file may exist. */
  constructor(fileSystem: FileSystem, path: string, onDisk = true) {
    this.#fileSystem = fileSystem;
    this.#path = path;
    this.#entries = [];
    if (!onDisk) return;
    for (const entry of readLeaderEpochCheckpoint(fileSystem, path)) this.#assign(entry.epoch, entry.startOffset);
  }

  /** Updates the path after the log's folder was renamed. */
  moveTo(path: string): void {
    this.#path = path;
  }

  /** The epoch of the last entry, or -1 if there are no entries. */
  get latestEpoch(): LeaderEpoch {
    return this.#entries.length === 0 ? -1 : this.#entries[this.#entries.length - 1]!.epoch;
  }

  entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  /** Whether `assign` and `writeBegun` sync a file with the current entries. They never sync its folder. */
  get syncsOnAssign(): boolean {
    return this.#entries.length > 1;
  }

  /**
   * Starts an epoch in memory only. `assign` or `writeBegun` writes the entry to the file before the epoch's first
   * record. Writing the entry earlier would cost every idle log a write at each leader change. It would also be
   * useless, because start-up drops entries that begin at the log end offset.
   */
  begin(epoch: LeaderEpoch, startOffset: Offset): void {
    if (this.#assign(epoch, startOffset)) this.#begun = true;
  }

  /** Writes the epoch that `begin` started. Returns false if no such write was pending. */
  writeBegun(): boolean {
    if (!this.#begun) return false;
    this.#write(this.syncsOnAssign);
    return true;
  }

  /** Adds an entry and writes the file. Called for the first record of an epoch. */
  assign(epoch: LeaderEpoch, startOffset: Offset): void {
    const before = [...this.#entries];
    if (!this.#assign(epoch, startOffset)) return;
    try {
      this.#write(this.syncsOnAssign);
    } catch (error) {
      // The write failed, so undo the change. Callers must not see an epoch that is not in the file.
      this.#entries = before;
      throw error;
    }
  }

  #assign(epoch: LeaderEpoch, startOffset: Offset): boolean {
    if (epoch < 0 || startOffset < 0) return false;
    const entries = this.#entries;
    const last = entries[entries.length - 1];
    if (last !== undefined && last.epoch === epoch && startOffset >= last.startOffset) return false;
    while (entries.length > 0) {
      const entry = entries[entries.length - 1]!;
      if (entry.epoch < epoch && entry.startOffset < startOffset) break;
      entries.pop();
    }
    entries.push({ epoch, startOffset });
    return true;
  }

  /**
   * Adds the entry for a batch of `epoch` that recovery found at `startOffset`. Conflicting entries are dropped. They
   * belong to records that were truncated before the crash, and the checkpoint file had not been updated yet.
   */
  learn(epoch: LeaderEpoch, startOffset: Offset): void {
    if (epoch < 0 || this.epochForOffset(startOffset) === epoch) return;
    const entries = this.#entries;
    for (let last = entries.at(-1); last !== undefined; last = entries.at(-1)) {
      if (last.startOffset < startOffset && last.epoch <= epoch) break;
      entries.pop();
    }
    if (entries.at(-1)?.epoch !== epoch) entries.push({ epoch, startOffset });
    this.#dirty = true;
  }

  /** Returns the end offset of an epoch for OffsetsForLeaderEpoch, or null where Kafka returns the undefined offset. */
  endOffsetFor(epoch: LeaderEpoch, logEndOffset: Offset): { leaderEpoch: LeaderEpoch; endOffset: Offset } | null {
    if (epoch === -1) return null;
    // The current epoch ends at the log end offset.
    if (epoch === this.latestEpoch) return { leaderEpoch: epoch, endOffset: logEndOffset };
    let floor = -1;
    for (const entry of this.#entries) {
      if (entry.epoch > epoch) {
        return { leaderEpoch: floor === -1 ? epoch : floor, endOffset: entry.startOffset };
      }
      floor = entry.epoch;
    }
    return null;
  }

  /** Returns the leader epoch that contains `offset`, or -1 if it is not known. */
  epochForOffset(offset: Offset): LeaderEpoch {
    const last = this.#entries[this.#entries.length - 1];
    if (last === undefined || last.startOffset <= offset) return last?.epoch ?? -1;
    let found = -1;
    for (const entry of this.#entries) {
      if (entry.startOffset > offset) break;
      found = entry.epoch;
    }
    return found;
  }

  /** Drops the entries that begin at or after the new log end offset. */
  truncateFromEnd(endOffset: Offset): void {
    const before = this.#entries.length;
    while (this.#entries.length > 0 && this.#entries[this.#entries.length - 1]!.startOffset >= endOffset) {
      this.#entries.pop();
    }
    if (this.#entries.length !== before) this.#dirty = true;
  }

  /** Drops the entries below the new log start offset. The epoch that contains that offset is moved to begin there. */
  truncateFromStart(startOffset: Offset): void {
    let covering = -1;
    while (covering + 1 < this.#entries.length && this.#entries[covering + 1]!.startOffset <= startOffset) covering++;
    if (covering === -1) return;
    const entry = this.#entries[covering]!;
    if (covering === 0 && entry.startOffset === startOffset) return;
    this.#entries.splice(0, covering + 1, { epoch: entry.epoch, startOffset });
    this.#dirty = true;
  }

  clear(): void {
    if (this.#entries.length === 0) return;
    this.#entries = [];
    this.#dirty = true;
  }

  /** Forces the next `persist` to rewrite the file, even if the entries have not changed. */
  markDirty(): void {
    this.#dirty = true;
  }

  /** Whether `persist` has anything to write. */
  get isDirty(): boolean {
    return this.#dirty;
  }

  /** Writes any pending changes to the file. Called at a clean shutdown and after recovery has rebuilt entries. */
  persist(): void {
    if (this.#dirty) this.#write(true);
  }

  #write(sync: boolean): void {
    // The log has the file open only to sync its first entry. Until that sync ends, recovery rebuilds all entries.
    replaceEvenIfOpen(this.#fileSystem, this.#path, () =>
      writeLeaderEpochCheckpoint(this.#fileSystem, this.#path, this.#entries, sync),
    );
    this.#dirty = false;
    this.#begun = false;
  }
}
