/** Returns the topics and the dynamic configs to those of a snapshot. It sends no request if nothing has changed. */

import { quoted } from '../../../base/phrases.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { configResourceType } from '../../../config/config-resource.ts';
import { isSettableTopicConfig } from '../../../config/stored-topic-configs.ts';
import { type MetadataImage, resourceKey } from '../../../metadata/metadata-image.ts';
import { errorName } from '../../../wire/errors.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../../../wire/schema/create-partitions.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../wire/schema/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../../wire/schema/delete-topics.ts';
import type { ClusterClient } from '../../client/cluster-client.ts';
import { sendConfigChanges } from '../../client/configs/alter-configs.ts';
import { assertSuccess } from '../../client/request-errors.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { restorableConfigs, storedConfigs } from './restorable-configs.ts';
import { STEP_TIMEOUT_MS, untilClear } from './step-waits.ts';
import type { StoredSnapshot, StoredTopic } from './stored-snapshot.ts';

const timeoutMs = STEP_TIMEOUT_MS;

export interface TopicChoices {
  readonly deleteTopics: boolean;
  readonly keptTopics: readonly string[];
}

/** Resolves when the home broker's metadata shows the result. */
export async function restoreMetadata(
  { home, client }: { readonly home: TestkitNode; readonly client: ClusterClient },
  whole: StoredSnapshot,
  { deleteTopics, keptTopics }: TopicChoices,
): Promise<void> {
  const isRestored = (name: string): boolean => !keptTopics.includes(name);
  const snapshot = {
    ...whole,
    topics: whole.topics.filter(({ name }) => isRestored(name)).map((topic) => withSettableConfigs(home, topic)),
  };
  /** Sends the changes that `find` returns, and waits until it returns none. */
  const apply = async <Change>(
    find: (image: MetadataImage, snapshot: StoredSnapshot) => Change[],
    send: (client: ClusterClient, changes: Change[]) => Promise<void>,
  ): Promise<void> => {
    const changes = find(home.image(), snapshot);
    if (changes.length === 0) return;
    await send(client, changes);
    const obstacle = `Broker ${home.nodeId} has not received the restored topics and configs from the controller.`;
    await untilClear(home, () => (find(home.image(), snapshot).length === 0 ? null : obstacle));
  };
  // Configs come first, because they may decide whether topics can be created or deleted.
  await apply(changedConfigs, alterConfigs);
  if (deleteTopics) await apply((image) => addedTopics(image, snapshot).filter(isRestored), removeTopics);
  await apply(missingTopics, createTopics);
  await apply(smallerTopics, createPartitions);
}

/** A value that only another release allows stays while the topic has it, but it cannot be set again. */
function withSettableConfigs(home: TestkitNode, topic: StoredTopic): StoredTopic {
  const stored = home.image().configs.topic(topic.name);
  const configs = Object.entries(topic.configs).filter(
    ([name, text]) => stored.get(name) === text || isSettableTopicConfig(home.config.emulated, name, text),
  );
  return { ...topic, configs: Object.fromEntries(configs) };
}

function changedConfigs(image: MetadataImage, snapshot: StoredSnapshot) {
  const resources = [
    // A resource that the snapshot does not have loses its configs. Later entries replace earlier ones.
    ...storedConfigs(image.configs).map((resource) => ({ ...resource, configs: {} })),
    ...snapshot.configs,
    ...snapshot.topics
      .filter(({ name }) => image.topicsByName.has(name))
      .map(({ name, configs }) => ({ resourceType: configResourceType.TOPIC, resourceName: name, configs })),
  ];
  const wanted = new Map(resources.map((each) => [resourceKey(each.resourceType, each.resourceName), each]));
  return [...wanted.values()].flatMap(({ resourceType, resourceName, configs }) => {
    const current = restorableConfigs(image.configs, resourceType, resourceName);
    const changes = [
      ...Object.keys(current)
        .filter((name) => !Object.hasOwn(configs, name))
        .map((name) => [name, null] as const),
      ...Object.entries<string>(configs).filter(([name, value]) => current[name] !== value),
    ];
    if (changes.length === 0) return [];
    const isOfBroker = resourceType === configResourceType.BROKER && resourceName !== '';
    // Only a broker itself accepts changes to its own configs, so those of a broker that is down are left as they are.
    if (isOfBroker && image.brokers.get(Number(resourceName))?.fenced !== false) return [];
    return [{ resourceType, resourceName, configs: changes, nodeId: isOfBroker ? Number(resourceName) : null }];
  });
}

async function alterConfigs(client: ClusterClient, changes: ReturnType<typeof changedConfigs>): Promise<void> {
  for (const [nodeId, resources] of Map.groupBy(changes, (change) => change.nodeId)) {
    if (nodeId !== null) await client.metadata([]);
    await sendConfigChanges(
      client,
      nodeId,
      resources,
      (name) => `restore the configs of ${quoted(name || 'the cluster')}`,
    );
  }
}

function addedTopics(image: MetadataImage, snapshot: StoredSnapshot): string[] {
  const saved = new Set(snapshot.topics.map(({ name }) => name));
  return [...image.topicsByName.keys()].filter((name) => !isInternalTopic(name) && !saved.has(name));
}

async function removeTopics(client: ClusterClient, names: string[]): Promise<void> {
  const { body } = await client.sendToAny(
    { request: deleteTopicsRequest, response: deleteTopicsResponse },
    { body: { topics: names.map((name) => ({ name })), timeoutMs } },
  );
  for (const result of body.responses) {
    if (errorName(result.errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION') continue;
    assertSuccess(`delete topic ${quoted(result.name ?? '')}`, result);
  }
}

function missingTopics(image: MetadataImage, snapshot: StoredSnapshot): StoredTopic[] {
  return snapshot.topics.filter(({ name }) => !image.topicsByName.has(name));
}

async function createTopics(client: ClusterClient, missing: StoredTopic[]): Promise<void> {
  const topics = missing.map(({ name, partitions, replicationFactor, configs }) => ({
    name,
    numPartitions: partitions.length,
    replicationFactor,
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }));
  const exchange = { request: createTopicsRequest, response: createTopicsResponse };
  for (const result of (await client.sendToAny(exchange, { body: { topics, timeoutMs } })).body.topics) {
    if (errorName(result.errorCode) === 'TOPIC_ALREADY_EXISTS') continue;
    assertSuccess(`recreate topic ${quoted(result.name)}`, result);
  }
}

/** A topic has fewer partitions than in the snapshot if it was deleted and created again. */
function smallerTopics(image: MetadataImage, snapshot: StoredSnapshot): StoredTopic[] {
  return snapshot.topics.filter(
    ({ name, partitions }) => (image.topicsByName.get(name)?.partitions.size ?? 0) < partitions.length,
  );
}

async function createPartitions(client: ClusterClient, smaller: StoredTopic[]): Promise<void> {
  const topics = smaller.map(({ name, partitions }) => ({ name, count: partitions.length, assignments: null }));
  const exchange = { request: createPartitionsRequest, response: createPartitionsResponse };
  for (const result of (await client.sendToAny(exchange, { body: { topics, timeoutMs } })).body.results) {
    assertSuccess(`add partitions to topic ${quoted(result.name)}`, result);
  }
}
