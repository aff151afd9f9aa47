/** The lag of a group over time. The broker keeps no history, so it begins when the page is opened. */
import { sumOfLags } from '../../client/admin/uncommitted-start.ts';
import type { GroupDetails } from '../../public/groups.ts';

export interface LagSample {
  readonly timeMs: number;
  readonly total: number | null;
  /** The partitions with the most lag, by name. */
  readonly lags: ReadonlyMap<string, number>;
}

/** This bounds the memory of a tab that follows a group with thousands of partitions. */
const PARTITIONS_PER_SAMPLE = 100;
export const CHARTED_PARTITIONS = 6;

export function totalLag({ partitions }: GroupDetails): number | null {
  return partitions.length === 0 ? null : sumOfLags(partitions.map(({ lag }) => lag));
}

export function lagSample(group: GroupDetails, timeMs: number): LagSample {
  const known = group.partitions.flatMap(({ topic, partition, lag }) =>
    lag === null ? [] : [[`${topic}-${partition}`, lag] as const],
  );
  const lags = new Map(known.sort((a, b) => b[1] - a[1]).slice(0, PARTITIONS_PER_SAMPLE));
  return { timeMs, total: totalLag(group), lags };
}

/** Returns the partitions with the highest peaks. They are in the order of their names, so that colours rarely change. */
export function chartedPartitions(history: readonly LagSample[]): string[] {
  const peaks = new Map<string, number>();
  for (const { lags } of history) {
    for (const [name, lag] of lags) peaks.set(name, Math.max(lag, peaks.get(name) ?? 0));
  }
  return [...peaks]
    .sort((a, b) => b[1] - a[1])
    .slice(0, CHARTED_PARTITIONS)
    .map(([name]) => name)
    .sort(new Intl.Collator('en', { numeric: true }).compare);
}
