/**
 * Writes the broker's own batches to a partition's leader with acks=all. If this broker is the leader, the write is a
 * function call. Otherwise it is a Produce request, which the leader authorizes for this broker's principal.
 */
import type { Clock } from '../base/clock.ts';
import type { Uuid } from '../base/uuid.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import { produceRequest, produceResponse } from '../wire/schema/produce.ts';
import type { BrokerPeers } from './broker-peers.ts';
import { CoalescedRequests } from './coalesced-requests.ts';

export interface OwnBatch {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly records: Buffer;
}

export interface ProduceOutcome {
  readonly error: ErrorName;
  readonly message: string | null;
}

export interface BrokerProducerOptions {
  readonly brokerId: number;
  readonly partitions: Pick<HostedPartitions, 'append'>;
  readonly peers: Pick<BrokerPeers, 'clientOf'>;
  readonly clock: Clock;
}

/** The first version that names topics by id, so that a batch cannot reach a new topic of the same name. */
const VERSION = 13;
const ACKS_ALL = -1;
const TIMEOUT_MS = 10_000;
const NO_RESPONSE: ProduceOutcome = { error: 'NETWORK_EXCEPTION', message: 'The broker does not respond' };

export class BrokerProducer {
  readonly #options: BrokerProducerOptions;
  readonly #requests = new CoalescedRequests<OwnBatch, ProduceOutcome>({
    keyOf: ({ topicId, partition }) => `${topicId} ${partition}`,
    unitOf: (batch) => batch,
    send: (brokerId, batches) => this.#send(brokerId, batches),
    noResponse: () => NO_RESPONSE,
  });

  constructor(options: BrokerProducerOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  async produce(leader: number, batch: OwnBatch): Promise<ProduceOutcome> {
    const { brokerId, partitions, clock } = this.#options;
    if (leader !== brokerId) return this.#requests.send(leader, batch);
    const [result] = await partitions.append({
      acks: ACKS_ALL,
      produceVersion: VERSION,
      timeoutMs: TIMEOUT_MS,
      internalTopicsAllowed: false,
      nowMs: clock.nowMs(),
      entries: [batch],
    });
    return result!;
  }

  async #send(brokerId: number, batches: readonly OwnBatch[]): Promise<(batch: OwnBatch) => ProduceOutcome> {
    const client = this.#options.peers.clientOf(brokerId, 'dead-letters');
    if (client === null) return () => NO_RESPONSE;
    const topicData = [...Map.groupBy(batches, ({ topicId }) => topicId)].map(([topicId, ofTopic]) => ({
      topicId,
      partitionData: ofTopic.map(({ partition, records }) => ({ index: partition, records })),
    }));
    const { body } = await client.send(
      { request: produceRequest, response: produceResponse },
      { versions: { min: VERSION, max: VERSION }, body: { acks: ACKS_ALL, timeoutMs: TIMEOUT_MS, topicData } },
    );
    return ({ topicId, partition }) => {
      const result = body.responses
        .find((each) => each.topicId === topicId)
        ?.partitionResponses.find(({ index }) => index === partition);
      if (result === undefined) return { error: 'UNKNOWN_SERVER_ERROR', message: 'The response lacks the partition' };
      return { error: errorName(result.errorCode), message: result.errorMessage };
    };
  }
}
