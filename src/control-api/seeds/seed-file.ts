/** Parses a seed file as editors and shells save it. It holds one record per line, or one JSON array of records. */
import { isUtf8 } from 'node:buffer';
import type { EncodedRecord } from '../../client/records/encoded-record.ts';
import { newRecordFromJson, newRecordsFromJson } from '../../client/records/record-json.ts';
import { decodeUtf16 } from '../../config/sources/properties-encoding.ts';
import { TestkitError } from '../../public/errors.ts';
import type { SeedFile } from './seed.ts';

const DOS_END_OF_FILE = '\x1a';

/**
 * Throws a TestkitError that names the file and the line of the first problem. `onRecord` may throw to end the parsing.
 */
export function parseSeedFile(
  path: string,
  bytes: Buffer,
  onRecord?: (record: EncodedRecord) => void,
): { records: EncodedRecord[]; file: SeedFile } {
  const decoded = decode(path, bytes).trimEnd();
  const text = decoded.endsWith(DOS_END_OF_FILE) ? decoded.slice(0, -1) : decoded;
  if (/^\s*\[\s*[{\]]/.test(text)) {
    const records = newRecordsFromJson(text.trim(), path, onRecord);
    return { records, file: { path, recordCount: records.length, lines: null } };
  }
  const records: EncodedRecord[] = [];
  const lines: number[] = [];
  for (const [index, untrimmed] of linesOf(text)) {
    // This also removes a byte order mark, which is at the start of a later line if files were concatenated.
    const line = untrimmed.trim();
    if (line === '') continue;
    if (line === '{') throw invalid(path, index, 'a record must be on one line. "jq -c ." converts such a file.');
    const record = newRecordFromJson(line, placeOf(path, index));
    onRecord?.(record);
    records.push(record);
    lines.push(index + 1);
  }
  return { records, file: { path, recordCount: records.length, lines } };
}

function decode(path: string, bytes: Buffer): string {
  const utf16 = decodeUtf16(bytes);
  if (utf16 !== null) return utf16;
  if (!isUtf8(bytes)) {
    // The bytes do not say which legacy encoding they use, and a wrong guess would silently change the records.
    for (const [index, line] of linesOf(bytes.toString('latin1'))) {
      if (!/[\x80-\xff]/.test(line) || isUtf8(Buffer.from(line, 'latin1'))) continue;
      throw invalid(
        path,
        index,
        'this is not UTF-8 or UTF-16. Save the file as UTF-8, and put binary data in "valueBase64".',
      );
    }
  }
  return bytes.toString();
}

/** Yields the lines that are not empty, one by one. A line ends with any number of CRs and an LF, or with one CR. */
function* linesOf(text: string): Generator<[index: number, line: string]> {
  let index = 0;
  let end = 0;
  for (const { 0: line, index: start } of text.matchAll(/[^\r\n]+/g)) {
    let returns = 0;
    for (let at = end; at < start; at++) {
      if (text[at] === '\r') returns++;
      else {
        index++;
        returns = 0;
      }
    }
    index += returns;
    end = start + line.length;
    yield [index, line];
  }
}

function placeOf(path: string, index: number): string {
  return `${path}, line ${index + 1}`;
}

function invalid(path: string, index: number, problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `${placeOf(path, index)}: ${problem}`);
}
