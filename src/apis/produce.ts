/**
 * Produce, key 0, versions 3-13. Versions 0-2 are advertised even if old clients are refused, because old librdkafka
 * releases require that.
 *
 * Version 3 adds the transactional id and message format 2, and version 5 adds the log start offset. Version 7 allows
 * zstd (KIP-110), version 8 adds errors for individual records (KIP-467), and version 9 is flexible. Version 10 returns
 * the current leader (KIP-951). Versions 11 and 12 change how transactions are verified (KIP-890), and version 13 uses
 * topic ids (KIP-516).
 * Errors: A partition can fail with INVALID_REQUIRED_ACKS, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID,
 * INVALID_TOPIC_EXCEPTION, INVALID_RECORD, CORRUPT_MESSAGE, MESSAGE_TOO_LARGE, INVALID_TIMESTAMP,
 * UNSUPPORTED_COMPRESSION_TYPE, OUT_OF_ORDER_SEQUENCE_NUMBER, DUPLICATE_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH,
 * INVALID_PRODUCER_ID_MAPPING, TRANSACTIONAL_ID_AUTHORIZATION_FAILED, NOT_LEADER_OR_FOLLOWER, INVALID_TXN_STATE,
 * TRANSACTION_ABORTABLE, CONCURRENT_TRANSACTIONS (from version 12), NOT_ENOUGH_REPLICAS,
 * NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT or KAFKA_STORAGE_ERROR.
 *
 * Batches are normally appended before `handle` returns, so a connection's requests can be pipelined.
 * The append is deferred for a batch that opens a transaction, a topic that is not known yet, a large batch, a retry
 * that needs a search of the log, or a spent time budget. Later requests on the connection then wait (produce-order.ts).
 *
 * A request with acks=0 has no response, so an error is reported by closing the connection.
 */

import { resendsInNewEpoch, rewindsWholeRequest } from '../base/client-traits.ts';
import { mayReportItem } from '../base/event-allowance.ts';
import { type AppendEntry, type Deferral, type EntryResult, failedEntry } from '../replication/append-records.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import type { InputOf } from '../wire/codec.ts';
import { type ErrorName, errorCode, errors, KafkaError } from '../wire/errors.ts';
import { ATTRIBUTES_POSITION, attributes, isTransactional, MAGIC_POSITION } from '../wire/records/record-batch.ts';
import { type ProduceRequest, produceRequest, produceResponse } from '../wire/schema/produce.ts';
import type { BlockedReaderWatch } from './events/blocked-reader-watch.ts';
import type { RejectedBatch } from './events/produce-events.ts';
import type { ClientHabits } from './evidence/client-habits.ts';
import type { Handler, RequestContext } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import type { ClientQuotas } from './pipeline/client-quotas.ts';
import { type Appended, OrderedAppends } from './produce/ordered-appends.ts';
import { ProduceOrder, type ProduceOrderServices } from './produce/produce-order.ts';
import { RejectedBatches } from './produce/rejected-batches.ts';
import { type Admit, isIdempotentBatch, rejectUnadmitted } from './produce/whole-request-rewind.ts';
import { CurrentLeaders } from './shared/current-leader.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface ProduceServices extends ProduceOrderServices {
  /** Decides whether the broker has capacity for each batch. If this function is absent, every batch is admitted. */
  readonly admit?: Admit;
  /** Called for each batch that fails, so that the failure can be logged. */
  readonly onBatchRejected?: (batch: RejectedBatch, context: RequestContext) => void;
  readonly partitions: Pick<HostedPartitions, 'append' | 'writesBriefly'>;
  readonly metadata: MetadataView;
  readonly blockedReaders?: Pick<BlockedReaderWatch, 'appended'>;
  readonly habits?: Pick<ClientHabits, 'produced'>;
  readonly quotas: Pick<ClientQuotas, 'chargeProduced'>;
}

type Topic = ProduceRequest['topicData'][number];
/** The topics of a request that are rejected as a whole, each with its error. Their batches are not appended. */
type RefusedTopics = ReadonlyMap<Topic, 'UNKNOWN_TOPIC_ID' | 'TOPIC_AUTHORIZATION_FAILED'>;
type Response = InputOf<typeof produceResponse>;
type PartitionResponse = NonNullable<NonNullable<Response['responses']>[number]['partitionResponses']>[number];

const firstVersionWithTopicIds = 13;
const firstVersionWithCurrentLeader = 10;
/** The client id of Kafka's own tools, which may write to internal topics. */
const adminClientId = '__admin_client';
const noEntries: readonly AppendEntry[] = [];

export function produceHandler(services: ProduceServices): Handler<typeof produceRequest, typeof produceResponse> {
  const rejectedBatches = new RejectedBatches();
  const order = new ProduceOrder(services, (request, context, verified) =>
    prepareAppends(services, rejectedBatches, request, context, verified),
  );

  return {
    request: produceRequest,
    response: produceResponse,
    access: [
      onResource('WRITE', 'TRANSACTIONAL_ID', (request) =>
        request.transactionalId !== null && hasTransactionalBatch(request) ? request.transactionalId : null,
      ),
      perItem('WRITE', 'TOPIC'),
    ],
    advertised: { min: 0, max: 13 },

    received({ topicData }, { connection }) {
      const isIdempotent = isIdempotentBatch(topicData[0]?.partitionData[0]?.records ?? null);
      connection.resendsInNewEpoch ||= resendsInNewEpoch(connection.clientSoftwareName, { isIdempotent });
    },

    handle(received, context) {
      if (received.transactionalId === null && hasTransactionalBatch(received)) {
        throw new KafkaError('TRANSACTIONAL_ID_AUTHORIZATION_FAILED');
      }

      const { connection } = context;
      const request = withoutRepeats(received, context.apiVersion);
      const entries = entriesOf(request, context, services.metadata);
      if (entries.refused !== null) {
        for (const entry of unknownEntriesOf(entries.refused)) {
          rejectedBatches.rejected(connection, entry, 'UNKNOWN_TOPIC_ID');
        }
      }

      const acknowledge = (results: readonly EntryResult[]) => {
        reportAppended(services, request, context, entries.known, results);
        reportRejected(services, request, context, entries.known, results);
        return respond(services, request, context, entries.refused, results);
      };
      const waitForAcks = (appended: readonly Appended[]) => {
        const results = joined(appended);
        return results instanceof Promise ? results.then(acknowledge) : acknowledge(results);
      };

      const appended = order.append(request, context, entries.known);
      if (appended instanceof Promise) return appended.then(waitForAcks);
      if (connection.resendsInNewEpoch)
        connection.isWriteBrief = entries.known.every((entry) => services.partitions.writesBriefly(entry));
      return waitForAcks(appended);
    },

    failed(request, error, message) {
      if (request.acks === 0) return null;
      return {
        responses: request.topicData.map((topic) => ({
          name: topic.name,
          topicId: topic.topicId,
          partitionResponses: topic.partitionData.map(({ index }) =>
            partitionResponse(index, failedEntry(error, message)),
          ),
        })),
      };
    },
  };
}

function prepareAppends(
  services: ProduceServices,
  rejectedBatches: RejectedBatches,
  request: ProduceRequest,
  context: RequestContext,
  verified: readonly AppendEntry[],
): OrderedAppends {
  const { connection } = context;
  const rewinds = rewindsWholeRequest(context.apiVersion);
  const screened = rewinds ? verified : rejectedBatches.screen(connection, verified);
  const admitted = services.admit === undefined ? screened : rejectUnadmitted(screened, services.admit, rewinds);
  const entries =
    context.injectedErrors === undefined ? admitted : withInjectedErrors(admitted, rejectedBatches, context);

  const appendSome = (some: Iterable<AppendEntry>, onDeferred: (deferral: Deferral) => void): Appended =>
    services.partitions.append({
      acks: request.acks,
      produceVersion: context.apiVersion,
      timeoutMs: request.timeoutMs,
      internalTopicsAllowed: context.clientId === adminClientId,
      nowMs: context.receivedAtMs,
      entries: some,
      onDeferred,
      onRejected: rewinds ? undefined : (entry, error) => rejectedBatches.rejected(connection, entry, error),
    });
  return new OrderedAppends(entries, appendSome, services.timeBudget, context.usage);
}

/** An injected error is a rejection like any other, so a producer's next batch cannot overtake the failed one. */
function withInjectedErrors(
  entries: readonly AppendEntry[],
  rejectedBatches: RejectedBatches,
  { apiVersion, connection, injectedErrors }: RequestContext,
): AppendEntry[] {
  return entries.map((entry) => {
    const rejection = injectedErrors?.(entry.topic, entry.partition);
    if (rejection === undefined) return entry;
    const isRetriable = 'retriable' in errors[rejection.error];
    if (isRetriable && !rewindsWholeRequest(apiVersion)) rejectedBatches.willBeRetried(connection, entry);
    return { ...entry, rejection };
  });
}

/** Reports the successful batches to the broker's diagnostics. `results` are in the order of `entries`. */
function reportAppended(
  services: ProduceServices,
  { acks, transactionalId }: ProduceRequest,
  context: RequestContext,
  entries: readonly AppendEntry[],
  results: readonly EntryResult[],
): void {
  for (let i = 0; i < results.length; i++) {
    const { error, baseOffset } = results[i]!;
    if (error !== 'NONE') continue;
    services.habits?.produced(context, entries[i]!, acks, baseOffset);
    if (transactionalId !== null) services.blockedReaders?.appended(transactionalId, entries[i]!.records, context);
  }
}

/** Reports the failed batches, except those whose error was injected on purpose. */
function reportRejected(
  services: ProduceServices,
  { transactionalId }: ProduceRequest,
  context: RequestContext,
  entries: readonly AppendEntry[],
  results: readonly EntryResult[],
): void {
  for (let i = 0; i < results.length; i++) {
    const result = results[i]!;
    if (result.error === 'NONE' || isInjected(entries[i]!, result, context)) continue;
    if (!mayReportItem(context)) break;
    services.onBatchRejected?.({ ...entries[i]!, result, transactionalId }, context);
  }
}

function isInjected({ topic, partition }: AppendEntry, { error }: EntryResult, context: RequestContext): boolean {
  return context.injectedErrors?.(topic, partition)?.error === error;
}

function joined(appended: readonly Appended[]): Appended {
  if (appended.length === 1) return appended[0]!;
  if (appended.some((results) => results instanceof Promise)) return Promise.all(appended).then((all) => all.flat());
  return (appended as readonly EntryResult[][]).flat();
}

function hasTransactionalBatch(request: ProduceRequest): boolean {
  for (const topic of request.topicData) {
    for (const { records } of topic.partitionData) {
      if (records === null || records.length < ATTRIBUTES_POSITION + 2 || records[MAGIC_POSITION] !== 2) continue;
      if (isTransactional(attributes(records, 0))) return true;
    }
  }
  return false;
}

/** Merges duplicate topics and partitions. If a partition is listed twice, only its last entry is kept. */
function withoutRepeats(request: ProduceRequest, version: number): ProduceRequest {
  type Partition = Topic['partitionData'][number];
  const { topicData } = request;
  // This fast path covers most requests.
  if (topicData.length === 1 && topicData[0]!.partitionData.length === 1) return request;

  const topics = new Map<string, { readonly topic: Topic; readonly partitions: Map<number, Partition> }>();
  for (const topic of topicData) {
    if (topic.partitionData.length === 0) continue;
    const key = version >= firstVersionWithTopicIds ? topic.topicId : topic.name;
    const { partitions } = topics.get(key) ?? { partitions: new Map<number, Partition>() };
    if (partitions.size === 0) topics.set(key, { topic, partitions });
    for (const partition of topic.partitionData) partitions.set(partition.index, partition);
  }

  return {
    ...request,
    topicData: [...topics.values()].map(({ topic, partitions }) => ({
      ...topic,
      partitionData: [...partitions.values()],
    })),
  };
}

/**
 * Returns the append entries for the known topics that the client may write to, in request order. It also returns the
 * topics that are rejected.
 */
function entriesOf(
  request: ProduceRequest,
  { apiVersion, permissions }: RequestContext,
  metadata: MetadataView,
): { readonly known: readonly AppendEntry[]; readonly refused: RefusedTopics | null } {
  const byId = apiVersion >= firstVersionWithTopicIds;
  let known: AppendEntry[] | null = null;
  let refused: Map<Topic, 'UNKNOWN_TOPIC_ID' | 'TOPIC_AUTHORIZATION_FAILED'> | null = null;
  for (const requested of request.topicData) {
    const { name, topicId, partitionData } = requested;
    const topic = byId ? metadata.image.topicsById.get(topicId)?.name : name;
    if (topic === undefined || (permissions.isEnforced && !permissions.allows('WRITE', 'TOPIC', topic))) {
      refused ??= new Map();
      refused.set(requested, topic === undefined ? 'UNKNOWN_TOPIC_ID' : 'TOPIC_AUTHORIZATION_FAILED');
      continue;
    }
    for (const { index, records } of partitionData) {
      const entry = { topic, topicId: byId ? topicId : null, partition: index, records };
      if (known === null) known = [entry];
      else known.push(entry);
    }
  }
  return { known: known ?? noEntries, refused };
}

function unknownEntriesOf(refused: RefusedTopics): AppendEntry[] {
  return [...refused]
    .filter(([, error]) => error === 'UNKNOWN_TOPIC_ID')
    .flatMap(([{ topicId, partitionData }]) =>
      partitionData.map(({ index, records }) => ({ topic: '', topicId, partition: index, records })),
    );
}

function respond(
  services: ProduceServices,
  request: ProduceRequest,
  context: RequestContext,
  refused: RefusedTopics | null,
  results: readonly EntryResult[],
): Response | null {
  context.usage.throttleTimeMs = services.quotas.chargeProduced(context, context.usage.requestSize);
  if (request.acks === 0) {
    const error: ErrorName | undefined =
      refused?.values().next().value ?? results.find((result) => result.error !== 'NONE')?.error;
    if (error !== undefined) throw new KafkaError(error, `acks=0 produce request failed with ${error}`);
    return null;
  }

  const withLeaders = context.apiVersion >= firstVersionWithCurrentLeader;
  let leaders: CurrentLeaders | null = null;
  let index = 0;
  const responses = request.topicData.map((requested) => ({
    name: requested.name,
    topicId: requested.topicId,
    partitionResponses: requested.partitionData.map((partition): PartitionResponse => {
      const refusal = refused?.get(requested);
      if (refusal !== undefined) return partitionResponse(partition.index, failedEntry(refusal));
      const result = results[index++]!;
      if (!withLeaders || result.error !== 'NOT_LEADER_OR_FOLLOWER') return partitionResponse(partition.index, result);
      leaders ??= new CurrentLeaders(services.metadata, context.connection);
      const topic = services.metadata.image.topicsById.get(requested.topicId)?.name ?? requested.name;
      return { ...partitionResponse(partition.index, result), currentLeader: leaders.find(topic, partition.index) };
    }),
  }));
  return { responses, nodeEndpoints: endpointsOf(leaders) };
}

function endpointsOf(leaders: CurrentLeaders | null): CurrentLeaders['endpoints'] {
  return leaders === null ? [] : leaders.endpoints;
}

function partitionResponse(index: number, result: EntryResult): PartitionResponse {
  return {
    index,
    errorCode: errorCode(result.error),
    baseOffset: result.baseOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: result.logStartOffset,
    recordErrors: result.recordErrors.map(({ batchIndex, message }) => ({
      batchIndex,
      batchIndexErrorMessage: message,
    })),
    errorMessage: result.message,
  };
}
