/**
 * Applies retention to one log in time-sliced steps (base/steps.ts), because renaming thousands of segments takes
 * seconds.
 *
 * The log start offset first advances past everything to be deleted. The segments below it are then removed one per
 * step, oldest first. Between steps the log is in the same state as after DeleteRecords, so any other operation may
 * run, and no step relies on an earlier one. The log also stays in that state if another program has a segment's file
 * open, until a later retention check can rename it.
 */
import type { Offset } from '../../base/flavor.ts';
import type { Steps } from '../../base/steps.ts';
import { deletableSegmentCount } from '../cleaner/retention.ts';
import { DELETED_SUFFIX, PRODUCER_SNAPSHOT_SUFFIX, segmentFileName } from '../log-files.ts';
import type { LogState } from '../log-state.ts';
import { snapshotOffsets } from '../producers/producer-rebuild.ts';
import { isHeldOpen, isShortage } from '../storage-error.ts';
import { Renames } from './renames.ts';
import { roll } from './segment-changes.ts';

/**
 * Retention looks for orphaned producer snapshots only in logs with at most this many segments, because listing a
 * folder cannot be time-sliced. A larger log keeps such snapshots until the next start.
 */
const LISTED_SEGMENTS_MAX = 1000;

/**
 * Deletes the segments that exceed the retention settings. If all of them do, the log is rolled first. Returns the
 * number of deleted segments. `highWatermark` returns null while the log is not being served.
 */
export function* deleteOldSegments(log: LogState, highWatermark: () => Offset | null): Steps<number> {
  const paths: string[] = [];
  let count = 0;
  try {
    yield* readTimestamps(log);
    const committed = highWatermark();
    if (log.offline || committed === null || log.holes.length > 0) return 0;
    const endOffset = endOfDeletable(log, committed);
    if (endOffset === null) return 0;
    // Advance the log start offset first, so that no reader tries to read the files that are being deleted.
    log.advanceLogStartOffset(endOffset);
    let restartedAt: Offset | null = null;
    while (hasSegmentBelow(log, endOffset)) {
      // A read in flight may be below the new log start offset, so all reads must restart. Restart them only when that
      // offset has changed. If they restarted in every step, reads at higher offsets might never finish.
      if (restartedAt !== log.logStartOffset) log.truncations++;
      restartedAt = log.logStartOffset;
      if (!deleteOldest(log, paths)) break;
      count++;
      yield;
    }
    if (!log.offline && count + log.segments.count <= LISTED_SEGMENTS_MAX) deleteOrphanedSnapshots(log, paths);
  } catch (error) {
    log.diskFailed(error);
  } finally {
    finishDeletion(log, paths);
  }
  return count;
}

/**
 * Deletes the inactive segments that end at or before `offset`, together with the producer snapshots below the new
 * first segment, and advances the log start offset to that segment. Returns the number of deleted segments.
 */
export function deleteSegmentsBefore(log: LogState, offset: Offset): number {
  if (log.offline) return 0;
  const endOffset = log.segments.floor(Math.min(offset, log.writer.writtenEndOffset)).baseOffset;
  if (endOffset === log.segments.firstBaseOffset) return 0;
  log.truncations++;
  // Advance the log start offset first, so that no reader tries to read the files that are being deleted.
  log.advanceLogStartOffset(endOffset);

  const paths: string[] = [];
  let count = 0;
  try {
    while (hasSegmentBelow(log, endOffset) && deleteOldest(log, paths)) count++;
    deleteOrphanedSnapshots(log, paths);
  } catch (error) {
    log.diskFailed(error);
  }
  finishDeletion(log, paths);
  return count;
}

/**
 * The checkpoint keeps the log start offset until the folder is synced, and meanwhile a start would empty a folder that was
 * restored from an older copy. A log may never become idle, so the sync does not wait for that.
 */
function finishDeletion(log: LogState, paths: readonly string[]): void {
  log.environment.pendingRemovals.removeFilesLater(paths, log.config.fileDeleteDelayMs);
  if (paths.length > 0) log.environment.folderSyncs.add(log);
}

/**
 * Loads the largest timestamps that time-based retention needs, one segment per step. After start-up, a segment's
 * largest timestamp is read from its time index on first use and is then cached.
 */
function* readTimestamps(log: LogState): Steps<void> {
  const { cleanupPolicy, retentionMs } = log.config;
  if (!cleanupPolicy.delete || retentionMs < 0) return;
  const nowMs = log.environment.clock.nowMs();
  for (let index = 0; !log.offline && index + 1 < log.segments.count; index++) {
    const segments = log.segments.all();
    if (segments[index + 1]!.baseOffset <= log.logStartOffset) continue;
    const addedAgeMs = log.addedAgeMs(segments[index + 1]!.baseOffset - 1);
    const newestMs = Math.max(segments[index]!.largestTimestampMs, log.loadedAtMs(segments[index]!));
    if (nowMs - newestMs + addedAgeMs <= retentionMs) return;
    yield;
  }
}

/** Returns the base offset of the first segment to keep, or null if no segment can be deleted. */
function endOfDeletable(log: LogState, highWatermark: Offset): Offset | null {
  const count = deletableSegmentCount({
    segments: log.segments.all(),
    config: log.config,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    // A raft quorum commits records once a majority has them, so the high watermark may be ahead of the local file.
    highWatermark: Math.min(highWatermark, log.writer.writtenEndOffset),
    nowMs: log.environment.clock.nowMs(),
    addedAgeMs: (offset) => log.addedAgeMs(offset),
    loadedAtMs: (segment) => log.loadedAtMs(segment),
  });
  if (count === log.segments.count) roll(log);
  // On a full disk the roll fails, and the active segment is then not deleted.
  const deletable = Math.min(count, log.segments.count - 1);
  return deletable === 0 ? null : log.segments.all()[deletable]!.baseOffset;
}

function hasSegmentBelow(log: LogState, endOffset: Offset): boolean {
  const next = log.segments.all()[1];
  if (log.offline || next === undefined) return false;
  // A truncation may have lowered the log start offset and the written end offset since `endOffset` was chosen.
  return next.baseOffset <= Math.min(endOffset, log.logStartOffset, log.writer.writtenEndOffset);
}

/**
 * Returns false if the segment stays in the log. It leaves the log only after the renames, because the checkpoint omits
 * a log start offset that the first segment's name implies. It does so once the folder has been synced.
 */
function deleteOldest(log: LogState, paths: string[]): boolean {
  const { fileSystem } = log.environment;
  const segment = log.segments.all()[0]!;
  const renames = new Renames(fileSystem);
  let failure: unknown = null;
  log.abortCleaning();
  try {
    renames.changeSuffix(segment.paths, { from: '', to: DELETED_SUFFIX });
  } catch (error) {
    failure = error;
  }
  if (isHeldOpen(fileSystem, failure) || isShortage(failure)) {
    renames.undo();
    if (isShortage(failure)) throw failure;
    log.postponed('deletion of a segment', failure);
    return false;
  }

  segment.markDeleted();
  log.segments.dropOldest();
  log.sizeInBytes -= segment.size;
  log.writer.forgetSegment(segment);
  log.writer.addUnsyncedPath(log.directory);
  if (failure !== null) throw failure;
  log.heldWork?.delete('deletion of a segment');
  paths.push(...renames.newPaths);
  deleteSnapshot(log, segment.baseOffset, paths);
  return true;
}

function deleteOrphanedSnapshots(log: LogState, paths: string[]): void {
  for (const offset of snapshotOffsets(log.environment.fileSystem, log.directory)) {
    if (offset < log.segments.firstBaseOffset) deleteSnapshot(log, offset, paths);
  }
}

/** A snapshot that another program has open stays, as after a crash, until a later deletion or start removes it. */
export function deleteSnapshot(log: LogState, offset: Offset, paths: string[]): void {
  const { fileSystem } = log.environment;
  const path = `${log.directory}/${segmentFileName(offset, PRODUCER_SNAPSHOT_SUFFIX)}`;
  if (!fileSystem.exists(path)) return;
  try {
    fileSystem.rename(path, path + DELETED_SUFFIX, 'brief');
    paths.push(path + DELETED_SUFFIX);
  } catch (error) {
    if (!isHeldOpen(fileSystem, error)) throw error;
  }
}
