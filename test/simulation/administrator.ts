/**
 * An admin client that keeps creating and deleting topics, reassigning partitions and electing leaders. One topic may lose records, because
 * it allows unclean elections and this client requests them.
 */
import { errorName } from '../../src/wire/errors.ts';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
} from '../../src/wire/schema/alter-partition-reassignments.ts';
import { createTopicsRequest, createTopicsResponse } from '../../src/wire/schema/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../src/wire/schema/delete-topics.ts';
import { electLeadersRequest, electLeadersResponse } from '../../src/wire/schema/elect-leaders.ts';
import { Client, type ClientOptions, PARTITION_COUNT, TOPIC } from './client.ts';

export const LOSSY_TOPIC = 'lossy';
export const PASSING_TOPICS = ['passing-a', 'passing-b'] as const;
const TIMEOUT_MS = 1000;
const PREFERRED = 0;
const UNCLEAN = 1;

type NewTopic = { readonly name: string; readonly numPartitions: number; readonly replicationFactor: number };

async function create(client: Client, topic: NewTopic, configs: readonly { name: string; value: string }[] = []) {
  const answer = await client.ask(
    client.anyBroker(),
    { request: createTopicsRequest, response: createTopicsResponse },
    { body: { topics: [{ ...topic, configs: [...configs] }], timeoutMs: TIMEOUT_MS } },
  );
  const code = answer?.topics[0]?.errorCode;
  return code === undefined ? null : errorName(code);
}

/** Retries until the topics exist. */
export async function createTopics(options: ClientOptions): Promise<void> {
  const client = new Client(options);
  const lossy = [{ name: 'unclean.leader.election.enable', value: 'true' }];
  const topics = [
    { topic: { name: TOPIC, numPartitions: PARTITION_COUNT, replicationFactor: 3 }, configs: [] },
    { topic: { name: LOSSY_TOPIC, numPartitions: 1, replicationFactor: 2 }, configs: lossy },
  ];
  for (const topic of topics) await createTopic(client, topic);
}

/** Retries until the topic exists. */
export async function createTopic(
  client: Client,
  { topic, configs }: { readonly topic: NewTopic; readonly configs: readonly { name: string; value: string }[] },
): Promise<void> {
  for (;;) {
    const error = await create(client, topic, configs);
    if (error === 'NONE' || error === 'TOPIC_ALREADY_EXISTS') return;
    await client.pause();
  }
}

export async function runAdministrator(
  options: ClientOptions,
  nodeIds: readonly number[],
  stopped: () => boolean,
): Promise<void> {
  const client = new Client(options);
  const { random } = options;
  while (!stopped()) {
    await client.think(random.nextInt(3000));
    const act = random.pick(['create', 'create', 'delete', 'reassign', 'reassign', 'cancel', 'elect'] as const);
    if (act === 'create') {
      const name = random.pick(PASSING_TOPICS);
      await create(client, { name, numPartitions: 1 + random.nextInt(2), replicationFactor: 2 + random.nextInt(2) });
    } else if (act === 'delete') await deleteTopic(client);
    else if (act === 'elect') await elect(client);
    else await reassign(client, act === 'cancel' ? null : nodeIds);
  }
}

async function deleteTopic(client: Client): Promise<void> {
  await client.ask(
    client.anyBroker(),
    { request: deleteTopicsRequest, response: deleteTopicsResponse },
    {
      versions: { min: 6, max: 6 },
      body: { topics: [{ name: client.options.random.pick(PASSING_TOPICS) }], timeoutMs: TIMEOUT_MS },
    },
  );
}

/** Reassigns a partition of any topic, internal ones included, to two or three brokers. A null `nodeIds` cancels its reassignment. */
async function reassign(client: Client, nodeIds: readonly number[] | null): Promise<void> {
  const { random } = client.options;
  const answer = await client.metadata(null);
  const topics = answer?.topics ?? [];
  if (topics.length === 0) return;
  const { name, partitions } = random.pick(topics);
  if (name === null || partitions.length === 0) return;
  const { partitionIndex } = random.pick(partitions);
  const replicas = nodeIds === null ? null : shuffled(nodeIds, random).slice(0, 2 + random.nextInt(2));
  await client.ask(
    client.anyBroker(),
    { request: alterPartitionReassignmentsRequest, response: alterPartitionReassignmentsResponse },
    { body: { timeoutMs: TIMEOUT_MS, topics: [{ name, partitions: [{ partitionIndex, replicas }] }] } },
  );
}

async function elect(client: Client): Promise<void> {
  const isUnclean = client.options.random.oneIn(2);
  await client.ask(
    client.anyBroker(),
    { request: electLeadersRequest, response: electLeadersResponse },
    {
      body: {
        electionType: isUnclean ? UNCLEAN : PREFERRED,
        topicPartitions: isUnclean ? [{ topic: LOSSY_TOPIC, partitions: [0] }] : null,
        timeoutMs: TIMEOUT_MS,
      },
    },
  );
}

export function shuffled(list: readonly number[], random: ClientOptions['random']): number[] {
  const left = [...list];
  const order: number[] = [];
  while (left.length > 0) order.push(...left.splice(random.nextInt(left.length), 1));
  return order;
}
