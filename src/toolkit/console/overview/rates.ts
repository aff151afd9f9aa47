import type { FlowGroup, FlowRead, Overview } from '../../public/overview.ts';

/** Records per second, by the name of a topic or group. A name is absent until its offsets have been seen twice. */
export interface Rates {
  readonly topics: ReadonlyMap<string, number>;
  readonly groups: ReadonlyMap<string, number>;
  /** The rate of each group in each topic, by `readKey`. */
  readonly reads: ReadonlyMap<string, number>;
}

export function readKey({ group, topic }: { group: string; topic: string }): string {
  return `${topic} ${group}`;
}

/** Many clients commit every five seconds, so a shorter window would make their groups seem to stop and start. */
const WINDOW_MS = 15_000;

/** Returns the overviews that the next rates need, oldest first. */
export function withSample(history: readonly Overview[], latest: Overview): Overview[] {
  const earlier = history.filter(({ time }) => time < latest.time);
  const recent = earlier.filter(({ time }) => time >= latest.time - WINDOW_MS);
  return [...(recent.length > 0 ? recent : earlier.slice(-1)), latest];
}

export function ratesOf(history: readonly Overview[]): Rates {
  const [topics, groups, reads] = [new Map<string, number>(), new Map<string, number>(), new Map<string, number>()];
  const latest = history.at(-1)!;
  // A seek, or the first known offset of a partition, changes a sum without any read.
  const basisOf = ({ group, partitionCount }: FlowRead & { group: FlowGroup }): string =>
    `${group.seekTime} ${partitionCount}`;
  const bases = new Map(readsOf(latest).map((read) => [read.key, basisOf(read)]));
  const firsts = new Map<string, { time: number; offsets: number }>();
  for (const overview of history) {
    const { time } = overview;
    const sample = (rates: Map<string, number>, key: string, offsets: number | null): void => {
      if (offsets === null) return;
      const first = firsts.get(key);
      // Offsets decrease after a seek, and when a topic is created again.
      if (first === undefined || offsets < first.offsets) firsts.set(key, { time, offsets });
      else if (overview === latest) rates.set(key, ((offsets - first.offsets) * 1000) / (time - first.time));
    };
    for (const { name, records } of overview.topics) sample(topics, name, records);
    for (const read of readsOf(overview))
      if (basisOf(read) === bases.get(read.key)) sample(reads, read.key, read.committed);
  }
  for (const { key, group } of readsOf(latest)) {
    if (reads.has(key)) groups.set(group.id, (groups.get(group.id) ?? 0) + reads.get(key)!);
  }
  return { topics, groups, reads };
}

function readsOf({ groups }: Overview): (FlowRead & { group: FlowGroup; key: string })[] {
  return groups.flatMap((group) =>
    group.topics.map((read) => ({ ...read, group, key: readKey({ group: group.id, topic: read.topic }) })),
  );
}
