/** Finds the offset to which a group keeps returning, and infers from the timing of its fetches whether it is failing there. */
import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { highest, openUntilMs } from './evidence.ts';
import { hasCommittedInRun, isOfTool } from './finished-clients.ts';
import type { GroupCase, PartitionCase } from './group-case.ts';

const RETURNS_MIN = 3;
/** A silence is a fact after the first time. A handler may plausibly take the second. */
export const NOTICED_MS = 3000;
export const PROCESSING_MS = 60_000;
/** A program that fails at a record ends within this time of receiving it. */
const CRASH_MS = 1000;

export interface Repetition {
  readonly offset: number;
  readonly count: number;
  /** The connections that received the records at the offset. Each is usually one run of the program. */
  readonly runs: readonly Read[];
  /** Whether each run received them once. */
  readonly isByRestarts: boolean;
  /** Whether the latest fetch is beyond the offset. Most libraries fetch ahead of the handler. */
  readonly hasPassed: boolean;
}

export function repetitionOf(subject: GroupCase, partition: PartitionCase): Repetition | null {
  const { claims, nextOffset, committedOffset } = partition;
  // A person who looks at the same records again with a console tool is not failing at them.
  const reads = partition.reads.filter((read) => !isOfTool(read));
  const lastRead = reads.at(-1);
  const last = reads.findLast(({ returnCount }) => returnCount > 0);
  if (last === undefined || lastRead === undefined || (committedOffset ?? 0) > last.returnOffset) return null;
  // Neither a replay of committed records nor a fetch that a rebalance repeats is a failure.
  const passedMs = highest(claims, (claim) => (claim.committedOffset > last.returnOffset ? claim.progressMs : 0));
  const runs = reads.filter(
    (read) =>
      read.returnOffset === last.returnOffset &&
      read.firstReturnMs > passedMs &&
      (read === last || read.fate.closedBy === 'client'),
  );
  // When a handler of sarama returns an error, its member joins again, so that rebalance is the failure itself.
  const holderId =
    partition.memberId ?? subject.lastRun.findLast(({ heldTopics }) => heldTopics.includes(partition.topic))?.memberId;
  const isRetry = ({ details }: KafkaEvent): boolean =>
    subject.library === 'sarama' && details['cause'] === 'member-rejoined' && details['member'] === holderId;
  const allRebalances = subject.history.filter((event) => event.kind === 'rebalance' && !isRetry(event));
  const count = runs.reduce((sum, { returnCount, firstReturnMs, lastReturnMs }) => {
    const rebalances = allRebalances.filter(({ time }) => time > firstReturnMs && time <= lastReturnMs);
    return sum + Math.max(1, returnCount - rebalances.length);
  }, 0);
  if (count < RETURNS_MIN || runs.at(-1) !== last) return null;
  const hasPassed = lastRead.offset > last.returnOffset;
  const intervalMs = (last.lastReturnMs - runs[0]!.firstReturnMs) / (count - 1);
  if (hasPassed && lastRead.lastMs - last.lastReturnMs > Math.min(Math.max(NOTICED_MS, 3 * intervalMs), PROCESSING_MS))
    return null;
  const isByRestarts = count === runs.length && areSeparateRuns(subject, runs.slice(-RETURNS_MIN));
  return { offset: Math.max(last.returnOffset, nextOffset), count, runs, isByRestarts, hasPassed };
}

/**
 * Returns when the program that used a connection ended, which is infinite while it runs. franz-go closes its connection at
 * each seek, so only the end of a member is the end of a run.
 */
export function endOfRunMs({ history, notes, library }: GroupCase, { fate, lastReturnMs, client }: Read): number {
  if (fate.closedBy !== 'client') return Number.POSITIVE_INFINITY;
  if (notes.length === 0) return library === 'franz-go' ? Number.POSITIVE_INFINITY : openUntilMs(fate);
  const members = notes.filter((note) => note.client.clientId === client.clientId && note.firstMs <= lastReturnMs);
  // A library that is closed leaves first, and may then wait for its last fetch.
  const departures = history.filter(({ kind, clientId }) => kind === 'member-left' && clientId === client.clientId);
  const endsMs = [...members.map((note) => openUntilMs(note.fate)), ...departures.map(({ time }) => time)];
  return Math.min(...endsMs.filter((timeMs) => timeMs >= lastReturnMs));
}

function survivalMs(subject: GroupCase, read: Read): number {
  return endOfRunMs(subject, read) - read.lastReturnMs;
}

/** Whether each connection's program ended before the next one received the records. */
function areSeparateRuns(subject: GroupCase, runs: readonly Read[]): boolean {
  return runs.slice(1).every((next, index) => endOfRunMs(subject, runs[index]!) <= next.firstReturnMs);
}

/**
 * A crash follows the delivery at once, every time. Hot reload and `kill -9` end a run at any moment, which is seldom just
 * after the delivery. A run that seeks back often is always near a delivery, so its end must be nearer still.
 */
export function keepsCrashing(subject: GroupCase, { runs }: Repetition): boolean {
  const hasCrashed = (read: Read): boolean => {
    const intervalMs = read.returnCount > 1 ? read.lastReturnMs - read.secondLastReturnMs : Number.POSITIVE_INFINITY;
    return survivalMs(subject, read) < Math.min(CRASH_MS, intervalMs / 10);
  };
  // The latest run may be about to crash.
  const isUndecided = ({ fate, firstReturnMs }: Read): boolean =>
    fate.closedBy === null && subject.nowMs - firstReturnMs < 2 * CRASH_MS;
  const latest = runs.filter((read) => !isUndecided(read)).slice(-RETURNS_MIN);
  if (latest.length < RETURNS_MIN || !latest.every(hasCrashed) || !areSeparateRuns(subject, latest)) return false;
  // A quick job ends as soon, but it commits and closes its consumer.
  const hasDied = subject.history.some(({ kind, time }) => kind === 'member-timed-out' && time > latest[0]!.firstMs);
  return hasDied || !hasCommittedInRun(subject, latest.at(-1)!);
}

/**
 * Recognizes the two libraries whose reaction to a handler's error differs from a seek. In the others, and in Spring's
 * DefaultErrorHandler, a retry is a seek, which is also how a correct consumer waits for a record that is not due.
 */
export function retriesError(subject: GroupCase, { runs, count }: Repetition): boolean {
  // sarama cannot seek within a session, so each return is a session that the handler has ended.
  if (subject.library === 'sarama') return count - runs.length >= RETURNS_MIN - 1;
  if (subject.library !== 'kafkajs' && subject.library !== 'nestjs') return false;
  if (subject.history.some((event) => timedOutInRetries(subject, event, runs))) return true;
  // kafkajs doubles its delay at each retry. Straight after the last one it disconnects, and by default it starts again.
  return runs.slice(-2).some((read) => {
    const { returnCount, firstReturnMs, secondLastReturnMs, lastReturnMs } = read;
    if (returnCount <= RETURNS_MIN) return false;
    const lastIntervalMs = lastReturnMs - secondLastReturnMs;
    const earlierIntervalMs = (secondLastReturnMs - firstReturnMs) / (returnCount - 2);
    return lastIntervalMs > 2 * earlierIntervalMs && survivalMs(subject, read) < Math.min(CRASH_MS, lastIntervalMs / 2);
  });
}

/**
 * kafkajs sends no heartbeat between its retries, so with enough of them its session expires while it keeps fetching one
 * offset. A handler that blocks does not fetch, and a consumer that seeks back sends heartbeats.
 */
export function timedOutInRetries({ library }: GroupCase, event: KafkaEvent, reads: readonly Read[]): boolean {
  const { kind, time, clientId, details } = event;
  if (kind !== 'member-timed-out' || (library !== 'kafkajs' && library !== 'nestjs')) return false;
  const briefMs = Number(details['limit']) / 2;
  return reads.some(
    ({ client, fate, returnCount, firstReturnMs, thirdLastReturnMs, lastReturnMs }) =>
      client.clientId === clientId &&
      openUntilMs(fate) > time &&
      returnCount > RETURNS_MIN &&
      firstReturnMs < time - briefMs &&
      Math.max(time, lastReturnMs) - thirdLastReturnMs < briefMs,
  );
}

/**
 * librdkafka discards its buffer at a pause. A consumer that pauses for each slow record therefore fetches the same offset
 * again in every partition that it has not reached yet.
 */
export function advancesElsewhere({ partitions }: GroupCase, partition: PartitionCase, last: Read): boolean {
  const sinceMs = Math.max(last.firstReturnMs, last.thirdLastReturnMs);
  return partitions.some(
    ({ name, lastRead: read }) =>
      name !== partition.name &&
      read?.client.clientId === last.client.clientId &&
      read.deliveredMs > sinceMs &&
      (read.deliveredMs > read.lastReturnMs || read.firstReturnMs > sinceMs),
  );
}
