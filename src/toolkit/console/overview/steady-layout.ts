/** Keeps the rows of the picture in place while the user reads it. */
import type { Item, Items } from './items.ts';
import { edgesOf, type Layout } from './layout.ts';
import { COLUMN_ITEMS_MAX } from './selection.ts';

/** Each item keeps its row and gets its new values. Newly selected ones take the free cells of their columns, from the top. */
export function steadyLayout(previous: Layout, { all, selected }: { all: Items; selected: Items }): Layout {
  const current = new Map([...all.producers, ...all.topics, ...all.consumers].map((item) => [item.key, item]));
  const rows = new Map<Item, number>();
  for (const [{ key }, row] of previous.rows) {
    const item = current.get(key);
    if (item !== undefined) rows.set(item, row);
  }

  for (const column of ['producers', 'topics', 'consumers'] as const) {
    const taken = new Set(all[column].flatMap((item) => rows.get(item) ?? []));
    let row = 0;
    for (const item of selected[column]) {
      if (rows.has(item) || taken.size >= COLUMN_ITEMS_MAX) continue;
      while (taken.has(row)) row++;
      taken.add(row);
      rows.set(item, row);
    }
  }

  // A picture that shrank could move the scrolled page.
  const rowCount = Math.max(previous.rowCount, ...[...rows.values()].map((row) => row + 1));
  return { rows, rowCount, edges: edgesOf([...rows.keys()]) };
}

export function hasSameRows(a: Layout, b: Layout): boolean {
  return a.rows.size === b.rows.size && [...a.rows].every(([item, row]) => b.rows.get(item) === row);
}
