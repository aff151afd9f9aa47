/** Sends JSON of any size in pieces, so that neither a large result nor a slow client blocks or fills the broker. */
import type { ServerResponse } from 'node:http';
import type { Waits } from '../../base/abortable-waits.ts';
import type { Steps } from '../../base/steps.ts';
import { type Slices, timeSlices } from '../../base/time-slices.ts';
import { BYTES_PER_STEP } from '../json/json-literals.ts';
import { type JsonOutput, writeJson } from '../json/json-writer.ts';
import { JSON_TYPE, startResponse, writePiece } from './responses.ts';

export type JsonWriter = (output: JsonOutput) => Steps<void>;

/** Converts the next piece only when the client has read the previous one. The caller accounts for the source. */
export async function streamJson(
  response: ServerResponse,
  write: JsonWriter,
  slices: Slices,
  contentType = JSON_TYPE,
): Promise<void> {
  startResponse(response, 200, { 'content-type': contentType });
  for await (const piece of piecesOf(write, slices)) await writePiece(response, piece, slices);
  response.end();
}

/** A response that takes less memory than this is always possible, so that slow downloads do not block other calls. */
const UNCOUNTED_BYTES = 256 * 1024;
const OBJECT_BYTES = 32;
const SLOT_BYTES = 8;

/**
 * Converts a value to the pieces of a body. `onBytes` receives the memory in use, and may throw. The value counts until
 * it is converted, because the values of concurrent calls are all in memory meanwhile.
 */
export async function jsonPieces(value: unknown, onBytes: (bytes: number) => void, slices: Slices): Promise<Buffer[]> {
  const count = (bytes: number): void => onBytes(bytes < UNCOUNTED_BYTES ? 0 : bytes);
  const valueBytes = memoryOf(value);
  const pieces: Buffer[] = [];
  let bytes = 0;
  count(valueBytes);
  for await (const piece of piecesOf((output) => writeJson(value, output), slices)) {
    pieces.push(piece);
    bytes += piece.length;
    count(valueBytes + bytes);
  }
  count(bytes);
  return pieces;
}

/** Estimates the memory of plain data. */
function memoryOf(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 0;
  let bytes = OBJECT_BYTES;
  for (const item of Array.isArray(value) ? value : Object.values(value)) bytes += SLOT_BYTES + memoryOf(item);
  return bytes;
}

export async function sendPieces(
  response: ServerResponse,
  { status, pieces, contentType = JSON_TYPE }: { status: number; pieces: readonly Buffer[]; contentType?: string },
  waits: Waits,
): Promise<void> {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  startResponse(response, status, { 'content-type': contentType, 'content-length': String(length) });
  for (const piece of pieces) await writePiece(response, piece, waits);
  response.end();
}

async function* piecesOf(write: JsonWriter, slices: Slices): AsyncGenerator<Buffer> {
  const budget = timeSlices(slices);
  const output = { text: '' };
  for (const _step of write(output)) {
    if (output.text.length >= BYTES_PER_STEP) {
      const piece = Buffer.from(output.text);
      output.text = '';
      yield piece;
    }
    if (budget.isSpent()) await budget.nextIteration();
  }
  yield Buffer.from(`${output.text}\n`);
}
