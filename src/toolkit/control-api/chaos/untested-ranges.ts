/**
 * Notes what was written during the runs of chaos that ended without a fault. It compares the ends of the logs before and
 * after a run, because a test controls both the timestamps of its records and the clock.
 */
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { UntestedRange } from '../../public/chaos.ts';
import { type ClusterLinks, callReachable, type NodeOperation } from '../link/cluster-links.ts';

const RANGES_MAX = 10_000;
const CALL_TIMEOUT_MS = 5000;

export interface LogEnd {
  readonly topicId: string;
  readonly partition: number;
  /** Null if the partition has no leader. */
  readonly offset: number | null;
}

type StoredRange = Omit<UntestedRange, 'topic'> & { readonly topicId: string };

const keyOf = ({ topicId, partition }: LogEnd): string => `${topicId} ${partition}`;

/** Those of the runs that one broker has directed since the last reset. */
export class UntestedRanges {
  all: StoredRange[] = [];

  add(seed: number, { before, after }: Record<'before' | 'after', readonly LogEnd[]>): void {
    const starts = new Map(before.map((each) => [keyOf(each), each.offset]));
    const written = after.flatMap((end) => {
      const { topicId, partition, offset: endOffset } = end;
      const startOffset = starts.has(keyOf(end)) ? starts.get(keyOf(end))! : 0;
      const hasGrown = startOffset !== null && endOffset !== null && startOffset < endOffset;
      return hasGrown ? { seed, topicId, partition, startOffset, endOffset } : [];
    });
    this.all = [...this.all, ...written].slice(-RANGES_MAX);
  }
}

export const readLogEnds: NodeOperation<null, LogEnd[]> = {
  name: 'chaos.logEnds',
  worksWhilePaused: true,
  run: (node) =>
    [...node.image().topicsById.values()]
      .filter(({ name }) => !isInternalTopic(name))
      .flatMap(({ name, topicId, partitions }) =>
        [...partitions].flatMap(([partition, { leader }]): LogEnd | [] => {
          if (leader < 0) return { topicId, partition, offset: null };
          const hosted = node.partitions.find(name, partition);
          return typeof hosted === 'string' ? [] : { topicId, partition, offset: hosted.log.logEndOffset };
        }),
      ),
};

/** Returns the end of each partition's longest replica. */
export async function logEnds(cluster: ClusterLinks): Promise<LogEnd[]> {
  const ends = (await callReachable(cluster, readLogEnds, null, CALL_TIMEOUT_MS)).flat();
  ends.sort((a, b) => (a.offset ?? -1) - (b.offset ?? -1));
  return [...new Map(ends.map((end) => [keyOf(end), end])).values()];
}

export const readUntestedRanges: NodeOperation<null, StoredRange[]> = {
  name: 'chaos.untestedRanges',
  worksWhileDown: true,
  run: (node) => node.lasting(UntestedRanges).all,
};

/** A topic that was created again does not inherit the ranges of its name. */
export async function untestedRanges(cluster: ClusterLinks): Promise<UntestedRange[]> {
  const ranges = (await callReachable(cluster, readUntestedRanges, null, CALL_TIMEOUT_MS)).flat();
  return ranges.flatMap(({ topicId, ...range }) => {
    const topic = cluster.home.image().topicsById.get(topicId)?.name;
    return topic === undefined ? [] : { topic, ...range };
  });
}
