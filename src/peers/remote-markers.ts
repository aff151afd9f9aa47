/** Sends transaction markers to the brokers that lead their partitions. */
import { errorMessage } from '../base/error-text.ts';
import type { TransactionEnd } from '../coordinator/shard.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import {
  type WriteTxnMarkersResponse,
  writeTxnMarkersRequest,
  writeTxnMarkersResponse,
} from '../wire/schema/write-txn-markers.ts';
import type { BrokerPeers } from './broker-peers.ts';
import { CoalescedRequests } from './coalesced-requests.ts';

interface Marker {
  readonly topic: string;
  readonly partition: number;
  readonly end: TransactionEnd;
}

export class RemoteMarkers {
  readonly #peers: Pick<BrokerPeers, 'clientOf'>;
  readonly #networkErrors = new Map<number, string>();
  readonly #requests = new CoalescedRequests<Marker, ErrorName>({
    // One producer can have two pending markers: this broker may be re-elected as coordinator while a marker from its
    // earlier epoch is still pending. Responses identify markers only by producer id, so the two are sent separately.
    keyOf: ({ end }) => end.producerId,
    unitOf: ({ end }) => end,
    send: (leaderId, markers) => this.#send(leaderId, markers),
    noResponse: () => 'NETWORK_EXCEPTION',
  });

  constructor(peers: Pick<BrokerPeers, 'clientOf'>) {
    this.#peers = peers;
  }

  /** Resolves with NONE once the marker is committed. Pass one `end` object for all partitions of a transaction. */
  endTransaction(
    leaderId: number,
    { topic, partition }: { readonly topic: string; readonly partition: number },
    end: TransactionEnd,
  ): Promise<ErrorName> {
    return this.#requests.send(leaderId, { topic, partition, end });
  }

  /** Returns the reason for the latest NETWORK_EXCEPTION with this leader. */
  networkErrorOf(leaderId: number): string | undefined {
    return this.#networkErrors.get(leaderId);
  }

  async #send(leaderId: number, markers: readonly Marker[]): Promise<(marker: Marker) => ErrorName> {
    const client = this.#peers.clientOf(leaderId, 'markers');
    if (client === null) return () => 'NOT_LEADER_OR_FOLLOWER';
    const exchange = { request: writeTxnMarkersRequest, response: writeTxnMarkersResponse };
    const { body } = await client.send(exchange, { body: { markers: byEnd(markers) } }).catch((error: unknown) => {
      this.#networkErrors.set(leaderId, errorMessage(error));
      throw error;
    });
    const errors = errorsOf(body);
    return ({ topic, partition, end }) => errors.get(keyOf(end.producerId, topic, partition)) ?? 'UNKNOWN_SERVER_ERROR';
  }
}

function byEnd(markers: readonly Marker[]) {
  const ends = new Map<TransactionEnd, Map<string, number[]>>();
  for (const { topic, partition, end } of markers) {
    const topics = ends.getOrInsertComputed(end, () => new Map());
    topics.getOrInsertComputed(topic, () => []).push(partition);
  }
  return Array.from(ends, ([{ committed, ...producer }, topics]) => ({
    ...producer,
    transactionResult: committed,
    topics: Array.from(topics, ([name, partitionIndexes]) => ({ name, partitionIndexes })),
  }));
}

function errorsOf({ markers }: WriteTxnMarkersResponse): ReadonlyMap<string, ErrorName> {
  const errors = new Map<string, ErrorName>();
  for (const { producerId, topics } of markers) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        errors.set(keyOf(producerId, name, partitionIndex), errorName(errorCode));
      }
    }
  }
  return errors;
}

function keyOf(producerId: number, topic: string, partition: number): string {
  return `${producerId} ${topic}-${partition}`;
}
