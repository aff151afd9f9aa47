/** Splits the input of `ottla produce --json` into records. Like a seed file, it has one per line or is one array. */
import { isWhitespace } from '../../../toolkit/json/json-literals.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { peek } from '../input/input-encoding.ts';
import { CARRIAGE_RETURN, LINE_FEED, PIECE_BYTES_MAX, splitInput } from '../input/split-input.ts';

/** Input that begins with more whitespace than this is read line by line. */
const LEADING_WHITESPACE_MAX = 64 * 1024;
const [QUOTE, BACKSLASH, COMMA, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('"\\,[]{}');

export interface JsonInput {
  readonly isArray: boolean;
  /** The pieces that each chunk of the input completes. */
  readonly pieces: AsyncIterable<Buffer[]>;
}

export async function splitJson(input: AsyncIterable<Buffer>): Promise<JsonInput> {
  const { head, all } = await peek(
    input,
    (bytes) => !bytes.every(isWhitespace) || bytes.length > LEADING_WHITESPACE_MAX,
  );
  const isArray = head.find((byte) => !isWhitespace(byte)) === OPEN_ARRAY;
  return { isArray, pieces: isArray ? arrayElements(all) : splitInput(withLineFeeds(all), Buffer.of(LINE_FEED)) };
}

/** Turns each CR and CRLF into an LF. This is safe, because a JSON string cannot contain a raw carriage return. */
async function* withLineFeeds(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let previous = 0;
  for await (const chunk of input) {
    if (previous !== CARRIAGE_RETURN && !chunk.includes(CARRIAGE_RETURN)) {
      yield chunk;
      continue;
    }
    const converted = Buffer.allocUnsafe(chunk.length);
    let size = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (byte !== LINE_FEED || previous !== CARRIAGE_RETURN)
        converted[size++] = byte === CARRIAGE_RETURN ? LINE_FEED : byte;
      previous = byte;
    }
    yield converted.subarray(0, size);
  }
}

/** Holds only one chunk and one unfinished element in memory. The caller checks that each element is valid JSON. */
async function* arrayElements(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer[]> {
  const scanner = new ArrayScanner();
  for await (const chunk of input) {
    const elements: Buffer[] = [];
    const problem = scanner.scan(chunk, elements);
    if (elements.length > 0) yield elements;
    if (problem !== null) throw new TestkitError('OTTLA_INVALID_ARGUMENT', problem);
  }
  if (!scanner.isClosed) throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'The JSON array is not closed by "]".');
}

class ArrayScanner {
  isClosed = false;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #count = 0;
  /** The start of the current element, from earlier chunks. */
  #parts: Buffer[] = [];
  #partBytes = 0;

  /** Adds the elements that `chunk` completes to `elements`. Returns the problem that stopped the scan, or null. */
  scan(chunk: Buffer, elements: Buffer[]): string | null {
    if (this.isClosed) return problemAfterArray(chunk);

    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (this.#isInString) this.#scanStringByte(byte);
      else if (byte === QUOTE) this.#isInString = true;
      else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
        if (this.#depth++ === 0) start = at + 1;
      } else if (this.#depth === 1 && (byte === COMMA || byte === CLOSE_ARRAY)) {
        this.isClosed = byte === CLOSE_ARRAY;
        const problem = this.#endElement(chunk.subarray(start, at), elements);
        start = at + 1;
        if (problem !== null || this.isClosed) return problem ?? problemAfterArray(chunk.subarray(start));
      } else if (this.#depth > 1 && (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT)) this.#depth--;
    }

    return this.#keepUnfinished(chunk.subarray(start));
  }

  #scanStringByte(byte: number): void {
    this.#isInString = this.#isEscaped || byte !== QUOTE;
    this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
  }

  /** Adds the element that ends with `lastPart` to `elements`. Returns a problem, or null. */
  #endElement(lastPart: Buffer, elements: Buffer[]): string | null {
    const element = Buffer.concat([...this.#parts, lastPart]);
    [this.#parts, this.#partBytes] = [[], 0];

    if (!element.every(isWhitespace)) elements.push(element);
    else if (this.#count > 0 || !this.isClosed) return `records[${this.#count}] is missing. Remove the extra comma.`;
    this.#count++;
    return null;
  }

  /** Keeps the part of an element that a later chunk completes. Returns a problem, or null. */
  #keepUnfinished(part: Buffer): string | null {
    if (this.#depth === 0) return null;

    this.#parts.push(part);
    this.#partBytes += part.length;
    if (this.#partBytes <= PIECE_BYTES_MAX) return null;
    return `records[${this.#count}] is larger than the limit of ${PIECE_BYTES_MAX} bytes. Check its quotes and brackets.`;
  }
}

function problemAfterArray(rest: Buffer): string | null {
  return rest.every(isWhitespace)
    ? null
    : 'There is text after the JSON array. Give one array, or one record per line.';
}
