/** Rolls a log and removes its segments and their producer snapshots. Retention is in segment-deletion.ts. */

import type { Offset } from '../../base/flavor.ts';
import type { Long } from '../../base/long.ts';
import { PRODUCER_SNAPSHOT_SUFFIX, segmentFileName } from '../log-files.ts';
import type { LogState } from '../log-state.ts';
import { snapshotOffsets } from '../producers/producer-rebuild.ts';
import { encodeProducerSnapshot, keepRecentSnapshot } from '../producers/producer-snapshot.ts';
import { rollJitterMs } from '../recovery/log-loader.ts';
import { isAfterWideGap, LogSegment } from './log-segment.ts';

/** The largest log that a start may have to scan for its producer state after a clean stop and a power loss. */
const RESCANNED_BYTES_MAX = 1_048_576;

export function rollIfNeeded(
  log: LogState,
  sizeInBytes: number,
  maxTimestampMs: Long,
  firstOffset: Offset,
  lastOffset: Offset,
  nowMs: number,
): void {
  const { active } = log.segments;
  if (!active.shouldRoll(log.config, sizeInBytes, maxTimestampMs, lastOffset, nowMs, activeAgeMs(log))) {
    keepRecentSnapshot(log.producerState, log.logEndOffset, sizeInBytes);
    return;
  }
  // A follower may receive records after an offset gap. The new segment normally starts before the gap, so that
  // recovery does not mistake the gap for lost records. If the gap is too wide for the indexes' relative offsets, the
  // segment starts after the gap.
  const isTooWide = isAfterWideGap(log.logEndOffset, lastOffset);
  rollTo(log, isTooWide ? firstOffset : log.logEndOffset, nowMs, () => log.writer.sync());
  // Recovery assumes that such a wide gap is legitimate. The data before the gap must therefore be durable before any
  // data after the gap is written.
  if (isTooWide) log.writer.syncBefore(log.segments.active);
}

/**
 * Closes the active segment and starts a new one at logEndOffset. Does nothing if the active segment is empty. Retention
 * and resets roll hundreds of logs at once, so the sync waits for its turn.
 */
export function roll(log: LogState): void {
  if (log.offline || log.segments.active.size === 0) return;
  try {
    rollTo(log, log.logEndOffset, log.environment.clock.nowMs(), () => log.environment.folderSyncs.add(log));
  } catch (error) {
    log.diskFailed(error);
  }
}

/** Returns how much older the active segment is than its first timestamp says. It is negative for an old seed. */
function activeAgeMs(log: LogState): number {
  const { active } = log.segments;
  const loadedAtMs = log.loadedAtMs(active);
  const beforeLoadMs = loadedAtMs > 0 ? Math.max(0, loadedAtMs - active.firstTimestampMs) : 0;
  return log.addedAgeMs(active.baseOffset) - beforeLoadMs;
}

/** Rolls if the active segment is older than `segment.ms`, without waiting for the next append. */
export function rollIfAged(log: LogState): void {
  const { active } = log.segments;
  const nowMs = log.environment.clock.nowMs();
  try {
    if (active.isTimeToRoll(log.config, nowMs, nowMs, activeAgeMs(log))) roll(log);
  } catch (error) {
    log.diskFailed(error);
  }
}

function rollTo(log: LogState, baseOffset: Offset, nowMs: number, sync: () => unknown): void {
  const previous = log.segments.active;
  // This block is safe to retry if it fails, because the active segment has not changed yet.
  if (previous.size > 0) {
    previous.becomeInactive();
    // Sync the transaction index before the next segment is created. If a crash lost some of its entries, nothing
    // would detect the loss, and aborted records would be exposed. The other indexes need no sync yet, because
    // missing data in them is detected.
    const transactionIndexPath = previous.transactionIndex.path;
    for (const path of previous.persistIndexes()) {
      if (path === transactionIndexPath) log.environment.files.sync(path);
      else log.writer.addUnsyncedPath(path);
    }
    // The index may have been written while the log was idle, by a sync that has not finished.
    if (log.writer.awaitsSync(transactionIndexPath)) log.environment.files.sync(transactionIndexPath);
    takeProducerSnapshot(log, { needsSync: true });
    log.producerState.forgetRecentSnapshots();
  }
  beginSegment(log, baseOffset, nowMs);
  log.writer.rolledTo(log.segments.active);
  if (previous.size > 0) previous.unloadIndexes();
  else removeSegments(log, [log.segments.takeEmpty(previous)]);
  // Sync the previous segment after its queued writes. If the sync fails, the writer notifies the log directory.
  if (previous.size > 0) {
    log.writer
      .drained()
      .then(sync)
      .catch(() => {});
  }
}

export function beginSegment(log: LogState, baseOffset: Offset, nowMs: number): void {
  const segment = new LogSegment({
    fileSystem: log.environment.fileSystem,
    files: log.environment.files,
    directory: log.directory,
    baseOffset,
    existingSize: null,
    nowMs,
    rollJitterMs: rollJitterMs(log.config, log.environment.random),
  });
  log.segments.add(segment);
  log.writer.addUnsyncedSegment(segment);
  log.fileCreated();
}

/** Removes segments newest first, so that a crash leaves a shorter log rather than one with a hole. */
export function removeSegments(log: LogState, segments: readonly LogSegment[]): void {
  for (const segment of [...segments].reverse()) {
    log.writer.forgetSegment(segment);
    segment.remove();
  }
  // Make the removal durable before an earlier segment is truncated. Otherwise a power loss could bring back the
  // removed segments while the truncation persists, which would leave a hole.
  if (segments.length > 0) log.writer.syncDirectoryNow(log.directory);
}

export function removeSnapshots(log: LogState, condition: (offset: Offset) => boolean): void {
  const { fileSystem } = log.environment;
  for (const offset of snapshotOffsets(fileSystem, log.directory)) {
    if (condition(offset)) fileSystem.remove(snapshotPath(log, offset));
  }
}

/**
 * Whether a power loss may tear the snapshot of a closing log without harm. Ottla and Apache Kafka both detect a torn
 * snapshot by its checksum, delete it and scan the log instead. That scan cannot find a producer whose records were
 * deleted, so the snapshot must have no producers. It must also not start from an earlier segment's snapshot, because
 * compaction may have removed the markers of the transactions that are open in it.
 */
export function isSnapshotDispensable(log: LogState): boolean {
  return log.producerState.producerCount === 0 && log.segments.count === 1 && log.sizeInBytes <= RESCANNED_BYTES_MAX;
}

const snapshotPath = (log: LogState, offset: Offset): string =>
  `${log.directory}/${segmentFileName(offset, PRODUCER_SNAPSHOT_SUFFIX)}`;

export interface SnapshotOptions {
  /** Whether the next sync must make the snapshot durable. */
  readonly needsSync: boolean;
  /**
   * The snapshot of an idle log is replaced by the next one, unless a segment has begun at its offset. No recovery
   * needs it, because the producer state is rebuilt from the start of a segment after a crash.
   */
  readonly isIdle?: boolean;
}

/** Writes `<logEndOffset>.snapshot`. */
export function takeProducerSnapshot(log: LogState, { needsSync, isIdle = false }: SnapshotOptions): void {
  if (log.producerState.mapEndOffset <= log.producerState.snapshotOffset) return;
  if (log.idleSnapshotOffset > log.segments.active.baseOffset) {
    log.environment.fileSystem.remove(snapshotPath(log, log.idleSnapshotOffset));
  }
  log.idleSnapshotOffset = isIdle ? log.logEndOffset : -1;
  const path = snapshotPath(log, log.logEndOffset);
  log.environment.fileSystem.writeFile(path, encodeProducerSnapshot(log.producerState.producers()));
  if (needsSync) log.writer.addUnsyncedPath(path);
  log.producerState.snapshotOffset = log.logEndOffset;
}
