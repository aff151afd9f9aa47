/** Remembers roughly when a replica appended its records. Their timestamps cannot say, because producers choose them. */
import type { Offset } from '../base/flavor.ts';

const SPAN_MS = 1000;
const SPANS_MAX = 16;

/** The records from `firstOffset` to the next span arrived between the two times. */
export interface Arrival {
  readonly firstOffset: Offset;
  readonly firstMs: number;
  lastMs: number;
}

export class Arrivals {
  readonly #spans: Arrival[] = [];

  appended(firstOffset: Offset, nowMs: number): void {
    const spans = this.#spans;
    let last = spans.at(-1);
    // The log may have been truncated since.
    while (last !== undefined && last.firstOffset >= firstOffset) {
      spans.pop();
      last = spans.at(-1);
    }
    if (last !== undefined && nowMs - last.firstMs < SPAN_MS) last.lastMs = nowMs;
    else if (spans.push({ firstOffset, firstMs: nowMs, lastMs: nowMs }) > SPANS_MAX) this.#mergeTwo(nowMs);
  }

  /** Returns undefined for a record that was there before the first append. */
  of(offset: Offset): Arrival | undefined {
    return this.#spans.findLast(({ firstOffset }) => firstOffset <= offset);
  }

  /** Merges the neighbours that are closest in proportion to their age, so recent times stay exact. */
  #mergeTwo(nowMs: number): void {
    const spans = this.#spans;
    const errors = spans.slice(1).map(({ lastMs }, index) => (lastMs - spans[index]!.firstMs) / (nowMs - lastMs + 1));
    const index = Math.max(0, errors.indexOf(Math.min(...errors)));
    spans[index]!.lastMs = spans.splice(index + 1, 1)[0]!.lastMs;
  }
}
