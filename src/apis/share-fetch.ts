/**
 * ShareFetch, key 78, versions 1-2 (KIP-932).
 *
 * Version 2 adds the acquire mode (KIP-1206) and the renewal of acquisition locks (KIP-1222).
 * Errors: The request can fail with UNSUPPORTED_VERSION (if share groups are disabled), INVALID_REQUEST,
 * SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH or SHARE_SESSION_LIMIT_REACHED. A partition's fetch can fail with
 * UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, OFFSET_NOT_AVAILABLE, KAFKA_STORAGE_ERROR or
 * UNKNOWN_SERVER_ERROR (if the group has no state for it). Its acknowledgements fail as in ShareAcknowledge.
 *
 * The fetch runs while the request's acknowledgements are being written, and the response waits for both. On every
 * request, the broker checks the ACLs for all partitions of the share session. Unlike in Kafka, a request waits even if it
 * has no partition that can be read, because share consumers fetch again without a backoff.
 */
import { CHEAP_ITEMS_PER_STEP, runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import { noRecords } from '../replication/fetch-records.ts';
import { ACQUIRE_MODES } from '../share-delivery/acquisition.ts';
import { emptyResult, type ShareFetchResult } from '../share-delivery/share-fetch.ts';
import {
  CLOSE_EPOCH,
  keyOf,
  OPEN_EPOCH,
  type PartitionId,
  type SessionPartition,
  type ShareSession,
} from '../share-delivery/share-sessions.ts';
import type { InputOf } from '../wire/codec.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { type ShareFetchRequest, shareFetchRequest, shareFetchResponse } from '../wire/schema/share-fetch.ts';
import type { Handler, RequestContext } from './handler.ts';
import type { ClientQuotas } from './pipeline/client-quotas.ts';
import { CurrentLeaders } from './shared/current-leader.ts';
import {
  type AcknowledgeResult,
  acknowledgeAll,
  byTopic,
  hasAcknowledgements,
  leaderHint,
  memberOf,
  SHARE_ACCESS,
  type ShareServices,
} from './shared/share-requests.ts';

export interface ShareFetchServices extends ShareServices {
  /** `ottla.fetch.max.wait.ms`, or infinity. A share fetch names its member, so it is never an ungrouped read. */
  readonly fetchWaitCapMs: number;
  /** `fetch.max.bytes`, or less while many responses are unsent. */
  readonly fetchMaxBytes: () => number;
  readonly timeBudget: SliceBudget;
  readonly quotas: Pick<ClientQuotas, 'chargeFetched' | 'fetchBytesMax'>;
}

type Response = InputOf<typeof shareFetchResponse>;

export function shareFetchHandler(
  services: ShareFetchServices,
): Handler<typeof shareFetchRequest, typeof shareFetchResponse> {
  const { shares, metadata } = services;
  return {
    request: shareFetchRequest,
    response: shareFetchResponse,
    access: SHARE_ACCESS,

    async handle(request, context) {
      const { groupId, memberId } = memberOf(metadata, request);
      const epoch = request.shareSessionEpoch;
      const acknowledges = hasAcknowledgements(request);
      checkRequest(request, acknowledges);
      let session: ShareSession;
      try {
        session =
          epoch === OPEN_EPOCH
            ? shares.sessions.open(groupId, memberId, context.connection)
            : shares.sessions.resume(groupId, memberId, epoch);
        const updating = runTimeSliced(updateSession(services, session, request), services.timeBudget);
        if (updating instanceof Promise) await updating;
      } catch (error) {
        // Clients retry at once, so the delay is their only backoff.
        const isAtLimit = error instanceof KafkaError && error.error === 'SHARE_SESSION_LIMIT_REACHED';
        if (isAtLimit) await shares.delay(request.maxWaitMs);
        throw error;
      }
      const [acknowledged, fetched] = await Promise.all([
        acknowledges ? acknowledgeAll(services, session, request, context) : [],
        epoch === CLOSE_EPOCH || request.isRenewAck ? [] : fetch(services, session, request, context),
      ]);
      if (epoch === CLOSE_EPOCH) shares.sessions.close(session);
      return respond(services, session, { fetched, acknowledged }, context);
    },

    failed(_request, error, message) {
      return { errorCode: errorCode(error), errorMessage: message };
    },
  };
}

function checkRequest(request: ShareFetchRequest, acknowledges: boolean): void {
  const { maxBytes, minBytes, maxRecords, maxWaitMs, shareAcquireMode } = request;
  if (maxRecords < 0) throw new KafkaError('INVALID_REQUEST', `MaxRecords is ${maxRecords}, but cannot be negative.`);
  if (request.isRenewAck && (maxBytes !== 0 || minBytes !== 0 || maxRecords !== 0 || maxWaitMs !== 0)) {
    throw new KafkaError(
      'INVALID_REQUEST',
      'A request that renews locks cannot fetch. Set MaxBytes, MinBytes, MaxRecords and MaxWaitMs to 0.',
    );
  }
  if (request.shareSessionEpoch === OPEN_EPOCH && acknowledges) {
    throw new KafkaError('INVALID_REQUEST', 'A request that opens a share session cannot acknowledge records.');
  }
  if (ACQUIRE_MODES[shareAcquireMode] === undefined) {
    throw new KafkaError(
      'INVALID_REQUEST',
      `Acquire mode ${shareAcquireMode} is not supported. Use batch_optimized or record_limit.`,
    );
  }
}

function* updateSession(
  { shares: { sessions }, metadata }: ShareFetchServices,
  session: ShareSession,
  { shareSessionEpoch, topics, forgottenTopicsData }: ShareFetchRequest,
): Steps<void> {
  if (shareSessionEpoch === CLOSE_EPOCH) return;
  let count = 0;
  for (const { topicId, partitions } of topics) {
    const existing = metadata.image.topicsById.get(topicId)?.partitions;
    for (const { partitionIndex: partition } of partitions) {
      sessions.add(session, { topicId, partition }, existing?.has(partition) === true);
      if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
  }
  if (shareSessionEpoch === OPEN_EPOCH) return;
  for (const { topicId, partitions } of forgottenTopicsData) {
    for (const partition of partitions) {
      sessions.forget(session, { topicId, partition });
      if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
    }
  }
}

async function fetch(
  services: ShareFetchServices,
  session: ShareSession,
  request: ShareFetchRequest,
  context: RequestContext,
): Promise<ShareFetchResult[]> {
  const { topicsById } = services.metadata.image;
  const isAllowed = new Map<string, boolean>();
  const partitions: SessionPartition[] = [];
  const failed: ShareFetchResult[] = [];
  for (const partition of session.partitions.values()) {
    const topic = topicsById.get(partition.topicId);
    partition.topic ??= topic?.name ?? null;
    const name = partition.topic;
    const exists = topic?.partitions.has(partition.partition) === true;
    if (exists) services.shares.sessions.markKnown(session, partition);
    if (name !== null && !isAllowed.has(name)) isAllowed.set(name, context.permissions.allows('READ', 'TOPIC', name));

    let error: ErrorName = 'NONE';
    if (name === null) error = 'UNKNOWN_TOPIC_ID';
    else if (!isAllowed.get(name)) error = 'TOPIC_AUTHORIZATION_FAILED';
    else if (!exists) error = 'UNKNOWN_TOPIC_OR_PARTITION';
    else error = context.injectedErrors?.(name, partition.partition)?.error ?? 'NONE';
    if (error === 'NONE') partitions.push(partition);
    else failed.push(emptyResult(partition, error));
  }

  const { maxRecords, batchSize } = request;
  if (maxRecords <= 0 || request.maxBytes <= 0) return failed;
  // One batch is always returned, so even the smallest quota lets the consumer make progress.
  const quotaBytes = Math.max(1, services.quotas.fetchBytesMax(context));
  const maxBytes = Math.min(request.maxBytes, services.fetchMaxBytes(), quotaBytes);
  const minBytes = Math.min(request.minBytes, maxBytes);
  const mode = ACQUIRE_MODES[request.shareAcquireMode]!;

  const fetched = await services.shares.fetch({
    session,
    partitions,
    mode,
    maxRecords,
    batchSize,
    maxWaitMs: request.minBytes <= 1 ? Math.min(request.maxWaitMs, services.fetchWaitCapMs) : request.maxWaitMs,
    minBytes,
    maxBytes,
  });
  return [...fetched, ...failed];
}

/**
 * Unlike a Fetch response, a throttled response keeps its records. They are already acquired, so dropping them would
 * block them until their locks expire, and would use up one of their deliveries.
 */
function respond(
  { shares, metadata, quotas }: ShareFetchServices,
  session: ShareSession,
  outcome: { readonly fetched: readonly ShareFetchResult[]; readonly acknowledged: readonly AcknowledgeResult[] },
  context: RequestContext,
): Response {
  const listed = new Map<string, PartitionId & { fetched?: ShareFetchResult; acknowledged?: AcknowledgeResult }>();
  let bytes = 0;
  for (const result of outcome.fetched) {
    const { partition } = result;
    const fetched = result.source?.isClosed === true ? emptyResult(partition, 'NONE') : result;
    const hasFailed = fetched.error !== 'NONE';
    if (fetched.records.length > 0) shares.sessions.rotate(session, partition);
    else if (!hasFailed && !partition.mustRespond) continue;
    partition.mustRespond = hasFailed;
    partition.wasRedirected = fetched.error === 'NOT_LEADER_OR_FOLLOWER';
    bytes += fetched.records.length;
    listed.set(partition.key, { topicId: partition.topicId, partition: partition.partition, fetched });
  }

  for (const acknowledged of outcome.acknowledged) {
    const { topicId, partition } = acknowledged;
    const key = keyOf(acknowledged);
    listed.set(key, { topicId, partition, ...listed.get(key), acknowledged });
  }

  context.usage.throttleTimeMs = quotas.chargeFetched(context, bytes);
  const leaders = new CurrentLeaders(metadata, context.connection);
  const responses = byTopic(listed.values(), (item) => {
    const { error = 'NONE', records = noRecords, ranges = [] } = item.fetched ?? {};
    const failure = item.acknowledged?.failure;
    return {
      partitionIndex: item.partition,
      errorCode: errorCode(error),
      acknowledgeErrorCode: errorCode(failure?.error ?? 'NONE'),
      acknowledgeErrorMessage: failure?.message ?? null,
      ...leaderHint(metadata, leaders, item, error),
      records,
      acquiredRecords: ranges,
    };
  });
  const acquisitionLockTimeoutMs = shares.lockDurationMs(session.groupId);
  return { acquisitionLockTimeoutMs, responses, nodeEndpoints: leaders.endpoints };
}
