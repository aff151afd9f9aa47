/**
 * Sends the leader's ISR changes to the controller. One AlterPartition request is in flight at a time, and changes that
 * arise meanwhile are batched into the next request, up to a size limit. A change whose outcome is unknown is retried.
 * Until the outcome is known, the change stays pending on the partition, and the partition treats every replica that
 * might be in the ISR as in sync.
 */

import type { Timer, TimerHandle } from '../base/clock.ts';
import type { BrokerEpoch } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import type { AlterPartitionRequest, AlterPartitionResponse } from '../wire/schema/alter-partition.ts';
import type { Partition } from './partition.ts';

type RequestedTopics = AlterPartitionRequest['topics'];
type RequestedPartition = RequestedTopics[number]['partitions'][number];
type ResponsePartition = AlterPartitionResponse['topics'][number]['partitions'][number];

export interface IsrChangesOptions {
  readonly brokerId: number;
  readonly brokerEpoch: () => BrokerEpoch;
  /** Sends the request to the active controller. Rejects if there is no response or the whole request fails. */
  readonly alterPartition: (topics: RequestedTopics) => Promise<AlterPartitionResponse['topics']>;
  readonly timer: Timer;
  readonly logger: Logger;
}

/** The maximum number of partitions in one request. A restarted broker may rejoin thousands of ISRs at once. */
const PARTITIONS_PER_REQUEST_MAX = 1000;
const RETRY_MS = 50;
const RECOVERED = 0;

/** After these errors, it is certain that the controller made no change and that an immediate retry would fail. */
const refusals: ReadonlySet<ErrorName> = new Set<ErrorName>(['INELIGIBLE_REPLICA', 'OPERATION_NOT_ATTEMPTED']);
/** These errors mean that this broker's metadata is stale. The change stays pending until newer metadata arrives. */
const outdated: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'FENCED_LEADER_EPOCH',
  'INVALID_UPDATE_VERSION',
  'INVALID_REQUEST',
  'NEW_LEADER_ELECTED',
]);

type ChangingPartition = Pick<
  Partition,
  | 'topic'
  | 'topicId'
  | 'partition'
  | 'pendingIsr'
  | 'leaderEpoch'
  | 'state'
  | 'follower'
  | 'isrChanged'
  | 'isrChangeRefused'
>;
interface WantedIsr {
  /** The proposed ISR. The change is obsolete once the partition's `pendingIsr` is a different array. */
  readonly isr: readonly number[];
  /**
   * The broker epochs at the time of the proposal. A follower may lose records when it restarts, so the controller must
   * reject a change that was based on an earlier incarnation (KIP-903).
   */
  readonly withEpochs: RequestedPartition['newIsrWithEpochs'];
}
type Wanted = ReadonlyMap<ChangingPartition, WantedIsr>;

export class IsrChanges {
  readonly #options: IsrChangesOptions;
  readonly #wanted = new Map<ChangingPartition, WantedIsr>();
  #inFlight = false;
  #retry: TimerHandle | null = null;
  #closed = false;

  constructor(options: IsrChangesOptions) {
    this.#options = options;
  }

  /** Queues an ISR change. `isr` must be the partition's `pendingIsr`. */
  propose(partition: ChangingPartition, isr: readonly number[]): void {
    const withEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: this.#epochOf(partition, brokerId) }));
    this.#wanted.set(partition, { isr, withEpochs });
    this.#sendNext();
  }

  close(): void {
    this.#closed = true;
    this.#retry?.cancel();
    this.#wanted.clear();
  }

  #sendNext(): void {
    if (this.#inFlight || this.#retry !== null || this.#closed) return;
    for (const [partition, { isr }] of this.#wanted) if (partition.pendingIsr !== isr) this.#wanted.delete(partition);
    if (this.#wanted.size === 0) return;
    const sent = new Map<ChangingPartition, WantedIsr>();
    for (const [partition, wanted] of this.#wanted) {
      if (sent.size === PARTITIONS_PER_REQUEST_MAX) break;
      sent.set(partition, wanted);
    }
    this.#inFlight = true;
    this.#options.alterPartition(this.#topicsOf(sent)).then(
      (topics) => {
        this.#inFlight = false;
        if (!this.#closed) this.#handleResponse(sent, topics);
      },
      (error: unknown) => {
        this.#inFlight = false;
        this.#options.logger.debug('AlterPartition request failed; retrying', { error: String(error) });
        this.#retryLater();
      },
    );
  }

  #handleResponse(sent: Wanted, topics: AlterPartitionResponse['topics']): void {
    const responses = new Map(
      topics.map(({ topicId, partitions }) => [
        topicId,
        new Map(partitions.map((partition) => [partition.partitionIndex, partition])),
      ]),
    );
    const outcomes = new OutcomeLog();
    let again = false;
    for (const [partition, wanted] of sent) {
      const { isr } = wanted;
      if (partition.pendingIsr !== isr) continue;
      const response = responses.get(partition.topicId)?.get(partition.partition);
      this.#wanted.delete(partition);
      if (response !== undefined && this.#applyResponse(partition, isr, response, outcomes)) continue;
      again = true;
      // Put the change back in the queue, after the changes that have not been sent yet.
      this.#wanted.set(partition, wanted);
    }
    outcomes.log(this.#options.logger);
    if (again) this.#retryLater();
    else this.#sendNext();
  }

  /** Applies the response for one partition. Returns false if the change must be retried. */
  #applyResponse(
    partition: ChangingPartition,
    isr: readonly number[],
    response: ResponsePartition,
    outcomes: OutcomeLog,
  ): boolean {
    const error = errorName(response.errorCode);
    if (error === 'NONE') {
      const { leaderId: leader, leaderEpoch, partitionEpoch } = response;
      outcomes.add(partition, 'the in-sync replicas changed', { isr: response.isr });
      partition.isrChanged({ leader, leaderEpoch, partitionEpoch, isr: response.isr });
      return true;
    }
    if (!refusals.has(error) && !outdated.has(error)) return false;
    outcomes.add(partition, 'the controller rejected an ISR change', { isr, error });
    if (refusals.has(error)) partition.isrChangeRefused();
    return true;
  }

  #retryLater(): void {
    if (this.#closed || this.#retry !== null) return;
    this.#retry = this.#options.timer.schedule(RETRY_MS, () => {
      this.#retry = null;
      this.#sendNext();
    });
  }

  #topicsOf(sent: Wanted): RequestedTopics {
    const topics = new Map<string, RequestedPartition[]>();
    for (const [partition, { isr, withEpochs }] of sent) {
      const partitions = topics.getOrInsertComputed(partition.topicId, () => []);
      partitions.push({
        partitionIndex: partition.partition,
        leaderEpoch: partition.leaderEpoch,
        newIsr: isr,
        newIsrWithEpochs: withEpochs,
        leaderRecoveryState: RECOVERED,
        partitionEpoch: partition.state.partitionEpoch,
      });
    }
    return Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions }));
  }

  #epochOf(partition: ChangingPartition, brokerId: number): BrokerEpoch {
    if (brokerId === this.#options.brokerId) return this.#options.brokerEpoch();
    return partition.follower(brokerId)?.brokerEpoch ?? -1;
  }
}

/** Logs the outcomes of one response, with one line per topic and outcome instead of one per partition. */
class OutcomeLog {
  readonly #lines = new Map<string, { message: string; fields: { topic: string }; partitions: number[] }>();

  add({ topic, partition }: ChangingPartition, message: string, fields: object): void {
    const key = `${topic} ${message} ${JSON.stringify(fields)}`;
    const line = this.#lines.getOrInsertComputed(key, () => ({
      message,
      fields: { topic, ...fields },
      partitions: [],
    }));
    line.partitions.push(partition);
  }

  log(logger: Logger): void {
    for (const { message, fields, partitions } of this.#lines.values()) {
      // A rejected change results from a routine race with the controller, so it is logged only at debug level.
      const level = isInternalTopic(fields.topic) || 'error' in fields ? 'debug' : 'info';
      logger[level](message, { ...fields, partitions });
    }
  }
}
