/** Splits a stream of bytes at a delimiter, while holding only one chunk and one unfinished piece in memory. */
import { withoutMark } from '../../../base/text-file.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';

/** This is more than the 100 MiB that a broker accepts in a request by default. */
export const PIECE_BYTES_MAX = 128 * 1024 * 1024;
export const CARRIAGE_RETURN = 0x0d;
export const LINE_FEED = 0x0a;
export const MARK = Buffer.from('\ufeff');
const CHUNK_BYTES = 64 * 1024;

/**
 * Yields the pieces that each chunk completes, so a line is available as soon as it is typed. The last piece needs no
 * delimiter. With an empty delimiter, the whole input is one piece.
 */
export async function* splitInput(
  input: AsyncIterable<Buffer> | Iterable<Buffer>,
  delimiter: Buffer,
  pieceBytesMax = PIECE_BYTES_MAX,
): AsyncGenerator<Buffer[]> {
  const parts: Buffer[] = [];
  let partBytes = 0;
  /** The end of the previous chunk, where a delimiter of several bytes may begin. */
  let tail: Buffer = Buffer.alloc(0);
  const needle = needleOf(delimiter);
  const find = (chunk: Buffer, start: number): number => (delimiter.length === 0 ? -1 : chunk.indexOf(needle, start));
  for await (const received of input) {
    const chunk = tail.length === 0 ? received : Buffer.concat([tail, received]);
    const pieces: Buffer[] = [];
    let start = 0;
    for (let end = find(chunk, start); end >= 0; end = find(chunk, start)) {
      const last = chunk.subarray(start, end);
      pieces.push(parts.length === 0 ? last : Buffer.concat([...parts.splice(0), last]));
      partBytes = 0;
      start = end + delimiter.length;
    }
    const tailStart = Math.max(start, chunk.length - Math.max(0, delimiter.length - 1));
    if (tailStart > start) parts.push(chunk.subarray(start, tailStart));
    partBytes += tailStart - start;
    tail = chunk.subarray(tailStart);
    if (pieces.length > 0) yield pieces;
    if (partBytes > pieceBytesMax) {
      const message = `The input has a record of more than ${pieceBytesMax} bytes, which is the limit. Check what separates its records.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
    }
  }
  if (partBytes + tail.length > 0) yield [Buffer.concat([...parts, tail])];
}

/** `indexOf` finds a number much faster than a buffer of one byte. */
export function needleOf(bytes: Buffer): Buffer | number {
  return bytes.length === 1 ? bytes[0]! : bytes;
}

/** Like `splitInput`, but removes the byte order mark with which a piece begins if files were concatenated. */
export async function* splitText(
  input: AsyncIterable<Buffer> | Iterable<Buffer>,
  delimiter: Buffer,
): AsyncGenerator<Buffer[]> {
  for await (const pieces of splitInput(input, delimiter)) {
    for (let index = 0; index < pieces.length; index++) {
      while (pieces[index]![0] === MARK[0] && MARK.equals(pieces[index]!.subarray(0, MARK.length)))
        pieces[index] = withoutMark(pieces[index]!);
    }
    yield pieces;
  }
}

/**
 * Yields the lines of a text file without the CR of a CRLF. A CR alone ends a line only in a text that has no LF, as some
 * spreadsheets save it. In other input, it is data.
 */
export async function* textLines(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer[]> {
  let hasLineFeed = false;
  let isAtEnd = false;
  async function* watched(): AsyncGenerator<Buffer> {
    for await (const chunk of input) {
      hasLineFeed ||= chunk.includes(LINE_FEED);
      yield chunk;
    }
    isAtEnd = true;
  }

  for await (const lines of splitText(watched(), Buffer.of(LINE_FEED))) {
    // The last file had nothing but its byte order mark.
    if (isAtEnd && lines[0]!.length === 0) return;
    if (!hasLineFeed && !isBinary(lines[0]!)) return yield* splitText(inChunks(lines[0]!), Buffer.of(CARRIAGE_RETURN));
    for (let index = 0; index < lines.length; index++) {
      const line = lines[index]!;
      if (line.length > 0 && line[line.length - 1] === CARRIAGE_RETURN) lines[index] = line.subarray(0, -1);
    }
    yield lines;
  }
}

/** Text in any encoding lacks the control characters before the tab, which are common in serialized data. */
function isBinary(bytes: Buffer): boolean {
  return [0, 1, 2, 3, 4, 5, 6, 7, 8].some((byte) => bytes.includes(byte));
}

/** A caller holds all pieces of a chunk at once. */
function* inChunks(bytes: Buffer): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) yield bytes.subarray(start, start + CHUNK_BYTES);
}
