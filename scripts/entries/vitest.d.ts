import type { TestAPI } from 'vitest';
import type { Broker, Cluster } from '../src/index.js';
import type { ClusterFixtureOptions, FixtureOptions } from '../src/local/fixtures/fixture-options.js';

export type { ClusterFixtureOptions, FixtureOptions };

export interface KafkaFixtures<Kafka = Broker> {
  /** A broker that has been reset for this test. If the test fails, its report shows the broker's events. */
  kafka: Kafka;
  /** The same broker, for `test.beforeAll` and for fixtures that last for a whole file. */
  sharedKafka: Kafka;
  /** These only declare the fixtures' scopes to Vitest's types. */
  readonly $__file?: { sharedKafka: Kafka };
  readonly $__test?: { kafka: Kafka };
}

/** Returns a `test` whose `kafka` fixture is a cluster with these options. */
export declare function kafkaTest(options: ClusterFixtureOptions): TestAPI<KafkaFixtures<Cluster>>;
/** Returns a `test` whose `kafka` fixture is a broker with these options. */
export declare function kafkaTest(options?: FixtureOptions): TestAPI<KafkaFixtures>;
/** Vitest's `test`, with a `kafka` fixture that has the default options. */
export declare const test: TestAPI<KafkaFixtures>;
export declare const it: typeof test;
