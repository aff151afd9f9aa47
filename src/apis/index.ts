/**
 * The table of the APIs that a broker serves. The controller's table is in `controller-table.ts`. The dispatcher looks
 * up each request in this table, and the ApiVersions response is built from it. To add an API, write a handler file and
 * list it here.
 */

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
export { configsView } from './describe-configs.ts';
export { type Api, type ApiTable, createDispatch, type DispatchOptions } from './pipeline/dispatch.ts';

/** The services that a handler factory requires. */
type ServicesOf<Factory extends (services: never) => unknown> = Parameters<Factory>[0];

export type ApiServices = Pick<ApiVersionsServices, 'features'> & {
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
    apiOf(metadataHandler({ metadata, autoTopicCreation, timeBudget })),
    apiOf(
      apiVersionsHandler({
        apis: (): readonly Api[] => [...table.values()],
        features: services.features,
        broker: services.metadata,
      }),
    ),
    apiOf(
      forwarded(createTopicsHandler(services), services.forwarding, createdTopicsVisible(services.topicVisibility)),
    ),
    apiOf(forwarded(deleteTopicsHandler(services), services.forwarding, deletedTopicsGone(services.topicVisibility))),
    apiOf(forwarded(createPartitionsHandler(services), services.forwarding)),
    apiOf(describeClusterHandler(services)),
    apiOf(listConfigResourcesHandler(services)),
    apiOf(describeTopicPartitionsHandler({ metadata, limits })),
    apiOf(produceHandler(services)),
    apiOf(fetchHandler(services)),
    apiOf(shareFetchHandler(services)),
    apiOf(shareAcknowledgeHandler(services)),
    apiOf(listOffsetsHandler(services)),
    apiOf(deleteRecordsHandler(services)),
    apiOf(offsetForLeaderEpochHandler(services)),
    apiOf(initProducerIdHandler(services)),
    apiOf(describeConfigsHandler(services)),
    apiOf(alterConfigsHandler(services)),
    apiOf(incrementalAlterConfigsHandler(services)),
    apiOf(describeClientQuotasHandler(services)),
    apiOf(forwarded(alterClientQuotasHandler(services), services.forwarding)),
    apiOf(describeUserScramCredentialsHandler(services)),
    apiOf(forwarded(alterUserScramCredentialsHandler(services), services.forwarding)),
    apiOf(saslHandshakeHandler),
    apiOf(saslAuthenticateHandler),
    apiOf(describeAclsHandler(services)),
    apiOf(forwarded(createAclsHandler(services), services.forwarding, createdAclsInForce(services))),
    apiOf(forwarded(deleteAclsHandler(services), services.forwarding, deletedAclsGone(services))),
    apiOf(
      forwardedTokenRequest(createDelegationTokenHandler(services), forwarding, createdTokenVisible(topicVisibility)),
    ),
    apiOf(forwardedTokenRequest(renewDelegationTokenHandler(services), forwarding)),
    apiOf(
      forwardedTokenRequest(
        expireDelegationTokenHandler(services),
        forwarding,
        tokenExpiryVisible(topicVisibility, tokens),
      ),
    ),
    apiOf(describeDelegationTokenHandler(services)),
    apiOf(findCoordinatorHandler({ metadata, coordinators, internalTopics, newLeaders, timeBudget })),
    apiOf(joinGroupHandler(services)),
    apiOf(syncGroupHandler(services)),
    apiOf(heartbeatHandler(services)),
    apiOf(leaveGroupHandler(services)),
    apiOf(offsetCommitHandler(services)),
    apiOf(offsetFetchHandler(services)),
    apiOf(describeGroupsHandler(services)),
    apiOf(listGroupsHandler(services)),
    apiOf(deleteGroupsHandler(services)),
    apiOf(offsetDeleteHandler(services)),
    apiOf(addPartitionsToTxnHandler(services)),
    apiOf(addOffsetsToTxnHandler(services)),
    apiOf(endTxnHandler(services)),
    apiOf(writeTxnMarkersHandler(services)),
    apiOf(txnOffsetCommitHandler(services)),
    apiOf(describeProducersHandler(services)),
    apiOf(describeTransactionsHandler(services)),
    apiOf(listTransactionsHandler(services)),
    apiOf(consumerGroupHeartbeatHandler(services)),
    apiOf(consumerGroupDescribeHandler(services)),
    apiOf(streamsGroupHeartbeatHandler(services)),
    apiOf(streamsGroupDescribeHandler(services)),
    apiOf(streamsGroupTopologyDescriptionUpdateHandler(services)),
    apiOf(shareGroupHeartbeatHandler(services)),
    apiOf(shareGroupDescribeHandler(services)),
    apiOf(describeShareGroupOffsetsHandler(services)),
    apiOf(alterShareGroupOffsetsHandler(services)),
    apiOf(deleteShareGroupOffsetsHandler(services)),
    apiOf(forwarded(updateFeaturesHandler(services), services.forwarding)),
    apiOf(forwarded(describeQuorumHandler(services), services.forwarding)),
    apiOf(forwarded(addRaftVoterHandler(services), services.forwarding)),
    apiOf(forwarded(removeRaftVoterHandler(services), services.forwarding)),
    apiOf(forwarded(unregisterBrokerHandler(services), services.forwarding)),
    apiOf(forwarded(unregisterControllerHandler(services), services.forwarding)),
    apiOf(forwarded(listPartitionReassignmentsHandler(services), services.forwarding)),
    apiOf(forwarded(electLeadersHandler(services), services.forwarding)),
    apiOf(forwarded(alterPartitionReassignmentsHandler(services), services.forwarding)),
    ...(telemetry === null
      ? []
      : [apiOf(getTelemetrySubscriptionsHandler({ telemetry })), apiOf(pushTelemetryHandler({ telemetry }))]),
    apiOf(describeLogDirsHandler(services)),
    apiOf(alterReplicaLogDirsHandler(services)),
    apiOf(initializeShareGroupStateHandler(services)),
    apiOf(readShareGroupStateHandler(services)),
    apiOf(writeShareGroupStateHandler(services)),
    apiOf(deleteShareGroupStateHandler(services)),
    apiOf(readShareGroupStateSummaryHandler(services)),
  ]);
  return table;
}
