/**
 * Validates JSON in steps, and returns the source of the parts that the caller asks for. JSON.parse cannot be paused or
 * limited, builds an object for every part, rounds large integers and reorders numeric names.
 */
import { runToCompletion, type Steps } from '../../base/steps.ts';
import { BACKSLASH, BYTES_PER_STEP, isWhitespace, QUOTE } from './json-literals.ts';

export const OPEN_ARRAY = 0x5b;
export const OPEN_OBJECT = 0x7b;
/** In ASCII, a closing bracket or brace is two places after the opening one. */
const CLOSING = 2;
const COMMA = 0x2c;
const COLON = 0x3a;
const MINUS = 0x2d;
const SPACE = 0x20;
const END = -1;
const IS_PLAIN = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= SPACE && byte !== QUOTE && byte !== BACKSLASH),
);
const WORDS = ['true', 'false', 'null'];
const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** The text is not JSON. The message is a phrase such as `unexpected "]" at byte 12`. */
export class JsonSyntaxError extends Error {
  readonly problem: string;
  /** `JsonReader` sets it unless the text ends too early. */
  readonly byteOffset: number | undefined;

  constructor(problem: string, byteOffset?: number) {
    super(byteOffset === undefined ? problem : `${problem} at byte ${byteOffset}`);
    this.problem = problem;
    this.byteOffset = byteOffset;
  }
}

/** The message is a phrase such as `more than 1000 levels of nesting`. */
export class JsonLimitError extends Error {}

export interface JsonLimits {
  readonly depthMax: number;
  /** The limit on all values together, including arrays and objects. */
  readonly valuesMax?: number;
}

/** The console runs it too, so it uses no method of Buffer. */
export class JsonReader<Bytes extends Uint8Array = Buffer> {
  readonly #bytes: Bytes;
  readonly #depthMax: number;
  readonly #valuesMax: number;
  #position = 0;
  #stepEnd = BYTES_PER_STEP;
  #values = 0;

  /** The bytes must be valid UTF-8. */
  constructor(bytes: Bytes, { depthMax, valuesMax = Number.POSITIVE_INFINITY }: JsonLimits) {
    this.#bytes = bytes;
    this.#depthMax = depthMax;
    this.#valuesMax = valuesMax;
  }

  /** Skips whitespace, and returns the next byte without consuming it. */
  peek(): number {
    // These short forms can be inlined, and most documents need no other.
    const byte = this.#position < this.#bytes.length ? this.#bytes[this.#position]! : END;
    return byte > SPACE ? byte : this.#peekPastWhitespace();
  }

  #peekPastWhitespace(): number {
    const bytes = this.#bytes;
    let position = this.#position;
    while (position < bytes.length && isWhitespace(bytes[position]!)) position++;
    this.#position = position;
    return position < bytes.length ? bytes[position]! : END;
  }

  /** Consumes the opening byte of an array or an object. If it has no items, consumes its end too and returns false. */
  enter(opening: number): boolean {
    this.#expect(opening);
    return !this.#accept(opening + CLOSING);
  }

  /** Consumes the comma before the next item, or else the end of the array or object and returns false. */
  hasNext(opening: number): boolean {
    if (this.#accept(COMMA)) return true;
    this.#expect(opening + CLOSING);
    return false;
  }

  /** Consumes the name of a member and its colon, and returns the source of the name. */
  *name(): Steps<Bytes> {
    if (this.peek() !== QUOTE) throw this.#unexpected();
    const start = this.#position++;
    while (!this.#skipString()) yield;
    const literal = this.#bytes.subarray(start, this.#position) as Bytes;
    this.#expect(COLON);
    return literal;
  }

  /** Consumes a value, and returns its source, which shares its memory with the text. */
  *value(): Steps<Bytes> {
    this.peek();
    const start = this.#position;
    const open: number[] = [];
    do {
      if (this.#isStepOver()) yield;
      if (++this.#values > this.#valuesMax) throw new JsonLimitError(`more than ${this.#valuesMax} values`);
      if (open.length > 0 && open[open.length - 1] === OPEN_OBJECT) {
        this.#expect(QUOTE);
        while (!this.#skipString()) yield;
        this.#expect(COLON);
      }
      const first = this.peek();
      if (first === OPEN_ARRAY || first === OPEN_OBJECT) {
        if (open.length === this.#depthMax) throw new JsonLimitError(`more than ${this.#depthMax} levels of nesting`);
        if (this.enter(first)) {
          open.push(first);
          continue;
        }
      } else if (this.#accept(QUOTE)) while (!this.#skipString()) yield;
      else if (first === MINUS || isDigit(first)) {
        if (first === MINUS) this.#position++;
        if (!this.#acceptAnyOf('0')) while (!this.#skipDigits()) yield;
        if (this.#acceptAnyOf('.')) while (!this.#skipDigits()) yield;
        if (this.#acceptExponent()) while (!this.#skipDigits()) yield;
      } else this.#skipWord();
      while (open.length > 0 && !this.hasNext(open[open.length - 1]!)) open.pop();
    } while (open.length > 0);
    return this.#bytes.subarray(start, this.#position) as Bytes;
  }

  assertEnd(): void {
    if (this.peek() !== END) throw this.#unexpected();
  }

  #isStepOver(): boolean {
    if (this.#position < this.#stepEnd) return false;
    this.#stepEnd = this.#position + BYTES_PER_STEP;
    return true;
  }

  #accept(byte: number): boolean {
    if (this.peek() !== byte) return false;
    this.#position++;
    return true;
  }

  #expect(byte: number): void {
    if (!this.#accept(byte)) throw this.#unexpected();
  }

  /** Continues in a string. Returns false if the step is over before the string is. */
  #skipString(): boolean {
    const bytes = this.#bytes;
    while (!this.#isStepOver()) {
      const end = Math.min(this.#stepEnd, bytes.length);
      let position = this.#position;
      while (position < end && IS_PLAIN[bytes[position]!] === 1) position++;
      this.#position = position;
      if (position === this.#stepEnd) continue;
      if (bytes[position] === QUOTE) {
        this.#position++;
        return true;
      }
      if (bytes[position] !== BACKSLASH) throw this.#unexpected();
      this.#skipEscape();
    }
    return false;
  }

  #skipEscape(): void {
    this.#position++;
    if (this.#acceptAnyOf('"\\/bfnrt')) return;
    if (!this.#acceptAnyOf('u')) throw this.#unexpected();
    for (let digit = 0; digit < 4; digit++) if (!this.#acceptAnyOf('0123456789abcdefABCDEF')) throw this.#unexpected();
  }

  #acceptExponent(): boolean {
    if (!this.#acceptAnyOf('eE')) return false;
    this.#acceptAnyOf('+-');
    return true;
  }

  /** Requires a digit. Returns false if a step's worth of digits is followed by another one. */
  #skipDigits(): boolean {
    const bytes = this.#bytes;
    const end = Math.min(this.#position + BYTES_PER_STEP, bytes.length);
    let position = this.#position;
    while (position < end && isDigit(bytes[position]!)) position++;
    if (position === this.#position) throw this.#unexpected();
    this.#position = position;
    return position === bytes.length || !isDigit(bytes[position]!);
  }

  #skipWord(): void {
    const word = WORDS.find((each) => each.charCodeAt(0) === this.#bytes[this.#position]);
    if (word === undefined) throw this.#unexpected();
    for (let index = 0; index < word.length; index++, this.#position++)
      if (this.#bytes[this.#position] !== word.charCodeAt(index)) throw this.#unexpected();
  }

  /** Unlike `#accept`, this skips no whitespace. */
  #acceptAnyOf(characters: string): boolean {
    const byte = this.#bytes[this.#position];
    for (let index = 0; index < characters.length; index++) {
      if (characters.charCodeAt(index) !== byte) continue;
      this.#position++;
      return true;
    }
    return false;
  }

  #unexpected(): JsonSyntaxError {
    const position = this.#position;
    const [character] = UTF8.decode(this.#bytes.subarray(position, position + 4));
    if (character === undefined) return new JsonSyntaxError('unexpected end');
    return new JsonSyntaxError(`unexpected ${JSON.stringify(character)}`, position);
  }
}

/** Throws a JsonSyntaxError or a JsonLimitError unless the bytes are one JSON value within the limits. */
export function* assertJson(bytes: Buffer, limits: JsonLimits): Steps<void> {
  const reader = new JsonReader(bytes, limits);
  yield* reader.value();
  reader.assertEnd();
}

/** Returns the source of each element of a valid array. For an object, it returns names and values alternately. */
export function partsOf(source: string): string[] {
  const reader = new JsonReader(new TextEncoder().encode(source), { depthMax: Number.POSITIVE_INFINITY });
  const opening = reader.peek();
  const parts: string[] = [];
  for (let hasItem = reader.enter(opening); hasItem; hasItem = reader.hasNext(opening)) {
    if (opening === OPEN_OBJECT) parts.push(UTF8.decode(runToCompletion(reader.name())));
    parts.push(UTF8.decode(runToCompletion(reader.value())));
  }
  return parts;
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}
