/** Groups items by key, in the order in which the keys first appear. */
export function groupedBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}

/** Keeps the first item of each key. */
export function firstOfEach<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): Item[] {
  return [...groupedBy(items, keyOf).values()].map(([first]) => first!);
}

/** Moves each key's first item to the front, so that a limit drops repeats before it drops a key. */
export function eachKeyFirst<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[] {
  return [...new Set([...firstOfEach(items, keyOf), ...items])];
}
