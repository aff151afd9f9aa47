/** The operations that the cleaner performs on a log: finding the range to compact, and swapping in the result. */
import { assert } from '../../base/assert.ts';
import type { Offset } from '../../base/flavor.ts';
import type { LogState } from '../log-state.ts';
import { LogSegment } from '../segment/log-segment.ts';
import { deleteSnapshot } from '../segment/segment-deletion.ts';
import { isHeld } from '../storage-error.ts';
import { type CleanablePart, cleanablePart as findCleanablePart } from './cleanable-part.ts';
import type { CleanedGroup, CompactionSegment } from './compaction.ts';
import { PostponedSwap, swapCleanedSegment } from './segment-swap.ts';

/** Returns the range that can be compacted. `checkpointOffset` is where the last compaction ended, or null. */
export function cleanablePart(
  log: LogState,
  checkpointOffset: Offset | null,
  highWatermark: Offset,
): CleanablePart | null {
  if (log.offline || log.cleaningPauses > 0 || log.holes.length > 0) return null;
  try {
    return findCleanablePart({
      segments: log.segments,
      config: log.config,
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      lastStableOffset: log.lastStableOffset(highWatermark),
      checkpointOffset,
      nowMs: log.environment.clock.nowMs(),
      addedAgeMs: (offset) => log.addedAgeMs(offset),
      loadedAtMs: (segment) => log.loadedAtMs(segment),
    });
  } catch (error) {
    log.diskFailed(error);
    return null;
  }
}

/** Describes the segments below `firstUncleanableOffset` for a compaction job. */
export function compactionSegments(log: LogState, firstUncleanableOffset: Offset): CompactionSegment[] {
  return log.segments
    .all()
    .filter(({ baseOffset }) => baseOffset < firstUncleanableOffset)
    .map(({ baseOffset, size, offsetIndex, timeIndex }) => ({
      baseOffset,
      sizeInBytes: size,
      offsetIndexSize: offsetIndex.fileSize(),
      timeIndexSize: timeIndex.fileSize(),
    }));
}

/** Implements `PartitionLog.replaceSegments`. */
export function replaceSegments(log: LogState, group: CleanedGroup): 'held' | undefined {
  if (log.offline) return;
  const { fileSystem, files, pendingRemovals } = log.environment;
  const bases = new Set(group.replacedBaseOffsets);
  const replaced = log.segments.all().filter(({ baseOffset }) => bases.has(baseOffset));
  assert(replaced.length === bases.size, 'the cleaned segments must still be in the log');
  const endOffset = log.segments.closedFrom(group.replacedBaseOffsets[bases.size - 1]!)[1]?.baseOffset;

  try {
    const paths = swapCleanedSegment({
      fileSystem,
      directory: log.directory,
      baseOffset: group.baseOffset,
      replaced,
      syncDirectory: () => log.writer.syncDirectoryNow(log.directory),
    });
    const segment = new LogSegment({
      fileSystem,
      files,
      directory: log.directory,
      baseOffset: group.baseOffset,
      existingSize: group.sizeInBytes,
      nowMs: log.environment.clock.nowMs(),
      rollJitterMs: 0,
    });

    for (const old of replaced) log.writer.forgetSegment(old);
    log.segments.replace(replaced, segment);
    log.writer.addUnsyncedPath(log.directory);
    log.environment.logChanged(log.topicPartition);

    // Make any read in flight restart, so that it does not combine records from before the swap with the new
    // transaction index.
    log.truncations++;
    log.tail.dropBelow(endOffset ?? log.segments.active.baseOffset);
    log.sizeInBytes = log.segments.sizeInBytes;

    for (const { baseOffset } of replaced.slice(1)) deleteSnapshot(log, baseOffset, paths);
    pendingRemovals.removeFilesLater(paths, log.config.fileDeleteDelayMs);
  } catch (error) {
    if (!(error instanceof PostponedSwap)) {
      log.writer.fail(error);
      return;
    }

    // Abort the whole compaction, which also discards the output for later segments.
    log.abortCleaning();
    if (isHeld(error.cause)) {
      log.postponed('compaction', error.cause);
      return 'held';
    }
    log.diskFailed(error.cause);
  }
  return;
}
