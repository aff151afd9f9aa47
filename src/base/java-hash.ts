/**
 * Reproduces Java's hash code of a string, and the iteration order of its HashMap and HashSet. In Kafka, that order decides
 * a telemetry subscription's id, which all brokers of a cluster must agree on, a tied vote for an assignor, the sizes of
 * repartition topics, and the order of many lists in the tools' output.
 */
const CAPACITY_DEFAULT = 16;
const LOAD_FACTOR = 0.75;

export function javaHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}

/** Sorts items as a HashMap iterates over them after they were added one by one. A numeric key is a hash code. */
export function inHashOrder<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string | number,
  initialCapacity = CAPACITY_DEFAULT,
): Item[] {
  let capacity = 1;
  while (capacity < initialCapacity || capacity * LOAD_FACTOR < items.length) capacity *= 2;
  const bucketOf = (key: string | number): number => {
    const hash = typeof key === 'string' ? javaHashCode(key) : key;
    return (hash ^ (hash >>> 16)) & (capacity - 1);
  };
  // A bucket keeps the order of insertion, as the stable sort does.
  return items
    .map((item) => ({ item, bucket: bucketOf(keyOf(item)) }))
    .sort((a, b) => a.bucket - b.bucket)
    .map(({ item }) => item);
}

export function inJavaHashSetOrder(values: readonly string[], initialCapacity?: number): string[] {
  return inHashOrder([...new Set(values)], (value) => value, initialCapacity);
}
