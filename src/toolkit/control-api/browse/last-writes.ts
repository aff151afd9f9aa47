/** Finds when partitions were last written to. A record's timestamp cannot say that, because its producer chooses it. */
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import type { ReplicaLog } from '../../../replication/replica-log.ts';
import { askAll } from '../broker-insight.ts';
import type { ClusterLinks, NodeOperation, NodeOperations } from '../link/cluster-links.ts';

export interface LastWrite {
  readonly topic: string;
  readonly endOffset: number;
  /** It is 0 if no segment has records. */
  readonly timeMs: number;
}

/** The console polls, so a file is examined again only if its log has changed. */
const known = new WeakMap<ReplicaLog, LastWrite>();

const readLastWrites: NodeOperation<readonly string[] | null, LastWrite[]> = {
  name: 'browse.lastWrites',
  run(node, topics) {
    const wanted = topics && new Set(topics);
    const led = [...node.partitions.online()].filter(({ isLeader, topic }) => isLeader && (wanted?.has(topic) ?? true));
    const steps = mapInSteps(led, ({ topic, log }) => lastWriteOf(topic, log));
    return runTimeSliced(steps, node.timeBudget);
  },
};

export const browseNodeOperations = (): NodeOperations => [readLastWrites];

/** Returns an entry for each partition whose leader responds, by topic. Null stands for all topics. */
export async function lastWrites(
  cluster: ClusterLinks,
  topics: readonly string[] | null,
): Promise<Map<string, LastWrite[]>> {
  const writes = (await askAll(cluster, readLastWrites, topics)).flatMap((ofBroker) => ofBroker ?? []);
  return Map.groupBy(writes, ({ topic }) => topic);
}

function lastWriteOf(topic: string, log: ReplicaLog): LastWrite {
  const endOffset = log.writtenEndOffset;
  if (log.logStartOffset >= endOffset) return { topic, endOffset, timeMs: 0 };
  const earlier = known.get(log);
  if (earlier?.endOffset === endOffset) return earlier;
  try {
    const segment = log.segmentTimes().findLast(({ baseOffset }) => baseOffset < endOffset);
    const write = { topic, endOffset, timeMs: Math.floor(segment?.modifiedMs ?? 0) };
    known.set(log, write);
    return write;
  } catch {
    // The log was deleted between two steps, or its disk has failed.
    return { topic, endOffset, timeMs: 0 };
  }
}
