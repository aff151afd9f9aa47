/** The rule for the lag of a partition without a commit, which every list and description of groups follows. */
import type { Membership } from './group-type.ts';
import type { LogRange } from './log-offsets.ts';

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
