/** Decides which records match a filter and a text search. Every feature that selects records uses this class. */
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import type { FilterFailures } from '../../public/filters.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { RecordDecoder } from '../schemas/record-decoder.ts';
import { Expression, Failure } from './expression.ts';
import { reasonOf } from './expression-errors.ts';
import { FailureCounts } from './failures.ts';
import { type FilterFunction, passes } from './function-filter.ts';
import { TextSearch } from './text-search.ts';
import { VariableLoader } from './variable-loader.ts';

export interface MatcherOptions {
  readonly filter?: string | FilterFunction | undefined;
  readonly search?: string | undefined;
  /** Whether the search and a function also get the decoded form. An expression always gets it. */
  readonly decode?: boolean | undefined;
  readonly decoder?: RecordDecoder;
  /** The failures to continue counting from. */
  readonly failures?: FilterFailures | undefined;
  /** Fixes the value of `now`, which otherwise follows the clock. */
  readonly nowMs?: number;
}

export class RecordMatcher {
  readonly text: TextSearch | null;
  readonly counts: FailureCounts;
  readonly #filter: { expression: Expression; loader: VariableLoader } | FilterFunction | undefined;
  readonly #decodes: boolean;
  readonly #decoder: RecordDecoder;
  readonly #budget: SliceBudget;

  /** Throws a TestkitError if the filter is not valid. */
  constructor(session: ClientSession, options: MatcherOptions) {
    const { filter, search = '', decode = false, decoder, failures, nowMs } = options;
    this.text = search === '' ? null : new TextSearch(search);
    this.#decodes = decode;
    this.#decoder = decoder ?? new RecordDecoder(session);
    this.#budget = this.#decoder.withLookups(timeSlices(session));
    this.counts = new FailureCounts(failures);
    if (typeof filter === 'string') {
      const expression = new Expression(filter, 'filter');
      const clock = nowMs === undefined ? session.clock : { nowMs: () => nowMs };
      this.#filter = { expression, loader: new VariableLoader([expression], this.#decoder, clock) };
    } else this.#filter = filter;
  }

  get failures(): FilterFailures {
    return this.counts.failures;
  }

  /** Whether any record of the topic may have a decoded form. The steps need a budget as `matches` does. */
  *isMapped(topic: string): Steps<boolean> {
    return (yield* this.#decoder.mappingOf(topic)).schemaIdIn === 'none';
  }

  /** Returns the matching records unchanged, in their order. */
  async select(records: readonly RecordData[]): Promise<RecordData[]> {
    if (this.text === null && this.#filter === undefined) return [...records];
    return runTimeSliced(this.#select(records), this.#budget);
  }

  /**
   * The steps need a budget from the decoder's `withLookups`. `mayStoreText` is false if the caller knows that the stored
   * bytes lack the search text.
   */
  *matches(record: RecordData, mayStoreText = true): Steps<boolean> {
    const { text } = this;
    if (text !== null && !(mayStoreText && (yield* isStoredIn(text, record)))) {
      if (!this.#decodes) return false;
      const { decodedKeyJson, decodedValueJson } = yield* this.#decoder.steps(record);
      if (!((yield* text.isIn(decodedValueJson)) || (yield* text.isIn(decodedKeyJson)))) return false;
    }
    const filter = this.#filter;
    if (filter === undefined) return true;
    if (typeof filter === 'function') {
      const decoded = this.#decodes ? yield* this.#decoder.testedSteps(record) : null;
      return passes(filter, { ...record, ...decoded }, this.counts);
    }
    const variables = yield* filter.loader.load(record);
    const result = filter.expression.evaluate(variables);
    if (result === true) return true;
    if (result instanceof Failure) this.counts.add(result.reason);
    else if (result !== false) this.counts.add('the result is not true or false');
    else if (variables.doubt !== undefined) this.counts.add(reasonOf(variables.doubt));
    return false;
  }

  *#select(records: readonly RecordData[]): Steps<RecordData[]> {
    const matches: RecordData[] = [];
    for (const record of records) {
      if (yield* this.matches(record)) matches.push(record);
      this.counts.endRecord(record);
      yield;
    }
    return matches;
  }
}

function* isStoredIn(text: TextSearch, { key, value, rawHeaders }: RecordData): Steps<boolean> {
  if ((yield* text.isIn(key)) || (yield* text.isIn(value))) return true;
  for (const [name, item] of rawHeaders) {
    if ((yield* text.isIn(name)) || (yield* text.isIn(item))) return true;
    yield;
  }
  return false;
}
