/** Parses a seed file as editors and shells save it. It holds one record per line, or one JSON array of records. */

import { decodeTextFile, numberedLines } from '../../../base/text-file.ts';
import type { EncodedRecord } from '../../client/records/encoded-record.ts';
import { newRecordFromJson, newRecordsFromJson } from '../../client/records/record-json.ts';
import { TestkitError } from '../../public/errors.ts';
import type { SeedFile } from './seed.ts';

/**
 * Throws a TestkitError that names the file and the line of the first problem. `onRecord` may throw to end the parsing.
 */
export function parseSeedFile(
  path: string,
  bytes: Buffer,
  onRecord?: (record: EncodedRecord) => void,
): { records: EncodedRecord[]; file: SeedFile } {
  const text = decodeTextFile(bytes, (line, problem) =>
    invalid(path, line, `${problem}, and put binary data in "valueBase64".`),
  );
  if (/^\s*\[\s*[{\]]/.test(text)) {
    const records = newRecordsFromJson(text.trim(), path, onRecord);
    return { records, file: { path, recordCount: records.length, lines: null } };
  }
  const records: EncodedRecord[] = [];
  const lines: number[] = [];
  for (const [number, untrimmed] of numberedLines(text)) {
    // This also removes a byte order mark, which is at the start of a later line if files were concatenated.
    const line = untrimmed.trim();
    if (line === '') continue;
    if (line === '{') throw invalid(path, number, 'a record must be on one line. "jq -c ." converts such a file.');
    const record = newRecordFromJson(line, placeOf(path, number));
    onRecord?.(record);
    records.push(record);
    lines.push(number);
  }
  return { records, file: { path, recordCount: records.length, lines } };
}

function placeOf(path: string, number: number): string {
  return `${path}, line ${number}`;
}

function invalid(path: string, number: number, problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `${placeOf(path, number)}: ${problem}`);
}
