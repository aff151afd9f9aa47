/**
 * The composition root: builds every object of one node and joins them. The only file that knows every folder.
 *
 *     start: ports reserved → directory locked, formatted, opened → quorum elected, broker registered → logs opened
 *            (recovered after a crash) → partitions and groups → ports bound → broker unfenced → sockets opened
 *     stop:  the same way back, with a controlled shutdown and the clean-shutdown marker
 *
 * Ports that the system picks are bound first, because they are registered with the cluster. The others refuse clients while the start
 * takes its time, as Apache Kafka's do: who is refused tries another broker, but who is let in and not answered may wait for long, and
 * kafkajs never gets over it. From the moment on in which the controller names this broker to clients, those who come wait.
 */

import { resolve } from 'node:path';
import type { ClientQuotas } from './apis/pipeline/client-quotas.ts';
import { RequestMonitor } from './apis/pipeline/request-monitor.ts';
import { EventLog } from './base/event-log.ts';
import { LoggerLevelTable, leveledLogger } from './base/leveled-logger.ts';
import type { Logger } from './base/logger.ts';
import { logPackageFailures } from './base/packages.ts';
import { together } from './base/together.ts';
import { TurnBudget } from './base/turn-budget.ts';
import { randomUuid, type Uuid, ZERO_UUID } from './base/uuid.ts';
import { KAFKA_RELEASE } from './base/version.ts';
import { DynamicBrokerConfig } from './config/dynamic-broker-config.ts';
import { formatListener, type Listener } from './config/listeners.ts';
import type { NodeConfig } from './config/node-config.ts';
import { presenceClientId } from './controller/broker-connections.ts';
import { ControllerDuties } from './controller/periodic-tasks.ts';
import type { RegistrationTime } from './controller/registration-error.ts';
import type { FileSystem } from './io/file-system.ts';
import { MemoryFileSystem } from './io/memory-file-system.ts';
import { InlineCompaction } from './log/cleaner/inline-compaction.ts';
import { ignoresCase } from './log/directory/folder-claim.ts';
import { LogDirectories, type OfflineDirectory } from './log/directory/log-directories.ts';
import { LogDirectory, type LogDirectoryOptions } from './log/directory/log-directory.ts';
import type { MemoryLimit } from './log/directory/memory-limit.ts';
import type { PartitionLog } from './log/partition-log.ts';
import { StorageError } from './log/storage-error.ts';
import { METADATA_VERSION, supportedFeatures } from './metadata/features.ts';
import type { MetadataImage } from './metadata/metadata-image.ts';
import type { Dispatch } from './net/connection.ts';
import type { SocketServer } from './net/socket-server.ts';
import { BrokerParts } from './node/broker.ts';
import { newControllerDispatch, quorumReplica } from './node/controller-apis.ts';
import { DispatchGate } from './node/dispatch-gate.ts';
import { newMemoryFileSystem, newMemoryLimit } from './node/ephemeral-storage.ts';
import { Monitoring } from './node/monitoring.ts';
import { listenerImage, NodeAddresses } from './node/node-addresses.ts';
import { type NodeClientSettings, nodeClients } from './node/node-clients.ts';
import { type NodeOptions, StartError, startError } from './node/node-options.ts';
import { NodeSockets } from './node/node-sockets.ts';
import { hasThreads, type Platform, systemPlatform } from './node/platform.ts';
import { metadataLogSettings, periodicTaskSettings, quorumSettings } from './node/settings/quorum-settings.ts';
import { newClientQuotas } from './node/settings/quota-settings.ts';
import { updateStoredSettings } from './node/settings/stored-settings.ts';
import { type StartedPart, StartedParts } from './node/started-parts.ts';
import { createWantedTopics } from './node/wanted-topics.ts';
import { BrokerLifecycle } from './peers/broker-lifecycle.ts';
import { BrokerPresence } from './peers/broker-presence.ts';
import { BrokerWatch } from './peers/broker-watch.ts';
import { ControllerChannel } from './peers/controller-channel.ts';
import { DirectoryReports } from './peers/directory-reports.ts';
import { CLUSTER_FILE } from './quorum/directory-contents.ts';
import { FirstStart } from './quorum/first-start.ts';
import type { FormatOptions } from './quorum/format.ts';
import { MetadataQuorum } from './quorum/metadata-quorum.ts';
import { identifyDirectories } from './quorum/node-directories.ts';
import type { NodeClients } from './wire/node-client.ts';
import { CompactionThread } from './workers/compaction-thread.ts';
import { recoveryThreads } from './workers/recovery-thread.ts';

/** How long requests in hand may take when the node stops. */
const STOP_GRACE_MS = 1000;
/** What all logs together keep in memory for consumers that keep up. */
const TAIL_CACHE_BYTES_MAX = 32 * 1024 * 1024;
const TAIL_CACHE_BYTES_MAX_PER_LOG = 8 * 1024 * 1024;
const OPEN_FILES_MAX = 500;
/** What long work beside the requests does at most in a turn of the event loop. */
const LONG_WORK_TURN_MS = 4;
const NO_BROKER_EPOCH = -1;
/** Constants of Kafka's own. */
const RECONNECT_BACKOFF_MS = 50;
const RECONNECT_BACKOFF_MAX_MS = 500;
const REQUESTS_IN_FLIGHT_MAX = 1;

export class Node {
  readonly nodeId: number;
  readonly ephemeral: boolean;
  readonly dataDirectories: readonly string[];
  readonly #options: NodeOptions;
  readonly #config: NodeConfig;
  readonly #logger: Logger;
  readonly #events: EventLog;
  readonly #loggerLevels = new LoggerLevelTable();
  readonly #brokerConfig: DynamicBrokerConfig;
  readonly #sockets: NodeSockets;
  readonly #longWorkTurns: TurnBudget;
  readonly #platform: Platform;
  readonly #fileSystem: FileSystem;
  readonly #memoryLimit: MemoryLimit | undefined;
  readonly #monitoring: Monitoring;
  readonly #requestMonitor: RequestMonitor;
  readonly #clientQuotas: ClientQuotas;
  readonly #addresses: NodeAddresses;
  readonly #started: StartedParts;
  #clusterId = '';
  #directoryId: Uuid = ZERO_UUID;
  #lifecycle: BrokerLifecycle | null = null;
  /** Of a controller. */
  #brokerWatch: BrokerWatch | null = null;
  #logDirectories: LogDirectories | null = null;
  /** Directories that failed before the broker could be told. */
  readonly #failedEarly: OfflineDirectory[] = [];
  /** What else there is to do when one of several directories fails. */
  #onDirectoryFailure: (failed: OfflineDirectory) => void = (failed) => void this.#failedEarly.push(failed);
  #onWritesHeld: (log: PartitionLog) => void = () => {};
  /** Null if the directories were formatted before, or belong to a local cluster, which undoes its own start. */
  #firstStart: FirstStart | null = null;
  #quorum: MetadataQuorum | null = null;
  #stopping: Promise<void> | null = null;
  /** Why it stopped by itself. */
  #failure: Error | null = null;

  private constructor(options: NodeOptions) {
    const { config } = options;
    const platform = options.platform ?? systemPlatform;
    this.#options = options;
    this.#platform = platform;
    this.#config = config;
    this.#loggerLevels.setLevel('root', config.logLevel);
    this.#logger = leveledLogger(options.logger, this.#loggerLevels);
    this.#started = new StartedParts(this.#logger);
    this.#events = new EventLog({ logger: this.#logger, clock: platform.clock, timer: platform.timer });
    this.#started.push({ name: 'event log', stop: () => this.#events.close() });
    this.#addresses = new NodeAddresses(config, platform.hostname);
    this.#brokerConfig = new DynamicBrokerConfig(config);
    this.#longWorkTurns = new TurnBudget({
      clock: platform.clock,
      nextTurn: platform.nextTurn,
      limitMs: LONG_WORK_TURN_MS,
    });
    this.#sockets = new NodeSockets({
      config,
      brokerConfig: this.#brokerConfig,
      platform,
      onDisconnected: (connectionId) => this.#monitoring.telemetry?.disconnected(connectionId),
      logger: this.#events.limitedLogger('net'),
    });
    this.nodeId = config.nodeId;
    this.ephemeral = options.ephemeral;
    this.dataDirectories = [...new Set(config.logDirs.map((directory) => this.#absolute(directory)))];
    this.#fileSystem = options.fileSystem ?? (options.ephemeral ? newMemoryFileSystem(platform) : platform.fileSystem);
    if (options.ephemeral && this.#fileSystem instanceof MemoryFileSystem) {
      const memory = this.#fileSystem;
      this.#memoryLimit = newMemoryLimit(memory, config, this.#logger.child('log'));
      if (options.fileSystem === undefined) this.#started.push({ name: 'memory', stop: () => memory.clear() });
    }
    this.#monitoring = new Monitoring({
      endpoint: config.metricsEndpoint,
      nodeId: config.nodeId,
      clusterId: () => this.#clusterId,
      telemetryMaxBytes: config.number('telemetry.max.bytes'),
      clock: platform.clock,
      timer: platform.timer,
      random: platform.random,
      logger: this.#logger.child('http'),
    });
    this.#clientQuotas = newClientQuotas(config, platform.clock);
    this.#requestMonitor = new RequestMonitor({
      clock: platform.clock,
      metrics: this.#monitoring.requests,
      logger: this.#logger.child('request'),
      logs: () => this.#loggerLevels.isOn('request', 'debug'),
    });
  }

  /** Resolves when the broker serves. Rejects with StartError or ConfigError when the user can do something about it. */
  static async start(options: NodeOptions): Promise<Node> {
    const node = new Node(options);
    try {
      await node.#start();
    } catch (error) {
      await node.stop();
      // Where it was stopped before, by a disk that failed, the start had gone on for a while.
      await node.#started.end('stop');
      node.#undoFirstStart();
      throw startError(node.#failure ?? error);
    }
    return node;
  }

  get clusterId(): string {
    return this.#clusterId;
  }

  /** `host:port` of the first listener, as a client on this machine dials it; of a controller alone its controller listener. */
  get bootstrapServers(): string {
    return this.#addresses.bootstrapServers;
  }

  /** Where metrics and health are served; null: nowhere. */
  get metricsPort(): number | null {
    return this.#monitoring.port;
  }

  /** What clients are told to dial; empty where that is the address that they have dialled. */
  get advertised(): readonly Listener[] {
    return this.#addresses.advertisesDialledAddress ? [] : this.#addresses.advertised;
  }

  /** Each address that is listened on, as `host:port`. */
  get boundAddresses(): readonly string[] {
    return this.#addresses.listening;
  }

  /** The broker's partitions go to others while it still serves: of several that stop together, each has done so before one stops. */
  async leaveCluster(): Promise<void> {
    if (this.#stopping === null) await this.#lifecycle?.shutDown();
  }

  /** Stops what has been started, last first. Harmless when called again. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /**
   * Ends at once, as if the process had been killed: others are not told, what is not written is lost, files are left as they
   * are. For tests of what happens then.
   */
  kill(): Promise<void> {
    this.#stopping ??= this.#started.end('kill');
    return this.#stopping;
  }

  #stop(): Promise<void> {
    this.#monitoring.state = 'SHUTTING_DOWN';
    return this.#started.end('stop');
  }

  /** A node that other nodes may have heard from keeps its data: they count on its votes and its replicas. */
  #undoFirstStart(): void {
    const quorum = this.#quorum;
    const isAlone =
      quorum === null || (quorum.isLone && [...quorum.image.brokers.keys()].every((id) => id === this.nodeId));
    if (this.#logDirectories === null) this.#firstStart?.removeEmptyDirectories();
    else if (isAlone) this.#firstStart?.undo();
  }

  async #start(): Promise<void> {
    const startMs = this.#platform.clock.monotonicMs();
    this.#announceSettings();
    this.#started.push({ name: 'package failure log', stop: logPackageFailures(this.#logger.child('node')) });
    await this.#monitoring.start();
    // Stopped last: until then it tells that the node is stopping.
    this.#started.push({ name: 'monitoring port', stop: () => this.#monitoring.stop() });
    const controllerGate = new DispatchGate();
    const controllerServer = this.#newServer(this.#config.controllerListeners, controllerGate);
    this.#addresses.bound(await controllerServer.bind());
    const gate = new DispatchGate();
    const server = this.#newServer(this.#config.brokerListeners, gate);
    this.#addresses.bound(await server.reserve());
    const logDirectories = this.#openLogDirectories();
    const quorum = await this.#openQuorum(this.#identifyDirectories(logDirectories));
    this.#monitoring.watchNode({ servers: [server, controllerServer], quorum, logDirectories });
    controllerGate.open(this.#newControllerDispatch(quorum), (peer) => quorum.brokerConnections.closed(peer));
    controllerServer.open();
    this.#started.push({
      name: 'controller connections',
      stop: () => controllerServer.stop(STOP_GRACE_MS),
      kill: () => controllerServer.stop(0),
    });
    if (this.#config.isController) this.#startDuties(quorum);
    const broker = this.#config.isBroker ? await this.#startBroker(quorum, logDirectories, { gate, server }) : null;
    if (broker === null) await this.#startController(quorum);
    server.open();
    this.#monitoring.state = 'RUNNING';
    this.#started.push({
      name: 'connections',
      stop: () => {
        broker?.partitions.endFetchWaits();
        return server.stop(STOP_GRACE_MS);
      },
      kill: () => server.stop(0),
    });
    // Others take over while this broker still serves; who is alone has nobody to wait for.
    const lifecycle = this.#lifecycle;
    if (lifecycle !== null && !quorum.isLone) {
      this.#started.push(registrationOf(lifecycle));
    }
    const addresses = this.#addresses;
    this.#logger.child('node').info('serving', {
      bootstrapServers: this.bootstrapServers,
      nodeId: this.nodeId,
      roles: [...this.#config.processRoles],
      clusterId: this.#clusterId,
      kafkaRelease: KAFKA_RELEASE,
      advertised: addresses.advertisesDialledAddress ? 'as dialled' : addresses.advertised.map(formatListener),
      data: this.ephemeral ? 'in memory' : this.dataDirectories,
      startMs: Math.round(this.#platform.clock.monotonicMs() - startMs),
    });
  }

  async #startBroker(
    quorum: MetadataQuorum,
    logDirectories: LogDirectories,
    { gate, server }: { readonly gate: DispatchGate; readonly server: SocketServer },
  ): Promise<BrokerParts> {
    const channel = this.#newControllerChannel(quorum);
    const timeoutMs = this.#config.number('initial.broker.registration.timeout.ms');
    const registrationTime = { timeoutMs, untilMs: this.#platform.clock.monotonicMs() + timeoutMs };
    await quorum.caughtUp(registrationTime, this.#options.othersFailed);
    const lifecycle = this.#newLifecycle(quorum, logDirectories, registrationTime);
    this.#started.push({ name: 'heartbeats', stop: () => lifecycle.close() });
    const reports = this.#newDirectoryReports(quorum, logDirectories, { channel, lifecycle });
    const broker = this.#newBroker(quorum, logDirectories, { reports, channel, lifecycle });
    this.#options.observer?.brokerMade(broker);
    this.#monitoring.watchBroker({ quorum, logDirectories, broker });
    await Promise.all([quorum.registerController(), lifecycle.register()]);
    this.#startPresence(quorum, lifecycle.brokerEpoch);
    // In earlier images it may still lead as its last run did: in the same epoch, and with a log that has lost its end.
    await quorum.knowsRegistration(lifecycle.brokerEpoch);
    // A log that this image does not know is set aside.
    broker.prepare(quorum.image);
    this.#sockets.update(quorum.image);
    this.#lifecycle = lifecycle;
    this.#monitoring.state = 'RECOVERY';
    await logDirectories.loadLogs((found) => broker.wantedLog(found));
    this.#onWritesHeld = (log) => broker.writesHeld(log);
    this.#onDirectoryFailure = ({ directoryId, error }) => {
      broker.failStorage(error);
      if (directoryId !== ZERO_UUID) reports.failed(directoryId);
    };
    // The controller has registered them as online.
    for (const failed of this.#failedEarly) this.#onDirectoryFailure(failed);
    // What has happened since the logs were looked up; from here on each change comes by itself.
    broker.prepare(quorum.image);
    this.#sockets.update(quorum.image);
    this.#started.push({ name: 'broker', stop: () => broker.stop() });
    const opened = broker.start();
    quorum.onImage(async (changes, image) => {
      await opened;
      await broker.publish(changes, image);
      const { clientQuotasChanged, changedConfigs, featuresChanged, changedBrokers } = changes;
      if (clientQuotasChanged || changedConfigs.length > 0) this.#sockets.update(image);
      const known = image.brokers.get(this.nodeId);
      if (known !== undefined && (featuresChanged || changedBrokers.includes(this.nodeId))) {
        reports.update(known, image.features.get(METADATA_VERSION) ?? 0);
      }
    });
    await opened;
    this.#addresses.bound(await server.bind());
    await lifecycle.ready(logDirectories.cordonedIds);
    reports.open();
    this.#started.push({ name: 'directory reports', stop: () => reports.close() });
    this.#started.push(registrationOf(lifecycle));
    await createWantedTopics(broker.changes, this.#options.topics, this.#platform);
    gate.open(broker.dispatch);
    return broker;
  }

  /** A controller alone. */
  async #startController(quorum: MetadataQuorum): Promise<void> {
    const update = (image: MetadataImage): void => {
      updateStoredSettings(this.#brokerConfig, image, this.#logger);
      this.#sockets.update(image);
    };
    update(quorum.image);
    quorum.onImage(({ clientQuotasChanged, changedConfigs }, image) => {
      if (clientQuotasChanged || changedConfigs.length > 0) update(image);
    });
    await quorum.registerController();
  }

  #announceSettings(): void {
    const logger = this.#logger.child('config');
    // The brokers of a local cluster share their settings, so one of them speaks for all.
    if (this.#config.clusterSize > 1 && this.nodeId !== 1) return;
    for (const { level, message, fields } of this.#config.notes) logger[level](message, fields);
  }

  #newServer(listeners: NodeConfig['listeners'], gate: DispatchGate): SocketServer {
    const server = this.#sockets.server(listeners, gate);
    this.#started.push({ name: 'sockets', stop: () => server.stop(0) });
    return server;
  }

  /** Locks the directories; those whose disk fails are offline. */
  #openLogDirectories(): LogDirectories {
    // The folders of its brokers have names such as partitions have, and would be set aside as unknown ones.
    const ofCluster = this.dataDirectories.find((path) => this.#fileSystem.exists(`${path}/${CLUSTER_FILE}`));
    if (ofCluster !== undefined) {
      throw new StartError(
        `${ofCluster} holds a cluster. Start it as one, with --brokers (in a program, \`brokers\`), or choose another directory.`,
      );
    }
    if (this.#options.quorum === undefined) {
      const metadataPath = this.#absolute(this.#config.metadataLogDir);
      this.#firstStart = FirstStart.begin(this.#fileSystem, [...this.dataDirectories, metadataPath]);
    }
    const logDirectories = LogDirectories.open({
      ...this.#directoryOptions(),
      paths: this.dataDirectories,
      onOffline: (failed) => this.#directoryFailed(failed),
      onWritesHeld: (log) => this.#onWritesHeld(log),
    });
    this.#started.push({
      name: 'log directories',
      stop: () => logDirectories.close({ brokerEpoch: this.#brokerEpoch() }),
      kill: () => logDirectories.kill(),
    });
    this.#logDirectories = logDirectories;
    if (logDirectories.live.length === 0) {
      const reasons = this.#failedEarly.map(({ error }) => error.message).join('; ');
      throw new StartError(`None of the log directories ${this.dataDirectories.join(', ')} can be used: ${reasons}`);
    }
    return logDirectories;
  }

  #directoryOptions(): Omit<LogDirectoryOptions, 'path' | 'onOffline'> {
    return {
      fileSystem: this.#fileSystem,
      clock: this.#platform.clock,
      timer: this.#platform.timer,
      random: this.#platform.random,
      logger: this.#logger.child('log'),
      producerIdExpirationMs: () => this.#brokerConfig.current.number('producer.id.expiration.ms'),
      logStartOffsetCheckpointIntervalMs: this.#config.number('log.flush.start.offset.checkpoint.interval.ms'),
      recoveryPointCheckpointIntervalMs: this.#config.number('log.flush.offset.checkpoint.interval.ms'),
      tailCacheBytesMax: TAIL_CACHE_BYTES_MAX,
      tailCacheBytesMaxPerLog: TAIL_CACHE_BYTES_MAX_PER_LOG,
      openFilesMax: OPEN_FILES_MAX,
      memoryLimit: this.#memoryLimit,
      endOfTurn: together(this.#platform.nextTurn),
      hasDiskBacklog: this.#fileSystem === this.#platform.fileSystem ? this.#platform.hasDiskBacklog : undefined,
      ...(hasThreads(this.#fileSystem)
        ? { recovery: recoveryThreads(() => this.#brokerConfig.current.number('num.recovery.threads.per.data.dir')) }
        : {}),
    };
  }

  /** Formats what is not formatted yet; gives the directory with the metadata log. Locked before: of two brokers one formats. */
  #identifyDirectories(logDirectories: LogDirectories): LogDirectory {
    const metadataPath = this.#absolute(this.#config.metadataLogDir);
    const live = [...logDirectories.live];
    if (!this.dataDirectories.includes(metadataPath)) {
      // A disk of its own for the metadata log.
      const own = LogDirectory.open({
        ...this.#directoryOptions(),
        path: metadataPath,
        onOffline: (error) => this.#fatal(error),
      });
      this.#started.push({
        name: 'metadata directory',
        stop: () => own.close({ brokerEpoch: this.#brokerEpoch() }),
        kill: () => own.kill(),
      });
      live.push(own);
    }
    const identified = identifyDirectories({
      live,
      metadataPath,
      fileSystem: this.#fileSystem,
      nodeId: this.nodeId,
      format: this.#options.format,
      clusterId: this.#options.clusterId,
      isWholeCluster: this.#config.isController && this.#config.quorumVoters.length <= 1,
      quorum: this.#options.quorum ?? this.#configuredQuorum(),
      random: this.#platform.random,
      nowMs: this.#platform.clock.nowMs(),
      logger: this.#logger.child('node'),
    });
    this.#clusterId = identified.clusterId;
    this.#directoryId = identified.directoryId;
    if (identified.isNew && !this.ephemeral) {
      const { clusterId } = identified;
      this.#logger.child('node').info('formatted the data directory', { path: metadataPath, clusterId });
    }
    return identified.metadata;
  }

  #configuredQuorum(): FormatOptions['quorum'] {
    if (this.#config.quorumVoters.length > 0 || !this.#config.isController) return { kind: 'static' };
    const endpoints = this.#addresses.controllerListeners.map(({ name, host, port }) => ({ name, host, port }));
    return { kind: 'standalone', endpoints };
  }

  #absolute(directory: string): string {
    return this.ephemeral ? directory : resolve(directory);
  }

  /** The others go on; without the metadata log, or without any directory, there is nothing to go on with. */
  #directoryFailed(failed: OfflineDirectory): void {
    const logDirectories = this.#logDirectories;
    const { path, error } = failed;
    const fatal = (what: string) => this.#fatal(new StorageError(`${what}: ${error.message}`, { cause: error }));
    if (logDirectories === null) {
      this.#failedEarly.push(failed);
    } else if (path === this.#absolute(this.#config.metadataLogDir)) {
      fatal(`The directory of the metadata log, ${path}, failed`);
    } else if (logDirectories.live.length === 0) {
      fatal(`All log directories have failed, ${path} last`);
    } else {
      this.#onDirectoryFailure(failed);
    }
  }

  async #openQuorum(metadataDirectory: LogDirectory): Promise<MetadataQuorum> {
    const config = this.#config;
    const paths = [metadataDirectory.path, ...this.dataDirectories];
    const quorum = await MetadataQuorum.open({
      ...quorumSettings(
        config,
        this.#brokerConfig,
        paths.some((path) => ignoresCase(this.#fileSystem, path)),
      ),
      nodeId: this.nodeId,
      clusterId: this.#clusterId,
      directoryId: this.#directoryId,
      fileSystem: metadataDirectory.fileSystem,
      directory: metadataDirectory.path,
      metadataLog: await metadataDirectory.openMetadataLog(metadataLogSettings(config)),
      controllerListeners: config.isController ? this.#addresses.controllerListeners.map(listenerImage) : [],
      clients: this.#nodeClients({
        clientId: `raft-client-${this.nodeId}`,
        requestTimeoutMs: config.number('controller.quorum.request.timeout.ms'),
        logger: this.#logger.child('raft'),
      }),
      policies: this.#options.policies ?? {},
      clock: this.#platform.clock,
      timer: this.#platform.timer,
      turns: this.#longWorkTurns,
      random: this.#platform.random,
      logger: this.#logger,
      onFatal: (error) => this.#fatal(error),
    });
    this.#quorum = quorum;
    this.#options.observer?.quorumOpened(quorum);
    this.#started.push({ name: 'quorum', stop: () => quorum.stop(), kill: () => quorum.abandon() });
    return quorum;
  }

  #newControllerDispatch(quorum: MetadataQuorum): Dispatch {
    return newControllerDispatch({
      quorum,
      brokerConfig: this.#brokerConfig,
      loggerLevels: this.#loggerLevels,
      events: this.#events,
      timer: this.#platform.timer,
      turns: this.#sockets.turns,
      quorumFetchMaxBytes: this.#config.number('controller.quorum.fetch.max.bytes'),
      quorumFetchSnapshotMaxBytes: this.#config.number('controller.quorum.fetch.snapshot.max.bytes'),
      clock: this.#platform.clock,
      monitor: this.#requestMonitor,
      clientQuotas: this.#clientQuotas,
      logger: this.#logger.child('apis'),
      onBrokenInvariant: (error) => this.#fatal(error),
    });
  }

  #newDirectoryReports(
    quorum: MetadataQuorum,
    logDirectories: LogDirectories,
    { channel, lifecycle }: { readonly channel: ControllerChannel; readonly lifecycle: BrokerLifecycle },
  ): DirectoryReports {
    return new DirectoryReports({
      controller: channel,
      self: () => ({ brokerId: this.nodeId, brokerEpoch: lifecycle.brokerEpoch }),
      isStopping: () => lifecycle.isStopping,
      metadataOffset: () => quorum.image.highestOffset,
      isSupported: () => (quorum.image.brokers.get(this.nodeId)?.logDirs.length ?? 0) > 0,
      registerAgain: () => void lifecycle.registerAgain(),
      cordonedIds: () => logDirectories.cordonedIds,
      failureTimeoutMs: this.#config.number('log.dir.failure.timeout.ms'),
      onFailureUnreported: (directoryId) =>
        this.#fatal(
          new Error(`The controller could not be told in time that the log directory ${directoryId} failed.`),
        ),
      timer: this.#platform.timer,
      logger: this.#logger.child('node'),
    });
  }

  #newBroker(
    quorum: MetadataQuorum,
    logDirectories: LogDirectories,
    {
      reports,
      channel,
      lifecycle,
    }: {
      readonly reports: DirectoryReports;
      readonly channel: ControllerChannel;
      readonly lifecycle: BrokerLifecycle;
    },
  ): BrokerParts {
    return new BrokerParts({
      config: this.#config,
      brokerConfig: this.#brokerConfig,
      readBuffers: this.#platform.readBuffers,
      roomForResponse: (bytesMin, bytesMax) => this.#sockets.roomForResponse(bytesMin, bytesMax),
      clusterId: this.#clusterId,
      controller: quorum.controller,
      channel,
      clientChannel: this.#newControllerChannel(quorum),
      quorum: quorumReplica(quorum),
      replicaClients: this.#brokerClients('replica'),
      peerClients: this.#brokerClients('broker'),
      brokerEpoch: () => lifecycle.brokerEpoch,
      logDirectories,
      directoryPath: (directory) => this.#absolute(directory),
      directoryReports: reports,
      compactionRunner: hasThreads(this.#fileSystem)
        ? new CompactionThread()
        : new InlineCompaction(this.#fileSystem, this.#platform.timer),
      advertisesDialledAddress: this.#addresses.advertisesDialledAddress,
      clock: this.#platform.clock,
      timer: this.#platform.timer,
      turns: this.#longWorkTurns,
      requestTurns: this.#sockets.turns,
      random: this.#platform.random,
      logger: this.#logger,
      loggerLevels: this.#loggerLevels,
      events: this.#events,
      requestMonitor: this.#requestMonitor,
      quotas: this.#clientQuotas,
      telemetry: this.#monitoring.telemetry,
      onBrokenInvariant: (error) => this.#fatal(error),
    });
  }

  #newLifecycle(
    quorum: MetadataQuorum,
    logDirectories: LogDirectories,
    registrationTime: RegistrationTime,
  ): BrokerLifecycle {
    const config = this.#config;
    return new BrokerLifecycle({
      // Its own: heartbeats must not wait for changes of partitions.
      channel: this.#newControllerChannel(quorum),
      registrationTime,
      registration: {
        brokerId: this.nodeId,
        clusterId: this.#clusterId,
        incarnationId: randomUuid(this.#platform.random),
        listeners: this.#addresses.advertised.map(listenerImage),
        supportedFeatures,
        rack: config.textOrNull('broker.rack'),
        logDirs: logDirectories.live.map(({ directoryId }) => directoryId),
        previousBrokerEpoch: logDirectories.cleanShutdownBrokerEpoch ?? NO_BROKER_EPOCH,
      },
      metadataOffset: () => quorum.image.highestOffset,
      isLast: () => this.#isLastBroker(quorum.image),
      heartbeatIntervalMs: config.number('broker.heartbeat.interval.ms'),
      clock: this.#platform.clock,
      timer: this.#platform.timer,
      logger: this.#logger.child('node'),
    });
  }

  #isLastBroker({ brokers }: MetadataImage): boolean {
    return [...brokers.values()].every(
      ({ brokerId, fenced, inControlledShutdown }) =>
        brokerId === this.nodeId || fenced || inControlledShutdown || this.#brokerWatch?.isRefusing(brokerId) === true,
    );
  }

  #startPresence(quorum: MetadataQuorum, brokerEpoch: number): void {
    const presence = new BrokerPresence({
      nodeId: this.nodeId,
      voters: () => quorum.raft.voters.voters,
      listenerName: quorum.controllerListenerName,
      clients: this.#nodeClients({
        clientId: presenceClientId({ brokerId: this.nodeId, brokerEpoch }),
        requestTimeoutMs: this.#config.number('controller.quorum.request.timeout.ms'),
        logger: this.#logger.child('net'),
      }),
      timer: this.#platform.timer,
    });
    this.#started.push({ name: 'presence connections', stop: () => presence.close() });
  }

  #startDuties(quorum: MetadataQuorum): void {
    const duties = new ControllerDuties({
      ...periodicTaskSettings(this.#config),
      controller: quorum.controller,
      clock: this.#platform.clock,
      timer: this.#platform.timer,
      logger: this.#logger.child('controller'),
    });
    duties.start();
    this.#started.push({ name: 'duties', stop: () => duties.stop() });
    this.#watchBrokers(quorum);
  }

  #watchBrokers(quorum: MetadataQuorum): void {
    const logger = this.#logger.child('controller');
    const watch = new BrokerWatch({
      nodeId: this.nodeId,
      listenerName: this.#config.interBrokerListenerName,
      openSocket: this.#platform.openSocket,
      connections: quorum.brokerConnections,
      voterAddress: (nodeId) => {
        const endpoints = quorum.raft.voters.voters.find(({ voterId }) => voterId === nodeId)?.endpoints ?? [];
        return endpoints.find(({ name }) => name === quorum.controllerListenerName) ?? endpoints[0] ?? null;
      },
      isDown: (broker) => {
        quorum.controller.brokerIsDown(broker).catch((error: unknown) => {
          // Another controller is active by now, and sees it, too.
          logger.debug('a broker that is down was left', { ...broker, error: String(error) });
        });
      },
      clock: this.#platform.clock,
      timer: this.#platform.timer,
    });
    this.#brokerWatch = watch;
    watch.update(quorum.image);
    quorum.onImage(({ changedBrokers }, image) => {
      if (changedBrokers.length > 0) watch.update(image);
    });
    quorum.onActivation(() => watch.controllerActivated());
    this.#started.push({ name: 'broker watch', stop: () => watch.close() });
  }

  #newControllerChannel(quorum: MetadataQuorum): ControllerChannel {
    const channel = new ControllerChannel({
      controller: quorum.controller,
      activeController: () => quorum.activeController,
      clients: this.#brokerClients('controller-channel'),
    });
    quorum.onLeaderChange(() => channel.controllerChanged());
    this.#started.push({ name: 'controller channel', stop: () => channel.close() });
    return channel;
  }

  #brokerClients(purpose: string): NodeClients {
    return this.#nodeClients({
      clientId: `${purpose}-${this.nodeId}`,
      requestTimeoutMs: this.#config.number('replica.socket.timeout.ms'),
      logger: this.#logger.child('net'),
    });
  }

  #nodeClients({
    logger,
    ...settings
  }: Pick<NodeClientSettings, 'clientId' | 'requestTimeoutMs'> & { readonly logger: Logger }): NodeClients {
    const { openSocket, clock, timer, random } = this.#platform;
    return nodeClients(
      { openSocket, clock, timer, random, logger },
      {
        ...settings,
        reconnectBackoffMs: RECONNECT_BACKOFF_MS,
        reconnectBackoffMaxMs: RECONNECT_BACKOFF_MAX_MS,
        requestsInFlightMax: REQUESTS_IN_FLIGHT_MAX,
      },
    );
  }

  #brokerEpoch(): number {
    return this.#lifecycle?.brokerEpoch ?? NO_BROKER_EPOCH;
  }

  /** Goes on no longer: what is on disk is safe, what is in memory cannot be trusted. */
  #fatal(error: Error): void {
    if (this.#stopping !== null) return;
    this.#failure = error;
    this.#logger.error('the node stops, because it cannot go on', { error: error.stack ?? error.message });
    void this.stop().finally(() => this.#options.onFatal?.(error));
  }
}

function registrationOf(lifecycle: BrokerLifecycle): StartedPart {
  return { name: 'registration', stop: () => lifecycle.shutDown(), kill: () => lifecycle.close() };
}
