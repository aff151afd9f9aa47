/** Arrays of records in requests and responses. They can be large, so the broker converts them in time slices. */
import type { Steps } from '../../../base/steps.ts';
import { type EncodedRecord, recordForSchemas } from '../../client/records/encoded-record.ts';
import { overheadOf } from '../../client/records/record-collection.ts';
import { newRecordsInSteps, recordFromJson } from '../../client/records/record-json.ts';
import { newRecordToJson, writeRecord } from '../../client/records/record-to-json.ts';
import { HttpError } from '../../http/responses.ts';
import { BYTES_PER_STEP } from '../../json/json-literals.ts';
import type { JsonOutput } from '../../json/json-writer.ts';
import { TestkitError } from '../../public/errors.ts';
import type { NewRecord, RecordData, RecordEncoding } from '../../public/records.ts';
import type { ProduceOptions } from '../../public/schemas.ts';

const NEWLINE = 0x0a;

export function bodyOfRecords(records: readonly NewRecord[], options: ProduceOptions): string {
  return `[${records.map((record, index) => newRecordToJson(recordForSchemas(record, index, options)))}]`;
}

/** `reserve` receives the memory that each record takes beyond its bytes, and throws if there is not enough. */
export function* recordsOfBody(body: Buffer, reserve: (bytes: number) => void): Steps<EncodedRecord[]> {
  try {
    return yield* newRecordsInSteps(body, 'The body', ({ headers }) => reserve(overheadOf(headers)));
  } catch (error) {
    const isTooLarge = error instanceof TestkitError && error.code === 'OTTLA_LIMIT_EXCEEDED';
    throw isTooLarge && !(error instanceof HttpError) ? new HttpError(413, error.code, error.message) : error;
  }
}

/** Writes a JSON array with one record on each line. */
export function* writeRecords(
  records: readonly RecordData[],
  output: JsonOutput,
  encoding?: RecordEncoding,
): Steps<void> {
  output.text += '[';
  for (const [index, record] of records.entries()) {
    if (index > 0) output.text += ',\n';
    yield* writeRecord(record, output, encoding);
    if (output.text.length >= BYTES_PER_STEP) yield;
  }
  output.text += ']';
}

/** Parses the result of `writeRecords`. The whole text may be longer than a string can be. */
export function recordsOfResponse(body: Buffer): RecordData[] {
  const records: RecordData[] = [];
  for (let start = 1; start < body.length;) {
    const end = body.indexOf(NEWLINE, start);
    if (end === -1) throw new Error('the response ends in the middle of a record');
    // Each line ends with a comma or with the closing bracket.
    if (end - 1 > start) records.push(recordFromJson(body.subarray(start, end - 1), 'records'));
    start = end + 1;
  }
  return records;
}
