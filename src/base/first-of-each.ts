/** Keeps the first item of each key. */
export function firstOfEach<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): Item[] {
  return [...Map.groupBy(items, keyOf).values()].map(([first]) => first!);
}

/** Moves each key's first item to the front, so that a limit drops repeats before it drops a key. */
export function eachKeyFirst<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[] {
  return [...new Set([...firstOfEach(items, keyOf), ...items])];
}
