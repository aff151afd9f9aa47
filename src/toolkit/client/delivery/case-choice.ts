/** Chooses the few cases that a violation shows. Neighbouring records usually share one history, which is shown once. */
import type { DeliveryHistory } from './record-path.ts';

const SHOWN_PER_KIND = 3;
const SERIES_SAMPLES = 6;
const SPREAD_SAMPLES = 6;

/**
 * Picks the cases whose history is worth reading, from the ascending positions of all cases among the inputs. They are
 * the starts of the first series of neighbours, and an even spread, because one long series may have several causes.
 */
export function sampleOf(positions: readonly number[]): number[] {
  const sample = new Set<number>();
  for (let index = 0; index < positions.length && sample.size < SERIES_SAMPLES; index++) {
    if (index === 0 || positions[index - 1]! + 1 !== positions[index]) sample.add(positions[index]!);
  }
  const count = Math.min(SPREAD_SAMPLES, positions.length);
  for (let step = 1; step < count; step++) {
    sample.add(positions[Math.floor((step * (positions.length - 1)) / (count - 1))]!);
  }
  return [...sample];
}

export interface Candidate {
  readonly kind: string;
  /** The record's ID as the message shows it. */
  readonly name: string;
  readonly sentence: string;
}

/** Every kind gets at least one case, even if a case of another kind has shown its history. */
export function caseLines(candidates: readonly Candidate[], timelines: DeliveryHistory['timelines']): string[] {
  const counts = new Map<string, number>();
  const namesByPattern = new Map<string, string>();
  return candidates.flatMap(({ kind, name, sentence }, index) => {
    const count = counts.get(kind) ?? 0;
    const timeline = timelines[index];
    const earlier = timeline && namesByPattern.get(timeline.pattern);
    if (count >= (earlier === undefined ? SHOWN_PER_KIND : 1)) return [];
    counts.set(kind, count + 1);
    if (timeline === undefined) return [sentence];
    if (earlier !== undefined) return [sentence, `  See the history of ${earlier} above.`];
    namesByPattern.set(timeline.pattern, name);
    return [sentence, ...timeline.lines.map((line) => `  ${line}`)];
  });
}
