/** A copy is not atomic, so its error says what was copied and where to continue. */

import { counted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import { FailedWriteError, uncertainSentences, withOutcome } from '../records/failed-write.ts';
import type { CopyProgress } from './copy-cursor.ts';
import { copyNotes } from './copy-notes.ts';

/** `progress` has not passed the `pending` records, which are those of the write that failed. */
export function failedCopy(
  error: unknown,
  { topic, progress, pending }: { topic: string; progress: CopyProgress; pending: readonly RecordData[] },
): unknown {
  if (!(error instanceof TestkitError)) return error;
  const places = pending.map(({ partition, offset }) => ({ partition, position: offset }));
  const nextOffsets = new Map(pending.map(({ partition, offset }) => [partition, offset + 1]));
  const rest = progress.ranges
    .map(({ partition, offset, endOffset }) => ({
      partition,
      first: nextOffsets.get(partition) ?? offset,
      last: endOffset - 1,
    }))
    .filter(({ first, last }) => first <= last);
  const { cause, write } = FailedWriteError.split(error, { written: progress.copied, places, rest });
  if (write.written + write.uncertain === 0)
    return withOutcome(cause, write, pending.length > 1 ? ['No record was copied.'] : []);

  const open = [...write.uncertainRanges, ...write.unwrittenRanges].sort(
    (a, b) => a.partition! - b.partition! || a.first - b.first,
  );
  const starts = open.filter(({ partition }, index) => partition !== open[index - 1]?.partition);
  const startOffsets = new Map(starts.map(({ partition, first }) => [partition, first]));
  const passed = pending.filter(({ partition, offset }) => offset < (startOffsets.get(partition) ?? Infinity));
  const repeated = write.written - progress.copied - passed.length;

  const nameOf = (offset: number, partition?: number): string =>
    partition === undefined ? String(offset) : `partition ${partition} at offset ${offset}`;
  const still = starts.map(({ partition, first }) => `partition ${partition} from offset ${first}`);
  return withOutcome(cause, write, [
    ...(write.written === 0 ? [] : [`Earlier writes had copied ${counted(write.written, 'record')}.`]),
    ...uncertainSentences(write, nameOf),
    `Still to copy: ${still.join(', ')}.`,
    ...(repeated === 0 ? [] : [`Continuing from there repeats ${counted(repeated, 'copied record')}.`]),
    ...copyNotes(topic, progress),
  ]);
}
