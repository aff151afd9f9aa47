/** Chooses a record's partition. */

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

/**
 * A key goes to the partition that the Java client chooses. All records without a key go to partition 0, so that they
 * are read in the order in which they were written, and a test behaves the same in every run.
 */
export function partitionOf(key: Buffer | null, partitionCount: number): number {
  return key === null ? 0 : (murmur2(key) & 0x7fff_ffff) % partitionCount;
}

/** Austin Appleby's 32-bit MurmurHash2, with the seed that Kafka clients use. The result is signed. */
export function murmur2(bytes: Buffer): number {
  const tailLength = bytes.length % 4;
  const tailStart = bytes.length - tailLength;
  let hash = SEED ^ bytes.length;
  for (let position = 0; position < tailStart; position += 4) {
    const word = Math.imul(bytes.readInt32LE(position), MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(word ^ (word >>> 24), MULTIPLIER);
  }
  if (tailLength > 0) hash = Math.imul(hash ^ bytes.readUIntLE(tailStart, tailLength), MULTIPLIER);
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return hash ^ (hash >>> 15);
}
