/**
 * The table of the APIs that a broker serves. The controller's table is in `controller-table.ts`. The dispatcher looks
 * up each request in this table, and the ApiVersions response is built from it. To add an API, write a handler file and
 * list it here.
 */

import { addOffsetsToTxnRequest } from '../wire/schema/add-offsets-to-txn.ts';
import { addPartitionsToTxnRequest } from '../wire/schema/add-partitions-to-txn.ts';
import { addRaftVoterRequest } from '../wire/schema/add-raft-voter.ts';
import { alterClientQuotasRequest } from '../wire/schema/alter-client-quotas.ts';
import { alterConfigsRequest } from '../wire/schema/alter-configs.ts';
import { alterPartitionReassignmentsRequest } from '../wire/schema/alter-partition-reassignments.ts';
import { alterReplicaLogDirsRequest } from '../wire/schema/alter-replica-log-dirs.ts';
import { alterShareGroupOffsetsRequest } from '../wire/schema/alter-share-group-offsets.ts';
import { alterUserScramCredentialsRequest } from '../wire/schema/alter-user-scram-credentials.ts';
import { consumerGroupDescribeRequest } from '../wire/schema/consumer-group-describe.ts';
import { consumerGroupHeartbeatRequest } from '../wire/schema/consumer-group-heartbeat.ts';
import { createAclsRequest } from '../wire/schema/create-acls.ts';
import { createDelegationTokenRequest } from '../wire/schema/create-delegation-token.ts';
import { createPartitionsRequest } from '../wire/schema/create-partitions.ts';
import { createTopicsRequest } from '../wire/schema/create-topics.ts';
import { deleteAclsRequest } from '../wire/schema/delete-acls.ts';
import { deleteGroupsRequest } from '../wire/schema/delete-groups.ts';
import { deleteRecordsRequest } from '../wire/schema/delete-records.ts';
import { deleteShareGroupOffsetsRequest } from '../wire/schema/delete-share-group-offsets.ts';
import { deleteShareGroupStateRequest } from '../wire/schema/delete-share-group-state.ts';
import { deleteTopicsRequest } from '../wire/schema/delete-topics.ts';
import { describeAclsRequest } from '../wire/schema/describe-acls.ts';
import { describeClientQuotasRequest } from '../wire/schema/describe-client-quotas.ts';
import { describeClusterRequest } from '../wire/schema/describe-cluster.ts';
import { describeConfigsRequest } from '../wire/schema/describe-configs.ts';
import { describeDelegationTokenRequest } from '../wire/schema/describe-delegation-token.ts';
import { describeGroupsRequest } from '../wire/schema/describe-groups.ts';
import { describeLogDirsRequest } from '../wire/schema/describe-log-dirs.ts';
import { describeProducersRequest } from '../wire/schema/describe-producers.ts';
import { describeQuorumRequest } from '../wire/schema/describe-quorum.ts';
import { describeShareGroupOffsetsRequest } from '../wire/schema/describe-share-group-offsets.ts';
import { describeTopicPartitionsRequest } from '../wire/schema/describe-topic-partitions.ts';
import { describeTransactionsRequest } from '../wire/schema/describe-transactions.ts';
import { describeUserScramCredentialsRequest } from '../wire/schema/describe-user-scram-credentials.ts';
import { electLeadersRequest } from '../wire/schema/elect-leaders.ts';
import { endTxnRequest } from '../wire/schema/end-txn.ts';
import { expireDelegationTokenRequest } from '../wire/schema/expire-delegation-token.ts';
import { findCoordinatorRequest } from '../wire/schema/find-coordinator.ts';
import { getTelemetrySubscriptionsRequest } from '../wire/schema/get-telemetry-subscriptions.ts';
import { heartbeatRequest } from '../wire/schema/heartbeat.ts';
import { incrementalAlterConfigsRequest } from '../wire/schema/incremental-alter-configs.ts';
import { initializeShareGroupStateRequest } from '../wire/schema/initialize-share-group-state.ts';
import { joinGroupRequest } from '../wire/schema/join-group.ts';
import { leaveGroupRequest } from '../wire/schema/leave-group.ts';
import { listConfigResourcesRequest } from '../wire/schema/list-config-resources.ts';
import { listGroupsRequest } from '../wire/schema/list-groups.ts';
import { listOffsetsRequest } from '../wire/schema/list-offsets.ts';
import { listPartitionReassignmentsRequest } from '../wire/schema/list-partition-reassignments.ts';
import { listTransactionsRequest } from '../wire/schema/list-transactions.ts';
import { offsetCommitRequest } from '../wire/schema/offset-commit.ts';
import { offsetDeleteRequest } from '../wire/schema/offset-delete.ts';
import { offsetFetchRequest } from '../wire/schema/offset-fetch.ts';
import { offsetForLeaderEpochRequest } from '../wire/schema/offset-for-leader-epoch.ts';
import { pushTelemetryRequest } from '../wire/schema/push-telemetry.ts';
import { readShareGroupStateRequest } from '../wire/schema/read-share-group-state.ts';
import { readShareGroupStateSummaryRequest } from '../wire/schema/read-share-group-state-summary.ts';
import { removeRaftVoterRequest } from '../wire/schema/remove-raft-voter.ts';
import { renewDelegationTokenRequest } from '../wire/schema/renew-delegation-token.ts';
import { saslAuthenticateRequest } from '../wire/schema/sasl-authenticate.ts';
import { saslHandshakeRequest } from '../wire/schema/sasl-handshake.ts';
import { shareAcknowledgeRequest } from '../wire/schema/share-acknowledge.ts';
import { shareFetchRequest } from '../wire/schema/share-fetch.ts';
import { shareGroupDescribeRequest } from '../wire/schema/share-group-describe.ts';
import { shareGroupHeartbeatRequest } from '../wire/schema/share-group-heartbeat.ts';
import { streamsGroupDescribeRequest } from '../wire/schema/streams-group-describe.ts';
import { streamsGroupHeartbeatRequest } from '../wire/schema/streams-group-heartbeat.ts';
import { streamsGroupTopologyDescriptionUpdateRequest } from '../wire/schema/streams-group-topology-description-update.ts';
import { syncGroupRequest } from '../wire/schema/sync-group.ts';
import { txnOffsetCommitRequest } from '../wire/schema/txn-offset-commit.ts';
import { unregisterBrokerRequest } from '../wire/schema/unregister-broker.ts';
import { unregisterControllerRequest } from '../wire/schema/unregister-controller.ts';
import { updateFeaturesRequest } from '../wire/schema/update-features.ts';
import { writeShareGroupStateRequest } from '../wire/schema/write-share-group-state.ts';
import { writeTxnMarkersRequest } from '../wire/schema/write-txn-markers.ts';
import { addOffsetsToTxnHandler } from './add-offsets-to-txn.ts';
import { addPartitionsToTxnHandler } from './add-partitions-to-txn.ts';
import { addRaftVoterHandler } from './add-raft-voter.ts';
import type { TopicVisibility } from './admin/topic-controller.ts';
import { alterClientQuotasHandler } from './alter-client-quotas.ts';
import { alterConfigsHandler } from './alter-configs.ts';
import { alterPartitionReassignmentsHandler } from './alter-partition-reassignments.ts';
import { alterReplicaLogDirsHandler } from './alter-replica-log-dirs.ts';
import { alterShareGroupOffsetsHandler } from './alter-share-group-offsets.ts';
import { alterUserScramCredentialsHandler } from './alter-user-scram-credentials.ts';
import { type ApiVersionsServices, apiVersionsHandler } from './api-versions.ts';
import { consumerGroupDescribeHandler } from './consumer-group-describe.ts';
import { consumerGroupHeartbeatHandler } from './consumer-group-heartbeat.ts';
import { createAclsHandler, createdAclsInForce } from './create-acls.ts';
import { createDelegationTokenHandler, createdTokenVisible } from './create-delegation-token.ts';
import { createPartitionsHandler } from './create-partitions.ts';
import { createdTopicsVisible, createTopicsHandler } from './create-topics.ts';
import { deleteAclsHandler, deletedAclsGone } from './delete-acls.ts';
import { deleteGroupsHandler } from './delete-groups.ts';
import { deleteRecordsHandler } from './delete-records.ts';
import { deleteShareGroupOffsetsHandler } from './delete-share-group-offsets.ts';
import { deleteShareGroupStateHandler } from './delete-share-group-state.ts';
import { deletedTopicsGone, deleteTopicsHandler } from './delete-topics.ts';
import { describeAclsHandler } from './describe-acls.ts';
import { describeClientQuotasHandler } from './describe-client-quotas.ts';
import { describeClusterHandler } from './describe-cluster.ts';
import { describeConfigsHandler } from './describe-configs.ts';
import { describeDelegationTokenHandler } from './describe-delegation-token.ts';
import { describeGroupsHandler } from './describe-groups.ts';
import { describeLogDirsHandler } from './describe-log-dirs.ts';
import { describeProducersHandler } from './describe-producers.ts';
import { describeQuorumHandler } from './describe-quorum.ts';
import { describeShareGroupOffsetsHandler } from './describe-share-group-offsets.ts';
import { describeTopicPartitionsHandler } from './describe-topic-partitions.ts';
import { describeTransactionsHandler } from './describe-transactions.ts';
import { describeUserScramCredentialsHandler } from './describe-user-scram-credentials.ts';
import { electLeadersHandler } from './elect-leaders.ts';
import { endTxnHandler } from './end-txn.ts';
import { expireDelegationTokenHandler, tokenExpiryVisible } from './expire-delegation-token.ts';
import { fetchHandler } from './fetch.ts';
import { findCoordinatorHandler } from './find-coordinator.ts';
import { getTelemetrySubscriptionsHandler, type TelemetryServices } from './get-telemetry-subscriptions.ts';
import { heartbeatHandler } from './heartbeat.ts';
import { incrementalAlterConfigsHandler } from './incremental-alter-configs.ts';
import { initProducerIdHandler } from './init-producer-id.ts';
import { initializeShareGroupStateHandler } from './initialize-share-group-state.ts';
import { joinGroupHandler } from './join-group.ts';
import { leaveGroupHandler } from './leave-group.ts';
import { listConfigResourcesHandler } from './list-config-resources.ts';
import { listGroupsHandler } from './list-groups.ts';
import { listOffsetsHandler } from './list-offsets.ts';
import { listPartitionReassignmentsHandler } from './list-partition-reassignments.ts';
import { listTransactionsHandler } from './list-transactions.ts';
import { metadataHandler } from './metadata.ts';
import { offsetCommitHandler } from './offset-commit.ts';
import { offsetDeleteHandler } from './offset-delete.ts';
import { offsetFetchHandler } from './offset-fetch.ts';
import { offsetForLeaderEpochHandler } from './offset-for-leader-epoch.ts';
import { type Api, type ApiTable, apiOf, apiTableOf } from './pipeline/dispatch.ts';
import { type Forwarding, forwarded } from './pipeline/forwarding.ts';
import { lazyApi } from './pipeline/lazy-api.ts';
import { produceHandler } from './produce.ts';
import { pushTelemetryHandler } from './push-telemetry.ts';
import { readShareGroupStateHandler } from './read-share-group-state.ts';
import { readShareGroupStateSummaryHandler } from './read-share-group-state-summary.ts';
import { removeRaftVoterHandler } from './remove-raft-voter.ts';
import { renewDelegationTokenHandler } from './renew-delegation-token.ts';
import { saslAuthenticateHandler } from './sasl-authenticate.ts';
import { saslHandshakeHandler } from './sasl-handshake.ts';
import { shareAcknowledgeHandler } from './share-acknowledge.ts';
import { shareFetchHandler } from './share-fetch.ts';
import { shareGroupDescribeHandler } from './share-group-describe.ts';
import { shareGroupHeartbeatHandler } from './share-group-heartbeat.ts';
import type { MetadataView } from './shared/metadata-view.ts';
import type { QuorumServices } from './shared/quorum-replica.ts';
import type { ShareStateServices } from './shared/share-state-requests.ts';
import { forwardedTokenRequest, type TokenServices } from './shared/token-requests.ts';
import { streamsGroupDescribeHandler } from './streams-group-describe.ts';
import { streamsGroupHeartbeatHandler } from './streams-group-heartbeat.ts';
import { streamsGroupTopologyDescriptionUpdateHandler } from './streams-group-topology-description-update.ts';
import { syncGroupHandler } from './sync-group.ts';
import { txnOffsetCommitHandler } from './txn-offset-commit.ts';
import { unregisterBrokerHandler } from './unregister-broker.ts';
import { unregisterControllerHandler } from './unregister-controller.ts';
import { updateFeaturesHandler } from './update-features.ts';
import { writeShareGroupStateHandler } from './write-share-group-state.ts';
import { writeTxnMarkersHandler } from './write-txn-markers.ts';

export { type ControllerApiServices, createControllerApiTable, createForwardedApiTable } from './controller-table.ts';
export { type Api, type ApiTable, createDispatch } from './pipeline/dispatch.ts';
export { configsView } from './shared/configs-view.ts';

/** The services that a handler factory requires. */
type ServicesOf<Factory extends (services: never) => unknown> = Parameters<Factory>[0];

export type ApiServices = Pick<ApiVersionsServices, 'features' | 'hasSchemas'> & {
  readonly forwarding: Forwarding;
  readonly topicVisibility: TopicVisibility;
  /** Like `metadata`, but without changes whose partitions this broker is still opening. */
  readonly openedMetadata: MetadataView;
} & QuorumServices &
  TokenServices &
  ShareStateServices &
  ServicesOf<typeof metadataHandler> &
  ServicesOf<typeof createTopicsHandler> &
  ServicesOf<typeof deleteTopicsHandler> &
  ServicesOf<typeof createPartitionsHandler> &
  ServicesOf<typeof describeClusterHandler> &
  ServicesOf<typeof listConfigResourcesHandler> &
  ServicesOf<typeof describeTopicPartitionsHandler> &
  ServicesOf<typeof produceHandler> &
  ServicesOf<typeof fetchHandler> &
  ServicesOf<typeof shareFetchHandler> &
  ServicesOf<typeof listOffsetsHandler> &
  ServicesOf<typeof deleteRecordsHandler> &
  ServicesOf<typeof offsetForLeaderEpochHandler> &
  ServicesOf<typeof initProducerIdHandler> &
  ServicesOf<typeof describeConfigsHandler> &
  ServicesOf<typeof alterConfigsHandler> &
  ServicesOf<typeof incrementalAlterConfigsHandler> &
  ServicesOf<typeof describeClientQuotasHandler> &
  ServicesOf<typeof alterClientQuotasHandler> &
  ServicesOf<typeof describeUserScramCredentialsHandler> &
  ServicesOf<typeof alterUserScramCredentialsHandler> &
  ServicesOf<typeof describeAclsHandler> &
  ServicesOf<typeof findCoordinatorHandler> &
  ServicesOf<typeof joinGroupHandler> &
  ServicesOf<typeof syncGroupHandler> &
  ServicesOf<typeof heartbeatHandler> &
  ServicesOf<typeof leaveGroupHandler> &
  ServicesOf<typeof offsetCommitHandler> &
  ServicesOf<typeof offsetFetchHandler> &
  ServicesOf<typeof describeGroupsHandler> &
  ServicesOf<typeof listGroupsHandler> &
  ServicesOf<typeof deleteGroupsHandler> &
  ServicesOf<typeof offsetDeleteHandler> &
  ServicesOf<typeof addPartitionsToTxnHandler> &
  ServicesOf<typeof addOffsetsToTxnHandler> &
  ServicesOf<typeof endTxnHandler> &
  ServicesOf<typeof writeTxnMarkersHandler> &
  ServicesOf<typeof txnOffsetCommitHandler> &
  ServicesOf<typeof describeProducersHandler> &
  ServicesOf<typeof describeTransactionsHandler> &
  ServicesOf<typeof listTransactionsHandler> &
  ServicesOf<typeof consumerGroupHeartbeatHandler> &
  ServicesOf<typeof consumerGroupDescribeHandler> &
  ServicesOf<typeof streamsGroupHeartbeatHandler> &
  ServicesOf<typeof streamsGroupDescribeHandler> &
  ServicesOf<typeof streamsGroupTopologyDescriptionUpdateHandler> &
  ServicesOf<typeof shareGroupHeartbeatHandler> &
  ServicesOf<typeof shareGroupDescribeHandler> &
  ServicesOf<typeof describeShareGroupOffsetsHandler> &
  ServicesOf<typeof alterShareGroupOffsetsHandler> &
  ServicesOf<typeof deleteShareGroupOffsetsHandler> &
  ServicesOf<typeof electLeadersHandler> &
  ServicesOf<typeof describeLogDirsHandler> &
  ServicesOf<typeof alterReplicaLogDirsHandler> & {
    /** Null if client telemetry is disabled, in which case its APIs are not advertised. */
    readonly telemetry: TelemetryServices['telemetry'] | null;
  };

export function createApiTable(services: ApiServices): ApiTable {
  const { telemetry, forwarding, topicVisibility, tokens } = services;
  // Metadata, DescribeTopicPartitions and FindCoordinator direct clients to leaders, which must be ready for them.
  const { openedMetadata: metadata, timeBudget, autoTopicCreation, limits } = services;
  const { coordinators, internalTopics, newLeaders } = services;

  const table: ApiTable = apiTableOf([
    apiOf(metadataHandler({ metadata, autoTopicCreation, timeBudget, sparedClients: services.sparedClients })),
    apiOf(
      apiVersionsHandler({
        apis: (): readonly Api[] => [...table.values()],
        features: services.features,
        hasSchemas: services.hasSchemas,
        broker: services.metadata,
      }),
    ),
    lazyApi(createTopicsRequest, () =>
      forwarded(createTopicsHandler(services), services.forwarding, createdTopicsVisible(services.topicVisibility)),
    ),
    lazyApi(deleteTopicsRequest, () =>
      forwarded(deleteTopicsHandler(services), services.forwarding, deletedTopicsGone(services.topicVisibility)),
    ),
    lazyApi(createPartitionsRequest, () => forwarded(createPartitionsHandler(services), services.forwarding)),
    lazyApi(describeClusterRequest, () => describeClusterHandler(services)),
    lazyApi(listConfigResourcesRequest, () => listConfigResourcesHandler(services)),
    lazyApi(describeTopicPartitionsRequest, () => describeTopicPartitionsHandler({ metadata, limits })),

    apiOf(produceHandler(services)),
    apiOf(fetchHandler(services)),
    lazyApi(shareFetchRequest, () => shareFetchHandler(services)),
    lazyApi(shareAcknowledgeRequest, () => shareAcknowledgeHandler(services)),
    lazyApi(listOffsetsRequest, () => listOffsetsHandler(services)),
    lazyApi(deleteRecordsRequest, () => deleteRecordsHandler(services)),
    lazyApi(offsetForLeaderEpochRequest, () => offsetForLeaderEpochHandler(services)),
    apiOf(initProducerIdHandler(services)),

    lazyApi(describeConfigsRequest, () => describeConfigsHandler(services)),
    lazyApi(alterConfigsRequest, () => alterConfigsHandler(services)),
    lazyApi(incrementalAlterConfigsRequest, () => incrementalAlterConfigsHandler(services)),
    lazyApi(describeClientQuotasRequest, () => describeClientQuotasHandler(services)),
    lazyApi(alterClientQuotasRequest, () => forwarded(alterClientQuotasHandler(services), services.forwarding)),
    lazyApi(describeUserScramCredentialsRequest, () => describeUserScramCredentialsHandler(services)),
    lazyApi(alterUserScramCredentialsRequest, () =>
      forwarded(alterUserScramCredentialsHandler(services), services.forwarding),
    ),

    lazyApi(saslHandshakeRequest, () => saslHandshakeHandler),
    lazyApi(saslAuthenticateRequest, () => saslAuthenticateHandler),
    lazyApi(describeAclsRequest, () => describeAclsHandler(services)),
    lazyApi(createAclsRequest, () =>
      forwarded(createAclsHandler(services), services.forwarding, createdAclsInForce(services)),
    ),
    lazyApi(deleteAclsRequest, () =>
      forwarded(deleteAclsHandler(services), services.forwarding, deletedAclsGone(services)),
    ),
    lazyApi(createDelegationTokenRequest, () =>
      forwardedTokenRequest(createDelegationTokenHandler(services), forwarding, createdTokenVisible(topicVisibility)),
    ),
    lazyApi(renewDelegationTokenRequest, () =>
      forwardedTokenRequest(renewDelegationTokenHandler(services), forwarding),
    ),
    lazyApi(expireDelegationTokenRequest, () =>
      forwardedTokenRequest(
        expireDelegationTokenHandler(services),
        forwarding,
        tokenExpiryVisible(topicVisibility, tokens),
      ),
    ),
    lazyApi(describeDelegationTokenRequest, () => describeDelegationTokenHandler(services)),

    lazyApi(findCoordinatorRequest, () =>
      findCoordinatorHandler({ metadata, coordinators, internalTopics, newLeaders, timeBudget }),
    ),
    lazyApi(joinGroupRequest, () => joinGroupHandler(services)),
    lazyApi(syncGroupRequest, () => syncGroupHandler(services)),
    lazyApi(heartbeatRequest, () => heartbeatHandler(services)),
    lazyApi(leaveGroupRequest, () => leaveGroupHandler(services)),
    lazyApi(offsetCommitRequest, () => offsetCommitHandler(services)),
    lazyApi(offsetFetchRequest, () => offsetFetchHandler(services)),
    lazyApi(describeGroupsRequest, () => describeGroupsHandler(services)),
    lazyApi(listGroupsRequest, () => listGroupsHandler(services)),
    lazyApi(deleteGroupsRequest, () => deleteGroupsHandler(services)),
    lazyApi(offsetDeleteRequest, () => offsetDeleteHandler(services)),

    lazyApi(addPartitionsToTxnRequest, () => addPartitionsToTxnHandler(services)),
    lazyApi(addOffsetsToTxnRequest, () => addOffsetsToTxnHandler(services)),
    lazyApi(endTxnRequest, () => endTxnHandler(services)),
    lazyApi(writeTxnMarkersRequest, () => writeTxnMarkersHandler(services)),
    lazyApi(txnOffsetCommitRequest, () => txnOffsetCommitHandler(services)),
    lazyApi(describeProducersRequest, () => describeProducersHandler(services)),
    lazyApi(describeTransactionsRequest, () => describeTransactionsHandler(services)),
    lazyApi(listTransactionsRequest, () => listTransactionsHandler(services)),

    lazyApi(consumerGroupHeartbeatRequest, () => consumerGroupHeartbeatHandler(services)),
    lazyApi(consumerGroupDescribeRequest, () => consumerGroupDescribeHandler(services)),
    lazyApi(streamsGroupHeartbeatRequest, () => streamsGroupHeartbeatHandler(services)),
    lazyApi(streamsGroupDescribeRequest, () => streamsGroupDescribeHandler(services)),
    lazyApi(streamsGroupTopologyDescriptionUpdateRequest, () => streamsGroupTopologyDescriptionUpdateHandler(services)),
    lazyApi(shareGroupHeartbeatRequest, () => shareGroupHeartbeatHandler(services)),
    lazyApi(shareGroupDescribeRequest, () => shareGroupDescribeHandler(services)),
    lazyApi(describeShareGroupOffsetsRequest, () => describeShareGroupOffsetsHandler(services)),
    lazyApi(alterShareGroupOffsetsRequest, () => alterShareGroupOffsetsHandler(services)),
    lazyApi(deleteShareGroupOffsetsRequest, () => deleteShareGroupOffsetsHandler(services)),

    lazyApi(updateFeaturesRequest, () => forwarded(updateFeaturesHandler(services), services.forwarding)),
    lazyApi(describeQuorumRequest, () => forwarded(describeQuorumHandler(services), services.forwarding)),
    lazyApi(addRaftVoterRequest, () => forwarded(addRaftVoterHandler(services), services.forwarding)),
    lazyApi(removeRaftVoterRequest, () => forwarded(removeRaftVoterHandler(services), services.forwarding)),
    lazyApi(unregisterBrokerRequest, () => forwarded(unregisterBrokerHandler(services), services.forwarding)),
    lazyApi(unregisterControllerRequest, () => forwarded(unregisterControllerHandler(services), services.forwarding)),
    lazyApi(listPartitionReassignmentsRequest, () =>
      forwarded(listPartitionReassignmentsHandler(services), services.forwarding),
    ),
    lazyApi(electLeadersRequest, () => forwarded(electLeadersHandler(services), services.forwarding)),
    lazyApi(alterPartitionReassignmentsRequest, () =>
      forwarded(alterPartitionReassignmentsHandler(services), services.forwarding),
    ),

    ...(telemetry === null
      ? []
      : [
          lazyApi(getTelemetrySubscriptionsRequest, () => getTelemetrySubscriptionsHandler({ telemetry })),
          lazyApi(pushTelemetryRequest, () => pushTelemetryHandler({ telemetry })),
        ]),

    lazyApi(describeLogDirsRequest, () => describeLogDirsHandler(services)),
    lazyApi(alterReplicaLogDirsRequest, () => alterReplicaLogDirsHandler(services)),

    lazyApi(initializeShareGroupStateRequest, () => initializeShareGroupStateHandler(services)),
    lazyApi(readShareGroupStateRequest, () => readShareGroupStateHandler(services)),
    lazyApi(writeShareGroupStateRequest, () => writeShareGroupStateHandler(services)),
    lazyApi(deleteShareGroupStateRequest, () => deleteShareGroupStateHandler(services)),
    lazyApi(readShareGroupStateSummaryRequest, () => readShareGroupStateSummaryHandler(services)),
  ]);

  return table;
}
