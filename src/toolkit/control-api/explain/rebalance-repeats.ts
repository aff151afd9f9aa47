/** Finds the uncommitted records that a group fetched on both sides of a rebalance. */

import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { Finding } from '../../public/explain.ts';
import { RECENT_MS } from './event-causes.ts';
import type { GroupCase, PartitionCase } from './group-case.ts';
import { uncommittedRepeat } from './reading-causes.ts';
import { PROCESSING_MS } from './repetition.ts';
import { untouchedBy } from './topic-scope.ts';

export interface RebalanceRepeat {
  readonly partition: PartitionCase;
  readonly offset: number;
  readonly timeMs: number;
}

/** A correct consumer that fetches ahead and discards its buffer also produces this evidence, so it is a note. */
export function* rebalanceRepeats(subject: GroupCase, earlier: readonly Finding[]): Iterable<RebalanceRepeat> {
  const causes = ['stuck-at-record', 'slow-handler', 'broker-paused'];
  const explaining = earlier.filter(({ cause, problem }) => problem || causes.includes(cause));
  for (const partition of untouchedBy(explaining, subject.partitions)) {
    const read = partition.lastRead;
    if (read === undefined || subject.nowMs - read.lastReturnMs > RECENT_MS) continue;
    if (!resumedAtCommit(partition, read)) continue;
    const sinceMs = earlierDeliveryMs(subject, partition, read);
    if (sinceMs === null || !rebalancedBetween(subject, sinceMs, read.lastReturnMs)) continue;
    yield { partition, offset: read.returnOffset, timeMs: read.lastReturnMs };
  }
}

/** A consumer that seeks goes to an offset other than the one that it has looked up, or to committed records. */
function resumedAtCommit({ claims }: PartitionCase, read: Read): boolean {
  const { client, returnOffset, lowestOffset, lastReturnMs } = read;
  if (claims.some((each) => each.committedOffset > returnOffset && each.progressMs < lastReturnMs)) return false;
  return claims.some(
    (each) =>
      each.client.clientId === client.clientId &&
      returnOffset === (each.foundOffset < 0 ? lowestOffset : each.foundOffset),
  );
}

/** Returns the earliest time at which the previous delivery of the same records can have happened, if there was one. */
function earlierDeliveryMs(subject: GroupCase, partition: PartitionCase, read: Read): number | null {
  const { returnOffset: offset, returnCount, firstReturnMs, secondLastReturnMs, lastReturnMs } = read;
  if (returnCount > 1) return Math.max(firstReturnMs, secondLastReturnMs);
  if (offset > read.lowestOffset) return secondLastReturnMs;
  const previous = partition.reads.slice(0, -1).findLast(({ lowestOffset }) => lowestOffset >= 0);
  if (previous === undefined || offset < previous.lowestOffset || uncommittedRepeat(subject, partition)) return null;
  if (offset > previous.deliveredOffset && offset >= previous.offset) return null;
  // Without a member that saw both deliveries, this is a restart, perhaps after the offsets were moved back.
  const isHandover = subject.notes.some(
    ({ memberId, firstMs, lastMs }) =>
      firstMs <= previous.lastMs &&
      (lastMs > lastReturnMs || subject.members.some((each) => each.memberId === memberId)),
  );
  return isHandover ? previous.lastReturnMs : null;
}

/** A member fetches until it learns of a rebalance, so only the rebalance's end may be between the deliveries. */
function rebalancedBetween({ history, notes }: GroupCase, fromMs: number, untilMs: number): boolean {
  const isBetween = (timeMs: number): boolean =>
    timeMs > Math.max(fromMs, untilMs - PROCESSING_MS) && timeMs <= untilMs;
  return (
    history.some(({ kind, time }) => kind === 'rebalance' && isBetween(time)) ||
    notes.some(({ assignedMs }) => isBetween(assignedMs))
  );
}
