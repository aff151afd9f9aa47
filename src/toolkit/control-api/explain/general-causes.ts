/** The causes that apply when no specific one says how far the group has got. general-wording.ts words them. */

import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { Finding, FindingCause } from '../../public/explain.ts';
import { mayIgnoreOffsets } from '../advice/libraries.ts';
import type { OptionalCodec } from '../advice/remedies.ts';
import { identity } from './attribution.ts';
import { keepsMembersOut } from './broker-causes.ts';
import { openUntilMs } from './evidence.ts';
import { endedLikeJob, isFinishedTool, isOfTool } from './finished-clients.ts';
import { type GroupCase, noteOf, type PartitionCase, type Standstill } from './group-case.ts';
import { backlogOf, expiredOffsets } from './log-causes.ts';
import { type Repeat, recordAt, STALLED_MS, suspectedCodec, uncommittedRepeat } from './reading-causes.ts';
import { largestLagFirst, untouchedBy } from './topic-scope.ts';

const ACTIVE_MS = 60_000;
/** These say nothing about how far the group has got. */
const SIDE_NOTES: readonly FindingCause[] = [
  'idle-members',
  'fault-hit',
  'broker-paused',
  'record-rejected',
  'slow-handler',
  'access-denied',
  'offset-out-of-range',
];
/** These are about one topic's records. Any other cause may be why the consumer has stopped reading all its topics. */
const LOG_CAUSES: readonly FindingCause[] = ['empty-topic', 'started-at-latest', 'deleted-unread', 'topic-recreated'];

/** A side note with an offset that the log lacks is about the group's current position. */
function explainsProgress({ cause, problem, offset }: Finding): boolean {
  return problem || !SIDE_NOTES.includes(cause) || (cause === 'offset-out-of-range' && offset !== undefined);
}

/** Nobody returns to a console tool's group, so the records that it has left are a note. */
export function* finishedTool(subject: GroupCase, earlier: readonly Finding[]): Iterable<null> {
  const { group, lookups, partitions } = subject;
  if (!isFinishedTool(subject) || earlier.some(explainsProgress)) return;
  const hasRun = group !== null || lookups.some(({ fate }) => fate.closedBy !== null);
  // `progress` says why there was nothing to read.
  const isCaughtUp = group !== null && partitions.length > 0 && partitions.every(({ lag }) => !lag);
  if (hasRun && !isCaughtUp) yield null;
}

export interface MissingGroup {
  readonly problem: boolean;
  /** The latest client that looked for the group's coordinator. */
  readonly lookup: MemberNote | undefined;
  readonly hasExpired: boolean;
}

/** A wrong group ID or address produces this evidence, as does a consumer that has not started. One that is starting is a note. */
export function* missingGroup(subject: GroupCase, earlier: readonly Finding[]): Iterable<MissingGroup> {
  if (subject.group !== null || earlier.some(explainsProgress) || isReadWithoutMembers(subject)) return;
  const hasExpired = expiredOffsets(subject).some(({ timeMs }) =>
    subject.notes.every(({ firstMs }) => firstMs <= timeMs),
  );
  yield { problem: !hasExpired && !isStarting(subject), lookup: subject.lookups.at(-1), hasExpired };
}

export interface Absence {
  readonly problem: boolean;
  readonly backlog: number;
  readonly mayBeJob: boolean;
  /** The last member left a classic group before its first assignment, as during the initial rebalance delay. */
  readonly gaveUp: boolean;
  /** Another start of the consumer may be at the end, so it would not read the backlog. */
  readonly maySkipAgain: boolean;
  readonly departure: KafkaEvent | undefined;
  /** The partition in which the last consumer stopped before a record that it had received. */
  readonly stop: PartitionCase | undefined;
  readonly missesSchema: boolean;
  readonly codec: OptionalCodec | null;
}

/** Every consumer that has stopped produces this evidence, including a batch job between runs. Unread records are a fact. */
export function* noMembers(subject: GroupCase, earlier: readonly Finding[]): Iterable<Absence> {
  const { group, members, partitions, history } = subject;
  if (group === null || members.length > 0 || isReadWithoutMembers(subject) || keepsMembersOut(subject)) return;
  if (isFinishedTool(subject)) return;
  const explaining = earlier.filter(explainsProgress);
  const backlog = partitions.reduce((sum, each) => sum + backlogOf(each), 0);
  if (backlog === 0 && (partitions.length > 0 || explaining.length > 0)) return;

  const hasReason = explaining.some(({ cause }) => !LOG_CAUSES.includes(cause));
  const waiting = hasReason ? [] : untouchedBy(explaining, partitions).filter((each) => backlogOf(each) > 0);
  const departure = history
    .filter(({ kind }) => kind === 'member-left' || kind === 'member-timed-out')
    .findLast(({ clientId = '' }) => !isOfTool({ client: { clientId } }));
  const stop = waiting.find((each) => isUnfinished(each, departure));
  const missesSchema = stop !== undefined && recordAt(subject, stop, stop.nextOffset)?.missesSchema === true;
  const codec = stop === undefined ? null : suspectedCodec(subject, stop, stop.nextOffset);
  const isFailing =
    missesSchema || codec !== null || earlier.some((each) => each.problem && each.cause === 'stuck-at-record');
  const mayBeJob = !isFailing && endedLikeJob(subject, departure, stop);
  const leaver = departure?.kind === 'member-left' ? noteOf(subject, departure.details['member']) : undefined;
  // A note that began after the join, as after a restart of the broker, lacks the assignment too.
  const hasOnlyJoined = leaver !== undefined && leaver.joinedMs > 0 && leaver.assignedMs === 0;
  const gaveUp = group.type === 'classic' && hasOnlyJoined && !partitions.some(({ lastRead }) => lastRead);
  const mayBeIntended = mayBeJob || subject.isSuperseded || isStarting(subject);
  const problem = waiting.length > 0 && !mayBeIntended && !partitions.some(({ isAmbiguous }) => isAmbiguous);
  const maySkipAgain = group.type !== 'share' && waiting.some((each) => ignoresOffsets(subject, each));
  yield { problem, backlog, mayBeJob, gaveUp, maySkipAgain, departure, stop, missesSchema, codec };
}

function ignoresOffsets({ lastRun, library }: GroupCase, { topic, claims, possibleReads }: PartitionCase): boolean {
  if (!mayIgnoreOffsets(library) || claims.some(({ foundMs }) => foundMs > 0)) return false;
  // Both ends of an empty log are the same offset, so only the client's request shows which one it chose.
  const atEnd = possibleReads.filter((read) => read.listedOnlyEnd && (read.latestMs > 0 || read.deliveredMs === 0));
  return lastRun.some(
    ({ client, firstMs, heldTopics }) =>
      heldTopics.includes(topic) &&
      atEnd.some((read) => identity(read.client) === identity(client) && read.lastMs >= firstMs),
  );
}

/** A consumer that crashes at a record leaves no other trace, until it has been restarted several times. */
function isUnfinished({ nextOffset, lastRead: read }: PartitionCase, departure: KafkaEvent | undefined): boolean {
  if (!read?.hasRecords || isOfTool(read)) return false;
  // A waiting fetch can complete after its consumer has gone.
  const hadLeft =
    departure?.kind === 'member-left' && read.firstMs <= departure.time && departure.time < read.deliveredMs;
  if (hadLeft || read.deliveredMs > openUntilMs(read.fate)) return false;
  return read.deliveredOffset <= nextOffset && nextOffset < read.deliveredEndOffset;
}

export function haveAllLeft(subject: GroupCase): boolean {
  return subject.members.length === 0 && !isReadWithoutMembers(subject) && !isStarting(subject);
}

function isStarting({ lookups, nowMs }: GroupCase): boolean {
  const lookup = lookups.at(-1);
  return lookup?.fate.closedBy === null && nowMs - lookup.firstMs < STALLED_MS;
}

/** Consumers that assign their own partitions are not members, and no poll interval limits the time between their fetches. */
function isReadWithoutMembers({ group, partitions, nowMs }: GroupCase): boolean {
  const isOpen = ({ fate }: Read): boolean => fate.closedBy === null;
  const isActive = (read: Read): boolean => isOpen(read) && (read.isWaiting || nowMs - read.lastMs < ACTIVE_MS);
  return partitions.some(({ reads, possibleReads, isAmbiguous }) =>
    group?.protocolType
      ? reads.some(isActive)
      : possibleReads.some(isActive) || (isAmbiguous ? possibleReads : reads).some(isOpen),
  );
}

/** Offsets cannot tell a stuck consumer from a slow one, so this is always a note. */
export function behind(subject: GroupCase, earlier: readonly Finding[]): Standstill[] {
  const { standstills = [], topics } = subject;
  if (isFinishedTool(subject)) return [];
  // A finding about the partition gets the duration, and a problem is more important.
  const covering = earlier.filter(({ problem, partition }) => problem || partition !== undefined);
  return largestLagFirst(untouchedBy(covering, standstills).filter(({ topic }) => topics.includes(topic)));
}

/** A consumer that has moved to another topic leaves its offsets behind. That is usually intended, so it is a note. */
export function abandonedTopics({ standstills = [], topics, members }: GroupCase): Iterable<Standstill[]> {
  const abandoned = members.length === 0 ? [] : standstills.filter(({ topic }) => !topics.includes(topic));
  return Map.groupBy(abandoned, ({ topic }) => topic).values();
}

/** A group that is `inherited` has committed everything, but not in its latest run. One that is `plain` has no finding. */
export type Progress = 'plain' | 'caught-up' | 'inherited' | 'only-markers' | 'no-records' | 'no-topics';

/** Healthy consumers produce this evidence, so it is a note. */
export function* progress(subject: GroupCase, earlier: readonly Finding[]): Iterable<Progress> {
  const { group, partitions, hasHiddenTopics, abortedTopics = [] } = subject;
  const hasLag = partitions.some(({ lag }) => lag);
  // Without lag, a note about commits describes the past.
  const explaining = earlier.filter((each) => explainsProgress(each) && (hasLag || each.cause !== 'not-committing'));
  if (explaining.length > 0) {
    // A finding about one partition names the others of its topic that are far behind.
    const topics = explaining.map(({ topic }) => ({ topic }));
    const hasOtherLag = untouchedBy(topics, partitions).some(({ lag }) => lag);
    if (hasOtherLag && !earlier.some(({ cause }) => cause === 'no-members')) yield 'plain';
  } else if (partitions.length === 0)
    yield !hasHiddenTopics && group?.protocolType === 'consumer' ? 'no-topics' : 'plain';
  else if (hasLag) yield 'plain';
  else if (abortedTopics.length > 0) yield 'only-markers';
  else if (hasHiddenTopics && partitions.every(({ endOffset }) => endOffset === 0)) yield 'caught-up';
  else if (partitions.every(({ committedOffset }) => committedOffset === null))
    yield partitions.some(({ skipsTransaction }) => skipsTransaction) ? 'only-markers' : 'no-records';
  else yield owesOffsetsToEarlierRun(subject) ? 'inherited' : 'caught-up';
}

function owesOffsetsToEarlierRun(subject: GroupCase): boolean {
  const { group, members, notes, lastRun, partitions, progressMs, markMs = Infinity } = subject;
  const run = members.length > 0 ? members.flatMap(({ memberId }) => noteOf(subject, memberId) ?? []) : lastRun;
  // A consumer keeps its member ID when its coordinator moves, and its connection when it rejoins.
  const ids = new Set(run.flatMap(({ memberId, connectionId }) => [memberId, connectionId]));
  const ofRun = notes.filter(({ memberId, connectionId }) => ids.has(memberId) || ids.has(connectionId));
  const starts = ofRun.length > 0 ? ofRun : partitions.flatMap(({ lastRead }) => lastRead ?? []);
  const startMs = starts.reduce((earliest, { firstMs }) => Math.min(earliest, firstMs), markMs);
  // The acknowledgements of a share group are not noted, so only an earlier member shows an earlier run.
  if (group?.type === 'share') return notes.length === 0 || notes.some(({ lastMs }) => lastMs < startMs);
  return progressMs < startMs;
}

/** See `uncommittedRepeat`. One partition is enough to make the point, also after the group has caught up. */
export function* repeatedRecords(
  subject: GroupCase,
  earlier: readonly Finding[],
): Iterable<Repeat & { partition: PartitionCase }> {
  const explaining = earlier.filter(({ cause }) =>
    ['stuck-at-record', 'slow-handler', 'broker-paused'].includes(cause),
  );
  for (const partition of untouchedBy(explaining, subject.partitions)) {
    const repeat = uncommittedRepeat(subject, partition);
    if (repeat === null) continue;
    yield { ...repeat, partition };
    return;
  }
}
