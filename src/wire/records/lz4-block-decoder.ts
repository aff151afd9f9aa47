/** The JavaScript decoder of LZ4 blocks, for the cases that lz4-wasm.ts leaves to it. lz4-block.ts has the format. */

/** liblz4 requires this many bytes after the literals of a sequence: a distance, a token and five last literals. */
const INPUT_MARGIN = 8;
/** liblz4 skips that check for a sequence with fewer than 15 literals, if this much input and output space remain. */
const UNCHECKED_INPUT_SIZE = 17;
const UNCHECKED_OUTPUT_SIZE = 32;
/** liblz4 requires this many bytes after the length bytes of a match. */
const LENGTH_MARGIN = 4;
/** A match must start and end at least this far before the end of liblz4's output buffer. */
const MATCH_START_MARGIN = 12;
const MATCH_END_MARGIN = 5;

/**
 * Decompresses one block into `target[position, limit)`. Returns the next position, -1 if the block is corrupt, or -2
 * if it does not fit.
 *
 * Unless `strictSize` is null, the block must also end as liblz4 requires when it decompresses into a buffer of that
 * size. Apache Kafka and its Java consumers use liblz4 with a buffer of the frame's block size.
 */
export function decompressBlock(
  source: Buffer,
  start: number,
  end: number,
  target: Buffer,
  position: number,
  limit: number,
  strictSize: number | null,
): number {
  const origin = position;
  const uncheckedEnd = origin + (strictSize ?? 0) - UNCHECKED_OUTPUT_SIZE;
  let from = start;
  let to = position;
  for (;;) {
    if (from >= end) return -1;
    const token = source[from++]!;
    let literals = token >>> 4;
    const isUnchecked = literals < 15 && end - from >= UNCHECKED_INPUT_SIZE && to <= uncheckedEnd;
    if (literals === 15) {
      let more: number;
      do {
        if (from >= end) return -1;
        more = source[from++]!;
        literals += more;
      } while (more === 255);
    }
    const literalsEnd = from + literals;
    if (literalsEnd > end) return -1;
    if (to + literals > limit) return -2;
    if (literals > 32) {
      target.set(source.subarray(from, literalsEnd), to);
      to += literals;
      from = literalsEnd;
    } else {
      while (from < literalsEnd) target[to++] = source[from++]!;
    }
    if (from === end) return to;

    if (from + 2 > end) return -1;
    if (strictSize !== null && !isUnchecked && end - from < INPUT_MARGIN) return -1;
    const distance = source[from]! | (source[from + 1]! << 8);
    from += 2;
    let length = (token & 15) + 4;
    if (length === 19) {
      let more: number;
      do {
        if (from >= end) return -1;
        more = source[from++]!;
        length += more;
      } while (more === 255);
      if (strictSize !== null && end - from < LENGTH_MARGIN) return -1;
    }
    let match = to - distance;
    if (match < origin) return -1;
    const matchEnd = to + length;
    if (matchEnd > limit) return -2;
    if (strictSize !== null && Math.max(to + MATCH_START_MARGIN, matchEnd + MATCH_END_MARGIN) > origin + strictSize) {
      return -1;
    }
    if (distance === 0) {
      // The format forbids this distance, but liblz4 and therefore Apache Kafka read it as a run of zeros.
      target.fill(0, to, matchEnd);
      to = matchEnd;
    } else if (length > 64 && distance >= length) {
      target.copyWithin(to, match, match + length);
      to = matchEnd;
    } else if (distance === 1 && length > 32) {
      target.fill(target[match]!, to, matchEnd);
      to = matchEnd;
    } else {
      while (to < matchEnd) target[to++] = target[match++]!;
    }
  }
}
