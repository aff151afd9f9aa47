/** Turns a position in a log, such as its end or a time, into an offset for each partition. */
import { TestkitError } from '../../public/errors.ts';
import type { TrimOptions } from '../../public/topics.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { type LocatedPartition, type LogRange, logRanges, offsetsAt } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { requestError } from '../request-errors.ts';

export interface TargetOffset extends LocatedPartition, LogRange {
  readonly offset: number;
}

/** An explicit offset is returned as it is, even if it is outside the log. */
export async function targetOffsets(
  client: ClusterClient,
  partitions: readonly LocatedPartition[],
  to: 'earliest' | TrimOptions['to'],
): Promise<TargetOffset[]> {
  // The ends are read before the search, so that a record that arrives in between is not skipped.
  const ranged = await withRanges(client, partitions);
  if (to === 'earliest') return ranged.map((each) => ({ ...each, offset: each.startOffset }));
  if (to === 'latest') return ranged.map((each) => ({ ...each, offset: each.endOffset }));
  if ('offset' in to) return ranged.map((each) => ({ ...each, offset: to.offset }));
  const found = await offsetsAt(client, partitions, Number(to.timestamp));
  return ranged.map((each) => {
    const offset = found.get(partitionName(each)) ?? each.endOffset;
    return { ...each, offset, endOffset: Math.max(offset, each.endOffset) };
  });
}

/** Moves each offset that is outside its log to the nearer end. */
export async function clampedTargets(
  client: ClusterClient,
  wanted: readonly (LocatedPartition & { readonly offset: number })[],
): Promise<TargetOffset[]> {
  const ranged = await withRanges(client, wanted);
  return ranged.map((each) => ({ ...each, offset: Math.min(Math.max(each.offset, each.startOffset), each.endOffset) }));
}

export function outsideLog(target: TargetOffset, partitionCount: number): TestkitError {
  const { offset, startOffset, endOffset } = target;
  return new TestkitError(
    'OTTLA_INVALID_ARGUMENT',
    `Offset ${offset} is outside ${partitionName(target)}, which starts at ${startOffset} and ends at ${endOffset}. ` +
      `Choose an offset in that range${partitionCount > 1 ? ', or name one partition' : ''}.`,
    { kafkaError: 'OFFSET_OUT_OF_RANGE' },
  );
}

async function withRanges<Partition extends LocatedPartition>(
  client: ClusterClient,
  partitions: readonly Partition[],
): Promise<(Partition & LogRange)[]> {
  const ranges = await logRanges(client, partitions);
  return partitions.map((each) => {
    const range = ranges.get(partitionName(each));
    if (range === undefined) throw requestError(`read the offsets of ${partitionName(each)}`, 'LEADER_NOT_AVAILABLE');
    return { ...each, ...range };
  });
}
