/**
 * Retention of one log, in steps (base/steps.ts): thousands of segments take seconds to rename.
 *
 * The log start offset moves first, past everything that is to go. Then the segments below it are removed one per step, oldest first.
 * Between two steps the log is in the same state as after DeleteRecords, so anything may happen to it, and no step relies on an earlier one.
 */
import type { Offset } from '../../base/flavor.ts';
import type { Steps } from '../../base/steps.ts';
import { deletableSegmentCount } from '../cleaner/retention.ts';
import { DELETED_SUFFIX, PRODUCER_SNAPSHOT_SUFFIX, segmentFileName } from '../log-files.ts';
import type { LogState } from '../log-state.ts';
import { snapshotOffsets } from '../recovery/log-loader.ts';
import { roll } from './segment-changes.ts';

/** Listing a folder cannot be divided. In a larger log, snapshots that belong to no segment stay until the next start removes them. */
const LISTED_SEGMENTS_MAX = 1000;

/**
 * Removes what retention no longer keeps; where that is everything, the active segment is closed first. Returns the number of segments.
 * `highWatermark` returns null while nobody serves the log.
 */
export function* deleteOldSegments(log: LogState, highWatermark: () => Offset | null): Steps<number> {
  const paths: string[] = [];
  let count = 0;
  try {
    yield* readTimestamps(log);
    const committed = highWatermark();
    if (log.offline || committed === null) return 0;
    const endOffset = endOfDeletable(log, committed);
    if (endOffset === null) return 0;
    // First the promise, then the files: a reader must not look for what is about to go.
    log.advanceLogStartOffset(endOffset);
    let restartedAt: Offset | null = null;
    while (hasSegmentBelow(log, endOffset)) {
      // Reads in flight may be below the log start offset and must restart. Doing that in each step would starve the reads above it.
      if (restartedAt !== log.logStartOffset) log.truncations++;
      restartedAt = log.logStartOffset;
      count++;
      deleteOldest(log, paths);
      yield;
    }
    if (!log.offline && count + log.segments.count <= LISTED_SEGMENTS_MAX) {
      for (const offset of snapshotOffsets(log.environment.fileSystem, log.directory)) {
        if (offset < log.segments.firstBaseOffset) deleteSnapshot(log, offset, paths);
      }
    }
  } catch (error) {
    log.diskFailed(error);
  } finally {
    log.environment.pendingRemovals.removeFilesLater(paths, log.config.fileDeleteDelayMs);
  }
  return count;
}

/** After a start, the age of a segment is read from its time index when it is first needed, and then kept. */
function* readTimestamps(log: LogState): Steps<void> {
  const { cleanupPolicy, retentionMs } = log.config;
  if (!cleanupPolicy.delete || retentionMs < 0) return;
  const nowMs = log.environment.clock.nowMs();
  for (let index = 0; !log.offline && index + 1 < log.segments.count; index++) {
    const segments = log.segments.all();
    if (segments[index + 1]!.baseOffset <= log.logStartOffset) continue;
    if (nowMs - segments[index]!.largestTimestampMs <= retentionMs) return;
    yield;
  }
}

/** The base offset of the first segment that stays; null when all stay. */
function endOfDeletable(log: LogState, highWatermark: Offset): Offset | null {
  const count = deletableSegmentCount({
    segments: log.segments.all(),
    config: log.config,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    // A quorum commits by its majority, maybe before the write here has ended.
    highWatermark: Math.min(highWatermark, log.writer.writtenEndOffset),
    nowMs: log.environment.clock.nowMs(),
  });
  if (count === log.segments.count) roll(log);
  // The roll fails on a full disk, and the active segment stays then.
  const deletable = Math.min(count, log.segments.count - 1);
  return deletable === 0 ? null : log.segments.all()[deletable]!.baseOffset;
}

function hasSegmentBelow(log: LogState, endOffset: Offset): boolean {
  const next = log.segments.all()[1];
  if (log.offline || next === undefined) return false;
  // A truncation may have moved the other two back since `endOffset` was chosen.
  return next.baseOffset <= Math.min(endOffset, log.logStartOffset, log.writer.writtenEndOffset);
}

function deleteOldest(log: LogState, paths: string[]): void {
  const segment = log.segments.takeOldest(1)[0]!;
  log.abortCleaning();
  log.sizeInBytes -= segment.size;
  log.writer.forgetSegment(segment);
  paths.push(...segment.renameToDeleted());
  deleteSnapshot(log, segment.baseOffset, paths);
}

function deleteSnapshot(log: LogState, offset: Offset, paths: string[]): void {
  const { fileSystem } = log.environment;
  const path = `${log.directory}/${segmentFileName(offset, PRODUCER_SNAPSHOT_SUFFIX)}`;
  if (!fileSystem.exists(path)) return;
  fileSystem.rename(path, path + DELETED_SUFFIX);
  paths.push(path + DELETED_SUFFIX);
}
