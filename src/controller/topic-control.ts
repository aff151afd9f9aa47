/** Creates and deletes topics, adds partitions to them, and holds the replayed state of all topics and partitions. */

import type { Steps } from '../base/steps.ts';
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import { collisionName, topicNameProblem } from '../base/topic-name.ts';
import type { Uuid } from '../base/uuid.ts';
import { partitionRecordVersion } from '../metadata/features.ts';
import type { PartitionImage } from '../metadata/metadata-image.ts';
import { configResourceType, NO_LEADER } from '../metadata/metadata-image.ts';
import { changedPartition, newPartitionImage, newPartitionRecord, withoutElr } from '../metadata/partition-records.ts';
import { errorCode } from '../wire/errors.ts';
import type { CreatePartitionsRequest } from '../wire/schema/create-partitions.ts';
import type { CreateTopicsRequest, createTopicsResponse } from '../wire/schema/create-topics.ts';
import type { PartitionChangeRecord } from '../wire/schema/partition-change-record.ts';
import { type PartitionRecord, partitionRecord } from '../wire/schema/partition-record.ts';
import { removeTopicRecord } from '../wire/schema/remove-topic-record.ts';
import { type TopicRecord, topicRecord } from '../wire/schema/topic-record.ts';
import type { InputOf } from '../wire/schema.ts';
import type { BrokerControl } from './broker-control.ts';
import { CaseCollisions } from './case-collisions.ts';
import { type ConfigControl, configOperation, isFailure } from './config-control.ts';
import type { ControllerSettings } from './config-rules.ts';
import {
  addRecords,
  type ControlFailure,
  type ControlRecord,
  type ControlResult,
  failure,
  newControlRecord,
  OPERATION_TOO_LARGE,
  OperationTooLargeError,
  RECORDS_PER_USER_OPERATION_MAX,
  succeeded,
} from './control-record.ts';
import type { FeatureControl } from './feature-control.ts';
import type { MutationQuota } from './mutation-quota.ts';
import type { NewTopic, Policies } from './policies.ts';
import { refusal } from './policy-refusal.ts';
import { placeReplicas } from './replica-placement.ts';
import { type WitnessedPartition, withoutStaleWitnesses, withWitnesses } from './witnesses.ts';

export type CreatableTopic = CreateTopicsRequest['topics'][number];
export type CreatableTopicResult = NonNullable<InputOf<typeof createTopicsResponse>['topics']>[number];
export type CreatePartitionsTopic = CreatePartitionsRequest['topics'][number];

export interface TopicState {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: TimelineMap<number, WitnessedPartition>;
}

/** The random values that a command needs. They are passed in to keep the state machine deterministic. */
export interface RandomValues {
  /** A new topic id for each topic in the command. */
  readonly topicIds: readonly Uuid[];
  /** The seed for replica placement. */
  readonly placementStart: number;
}

export interface CreateTopicsCommand {
  readonly topics: readonly CreatableTopic[];
  readonly validateOnly: boolean;
  readonly randomValues: RandomValues;
  readonly mutationQuota: MutationQuota;
}

export interface DeleteTopicsCommand {
  readonly topicIds: readonly Uuid[];
  readonly mutationQuota: MutationQuota;
}

export interface CreatePartitionsCommand {
  readonly topics: readonly CreatePartitionsTopic[];
  readonly validateOnly: boolean;
  readonly placementStart: number;
  readonly mutationQuota: MutationQuota;
}

export interface TopicControlOptions {
  readonly registry: SnapshotRegistry;
  readonly features: FeatureControl;
  readonly configs: ConfigControl;
  readonly brokers: BrokerControl;
  readonly settings: () => ControllerSettings;
  readonly policies: Policies;
}

interface NewPartition {
  readonly partitionId: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export class TopicControl {
  readonly #options: TopicControlOptions;
  readonly #topics: TimelineMap<Uuid, TopicState>;
  readonly #topicIds: TimelineMap<string, Uuid>;
  /**
   * Topic names, keyed by the name with each '.' replaced by '_'. Topics with the same key would share metric names.
   */
  readonly #collisions: TimelineMap<string, readonly string[]>;
  readonly #caseCollisions: CaseCollisions;

  constructor(options: TopicControlOptions) {
    this.#options = options;
    this.#topics = new TimelineMap(options.registry);
    this.#topicIds = new TimelineMap(options.registry);
    this.#collisions = new TimelineMap(options.registry);
    this.#caseCollisions = new CaseCollisions(options.registry);
  }

  topicId(name: string): Uuid | undefined {
    return this.#topicIds.get(name);
  }

  topicName(topicId: Uuid): string | undefined {
    return this.#topics.get(topicId)?.name;
  }

  partition(topicId: Uuid, partitionId: number): WitnessedPartition | undefined {
    return this.#topics.get(topicId)?.partitions.get(partitionId);
  }

  all(): IterableIterator<TopicState> {
    return this.#topics.values();
  }

  topicOf(topicId: Uuid): TopicState | undefined {
    return this.#topics.get(topicId);
  }

  topicNamed(name: string): TopicState | undefined {
    const topicId = this.#topicIds.get(name);
    return topicId === undefined ? undefined : this.#topics.get(topicId);
  }

  get topicCount(): number {
    return this.#topics.size;
  }

  *createTopics({
    topics,
    randomValues,
    mutationQuota,
  }: CreateTopicsCommand): Steps<ControlResult<readonly CreatableTopicResult[]>> {
    const records: ControlRecord[] = [];
    const response: CreatableTopicResult[] = [];
    // Check the size first, so that an oversized request allocates nothing.
    if (this.#newPartitionCount(topics) > RECORDS_PER_USER_OPERATION_MAX) {
      const errorMessage = `The request creates too many partitions at once: the limit is ${RECORDS_PER_USER_OPERATION_MAX}. Create fewer, and add the rest later.`;
      const refused = topics.map(({ name }) => ({ name, errorCode: errorCode('POLICY_VIOLATION'), errorMessage }));
      return { records, response: refused, append: 'atomic' };
    }
    const { ignoresCase } = this.#options.settings();
    const pending = new Map<string, string>();
    for (const [index, topic] of topics.entries()) {
      yield;
      const random = { topicId: randomValues.topicIds[index]!, placementStart: randomValues.placementStart };
      const collision =
        ignoresCase && !this.#topicIds.has(topic.name) ? this.#caseCollisions.problem(topic.name, pending) : null;
      const created = collision ?? (yield* this.#createTopic(topic, random, mutationQuota));
      if ('error' in created) {
        response.push({ name: topic.name, errorCode: errorCode(created.error), errorMessage: created.message });
        continue;
      }
      addRecords(records, created.records);
      response.push(created.result);
      pending.set(topic.name.toLowerCase(), topic.name);
    }
    return { records, response, append: 'atomic' };
  }

  /** The total number of partitions that a request asks for, including those of invalid topics. */
  #newPartitionCount(topics: readonly CreatableTopic[]): number {
    let count = 0;
    for (const { assignments, numPartitions } of topics) {
      if (assignments.length > 0) count += assignments.length;
      else count += numPartitions === -1 ? this.#options.settings().numPartitions : Math.max(0, numPartitions);
    }
    return count;
  }

  *#createTopic(
    topic: CreatableTopic,
    { topicId, placementStart }: { readonly topicId: Uuid; readonly placementStart: number },
    mutationQuota: MutationQuota,
  ): Steps<ControlFailure | { readonly records: readonly ControlRecord[]; readonly result: CreatableTopicResult }> {
    const { name } = topic;
    // .NET services compare this whole text, such as Kafka.Examples.Producers.SmartProducer.KafkaTopicsManager.
    if (this.#topicIds.has(name)) return failure('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`);
    const collision = collisionName(name);
    const colliding = collision === null ? undefined : this.#collisions.get(collision)?.[0];
    if (colliding !== undefined) {
      const message =
        `Topic '${name}' would share its metric names with the topic '${colliding}', because '.' and '_' count as ` +
        'the same character. Choose another name.';
      return failure('INVALID_TOPIC_EXCEPTION', message);
    }
    const nameProblem = topicNameProblem(name);
    if (nameProblem !== null) return failure('INVALID_TOPIC_EXCEPTION', nameProblem);
    const withoutValue = topic.configs.filter((config) => config.value === null).map((config) => config.name);
    if (withoutValue.length > 0) {
      const message = `These topic configs are null: ${withoutValue.join(',')}. Give each a value, or leave it out.`;
      return failure('INVALID_CONFIG', message);
    }
    const overrides = new Map(topic.configs.map((config) => [config.name, config.value ?? '']));
    const configRecords =
      overrides.size === 0
        ? []
        : this.#options.configs.incrementalAlter(
            { resourceType: configResourceType.topic, resourceName: name },
            [...overrides].map(([key, value]) => ({ name: key, configOperation: configOperation.set, value })),
            true,
          );
    if (isFailure(configRecords)) return configRecords;
    const partitions = topic.assignments.length > 0 ? this.#assigned(topic) : this.#placed(topic, placementStart);
    if ('error' in partitions) return partitions;
    const problem = this.#policyProblem(topic, partitions, overrides);
    if (problem !== null) return problem;
    if (partitions.length + configRecords.length + 1 > RECORDS_PER_USER_OPERATION_MAX) return tooManyRecords;
    if (!mutationQuota.take(partitions.length)) return quotaExceeded;

    const records = [
      newControlRecord(topicRecord, 0, { name, topicId }),
      ...configRecords,
      ...(yield* this.#newPartitionRecords(topicId, partitions)),
    ];
    return {
      records,
      result: {
        name,
        topicId,
        errorCode: errorCode('NONE'),
        errorMessage: null,
        numPartitions: partitions.length,
        replicationFactor: partitions[0]!.replicas.length,
        configs: this.#options
          .settings()
          .effectiveTopicConfigs(overrides)
          .map((config) => ({
            name: config.name,
            // A config that the client set is returned exactly as the client wrote it, not in its parsed form.
            value: config.sensitive ? null : (overrides.get(config.name) ?? config.value),
            readOnly: config.readOnly,
            configSource: config.source,
            isSensitive: config.sensitive,
          }))
          .sort((a, b) => (a.name < b.name ? -1 : 1)),
      },
    };
  }

  #policyProblem(
    { name, assignments }: CreatableTopic,
    partitions: readonly NewPartition[],
    configs: ReadonlyMap<string, string>,
  ): ControlFailure | null {
    const { policies } = this.#options;
    if (policies.createTopic === undefined) return null;
    const assigned = assignments.length > 0;
    const newTopic: NewTopic = {
      name,
      partitions: assigned ? null : partitions.length,
      replicationFactor: assigned ? null : partitions[0]!.replicas.length,
      assignments: assigned ? new Map(partitions.map(({ partitionId, replicas }) => [partitionId, replicas])) : null,
      configs: new Map(configs),
    };
    return refusal(() => policies.createTopic?.(newTopic));
  }

  #assigned({ assignments, replicationFactor, numPartitions }: CreatableTopic): ControlFailure | NewPartition[] {
    const withAssignment = 'when the request assigns the replicas itself.';
    if (replicationFactor !== -1) {
      return failure('INVALID_REQUEST', `Pass -1 as the replication factor ${withAssignment}`);
    }
    if (numPartitions !== -1) return failure('INVALID_REQUEST', `Pass -1 as numPartitions ${withAssignment}`);
    const partitions = new Map<number, NewPartition>();
    let replicaCount: number | null = null;
    for (const { partitionIndex, brokerIds } of assignments) {
      if (partitions.has(partitionIndex)) {
        const message = `The replica assignment lists partition ${partitionIndex} more than once.`;
        return failure('INVALID_REPLICA_ASSIGNMENT', message);
      }
      const partition = this.#assignedPartition(partitionIndex, brokerIds, replicaCount);
      if ('error' in partition) return partition;
      replicaCount = brokerIds.length;
      partitions.set(partitionIndex, partition);
    }
    for (let i = 0; i < partitions.size; i++) {
      if (!partitions.has(i)) {
        const message = 'The replica assignment must use 0-based partition numbers without gaps.';
        return failure('INVALID_REPLICA_ASSIGNMENT', message);
      }
    }
    return [...partitions.values()].sort((a, b) => a.partitionId - b.partitionId);
  }

  /**
   * Validates a partition whose replicas the client assigned. `replicaCount` is the number of replicas that the
   * preceding partitions have, or null for the first partition.
   */
  #assignedPartition(
    partitionId: number,
    replicas: readonly number[],
    replicaCount: number | null,
  ): ControlFailure | NewPartition {
    const problem = this.assignmentProblem(replicas, replicaCount);
    if (problem !== null) return problem;
    const isr = replicas.filter((brokerId) => this.#options.brokers.isActive(brokerId));
    if (isr.length > 0) return { partitionId, replicas, isr };
    const message =
      `No broker assigned to partition ${partitionId} can lead it: each is fenced or shutting down. ` +
      'Include a running broker.';
    return failure('INVALID_REPLICA_ASSIGNMENT', message);
  }

  /** Validates one partition's replica list. `replicaCount` is the required length, or null for any length. */
  assignmentProblem(replicas: readonly number[], replicaCount: number | null): ControlFailure | null {
    const invalid = (message: string): ControlFailure => failure('INVALID_REPLICA_ASSIGNMENT', message);
    if (replicas.length === 0) return invalid('The replica assignment must give each partition at least one broker.');
    const sorted = [...replicas].sort((a, b) => a - b);
    for (const [index, brokerId] of sorted.entries()) {
      const broker = this.#options.brokers.broker(brokerId);
      if (broker === undefined) {
        return invalid(`The replica assignment names broker ${brokerId}, which is not registered.`);
      }
      if (!this.#options.brokers.hasUncordonedDirectory(broker)) {
        return invalid(
          `The replica assignment names broker ${brokerId}, whose log directories are all cordoned. ` +
            'Choose another broker, or change its cordoned.log.dirs.',
        );
      }
      if (sorted[index - 1] === brokerId) {
        return invalid(`The replica assignment repeats broker ${brokerId} within one partition.`);
      }
    }
    if (replicaCount !== null && replicas.length !== replicaCount) {
      return invalid(
        `All partitions of a topic need the same replication factor, but the replica assignment has ` +
          `${replicas.length} where earlier partitions have ${replicaCount}.`,
      );
    }
    return null;
  }

  #placed(topic: CreatableTopic, placementStart: number): ControlFailure | NewPartition[] {
    if (topic.replicationFactor < -1 || topic.replicationFactor === 0) {
      const message = "Use a replication factor above 0, or -1 for the broker's default.";
      return failure('INVALID_REPLICATION_FACTOR', message);
    }
    if (topic.numPartitions < -1 || topic.numPartitions === 0) {
      return failure('INVALID_PARTITIONS', 'A topic needs at least one partition.');
    }
    const settings = this.#options.settings();
    const partitionCount = topic.numPartitions === -1 ? settings.numPartitions : topic.numPartitions;
    const replicationFactor =
      topic.replicationFactor === -1 ? settings.defaultReplicationFactor : topic.replicationFactor;
    return this.#place(topic.name, 0, partitionCount, replicationFactor, placementStart);
  }

  #place(
    topicName: string,
    firstPartition: number,
    partitionCount: number,
    replicationFactor: number,
    placementStart: number,
  ): ControlFailure | NewPartition[] {
    const { brokers } = this.#options;
    const usable = [...brokers.brokers()]
      // A stopped broker is fenced, but it may still be assigned replicas, which it creates when it restarts. A broker
      // that is still in controlled shutdown gets no new replicas.
      .filter((broker) => (broker.fenced || !broker.inControlledShutdown) && brokers.hasUncordonedDirectory(broker))
      .map(({ brokerId, rack, fenced }) => ({ brokerId, rack, fenced }));
    const spec = { topicName, partitionCount, replicationFactor, start: placementStart };
    const placements = placeReplicas(usable, spec);
    if ('error' in placements) return placements;
    return placements.map((replicas, index) => ({
      partitionId: firstPartition + index,
      replicas,
      isr: replicas.filter((brokerId) => brokers.isActive(brokerId)),
    }));
  }

  *#newPartitionRecords(topicId: Uuid, partitions: readonly NewPartition[]): Steps<ControlRecord[]> {
    const records: ControlRecord[] = [];
    for (const partition of partitions) {
      yield;
      records.push(this.#newPartitionRecord(topicId, partition));
    }
    return records;
  }

  #newPartitionRecord(topicId: Uuid, { partitionId, replicas, isr }: NewPartition): ControlRecord {
    const version = partitionRecordVersion(this.#options.features.metadataVersion);
    const partition: PartitionImage = {
      replicas,
      directories: replicas.map((brokerId) => this.#options.brokers.defaultDirectory(brokerId)),
      isr,
      elr: [],
      lastKnownElr: [],
      addingReplicas: [],
      removingReplicas: [],
      leader: isr[0] ?? NO_LEADER,
      leaderRecoveryState: 'RECOVERED',
      leaderEpoch: 0,
      partitionEpoch: 0,
    };
    return newControlRecord(partitionRecord, version, newPartitionRecord(topicId, partitionId, partition, version));
  }

  deleteTopics({ topicIds, mutationQuota }: DeleteTopicsCommand): ControlResult<ReadonlyMap<Uuid, ControlFailure>> {
    const records: ControlRecord[] = [];
    const response = new Map<Uuid, ControlFailure>();
    for (const topicId of topicIds) {
      const topic = this.#topics.get(topicId);
      if (topic === undefined) {
        response.set(topicId, failure('UNKNOWN_TOPIC_ID', 'There is no topic with this id.'));
        continue;
      }
      if (response.has(topicId)) continue;
      if (!mutationQuota.take(topic.partitions.size)) {
        response.set(topicId, quotaExceeded);
        continue;
      }
      records.push(newControlRecord(removeTopicRecord, 0, { topicId }));
      response.set(topicId, succeeded);
    }
    return { records, response, append: 'atomic' };
  }

  *createPartitions({
    topics,
    placementStart,
    mutationQuota,
  }: CreatePartitionsCommand): Steps<ControlResult<ReadonlyMap<string, ControlFailure>>> {
    let additional = 0;
    for (const { name, count } of topics) {
      additional += Math.max(0, count - (this.topicNamed(name)?.partitions.size ?? count));
    }
    if (additional > RECORDS_PER_USER_OPERATION_MAX) throw new OperationTooLargeError();
    const records: ControlRecord[] = [];
    const response = new Map<string, ControlFailure>();
    for (const topic of topics) {
      yield;
      const created = yield* this.#createPartitions(topic, placementStart, mutationQuota);
      if ('error' in created) response.set(topic.name, created);
      else {
        addRecords(records, created);
        response.set(topic.name, succeeded);
      }
    }
    return { records, response, append: 'atomic' };
  }

  *#createPartitions(
    { name, count, assignments }: CreatePartitionsTopic,
    placementStart: number,
    mutationQuota: MutationQuota,
  ): Steps<ControlFailure | ControlRecord[]> {
    const topic = this.topicNamed(name);
    if (topic === undefined) {
      return { error: 'UNKNOWN_TOPIC_OR_PARTITION', message: null };
    }

    const present = topic.partitions.size;
    if (count === present) {
      // A decrease has the same code, so a confluent-kafka-go tool (cmd.IncreasePartition) matches the first three words.
      return failure(
        'INVALID_PARTITIONS',
        `Topic already has a partition count of ${present}. Request a higher total.`,
      );
    }
    if (count < present) {
      const message =
        `Cannot reduce the partition count of topic '${name}' from ${present} to ${count}. ` +
        'Partitions can only be added.';
      return failure('INVALID_PARTITIONS', message);
    }

    const state = COORDINATOR_STATE.get(name);
    if (state !== undefined) {
      const message =
        `Cannot add partitions to ${name}, because a hash of each id selects the partition with its state: ` +
        `${state.loss}. To get more partitions, set ${state.setting} before the topic is created.`;
      return failure('INVALID_PARTITIONS', message);
    }

    const additional = count - present;
    if (!mutationQuota.take(additional)) return quotaExceeded;

    if (assignments !== null && assignments.length !== additional) {
      const message =
        `The number of replica assignments (${assignments.length}) must equal ` +
        `the number of new partitions (${additional}).`;
      return failure('INVALID_REPLICA_ASSIGNMENT', message);
    }

    const replicationFactor = topic.partitions.get(0)?.replicas.length ?? 1;
    let partitions: ControlFailure | NewPartition[];
    if (assignments === null) partitions = this.#place(name, present, additional, replicationFactor, placementStart);
    else {
      partitions = [];
      for (const [index, { brokerIds }] of assignments.entries()) {
        const partition = this.#assignedPartition(present + index, brokerIds, replicationFactor);
        if ('error' in partition) return partition;
        partitions.push(partition);
      }
    }
    if ('error' in partitions) return partitions;

    return yield* this.#newPartitionRecords(topic.topicId, partitions);
  }

  replayTopic({ name, topicId }: TopicRecord): void {
    this.#topicIds.set(name, topicId);
    this.#caseCollisions.add(name);
    this.#topics.set(topicId, { name, topicId, partitions: new TimelineMap(this.#options.registry) });
    const collision = collisionName(name);
    if (collision !== null) this.#collisions.set(collision, [...(this.#collisions.get(collision) ?? []), name]);
  }

  replayPartition(record: PartitionRecord): void {
    this.#topic(record.topicId).partitions.set(record.partitionId, newPartitionImage(record));
  }

  replayPartitionChange(record: PartitionChangeRecord): void {
    const { features, configs } = this.#options;
    const { name, partitions } = this.#topic(record.topicId);
    const previous = partitions.get(record.partitionId);
    if (previous === undefined) throw new Error(`no partition ${record.partitionId} in topic ${record.topicId}`);
    let current = changedPartition(previous, record);
    if (features.eligibleLeaderReplicasEnabled) {
      current = withWitnesses({ previous, current }, configs.minInsyncReplicas(name, current.replicas.length));
    }
    partitions.set(record.partitionId, current);
  }

  /** Clears the eligible leader replicas of the topic's partitions. An empty `topicName` selects every topic. */
  replayClearElr(topicName: string): void {
    this.#clear(topicName, (partition) => withoutStaleWitnesses(withoutElr(partition)));
  }

  /** While the ELR feature is off, min.insync.replicas can change without a ClearElrRecord. */
  replayElrFeature(): void {
    this.#clear('', withoutStaleWitnesses);
  }

  #clear(topicName: string, clear: (partition: WitnessedPartition) => WitnessedPartition): void {
    for (const topic of this.#topics.values()) {
      if (topicName !== '' && topic.name !== topicName) continue;
      for (const [partitionId, partition] of [...topic.partitions]) {
        const cleared = clear(partition);
        if (cleared !== partition) topic.partitions.set(partitionId, cleared);
      }
    }
  }

  replayRemoveTopic(topicId: Uuid): void {
    const { name } = this.#topic(topicId);
    this.#topics.delete(topicId);
    this.#topicIds.delete(name);
    this.#caseCollisions.remove(name);
    const collision = collisionName(name);
    if (collision !== null) {
      const others = (this.#collisions.get(collision) ?? []).filter((other) => other !== name);
      if (others.length === 0) this.#collisions.delete(collision);
      else this.#collisions.set(collision, others);
    }
    this.#options.configs.replayTopicRemoved(name);
  }

  #topic(topicId: Uuid): TopicState {
    const topic = this.#topics.get(topicId);
    if (topic === undefined) throw new Error(`no topic with id ${topicId}`);
    return topic;
  }
}

/** What a change of each internal topic's partition count would cause, and the setting for its initial count. */
const COORDINATOR_STATE = new Map([
  ['__consumer_offsets', { loss: 'groups would lose their offsets', setting: 'offsets.topic.num.partitions' }],
  [
    '__transaction_state',
    { loss: 'producers would lose their transactions', setting: 'transaction.state.log.num.partitions' },
  ],
  [
    '__share_group_state',
    { loss: 'share groups would lose their progress', setting: 'share.coordinator.state.topic.num.partitions' },
  ],
]);

const quotaExceeded: ControlFailure = { error: 'THROTTLING_QUOTA_EXCEEDED', message: null };
const tooManyRecords = failure('POLICY_VIOLATION', OPERATION_TOO_LARGE);
