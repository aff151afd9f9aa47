/**
 * Compresses one LZ4 block in JavaScript, for small blocks and for platforms without the native library. Each sequence
 * is encoded as:
 *
 *     token | [more literal length] | literals | distance (2 bytes, little-endian) | [more match length]
 *
 * The token has 4 bits for the literal length and 4 for the match length minus 4.
 */

const HASH_BITS = 13;
/**
 * Maps the hash of a byte sequence to the last position in the block at which that hash occurred. Positions are stored
 * plus one, so that 0 marks an empty slot. A block has at most 2^16 bytes.
 */
const hashTable = new Int32Array(1 << HASH_BITS);
/**
 * The LZ4 format requires the last match to start at least `LAST_MATCH_MARGIN` bytes before the end of the block, and
 * the last `LAST_LITERALS` bytes to be literals.
 */
const LAST_MATCH_MARGIN = 12;
const LAST_LITERALS = 5;
const MATCH_LENGTH_MIN = 4;

/**
 * Compresses at most 64 KiB into `target[position, limit)`. It favours speed, and tries only one earlier position for
 * each match. Returns the compressed size, or 0 if the output does not fit.
 */
export function compressBlock(
  source: Buffer,
  start: number,
  end: number,
  target: Buffer,
  position: number,
  limit: number,
): number {
  const matchLimit = end - LAST_LITERALS;
  const searchEnd = end - LAST_MATCH_MARGIN;
  let to = position;
  let anchor = start;
  let from = start;
  let misses = 0;
  hashTable.fill(0);

  while (from < searchEnd) {
    const word = source[from]! | (source[from + 1]! << 8) | (source[from + 2]! << 16) | (source[from + 3]! << 24);
    const slot = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS);
    let match = hashTable[slot]! - 1 + start;
    hashTable[slot] = from - start + 1;

    if (
      match < start ||
      source[match] !== source[from] ||
      source[match + 1] !== source[from + 1] ||
      source[match + 2] !== source[from + 2] ||
      source[match + 3] !== source[from + 3] ||
      from - match > 0xffff
    ) {
      // The step grows with the number of consecutive misses, because data without matches is probably incompressible.
      from += 1 + (misses++ >>> 6);
      continue;
    }

    misses = 0;
    while (from > anchor && match > start && source[from - 1] === source[match - 1]) {
      from--;
      match--;
    }

    const distance = from - match;
    let matchEnd = from + 4;
    match += 4;
    while (matchEnd < matchLimit && source[matchEnd] === source[match]) {
      matchEnd++;
      match++;
    }

    to = writeSequence(source, anchor, from, distance, matchEnd - from, target, to, limit);
    if (to < 0) return 0;
    from = matchEnd;
    anchor = matchEnd;
  }

  to = writeLastLiterals(source, anchor, end, target, to, limit);
  return to < 0 ? 0 : to - position;
}

/** Writes the literals [anchor, from) and a match. Returns the next position, or -1 if they do not fit. */
function writeSequence(
  source: Buffer,
  anchor: number,
  from: number,
  distance: number,
  matchLength: number,
  target: Buffer,
  position: number,
  limit: number,
): number {
  const literals = from - anchor;
  const length = matchLength - MATCH_LENGTH_MIN;
  if (position + literals + Math.floor(literals / 255) + Math.floor(length / 255) + 8 > limit) return -1;
  let to = position;
  target[to++] = (Math.min(literals, 15) << 4) | Math.min(length, 15);
  if (literals >= 15) to = writeLength(target, to, literals - 15);
  source.copy(target, to, anchor, from);
  to += literals;
  target[to++] = distance;
  target[to++] = distance >>> 8;
  return length >= 15 ? writeLength(target, to, length - 15) : to;
}

/** Writes the literals that end a block. Returns the next position, or -1 if they do not fit. */
function writeLastLiterals(
  source: Buffer,
  anchor: number,
  end: number,
  target: Buffer,
  position: number,
  limit: number,
): number {
  const literals = end - anchor;
  if (position + literals + Math.floor(literals / 255) + 2 > limit) return -1;
  let to = position;
  target[to++] = Math.min(literals, 15) << 4;
  if (literals >= 15) to = writeLength(target, to, literals - 15);
  source.copy(target, to, anchor, end);
  return to + literals;
}

function writeLength(target: Buffer, position: number, length: number): number {
  let to = position;
  let left = length;
  for (; left >= 255; left -= 255) target[to++] = 255;
  target[to++] = left;
  return to;
}
