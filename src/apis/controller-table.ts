/**
 * The table of the APIs that a controller serves on its own listener. The broker's table is in `index.ts`. To add a
 * controller API, write a handler file and list it here.
 */

import { addRaftVoterHandler } from './add-raft-voter.ts';
import { allocateProducerIdsHandler } from './allocate-producer-ids.ts';
import { alterClientQuotasHandler } from './alter-client-quotas.ts';
import { alterPartitionHandler } from './alter-partition.ts';
import { alterPartitionReassignmentsHandler } from './alter-partition-reassignments.ts';
import { alterUserScramCredentialsHandler } from './alter-user-scram-credentials.ts';
import { type ApiVersionsServices, apiVersionsHandler } from './api-versions.ts';
import { assignReplicasToDirsHandler } from './assign-replicas-to-dirs.ts';
import { beginQuorumEpochHandler } from './begin-quorum-epoch.ts';
import { brokerHeartbeatHandler } from './broker-heartbeat.ts';
import { brokerRegistrationHandler } from './broker-registration.ts';
import { controllerAlterConfigsHandler, controllerIncrementalAlterConfigsHandler } from './controller-alter-configs.ts';
import { controllerRegistrationHandler } from './controller-registration.ts';
import { createAclsHandler } from './create-acls.ts';
import { createDelegationTokenHandler } from './create-delegation-token.ts';
import { createPartitionsHandler } from './create-partitions.ts';
import { createTopicsHandler } from './create-topics.ts';
import { deleteAclsHandler } from './delete-acls.ts';
import { deleteTopicsHandler } from './delete-topics.ts';
import { describeAclsHandler } from './describe-acls.ts';
import { describeConfigsHandler } from './describe-configs.ts';
import { describeControllersHandler } from './describe-controllers.ts';
import { describeDelegationTokenHandler } from './describe-delegation-token.ts';
import { describeQuorumHandler } from './describe-quorum.ts';
import { describeUserScramCredentialsHandler } from './describe-user-scram-credentials.ts';
import { electLeadersHandler } from './elect-leaders.ts';
import { endQuorumEpochHandler } from './end-quorum-epoch.ts';
import { type EnvelopeServices, envelopeHandler } from './envelope.ts';
import { expireDelegationTokenHandler } from './expire-delegation-token.ts';
import { fetchQuorumHandler } from './fetch-quorum.ts';
import { fetchSnapshotHandler } from './fetch-snapshot.ts';
import { listPartitionReassignmentsHandler } from './list-partition-reassignments.ts';
import { type Api, type ApiTable, apiOf, apiTableOf } from './pipeline/dispatch.ts';
import { ofActiveController } from './pipeline/forwarding.ts';
import { removeRaftVoterHandler } from './remove-raft-voter.ts';
import { renewDelegationTokenHandler } from './renew-delegation-token.ts';
import { saslAuthenticateHandler } from './sasl-authenticate.ts';
import { saslHandshakeHandler } from './sasl-handshake.ts';
import type { QuorumServices } from './shared/quorum-replica.ts';
import type { TokenServices } from './shared/token-requests.ts';
import { unregisterBrokerHandler } from './unregister-broker.ts';
import { unregisterControllerHandler } from './unregister-controller.ts';
import { updateFeaturesHandler } from './update-features.ts';
import { updateRaftVoterHandler } from './update-raft-voter.ts';
import { voteHandler } from './vote.ts';

type ServicesOf<Factory extends (services: never) => unknown> = Parameters<Factory>[0];

export type ForwardedApiServices = ServicesOf<typeof createTopicsHandler> &
  ServicesOf<typeof deleteTopicsHandler> &
  ServicesOf<typeof createPartitionsHandler> &
  ServicesOf<typeof controllerAlterConfigsHandler> &
  ServicesOf<typeof controllerIncrementalAlterConfigsHandler> &
  ServicesOf<typeof electLeadersHandler> &
  ServicesOf<typeof createAclsHandler> &
  ServicesOf<typeof alterClientQuotasHandler> &
  ServicesOf<typeof alterUserScramCredentialsHandler> &
  TokenServices &
  QuorumServices;

export type ControllerApiServices = Pick<ApiVersionsServices, 'features'> &
  ForwardedApiServices &
  ServicesOf<typeof describeControllersHandler> &
  ServicesOf<typeof describeConfigsHandler> &
  ServicesOf<typeof describeUserScramCredentialsHandler> &
  ServicesOf<typeof controllerRegistrationHandler> &
  ServicesOf<typeof brokerRegistrationHandler> &
  EnvelopeServices &
  ServicesOf<typeof fetchQuorumHandler> &
  ServicesOf<typeof fetchSnapshotHandler>;

export function createControllerApiTable(services: ControllerApiServices): ApiTable {
  const table: ApiTable = apiTableOf([
    apiOf(apiVersionsHandler({ apis: (): readonly Api[] => [...table.values()], features: services.features })),
    apiOf(describeControllersHandler(services)),
    apiOf(describeConfigsHandler(services)),
    apiOf(saslHandshakeHandler),
    apiOf(saslAuthenticateHandler),
    apiOf(describeAclsHandler(services)),
    apiOf(describeDelegationTokenHandler(services)),
    apiOf(describeUserScramCredentialsHandler(services)),
    apiOf(controllerRegistrationHandler(services)),
    apiOf(brokerRegistrationHandler(services)),
    apiOf(brokerHeartbeatHandler(services)),
    apiOf(allocateProducerIdsHandler(services)),
    apiOf(alterPartitionHandler(services)),
    apiOf(assignReplicasToDirsHandler(services)),
    apiOf(envelopeHandler(services)),
    ...forwardedApis(services, apiOf),
    apiOf(beginQuorumEpochHandler(services)),
    apiOf(endQuorumEpochHandler(services)),
    apiOf(fetchQuorumHandler(services)),
    apiOf(fetchSnapshotHandler(services)),
    apiOf(updateRaftVoterHandler(services)),
    apiOf(voteHandler(services)),
  ]);
  return table;
}

/** The APIs that a broker may forward to the controller in an Envelope. */
export function createForwardedApiTable(services: ForwardedApiServices): ApiTable {
  return apiTableOf(forwardedApis(services, (handler) => apiOf(ofActiveController(handler))));
}

function forwardedApis(services: ForwardedApiServices, newApi: typeof apiOf): Api[] {
  return [
    newApi(createTopicsHandler(services)),
    newApi(deleteTopicsHandler(services)),
    newApi(createPartitionsHandler(services)),
    newApi(controllerAlterConfigsHandler(services)),
    newApi(controllerIncrementalAlterConfigsHandler(services)),
    newApi(electLeadersHandler(services)),
    newApi(alterPartitionReassignmentsHandler(services)),
    newApi(listPartitionReassignmentsHandler(services)),
    newApi(unregisterBrokerHandler(services)),
    newApi(unregisterControllerHandler(services)),
    newApi(updateFeaturesHandler(services)),
    newApi(describeQuorumHandler(services)),
    newApi(addRaftVoterHandler(services)),
    newApi(removeRaftVoterHandler(services)),
    newApi(alterClientQuotasHandler(services)),
    newApi(alterUserScramCredentialsHandler(services)),
    newApi(createDelegationTokenHandler(services)),
    newApi(renewDelegationTokenHandler(services)),
    newApi(expireDelegationTokenHandler(services)),
    newApi(createAclsHandler(services)),
    newApi(deleteAclsHandler(services)),
  ];
}
