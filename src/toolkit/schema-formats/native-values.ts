/**
 * The values of a programming language that JSON has no type for. As plain strings they would fit the wrong fields and
 * branches. Bytes and times travel as objects, so an encoder must test for them before it tests for a Map.
 */
import { isUtf8 } from 'node:buffer';
import { type Json, JsonNumber } from '../json/exact-json.ts';

/** A floating-point number beyond 2^53, which may not be the integer that its author wrote. Integer fields refuse it. */
export class RoundedNumber extends JsonNumber {
  /** Follows the path of the field in a sentence. */
  get problem(): string {
    return `is the number ${this.text}, which is too large for floating point to keep every digit; use a bigint`;
  }

  /** A double keeps any 15 digits, so a decimal field takes a round number such as 1e18. */
  get isRound(): boolean {
    return /^-?\d{15}0*$/.test(this.text);
  }
}

export class NativeBytes extends Map<string, Json> {
  readonly bytes: Buffer;

  constructor(bytes: Buffer) {
    super();
    this.bytes = bytes;
  }

  /** The string that is stored as exactly these bytes, or null if there is none. */
  get utf8(): string | null {
    return isUtf8(this.bytes) ? this.bytes.toString() : null;
  }
}

export const NOT_UTF8 = 'must be a string, but its bytes are not UTF-8';

/** Avro's time types take the ISO 8601 text. Other types take `plain`, which is text or a number of milliseconds. */
export class NativeTime extends Map<string, Json> {
  readonly iso: string;
  readonly plain: string | JsonNumber;

  constructor(iso: string, plain: string | JsonNumber) {
    super();
    this.iso = iso;
    this.plain = plain;
  }
}

export function isNonFinite(text: string): boolean {
  return text === 'NaN' || text === 'Infinity' || text === '-Infinity';
}

/** Whether the text is an integer, such as a 64-bit id, that a double would turn into another one. */
export function losesDigitsAsDouble(text: string): boolean {
  return /^-?\d{16,20}$/.test(text) && String(Number(text)) !== text && BigInt(Number(text)) !== BigInt(text);
}

export const LOST_DIGITS =
  'is an integer with more digits than a double keeps; give it a fraction, such as .0, to round it';
