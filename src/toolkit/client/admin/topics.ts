/** Lists, describes, creates, grows and deletes topics. */

import { counted, quoted } from '../../../base/phrases.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { allTopicConfigs } from '../../../config/definitions/topic-configs.ts';
import { type ErrorName, errorName } from '../../../wire/errors.ts';
import type { Exchange, SendOptions } from '../../../wire/node-client.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../../../wire/schema/create-partitions.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../wire/schema/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../../wire/schema/delete-topics.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../../../wire/schema/describe-configs.ts';
import type { MessageSchema, ValueOf } from '../../../wire/schema.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import type { TopicDetails, TopicSummary } from '../../public/topics.ts';
import { suggestion } from '../checked-input.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts';
import { type LocatedPartition, logRanges, type OmitsPartition, partitionsOf } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { type Poll, pollUntil } from '../polling.ts';
import { assertSuccess, FullDiskError, isStorageError, requestError } from '../request-errors.ts';
import { RETRY_MS } from '../retry-times.ts';
import { assertTopicName } from '../topic-names.ts';
import { assertNotInternal, assertUnprotected } from './protected-topics.ts';
import { deletionProblem, leadersProblem } from './topic-readiness.ts';

const CONTROLLER_TIMEOUT_MS = 15_000;
const PROPAGATION_TIMEOUT_MS = 30_000;
const END_OFFSET_WAIT_MS = 2000;
/** Before version 5, ListOffsets returns the second error in place of the first. */
const END_OFFSET_UNAVAILABLE: readonly ErrorName[] = ['OFFSET_NOT_AVAILABLE', 'LEADER_NOT_AVAILABLE'];
const INT32_MAX = 0x7fff_ffff;
const BROKER_DEFAULT = -1;
const TOPIC_RESOURCE = 2;
const TOPIC_CONFIG_SOURCE = 1;

export async function listTopics(
  { client }: ClientSession,
  { internal = false }: Input<'listTopics'>,
): Promise<TopicSummary[]> {
  const { topics } = await client.retrying(() => client.metadata(null));
  return topics
    .filter(({ isInternal }) => internal || !isInternal)
    .map(summaryOf)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function describeTopic({ client }: ClientSession, input: Input<'describeTopic'>): Promise<TopicDetails> {
  return topicDetails(client, input.topic, (located, omitsEnd) => logRanges(client, located, omitsEnd));
}

/** Describes a topic for a caller that acts on its offsets. It waits for all of them, and fails if one stays unknown. */
export function topicWithOffsets({ client }: ClientSession, name: string): Promise<TopicDetails> {
  return topicDetails(client, name, async (located) => {
    const leaderless = located.find(({ leader }) => leader === null);
    if (leaderless === undefined) return logRanges(client, located);
    throw requestError(`read the offsets of ${partitionName(leaderless)}`, 'LEADER_NOT_AVAILABLE');
  });
}

export function topicDetails(
  client: ClusterClient,
  name: string,
  rangesOf: (located: readonly LocatedPartition[], omitsEnd: OmitsPartition) => ReturnType<typeof logRanges>,
): Promise<TopicDetails> {
  // A new leader withholds its end offset until its high watermark has caught up (KIP-207), which never happens below
  // min.insync.replicas. The wait begins at the first refusal, so that a slow failover does not use it up.
  let firstRefusalMs: number | undefined;
  const omitsEnd: OmitsPartition = (error) => {
    if (!END_OFFSET_UNAVAILABLE.includes(error)) return false;
    const nowMs = client.waits.clock.monotonicMs();
    firstRefusalMs ??= nowMs;
    return nowMs - firstRefusalMs >= END_OFFSET_WAIT_MS;
  };

  return client.retrying(async () => {
    const topic = await client.topic(name);
    const located = partitionsOf(topic);
    const [ranges, configs] = await Promise.all([rangesOf(located, omitsEnd), configsOf(client, name)]);
    const partitions = topic.partitions.map(({ replicaNodes, isrNodes }, index) => {
      const { partition, leader } = located[index]!;
      const range = ranges.get(partitionName(located[index]!)) ?? { startOffset: null, endOffset: null };
      return { partition, leader, replicas: replicaNodes, isr: isrNodes, ...range };
    });
    return { ...summaryOf(topic), id: topic.topicId, partitions, configs };
  });
}

/** Resolves when a client can use the topic, whichever broker it takes its metadata from. */
export async function createTopic(session: ClientSession, input: Input<'createTopic'>): Promise<TopicDetails> {
  const { client } = session;
  const { name, partitions = BROKER_DEFAULT, replicas = BROKER_DEFAULT, configs = {} } = input;
  assertTopicName(name);

  const topic = {
    name,
    numPartitions: partitions,
    replicationFactor: replicas,
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value: String(value) })),
  };
  await session.waitForSafePlacement?.({ newTopics: [name], replicas: replicas > 0 ? replicas : undefined });

  const { topics: known } = await client.retrying(() =>
    client.metadata(client.isDenied('DESCRIBE', 'TOPIC', name) ? [] : [name]),
  );
  const [before] = known;

  const response = await changeTopic(client, {
    action: `create topic ${quoted(name)}`,
    exchange: { request: createTopicsRequest, response: createTopicsResponse },
    body: { topics: [topic], timeoutMs: CONTROLLER_TIMEOUT_MS },
    resultOf: ({ topics }) => topics[0]!,
    errorIfApplied: before?.errorCode === 0 ? null : 'TOPIC_ALREADY_EXISTS',
  }).catch((error: unknown) => {
    throw withNearestSetting(error, Object.keys(configs));
  });

  // As in Kafka, Create does not imply Describe. The topic exists now, so the call must not fail for lack of it.
  if (before === undefined || errorName(before.errorCode) === 'TOPIC_AUTHORIZATION_FAILED') {
    const { topicId: id, numPartitions, replicationFactor } = response.topics[0]!;
    const sizes = {
      partitionCount: Math.max(numPartitions, partitions),
      replicas: Math.max(replicationFactor, replicas),
    };
    return { name, internal: false, ...sizes, id, partitions: [], configs: {} };
  }

  await awaitLeaders(session, {
    subject: `the new topic ${quoted(name)}`,
    check: (polling) => leadersProblem(polling, name, response.topics[0]?.topicId ?? ZERO_UUID),
  });
  return describeTopic(session, { topic: name });
}

/** The controller creates partitions although a broker has no space for their logs. */
async function awaitLeaders(
  session: ClientSession,
  { subject, check: checkWith }: { subject: string; check(client: ClusterClient): ReturnType<Poll['check']> },
): Promise<void> {
  const client = session.client.with({ retryMs: RETRY_MS, pollingMs: PROPAGATION_TIMEOUT_MS });
  const check = () => checkWith(client);
  let fullDisk: FullDiskError | undefined;
  await pollUntil(session, {
    goal: `the leaders of ${subject}`,
    timeoutMs: PROPAGATION_TIMEOUT_MS,
    async check() {
      try {
        return await check().catch((error) => (isStorageError(error) ? client.retrying(check) : Promise.reject(error)));
      } catch (error) {
        if (!(error instanceof FullDiskError)) throw error;
        fullDisk = error;
        return null;
      }
    },
  });
  if (fullDisk)
    throw new FullDiskError(
      fullDisk,
      `The change has been made, so clients can use ${subject} as soon as there is space.`,
    );
}

/** The broker decides which settings exist, because Apache Kafka may have some that Ottla does not know. */
function withNearestSetting(error: unknown, names: readonly string[]): unknown {
  if (!(error instanceof TestkitError) || error.kafkaError !== 'INVALID_CONFIG') return error;
  const unknown = names.find((name) => !Object.hasOwn(allTopicConfigs, name) && error.message.includes(name));
  if (unknown === undefined) return error;
  const hint = suggestion(unknown, Object.keys(allTopicConfigs));
  return new TestkitError(error.code, `${error.message}${hint}`, { kafkaError: error.kafkaError });
}

/** Resolves when a client can use the new partitions, whichever broker it takes its metadata from. */
export async function addPartitions(session: ClientSession, input: Input<'addPartitions'>): Promise<TopicDetails> {
  const { client } = session;
  const { topic: name, count, total: givenTotal }: { topic: string; count?: number; total?: number } = input;
  if ((count === undefined) === (givenTotal === undefined)) {
    const message = 'Give either count, the number of partitions to add, or total, the number to have afterwards.';
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
  }
  const topic = await client.retrying(async () => {
    const found = await client.topic(name);
    await assertUnprotected(session, found, 'Its number of partitions must not change.');
    return found;
  });
  const current = topic.partitions.length;
  const total = givenTotal ?? Math.min(current + count!, INT32_MAX);
  if (total <= current) {
    const message = `Topic ${quoted(name)} already has ${counted(current, 'partition')}, and partitions cannot be removed. Choose a total above ${current}.`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message, { kafkaError: 'INVALID_PARTITIONS' });
  }
  await session.waitForSafePlacement?.({ replicas: summaryOf(topic).replicas });
  await changeTopic(client, {
    action: `add partitions to topic ${quoted(name)}`,
    exchange: { request: createPartitionsRequest, response: createPartitionsResponse },
    body: { topics: [{ name, count: total, assignments: null }], timeoutMs: CONTROLLER_TIMEOUT_MS },
    resultOf: ({ results }) => results[0]!,
    errorIfApplied: 'INVALID_PARTITIONS',
  });
  await awaitLeaders(session, {
    subject: `the new partitions of topic ${quoted(name)}`,
    check: (polling) => leadersProblem(polling, name, topic.topicId, current),
  });
  return describeTopic(session, { topic: name });
}

/** Resolves when no broker has the topic. */
export async function deleteTopic(session: ClientSession, { topic: name }: Input<'deleteTopic'>): Promise<null> {
  const { client } = session;
  const topic = await client.retrying(() => client.topic(name));
  assertNotInternal(topic, 'It cannot be deleted.');
  // Deleting by ID keeps a retry from deleting a topic that a client has created again in the meantime.
  const { topicId } = topic;
  await changeTopic(client, {
    action: `delete topic ${quoted(name)}`,
    exchange: { request: deleteTopicsRequest, response: deleteTopicsResponse },
    body: (version) => ({
      ...(version >= 6 ? { topics: [topicId === ZERO_UUID ? { name } : { topicId }] } : { topicNames: [name] }),
      timeoutMs: CONTROLLER_TIMEOUT_MS,
    }),
    resultOf: ({ responses }) => responses[0]!,
    errorIfApplied: topicId === ZERO_UUID ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'UNKNOWN_TOPIC_ID',
  });
  await pollUntil(session, {
    goal: `the deletion of topic ${quoted(name)}`,
    timeoutMs: PROPAGATION_TIMEOUT_MS,
    check: () => deletionProblem(client.with({ pollingMs: PROPAGATION_TIMEOUT_MS }), topic),
  });
  return null;
}

interface TopicChange<Req extends MessageSchema, Res extends MessageSchema> {
  readonly action: string;
  readonly exchange: Exchange<Req, Res>;
  readonly body: SendOptions<Req>['body'];
  resultOf(response: ValueOf<Res>): { errorCode: number; errorMessage: string | null };
  /** The error that a retry gets if an earlier attempt was applied although it seemed to fail. */
  readonly errorIfApplied: ErrorName | null;
}

/** Sends a change of topics to the controller, with retries. */
export function changeTopic<Req extends MessageSchema, Res extends MessageSchema>(
  client: ClusterClient,
  { action, exchange, body, resultOf, errorIfApplied }: TopicChange<Req, Res>,
): Promise<ValueOf<Res>> {
  /** The requests that may have been applied. One attempt can send several, each to another broker. */
  let sentCount = 0;
  const counting = (version: number) => {
    sentCount++;
    return typeof body === 'function' ? body(version) : body;
  };
  let needsController = false;
  return client.retrying(async () => {
    // A KRaft broker forwards the request. In a cluster with ZooKeeper, only the controller accepts it.
    const response = needsController
      ? await client.send((await client.metadata([])).controllerId, exchange, { body: counting })
      : await client.sendToAny(exchange, { body: counting });
    const result = resultOf(response.body);
    const error = errorName(result.errorCode);
    needsController = error === 'NOT_CONTROLLER';
    if (error === 'THROTTLING_QUOTA_EXCEEDED') sentCount--;
    if (!(sentCount > 1 && error === errorIfApplied)) assertSuccess(action, result);
    return response.body;
  });
}

function summaryOf({ name, isInternal, partitions }: TopicMetadata): TopicSummary {
  const replicas = partitions[0]?.replicaNodes.length ?? 0;
  return { name: name!, internal: isInternal, partitionCount: partitions.length, replicas };
}

async function configsOf(client: ClusterClient, topic: string): Promise<Record<string, string>> {
  const { body } = await client.sendToAny(
    { request: describeConfigsRequest, response: describeConfigsResponse },
    { body: { resources: [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configurationKeys: null }] } },
  );
  const result = body.results[0]!;
  // Settings need a permission of their own, which most producers and consumers lack.
  if (errorName(result.errorCode) === 'TOPIC_AUTHORIZATION_FAILED') return {};
  assertSuccess(`read the settings of topic ${quoted(topic)}`, result);
  return Object.fromEntries(
    result.configs
      .flatMap(({ name, value, configSource }) =>
        configSource === TOPIC_CONFIG_SOURCE && value !== null ? [[name, value] as const] : [],
      )
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}
