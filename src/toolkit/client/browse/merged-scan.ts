/**
 * Merges the scans of several partitions. The next record comes from the partition whose next record has the latest
 * timestamp, or the earliest in a forward scan. Each partition keeps its offset order even if its timestamps are out of
 * order, so one offset per partition describes exactly what has been returned.
 */

import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced } from '../../../base/steps.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import type { PageOptions } from '../../public/browse.ts';
import { TestkitError } from '../../public/errors.ts';
import type { FilterFailures } from '../../public/filters.ts';
import type { RecordData } from '../../public/records.ts';
import { RecordMatcher } from '../filter/record-matcher.ts';
import { batchesOf } from '../records/fetched-batches.ts';
import { withPackageFailure } from '../request-errors.ts';
import { BackwardScan } from './backward-scan.ts';
import { ForwardScan } from './forward-scan.ts';
import { PageShares } from './page-shares.ts';
import { RecordSearch, type SearchOptions } from './record-search.ts';
import type { Scan, ScanRange } from './scan.ts';
import type { TopicLog } from './topic-log.ts';

export interface ScanOptions extends Pick<PageOptions, 'search' | 'filter' | 'columns' | 'decode' | 'order' | 'limit'> {
  readonly isInTimeRange?: SearchOptions['isInTimeRange'];
  /** Reserves rows for the partitions that old timestamps would hide. It is for newest-first pages. */
  readonly hasShares?: boolean;
  /**
   * Receives each record in order, and returns the size of the result so far. `scanBytes` is the memory that the scans
   * hold meanwhile.
   */
  readonly onRecord: (record: RecordData, scanBytes: number) => number | Promise<number>;
}

export interface ScanResult {
  /** In the order of the ranges. */
  readonly scans: readonly Scan[];
  /** Present only with a filter. */
  readonly failures?: FilterFailures;
}

/** Multiplied by this, the timestamp that is needed next is the largest. */
type Direction = 1 | -1;

const LIMIT_DEFAULT = 50;
/** A search reports its progress this often. A plain page only ends early in a long run of offsets without records. */
const TIME_LIMITS_MS = { search: 250, page: 10_000 } as const;
/** Decoding ends in the middle of a window only this long after the limit, because the rest must be fetched again. */
const DECODING_GRACE_MS = 750;
const RESULT_BYTES_MAX = 4 * 1024 * 1024;
const HELD_BYTES_MAX = 32 * 1024 * 1024;
const ALL_WINDOWS_BYTES = 8 * 1024 * 1024;
const WINDOW_BYTES = { min: 32 * 1024, page: 256 * 1024, search: 1024 * 1024 } as const;
const SEARCH_WINDOW_OFFSETS = 256;
const FIRST_FETCH_PARTITIONS = 64;

/** Scans until the result is full, the time is over or nothing is left. */
export async function scanPartitions(
  log: TopicLog,
  ranges: readonly ScanRange[],
  { isInTimeRange, hasShares = false, onRecord, ...options }: ScanOptions,
): Promise<ScanResult> {
  const { search: text = '', filter, columns = [], decode = false, order, limit = LIMIT_DEFAULT } = options;
  const { clock, onResultBytes } = log.session;
  const { name: topic, decoder, budget } = log;
  const kind = text === '' && filter === undefined ? 'page' : 'search';
  const matcher = new RecordMatcher(log.session, { search: text, filter, decode, decoder });
  const direction = order === 'oldest' ? -1 : 1;
  const shares = hasShares ? await PageShares.of(log, ranges, limit) : null;
  const deadlineMs = clock.monotonicMs() + TIME_LIMITS_MS[kind];
  // Every call repeats its lookups, so a slow registry would otherwise leave no time for the records.
  const lateMs = (): number => clock.monotonicMs() - decoder.lookupMs - deadlineMs;
  const isSlowPerRecord = decode || filter !== undefined || columns.length > 0;
  const overdueMs = (): number => (isSlowPerRecord ? lateMs() - DECODING_GRACE_MS : -1);
  const searchOf = ({ partition }: Scan): RecordSearch | null =>
    kind === 'page' && isInTimeRange === undefined
      ? null
      : new RecordSearch({ matcher, topic, partition, isInTimeRange, decodes: decode, overdueMs });
  const activeCount = Math.max(1, ranges.filter(({ startOffset, endOffset }) => startOffset < endOffset).length);
  const maxBytes = Math.max(
    WINDOW_BYTES.min,
    Math.min(WINDOW_BYTES[kind], Math.floor(ALL_WINDOWS_BYTES / activeCount)),
  );
  // One more offset than the share of the page allows for a transaction marker at the end.
  const share = Math.ceil(limit / activeCount) + 1;
  const scans = ranges.map((range): Scan => {
    if (order === 'oldest') return new ForwardScan(log, range);
    const continuesSearch = kind === 'search' && typeof range.timestamp === 'number';
    return new BackwardScan(log, range, continuesSearch ? SEARCH_WINDOW_OFFSETS : share);
  });
  await fetchFirstWindows(log, scans, maxBytes, direction);
  let heldBytes = limitMemory(scans, null, direction);

  let count = 0;
  let resultBytes = 0;
  let hasMoved = false;
  while (count < limit && resultBytes < RESULT_BYTES_MAX) {
    if (budget.isSpent()) await budget.nextIteration();
    const next = nextOf(scans, direction);
    if (next === undefined) break;
    const scan = nextOf(shares?.claimants(scans, next, limit - count) ?? [], direction) ?? next;
    const { offset } = scan;
    if (scan.hasRecord) {
      // Decoding a record may take long, whatever its size.
      if (count > 0 && overdueMs() >= 0) break;
      const record = scan.take();
      const decoded = decode ? await runTimeSliced(decoder.shownSteps(record), budget) : null;
      resultBytes = await onRecord(decoded === null ? record : { ...record, ...decoded }, heldBytes);
      shares?.countRow(scan);
      count++;
    } else {
      // However slow the broker is, a call moves the cursor, so that a sequence of calls ends.
      if (hasMoved && lateMs() >= 0) break;
      await scan.advance({ search: searchOf(scan), count: limit - count, maxBytes }).catch((cause: unknown) => {
        throw cause instanceof RecordError ? unreadable(topic, scan, direction, cause) : withPackageFailure(cause);
      });
      heldBytes = limitMemory(scans, scan, direction);
      onResultBytes?.(resultBytes + heldBytes);
    }
    hasMoved ||= scan.offset !== offset;
  }
  for (const scan of scans) scan.release();
  onResultBytes?.(resultBytes);
  return filter === undefined ? { scans } : { scans, failures: matcher.failures };
}

function unreadable(
  topic: string,
  { offset, partition }: Scan,
  direction: Direction,
  cause: RecordError,
): TestkitError {
  const place = `offset ${direction === 1 ? offset - 1 : offset} in partition ${partition} of topic ${quoted(topic)}`;
  return new TestkitError('OTTLA_REQUEST_FAILED', `Could not read the batch at ${place}: ${cause.message}.`, { cause });
}

/** Saves a request per partition. A partition that gets no batch here fetches for itself, and handles any error then. */
async function fetchFirstWindows(
  log: TopicLog,
  scans: readonly Scan[],
  maxBytes: number,
  direction: Direction,
): Promise<void> {
  const unseen = scans.filter(({ remaining, timestamp }) => remaining > 0 && !Number.isFinite(timestamp));
  for (let start = 0; start < unseen.length; start += FIRST_FETCH_PARTITIONS) {
    const group = new Map(unseen.slice(start, start + FIRST_FETCH_PARTITIONS).map((scan) => [scan.partition, scan]));
    const offsets = new Map([...group].map(([partition, { fetchOffset }]) => [partition, fetchOffset]));
    for (const fetched of await log.fetchAll(offsets, { maxBytes })) {
      if (batchesOf(fetched).next().done !== true) group.get(fetched.partitionIndex)!.accept(fetched, maxBytes);
    }
    const heldBytes = limitMemory(scans, null, direction);
    log.session.onResultBytes?.(heldBytes);
  }
}

/** Of partitions with equal timestamps, one that has a record ready comes first, which saves decoding the others. */
function nextOf(scans: readonly Scan[], direction: Direction): Scan | undefined {
  let next: Scan | undefined;
  for (const scan of scans) {
    if (scan.isUnavailable || scan.remaining === 0) continue;
    const lead = next === undefined ? 1 : direction * (scan.timestamp - next.timestamp);
    if (lead > 0 || (lead === 0 && scan.hasRecord && next?.hasRecord === false)) next = scan;
  }
  return next;
}

/** Releases the scans that will be needed last, other than `current`. Returns the size of what is still held. */
function limitMemory(scans: readonly Scan[], current: Scan | null, direction: Direction): number {
  let bytes = 0;
  for (const scan of scans) bytes += scan.heldBytes;
  if (bytes <= HELD_BYTES_MAX) return bytes;
  const others = scans.filter((scan) => scan !== current && scan.heldBytes > 0);
  for (const scan of others.sort((a, b) => direction * (a.timestamp - b.timestamp))) {
    if (bytes <= HELD_BYTES_MAX) break;
    bytes -= scan.heldBytes;
    scan.release();
  }
  return bytes;
}
