/** Counts the records on which a filter fails, so that an empty result can be explained. */
import { counted } from '../../../base/phrases.ts';
import type { FilterFailures } from '../../public/filters.ts';

/** A reason may quote the record, so there can be as many reasons as records. */
export const REASONS_MAX = 5;

export class FailureCounts {
  #count: number;
  readonly #reasons: Map<string, number>;

  constructor(earlier?: FilterFailures) {
    this.#count = earlier?.count ?? 0;
    this.#reasons = new Map(earlier?.reasons.map(({ reason, count }) => [reason, count]));
  }

  get failures(): FilterFailures {
    const reasons = [...this.#reasons].map(([reason, count]) => ({ reason, count }));
    return { count: this.#count, reasons: reasons.sort((a, b) => b.count - a.count) };
  }

  add(reason: string): void {
    this.#count++;
    const count = this.#reasons.get(reason) ?? 0;
    if (count > 0 || this.#reasons.size < REASONS_MAX) this.#reasons.set(reason, count + 1);
  }
}

/** Returns null if nothing failed. */
export function failuresSentence({ count, reasons }: FilterFailures): string | null {
  if (count === 0) return null;
  const others = reasons.reduce((rest, each) => rest - each.count, count);
  const phrases = reasons.map((each) => (each.count === count ? each.reason : `${each.reason} (${each.count})`));
  if (others > 0) phrases.push(`other reasons (${others})`);
  return `The filter failed on ${counted(count, 'record')}: ${phrases.join('; ')}.`;
}
