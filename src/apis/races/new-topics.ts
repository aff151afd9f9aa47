/**
 * Kafka's controller acknowledges new topics and partitions before the brokers know them. A broker then lists them, and
 * only afterwards opens their logs (new-leaders.ts). Each step is a race.
 */
import { dropsUnlistedPartitions } from '../../base/client-traits.ts';
import { configResourceType } from '../../config/config-resource.ts';
import { errorCode } from '../../wire/errors.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../../wire/schema/create-partitions.ts';
import { createTopicsRequest, createTopicsResponse } from '../../wire/schema/create-topics.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../../wire/schema/describe-configs.ts';
import {
  describeTopicPartitionsRequest,
  describeTopicPartitionsResponse,
} from '../../wire/schema/describe-topic-partitions.ts';
import { metadataRequest, metadataResponse } from '../../wire/schema/metadata.ts';
import type { RequestContext } from '../handler.ts';
import { type RaceRule, type RaceServices, respondUnobserved, ruleOf } from './race-rule.ts';
import { RACES_MAX, type Race } from './race-table.ts';

type Step = 'listed' | 'led';

interface ListedTopic {
  readonly name?: string | null | undefined;
  readonly errorCode?: number | undefined;
  readonly partitions?: readonly { readonly partitionIndex?: number | undefined }[] | undefined;
}

const UNKNOWN_TOPIC = 'UNKNOWN_TOPIC_OR_PARTITION';
const UNKNOWN = errorCode(UNKNOWN_TOPIC);

export function topicKey(step: Step, topic: string): string {
  return `${step} ${topic}`;
}

export function topicRace({ races, image }: RaceServices, step: Step, name: string): Race | undefined {
  const race = races.get(topicKey(step, name));
  const topic = image().topicsByName.get(name);
  if (race === undefined || topic === undefined || topic.partitions.size <= race.oldPartitionCount) return undefined;
  return race.topicId === '' || race.topicId === topic.topicId ? race : undefined;
}

export function newTopicRules(services: RaceServices): RaceRule[] {
  const { races, recorder, image } = services;
  const isMissing = (name: string): boolean => !image().topicsByName.has(name);
  const beingCreated = services.usesZooKeeper ? 'LEADER_NOT_AVAILABLE' : UNKNOWN_TOPIC;
  return [
    ruleOf(createTopicsRequest, createTopicsResponse, (request, context, handler) => {
      recorder.receivedCreateTopics(context);
      const names = request.validateOnly ? [] : request.topics.map(({ name }) => name).filter(isMissing);
      return withRaces(services, names, async () => handler.handle(request, context));
    }),

    ruleOf(createPartitionsRequest, createPartitionsResponse, (request, context, handler) => {
      const names = request.validateOnly ? [] : request.topics.map(({ name }) => name);
      return withRaces(services, names, async () => handler.handle(request, context));
    }),

    ruleOf(metadataRequest, metadataResponse, async (request, context, handler) => {
      const names = (request.topics ?? []).map(({ name }) => name ?? '');
      recorder.receivedMetadata(context, names);
      const failsAutoCreation = request.allowAutoTopicCreation && !services.sparesFirstRequests;
      const missing = new Set(failsAutoCreation ? names.filter(isMissing) : []);
      const response = await handler.handle(request, context);
      if (races.isEmpty && missing.size === 0) return response;

      const actual = response?.topics ?? [];
      // A lookup by id is served, and shows the client that the topic exists.
      const isById = names.includes('');
      if (isById) for (const { name } of actual) races.end(topicKey('listed', name ?? ''));
      const topics = actual.flatMap((topic) => {
        const name = topic.name ?? '';
        if (missing.has(name) && !topic.errorCode) {
          recorder.lost(context, { situation: 'auto-created', api: 'Metadata', topic: name, error: beingCreated });
          return { name, errorCode: errorCode(beingCreated), isInternal: topic.isInternal === true };
        }
        return staleTopic(services, topic, context, { api: 'Metadata', listsAll: names.length === 0 });
      });
      return actual.every((topic, index) => topic === topics[index])
        ? response
        : respondUnobserved({ ...response, topics });
    }),

    ruleOf(describeTopicPartitionsRequest, describeTopicPartitionsResponse, async (request, context, handler) => {
      const response = await handler.handle(request, context);
      // A client that follows the cursor must not get a topic without its first partitions.
      const paged = response?.nextCursor?.topicName;
      if (paged !== undefined) races.end(topicKey('listed', paged));
      const topics = (response?.topics ?? []).flatMap((topic) =>
        staleTopic(services, topic, context, { api: 'DescribeTopicPartitions', listsAll: request.topics.length === 0 }),
      );
      return { ...response, topics };
    }),

    ruleOf(describeConfigsRequest, describeConfigsResponse, async (request, context, handler) => {
      const response = await handler.handle(request, context);
      const results = (response?.results ?? []).map((result) => {
        const name = result.resourceName ?? '';
        const isTopic = result.resourceType === configResourceType.TOPIC && !result.errorCode;
        const isNew = isTopic && topicRace(services, 'listed', name)?.oldPartitionCount === 0;
        if (!isNew || !races.loses(topicKey('listed', name), context)) return result;
        recorder.lost(context, { situation: 'new-topic', api: 'DescribeConfigs', topic: name, error: UNKNOWN_TOPIC });
        return { ...result, errorCode: UNKNOWN, configs: [] };
      });
      return { ...response, results };
    }),
  ];
}

/** Opens the races of those topics to which `create` adds partitions. */
async function withRaces<T>(services: RaceServices, names: readonly string[], create: () => Promise<T>): Promise<T> {
  const { races, image } = services;
  const steps: Step[] = services.usesZooKeeper || services.hasInstantVisibility ? [] : ['listed', 'led'];
  const opened = names.slice(0, RACES_MAX).flatMap((name) => {
    const oldPartitionCount = image().topicsByName.get(name)?.partitions.size ?? 0;
    return steps.map((step) => ({ name, key: topicKey(step, name), oldPartitionCount }));
  });
  for (const { key, oldPartitionCount } of opened) races.change({ kind: 'open', key, oldPartitionCount });
  await services.announce();
  try {
    return await create();
  } finally {
    for (const { name, key, oldPartitionCount } of opened) {
      const topic = image().topicsByName.get(name);
      if (topic === undefined || topic.partitions.size <= oldPartitionCount) races.end(key);
      else races.change({ kind: 'confirm', key, topicId: topic.topicId });
    }
  }
}

/** If the request loses the topic's race, returns what the response would have had for it before the change. */
function staleTopic<Topic extends ListedTopic>(
  services: RaceServices,
  topic: Topic,
  context: RequestContext,
  { api, listsAll }: { api: string; listsAll: boolean },
): Topic | { name: string; errorCode: number } | [] {
  const name = topic.name ?? '';
  const race = topic.errorCode ? undefined : topicRace(services, 'listed', name);
  if (race === undefined || !services.races.loses(topicKey('listed', name), context)) return topic;
  if (race.oldPartitionCount === 0) {
    services.recorder.lost(context, {
      situation: 'new-topic',
      api,
      topic: name,
      error: listsAll ? null : UNKNOWN_TOPIC,
    });
    return listsAll ? [] : { name, errorCode: UNKNOWN };
  }
  if (dropsUnlistedPartitions(context)) {
    services.races.end(topicKey('listed', name));
    return topic;
  }
  services.recorder.lost(context, { situation: 'new-partitions', api, topic: name, error: null });
  return {
    ...topic,
    partitions: topic.partitions?.filter(({ partitionIndex = 0 }) => partitionIndex < race.oldPartitionCount),
  };
}
