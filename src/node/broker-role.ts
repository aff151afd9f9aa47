/**
 * The startup sequence of a node's broker role:
 *
 *     catch up with the metadata → register → load logs → report damage → open partitions → bind ports → get unfenced
 *     → serve
 */

import { randomUuid } from '../base/uuid.ts';
import { presenceClientId } from '../controller/broker-connections.ts';
import type { RegistrationDeadline } from '../controller/registration-error.ts';
import { InlineCompaction } from '../log/cleaner/inline-compaction.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import { CompactionThread } from '../log/workers/compaction-thread.ts';
import { ottlaIncarnationId } from '../metadata/broker-kinds.ts';
import { isLastActiveBroker } from '../metadata/broker-states.ts';
import { METADATA_VERSION, supportedFeatures } from '../metadata/features.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { DispatchGate } from '../net/dispatch-gate.ts';
import type { SocketServer } from '../net/socket-server.ts';
import { BrokerLifecycle } from '../peers/broker-lifecycle.ts';
import { BrokerPresence } from '../peers/broker-presence.ts';
import type { BrokerWatch } from '../peers/broker-watch.ts';
import { CONTROLLER_CHANNEL, ControllerChannel } from '../peers/controller-channel.ts';
import { reportDamage } from '../peers/damage-report.ts';
import { DirectoryReports } from '../peers/directory-reports.ts';
import { CREATED_LOGS_FILE } from '../quorum/directory-contents.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { damagedReplicas } from '../replication/damaged-replicas.ts';
import { refuseRemoteRecords } from '../replication/tiered-takeover.ts';
import type { BrokerStartup } from '../toolkit/control-api/reset/startup-state.ts';
import type { NodeClients } from '../wire/node-client.ts';
import { writeBoundaries } from './boundaries-file.ts';
import { BrokerParts } from './broker.ts';
import { quorumReplica } from './controller-apis.ts';
import { CreatedLogs } from './created-logs.ts';
import { listenerImage } from './node-addresses.ts';
import type { NodeContext } from './node-context.ts';
import type { NodeOptions } from './node-options.ts';
import type { NodeStorage } from './node-storage.ts';
import { hasThreads } from './platform.ts';
import type { PeerListener } from './security/peers.ts';
import { createWantedTopics, warnOfDifferences } from './wanted-topics.ts';

export const NO_BROKER_EPOCH = -1;

export interface BrokerRoleOptions
  extends Pick<
    NodeOptions,
    | 'topics'
    | 'seeds'
    | 'startup'
    | 'observer'
    | 'othersFailed'
    | 'ephemeral'
    | 'embeddedCluster'
    | 'brokerControl'
    | 'kdc'
  > {
  readonly storage: NodeStorage;
  readonly logDirectories: LogDirectories;
  readonly metadataQuorum: MetadataQuorum;
  /** Null on a broker-only node. */
  readonly brokerWatch: BrokerWatch | null;
}

/** A restarted broker finds the configs that tests have set, which a reset must not take for those of the startup. */
class FirstStart {
  metadata: BrokerStartup['metadata'] | null = null;
}

export class BrokerRole {
  readonly #node: NodeContext;
  readonly #options: BrokerRoleOptions;
  readonly #quorum: MetadataQuorum;
  readonly #createdLogs: CreatedLogs;
  #lifecycle: BrokerLifecycle | null = null;

  constructor(node: NodeContext, options: BrokerRoleOptions) {
    this.#node = node;
    this.#options = options;
    this.#quorum = options.metadataQuorum;
    const { storage, logDirectories } = options;
    const path = `${storage.resolve(node.config.metadataLogDir)}/${CREATED_LOGS_FILE}`;
    this.#createdLogs = new CreatedLogs(storage.fileSystem, path, logDirectories);
  }

  /** The broker's lifecycle, or null until the broker's registration appears in its metadata image. */
  get lifecycle(): BrokerLifecycle | null {
    return this.#lifecycle;
  }

  /** Resolves when the broker is unfenced and `gate` passes requests to the broker. The caller then opens `server`. */
  async start(server: SocketServer, gate: DispatchGate): Promise<BrokerParts> {
    const { config, platform, started, monitoring, addresses } = this.#node;
    const { storage, logDirectories, observer, othersFailed, topics } = this.#options;
    const quorum = this.#quorum;

    const channel = this.#newControllerChannel();
    const timeoutMs = config.number('initial.broker.registration.timeout.ms');
    const registrationTime = { timeoutMs, untilMs: platform.clock.monotonicMs() + timeoutMs };
    await quorum.caughtUp(registrationTime, othersFailed);
    refuseRemoteRecords(quorum.image, config.nodeId, logDirectories);
    const lifecycle = this.#newLifecycle(registrationTime);
    started.push({ name: 'heartbeats', stop: () => lifecycle.close() });
    const reports = this.#newDirectoryReports(channel, lifecycle);
    const broker = this.#newBroker(channel, lifecycle, reports, server);
    observer?.brokerCreated(broker);
    monitoring.watchBroker({ quorum, logDirectories, broker });

    const unregisteredImage = quorum.image;
    await Promise.all([quorum.registerController(), lifecycle.register()]);
    this.#startPresence(lifecycle.brokerEpoch);
    // Wait for an image that contains the new registration. An earlier image may still show this broker as a leader
    // from before its restart, and the broker must not act on that, because its log may have lost its tail.
    await quorum.waitForRegistration(lifecycle.brokerEpoch);

    // Any log that this image does not assign to the broker is marked as stray.
    this.#prepare(broker);
    this.#lifecycle = lifecycle;
    monitoring.state = 'RECOVERY';
    await logDirectories.loadLogs(
      (found) => broker.wantedLog(found),
      (topic, partition) => broker.soleReplicaTopicId({ topic, partition }),
    );
    storage.onWritesPaused = (log) => broker.writesPaused(log);
    // This callback also runs for directories that failed earlier during startup. They must be reported too, because
    // the controller may have registered them as online.
    storage.failures.listen(({ directoryId, error }) => {
      broker.failStorage(error);
      reports.failed(directoryId);
    });
    await this.#reportDamage(unregisteredImage, channel, lifecycle);

    // Catch up with the metadata that changed while the logs were loading. Later changes arrive one by one.
    this.#prepare(broker);
    started.push({ name: 'created logs', stop: () => this.#createdLogs.close() });
    started.push({ name: 'broker', stop: () => broker.stop() });
    const opened = broker.start();
    this.#publishImages(broker, reports, opened);
    await opened;
    this.#createdLogs.update(quorum.image, []);

    addresses.bound(await server.bind());
    await lifecycle.ready(logDirectories.cordonedIds);
    reports.open();
    started.push({ name: 'directory reports', stop: () => reports.close() });
    this.addControlledShutdown();
    // Every broker of a local cluster has the startup topics, and the first one reports for all.
    const declared = this.#node.config.nodeId === 1 ? (this.#options.startup?.topics ?? topics) : topics;
    warnOfDifferences(declared, quorum.image, this.#node.logger);
    await createWantedTopics(broker.changes, topics, platform, {
      expectsBrokers: this.#node.config.membership !== null,
    });
    const { configs, highestOffset, topicsByName } = quorum.image;
    this.#node.lasting.get(FirstStart).metadata ??= { configs, highestOffset, topicsByName };
    gate.open(broker.dispatch);
    return broker;
  }

  /**
   * Adds the controlled shutdown to the stop sequence, so that it runs before any component that has started so far is
   * stopped. The controlled shutdown runs only once, even if it is added twice.
   */
  addControlledShutdown(): void {
    const lifecycle = this.#lifecycle;
    if (lifecycle === null) return;
    this.#node.started.push({ name: 'registration', stop: () => lifecycle.shutDown(), kill: () => lifecycle.close() });
  }

  async #reportDamage(
    unregisteredImage: MetadataImage,
    channel: ControllerChannel,
    { brokerEpoch }: BrokerLifecycle,
  ): Promise<void> {
    const { image } = this.#quorum;
    if (image.topicsById.size === 0) return;
    const { config, platform, logger } = this.#node;
    const damaged = damagedReplicas({ image, unregisteredImage }, config.nodeId, this.#options.logDirectories);
    if (damaged.length === 0) return;
    await reportDamage(damaged, {
      broker: { brokerId: config.nodeId, brokerEpoch },
      channel,
      image: () => this.#quorum.image,
      isUncreated: this.#createdLogs.readUncreated(),
      timer: platform.timer,
      logger: logger.child('replication'),
    });
  }

  #prepare(broker: BrokerParts): void {
    broker.prepare(this.#quorum.image);
    this.#node.sockets.update(this.#quorum.image);
  }

  #publishImages(broker: BrokerParts, reports: DirectoryReports, opened: Promise<void>): void {
    const { config, sockets } = this.#node;
    this.#quorum.onImage(async (changes, image) => {
      await opened;
      await broker.publish(changes, image);
      this.#createdLogs.update(image, changes.changedPartitions);
      const { clientQuotasChanged, changedConfigs, featuresChanged, changedBrokers } = changes;
      if (clientQuotasChanged || changedConfigs.length > 0) sockets.update(image);
      const registered = image.brokers.get(config.nodeId);
      if (registered !== undefined && (featuresChanged || changedBrokers.includes(config.nodeId))) {
        reports.update(registered, image.features.get(METADATA_VERSION) ?? 0);
      }
    });
  }

  #newLifecycle(registrationTime: RegistrationDeadline): BrokerLifecycle {
    const { config, platform, addresses, clusterId, logger } = this.#node;
    const { logDirectories, brokerWatch } = this.#options;
    const quorum = this.#quorum;
    return new BrokerLifecycle({
      // Heartbeats have their own controller channel, so that they never queue behind the broker's other requests.
      channel: this.#newControllerChannel(),
      registrationTime,
      registration: {
        brokerId: config.nodeId,
        clusterId,
        incarnationId: ottlaIncarnationId(randomUuid(platform.random)),
        listeners: addresses.advertised.map(listenerImage),
        supportedFeatures,
        rack: config.textOrNull('broker.rack'),
        logDirs: logDirectories.live.map(({ directoryId }) => directoryId),
        previousBrokerEpoch: logDirectories.cleanShutdownBrokerEpoch ?? NO_BROKER_EPOCH,
      },
      metadataOffset: () => quorum.image.highestOffset,
      isLast: () => isLastActiveBroker(quorum.image, config.nodeId, (id) => brokerWatch?.isRefusing(id) === true),
      heartbeatIntervalMs: config.number('broker.heartbeat.interval.ms'),
      clock: platform.clock,
      timer: platform.timer,
      heartbeatTimer: this.#node.events.pauses.watching(platform.timer),
      logger: logger.child('node'),
    });
  }

  #newDirectoryReports(channel: ControllerChannel, lifecycle: BrokerLifecycle): DirectoryReports {
    const { config, platform, logger, fatal } = this.#node;
    const quorum = this.#quorum;
    return new DirectoryReports({
      controller: channel,
      self: () => ({ brokerId: config.nodeId, brokerEpoch: lifecycle.brokerEpoch }),
      isStopping: () => lifecycle.isStopping,
      metadataOffset: () => quorum.image.highestOffset,
      isSupported: () => (quorum.image.brokers.get(config.nodeId)?.logDirs.length ?? 0) > 0,
      registerAgain: () => void lifecycle.registerAgain(),
      cordonedIds: () => this.#options.logDirectories.cordonedIds,
      failureTimeoutMs: config.number('log.dir.failure.timeout.ms'),
      onFailureUnreported: (directoryId) => {
        const problem = `Log directory ${directoryId} failed, and this could not be reported to the controller`;
        fatal(new Error(`${problem} within log.dir.failure.timeout.ms.`));
      },
      timer: platform.timer,
      logger: logger.child('node'),
    });
  }

  #newBroker(
    channel: ControllerChannel,
    lifecycle: BrokerLifecycle,
    reports: DirectoryReports,
    server: SocketServer,
  ): BrokerParts {
    const node = this.#node;
    const { platform, sockets } = node;
    const { storage, logDirectories, ephemeral } = this.#options;

    return new BrokerParts({
      config: node.config,
      brokerConfig: node.brokerConfig,
      readBuffers: platform.readBuffers,
      fetchResponseBytesMax: () => sockets.fetchResponseBytesMax(),
      clusterId: node.clusterId,
      controller: this.#quorum.controller,
      channel,
      clientChannel: this.#newControllerChannel(),
      quorum: quorumReplica(this.#quorum),
      elections: {
        controllerId: () => this.#quorum.activeController?.nodeId,
        comparisonOf: ({ topic, partition, current }) =>
          node.leaderless.recovery?.comparison(topic.topicId, partition, current.leaderEpoch - 1),
      },
      // A fetcher sends a second request to end the wait of its fetch.
      replicaClients: this.#clients('interBroker', 'replica', 2),
      peerClients: this.#clients('interBroker', 'broker'),
      testkitClients: () => this.#clients('interBroker', 'testkit'),
      connections: () => server.openConnections(),
      embeddedCluster: this.#options.embeddedCluster,
      brokerControl: this.#options.brokerControl,
      kdc: this.#options.kdc ?? null,
      ephemeral,
      startup: () => ({
        ...(this.#options.startup ?? { topics: this.#options.topics, seeds: this.#options.seeds }),
        metadata: node.lasting.get(FirstStart).metadata ?? this.#quorum.image,
      }),
      brokerEpoch: () => lifecycle.brokerEpoch,
      logDirectories,
      directoryPath: (directory) => storage.resolve(directory),
      directoryReports: reports,
      compactionRunner: hasThreads(storage.fileSystem)
        ? new CompactionThread()
        : new InlineCompaction(storage.fileSystem, platform.timer),
      dialledHost: node.addresses.dialledHostRule(),
      clock: platform.clock,
      timer: platform.timer,
      timeBudget: node.backgroundBudget,
      requestBudget: sockets.timeBudget,
      random: platform.random,
      logger: node.logger,
      loggerLevels: node.loggerLevels,
      events: node.events,
      ages: node.ages,
      saveBoundaries() {
        if (ephemeral) return;
        writeBoundaries(storage.fileSystem, storage.resolve(node.config.metadataLogDir), node.ages.boundaries.all());
      },
      lasting: (type) => node.lasting.get(type),
      requestMonitor: node.requestMonitor,
      authorizer: node.authorizer,
      isStartupUser: (userName) => node.sasl.isStartupUser(userName),
      bootstrapServers: () => node.addresses.bootstrapServers,
      quotas: node.clientQuotas,
      telemetry: node.monitoring.telemetry,
      onBrokenInvariant: node.fatal,
    });
  }

  #startPresence(brokerEpoch: number): void {
    const { config, platform, logger, started } = this.#node;
    const clientId = presenceClientId({ brokerId: config.nodeId, brokerEpoch });
    const requestTimeoutMs = config.number('controller.quorum.request.timeout.ms');
    const presence = new BrokerPresence({
      nodeId: config.nodeId,
      voters: () => this.#quorum.raft.voters.voters,
      listenerName: this.#quorum.controllerListenerName,
      clients: this.#node.clients('controller', { clientId, requestTimeoutMs }, logger.child('net')),
      timer: platform.timer,
    });
    started.push({ name: 'presence connections', stop: () => presence.close() });
  }

  #newControllerChannel(): ControllerChannel {
    const quorum = this.#quorum;
    const channel = new ControllerChannel({
      controller: quorum.controller,
      activeController: () => quorum.activeController,
      clients: this.#clients('controller', CONTROLLER_CHANNEL),
    });
    quorum.onLeaderChange(() => channel.controllerChanged());
    this.#node.started.push({ name: 'controller channel', stop: () => channel.close() });
    return channel;
  }

  #clients(listener: PeerListener, purpose: string, requestsInFlightMax?: number): NodeClients {
    const { config, logger } = this.#node;
    const clientId = `${purpose}-${config.nodeId}`;
    const requestTimeoutMs = config.number('replica.socket.timeout.ms');
    return this.#node.clients(listener, { clientId, requestTimeoutMs, requestsInFlightMax }, logger.child('net'));
  }
}
