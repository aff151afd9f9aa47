/**
 * Splits JSON text into the source text of its parts, because JSON.parse rounds large integers and reorders numeric
 * names. It requires text that JSON.parse has accepted.
 */

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;

/** Returns the source of each element of an array. For an object, it returns names and values alternately. */
export function partsOf(source: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let position = 0; position < source.length; position++) {
    const code = source.charCodeAt(position);
    // Setting this bit turns a square bracket into the corresponding brace.
    const brace = code | 0x20;
    if (code === QUOTE) position = closingQuote(source, position);
    else if (brace === 0x7b) {
      if (++depth === 1) start = position + 1;
    } else if (brace === 0x7d ? --depth === 0 : depth === 1 && (code === COMMA || code === COLON)) {
      const part = source.slice(start, position).trim();
      if (part !== '') parts.push(part);
      start = position + 1;
    }
  }
  return parts;
}

function closingQuote(source: string, opening: number): number {
  let position = opening + 1;
  for (let code = source.charCodeAt(position); code !== QUOTE; code = source.charCodeAt(position)) {
    position += code === BACKSLASH ? 2 : 1;
  }
  return position;
}
