/**
 * Finds a closed segment that has lost its end. A replica that resumed after such a hole would rejoin the ISR without
 * those records. An offset gap alone proves nothing, because compaction leaves gaps too.
 */
import type { Offset } from '../../base/flavor.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { scanBatches } from '../segment/batch-scanner.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import type { OpenFiles } from '../segment/open-files.ts';

export interface ShortenedSegment {
  readonly index: number;
  /** The last offset that the segment's indexes name, or -1. */
  readonly indexedOffset: Offset;
}

/** Returns the first segment that is torn, or ends before its indexes do. It reads only the end of each file. */
export function findShortenedSegment(
  segments: readonly LogSegment[],
  logStartOffset: Offset,
  files: OpenFiles,
): ShortenedSegment | null {
  for (const [index, segment] of segments.slice(0, -1).entries()) {
    const nextBaseOffset = segments[index + 1]!.baseOffset;
    if (nextBaseOffset <= logStartOffset) continue;
    const last = segment.offsetIndex.peekLast();
    const offsets = [last?.offset ?? -1, segment.timeIndex.peekLast()?.offset ?? -1];
    const indexedOffset = Math.max(-1, ...offsets.filter((offset) => offset < nextBaseOffset));

    let nextOffset = segment.baseOffset;
    const handle = files.acquire(segment.file);
    try {
      const end = scanBatches(handle, last?.position ?? 0, segment.size, (buffer, position) => {
        nextOffset = batch.nextOffset(buffer, position);
        return true;
      });
      if (end !== segment.size || nextOffset <= indexedOffset) return { index, indexedOffset };
    } finally {
      files.release(segment.file);
    }
  }
  return null;
}
