import type { Offset } from '../../base/flavor.ts';
import * as batch from '../../wire/records/record-batch.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  isLogFolderFile,
  isSegmentFile,
  LOG_SUFFIX,
  offsetOfFileName,
  SEGMENT_SUFFIXES,
  SegmentPlace,
  SWAP_SUFFIX,
} from '../log-files.ts';
import { scanBatches } from '../segment/batch-scanner.ts';
import { isHeldOpen } from '../storage-error.ts';
import type { LogLoaderOptions } from './log-folder.ts';

/** `names` lists the folder. After a swap, the folder needs a sync. */
export function removeLeftovers(log: LogLoaderOptions, names: Iterable<string>): 'unchanged' | 'removed' | 'swapped' {
  const { directory } = log;
  const { fileSystem } = log.environment;
  const swaps: string[] = [];
  const cleaned: string[] = [];
  let firstCleanedOffset = Number.POSITIVE_INFINITY;
  let changed = false;
  for (const name of names) {
    if (!isLogFolderFile(name)) continue;
    // `….checkpoint.deleted` files are metadata snapshots, which the quorum manages.
    if (name.endsWith(DELETED_SUFFIX) && !name.includes('.checkpoint')) {
      if (name.includes(LOG_SUFFIX)) removeIndexesOfDeletedSegment(log, offsetOfFileName(name)!);
      removeDeletedFile(log, `${directory}/${name}`);
      changed = true;
    } else if (name.endsWith(CLEANED_SUFFIX)) {
      cleaned.push(name);
      firstCleanedOffset = Math.min(firstCleanedOffset, offsetOfFileName(name) ?? 0);
    } else if (name.endsWith(SWAP_SUFFIX)) {
      swaps.push(name);
    }
  }
  // An interrupted segment split leaves both `.cleaned` and `.swap` files. The `.swap` files at or above the lowest
  // `.cleaned` offset belong to that unfinished split, so they are removed instead of being swapped in.
  const finished = swaps.filter((name) => (offsetOfFileName(name) ?? 0) < firstCleanedOffset);
  for (const name of swaps) if (!finished.includes(name)) fileSystem.remove(`${directory}/${name}`);
  for (const name of cleaned) fileSystem.remove(`${directory}/${name}`);
  if (finished.length === 0) return changed || swaps.length > 0 || cleaned.length > 0 ? 'removed' : 'unchanged';
  finishSwap(log, finished);
  return 'swapped';
}

function removeDeletedFile({ environment: { fileSystem, pendingRemovals } }: LogLoaderOptions, path: string): void {
  try {
    fileSystem.remove(path);
  } catch (error) {
    if (!isHeldOpen(fileSystem, error)) throw error;
    pendingRemovals?.removeFilesLater([path], 0);
  }
}

/** The indexes must be removed before the `.log.deleted` file, because without it they would look like a hole. */
function removeIndexesOfDeletedSegment(log: LogLoaderOptions, baseOffset: Offset): void {
  const { fileSystem } = log.environment;
  const place = new SegmentPlace(log.directory, baseOffset);
  // A compacted segment has the same name as the first one that it replaced.
  if (fileSystem.exists(place.path(LOG_SUFFIX))) return;
  for (const suffix of SEGMENT_SUFFIXES) fileSystem.remove(place.path(suffix));
}

function finishSwap(log: LogLoaderOptions, finished: readonly string[]): void {
  const { directory } = log;
  const { fileSystem, logger } = log.environment;
  logger.info('finishing an interrupted swap of cleaned segments', { files: finished });
  removeReplacedSegments(log, finished);
  for (const name of finished) {
    fileSystem.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -SWAP_SUFFIX.length)}`);
  }
}

/** Removes the segments whose base offset lies in the range that the `.swap` segments cover. */
function removeReplacedSegments(log: LogLoaderOptions, swaps: readonly string[]): void {
  const { directory } = log;
  const { fileSystem } = log.environment;
  let first = Number.POSITIVE_INFINITY;
  let end = -1;
  for (const name of swaps) {
    if (!isSegmentFile(name.slice(0, -SWAP_SUFFIX.length), LOG_SUFFIX)) continue;
    const path = `${directory}/${name}`;
    first = Math.min(first, offsetOfFileName(name)!);
    // A swap segment always replaces the segment with its own base offset, even if it is empty.
    end = Math.max(end, offsetOfFileName(name)! + 1);
    using handle = fileSystem.open(path, 'read');
    scanBatches(handle, 0, handle.size(), (buffer, position) => {
      end = Math.max(end, batch.nextOffset(buffer, position));
      return true;
    });
  }
  for (const name of fileSystem.list(directory)) {
    // Remove only segment files. The producer snapshots must stay, or their state is lost (apache/kafka#10388).
    if (!SEGMENT_SUFFIXES.some((suffix) => isSegmentFile(name, suffix))) continue;
    const offset = offsetOfFileName(name)!;
    if (offset >= first && offset < end) fileSystem.remove(`${directory}/${name}`);
  }
}
