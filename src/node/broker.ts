/**
 * The broker half of a node: partitions, coordinators and the APIs over them, fed by the metadata that the quorum publishes.
 *
 *     image ──> dynamic configs ──> partitions ──> coordinators             (in this order, for each published image)
 *     frame ──> dispatch ──> handler ──> one of them, or the controller
 */

import { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import { ForwardedRequests } from '../apis/pipeline/forwarded-requests.ts';
import type { BufferPool } from '../base/buffer-pool.ts';
import type { Offset } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import { clientMetricsSubscription } from '../config/client-metrics-config.ts';
import { ConfigError } from '../config/config-key.ts';
import { configResourceType } from '../config/config-resource.ts';
import { partitionMetrics } from '../http/broker-metrics.ts';
import type { CompactionRunner } from '../log/cleaner/log-cleaner.ts';
import type { LogDirectories, WantedLog } from '../log/directory/log-directories.ts';
import type { FoundLog } from '../log/directory/log-directory.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { MetadataChanges } from '../metadata/metadata-delta.ts';
import { emptyImage, type MetadataImage } from '../metadata/metadata-image.ts';
import type { MetricSource } from '../metrics/metric-family.ts';
import type { Dispatch } from '../net/connection.ts';
import { BrokerPeers } from '../peers/broker-peers.ts';
import type { ControllerChannel } from '../peers/controller-channel.ts';
import type { DirectoryReports } from '../peers/directory-reports.ts';
import { FetchSessionCache } from '../replication/fetch-session-cache.ts';
import { HostedPartitions } from '../replication/hosted-partitions.ts';
import { IsrChanges } from '../replication/isr-changes.ts';
import { ReplicaFetchers } from '../replication/replica-fetchers.ts';
import { ReplicaMoves } from '../replication/replica-moves.ts';
import { KafkaError } from '../wire/errors.ts';
import type { NodeClients } from '../wire/node-client.ts';
import { type BrokerApisOptions, newBrokerDispatch } from './broker-apis.ts';
import { BrokerCoordinators, type BrokerCoordinatorsOptions } from './broker-coordinators.ts';
import { cleanerSettings } from './settings/cleaner-settings.ts';
import { ReplicationThrottles } from './settings/replication-throttles.ts';
import { updateStoredSettings } from './settings/stored-settings.ts';
import { TopicSettings } from './settings/topic-settings.ts';

export interface BrokerOptions extends BrokerCoordinatorsOptions, BrokerApisOptions {
  readonly readBuffers: BufferPool | undefined;
  /** The way to the active controller, wherever it is. */
  readonly channel: ControllerChannel;
  /** The same for what clients ask: it may take long, and a controller answers the requests of a connection one after the other. */
  readonly clientChannel: ControllerChannel;
  /** Connections by which partitions are copied. */
  readonly replicaClients: NodeClients;
  /** Connections for everything else that brokers ask each other. */
  readonly peerClients: NodeClients;
  readonly logDirectories: LogDirectories;
  /** The path of a directory as `logDirectories` has it, from how settings write it. */
  readonly directoryPath: (directory: string) => string;
  /** Where the controller hears of directories. */
  readonly directoryReports: DirectoryReports;
  readonly compactionRunner: CompactionRunner;
}

const WAITING_FETCHES_MAX = 100_000;
/** A constant of Kafka's own. */
const FETCH_SESSION_EVICTION_MS = 120_000;

export class BrokerParts {
  readonly dispatch: Dispatch;
  /** What the broker itself wants of the controller. */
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
  readonly #coordinators: BrokerCoordinators;
  #image: MetadataImage = emptyImage;
  #stopped = false;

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
    this.#coordinators = new BrokerCoordinators(options, { partitions, peers, image });
    const coordinators = this.#coordinators;
    const forwarding = new ForwardedRequests({ channel, clock, timer, timeoutMs });
    const changes = new ClusterChanges({ forwarding, image, timer, events: options.events });
    this.changes = changes;
    const parts = { image, changes, forwarding, peers, partitions, fetchSessions, moves, coordinators };
    this.dispatch = newBrokerDispatch(options, parts);
  }

  /** What the prepared image says of a log that was found; null where it is no replica of this broker. */
  wantedLog({ topic, partition, topicId }: Pick<FoundLog, 'topic' | 'partition' | 'topicId'>): WantedLog | null {
    const { nodeId } = this.#options.config;
    const known = this.#image.topicsByName.get(topic);
    const state = known?.topicId === topicId ? known.partitions.get(partition) : undefined;
    if (state === undefined || !state.replicas.includes(nodeId)) return null;
    const directoryId = state.directories[state.replicas.indexOf(nodeId)] ?? ZERO_UUID;
    return { config: this.#topicSettings.of(topic), directoryId };
  }

  get metricSources(): readonly MetricSource[] {
    return [partitionMetrics(this.#partitions, this.#fetchSessions), ...this.#coordinators.metricSources];
  }

  get partitions(): HostedPartitions {
    return this.#partitions;
  }

  /** Makes an image known before the logs are opened, which need its configs; `start` then opens the partitions. */
  prepare(image: MetadataImage): void {
    this.#image = image;
    this.#topicSettings.forgetAll();
    for (const name of image.configs.namesOf(configResourceType.CLIENT_METRICS)) this.#updateTelemetry(name);
    this.#updateBrokerConfig();
    this.#options.quotas.update(image.clientQuotas.values());
  }

  /** Opens the partitions of the image that was prepared. What is published meanwhile has to wait for it. */
  async start(): Promise<void> {
    const { logDirectories } = this.#options;
    // Topics may have been deleted, or moved to other brokers, while the logs were opened.
    for (const { topicPartition, topicId } of [...logDirectories.logs()]) {
      if (this.wantedLog({ ...topicPartition, topicId }) !== null) continue;
      logDirectories.deleteLog(topicPartition.topic, topicPartition.partition);
    }
    const changedPartitions = [...this.#image.topicsById.values()].flatMap((topic) =>
      [...topic.partitions].map(([partition, current]) => ({ topic, partition, current })),
    );
    await this.#partitions.apply({ deletedTopics: [], changedPartitions });
    if (this.#stopped) return;
    this.#partitions.start();
    this.#moves.resume();
    const { config, brokerConfig, turns } = this.#options;
    const highWatermark = (log: PartitionLog) => this.#highWatermarkOf(log);
    logDirectories.startRetention({
      checkIntervalMs: config.number('log.retention.check.interval.ms'),
      initialDelayMs: config.number('log.initial.task.delay.ms'),
      producerExpirationCheckIntervalMs: config.number('producer.id.expiration.check.interval.ms'),
      highWatermark,
      turns,
    });
    if (!config.boolean('log.cleaner.enable')) return;
    logDirectories.startCleaner({
      settings: () => cleanerSettings(brokerConfig.current),
      runner: this.#options.compactionRunner,
      turns,
      highWatermark,
    });
  }

  #highWatermarkOf(log: PartitionLog): Offset | null {
    const found = this.#partitions.find(log.topicPartition.topic, log.topicPartition.partition);
    return typeof found === 'string' || found.log !== log ? null : found.highWatermark;
  }

  /** Takes over a published image; once `start` has been called, for each one in order. */
  async publish(changes: MetadataChanges, image: MetadataImage): Promise<void> {
    this.#image = image;
    this.#applyConfigs(changes);
    if (changes.clientQuotasChanged) this.#options.quotas.update(image.clientQuotas.values());
    // Mostly there is nothing to wait for; what follows then happens in the same turn.
    const applied = this.#partitions.apply(changes);
    if (applied !== undefined) await applied;
    if (changes.changedBrokers.length > 0) {
      this.#fetchers.brokersChanged();
      this.#peers.brokersChanged();
    }
    for (const { name } of changes.deletedTopics) this.#topicSettings.forget(name);
    this.#coordinators.topicsChanged(changes, image);
  }

  /** Answers everything that waits. The logs are closed by their owner afterwards. */
  async stop(): Promise<void> {
    this.#stopped = true;
    const movesEnded = this.#moves.close();
    this.#coordinators.close();
    this.#fetchers.close();
    this.#isrChanges.close();
    this.#peers.close();
    this.#partitions.stop();
    await movesEnded;
  }

  writesHeld(log: PartitionLog): void {
    this.#partitions.writesHeld(log.topicPartition);
  }

  failStorage(error: unknown): void {
    this.#partitions.failStorage(error);
  }

  #applyConfigs({ changedConfigs }: MetadataChanges): void {
    if (changedConfigs.length === 0) return;
    for (const { resourceType, resourceName } of changedConfigs) {
      if (resourceType === configResourceType.CLIENT_METRICS) this.#updateTelemetry(resourceName);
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

  /** The subscription as it is now; without configs there is none. */
  #updateTelemetry(name: string): void {
    const { telemetry, logger } = this.#options;
    if (telemetry === null) return;
    const configs = this.#image.configs.clientMetrics(name);
    try {
      telemetry.updateSubscription(name, configs.size === 0 ? null : clientMetricsSubscription(configs));
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      // Another server's rules let it in: its regular expressions can more.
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
    const { config, clock, timer, turns, requestTurns, logDirectories, directoryReports, logger } = this.#options;
    return new HostedPartitions({
      brokerId: config.nodeId,
      clock,
      timer,
      turns,
      requestTurns,
      logs: logDirectories,
      logger: logger.child('replication'),
      logConfig: (topic) => this.#topicSettings.of(topic),
      minInsyncReplicas: (topic) => this.#topicSettings.of(topic).minInsyncReplicas,
      highWatermarkCheckpointIntervalMs: config.number('replica.high.watermark.checkpoint.interval.ms'),
      waitingFetchesMax: WAITING_FETCHES_MAX,
      lagTimeMaxMs: config.number('replica.lag.time.max.ms'),
      isIsrEligible: (brokerId) => this.#isActive(brokerId),
      brokerEpochOf: (brokerId) => {
        const broker = this.#image.brokers.get(brokerId);
        return broker === undefined || broker.fenced ? null : broker.brokerEpoch;
      },
      isrShouldChange: (partition, isr) => this.#isrChanges.ask(partition, isr),
      followers: this.#fetchers,
      throttle: this.#throttles.forReplication('leader'),
      readBuffers: this.#options.readBuffers,
      onLeadershipChange: (partition, leads) => this.#coordinators.leadershipChanged(partition, leads),
      onMisplaced: (replica) => {
        // Told again with the next change of the partition, if it comes to nothing.
        void directoryReports.assign(replica);
      },
    });
  }

  #isActive(brokerId: number): boolean {
    const broker = this.#image.brokers.get(brokerId);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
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
    const { config, brokerConfig, brokerEpoch, replicaClients, clock, timer, requestTurns, logger } = this.#options;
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
      clock,
      timer,
      turns: requestTurns,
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
      throttle: this.#throttles.forMoves(),
      assign: (replica) => directoryReports.assign(replica),
    });
  }
}
