/** Rebuilds a log's producer state from its snapshots and batches. */
import type { Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { isSegmentFile, offsetOfFileName, PRODUCER_SNAPSHOT_SUFFIX, segmentFileName } from '../log-files.ts';
import type { LogLoaderOptions } from '../recovery/log-folder.ts';
import { scanBatches } from '../segment/batch-scanner.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { CorruptFileError } from '../storage-error.ts';
import { decodeProducerSnapshot, keepRecentSnapshot, readProducerSnapshot } from './producer-snapshot.ts';
import type { ProducerState } from './producer-state.ts';

/** Offsets of the producer snapshots in a log's folder, ascending. */
export function snapshotOffsets(fileSystem: FileSystem, directory: string): Offset[] {
  return snapshotOffsetsAmong(fileSystem.list(directory));
}

/** `names` must be sorted. */
export function snapshotOffsetsAmong(names: Iterable<string>): Offset[] {
  const offsets: Offset[] = [];
  for (const name of names) {
    if (isSegmentFile(name, PRODUCER_SNAPSHOT_SUFFIX)) offsets.push(offsetOfFileName(name)!);
  }
  return offsets;
}

/**
 * Rebuilds `state` for a log that ends at `endOffset`. It loads the latest valid snapshot, from memory or from a file,
 * and replays the batches after it.
 */
export function rebuildProducerState(
  state: ProducerState,
  segments: readonly LogSegment[],
  logStartOffset: Offset,
  endOffset: Offset,
  options: Pick<LogLoaderOptions, 'environment' | 'directory' | 'nowMs'>,
  snapshots: readonly Offset[] = snapshotOffsets(options.environment.fileSystem, options.directory),
): void {
  const { directory, nowMs } = options;
  const { fileSystem, files, logger } = options.environment;

  const isUsable = (offset: Offset) => offset <= endOffset && (offset > logStartOffset || offset === endOffset);
  const recentSnapshots = state.recentSnapshots.filter(({ offset }) => isUsable(offset));
  state.clear(logStartOffset);
  state.recentSnapshots = recentSnapshots;

  const candidates = [...snapshots.filter(isUsable), ...recentSnapshots.map(({ offset }) => offset)];
  for (const offset of candidates.sort((a, b) => b - a)) {
    const path = `${directory}/${segmentFileName(offset, PRODUCER_SNAPSHOT_SUFFIX)}`;
    const kept = recentSnapshots.find((snapshot) => snapshot.offset === offset);
    try {
      const entries = kept
        ? decodeProducerSnapshot(Buffer.from(kept.bytes), path)
        : readProducerSnapshot(fileSystem, path);
      for (const entry of entries) state.load(entry, nowMs);
      state.mapEndOffset = offset;
      if (kept === undefined) state.snapshotOffset = offset;
      break;
    } catch (error) {
      if (!(error instanceof CorruptFileError)) throw error;
      logger.warn('deleting a corrupt producer snapshot', { reason: error.message });
      fileSystem.remove(path);
    }
  }

  const replayFrom = state.mapEndOffset;
  for (let index = 0; index < segments.length && state.mapEndOffset < endOffset; index++) {
    const segment = segments[index]!;
    const next = segments[index + 1];
    if (segment.size === 0 || (next !== undefined && next.baseOffset <= replayFrom)) continue;
    const handle = files.acquire(segment.file);
    try {
      scanBatches(handle, segment.positionBefore(replayFrom), segment.size, (buffer, position) => {
        if (batch.baseOffset(buffer, position) >= endOffset) return false;
        if (batch.lastOffset(buffer, position) < replayFrom) return true;
        keepRecentSnapshot(state, batch.baseOffset(buffer, position), batch.sizeInBytes(buffer, position));
        state.update(buffer, position);
        return true;
      });
    } finally {
      files.release(segment.file);
    }
  }

  state.mapEndOffset = Math.max(state.mapEndOffset, endOffset);
}
