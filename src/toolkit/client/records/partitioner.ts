/** Chooses a record's partition. */
import { quoted } from '../../../base/phrases.ts';
import type { Partitioner } from '../../public/schemas.ts';

export interface KeyPlace {
  readonly key: Buffer | null;
  readonly partition: number;
}

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;
const NO_BYTES = Buffer.alloc(0);

/** Each says how many times more likely the places of keys are with a partitioner than by chance. */
const ODDS = {
  /** The factor for a key that is not where the partitioner would put it, such as one with a named partition. */
  stray: 0.01,
  sufficient: 30,
  /** Older keys no longer count, because the producers or the partition count may have changed since. */
  certain: 1e6,
} as const;
/** Every smaller partition count is tried, so only this many of the newest keys are weighed for each. */
const FORMER_COUNT_KEYS = 64;

const HASHES: Readonly<Record<Partitioner, ((key: Buffer) => number) | null>> = {
  java: positiveMurmur2,
  librdkafka: crc32,
  sarama: fnv1a,
  consistent: crc32,
  consistent_random: crc32,
  murmur2: positiveMurmur2,
  murmur2_random: positiveMurmur2,
  fnv1a,
  fnv1a_random: fnv1a,
  random: null,
};

export const PARTITIONERS = Object.keys(HASHES) as readonly Partitioner[];
/** Each hash function appears once. */
export const CLIENT_PARTITIONERS: readonly Partitioner[] = ['java', 'librdkafka', 'sarama'];

/** Returns null where the client would choose any partition, as most do for a record without a key. */
export function partitionOf(
  key: Buffer | null,
  partitionCount: number,
  partitioner: Partitioner = 'java',
): number | null {
  const hash = HASHES[partitioner];
  const hashesNull = partitioner === 'consistent' || partitioner === 'murmur2' || partitioner === 'fnv1a';
  return hash === null || (key === null && !hashesNull) ? null : hash(key ?? NO_BYTES) % partitionCount;
}

/** Returns the candidates that would have put every key where it is. librdkafka does not hash an empty key. */
export function partitionersThatFit(
  candidates: readonly Partitioner[],
  records: readonly KeyPlace[],
  partitionCount: number,
): Partitioner[] {
  return candidates.filter((name) =>
    records.every(({ key, partition }) => !key?.length || partitionOf(key, partitionCount, name) === partition),
  );
}

/** Returns the partitioner that explains distinct keys, given newest first, unless chance may explain them too. */
export function evidentPartitioner(places: readonly KeyPlace[], partitionCount: number): Partitioner | null {
  // librdkafka does not hash an empty key.
  const hashed = places.filter(({ key }) => key?.length);
  // However many partitions there are, a single key may have been written to one of them by name.
  if (hashed.length < 2) return null;

  const candidates = CLIENT_PARTITIONERS.map((name) => ({ name, odds: 1 }));
  for (const { key, partition } of hashed) {
    for (const each of candidates)
      each.odds *= partitionOf(key, partitionCount, each.name) === partition ? partitionCount : ODDS.stray;
    if (likeliest(candidates).odds >= ODDS.certain) break;
  }
  const best = likeliest(candidates);
  if (best.odds >= ODDS.sufficient) return best.name;

  const newest = hashed.slice(0, FORMER_COUNT_KEYS);
  const { name, odds, oddsAgainstNamed } = likeliest(
    CLIENT_PARTITIONERS.map((name) => ({ name, ...oddsIfGrown(name, newest, partitionCount) })),
  );
  // Each former count is another way to fit by chance.
  if (odds < ODDS.sufficient * partitionCount) return null;
  // Keys that were written to the first partitions by name look the same. Java's partitioner is the default anyway, but
  // another needs more evidence than a single key can give.
  return name === 'java' || oddsAgainstNamed > Math.max(ODDS.sufficient, partitionCount) ? name : null;
}

/**
 * Returns the best odds if partitions were added, so that the older keys were hashed for a smaller count. `odds` compares
 * that with keys in any partitions, and `oddsAgainstNamed` with older keys in any of the former ones.
 */
function oddsIfGrown(name: Partitioner, places: readonly KeyPlace[], partitionCount: number) {
  const hashes = places.map(({ key }) => HASHES[name]!(key!));
  const oddsFor = (formerCount: number, olderKeyFactor: number): number => {
    let oddsIfAllNew = 1;
    let odds = 1;
    for (const [index, { partition }] of places.entries()) {
      odds = Math.max(odds, oddsIfAllNew) * (hashes[index]! % formerCount === partition ? olderKeyFactor : ODDS.stray);
      oddsIfAllNew *= hashes[index]! % partitionCount === partition ? partitionCount : ODDS.stray;
    }
    return odds;
  };

  const best = { odds: 0, oddsAgainstNamed: 0 };
  for (let formerCount = 1; formerCount < partitionCount; formerCount++) {
    const odds = oddsFor(formerCount, partitionCount);
    if (odds > best.odds)
      Object.assign(best, { odds, oddsAgainstNamed: oddsFor(formerCount, formerCount) / formerCount });
  }
  return best;
}

/** Of equal candidates, the first wins. */
function likeliest<Candidate extends { readonly odds: number }>(candidates: readonly Candidate[]): Candidate {
  return candidates.reduce((one, other) => (other.odds > one.odds ? other : one));
}

/** Returns null unless the keys of a copy's source rule out Java's partitioner, and fit another partitioner. */
export function otherPartitionerNote(topic: string, fitting: readonly Partitioner[]): string | null {
  if (fitting.length === 0 || fitting.includes('java')) return null;
  return (
    `The keys that were read from topic ${quoted(topic)} are partitioned as by ${fitting.join(' or ')}, ` +
    "but the target's keys showed no partitioner, so the copy uses java. Set the partitioner if its producers use another."
  );
}

function crc32(key: Buffer): number {
  return process.getBuiltinModule('node:zlib').crc32(key);
}

/** sarama and librdkafka take the absolute value of the signed 32-bit FNV-1a hash. */
function fnv1a(key: Buffer): number {
  let hash = 0x811c_9dc5 | 0;
  for (let position = 0; position < key.length; position++) hash = Math.imul(hash ^ key[position]!, 0x0100_0193);
  return Math.abs(hash);
}

function positiveMurmur2(key: Buffer): number {
  return murmur2(key) & 0x7fff_ffff;
}

/** Austin Appleby's 32-bit MurmurHash2, with the seed that Kafka clients use. The result is signed. */
export function murmur2(bytes: Buffer): number {
  const tailLength = bytes.length % 4;
  const tailStart = bytes.length - tailLength;
  let hash = SEED ^ bytes.length;
  for (let position = 0; position < tailStart; position += 4) {
    // This is several times faster than `readInt32LE`, which checks its argument.
    const low = bytes[position]! | (bytes[position + 1]! << 8);
    const word = Math.imul(low | (bytes[position + 2]! << 16) | (bytes[position + 3]! << 24), MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(word ^ (word >>> 24), MULTIPLIER);
  }
  for (let index = 0; index < tailLength; index++) hash ^= bytes[tailStart + index]! << (8 * index);
  if (tailLength > 0) hash = Math.imul(hash, MULTIPLIER);
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return hash ^ (hash >>> 15);
}
