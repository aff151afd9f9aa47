/**
 * The values of a programming language that JSON has no type for. As plain strings they would fit the wrong fields and
 * branches. Bytes and times travel as objects, so an encoder must use `isObject` in place of a test for a Map.
 */
import { isUtf8 } from 'node:buffer';
import { type Json, JsonNumber, type JsonObject } from '../json/exact-json.ts';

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

/** A number of a decimal type, for which a union prefers a decimal to a floating-point number. */
export class NativeDecimal extends JsonNumber {}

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

/** A string takes its text, and any other type its 16 bytes. */
export class NativeUuid extends NativeBytes {
  readonly #text: string;

  constructor(text: string) {
    super(Buffer.from(text.replaceAll('-', ''), 'hex'));
    this.#text = text;
  }

  override get utf8(): string {
    return this.#text;
  }
}

export const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
export const NOT_UTF8 = 'must be a string, but its bytes are not UTF-8';
export const NANOS_PER_DAY = 86_400_000_000_000n;

/** Java puts a sign on each part, and JavaScript before the whole. */
const DURATION = /^(-?)P(?:(#)Y)?(?:(#)M)?(?:(#)W)?(?:(#)D)?(?:T(?:(#)H)?(?:(#)M)?(?:(#)(?:\.(\d{1,9}))?S)?)?$/;
const DURATION_PARTS = new RegExp(DURATION.source.replaceAll('#', '-?\\d{1,19}'));

/** A date, a time or a duration. The types for those take the ISO 8601 text, and other types take `plain`. */
export class NativeTime extends Map<string, Json> {
  readonly iso: string;
  readonly plain: string | JsonNumber;

  constructor(iso: string, plain: string | JsonNumber) {
    super();
    this.iso = iso;
    this.plain = plain;
  }

  /** Returns null unless this is a duration. */
  get duration(): { months: bigint; days: bigint; nanos: bigint } | null {
    const parts = DURATION_PARTS.exec(this.iso);
    if (parts === null) return null;
    const sign = parts[1] === '-' ? -1n : 1n;
    const part = (index: number): bigint => sign * BigInt(parts[index] ?? 0);
    const ofSeconds = sign * BigInt(`${parts[8] ?? 0}${(parts[9] ?? '').padEnd(9, '0')}`);
    return {
      months: 12n * part(2) + part(3),
      days: 7n * part(4) + part(5),
      nanos: (60n * part(6) + part(7)) * 60_000_000_000n + ofSeconds,
    };
  }

  /** Returns null unless this is a duration without months, which differ in length. */
  get totalNanos(): bigint | null {
    const { duration } = this;
    return duration?.months === 0n ? duration.days * NANOS_PER_DAY + duration.nanos : null;
  }
}

export function isObject(value: Json): value is JsonObject {
  return value instanceof Map && !(value instanceof NativeBytes || value instanceof NativeTime);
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
