/**
 * DeleteRecords, key 21, versions 0-2 (KIP-107); v2 flexible.
 *
 * Errors: UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION (internal topics), NOT_LEADER_OR_FOLLOWER,
 * POLICY_VIOLATION (cleanup.policy without delete), OFFSET_OUT_OF_RANGE, KAFKA_STORAGE_ERROR, REQUEST_TIMED_OUT (a
 * follower has not advanced its log start offset yet).
 */
import type { Offset } from '../base/flavor.ts';
import { inTurns, type Steps, type Turns } from '../base/steps.ts';
import type { DeletedRecords } from '../replication/delete-records.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { errorCode } from '../wire/errors.ts';
import {
  type DeleteRecordsRequest,
  deleteRecordsRequest,
  deleteRecordsResponse,
} from '../wire/schema/delete-records.ts';
import type { Handler } from './handler.ts';

export interface DeleteRecordsServices {
  readonly partitions: Pick<HostedPartitions, 'deleteRecords'>;
  readonly turns: Turns;
}

export function deleteRecordsHandler(
  services: DeleteRecordsServices,
): Handler<typeof deleteRecordsRequest, typeof deleteRecordsResponse> {
  return {
    request: deleteRecordsRequest,
    response: deleteRecordsResponse,

    async handle(request, { usage }) {
      const asked = askedOffsets(request);
      const begun = await inTurns(usage.charged(deleteInSteps(services, asked, request.timeoutMs)), services.turns);
      const results = (await Promise.all(begun)).flat();
      let next = 0;
      return {
        topics: Array.from(asked, ([name, offsets]) => ({
          name,
          partitions: Array.from(offsets.keys(), (partitionIndex) => {
            const { error, lowWatermark } = results[next++]!;
            return { partitionIndex, lowWatermark, errorCode: errorCode(error) };
          }),
        })),
      };
    },

    failed(request, error) {
      return {
        topics: request.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => ({
            partitionIndex,
            lowWatermark: -1,
            errorCode: errorCode(error),
          })),
        })),
      };
    },
  };
}

/**
 * Handles one partition per step, because moving a log start offset may rewrite the leader epoch checkpoint. The
 * partitions then wait for their followers concurrently.
 */
function* deleteInSteps(
  { partitions }: DeleteRecordsServices,
  asked: ReadonlyMap<string, ReadonlyMap<number, Offset>>,
  timeoutMs: number,
): Steps<(DeletedRecords[] | Promise<DeletedRecords[]>)[]> {
  const begun: (DeletedRecords[] | Promise<DeletedRecords[]>)[] = [];
  for (const [topic, offsets] of asked) {
    for (const [partition, beforeOffset] of offsets) {
      if (begun.length > 0) yield;
      begun.push(partitions.deleteRecords([{ topic, partition, beforeOffset }], timeoutMs));
    }
  }
  return begun;
}

/** Returns the offsets by topic and partition. If a partition is listed twice, its last offset wins. */
function askedOffsets(request: DeleteRecordsRequest): Map<string, Map<number, Offset>> {
  const asked = new Map<string, Map<number, Offset>>();
  for (const { name, partitions } of request.topics) {
    const offsets = asked.get(name) ?? new Map<number, Offset>();
    if (partitions.length > 0) asked.set(name, offsets);
    for (const { partitionIndex, offset } of partitions) offsets.set(partitionIndex, offset);
  }
  return asked;
}
