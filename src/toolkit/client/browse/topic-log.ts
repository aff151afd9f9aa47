/**
 * One call's access to the partitions of a topic. A partition that cannot be read yields null after a short wait at
 * most, so that the other partitions are still shown.
 */

import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import type { SliceBudget } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { errorCode, errorName } from '../../../wire/errors.ts';
import { describeProducersRequest, describeProducersResponse } from '../../../wire/schema/describe-producers.ts';
import { TestkitError } from '../../public/errors.ts';
import { nullIfFailed } from '../batches.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import {
  EARLIEST,
  LATEST,
  type LocatedPartition,
  type LogRange,
  MAX_TIMESTAMP,
  partitionsOf,
  sendListOffsets,
} from '../log-offsets.ts';
import { type FetchedPartition, type Isolation, readError, sendFetch } from '../records/partition-requests.ts';
import { unknownPartition } from '../records/target-topics.ts';
import { assertSuccess, isRetriable, requestError } from '../request-errors.ts';
import { RecordDecoder } from '../schemas/record-decoder.ts';
import { LEADER_TIMEOUT_MS, leaderOffsets, nullIfRetriable } from './leader-offsets.ts';

/** A Kafka request needs several event-loop iterations, and waits for one slice of a search in each. */
const SLICE_MS = 2;
/** The pauses before the retries of one call. They cover a new topic or a leader change, but not a failover. */
const RETRY_PAUSES_MS = [0, 10, 40, 150];
const THROTTLE_PAUSE_MAX_MS = 1000;

export interface FetchLimits {
  /** The limit for each partition. The first batch of a response is complete even if it is larger. */
  readonly maxBytes: number;
  readonly isolation?: Isolation;
}

/** The record with the latest timestamp of a partition. */
export interface Peak {
  readonly offset: number;
  readonly timestamp: number;
}

export class TopicLog {
  readonly session: ClientSession;
  readonly name: string;
  readonly id: string;
  readonly budget: SliceBudget;
  /** Its steps run with `budget`. */
  readonly decoder: RecordDecoder;
  readonly #metadata: TopicMetadata;
  readonly #unreachable = new Set<number>();
  #located: readonly LocatedPartition[];
  #retryCount = 0;

  private constructor(session: ClientSession, name: string, metadata: TopicMetadata) {
    this.session = session;
    this.name = name;
    this.id = metadata.topicId;
    this.decoder = new RecordDecoder(session);
    this.budget = this.decoder.withLookups(timeSlices(session, SLICE_MS));
    this.#metadata = metadata;
    this.#located = partitionsOf(metadata);
  }

  static async open(session: ClientSession, name: string): Promise<TopicLog> {
    const { client } = session;
    const metadata = await client.retrying(() => client.topic(name));
    // An empty topic is never fetched from, so the brokers would not refuse it.
    if (session.permissions?.().allows('READ', 'TOPIC', name) === false) {
      throw requestError(`read topic ${quoted(name)}`, 'TOPIC_AUTHORIZATION_FAILED');
    }
    return new TopicLog(session, name, metadata);
  }

  /** Returns the given partition, or else all of them. */
  partitions(only: number | undefined): number[] {
    if (only === undefined) return this.#located.map(({ partition }) => partition);
    if (only < this.#located.length) return [only];
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', unknownPartition(this.#metadata, only));
  }

  /** Omits the partitions that are unavailable. */
  async ranges(partitions: readonly number[]): Promise<Map<number, LogRange>> {
    // The start is read first, so that it cannot have passed the end that is read.
    const starts = await this.offsets(partitions, EARLIEST);
    const ends = await this.offsets([...starts.keys()], LATEST);
    return new Map(
      [...ends].map(([partition, endOffset]) => [partition, { startOffset: starts.get(partition)!, endOffset }]),
    );
  }

  /** Omits the partitions that are unavailable. */
  async offsets(partitions: readonly number[], timestamp: number, isolation?: Isolation): Promise<Map<number, number>> {
    const found = new Map<number, number>();
    const missing = () => partitions.filter((each) => !found.has(each) && this.#leaderOf(each) !== null);
    do {
      const located = missing().map((partition) => this.#located[partition]!);
      const { offsets, unreachable } = await leaderOffsets(this.session.client, located, timestamp, isolation);
      for (const [{ partition }, offset] of offsets) found.set(partition, offset);
      for (const leader of unreachable) this.#unreachable.add(leader);
    } while (missing().length > 0 && (await this.#prepareRetry()));
    return found;
  }

  /** The peaks only improve the order of a page, so a partition whose lookup fails is omitted. */
  async peaks(partitions: readonly number[]): Promise<Map<number, Peak>> {
    const query = { timestamp: MAX_TIMESTAMP, isolation: 'read_uncommitted', timeoutMs: LEADER_TIMEOUT_MS } as const;
    const located = partitions.map((partition) => this.#located[partition]!);
    const requests = [...Map.groupBy(located, ({ partition }) => this.#leaderOf(partition))].map(([leader, led]) =>
      leader === null ? null : sendListOffsets(this.session.client, leader, led, query).catch(nullIfFailed),
    );
    const found = (await Promise.all(requests)).flatMap((results) => results ?? []);
    return new Map(found.filter(({ errorCode }) => errorCode === 0).map((peak) => [peak.located.partition, peak]));
  }

  /** Fetches from one partition. The result has no error, or else OFFSET_OUT_OF_RANGE. */
  async fetch(partition: number, offset: number, limits: FetchLimits): Promise<FetchedPartition | null> {
    do {
      const [fetched] = await this.fetchAll(new Map([[partition, offset]]), limits);
      if (fetched === undefined) return null;
      if (fetched.errorCode === 0 || errorName(fetched.errorCode) === 'OFFSET_OUT_OF_RANGE') return fetched;
      const error = readError(this.#metadata, partition, fetched.errorCode);
      if (!isRetriable(error)) throw error;
    } while (await this.#prepareRetry());
    return null;
  }

  /** Sends one request to each leader. The result may have errors, and omits the partitions without a reachable leader. */
  async fetchAll(offsets: ReadonlyMap<number, number>, limits: FetchLimits): Promise<FetchedPartition[]> {
    if (this.budget.isSpent()) await this.budget.nextIteration();
    const requests = [...Map.groupBy(offsets, ([partition]) => this.#leaderOf(partition))].map(([leader, led]) =>
      leader === null ? [] : this.#fetchFrom(leader, led, limits),
    );
    return (await Promise.all(requests)).flat();
  }

  /** Returns the first offset of each open transaction by producer ID, or null if the partition is unavailable. */
  async openTransactions(partition: number): Promise<Map<number, number> | null> {
    const leader = this.#leaderOf(partition);
    if (leader === null) return null;
    const exchange = { request: describeProducersRequest, response: describeProducersResponse };
    const body = { topics: [{ name: this.name, partitionIndexes: [partition] }] };
    const request = this.session.client.send(leader, exchange, { body, timeoutMs: LEADER_TIMEOUT_MS });
    const result = (await nullIfRetriable(request))?.body.topics[0]?.partitions[0];
    if (result?.errorCode !== 0) return null;
    const open = result.activeProducers.filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0);
    return new Map(open.map(({ producerId, currentTxnStartOffset }) => [producerId, currentTxnStartOffset]));
  }

  recreated(): TestkitError {
    const message = `Topic ${quoted(this.name)} was deleted and created again. Start from its newest records.`;
    return new TestkitError('OTTLA_NOT_FOUND', message, { kafkaError: 'UNKNOWN_TOPIC_ID' });
  }

  async #fetchFrom(
    leader: number,
    offsets: readonly (readonly [number, number])[],
    { maxBytes, isolation = 'read_uncommitted' }: FetchLimits,
  ): Promise<readonly FetchedPartition[]> {
    const query = {
      topics: [{ topic: this.name, topicId: this.id, offsets }],
      isolation,
      maxBytes: maxBytes * offsets.length,
      partitionMaxBytes: maxBytes,
      timeoutMs: LEADER_TIMEOUT_MS,
    };
    for (;;) {
      const response = await nullIfRetriable(sendFetch(this.session.client, leader, query));
      if (response === null) {
        this.#unreachable.add(leader);
        return [];
      }
      assertSuccess(`read topic ${quoted(this.name)}`, response);
      if (response.throttleTimeMs === 0)
        return withDeletions(response.responses[0]?.partitions ?? [], new Map(offsets));
      // A response that exceeds the caller's quota has no records.
      await pause(this.session, Math.min(response.throttleTimeMs, THROTTLE_PAUSE_MAX_MS));
    }
  }

  #leaderOf(partition: number): number | null {
    const leader = this.#located[partition]?.leader ?? null;
    return leader === null || this.#unreachable.has(leader) ? null : leader;
  }

  /** Waits and refreshes the leaders. Returns false if the call has used up its retries. */
  async #prepareRetry(): Promise<boolean> {
    const pauseMs = RETRY_PAUSES_MS[this.#retryCount++];
    if (pauseMs === undefined) return false;
    await pause(this.session, pauseMs);
    const metadata = await this.session.client.topic(this.name);
    if (metadata.topicId !== this.id) throw this.recreated();
    this.#located = partitionsOf(metadata);
    return true;
  }
}

/** After a reset or `emptyTopic`, Ottla returns later records for a deleted offset. A scan needs Kafka's error instead. */
function withDeletions(
  partitions: readonly FetchedPartition[],
  offsets: ReadonlyMap<number, number>,
): FetchedPartition[] {
  return partitions.map((fetched) =>
    fetched.errorCode === 0 && offsets.get(fetched.partitionIndex)! < fetched.logStartOffset
      ? { ...fetched, errorCode: errorCode('OFFSET_OUT_OF_RANGE'), records: null }
      : fetched,
  );
}
