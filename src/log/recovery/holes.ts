/**
 * A hole is the proven loss of records in a closed segment (recovery-plan.ts). The segment's files stay as they were
 * found, so that every start finds the hole again until it is settled:
 *
 *     pending --this replica leads--------> accepted: the files are repaired, which leaves an ordinary offset gap
 *             --another leader responds---> the records after it are saved and truncated, and then fetched again
 *
 * While a hole is pending, the log counts only up to it, and retention, compaction and moves wait.
 */
import type { Offset } from '../../base/flavor.ts';
import { saveAfterCorruption } from '../saved-records.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import type { LogLoaderOptions } from './log-folder.ts';

export interface Hole {
  /** Its `size` covers only the intact batches. */
  readonly segment: LogSegment;
  readonly fileSize: number;
  readonly startOffset: Offset;
  readonly endOffset: Offset;
}

/** Durably removes the evidence of a hole. The transaction index stays, because it may describe earlier records. */
export function acceptHole(
  log: Pick<LogLoaderOptions, 'topicPartition' | 'directory' | 'environment'>,
  { segment, fileSize, startOffset }: Hole,
): void {
  const { files, fileSystem } = log.environment;
  if (segment.size < fileSize) {
    saveAfterCorruption(log, [{ segment, from: segment.size, to: fileSize }], startOffset);
    segment.truncateFile();
  }
  segment.keepsIndexFiles = false;
  for (const path of [segment.file.path, ...segment.persistIndexes()]) files.sync(path);
  fileSystem.syncDirectory(log.directory);
}
