/** Orders the topics by their last write, without letting those that are all being written overtake each other. */
import type { Overview } from '../../public/overview.ts';
import type { Rates } from './rates.ts';

/** The written topics that are not internal, by name, with the newest first. */
export type WriteOrder = ReadonlyMap<string, { readonly time: number; readonly isStill: boolean }>;

/** A topic keeps its time from the previous poll for as long as it keeps growing. */
export function writeOrderOf({ topics }: Overview, rates: Rates, previous: WriteOrder = new Map()): WriteOrder {
  const entries = topics.flatMap(({ name, internal, lastWriteTime }) => {
    if (internal || lastWriteTime === undefined) return [];
    const [rate, earlier] = [rates.topics.get(name), previous.get(name)];
    const keepsGrowing = (rate ?? 0) > 0 && earlier?.isStill === false;
    return [[name, { time: keepsGrowing ? earlier.time : lastWriteTime, isStill: rate === 0 }] as const];
  });
  return new Map(entries.sort(([, a], [, b]) => b.time - a.time));
}
