/**
 * Truncates a follower's log where it diverges from the leader's, or resets it to a new start offset. The recovery
 * point is lowered before any data is removed, and the removal is durable before new records replace the old ones.
 *
 * If disk space or file descriptors have run out, nothing is truncated. The call rejects with an error that satisfies
 * `isPostponed`, and the caller can retry. For the metadata log, the call instead waits until the truncation succeeds.
 */
import { assert } from '../base/assert.ts';
import type { Offset } from '../base/flavor.ts';
import { sleep } from '../base/sleep.ts';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import { DELETED_SUFFIX, LOG_SUFFIX, segmentFileName } from './log-files.ts';
import type { LogState } from './log-state.ts';
import type { AcknowledgedBounds } from './log-types.ts';
import { rebuildProducerState } from './producers/producer-rebuild.ts';
import { type SaveSteps, writeSave } from './saved-records.ts';
import type { LogSegment } from './segment/log-segment.ts';
import { beginSegment, removeSegments, removeSnapshots } from './segment/segment-changes.ts';
import { asStorageError, StorageError } from './storage-error.ts';

const RETRY_MS = 500;

/** Identifies each log's last save, so that the retries of a postponed truncation do not repeat it. */
const lastSaves = new WeakMap<LogState, string>();

/** Implements `PartitionLog.saveRecordsFrom`. */
export async function saveRecordsFrom(log: LogState, offset: Offset, bounds: AcknowledgedBounds): Promise<void> {
  const fileSize = (segment: LogSegment): number =>
    log.holes.find((hole) => hole.segment === segment)?.fileSize ?? segment.size;
  await log.writer.drained();
  while (!log.offline) {
    const firstOrdinary = log.leaderEpochs.entries().find(({ epoch }) => epoch >= bounds.ordinarySinceEpoch);
    const startOffset = Math.max(offset, log.logStartOffset);
    const endOffset = Math.max(bounds.highWatermark, firstOrdinary?.startOffset ?? log.logEndOffset);
    const identity = `${log.truncations}:${startOffset}:${endOffset}`;
    if (startOffset >= endOffset || lastSaves.get(log) === identity) return;

    try {
      const parts = [...log.segments.closedFrom(startOffset), log.segments.active]
        .filter((segment) => fileSize(segment) > 0 && segment.baseOffset < endOffset)
        .map((segment) => ({
          segment,
          from: segment.baseOffset < startOffset ? segment.positionBefore(startOffset) : 0,
          to: fileSize(segment),
        }));
      const steps = writeSave(log, { cause: `epoch-${bounds.leaderEpoch}`, parts, startOffset, endOffset });
      if (await runWhileUnchanged(log, steps)) lastSaves.set(log, identity);
    } catch (error) {
      if (!log.offline) log.diskFailed(error);
      throw log.writer.failure ?? asStorageError(error);
    }
  }
}

/** Returns false if the log went offline, or if retention or compaction removed segments that the steps may read. */
async function runWhileUnchanged(log: LogState, steps: SaveSteps): Promise<boolean> {
  const { truncations } = log;
  for (const step of steps) {
    await (step?.runAsync() ?? new Promise<void>((resolve) => log.environment.endOfIteration(resolve)));
    if (log.offline || log.truncations !== truncations) return false;
  }
  return true;
}

/**
 * Removes all records from `offset` on, including the whole batch that contains `offset`. If `offset` is the log end
 * offset, this only drops a leader epoch that starts there and has no records. Such an epoch would otherwise conflict
 * with the leader's epochs forever. The caller must not append until the truncation completes. Rejects with
 * StorageError.
 */
export async function truncateTo(log: LogState, offset: Offset): Promise<void> {
  assert(offset >= 0, `cannot truncate to negative offset ${offset}`);
  await log.writer.drained();
  if (offset >= log.logEndOffset) {
    assertOnline(log);
    log.leaderEpochs.truncateFromEnd(offset);
    return;
  }

  const prepare = () => {
    lowerRecoveryPoint(log, offset);
    log.environment.lowerCleanerOffset(log.name, offset);
    if (offset <= log.segments.firstBaseOffset) tryNewSegment(log, offset);
    else tryHandles(log, log.segments.closedFrom(offset - 1)[0] ?? log.segments.active);
  };

  await change(log, prepare, () => {
    if (offset <= log.segments.firstBaseOffset) {
      resetLog(log, offset);
      return;
    }

    log.abortCleaning();
    const nowMs = log.environment.clock.nowMs();
    removeSegments(log, log.segments.takeFrom(offset));
    const active = log.segments.active;
    const nextOffset = active.truncateTo(offset, nowMs);
    log.writer.addUnsyncedSegment(active);
    log.writer.addUnsyncedPath(log.directory);

    ended(log, nextOffset);
    log.leaderEpochs.truncateFromEnd(nextOffset);
    removeSnapshots(log, (snapshot) => snapshot > nextOffset);
    rebuildProducerState(log.producerState, log.segments.all(), log.logStartOffset, nextOffset, {
      environment: log.environment,
      directory: log.directory,
      nowMs,
    });
    log.writer.truncated(nextOffset);
  });

  // Make the truncation durable before new records are appended. Otherwise a power loss could leave old, truncated
  // records in the file after the new records.
  await log.writer.sync();
}

/** Empties the log, and sets its start and end offsets to `offset`. Rejects with StorageError. */
export async function truncateFullyAndStartAt(log: LogState, offset: Offset): Promise<void> {
  await log.writer.drained();
  const prepare = () => {
    lowerRecoveryPoint(log, Math.min(offset, log.segments.firstBaseOffset));
    log.environment.lowerCleanerOffset(log.name, offset);
    tryNewSegment(log, offset);
  };
  await change(log, prepare, () => resetLog(log, offset));
  await log.writer.sync();
}

function resetLog(log: LogState, offset: Offset): void {
  log.abortCleaning();
  const isLower = offset < log.logStartOffset;
  removeSegments(log, log.segments.takeAll());
  removeSnapshots(log, () => true);
  log.producerState.clear(offset);
  log.leaderEpochs.clear();
  log.logStartOffset = offset;
  beginSegment(log, offset, log.environment.clock.nowMs());
  ended(log, offset);
  log.writer.restarted(offset);
  // If the log start offset was lowered, checkpoint it immediately. The old, higher value would hide new records after
  // a crash. A checkpoint that is too low is harmless for a while, so a raised offset can wait.
  if (isLower) log.environment.checkpointNow('now');
  else log.environment.logStartOffsetAdvanced(log.topicPartition);
}

function ended(log: LogState, logEndOffset: Offset): void {
  log.truncations++;
  log.holes = log.holes.filter(({ segment }) => segment.keepsIndexFiles && log.segments.all().includes(segment));
  log.tail.clear();
  log.tail.written(logEndOffset);
  log.logEndOffset = logEndOffset;
  log.sizeInBytes = log.segments.sizeInBytes;
  if (log.logStartOffset > logEndOffset) log.logStartOffset = logEndOffset;
  log.savedLogStartOffset = Math.min(log.savedLogStartOffset, log.logStartOffset);
  // The log ends before the requested offset if that was inside a batch or a gap.
  log.environment.lowerCleanerOffset(log.name, logEndOffset, 'now');
}

/**
 * Lowers the recovery point to the truncation offset. A higher recovery point would make crash recovery skip the
 * records that are appended next.
 */
function lowerRecoveryPoint(log: LogState, offset: Offset): void {
  if (log.writer.flushedEndOffset <= offset) return;
  log.writer.lowerFlushedEndOffset(offset, () => log.environment.checkpointNow());
}

/**
 * Checks that there is disk space for a new segment file by writing and removing a small test file. If a crash leaves
 * the test file behind, the next start removes it.
 */
function tryNewSegment(log: LogState, offset: Offset): void {
  const { fileSystem } = log.environment;
  const path = `${log.directory}/${segmentFileName(offset, LOG_SUFFIX)}${DELETED_SUFFIX}`;
  try {
    fileSystem.writeFile(path, 'room');
  } finally {
    fileSystem.remove(path);
  }
}

/** Checks that two file descriptors are available: one for the truncated file, and one for other reads and syncs. */
function tryHandles(log: LogState, segment: LogSegment): void {
  const { files, fileSystem } = log.environment;
  files.acquire(segment.file);
  try {
    fileSystem.list(log.directory);
  } finally {
    files.release(segment.file);
  }
}

function assertOnline(log: LogState): void {
  if (log.offline) throw log.writer.failure ?? new StorageError(`${log.name} is closed`);
}

/**
 * Runs `prepare` and then `act`. `prepare` may fail for lack of disk space or file descriptors. There is no await
 * between the two calls, so the resources that `prepare` checked are still available to `act`.
 */
async function change(log: LogState, prepare: () => void, act: () => void): Promise<void> {
  for (;;) {
    assertOnline(log);
    const refusal = attempt(log, prepare);
    if (refusal === null) break;
    if (log.topicPartition.topic !== CLUSTER_METADATA_TOPIC) throw refusal;
    await sleep(log.environment.timer, RETRY_MS);
  }
  try {
    act();
  } catch (error) {
    log.writer.fail(error);
    throw log.writer.failure ?? error;
  }
}

/** Returns null if `prepare` succeeded, or the error if it failed for lack of disk space or file descriptors. */
function attempt(log: LogState, prepare: () => void): StorageError | null {
  try {
    prepare();
    return null;
  } catch (error) {
    log.diskFailed(error);
    if (log.writer.failure !== null) throw log.writer.failure;
    return asStorageError(error);
  }
}
