/**
 * Counts what clients write and ask for, for the report of a failure. Marks divide the broker's life into periods, so a
 * mark copies no counts, and tests that overlap can each have their own.
 */

export const MARKS_MAX = 1000;
export const TOPICS_PER_PERIOD_MAX = 10_000;

export interface Mark {
  readonly id: string;
  readonly kind: 'start' | 'reset' | 'test';
  readonly timeMs: number;
}

/** The key is a partition's name, a space and a group ID. */
export type CommittedOffsets = ReadonlyMap<string, number>;

/** What one broker has seen since a mark. */
export interface SinceMark extends Mark {
  /** The number of records in each topic that a client wrote to or did not find. */
  readonly topics: readonly (readonly [name: string, count: number])[];
  readonly hasAllTopics: boolean;
  /** Whether a reset or another test came before it. That may be the start of a test that is still running. */
  readonly followsMark: boolean;
  /** The committed offsets at the mark, or null if they are unknown. */
  readonly offsets: readonly (readonly [key: string, offset: number])[] | null;
}

class Period {
  readonly mark: Mark;
  hasOffsets: boolean;
  readonly topics = new Map<string, number>();
  hasAllTopics = true;
  /** The offsets that changed before the next mark, with their values at this one. */
  readonly replacedOffsets = new Map<string, number | undefined>();

  constructor(mark: Mark, hasOffsets: boolean) {
    this.mark = mark;
    this.hasOffsets = hasOffsets;
  }

  count(topic: string, recordCount: number): void {
    const known = this.topics.get(topic);
    if (known === undefined && this.topics.size >= TOPICS_PER_PERIOD_MAX) this.hasAllTopics = false;
    else this.topics.set(topic, (known ?? 0) + recordCount);
  }

  add(other: Period): void {
    for (const [topic, recordCount] of other.topics) this.count(topic, recordCount);
    this.hasAllTopics &&= other.hasAllTopics;
  }
}

export class Marks {
  #current = new Period({ id: 'start', kind: 'start', timeMs: 0 }, false);
  readonly #periods = [this.#current];
  #latestOffsets: CommittedOffsets = new Map();

  appended(topic: string, recordCount: number): void {
    this.#current.count(topic, recordCount);
  }

  requestedInVain(topic: string): void {
    this.#current.count(topic, 0);
  }

  /** A mark of the kind `start` replaces the broker's start and all other marks. */
  take(mark: Mark, offsets: CommittedOffsets | null): void {
    const earlier = this.#latestOffsets;
    if (offsets !== null) {
      for (const key of new Set([...earlier.keys(), ...offsets.keys()]))
        if (earlier.get(key) !== offsets.get(key)) this.#current.replacedOffsets.set(key, earlier.get(key));
      this.#latestOffsets = offsets;
    }
    this.#current = new Period(mark, offsets !== null);
    if (mark.kind === 'start') this.#periods.length = 0;
    if (this.#periods.push(this.#current) <= MARKS_MAX) return;

    // The counts since the start stay complete, because its period takes over the oldest one. Its offsets are lost.
    const start = this.#periods[0]!;
    start.add(this.#periods.splice(1, 1)[0]!);
    start.hasOffsets = false;
  }

  /** Uses the latest mark that matches, or else the start. */
  since(matches: (mark: Mark) => boolean): SinceMark {
    const index = this.#periods.findLastIndex(({ mark }) => matches(mark));
    const periods = this.#periods.slice(Math.max(0, index));
    const total = new Period(periods[0]!.mark, periods[0]!.hasOffsets);
    const offsets = new Map(this.#latestOffsets);
    for (const period of periods.toReversed()) {
      total.add(period);
      for (const [key, offset] of period.replacedOffsets) {
        if (offset === undefined) offsets.delete(key);
        else offsets.set(key, offset);
      }
    }
    const { mark, topics, hasAllTopics, hasOffsets } = total;
    const followsMark = index > 1;
    return { ...mark, topics: [...topics], hasAllTopics, followsMark, offsets: hasOffsets ? [...offsets] : null };
  }
}
