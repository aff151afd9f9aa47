/** A write is not atomic, so its error says which records were written, which may have been, and which were not. */

import { counted } from '../../../base/phrases.ts';
import { type RecordRange, TestkitError, type WriteOutcome } from '../../public/errors.ts';
import { sentenceOf } from '../request-errors.ts';

/** A record is `uncertain` if a broker may have appended it without acknowledging it. */
export type Fate = 'written' | 'uncertain' | 'unwritten';

/** The records of the write that failed, as a part of a longer input. */
interface Part {
  /** The number of records that earlier writes have stored. */
  readonly written: number;
  readonly places: readonly { readonly partition?: number; readonly position: number }[];
  /** What follows these records in the input. */
  readonly rest: readonly RecordRange[];
}

const LISTED_RANGES_MAX = 4;

/** The failure of one write. A caller that writes in parts describes `cause` again, for its whole input. */
export class FailedWriteError extends TestkitError {
  declare readonly cause: TestkitError;
  readonly #fates: readonly Fate[];

  constructor(cause: TestkitError, fates: readonly Fate[], nameOf: (index: number) => string) {
    const write = outcomeOf(fates, { written: 0, places: fates.map((_, position) => ({ position })), rest: [] });
    super(cause.code, messageOf(cause, outcomeSentences(write, nameOf, fates.length)), optionsOf(cause, write));
    this.#fates = fates;
  }

  /** Any other error has come before the first record of the part was sent. */
  static split(error: TestkitError, part: Part): { readonly cause: TestkitError; readonly write: WriteOutcome } {
    const [cause, fates] = #fates in error ? [error.cause, error.#fates] : [error, []];
    return { cause, write: outcomeOf(fates, part) };
  }
}

/** Follows the writes of an input whose records are numbered from 1, such as lines. */
export class InputProgress {
  written = 0;
  #pending: readonly number[] = [];
  #lastNumber = 0;

  async track<Result>(numbers: readonly number[], write: () => Promise<Result>): Promise<Result> {
    this.#pending = numbers;
    const result = await write();
    this.#pending = [];
    this.written += numbers.length;
    this.#lastNumber = numbers.at(-1) ?? this.#lastNumber;
    return result;
  }

  /** Returns the error with the outcome of the whole input, which has `count` records if that is known. */
  failure(
    error: TestkitError,
    { nameOf, count = Infinity, advice = [] }: { nameOf(number: number): string; count?: number; advice?: string[] },
  ): TestkitError {
    const first = (this.#pending.at(-1) ?? this.#lastNumber) + 1;
    const places = this.#pending.map((position) => ({ position }));
    const rest = first > count ? [] : [{ first, last: count === Infinity ? null : count }];
    const { cause, write } = FailedWriteError.split(error, { written: this.written, places, rest });
    return withOutcome(cause, write, [...advice, ...outcomeSentences(write, nameOf, places.length)]);
  }
}

export function withOutcome(cause: TestkitError, write: WriteOutcome, sentences: readonly string[]): TestkitError {
  return new TestkitError(cause.code, messageOf(cause, sentences), optionsOf(cause, write));
}

export function uncertainSentences(
  { written, uncertain, uncertainRanges }: WriteOutcome,
  nameOf: (position: number, partition?: number) => string,
): string[] {
  if (uncertain === 0) return [];
  const records = written === 0 ? counted(uncertain, 'record') : `${uncertain} more`;
  return [`${records} may have been stored: ${rangesPhrase(uncertainRanges, nameOf)}.`];
}

function outcomeOf(fates: readonly Fate[], { written, places, rest }: Part): WriteOutcome {
  const counts = { written, uncertain: 0, unwritten: 0 };
  const ranges: Record<Fate, RecordRange[]> = { written: [], uncertain: [], unwritten: [] };
  const open = new Map<number | undefined, { readonly fate: Fate; readonly range: { last: number | null } }>();
  const add = (fate: Fate, range: RecordRange): void => {
    const previous = open.get(range.partition);
    if (previous?.fate === fate) previous.range.last = range.last;
    else {
      ranges[fate].push(range);
      open.set(range.partition, { fate, range });
    }
  };
  for (const [index, { position, ...partition }] of places.entries()) {
    const fate = fates[index] ?? 'unwritten';
    counts[fate]++;
    add(fate, { ...partition, first: position, last: position });
  }
  for (const range of rest) add('unwritten', { ...range });

  const byPartition = (a: RecordRange, b: RecordRange): number => (a.partition ?? 0) - (b.partition ?? 0);
  return {
    written: counts.written,
    uncertain: counts.uncertain,
    uncertainRanges: ranges.uncertain.sort(byPartition),
    unwrittenRanges: ranges.unwritten.sort(byPartition),
  };
}

function outcomeSentences(write: WriteOutcome, nameOf: (position: number) => string, partSize: number): string[] {
  const { written, uncertain, unwrittenRanges } = write;
  // The cause already says that a single record could not be written.
  if (written + uncertain === 0) return partSize > 1 ? ['No record was written.'] : [];
  return [
    ...(written === 0 ? [] : [`${counted(written, 'record')} ${written === 1 ? 'was' : 'were'} written.`]),
    ...uncertainSentences(write, nameOf),
    ...(unwrittenRanges.length === 0 ? [] : [`Not written: ${rangesPhrase(unwrittenRanges, nameOf)}.`]),
  ];
}

/** Keys spread neighbouring records over the partitions, so there may be thousands of ranges. The last is always named. */
function rangesPhrase(
  ranges: readonly RecordRange[],
  nameOf: (position: number, partition?: number) => string,
): string {
  const phraseOf = ({ partition, first, last }: RecordRange): string => {
    if (last === null) return `everything from ${nameOf(first, partition)} on`;
    return first === last ? nameOf(first, partition) : `${nameOf(first, partition)} to ${nameOf(last)}`;
  };
  if (ranges.length <= LISTED_RANGES_MAX) return ranges.map(phraseOf).join(', ');
  const firsts = ranges.slice(0, LISTED_RANGES_MAX - 1).map(phraseOf);
  return `${firsts.join(', ')}, ${counted(ranges.length - LISTED_RANGES_MAX, 'further range')}, and ${phraseOf(ranges.at(-1)!)}`;
}

function messageOf(cause: TestkitError, sentences: readonly string[]): string {
  return sentences.length === 0 ? cause.message : [sentenceOf(cause), ...sentences].join(' ');
}

function optionsOf(cause: TestkitError, write: WriteOutcome) {
  return { cause, write, ...(cause.kafkaError !== null && { kafkaError: cause.kafkaError }) };
}
