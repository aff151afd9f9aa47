/** The JavaScript decoder of LZ4 blocks, for the cases that lz4-wasm.ts leaves to it. lz4-block.ts has the format. */

/**
 * Decompresses one block into `target[position, limit)`. Returns the next position, -1 if the block is corrupt, or -2
 * if it does not fit.
 */
export function decompressBlock(
  source: Buffer,
  start: number,
  end: number,
  target: Buffer,
  position: number,
  limit: number,
): number {
  const origin = position;
  let from = start;
  let to = position;
  for (;;) {
    if (from >= end) return -1;
    const token = source[from++]!;
    let literals = token >>> 4;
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
    }
    let match = to - distance;
    if (match < origin) return -1;
    const matchEnd = to + length;
    if (matchEnd > limit) return -2;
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
