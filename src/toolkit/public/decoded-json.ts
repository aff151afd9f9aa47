/** Parses decoded JSON text into JavaScript values, in which an integer beyond 2^53 is a bigint. */

/** Converting digits takes more than linear time, and no format has longer integers. */
const DIGITS_MAX = 1000;

export function parseDecodedJson(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  return /(?<![\d.])\d{16}/.test(text) ? withBigInts(rounded, JSON.parse(withLargeIntegersQuoted(text))) : rounded;
}

function withLargeIntegersQuoted(text: string): string {
  let isInString = false;
  return text.replace(/\\.|"|-?\d[\d.eE+-]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    const isLarge = !isInString && /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));
    return isLarge && token.length <= DIGITS_MAX ? `"${token}"` : token;
  });
}

/** The two values have the same shape, except that `quoted` has a string for each large integer. */
function withBigInts(rounded: unknown, quoted: unknown): unknown {
  if (typeof rounded === 'number') return typeof quoted === 'string' ? BigInt(quoted) : rounded;
  if (typeof rounded !== 'object' || rounded === null) return rounded;
  const [items, others] = [rounded, quoted] as Record<string, unknown>[];
  for (const name of Object.keys(rounded)) items![name] = withBigInts(items![name], others![name]);
  return rounded;
}
