/** Checks whether a follower's log has diverged from the leader's, or needs a snapshot (KIP-595, KIP-630). */
import type { EpochEnd, QuorumLogView, SnapshotId } from './quorum-log.ts';
import type { FetchRequest } from './raft-message.ts';

export type FetchPosition =
  | { readonly kind: 'valid' }
  /** The follower must truncate its log to `end`. */
  | { readonly kind: 'diverging'; readonly end: EpochEnd }
  /** The records that the follower needs have been deleted, so it must fetch the snapshot. */
  | { readonly kind: 'snapshot'; readonly snapshotId: SnapshotId };

export function fetchPosition(log: QuorumLogView, { fetchOffset, lastFetchedEpoch }: FetchRequest): FetchPosition {
  if (fetchOffset === 0 && log.startOffset === 0) return { kind: 'valid' };
  const snapshotIds = log.snapshotIds();
  // Find the snapshot that ends where the log starts. Even older snapshots may still exist, and they are ignored.
  const oldest = snapshotIds.findLast(({ endOffset }) => endOffset >= log.startOffset);
  const newest = snapshotIds[0];
  const isGone =
    oldest !== undefined &&
    (fetchOffset < log.startOffset ||
      (fetchOffset === log.startOffset && lastFetchedEpoch !== oldest.epoch) ||
      lastFetchedEpoch < oldest.epoch);
  if (isGone && newest !== undefined) return { kind: 'snapshot', snapshotId: newest };
  const end = log.endOffsetForEpoch(lastFetchedEpoch);
  if (end !== null && end.leaderEpoch === lastFetchedEpoch && fetchOffset <= end.endOffset) return { kind: 'valid' };
  return { kind: 'diverging', end: end ?? { leaderEpoch: 0, endOffset: log.startOffset } };
}
