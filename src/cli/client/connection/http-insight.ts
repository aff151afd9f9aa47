/** Lets the CLI learn from Ottla's HTTP API what the Kafka protocol does not offer. */

import type { BrokerInsight } from '../../../toolkit/client/broker-insight.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Backend } from '../../../toolkit/public/operations.ts';
import { INT32_MAX } from '../flags/flag-values.ts';

/** Apache Kafka logs an HTTP request as invalid, so no request follows one that has failed. */
export function httpInsight(
  http: Backend,
): Required<Pick<BrokerInsight, 'relayLagWarning' | 'haveDeparted' | 'redirectConsumers' | 'explain' | 'facts'>> {
  let isServed = true;
  const unlessFailed = async <Result>(request: () => Promise<Result>): Promise<Result | undefined> => {
    try {
      return isServed ? await request() : undefined;
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      isServed = error.kafkaError !== null;
      return undefined;
    }
  };

  return {
    async relayLagWarning(group) {
      try {
        if (isServed) await http('wait', { group, lag: INT32_MAX, timeoutMs: 0 });
        return isServed;
      } catch (error) {
        if (error instanceof TestkitError) return false;
        throw error;
      }
    },

    async haveDeparted(group) {
      try {
        // The broker's own seek times out only if every member has departed.
        if (isServed) await http('seekGroup', { group, to: 'latest', dryRun: true, waitMs: 0 });
        return false;
      } catch (error) {
        if (!(error instanceof TestkitError)) throw error;
        return error.code === 'OTTLA_TIMEOUT' && error.kafkaError === 'NON_EMPTY_GROUP';
      }
    },

    async redirectConsumers({ name: topic }, redirects) {
      // This trim deletes nothing, and redirects the consumers of all present records.
      const input = { topic, to: { offset: 0 }, redirectConsumers: true };
      const only = redirects.length === 1 && { partition: redirects[0]!.partition };
      return (await unlessFailed(() => http('trimTopic', { ...input, ...only }))) !== undefined;
    },

    explain: async (options) => (isServed ? http('explain', options) : undefined),
    facts: async () => (isServed ? (await http('report', { factsOnly: true })).text.split('\n') : undefined),
  };
}
