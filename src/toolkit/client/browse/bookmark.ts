/** The cursors and positions that a client keeps between calls, so that the broker keeps nothing. */
import { TestkitError } from '../../public/errors.ts';

export interface Place {
  /** Null if the partition has been unavailable in every call so far. */
  readonly offset: number | null;
  /** The approximate timestamp of the next record to read. With it, a page reads only the partitions that it needs. */
  readonly timestamp: number | null;
}

/** Where the first page started, for the partitions that were unavailable then. */
export interface Start {
  readonly offset?: number | undefined;
  readonly timestamp?: number | undefined;
}

export interface Bookmark {
  readonly topicId: string;
  /** A partition that is absent is at offset 0. */
  readonly places: ReadonlyMap<number, Place>;
  readonly start?: Start;
}

export function encodeBookmark({ topicId, places, start = {} }: Bookmark): string {
  const rows = [...places].flatMap(([partition, { offset, timestamp }]) =>
    offset === 0 ? [] : [[partition, offset, timestamp]],
  );
  return Buffer.from(JSON.stringify([topicId, [start.offset, start.timestamp], ...rows])).toString('base64url');
}

export function decodeBookmark(text: string, field: 'cursor' | 'position'): Bookmark {
  const [topicId, start, ...rows] = itemsOf(text);
  if (typeof topicId !== 'string' || !isStart(start) || !rows.every(isRow)) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${field} is not valid. Pass it as an earlier call returned it.`);
  }
  return {
    topicId,
    places: new Map(rows.map(([partition, offset, timestamp]) => [partition, { offset, timestamp }])),
    start: { offset: start[0] ?? undefined, timestamp: start[1] ?? undefined },
  };
}

function itemsOf(text: string): unknown[] {
  try {
    const items: unknown = JSON.parse(Buffer.from(text, 'base64url').toString());
    return Array.isArray(items) ? items : [];
  } catch {
    return [];
  }
}

function isWhole(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isStart(start: unknown): start is [number | null, number | null] {
  return Array.isArray(start) && start.length === 2 && start.every((item) => item === null || isWhole(item));
}

function isRow(row: unknown): row is [number, number | null, number | null] {
  if (!Array.isArray(row)) return false;
  const [partition, offset, timestamp] = row;
  return (
    isWhole(partition) && (offset === null || isWhole(offset)) && (timestamp === null || Number.isFinite(timestamp))
  );
}
