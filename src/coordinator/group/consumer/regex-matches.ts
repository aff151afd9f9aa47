/**
 * Matches a group's regular expressions against all topic names, a slice at a time. A slice is measured in estimated
 * work, because a state machine has no clock.
 */
import { PackageLoadError } from '../../../base/packages.ts';
import { matchCost } from '../../../base/re2.ts';
import { estimateCost } from '../../../base/re2-cost.ts';
import type { Steps } from '../../../base/steps.ts';
import type { ConsumerGroupConfig } from './consumer-group-config.ts';

/** The topics of each expression. They are null if the regex package cannot be loaded. */
export type RegexMatches = ReadonlyMap<string, readonly string[] | null>;

/** In the units of `matchCost`. It covers a few thousand topics for a usual expression. */
const SLICE_COST = 200_000;
/** Compiling an instruction takes about as long as running it this many times. */
const COMPILE_FACTOR = 50;

export function* matchInSteps(
  expressions: Iterable<string>,
  topicNames: readonly string[],
  compile: ConsumerGroupConfig['compileRegex'],
): Steps<RegexMatches> {
  const matched = new Map<string, string[] | null>();
  let spent = 0;
  const isSliceOver = (): boolean => {
    if (spent < SLICE_COST) return false;
    spent = 0;
    return true;
  };
  for (const expression of expressions) {
    if (isSliceOver()) yield;
    const cost = estimateCost(expression);
    spent += COMPILE_FACTOR * (cost.size + cost.parsing);
    let matches: (name: string) => boolean;
    try {
      matches = compile(expression);
    } catch (error) {
      // Any other error means that the expression was stored by a release with different syntax rules or limits. Such
      // an expression matches no topics.
      matched.set(expression, error instanceof PackageLoadError ? null : []);
      continue;
    }
    const topics: string[] = [];
    for (const name of topicNames) {
      if (isSliceOver()) yield;
      spent += name.length + matchCost(cost, name);
      if (matches(name)) topics.push(name);
    }
    matched.set(expression, topics.sort());
  }
  return matched;
}
