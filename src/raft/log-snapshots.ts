/** Loads, writes and deletes snapshots of the metadata log (KIP-630). */

import type { Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Steps } from '../base/steps.ts';
import type { QuorumAt } from './quorum-history.ts';
import type { QuorumLog, SnapshotId } from './quorum-log.ts';
import type { RaftSnapshot } from './raft-listener.ts';
import { readSnapshotFile, type SnapshotContent, SnapshotError, snapshotFileSteps } from './snapshot-file.ts';

/** The metadata state after applying all records below `id.endOffset`. */
export interface StateAt {
  readonly id: SnapshotId;
  readonly lastContainedLogTimestampMs: number;
  /** The records may be generated lazily. */
  readonly records: Iterable<Buffer>;
}

export interface SnapshotRetention {
  readonly maxBytes: number;
  readonly maxMs: number;
}

/**
 * Loads the newest readable snapshot, and returns the offset `from` at which log replay starts. `snapshot` is null if
 * no snapshot exists other than the bootstrap snapshot. Throws SnapshotError if no snapshot covers the records before
 * the log start offset.
 */
export function loadNewestSnapshot(
  log: QuorumLog,
  before: QuorumAt,
  logger: Logger,
): { readonly quorum: QuorumAt; readonly snapshot: RaftSnapshot | null; readonly from: Offset } {
  for (const id of log.snapshotIds()) {
    const content = readUsableSnapshot(log, id, logger);
    if (content === null) continue;
    const quorum = quorumOf(id, content, before);
    if (id.endOffset > 0) return { quorum, snapshot: newSnapshot(id, content, quorum), from: id.endOffset };
    refuseGap(log);
    return { quorum, snapshot: null, from: log.startOffset };
  }
  refuseGap(log);
  return { quorum: before, snapshot: null, from: log.startOffset };
}

function refuseGap({ startOffset }: QuorumLog): void {
  if (startOffset === 0) return;
  throw new SnapshotError(
    `the metadata log starts at offset ${startOffset}, but no complete snapshot covers the earlier records`,
  );
}

/** Returns null for an unreadable snapshot, so that the caller can fall back to an older one or to the whole log. */
function readUsableSnapshot(log: QuorumLog, id: SnapshotId, logger: Logger): SnapshotContent | null {
  try {
    return readSnapshotFile(log.readSnapshot(id));
  } catch (error) {
    logger.warn('skipping an unreadable metadata snapshot', { ...id, reason: String(error) });
    return null;
  }
}

/** Returns the voters and kraft.version that are in effect at the end of a snapshot. */
export function quorumOf(id: SnapshotId, { quorum }: SnapshotContent, before: QuorumAt): QuorumAt {
  return {
    offset: id.endOffset - 1,
    voters: quorum.voters ?? before.voters,
    kraftVersion: quorum.kraftVersion ?? before.kraftVersion,
  };
}

export function newSnapshot(id: SnapshotId, content: SnapshotContent, { kraftVersion }: QuorumAt): RaftSnapshot {
  const { lastContainedLogTimestampMs, records } = content;
  return { id, lastContainedLogTimestampMs, records, kraftVersion };
}

/**
 * Builds a snapshot in time-sliced steps, and writes the file in the last step. Returns false if this snapshot or a
 * newer one already exists.
 */
export function* writeSnapshotOf(
  log: QuorumLog,
  { id, lastContainedLogTimestampMs, records }: StateAt,
  { quorum, nowMs }: { readonly quorum: QuorumAt; readonly nowMs: number },
): Steps<boolean> {
  const isKnown = () => (log.snapshotIds()[0]?.endOffset ?? 0) >= id.endOffset;
  if (isKnown()) return false;
  const { voters, kraftVersion } = quorum;
  const data = yield* snapshotFileSteps({
    epoch: id.epoch,
    nowMs,
    lastContainedLogTimestampMs,
    quorum: kraftVersion > 0 ? { kraftVersion, voters } : {},
    records,
  });
  yield;
  // Check again, because a snapshot from the leader may have been installed in the meantime.
  if (isKnown()) return false;
  log.writeSnapshot(id, data);
  return true;
}

/** Deletes the snapshots that exceed the retention limits, and the records before the oldest remaining snapshot. */
export function deleteOldSnapshots(
  log: QuorumLog,
  retention: SnapshotRetention,
  { highWatermark, nowMs }: { readonly highWatermark: Offset; readonly nowMs: number },
): void {
  for (let ids = log.snapshotIds(); ids.length >= 2; ids = log.snapshotIds()) {
    const tooLarge = retention.maxBytes >= 0 && log.sizeInBytes > retention.maxBytes;
    const tooOld = retention.maxMs >= 0 && nowMs - log.snapshotFacts(ids.at(-1)!).modifiedMs > retention.maxMs;
    if (!tooLarge && !tooOld) return;
    log.deleteOldestSnapshot(highWatermark);
  }
}
