import type { StepBudget } from './step-budget.ts';

export interface Matching {
  /** The indexes of the needs that got no offer. */
  readonly unmet: number[];
  /** The indexes of the offers that were left over. */
  readonly unused: number[];
}

/** Gives as many needs as possible an offer of their own that fits. This is bipartite matching by augmenting paths. */
export function matchParts(
  counts: { readonly needs: number; readonly offers: number },
  fits: (need: number, offer: number) => boolean,
  budget: StepBudget,
): Matching {
  const owners = new Map<number, number>();
  // The search starts after the last match, so lists in the same order take linear time.
  let start = 0;
  const assign = (need: number, visited: Set<number>): boolean => {
    for (const mayDisplace of [false, true]) {
      for (let count = 0; count < counts.offers; count++) {
        const offer = (start + count) % counts.offers;
        const owner = owners.get(offer);
        budget.spend(0.1);
        if ((owner !== undefined) !== mayDisplace || visited.has(offer) || !fits(need, offer)) continue;
        visited.add(offer);
        budget.enter();
        const isFree = owner === undefined || assign(owner, visited);
        budget.leave();
        if (!isFree) continue;
        owners.set(offer, need);
        if (owner === undefined) start = offer + 1;
        return true;
      }
    }
    return false;
  };
  const indexes = (length: number) => Array.from({ length }, (_, index) => index);
  budget.spend((counts.needs + counts.offers) / 10);
  const unmet = indexes(counts.needs).filter((need) => !assign(need, new Set()));
  return { unmet, unused: indexes(counts.offers).filter((offer) => !owners.has(offer)) };
}
