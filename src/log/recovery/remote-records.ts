/**
 * Detects records that Apache Kafka has moved to remote storage. When local retention deletes an uploaded segment, Kafka
 * keeps the log start offset and the leader epochs, so both then begin before the first local segment. Loading such a
 * log would advance both, and hide the remote records from Kafka too.
 */
import type { Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { readLeaderEpochCheckpoint } from '../directory/checkpoint-file.ts';
import { isSegmentFile, LEADER_EPOCH_CHECKPOINT, LOG_SUFFIX, offsetOfFileName } from '../log-files.ts';
import { CorruptFileError } from '../storage-error.ts';

export interface RemoteRecords {
  readonly folder: string;
  readonly startOffset: Offset;
  readonly endOffset: Offset;
}

/** Returns the offsets that belong to the log in `folder` but are in no local segment, or null if there are none. */
export function remoteRecordsOf(
  fileSystem: FileSystem,
  folder: string,
  logStartOffsetCheckpoint: Offset,
): RemoteRecords | null {
  const [firstSegment] = fileSystem
    .list(folder)
    .filter((name) => isSegmentFile(name, LOG_SUFFIX))
    .sort();
  if (firstSegment === undefined) return null;
  const startOffset = Math.max(logStartOffsetCheckpoint, firstEpochOffset(fileSystem, folder));
  const endOffset = offsetOfFileName(firstSegment)!;
  return startOffset < endOffset ? { folder, startOffset, endOffset } : null;
}

/** Without readable epochs this returns 0, so that the checkpoint alone decides. */
function firstEpochOffset(fileSystem: FileSystem, folder: string): Offset {
  try {
    return readLeaderEpochCheckpoint(fileSystem, `${folder}/${LEADER_EPOCH_CHECKPOINT}`)[0]?.startOffset ?? 0;
  } catch (error) {
    if (error instanceof CorruptFileError) return 0;
    throw error;
  }
}
