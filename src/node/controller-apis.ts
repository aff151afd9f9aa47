/** Builds the request dispatch for a controller's listeners, including the requests that brokers forward to it. */

import { LocalClusterController } from '../apis/admin/cluster-service.ts';
import type { LoggerLevels } from '../apis/admin/logger-levels.ts';
import { LocalTopicController } from '../apis/admin/topic-service.ts';
import {
  configsView,
  createControllerApiTable,
  createDispatch,
  createForwardedApiTable,
  type DispatchOptions,
} from '../apis/index.ts';
import { type ClientQuotas, noTimeQuota } from '../apis/pipeline/client-quotas.ts';
import { topicObservers } from '../apis/pipeline/topic-events.ts';
import type { QuorumReplica } from '../apis/shared/quorum-replica.ts';
import type { Timer } from '../base/clock.ts';
import type { EventSink } from '../base/event-log.ts';
import type { Turns } from '../base/steps.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import { supportedFeatureRanges } from '../metadata/features.ts';
import type { Dispatch } from '../net/connection.ts';
import { addressOf } from '../net/host-lookup.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';

export interface ControllerDispatchOptions extends Omit<DispatchOptions, 'table' | 'quotas'> {
  readonly quorum: MetadataQuorum;
  readonly quorumFetchMaxBytes: number;
  readonly quorumFetchSnapshotMaxBytes: number;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly loggerLevels: LoggerLevels;
  readonly timer: Timer;
  readonly events: EventSink;
  /** The time budget for request handling in each event-loop iteration. */
  readonly turns: Turns;
  /** The node's client quotas. Requests to its own broker and forwarded requests count against the same quota. */
  readonly clientQuotas: ClientQuotas;
}

export function newControllerDispatch(options: ControllerDispatchOptions): Dispatch {
  const { quorum, brokerConfig, timer, quorumFetchMaxBytes, quorumFetchSnapshotMaxBytes } = options;
  const { clusterId } = quorum;
  const { controller } = quorum;
  const services = {
    controller,
    quorum: quorumReplica(quorum),
    topicController: new LocalTopicController(controller, timer),
    clusterController: new LocalClusterController({ controller, timer }),
    topicDeletion: {
      get enabled() {
        return brokerConfig.current.boolean('delete.topic.enable');
      },
    },
    brokerConfig,
    loggers: options.loggerLevels,
    hosts: { addressOf },
    quotas: mutationQuotas(options),
    metadata: {
      get image() {
        return quorum.image;
      },
      clusterId,
      brokerId: brokerConfig.node.nodeId,
      advertisesDialledAddress: false,
    },
  };
  const forwarded = createDispatch({ ...options, table: createForwardedApiTable(services), quotas: noTimeQuota });
  const table = createControllerApiTable({
    ...services,
    configs: configsView(() => quorum.image),
    turns: options.turns,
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
    quorumFetchMaxBytes,
    quorumFetchSnapshotMaxBytes,
  });
  // Only for clients of this listener: a forwarded request is reported by the broker that received it.
  const observers = new Map(topicObservers({ events: options.events, image: () => quorum.image }));
  const dispatch = createDispatch({ ...options, table, observers, quotas: noTimeQuota });
  return (frame, peer) => {
    quorum.brokerConnections.received(frame, peer);
    return dispatch(frame, peer);
  };
}

const FRAME_SIZE_BYTES = 4;

/** The controller mutation quotas (KIP-599) for forwarded requests, kept up to date with the metadata image. */
function mutationQuotas({ quorum, clientQuotas: quotas }: ControllerDispatchOptions): Pick<ClientQuotas, 'mutations'> {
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
