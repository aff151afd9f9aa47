/**
 * Recognizes a group that shows no sign of trouble. None of this applies after a failure, because a service that hung a
 * moment ago has the same evidence.
 */
import { identity } from './attribution.ts';
import { type GroupCase, noteOf, type PartitionCase } from './group-case.ts';

/** Most libraries commit every five seconds, and Kafka Streams every thirty. Each window allows for one missed commit. */
const WINDOW_MS = 12_000;
const STREAMS_WINDOW_MS = 62_000;

/**
 * A stable group is `working` if each of its partitions with lag has advanced within the window. A partition that was idle
 * until then also counts, if its member has advanced in another. A Streams application without that proof is
 * `awaiting-commit` if it has fetched those new records, because it stays in that state for half a minute.
 */
export function healthOf(subject: GroupCase): 'working' | 'awaiting-commit' | null {
  const { group, partitions, nowMs, isAfterFailure } = subject;
  const behind = partitions.filter(({ lag }) => lag);
  if (isAfterFailure || group?.state !== 'Stable' || behind.length === 0) return null;

  const windowMs = isStreams(subject) ? STREAMS_WINDOW_MS : WINDOW_MS;
  const isRecent = (timeMs: number): boolean => Math.abs(nowMs - timeMs) <= windowMs;
  const hasAdvanced = (each: PartitionCase): boolean => isRecent(each.progressMs) && hasLeftStart(each);
  const advancedMembers = new Set(partitions.flatMap((each) => (hasAdvanced(each) ? each.memberId : [])));
  const waiting = behind.filter((each) => !hasAdvanced(each));
  if (!waiting.every((each) => each.memberId !== null && arrivalTimes(each).some(isRecent))) return null;
  if (waiting.every(({ memberId }) => advancedMembers.has(memberId))) return 'working';

  const isFetched = ({ lastRead: read, nextOffset }: PartitionCase): boolean =>
    read?.fate.closedBy === null && read.offset > nextOffset;
  return isStreams(subject) && waiting.every(isFetched) ? 'awaiting-commit' : null;
}

/** The Java consumer also commits the position at which it started, even if it has processed nothing. */
function hasLeftStart({ claims, possibleReads, committedOffset }: PartitionCase): boolean {
  return (
    claims.some((claim) => claim.progressMs > 0 && claim.committedOffset !== claim.firstCommittedOffset) ||
    possibleReads.some(({ lowestOffset }) => lowestOffset >= 0 && lowestOffset < (committedOffset ?? 0))
  );
}

function isStreams({ group, notes }: GroupCase): boolean {
  return group?.type === 'streams' || notes.at(-1)?.assignor === 'stream';
}

/**
 * Returns what is known about the age of the oldest unread record: its timestamp, and when it was delivered if the partition
 * was idle before. The producer chooses the timestamp, and only the latest idle period is noted, so either can miss.
 */
function arrivalTimes({ nextOffset, nextTimestampMs = 0, lastRead: read }: PartitionCase): number[] {
  const endsIdlePeriod = read !== undefined && read.resumedOffset <= nextOffset && read.returnCount <= 1;
  return endsIdlePeriod ? [nextTimestampMs, read.resumedMs] : [nextTimestampMs];
}

/** Whether a current member has received and committed records, so that the group does not owe its offsets to an earlier run. */
export function hasReadItself(subject: GroupCase): boolean {
  if (subject.isAfterFailure) return false;
  if (subject.group?.type === 'share') return hasSharedItself(subject);

  return subject.partitions.some(({ memberId, claims, possibleReads }) => {
    const note = noteOf(subject, memberId);
    if (note === undefined) return false;
    const isOfMember = ({ client }: Pick<typeof note, 'client'>): boolean => identity(client) === identity(note.client);
    return (
      claims.some((claim) => isOfMember(claim) && claim.progressMs >= note.firstMs) &&
      possibleReads.some((read) => isOfMember(read) && read.deliveredMs >= note.firstMs)
    );
  });
}

/** The fetches and acknowledgements of a share group are not noted, so a group without lag must have had no other members. */
function hasSharedItself({ members, notes, partitions }: GroupCase): boolean {
  const hadRecords = partitions.some(
    (each) => (each.endOffset ?? 0) > Math.max(each.startOffset, each.shareStartOffset),
  );
  const current = new Set(members.map(({ memberId }) => memberId));
  return hadRecords && notes.length > 0 && notes.every(({ memberId }) => current.has(memberId));
}
