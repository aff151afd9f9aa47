/**
 * The controller's state machine. `handle` reads the state and returns the records that a command produces, and only
 * `replay` changes the state. Each subject, such as topics or ACLs, has one file that both handles its commands and
 * replays its records. This file routes commands and records to those files.
 *
 * The state is kept in timeline maps. Records can therefore be replayed before they are committed, and their effects
 * reverted if the commit fails.
 *
 *     committed        appended (snapshot after each batch)        next
 *     ----|------------------|------------------|-------------------->
 */

import { unreachable } from '../base/assert.ts';
import type { Offset } from '../base/flavor.ts';
import { runToCompletion, type Steps } from '../base/steps.ts';
import { SnapshotRegistry } from '../base/timeline-map.ts';
import { isMixedCluster } from '../metadata/broker-kinds.ts';
import {
  allows,
  CONTROLLER_UNREGISTRATION_METADATA_VERSION,
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  METADATA_VERSION,
  needsFeatureLevel,
} from '../metadata/features.ts';
import { type BrokerImage, CLUSTER_DEFAULT, configResourceType } from '../metadata/metadata-image.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { MetadataRecord } from '../wire/record-framing.ts';
import { abortTransactionRecord } from '../wire/schema/abort-transaction-record.ts';
import { beginTransactionRecord } from '../wire/schema/begin-transaction-record.ts';
import { configRecord } from '../wire/schema/config-record.ts';
import { endTransactionRecord } from '../wire/schema/end-transaction-record.ts';
import { noOpRecord } from '../wire/schema/no-op-record.ts';
import { unregisterControllerRecord } from '../wire/schema/unregister-controller-record.ts';
import { AclControl } from './acl-control.ts';
import { BrokerControl, listenerProblem } from './broker-control.ts';
import type {
  AlterConfigsResult,
  BrokerOfEpoch,
  CommandKind,
  CommandOf,
  ControllerCommand,
  ResponseOf,
} from './commands.ts';
import { ConfigControl, type ConfigResource, isFailure, MIN_INSYNC_REPLICAS } from './config-control.ts';
import type { ConfigRules, ControllerSettings } from './config-rules.ts';
import {
  addRecords,
  type ControlFailure,
  type ControlRecord,
  type ControlResult,
  controlRecordOf,
  failure,
  newControlRecord,
  OperationTooLargeError,
  RECORDS_PER_USER_OPERATION_MAX,
  succeeded,
} from './control-record.ts';
import { DirectoryControl } from './directory-control.ts';
import { FeatureControl, type FeatureNode } from './feature-control.ts';
import { IsrControl } from './isr-control.ts';
import { LeaderControl } from './leader-control.ts';
import { PartitionControl } from './partition-control.ts';
import type { Policies } from './policies.ts';
import { ProducerIdControl } from './producer-id-control.ts';
import { QuotaControl } from './quota-control.ts';
import { ReassignmentControl } from './reassignment-control.ts';
import { ScramControl } from './scram-control.ts';
import { TokenControl } from './token-control.ts';
import { TopicControl } from './topic-control.ts';

export interface ControllerMachineOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly rules: ConfigRules;
  readonly policies: Policies;
  readonly settings: () => ControllerSettings;
}

export class ControllerMachine {
  readonly #settings: () => ControllerSettings;
  readonly #nodeId: number;
  readonly #registry = new SnapshotRegistry();
  readonly features: FeatureControl;
  readonly configs: ConfigControl;
  readonly brokers: BrokerControl;
  readonly topics: TopicControl;
  readonly partitions: PartitionControl;
  readonly leaders: LeaderControl;
  readonly reassignments: ReassignmentControl;
  readonly inSyncReplicas: IsrControl;
  readonly directories: DirectoryControl;
  readonly producerIds: ProducerIdControl;
  readonly quotas: QuotaControl;
  readonly acls: AclControl;
  readonly scramCredentials: ScramControl;
  readonly tokens: TokenControl;
  /** The offset of the BeginTransactionRecord of the open metadata transaction, or null if no transaction is open. */
  #transactionStartOffset: Offset | null = null;

  constructor({ nodeId, clusterId, rules, policies, settings }: ControllerMachineOptions) {
    this.#settings = settings;
    this.#nodeId = nodeId;
    const registry = this.#registry;
    this.features = new FeatureControl(registry);
    this.brokers = new BrokerControl({ registry, clusterId, features: this.features });
    this.configs = new ConfigControl({
      registry,
      nodeId,
      features: this.features,
      rules,
      policies,
      settings,
      missing: (resource) => this.#missing(resource),
      isMixedCluster: () => isMixedCluster(this.brokers.brokers()),
    });
    this.topics = new TopicControl({
      registry,
      features: this.features,
      configs: this.configs,
      brokers: this.brokers,
      settings,
      policies,
    });
    const { topics, brokers, configs, features } = this;
    const partitions = new PartitionControl({ topics, brokers, configs, features });
    this.partitions = partitions;
    this.leaders = new LeaderControl({ topics, brokers, partitions });
    this.reassignments = new ReassignmentControl({ topics, partitions });
    this.inSyncReplicas = new IsrControl({ topics, brokers, partitions });
    this.directories = new DirectoryControl({ topics, brokers, partitions });
    this.producerIds = new ProducerIdControl(registry);
    this.acls = new AclControl(registry);
    this.quotas = new QuotaControl({ registry, rules });
    this.scramCredentials = new ScramControl({ registry, features });
    this.tokens = new TokenControl({ registry, features });
  }

  /** Saves the current state as the state at `endOffset` (exclusive), so that `revertTo` can restore it. */
  takeSnapshot(endOffset: Offset): void {
    this.#registry.take(endOffset);
  }

  /**
   * Restores the state at `endOffset`. This works only if `takeSnapshot` was called before each replay of records from
   * that offset on.
   */
  revertTo(endOffset: Offset): void {
    const snapshot = this.#registry.oldestFrom(endOffset);
    // If there is no such snapshot, nothing has been replayed since that offset.
    if (snapshot !== null) this.#registry.revertTo(snapshot);
    if (this.#transactionStartOffset !== null && this.#transactionStartOffset >= endOffset) {
      this.#transactionStartOffset = null;
    }
  }

  /** Drops the snapshots below a committed offset, except those needed to abort an open metadata transaction. */
  forgetBelow(endOffset: Offset): void {
    this.#registry.deleteBelow(Math.min(endOffset, this.#transactionStartOffset ?? endOffset));
  }

  handle<K extends CommandKind>(command: CommandOf<K>): ControlResult<ResponseOf<K>> {
    return runToCompletion(this.steps(command));
  }

  steps<K extends CommandKind>(command: CommandOf<K>): Steps<ControlResult<ResponseOf<K>>> {
    // `#steps` returns the response type that matches each kind of command, which the compiler cannot infer.
    return this.#steps(command as ControllerCommand) as Steps<ControlResult<ResponseOf<K>>>;
  }

  *#steps(command: ControllerCommand): Steps<ControlResult<ResponseOf<CommandKind>>> {
    switch (command.kind) {
      case 'createTopics':
        return validated(yield* this.topics.createTopics(command), command);
      case 'deleteTopics':
        return this.#limited(this.topics.deleteTopics(command));
      case 'createPartitions':
        return validated(yield* this.topics.createPartitions(command), command);

      case 'incrementalAlterConfigs':
        return this.#alterConfigs(command.resources, command.validateOnly, (resource) =>
          this.configs.incrementalAlter(resource, resource.configs, false),
        );
      case 'alterConfigs':
        return this.#alterConfigs(command.resources, command.validateOnly, (resource) =>
          this.configs.replaceAll(resource, resource.configs),
        );
      case 'alterClientQuotas':
        return validated(this.#limited(this.quotas.alter(command.entries, command.unknownHosts)), command);

      case 'alterScramCredentials':
        return this.#limited(this.scramCredentials.alter(command));
      case 'createToken':
        return this.tokens.create(command);
      case 'changeTokenExpiry':
        return yield* this.tokens.changeExpiry(command);
      case 'removeExpiredTokens':
        return this.tokens.removeExpired(command.nowMs);
      case 'ageTokens':
        return this.tokens.age(command);

      case 'createAcls':
        return yield* this.acls.create(command, this.features.metadataVersion);
      case 'deleteAcls':
        return yield* this.acls.delete(command.filters);

      case 'allocateProducerIds':
        return (
          this.#staleEpochResult(command) ??
          this.producerIds.allocate(command.brokerId, command.brokerEpoch, command.producerIdMin)
        );

      case 'registerBroker':
        return yield* this.#registerBroker(command);
      case 'registerController':
        return this.#registerController(command);
      case 'unregisterController':
        return this.#unregisterController(command.controllerId);
      case 'unfenceBroker':
        return this.#staleEpochResult(command) ?? (yield* this.#unfenceBroker(command));
      case 'controlledShutdown':
        return this.#staleEpochResult(command) ?? (yield* this.#controlledShutdown(command));
      case 'fenceBroker':
        return this.#staleEpochResult(command) ?? (yield* this.#fenceBroker(command));
      case 'brokerHeartbeat':
        return this.#staleEpochResult(command) ?? (yield* this.#brokerHeartbeat(command));
      case 'unregisterBroker':
        return yield* this.#unregisterBroker(command.brokerId);

      case 'alterPartition':
        return (
          this.#staleEpochResult(command) ??
          (yield* this.inSyncReplicas.alterPartitions(command.brokerId, command.topics))
        );
      case 'electLeaders':
        return this.#limited(
          yield* this.leaders.electLeaders(command.election, command.topicPartitions, command.bestReplicaOf),
        );
      case 'electRecoveredLeaders':
        return yield* this.leaders.electRecoveredLeaders(command.leaders);
      case 'balanceLeaders':
        return this.leaders.balanceLeaders();
      case 'electUncleanLeaders':
        return this.leaders.electUncleanLeaders();
      case 'writeNoOp':
        return { records: [newControlRecord(noOpRecord, 0, {})], response: false, append: 'atomic' };
      case 'alterPartitionReassignments': {
        const { topics, allowReplicationFactorChange } = command;
        return this.#limited(this.reassignments.alter(topics, allowReplicationFactorChange));
      }
      case 'listPartitionReassignments':
        return { records: [], response: this.reassignments.list(command.topics), append: 'atomic' };
      case 'assignReplicasToDirs':
        return this.#assignReplicasToDirs(command);
      case 'updateFeatures':
        return this.#updateFeatures(command);

      default:
        return unreachable(command);
    }
  }

  /** Returns an error result unless the request comes from the broker's current incarnation. */
  #staleEpochResult({ brokerId, brokerEpoch }: BrokerOfEpoch): ControlResult<ControlFailure> | null {
    const problem = this.brokers.epochProblem(brokerId, brokerEpoch);
    return problem === null ? null : { records: [], response: problem, append: 'batches' };
  }

  /** Throws if a user operation has too many records to be appended as one batch. */
  #limited<R>(result: ControlResult<R>): ControlResult<R> {
    if (result.records.length > RECORDS_PER_USER_OPERATION_MAX) throw new OperationTooLargeError();
    return result;
  }

  #alterConfigs<R extends ConfigResource>(
    resources: readonly R[],
    validateOnly: boolean,
    alter: (resource: R) => ControlFailure | readonly ControlRecord[],
  ): ControlResult<readonly AlterConfigsResult[]> {
    const records: ControlRecord[] = [];
    const response = resources.map((resource): AlterConfigsResult => {
      const { resourceType, resourceName } = resource;
      const altered = alter(resource);
      if (isFailure(altered)) return { resourceType, resourceName, error: altered.error, message: altered.message };
      addRecords(records, altered);
      return { resourceType, resourceName, ...succeeded };
    });
    const cleared = records.flatMap(({ record }) => (record.type === 'ClearElrRecord' ? [record.value.topicName] : []));
    if (cleared.length > 0) records.push(...this.partitions.eligibleWithoutLeader(new Set(cleared)));
    return validated(this.#limited({ records, response, append: 'atomic' }), { validateOnly });
  }

  #missing({ resourceType, resourceName }: ConfigResource): ControlFailure | null {
    if (resourceType === configResourceType.topic && this.topics.topicId(resourceName) === undefined) {
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `There is no topic '${resourceName}'. Create it first.`);
    }
    if (resourceType !== configResourceType.broker || resourceName === CLUSTER_DEFAULT) return null;
    const brokerId = Number(resourceName);
    const known = this.brokers.broker(brokerId) ?? this.brokers.controller(brokerId);
    if (known !== undefined || brokerId === this.#nodeId) return null;
    return failure('BROKER_ID_NOT_REGISTERED', `No broker or controller is registered as node ${resourceName}.`);
  }

  *#registerBroker({
    registration,
    newBrokerEpoch,
    hasValidSession,
  }: CommandOf<'registerBroker'>): Steps<ControlResult<ResponseOf<'registerBroker'>>> {
    const problem = this.brokers.registrationProblem(registration, hasValidSession);
    if (problem !== null) return { records: [], response: problem, append: 'atomic' };
    const { brokerId } = registration;
    const existing = this.brokers.broker(brokerId);
    const records: ControlRecord[] = [];
    if (existing?.incarnationId !== registration.incarnationId) {
      // Remove the previous incarnation from every ISR. The broker stays eligible to lead only if it shut down cleanly.
      // A broker that was unregistered may still be in an ELR. Nothing is known about how such a broker stopped, so its
      // shutdown counts as unclean.
      const clean = existing?.brokerEpoch === registration.previousBrokerEpoch;
      const unclean = !clean && allows.eligibleLeaderReplicas(this.features.metadataVersion);
      const left = unclean ? this.partitions.brokerReturnsUnclean(brokerId) : this.partitions.brokerLeaves(brokerId);
      records.push(...(yield* left));
    }
    const record = this.brokers.registerRecord(registration, newBrokerEpoch);
    records.push(record);
    const brokerEpoch =
      record.record.type === 'RegisterBrokerRecord' ? record.record.value.brokerEpoch : newBrokerEpoch;
    return { records, response: { brokerEpoch }, append: 'atomic' };
  }

  #registerController({ registration }: CommandOf<'registerController'>): ControlResult<ControlFailure> {
    if (!allows.controllerRegistration(this.features.metadataVersion)) {
      const message = 'Controllers cannot register until metadata.version is upgraded.';
      return { records: [], response: failure('UNSUPPORTED_VERSION', message), append: 'atomic' };
    }
    const problem = listenerProblem(registration);
    if (problem !== null) return { records: [], response: problem, append: 'atomic' };
    return { records: [this.brokers.registerControllerRecord(registration)], response: succeeded, append: 'atomic' };
  }

  #unregisterController(controllerId: number): ControlResult<ControlFailure> {
    const refused = (error: ErrorName, message: string): ControlResult<ControlFailure> => ({
      records: [],
      response: failure(error, message),
      append: 'atomic',
    });
    if (controllerId === this.#nodeId) {
      return refused('INVALID_REQUEST', `Controller ${controllerId} is the active controller. Stop it first.`);
    }
    if (!allows.controllerUnregistration(this.features.metadataVersion)) {
      const level = CONTROLLER_UNREGISTRATION_METADATA_VERSION;
      return refused('UNSUPPORTED_VERSION', needsFeatureLevel('Unregistering a controller', METADATA_VERSION, level));
    }
    if (this.brokers.controller(controllerId) === undefined) {
      return refused('CONTROLLER_ID_NOT_REGISTERED', `Controller ${controllerId} is not registered.`);
    }
    const records = [newControlRecord(unregisterControllerRecord, 0, { controllerId })];
    return { records, response: succeeded, append: 'atomic' };
  }

  *#unfenceBroker(command: CommandOf<'unfenceBroker'>): Steps<ControlResult<ControlFailure>> {
    const broker = this.brokers.broker(command.brokerId)!;
    const records: ControlRecord[] = [];
    const cordoned = this.brokers.cordonedLogDirsRecord(broker, command.cordonedLogDirs);
    if (cordoned !== null) records.push(cordoned);
    if (broker.fenced) records.push(...(yield* this.#unfencing(broker)));
    return { records, response: succeeded, append: 'batches' };
  }

  *#controlledShutdown(command: BrokerOfEpoch): Steps<ControlResult<ControlFailure>> {
    const records = yield* this.#shutdown(this.brokers.broker(command.brokerId)!);
    return { records, response: succeeded, append: 'batches' };
  }

  *#fenceBroker(command: BrokerOfEpoch): Steps<ControlResult<ControlFailure>> {
    const broker = this.brokers.broker(command.brokerId)!;
    const records = broker.fenced ? [] : yield* this.#fencing(broker);
    return { records, response: succeeded, append: 'batches' };
  }

  *#unfencing(broker: BrokerImage): Steps<ControlRecord[]> {
    return [this.brokers.unfenceRecord(broker), ...(yield* this.partitions.brokerJoins(broker.brokerId))];
  }

  *#fencing(broker: BrokerImage): Steps<ControlRecord[]> {
    return [...(yield* this.partitions.brokerLeaves(broker.brokerId)), this.brokers.fenceRecord(broker)];
  }

  *#shutdown(broker: BrokerImage): Steps<ControlRecord[]> {
    const begins = broker.inControlledShutdown ? [] : [this.brokers.controlledShutdownRecord(broker)];
    return [...begins, ...(yield* this.partitions.brokerLeaves(broker.brokerId))];
  }

  /**
   * Handles a heartbeat, which moves a broker through these states:
   *
   *     fenced --caught up--> unfenced --wants to stop--> in controlled shutdown --leads nothing--> fenced, may stop
   */
  *#brokerHeartbeat(command: CommandOf<'brokerHeartbeat'>): Steps<ControlResult<ResponseOf<'brokerHeartbeat'>>> {
    const broker = this.brokers.broker(command.brokerId)!;
    const records: ControlRecord[] = [];
    const cordoned =
      command.cordonedLogDirs === null ? null : this.brokers.cordonedLogDirsRecord(broker, command.cordonedLogDirs);
    if (cordoned !== null) records.push(cordoned);
    const isCaughtUp = command.currentMetadataOffset >= this.brokers.registrationOffset(broker.brokerId);
    const next = this.#nextBrokerState(broker, command, isCaughtUp);
    const isFenced = next === 'fenced' || next === 'stopped';
    if (isFenced && !broker.fenced) records.push(...(yield* this.#fencing(broker)));
    else if (next === 'unfenced' && broker.fenced) records.push(...(yield* this.#unfencing(broker)));
    else if (next === 'in controlled shutdown') records.push(...(yield* this.#shutdown(broker)));
    if (allows.directoryAssignment(this.features.metadataVersion)) {
      records.push(...(yield* this.directories.directoriesOffline(broker.brokerId, command.offlineLogDirs)));
    }
    return { records, response: { isCaughtUp, isFenced, shouldShutDown: next === 'stopped' }, append: 'batches' };
  }

  #nextBrokerState(
    broker: BrokerImage,
    { wantFence, wantShutDown, othersKnowOfShutdown }: CommandOf<'brokerHeartbeat'>,
    isCaughtUp: boolean,
  ): 'fenced' | 'unfenced' | 'in controlled shutdown' | 'stopped' {
    if (broker.fenced) {
      if (wantShutDown) return 'stopped';
      return !wantFence && isCaughtUp ? 'unfenced' : 'fenced';
    }
    const leads = this.partitions.leadsAny(broker.brokerId);
    if (broker.inControlledShutdown) return leads || !othersKnowOfShutdown ? 'in controlled shutdown' : 'stopped';
    if (wantFence) return wantShutDown ? 'stopped' : 'fenced';
    if (!wantShutDown) return 'unfenced';
    return leads ? 'in controlled shutdown' : 'stopped';
  }

  *#unregisterBroker(brokerId: number): Steps<ControlResult<ControlFailure>> {
    const broker = this.brokers.broker(brokerId);
    if (broker === undefined) {
      const problem = failure('BROKER_ID_NOT_REGISTERED', `Broker ${brokerId} is not registered.`);
      return { records: [], response: problem, append: 'batches' };
    }
    const records = [...(yield* this.partitions.brokerUnregistered(brokerId)), this.brokers.unregisterRecord(broker)];
    return this.#limited({ records, response: succeeded, append: 'batches' });
  }

  #assignReplicasToDirs(command: CommandOf<'assignReplicasToDirs'>): ControlResult<ResponseOf<'assignReplicasToDirs'>> {
    if (!allows.directoryAssignment(this.features.metadataVersion)) {
      const problem = failure(
        'UNSUPPORTED_VERSION',
        'Replicas cannot be assigned to log directories until metadata.version is upgraded.',
      );
      return { records: [], response: problem, append: 'batches' };
    }
    return this.#staleEpochResult(command) ?? this.directories.assign(command.brokerId, command.directories);
  }

  #updateFeatures({ updates, validateOnly, kraft }: CommandOf<'updateFeatures'>): ControlResult<ControlFailure> {
    const brokers = Array.from(
      this.brokers.brokers(),
      ({ brokerId, supportedFeatures }): FeatureNode => ({ title: `Broker ${brokerId}`, supportedFeatures }),
    );
    // A controller stays registered after it has left the quorum, so consider only current members of the quorum.
    const controllers = Array.from(this.brokers.controllers())
      .filter(({ controllerId }) => controllerId !== this.#nodeId && kraft.isMember(controllerId))
      .map(({ controllerId, supportedFeatures }) => ({ title: `Controller ${controllerId}`, supportedFeatures }));
    const isUnregistered = (id: number): boolean => id !== this.#nodeId && this.brokers.controller(id) === undefined;
    const unregisteredController = allows.controllerRegistration(this.features.metadataVersion)
      ? (kraft.configuredVoters.find(isUnregistered) ?? null)
      : null;
    const context = { nodeId: this.#nodeId, kraft, brokers, controllers, unregisteredController };
    const records = this.features.update(updates, context);
    if ('error' in records) return { records: [], response: records, append: 'atomic' };
    if (validateOnly) return { records: [], response: succeeded, append: 'atomic' };
    const enablesElr = updates.some(({ name, level }) => name === ELIGIBLE_LEADER_REPLICAS_VERSION && level > 0);
    const safety = enablesElr ? this.configs.eligibleLeaderReplicasRecords() : [];
    return { records: [...safety, ...records], response: succeeded, append: 'atomic' };
  }

  /**
   * Returns the records that a newly active controller writes first. These abort a metadata transaction that the
   * previous controller left open, and bootstrap the log if it is empty.
   */
  activationRecords(bootstrapRecords: readonly Buffer[]): ControlRecord[] {
    const start = this.#transactionStartOffset;
    const records: ControlRecord[] = [];
    if (start !== null) records.push(newControlRecord(abortTransactionRecord, 0, { reason: 'Controller failover' }));
    const bootstrapped = start === null ? this.features.hasMetadataVersion() : this.features.hasMetadataVersion(start);
    if (bootstrapped) return records;
    const bootstrap = bootstrapRecords.map(controlRecordOf);
    const levels = new Map(
      bootstrap.flatMap(({ record }) =>
        record.type === 'FeatureLevelRecord' ? [[record.value.name, record.value.featureLevel] as const] : [],
      ),
    );
    const inTransaction = allows.metadataTransactions(levels.get('metadata.version') ?? 0);
    if (inTransaction) records.push(newControlRecord(beginTransactionRecord, 0, { name: 'Bootstrap records' }));
    records.push(...bootstrap);
    if ((levels.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) >= 1) {
      // ELR requires the same min.insync.replicas on every controller, so the static value is copied into the log.
      const value = String(this.#settings().minInsyncReplicas);
      const resource = { resourceType: configResourceType.broker, resourceName: CLUSTER_DEFAULT };
      records.push(newControlRecord(configRecord, 0, { ...resource, name: MIN_INSYNC_REPLICAS, value }));
    }
    if (inTransaction) records.push(newControlRecord(endTransactionRecord, 0, {}));
    return records;
  }

  replay(record: MetadataRecord, offset: Offset): void {
    switch (record.type) {
      case 'FeatureLevelRecord':
        this.features.replay(record.value);
        if (record.value.name === ELIGIBLE_LEADER_REPLICAS_VERSION) this.topics.replayElrFeature();
        return;
      case 'ConfigRecord':
        this.configs.replay(record.value);
        return;

      case 'TopicRecord':
        this.topics.replayTopic(record.value);
        return;
      case 'PartitionRecord':
        this.topics.replayPartition(record.value);
        return;
      case 'PartitionChangeRecord':
        this.topics.replayPartitionChange(record.value);
        return;
      case 'RemoveTopicRecord':
        this.topics.replayRemoveTopic(record.value.topicId);
        return;
      case 'ClearElrRecord':
        this.topics.replayClearElr(record.value.topicName);
        return;

      case 'RegisterBrokerRecord':
        this.brokers.replayRegisterBroker(record.value, offset);
        return;
      case 'UnregisterBrokerRecord':
        this.brokers.replayUnregisterBroker(record.value.brokerId);
        return;
      case 'FenceBrokerRecord':
        this.brokers.replayFencing(record.value.id, true);
        return;
      case 'UnfenceBrokerRecord':
        this.brokers.replayFencing(record.value.id, false);
        return;
      case 'BrokerRegistrationChangeRecord':
        this.brokers.replayRegistrationChange(record.value);
        return;
      case 'RegisterControllerRecord':
        this.brokers.replayRegisterController(record.value);
        return;
      case 'UnregisterControllerRecord':
        this.brokers.replayUnregisterController(record.value.controllerId);
        return;

      case 'ProducerIdsRecord':
        this.producerIds.replay(record.value);
        return;
      case 'ClientQuotaRecord':
        this.quotas.replay(record.value);
        return;
      case 'AccessControlEntryRecord':
        this.acls.replay(record.value);
        return;
      case 'RemoveAccessControlEntryRecord':
        this.acls.replayRemoval(record.value.id);
        return;

      case 'BeginTransactionRecord':
        this.takeSnapshot(offset);
        this.#transactionStartOffset = offset;
        return;
      case 'EndTransactionRecord':
        this.#transactionStartOffset = null;
        return;
      case 'AbortTransactionRecord':
        if (this.#transactionStartOffset !== null) this.#registry.revertTo(this.#transactionStartOffset);
        this.#transactionStartOffset = null;
        return;

      case 'DelegationTokenRecord':
        this.tokens.replay(record.value);
        return;
      case 'RemoveDelegationTokenRecord':
        this.tokens.replayRemoval(record.value.tokenId);
        return;
      case 'UserScramCredentialRecord':
        this.scramCredentials.replay(record.value);
        return;
      case 'RemoveUserScramCredentialRecord':
        this.scramCredentials.replayRemoval(record.value);
        return;

      // No controller command uses the state in these records, so only the metadata image stores it.
      case 'ZkMigrationStateRecord':
      case 'NoOpRecord':
      case 'unknown':
        return;
      default:
        unreachable(record);
    }
  }
}

/**
 * Drops the records of a validate-only command. The command still gets the same response, and is subject to the same
 * size limit, as if its changes were applied.
 */
function validated<R>(
  result: ControlResult<R>,
  { validateOnly }: { readonly validateOnly: boolean },
): ControlResult<R> {
  return validateOnly ? { ...result, records: [] } : result;
}
