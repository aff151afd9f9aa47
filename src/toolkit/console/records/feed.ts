/**
 * The list of a topic's records. One loop makes one request at a time: it reads further pages while some are
 * wanted, and otherwise polls for new records.
 *
 * While the list is held, no row is added at its top or removed by a poll. The polls then only count the new records,
 * and update the marks of the listed ones.
 *
 * A list with the oldest record first grows only at its bottom, so it is never held and has no gaps. When it has reached
 * the end of the topic and a poll finds new records, the pages continue from there.
 */

import type {
  BrowsedRecord,
  PageOptions,
  RecordAddress,
  RecordPage,
  RecordTail,
  TailOptions,
} from '../../public/browse.ts';
import type { FilterFailures } from '../../public/filters.ts';
import { hasCode } from '../shell/api.ts';
import { addFailures, NO_FAILURES } from './failure-sums.ts';

/** Offsets that arrived faster than the list can show them. The cursor continues with the newest of them. */
export interface Gap {
  readonly skipped: number;
  readonly cursor: string;
}

export interface ListedRecord extends BrowsedRecord {
  /** Retention or a reset has deleted the record since it was listed. */
  readonly isDeleted?: true;
  /** Continues below this record. The oldest record of each poll has it, so that a live list can be cut there. */
  readonly cursorBelow?: string;
}

export type Entry = ListedRecord | Gap;

export interface FeedState {
  /** Null before the first page. */
  readonly entries: readonly Entry[] | null;
  /** Continues below the last entry. Null if the topic has no further records. */
  readonly cursor: string | null;
  readonly isReadingMore: boolean;
  /** The offsets that the pages have passed, and those that are left. */
  readonly scanned: number;
  readonly remaining: number;
  readonly failures: FilterFailures;
  /** The number of records that arrived while the list was held. */
  readonly arrived: number;
  /** The number of offsets that the live list has skipped since it was loaded or a gap was opened. */
  readonly skipped: number;
  /** Paging has pushed the first entries out of the list. */
  readonly isTopDropped: boolean;
  /** The partitions whose records may be missing from the list. */
  readonly unavailable: readonly number[];
  readonly error: Error | undefined;
}

export interface FeedSource {
  page(options: PageOptions, signal: AbortSignal): Promise<RecordPage>;
  tail(options: TailOptions, signal: AbortSignal): Promise<RecordTail>;
  wait(delayMs: number, signal: AbortSignal): Promise<void>;
}

export type Selection = Omit<PageOptions, 'cursor' | 'limit'>;

export const PAGE_SIZE = 50;
export const LIVE_ENTRIES_MAX = 200;
/** One poll can ask for the outcome of this many records. */
export const ENTRIES_MAX = 500;
const POLL_INTERVAL_MS = 500;
const RETRY_INTERVAL_MS = 2000;

export const UNLOADED: FeedState = {
  entries: null,
  cursor: null,
  isReadingMore: true,
  scanned: 0,
  remaining: 0,
  failures: NO_FAILURES,
  arrived: 0,
  skipped: 0,
  isTopDropped: false,
  unavailable: [],
  error: undefined,
};

export function isGap(entry: Entry): entry is Gap {
  return 'skipped' in entry;
}

export function isSearch({ search, filter }: Selection): boolean {
  return search !== undefined || filter !== undefined;
}

export function addressOf({ partition, offset }: RecordAddress): string {
  return `${partition}:${offset}`;
}

export class Feed {
  readonly #selection: Selection;
  readonly #source: FeedSource;
  readonly #onChange: (state: FeedState) => void;
  #state = UNLOADED;
  #loop: AbortController | null = null;
  #isHeld = false;
  /** The list has to be replaced with the first page. */
  #mustReload = true;
  /** The number of further records that are still to be found. */
  #wanted = PAGE_SIZE;
  /** The end of the topic as the list shows it, and as far as `arrived` has counted. */
  #listedPosition = '';
  #countedPosition = '';
  /** The pages of an oldest-first list have continued beyond what was the end of the topic. */
  #isFollowing = false;
  /** Where they continue next. It is not part of the state, so the list does not appear to fall behind with every poll. */
  #followCursor: string | null = null;

  constructor(selection: Selection, source: FeedSource, onChange: (state: FeedState) => void) {
    this.#selection = selection;
    this.#source = source;
    this.#onChange = onChange;
  }

  /** Starts the feed, or changes whether it is held. A response that is in flight is discarded. */
  run({ isHeld }: { isHeld: boolean }): void {
    this.#isHeld = isHeld;
    if (!isHeld && this.#state.isTopDropped) this.#reload();
    this.#restart();
  }

  /** Replaces the list with its first page. */
  showFirst(): void {
    this.#reload();
    this.#restart();
  }

  stop(): void {
    this.#loop?.abort();
  }

  /** Reads a page below the last entry, or replaces a gap and everything below it. */
  showMore(gap?: Gap): void {
    const { entries } = this.#state;
    const index = gap === undefined ? -1 : (entries?.indexOf(gap) ?? -1);
    const cut =
      gap && entries && index >= 0
        ? { entries: entries.slice(0, index), cursor: gap.cursor, scanned: 0, skipped: 0 }
        : {};
    this.#wanted = PAGE_SIZE;
    this.#update({ ...cut, isReadingMore: true });
    this.#restart();
  }

  /** Stops reading pages. `showMore` continues at the same place. */
  cancel(): void {
    // Polls cannot extend a list that has to be replaced, so the replacement cannot be cancelled.
    if (this.#mustReload && this.#state.entries !== null) return;
    this.#wanted = 0;
    this.#update({ isReadingMore: false });
    this.#restart();
  }

  #restart(): void {
    this.stop();
    this.#loop = new AbortController();
    void this.#repeat(this.#loop.signal);
  }

  async #repeat(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const hasPage = this.#mustReload || (this.#state.cursor ?? this.#followCursor) !== null;
        if (this.#wanted > 0 && hasPage) await this.#readPage(signal);
        else if (this.#state.entries === null) return;
        else await this.#poll(signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#update({ error: error as Error });
        // An invalid expression stays invalid.
        if (this.#state.entries === null && hasCode(error, 'OTTLA_INVALID_ARGUMENT')) return;
        await this.#source.wait(RETRY_INTERVAL_MS, signal);
      }
    }
  }

  #reload(): void {
    this.#mustReload = true;
    this.#isFollowing = false;
    this.#followCursor = null;
    this.#wanted = PAGE_SIZE;
  }

  async #readPage(signal: AbortSignal): Promise<void> {
    const before = this.#mustReload ? UNLOADED : this.#state;
    const page = await this.#source.page(
      { ...this.#selection, cursor: before.cursor ?? this.#followCursor ?? undefined, limit: this.#wanted },
      signal,
    );
    signal.throwIfAborted();
    if (this.#mustReload || this.#selection.order === 'oldest')
      this.#listedPosition = this.#countedPosition = page.position;
    this.#mustReload = false;
    this.#followCursor = null;
    // The end of a partition can be before the place that the user has gone to.
    const { offset = 0, timestamp = Number.NEGATIVE_INFINITY } = this.#isFollowing ? this.#selection : {};
    const records = page.records.filter((record) => record.offset >= offset && record.timestamp >= timestamp);
    this.#wanted = page.cursor === null ? 0 : this.#wanted - records.length;
    const entries = [...(before.entries ?? []), ...records];
    this.#update({
      entries: entries.slice(-ENTRIES_MAX),
      cursor: page.cursor,
      isReadingMore: this.#wanted > 0,
      scanned: before.scanned + page.scanned,
      remaining: page.remaining,
      failures: addFailures(before.failures, page.failures),
      arrived: before.arrived,
      skipped: before.skipped,
      isTopDropped: before.isTopDropped || entries.length > ENTRIES_MAX,
      unavailable: union(before.unavailable, page.unavailable),
      error: undefined,
    });
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const { topic, partition, search, filter, columns, decode, formatTimes, order } = this.#selection;
    const listed = this.#state.entries ?? [];
    const open = listed.flatMap((entry) =>
      !isGap(entry) && entry.transaction === 'open' && !entry.isDeleted
        ? { partition: entry.partition, offset: entry.offset }
        : [],
    );
    const position = this.#isHeld ? this.#countedPosition : this.#listedPosition;

    const startMs = performance.now();
    const tail = await this.#source.tail(
      {
        topic,
        partition,
        search,
        filter,
        columns,
        decode,
        formatTimes,
        limit: PAGE_SIZE,
        position,
        open: open.slice(0, ENTRIES_MAX),
      },
      signal,
    );
    signal.throwIfAborted();

    this.#countedPosition = tail.position;
    const entries = withMarks(listed, tail);
    const unavailable = union(this.#state.unavailable, tail.unavailable);
    const hasRecovered = unavailable.length > tail.unavailable.length;

    if (tail.recreated) this.#reload();
    else if (order === 'oldest') {
      if (hasRecovered) this.#reload();
      else this.#update({ ...this.#followForwards(tail), entries, unavailable, error: undefined });
    } else if (this.#isHeld) {
      // Nothing is known about whether the skipped records match a search.
      const arrived = this.#state.arrived + tail.records.length + (isSearch(this.#selection) ? 0 : tail.skipped);
      this.#update({ entries, arrived, unavailable, error: undefined });
    } else {
      // A first page is chosen by timestamps, so it may lack a new record. The list is therefore extended wherever it can be.
      const kept = entries.filter((entry) => isGap(entry) || !entry.isDeleted);
      if (hasRecovered || (kept.length < entries.length && kept.every(isGap))) this.#reload();
      else {
        const extended = withNewest({ entries: kept, cursor: this.#state.cursor }, tail, position);
        this.#listedPosition = tail.position;
        const skipped = this.#state.skipped + tail.skipped;
        const failures = addFailures(this.#state.failures, tail.failures);
        this.#update({ ...extended, failures, arrived: 0, skipped, unavailable, error: undefined });
      }
    }

    // An expensive poll, such as a search of a busy topic, is repeated less often.
    const delayMs = Math.min(Math.max(POLL_INTERVAL_MS, 2 * (performance.now() - startMs)), RETRY_INTERVAL_MS);
    // A partition that reports its offsets but fails to fetch seems to recover in every poll, so that reload waits too.
    if (!this.#mustReload || hasRecovered) await this.#source.wait(delayMs, signal);
  }

  #followForwards(tail: RecordTail): Partial<FeedState> {
    const { entries, cursor, failures } = this.#state;
    const end = this.#listedPosition;
    this.#listedPosition = tail.position;
    if (cursor !== null) return {};
    const remaining = tail.records.length + tail.skipped;
    if (remaining === 0) return { failures: addFailures(failures, tail.failures) };
    this.#isFollowing = true;
    // A full list waits for the user, because dropping its top would move the rows.
    this.#wanted = ENTRIES_MAX - (entries?.length ?? 0);
    if (this.#wanted === 0) return { cursor: end, remaining };
    this.#followCursor = end;
    return {};
  }

  #update(changes: Partial<FeedState>): void {
    this.#state = { ...this.#state, ...changes };
    this.#onChange(this.#state);
  }
}

/** Marks deleted records and ended transactions. Other entries keep their identity, so their rows are not rendered again. */
function withMarks(entries: readonly Entry[], { starts, settled }: RecordTail): Entry[] {
  const startOffsets = new Map(starts.map(({ partition, offset }) => [partition, offset]));
  const outcomes = new Map(settled.map((outcome) => [addressOf(outcome), outcome.aborted]));
  return entries.map((entry) => {
    if (isGap(entry) || entry.isDeleted) return entry;
    if (entry.offset < (startOffsets.get(entry.partition) ?? 0)) return { ...entry, isDeleted: true };
    const isAborted = outcomes.get(addressOf(entry));
    if (isAborted === undefined) return entry;
    const { transaction: _, ...committed } = entry;
    return isAborted ? { ...entry, transaction: 'aborted' } : committed;
  });
}

interface List {
  readonly entries: readonly Entry[];
  readonly cursor: string | null;
}

/** `position` is where the poll began. A list that has become too long ends at a gap, or after the records of a poll. */
function withNewest({ entries: older, cursor }: List, tail: RecordTail, position: string): List {
  const entries = [...older];
  const records: ListedRecord[] = [...tail.records];
  if (tail.cursor !== null) {
    const adjacent = entries[0] !== undefined && isGap(entries[0]) ? (entries.shift() as Gap).skipped : 0;
    entries.unshift({ skipped: tail.skipped + adjacent, cursor: tail.cursor });
  } else if (records.length > 0) records.push({ ...records.pop()!, cursorBelow: position });
  entries.unshift(...records);

  const cursorAt = (entry: Entry): string | undefined => (isGap(entry) ? entry.cursor : entry.cursorBelow);
  const index = entries.slice(0, LIVE_ENTRIES_MAX).findLastIndex((entry) => cursorAt(entry) !== undefined);
  if (entries.length <= LIVE_ENTRIES_MAX || index < PAGE_SIZE) return { entries, cursor };
  const last = entries[index]!;
  return { entries: entries.slice(0, isGap(last) ? index : index + 1), cursor: cursorAt(last)! };
}

function union(a: readonly number[], b: readonly number[]): number[] {
  return [...new Set([...a, ...b])].sort((x, y) => x - y);
}
