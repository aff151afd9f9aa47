/**
 * Fetch, versions 0-3. Versions 0 and 1 return message format v0, and versions 2 and 3 return v1.
 *
 * One request may take several calls of the handler, each of which applies ACLs and quotas:
 *
 * - An old consumer advances only by the messages that it receives. If a read finds nothing but transaction markers or
 *   compacted gaps, the next read starts after them. If that reaches the end of the log, the request waits there.
 * - Before version 3, a batch above the partition's limit yields a partial message (KIP-74). The handler returns such a
 *   batch only for the first partition with data, so the others are read again.
 */
import type { FetchServices } from '../../apis/fetch/fetch-call.ts';
import type { Handler, RequestContext } from '../../apis/handler.ts';
import type { BufferPool } from '../../base/buffer-pool.ts';
import type { Steps } from '../../base/steps.ts';
import type { TopicConfig } from '../../config/topic-config.ts';
import { noRecords } from '../../replication/fetch-records.ts';
import type { InputOf } from '../../wire/codec.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';
import { RecordError } from '../../wire/records/record-error.ts';
import type { FetchRequest, fetchRequest, fetchResponse } from '../../wire/schema/fetch.ts';
import { ConversionQueue } from './message-sets/conversion-queue.ts';
import { downConvert } from './message-sets/down-conversion.ts';
import { partialMessage } from './message-sets/message-writer.ts';

export interface OldFetchServices extends Pick<FetchServices, 'clock' | 'timeBudget' | 'fetchMaxBytes'> {
  readonly topicSettings: { of(topic: string): TopicConfig };
  readonly readBuffers?: BufferPool | undefined;
}

type FetchHandler = Handler<typeof fetchRequest, typeof fetchResponse>;
type Response = InputOf<typeof fetchResponse>;
type PartitionResponse = NonNullable<NonNullable<Response['responses']>[number]['partitions']>[number];
type Topic = FetchRequest['topics'][number];

/** The progress of one requested partition. */
interface Read {
  readonly topic: Topic;
  readonly wanted: Topic['partitions'][number];
  /** The fetch offset, or the offset after the batches that had nothing to return. */
  offset: number;
  /** Whether it began to skip while the response was empty. It then had the first claim to the response's space. */
  isFirstInLine?: boolean;
}

const HANDLER_VERSION = 4;
const FIRST_VERSION_WITH_MAGIC_1 = 2;
const FIRST_VERSION_WITHOUT_PARTIAL_MESSAGES = 3;
/** Markers are skipped in reads of at least this size, however small the consumer's limit is. */
const SKIPPING_READ_SIZE = 16_384;

export function oldFetchHandler(handler: FetchHandler, services: OldFetchServices): FetchHandler {
  const dependencies = { ...services, handler, queue: new ConversionQueue(services.timeBudget) };
  return { ...handler, handle: (request, context) => new OldFetch(dependencies, request, context).run() };
}

type Dependencies = OldFetchServices & { readonly handler: FetchHandler; readonly queue: ConversionQueue };

class OldFetch {
  readonly #dependencies: Dependencies;
  readonly #request: FetchRequest;
  readonly #context: RequestContext;
  readonly #maxBytes: number;
  readonly #returnsPartialMessages: boolean;
  readonly #reads = new Map<string, Read>();
  /** The results so far, in the order of the handler's first response. */
  readonly #results = new Map<Read, PartitionResponse>();
  /** The partitions that must be read again before the response is sent. */
  #unfinished: Read[] = [];
  #size = 0;
  #hasError = false;
  #hasSkipped = false;
  #hasServedFirstInLine = false;

  constructor(dependencies: Dependencies, request: FetchRequest, context: RequestContext) {
    this.#dependencies = dependencies;
    this.#request = request;
    this.#context = context;
    this.#maxBytes = Math.min(request.maxBytes, dependencies.fetchMaxBytes());
    this.#returnsPartialMessages = context.apiVersion < FIRST_VERSION_WITHOUT_PARTIAL_MESSAGES;
    for (const topic of request.topics) {
      for (const wanted of topic.partitions) {
        this.#reads.set(`${wanted.partition} ${topic.topic}`, { topic, wanted, offset: wanted.fetchOffset });
      }
    }
  }

  async run(): Promise<Response> {
    const { clock } = this.#dependencies;
    let waitMs = this.#request.maxWaitMs;
    const deadlineMs = clock.monotonicMs() + waitMs;
    do {
      this.#hasSkipped = false;
      this.#unfinished = [];
      await this.#read([...this.#reads.values()], waitMs);
      // The list grows during the loop.
      for (const read of this.#unfinished)
        if (this.#mayReadMore && this.#hasSpaceFor(read)) await this.#read([read], 0);
      waitMs = Math.ceil(deadlineMs - clock.monotonicMs());
    } while (this.#hasSkipped && this.#size === 0 && !this.#hasError && waitMs > 0 && this.#mayReadMore);

    const responses: { topic: string; partitions: PartitionResponse[] }[] = [];
    for (const [{ topic, wanted }, stored] of this.#results) {
      // No message can move a redirected consumer to the end of an emptied log, so it is told that it is at the end.
      const isEmptied = stored.errorCode === 0 && stored.logStartOffset === stored.highWatermark;
      const result = isEmptied
        ? { ...stored, highWatermark: Math.min(wanted.fetchOffset, stored.highWatermark!) }
        : stored;
      const last = responses.at(-1);
      if (last?.topic === topic.topic) last.partitions.push(result);
      else responses.push({ topic: topic.topic, partitions: [result] });
    }
    return { responses };
  }

  /** One partition that was first in line may exceed the limit, or busy partitions could keep it at a marker for ever. */
  #hasSpaceFor(read: Read): boolean {
    return (
      this.#size === 0 || this.#size < this.#maxBytes || (read.isFirstInLine === true && !this.#hasServedFirstInLine)
    );
  }

  get #mayReadMore(): boolean {
    const { usage, connection } = this.#context;
    return usage.throttleTimeMs === 0 && connection.hasClientLeft !== true;
  }

  async #read(reads: readonly Read[], maxWaitMs: number): Promise<void> {
    const { handler, queue } = this.#dependencies;
    const { usage } = this.#context;
    const topics = reads.map(({ topic, wanted, offset }) => {
      const limit = wanted.partitionMaxBytes;
      const partitionMaxBytes = offset === wanted.fetchOffset ? limit : Math.max(limit, SKIPPING_READ_SIZE);
      return { ...topic, partitions: [{ ...wanted, fetchOffset: offset, partitionMaxBytes }] };
    });
    const freeBytes = this.#maxBytes - this.#size;
    const maxBytes = this.#hasSkipped ? Math.max(freeBytes, SKIPPING_READ_SIZE) : freeBytes;
    // The handler would charge the request's time before the conversion. Dispatch charges it at the end instead.
    usage.timeCharged = true;
    const response = await handler.handle(
      { ...this.#request, topics, maxWaitMs, maxBytes },
      { ...this.#context, apiVersion: HANDLER_VERSION },
    );
    usage.timeCharged = false;
    const stored = response?.responses ?? [];
    const size = stored
      .flatMap(({ partitions = [] }) => partitions)
      .reduce((sum, { records }) => sum + (records?.length ?? 0), 0);
    await queue.run(this.#convertAll(stored), usage, size);
  }

  *#convertAll(topics: NonNullable<Response['responses']>): Steps<void> {
    let followsData = false;
    for (const { topic, partitions = [] } of topics) {
      for (const stored of partitions) {
        const read = this.#reads.get(`${stored.partitionIndex} ${topic}`)!; // The handler returns what was requested.
        const records = stored.records ?? noRecords;
        const result = stored.errorCode === 0 ? yield* this.#convert(read, stored) : stored;
        this.#dependencies.readBuffers?.give(records);
        this.#results.set(read, result);
        this.#size += result.records?.length ?? 0;
        this.#hasError ||= result.errorCode !== 0;
        // The handler may also have passed over this partition in favour of one that had only markers.
        const wasPassedOver = followsData && records.length === 0 && read.offset < (result.highWatermark ?? -1);
        if (wasPassedOver && result.errorCode === 0 && (this.#returnsPartialMessages || this.#size === 0))
          this.#unfinished.push(read);
        followsData ||= records.length > 0;
        yield;
      }
    }
  }

  *#convert(read: Read, stored: PartitionResponse): Steps<PartitionResponse> {
    const { partition, partitionMaxBytes } = read.wanted;
    const config = this.#dependencies.topicSettings.of(read.topic.topic);
    if (config.compressionType === 'zstd') return failed(partition, 'UNSUPPORTED_COMPRESSION_TYPE');
    if (config.refusesDownConversion && this.#request.replicaId < 0) return failed(partition, 'UNSUPPORTED_VERSION');
    const records = stored.records ?? noRecords;
    if (records.length === 0 || !this.#hasSpaceFor(read)) return { ...stored, records: noRecords };
    try {
      const converted = yield* downConvert(records, {
        magic: this.#context.apiVersion < FIRST_VERSION_WITH_MAGIC_1 ? 0 : 1,
        fetchOffset: read.offset,
        maxBytes: Math.min(partitionMaxBytes, this.#maxBytes - this.#size),
        firstBatchSizeMax: this.#returnsPartialMessages ? partitionMaxBytes : Number.POSITIVE_INFINITY,
      });
      if (converted.kind !== 'skipped' && read.isFirstInLine === true) this.#hasServedFirstInLine = true;
      if (converted.kind === 'messages') return { ...stored, records: converted.messages };
      if (converted.kind === 'oversized') return { ...stored, records: partialMessage(partitionMaxBytes) };
      this.#skip(read, converted.nextOffset, stored);
      return { ...stored, records: noRecords };
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      if (error.kind === 'unknown-compression') return failed(partition, 'UNSUPPORTED_COMPRESSION_TYPE');
      return failed(partition, error.kind === 'too-large' ? 'MESSAGE_TOO_LARGE' : 'CORRUPT_MESSAGE');
    }
  }

  #skip(read: Read, nextOffset: number, { highWatermark = -1 }: PartitionResponse): void {
    // A follower's fetch offset tells the leader what the follower has, so it must stay as it is.
    if (this.#request.replicaId >= 0 || nextOffset <= read.offset) return;
    read.offset = nextOffset;
    read.isFirstInLine ??= this.#size === 0;
    this.#hasSkipped = true;
    if (nextOffset < highWatermark) this.#unfinished.push(read);
  }
}

function failed(partitionIndex: number, error: ErrorName): PartitionResponse {
  return { partitionIndex, errorCode: errorCode(error), highWatermark: -1, records: noRecords };
}
