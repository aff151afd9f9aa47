import { setImmediate } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { EXPORT_RECORDS_MAX, exportRecords } from '../../../src/toolkit/console/records/export.ts';
import {
  ENTRIES_MAX,
  Feed,
  type FeedSource,
  type Gap,
  isGap,
  LIVE_ENTRIES_MAX,
  UNLOADED,
} from '../../../src/toolkit/console/records/feed.ts';
import { jumpText, parseJump } from '../../../src/toolkit/console/records/jump.ts';
import type { BrowsedRecord } from '../../../src/toolkit/public/browse.ts';

const SCANNED_PER_CALL = 1000;

function descending(from: number, to: number): number[] {
  return Array.from({ length: from - to + 1 }, (_, index) => from - index);
}

/** Runs a feed on a model of one partition. A search matches the offsets that are multiples of its number. */
function feedOn(end: number, search?: string) {
  const log = { start: 0, end, open: new Set<number>(), isDown: false, failure: undefined as Error | undefined };
  const read = (from: number, floor: number, limit = 0) => {
    const records: BrowsedRecord[] = [];
    let offset = from;
    while (offset > floor && records.length < limit && from - offset < SCANNED_PER_CALL) {
      if (--offset % Number(search ?? 1) !== 0) continue;
      const content = { key: null, value: null, headers: [], headerCount: 0, size: 0, truncated: false };
      const state = log.open.has(offset) ? { transaction: 'open' as const } : {};
      records.push({ partition: 0, offset, timestamp: 0, ...content, ...state });
    }
    const left = Math.max(0, offset - floor);
    const position = String(log.end);
    return { records, scanned: from - offset, left, cursor: left > 0 ? String(offset) : null, position };
  };
  let wake = (): void => undefined;
  let onPage = (): void => undefined;
  const source: FeedSource = {
    async page({ cursor, limit }) {
      await null;
      onPage();
      if (log.failure) throw log.failure;
      const page = read(log.isDown ? 0 : Number(cursor ?? log.end), log.start, limit);
      return { ...page, remaining: page.left, unavailable: log.isDown ? [0] : [] };
    },
    async tail({ position, limit, open = [] }) {
      const tail = read(log.end, Math.max(log.start, Number(position)), limit);
      const ended = open.filter(({ offset }) => !log.open.has(offset));
      return {
        ...tail,
        skipped: tail.left,
        recreated: false,
        starts: [{ partition: 0, offset: log.start }],
        settled: ended.map((address) => ({ ...address, aborted: address.offset % 2 === 1 })),
        unavailable: log.isDown ? [0] : [],
      };
    },
    wait: () =>
      new Promise((resolve) => {
        wake = resolve;
      }),
  };
  let state = UNLOADED;
  const feed = new Feed({ topic: 'orders', search }, source, (changed) => {
    state = changed;
  });
  onTestFinished(() => feed.stop());
  return {
    log,
    feed,
    state: () => state,
    shown: () => state.entries?.map((entry) => (isGap(entry) ? `${entry.skipped} skipped` : entry.offset)),
    onPage(action: () => void) {
      onPage = action;
    },
    async run(isHeld = false) {
      feed.run({ isHeld });
      await setImmediate();
    },
    async older(gap?: Gap) {
      feed.showMore(gap);
      await setImmediate();
    },
    async append(count: number) {
      log.end += count;
      wake();
      await setImmediate();
    },
  };
}

describe('the list of records', () => {
  test('shows the newest of a burst, counts the rest, and pages into the gap', async () => {
    const list = feedOn(2);
    await list.run();
    await list.append(50_000);
    expect(list.shown()).toEqual([...descending(50_001, 49_952), '49950 skipped', 1, 0]);
    expect(list.state().skipped).toBe(49_950);
    await list.older(list.state().entries?.find(isGap));
    expect(list.shown()).toEqual(descending(50_001, 49_902));
    expect(list.state().skipped).toBe(0);
  });

  test.each([7, 25_000])('stays short at %i records per poll, and pages back without a hole', async (count) => {
    const list = feedOn(0);
    await list.run();
    for (let poll = 0; poll < 100; poll++) {
      await list.append(count);
      expect(list.shown()?.[0]).toBe(list.log.end - 1);
      expect(list.shown()?.length).toBeLessThanOrEqual(LIVE_ENTRIES_MAX);
    }
    await list.run(true);
    const last = Number(list.shown()?.at(-1));
    await list.older();
    expect(list.shown()?.slice(-51)).toEqual(descending(last, last - 50));
  });

  test('drops its top when it is paged far back, and returns to the newest records', async () => {
    const list = feedOn(2000);
    await list.run(true);
    for (let page = 1; page < 20; page++) await list.older();
    expect(list.shown()).toEqual(descending(999 + ENTRIES_MAX, 1000));
    expect(list.state().isTopDropped).toBe(true);
    await list.run();
    expect(list.shown()).toEqual(descending(1999, 1950));
  });

  test('only counts and marks while it is held', async () => {
    const list = feedOn(3);
    list.log.open = new Set([1, 2]);
    await list.run(true);
    list.log.open.clear();
    list.log.start = 1;
    await list.append(70);
    const marks = list.state().entries?.map((entry) => isGap(entry) || (entry.isDeleted ?? entry.transaction));
    expect([list.shown(), marks, list.state().arrived]).toEqual([[2, 1, 0], [undefined, 'aborted', true], 70]);
    await list.run();
    expect([list.shown(), list.state().arrived]).toEqual([[...descending(72, 23), '20 skipped', 2, 1], 0]);
  });

  test('continues a cancelled search where it stopped', async () => {
    const list = feedOn(10_000, '4000');
    list.onPage(() => list.state().scanned === 3000 && list.feed.cancel());
    await list.run();
    expect([list.shown(), list.state()]).toMatchObject([[8000], { isReadingMore: false, remaining: 7000 }]);
    list.onPage(() => undefined);
    await list.older();
    expect([list.shown(), list.state()]).toMatchObject([[8000, 4000, 0], { cursor: null, scanned: 10_000 }]);
  });

  test('keeps its matches when a search cannot keep up, and reports the gap once', async () => {
    const list = feedOn(1, '1000000');
    await list.run();
    await list.append(3000);
    await list.append(3000);
    expect(list.shown()).toEqual(['4000 skipped', 0]);
  });

  test('pauses between reloads while only the pages find a partition unavailable', async () => {
    const list = feedOn(2);
    let pageCount = 0;
    list.onPage(() => {
      if (++pageCount === 10) list.feed.stop();
      list.log.isDown = true;
      queueMicrotask(() => Object.assign(list.log, { isDown: false }));
    });
    await list.run();
    expect(pageCount).toBe(1);
  });

  test('returns to the newest records if older ones are cancelled just after it is resumed', async () => {
    const list = feedOn(2000);
    await list.run(true);
    for (let page = 1; page < 20; page++) await list.older();
    list.feed.showMore();
    list.feed.run({ isHeld: false });
    list.feed.cancel();
    await setImmediate();
    expect(list.shown()).toEqual(descending(1999, 1950));
  });

  test('reports a failure or a missing leader, and loads the records afterward', async () => {
    const list = feedOn(2);
    list.log.failure = new Error('denied');
    await list.run();
    expect(list.state()).toMatchObject({ entries: null, error: list.log.failure });
    Object.assign(list.log, { failure: undefined, isDown: true });
    await list.append(0);
    expect(list.state()).toMatchObject({ entries: [], unavailable: [0], error: undefined });
    list.log.isDown = false;
    await list.append(0);
    await list.append(0);
    expect([list.shown(), list.state().unavailable]).toEqual([[1, 0], []]);
  });
});

test('a download that ends at its limit is not cut if the remaining offsets have no match', async () => {
  const rest = { scanned: 1, remaining: 1, unavailable: [] };
  const read = async ({ cursor = '0', limit = 0 }) => {
    const count = Math.min(limit, EXPORT_RECORDS_MAX - Number(cursor));
    return { lines: '{}\n'.repeat(count), count, cursor: count === 0 ? null : String(Number(cursor) + count), ...rest };
  };
  const { count, isCut } = await exportRecords({ topic: 'orders' }, read, () => undefined);
  expect([count, isCut]).toEqual([EXPORT_RECORDS_MAX, undefined]);
});

test('a download holds the newest records up to its limit, oldest first', async () => {
  const { pieces, count, isCut } = await exportRecords(
    { topic: 'orders' },
    async ({ cursor = '12345', limit = 0 }) => {
      const next = Number(cursor) - Math.min(limit, 333);
      const offsets = descending(Number(cursor) - 1, next);
      const progress = { cursor: String(next), scanned: offsets.length, remaining: next, unavailable: [] };
      return { lines: `${offsets.join('\n')}\n`, count: offsets.length, ...progress };
    },
    () => undefined,
  );
  expect([count, isCut]).toEqual([EXPORT_RECORDS_MAX, true]);
  expect(pieces.join('')).toBe(`${descending(12_344, 2345).reverse().join('\n')}\n`);
});

describe('the "Go to" box', () => {
  const now = new Date(2026, 2, 1, 12);

  test.each([
    [' 42 ', { offset: 42 }],
    ['12,345', { offset: 12_345 }],
    ['1700000000000', { timestamp: 1_700_000_000_000 }],
    ['9:05', { timestamp: new Date(2026, 2, 1, 9, 5, 59, 999).getTime() }],
    ['2025-12-31', { timestamp: new Date(2025, 11, 31, 23, 59, 59, 999).getTime() }],
    ['2025-12-31 14:05:30.25', { timestamp: new Date(2025, 11, 31, 14, 5, 30, 250).getTime() }],
    ['2025-12-31T14:05:30+02:00', { timestamp: Date.UTC(2025, 11, 31, 12, 5, 30, 999) }],
  ])('accepts "%s", and reads it back from a URL', (text, jump) => {
    expect(parseJump(text, { now })).toEqual(jump);
    expect(parseJump(jumpText(jump))).toEqual(jump);
  });

  test.each(['', '-1', 'noon', '25:00', '2026-02-30', '1969-01-01', '9007199254740993'])('rejects "%s"', (text) => {
    expect(parseJump(text, { now })).toBeNull();
  });
});
