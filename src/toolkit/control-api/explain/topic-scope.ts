/** Keeps a finding about one topic from hiding a fact about another. */

import { eachKeyFirst } from '../../../base/grouped-by.ts';
import type { Finding } from '../../public/explain.ts';
import type { PartitionCase } from './group-case.ts';

/** Returns the partitions whose topics none of the findings is about. A finding without a topic is about them all. */
export function untouchedBy(findings: readonly Finding[], partitions: readonly PartitionCase[]): PartitionCase[] {
  const topics = new Set(findings.map(({ topic }) => topic));
  return topics.has(undefined) ? [] : partitions.filter(({ topic }) => !topics.has(topic));
}

/** Moves each topic's first item to the front, so that a limit drops repeats before it drops a topic. */
export function eachTopicFirst<Item extends { readonly topic?: string | undefined }>(items: readonly Item[]): Item[] {
  return eachKeyFirst(items, ({ topic }) => topic);
}

/** Orders partitions for a list that names only the first few. */
export function largestLagFirst<Item extends Pick<PartitionCase, 'lag'>>(items: readonly Item[]): Item[] {
  return items.toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0));
}
