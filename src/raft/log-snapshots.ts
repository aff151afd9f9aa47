/** Snapshots of the quorum's log (KIP-630): which one a replica begins with, what a new one holds, and which may go. */

import type { Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Steps } from '../base/steps.ts';
import type { QuorumAt } from './quorum-history.ts';
import type { QuorumLog, SnapshotId } from './quorum-log.ts';
import type { RaftSnapshot } from './raft-listener.ts';
import { readSnapshotFile, type SnapshotContent, SnapshotError, snapshotFileSteps } from './snapshot-file.ts';

/** The state after everything below `id.endOffset`. */
export interface StateAt {
  readonly id: SnapshotId;
  readonly lastContainedLogTimestampMs: number;
  /** Each may be made when it is asked for. */
  readonly records: Iterable<Buffer>;
}

export interface SnapshotRetention {
  readonly maxBytes: number;
  readonly maxMs: number;
}

/**
 * The newest snapshot that can be read; the log is read from `from` on. `snapshot` is null where there is none but that of formatting.
 * Throws SnapshotError where the log begins behind what no snapshot covers.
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

/** Null for one that cannot be read: an older one, or the whole log, serves as well. */
function readUsableSnapshot(log: QuorumLog, id: SnapshotId, logger: Logger): SnapshotContent | null {
  try {
    return readSnapshotFile(log.readSnapshot(id));
  } catch (error) {
    logger.warn('skipping an unreadable metadata snapshot', { ...id, reason: String(error) });
    return null;
  }
}

/** The voters and the version that hold behind a snapshot. */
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

/** False where there is such a snapshot, or a newer one. The last step writes it. */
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
  // One of the leader's may have come meanwhile.
  if (isKnown()) return false;
  log.writeSnapshot(id, data);
  return true;
}

/** Deletes old snapshots, and the log below those that stay, as far as retention allows. */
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
