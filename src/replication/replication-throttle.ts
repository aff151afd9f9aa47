/**
 * Limits the replication rate of replicas that are not in the ISR (KIP-73), so that reassignments leave bandwidth for
 * clients. A broker has one throttle for what it fetches as a follower and one for what it serves as a leader. Only the
 * replicas listed in the topic's config are throttled. The config is either `*` or a list of `partition:broker` pairs.
 */

import type { TopicPartition } from '../base/topic-partition.ts';
import { SampledRate } from '../metrics/sampled-rate.ts';

export interface ReplicationThrottleOptions {
  readonly brokerId: number;
  /** `leader.replication.throttled.rate` or `follower.replication.throttled.rate`, in bytes per second. */
  readonly bytesPerSecond: () => number;
  /** Returns the topic's list of throttled leader or follower replicas, or undefined if that config is not set. */
  readonly throttledReplicas: (topic: string) => string | undefined;
  readonly window: { readonly sampleCount: number; readonly sampleMs: number };
  readonly nowMs: () => number;
}

export class ReplicationThrottle {
  readonly #options: ReplicationThrottleOptions;
  readonly #rate: SampledRate;
  /**
   * Caches the parsed lists of throttled replicas, keyed by the config value. The cache stays small, because these
   * configs are set only during reassignments.
   */
  readonly #partitionsOf = new Map<string, ReadonlySet<number>>();

  constructor(options: ReplicationThrottleOptions) {
    this.#options = options;
    this.#rate = new SampledRate({ ...options.window, elapsedOnly: true });
  }

  /** Whether the partition is throttled and the recent rate exceeds the limit. */
  isOverLimit(partition: TopicPartition): boolean {
    const { bytesPerSecond, nowMs } = this.#options;
    const limit = bytesPerSecond();
    // Usually there is no limit, so check that first and skip the config lookups for thousands of topics.
    return limit !== Number.POSITIVE_INFINITY && this.#isThrottled(partition) && this.#rate.rate(nowMs()) > limit;
  }

  /**
   * Counts the fixed overhead of a fetch response to a follower, even if the response is empty, as Apache Kafka does.
   * With a limit of a few bytes per second, empty responses alone therefore keep the rate above the limit.
   */
  responded(): void {
    this.#rate.record(RESPONSE_BYTES, this.#options.nowMs());
  }

  /** Counts the bytes that a leader sends for one partition of a fetch response. */
  sent(partition: TopicPartition, bytes: number): void {
    this.copied(partition, bytes + RESPONSE_PARTITION_BYTES);
  }

  copied(partition: TopicPartition, bytes: number): void {
    if (this.#isThrottled(partition)) this.#rate.record(bytes, this.#options.nowMs());
  }

  #isThrottled({ topic, partition }: TopicPartition): boolean {
    const text = this.#options.throttledReplicas(topic);
    if (text === undefined || text === '') return false;
    if (text.trim() === '*') return true;
    let partitions = this.#partitionsOf.get(text);
    if (partitions === undefined) {
      partitions = partitionsOn(this.#options.brokerId, text);
      if (this.#partitionsOf.size >= TEXTS_MAX) this.#partitionsOf.clear();
      this.#partitionsOf.set(text, partitions);
    }
    return partitions.has(partition);
  }
}

const TEXTS_MAX = 1000;
/** The encoded size of an empty Fetch v17 response. The next constant is the overhead that each partition adds. */
const RESPONSE_BYTES = 16;
const RESPONSE_PARTITION_BYTES = 57;

/** Parses a list of `partition:broker` pairs such as `0:1,1:2`, and returns the partitions on `brokerId`. */
function partitionsOn(brokerId: number, text: string): ReadonlySet<number> {
  const partitions = new Set<number>();
  for (const pair of text.split(',')) {
    const [partition, broker] = pair.split(':').map((number) => Number(number.trim()));
    if (broker === brokerId && partition !== undefined) partitions.add(partition);
  }
  return partitions;
}
