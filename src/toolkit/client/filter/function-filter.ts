/** Calls a filter that is a JavaScript function. */
import { errorMessage } from '../../../base/error-text.ts';
import { TestkitError } from '../../public/errors.ts';
import { KafkaRecord, type RecordData } from '../../public/records.ts';
import { reasonOf } from './expression-errors.ts';
import type { FailureCounts } from './failures.ts';

export type FilterFunction = (record: KafkaRecord) => unknown;

export function passes(filter: FilterFunction, record: RecordData, failures: FailureCounts): boolean {
  let result: unknown;
  try {
    result = filter(new KafkaRecord(record));
  } catch (error) {
    failures.add(reasonOf(errorMessage(error)));
    return false;
  }
  if (typeof Object(result).then !== 'function') return Boolean(result);
  Promise.resolve(result).catch(() => undefined);
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'The filter returned a promise. Use a function that is not async.');
}
