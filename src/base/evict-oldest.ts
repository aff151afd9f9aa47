/** Removes the key that was added first, if there are more than `sizeMax`. Call it with every addition, to bound the size. */
export function evictOldest(entries: Map<unknown, unknown> | Set<unknown>, sizeMax: number): void {
  if (entries.size > sizeMax) entries.delete(entries.keys().next().value);
}
