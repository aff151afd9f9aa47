/** Parses decoded JSON text into JavaScript values, in which an integer beyond 2^53 is a bigint. */
import { type Json, JsonNumber, parseExactJson } from '../json/exact-json.ts';

/** Converting digits takes more than linear time, and no format has integers with more than 1,000. */
const INTEGER = /^-?\d{1,1000}$/;

export function parseDecodedJson(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  if (!/(?<![\d.])\d{16}/.test(text)) return rounded;
  return withBigInts(rounded, parseExactJson(text, { depthMax: Number.POSITIVE_INFINITY }));
}

/** The two values have the same shape. */
function withBigInts(rounded: unknown, exact: Json): unknown {
  if (exact instanceof JsonNumber) {
    return Number.isSafeInteger(rounded) || !INTEGER.test(exact.text) ? rounded : BigInt(exact.text);
  }
  if (typeof exact !== 'object' || exact === null) return rounded;
  const items = rounded as Record<string, unknown>;
  for (const [name, item] of exact.entries()) items[name] = withBigInts(items[name], item);
  return rounded;
}
