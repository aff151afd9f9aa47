/**
 * Produce, versions 0-2. Each message set is converted to a v2 batch before the handler sees it. As in Kafka 3.9, every
 * version may carry any of the three message formats.
 *
 * A set that is not converted reaches the handler as a placeholder with an injected error. The handler's own errors, such
 * as a missing permission or an unknown topic, therefore take precedence as usual.
 */
import type { Handler, InjectedErrors, RequestContext } from '../../apis/handler.ts';
import type { ProduceServices } from '../../apis/produce.ts';
import { mayReportItem } from '../../base/event-allowance.ts';
import { PackageLoadError } from '../../base/packages.ts';
import type { Steps } from '../../base/steps.ts';
import { type AppendEntry, failedEntry } from '../../replication/append-records.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import type { InputOf } from '../../wire/codec.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';
import { CURRENT_MAGIC, MAGIC_POSITION } from '../../wire/records/record-batch.ts';
import { RecordError, type RecordErrorKind } from '../../wire/records/record-error.ts';
import { buildBatch } from '../../wire/records/records.ts';
import type { ProduceRequest, produceRequest, produceResponse } from '../../wire/schema/produce.ts';
import { ConversionQueue } from './message-sets/conversion-queue.ts';
import { upConvert } from './message-sets/up-conversion.ts';

export interface OldProduceServices
  extends Pick<ProduceServices, 'timeBudget' | 'onBatchRejected' | 'waitForNewTopics'> {
  readonly partitions: PartitionLookup;
}

type ProduceHandler = Handler<typeof produceRequest, typeof produceResponse>;
type Response = InputOf<typeof produceResponse>;
type Rejection = NonNullable<ReturnType<InjectedErrors>>;
/** The result of each conversion, by `keyOf`. */
type Outcomes = ReadonlyMap<string, Buffer | Rejection>;

/** The first version that accepts zstd, which a converted batch has if that is the topic's `compression.type`. */
const HANDLER_VERSION = 7;
/** The batches of a request are held together, and a topic's `compression.type` can make each far larger than its set. */
export const REQUEST_GROWTH_MAX = 134_217_728;

const NOT_CONVERTED: Rejection = {
  error: 'NOT_LEADER_OR_FOLLOWER',
  message: 'The broker does not lead the partition.',
};
/** Kafka acknowledges a set without a complete message, and returns the offset -1. */
const NOTHING_TO_APPEND: Rejection = { error: 'NONE', message: 'The message set is empty.' };
const ERRORS: Readonly<Record<RecordErrorKind, ErrorName>> = {
  'corrupt-batch': 'CORRUPT_MESSAGE',
  'invalid-record': 'INVALID_RECORD',
  'broken-compression': 'INVALID_RECORD',
  'oversized-record': 'INVALID_RECORD',
  'unknown-compression': 'UNSUPPORTED_COMPRESSION_TYPE',
  'too-large': 'MESSAGE_TOO_LARGE',
};

export function oldProduceHandler(handler: ProduceHandler, services: OldProduceServices): ProduceHandler {
  const placeholder = buildBatch({ nowMs: 0, records: [] });
  const queue = new ConversionQueue(services.timeBudget);
  /** Resolves when the latest request of a connection has reached the handler, which keeps the order from there on. */
  const handedOver = new WeakMap<ConnectionContext, Promise<void>>();

  const handOver = (request: ProduceRequest, context: RequestContext, outcomes: Outcomes) => {
    const topicData = request.topicData.map((topic) => ({
      ...topic,
      partitionData: topic.partitionData.map((partition) => {
        if (!isMessageSet(partition.records)) return partition;
        const outcome = outcomes.get(keyOf(topic.name, partition.index));
        return { ...partition, records: Buffer.isBuffer(outcome) ? outcome : placeholder };
      }),
    }));
    const injectedErrors: InjectedErrors = (topic, partition) => {
      const outcome = outcomes.get(keyOf(topic, partition));
      return context.injectedErrors?.(topic, partition) ?? (Buffer.isBuffer(outcome) ? undefined : outcome);
    };
    return handler.handle({ ...request, topicData }, { ...context, apiVersion: HANDLER_VERSION, injectedErrors });
  };

  return {
    ...handler,
    async handle(request, context) {
      const entries = entriesOf(request);
      const waits = [
        handedOver.get(context.connection),
        services.waitForNewTopics?.(entries.filter((entry) => mayWrite(entry, context))),
      ];
      const started = Promise.all(waits)
        .then(() => queue.run(convertAll(services, entries, context), context.usage, context.usage.requestSize))
        // The object keeps the next request from waiting for this one's acknowledgement.
        .then((outcomes) => ({ response: handOver(request, context, outcomes) }));
      handedOver.set(context.connection, started.then(ignore, ignore));
      const response = await (await started).response;
      return response === null ? null : withKnownErrors(response);
    },
  };
}

function ignore(): void {}

function keyOf(topic: string, partition: number): string {
  return `${partition} ${topic}`;
}

function isMessageSet(records: Buffer | null): records is Buffer {
  return records !== null && records[MAGIC_POSITION] !== CURRENT_MAGIC;
}

/** The check is silent because the handler repeats it, and reports a denial. */
function mayWrite({ topic }: AppendEntry, { permissions }: RequestContext): boolean {
  return !permissions.isEnforced || permissions.allowsSilently('WRITE', 'TOPIC', topic);
}

/** Like the handler, this keeps only the last entry of a partition that is listed twice. */
function entriesOf({ topicData }: ProduceRequest): AppendEntry[] {
  const entries = new Map<string, AppendEntry>();
  for (const { name: topic, partitionData } of topicData) {
    for (const { index: partition, records } of partitionData) {
      entries.set(keyOf(topic, partition), { topic, topicId: null, partition, records });
    }
  }
  return [...entries.values()];
}

function* convertAll(
  services: OldProduceServices,
  entries: readonly AppendEntry[],
  context: RequestContext,
): Steps<Outcomes> {
  const outcomes = new Map<string, Buffer | Rejection>();
  let growth = 0;
  for (const entry of entries) {
    const { records } = entry;
    if (!isMessageSet(records)) continue;
    const outcome = yield* convert(services, { ...entry, records }, growth, context);
    if (Buffer.isBuffer(outcome)) growth += outcome.length - records.length;
    outcomes.set(keyOf(entry.topic, entry.partition), outcome);
    yield;
  }
  return outcomes;
}

function* convert(
  services: OldProduceServices,
  entry: AppendEntry & { readonly records: Buffer },
  growth: number,
  context: RequestContext,
): Steps<Buffer | Rejection> {
  const partition = services.partitions.find(entry.topic, entry.partition);
  if (typeof partition === 'string' || !partition.isLeader || !mayWrite(entry, context)) return NOT_CONVERTED;
  const rejected = (error: ErrorName, message: string, rewrittenSize?: number): Rejection => {
    if (error === 'MESSAGE_TOO_LARGE') partition.metrics.rejected(entry.records.length);
    const result = { ...failedEntry(error, message), rewrittenSize };
    if (mayReportItem(context)) services.onBatchRejected?.({ ...entry, result, transactionalId: null }, context);
    return { error, message };
  };
  if (growth > REQUEST_GROWTH_MAX) {
    return rejected(
      'INVALID_RECORD',
      `The request grows by more than ${REQUEST_GROWTH_MAX} bytes when it is converted. Send smaller requests.`,
    );
  }
  try {
    return (yield* upConvert(entry.records, partition.log.config)) ?? NOTHING_TO_APPEND;
  } catch (error) {
    if (error instanceof PackageLoadError) return rejected('UNKNOWN_SERVER_ERROR', error.message);
    if (error instanceof RecordError) return rejected(ERRORS[error.kind], error.message, error.size);
    throw error;
  }
}

/** These clients do not know KAFKA_STORAGE_ERROR, and would not retry after it (KIP-112). */
function withKnownErrors(response: Response): Response {
  const responses = (response.responses ?? []).map((topic) => ({
    ...topic,
    partitionResponses: (topic.partitionResponses ?? []).map((partition) =>
      partition.errorCode === errorCode('KAFKA_STORAGE_ERROR')
        ? { ...partition, errorCode: errorCode('NOT_LEADER_OR_FOLLOWER') }
        : partition,
    ),
  }));
  return { ...response, responses };
}
