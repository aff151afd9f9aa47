/** Pages through a topic, follows its end, and reads one record. */

import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import * as header from '../../../wire/records/record-batch.ts';
import type { JsonOutput } from '../../json/json-writer.ts';
import type {
  BrowsedRecord,
  ExportPage,
  PageOptions,
  PageProgress,
  ReadRecordOptions,
  RecordFilter,
  RecordPage,
  RecordTail,
  TailOptions,
} from '../../public/browse.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import type { RecordData, RecordEncoding } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import type { LogRange } from '../log-offsets.ts';
import { batchesOf } from '../records/fetched-batches.ts';
import { RESULT_BYTES_MAX } from '../records/record-collection.ts';
import { writeRecord } from '../records/record-to-json.ts';
import { partitionError } from '../request-errors.ts';
import { decodeBookmark, encodeBookmark, type Place, type Start } from './bookmark.ts';
import { browsedRecord, decodedSize, PREVIEW, type RecordLimits } from './browsed-record.ts';
import { type ScanOptions, scanPartitions } from './merged-scan.ts';
import { RowDetails } from './row-details.ts';
import type { Scan, ScanRange } from './scan.ts';
import { TopicLog } from './topic-log.ts';
import { settledOf } from './transactions.ts';

export const RECORD_BYTES_MAX = 16 * 1024 * 1024;
const RECORD_HEADERS_MAX = 10_000;
const UNKNOWN: Place = { offset: null, timestamp: null };
const AT_ZERO: Place = { offset: 0, timestamp: null };

export async function browseRecords(session: ClientSession, options: PageOptions): Promise<RecordPage> {
  const log = await TopicLog.open(session, options.topic);
  const { records, onRecord } = collector(log, PREVIEW, options);
  const { progress, position } = await readPage(log, options, onRecord);
  return { records, position, ...progress };
}

export async function exportRecords(session: ClientSession, options: Input<'exportRecords'>): Promise<ExportPage> {
  const budget = timeSlices(session);
  const lines: string[] = [];
  let bytes = 0;
  const log = await TopicLog.open(session, options.topic);
  const { progress } = await readPage(log, options, async (record, scanBytes) => {
    if (record.transaction !== undefined) return bytes;
    const line = await runTimeSliced(lineOf(session, record, bytes + scanBytes, options.encoding), budget);
    lines.push(line);
    bytes += line.length;
    return bytes;
  });
  return { lines: lines.join(''), count: lines.length, ...progress };
}

/** Escapes can make a line six times as long as its record, so the line is measured while it grows. */
function* lineOf(
  session: ClientSession,
  record: RecordData,
  heldBytes: number,
  encoding?: RecordEncoding,
): Steps<string> {
  const output: JsonOutput = { text: '' };
  let line = '';
  for (const _step of writeRecord(record, output, encoding)) {
    // A concatenated string keeps each of its pieces on the heap, at many times their length. The copy has no pieces.
    line += Buffer.from(output.text).toString();
    output.text = '';
    if (line.length > RESULT_BYTES_MAX) {
      const place = `The record at offset ${record.offset} in partition ${record.partition}`;
      const message = `${place} takes more than ${RESULT_BYTES_MAX / 2 ** 20} MiB as JSON, which is the limit of one call.`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', `${message} Read it with a Kafka consumer.`);
    }
    session.onResultBytes?.(heldBytes + line.length);
    yield;
  }
  return `${line}${output.text}\n`;
}

export async function tailRecords(session: ClientSession, options: TailOptions): Promise<RecordTail> {
  const previous = decodeBookmark(options.position, 'position');
  const log = await TopicLog.open(session, options.topic);
  const recreated = previous.topicId !== log.id;
  const placeOf = (partition: number): Place => (recreated ? undefined : previous.places.get(partition)) ?? AT_ZERO;
  const partitions = log.partitions(options.partition);
  const ranges = await log.ranges(partitions);
  // A partition that was unavailable so far is followed from its current end. The pages have its older records.
  const unread = [...ranges].map(([partition, { startOffset, endOffset }]) => ({
    partition,
    startOffset: Math.max(startOffset, placeOf(partition).offset ?? endOffset),
    endOffset,
  }));
  const { records, onRecord } = collector(log, PREVIEW, options);
  const { scans, ...failures } = await scanPartitions(log, unread, { ...options, onRecord });
  const skipped = sum(scans.map(({ remaining }) => remaining));
  const ends = new Map(partitions.map((partition) => [partition, endOf(ranges.get(partition)) ?? placeOf(partition)]));
  const places = new Map([...ends, ...scans.map((scan) => [scan.partition, placeAfter(scan)] as const)]);
  return {
    records,
    skipped,
    cursor: skipped === 0 ? null : encodeBookmark({ topicId: log.id, places }),
    position: encodeBookmark({ topicId: log.id, places: ends }),
    recreated,
    starts: [...ranges].map(([partition, { startOffset }]) => ({ partition, offset: startOffset })),
    settled: recreated ? [] : await settledOf(log, options.open ?? [], ranges),
    unavailable: unavailableOf(partitions, scans),
    ...failures,
  };
}

export async function readRecord(session: ClientSession, options: ReadRecordOptions): Promise<BrowsedRecord> {
  const { topic, partition, offset, maxBytes = RECORD_BYTES_MAX } = options;
  const log = await TopicLog.open(session, topic);
  const range = (await log.ranges(log.partitions(partition))).get(partition);
  const place = `offset ${offset} in partition ${partition} of topic ${quoted(topic)}`;
  const missing = (reason: string) => new TestkitError('OTTLA_NOT_FOUND', `There is no record at ${place}. ${reason}`);
  const unavailable = () => partitionError(`read ${place}`, 'LEADER_NOT_AVAILABLE');
  if (range === undefined) throw unavailable();
  if (offset < range.startOffset) throw missing(`The records below offset ${range.startOffset} have been deleted.`);
  if (offset >= range.endOffset) throw missing(`The next record will have offset ${range.endOffset}.`);
  const limits = { keyBytes: maxBytes, valueBytes: maxBytes, headersBytes: maxBytes, headerCount: RECORD_HEADERS_MAX };
  const { records, onRecord } = collector(log, limits, options);
  const only = { partition, startOffset: offset, endOffset: offset + 1 };
  const { scans } = await scanPartitions(log, [only], {
    limit: 1,
    decode: options.decode,
    onRecord,
  });
  if (records[0] !== undefined) return records[0];
  throw scans[0]!.isUnavailable
    ? unavailable()
    : missing('It is a transaction marker, or the record has been deleted.');
}

async function readPage(
  log: TopicLog,
  options: PageOptions,
  onRecord: ScanOptions['onRecord'],
): Promise<{ progress: PageProgress; position: string }> {
  const cursor = options.cursor === undefined ? null : decodeBookmark(options.cursor, 'cursor');
  const isForward = options.order === 'oldest';
  if (cursor !== null && cursor.topicId !== log.id) throw log.recreated();

  const start = cursor?.start ?? options;
  const partitions = log.partitions(options.partition);
  const ranges = await log.ranges(partitions);

  const places = new Map(
    partitions.map((partition) => [partition, cursor === null ? UNKNOWN : (cursor.places.get(partition) ?? AT_ZERO)]),
  );
  const unstarted = [...ranges].filter(([partition]) => places.get(partition)!.offset === null);
  for (const [partition, offset] of await (isForward ? lowestOffsets : highestOffsets)(
    log,
    new Map(unstarted),
    start,
  )) {
    places.set(partition, { offset, timestamp: null });
  }

  const unread = [...ranges].flatMap(([partition, { startOffset, endOffset }]): ScanRange[] => {
    const { offset, timestamp } = places.get(partition)!;
    if (offset === null) return [];
    const side = isForward
      ? { startOffset: Math.max(offset, startOffset) }
      : { endOffset: Math.min(offset, endOffset) };
    return [{ partition, startOffset, endOffset, timestamp, ...side }];
  });

  const { timestamp: boundMs } = start;
  const isInTimeRange =
    boundMs === undefined
      ? undefined
      : (timestamp: number) => (isForward ? timestamp >= boundMs : timestamp <= boundMs);
  const { scans, ...failures } = await scanPartitions(log, unread, {
    ...options,
    isInTimeRange,
    hasShares: !isForward && boundMs === undefined,
    onRecord,
  });
  for (const scan of scans) places.set(scan.partition, scan.remaining === 0 && !isForward ? AT_ZERO : placeAfter(scan));

  const remaining = sum(scans.map((scan) => (scan.isUnavailable ? 0 : scan.remaining)));
  const ends = new Map(partitions.map((partition) => [partition, endOf(ranges.get(partition)) ?? UNKNOWN]));
  return {
    position: encodeBookmark({ topicId: log.id, places: ends }),
    progress: {
      cursor: remaining === 0 ? null : encodeBookmark({ topicId: log.id, places, start }),
      scanned: sum(
        scans.map(({ offset }, index) =>
          isForward ? offset - unread[index]!.startOffset : unread[index]!.endOffset - offset,
        ),
      ),
      remaining,
      unavailable: unavailableOf(partitions, scans),
      ...failures,
    },
  };
}

/** Returns the offset below which the first page of each available partition starts. */
async function highestOffsets(
  log: TopicLog,
  ranges: ReadonlyMap<number, LogRange>,
  { offset = Number.POSITIVE_INFINITY, timestamp }: Start,
): Promise<[number, number][]> {
  const found = timestamp === undefined ? null : await log.offsets([...ranges.keys()], timestamp + 1);
  const later = found !== null && (await hasAppendTime(log, found)) ? found : null;
  return [...ranges].flatMap(([partition, { endOffset }]) => {
    const first = later === null ? -1 : later.get(partition);
    return first === undefined ? [] : [[partition, Math.min(endOffset, offset + 1, first < 0 ? endOffset : first)]];
  });
}

/** Only with the broker's own timestamps is it certain that no earlier record follows one of these offsets. */
async function hasAppendTime(log: TopicLog, offsets: ReadonlyMap<number, number>): Promise<boolean> {
  const sample = [...offsets].find(([, offset]) => offset >= 0);
  const fetched = sample === undefined ? null : await log.fetch(...sample, { maxBytes: 1 });
  const [batch] = fetched === null ? [] : batchesOf(fetched);
  return batch !== undefined && header.timestampType(header.attributes(batch, 0)) === 'LogAppendTime';
}

/** Returns the offset at which the first forward page of each available partition starts. */
async function lowestOffsets(
  log: TopicLog,
  ranges: ReadonlyMap<number, LogRange>,
  { offset = 0, timestamp }: Start,
): Promise<[number, number][]> {
  const found = timestamp === undefined ? null : await log.offsets([...ranges.keys()], timestamp);
  return [...ranges].flatMap(([partition, { endOffset }]) => {
    const first = found === null ? 0 : found.get(partition);
    return first === undefined ? [] : [[partition, Math.max(offset, first < 0 ? endOffset : first)]];
  });
}

function placeAfter({ offset, timestamp }: Scan): Place {
  return { offset, timestamp: Number.isFinite(timestamp) ? timestamp : null };
}

function collector(
  log: TopicLog,
  limits: RecordLimits,
  options: RecordFilter,
): { records: BrowsedRecord[]; onRecord: ScanOptions['onRecord'] } {
  const records: BrowsedRecord[] = [];
  const details = new RowDetails(log, options);
  const bytesMax = limits.keyBytes + limits.valueBytes + limits.headersBytes;
  let bytes = 0;
  return {
    records,
    async onRecord(data) {
      const formatted = options.formatTimes ? await runTimeSliced(withTimes(log, data), log.budget) : data;
      const record = {
        ...browsedRecord(formatted, limits),
        ...(await runTimeSliced(details.of(data, formatted !== data), log.budget)),
      };
      records.push(record);
      bytes += Math.min(record.size, bytesMax) + decodedSize(record);
      return bytes;
    },
  };
}

/** Returns the same record if it has no Avro times, or if their text would make it too long. */
function* withTimes({ decoder }: TopicLog, record: RecordData): Steps<RecordData> {
  if (record.keySchema?.type !== 'AVRO' && record.valueSchema?.type !== 'AVRO') return record;
  const fields = yield* decoder.shownSteps(record, true);
  const isSame = (name: keyof typeof fields): boolean => fields[name] === record[name];
  if (isSame('decodedKeyJson') && isSame('decodedValueJson')) return record;
  return isSame('keyError') && isSame('valueError') ? { ...record, ...fields } : record;
}

function endOf(range: LogRange | undefined): Place | null {
  return range === undefined ? null : { offset: range.endOffset, timestamp: null };
}

function unavailableOf(partitions: readonly number[], scans: readonly Scan[]): number[] {
  const read = new Set(scans.flatMap(({ partition, isUnavailable }) => (isUnavailable ? [] : [partition])));
  return partitions.filter((partition) => !read.has(partition));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
