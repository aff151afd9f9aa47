/** Counts the records on which a filter fails, so that an empty result can be explained. */
import { counted } from '../../../base/phrases.ts';
import type { FilterFailures } from '../../public/filters.ts';
import type { RecordData } from '../../public/records.ts';

/** A reason may quote the record, so there can be as many reasons as records. */
export const REASONS_MAX = 5;

export class FailureCounts {
  #count: number;
  readonly #reasons: Map<string, number>;
  #countBeforeRecord = 0;
  readonly #values = { failed: 0, judged: 0 };

  constructor(earlier?: FilterFailures) {
    this.#count = earlier?.count ?? 0;
    this.#reasons = new Map(earlier?.reasons.map(({ reason, count }) => [reason, count]));
  }

  get failures(): FilterFailures {
    const reasons = [...this.#reasons].map(([reason, count]) => ({ reason, count }));
    return { count: this.#count, reasons: reasons.sort((a, b) => b.count - a.count) };
  }

  /** A tombstone fails most filters, so it does not show whether one works. */
  get hasFailedOnEveryValue(): boolean {
    return this.#values.failed > 0 && this.#values.judged === 0;
  }

  /** Call this after the filter has seen a record. */
  endRecord({ value }: Pick<RecordData, 'value'>): void {
    if (value !== null) this.#values[this.#count > this.#countBeforeRecord ? 'failed' : 'judged']++;
    this.#countBeforeRecord = this.#count;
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
