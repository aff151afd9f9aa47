/**
 * How much older than its timestamp says each piece of data is, after the control API's `advance`.
 *
 * The clock itself never jumps, because it also drives elections and sessions, and because clients stamp records in
 * real time. Instead, each advance notes how far the data reached at that moment, and code that checks for expiry adds
 * the age to the current time. A record is identified by its offset, because a client can give it any timestamp.
 * Everything else is identified by the time at which a broker stamped it.
 */

import type { Offset } from './flavor.ts';
import { LogBoundaries } from './log-boundaries.ts';
import type { Uuid } from './uuid.ts';

/**
 * Says that the offsets or times below `end` existed when the advances added up to `totalMs`. A list of marks ascends
 * in both values.
 */
type Mark = readonly [end: number, totalMs: number];

/** Plain JSON, so that brokers can send it to each other. */
export interface AgeTable {
  /** The sum of all advances. Of two tables of one cluster, the one with the larger sum is newer. */
  readonly totalMs: number;
  readonly times: readonly Mark[];
  /** The marks of each partition, by `logKey`. */
  readonly logs: Readonly<Record<string, readonly Mark[]>>;
}

export interface LogRange {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
}

/** Beyond this limit the oldest mark of a list is dropped, and its data counts as only as old as the next mark's. */
const MARKS_MAX = 1000;

export class Ages {
  /** These travel with the ages, because they reach the same logs and outlive the same restarts. */
  readonly boundaries = new LogBoundaries();
  #table: AgeTable = { totalMs: 0, times: [], logs: {} };

  get table(): AgeTable {
    return this.#table;
  }

  /** Ignores a table that is not newer than the current one. */
  update(table: AgeTable): void {
    if (table.totalMs > this.#table.totalMs) this.#table = table;
  }

  /** Returns the added age of something that a broker stamped with `timestampMs`. */
  ofTime(timestampMs: number): number {
    return this.#ageOf(this.#table.times, timestampMs);
  }

  /** Returns the added age of a record. */
  ofRecord(topicId: Uuid, partition: number, offset: Offset): number {
    const { totalMs, logs } = this.#table;
    return totalMs === 0 ? 0 : this.#ageOf(logs[logKey(topicId, partition)] ?? [], offset);
  }

  #ageOf(marks: readonly Mark[], position: number): number {
    for (const [end, totalMs] of marks) if (position < end) return this.#table.totalMs - totalMs;
    return 0;
  }
}

export function logKey(topicId: Uuid, partition: number): string {
  return `${topicId}-${partition}`;
}

/**
 * Returns the table after an advance at `nowMs`. `ranges` has every partition that exists, by `logKey`. A range is null
 * if it is unknown because all replicas are down.
 */
export function advanced(
  table: AgeTable,
  { durationMs, nowMs, ranges }: { durationMs: number; nowMs: number; ranges: ReadonlyMap<string, LogRange | null> },
): AgeTable {
  const marked = (marks: readonly Mark[], end: number): readonly Mark[] =>
    end > (marks.at(-1)?.[0] ?? 0) ? [...marks.slice(1 - MARKS_MAX), [end, table.totalMs]] : marks;
  const logs: Record<string, readonly Mark[]> = {};
  for (const [key, range] of ranges) {
    const before = table.logs[key] ?? [];
    const marks = range === null ? before : marked(before, range.endOffset).filter(([end]) => end > range.startOffset);
    if (marks.length > 0) logs[key] = marks;
  }
  return { totalMs: table.totalMs + durationMs, times: marked(table.times, nowMs + 1), logs };
}
