/** The `records` operation: reads what a topic holds, and waits for more if the caller expects more. */

import { pause } from '../../../base/abortable-waits.ts';
import { errorMessage } from '../../../base/error-text.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import { CHEAP_ITEMS_PER_STEP, runTimeSliced, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { FilterFailures } from '../../public/filters.ts';
import type { Input } from '../../public/operations.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields } from '../../public/schemas.ts';
import type { ClientSession } from '../client-session.ts';
import { type FailureCounts, failuresSentence } from '../filter/failures.ts';
import { RecordMatcher } from '../filter/record-matcher.ts';
import { locate, logRanges } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { PollTimeoutError } from '../polling.ts';
import { isRetriable, requestError } from '../request-errors.ts';
import { checkPlainSchemas } from '../schemas/field-schemas.ts';
import { decodedLength, RecordDecoder } from '../schemas/record-decoder.ts';
import { defaultWaitMs, WAIT_DEFAULT_MS } from '../wait-timeouts.ts';
import { recordSize } from './fetched-batches.ts';
import { awaitMarkers, blockedSentence } from './pending-markers.ts';
import { Reader, type ReadOptions } from './reader.ts';
import { overheadOf, RecordCollection } from './record-collection.ts';

type Query = Input<'records'>;

const TOPIC_POLL_MS = 20;
const LISTED_PARTITIONS_MAX = 5;

/** Receives the matching records of one attempt to read the topic. */
interface Sink {
  readonly count: number;
  readonly memoryBytes: number;
  /** Returns the partitions that need not be read any further. */
  add(records: readonly RecordData[], reader: Reader): Iterable<number>;
}

export async function readTopic(
  session: ClientSession,
  given: Query,
  { decodesByDefault = false } = {},
): Promise<RecordData[]> {
  const query = { ...given, decode: given.decode ?? (decodesByDefault || given.schemaIdIn === 'none') };
  assertCounts(query);
  await checkPlainSchemas(session, query.topic, query);
  const collection = await readInto(session, query, () => new RecordCollection(query.max));
  return query.decode === true ? decodedRecords(session, collection, given) : collection.records();
}

/** Waits like `readTopic`, but keeps no records, and stops reading as soon as it has seen enough. */
export async function awaitRecords(session: ClientSession, query: Query & { readonly atLeast: number }): Promise<void> {
  // The route of a wait needs only Describe, so this check keeps a denied caller's filter from being compiled.
  if (session.permissions?.().allows('READ', 'TOPIC', query.topic) === false) {
    throw requestError(`read topic ${quoted(query.topic)}`, 'TOPIC_AUTHORIZATION_FAILED');
  }
  await readInto(session, query, () => ({
    count: 0,
    memoryBytes: 0,
    add(records: readonly RecordData[], { progress }: Reader): number[] {
      this.count += records.length;
      return this.count < query.atLeast ? [] : progress.map(({ partition }) => partition);
    },
  }));
}

export function assertCounts({ atLeast = 0, max }: Query): void {
  if (max === undefined || max >= atLeast) return;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `max (${max}) must not be less than atLeast (${atLeast}).`);
}

/** A call that names a time and no count waits that long for a first match, and may end without one. */
export function wantedCount({ atLeast, timeoutMs }: Query): number {
  return atLeast ?? (timeoutMs === undefined ? 0 : 1);
}

async function readInto<Result extends Sink>(
  caller: ClientSession,
  given: Query,
  newSink: () => Result,
): Promise<Result> {
  const { clock } = caller;
  const { atLeast = 0, timeoutMs = defaultWaitMs(caller) } = given;
  const query = { ...given, timeoutMs };
  const wanted = wantedCount(given);
  const matcher =
    query.filter === undefined
      ? null
      : new RecordMatcher(caller, { ...query, decoder: new RecordDecoder(caller, query) });
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  const remainingMs = (): number => Math.max(0, deadlineMs - clock.monotonicMs());
  // A read that waits for nothing has no deadline, so its timeout limits only the retries.
  const session = { ...caller, client: caller.client.with(wanted > 0 ? { remainingMs } : { retryMs: timeoutMs }) };
  for (;;) {
    const sink = newSink();
    try {
      const hidden = await collect(session, query, { sink, matcher, wanted, remainingMs });
      // A wait that has succeeded has no result that could be incomplete.
      if (!(sink instanceof RecordCollection)) return sink;
      const warnings = [...(matcher === null ? [] : filterWarnings(query, matcher.counts, sink.count)), ...hidden];
      if (warnings.length > 0) session.warn?.(warnings.join(' '));
      return sink;
    } catch (error) {
      const isMissing = error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND';
      if (wanted === 0 || !(isMissing || isRetriable(error))) throw error;
      // The application may create the topic, or create it again, at any time before the deadline.
      if (remainingMs() === 0) {
        if (atLeast === 0) throw error;
        const sentences = [(error as TestkitError).message, ...(await failedWrites(session, query.topic))];
        throw recordsTimeout(query, sink.count, sentences);
      }
      await pause(session, Math.min(TOPIC_POLL_MS, remainingMs()));
    }
  }
}

interface Collecting {
  readonly sink: Sink;
  readonly matcher: RecordMatcher | null;
  readonly wanted: number;
  readonly remainingMs: () => number;
}

/** Returns a sentence if an open transaction hides records that the caller would otherwise take for absent. */
async function collect(session: ClientSession, query: Query, collecting: Collecting): Promise<string[]> {
  const { sink, matcher, wanted, remainingMs } = collecting;
  const { topic, partition, isolation, atLeast = 0 } = query;
  const options = { topic, isolation, partitions: partition === undefined ? undefined : [partition] };
  let blocked = await awaitMarkers(session, topic);
  const reader = await Reader.open(session, { ...options, follow: wanted > 0 });
  let readCount = 0;
  // The time limit applies to waiting. Records that already exist are read even if that takes longer.
  while (!reader.isCaughtUp || sink.count < wanted) {
    const isLate = reader.isCaughtUp && remainingMs() === 0;
    let records = await reader.poll(wanted > 0 ? { waitMs: remainingMs() } : {});
    readCount += records.length;
    // The next poll is about as large as this one, and records that are not kept must count too.
    const pollBytes = sink instanceof RecordCollection && matcher === null ? 0 : memoryOf(records);
    session.onResultBytes?.(sink.memoryBytes + pollBytes);
    if (matcher !== null) records = (await matcher.select(records)).map(detached);
    for (const finished of sink.add(records, reader)) reader.stopReading(finished);
    session.onResultBytes?.(sink.memoryBytes + pollBytes);
    if (!isLate || sink.count >= wanted) continue;
    if (atLeast === 0) {
      // One poll covers only one leader, and an empty result must cover all that existed at the deadline.
      blocked = await awaitMarkers(session, topic);
      await readRest(session, reader, options, async (rest) => {
        sink.add(matcher === null ? rest : (await matcher.select(rest)).map(detached), reader);
      });
      break;
    }
    const searched = matcher === null ? [] : searchSentences(readCount, matcher.failures);
    const observed = observations(reader);
    if (observed.length === 0 && readCount === 0) observed.push(...(await deletions(session, topic, reader)));
    throw recordsTimeout(query, sink.count, [...searched, ...observed, ...(await failedWrites(session, topic))]);
  }

  const hidden = blocked.filter(([each]) => each === (partition ?? each));
  const isSatisfied = sink.count >= (wanted || (query.max ?? Number.POSITIVE_INFINITY));
  return isSatisfied || isolation === 'read_uncommitted' || hidden.length === 0 ? [] : [blockedSentence(topic, hidden)];
}

async function readRest(
  session: ClientSession,
  { progress }: Reader,
  options: ReadOptions,
  add: (records: RecordData[]) => Promise<void>,
): Promise<void> {
  const offsets = new Map(progress.map(({ partition, offset }) => [partition, offset]));
  const client = session.client.with({ remainingMs: () => WAIT_DEFAULT_MS });
  const reader = await Reader.open({ ...session, client }, { ...options, from: { offsets } });
  while (!reader.isCaughtUp) await add(await reader.poll());
}

export function memoryOf(records: readonly RecordData[]): number {
  return records.reduce((sum, record) => sum + memoryOfRecord(record), 0);
}

export function memoryOfRecord(record: RecordData): number {
  return recordSize(record) + overheadOf(record.rawHeaders);
}

/** A record shares its memory with a whole response, so a few matches could otherwise keep all of a topic in memory. */
export function detached(record: RecordData): RecordData {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes);
  const { rawHeaders: headers } = record;
  const rawHeaders = headers.length === 0 ? headers : headers.map(([name, item]) => [name, copy(item)] as const);
  return { ...record, key: copy(record.key), value: copy(record.value), rawHeaders };
}

/** Throws if an empty result would say nothing about the records, because the filter could judge none of them. */
export function filterWarnings({ topic, filter }: Query, counts: FailureCounts, matchCount: number): string[] {
  const sentence = failuresSentence(counts.failures);
  if (sentence === null) return [];
  if (matchCount > 0 || !counts.hasFailedOnEveryValue)
    return [`The matches in topic ${quoted(topic)} may be incomplete. ${sentence}`];
  const guard =
    typeof filter === 'string' ? 'has(value.total) && value.total > 10' : 'record.json()?.order?.total > 10';
  throw invalid(
    `The filter could judge no value in topic ${quoted(topic)}. ${sentence} Correct it, or guard a field that may be absent, as in ${guard}.`,
  );
}

export function searchSentences(readCount: number, failures: FilterFailures): string[] {
  const failed = failuresSentence(failures);
  return [`The search read ${counted(readCount, 'record')}.`, ...(failed === null ? [] : [failed])];
}

async function decodedRecords(
  session: ClientSession,
  collection: RecordCollection,
  query: Query,
): Promise<RecordData[]> {
  const decoder = new RecordDecoder(session, query);
  function* decodeAll(): Steps<RecordData[]> {
    const records: RecordData[] = [];
    let excess: DecodedFields | null = null;
    for (const record of collection.records()) {
      let decoded = yield* decoder.testedSteps(record);
      const length = decodedLength(decoded);
      try {
        if (excess === null) collection.addDecodedText(record.topic, length);
      } catch (error) {
        if (query.decode === true) throw error;
        excess = { valueError: errorMessage(error) };
      }
      if (excess !== null) decoded = (decoded.valueSchema ?? decoded.valueError) === undefined ? {} : excess;
      session.onResultBytes?.(collection.memoryBytes);
      if (records.push(Object.assign(record, decoded)) % CHEAP_ITEMS_PER_STEP === 0 || length > 0) yield;
    }
    return records;
  }
  return runTimeSliced(decodeAll(), decoder.withLookups(timeSlices(session)));
}

/** Describes what the topic holds in place of the expected records. */
function observations(reader: Reader): string[] {
  const blocked = reader.progress.filter(({ openTransactionOffset }) => openTransactionOffset !== null);
  const sentences: string[] = [];
  if (blocked.length > 0 && reader.isolation === 'read_committed') {
    const places = blocked
      .slice(0, LISTED_PARTITIONS_MAX)
      .map(({ partition, openTransactionOffset }) => `partition ${partition} from offset ${openTransactionOffset}`);
    sentences.push(
      `An open transaction blocks ${places.join(', ')}${blocked.length > places.length ? ' and more' : ''}.`,
      "Commit it, or read with isolation 'read_uncommitted'.",
    );
  }
  if (reader.abortedCount > 0) sentences.push(`Aborted transactions hold ${counted(reader.abortedCount, 'record')}.`);
  return sentences;
}

/** The records that a reset removed were an earlier test's, so they are not what the caller is missing. */
async function deletions({ client }: ClientSession, topic: string, { progress }: Reader): Promise<string[]> {
  if (progress.every(({ offset }) => offset === 0)) return [];
  const home = client.insight?.home;
  if (home === undefined) return ['Its earlier records were removed, perhaps by retention, a trim or a reset.'];

  // The reader's own offset does not show where the log starts, because it may have passed a transaction's marker.
  const ranges = await locate(client, [topic])
    .then(({ located }) => logRanges(client, located))
    .catch(() => null);
  const resetOffsets = await home.resetOffsets(topic);
  const hasLostRecords = progress.some(
    ({ partition }) =>
      (ranges?.get(partitionName({ topic, partition }))?.startOffset ?? 0) > (resetOffsets.get(partition) ?? 0),
  );
  return hasLostRecords ? ['Its earlier records have been deleted.'] : [];
}

/** Describes why the expected records may not have been written. */
async function failedWrites({ client }: ClientSession, name: string): Promise<string[]> {
  const { insight } = client;
  if (insight === undefined) return [];
  const topic = await client.topic(name).catch(() => null);
  const leaderIds = new Set(topic?.partitions.flatMap(({ leaderId }) => (leaderId < 0 ? [] : leaderId)));
  const causes = [insight.lastFailedWrite(name), ...Array.from(leaderIds, (id) => insight.fullDisk(id))];
  return (await Promise.all(causes)).filter((cause) => cause !== null);
}

export function recordsTimeout(query: Query, count: number, sentences: readonly string[]): TestkitError {
  const { topic, partition, atLeast = 0, timeoutMs = WAIT_DEFAULT_MS } = query;
  const place = `${partition === undefined ? '' : `partition ${partition} of `}topic ${quoted(topic)}`;
  const wanted = counted(atLeast, query.filter === undefined ? 'record' : 'matching record');
  const summary = `for ${wanted} in ${place}, but found ${count || 'none'}.`;
  return new PollTimeoutError(`${timeoutMs} ms`, [summary, ...sentences].join(' '), 'Waited');
}
