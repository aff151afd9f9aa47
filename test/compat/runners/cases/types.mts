import { Kafka } from 'kafkajs';
import { useKafka } from 'ottla/jest';
import { kafkaTest, test } from 'ottla/vitest';

useKafka({ brokers: 3, topics: ['orders'] }).kill(1);
kafkaTest({ brokers: 3 })('a cluster', ({ kafka }) => kafka.kill(1));
// @ts-expect-error Only a cluster has this method.
test('a broker', ({ kafka }) => kafka.kill(1));
test.beforeAll(({ sharedKafka }) => sharedKafka.topics());
test
  .extend('client', { scope: 'file' }, ({ sharedKafka }) => new Kafka(sharedKafka.kafkajsConfig()))
  .extend('names', ({ kafka }) => kafka.topics());
