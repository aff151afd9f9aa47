/** What the five APIs of the share coordinator have in common: each runs one operation per partition of one group. */
import { mapInSteps, runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ShareCoordinator } from '../../coordinator/share-state/commands.ts';
import type { SharePartitionKey, ShareStateResult } from '../../coordinator/share-state/share-state.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';

export interface ShareStateServices {
  readonly shareCoordinator: Pick<ShareCoordinator, 'run'>;
  readonly timeBudget: SliceBudget;
}

interface ShareStateRequest<Partition> {
  readonly groupId: string;
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly Partition[] }[];
}

interface PartitionStatus {
  readonly partition: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface ShareStateResponse<Value> {
  readonly results: { readonly topicId: Uuid; readonly partitions: (PartitionStatus & Partial<Value>)[] }[];
}

/**
 * As in Kafka, the response is empty if the group id is empty or a topic has no partitions. If a request names a
 * partition twice, both operations run, and the response has the result of the second.
 */
export async function runPerPartition<Partition extends { readonly partition: number }, Value extends object | null>(
  { groupId, topics }: ShareStateRequest<Partition>,
  timeBudget: SliceBudget,
  run: (key: SharePartitionKey, partition: Partition) => Promise<ShareStateResult<Value>>,
): Promise<ShareStateResponse<NonNullable<Value>>> {
  if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) return { results: [] };
  const pending = new Map<Uuid, Map<number, Promise<ShareStateResult<Value>>>>();
  function* submit(): Steps<void> {
    for (const { topicId, partitions } of topics) {
      const ofTopic = pending.getOrInsertComputed(topicId, () => new Map());
      yield* mapInSteps(partitions, (each) =>
        ofTopic.set(each.partition, run({ groupId, topicId, partition: each.partition }, each)),
      );
      yield;
    }
  }
  await runTimeSliced(submit(), timeBudget);
  const results: ShareStateResponse<NonNullable<Value>>['results'] = [];
  for (const [topicId, ofTopic] of pending) {
    const partitions: (typeof results)[number]['partitions'] = [];
    for (const [partition, running] of ofTopic) {
      const result = await running;
      const status =
        result.kind === 'done'
          ? { partition, errorCode: 0, errorMessage: null, ...result.value }
          : { partition, errorCode: errorCode(result.error), errorMessage: result.message };
      partitions.push(status as PartitionStatus & Partial<NonNullable<Value>>);
    }
    results.push({ topicId, partitions });
  }
  return { results };
}

export function failEveryPartition(
  { topics }: ShareStateRequest<{ readonly partition: number }>,
  error: ErrorName,
  errorMessage: string | null,
): ShareStateResponse<object> {
  return {
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partition, errorCode: errorCode(error), errorMessage })),
    })),
  };
}
