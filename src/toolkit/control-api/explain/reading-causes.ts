/**
 * The causes that show in how a group reads a partition in which it has lag. To accuse a running client takes evidence that
 * no correct program produces. reading-wording.ts words them.
 */

import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { Finding } from '../../public/explain.ts';
import { mayLackCodec, type OptionalCodec } from '../advice/remedies.ts';
import { isHindered } from './broker-causes.ts';
import { RECENT_MS } from './event-causes.ts';
import { highest, openUntilMs } from './evidence.ts';
import { CLOSE_MS, isFinishedTool } from './finished-clients.ts';
import {
  type BlockingTransaction,
  type GroupCase,
  isStreams,
  noteOf,
  type PartitionCase,
  type StandingRecord,
} from './group-case.ts';
import { backlogOf } from './log-causes.ts';
import {
  advancesElsewhere,
  endOfRunMs,
  keepsCrashing,
  NOTICED_MS,
  PROCESSING_MS,
  type Repetition,
  repetitionOf,
  retriesError,
} from './repetition.ts';

export const STALLED_MS = 10_000;
/** Most libraries commit every five seconds, and Kafka Streams every thirty. */
const COMMIT_INTERVAL_MS = 6000;
const STREAMS_COMMIT_INTERVAL_MS = 31_000;
const DISTURBED_MS = 60_000;

/** An injected fault, a quota, a full disk or a pause makes a correct client repeat, stall or overrun. */
export function isDisturbed(subject: GroupCase): boolean {
  return isHindered(subject) || subject.disturbances.some(({ time }) => subject.nowMs - time < DISTURBED_MS);
}

export function recordAt({ records }: GroupCase, { name }: PartitionCase, offset: number): StandingRecord | undefined {
  return records.find((each) => each.name === name && each.offset === offset);
}

/** Returns the codec of the records at the offset, if the library may lack it and the group has never got beyond them. */
export function suspectedCodec(subject: GroupCase, partition: PartitionCase, offset: number): OptionalCodec | null {
  const batch = recordAt(subject, partition, offset)?.batch;
  if (!batch || !mayLackCodec(subject, batch.codec)) return null;
  // These libraries know the next offset only from decompressed records.
  const hasFetchedOn = partition.reads.some(
    (read) => read.lowestOffset >= 0 && read.lowestOffset <= offset && read.offset > Math.max(offset, batch.baseOffset),
  );
  const hasCommitted = partition.claims.some(
    ({ committedOffset, progressMs }) =>
      committedOffset > batch.baseOffset &&
      partition.reads.some(
        (read) =>
          read.lowestOffset >= 0 &&
          read.lowestOffset < committedOffset &&
          progressMs >= read.firstMs &&
          progressMs <= openUntilMs(read.fate),
      ),
  );
  return hasFetchedOn || hasCommitted ? null : batch.codec;
}

/** A skip is `certain` if the record is known, `doubtful` if it may be a later one, and `futile` if the next one fails too. */
export type SkipOffer = 'certain' | 'doubtful' | 'futile' | 'none';

function skipAfterMismatch({ claims }: PartitionCase, record: StandingRecord): SkipOffer {
  // A consumer that has committed one such record does not fail at all of them.
  const hasPassedOne =
    record.previousMissesSchema &&
    claims.some(({ committedOffset, progressMs }) => committedOffset === record.offset && progressMs > 0);
  return record.nextMissesSchema && !hasPassedOne ? 'futile' : 'certain';
}

/**
 * A consumer that commits a record's own offset produces this evidence: it starts at the last record, and commits the same
 * offset again. One that crashes there commits nothing, or does not fetch on. The repeat is harmless, so it is a note.
 */
export function commitsOneShort({ library }: GroupCase, partition: PartitionCase): { offset: number } | null {
  const { committedOffset: offset, claims, reads } = partition;
  const runs = reads.filter(({ returnOffset }) => returnOffset === offset);
  if (offset === null || runs.some(({ returnCount }) => returnCount > 1)) return null;
  const hasCommittedAgain = (read: Read): boolean =>
    claims.some(
      (claim) =>
        claim.committedOffset === offset && claim.foundOffset === offset && claim.committedMs >= read.firstReturnMs,
    );
  // A transaction's marker may follow the last record. kafkajs never repeats a commit by itself.
  const hasFinished = (read: Read): boolean =>
    read.deliveredEndOffset <= offset + 2 && (read.offset > offset || library === 'kafkajs');
  return runs.some((read) => hasFinished(read) && hasCommittedAgain(read)) ? { offset } : null;
}

export interface Stuck extends Pick<Repetition, 'offset' | 'count' | 'isByRestarts'> {
  readonly problem: boolean;
  readonly hasCrashed: boolean;
  readonly isRetrying: boolean;
  readonly mayBePaused: boolean;
  readonly missesSchema: boolean;
  readonly codec: OptionalCodec | null;
  readonly skip: SkipOffer;
}

/**
 * A consumer that fails at a record produces this evidence. So do correct ones: a delay or retry topic's consumer that seeks
 * back, one that pauses for backpressure, and one that is restarted before it commits. It is therefore a problem only with
 * a schema mismatch, crashes or a recognizable error retry. A missing codec shows as one of the last two.
 */
export function stuckAtRecord(subject: GroupCase, partition: PartitionCase): Stuck | null {
  const repetition = repetitionOf(subject, partition);
  if (repetition === null) return null;
  const { offset, count, runs, isByRestarts, hasPassed } = repetition;
  const record = recordAt(subject, partition, offset);
  const missesSchema = record?.missesSchema === true;
  const codec = suspectedCodec(subject, partition, offset);
  const hasCrashed = keepsCrashing(subject, repetition);
  const isRetrying = retriesError(subject, repetition);
  const mayBePaused = !isByRestarts && advancesElsewhere(subject, partition, runs.at(-1)!);
  // An application that never commits may read its topic again at each start on purpose.
  const mayBeReplay = isByRestarts && hasPassed && partition.committedOffset === null;
  // These runs got through the records, and ended before a commit.
  if (isByRestarts && hasPassed && !hasCrashed && !missesSchema && uncommittedRepeat(subject, partition)) return null;
  const isFailing = hasCrashed || isRetrying || (missesSchema && !mayBePaused);
  const problem = isFailing && !mayBeReplay && !isDisturbed(subject);
  const skipOffer = (): SkipOffer => {
    if (!problem || codec !== null) return 'none';
    if (missesSchema) return skipAfterMismatch(partition, record);
    // A consumer that retries a whole batch returns to its first record, which may be a good one.
    return partition.endOffset === offset + 1 ? 'certain' : 'doubtful';
  };
  return {
    offset,
    count,
    isByRestarts,
    problem,
    hasCrashed,
    isRetrying,
    mayBePaused,
    missesSchema,
    codec,
    skip: skipOffer(),
  };
}

/** A correct transactional application produces this evidence until it commits, however long that takes. It is a note. */
export function pendingOffset(_subject: GroupCase, { claims, lastRead }: PartitionCase): { waitedMs: number } | null {
  const pending = claims.find(
    ({ error, lastMs }) => error === 'UNSTABLE_OFFSET_COMMIT' && lastMs > (lastRead?.lastMs ?? 0),
  );
  return pending === undefined ? null : { waitedMs: pending.lastMs - pending.errorMs };
}

/**
 * Every transactional producer produces this evidence, and a correct sink keeps a transaction open until its next
 * checkpoint. It is a problem only if nobody is left to end the transaction.
 */
export function openTransaction(
  { transactions }: GroupCase,
  { name, lastRead, nextOffset }: PartitionCase,
): (BlockingTransaction & Pick<Finding, 'problem'>) | null {
  const found = transactions.find(
    (each) => each.name === name && each.offset <= Math.max(lastRead?.offset ?? 0, nextOffset),
  );
  return found === undefined ? null : { ...found, problem: found.hasDisconnected || found.isHanging };
}

function lastFetchMs({ possibleReads }: PartitionCase, nowMs: number): number {
  return highest(possibleReads, (read) => {
    if (read.hasRecords) return read.deliveredMs;
    return Math.min(read.isWaiting ? nowMs : read.lastMs + read.waitMs, read.fate.closedAtMs ?? nowMs);
  });
}

export interface Silence {
  readonly problem: boolean;
  readonly note: MemberNote;
  readonly silentMs: number;
  readonly isGone: boolean;
  readonly hasLeft: boolean;
  readonly isStatic: boolean;
  /** It has records that it has not committed. A client stops fetching while it works through them. */
  readonly hasWork: boolean;
  readonly missesSchema: boolean;
  /** Its last fetch returned a record that does not fit the schema. The Java consumer then fails at every poll. */
  readonly isStuck: boolean;
  readonly skip: SkipOffer;
}

/**
 * A consumer that hangs or was killed produces this evidence. So does a correct one that has paused, which the protocol does
 * not show, and a static member that is restarting. It is a problem if a dynamic member has been gone for some time.
 */
export function notFetching(subject: GroupCase, partition: PartitionCase): Silence | null {
  const { group, members, nowMs, completeFromMs, lastRun } = subject;
  const { topic, memberId, holder, possibleReads, lastRead, nextOffset, progressMs } = partition;
  if (isFinishedTool(subject)) return null;
  const hasMembers = members.length > 0;
  const note = hasMembers
    ? noteOf(subject, memberId)
    : lastRun.findLast(({ heldTopics }) => heldTopics.includes(topic));
  if (note === undefined || (hasMembers && group?.state !== 'Stable') || backlogOf(partition) === 0) return null;
  const untilMs = hasMembers ? nowMs : note.lastMs;
  const silentMs =
    untilMs - Math.max(completeFromMs, note.firstMs, note.assignedMs, progressMs, lastFetchMs(partition, untilMs));
  if (silentMs < NOTICED_MS) return null;
  const isGone = hasMembers && note.fate.closedBy === 'client';
  const isStatic = Boolean(holder?.instanceId);
  const isAbandoned = isGone && !isStatic && Math.min(silentMs, nowMs - openUntilMs(note.fate)) >= STALLED_MS;
  const hasWork = possibleReads.some(
    (read) => read.deliveredMs >= note.firstMs && (read.hasRecords || read.offset > nextOffset),
  );
  const record = recordAt(subject, partition, nextOffset);
  const missesSchema = record?.missesSchema === true;
  const isStuck = missesSchema && lastRead?.hasRecords === true;
  const isOverdue =
    isStuck &&
    nowMs - Math.max(lastRead.deliveredMs, subject.progressMs) >= Math.max(PROCESSING_MS, note.pollIntervalMs);
  const problem = (isAbandoned || isOverdue) && !isDisturbed(subject);
  const skip = problem && isStuck ? skipAfterMismatch(partition, record) : 'none';
  return { problem, note, silentMs, isGone, hasLeft: !hasMembers, isStatic, hasWork, missesSchema, isStuck, skip };
}

export interface Repeat {
  /** The records from `offset` to `endOffset` were delivered again. */
  readonly offset: number;
  readonly endOffset: number;
}

/**
 * Any consumer produces this evidence if it is killed between two commits: one run fetches past some records and ends
 * without leaving, and a later run starts before them. That is at-least-once delivery, so it is a note.
 */
export function uncommittedRepeat(subject: GroupCase, { reads }: PartitionCase): Repeat | null {
  const { history, notes, nowMs } = subject;
  const [earlier, later] = reads.filter(({ lowestOffset }) => lowestOffset >= 0).slice(-2);
  if (earlier === undefined || later === undefined || nowMs - later.firstMs > RECENT_MS) return null;
  if (endOfRunMs(subject, earlier) > later.firstMs || earlier.returnCount > 1) return null;
  const member = notes.findLast(
    ({ client, firstMs }) => client.clientId === earlier.client.clientId && firstMs <= earlier.firstMs,
  );
  if (
    member === undefined ||
    history.some(({ kind, details }) => kind === 'member-left' && details['member'] === member.memberId)
  )
    return null;
  const offset = Math.max(earlier.lowestOffset, later.lowestOffset);
  return offset < earlier.offset ? { offset, endOffset: earlier.offset } : null;
}

export interface MissingCommit {
  readonly problem: boolean;
  readonly fetchedOffset: number;
  /** This run has committed before, so its commits are not turned off. */
  readonly hasCommitted: boolean;
  readonly isClosed: boolean;
  /** Such a run ended straight after a delivery, as one does whose handler has thrown. */
  readonly hasStopped: boolean;
  readonly error: ErrorName | null;
  readonly missesSchema: boolean;
}

/**
 * A consumer that forgets to commit produces this evidence. So does a correct one with a long commit interval, which the
 * protocol does not show, or with offsets in its own store. It is a problem only if its commits keep being refused.
 */
export function notCommitting(subject: GroupCase, partition: PartitionCase): MissingCommit | null {
  const { nowMs, progressMs } = subject;
  const { lastRead: read, nextOffset, claims } = partition;
  if (backlogOf(partition) === 0 || isFinishedTool(subject)) return null;
  if (
    read === undefined ||
    read.deliveredMs === 0 ||
    read.offset <= nextOffset ||
    read.lastMs < partition.progressMs - STALLED_MS
  )
    return null;
  // The offset was moved back after the consumer had committed it.
  if (claims.some((claim) => claim.committedOffset >= read.offset && claim.lastMs >= read.deliveredMs)) return null;
  // A group has nothing to commit while its topic is idle, and a shorter gap than that may take one interval.
  const sinceMs = Math.max(progressMs, read.firstReturnMs, read.resumedOffset <= nextOffset ? read.resumedMs : 0);
  const graceMs =
    (sinceMs === progressMs ? 2 : 1) * (isStreams(subject) ? STREAMS_COMMIT_INTERVAL_MS : COMMIT_INTERVAL_MS);
  if (read.fate.closedBy === null && nowMs - sinceMs < graceMs) return null;
  const refused = claims.find(
    ({ error, lastMs }) => error !== 'NONE' && error !== 'UNSTABLE_OFFSET_COMMIT' && lastMs > progressMs,
  );

  const hasCommitted = progressMs >= read.firstMs;
  const endMs = endOfRunMs(subject, read);
  return {
    problem: refused !== undefined && refused.lastMs - refused.errorMs >= NOTICED_MS && !isDisturbed(subject),
    fetchedOffset: read.offset,
    hasCommitted,
    isClosed: endMs <= nowMs,
    hasStopped:
      refused === undefined &&
      hasCommitted &&
      endMs - read.deliveredMs < CLOSE_MS &&
      !mayCommitOneShort(partition, read),
    error: refused?.error ?? null,
    missesSchema: recordAt(subject, partition, nextOffset)?.missesSchema === true,
  };
}

/**
 * A consumer that commits a record's own offset also ends one short of its last fetch, with a commit after the delivery. It
 * is ruled out if its first commit was for the offset after its first record, and it has not committed a whole batch last.
 */
function mayCommitOneShort({ committedOffset, progressMs, claims, reads }: PartitionCase, last: Read): boolean {
  if (committedOffset !== last.offset - 1 || progressMs < last.deliveredMs) return false;
  const followsFirstRecord = (offset: number | undefined): boolean =>
    reads.some(({ lowestOffset }) => lowestOffset >= 0 && offset === lowestOffset + 1);
  return !claims.some(({ firstCommittedOffset, step = 1 }) => step === 1 && followsFirstRecord(firstCommittedOffset));
}
