/** Keeps a broker's log boundaries across restarts. The file exists only if there have been any. */
import * as v from 'valibot';
import type { LogBoundary } from '../base/log-boundaries.ts';
import { atomicWriteFile } from '../io/atomic-write.ts';
import type { FileSystem } from '../io/file-system.ts';
import { isTooLarge, readSmallFile } from '../io/limited-read.ts';
import { isDiskError } from '../log/storage-error.ts';
import { BOUNDARIES_FILE } from '../quorum/directory-contents.ts';
import { StartError } from './public-errors.ts';

/** This is enough for 500,000 partitions. */
const FILE_BYTES_MAX = 64 * 1024 * 1024;

export function readBoundaries(fileSystem: FileSystem, directory: string): LogBoundary[] {
  const path = `${directory}/${BOUNDARIES_FILE}`;
  if (!fileSystem.exists(path)) return [];
  const boundary = v.object({
    kind: v.picklist(['loaded', 'emptied']),
    topicId: v.string(),
    partition: v.number(),
    endOffset: v.number(),
    atMs: v.number(),
  });
  try {
    const text = readSmallFile(fileSystem, path, FILE_BYTES_MAX);
    return v.parse(v.object({ boundaries: v.array(boundary) }), JSON.parse(text)).boundaries;
  } catch (cause) {
    if (isDiskError(cause)) throw cause;
    const problem = isTooLarge(cause) ? cause.message : `${path} is corrupt`;
    const message = `${problem}. Restore or delete it. Without it, the records of seeds and snapshots expire by their timestamps.`;
    throw new StartError(message, { code: 'OTTLA_START_FAILED', cause });
  }
}

export function writeBoundaries(fileSystem: FileSystem, directory: string, boundaries: readonly LogBoundary[]): void {
  const path = `${directory}/${BOUNDARIES_FILE}`;
  const text = `${JSON.stringify({ format: 1, boundaries })}\n`;
  const isCurrent = fileSystem.exists(path)
    ? readSmallFile(fileSystem, path, FILE_BYTES_MAX) === text
    : boundaries.length === 0;
  if (!isCurrent) atomicWriteFile(fileSystem, path, text);
}
