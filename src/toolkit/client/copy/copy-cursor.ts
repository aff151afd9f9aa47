/** The progress of a copy. The caller keeps it between steps, so that the broker keeps nothing. */
import * as v from 'valibot';
import { TestkitError } from '../../public/errors.ts';
import type { FilterFailures } from '../../public/filters.ts';
import type { Partitioner } from '../../public/schemas.ts';
import { integer } from '../checked-input.ts';
import { REASONS_MAX } from '../filter/failures.ts';
import { CLIENT_PARTITIONERS } from '../records/partitioner.ts';

export interface UnreadRange {
  readonly partition: number;
  offset: number;
  readonly endOffset: number;
}

/** `count` offsets, of which the first is `offset`, were deleted before they were read. */
export interface Deletion {
  readonly partition: number;
  readonly offset: number;
  count: number;
}

export interface CopyProgress {
  readonly topicId: string;
  /** The value of `now` in the filter, so that the copy takes the records that its dry run counted. */
  readonly nowMs: number;
  readonly ranges: readonly UnreadRange[];
  copied: number;
  scanned: number;
  readonly failures?: FilterFailures;
  /** Each partition whose range ends early at an open transaction, with the transaction's first offset. */
  readonly blocked: readonly (readonly [number, number])[];
  /** A partition has at most one entry. */
  readonly deletions: Deletion[];
  /** What the sample of the target showed, which holds for the whole copy. It is null if there was no evidence. */
  sampled?: Partitioner | null | undefined;
  /** It is set if the copy has created the target, and says whether old timestamps have made its retention unlimited. */
  newTarget?: 'created' | 'unlimited' | undefined;
  /** The partitioners that explain the source's keys so far. The list is empty if the caller has made a choice. */
  partitioners: readonly Partitioner[];
  /** The fields that had no schema id in some copied record. */
  readonly plain: { key: boolean; value: boolean };
}

export function encodeCursor(progress: CopyProgress): string {
  const ranges = progress.ranges.map(({ partition, offset, endOffset }) => [partition, offset, endOffset]);
  return Buffer.from(JSON.stringify({ ...progress, ranges })).toString('base64url');
}

export function decodeCursor(cursor: string): CopyProgress {
  const count = integer(0);
  const reasons = v.pipe(v.array(v.object({ reason: v.string(), count })), v.maxLength(REASONS_MAX));
  const schema = v.object({
    topicId: v.string(),
    nowMs: v.number(),
    ranges: v.array(v.tuple([count, count, count])),
    copied: count,
    scanned: count,
    failures: v.object({ count, reasons }),
    blocked: v.optional(v.array(v.tuple([count, count])), []),
    deletions: v.optional(v.array(v.object({ partition: count, offset: count, count })), []),
    plain: v.optional(v.object({ key: v.boolean(), value: v.boolean() }), { key: false, value: false }),
    newTarget: v.optional(v.picklist(['created', 'unlimited'])),
    sampled: v.nullish(v.picklist(CLIENT_PARTITIONERS)),
    partitioners: v.optional(
      v.pipe(v.array(v.picklist(CLIENT_PARTITIONERS)), v.maxLength(CLIENT_PARTITIONERS.length)),
      [],
    ),
  });
  try {
    const stored = v.parse(schema, JSON.parse(Buffer.from(cursor, 'base64url').toString()), { abortEarly: true });
    const ranges = new Map(
      stored.ranges.map(([partition, offset, endOffset]) => [partition, { partition, offset, endOffset }]),
    );
    return { ...stored, ranges: [...ranges.values()] };
  } catch {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'cursor is not valid. Pass it as an earlier call returned it.');
  }
}
