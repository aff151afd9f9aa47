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
 */
import type { FileSystem } from '../../io/file-system.ts';
import {
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  SWAP_SUFFIX,
  segmentFileName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../log-files.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { isFailedSync, isShortage } from '../storage-error.ts';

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
  const renameAll = (from: string, to: string) => {
    for (const path of paths) if (fileSystem.exists(path + from)) fileSystem.rename(path + from, path + to);
  };
  renameAll(CLEANED_SUFFIX, SWAP_SUFFIX);
  try {
    syncDirectory();
  } catch (error) {
    if (!isShortage(error) || isFailedSync(error)) throw error;
    renameAll(SWAP_SUFFIX, CLEANED_SUFFIX);
    throw new PostponedSwap('no file descriptors left', { cause: error });
  }
  const deleted = replaced.flatMap((segment) => segment.renameToDeleted());
  renameAll(SWAP_SUFFIX, '');
  return deleted;
}
