/** Arrays of records in requests and responses. They can be large, so the broker converts them in time slices. */
import type { ServerResponse } from 'node:http';
import type { Steps } from '../../base/steps.ts';
import type { NewRecord, RecordData } from '../api/records.ts';
import { timeSlices } from '../client/time-slices.ts';
import { type EncodedRecord, encodeRecord, RECORDS_MAX } from '../records/encoded-record.ts';
import {
  newRecordFromJson,
  newRecordsFromJson,
  newRecordToJson,
  recordsFromJson,
  recordToJson,
} from '../records/record-json.ts';
import { JSON_TYPE, startResponse, writePiece } from './responses.ts';

const PIECE_LENGTH = 64 * 1024;
const NEWLINE = 0x0a;

export function bodyOfRecords(records: readonly NewRecord[]): string {
  return `[${records.map((record, index) => newRecordToJson(encodeRecord(record, index)))}]`;
}

/** Stops after one record more than a call may have, which the operation then refuses. */
export function* recordsOfBody(body: string): Steps<EncodedRecord[]> {
  const text = body.trim();
  if (!text.startsWith('[') || !text.endsWith(']') || /^\[\s*\]$/.test(text))
    return newRecordsFromJson(text, 'The body');
  const records: EncodedRecord[] = [];
  for (let start = 1; start < text.length && records.length <= RECORDS_MAX; ) {
    const end = elementEnd(text, start);
    records.push(newRecordFromJson(text.slice(start, end), `records[${records.length}]`));
    start = end + 1;
    yield;
  }
  return records;
}

/** Returns the position of the comma or the final bracket after an element. The text need not be valid JSON. */
function elementEnd(text: string, start: number): number {
  let depth = 0;
  let isInString = false;
  for (let position = start; position < text.length - 1; position++) {
    const character = text[position];
    if (character === '"') isInString = !isInString;
    else if (isInString) position += character === '\\' ? 1 : 0;
    else if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') depth--;
    else if (character === ',' && depth === 0) return position;
  }
  return text.length - 1;
}

/** Writes a JSON array with one record on each line. */
export async function sendRecords(
  response: ServerResponse,
  records: readonly RecordData[],
  waits: Parameters<typeof timeSlices>[0],
): Promise<void> {
  const budget = timeSlices(waits);
  startResponse(response, 200, { 'content-type': JSON_TYPE });
  let piece = '[';
  for (const [index, record] of records.entries()) {
    piece += `${index === 0 ? '' : ',\n'}${recordToJson(record)}`;
    if (piece.length < PIECE_LENGTH) continue;
    await writePiece(response, piece, waits);
    piece = '';
    if (budget.isSpent()) await budget.nextIteration();
  }
  response.end(`${piece}]\n`);
}

/** Parses the result of `sendRecords` line by line, because the whole text may be longer than a string can be. */
export function recordsOfResponse(body: Buffer): RecordData[] {
  const records: RecordData[] = [];
  for (let start = 1; start < body.length; ) {
    const end = body.indexOf(NEWLINE, start);
    if (end === -1) throw new Error('the response ends in the middle of a record');
    // Each line ends with a comma or with the closing bracket.
    records.push(...recordsFromJson(`[${body.toString('utf8', start, end - 1)}]`, 'records'));
    start = end + 1;
  }
  return records;
}
