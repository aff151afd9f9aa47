/** Parses a seed file as editors and shells save it. It holds one record per line, or one JSON array of records. */
import { isUtf8 } from 'node:buffer';
import { decodeUtf16 } from '../../config/properties-encoding.ts';
import { TestkitError } from '../api/errors.ts';
import type { EncodedRecord } from '../records/encoded-record.ts';
import { newRecordFromJson, newRecordsFromJson } from '../records/record-json.ts';
import type { SeedFile } from './seed.ts';

const DOS_END_OF_FILE = '\x1a';

/** Throws a TestkitError that names the file and the line of the first problem. */
export function parseSeedFile(path: string, bytes: Buffer): { records: EncodedRecord[]; file: SeedFile } {
  const decoded = decode(path, bytes).trimEnd();
  const text = decoded.endsWith(DOS_END_OF_FILE) ? decoded.slice(0, -1) : decoded;
  if (/^\s*\[\s*[{\]]/.test(text)) {
    const records = newRecordsFromJson(text.trim(), path);
    return { records, file: { path, recordCount: records.length, lines: null } };
  }
  const records: EncodedRecord[] = [];
  const lines: number[] = [];
  for (const [index, untrimmed] of linesOf(text).entries()) {
    // This also removes a byte order mark, which is at the start of a later line if files were concatenated.
    const line = untrimmed.trim();
    if (line === '') continue;
    if (line === '{') throw invalid(path, index, 'a record must be on one line. "jq -c ." converts such a file.');
    records.push(newRecordFromJson(line, placeOf(path, index)));
    lines.push(index + 1);
  }
  return { records, file: { path, recordCount: records.length, lines } };
}

function decode(path: string, bytes: Buffer): string {
  const text = decodeUtf16(bytes) ?? (isUtf8(bytes) ? bytes.toString() : null);
  if (text !== null) return text;
  // The bytes do not say which legacy encoding they use, and a wrong guess would silently change the records.
  const index = linesOf(bytes.toString('latin1')).findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')));
  throw invalid(
    path,
    index,
    'this is not UTF-8 or UTF-16. Save the file as UTF-8, and put binary data in "valueBase64".',
  );
}

function linesOf(text: string): string[] {
  return text.split(/\r*\n|\r/);
}

function placeOf(path: string, index: number): string {
  return `${path}, line ${index + 1}`;
}

function invalid(path: string, index: number, problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `${placeOf(path, index)}: ${problem}`);
}
