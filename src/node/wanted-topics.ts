/** Creates the topics that the user asked for at startup, with `--topic` or the `topics` option. */

import type { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import { createMissingTopics, isRetriable, TopicCreationError } from '../apis/admin/topic-service.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { sleep } from '../base/sleep.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { WantedTopicError } from './public-errors.ts';

/** How long to wait for an active controller. Brokers that start together may have to wait for each other. */
const TIMEOUT_MS = 30_000;
const RETRY_MS = 200;

/** Creates the topics unless they exist. Rejects with WantedTopicError if the controller rejects one. */
export async function createWantedTopics(
  changes: Pick<ClusterChanges, 'createTopics'>,
  wanted: readonly TopicSpec[],
  { clock, timer }: { readonly clock: Clock; readonly timer: Timer },
  { expectsBrokers = false } = {},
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
      const lacksBrokers = error instanceof TopicCreationError && error.error === 'INVALID_REPLICATION_FACTOR';
      if (!(isRetriable(error) || (expectsBrokers && lacksBrokers)) || clock.monotonicMs() >= deadlineMs) {
        throw error instanceof TopicCreationError
          ? new WantedTopicError(error.topic, error.error, error.reason)
          : error;
      }
      await sleep(timer, RETRY_MS);
    }
  }
}

/** A start never changes a stored topic, so the user must learn that it is not what they asked for. */
export function warnOfDifferences(topics: readonly TopicSpec[], image: MetadataImage, logger: Logger): void {
  for (const wanted of topics) {
    const { name } = wanted;
    const partitions = image.topicsByName.get(name)?.partitions;
    if (partitions === undefined) continue;
    const replicationFactor = partitions.get(0)?.replicas.length ?? 0;
    const stored = { name, partitions: partitions.size, replicationFactor, configs: image.configs.topic(name) };
    warnIfDifferent({ wanted, stored, remedy: 'delete it and restart' }, logger);
  }
}

export function warnIfDifferent(
  { wanted, stored, remedy }: { readonly wanted: TopicSpec; readonly stored: TopicSpec; readonly remedy: string },
  logger: Logger,
): void {
  const differences = [
    ['partitions', stored.partitions, wanted.partitions],
    ['replicas', stored.replicationFactor, wanted.replicationFactor],
    ...[...wanted.configs].map(([key, value]) => [key, stored.configs.get(key) ?? 'unset', value]),
  ].flatMap(([what, actual, asked]) => (asked === -1 || asked === actual ? [] : `${what} is ${actual}, not ${asked}`));
  if (differences.length === 0) return;
  // Without its schema mapping, a topic's records are misread, and an embedded broker shows only errors by default.
  logger[differences.some((each) => /^ottla\.(key|value)\./.test(each)) ? 'error' : 'warn'](
    `the stored topic ${wanted.name} is left unchanged: ${differences.join('; ')}. Alter it, or ${remedy}`,
  );
}
