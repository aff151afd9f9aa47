/** The rule for the lag of a partition without a commit, which every list and description of groups follows. */

import type { LogRange } from '../log-offsets.ts';
import type { Membership } from './group-type.ts';

/**
 * Returns the offset from which the lag counts, or null if that is unknown. `seenOffset` is where the group was seen to start.
 * A member may have started at either end, whereas a group without members has read nothing for certain.
 */
export function uncommittedStart(
  { members }: Pick<Membership, 'members'>,
  seenOffset: number | undefined,
  { startOffset, endOffset }: LogRange,
): number | null {
  if (seenOffset === undefined && members.length > 0 && startOffset < endOffset) return null;
  return Math.min(endOffset, Math.max(seenOffset ?? 0, startOffset));
}

/** Adds the known lags. If one is unknown, a sum of 0 would claim that the group has caught up, so the result is then null. */
export function sumOfLags(lags: readonly (number | null)[]): number | null {
  const sum = lags.reduce<number>((total, lag) => total + (lag ?? 0), 0);
  return sum === 0 && lags.includes(null) ? null : sum;
}
