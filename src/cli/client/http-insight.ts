/** Lets the CLI learn the last subscription of an empty group from Ottla's HTTP API, which the Kafka protocol cannot tell it. */

import type { BrokerInsight } from '../../toolkit/client/broker-insight.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Backend } from '../../toolkit/public/operations.ts';

/** Apache Kafka logs an HTTP request as invalid, so no request follows one that has failed. */
export function httpInsight(http: Backend): BrokerInsight {
  let isServed = true;
  const uncommittedTopics = async (group: string): Promise<string[] | null> => {
    if (!isServed) return null;
    try {
      const { partitions } = await http('describeGroup', { group });
      // A partition with a committed offset counts anyway, so the other partitions show the rest of the subscription.
      return partitions.flatMap(({ topic, committedOffset }) => (committedOffset === null ? topic : []));
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      isServed = error.kafkaError !== null;
      return null;
    }
  };
  return {
    lastSubscriptions: (_coordinator, groupIds) => Promise.all(groupIds.map(uncommittedTopics)),
    fullDisk: async () => null,
    lastFailedWrite: async () => null,
  };
}
