/** Finds the segments that another program has deleted or emptied. */
import type { Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import {
  isSegmentFile,
  LOG_SUFFIX,
  offsetOfFileName,
  SEGMENT_SUFFIXES,
  segmentFileName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../log-files.ts';

/**
 * Returns the names of the segments from `startOffset` on that have no records, although their time index has an entry.
 * That proves a loss only after a clean shutdown, because an interrupted deletion leaves indexes too.
 */
export function lostSegments(
  fileSystem: FileSystem,
  folder: string,
  startOffset: Offset,
  names: readonly string[] = fileSystem.list(folder),
): string[] {
  const present = new Set(names);
  const hasContent = (name: string): boolean => present.has(name) && fileSystem.stat(`${folder}/${name}`).size > 0;
  const indexes = names.filter((name) => isSegmentFile(name, TIME_INDEX_SUFFIX));
  return indexes.flatMap((index, position) => {
    const next = indexes[position + 1];
    if (next !== undefined && offsetOfFileName(next)! <= startOffset) return [];
    const segment = segmentFileName(offsetOfFileName(index)!, LOG_SUFFIX);
    return !hasContent(segment) && hasContent(index) ? [segment] : [];
  });
}

/** Returns the closed segments whose file is gone. Call `removeLeftovers` first, to finish the broker's own deletions. */
export function deletedClosedSegments(
  fileSystem: FileSystem,
  folder: string,
  startOffset: Offset,
  names: ReadonlySet<string>,
): string[] {
  const all = [...names];
  const last = all.findLast((name) => isSegmentFile(name, LOG_SUFFIX)) ?? '';
  const indexes = all.filter(
    (name) => isSegmentFile(name, TIME_INDEX_SUFFIX) || isSegmentFile(name, TRANSACTION_INDEX_SUFFIX),
  );
  const deleted = indexes.flatMap((index) => {
    const baseOffset = offsetOfFileName(index)!;
    const segment = segmentFileName(baseOffset, LOG_SUFFIX);
    if (names.has(segment) || segment > last) return [];
    const next = all.find(
      (name) => SEGMENT_SUFFIXES.some((suffix) => isSegmentFile(name, suffix)) && offsetOfFileName(name)! > baseOffset,
    )!;
    return offsetOfFileName(next)! > startOffset && fileSystem.stat(`${folder}/${index}`).size > 0 ? [segment] : [];
  });
  return [...new Set(deleted)];
}
