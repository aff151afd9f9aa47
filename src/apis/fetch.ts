/**
 * Fetch, key 1, versions 4-18.
 *
 * Version 4 adds the isolation level, version 5 adds the log start offset, and version 7 adds fetch sessions (KIP-227).
 * Version 9 adds the current leader epoch (KIP-320), version 10 allows zstd, and version 11 adds the consumer's rack
 * (KIP-392). Version 12 is flexible and adds the diverging epoch (KIP-595). Version 13 uses topic ids (KIP-516), and
 * version 15 adds the replica state (KIP-903). Version 16 returns the endpoints of the current leaders (KIP-951).
 * Version 17 adds the directory id (KIP-853), and version 18 adds the follower's high watermark (KIP-1166).
 * Errors: The request can fail with INVALID_REQUEST (if the isolation level is unknown), FETCH_SESSION_ID_NOT_FOUND,
 * INVALID_FETCH_SESSION_EPOCH or FETCH_SESSION_TOPIC_ID_ERROR. A partition can fail with UNKNOWN_TOPIC_ID,
 * INCONSISTENT_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
 * OFFSET_OUT_OF_RANGE or KAFKA_STORAGE_ERROR.
 *
 * The broker checks the ACLs for every partition that it reads, and reads all partitions of a consumer's session after
 * any metadata change, so a revoked ACL takes effect with the next request.
 *
 * Record batches are sent as they are read from the log, without being parsed.
 */

import { isOwnClient, misreadsEmptyBatches } from '../base/client-traits.ts';
import type { TimerHandle } from '../base/clock.ts';
import {
  type FetchIsolation,
  type FetchResult,
  type FetchRequest as LogFetch,
  PARTITIONS_PER_BUDGET_CHECK,
} from '../replication/fetch-records.ts';
import { errorCode } from '../wire/errors.ts';
import { type FetchRequest, fetchRequest, fetchResponse } from '../wire/schema/fetch.ts';
import {
  type Call,
  consumerReplicaId,
  type FetchServices,
  firstVersionWithTopicIds,
  identify,
  readCommitted,
} from './fetch/fetch-call.ts';
import { complete, errorResponse, type Response } from './fetch/fetch-response.ts';
import { type Selection, selectPartitions } from './fetch/select-partitions.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';

const firstVersionWithRack = 11;

export function fetchHandler(services: FetchServices): Handler<typeof fetchRequest, typeof fetchResponse> {
  const { timeBudget } = services;
  return {
    request: fetchRequest,
    response: fetchResponse,
    access: [perItem('CLUSTER_ACTION', 'CLUSTER'), perItem('READ', 'TOPIC')],

    handle(request, context) {
      // Decoding a request with many partitions may have used up the time budget.
      const isLong = hasManyPartitions(request) && timeBudget.isSpent();
      return isLong
        ? timeBudget.nextIteration().then(() => fetch(services, request, context))
        : fetch(services, request, context);
    },

    failed(request, error, _message, { apiVersion }) {
      // From v13 on, the response carries only the top-level error.
      const topics = apiVersion >= firstVersionWithTopicIds ? [] : request.topics;
      return {
        errorCode: errorCode(error),
        responses: topics.map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.map(({ partition }) => errorResponse(partition, error)),
        })),
      };
    },
  };
}

function fetch(services: FetchServices, request: FetchRequest, context: RequestContext): Response | Promise<Response> {
  const call = identify(request, context);
  services.monitor?.alsoAs(call.replicaId >= 0 ? 'FetchFollower' : 'FetchConsumer', context);

  const selection = selectPartitions(services, call);
  const results = readOrWait(services, call, selection);

  if (results instanceof Promise) return results.then((read) => complete(services, call, selection, read));
  return complete(services, call, selection, results);
}

function readOrWait(services: FetchServices, call: Call, selection: Selection): FetchResult[] | Promise<FetchResult[]> {
  const { request, context, replicaId } = call;
  const { session, tracked, readable, erroneous } = selection;
  if (readable.length === 0 && tracked === undefined) return [];

  const isFollower = replicaId >= 0;
  const isConsumer = replicaId === consumerReplicaId;
  const quotaBytes = isFollower ? Number.POSITIVE_INFINITY : services.quotas.fetchBytesMax(context);
  const maxBytes = Math.min(request.maxBytes, services.fetchMaxBytes(), quotaBytes);
  const capWait = isConsumer
    ? services.fetchCap?.begin(request, context, tracked ? session.partitions : readable)
    : undefined;

  return services.partitions.fetch({
    replicaId,
    replicaEpoch: call.replicaEpoch,
    leaderOnly: isFollower || (isConsumer && context.apiVersion < firstVersionWithRack),
    isolation: isolationOf(replicaId, request.isolationLevel),
    // Ottla's follower may know of a topic before this broker does. It retries within milliseconds, if it is told.
    maxWaitMs:
      isFollower && erroneous.length > 0 && isOwnClient(context.connection.clientSoftwareName) ? 0 : request.maxWaitMs,
    onWait: isFollower ? (end) => endAtNextRequest(context, end) : capWait,
    minBytes: Math.min(request.minBytes, maxBytes),
    maxBytes,
    partitions: readable,
    growing: tracked,
    needsMarker: misreadsEmptyBatches(context),
    preferredReplica: isConsumer ? redirection(services, call) : undefined,
  });
}

/** A follower sends a request behind its waiting fetch when it has new partitions (replica-fetcher.ts). */
function endAtNextRequest({ connection }: RequestContext, end: () => void): TimerHandle {
  if (connection.hasQueuedRequest) void Promise.resolve().then(end);
  connection.onRequestQueued = end;
  return {
    cancel: () => {
      connection.onRequestQueued = undefined;
    },
  };
}

function hasManyPartitions({ topics }: FetchRequest): boolean {
  let count = 0;
  for (const { partitions } of topics) count += partitions.length;
  return count >= PARTITIONS_PER_BUDGET_CHECK;
}

/** A consumer that reports its rack may be redirected to a replica in that rack (KIP-392). */
function redirection({ replicaSelector }: FetchServices, { request, context }: Call): LogFetch['preferredReplica'] {
  const { rackId: rack } = request;
  if (replicaSelector === null || rack === '') return undefined;
  const { listenerName } = context.connection;
  return (partition, fetchOffset) => replicaSelector(partition, { rack, fetchOffset, listenerName });
}

function isolationOf(replicaId: number, isolationLevel: number): FetchIsolation {
  if (replicaId !== consumerReplicaId) return 'log-end';
  return isolationLevel === readCommitted ? 'transactions-committed' : 'high-watermark';
}
