/** The quorum's storage interface. `quorum/quorum-storage.ts` implements it with a partition log and small files. */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Uuid } from '../base/uuid.ts';

/** Identifies the snapshot `<endOffset>-<epoch>.checkpoint`, which holds the state of all records below `endOffset`. */
export interface SnapshotId {
  /** The offset after the last record that the snapshot covers. */
  readonly endOffset: Offset;
  readonly epoch: LeaderEpoch;
}

export interface EpochEnd {
  readonly leaderEpoch: LeaderEpoch;
  /** The offset after the last record of the epoch. */
  readonly endOffset: Offset;
}

/** The read-only view of the log that the Raft core uses. */
export interface QuorumLogView {
  readonly startOffset: Offset;
  /** The exclusive end offset, including records that are not fsynced yet. */
  readonly endOffset: Offset;
  /** The exclusive end offset of the records that are fsynced and so survive a power loss. */
  readonly syncedEndOffset: Offset;
  /** The epoch of the last record. For an empty log it is the snapshot's epoch, or 0 if there is no snapshot. */
  readonly lastEpoch: LeaderEpoch;
  /** Returns the largest epoch that is at most `leaderEpoch`, with its end offset, or null if there is none. */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd | null;
  /** Complete snapshots, newest first. */
  snapshotIds(): readonly SnapshotId[];
}

export interface QuorumLog extends QuorumLogView {
  /** Appends batches whose offsets and epochs are already assigned. Resolves when they are fsynced. */
  append(batches: Buffer, leaderEpoch: LeaderEpoch): Promise<void>;
  /** Reads whole batches, starting with the one that contains `offset`. Returns no bytes at the end of the log. */
  read(offset: Offset, maxBytes: number): Promise<Buffer>;
  truncateTo(endOffset: Offset): Promise<void>;
  readSnapshot(id: SnapshotId): Buffer;
  /** Writes the snapshot atomically and fsyncs it. */
  writeSnapshot(id: SnapshotId, data: Buffer): void;
  /** Empties the log and moves its start to the end offset of the newest snapshot. */
  resetToSnapshot(): Promise<void>;
  /** The total size of the log and all snapshots. */
  readonly sizeInBytes: number;
  snapshotFacts(id: SnapshotId): { readonly sizeInBytes: number; readonly modifiedMs: number };
  /** Deletes the oldest snapshot, and the segments that the second oldest covers. At least two snapshots must exist. */
  deleteOldestSnapshot(highWatermark: Offset): void;
}

/** The contents of the `quorum-state` file. A voter that lost this state could vote twice in one epoch. */
export interface QuorumState {
  readonly leaderEpoch: LeaderEpoch;
  /** The leader's id, or -1 if the leader is unknown. */
  readonly leaderId: number;
  /** The candidate that this replica voted for in this epoch, or -1 if it has not voted. */
  readonly votedId: number;
  readonly votedDirectoryId: Uuid;
}

export interface QuorumStateStore {
  /** Returns the stored state, or null before the first election. */
  read(): QuorumState | null;
  /** Writes and fsyncs the state before it returns. `voterIds` are written only with kraft.version 0. */
  write(state: QuorumState, quorum: { readonly kraftVersion: number; readonly voterIds: readonly number[] }): void;
}
