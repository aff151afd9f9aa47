/** Turns the results of a Fetch into its response, subject to the client's quota and its session. */
import {
  type FetchResult,
  noPreferredReplica,
  noRecords,
  PARTITIONS_PER_BUDGET_CHECK,
} from '../../replication/fetch-records.ts';
import type { FetchContext } from '../../replication/fetch-session.ts';
import type { InputOf } from '../../wire/codec.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';
import type { fetchResponse } from '../../wire/schema/fetch.ts';
import { noteResults, type Read } from '../evidence/fetch-notes.ts';
import type { RequestContext } from '../handler.ts';
import { CurrentLeaders } from '../shared/current-leader.ts';
import {
  type Call,
  consumerReplicaId,
  type FetchServices,
  noAbortedTransactions,
  readCommitted,
} from './fetch-call.ts';
import type { Selection } from './select-partitions.ts';

export type Response = InputOf<typeof fetchResponse>;
type TopicResponse = NonNullable<Response['responses']>[number];
type PartitionResponse = NonNullable<TopicResponse['partitions']>[number];

const firstVersionWithStorageError = 6;
const firstVersionWithEndpoints = 16;

export function complete(
  services: FetchServices,
  { request, context, replicaId, reader }: Call,
  { session, idle, tracked, erroneous, notes }: Selection,
  read: readonly FetchResult[],
): Response | Promise<Response> {
  // A partition that changed too late to be read is left to the next fetch.
  if (idle !== null && idle.fetch === tracked) idle.fetch = null;
  if (notes !== undefined && notes.length > read.length) notes.length = read.length;

  const fromConsumer = replicaId === consumerReplicaId;
  if (fromConsumer) {
    services.habits?.fetched(context, read, request.isolationLevel === readCommitted, request.maxBytes);
    if (request.isolationLevel === readCommitted) services.blockedReaders?.fetchedCommitted(read, context);
  }

  const results = erroneous.length === 0 ? read : [...read, ...erroneous];
  const outcome = { session, results, notes, fromFollower: reader === 'follower', fromConsumer };
  return results.length < PARTITIONS_PER_BUDGET_CHECK
    ? respond(services, context, outcome)
    : respondTimeSliced(services, context, outcome);
}

interface Outcome {
  readonly session: FetchContext;
  readonly results: readonly FetchResult[];
  readonly notes: readonly (Read | undefined)[] | undefined;
  readonly fromFollower: boolean;
  /** A fetch with the debugging replica id is from neither, and its errors are no events. */
  readonly fromConsumer: boolean;
}

/**
 * Yields to the event loop between reading the logs, building the response and encoding the response, because each of
 * these steps may use up the time budget.
 */
async function respondTimeSliced(
  services: FetchServices,
  context: RequestContext,
  outcome: Outcome,
): Promise<Response> {
  const { timeBudget } = services;
  if (timeBudget.isSpent()) await timeBudget.nextIteration();
  const response = respond(services, context, outcome);
  if (timeBudget.isSpent()) await timeBudget.nextIteration();
  return response;
}

function respond(services: FetchServices, context: RequestContext, outcome: Outcome): Response {
  const { session, results, fromFollower } = outcome;
  // Followers are subject to replication quotas, not to client quotas.
  if (fromFollower) context.usage.timeCharged = true;
  const maySend = fromFollower || isWithinQuota(services, context, results);
  const nowMs = services.clock.nowMs();
  if (outcome.notes !== undefined) noteResults(outcome.notes, results, maySend, nowMs);
  const selected = maySend ? session.respond(results, nowMs) : session.throttled();
  if (maySend && selected.error === 'NONE') session.incremental?.idle?.responded(results, services.partitions);

  const leaders = new CurrentLeaders(services.metadata, context.connection);
  const responses: { topic: string; topicId: string; partitions: PartitionResponse[] }[] = [];
  let last: (typeof responses)[number] | null = null;
  for (const result of selected.results) {
    const { topic, topicId } = result.request;
    const { error } = result;
    if (result.skipsEmptied) services.onOffsetOutOfRange?.(result, context);
    if (error !== 'NONE' && outcome.fromConsumer && !context.injectedErrors?.(topic, result.request.partition)) {
      if (error === 'OFFSET_OUT_OF_RANGE') services.onOffsetOutOfRange?.(result, context);
      if (error === 'UNKNOWN_LEADER_EPOCH' || (error === 'UNKNOWN_TOPIC_ID' && responses.at(-1)?.topicId !== topicId)) {
        services.staleFetches?.failed(result.request, error, context);
      }
    }

    // Consecutive partitions of a topic share a response entry, as in Kafka. A fetch session rotates the order of its
    // partitions, so one topic may have several entries.
    if (last === null || last.topicId !== topicId || last.topic !== topic) {
      last = { topic, topicId, partitions: [] };
      responses.push(last);
    }
    last.partitions.push(partitionResponse(context.apiVersion, leaders, result));
  }

  return {
    errorCode: errorCode(selected.error),
    sessionId: selected.sessionId,
    responses,
    // Followers get no endpoints, because they already know them from the cluster metadata.
    nodeEndpoints: fromFollower ? [] : leaders.endpoints,
  };
}

/** The approximate size of a partition's fields in a response, without its records. */
const PARTITION_BYTES = 48;

/**
 * Charges the response to the client's time and byte quotas. If either is exceeded, the bytes are refunded, and the
 * client gets an empty, throttled response instead.
 */
function isWithinQuota(services: FetchServices, context: RequestContext, results: readonly FetchResult[]): boolean {
  const { quotas } = services;
  const { usage } = context;
  let bytes = 0;
  for (const { records } of results) if (records.length > 0) bytes += records.length + PARTITION_BYTES;
  const timeMs = quotas.chargeTime(context);
  const bytesMs = quotas.chargeFetched(context, bytes);
  usage.throttleTimeMs = Math.max(timeMs, bytesMs);
  if (usage.throttleTimeMs === 0) return true;
  quotas.refundFetched(context, bytes);
  return false;
}

function partitionResponse(version: number, leaders: CurrentLeaders, result: FetchResult): PartitionResponse {
  const { request, divergingEpoch } = result;
  const response: PartitionResponse = {
    partitionIndex: request.partition,
    errorCode: errorCode(knownError(result.error, version)),
    highWatermark: result.highWatermark,
    lastStableOffset: result.lastStableOffset,
    logStartOffset: result.logStartOffset,
    abortedTransactions: result.abortedTransactions,
    records: result.records,
  };
  if (divergingEpoch !== null) return { ...response, divergingEpoch };
  if (result.preferredReadReplica !== noPreferredReplica) {
    return { ...response, preferredReadReplica: result.preferredReadReplica };
  }
  const leaderMoved = result.error === 'NOT_LEADER_OR_FOLLOWER' || result.error === 'FENCED_LEADER_EPOCH';
  if (leaderMoved && version >= firstVersionWithEndpoints) {
    return { ...response, currentLeader: leaders.find(request.topic, request.partition) };
  }
  return response;
}

export function errorResponse(partition: number, error: ErrorName): PartitionResponse {
  return {
    partitionIndex: partition,
    errorCode: errorCode(error),
    highWatermark: -1,
    abortedTransactions: noAbortedTransactions,
    records: noRecords,
  };
}

/**
 * Replaces KAFKA_STORAGE_ERROR for older consumers, which treat it as fatal. They get NOT_LEADER_OR_FOLLOWER instead,
 * which makes them refresh their metadata.
 */
function knownError(error: ErrorName, version: number): ErrorName {
  return error === 'KAFKA_STORAGE_ERROR' && version < firstVersionWithStorageError ? 'NOT_LEADER_OR_FOLLOWER' : error;
}
