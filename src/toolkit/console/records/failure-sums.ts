import { REASONS_MAX } from '../../client/filter/failures.ts';
import type { FilterFailures } from '../../public/filters.ts';

export const NO_FAILURES: FilterFailures = { count: 0, reasons: [] };

/** Each page reports only its own failures. */
export function addFailures(earlier: FilterFailures, page = NO_FAILURES): FilterFailures {
  const counts = new Map<string, number>();
  for (const { reason, count } of [...earlier.reasons, ...page.reasons]) {
    counts.set(reason, (counts.get(reason) ?? 0) + count);
  }
  const reasons = [...counts].map(([reason, count]) => ({ reason, count })).sort((a, b) => b.count - a.count);
  return { count: earlier.count + page.count, reasons: reasons.slice(0, REASONS_MAX) };
}
