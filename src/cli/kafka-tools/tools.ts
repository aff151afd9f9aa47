/** Kafka's commands, by the names of their scripts. */

import { zkServer, zooKeeperServerStart, zooKeeperServerStop } from '../zookeeper/stand-in-commands.ts';
import { kafkaAcls } from './acls.ts';
import { kafkaBrokerApiVersions } from './broker-api-versions.ts';
import { kafkaCluster } from './cluster.ts';
import { kafkaConfigs } from './configs/command.ts';
import { kafkaConsoleConsumer } from './console/consumer.ts';
import { kafkaConsoleProducer } from './console/producer.ts';
import { kafkaConsumerGroups } from './consumer-groups/command.ts';
import { cub } from './cub.ts';
import { kafkaGetOffsets } from './get-offsets.ts';
import { kafkaMetadataQuorum } from './metadata-quorum.ts';
import { kafkaDeleteRecords } from './partitions/delete-records.ts';
import { kafkaLeaderElection, kafkaPreferredReplicaElection } from './partitions/leader-election.ts';
import { kafkaReassignPartitions } from './partitions/reassign.ts';
import { kafkaRunClass } from './run-class.ts';
import { kafkaServerStart } from './server-start.ts';
import { kafkaServerStop } from './server-stop.ts';
import { kafkaStorage } from './storage.ts';
import type { Tool } from './tool.ts';
import { kafkaTopics } from './topics/topics.ts';

/** The entries are functions, so that a command in another part of the bundle loads only when it runs. */
export const TOOLS: Readonly<Record<string, () => Tool>> = {
  cub: () => cub,
  'kafka-acls': () => kafkaAcls,
  'kafka-avro-console-consumer': () => kafkaConsoleConsumer('AVRO'),
  'kafka-avro-console-producer': () => kafkaConsoleProducer('AVRO'),
  'kafka-broker-api-versions': () => kafkaBrokerApiVersions,
  'kafka-cluster': () => kafkaCluster,
  'kafka-configs': () => kafkaConfigs,
  'kafka-console-consumer': () => kafkaConsoleConsumer(),
  'kafka-console-producer': () => kafkaConsoleProducer(),
  'kafka-consumer-groups': () => kafkaConsumerGroups,
  'kafka-delete-records': () => kafkaDeleteRecords,
  'kafka-get-offsets': () => kafkaGetOffsets,
  'kafka-json-schema-console-consumer': () => kafkaConsoleConsumer('JSON'),
  'kafka-json-schema-console-producer': () => kafkaConsoleProducer('JSON'),
  'kafka-leader-election': () => kafkaLeaderElection,
  'kafka-metadata-quorum': () => kafkaMetadataQuorum,
  'kafka-preferred-replica-election': () => kafkaPreferredReplicaElection,
  'kafka-protobuf-console-consumer': () => kafkaConsoleConsumer('PROTOBUF'),
  'kafka-protobuf-console-producer': () => kafkaConsoleProducer('PROTOBUF'),
  'kafka-reassign-partitions': () => kafkaReassignPartitions,
  'kafka-run-class': () => kafkaRunClass,
  'kafka-server-start': () => kafkaServerStart,
  'kafka-server-stop': () => kafkaServerStop,
  'kafka-storage': () => kafkaStorage,
  'kafka-topics': () => kafkaTopics,
  zkServer: () => zkServer,
  'zookeeper-server-start': () => zooKeeperServerStart,
  'zookeeper-server-stop': () => zooKeeperServerStop,
};
