/** A function cannot be sent to a broker, so `records` then downloads all records, and again whenever there are more. */
import type { Clock } from '../../../base/clock.ts';
import { checkedInput } from '../../client/checked-input.ts';
import { FailureCounts } from '../../client/filter/failures.ts';
import { type FilterFunction, passes } from '../../client/filter/function-filter.ts';
import {
  assertCounts,
  filterWarnings,
  recordsTimeout,
  searchSentences,
  wantedCount,
} from '../../client/records/read-topic.ts';
import { WAIT_DEFAULT_MS } from '../../client/wait-timeouts.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Backend, Input } from '../../public/operations.ts';
import type { RecordData } from '../../public/records.ts';
import { recordOperations } from '../records/operations.ts';
import { warnCaller } from '../warnings.ts';

type Query = Input<'records'>;

/** Retention or a reset can replace records without raising their number, so each download waits only this long. */
const POLL_MS = 250;

async function filteredLocally(
  read: (query: Query) => Promise<RecordData[]>,
  query: Query & { readonly filter: FilterFunction },
  clock: Clock,
): Promise<RecordData[]> {
  assertCounts(query);
  const { filter, atLeast = 0, max, timeoutMs = WAIT_DEFAULT_MS, ...source } = query;
  const wanted = wantedCount(query);
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (let knownCount = 0; ;) {
    const remainingMs = Math.ceil(deadlineMs - clock.monotonicMs());
    const isLast = wanted === 0 || remainingMs <= 0;
    // Only the last download warns of hidden records, because it waits for none.
    const wait = isLast
      ? { atLeast: 0, timeoutMs }
      : { atLeast: knownCount + 1, timeoutMs: Math.min(POLL_MS, remainingMs) };
    const download = read({ ...source, ...wait });
    const { records, problems } = await existingRecords(download, !isLast || atLeast > 0);
    knownCount = records.length;

    const counts = new FailureCounts();
    const matches = records.filter((record) => {
      const isMatch = passes(filter, record, counts);
      counts.endRecord(record);
      return isMatch;
    });
    if (matches.length >= (isLast ? atLeast : wanted)) {
      for (const warning of filterWarnings(query, counts, matches.length)) warnCaller(warning);
      return matches.slice(0, max);
    }
    if (isLast)
      throw recordsTimeout(query, matches.length, [...searchSentences(records.length, counts.failures), ...problems]);
  }
}

async function existingRecords(
  download: Promise<RecordData[]>,
  waits: boolean,
): Promise<{ records: RecordData[]; problems: string[] }> {
  try {
    return { records: await download, problems: [] };
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    if (waits && (error.code === 'OTTLA_NOT_FOUND' || error.code === 'OTTLA_TIMEOUT'))
      return { records: [], problems: [error.message] };
    if (error.code !== 'OTTLA_LIMIT_EXCEEDED') throw error;
    const advice = 'A function needs all records, whatever max is. An expression as the filter has no such limit.';
    throw new TestkitError(error.code, `${error.message} ${advice}`);
  }
}

/** Returns a backend whose `records` also takes a function. */
export function withFunctionFilters(backend: Backend, clock: Clock): Backend {
  return async (name, input, signal) => {
    const { filter } = name === 'records' ? checkedInput<'records'>(recordOperations.records, input) : {};
    if (typeof filter !== 'function') return backend(name, input, signal);
    const read = (query: Query): Promise<RecordData[]> => backend('records', query, signal);
    return filteredLocally(read, { ...(input as Query), filter }, clock);
  };
}
