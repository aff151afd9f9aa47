/** Kafka's commands, by the names of their scripts. */
import { kafkaCluster } from './cluster.ts';
import { kafkaConsoleConsumer } from './console/consumer.ts';
import { kafkaConsoleProducer } from './console/producer.ts';
import { kafkaServerStart } from './server-start.ts';
import { kafkaStorage } from './storage.ts';
import type { Tool } from './tool.ts';

/** The entries are functions, so that a command in another part of the bundle loads only when it runs. */
export const TOOLS: Readonly<Record<string, () => Tool>> = {
  'kafka-cluster': () => kafkaCluster,
  'kafka-console-consumer': () => kafkaConsoleConsumer,
  'kafka-console-producer': () => kafkaConsoleProducer,
  'kafka-server-start': () => kafkaServerStart,
  'kafka-storage': () => kafkaStorage,
};
