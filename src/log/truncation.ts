/**
 * Cutting a log: where a follower had something else than its leader, or begins anew behind it. The recovery point goes back
 * before anything is cut, and what was cut is gone from the disk before anything takes its place.
 *
 * Where room or a file handle is missing nothing is cut: the call rejects (`isPostponed`), and can be made again. Only the quorum's log
 * waits until it can be cut.
 */
import { assert } from '../base/assert.ts';
import type { Offset } from '../base/flavor.ts';
import { sleep } from '../base/sleep.ts';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import { DELETED_SUFFIX, LOG_SUFFIX, segmentFileName } from './log-files.ts';
import type { LogState } from './log-state.ts';
import { rebuildProducerState } from './recovery/log-loader.ts';
import type { LogSegment } from './segment/log-segment.ts';
import { beginSegment, removeSegments, removeSnapshots } from './segment/segment-changes.ts';
import { asStorageError, StorageError } from './storage-error.ts';

const RETRY_MS = 500;

/**
 * Removes everything from `offset` on, together with the front of a batch that holds it. At the log end only an epoch
 * goes that began there and has no record: it would contradict the leader for ever. Nothing may be appended until it is
 * done. Rejects with StorageError.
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
    if (offset <= log.segments.firstBaseOffset) tryNewSegment(log, offset);
    else tryHandles(log, log.segments.closedFrom(offset - 1)[0] ?? log.segments.active);
  };
  await change(log, prepare, () => {
    if (offset <= log.segments.firstBaseOffset) {
      startAnew(log, offset);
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
  // What was cut must not come back after a power loss, behind records that took its place.
  await log.writer.sync();
}

/** Empties the log; its start and end are `offset`. Rejects with StorageError. */
export async function truncateFullyAndStartAt(log: LogState, offset: Offset): Promise<void> {
  await log.writer.drained();
  const prepare = () => {
    lowerRecoveryPoint(log, Math.min(offset, log.segments.firstBaseOffset));
    tryNewSegment(log, offset);
  };
  await change(log, prepare, () => startAnew(log, offset));
  await log.writer.sync();
}

function startAnew(log: LogState, offset: Offset): void {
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
  // A log start offset that is lower than the log's beginning may stay for a while, a higher one would hide what is appended.
  if (isLower) log.environment.checkpointNow();
  else log.environment.logStartOffsetAdvanced(log.topicPartition);
}

function ended(log: LogState, logEndOffset: Offset): void {
  log.truncations++;
  log.tail.clear();
  log.tail.written(logEndOffset);
  log.logEndOffset = logEndOffset;
  log.sizeInBytes = log.segments.sizeInBytes;
  if (log.logStartOffset > logEndOffset) log.logStartOffset = logEndOffset;
  log.savedLogStartOffset = Math.min(log.savedLogStartOffset, log.logStartOffset);
  log.environment.logTruncated(log.name, logEndOffset);
}

/** A recovery point beyond the cut would make the next crash skip what is appended after it. */
function lowerRecoveryPoint(log: LogState, offset: Offset): void {
  if (log.writer.flushedEndOffset <= offset) return;
  log.writer.lowerFlushedEndOffset(offset, () => log.environment.checkpointNow());
}

/** Room for the file of the segment that is to be the first. The next start would remove one of this name. */
function tryNewSegment(log: LogState, offset: Offset): void {
  const { fileSystem } = log.environment;
  const path = `${log.directory}/${segmentFileName(offset, LOG_SUFFIX)}${DELETED_SUFFIX}`;
  try {
    fileSystem.writeFile(path, 'room');
  } finally {
    fileSystem.remove(path);
  }
}

/** One for the file that is cut, and one for all that is read and synced meanwhile, one after the other. */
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

/** `prepare` does what may be refused. What it found is still there for `act`, which has the same turn. */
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

/** Null: it is done. */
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
