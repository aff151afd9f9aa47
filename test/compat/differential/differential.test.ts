// Compares Ottla with Apache Kafka 4.4.0, both started with the same settings.

import { REFERENCE_RELEASE, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { deviations } from './deviations.ts';
import { REFERENCE_VERSION } from './reference.ts';
import { scripts } from './scripts/index.ts';
import { describeDifferential } from './suite.ts';

/** Sessions expire only when a script waits for it, and assignments are immediate, so no result depends on the speed of the steps. */
const properties = {
  // The fake brokers that scripts register send no periodic heartbeats or fetches.
  'broker.session.timeout.ms': '600000',
  'replica.lag.time.max.ms': '600000',
  // On a busy machine, a periodic election could come before the one that a script requests.
  'auto.leader.rebalance.enable': 'false',
  'group.min.session.timeout.ms': '100',
  'group.consumer.max.session.timeout.ms': '600000',
  'group.consumer.session.timeout.ms': '600000',
  'group.consumer.assignment.interval.ms': '0',
  'log.dirs': '<data>,<data>-second',
  // Retention is checked constantly. The scripts' records are years old, so they are kept unless the topic sets its own retention.
  'log.retention.ms': '-1',
  'log.retention.check.interval.ms': '50',
  'log.initial.task.delay.ms': '50',
  'log.cleaner.backoff.ms': '50',
};

await describeDifferential({
  title: 'Requests to both brokers',
  reference: {
    name: 'reference',
    testFile: 'test/compat/differential/differential.test.ts',
    kafkaVersion: REFERENCE_VERSION,
    scripts,
    properties,
    start: startApacheKafka,
  },
  deviations,
  pages: ['reference/deviations.md'],
  startOttla: () => startTested({ properties, releaseVersion: REFERENCE_RELEASE }),
});
