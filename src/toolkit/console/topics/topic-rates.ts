import type { TopicStatistics } from '../../public/browse.ts';

export interface TopicRow extends TopicStatistics {
  /** Records per second, or null until the topic's offsets have been seen twice. */
  readonly rate: number | null;
}

/** A rate is an average over about this time, so that it does not flicker with a producer's batches. */
const WINDOW_MS = 5000;

/** Derives rates from successive statistics. Topics are matched by ID, because a recreated topic starts at offset 0. */
export class TopicRates {
  #samples: { readonly timeMs: number; readonly sums: ReadonlyMap<string, number | null> }[] = [];

  add(topics: readonly TopicStatistics[], timeMs: number): TopicRow[] {
    const earlier = this.#samples.filter(
      (sample, index, all) => sample.timeMs >= timeMs - WINDOW_MS || index === all.length - 1,
    );
    this.#samples = [...earlier, { timeMs, sums: new Map(topics.map(({ id, endOffsetSum }) => [id, endOffsetSum])) }];
    return topics.map((topic) => {
      const { id, endOffsetSum } = topic;
      const first = earlier.find(({ sums }) => typeof sums.get(id) === 'number');
      if (first === undefined || endOffsetSum === null || first.timeMs >= timeMs) return { ...topic, rate: null };
      return { ...topic, rate: (Math.max(0, endOffsetSum - first.sums.get(id)!) * 1000) / (timeMs - first.timeMs) };
    });
  }
}
