/**
 * Replaces old segments with their compacted segment. After a crash at any point, recovery (log-loader.ts) ends up with
 * either all the old segments or the new one:
 *
 *     x.log.cleaned          written and synced. After a crash it is removed, and the old segments are intact.
 *     x.log.swap             renamed, and the directory synced. After a crash, recovery completes the swap.
 *     old.log.deleted ...    the old segments are renamed for deletion.
 *     x.log                  the new segment is in place.
 *
 * The new segment's log file is always renamed after its index files, because they are meaningless without it.
 * If another program has one of the files open, the steps are undone in reverse order.
 */
import type { FileSystem } from '../../io/file-system.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  SWAP_SUFFIX,
  segmentFileName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../log-files.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { Renames } from '../segment/renames.ts';
import { isFailedSync, isHeldOpen, isShortage } from '../storage-error.ts';

const LOG_FILE_LAST = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX, LOG_SUFFIX] as const;

/** The swap was rolled back and can be retried. The old segments are still in place. */
export class PostponedSwap extends Error {}

/** Returns the paths of the old files, which have been renamed to `.deleted`. */
export function swapCleanedSegment(options: {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly baseOffset: number;
  readonly replaced: readonly LogSegment[];
  readonly syncDirectory: () => void;
}): string[] {
  const { fileSystem, directory, baseOffset, replaced, syncDirectory } = options;
  const paths = LOG_FILE_LAST.map((suffix) => `${directory}/${segmentFileName(baseOffset, suffix)}`);
  const [staged, swapped] = [new Renames(fileSystem), new Renames(fileSystem)];
  let isStaged = false;
  try {
    staged.changeSuffix(paths, { from: CLEANED_SUFFIX, to: SWAP_SUFFIX });
    syncStaged(staged, syncDirectory);
    isStaged = true;
    for (const segment of replaced) swapped.changeSuffix(segment.paths, { from: '', to: DELETED_SUFFIX });
    const deleted = swapped.newPaths;
    swapped.changeSuffix(paths, { from: SWAP_SUFFIX, to: '' });
    for (const segment of replaced) segment.markDeleted();
    return deleted;
  } catch (error) {
    if (!isHeldOpen(fileSystem, error)) throw error;
    swapped.undo();
    // The old segments must be back durably before recovery stops completing the swap.
    if (isStaged) syncDirectory();
    staged.undo();
    if (isStaged) syncDirectory();
    throw new PostponedSwap('a file is held', { cause: error });
  }
}

function syncStaged(staged: Renames, syncDirectory: () => void): void {
  try {
    syncDirectory();
  } catch (error) {
    if (!isShortage(error) || isFailedSync(error)) throw error;
    staged.undo();
    throw new PostponedSwap('no file descriptors left', { cause: error });
  }
}
