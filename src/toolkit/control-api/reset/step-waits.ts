/** The waits and errors that the steps of a reset or a snapshot share. After OTTLA_TIMEOUT, all steps are repeated. */

import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { Partition } from '../../../replication/partition.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import { TestkitError } from '../../public/errors.ts';
import type { TestkitNode } from '../link/cluster-links.ts';

/** The limit for each wait while clients are held. It exceeds the time that it takes to fence an isolated broker. */
export const STEP_TIMEOUT_MS = 5000;
const POLL_MS = 1;

/** `reason` is one or more complete sentences. */
export function notReady(reason: string): TestkitError {
  return new TestkitError('OTTLA_TIMEOUT', reason);
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `partition ${partition} of topic ${quoted(topic)}`;
}

export function assertDone(partition: TopicPartition, error: ErrorName): void {
  if (error === 'NONE') return;
  const advice =
    error === 'KAFKA_STORAGE_ERROR' ? "Check the broker's disk or memory." : 'Check that its replicas are up.';
  throw notReady(`The log of ${nameOf(partition)} failed with ${error}. ${advice}`);
}

/** Waits until `obstacle` returns null. After the time limit, the error has the last obstacle as its message. */
export async function untilClear(
  { clock, timer, stopped }: TestkitNode,
  obstacle: () => string | null | Promise<string | null>,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + STEP_TIMEOUT_MS;
  for (let found = await obstacle(); found !== null; found = await obstacle()) {
    if (clock.monotonicMs() >= deadlineMs) throw notReady(found);
    await pause({ timer, signal: stopped }, POLL_MS);
  }
}

/** Waits until the broker has the metadata up to `metadataOffset`, and has opened the partitions that it leads. */
export function untilCurrent(node: TestkitNode, metadataOffset: number): Promise<void> {
  return untilClear(node, () => {
    const image = node.image();
    if (image.highestOffset < metadataOffset) return `Broker ${node.nodeId} is not receiving the cluster's metadata.`;
    for (const { name, topicId, partitions } of image.topicsByName.values()) {
      for (const [partition, { leader }] of partitions) {
        if (leader !== node.nodeId) continue;
        const found = node.partitions.find(name, partition);
        if (typeof found !== 'string' && found.isLeader && found.topicId === topicId) continue;
        return `Broker ${node.nodeId} has not opened ${nameOf({ topic: name, partition })}.`;
      }
    }
    return null;
  });
}

/** The broker's replicas of the topics that are neither internal nor kept. */
export function userPartitions(node: TestkitNode, keptTopics: readonly string[] = []): Partition[] {
  const kept = new Set(keptTopics);
  return [...node.partitions.online()].filter(({ topic }) => !isInternalTopic(topic) && !kept.has(topic));
}

/** Like `Promise.all`, but rejects only after all promises have settled, so that no work outlives a failed step. */
export async function allFinished<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}
