import type { SliceBudget } from './steps.ts';

/** A time-sliced `Promise.all(items.map(start))`. The items are started in order, and each may be expensive. */
export async function allTimeSliced<Item, Result>(
  items: readonly Item[],
  timeBudget: SliceBudget,
  start: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const started: Promise<Result>[] = [];
  for (const item of items) {
    if (started.length > 0 && timeBudget.isSpent()) await timeBudget.nextIteration();
    const result = start(item);
    // A rejection must not count as unhandled while later items are being started.
    result.catch(() => {});
    started.push(result);
  }
  return Promise.all(started);
}
