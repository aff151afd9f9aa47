/** A producer retries Kafka's error for a new topic, and then writes. An empty topic points to a call that may not retry. */
import { AutoCreatedTopics } from '../../../apis/evidence/auto-created-topics.ts';
import { askAll } from '../broker-insight.ts';
import { lastWrites } from '../browse/last-writes.ts';
import type { NodeOperation } from '../link/cluster-links.ts';
import type { Inquiry } from './group-case.ts';

export const readAutoCreated: NodeOperation<null, [name: string, id: string][]> = {
  name: 'explain.autoCreated',
  worksWhileDown: true,
  run: (node) => [...node.lasting(AutoCreatedTopics).idsByName].reverse(),
};

export async function emptyAutoCreated({ owner: { cluster }, mayDescribe }: Inquiry): Promise<string[]> {
  const noted = (await askAll(cluster, readAutoCreated, null)).flatMap((ofBroker) => ofBroker ?? []);
  const { topicsByName } = cluster.home.image();
  const current = noted.filter(([name, id]) => topicsByName.get(name)?.topicId === id && mayDescribe('TOPIC', name));
  const names = [...new Map(current).keys()];
  if (names.length === 0) return [];

  const writes = await lastWrites(cluster, names);
  const emptyCount = (name: string): number => writes.get(name)?.filter(({ endOffset }) => endOffset === 0).length ?? 0;
  return names.filter((name) => emptyCount(name) === topicsByName.get(name)?.partitions.size);
}
