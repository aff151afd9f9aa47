/** What the active controller needs of the metadata quorum; `quorum/metadata-quorum.ts` plugs it in. */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Steps } from '../base/steps.ts';

export interface MetadataLog {
  /** Exclusive end of what is appended, committed or not: the offset of the next record. */
  readonly endOffset: Offset;
  /**
   * Appends one batch at `endOffset`. Offsets are assigned at once; `committed` resolves when the high watermark has passed
   * the batch, and rejects when that cannot happen any more. Throws where this node does not lead `leaderEpoch`.
   */
  append(prepared: PreparedMetadata, leaderEpoch: LeaderEpoch): AppendedMetadata;
  /** What `append` takes. In steps, each of them a few hundred records; the last is the result. */
  prepare(records: readonly Buffer[]): Steps<PreparedMetadata>;
  readonly kraft: KraftVersion;
}

/** One batch without its place in the log; for one `append`. */
export interface PreparedMetadata {
  readonly records: readonly Buffer[];
  readonly appendTimestampMs: number;
  readonly batch: Buffer;
}

/** The quorum's own feature: its level stands in control records beside the voters. */
export interface KraftVersion {
  /** The newest, committed or not. */
  readonly level: number;
  /** Ids of the controllers that the configuration names; empty where the quorum's log does. */
  readonly configuredVoters: readonly number[];
  /** A voter, or an observer that was heard of lately. */
  isMember(nodeId: number): boolean;
  /** Why the quorum cannot be raised to this level, a sentence; null: it can, or has it. */
  problem(level: number): string | null;
  /** Appends what raises it. There must be no problem. */
  raise(level: number): void;
}

export interface AppendedMetadata {
  readonly baseOffset: Offset;
  /** Inclusive. */
  readonly lastOffset: Offset;
  readonly committed: Promise<void>;
}
