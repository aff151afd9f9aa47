/** Creates the topics that the user asked for at startup, with `--topic` or the `topics` option. */
import type { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import { createMissingTopics, isRetriable, TopicCreationError } from '../apis/admin/topic-service.ts';
import type { Clock, Timer } from '../base/clock.ts';
import { sleep } from '../base/sleep.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import { WantedTopicError } from './public-errors.ts';

/** How long to wait for an active controller. Brokers that start together may have to wait for each other. */
const TIMEOUT_MS = 30_000;
const RETRY_MS = 200;

/** Creates the topics unless they exist. Rejects with WantedTopicError if the controller rejects one. */
export async function createWantedTopics(
  changes: Pick<ClusterChanges, 'createTopics'>,
  wanted: readonly TopicSpec[],
  { clock, timer }: { readonly clock: Clock; readonly timer: Timer },
): Promise<void> {
  if (wanted.length === 0) return;
  const topics = wanted.map(({ name, partitions, replicationFactor, configs }) => ({
    name,
    numPartitions: partitions,
    replicationFactor,
    assignments: [],
    configs: [...configs].map(([key, value]) => ({ name: key, value })),
  }));
  const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
  for (;;) {
    try {
      return await createMissingTopics(changes, topics, { usesBrokerDefaults: true });
    } catch (error) {
      if (!isRetriable(error) || clock.monotonicMs() >= deadlineMs) {
        throw error instanceof TopicCreationError
          ? new WantedTopicError(error.topic, error.error, error.reason)
          : error;
      }
      await sleep(timer, RETRY_MS);
    }
  }
}
