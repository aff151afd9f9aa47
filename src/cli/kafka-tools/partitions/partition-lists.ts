/** Sorts and groups partitions as Kafka's tools and requests do. */

export interface Partition {
  readonly topic: string;
  readonly partition: number;
}

export function sorted<Item extends Partition>(items: readonly Item[]): Item[] {
  return items.toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
}

export function idsByTopic(items: readonly Partition[]): { topic: string; partitions: number[] }[] {
  return [...Map.groupBy(items, ({ topic }) => topic)].map(([topic, group]) => ({
    topic,
    partitions: group.map(({ partition }) => partition),
  }));
}

/** The suffix that makes a noun agree with the number of items. */
export function plural(items: readonly unknown[]): string {
  return items.length === 1 ? '' : 's';
}
