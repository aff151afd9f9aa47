/**
 * AddPartitionsToTxn, key 24, versions 0-5.
 *
 * Producers send versions 0-3, which hold one transaction. Brokers send version 4 or later, which can hold many
 * transactions. A broker may ask the coordinator to verify partitions without adding them (KIP-890). Version 2 adds
 * PRODUCER_FENCED, version 3 is flexible, and version 5 adds TRANSACTION_ABORTABLE.
 * Errors: A partition can fail with INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION or TOPIC_AUTHORIZATION_FAILED (for an
 * internal topic, before version 4). The other partitions of the transaction then get OPERATION_NOT_ATTEMPTED. A
 * partition that is not in the transaction fails verification with TRANSACTION_ABORTABLE. The other errors are
 * INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED (INVALID_PRODUCER_EPOCH before version 2), CONCURRENT_TRANSACTIONS,
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE and NOT_COORDINATOR.
 */

import { allTimeSliced } from '../base/all-time-sliced.ts';
import type { SliceBudget } from '../base/steps.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { CLUSTER_RESOURCE_NAME } from '../security/authorization/acl-types.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type AddPartitionsToTxnRequest,
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '../wire/schema/add-partitions-to-txn.ts';
import type { Handler, RequestContext } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface AddPartitionsToTxnServices {
  readonly timeBudget: SliceBudget;
  readonly transactions: Pick<TransactionCoordinator, 'addPartitions' | 'verifyPartitions'>;
  readonly metadata: MetadataView;
}

type Transaction = AddPartitionsToTxnRequest['transactions'][number];
type ErrorOf = (topic: string, partition: number) => ErrorName;

const firstVersionForBrokers = 4;
const firstVersionWithFenced = 2;
/**
 * The transaction.version that applies to a request from a broker. A broker adds partitions only on behalf of producers
 * that use transaction.version 2. Older producers send this request themselves.
 */
const versionOfBrokers = 2;
const versionOfProducers = 0;

export function addPartitionsToTxnHandler(
  services: AddPartitionsToTxnServices,
): Handler<typeof addPartitionsToTxnRequest, typeof addPartitionsToTxnResponse> {
  return {
    request: addPartitionsToTxnRequest,
    response: addPartitionsToTxnResponse,
    access: [
      onResource('CLUSTER_ACTION', 'CLUSTER', (_request, apiVersion) =>
        apiVersion >= firstVersionForBrokers ? CLUSTER_RESOURCE_NAME : null,
      ),
      onResource('WRITE', 'TRANSACTIONAL_ID', (request, apiVersion) =>
        apiVersion < firstVersionForBrokers ? request.v3AndBelowTransactionalId : null,
      ),
      perItem('WRITE', 'TOPIC'),
    ],

    async handle(request, context) {
      if (context.apiVersion < firstVersionForBrokers) {
        const transaction = transactionOf(request);
        return { resultsByTopicV3AndBelow: results(transaction, await decide(services, transaction, context)) };
      }
      // All transactions are submitted before any result is awaited, so that each coordinator shard receives its
      // transactions in request order.
      const outcomes = await allTimeSliced(request.transactions, services.timeBudget, (each) =>
        decide(services, each, context),
      );
      return {
        resultsByTransaction: request.transactions.map((transaction, index) => ({
          transactionalId: transaction.transactionalId,
          topicResults: results(transaction, outcomes[index]!),
        })),
      };
    },

    failed(request, error, _message, { apiVersion }) {
      if (apiVersion >= firstVersionForBrokers) return { errorCode: errorCode(error) };
      return { resultsByTopicV3AndBelow: results(transactionOf(request), () => error) };
    },
  };
}

/** Returns the single transaction of a v0-3 request. */
function transactionOf(request: AddPartitionsToTxnRequest): Transaction {
  return {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    topics: request.v3AndBelowTopics,
  };
}

async function decide(
  services: AddPartitionsToTxnServices,
  transaction: Transaction,
  { apiVersion, permissions }: RequestContext,
): Promise<ErrorOf> {
  // The topics in a request from a broker are not checked, because that broker has already authorized the producer.
  const checked = apiVersion < firstVersionForBrokers ? transaction.topics.map(({ name }) => name) : [];
  const denied = new Set(
    checked.filter((name) => isInternalTopic(name) || !permissions.allows('WRITE', 'TOPIC', name)),
  );
  const { topicsByName } = services.metadata.image;
  const problemOf: ErrorOf = (topic, partition) => {
    if (denied.has(topic)) return 'TOPIC_AUTHORIZATION_FAILED';
    return topicsByName.get(topic)?.partitions.has(partition) ? 'NONE' : 'UNKNOWN_TOPIC_OR_PARTITION';
  };
  if (transaction.topics.some(({ name, partitions }) => partitions.some((each) => problemOf(name, each) !== 'NONE'))) {
    return (topic, partition) => {
      const problem = problemOf(topic, partition);
      return problem === 'NONE' ? 'OPERATION_NOT_ATTEMPTED' : problem;
    };
  }
  const { transactionalId, producerId, producerEpoch } = transaction;
  const partitions = transaction.topics.map(({ name, partitions }) => ({ topic: name, partitions }));
  const producer = { transactionalId, producerId, producerEpoch, partitions };
  if (transaction.verifyOnly) {
    const verified = await services.transactions.verifyPartitions(producer);
    const errors = new Map(verified.map(({ topic, partition, error }) => [`${topic}-${partition}`, error]));
    return (topic, partition) => errors.get(`${topic}-${partition}`) ?? 'UNKNOWN_SERVER_ERROR';
  }
  const clientTransactionVersion = apiVersion < firstVersionForBrokers ? versionOfProducers : versionOfBrokers;
  const error = await services.transactions.addPartitions({ ...producer, clientTransactionVersion });
  return () => (error === 'PRODUCER_FENCED' && apiVersion < firstVersionWithFenced ? 'INVALID_PRODUCER_EPOCH' : error);
}

function results(transaction: Pick<Transaction, 'topics'>, errorOf: ErrorOf) {
  return transaction.topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partition) => ({
      partitionIndex: partition,
      partitionErrorCode: errorCode(errorOf(name, partition)),
    })),
  }));
}
