/**
 * Routes a broker's transaction verification (KIP-890) to the coordinator of the transactional id. The coordinator is
 * the broker that leads the id's partition of `__transaction_state`, which may be this broker.
 */
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import { addPartitionsToTxnRequest, addPartitionsToTxnResponse } from '../wire/schema/add-partitions-to-txn.ts';
import { MAX_STRING_BYTES } from '../wire/writer.ts';
import type { BrokerPeers } from './broker-peers.ts';
import { CoalescedRequests } from './coalesced-requests.ts';

export type TransactionVerifier = Pick<TransactionCoordinator, 'addPartitions' | 'verifyPartitions'>;

export interface RemoteTransactionsOptions {
  readonly brokerId: number;
  readonly local: TransactionVerifier;
  /** Returns the leader of the transactional id's `__transaction_state` partition, or -1 if it has no leader. */
  readonly coordinatorOf: (transactionalId: string) => number;
  readonly peers: Pick<BrokerPeers, 'clientOf'>;
}

type Producer = Parameters<TransactionVerifier['verifyPartitions']>[0];
type Verified = Awaited<ReturnType<TransactionVerifier['verifyPartitions']>>;

interface Verification {
  readonly producer: Producer;
  readonly verifyOnly: boolean;
}

/** The AddPartitionsToTxn versions that are for requests between brokers. */
const VERSIONS = { min: 4, max: 5 };

export class RemoteTransactions implements TransactionVerifier {
  readonly #options: RemoteTransactionsOptions;
  readonly #requests = new CoalescedRequests<Verification, Verified>({
    keyOf: ({ producer }) => producer.transactionalId,
    unitOf: (verification) => verification,
    send: (brokerId, verifications) => this.#send(brokerId, verifications),
    noResponse: allWith('NETWORK_EXCEPTION'),
  });

  constructor(options: RemoteTransactionsOptions) {
    this.#options = options;
  }

  async addPartitions(request: Parameters<TransactionVerifier['addPartitions']>[0]): Promise<ErrorName> {
    const coordinator = this.#remoteCoordinator(request);
    if (coordinator === null) return this.#options.local.addPartitions(request);
    const results = await this.#resultsOf(coordinator, { producer: request, verifyOnly: false });
    // If one partition is rejected, the other partitions get OPERATION_NOT_ATTEMPTED. Return the rejected partition's
    // error instead, because OPERATION_NOT_ATTEMPTED hides the cause and producers cannot recover from it.
    return results.find(({ error }) => error !== 'NONE' && error !== 'OPERATION_NOT_ATTEMPTED')?.error ?? 'NONE';
  }

  async verifyPartitions(producer: Producer): ReturnType<TransactionVerifier['verifyPartitions']> {
    const coordinator = this.#remoteCoordinator(producer);
    if (coordinator === null) return this.#options.local.verifyPartitions(producer);
    return this.#resultsOf(coordinator, { producer, verifyOnly: true });
  }

  /**
   * Returns the broker id of the remote coordinator. Returns null if this broker is the coordinator, or if no
   * coordinator is known. The caller then asks the local coordinator, which returns the appropriate error if it is not
   * responsible for the transactional id.
   */
  #remoteCoordinator({ transactionalId }: Producer): number | null {
    const { coordinatorOf, brokerId } = this.#options;
    const coordinator = coordinatorOf(transactionalId);
    return coordinator === brokerId || coordinator === -1 ? null : coordinator;
  }

  #resultsOf(coordinator: number, verification: Verification): Promise<Verified> {
    // A transactional id that arrived as invalid UTF-8 can be too long to send, because each invalid byte is re-encoded
    // as three bytes. Such an id cannot belong to an initialized producer. It is not sent, because the encoding error
    // would also fail the other transactions in the same request.
    const isSendable = Buffer.byteLength(verification.producer.transactionalId) <= MAX_STRING_BYTES;
    return isSendable
      ? this.#requests.send(coordinator, verification)
      : Promise.resolve(allWith('INVALID_PRODUCER_ID_MAPPING')(verification));
  }

  async #send(
    brokerId: number,
    verifications: readonly Verification[],
  ): Promise<(verification: Verification) => Verified> {
    const client = this.#options.peers.clientOf(brokerId, 'verification');
    if (client === null) return allWith('COORDINATOR_NOT_AVAILABLE');
    const exchange = { request: addPartitionsToTxnRequest, response: addPartitionsToTxnResponse };
    const transactions = verifications.map(({ producer, verifyOnly }) => {
      const { transactionalId, producerId, producerEpoch, partitions } = producer;
      const topics = partitions.map(({ topic, partitions: indexes }) => ({ name: topic, partitions: indexes }));
      return { transactionalId, producerId, producerEpoch, verifyOnly, topics };
    });
    const { body } = await client.send(exchange, { versions: VERSIONS, body: { transactions } });
    if (body.errorCode !== 0) return allWith(errorName(body.errorCode));
    const results = new Map(body.resultsByTransaction.map((each) => [each.transactionalId, each.topicResults]));
    return (verification) =>
      results.get(verification.producer.transactionalId)?.flatMap(({ name, resultsByPartition }) =>
        resultsByPartition.map(({ partitionIndex, partitionErrorCode }) => ({
          topic: name,
          partition: partitionIndex,
          error: errorName(partitionErrorCode),
        })),
      ) ?? allWith('UNKNOWN_SERVER_ERROR')(verification);
  }
}

function allWith(error: ErrorName): (verification: Verification) => Verified {
  return ({ producer }) =>
    producer.partitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition, error })),
    );
}
