/** Builds the API table and request dispatch for a broker's listeners from the broker's components. */

import type { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import { LocalClusterController } from '../apis/admin/cluster-service.ts';
import type { LoggerLevels } from '../apis/admin/logger-levels.ts';
import { StreamsTopicCreation } from '../apis/admin/streams-topic-creation.ts';
import { AutoTopics, LocalTopicController, newRegistryTopic } from '../apis/admin/topic-service.ts';
import { AdvertisedAddressWatch } from '../apis/events/advertised-address-watch.ts';
import { BlockedReaderWatch } from '../apis/events/blocked-reader-watch.ts';
import { reportOffsetOutOfRange } from '../apis/events/fetch-events.ts';
import { reportRejectedBatch } from '../apis/events/produce-events.ts';
import { producerObservers } from '../apis/events/producer-events.ts';
import { rejectionObservers } from '../apis/events/rejection-events.ts';
import { withObservers } from '../apis/events/response-observer.ts';
import { StaleFetchWatch } from '../apis/events/stale-fetch-watch.ts';
import { metadataObserver, topicObservers } from '../apis/events/topic-events.ts';
import { adminObservers } from '../apis/evidence/admin-observers.ts';
import { AutoCreatedTopics } from '../apis/evidence/auto-created-topics.ts';
import { ClientHabits } from '../apis/evidence/client-habits.ts';
import { ConnectionLibraries } from '../apis/evidence/connection-libraries.ts';
import { FetchNotes } from '../apis/evidence/fetch-notes.ts';
import { GroupNotes } from '../apis/evidence/group-notes.ts';
import { groupObservers } from '../apis/evidence/group-observers.ts';
import { Marks } from '../apis/evidence/marks.ts';
import { RaceNotes } from '../apis/evidence/race-notes.ts';
import { SparedClients } from '../apis/evidence/spared-clients.ts';
import type { ReplicaSelector } from '../apis/fetch/fetch-call.ts';
import { type ApiServices, configsView, createApiTable, createDispatch } from '../apis/index.ts';
import type { ClientQuotas } from '../apis/pipeline/client-quotas.ts';
import type { Api, ApiTable, DispatchOptions } from '../apis/pipeline/dispatch.ts';
import type { ForwardedRequests } from '../apis/pipeline/forwarded-requests.ts';
import { Interception } from '../apis/pipeline/interception.ts';
import type { RequestMonitor } from '../apis/pipeline/request-monitor.ts';
import { waitForNewTopics } from '../apis/produce/new-topic-wait.ts';
import { ProduceVerification } from '../apis/produce/produce-verification.ts';
import type { SchemaChecks } from '../apis/produce/schema-checks.ts';
import { type ListenerApis, racingApis } from '../apis/races/racing-apis.ts';
import { FetchCap } from '../apis/shared/fetch-cap.ts';
import type { MetadataView } from '../apis/shared/metadata-view.ts';
import type { QuorumReplica } from '../apis/shared/quorum-replica.ts';
import type { Ages } from '../base/ages.ts';
import type { AssertionError } from '../base/assert.ts';
import type { BufferPool } from '../base/buffer-pool.ts';
import { isOttlaBroker } from '../base/client-traits.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { EventLog } from '../base/event-log.ts';
import type { Logger } from '../base/logger.ts';
import type { SliceBudget } from '../base/steps.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import { authorizerSettings } from '../config/definitions/authorizer-settings.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Controller } from '../controller/controller.ts';
import { GROUP_METADATA_TOPIC } from '../coordinator/group/group-coordinator.ts';
import type { AssignedMember } from '../coordinator/group/member-assignments.ts';
import { TRANSACTION_STATE_TOPIC } from '../coordinator/transaction/transaction-coordinator.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import { reachableRack } from '../metadata/broker-states.ts';
import { supportedFeatureRanges } from '../metadata/features.ts';
import { type MetadataImage, NO_LEADER } from '../metadata/metadata-image.ts';
import type { ClientTelemetry } from '../metrics/telemetry/client-telemetry.ts';
import type { Dispatch } from '../net/connection.ts';
import { addressOf } from '../net/host-lookup.ts';
import type { BrokerPeers } from '../peers/broker-peers.ts';
import { RemoteTransactions } from '../peers/remote-transactions.ts';
import { emulatedDispatch } from '../releases/emulation/apis/emulated-dispatch.ts';
import { emulatedRelease } from '../releases/emulation/emulated-release.ts';
import { isBefore, usesZooKeeper } from '../releases/emulation/tables/releases.ts';
import { ContinuedTopics } from '../replication/continued-topics.ts';
import type { FetchSessionCache } from '../replication/fetch-session-cache.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { nearestReplica } from '../replication/nearest-replica.ts';
import type { ReplicaMoves } from '../replication/replica-moves.ts';
import { ALL_PERMISSIONS, type Authorizer } from '../security/authorization/permissions.ts';
import type { ShareDelivery } from '../share-delivery/share-delivery.ts';
import type { BrokerCoordinators } from './broker-coordinators.ts';
import type { LastingStates } from './lasting-states.ts';
import { oldClientDispatch } from './old-clients.ts';
import { newDelegationTokens } from './security/tokens.ts';
import type { TopicSettings } from './settings/topic-settings.ts';

export interface BrokerApisOptions {
  readonly ages: Ages;
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly clusterId: string;
  readonly dialledHost: MetadataView['dialledHost'];
  /** Returns the size limit of a Fetch response, which shrinks as unsent responses accumulate. */
  readonly fetchResponseBytesMax: () => number;
  readonly logDirectories: LogDirectories;
  readonly readBuffers: BufferPool | undefined;
  readonly controller: Controller;
  /** This node's replica of the metadata quorum. Only the leader can describe the whole quorum. */
  readonly quorum: QuorumReplica;
  readonly clock: Clock;
  readonly timer: Timer;
  /** The time budget for request handling in each event-loop iteration. */
  readonly requestBudget: SliceBudget;
  readonly logger: Logger;
  readonly events: EventLog;
  readonly lasting: LastingStates['get'];
  readonly loggerLevels: LoggerLevels;
  readonly requestMonitor: RequestMonitor;
  readonly authorizer: Authorizer;
  /** The client quotas, which the node's broker and controller share. */
  readonly quotas: ClientQuotas;
  /** If null, clients are not asked to push metrics. */
  readonly telemetry: ClientTelemetry | null;
  readonly onBrokenInvariant: (error: AssertionError) => void;
}

export interface ServingParts {
  readonly image: () => MetadataImage;
  /** The latest image whose partitions this broker has opened. */
  readonly openedImage: () => MetadataImage;
  /** Sends the broker's own topic and config changes to the controller. */
  readonly changes: ClusterChanges;
  readonly forwarding: ForwardedRequests;
  readonly peers: BrokerPeers;
  readonly partitions: HostedPartitions;
  readonly fetchSessions: FetchSessionCache;
  readonly shares: ShareDelivery;
  readonly moves: ReplicaMoves;
  readonly coordinators: BrokerCoordinators;
  readonly schemaChecks: SchemaChecks;
  readonly topicSettings: TopicSettings;
  readonly assignedMembers: () => Promise<readonly AssignedMember[]>;
  readonly unlistedApi: (apiKey: number) => Api | undefined;
}

export interface BrokerApis {
  readonly table: ApiTable;
  /** Serves the requests that arrive on the broker's listeners. */
  readonly dispatch: Dispatch;
  /** The interception point of `dispatch`. */
  readonly interception: Interception;
  readonly habits: ClientHabits;
  /** Serves the control API's own requests, which faults and resets do not affect. */
  readonly testkitDispatch: Dispatch;
}

export function newBrokerApis(options: BrokerApisOptions, parts: ServingParts): BrokerApis {
  const { config, brokerConfig, controller, clock, timer, logger, events } = options;
  const { image, changes, coordinators } = parts;
  const { groups, transactions, internalTopics } = coordinators;

  const habits = options.lasting(ClientHabits);
  habits.image = image;
  const usesZooKeeper = config.emulated?.usesZooKeeper === true;
  const libraries = new ConnectionLibraries();
  const autoCreated = options.lasting(AutoCreatedTopics);
  const sparedClients = config.hasShortcuts
    ? new SparedClients({ habits, autoCreated, libraries, usesZooKeeper, logger: logger.child('apis') })
    : undefined;

  const fetchNotes = options.lasting(FetchNotes);
  fetchNotes.image = image;
  fetchNotes.completeFromMs = clock.nowMs();

  const transactionSettings = {
    verificationEnabled: () => brokerConfig.current.boolean('transaction.partition.verification.enable'),
    retryBackoffMs: config.number('add.partitions.to.txn.retry.backoff.ms'),
    retryBackoffMaxMs: config.number('add.partitions.to.txn.retry.backoff.max.ms'),
  };
  const transactionsAnywhere = new RemoteTransactions({
    brokerId: config.nodeId,
    local: transactions,
    coordinatorOf: (id) =>
      image().topicsByName.get(TRANSACTION_STATE_TOPIC)?.partitions.get(transactions.partitionFor(id))?.leader ??
      NO_LEADER,
    peers: parts.peers,
  });

  const eventServices = {
    events,
    partitions: parts.partitions,
    transactions,
    maxTimeoutMs: config.number('transaction.max.timeout.ms'),
  };

  const metadata = metadataView(options, image);
  const services: ApiServices = {
    metadata,
    openedMetadata: metadataView(options, parts.openedImage),
    timeBudget: options.requestBudget,
    features: () => ({
      supported: supportedFeatureRanges,
      finalized: image().features,
      finalizedEpoch: image().highestOffset,
    }),
    hasSchemas: () => !config.registry.isOff && image().topicsByName.has(config.registry.topic),
    forwarding: parts.forwarding,
    topicVisibility: changes,
    authorizer: options.authorizer,
    aclController: controller,
    quorum: options.quorum,
    topicController: new LocalTopicController(controller, timer),
    clusterController: new LocalClusterController({ controller, timer }),
    topicDeletion: {
      get enabled() {
        return brokerConfig.current.boolean('delete.topic.enable');
      },
    },
    autoTopicCreation: new AutoTopics({
      enabled: () => brokerConfig.current.boolean('auto.create.topics.enable'),
      changes,
      isInternal: isInternalTopic,
      wasJustDeleted: (topic) => parts.partitions.recentDeletions.has(topic),
      quotas: options.quotas,
      presetOf: (topic) =>
        topic === config.registry.topic && !config.registry.isOff
          ? newRegistryTopic(topic, image().brokers.size)
          : null,
      createInternal: (topic) => internalTopics.create(topic),
      timer,
      logger: events.limitedLogger('apis'),
    }),
    limits: { maxRequestPartitionSizeLimit: config.number('max.request.partition.size.limit') },
    partitions: parts.partitions,
    sessions: parts.fetchSessions,
    shares: parts.shares,
    monitor: options.requestMonitor,
    telemetry: options.telemetry,
    clock,
    replicaSelector: replicaSelector(config, image),
    fetchMaxBytes: () => Math.min(brokerConfig.current.number('fetch.max.bytes'), options.fetchResponseBytesMax()),
    fetchWaitCapMs: config.fetchWaitCapMs,
    fetchCap: Number.isFinite(config.fetchWaitCapMs)
      ? new FetchCap({ capMs: config.fetchWaitCapMs, clock, timer, assignedMembers: parts.assignedMembers })
      : undefined,
    onBatchRejected: (batch, client) => reportRejectedBatch(eventServices, batch, client),
    onOffsetOutOfRange: (result, client) => reportOffsetOutOfRange(eventServices, result, client),
    blockedReaders: new BlockedReaderWatch({ events, clock, partitions: parts.partitions }),
    staleFetches: new StaleFetchWatch(events, clock),
    habits,
    sparedClients,
    fetchNotes,
    boundaries: options.ages.boundaries,
    continuedTopics: options.lasting(ContinuedTopics),
    waitForNewTopics: (entries) =>
      waitForNewTopics(
        { partitions: parts.partitions, timer: options.timer, hasPeers: () => image().brokers.size > 1 },
        entries,
      ),
    schemaChecks: parts.schemaChecks,
    admit: (entries, isIdempotent) => options.logDirectories.admit(entries, isIdempotent),
    transactions,
    transactionsAnywhere,
    transactionSettings,
    verification: new ProduceVerification({
      transactions: transactionsAnywhere,
      partitions: parts.partitions,
      clock,
      timer,
      transactionSettings,
    }),
    markers: coordinators.markers,
    shareCoordinator: coordinators.shareCoordinator,
    logDirs: parts.moves,
    brokerConfig,
    configs: configsView(image),
    loggers: options.loggerLevels,
    controller: {
      alterConfigs: (...request) => changes.alterConfigs(...request),
      incrementalAlterConfigs: (...request) => changes.incrementalAlterConfigs(...request),
      alterClientQuotas: (...request) => controller.alterClientQuotas(...request),
      alterScramCredentials: (...request) => controller.alterScramCredentials(...request),
      createToken: (token) => controller.createToken(token),
      changeTokenExpiry: (change) => controller.changeTokenExpiry(change),
    },
    groups,
    shareGroups: coordinators.shareGroups,
    streamsHeartbeats: coordinators.streamsHeartbeats,
    streamsDescriptions: coordinators.streamsDescriptions,
    streamsTopics: new StreamsTopicCreation({ changes, quotas: options.quotas, clock, events }),
    tokens: newDelegationTokens(config),
    hosts: { addressOf },
    quotas: options.quotas,
    coordinators: {
      group: { topic: GROUP_METADATA_TOPIC, partitionFor: (groupId) => groups.partitionFor(groupId) },
      transaction: { topic: TRANSACTION_STATE_TOPIC, partitionFor: (id) => transactions.partitionFor(id) },
      share: coordinators.shareCoordinator.lookup,
    },
    internalTopics,
    newLeaders: coordinators.newLeaders,
  };
  const table = createApiTable(services);

  const shared = {
    authorizer: options.authorizer,
    table,
    partitionCount: () => image().partitionCount,
    observers: withObservers(
      new Map([
        ...topicObservers({ events, image }),
        metadataObserver(events, () => brokerConfig.current.boolean('auto.create.topics.enable')),
        ...producerObservers(eventServices),
        ...rejectionObservers({
          ...eventServices,
          groups,
          admitsClassicMembers:
            String(config.parsed('group.consumer.migration.policy').value).toLowerCase() !== 'disabled',
          limitOf: (setting) => config.number(setting),
        }),
      ]),
      adminObservers(options.lasting(GroupNotes), image),
    ),
    clock,
    quotas: options.quotas,
    monitor: options.requestMonitor,
    timeBudget: options.requestBudget,
    logger: logger.child('apis'),
    onBrokenInvariant: options.onBrokenInvariant,
  } satisfies DispatchOptions;

  const permissionsOf: Authorizer['permissionsOf'] = (connection, apiName, clientId) =>
    connection.isOwner === true ? ALL_PERMISSIONS : options.authorizer.permissionsOf(connection, apiName, clientId);

  const interception = new Interception();
  const watch = new AdvertisedAddressWatch({ events, metadata, clock });
  const recognizing = withObservers(shared.observers, libraries.observers());
  const observers = withObservers(
    withObservers(
      watch.observing(withObservers(recognizing, sparedClients?.observers() ?? [])),
      coordinators.unassigned.missedTopics.observers(),
    ),
    groupObservers(options.lasting(GroupNotes), options.lasting(Marks), image, clock),
  );

  const served = listenerApis(options, parts, table, libraries);
  const oldClients = oldClientDispatch(config, served.table, {
    ...services,
    events,
    partitions: parts.partitions,
    logs: options.logDirectories,
    readBuffers: options.readBuffers,
    topicSettings: parts.topicSettings,
  });
  const listening = { ...shared, ...oldClients, observers, unlisted: served.unlisted, interception };

  const release = emulatedRelease(config);
  const dispatch =
    release === null
      ? createDispatch(listening)
      : emulatedDispatch(release, listening, {
          events,
          features: services.features,
          hasSchemas: services.hasSchemas,
          broker: metadata,
          partitions: parts.partitions,
          topicSettings: parts.topicSettings,
          timeBudget: options.requestBudget,
          isOwnNode: isOttlaBroker,
        });

  return {
    table,
    interception,
    habits,
    dispatch(frame, connection) {
      if (watch.isWaiting) watch.received(frame, connection);
      return dispatch(frame, connection);
    },
    testkitDispatch: createDispatch({ ...shared, authorizer: { permissionsOf } }),
  };
}

function listenerApis(
  options: BrokerApisOptions,
  parts: ServingParts,
  table: ApiTable,
  libraries: ConnectionLibraries,
): ListenerApis {
  const { config, clock, authorizer } = options;
  const apis = { table, unlisted: parts.unlistedApi };
  if (config.hasShortcuts && config.hasInstantVisibility) return apis;
  const release = emulatedRelease(config);
  return racingApis(apis, {
    brokerId: config.nodeId,
    image: parts.image,
    peers: parts.peers,
    clock,
    authorizer,
    notes: options.lasting(RaceNotes),
    libraries,
    allowsIfNoAcl: authorizerSettings(config.settings).allowsIfNoAcl,
    usesZooKeeper: release !== null && usesZooKeeper(release),
    sparesFirstRequests: config.hasShortcuts,
    hasInstantVisibility: config.hasInstantVisibility,
    waitsForProducerIds: release !== null && isBefore(release, '3.6'),
  });
}

/**
 * Returns the selector of the replica that a consumer should fetch from, or null if none is configured. The only class
 * that `replica.selector.class` accepts is RackAwareReplicaSelector, the one selector that Kafka ships.
 */
function replicaSelector(config: NodeConfig, image: () => MetadataImage): ReplicaSelector | null {
  if (config.textOrNull('replica.selector.class') === null) return null;
  return (partition, { rack, fetchOffset, listenerName }) =>
    nearestReplica(partition, { rack, fetchOffset, rackOf: (id) => reachableRack(image(), id, listenerName) });
}

function metadataView({ config, clusterId, dialledHost }: BrokerApisOptions, image: () => MetadataImage): MetadataView {
  return {
    get image() {
      return image();
    },
    clusterId,
    brokerId: config.nodeId,
    dialledHost,
  };
}
