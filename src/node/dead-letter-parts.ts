/** Builds the writer of dead letters, and maps the broker's, the group's and the topic's configs to its settings. */

import type { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import { createMissingTopics, TopicCreationError } from '../apis/admin/topic-service.ts';
import type { Clock, Timer } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { EventSink } from '../base/event-log.ts';
import type { TimeBudget } from '../base/time-budget.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { BrokerPeers } from '../peers/broker-peers.ts';
import { BrokerProducer } from '../peers/broker-producer.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { DeadLetterWriter, type WriteOutcome } from '../share-delivery/dead-letter/dead-letter-writer.ts';
import {
  AUTO_CREATE_CONFIG,
  COPY_RECORD_CONFIG,
  PREFIX_CONFIG,
  type QueueSettings,
  TOPIC_ENABLE_CONFIG,
  TOPIC_NAME_CONFIG,
} from '../share-delivery/dead-letter/queue-settings.ts';
import { KafkaError } from '../wire/errors.ts';
import type { TopicSettings } from './settings/topic-settings.ts';

interface DeadLetterOptions {
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly timeBudget: TimeBudget;
  readonly events: EventSink;
}

interface DeadLetterParts {
  readonly image: () => MetadataImage;
  readonly partitions: HostedPartitions;
  readonly peers: BrokerPeers;
  readonly changes: ClusterChanges;
  readonly topicSettings: TopicSettings;
}

const BROKER_DEFAULT = -1;

export function newDeadLetterWriter(options: DeadLetterOptions, parts: DeadLetterParts): DeadLetterWriter {
  const { config, brokerConfig, clock, timer, timeBudget, events } = options;
  const { image, partitions, peers, changes } = parts;
  const producer = new BrokerProducer({ brokerId: config.nodeId, partitions, peers, clock });
  return new DeadLetterWriter({
    settingsOf: (groupId) => queueSettingsOf(groupId, brokerConfig, parts),
    image,
    partitions,
    createTopic: (topic) => createTopic(changes, topic),
    produce: (leader, batch) => producer.produce(leader, batch),
    clock,
    timer,
    timeBudget,
    events,
  });
}

function queueSettingsOf(
  groupId: string,
  { current }: DynamicBrokerConfig,
  { image, topicSettings }: DeadLetterParts,
): QueueSettings | null {
  const { configs } = image();
  const group = configs.group(groupId);
  const topic = group.get(TOPIC_NAME_CONFIG)?.trim() ?? '';
  if (topic === '') return null;
  return {
    topic,
    copiesRecords: isTrue(group.get(COPY_RECORD_CONFIG)),
    prefix: current.textOrNull(PREFIX_CONFIG) ?? '',
    createsTopic: current.boolean(AUTO_CREATE_CONFIG),
    isTopicEnabled: isTrue(configs.topic(topic).get(TOPIC_ENABLE_CONFIG)),
    batchSizeMax: topicSettings.of(topic).maxMessageBytes,
  };
}

function isTrue(text: string | undefined): boolean {
  return text?.trim().toLowerCase() === 'true';
}

async function createTopic(changes: ClusterChanges, name: string): Promise<WriteOutcome> {
  const configs = [
    { name: TOPIC_ENABLE_CONFIG, value: 'true' },
    { name: 'message.timestamp.type', value: 'CreateTime' },
  ];
  try {
    await createMissingTopics(changes, [
      { name, numPartitions: BROKER_DEFAULT, replicationFactor: BROKER_DEFAULT, assignments: [], configs },
    ]);
    return { error: 'NONE', message: null };
  } catch (error) {
    if (error instanceof TopicCreationError) return { error: error.error, message: error.reason };
    return { error: error instanceof KafkaError ? error.error : 'UNKNOWN_SERVER_ERROR', message: errorMessage(error) };
  }
}
