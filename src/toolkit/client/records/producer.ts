/**
 * An idempotent producer. Each partition has one batch in flight, and a retry repeats its sequence number, so a leader
 * change neither duplicates nor reorders records. A write is not atomic: if it fails, the error says what became of each
 * record.
 */

import { blame } from '../../../base/blame.ts';
import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { errorName } from '../../../wire/errors.ts';
import { type CompressionType, incrementSequence, NO_SEQUENCE } from '../../../wire/records/record-batch.ts';
import { buildBatch } from '../../../wire/records/records.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../../wire/schema/init-producer-id.ts';
import { type ProduceResponse, produceRequest, produceResponse } from '../../../wire/schema/produce.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordPosition } from '../../public/records.ts';
import type { Partitioner } from '../../public/schemas.ts';
import type { ClientSession } from '../client-session.ts';
import { fullDisks } from '../full-disks.ts';
import {
  assertSuccess,
  FullDiskError,
  isRetriable,
  isStorageError,
  partitionError,
  requestError,
} from '../request-errors.ts';
import { STORAGE_RETRY_MS } from '../retry-times.ts';
import { type PlannedBatch, planBatches, recordInput } from './batch-plan.ts';
import { compressedBatch } from './compressed-batch.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { FailedWriteError, type Fate } from './failed-write.ts';
import { IdleProducers, type ProducerIdentity } from './idle-producers.ts';
import { KeyPlacer, type PlacedRecords } from './key-placer.ts';
import { type TargetTopic, targetTopics } from './target-topics.ts';

export interface TopicRecords {
  readonly topic: string;
  readonly records: readonly EncodedRecord[];
  /** Names the record at an index in error messages, as in "line 3". The default is "records[2]". */
  readonly nameOf?: (index: number) => string;
}

export interface WriteOptions {
  readonly compression?: CompressionType | undefined;
  /** Distributes the records that have neither a key nor a partition round-robin. */
  readonly spread?: boolean | undefined;
  /** By default, a `KeyPlacer` follows the keys that the topic has. */
  readonly partitioner?: Partitioner | undefined;
  /** With 1, the leader does not wait for its followers. Defaults to -1, which stands for all in-sync replicas. */
  readonly acks?: -1 | 1;
  /** If false, batches have no producer ID, so a retry may duplicate them. */
  readonly isIdempotent?: boolean;
  /** The writes are parts of one long input, so they share their lookups of a topic for a short time. */
  readonly isStreaming?: boolean;
  /** A write resolves with no positions, which saves an object for each record. */
  readonly omitsPositions?: boolean;
}

/** Writes records that have been checked, and resolves with their positions. It may be called once. */
export type PreparedWrite = () => Promise<RecordPosition[][]>;

/** The batches that one partition has yet to acknowledge. */
interface Queue {
  readonly input: TopicRecords;
  readonly topicId: string;
  readonly partition: number;
  readonly batchBytesMax: number | null;
  readonly batches: PlannedBatch[];
  /** The positions of all of the topic's records, by their index in the input, unless they are omitted. */
  readonly positions: RecordPosition[];
  leaderId: number;
  sequence: number;
}

interface Write {
  readonly nowMs: number;
  readonly budget: SliceBudget;
  readonly identity: ProducerIdentity;
  acknowledged: number;
  /** The queues whose first batch a leader may have appended without acknowledging it. */
  readonly inDoubt: Set<Queue>;
}

type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number];

const REQUEST_BYTES = 8 * 1024 * 1024;
/** This is short, so that a write to a leader that was cut off from its followers soon moves to the next leader. */
const REPLICATION_TIMEOUT_MS = 3000;
const TARGET_AGE_MAX_MS = 500;
/** After a smaller write the input is probably idle, and its source may change the topic before the next record. */
const STREAMING_RECORDS_MIN = 100;
const ACKS_ALL = -1;
/** A leader may have appended a batch before it returns one of these. */
const ERRORS_AFTER_APPEND = [
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NOT_LEADER_OR_FOLLOWER',
  'KAFKA_STORAGE_ERROR',
  'NETWORK_EXCEPTION',
  'UNKNOWN_SERVER_ERROR',
];
/** Ottla checks for space before it appends, and only the message tells that from another KAFKA_STORAGE_ERROR. */
const NO_SPACE_REFUSAL = /^ENOSPC: (only|a fault)|memory limit/;
const NO_IDENTITY: ProducerIdentity = { producerId: -1, producerEpoch: -1 };

/** Writes records to a topic, and resolves with their positions in the order of the input. */
export function produceRecords(
  session: ClientSession,
  topic: string,
  records: readonly EncodedRecord[],
  options?: WriteOptions,
): Promise<RecordPosition[]> {
  return new Producer(session, options).send({ topic, records });
}

/** Reuses its producer ID for later writes. */
export class Producer {
  readonly #session: ClientSession;
  readonly #idle: IdleProducers;
  readonly #compression: CompressionType;
  readonly #spreads: boolean;
  readonly #partitioner: Partitioner | undefined;
  readonly #placers = new Map<string, KeyPlacer>();
  readonly #acks: number;
  readonly #isIdempotent: boolean;
  readonly #isStreaming: boolean;
  readonly #omitsPositions: boolean;
  #recent: { readonly names: string; readonly topics: TargetTopic[]; readonly expiryMs: number } | null = null;

  constructor(session: ClientSession, options: WriteOptions = {}) {
    const { compression = 'none', spread = false, partitioner, acks = ACKS_ALL, isIdempotent = true } = options;
    this.#acks = acks;
    this.#isIdempotent = isIdempotent;
    this.#isStreaming = options.isStreaming === true;
    this.#omitsPositions = options.omitsPositions === true;
    this.#session = session;
    this.#compression = compression;
    this.#spreads = spread || partitioner === 'random';
    this.#partitioner = partitioner;
    this.#idle = session.idleProducers?.() ?? new IdleProducers();
  }

  async send(input: TopicRecords): Promise<RecordPosition[]> {
    return (await this.sendAll([input]))[0]!;
  }

  /** Writes to several distinct topics with shared requests. Every record is checked before the first is written. */
  async sendAll(inputs: readonly TopicRecords[]): Promise<RecordPosition[][]> {
    return (await this.prepare(inputs))();
  }

  /** Rejects for a record that its topic does not accept, and writes nothing. */
  async prepare(inputs: readonly TopicRecords[]): Promise<PreparedWrite> {
    const budget = timeSlices(this.#session);
    const positions = inputs.map(({ records }) => new Array<RecordPosition>(this.#omitsPositions ? 0 : records.length));
    const queues = await this.#plan(inputs, positions, budget);
    return async () => {
      if (queues.length > 0) await this.#write(inputs, queues, budget);
      return positions;
    };
  }

  async #write(inputs: readonly TopicRecords[], planned: Queue[], budget: SliceBudget): Promise<void> {
    const { clock } = this.#session;
    let queues = planned;
    const inDoubt = new Set<Queue>();
    let write: Write;
    try {
      const identity = this.#isIdempotent ? (this.#idle.take() ?? (await this.#newIdentity(inputs))) : NO_IDENTITY;
      write = { budget, identity, nowMs: clock.nowMs(), acknowledged: 0, inDoubt };
      while (queues.length > 0) {
        await this.#sendFirstBatches(queues, write);
        queues = queues.filter(({ batches }) => batches.length > 0);
        if (queues.length > 0 && budget.isSpent()) await budget.nextIteration();
      }
    } catch (error) {
      throw error instanceof TestkitError ? failedWrite(error, { inputs, queues, inDoubt }) : error;
    }
    if (write.acknowledged < STREAMING_RECORDS_MIN) this.#recent = null;
    // A failed write may still have requests in flight, so its ID is not reused.
    if (this.#isIdempotent) this.#idle.release(write.identity);
  }

  /** Returns the topics as the next write sees them. */
  async targets(names: readonly string[]): Promise<TargetTopic[]> {
    const nowMs = this.#session.clock.monotonicMs();
    if (this.#recent?.names === names.join() && nowMs < this.#recent.expiryMs) return this.#recent.topics;
    const topics = await targetTopics(this.#session, names);
    if (this.#isStreaming) this.#recent = { names: names.join(), topics, expiryMs: nowMs + TARGET_AGE_MAX_MS };
    return topics;
  }

  async #plan(inputs: readonly TopicRecords[], positions: RecordPosition[][], budget: SliceBudget): Promise<Queue[]> {
    if (inputs.length === 0) return [];
    const names = inputs.map(({ topic }) => topic);
    const queues: Queue[] = [];
    for (const [index, topic] of (await this.targets(names)).entries()) {
      const input = inputs[index]!;
      const { topicId, partitions } = topic.metadata;
      const { batchBytesMax } = topic;
      const nextPartition = this.#spreads ? await this.#idle.roundRobin.of(this.#session.client, topic) : null;
      const { records, partitioner } = await this.#place(topic, input.records);
      const options = {
        nameOf: input.nameOf ?? nameByIndex,
        compression: this.#compression,
        partitioner,
        nextPartition,
      };
      const planned = async () => runTimeSliced(planBatches(topic, records, options), budget);
      const plan = await planned().catch((error: unknown) => {
        throw blame(error, `topics/${input.topic}`);
      });
      for (const { partitionIndex: partition, leaderId } of partitions) {
        const batches = plan.get(partition);
        if (batches === undefined) continue;
        queues.push({
          input,
          topicId,
          partition,
          batchBytesMax,
          batches,
          leaderId,
          sequence: 0,
          positions: positions[index]!,
        });
      }
    }
    return queues;
  }

  async #place({ name, metadata }: TargetTopic, records: readonly EncodedRecord[]): Promise<PlacedRecords> {
    if (this.#partitioner !== undefined) return { records, partitioner: this.#partitioner };
    return this.#placers.getOrInsertComputed(name, () => new KeyPlacer(this.#session)).place(metadata, records);
  }

  #newIdentity(inputs: readonly TopicRecords[]): Promise<ProducerIdentity> {
    const { client } = this.#session;
    return client.retrying(async () => {
      const { body } = await client.sendToAny(
        { request: initProducerIdRequest, response: initProducerIdResponse },
        { versions: { min: 0, max: 5 }, body: { transactionalId: null, transactionTimeoutMs: 0 } },
      );
      // The broker refuses a producer id to a caller that may not write to any topic.
      if (errorName(body.errorCode) === 'CLUSTER_AUTHORIZATION_FAILED') {
        throw requestError(`write to topic ${quoted(inputs[0]!.topic)}`, 'TOPIC_AUTHORIZATION_FAILED');
      }
      assertSuccess('get a producer id', body);
      return { producerId: body.producerId, producerEpoch: body.producerEpoch };
    });
  }

  /** Sends the first batch of as many queues as fit in REQUEST_BYTES, until all of these are acknowledged. */
  async #sendFirstBatches(queues: readonly Queue[], write: Write): Promise<void> {
    const pending = new Map<Queue, Buffer>();
    let bytes = 0;
    for (const queue of queues) {
      bytes += queue.batches[0]!.bytes;
      if (pending.size > 0 && bytes > REQUEST_BYTES) break;
      if (pending.size > 0 && write.budget.isSpent()) await write.budget.nextIteration();
      pending.set(queue, await runTimeSliced(this.#build(queue, write), write.budget));
    }
    let attempts = 0;
    const { client, clock } = this.#session;
    let storageDeadlineMs: number | undefined;
    // An attempt returns the failure that must not be retried although its Kafka error is retriable.
    const final = await client.retrying(async () => {
      if (attempts++ > 0) await this.#findLeaders(queues);
      const leaderIds = new Set([...pending.keys()].map(({ leaderId }) => leaderId));
      const failures = (await Promise.all([...leaderIds].map((id) => this.#sendTo(id, pending, write)))).flat();
      if (failures.length === 0) return null;
      const storage = failures.find(isStorageError) as TestkitError | undefined;
      if (storage !== undefined) {
        storageDeadlineMs ??= clock.monotonicMs() + STORAGE_RETRY_MS;
        const isLate = clock.monotonicMs() > storageDeadlineMs;
        // Only a client inside a broker can check cheaply enough to do so at once.
        const disks = isLate || client.insight?.home ? await fullDisks(client) : null;
        if (disks !== null) return new FullDiskError(storage, disks.sentences);
        if (isLate) return storage;
      }
      throw failures.find((failure) => !isRetriable(failure)) ?? failures[0];
    });
    if (final !== null) throw final;
  }

  *#build(queue: Queue, { identity, nowMs }: Write): Steps<Buffer> {
    const records = queue.batches[0]!.indexes.map((index) => recordInput(queue.input.records[index]!));
    const baseSequence = this.#isIdempotent ? queue.sequence : NO_SEQUENCE;
    queue.sequence = incrementSequence(queue.sequence, records.length);
    const plain = buildBatch({ ...identity, baseSequence, nowMs, records });
    const compressed = yield* compressedBatch(plain, this.#compression);
    // Compression makes random data larger, which can push a full batch over the limit.
    return queue.batchBytesMax !== null && compressed.length > queue.batchBytesMax ? plain : compressed;
  }

  async #findLeaders(queues: readonly Queue[]): Promise<void> {
    this.#recent = null;
    const { topics } = await this.#session.client.metadata([...new Set(queues.map(({ input }) => input.topic))]);
    for (const queue of queues) {
      const topic = topics.find(({ name }) => name === queue.input.topic);
      if (
        topic === undefined ||
        errorName(topic.errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION' ||
        (topic.errorCode === 0 && topic.topicId !== queue.topicId)
      ) {
        throw new TestkitError('OTTLA_NOT_FOUND', `Topic ${quoted(queue.input.topic)} was deleted during the write.`);
      }
      queue.leaderId =
        topic.partitions.find(({ partitionIndex }) => partitionIndex === queue.partition)?.leaderId ?? -1;
    }
  }

  /** Sends one leader its pending batches, removes those that it acknowledges, and returns the failures. */
  async #sendTo(leaderId: number, pending: Map<Queue, Buffer>, write: Write): Promise<unknown[]> {
    const queues = [...pending.keys()].filter((queue) => queue.leaderId === leaderId);
    if (leaderId < 0) return [partitionError(actionOn(queues[0]!), 'LEADER_NOT_AVAILABLE')];
    const byTopic = new Map<string, Map<number, Queue>>();
    for (const queue of queues) {
      const { topic } = queue.input;
      byTopic.getOrInsertComputed(topic, () => new Map()).set(queue.partition, queue);
    }
    const topicData = [...byTopic].map(([name, partitions]) => ({
      name,
      partitionData: [...partitions].map(([index, queue]) => ({ index, records: pending.get(queue)! })),
    }));
    let response: ProduceResponse;
    const wasCertain = new Set(queues.filter((queue) => !write.inDoubt.has(queue)));
    try {
      // The body is built only when a connection is ready for it.
      const body = () => {
        for (const queue of queues) write.inDoubt.add(queue);
        return { acks: this.#acks, timeoutMs: REPLICATION_TIMEOUT_MS, topicData };
      };
      const exchange = { request: produceRequest, response: produceResponse };
      // Version 13 identifies topics by id, which older brokers do not report.
      response = (await this.#session.client.send(leaderId, exchange, { versions: { min: 3, max: 12 }, body })).body;
    } catch (error) {
      return [error];
    }
    const results = new Map(
      response.responses.flatMap(({ name, partitionResponses }) =>
        partitionResponses.map((each) => [`${name} ${each.index}`, each] as const),
      ),
    );
    return queues.flatMap((queue) => {
      const result = results.get(`${queue.input.topic} ${queue.partition}`);
      if (wasCertain.has(queue) && result !== undefined && isRefusal(result)) write.inDoubt.delete(queue);
      if (result?.errorCode !== 0) return [failureOf(queue, result)];
      write.inDoubt.delete(queue);
      pending.delete(queue);
      acknowledge(queue, result, write);
      return [];
    });
  }
}

/** Whether a failure shows that the leader has not appended the batch. */
function isRefusal({ errorCode, errorMessage }: PartitionResponse): boolean {
  return !ERRORS_AFTER_APPEND.includes(errorName(errorCode)) || NO_SPACE_REFUSAL.test(errorMessage ?? '');
}

/** The queues hold the batches that have not been acknowledged. Several inputs count as one list. */
function failedWrite(
  error: TestkitError,
  { inputs, queues, inDoubt }: { inputs: readonly TopicRecords[]; queues: readonly Queue[]; inDoubt: Set<Queue> },
): FailedWriteError {
  const fates = new Map(inputs.map((input) => [input, input.records.map((): Fate => 'written')]));
  for (const queue of queues) {
    for (const [position, { indexes }] of queue.batches.entries()) {
      const fate = position === 0 && inDoubt.has(queue) ? 'uncertain' : 'unwritten';
      for (const index of indexes) fates.get(queue.input)![index] = fate;
    }
  }
  const nameOf = (position: number, [input, ...others] = inputs): string =>
    position < input!.records.length
      ? (input!.nameOf ?? nameByIndex)(position)
      : nameOf(position - input!.records.length, others);
  return new FailedWriteError(error, [...fates.values()].flat(), (position) => nameOf(position));
}

function nameByIndex(index: number): string {
  return `records[${index}]`;
}

function actionOn({ input, partition }: Queue): string {
  return `write to partition ${partition} of topic ${quoted(input.topic)}`;
}

function failureOf(queue: Queue, result: PartitionResponse | undefined): TestkitError {
  if (result === undefined) return partitionError(actionOn(queue), 'UNKNOWN_SERVER_ERROR');
  const [rejected] = result.recordErrors;
  const index = rejected && queue.batches[0]!.indexes[rejected.batchIndex];
  const action =
    index === undefined
      ? actionOn(queue)
      : `write ${(queue.input.nameOf ?? nameByIndex)(index)} to topic ${quoted(queue.input.topic)}`;
  const reason = rejected?.batchIndexErrorMessage ?? result.errorMessage;
  return blame(partitionError(action, errorName(result.errorCode), reason), `topics/${queue.input.topic}`);
}

function acknowledge(queue: Queue, { baseOffset, logAppendTimeMs }: PartitionResponse, write: Write): void {
  const { input, partition, positions } = queue;
  const { indexes } = queue.batches.shift()!;
  write.acknowledged += indexes.length;
  if (positions.length === 0) return;
  let offset = baseOffset;
  for (const index of indexes) {
    const timestamp = logAppendTimeMs === -1 ? (input.records[index]!.timestamp ?? write.nowMs) : logAppendTimeMs;
    positions[index] = { topic: input.topic, partition, offset: offset++, timestamp: Number(timestamp) };
  }
}
