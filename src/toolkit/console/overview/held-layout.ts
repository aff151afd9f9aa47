/** Keeps the rows of the picture in place while the user reads it. */
import type { Item, Items } from './items.ts';
import { edgesOf, type Layout, layOut } from './layout.ts';
import { COLUMN_ITEMS_MAX } from './selection.ts';

/** Each item keeps its row and gets its new values. Newly selected ones are added below, until the picture is full. */
export function heldLayout(previous: Layout, { all, selected }: { all: Items; selected: Items }): Layout {
  const current = new Map([...all.producers, ...all.topics, ...all.consumers].map((item) => [item.key, item]));
  const rows = new Map<Item, number>();
  for (const [{ key }, row] of previous.rows) {
    const item = current.get(key);
    if (item !== undefined) rows.set(item, row);
  }

  const hasSpace = previous.rowCount < COLUMN_ITEMS_MAX;
  const newOf = (items: readonly Item[]): Item[] => items.filter((item) => hasSpace && !rows.has(item));
  const { producers, topics, consumers } = selected;
  const added = layOut({ producers: newOf(producers), topics: newOf(topics), consumers: newOf(consumers) });
  for (const [item, row] of added.rows) rows.set(item, previous.rowCount + row);
  return { rows, rowCount: previous.rowCount + added.rowCount, edges: edgesOf([...rows.keys()]) };
}

export function hasSameRows(a: Layout, b: Layout): boolean {
  return a.rows.size === b.rows.size && [...a.rows].every(([item, row]) => b.rows.get(item) === row);
}
