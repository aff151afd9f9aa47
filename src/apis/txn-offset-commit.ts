/**
 * TxnOffsetCommit, key 28, versions 0-6: commits offsets that take effect when the producer's transaction commits.
 *
 * Version 2 adds leader epochs. Version 3 is flexible, and adds the consumer's member id and generation (KIP-447).
 * Version 4 adds TRANSACTION_ABORTABLE. Version 5 implicitly adds the group's partition to the transaction (KIP-890).
 * Version 6 uses topic ids, and reports GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH instead of ILLEGAL_GENERATION.
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID or OFFSET_METADATA_TOO_LARGE. All
 * partitions can fail together with INVALID_GROUP_ID, ILLEGAL_GENERATION, GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH,
 * UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE,
 * TRANSACTION_ABORTABLE (from version 4), CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS
 * (COORDINATOR_NOT_AVAILABLE before version 2), COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import {
  GROUP_METADATA_TOPIC,
  type GroupCoordinator,
  type OffsetCommitInput,
} from '../coordinator/group/group-coordinator.ts';
import { toGroupError } from '../coordinator/group/group-coordinator-service.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import type { ErrorName } from '../wire/errors.ts';
import {
  type TxnOffsetCommitRequest,
  txnOffsetCommitRequest,
  txnOffsetCommitResponse,
} from '../wire/schema/txn-offset-commit.ts';
import type { ClientHabits } from './evidence/client-habits.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import { CommittedTopics, failedTopics } from './shared/committed-topics.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface TxnOffsetCommitServices {
  readonly groups: Pick<GroupCoordinator, 'commitTransactionalOffsets' | 'guardTransaction' | 'partitionFor'>;
  /** The transaction coordinator, which may be on a different broker from the group coordinator. */
  readonly transactionsAnywhere: Pick<TransactionCoordinator, 'addPartitions' | 'verifyPartitions'>;
  readonly transactionSettings: {
    /** `transaction.partition.verification.enable` */
    readonly verificationEnabled: () => boolean;
  };
  readonly metadata: MetadataView;
  readonly habits?: Pick<ClientHabits, 'committed'>;
}

type Topic = OffsetCommitInput['topics'][number];

const firstVersionWithLoadInProgress = 2;
const firstVersionThatKnowsAbortable = 4;
const firstVersionThatAddsPartitions = 5;
const firstVersionWithTopicIds = 6;

export function txnOffsetCommitHandler(
  services: TxnOffsetCommitServices,
): Handler<typeof txnOffsetCommitRequest, typeof txnOffsetCommitResponse> {
  return {
    request: txnOffsetCommitRequest,
    response: txnOffsetCommitResponse,
    access: [
      onResource('WRITE', 'TRANSACTIONAL_ID', (request) => request.transactionalId),
      onResource('READ', 'GROUP', (request) => request.groupId),
      perItem('READ', 'TOPIC'),
    ],

    async handle(request, context) {
      const { apiVersion, permissions } = context;
      const useTopicIds = apiVersion >= firstVersionWithTopicIds;
      const topics = new CommittedTopics(request.topics, { image: services.metadata.image, permissions, useTopicIds });
      if (topics.accepted.length > 0) {
        const result = await commit(services, request, topics.accepted, apiVersion);
        topics.addResult({ ...result, error: knownError(result.error, apiVersion) });
        if (result.error === 'NONE') {
          for (const { name } of topics.accepted)
            services.habits?.committed(context, name, request.groupId, 'transactionGroups');
        }
      }
      return { topics: topics.response() };
    },

    failed: (request, error) => ({ topics: failedTopics(request.topics, error) }),
  };
}

async function commit(
  services: TxnOffsetCommitServices,
  request: TxnOffsetCommitRequest,
  topics: readonly Topic[],
  apiVersion: number,
): ReturnType<GroupCoordinator['commitTransactionalOffsets']> {
  // The group id is checked first, so that an invalid request adds nothing to the transaction.
  if (request.groupId === '') return { error: 'INVALID_GROUP_ID', topics: [] };
  const { groupId, producerId, producerEpoch, memberId, groupInstanceId } = request;
  const generationId = request.generationIdOrMemberEpoch;
  const adds = apiVersion >= firstVersionThatAddsPartitions;
  const verifies = !adds && services.transactionSettings.verificationEnabled();
  // The guard detects a transaction that ends between its verification and the offset commit. A producer that adds
  // partitions implicitly needs no guard, because each of its transactions has a new epoch.
  const transactionGuard = verifies ? services.groups.guardTransaction(groupId, request) : undefined;
  if (transactionGuard === null) return { error: 'NOT_COORDINATOR', topics: [] };
  const refused = adds || verifies ? await verify(services, request, apiVersion) : 'NONE';
  if (refused !== 'NONE') return { error: refused, topics: [] };
  return services.groups.commitTransactionalOffsets({
    groupId,
    producerId,
    producerEpoch,
    generationId,
    memberId,
    groupInstanceId,
    topics,
    knowsGroupErrors: apiVersion >= firstVersionWithTopicIds,
    transactionGuard,
  });
}

async function verify(
  services: TxnOffsetCommitServices,
  { transactionalId, producerId, producerEpoch, groupId }: TxnOffsetCommitRequest,
  apiVersion: number,
): Promise<ErrorName> {
  const partitions = [{ topic: GROUP_METADATA_TOPIC, partitions: [services.groups.partitionFor(groupId)] }];
  const input = { transactionalId, producerId, producerEpoch, partitions };
  let error: ErrorName;
  if (apiVersion >= firstVersionThatAddsPartitions) {
    error = await services.transactionsAnywhere.addPartitions({ ...input, clientTransactionVersion: 2 });
  } else {
    error = (await services.transactionsAnywhere.verifyPartitions(input))[0]?.error ?? 'UNKNOWN_SERVER_ERROR';
  }
  // PRODUCER_FENCED is replaced because it is fatal to a producer. After INVALID_PRODUCER_EPOCH, the producer can abort
  // the transaction and continue (KIP-588).
  if (error === 'PRODUCER_FENCED') return 'INVALID_PRODUCER_EPOCH';
  const unknown = error === 'TRANSACTION_ABORTABLE' && apiVersion < firstVersionThatKnowsAbortable;
  // Old producers treat inter-broker errors such as NETWORK_EXCEPTION as fatal, so those are translated.
  return unknown ? 'INVALID_TXN_STATE' : toGroupError(error);
}

function knownError(error: ErrorName, apiVersion: number): ErrorName {
  const unknown = error === 'COORDINATOR_LOAD_IN_PROGRESS' && apiVersion < firstVersionWithLoadInProgress;
  return unknown ? 'COORDINATOR_NOT_AVAILABLE' : error;
}
