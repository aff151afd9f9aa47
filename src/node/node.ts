/**
 * The composition root of one node. This file has the order of startup; the files in `node/` build the components.
 *
 *     start: reserve ports → lock and format directories → open the quorum → controller role → broker role → serve
 *     stop:  the reverse order, with a controlled shutdown first and the clean-shutdown marker last
 *
 * A broker port that the kernel picks (port 0) is bound first, because the broker needs the port number to register.
 * Other broker ports refuse connections until the logs are loaded, as in Apache Kafka. Refusing is better for clients:
 * a client whose connection is refused tries another broker. A client that connects but gets no response may wait for a
 * long time, and kafkajs never recovers from that wait. The ports open just before the controller can advertise this
 * broker to clients. Connections that arrive from then on are accepted, and wait until startup has finished.
 */

import { errorStack } from '../base/error-text.ts';
import { logPackageFailures } from '../base/packages.ts';
import { KAFKA_RELEASE } from '../base/version.ts';
import { formatListener, type Listener } from '../config/listeners.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { PolicyExemption } from '../controller/policy-exemption.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import type { LogDirectory } from '../log/directory/log-directory.ts';
import { isDiskError, StorageError } from '../log/storage-error.ts';
import { DispatchGate } from '../net/dispatch-gate.ts';
import type { HttpService } from '../net/http-connection.ts';
import type { SocketServer } from '../net/socket-server.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { emulatedRelease } from '../releases/emulation/emulated-release.ts';
import type { TestkitNode } from '../toolkit/control-api/link/cluster-links.ts';
import { SeedJournal } from '../toolkit/control-api/seeds/seed-journal.ts';
import type { StartupContent } from '../toolkit/control-api/seeds/startup-schemas.ts';
import { hasSeedingWork, needsRegistry } from '../toolkit/control-api/seeds/startup-work.ts';
import { copySnapshot } from '../toolkit/control-api/snapshots/copy-snapshot.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import { readBoundaries } from './boundaries-file.ts';
import type { BrokerParts } from './broker.ts';
import { BrokerRole, NO_BROKER_EPOCH } from './broker-role.ts';
import { newControllerDispatch } from './controller-apis.ts';
import { openQuorum, startControllerOnly, startControllerTasks } from './controller-role.ts';
import { CopyMarker } from './copy-marker.ts';
import { withLocalPeers } from './local-peers.ts';
import { NodeContext } from './node-context.ts';
import { httpServices } from './node-http.ts';
import { type NodeOptions, StartError, startError } from './node-options.ts';
import { NodeStorage } from './node-storage.ts';
import { awaitRecoveredLeaders, newUncleanRecovery } from './recovery-parts.ts';
import { RegistryPort } from './registry-port.ts';
import { loggedConfigs } from './security/logged-configs.ts';
import { checkStoredConfigs } from './settings/found-directory.ts';
import { addStartupAcls } from './startup-acls.ts';
import { applySchemasIn, loadSeedsIn } from './startup-seeds.ts';

/** How long in-flight requests may take to finish when the node stops. */
const STOP_GRACE_MS = 1000;

async function stopAll(servers: readonly SocketServer[], graceMs: number): Promise<void> {
  await Promise.all(servers.map((server) => server.stop(graceMs)));
}

export interface MetadataProgress {
  readonly nodeId: number;
  /** The last offset of the metadata log that this node knows to be committed. */
  readonly committedOffset: number;
  readonly appliedOffset: number;
}

export class Node {
  readonly nodeId: number;
  readonly ephemeral: boolean;
  readonly dataDirectories: readonly string[];
  readonly #options: NodeOptions;
  readonly #context: NodeContext;
  readonly #storage: NodeStorage;
  #metadataDirectory: LogDirectory | null = null;
  #quorum: MetadataQuorum | null = null;
  #brokerRole: BrokerRole | null = null;
  #broker: BrokerParts | null = null;
  #registryPort: RegistryPort | null = null;
  #stopping: Promise<void> | null = null;
  /** The fatal error that stopped the node, if any. */
  #failure: Error | null = null;

  private constructor(options: NodeOptions) {
    this.#options = options;
    const platform =
      options.localNodeIds &&
      withLocalPeers(options, { image: () => this.#quorum?.image, user: () => this.#context.peers.interBrokerUser });
    this.#context = new NodeContext(platform ? { ...options, platform } : options, (error) => this.#fatal(error));
    this.#storage = new NodeStorage(this.#context, {
      ...options,
      brokerEpoch: () => this.#brokerRole?.lifecycle?.brokerEpoch ?? NO_BROKER_EPOCH,
    });
    this.nodeId = options.config.nodeId;
    this.ephemeral = options.ephemeral;
    this.dataDirectories = this.#storage.paths;
  }

  /** Resolves when the node is serving. Rejects with StartError or ConfigError for a problem that the user can fix. */
  static async start(options: NodeOptions): Promise<Node> {
    const node = new Node(options);
    try {
      await node.#start();
    } catch (error) {
      await node.stop();
      // If a fatal error had already stopped the node, startup may have added more components since then. This second
      // call stops those components.
      await node.#context.started.end('stop');
      node.#storage.undoFirstStart({ isKnownToOthers: node.#quorum?.hasOtherNodes === true });
      throw startError(node.#context.peers.explained(node.#failure ?? error));
    }
    return node;
  }

  get clusterId(): string {
    return this.#context.clusterId;
  }

  /** The `host:port` for a client on this machine. A controller-only node returns its controller listener. */
  get bootstrapServers(): string {
    return this.#context.addresses.bootstrapServers;
  }

  /** The schema registry's URL for a client on this machine, whether or not the registry is on. */
  get schemaRegistryUrl(): string {
    return this.#context.addresses.url(this.#registryPort?.port);
  }

  /** The port of the metrics and health endpoints, or null if they are disabled. */
  get metricsPort(): number | null {
    return this.#context.monitoring.port;
  }

  /** The advertised listeners. The list is empty if each client is given the address that it connected to. */
  get advertised(): readonly Listener[] {
    const { addresses } = this.#context;
    return addresses.advertisesDialledAddress ? [] : addresses.advertised;
  }

  get metadataProgress(): MetadataProgress {
    const { raft, image } = this.#quorum!;
    return {
      nodeId: this.nodeId,
      committedOffset: Math.max(image.highestOffset, (raft.describe()?.highWatermark ?? 0) - 1),
      appliedOffset: (this.#broker?.openedImage ?? image).highestOffset,
    };
  }

  /** The broker's side of the control API. Throws a TestkitError on a controller-only node. */
  get testkit(): TestkitNode {
    if (this.#broker !== null) return this.#broker.testkit;
    throw new TestkitError('OTTLA_NOT_ENABLED', 'The control API needs a broker, but this node is only a controller.');
  }

  /** Every bound address, as `host:port`. */
  get boundAddresses(): readonly string[] {
    return this.#context.addresses.listening;
  }

  /** Begins the stop of a whole cluster on disk. Call it on all nodes before any of them is healed. */
  refuseWrites(): void {
    if (!this.ephemeral) this.#broker?.refuseWrites();
  }

  /** When a whole cluster stops, call this on all nodes before `leaveCluster`, because it needs the replicas. */
  async prepareToLeave(isRunning: (nodeId: number) => boolean): Promise<void> {
    if (this.ephemeral) return;
    // This node may have been restarting when the others began to refuse.
    this.refuseWrites();
    await Promise.all([this.#broker?.untilReplicated(isRunning), this.#broker?.removeDeadMembers()]);
  }

  /**
   * Runs the controlled shutdown but keeps serving. When several nodes stop together, call this on all of them before
   * stopping any of them.
   */
  async leaveCluster(): Promise<void> {
    this.#metadataDirectory?.failIfLost();
    if (this.#stopping === null) await this.#brokerRole?.lifecycle?.shutDown();
  }

  /** Stops the components in the reverse order of their start. It is idempotent. */
  stop(): Promise<void> {
    if (this.#stopping === null) {
      this.#context.monitoring.state = 'SHUTTING_DOWN';
      this.#stopping = this.#context.started.end('stop');
    }
    return this.#stopping;
  }

  /**
   * Stops immediately, as if the process had been killed, for failure tests. Other nodes are not notified, unwritten
   * data is lost, and files are left as they are.
   */
  kill(): Promise<void> {
    this.#stopping ??= this.#context.started.end('kill');
    return this.#stopping;
  }

  async #start(): Promise<void> {
    const context = this.#context;
    const { config, platform, logger, started, monitoring, addresses } = context;
    const startMs = platform.clock.monotonicMs();
    if (this.#reportsSettings) this.#logConfigNotes();
    started.push({ name: "owner's resources", stop: () => this.#options.onStopped?.() });
    started.push({ name: 'package failure log', stop: logPackageFailures(logger.child('node')) });
    await context.tls.start();
    started.push({ name: 'SASL', stop: () => context.sasl.stop() });
    await context.sasl.start();
    monitoring.addSources(context.sasl.collect);
    await context.peers.start();
    // The monitoring port opens first and closes last, so that it can report startup and shutdown.
    await monitoring.start();
    started.push({ name: 'monitoring port', stop: () => monitoring.stop() });

    const aliased = addresses.withLoopbackAlias.bind(addresses);
    const controllerGate = new DispatchGate();
    const controllerServer = this.#newServer(config.controllerListeners.map(aliased), controllerGate);
    addresses.bound(await controllerServer.bind());
    const brokerGate = new DispatchGate();
    const http = httpServices(context, () => this.testkit);
    const brokerServer = this.#newServer(config.brokerListeners.map(aliased), brokerGate, http.ofListeners);
    addresses.bound(await brokerServer.reserve());
    const registryPort =
      config.registryListener && new RegistryPort(context, aliased(config.registryListener), http.ofRegistryPort);
    this.#registryPort = registryPort;
    await registryPort?.run('reserve');

    const storage = this.#storage;
    const logDirectories = storage.open();
    const copyMarker = new CopyMarker(storage.fileSystem, storage.resolve(config.metadataLogDir));
    copyMarker.assertAbsent();
    context.ages.boundaries.merge(readBoundaries(storage.fileSystem, storage.resolve(config.metadataLogDir)));
    const quorum = await this.#openQuorum(logDirectories);
    await this.#checkFoundDirectory(quorum);
    const { from, acls = [] } = this.#options;
    if (from !== undefined) copyMarker.write();
    monitoring.watchNode({ servers: [brokerServer, controllerServer], quorum, logDirectories });

    this.#refuseSeedsInCluster(quorum);
    await context.tls.follow(quorum);
    await context.sasl.applyLoggedConfigs(quorum);
    if (config.controllerListeners.length > 0) {
      controllerGate.open(newControllerDispatch(context, quorum), (peer) => quorum.brokerConnections.closed(peer));
    }
    controllerServer.open();
    started.push({
      name: 'controller connections',
      stop: () => controllerServer.stop(STOP_GRACE_MS),
      kill: () => controllerServer.stop(0),
    });
    context.leaderless.start(quorum, started, () => newUncleanRecovery(context, quorum));
    const brokerWatch = config.isController ? startControllerTasks(context, quorum) : null;
    await this.#options.beforeBroker?.();

    const role = config.isBroker
      ? new BrokerRole(context, { ...this.#options, storage, logDirectories, metadataQuorum: quorum, brokerWatch })
      : null;
    this.#brokerRole = role;
    const broker = role === null ? null : await role.start(brokerServer, brokerGate);
    this.#broker = broker;
    if (broker === null) await startControllerOnly(context, quorum);
    else {
      if (acls.length > 0) await addStartupAcls(broker.testkit, acls, logger.child('node'));
      if (from !== undefined) await copyMarker.removeAfter(() => copySnapshot(broker.testkit.cluster, from));
      await this.#loadSeeds(broker);
      context.lasting.resume(() => broker.testkit);
    }

    // Wait for the dynamic TLS configs to be applied, so that no client is served with an outdated key store or trust
    // store.
    await context.tls.settled();
    if (this.#reportsSettings) addresses.warnOfUnverifiableHosts(logger.child('net'));
    await registryPort?.run('bind');
    const servers = registryPort === null ? [brokerServer] : [brokerServer, registryPort.server];
    for (const server of servers) server.open();
    monitoring.state = 'RUNNING';
    started.push({
      name: 'connections',
      stop: () => {
        broker?.endRequestWaits();
        return stopAll(servers, STOP_GRACE_MS);
      },
      kill: () => stopAll(servers, 0),
    });
    // The controlled shutdown runs before the connections close, so that this broker keeps serving while its leadership
    // moves to other brokers. If this node is the quorum's only voter, it closes its connections first instead.
    if (!quorum.isSoleVoter) role?.addControlledShutdown();
    if (role !== null && context.leaderless.partitions.length > 0) await awaitRecoveredLeaders(context, quorum);
    started.push({ name: 'fast rejoin', stop: () => this.#broker?.removeDeadMembers(), kill: () => {} });
    this.#logServing(startMs);
  }

  async #checkFoundDirectory(quorum: MetadataQuorum): Promise<void> {
    if (!this.#context.config.origins?.metadataDirectory) return;
    const configs = await loggedConfigs(quorum, this.nodeId);
    if (configs.broker.size + configs.clusterDefault.size > 0) checkStoredConfigs(this.#context, configs);
  }

  /** Seeds are loaded before the broker's port opens, so no other broker could replicate them. */
  #refuseSeedsInCluster(quorum: MetadataQuorum): void {
    const { config, seeds = [] } = this.#options;
    if ((seeds.length === 0 && !needsRegistry(this.#options)) || (config.isBroker && quorum.isSoleVoter)) return;
    const [what, instead] =
      seeds.length > 0
        ? ['Seeds', 'load the records with "ottla produce"']
        : ['Schemas at startup', 'register them with "ottla schemas register"'];
    throw new StartError(
      `${what} need a single broker, or a cluster that is started with --brokers. This node is one of several, so ` +
        `${instead} after the start.`,
      { code: 'OTTLA_INVALID_OPTION' },
    );
  }

  async #loadSeeds(broker: BrokerParts): Promise<void> {
    const { config, logger } = this.#context;
    const storage = this.#storage;
    const dataDir = this.ephemeral ? null : storage.resolve(config.metadataLogDir);
    const journal = dataDir === null ? null : new SeedJournal(storage.fileSystem, dataDir);
    let content: StartupContent = this.#options;
    if (needsRegistry(content)) {
      content = await applySchemasIn(broker.testkit.cluster, content, { logger: logger.child('node'), dataDir });
      Object.assign(this.#options.startup ?? {}, content);
    }
    const seeding = { seeds: content.seeds ?? [], journal };
    if (hasSeedingWork(seeding))
      await loadSeedsIn(broker.testkit.cluster, { ...seeding, logger: logger.child('node') });
  }

  #newServer(listeners: NodeConfig['listeners'], gate: DispatchGate, http?: HttpService): SocketServer {
    const server = this.#context.sockets.server(listeners, gate, http);
    this.#context.started.push({ name: 'sockets', stop: () => server.stop(0) });
    return server;
  }

  async #openQuorum(logDirectories: LogDirectories): Promise<MetadataQuorum> {
    const { observer } = this.#options;
    const policies = this.#context.lasting.get(PolicyExemption).appliedTo(this.#options.policies ?? {});
    const identified = this.#storage.identify(logDirectories);
    this.#context.clusterId = identified.clusterId;
    this.#metadataDirectory = identified.metadata;
    const isForgetful = this.ephemeral && this.#options.fileSystem === undefined;
    const quorum = await openQuorum(this.#context, this.#storage, identified, { policies, isForgetful });
    this.#quorum = quorum;
    this.#context.authorization.follow(quorum);
    this.#context.sasl.follow(quorum);
    observer?.quorumOpened(quorum);
    this.#context.started.push({ name: 'quorum', stop: () => quorum.stop(), kill: () => quorum.abandon() });
    return quorum;
  }

  /** The brokers of a local cluster share their settings, so only the first broker logs the messages about them. */
  get #reportsSettings(): boolean {
    return this.#context.config.clusterSize <= 1 || this.nodeId === 1;
  }

  #logConfigNotes(): void {
    const { config } = this.#context;
    const logger = this.#context.logger.child('config');
    for (const { level, message, fields } of config.notes) logger[level](message, fields);
  }

  #logServing(startMs: number): void {
    const { config, platform, addresses, logger } = this.#context;
    logger.child('node').info('serving', {
      bootstrapServers: this.bootstrapServers,
      ...(this.#registryPort && { schemaRegistryUrl: this.schemaRegistryUrl }),
      nodeId: this.nodeId,
      roles: [...config.processRoles],
      clusterId: this.clusterId,
      kafkaRelease: KAFKA_RELEASE,
      emulatedRelease: emulatedRelease(config) ?? undefined,
      advertised: addresses.advertisesDialledAddress ? 'as dialled' : addresses.advertised.map(formatListener),
      data: this.ephemeral ? 'in memory' : this.dataDirectories,
      startMs: Math.round(platform.clock.monotonicMs() - startMs),
    });
  }

  /** Stops the node. The data on disk is safe, but the state in memory cannot be trusted after such an error. */
  #fatal(error: Error): void {
    const isStorageFailure = error instanceof StorageError || isDiskError(error);
    // The quorum may have lost its storage too, so a controlled shutdown would only time out. Apache Kafka halts here.
    if (isStorageFailure) this.#brokerRole?.lifecycle?.close();
    if (this.#stopping !== null) return;
    this.#failure = error;
    this.#context.logger.error('fatal error; stopping the node', {
      error: isStorageFailure ? error.message : errorStack(error),
    });
    void this.stop().finally(() => this.#options.onFatal?.(error));
  }
}
