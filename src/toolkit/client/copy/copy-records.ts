/**
 * Copies a range of records to another topic. The ends are fixed at the start, so a copy of dead letters finishes even if
 * the application returns each of them to the queue.
 */

import { quoted } from '../../../base/phrases.ts';
import type { CopyStep } from '../../public/copy.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { RecordMatcher } from '../filter/record-matcher.ts';
import { CLIENT_PARTITIONERS, partitionersThatFit } from '../records/partitioner.ts';
import { awaitMarkers } from '../records/pending-markers.ts';
import { Reader } from '../records/reader.ts';
import { withPackageFailure } from '../request-errors.ts';
import { RecordDecoder } from '../schemas/record-decoder.ts';
import { lacksSchemaId, unusedSubjectNotes } from '../schemas/unused-subjects.ts';
import { assertTopicName } from '../topic-names.ts';
import { type CopyProgress, decodeCursor, encodeCursor, type UnreadRange } from './copy-cursor.ts';
import { copyNotes } from './copy-notes.ts';
import { CopyWriter } from './copy-writer.ts';
import { failedCopy } from './failed-copy.ts';
import { RangeReader } from './range-reader.ts';

type Query = Input<'copyRecords'>;

/** The records whose copies are being written. */
interface Chunk {
  records: readonly RecordData[];
}

const FIELDS = ['key', 'value'] as const;

/** Receives the progress after each write, and returns whether the copy continues. */
export type CopyWatcher = (progress: Pick<CopyStep, 'copied' | 'scanned' | 'remaining'>) => boolean;

export async function copyRecords(
  session: ClientSession,
  query: Query,
  watch: CopyWatcher = () => true,
): Promise<CopyStep> {
  const { topic, filter, search, cursor, max = Number.POSITIVE_INFINITY } = query;
  assertValid(query);
  const earlier = cursor === undefined ? null : decodeCursor(cursor);
  const decoder = new RecordDecoder(session);
  const { nowMs = session.clock.nowMs(), failures: counted } = earlier ?? {};
  const matcher = new RecordMatcher(session, { filter, search, decode: true, decoder, failures: counted, nowMs });
  let progress = earlier;
  let startCursor: string | undefined;
  const chunk: Chunk = { records: [] };
  try {
    const { topicId, partitions } = await session.client.retrying(() => session.client.topic(topic));
    if (earlier !== null && earlier.topicId !== topicId) {
      throw new TestkitError(
        'OTTLA_NOT_FOUND',
        `Topic ${quoted(topic)} was deleted and created again during the copy.`,
      );
    }
    progress ??= await beginCopy(session, query, { topicId, nowMs });
    if (earlier === null && query.dryRun === true)
      startCursor = encodeCursor({ ...progress, failures: matcher.failures });
    await copyStep(session, query, { progress, matcher, partitionCount: partitions.length, watch, chunk });
  } catch (error) {
    if (query.dryRun === true || progress === null) throw error;
    throw failedCopy(withPackageFailure(error), { topic, progress, pending: chunk.records });
  }
  const { copied, scanned, plain } = progress;
  const { failures } = matcher;
  const ranges = copied >= max ? [] : progress.ranges.filter(isUnread);
  const remaining = remainingIn(ranges);
  const plainFields = remaining === 0 ? FIELDS.filter((field) => plain[field]) : [];
  return {
    copied,
    scanned,
    failures,
    notes: [...copyNotes(topic, progress), ...(await unusedSubjectNotes(session, query.to, plainFields))],
    remaining,
    cursor: remaining === 0 ? null : encodeCursor({ ...progress, ranges, failures }),
    ...(startCursor !== undefined && { startCursor }),
  };
}

function assertValid({ topic, to, startOffset = 0, endOffset, since = 0, until }: Query): void {
  assertTopicName(topic);
  assertTopicName(to);
  if (to === topic) throw invalid(`Topic ${quoted(topic)} cannot be copied to itself. Name another topic.`);
  if (endOffset !== undefined && endOffset < startOffset) {
    throw invalid(`The range ends at offset ${endOffset}, before its start at ${startOffset}. Swap the two.`);
  }
  if (until !== undefined && until < since) throw invalid('The time range ends before it starts. Swap the two times.');
}

async function beginCopy(
  session: ClientSession,
  query: Query,
  start: Pick<CopyProgress, 'topicId' | 'nowMs'>,
): Promise<CopyProgress> {
  const { topic, since, startOffset = 0, endOffset = Number.POSITIVE_INFINITY } = query;
  const source = { topic, partitions: query.partition === undefined ? undefined : [query.partition] };

  // These ends are read first, so a committed end can be lower only because of an open transaction.
  const { progress: written } = await Reader.open(session, {
    ...source,
    from: 'latest',
    isolation: 'read_uncommitted',
  });

  await awaitMarkers(session, topic);
  const from = since === undefined ? 'earliest' : { timestamp: Number(since) };
  const { progress: committed } = await Reader.open(session, { ...source, from });
  const ranges = committed.map((each) => ({
    partition: each.partition,
    offset: Math.max(each.offset, startOffset),
    endOffset: Math.min(each.endOffset, endOffset),
  }));

  const blocked = committed
    .filter(
      (each, index) => Math.max(each.endOffset, startOffset) < Math.min(written[index]?.endOffset ?? 0, endOffset),
    )
    .map((each) => [each.partition, each.endOffset] as const);

  // A caller that names the first offset expects its record.
  const deletions = (query.startOffset === undefined || since !== undefined ? [] : ranges)
    .map(({ partition, offset }) => ({
      partition,
      offset: startOffset,
      count: Math.min(offset, endOffset) - startOffset,
    }))
    .filter(({ count }) => count > 0);

  const partitioners = query.partitioner === undefined && query.keepPartitions !== true ? CLIENT_PARTITIONERS : [];
  return {
    ...start,
    ranges,
    copied: 0,
    scanned: 0,
    blocked,
    deletions,
    partitioners,
    plain: { key: false, value: false },
  };
}

/** Copies until the step's time is over. `progress` passes a record only when its copy has been acknowledged. */
async function copyStep(
  session: ClientSession,
  query: Query,
  {
    progress,
    matcher,
    partitionCount,
    watch,
    chunk,
  }: { progress: CopyProgress; matcher: RecordMatcher; partitionCount: number; watch: CopyWatcher; chunk: Chunk },
): Promise<void> {
  const { topic, max = Number.POSITIVE_INFINITY, stepMs = Number.POSITIVE_INFINITY } = query;
  const { since = Number.NEGATIVE_INFINITY, until = Number.POSITIVE_INFINITY } = query;
  const ranges = progress.ranges.filter(isUnread);
  if (ranges.length === 0 || progress.copied >= max) return;
  const spreads = query.keepPartitions !== true && query.dryRun !== true;
  const merges = query.max !== undefined || spreads;
  const reader = await RangeReader.open(session, { topic, ranges, merges });
  const writer = new CopyWriter(session, query, { topic, partitionCount, lastPartition: ranges.at(-1)!.partition });
  const isInRange = ({ timestamp }: RecordData): boolean => timestamp >= Number(since) && timestamp < Number(until);
  // Every step of a merge must first fetch all partitions, so its time begins when it makes progress.
  let deadlineMs = merges && ranges.length > 1 ? Number.POSITIVE_INFINITY : session.clock.monotonicMs() + stepMs;
  do {
    const records = await reader.read(spreads ? writer.partitionCount : 1);
    const readAtMs = session.clock.monotonicMs();
    const inRange = (query.since ?? query.until) === undefined ? records : records.filter(isInRange);
    const matches = (await matcher.select(inRange)).slice(0, max - progress.copied);
    chunk.records = matches;
    await writer.write(matches, progress);
    chunk.records = [];
    const { scanned, deletions } = reader.advance();
    progress.copied += matches.length;
    progress.scanned += scanned;
    for (const field of FIELDS)
      progress.plain[field] ||= matches.some((each) => lacksSchemaId(field, each[field], each.rawHeaders));
    for (const deletion of deletions) {
      const earlier = progress.deletions.find(({ partition }) => partition === deletion.partition);
      if (earlier === undefined) progress.deletions.push(deletion);
      else earlier.count += deletion.count;
    }
    // Only another partitioner than Java's is worth a note.
    if ((writer.partitionCount ?? 1) > 1 && progress.partitioners.some((name) => name !== 'java')) {
      progress.partitioners = partitionersThatFit(progress.partitioners, records, partitionCount);
    }
    if (scanned > 0) deadlineMs = Math.min(deadlineMs, readAtMs + stepMs);
    if (!watch({ ...progress, remaining: remainingIn(ranges) })) return;
  } while (ranges.some(isUnread) && progress.copied < max && session.clock.monotonicMs() < deadlineMs);
}

function remainingIn(ranges: readonly UnreadRange[]): number {
  return ranges.reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0);
}

function isUnread({ offset, endOffset }: UnreadRange): boolean {
  return offset < endOffset;
}
