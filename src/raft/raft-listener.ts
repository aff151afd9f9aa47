/** The interface through which the quorum reports committed records and leader changes. */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { SnapshotId } from './quorum-log.ts';
import type { LeaderView } from './quorum-view.ts';

/** A committed batch; `records` is empty for control batches. */
export interface RaftBatch {
  readonly baseOffset: Offset;
  /** The offset of the batch's last record. */
  readonly lastOffset: Offset;
  readonly leaderEpoch: LeaderEpoch;
  readonly appendTimestampMs: number;
  /** Encoded records. */
  readonly records: readonly Buffer[];
  readonly kraftVersion?: number;
}

export interface RaftSnapshot {
  readonly id: SnapshotId;
  readonly lastContainedLogTimestampMs: number;
  readonly records: readonly Buffer[];
  readonly kraftVersion: number;
}

export interface RaftListener {
  handleSnapshot(snapshot: RaftSnapshot): Promise<void>;
  handleCommit(batches: readonly RaftBatch[]): Promise<void>;
  /**
   * Called when this replica is the leader of `leaderEpoch` and has delivered everything that was committed earlier.
   * The listener must not wait here for the delivery of records that it appends, because delivery resumes only after
   * this call has completed.
   */
  handleLeadership(leaderEpoch: LeaderEpoch): Promise<void>;
  /**
   * Called synchronously when this replica loses the leadership. Nothing may be appended afterwards.
   * `deliveredEndOffset` is the end offset of the batches passed to `handleCommit`. It may be below the high watermark.
   */
  handleLeadershipLost(deliveredEndOffset: Offset): void;
  /** Called synchronously when the leader changes or becomes unknown. */
  handleLeaderChange(leader: LeaderView): void;
}
