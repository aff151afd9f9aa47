import { javaHashCode } from '../base/java-hash.ts';

/**
 * Returns the partition of an internal topic that owns a key (a group id or transactional id). Like Kafka, it uses
 * Java's String.hashCode.
 */
export function partitionForKey(key: string, partitionCount: number): number {
  const hash = javaHashCode(key);
  // Integer.MIN_VALUE has no 32-bit absolute value. Kafka maps it to 0.
  const absolute = hash === -(2 ** 31) ? 0 : Math.abs(hash);
  return absolute % partitionCount;
}
