/** `kafka-topics --describe`. */

import { inHashOrder } from '../../../base/java-hash.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import {
  CONTROLLER_WAIT_MS,
  LAST_KNOWN_STATE,
  LIST_REASSIGNMENTS,
  unlessControllerSilent,
} from '../../../toolkit/client/admin/missing-majority.ts';
import { withBatchResults } from '../../../toolkit/client/batches.ts';
import type { ClusterClient, TopicMetadata } from '../../../toolkit/client/cluster-client.ts';
import { assertSuccess, nullIfUnsupported } from '../../../toolkit/client/request-errors.ts';
import { errorName } from '../../../wire/errors.ts';
import {
  type DescribeConfigsResponse,
  describeConfigsRequest,
  describeConfigsResponse,
} from '../../../wire/schema/describe-configs.ts';
import {
  type DescribeTopicPartitionsResponse,
  describeTopicPartitionsRequest,
  describeTopicPartitionsResponse,
} from '../../../wire/schema/describe-topic-partitions.ts';
import type { ListPartitionReassignmentsResponse } from '../../../wire/schema/list-partition-reassignments.ts';
import type { ToolContext } from '../tool.ts';
import { selectedId, selectedTopics } from './selection.ts';

const TOPIC_RESOURCE = 2;
const DEFAULT_CONFIG_SOURCE = 5;

type Configs = DescribeConfigsResponse['results'][number]['configs'];
type Reassignments = ListPartitionReassignmentsResponse['topics'];
/** Only DescribeTopicPartitions reports the eligible leader replicas. */
type Partition = TopicMetadata['partitions'][number] & {
  readonly eligibleLeaderReplicas?: readonly number[] | null;
  readonly lastKnownElr?: readonly number[] | null;
  readonly reassignment?: Reassignments[number]['partitions'][number] | undefined;
};

/** The options that select partitions. A partition is shown if any of the given ones selects it. */
export const PARTITION_FILTERS: Readonly<Record<string, (partition: Partition, minIsr: number) => boolean>> = {
  'under-replicated-partitions': (partition) => partition.isrNodes.length < replicationFactor(partition),
  'unavailable-partitions': ({ leaderId }) => leaderId < 0,
  'under-min-isr-partitions': ({ leaderId, isrNodes }, minIsr) => leaderId < 0 || isrNodes.length < minIsr,
  'at-min-isr-partitions': ({ isrNodes }, minIsr) => isrNodes.length === minIsr,
};

export async function describeTopics({ options, output, connect }: ToolContext): Promise<void> {
  const pageSize = options.integer('partition-size-limit-per-response') ?? 2000;
  const filters = Object.entries(PARTITION_FILTERS).filter(([name]) => options.has(name));
  const showsOnlyOverrides = options.has('topics-with-overrides');

  const { client } = await connect();
  const topics = await selectedTopics(client, options);
  if (topics.length === 0) return;

  const reassignments = await client.retrying(() => unlessControllerSilent(client, () => reassignmentsOf(client)));
  if (reassignments === null) output.warn(`${LAST_KNOWN_STATE}, and reassignments are not shown.`);

  const request = (
    batch: readonly TopicMetadata[],
  ): Promise<[Map<string, Configs>, Map<string, Partition[]> | null]> => {
    const names = batch.map(({ name }) => name!);
    return Promise.all([
      configsOf(client, names),
      selectedId(options) === undefined ? partitionsOf(client, names, pageSize).catch(nullIfUnsupported) : null,
    ]);
  };

  const ordered = inHashOrder(topics, ({ name }) => name!, topics.length);
  for await (const [topic, batched] of withBatchResults(ordered, request)) {
    const name = topic.name!;
    const [configsByTopic, described] = batched ?? (await client.retrying(() => request([topic])));
    const configs = configsByTopic.get(name)!;
    const moving = new Map(
      reassignments?.find((each) => each.name === name)?.partitions.map((each) => [each.partitionIndex, each]),
    );
    const partitions = (described?.get(name) ?? topic.partitions)
      .map((partition) => ({ ...partition, reassignment: moving.get(partition.partitionIndex) }))
      .sort((a, b) => a.partitionIndex - b.partitionIndex);

    const overrides = configs.filter(({ configSource }) => configSource !== DEFAULT_CONFIG_SOURCE);
    if (filters.length === 0 && (overrides.length > 0 || !showsOnlyOverrides)) {
      const id = topic.topicId === ZERO_UUID ? '' : `\tTopicId: ${topic.topicId}`;
      const sizes = `PartitionCount: ${partitions.length}\tReplicationFactor: ${replicationFactor(partitions[0]!)}`;
      await output.lines([
        `Topic: ${name}${id}\t${sizes}\tConfigs: ${overrides.map((each) => `${each.name}=${each.value}`)}`,
      ]);
    }

    if (showsOnlyOverrides) continue;
    const minIsr = Number(configs.find((each) => each.name === 'min.insync.replicas')?.value);
    const shown = partitions.filter(
      (each) => filters.length === 0 || filters.some(([, selects]) => selects(each, minIsr)),
    );
    await output.lines(shown.map((partition) => partitionLine(name, partition)));
  }
}

function partitionLine(topic: string, partition: Partition): string {
  const { reassignment } = partition;
  const fields = {
    Topic: topic,
    Partition: partition.partitionIndex,
    Leader: partition.leaderId < 0 ? 'none' : partition.leaderId,
    Replicas: partition.replicaNodes,
    Isr: partition.isrNodes,
    ...(reassignment && {
      'Adding Replicas': reassignment.addingReplicas,
      'Removing Replicas': reassignment.removingReplicas,
    }),
    Elr: partition.eligibleLeaderReplicas ?? 'N/A',
    LastKnownElr: partition.lastKnownElr ?? 'N/A',
  };
  return Object.entries(fields)
    .map(([label, value]) => `\t${label}: ${value}`)
    .join('');
}

/** The replicas that a reassignment is still adding do not count. */
function replicationFactor({ replicaNodes, reassignment }: Partition): number {
  return reassignment === undefined
    ? replicaNodes.length
    : reassignment.replicas.length - reassignment.addingReplicas.length;
}

async function partitionsOf(
  client: ClusterClient,
  names: readonly string[],
  pageSize: number,
): Promise<Map<string, Partition[]>> {
  const partitions = new Map<string, Partition[]>();
  const topics = names.map((name) => ({ name }));
  let cursor: DescribeTopicPartitionsResponse['nextCursor'] = null;
  do {
    const { body }: { body: DescribeTopicPartitionsResponse } = await client.sendToAny(
      { request: describeTopicPartitionsRequest, response: describeTopicPartitionsResponse },
      { body: { topics, responsePartitionLimit: Math.max(1, pageSize), cursor } },
    );
    for (const topic of body.topics) {
      assertSuccess(`describe topic ${topic.name}`, topic);
      partitions.set(topic.name!, [...(partitions.get(topic.name!) ?? []), ...topic.partitions]);
    }
    cursor = body.nextCursor;
  } while (cursor !== null);
  return partitions;
}

async function configsOf(client: ClusterClient, topics: readonly string[]): Promise<Map<string, Configs>> {
  const resources = topics.map((resourceName) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName,
    configurationKeys: null,
  }));
  const { body } = await client.sendToAny(
    { request: describeConfigsRequest, response: describeConfigsResponse },
    { body: { resources } },
  );
  for (const result of body.results) assertSuccess(`read the settings of topic ${result.resourceName}`, result);
  return new Map(
    body.results.map(({ resourceName, configs }) => [resourceName, inHashOrder(configs, ({ name }) => name)]),
  );
}

/** Describing a topic does not need the permission to list reassignments. */
async function reassignmentsOf(client: ClusterClient): Promise<Reassignments> {
  const options = { body: {}, timeoutMs: CONTROLLER_WAIT_MS };
  let response = await client.sendToAny(LIST_REASSIGNMENTS, options).catch(nullIfUnsupported);
  if (response !== null && errorName(response.body.errorCode) === 'NOT_CONTROLLER') {
    response = await client.send((await client.metadata([])).controllerId, LIST_REASSIGNMENTS, options);
  }
  if (response === null || errorName(response.body.errorCode) === 'CLUSTER_AUTHORIZATION_FAILED') return [];
  assertSuccess('list the reassignments', response.body);
  return response.body.topics;
}
