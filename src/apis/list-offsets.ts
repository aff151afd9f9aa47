/**
 * ListOffsets, key 2, versions 1-11.
 *
 * Version 2 adds the isolation level, version 4 adds leader epochs (KIP-320), and version 5 adds OFFSET_NOT_AVAILABLE
 * (KIP-207). Version 6 is flexible, version 7 can look up the maximum timestamp (KIP-734), and version 10 adds a
 * timeout. Three lookups are for tiered storage: the earliest local offset (version 8), the latest tiered offset
 * (version 9), and the earliest offset that is waiting for upload (version 11).
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH,
 * UNKNOWN_LEADER_EPOCH, OFFSET_NOT_AVAILABLE, LEADER_NOT_AVAILABLE, INVALID_REQUEST, UNSUPPORTED_VERSION or
 * KAFKA_STORAGE_ERROR.
 */

import type { Long } from '../base/long.ts';
import type { SliceBudget } from '../base/steps.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import {
  earliestLocalTimestamp,
  earliestPendingUploadTimestamp,
  earliestTimestamp,
  type ListedOffset,
  latestTieredTimestamp,
  latestTimestamp,
  maxTimestamp,
  unlistedOffset,
} from '../replication/partition-offsets.ts';
import type { InputOf } from '../wire/codec.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { type ListOffsetsRequest, listOffsetsRequest, listOffsetsResponse } from '../wire/schema/list-offsets.ts';
import type { ClientHabits } from './evidence/client-habits.ts';
import type { FetchNotes } from './evidence/fetch-notes.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';

export interface ListOffsetsServices {
  readonly partitions: Pick<HostedPartitions, 'listOffset'>;
  /** The event-loop time budget for handling requests. A request for thousands of partitions is time-sliced. */
  readonly timeBudget: SliceBudget;
  readonly fetchNotes?: Pick<FetchNotes, 'listed'>;
  readonly habits?: Pick<ClientHabits, 'habitOf'>;
}

type Partition = ListOffsetsRequest['topics'][number]['partitions'][number];
type Response = InputOf<typeof listOffsetsResponse>;
type PartitionResponse = NonNullable<NonNullable<Response['topics']>[number]['partitions']>[number];

const PARTITIONS_PER_STEP = 256;
const consumerReplicaId = -1;
const debuggingReplicaId = -2;
const readUncommitted = 0;
const readCommitted = 1;
const firstVersionWithLeaderEpoch = 4;
const firstVersionWithOffsetNotAvailable = 5;

/** The first request version that supports each special (negative) timestamp. */
const firstVersionOf: ReadonlyMap<Long, number> = new Map([
  [latestTimestamp, 1],
  [earliestTimestamp, 1],
  [maxTimestamp, 7],
  [earliestLocalTimestamp, 8],
  [latestTieredTimestamp, 9],
  [earliestPendingUploadTimestamp, 11],
]);

export function listOffsetsHandler(
  services: ListOffsetsServices,
): Handler<typeof listOffsetsRequest, typeof listOffsetsResponse> {
  return {
    request: listOffsetsRequest,
    response: listOffsetsResponse,
    access: [perItem('DESCRIBE', 'TOPIC')],

    handle(request, context) {
      const { apiVersion, permissions } = context;
      const { replicaId, isolationLevel } = request;
      if (isolationLevel !== readUncommitted && isolationLevel !== readCommitted) {
        throw new KafkaError(
          'INVALID_REQUEST',
          `Isolation level ${isolationLevel} is not supported. Use read_uncommitted or read_committed.`,
        );
      }
      const visibility =
        replicaId !== consumerReplicaId ? 'replica' : isolationLevel === readCommitted ? 'committed' : 'uncommitted';
      // Apache Kafka ignores a replica's isolation level, so an election can use it to look past a hole.
      const ignoresHoles = isolationLevel === readCommitted;
      const listed = (topic: string, partition: Partition | 'repeated'): ListedOffset | Promise<ListedOffset> => {
        if (partition === 'repeated') return unlistedOffset('INVALID_REQUEST');
        const { partitionIndex, timestamp, currentLeaderEpoch } = partition;
        if (timestamp < 0 && apiVersion < (firstVersionOf.get(timestamp) ?? Number.POSITIVE_INFINITY)) {
          return unlistedOffset('UNSUPPORTED_VERSION');
        }
        const habit = services.habits?.habitOf(context, topic);
        if (habit) habit[timestamp === latestTimestamp ? 'listedLatestOffset' : 'listedOtherOffset'] = true;
        const result = services.partitions.listOffset({
          topic,
          partition: partitionIndex,
          timestamp,
          currentLeaderEpoch,
          visibility,
          ignoresHoles,
          leaderOnly: replicaId !== debuggingReplicaId,
        });
        const isEnd = timestamp === latestTimestamp && !(result instanceof Promise);
        services.fetchNotes?.listed(context, topic, partitionIndex, isEnd ? result.offset : null);
        return result;
      };
      return respond(respondInSteps(request, listed, { apiVersion, permissions }), services.timeBudget);
    },

    failed(request, error, _message, { apiVersion }) {
      return {
        topics: request.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) =>
            partitionResponse(partitionIndex, unlistedOffset(error), apiVersion),
          ),
        })),
      };
    },
  };
}

/**
 * A generator that builds the response, and yields at each point where the handler may pause. The yielded value is the
 * promise of a timestamp search that is in flight, or null if there is no such search.
 */
type ResponseSteps = Generator<Promise<void> | null, Response, void>;

/**
 * Runs timestamp searches one at a time. Each may decompress a large batch, so queueing all of them at once would delay
 * other clients' requests.
 */
function respond(steps: ResponseSteps, timeBudget: SliceBudget): Response | Promise<Response> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (step.value !== null || timeBudget.isSpent()) return respondLater(steps, timeBudget, step.value);
  }
}

async function respondLater(
  steps: ResponseSteps,
  timeBudget: SliceBudget,
  firstSearch: Promise<void> | null,
): Promise<Response> {
  await (firstSearch ?? timeBudget.nextIteration());
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    // A timestamp search checks the time budget itself before it reads, so only the other steps need a check here.
    if (step.value !== null) await step.value;
    else if (timeBudget.isSpent()) await timeBudget.nextIteration();
  }
}

function* respondInSteps(
  request: ListOffsetsRequest,
  listed: (topic: string, partition: Partition | 'repeated') => ListedOffset | Promise<ListedOffset>,
  { apiVersion, permissions }: Pick<RequestContext, 'apiVersion' | 'permissions'>,
): ResponseSteps {
  const topics: { name: string; partitions: PartitionResponse[] }[] = [];
  let count = 0;
  for (const [name, requested] of requestedPartitions(request)) {
    const partitions: PartitionResponse[] = [];
    topics.push({ name, partitions });
    const isAllowed = permissions.allows('DESCRIBE', 'TOPIC', name);
    for (const [index, partition] of requested) {
      const offset = isAllowed ? listed(name, partition) : unlistedOffset('TOPIC_AUTHORIZATION_FAILED');
      if (offset instanceof Promise) {
        yield offset.then((found) => void partitions.push(partitionResponse(index, found, apiVersion)));
      } else {
        partitions.push(partitionResponse(index, offset, apiVersion));
      }
      if (++count % PARTITIONS_PER_STEP === 0) yield null;
    }
  }
  if (count >= PARTITIONS_PER_STEP) yield null;
  return { topics };
}

/** Groups the request by topic and partition. A duplicate topic is merged, and a duplicate partition is marked. */
function requestedPartitions(request: ListOffsetsRequest): Map<string, Map<number, Partition | 'repeated'>> {
  const requested = new Map<string, Map<number, Partition | 'repeated'>>();
  for (const { name, partitions } of request.topics) {
    if (partitions.length === 0) continue;
    const known = requested.getOrInsertComputed(name, () => new Map());
    for (const partition of partitions) {
      known.set(partition.partitionIndex, known.has(partition.partitionIndex) ? 'repeated' : partition);
    }
  }
  return requested;
}

function partitionResponse(partitionIndex: number, listed: ListedOffset, version: number): PartitionResponse {
  return {
    partitionIndex,
    errorCode: errorCode(knownError(listed.error, version)),
    timestamp: listed.timestamp,
    offset: listed.offset,
    leaderEpoch: version >= firstVersionWithLeaderEpoch ? listed.leaderEpoch : -1,
  };
}

function knownError(error: ErrorName, version: number): ErrorName {
  return error === 'OFFSET_NOT_AVAILABLE' && version < firstVersionWithOffsetNotAvailable
    ? 'LEADER_NOT_AVAILABLE'
    : error;
}
