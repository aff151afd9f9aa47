/**
 * Reproduces the iteration order of Java's HashSet for strings. Kafka's subscription id is a checksum of such a set
 * printed as text. All brokers of a cluster must compute the same id, or a client that switches brokers gets
 * UNKNOWN_SUBSCRIPTION_ID. The order also decides a classic group's tied vote for an assignor.
 */
const CAPACITY_DEFAULT = 16;
const LOAD_FACTOR = 0.75;

/**
 * Returns the distinct `values` in the order in which a HashSet would iterate over them after they were added one by
 * one. `initialCapacity` must be a power of two.
 */
export function inJavaHashSetOrder(values: readonly string[], initialCapacity = CAPACITY_DEFAULT): string[] {
  const distinct = [...new Set(values)];
  let capacity = initialCapacity;
  while (distinct.length > capacity * LOAD_FACTOR) capacity *= 2;
  // Values in the same bucket must stay in insertion order. They do, because `sort` is stable.
  return distinct.sort((a, b) => bucketOf(a, capacity) - bucketOf(b, capacity));
}

function bucketOf(text: string, capacity: number): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0;
  return (hash ^ (hash >>> 16)) & (capacity - 1);
}
