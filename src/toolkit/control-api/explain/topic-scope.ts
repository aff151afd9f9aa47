/** Keeps a finding about one topic or partition from hiding a fact about another. */

import { eachKeyFirst } from '../../../base/first-of-each.ts';
import type { PartitionCase } from './group-case.ts';

interface Place {
  readonly topic?: string | undefined;
  readonly partition?: number;
}

/** Returns the partitions that none of the findings is about. A finding without a topic is about them all. */
export function untouchedBy<Item extends Place>(findings: readonly Place[], partitions: readonly Item[]): Item[] {
  if (findings.some(({ topic }) => topic === undefined)) return [];
  const places = new Set(findings.map(({ topic, partition }) => `${topic} ${partition}`));
  return partitions.filter(
    ({ topic, partition }) => !places.has(`${topic} undefined`) && !places.has(`${topic} ${partition}`),
  );
}

/** Moves each topic's first item to the front, so that a limit drops repeats before it drops a topic. */
export function eachTopicFirst<Item extends { readonly topic?: string | undefined }>(items: readonly Item[]): Item[] {
  return eachKeyFirst(items, ({ topic }) => topic);
}

/** Orders partitions for a list that names only the first few. */
export function largestLagFirst<Item extends Pick<PartitionCase, 'lag'>>(items: readonly Item[]): Item[] {
  return items.toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0));
}
