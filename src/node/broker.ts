/**
 * Builds a broker's partitions, coordinators and APIs, and passes each published metadata image on to them.
 *
 *     image ──> dynamic configs ──> partitions ──> coordinators             (in this order, for each published image)
 *     frame ──> dispatch ──> handler ──> partitions, coordinators or the controller
 */

import { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import { FetchNotes } from '../apis/evidence/fetch-notes.ts';
import { GroupNotes } from '../apis/evidence/group-notes.ts';
import { Marks } from '../apis/evidence/marks.ts';
import { StalledGroupWatch } from '../apis/evidence/stalled-group-watch.ts';
import { ClientPresence } from '../apis/pipeline/client-presence.ts';
import { ConnectionHistory } from '../apis/pipeline/connection-history.ts';
import { ForwardedRequests } from '../apis/pipeline/forwarded-requests.ts';
import { MemberWatch, Removals } from '../apis/pipeline/member-watch.ts';
import type { SchemaChecks } from '../apis/produce/schema-checks.ts';
import type { BufferPool } from '../base/buffer-pool.ts';
import type { EventLog } from '../base/event-log.ts';
import type { Offset } from '../base/flavor.ts';
import { abbreviatedList } from '../base/phrases.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import { clientMetricsSubscription } from '../config/client-metrics-config.ts';
import { ConfigError } from '../config/config-key.ts';
import { configResourceType } from '../config/config-resource.ts';
import { DATA_STAYS_LOCAL, TIERED_STORAGE_SETTING } from '../config/tiered-storage.ts';
import { attributingPauses } from '../coordinator/pause-attribution.ts';
import type { CompactionRunner } from '../log/cleaner/log-cleaner.ts';
import type { LogDirectories, WantedLog } from '../log/directory/log-directories.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { isMixedCluster } from '../metadata/broker-kinds.ts';
import { isIsrEligible, unfencedBrokerEpoch } from '../metadata/broker-states.ts';
import { METADATA_VERSION } from '../metadata/features.ts';
import type { MetadataChanges } from '../metadata/metadata-delta.ts';
import { emptyImage, type MetadataImage } from '../metadata/metadata-image.ts';
import { isTieredTopic } from '../metadata/tiered-topics.ts';
import type { MetricSource } from '../metrics/metric-family.ts';
import type { Dispatch } from '../net/connection.ts';
import { BrokerPeers } from '../peers/broker-peers.ts';
import type { ControllerChannel } from '../peers/controller-channel.ts';
import type { DirectoryReports } from '../peers/directory-reports.ts';
import {
  assignedDirectoryId,
  deleteUnassignedLogs,
  type LogIdentity,
  soleReplicaTopicId,
} from '../replication/assigned-logs.ts';
import { ContinuedTopics } from '../replication/continued-topics.ts';
import { FetchSessionCache } from '../replication/fetch-session-cache.ts';
import { DeletedEndOffsets, HostedPartitions } from '../replication/hosted-partitions.ts';
import { IsrChanges } from '../replication/isr-changes.ts';
import { type Elections, reportLeaderChanges } from '../replication/leader-events.ts';
import { continueAt } from '../replication/partition-reset.ts';
import { ReplicaFetchers } from '../replication/replica-fetchers.ts';
import { ReplicaMoves } from '../replication/replica-moves.ts';
import { untilReplicated } from '../replication/replication-wait.ts';
import type { DeadLetterWriter } from '../share-delivery/dead-letter/dead-letter-writer.ts';
import { ShareDelivery } from '../share-delivery/share-delivery.ts';
import { FastRejoin } from '../toolkit/control-api/clients/fast-rejoin.ts';
import { assignedMembers } from '../toolkit/control-api/cluster/assigned-members.ts';
import { logFindings } from '../toolkit/control-api/explain/log-findings.ts';
import { LINK_API_KEY } from '../toolkit/control-api/link/peer-protocol.ts';
import { schemaRejection } from '../toolkit/control-api/registry/batch-check.ts';
import { KafkaError } from '../wire/errors.ts';
import type { NodeClients } from '../wire/node-client.ts';
import { type BrokerApis, newBrokerApis, type ServingParts } from './broker-apis.ts';
import { BrokerCoordinators, type BrokerCoordinatorsOptions } from './broker-coordinators.ts';
import { BrokerTestkit, type BrokerTestkitOptions } from './broker-testkit.ts';
import { newDeadLetterWriter } from './dead-letter-parts.ts';
import { partitionMetrics } from './monitoring/broker-metrics.ts';
import { cleanerSettings } from './settings/cleaner-settings.ts';
import { ReplicationThrottles } from './settings/replication-throttles.ts';
import { shareDeliverySettings } from './settings/share-delivery-settings.ts';
import { updateStoredSettings } from './settings/stored-settings.ts';
import { newTopicDefaults, TopicSettings } from './settings/topic-settings.ts';

export interface BrokerOptions extends BrokerCoordinatorsOptions, BrokerTestkitOptions {
  readonly readBuffers: BufferPool | undefined;
  /** The channel to the active controller for the broker's own requests. */
  readonly channel: ControllerChannel;
  /** A separate channel for forwarded client requests, which can be slow and would block the requests after them. */
  readonly clientChannel: ControllerChannel;
  /** Connections for replica fetchers. */
  readonly replicaClients: NodeClients;
  /** Connections for all other inter-broker requests. */
  readonly peerClients: NodeClients;
  readonly logDirectories: LogDirectories;
  /** Converts a directory as written in the config to the path that `logDirectories` uses. */
  readonly directoryPath: (directory: string) => string;
  /** Reports directory assignments, failures and cordons to the controller. */
  readonly directoryReports: DirectoryReports;
  readonly compactionRunner: CompactionRunner;
  readonly elections: Elections;
}

interface GroupServices {
  readonly coordinators: BrokerCoordinators;
  readonly deadLetters: DeadLetterWriter;
  readonly shares: ShareDelivery;
}

const WAITING_FETCHES_MAX = 100_000;
/** A full cache may evict a fetch session that has been idle this long. Apache Kafka hard-codes the same value. */
const FETCH_SESSION_EVICTION_MS = 120_000;

export class BrokerParts {
  readonly dispatch: Dispatch;
  /** Sends the broker's own topic and config changes to the controller. */
  readonly changes: ClusterChanges;
  readonly #options: BrokerOptions;
  readonly #topicSettings: TopicSettings;
  readonly #throttles: ReplicationThrottles;
  readonly #peers: BrokerPeers;
  readonly #isrChanges: IsrChanges;
  readonly #fetchers: ReplicaFetchers;
  readonly #partitions: HostedPartitions;
  readonly #moves: ReplicaMoves;
  readonly #fetchSessions: FetchSessionCache;
  readonly #newTestkit: () => BrokerTestkit;
  #groupServices: GroupServices | null = null;
  #testkit: BrokerTestkit | null = null;
  #image: MetadataImage = emptyImage;
  /**
   * The latest image whose partitions are open. It lags behind `#image` while a large change is applied. Clients are
   * directed to leaders and coordinators from this image, so that they do not arrive too early.
   */
  #openedImage: MetadataImage = emptyImage;
  #stalledGroups: StalledGroupWatch | null = null;
  #fastRejoin: FastRejoin | null = null;
  #memberCheck: Promise<void> | null = null;
  #stopped = false;
  #hasWarnedOfTiering = false;

  constructor(options: BrokerOptions) {
    this.#options = options;
    this.#topicSettings = new TopicSettings(options.brokerConfig, () => this.#image);
    this.#throttles = new ReplicationThrottles(options, () => this.#image);
    this.#peers = new BrokerPeers({
      listenerName: options.config.interBrokerListenerName,
      image: () => this.#image,
      clients: options.peerClients,
    });

    this.#isrChanges = this.#newIsrChanges();
    this.#fetchers = this.#newFetchers();
    this.#partitions = this.#newPartitions();
    this.#moves = this.#newMoves();
    this.#fetchSessions = new FetchSessionCache({
      random: options.random,
      sessionsMax: options.config.number('max.incremental.fetch.session.cache.slots'),
      evictionMs: FETCH_SESSION_EVICTION_MS,
    });

    const { clientChannel: channel, clock, timer, config } = options;
    const timeoutMs = config.number('request.timeout.ms');
    const image = () => this.#image;
    const [partitions, moves, fetchSessions, peers] = [this.#partitions, this.#moves, this.#fetchSessions, this.#peers];
    const forwarding = new ForwardedRequests({ channel, clock, timer, timeoutMs });
    const openedImage = () => this.#openedImage;
    const changes = new ClusterChanges({
      forwarding,
      image: openedImage,
      timer,
      events: options.events,
      brokerDefaults: () => newTopicDefaults(options.brokerConfig.current),
    });
    this.changes = changes;

    const topicSettings = this.#topicSettings;
    const unlistedApi = (apiKey: number) => (apiKey === LINK_API_KEY ? this.testkit.linkApi : undefined);
    const schemaChecks: SchemaChecks = {
      appliesTo: (topic) => topicSettings.validatesSchemas(topic),
      check: (entry) => schemaRejection(this.testkit, entry, topicSettings.of(entry.topic).schemaValidation!),
    };
    const parts = (): ServingParts => ({
      schemaChecks,
      topicSettings,
      image,
      openedImage,
      changes,
      forwarding,
      peers,
      partitions,
      fetchSessions,
      moves,
      unlistedApi,
      assignedMembers: () => assignedMembers(this.testkit),
      ...this.#services,
    });

    // The first request creates the APIs, and so loads their part of the bundle.
    let created: BrokerApis | undefined;
    let history: ConnectionHistory | undefined;
    const nowMs = () => options.clock.nowMs();
    const apis = (): BrokerApis => {
      if (created !== undefined) return created;
      created = newBrokerApis(options, parts());
      created.interception.presence = options.lasting(ClientPresence);

      if (options.config.isExplainLogEnabled) {
        this.#stalledGroups = new StalledGroupWatch({
          clock: options.clock,
          timer: options.timer,
          fetches: options.lasting(FetchNotes),
          groups: options.lasting(GroupNotes),
          partitions,
          examine: (groupIds) => logFindings(this.testkit, groupIds),
        });
      }

      if (options.config.isFastRejoinEnabled) {
        history = options.lasting(ConnectionHistory);
        const { clock, timer, events } = options;
        const check = (groupId: string) => {
          this.#memberCheck = this.#checkMembers(groupId);
        };
        const removals = options.lasting(Removals);
        created.interception.presence.observer = new MemberWatch({ clock, timer, events, removals, check });
      }

      return created;
    };

    this.dispatch = (frame, connection) => {
      const reply = apis().dispatch(frame, connection);
      history?.note(frame, connection, nowMs);
      return reply;
    };
    this.#newTestkit = () => new BrokerTestkit(options, parts(), apis());
  }

  /** The broker's side of the control API, which is created on first use. */
  get testkit(): BrokerTestkit {
    if (this.#testkit === null) {
      this.#testkit = this.#newTestkit();
      if (this.#stopped) this.#testkit.close();
    }
    return this.#testkit;
  }

  /** These are created by the first request or the first internal topic. Until then they would have nothing to do. */
  get #services(): GroupServices {
    if (this.#groupServices === null) {
      const broker = {
        partitions: this.#partitions,
        peers: this.#peers,
        image: () => this.#image,
        changes: this.changes,
      };
      const coordinators = new BrokerCoordinators(this.#options, broker);
      const deadLetters = newDeadLetterWriter(this.#options, { ...broker, topicSettings: this.#topicSettings });
      this.#groupServices = { coordinators, deadLetters, shares: this.#newShares({ coordinators, deadLetters }) };
      if (this.#stopped) this.#closeServices();
    }
    return this.#groupServices;
  }

  #closeServices(): void {
    this.#groupServices?.shares.close();
    this.#groupServices?.deadLetters.close();
    this.#groupServices?.coordinators.close();
  }

  /** Returns the config and assigned directory of a log found on disk, or null if the log is stray. */
  wantedLog(found: LogIdentity): WantedLog | null {
    const directoryId = assignedDirectoryId(this.#image, this.#options.config.nodeId, found);
    if (directoryId === null) return null;
    const config = this.#topicSettings.of(found.topic);
    const { replicas } = this.#image.topicsByName.get(found.topic)!.partitions.get(found.partition)!;
    return { config, directoryId, isReplicated: replicas.length > 1 };
  }

  soleReplicaTopicId(log: Omit<LogIdentity, 'topicId'>): LogIdentity['topicId'] | null {
    return soleReplicaTopicId(this.#image, this.#options.config.nodeId, log);
  }

  get metricSources(): readonly MetricSource[] {
    return [
      partitionMetrics(this.#partitions, this.#fetchSessions),
      ...this.#services.coordinators.metricSources,
      (samples) => this.#services.shares.collectMetrics(samples),
      (samples) => this.#services.deadLetters.collectMetrics(samples),
    ];
  }

  get partitions(): HostedPartitions {
    return this.#partitions;
  }

  /** The partitions that fetches skip although a full scan would not. The simulation asserts that there are none. */
  missedChanges(): TopicPartition[] {
    return [...this.#fetchSessions.missedChanges(), ...this.#fetchers.missedChanges()];
  }

  /** The latest image whose partitions this broker has opened. */
  get openedImage(): MetadataImage {
    return this.#openedImage;
  }

  get events(): EventLog {
    return this.#options.events;
  }

  get shares(): Pick<ShareDelivery, 'view'> {
    return this.#services.shares;
  }

  /** Sets the image before the logs are loaded, because they need its configs. `start` then opens the partitions. */
  prepare(image: MetadataImage): void {
    this.#image = image;
    this.#openedImage = image;
    this.#topicSettings.forgetAll();
    for (const name of image.configs.namesOf(configResourceType.CLIENT_METRICS)) this.#updateTelemetry(name);
    this.#updateBrokerConfig();
    this.#options.quotas.update(image.clientQuotas.values());
  }

  /** Opens the partitions of the prepared image. Do not call `publish` until this has resolved. */
  async start(): Promise<void> {
    const { config, brokerConfig, logDirectories, timeBudget } = this.#options;
    deleteUnassignedLogs(this.#image, config.nodeId, logDirectories);
    for (const topic of this.#image.configs.namesOf(configResourceType.TOPIC)) this.#warnIfTiered(topic);
    const changedPartitions = [...this.#image.topicsById.values()].flatMap((topic) =>
      [...topic.partitions].map(([partition, current]) => ({ topic, partition, current })),
    );
    await this.#partitions.apply({ deletedTopics: [], changedPartitions });
    if (this.#stopped) return;
    this.#partitions.start();
    this.#moves.resume();
    const highWatermark = (log: PartitionLog) => this.#highWatermarkOf(log);
    logDirectories.startRetention({
      checkIntervalMs: config.number('log.retention.check.interval.ms'),
      initialDelayMs: config.number('log.initial.task.delay.ms'),
      producerExpirationCheckIntervalMs: config.number('producer.id.expiration.check.interval.ms'),
      highWatermark,
      timeBudget,
    });
    if (!config.boolean('log.cleaner.enable')) return;
    logDirectories.startCleaner({
      settings: () => cleanerSettings(brokerConfig.current),
      runner: this.#options.compactionRunner,
      timeBudget,
      highWatermark,
    });
  }

  #highWatermarkOf(log: PartitionLog): Offset | null {
    const found = this.#partitions.find(log.topicPartition.topic, log.topicPartition.partition);
    return typeof found === 'string' || found.log !== log ? null : found.highWatermark;
  }

  /** Applies a published image. After `start`, call this for each image in order. */
  async publish(changes: MetadataChanges, image: MetadataImage): Promise<void> {
    this.#image = image;
    this.#applyConfigs(changes);
    this.#options.lasting(ContinuedTopics).topicsCreated(changes.createdTopics);
    if (changes.clientQuotasChanged) this.#options.quotas.update(image.clientQuotas.values());
    // `apply` usually returns no promise, in which case the rest of this method runs synchronously.
    const applied = this.#partitions.apply(changes);
    if (applied !== undefined) await applied;
    this.#openedImage = image;
    if (changes.changedBrokers.length > 0) {
      this.#fetchers.brokersChanged();
      this.#peers.brokersChanged();
    }
    for (const { name } of changes.deletedTopics) this.#topicSettings.forget(name);
    if (this.#groupServices !== null || changes.createdTopics.some(({ name }) => isInternalTopic(name))) {
      this.#services.coordinators.topicsChanged(changes, image);
    }
    const { events, config, brokerEpoch, elections } = this.#options;
    const allowsUncleanElection = (topic: string) => this.#topicSettings.of(topic).uncleanLeaderElectionEnable;
    const reporter = { brokerId: config.nodeId, brokerEpoch: brokerEpoch(), allowsUncleanElection, elections };
    reportLeaderChanges(events, reporter, changes, image);
  }

  /** Fast rejoin is part of the control API, so it is loaded only when some member has disconnected. */
  async #checkMembers(groupId: string): Promise<void> {
    const presence = this.#options.lasting(ClientPresence);
    const memberIds = await this.#services.coordinators.groups.dynamicMemberIds(groupId);
    if (this.#stopped || !memberIds.some((id) => presence.departureOf(groupId, id))) return;
    if (this.testkit.stopped.aborted) return;
    this.#fastRejoin = this.testkit.service(FastRejoin);
    this.#fastRejoin.check(groupId);
  }

  refuseWrites(): void {
    this.#partitions.refuseWrites();
  }

  async untilReplicated(isRunning: (brokerId: number) => boolean): Promise<void> {
    const { clock, timer, logger } = this.#options;
    const behind = await untilReplicated(this.#partitions.online(), { clock, timer, isRunning });
    if (behind.length === 0) return;
    const partitions = abbreviatedList(behind.map(({ topic, partition }) => `${topic}-${partition}`));
    logger.warn('followers did not catch up before the stop; records written with acks=1 may be truncated', {
      partitions,
    });
  }

  /** Lets fast rejoin finish before a clean stop. The clients and the other brokers must still be served. */
  async removeDeadMembers(): Promise<void> {
    const { ephemeral, timeBudget } = this.#options;
    if (!this.#options.config.isFastRejoinEnabled || ephemeral) return;
    // The sockets are polled between two iterations, so a client that ended just before the stop is noticed.
    await timeBudget.nextIteration();
    await timeBudget.nextIteration();
    await this.#memberCheck;
    await this.#fastRejoin?.beforeStop();
  }

  /** Ends the waits of fetches and of intercepted requests, so that the connections can close without delay. */
  endRequestWaits(): void {
    this.#partitions.endFetchWaits();
    this.#groupServices?.shares.endWaits();
    this.#testkit?.interception.interceptor?.close();
  }

  /** Completes all pending requests. The owner of the logs closes them afterwards. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#stalledGroups?.close();
    this.#testkit?.close();
    const movesEnded = this.#moves.close();
    this.#closeServices();
    this.#fetchers.close();
    this.#isrChanges.close();
    this.#peers.close();
    this.#partitions.stop();
    await movesEnded;
  }

  writesPaused(log: PartitionLog): void {
    this.#partitions.writesPaused(log.topicPartition);
  }

  failStorage(error: unknown): void {
    this.#partitions.failStorage(error);
  }

  #applyConfigs({ changedConfigs }: MetadataChanges): void {
    if (changedConfigs.length === 0) return;
    for (const { resourceType, resourceName } of changedConfigs) {
      if (resourceType === configResourceType.CLIENT_METRICS) this.#updateTelemetry(resourceName);
      if (resourceType === configResourceType.TOPIC) this.#warnIfTiered(resourceName);
    }
    if (changedConfigs.some(({ resourceType }) => resourceType === configResourceType.BROKER)) {
      this.#updateBrokerConfig();
      this.#options.logDirectories.cleanerSettingsChanged();
      this.#topicSettings.forgetAll();
      for (const topic of this.#image.topicsByName.keys()) this.#partitions.configsChanged(topic);
      return;
    }
    for (const { resourceType, resourceName } of changedConfigs) {
      if (resourceType !== configResourceType.TOPIC) continue;
      this.#topicSettings.forget(resourceName);
      this.#partitions.configsChanged(resourceName);
    }
  }

  #warnIfTiered(topic: string): void {
    if (this.#hasWarnedOfTiering || !isTieredTopic(this.#image.configs.topic(topic))) return;
    this.#hasWarnedOfTiering = true;
    const { config, logger } = this.#options;
    // A broker with the setting has logged this warning at startup.
    if (!config.boolean(TIERED_STORAGE_SETTING)) logger.child('config').warn(DATA_STAYS_LOCAL, { topic });
  }

  /** Updates a client metrics subscription from the image, or removes it if it has no configs. */
  #updateTelemetry(name: string): void {
    const { telemetry, logger } = this.#options;
    if (telemetry === null) return;
    const configs = this.#image.configs.clientMetrics(name);
    try {
      telemetry.updateSubscription(name, configs.size === 0 ? null : clientMetricsSubscription(configs));
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      // An Apache Kafka controller may have accepted a regular expression that is not supported here.
      logger.child('config').warn('ignored an invalid client metrics subscription', { name, reason: error.message });
      telemetry.updateSubscription(name, null);
    }
  }

  #updateBrokerConfig(): void {
    const { brokerConfig, logger } = this.#options;
    updateStoredSettings(brokerConfig, this.#image, logger);
    this.#cordonDirectories();
  }

  #cordonDirectories(): void {
    const { brokerConfig, logDirectories, directoryReports, directoryPath } = this.#options;
    const wanted = brokerConfig.current.list('cordoned.log.dirs');
    const paths = wanted.includes('*') ? logDirectories.paths : wanted.map(directoryPath);
    if (logDirectories.cordon(paths)) directoryReports.cordoned(logDirectories.cordonedIds);
  }

  #newPartitions(): HostedPartitions {
    const { config, clock, timer, timeBudget, requestBudget, logDirectories, directoryReports, logger } = this.#options;
    return new HostedPartitions({
      onAppended: (topic, recordCount) => this.#options.lasting(Marks).appended(topic, recordCount),
      deletedEndOffsets: this.#options.lasting(DeletedEndOffsets),
      brokerId: config.nodeId,
      clock,
      timer,
      timeBudget,
      requestBudget,
      logs: logDirectories,
      logger: logger.child('replication'),
      logConfig: (topic) => this.#topicSettings.of(topic),
      minInsyncReplicas: (topic) => this.#topicSettings.of(topic).minInsyncReplicas,
      highWatermarkCheckpointIntervalMs: config.number('replica.high.watermark.checkpoint.interval.ms'),
      isMixedCluster: () => isMixedCluster(this.#image.brokers.values()),
      waitingFetchesMax: WAITING_FETCHES_MAX,
      lagTimeMaxMs: config.number('replica.lag.time.max.ms'),
      isIsrEligible: (brokerId) => isIsrEligible(this.#image, brokerId),
      brokerEpochOf: (brokerId) => unfencedBrokerEpoch(this.#image, brokerId),
      isrShouldChange: (partition, isr) => this.#isrChanges.propose(partition, isr),
      followers: this.#fetchers,
      throttle: this.#throttles.forReplication('leader'),
      readBuffers: this.#options.readBuffers,
      onLeadershipChange: (partition, leads) => {
        if (isInternalTopic(partition.topic)) this.#services.coordinators.leadershipChanged(partition, leads);
        const continued = this.#options.lasting(ContinuedTopics).find(partition.topic, partition.topicId);
        if (leads && continued) continueAt({ partitions: this.#partitions, clock, timer }, partition, continued.offset);
      },
      onMisplaced: (replica) => {
        // If this report fails, it is repeated at the partition's next change.
        void directoryReports.assign(replica);
      },
    });
  }

  #newShares({ coordinators, deadLetters }: Omit<GroupServices, 'shares'>): ShareDelivery {
    const { config, brokerConfig, clock, timer, requestBudget, readBuffers, events } = this.#options;
    return new ShareDelivery({
      partitions: this.#partitions,
      store: coordinators.shareState,
      deadLetters,
      settingsOf: shareDeliverySettings(brokerConfig, () => this.#image),
      continuedTopics: this.#options.lasting(ContinuedTopics),
      onStart: (start, isAtLatest) => this.#options.lasting(GroupNotes).shareLoaded(start, isAtLatest),
      sessionsMax: config.number('group.share.max.share.sessions'),
      clock,
      timer,
      timeBudget: requestBudget,
      readBuffers,
      events: attributingPauses(events, clock),
      logger: events.limitedLogger('apis'),
    });
  }

  #newIsrChanges(): IsrChanges {
    const { config, channel, brokerEpoch, timer, logger } = this.#options;
    return new IsrChanges({
      brokerId: config.nodeId,
      brokerEpoch,
      alterPartition: async (topics) => {
        const altered = await channel.alterPartition({
          brokerId: config.nodeId,
          brokerEpoch: brokerEpoch(),
          topics,
        });
        if ('error' in altered) throw new KafkaError(altered.error, altered.message ?? undefined);
        return altered;
      },
      timer,
      logger: logger.child('replication'),
    });
  }

  #newFetchers(): ReplicaFetchers {
    const { config, brokerConfig, brokerEpoch, replicaClients, clock, timer, requestBudget, logger } = this.#options;
    return new ReplicaFetchers({
      brokerId: config.nodeId,
      brokerEpoch,
      addressOf: (brokerId) => this.#peers.addressOf(brokerId),
      newClient: replicaClients,
      fetchersPerLeader: () => brokerConfig.current.number('num.replica.fetchers'),
      settings: () => ({
        waitMaxMs: config.number('replica.fetch.wait.max.ms'),
        minBytes: config.number('replica.fetch.min.bytes'),
        responseBytesMax: config.number('replica.fetch.response.max.bytes'),
        partitionBytesMax: config.number('replica.fetch.max.bytes'),
        backoffMs: config.number('replica.fetch.backoff.ms'),
      }),
      throttle: this.#throttles.forReplication('follower'),
      savesRecords: !this.#options.ephemeral,
      clock,
      timer,
      timeBudget: requestBudget,
      logger: logger.child('replication'),
      storageFailed: (error) => this.#partitions.failStorage(error),
    });
  }

  #newMoves(): ReplicaMoves {
    const { logDirectories, directoryReports, timer, logger } = this.#options;
    return new ReplicaMoves({
      directories: logDirectories,
      partitions: this.#partitions,
      timer,
      logger: logger.child('replication'),
      metadataVersion: () => this.#image.features.get(METADATA_VERSION) ?? 0,
      throttle: this.#throttles.forMoves(),
      assign: (replica) => directoryReports.assign(replica),
    });
  }
}
