import { expect, test } from 'vitest';
import { isOttlaBroker } from '../../../src/base/client-traits.ts';
import { recordedRequests, traitsOf } from '../../support/clients/recorded-requests.ts';

/** The recordings of franz-go and kafka-python have only consumers. */
const TRAITS: Record<string, string[]> = {
  kafkajs: [
    'dropsUnlistedPartitions',
    'joinsLikeKafkajs',
    'nonRetrying kafkajs',
    'retriesUnsafely idempotent',
    'retriesUnsafely plain',
    'rewindsWholeRequest',
  ],
  'kafka-go': [
    'some dropsUnlistedPartitions',
    'exposesFetches',
    'some fetchesLikeKafkaGo',
    'nonRetrying kafka-go-reader',
    'nonRetrying kafka-go-writer',
  ],
  sarama: ['exposesFetches', 'retriesUnsafely plain'],
  'franz-go': ['exposesFetches'],
  platformatic: ['retriesUnsafely plain'],
  librdkafka: ['omitsMissingTopics', 'resendsInNewEpoch', 'retriesUnsafely plain'],
  'kafka-python': [],
  // It shares two versions with kafkajs. Its JoinGroup causes no warning, because that also needs `nonRetrying`.
  aiokafka: ['joinsLikeKafkajs', 'rewindsWholeRequest'],
  Java: [],
};

test.each(Object.entries(TRAITS))('recognizes the recorded requests of %s', (library, traits) => {
  expect(traitsOf(recordedRequests()[library])).toEqual(traits);
});

test("a broker needs both Ottla's software name and a broker's client ID", () => {
  expect(isOttlaBroker('ottla', 'replica-2')).toBe(true);
  expect(isOttlaBroker('ottla', 'ottla-consume')).toBe(false);
  expect(isOttlaBroker('apache-kafka-java', 'replica-2')).toBe(false);
});
