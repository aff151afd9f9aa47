/** The active controller's interface to the metadata quorum. `quorum/metadata-quorum.ts` implements it. */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Steps } from '../base/steps.ts';

export interface MetadataLog {
  /** The offset of the next record. Records below it are appended but not necessarily committed. */
  readonly endOffset: Offset;
  /**
   * Appends one batch at `endOffset` and assigns its offsets synchronously. `committed` resolves when the high
   * watermark passes the batch, and rejects if the batch can no longer be committed. Throws if this node is not the
   * leader in `leaderEpoch`.
   */
  append(prepared: PreparedMetadata, leaderEpoch: LeaderEpoch): AppendedMetadata;
  /** Builds the batch to pass to `append`. The work is time-sliced, with a few hundred records in each step. */
  prepare(records: readonly Buffer[]): Steps<PreparedMetadata>;
  readonly kraft: KraftVersion;
}

/** A batch that has no offsets yet. It can be appended only once. */
export interface PreparedMetadata {
  readonly records: readonly Buffer[];
  readonly appendTimestampMs: number;
  readonly batch: Buffer;
}

/** The `kraft.version` feature, whose level is stored in the quorum's control records along with the voter set. */
export interface KraftVersion {
  /** The latest level, whether or not it is committed. */
  readonly level: number;
  /** The ids of the statically configured voters. Empty if the voter set is stored in the log. */
  readonly configuredVoters: readonly number[];
  /** Whether the node is a voter or a recently active observer. */
  isMember(nodeId: number): boolean;
  /**
   * Returns a sentence that says why the quorum cannot be upgraded to `level`. Returns null if the upgrade is possible
   * or the quorum is already at that level.
   */
  problem(level: number): string | null;
  /** Appends the control records that upgrade the quorum. `problem(level)` must be null. */
  raise(level: number): void;
}

export interface AppendedMetadata {
  readonly baseOffset: Offset;
  /** The offset of the last appended record. */
  readonly lastOffset: Offset;
  readonly committed: Promise<void>;
}
