/** Builds the request dispatch for a controller's listeners, including the requests that brokers forward to it. */

import { LocalClusterController } from '../apis/admin/cluster-service.ts';
import { LocalTopicController } from '../apis/admin/topic-service.ts';
import type { ResponseObserver } from '../apis/events/response-observer.ts';
import { topicObservers } from '../apis/events/topic-events.ts';
import { configsView, createControllerApiTable, createDispatch, createForwardedApiTable } from '../apis/index.ts';
import { type ClientQuotas, noTimeQuota } from '../apis/pipeline/client-quotas.ts';
import type { QuorumReplica } from '../apis/shared/quorum-replica.ts';
import { supportedFeatureRanges } from '../metadata/features.ts';
import type { Dispatch } from '../net/connection.ts';
import { addressOf } from '../net/host-lookup.ts';
import { CONTROLLER_CHANNEL } from '../peers/controller-channel.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { CLUSTER_RESOURCE_NAME } from '../security/authorization/acl-types.ts';
import type { Authorizer } from '../security/authorization/permissions.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import { KafkaError } from '../wire/errors.ts';
import type { NodeContext } from './node-context.ts';
import { newDelegationTokens } from './security/tokens.ts';

export function newControllerDispatch(node: NodeContext, quorum: MetadataQuorum): Dispatch {
  const { config, brokerConfig, events } = node;
  const { clock, timer } = node.platform;
  const { timeBudget } = node.sockets;
  const { clusterId, controller } = quorum;

  const dispatchOptions = {
    partitionCount: () => quorum.image.partitionCount,
    authorizer: node.authorizer,
    clock,
    timeBudget,
    quotas: noTimeQuota,
    monitor: node.requestMonitor,
    logger: node.logger.child('apis'),
    onBrokenInvariant: node.fatal,
  };

  const services = {
    controller,
    quorum: quorumReplica(quorum),
    authorizer: node.authorizer,
    aclController: controller,
    topicController: new LocalTopicController(controller, timer),
    clusterController: new LocalClusterController({ controller, timer }),
    topicDeletion: {
      get enabled() {
        return brokerConfig.current.boolean('delete.topic.enable');
      },
    },
    brokerConfig,
    loggers: node.loggerLevels,
    tokens: newDelegationTokens(config),
    hosts: { addressOf },
    quotas: mutationQuotas(node.clientQuotas, quorum),
    metadata: {
      get image() {
        return quorum.image;
      },
      clusterId,
      brokerId: brokerConfig.node.nodeId,
      dialledHost: null,
    },
  };

  const forwarded = createDispatch({
    ...dispatchOptions,
    authorizer: node.authorization.forwardedAuthorizer,
    table: createForwardedApiTable(services),
  });

  const table = createControllerApiTable({
    ...services,
    configs: configsView(() => quorum.image),
    timeBudget,
    features: () => ({
      supported: supportedFeatureRanges,
      finalized: quorum.image.features,
      finalizedEpoch: quorum.image.highestOffset,
    }),
    controllers: {
      clusterId,
      get image() {
        return quorum.image;
      },
      get leaderId() {
        return quorum.raft.leaderId;
      },
    },
    isActiveController: () => controller.active,
    serveForwarded: async (frame, connection) => {
      const reply = await forwarded(frame, connection);
      if (reply === null) return 'INVALID_REQUEST';
      if ('close' in reply) return reply.error ?? 'INVALID_REQUEST';
      const chunks = 'throttled' in reply ? (reply.throttled ?? []) : reply;
      return Buffer.concat(chunks).subarray(FRAME_SIZE_BYTES);
    },
    quorumFetchMaxBytes: config.number('controller.quorum.fetch.max.bytes'),
    quorumFetchSnapshotMaxBytes: config.number('controller.quorum.fetch.snapshot.max.bytes'),
  });

  const mayActAsBroker = (peer: ConnectionContext): boolean => hasClusterAction(node.authorizer, peer);
  // These observers record topic events only for clients that connect to the controller directly. Requests from brokers
  // are skipped, because a broker itself reports the requests that it forwards and the topics that it creates.
  const observers = new Map<number, ResponseObserver>();
  for (const [apiKey, observe] of topicObservers({ events, image: () => quorum.image })) {
    observers.set(apiKey, (request, response, context) => {
      const isFromBroker = context.clientId?.startsWith(CONTROLLER_CHANNEL) && mayActAsBroker(context.connection);
      if (!isFromBroker) observe(request, response, context);
    });
  }

  const dispatch = createDispatch({ ...dispatchOptions, table, observers });
  return (frame, peer) => {
    // A SASL listener dispatches one ApiVersions request before the login. That unauthenticated request must not count
    // as traffic from a broker.
    if (peer.loginPhase === undefined) quorum.brokerConnections.received(frame, peer, mayActAsBroker);
    return dispatch(frame, peer);
  };
}

const FRAME_SIZE_BYTES = 4;

/**
 * Whether the peer has the CLUSTER_ACTION permission. While the ACLs are loading, this returns false instead of
 * throwing, because it is also called when a socket closes, and an exception at that point would be fatal.
 */
function hasClusterAction(authorizer: Authorizer, peer: ConnectionContext): boolean {
  if (peer.loginPhase !== undefined) return false;
  try {
    const permissions = authorizer.permissionsOf(peer, 'BrokerHeartbeat');
    return permissions.allowsSilently('CLUSTER_ACTION', 'CLUSTER', CLUSTER_RESOURCE_NAME);
  } catch (error) {
    if (error instanceof KafkaError) return false;
    throw error;
  }
}

/**
 * The controller mutation quotas (KIP-599) for forwarded requests. On a combined node, the broker and the controller
 * count usage against the same quotas.
 */
function mutationQuotas(quotas: ClientQuotas, quorum: MetadataQuorum): Pick<ClientQuotas, 'mutations'> {
  let known: object | null = null;
  return {
    mutations(context, strict) {
      const { clientQuotas } = quorum.image;
      if (clientQuotas !== known) quotas.update(clientQuotas.values());
      known = clientQuotas;
      return quotas.mutations(context, strict);
    },
  };
}

/** Adapts this node's Raft replica to the interface that the API handlers use. */
export function quorumReplica({ raft, clusterId }: MetadataQuorum): QuorumReplica {
  return {
    clusterId,
    handle: (request, limits, senderAddress) => raft.handle(request, limits, senderAddress),
    describe: () => raft.describe(),
    voterChanges: raft.voterChanges,
    get voters() {
      return raft.voters;
    },
    get isJoining() {
      return raft.isJoining;
    },
    get leaderId() {
      return raft.leaderId;
    },
    get leaderEpoch() {
      return raft.leaderEpoch;
    },
    get leaderAddress() {
      return raft.leaderAddress;
    },
  };
}
