/**
 * Deleted records do not count as lag, so a wait can pass although the group never read them. The warning leaves out the
 * records that a reset removed, but counts a deleted transaction marker. Once the group has committed later offsets, it
 * needs an `offset-out-of-range` event with the client ID of a current member.
 */
import { counted, quoted } from '../../../base/phrases.ts';
import type { ClientSession } from '../client-session.ts';
import { listed, partitionName } from '../phrases.ts';
import type { GroupLag } from './lag.ts';
import type { FoundGroup } from './membership.ts';

export async function warnOfDeletedUnread(
  { client: { insight }, warn }: ClientSession,
  group: FoundGroup,
  { partitions, ranges }: GroupLag,
): Promise<void> {
  const trimmed = partitions
    .map((each) => ({ ...each, startOffset: ranges.get(partitionName(each))?.startOffset ?? 0 }))
    .filter(({ startOffset }) => startOffset > 0);
  if (trimmed.length === 0 || (await insight?.relayLagWarning?.(group.id)) === true) return;
  // A member that has continued after the deleted records has also committed past them.
  const skips = await insight?.home?.skippedOffsets(group.members.map(({ clientId }) => clientId));
  const places: string[] = [];
  for (const [topic, ofTopic] of Map.groupBy(trimmed, (each) => each.topic)) {
    let resetOffsets: ReadonlyMap<number, number> | undefined;
    for (const { partition, committedOffset, startOffset } of ofTopic) {
      const name = partitionName({ topic, partition });
      const committed = committedOffset ?? 0;
      const gap = committed < startOffset ? { offset: committed, endOffset: startOffset } : skips?.get(name);
      if (gap === undefined) continue;
      resetOffsets ??= await insight?.home?.resetOffsets(topic);
      const offset = Math.max(gap.offset, resetOffsets?.get(partition) ?? 0);
      if (offset < gap.endOffset)
        places.push(`${counted(gap.endOffset - offset, 'offset')} of ${name} from offset ${offset}`);
    }
  }
  if (places.length === 0) return;
  warn?.(
    `The lag of group ${quoted(group.id)} leaves out records that were deleted unread or uncommitted: ${listed(places, String)}. ` +
      'Wait for the group before retention or a trim deletes them.',
  );
}
