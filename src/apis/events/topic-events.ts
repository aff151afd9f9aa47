/** Reports topics that were created or deleted, and requests about topics that were rejected. */

import { mayReportItem } from '../../base/event-allowance.ts';
import type { EventSink } from '../../base/event-log.ts';
import { type EventText, joined, plain, text, topicName } from '../../base/event-text.ts';
import { counted } from '../../base/phrases.ts';
import { isInternalTopic } from '../../base/topic-name.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { type ErrorName, errorCode, errorName } from '../../wire/errors.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../../wire/schema/create-partitions.ts';
import { createTopicsRequest, createTopicsResponse } from '../../wire/schema/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../wire/schema/delete-topics.ts';
import { metadataRequest, metadataResponse } from '../../wire/schema/metadata.ts';
import type { CreatableTopic, CreatableTopicResult } from '../admin/topic-controller.ts';
import {
  type Client,
  clientFields,
  clientName,
  failureClause,
  observerOf,
  type ResponseObserver,
  rejectionEvent,
} from './response-observer.ts';

export interface TopicEventServices {
  readonly events: EventSink;
  readonly image: () => MetadataImage;
}

/**
 * The errors that are too routine to log. Applications often create or delete a topic without first checking whether it
 * exists, and they retry when no controller responds.
 */
const routineErrors: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'TOPIC_ALREADY_EXISTS',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'NOT_CONTROLLER',
  'REQUEST_TIMED_OUT',
]);

const replicationFactorSettings: ReadonlyMap<string, { readonly setting: string; readonly users: string }> = new Map([
  ['__consumer_offsets', { setting: 'offsets.topic.replication.factor', users: 'consumer groups' }],
  ['__transaction_state', { setting: 'transaction.state.log.replication.factor', users: 'transactions' }],
  ['__share_group_state', { setting: 'share.coordinator.state.topic.replication.factor', users: 'share groups' }],
]);

const BROKER_DEFAULT = -1;
const LOGGED_TOPICS_MAX = 10;

export function topicObservers(services: TopicEventServices): (readonly [number, ResponseObserver])[] {
  const { events } = services;
  return [
    observerOf(createTopicsRequest, createTopicsResponse, (request, { topics = [] }, client) => {
      if (!request.validateOnly) reportCreation(services, request.topics, topics, { cause: 'request', client });
    }),
    observerOf(deleteTopicsRequest, deleteTopicsResponse, (_request, { responses = [] }, client) => {
      for (const { name, errorCode = 0, errorMessage: reason } of responses) {
        const topic = name ?? '';
        const error = errorName(errorCode);
        if (error === 'NONE') {
          events.report({
            kind: 'topic-deleted',
            message: 'topic deleted',
            explanation: text`${clientName(client)} deleted topic ${topicName(topic)}`,
            fields: { topic, ...clientFields(client) },
          });
        } else if (!routineErrors.has(error) && mayReportItem(client)) {
          const setting = error === 'TOPIC_DELETION_DISABLED' ? 'delete.topic.enable' : null;
          const predicate = text`could not delete topic ${topicName(topic)}${setting === null ? failureClause(error, reason) : text` because ${setting} is false`}`;
          const details = { reason, setting };
          events.report(
            rejectionEvent({ message: 'topic not deleted', predicate, error, subject: { topic }, details }, client),
          );
        }
      }
    }),
    observerOf(createPartitionsRequest, createPartitionsResponse, (request, { results = [] }, client) => {
      if (request.validateOnly) return;
      for (const { name: topic = '', errorCode = 0, errorMessage: reason } of results) {
        const error = errorName(errorCode);
        if (error === 'NONE' || routineErrors.has(error) || !mayReportItem(client)) continue;
        const message = 'partitions not added';
        const predicate = text`could not add partitions to topic ${topicName(topic)}${failureClause(error, reason)}`;
        events.report(rejectionEvent({ message, predicate, error, subject: { topic }, details: { reason } }, client));
      }
    }),
  ];
}

/** Reports the topics that a client asked to auto-create but that cannot be created. */
export function metadataObserver(
  events: EventSink,
  isAutoCreationEnabled: () => boolean,
): readonly [number, ResponseObserver] {
  return observerOf(metadataRequest, metadataResponse, (request, response, client) => {
    // A client that does not allow auto-creation is only checking whether the topics exist, so nothing is reported.
    if (!request.allowAutoTopicCreation) return;
    const report = (
      error: ErrorName,
      message: string,
      why: EventText,
      details?: Readonly<Record<string, unknown>>,
    ): void => {
      const code = errorCode(error);
      const failed = (response.topics ?? []).filter((topic) => topic.errorCode === code);
      if (failed.length === 0) return;
      const topics = failed.slice(0, LOGGED_TOPICS_MAX).map(({ name }) => name ?? '');
      const predicate = text`asked for ${topics.length === 1 ? 'topic' : 'topics'} ${joined(topics.map(topicName), ', ')}, which ${why}`;
      events.report(rejectionEvent({ message, predicate, error, subject: { topics }, details }, client));
    };
    report('INVALID_TOPIC_EXCEPTION', 'topic name is invalid', text`cannot be created under that name`);
    if (isAutoCreationEnabled()) return;
    const setting = 'auto.create.topics.enable';
    const message = 'topic does not exist, and automatic topic creation is off';
    report('UNKNOWN_TOPIC_OR_PARTITION', message, text`cannot be found or created because ${setting} is false`, {
      setting,
    });
  });
}

/**
 * The cause is `implicit` if a client used a topic that did not exist. It is `broker` for an internal topic, and for a
 * topic that the configuration lists for creation at startup.
 */
export type CreationOrigin =
  { readonly cause: 'request' | 'implicit'; readonly client: Client } | { readonly cause: 'broker' };

export function reportCreation(
  services: TopicEventServices,
  requested: readonly CreatableTopic[],
  results: readonly CreatableTopicResult[],
  origin: CreationOrigin,
): void {
  const { events } = services;
  const factors = new Map(requested.map(({ name, replicationFactor }) => [name, replicationFactor]));
  for (const { name: topic = '', errorCode = 0, errorMessage: reason } of results) {
    const error = errorName(errorCode);
    if (error === 'NONE') {
      if (origin.cause !== 'broker' || !isInternalTopic(topic)) reportCreated(services, topic, origin);
    } else if (origin.cause === 'broker') {
      // Other errors are not reported here. If a topic that is listed in the configuration cannot be created, startup
      // fails with a separate error message.
      if (error === 'INVALID_REPLICATION_FACTOR') reportTooFewBrokers(services, topic, factors.get(topic) ?? 0);
    } else if (!routineErrors.has(error) && mayReportItem(origin.client)) {
      const usesDefault = error === 'INVALID_REPLICATION_FACTOR' && factors.get(topic) === BROKER_DEFAULT;
      const details = { reason, setting: usesDefault ? 'default.replication.factor' : null };
      const predicate = text`could not create topic ${topicName(topic)}${failureClause(error, reason)}`;
      events.report(
        rejectionEvent({ message: 'topic not created', predicate, error, subject: { topic }, details }, origin.client),
      );
    }
  }
}

function reportCreated({ events, image }: TopicEventServices, topic: string, origin: CreationOrigin): void {
  // The partition count and replication factor come from the image, because responses before v5 lack them.
  const partitions = image().topicsByName.get(topic)?.partitions;
  const replicationFactor = partitions?.get(0)?.replicas.length;
  const implicit = origin.cause === 'implicit';
  const layout = plain(
    partitions === undefined
      ? ''
      : ` with ${counted(partitions.size, 'partition')} and a replication factor of ${replicationFactor}`,
  );
  const isLost = origin.cause === 'implicit' && isInternalTopicOfStreams(topic, origin.client);
  const consequence = isLost
    ? '; Kafka Streams has lost this internal topic, and fails if it needs other partitions, so delete the topic and restart the application'
    : '';
  const creator = origin.cause === 'broker' ? 'the broker' : clientName(origin.client);
  events.report({
    kind: 'topic-created',
    ...(isLost && { level: 'warn' }),
    message: 'topic created',
    explanation: implicit
      ? text`topic ${topicName(topic)} was created implicitly${layout} because ${creator} asked for it and auto.create.topics.enable is true${consequence}`
      : text`${creator} created topic ${topicName(topic)}${layout}`,
    fields: {
      topic,
      partitions: partitions?.size,
      replicationFactor,
      implicit,
      cause: isLost ? 'streams-topic-lost' : null,
      setting: implicit ? 'auto.create.topics.enable' : null,
      ...(origin.cause === 'broker' ? {} : clientFields(origin.client)),
    },
  });
}

/** Kafka Streams creates its internal topics with CreateTopics, so its producer only asks for one that has disappeared. */
function isInternalTopicOfStreams(topic: string, { clientId }: Client): boolean {
  return /-(?:repartition|changelog)$/.test(topic) && /-StreamThread-\d+-producer$/.test(clientId ?? '');
}

function reportTooFewBrokers({ events, image }: TopicEventServices, topic: string, replicationFactor: number): void {
  const known = replicationFactorSettings.get(topic);
  const brokers = image().brokers.size;
  if (known === undefined || brokers === 0 || replicationFactor <= brokers) return;
  const { setting, users } = known;
  const explanation = text`${plain(users)} cannot work: ${topicName(topic)} needs ${replicationFactor} replicas, but the cluster has ${plain(counted(brokers, 'broker'))}. Add ${plain(setting)}=${brokers} to the configuration, or start more brokers`;
  events.report({
    kind: 'internal-topic-unavailable',
    message: String(explanation),
    explanation,
    fields: { topic, error: 'INVALID_REPLICATION_FACTOR', setting },
    repeatKey: topic,
  });
}
