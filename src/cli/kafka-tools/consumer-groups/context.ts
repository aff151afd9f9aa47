/** What the actions of `kafka-consumer-groups` work with, and the groups and partitions that the options choose. */

import { inHashOrder } from '../../../base/java-hash.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { listGroups } from '../../../toolkit/client/admin/list-groups.ts';
import type { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import type { GroupSummary } from '../../../toolkit/public/groups.ts';
import type { ToolContext } from '../tool.ts';
import { parseInteger } from '../tool-options.ts';

export interface GroupsContext extends Pick<ToolContext, 'options' | 'output' | 'streams'> {
  readonly client: ClusterClient;
  /** Retries within the time of `--timeout`. */
  retrying<T>(attempt: () => Promise<T>): Promise<T>;
}

/** A group that only stores offsets has no protocol type. */
export function isConsumerProtocol({ protocolType }: { readonly protocolType: string }): boolean {
  return protocolType === 'consumer' || protocolType === '';
}

export async function consumerGroups({ client, retrying }: GroupsContext): Promise<GroupSummary[]> {
  return inHashOrder((await retrying(() => listGroups(client))).filter(isConsumerProtocol), ({ id }) => id);
}

export async function chosenGroups(context: GroupsContext): Promise<string[]> {
  if (context.options.has('all-groups')) return (await consumerGroups(context)).map(({ id }) => id);
  return inHashOrder([...new Set(context.options.all('group'))], (id) => id);
}

/** Expands a value of `--topic`. Partitions that it names need not exist. */
export async function namedPartitions({ client, retrying }: GroupsContext, text: string): Promise<TopicPartition[]> {
  const [topic = '', list] = text.split(/:(.*)/s);
  const ids =
    list?.split(',').map((id) => parseInteger(id, `A partition in --topic ${text}`)) ??
    (await retrying(() => client.topic(topic))).partitions.map(({ partitionIndex }) => partitionIndex);
  return ids.map((partition) => ({ topic, partition }));
}

/** Sorts the items, and keeps the last one of each partition. */
export function inOrder<Item extends TopicPartition>(items: readonly Item[]): Item[] {
  const distinct = new Map(items.map((each) => [`${each.topic}:${each.partition}`, each]));
  return [...distinct.values()].sort((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
  );
}
