/**
 * This node's replica of the metadata quorum, and its controller. It connects `raft`, `metadata` and `controller`.
 *
 * On open, a sole voter is elected at once, activates its controller and writes the bootstrap records. Any other node
 * follows the leader or takes part in elections.
 *
 * A committed batch is applied first to this node's controller, if that controller is a standby, and then to the
 * metadata image and its listeners. After that, the commands that waited for the batch complete.
 */

import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import { asError } from '../base/error-text.ts';
import type { BrokerEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { sleep } from '../base/sleep.ts';
import { runTimeSliced, type SliceBudget } from '../base/steps.ts';
import { randomUuid, type Uuid, ZERO_UUID } from '../base/uuid.ts';
import { BrokerConnections } from '../controller/broker-connections.ts';
import type { ControllerRegistration } from '../controller/broker-control.ts';
import type { ConfigRules, ControllerSettings } from '../controller/config-rules.ts';
import type { ControlFailure } from '../controller/control-record.ts';
import { Controller } from '../controller/controller.ts';
import type { BestReplicaOf } from '../controller/leader-control.ts';
import type { KraftVersion } from '../controller/metadata-log.ts';
import type { Policies } from '../controller/policies.ts';
import { notRegisteredError, type RegistrationDeadline, RegistrationError } from '../controller/registration-error.ts';
import type { RepeatableTopicIds } from '../controller/repeatable-topic-ids.ts';
import type { FileSystem } from '../io/file-system.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { isShortage } from '../log/storage-error.ts';
import { supportedFeatures } from '../metadata/features.ts';
import { imageRecords } from '../metadata/image-records.ts';
import type { ListenerImage, MetadataImage } from '../metadata/metadata-image.ts';
import { type CommittedBatch, type MetadataListener, MetadataLoader } from '../metadata/metadata-loader.ts';
import { RaftDriver } from '../raft/driver.ts';
import { prepareRecordsInSteps } from '../raft/prepared-records.ts';
import type { RaftBatch, RaftSnapshot } from '../raft/raft-listener.ts';
import type { RaftTimeouts } from '../raft/raft-state.ts';
import type { Address } from '../raft/raft-transport.ts';
import { type VoterEndpoint, VoterSet } from '../raft/voter-set.ts';
import { errorName, KafkaError } from '../wire/errors.ts';
import type { NodeClient, NodeClients } from '../wire/node-client.ts';
import { decodeMetadataRecord, encodeMetadataRecord, type MetadataRecord } from '../wire/record-framing.ts';
import {
  controllerRegistrationRequest,
  controllerRegistrationResponse,
} from '../wire/schema/controller-registration.ts';
import { noOpRecord } from '../wire/schema/no-op-record.ts';
import { ControllerRegistrations } from './controller-registration.ts';
import { PEERS_FILE } from './directory-contents.ts';
import { readBootstrapRecords } from './format.ts';
import { SnapshotSchedule, type SnapshotSettings } from './metadata-snapshots.ts';
import { PartitionQuorumLog, QuorumStateFile, QuorumStorageError } from './quorum-storage.ts';
import { NodeRaftTransport } from './raft-transport.ts';

export interface MetadataQuorumOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The id of the metadata directory. */
  readonly directoryId: Uuid;
  readonly fileSystem: FileSystem;
  /** The formatted directory, which contains `bootstrap.checkpoint`. */
  readonly directory: string;
  /** The result of `LogDirectory.openMetadataLog` with `metadataLogConfig`. */
  readonly metadataLog: PartitionLog;
  /** `controller.quorum.voters`; null for a dynamic quorum. */
  readonly staticVoters: readonly (VoterEndpoint & { readonly voterId: number })[] | null;
  /** Whether `process.roles` includes `controller`, so that this node may vote and become the active controller. */
  readonly isController: boolean;
  /** The advertised controller listeners. It is empty on a broker-only node. */
  readonly controllerListeners: readonly ListenerImage[];
  /** A single node may open no controller port. Its entry in `controllerListeners` is then a placeholder. */
  readonly lacksControllerPort?: boolean;
  /** The first of `controller.listener.names`. */
  readonly controllerListenerName: string;
  /** `controller.quorum.bootstrap.servers` */
  readonly bootstrapServers: readonly Address[];
  /** `controller.quorum.auto.join.enable` */
  readonly autoJoin: boolean;
  /** `controller.quorum.fetch.max.bytes`, `controller.quorum.fetch.snapshot.max.bytes` */
  readonly fetchMaxBytes: number;
  readonly fetchSnapshotMaxBytes: number;
  /** `controller.quorum.request.timeout.ms` */
  readonly requestTimeoutMs: number;
  /** Connections to other controllers. */
  readonly clients: NodeClients;
  readonly timeouts: RaftTimeouts;
  readonly snapshots: SnapshotSettings;
  /** `broker.session.timeout.ms` */
  readonly brokerSessionTimeoutMs: number;
  /** Whether a killed broker keeps its partitions and its id until its session expires, as in Apache Kafka. */
  readonly awaitsSessionExpiry?: boolean | undefined;
  readonly rules: ConfigRules;
  readonly policies: Policies;
  readonly topicIds?: RepeatableTopicIds | undefined;
  readonly bestReplicaOf?: BestReplicaOf;
  readonly hasTimeBasedProducerIds?: boolean | undefined;
  readonly settings: () => ControllerSettings;
  readonly clock: Clock;
  readonly timer: Timer;
  /** Time-slices work on large numbers of records. */
  readonly timeBudget: SliceBudget;
  readonly random: Random;
  readonly logger: Logger;
  /** Called when the node must stop, because the metadata disk failed or the log violates an invariant. */
  readonly onFatal: (error: Error) => void;
  /** Called when the log has been read, before any other node is contacted. If it rejects, so does `open`. */
  readonly beforeStart?: ((quorum: MetadataQuorum) => Promise<void>) | undefined;
}

/** The quorum leader and the address of its controller listener. */
export interface ActiveController {
  readonly nodeId: number;
  readonly leaderEpoch: number;
  readonly address: Address;
}

/**
 * The NoOpRecord that takes the place of an ignored record. An ignored record cannot simply be dropped, because each
 * record's offset is derived from its position in the batch.
 */
const ignoredRecord = decodeMetadataRecord(encodeMetadataRecord(noOpRecord, 0, {}));

/** The longest time that the leader may hold a fetch when it has no new records, as in Kafka. */
const FETCH_MAX_WAIT_MS = 500;
const CATCH_UP_CHECK_MS = 10;
const NO_LEADER_REASON =
  'no controller is active, or none can be reached. A majority of the controllers must be running at the ' +
  'addresses in controller.quorum.bootstrap.servers or controller.quorum.voters';

export class MetadataQuorum {
  /** The connections that brokers have open to this node's controller listener. */
  readonly brokerConnections = new BrokerConnections();
  readonly #options: MetadataQuorumOptions;
  readonly #loader: MetadataLoader;
  readonly #leaderListeners: ((active: ActiveController | null) => void)[] = [];
  readonly #activationListeners: (() => void)[] = [];
  readonly #registrations: ControllerRegistrations;
  readonly #snapshots: SnapshotSchedule;
  #snapshotTimer: TimerHandle | null = null;
  #writingSnapshot = false;
  #transport: NodeRaftTransport | null = null;
  #stopped = false;
  #hasCaughtUp = false;
  #registrationClient: { readonly address: Address; readonly client: NodeClient } | null = null;
  #driver!: RaftDriver;
  #controller!: Controller;
  #activation: { readonly resolve: () => void; readonly reject: (error: Error) => void } | null = null;

  private constructor(options: MetadataQuorumOptions) {
    this.#options = options;
    this.#loader = new MetadataLoader(options.timeBudget);
    const { nodeId, random, controllerListeners, clock, timer, logger, snapshots } = options;
    this.#snapshots = new SnapshotSchedule(snapshots, clock);
    this.#registrations = new ControllerRegistrations({
      registration: {
        controllerId: nodeId,
        incarnationId: randomUuid(random),
        listeners: controllerListeners,
        supportedFeatures,
      },
      image: () => this.image,
      send: (registration) => this.#sendRegistration(registration),
      timer,
      logger: logger.child('controller'),
    });
  }

  /**
   * Opens the quorum. On a sole voter, this resolves once the controller is active and has written the bootstrap
   * records. On any other node, it resolves without waiting for a leader.
   */
  static async open(options: MetadataQuorumOptions): Promise<MetadataQuorum> {
    const quorum = new MetadataQuorum(options);
    await quorum.#open();
    return quorum;
  }

  get controller(): Controller {
    return this.#controller;
  }

  /** The latest metadata image, which is immutable. */
  get image(): MetadataImage {
    return this.#loader.image;
  }

  /** Reads the bootstrap records. Formatting stores them, and the first active controller writes them to the log. */
  bootstrapRecords(): readonly Buffer[] {
    return readBootstrapRecords(this.#options.fileSystem, this.#options.directory);
  }

  /**
   * Returns the records that are in this node's log but not yet in the metadata image at the time of the call. Some of
   * them may be uncommitted. When the promise resolves, the image contains all records that precede them.
   */
  async unappliedRecords(): Promise<MetadataRecord[]> {
    const records = this.#driver.undeliveredRecords();
    await this.#driver.delivered();
    return await this.#decode(records);
  }

  get raft(): RaftDriver {
    return this.#driver;
  }

  get clusterId(): string {
    return this.#options.clusterId;
  }

  get controllerListenerName(): string {
    return this.#options.controllerListenerName;
  }

  /** Whether this node is the only voter, so that its controller is always the active one. */
  get isSoleVoter(): boolean {
    const { nodeId, directoryId } = this.#options;
    return this.#driver.voters.voters.length === 1 && this.#driver.voters.has(nodeId, directoryId);
  }

  /** Whether the cluster has other voters or brokers, which may depend on this node's votes and replicas. */
  get hasOtherNodes(): boolean {
    return !this.isSoleVoter || [...this.image.brokers.keys()].some((id) => id !== this.#options.nodeId);
  }

  /** The active controller, or null while the quorum leader or its address is unknown. */
  get activeController(): ActiveController | null {
    const { leaderId, leaderAddress, leaderEpoch } = this.#driver;
    return leaderId === null || leaderAddress === null
      ? null
      : { nodeId: leaderId, leaderEpoch, address: { host: leaderAddress.host, port: leaderAddress.port } };
  }

  /** The listener is called whenever the active controller changes, with null if there is none. */
  onLeaderChange(listener: (active: ActiveController | null) => void): void {
    this.#leaderListeners.push(listener);
  }

  /** The listener is called whenever this node's controller becomes the active one. */
  onActivation(listener: () => void): void {
    this.#activationListeners.push(listener);
  }

  /**
   * Waits for a leader, and resolves when the image has reached the leader's high watermark. Rejects with
   * RegistrationError at the deadline or when `signal` aborts. As in Kafka, the broker exits after such a failure.
   */
  async caughtUp(time: RegistrationDeadline, signal?: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while (!this.#stopped && !this.#isCaughtUp()) {
      if (clock.monotonicMs() >= time.untilMs || signal?.aborted === true) {
        throw notRegisteredError(time, this.#driver.problem ?? NO_LEADER_REASON);
      }
      await this.#pause();
    }
  }

  /**
   * Resolves when the metadata image contains the broker registration with this epoch. The image then also contains the
   * partition changes that were written with the registration.
   */
  async waitForRegistration(brokerEpoch: BrokerEpoch): Promise<void> {
    // The broker epoch is the base offset of the batch that contains the registration.
    while (!this.#stopped && this.image.highestOffset < brokerEpoch) await this.#pause();
    this.#hasCaughtUp ||= !this.#stopped;
  }

  /**
   * Whether the metadata image has caught up with everything that was committed before this node started. Once true, it
   * stays true. Reaching the leader's high watermark is not enough, because a new leader reports a stale high watermark
   * until it commits a record in its own epoch. The image must therefore also contain a record from that epoch.
   */
  get hasCaughtUp(): boolean {
    return this.#noteCatchUp();
  }

  #noteCatchUp(): boolean {
    this.#hasCaughtUp ||= this.#isCaughtUp() && this.image.highestEpoch === this.#driver.leaderEpoch;
    return this.#hasCaughtUp;
  }

  #pause(): Promise<void> {
    return sleep(this.#options.timer, CATCH_UP_CHECK_MS);
  }

  #isCaughtUp(): boolean {
    const { leaderHighWatermark } = this.#driver;
    return leaderHighWatermark !== null && this.image.highestOffset + 1 >= leaderHighWatermark;
  }

  /**
   * Registers a listener that is called with each new metadata image. Controller commands complete only after the
   * listener has finished. It is not called for the current image; read `image` for that.
   */
  onImage(listener: MetadataListener): void {
    this.#loader.addListener(listener);
  }

  async #open(): Promise<void> {
    const { nodeId, directoryId, fileSystem, directory, metadataLog, staticVoters, random } = this.#options;
    const log = await PartitionQuorumLog.open(metadataLog, fileSystem, metadataLog.directory);
    this.#controller = new Controller({
      nodeId,
      clusterId: this.#options.clusterId,
      log: {
        get endOffset() {
          return log.endOffset;
        },
        append: (prepared, leaderEpoch) => this.#driver.append(prepared, leaderEpoch),
        prepare: (records) => prepareRecordsInSteps(records, this.#options.clock.nowMs()),
        kraft: this.#kraft(),
      },
      clock: this.#options.clock,
      timeBudget: this.#options.timeBudget,
      random,
      logger: this.#options.logger.child('controller'),
      brokerSessionTimeoutMs: this.#options.brokerSessionTimeoutMs,
      awaitsSessionExpiry: this.#options.awaitsSessionExpiry,
      isBrokerConnected: (broker) => this.brokerConnections.isConnected(broker),
      rules: this.#options.rules,
      policies: this.#options.policies,
      topicIds: this.#options.topicIds,
      bestReplicaOf: this.#options.bestReplicaOf,
      hasTimeBasedProducerIds: this.#options.hasTimeBasedProducerIds,
      settings: this.#options.settings,
      bootstrapRecords: readBootstrapRecords(fileSystem, directory),
    });

    const endpoints = this.#options.controllerListeners.map(({ name, host, port }) => ({ name, host, port }));
    const { clusterId, clients, requestTimeoutMs, fetchMaxBytes, fetchSnapshotMaxBytes } = this.#options;
    this.#transport = new NodeRaftTransport({
      clients,
      sender: { clusterId, endpoints, fetchMaxWaitMs: FETCH_MAX_WAIT_MS, fetchMaxBytes, fetchSnapshotMaxBytes },
      requestTimeoutMs,
    });

    const stateStore = new QuorumStateFile(fileSystem, metadataLog.directory);
    const storedVoterIds = staticVoters === null ? stateStore.staticVoterIds() : [];
    this.#driver = await RaftDriver.open({
      self: { replicaId: nodeId, directoryId },
      staticVoters:
        staticVoters === null ? this.#soleStoredVoter(storedVoterIds, endpoints) : staticVoterSet(staticVoters),
      endpoints,
      listenerName: this.#options.controllerListenerName,
      bootstrapServers: this.#options.bootstrapServers,
      requestTimeoutMs,
      autoJoin: this.#options.autoJoin,
      log,
      stateStore,
      timeouts: this.#options.timeouts,
      transport: this.#transport,
      listener: {
        handleSnapshot: (snapshot) => this.#handleSnapshot(snapshot),
        handleCommit: (batches) => this.#handleCommit(batches),
        handleLeadership: async (leaderEpoch) => this.#handleLeadership(leaderEpoch),
        handleLeadershipLost: (deliveredEndOffset) => this.#controller.deactivate(deliveredEndOffset),
        handleLeaderChange: () => this.#handleLeaderChange(),
      },
      clock: this.#options.clock,
      timer: this.#options.timer,
      random,
      logger: this.#options.logger.child('raft'),
      onFatal: (error) => this.#fatal(error),
    });

    if (this.#options.beforeStart) await this.#options.beforeStart(this);
    const driver = this.#driver;
    this.#loader.addListener(() => {
      this.#noteCatchUp();
      this.#registrations.check();
    });

    if (!this.isSoleVoter) {
      this.#refuseUnreachableQuorum(storedVoterIds);
      driver.start();
      return;
    }
    await new Promise<void>((resolve, reject) => {
      this.#activation = { resolve, reject };
      driver.start();
    });
  }

  /** The only voter of a static quorum needs no address, so it can start without `controller.quorum.voters`. */
  #soleStoredVoter(storedVoterIds: readonly number[], endpoints: readonly VoterEndpoint[]): VoterSet | null {
    const { nodeId, isController } = this.#options;
    if (!isController || storedVoterIds.length !== 1 || storedVoterIds[0] !== nodeId) return null;
    return new VoterSet([{ voterId: nodeId, directoryId: ZERO_UUID, endpoints, kraftVersions: { min: 0, max: 0 } }]);
  }

  /** Throws if the settings leave this node no way to reach the other voters, so that waiting for them is pointless. */
  #refuseUnreachableQuorum(storedVoterIds: readonly number[]): void {
    const { directory, bootstrapServers, isController, controllerListeners } = this.#options;
    const { lacksControllerPort = controllerListeners.length === 0 } = this.#options;
    const { voterIds } = this.#driver.voters;
    if (voterIds.length === 0 && bootstrapServers.length === 0) {
      const voters = storedVoterIds.length === 0 ? '' : ` of the voters ${storedVoterIds.join(', ')}`;
      throw new QuorumStorageError(
        `${directory} belongs to a static quorum${voters}, but controller.quorum.voters is not set. Start the node with ` +
          'the properties file or the variables that it was set up with.',
      );
    }
    if (voterIds.length > 0 && isController && lacksControllerPort) {
      if (voterIds.length === 1 && voterIds[0] === this.#options.nodeId) {
        throw new QuorumStorageError(
          `${directory}/meta.properties was replaced, so its directory.id differs from that in the metadata log. ` +
            `Set directory.id=${this.#driver.voters.voters[0]!.directoryId} in that file.`,
        );
      }
      throw new QuorumStorageError(
        `${directory} belongs to a quorum of the voters ${voterIds.join(', ')}, but listeners has no controller ` +
          `listener. Start the node with the properties file or the variables that it was set up with. If it met the others at ZooKeeper's stand-in, it also needs its ${PEERS_FILE}.`,
      );
    }
  }

  #kraft(): KraftVersion {
    const driver = () => this.#driver;
    return {
      configuredVoters: this.#options.staticVoters?.map(({ voterId }) => voterId) ?? [],
      isMember: (nodeId) => {
        const { voters = [], observers = [] } = driver().describe() ?? {};
        return [...voters, ...observers].some(({ replica }) => replica.replicaId === nodeId);
      },
      get level() {
        return driver().kraftVersion;
      },
      problem: (level) => driver().voterChanges.kraftVersionProblem(level),
      raise: (level) => driver().voterChanges.raiseKraftVersion(level),
    };
  }

  /** Registers this controller and keeps it registered. Only a sole voter waits for the registration to finish. */
  async registerController(): Promise<void> {
    if (!this.#options.isController) return;
    if (this.isSoleVoter) {
      const result = await this.#controller.registerController(this.#registrations.registration);
      // An old metadata.version does not support controller registration and does not need it.
      if (result.error !== 'UNSUPPORTED_VERSION') throwIfFailed(result);
    }
    this.#registrations.start();
  }

  #sendRegistration(registration: ControllerRegistration): Promise<ControlFailure> {
    const active = this.activeController;
    if (this.#controller.active) return this.#controller.registerController(registration);
    if (active === null) return Promise.reject(new Error('no controller is active'));
    const { host, port } = active.address;
    if (this.#registrationClient?.address.host !== host || this.#registrationClient.address.port !== port) {
      this.#registrationClient?.client.close();
      this.#registrationClient = { address: active.address, client: this.#options.clients(active.address) };
    }
    return registerControllerAt(this.#registrationClient.client, registration);
  }

  /** Stops immediately without notifying other nodes, as if the process were killed. */
  abandon(): void {
    this.#stopped = true;
    this.#registrations.stop();
    this.#snapshotTimer?.cancel();
    this.#driver.abandon();
    this.#registrationClient?.client.close();
  }

  /** Stops the quorum. The metadata log stays open, because its log directory is responsible for closing it. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#registrations.stop();
    this.#snapshotTimer?.cancel();
    await this.#driver.stop();
    this.#registrationClient?.client.close();
  }

  #handleLeaderChange(): void {
    const active = this.activeController;
    for (const listener of this.#leaderListeners) listener(active);
    this.#registrations.check();
  }

  async #handleSnapshot(snapshot: RaftSnapshot): Promise<void> {
    const decoded = {
      lastContainedOffset: snapshot.id.endOffset - 1,
      lastContainedEpoch: snapshot.id.epoch,
      lastContainedTimestampMs: snapshot.lastContainedLogTimestampMs,
      records: await this.#decode(snapshot.records),
      kraftVersion: snapshot.kraftVersion,
    };
    if (this.#options.isController) await this.#controller.loadSnapshot(decoded);
    await this.#loader.handleSnapshot(decoded);
    this.#snapshots.made();
    this.#controller.published(decoded.lastContainedOffset);
  }

  async #handleCommit(batches: readonly RaftBatch[]): Promise<void> {
    const lastOffset: Offset = batches.at(-1)?.lastOffset ?? -1;
    // An active controller has already replayed the batches that it wrote. Check whether the controller is active
    // before the first `await`, because it may resign while this method is suspended.
    const isKnown = this.#controller.active;
    if (isKnown) this.#controller.committed(lastOffset);
    const committed: CommittedBatch[] = [];
    for (const batch of batches) committed.push({ ...batch, records: await this.#decode(batch.records) });
    if (this.#options.isController && !isKnown) {
      for (const batch of committed) await this.#controller.replayCommitted(batch);
    }
    await this.#loader.handleCommit(committed);
    this.#controller.published(lastOffset);
    let bytes = 0;
    for (const { records } of batches) for (const record of records) bytes += record.length;
    if (this.#snapshots.changed(bytes)) void this.#writeSnapshot();
    else this.#scheduleSnapshot();
  }

  async #decode(records: readonly Buffer[]): Promise<MetadataRecord[]> {
    const { timeBudget } = this.#options;
    const decoded: MetadataRecord[] = [];
    for (const bytes of records) {
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
      decoded.push(this.#decodeRecord(bytes));
    }
    return decoded;
  }

  /**
   * Decodes a metadata record, and ignores a ConfigRecord for a config that this release does not know. Keeping such a
   * config would make every later config change on its topic fail validation (KAFKA-19851).
   */
  #decodeRecord(bytes: Buffer): MetadataRecord {
    const record = decodeMetadataRecord(bytes);
    if (record.type !== 'ConfigRecord') return record;
    const { resourceType, name } = record.value;
    return this.#options.rules.isKnown(resourceType, name) ? record : ignoredRecord;
  }

  #scheduleSnapshot(): void {
    const { waitMs } = this.#snapshots;
    if (this.#snapshotTimer !== null || waitMs === null) return;
    this.#snapshotTimer = this.#options.timer.schedule(waitMs, () => {
      this.#snapshotTimer = null;
      if (this.#snapshots.isDue()) void this.#writeSnapshot();
      else this.#scheduleSnapshot();
    });
  }

  /**
   * Writes a snapshot of the current image, which excludes any open metadata transaction. The work is time-sliced and
   * blocks nothing else. Changes that arrive meanwhile go into the next snapshot.
   */
  async #writeSnapshot(): Promise<void> {
    if (this.#writingSnapshot) return;
    this.#writingSnapshot = true;
    this.#snapshotTimer?.cancel();
    this.#snapshotTimer = null;
    this.#snapshots.made();
    const { image } = this;
    const { highestOffset, highestEpoch, highestTimestampMs } = image;
    const { timeBudget, logger, snapshots } = this.#options;
    try {
      const id = { endOffset: highestOffset + 1, epoch: highestEpoch };
      const state = { id, lastContainedLogTimestampMs: highestTimestampMs, records: imageRecords(image) };
      const written = await runTimeSliced(this.#driver.writeSnapshot(state), timeBudget, () => !this.#stopped);
      if (written === null) return;
      if (written) logger.child('raft').debug('wrote a metadata snapshot', id);
      this.#driver.clean(snapshots.retention);
    } catch (error) {
      const cause = asError(error);
      // Skip the snapshot if disk space or file descriptors have run out. Nothing is lost, because the log keeps the
      // records until a later snapshot succeeds.
      if (isShortage(cause)) {
        logger
          .child('raft')
          .warn('skipped a metadata snapshot: no disk space or file descriptors left', { reason: cause.message });
      } else this.#fatal(cause);
    } finally {
      this.#writingSnapshot = false;
    }
    if (!this.#stopped) this.#scheduleSnapshot();
  }

  /**
   * Activates the controller without waiting for the activation to finish. The Raft driver calls this method and must
   * keep running, because activation waits for the driver to commit the activation records.
   */
  #handleLeadership(leaderEpoch: number): void {
    const activation = this.#activation;
    this.#activation = null;
    this.#controller.activate(leaderEpoch).then(
      () => {
        activation?.resolve();
        for (const listener of this.#activationListeners) listener();
      },
      (error: unknown) => {
        const cause = asError(error);
        if (activation !== null) activation.reject(cause);
        // NOT_CONTROLLER is harmless. It means that another node became the leader during activation.
        else if (!(error instanceof KafkaError) || error.error !== 'NOT_CONTROLLER') this.#fatal(cause);
      },
    );
  }

  #fatal(error: Error): void {
    this.#options.logger.error('fatal error in the metadata quorum', { error: error.message });
    if (this.#activation === null) this.#options.onFatal(error);
    else this.#activation.reject(error);
    this.#activation = null;
  }
}

async function registerControllerAt(
  client: NodeClient,
  { controllerId, incarnationId, listeners, supportedFeatures: features }: ControllerRegistration,
): Promise<ControlFailure> {
  const exchange = { request: controllerRegistrationRequest, response: controllerRegistrationResponse };
  const { body } = await client.send(exchange, {
    body: {
      controllerId,
      incarnationId,
      listeners,
      features: Object.entries(features).map(([name, { min, max }]) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
      })),
    },
  });
  return { error: errorName(body.errorCode), message: body.errorMessage };
}

function throwIfFailed({ error, message }: ControlFailure): void {
  if (error !== 'NONE')
    throw new RegistrationError(`${error}: ${message ?? 'the controller rejected the registration'}`);
}

function staticVoterSet(voters: readonly (VoterEndpoint & { readonly voterId: number })[]): VoterSet {
  return new VoterSet(
    voters.map(({ voterId, name, host, port }) => ({
      voterId,
      // With kraft.version 0, voters have no directory ids.
      directoryId: ZERO_UUID,
      endpoints: [{ name, host, port }],
      kraftVersions: { min: 0, max: 0 },
    })),
  );
}
