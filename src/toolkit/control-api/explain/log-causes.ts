/** The causes that lie in what the logs hold, and in where the group began to read them. log-wording.ts words them. */

import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { Finding } from '../../public/explain.ts';
import { topicsOf } from '../events/public-event.ts';
import { highest, openUntilMs } from './evidence.ts';
import { isFinishedTool } from './finished-clients.ts';
import type { EmptyTopic, GroupCase, MissingOffset, PartitionCase, WithheldRecords } from './group-case.ts';

/** A loss that the group has moved past is a problem for this long, and then a fact. */
const RECENT_LOSS_MS = 300_000;

/** No client's program produces this evidence: brokers are down. */
export function leaderless({ partitions }: GroupCase): PartitionCase[] {
  return partitions.filter(({ endOffset }) => endOffset === null);
}

/** No client's program produces this evidence: too few replicas are in sync. */
export function withheld(subject: GroupCase): (PartitionCase & WithheldRecords)[] {
  return subject.withheld.map((each) => ({ ...subject.partitions.find(({ name }) => name === each.name)!, ...each }));
}

export function usedTopics({ partitions }: GroupCase): Set<string> {
  const used = partitions.filter(({ endOffset, resetOffset }) => endOffset === null || endOffset > resetOffset);
  return new Set(used.map(({ topic }) => topic));
}

export interface Emptiness extends EmptyTopic {
  readonly problem: boolean;
  readonly wasReset: boolean;
  readonly readsOnlySome: boolean;
  readonly unread: readonly TopicPartition[];
}

/**
 * A wrong name produces this evidence. So does a correct consumer that starts before its producer, or reads a retry topic.
 * It is a problem only if the group has nothing else to read, and the name is misspelled. A producer may yet create a
 * missing topic.
 */
export function* emptyTopics(subject: GroupCase): Iterable<Emptiness> {
  const withholding = new Set(withheld(subject).map(({ topic }) => topic));
  const hasNothing = usedTopics(subject).size === 0 && withholding.size === 0 && !subject.hasHiddenTopics;
  for (const each of subject.emptyTopics) {
    const { topic, partitionCount, similar, deletedMs } = each;
    if (withholding.has(topic)) continue;
    const unread = subject.unread?.filter((partition) => partition.topic === topic) ?? [];
    // A topic that was deleted had existed under this name.
    const isGone = partitionCount === null && deletedMs !== undefined;
    const isWrong = !isGone && unread.length === 0 && similar !== null && isMisspelling(topic, similar);
    if (!hasNothing && !isWrong && partitionCount !== null && unread.length === 0) continue;
    const own = subject.partitions.filter((partition) => partition.topic === topic);
    yield {
      ...each,
      problem: hasNothing && isWrong,
      unread,
      wasReset: own.some(({ resetOffset }) => resetOffset > 0),
      readsOnlySome: own.length < (partitionCount ?? 0),
    };
  }
}

/**
 * Whether two names differ only in case, separators and one slip of the keyboard. A replaced letter, a prefix or an ending
 * often makes another word, as in `cart` and `card`, `sync` and `async`, or `create` and `created`.
 */
export function isMisspelling(topic: string, similar: string): boolean {
  const wordsOf = (name: string): string[] =>
    (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g) ?? []).map((word) => word.toLowerCase());
  const spelling = (words: string[]): string => words.map((word) => (/\d/.test(word) ? `${word}.` : word)).join('');
  const slipsTo = (words: string[], target: string): boolean =>
    words.some((word, index) => [word, ...slipsOf(word)].some((slip) => spelling(words.with(index, slip)) === target));
  const [first, second] = [wordsOf(topic), wordsOf(similar)];
  return slipsTo(first, spelling(second)) || slipsTo(second, spelling(first));
}

/** Yields the word without its plural ending, with two letters swapped, and without a doubled or inner letter. */
function* slipsOf(word: string): Iterable<string> {
  // Numbers and short labels, as in `orders-eu` and `billing.req`, are alike on purpose.
  if (!/^[a-z]{4,}$/.test(word)) return;
  if (word.endsWith('s')) yield word.slice(0, -1);
  for (let index = 1; index < word.length; index++) {
    const [previous, letter, rest] = [word[index - 1]!, word[index]!, word.slice(index + 1)];
    yield word.slice(0, index - 1) + letter + previous + rest;
    // A short word without a consonant is often another word, as with `linked` and `liked`.
    const isLong = word.length >= ('aeiou'.includes(letter) ? 5 : 7);
    if (letter === previous || (isLong && rest !== '')) yield word.slice(0, index) + rest;
  }
}

interface Skip {
  readonly offset: number;
  readonly count: number;
  readonly hadOffset: boolean;
}

/** Returns the offset up to which a connection may have received records. A fetch can complete after its client has gone. */
function reachOf({ hasRecords, deliveredMs, deliveredEndOffset, offset, fate }: Read): number {
  return hasRecords && deliveredMs <= openUntilMs(fate) ? deliveredEndOffset : offset;
}

/** Returns the offsets that the group passed over by starting at the end, unless it has gone back since. */
function skipOf({ reads, claims, startOffset, committedOffset }: PartitionCase): Skip | null {
  for (const { latestOffset: offset, latestMs } of reads.filter((read) => read.latestMs > 0).reverse()) {
    const found = claims.filter(
      ({ foundMs, noOffsetFromMs }) => foundMs > 0 && (noOffsetFromMs || foundMs) <= latestMs,
    );
    const hadOffset = found.length > 0 && !found.some(({ noOffsetUntilMs }) => latestMs <= noOffsetUntilMs);
    // Some libraries ask for the end before every start, and an application may store its offsets elsewhere.
    if (found.some(({ foundOffset, foundMs }) => foundOffset === offset && foundMs <= latestMs)) continue;
    if (hadOffset && !reads.some(({ outOfRangeMs }) => outOfRangeMs > 0 && outOfRangeMs <= latestMs)) continue;
    if (found.length === 0 && committedOffset !== null && claims.every(({ progressMs }) => progressMs < latestMs))
      continue;
    const below = reads.filter(({ lowestOffset }) => lowestOffset >= 0 && lowestOffset < offset);
    if (
      below.some(({ lastReturnMs }) => lastReturnMs >= latestMs) ||
      (!hadOffset && (committedOffset ?? offset) < offset)
    )
      return null;
    const wasBehind = hadOffset && reads.some(({ outOfRangeOffset: from }) => from >= 0 && from < startOffset);
    const readOffset = highest(below, (read) => (wasBehind ? read.offset : reachOf(read)));
    const count = Math.max(0, offset - Math.max(startOffset, readOffset));
    if (count > 0) return { offset, count, hadOffset };
  }
  return null;
}

function shareSkipOf({ startOffset, committedOffset, shareStartOffset: offset }: PartitionCase): Skip | null {
  if (offset <= startOffset || (committedOffset ?? 0) < offset) return null;
  return { offset, count: offset - startOffset, hadOffset: false };
}

/** Returns the lag without the records that the group skipped at its start. */
export function backlogOf(partition: PartitionCase): number {
  return Math.max(0, Math.min(partition.lag ?? 0, (partition.endOffset ?? 0) - (skipOf(partition)?.offset ?? 0)));
}

/** The partitions of one topic in which the group started at the end. */
export type LateStart = readonly (PartitionCase & Skip)[];

/** Most libraries do this by default, and a correct program may want only new records, so it is always a note. */
export function lateStarts({ group, partitions }: GroupCase): Iterable<LateStart> {
  const skips = partitions.flatMap((each) => {
    const skip = group?.type === 'share' ? shareSkipOf(each) : skipOf(each);
    return skip === null ? [] : { ...each, ...skip };
  });
  return Map.groupBy(skips, ({ topic }) => topic).values();
}

/** A wrong commit produces this evidence, as does a log that has lost records. No correct program does. */
export function committedBeyondEnd({ partitions }: GroupCase): PartitionCase[] {
  return partitions.filter(
    ({ committedOffset, endOffset }) => endOffset !== null && (committedOffset ?? 0) > endOffset,
  );
}

/**
 * A seek beyond the end produces this evidence. So does a correct consumer whose topic was created again, so it is a note.
 * An offset before the start is a loss, and one that the group has committed is a problem.
 */
export function missingOffsets({ missingOffsets = [], partitions }: GroupCase): MissingOffset[] {
  const isCommitted = ({ topic, partition, offset }: MissingOffset): boolean =>
    partitions.some((each) => each.topic === topic && each.partition === partition && each.committedOffset === offset);
  return missingOffsets.filter((each) => (each.offset > each.endOffset || each.offset < 0) && !isCommitted(each));
}

export interface Expiry {
  readonly timeMs: number;
  readonly retentionMinutes: number;
  /** It is empty if the group's topics are unknown. */
  readonly topics: readonly string[];
}

/** A group that nobody needs any more also produces this evidence, so it is a note. It ends when a consumer finds offsets again. */
export function expiredOffsets({ history, topics, partitions }: GroupCase): Expiry[] {
  const expiries = history.flatMap(({ kind, time, details }) => {
    if (kind !== 'offsets-expired') return [];
    const resumed = partitions.filter(({ claims }) =>
      claims.some((each) => each.foundOffset >= 0 && each.foundMs > time),
    );
    const lost = topics.filter(
      (topic) => topicsOf(details).includes(topic) && !resumed.some((each) => each.topic === topic),
    );
    if (lost.length === 0 && topics.length > 0) return [];
    return { timeMs: time, retentionMinutes: Number(details['limit']), topics: lost };
  });
  return expiries.slice(-1).map((last) => ({ ...last, topics: [...new Set(expiries.flatMap((each) => each.topics))] }));
}

export interface Loss extends Pick<Finding, 'problem'> {
  readonly partition: PartitionCase;
  readonly offset: number;
  readonly count: number;
}

/** Retention or a trim produces this evidence, with any consumer that was behind. The loss is a fact, and accuses nobody. */
export function deletedUnread(subject: GroupCase): Loss[] {
  const losses = subject.partitions.flatMap((each) => lossIn(each, subject.nowMs) ?? []);
  return isFinishedTool(subject) ? losses.map((loss) => ({ ...loss, problem: false })) : losses;
}

function lossIn(partition: PartitionCase, nowMs: number): Loss | null {
  const { committedOffset, startOffset, endOffset, resetOffset, reads, claims, possibleReads } = partition;
  if (endOffset === null || (committedOffset ?? 0) > endOffset) return null;
  const gaps = reads.flatMap((read) => {
    const endOfGap = Math.min(startOffset, read.offset > read.outOfRangeOffset ? read.offset : startOffset);
    if (read.outOfRangeOffset >= 0) return { from: read.outOfRangeOffset, to: endOfGap, atMs: read.outOfRangeMs };
    // Some libraries compare the committed offset with the log before they fetch.
    const claim =
      read === reads.at(-1) &&
      claims.find(
        ({ foundOffset, foundMs, progressMs }) =>
          foundOffset >= 0 &&
          foundMs <= read.firstMs &&
          reads.every((other) => other === read || other.lastMs < foundMs) &&
          (progressMs < foundMs || progressMs >= read.firstMs),
      );
    return claim ? { from: claim.foundOffset, to: read.firstLogStartOffset, atMs: read.firstMs } : [];
  });
  const fetchedOffset = highest(possibleReads, (read) =>
    read.lowestOffset >= 0 && read.lowestOffset < startOffset ? read.offset : 0,
  );
  if (committedOffset !== null || startOffset === endOffset) {
    // An offset that has expired still shows how far the group had read.
    const consumedOffset = committedOffset ?? highest(claims, (claim) => claim.committedOffset);
    gaps.push({
      from: Math.max(consumedOffset, fetchedOffset),
      to: startOffset,
      atMs: committedOffset === null ? 0 : nowMs,
    });
  }
  const gap = gaps.findLast(({ from, to }) => Math.max(from, resetOffset) < to);
  if (gap === undefined) return null;
  const from = Math.max(gap.from, resetOffset);
  const count = gap.to - from;
  // A single offset may have been a transaction marker.
  return { partition, offset: from, count, problem: count > 1 && nowMs - gap.atMs < RECENT_LOSS_MS };
}

/** A member that outlives its topic produces this evidence, if its library keeps its position by the topic's name. */
export function recreatedTopics({
  partitions,
  deletions = [],
  notes,
  members,
  completeFromMs,
  nowMs,
}: GroupCase): Loss[] {
  const present = new Set(members.map(({ memberId }) => memberId));
  return partitions.flatMap((partition) => {
    const { topic, reads, startOffset, endOffset } = partition;
    const deletedMs = deletions.findLast((each) => each.topic === topic)?.time;
    if (deletedMs === undefined || deletedMs < completeFromMs || reads.length === 0) return [];
    const hasOutlived = notes.some(
      ({ memberId, firstMs, lastMs }) => firstMs < deletedMs && (lastMs > deletedMs || present.has(memberId)),
    );
    if (!hasOutlived || skipOf(partition) !== null) return [];

    // Only this group's clients count, because another reader may have read the new topic from its start.
    const clientIds = new Set(notes.map(({ client }) => client.clientId));
    const firstOffset = partition.possibleReads
      .filter(({ client }) => clientIds.has(client.clientId))
      .reduce(
        (lowest, read) => Math.min(lowest, read.lowestOffset < 0 ? read.offset : read.lowestOffset),
        Number.POSITIVE_INFINITY,
      );
    if (firstOffset <= startOffset || firstOffset > (endOffset ?? 0)) return [];
    return {
      partition,
      offset: startOffset,
      count: firstOffset - startOffset,
      problem: nowMs - reads[0]!.firstMs < RECENT_LOSS_MS,
    };
  });
}
