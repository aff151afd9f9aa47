/**
 * Remembers the partition from which a record was read, so that `produce` can tell whether a spread has changed it. The key
 * is the record's own `rawHeaders` array, which a spread copies. A hidden field would break comparisons in users' tests.
 */
interface ReadRecord {
  readonly rawHeaders: object;
  readonly partition: number;
}

const partitions = new WeakMap<object, number>();

export function rememberPartition({ rawHeaders, partition }: ReadRecord): void {
  partitions.set(rawHeaders, partition);
}

export function hasChangedPartition({ rawHeaders, partition }: ReadRecord): boolean {
  return (partitions.get(rawHeaders) ?? partition) !== partition;
}
