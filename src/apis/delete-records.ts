/**
 * DeleteRecords, key 21, versions 0-2 (KIP-107).
 *
 * Version 2 is flexible.
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION (for an internal topic),
 * NOT_LEADER_OR_FOLLOWER, POLICY_VIOLATION (if `cleanup.policy` is only `compact`), OFFSET_OUT_OF_RANGE or
 * KAFKA_STORAGE_ERROR. REQUEST_TIMED_OUT means that a follower has not advanced its log start offset yet.
 */

import type { Offset } from '../base/flavor.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import type { DeletedRecords } from '../replication/delete-records.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type DeleteRecordsRequest,
  deleteRecordsRequest,
  deleteRecordsResponse,
} from '../wire/schema/delete-records.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { splitByAccess } from './shared/item-access.ts';

export interface DeleteRecordsServices {
  readonly partitions: Pick<HostedPartitions, 'deleteRecords'>;
  readonly timeBudget: SliceBudget;
}

export function deleteRecordsHandler(
  services: DeleteRecordsServices,
): Handler<typeof deleteRecordsRequest, typeof deleteRecordsResponse> {
  return {
    request: deleteRecordsRequest,
    response: deleteRecordsResponse,
    access: [perItem('DELETE', 'TOPIC')],

    async handle(request, { usage, permissions }) {
      const { allowed, denied } = splitByAccess(permissions, 'DELETE', 'TOPIC', request.topics, ({ name }) => name);
      const requested = requestedOffsets(allowed);
      const pending = await runTimeSliced(
        usage.charged(deleteInSteps(services, requested, request.timeoutMs)),
        services.timeBudget,
      );
      const results = (await Promise.all(pending)).flat();
      let next = 0;
      const topics = Array.from(requested, ([name, offsets]) => ({
        name,
        partitions: Array.from(offsets.keys(), (partitionIndex) => {
          const { error, lowWatermark } = results[next++]!;
          return { partitionIndex, lowWatermark, errorCode: errorCode(error) };
        }),
      }));
      return { topics: [...topics, ...failedTopics(denied, 'TOPIC_AUTHORIZATION_FAILED')] };
    },

    failed: (request, error) => ({ topics: failedTopics(request.topics, error) }),
  };
}

function failedTopics(topics: DeleteRecordsRequest['topics'], error: ErrorName) {
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      lowWatermark: -1,
      errorCode: errorCode(error),
    })),
  }));
}

/**
 * Handles one partition per time-sliced step. A partition can be slow, because advancing its log start offset may
 * rewrite the leader epoch checkpoint file. The partitions then wait for their followers concurrently.
 */
function* deleteInSteps(
  { partitions }: DeleteRecordsServices,
  requested: ReadonlyMap<string, ReadonlyMap<number, Offset>>,
  timeoutMs: number,
): Steps<(DeletedRecords[] | Promise<DeletedRecords[]>)[]> {
  const pending: (DeletedRecords[] | Promise<DeletedRecords[]>)[] = [];
  for (const [topic, offsets] of requested) {
    for (const [partition, beforeOffset] of offsets) {
      if (pending.length > 0) yield;
      pending.push(partitions.deleteRecords([{ topic, partition, beforeOffset }], timeoutMs));
    }
  }
  return pending;
}

/** Returns the offsets by topic and partition. If a partition is listed twice, its last offset wins. */
function requestedOffsets(topics: DeleteRecordsRequest['topics']): Map<string, Map<number, Offset>> {
  const requested = new Map<string, Map<number, Offset>>();
  for (const { name, partitions } of topics) {
    const offsets = requested.get(name) ?? new Map<number, Offset>();
    if (partitions.length > 0) requested.set(name, offsets);
    for (const { partitionIndex, offset } of partitions) offsets.set(partitionIndex, offset);
  }
  return requested;
}
