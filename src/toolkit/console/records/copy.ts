/** Turns the copy dialog's fields into the options of a copy. */
import type { Input } from '../../public/operations.ts';
import type { Partitioner } from '../../public/schemas.ts';
import type { Selection } from './feed.ts';
import { JUMP_HELP, type Jump, parseJump } from './jump.ts';

export interface CopyForm {
  readonly to: string;
  /** Each bound is an offset, a time or empty. The range includes both. */
  readonly first: string;
  readonly last: string;
  readonly keepPartitions: boolean;
  readonly keepTimestamps: boolean;
  readonly partitioner?: Partitioner | undefined;
}

/** Throws if a bound is neither an offset nor a time. */
export function copyInputOf({ topic, partition, search, filter }: Selection, form: CopyForm): Input<'copyRecords'> {
  const [first, last] = [boundOf(form.first, 'start'), boundOf(form.last, 'end')];
  if (first && last && 'offset' in first && 'offset' in last && last.offset < first.offset) {
    throw new Error('The last offset is before the first one. Swap the two.');
  }
  return {
    topic,
    to: form.to,
    keepPartitions: form.keepPartitions,
    keepTimestamps: form.keepTimestamps,
    ...(form.partitioner !== undefined && { partitioner: form.partitioner }),
    ...(partition !== undefined && { partition }),
    ...(search !== undefined && { search }),
    ...(filter !== undefined && { filter }),
    ...(first && ('offset' in first ? { startOffset: first.offset } : { since: first.timestamp })),
    ...(last && ('offset' in last ? { endOffset: last.offset + 1 } : { until: last.timestamp + 1 })),
  };
}

function boundOf(text: string, edge: 'start' | 'end'): Jump | null {
  const bound = parseJump(text, { edge });
  if (bound === null && text.trim() !== '') throw new Error(`The range cannot ${edge} at "${text}". ${JUMP_HELP}`);
  return bound;
}
