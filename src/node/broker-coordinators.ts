/**
 * Builds a broker's group, transaction and share coordinators, each of which serves the partitions of its internal
 * topic that this broker leads. It also defines those internal topics, which are created on first use.
 */

import type { ClusterChanges } from '../apis/admin/cluster-changes.ts';
import {
  InternalTopicCreation,
  offsetsTopicConfigs,
  transactionTopicConfigs,
} from '../apis/admin/internal-topic-creation.ts';
import { UnassignedPartitionWatch } from '../apis/events/unassigned-partition-watch.ts';
import { DelayNotes } from '../apis/evidence/delay-notes.ts';
import type { Ages } from '../base/ages.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { EventLog } from '../base/event-log.ts';
import type { Random } from '../base/random.ts';
import type { TimeBudget } from '../base/time-budget.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { GROUP_METADATA_TOPIC } from '../coordinator/group/group-coordinator.ts';
import { GroupCoordinatorService } from '../coordinator/group/group-coordinator-service.ts';
import type { InitialDelay } from '../coordinator/group/initial-delay.ts';
import { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import { StreamsDescriptions } from '../coordinator/group/streams/description/streams-descriptions.ts';
import type { StreamsGroupConfig } from '../coordinator/group/streams/streams-group-config.ts';
import { StreamsHeartbeatService } from '../coordinator/group/streams/streams-heartbeat-service.ts';
import { reportUnderMinIsr } from '../coordinator/internal-topic-warning.ts';
import { coordinatorPartitionCount } from '../coordinator/partition-count.ts';
import { attributingPauses } from '../coordinator/pause-attribution.ts';
import type { ShareCoordinatorService } from '../coordinator/share-state/share-coordinator-service.ts';
import { SHARE_STATE_TOPIC, type ShareStateStore } from '../coordinator/share-state/share-state.ts';
import { TRANSACTION_STATE_TOPIC } from '../coordinator/transaction/transaction-coordinator.ts';
import { TransactionCoordinatorService } from '../coordinator/transaction/transaction-coordinator-service.ts';
import type { MetadataChanges } from '../metadata/metadata-delta.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { MetricSource } from '../metrics/metric-family.ts';
import type { BrokerPeers } from '../peers/broker-peers.ts';
import type { ControllerChannel } from '../peers/controller-channel.ts';
import { EndOffsets } from '../peers/end-offsets.ts';
import { NewLeaders } from '../peers/new-leaders.ts';
import { RemoteMarkers } from '../peers/remote-markers.ts';
import { TransactionMarkers } from '../peers/transaction-markers.ts';
import { emulatesBefore } from '../releases/emulation/emulated-release.ts';
import { CoordinatorPartitions } from '../replication/coordinator-partitions.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import type { Partition } from '../replication/partition.ts';
import { ProducerIds } from '../replication/producer-ids.ts';
import type { LastingStates } from './lasting-states.ts';
import { coordinatorMetrics, groupMetrics } from './monitoring/group-metrics.ts';
import { consumerGroupConfig } from './settings/consumer-group-settings.ts';
import { shareGroupConfig } from './settings/share-group-settings.ts';
import { streamsGroupConfig } from './settings/streams-group-settings.ts';
import { newShareState, shareStateTopicSettings } from './share-state-parts.ts';

export interface BrokerCoordinatorsOptions {
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  /** The channel to the active controller. */
  readonly channel: Pick<ControllerChannel, 'allocateProducerIds'>;
  readonly brokerEpoch: () => number;
  readonly clock: Clock;
  readonly timer: Timer;
  /** The time budget for long-running background work. */
  readonly timeBudget: TimeBudget;
  readonly random: Random;
  readonly events: EventLog;
  readonly ages: Ages;
  readonly lasting: LastingStates['get'];
}

const COORDINATOR_QUEUE_COUNT_MAX = 10_000;
const MS_PER_MINUTE = 60_000;
/** How long a new group member may wait in its first JoinGroup request. Apache Kafka hard-codes the same value. */
const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;
/** Indexed by the value of a setting such as `offsets.topic.compression.codec`. */
const COMPRESSION_TYPES = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

export class BrokerCoordinators {
  readonly groups: GroupCoordinatorService;
  readonly shareGroups: ShareGroupService;
  readonly streamsHeartbeats: StreamsHeartbeatService;
  readonly streamsDescriptions: StreamsDescriptions;
  readonly transactions: TransactionCoordinatorService;
  readonly markers: TransactionMarkers;
  readonly shareCoordinator: ShareCoordinatorService;
  readonly internalTopics: InternalTopicCreation;
  /** Tracks the leaders of new internal topics, which are the coordinators. */
  readonly newLeaders: NewLeaders;
  readonly unassigned: UnassignedPartitionWatch;
  readonly #shareState: ReturnType<typeof newShareState>['store'];
  readonly #options: BrokerCoordinatorsOptions;
  readonly #partitions: HostedPartitions;
  readonly #image: () => MetadataImage;

  constructor(
    options: BrokerCoordinatorsOptions,
    broker: {
      readonly partitions: HostedPartitions;
      readonly peers: BrokerPeers;
      readonly image: () => MetadataImage;
      readonly changes: ClusterChanges;
    },
  ) {
    const { partitions, peers, image } = broker;
    this.#options = options;
    this.#partitions = partitions;
    this.#image = image;

    this.internalTopics = this.#newInternalTopics(broker.changes);
    const { coordinator, store } = this.#newShareState(peers);
    this.shareCoordinator = coordinator;
    this.#shareState = store;

    const streams = streamsGroupConfig(options, image);
    this.groups = this.#newGroups(streams);
    this.unassigned = new UnassignedPartitionWatch({ ...options, groups: this.groups, image });
    this.streamsHeartbeats = new StreamsHeartbeatService(streams, this.groups.shards, options.timer);
    this.streamsDescriptions = new StreamsDescriptions({
      shards: this.groups.shards,
      config: streams,
      clock: options.clock,
      keepsDescriptions: options.config.textOrNull('group.streams.topology.description.plugin.class') !== null,
    });

    const endOffsets = new EndOffsets({ brokerId: options.config.nodeId, partitions, peers, image });
    this.newLeaders = new NewLeaders({ brokerId: options.config.nodeId, peers, timer: options.timer });
    this.shareGroups = new ShareGroupService({
      shards: this.groups.shards,
      store,
      image,
      endOffsetOf: (partition) => endOffsets.find(partition),
      retryIntervalMs: options.config.number('group.share.initialize.retry.interval.ms'),
      timer: options.timer,
      timeBudget: options.timeBudget,
      logger: options.events.limitedLogger('coordinator'),
    });

    this.markers = new TransactionMarkers({
      groupTopic: GROUP_METADATA_TOPIC,
      groups: this.groups,
      partitions,
      brokerId: options.config.nodeId,
      remote: new RemoteMarkers(peers),
      image,
      clock: options.clock,
      logger: options.events.limitedLogger('coordinator'),
    });
    this.transactions = this.#newTransactions();
  }

  /** Reaches the share coordinator of any share partition, on this broker or another. */
  get shareState(): ShareStateStore {
    return this.#shareState;
  }

  get metricSources(): readonly MetricSource[] {
    return [
      groupMetrics(
        this.groups,
        this.#partitions,
        this.#options.timeBudget,
        this.#options.config.groupMetricsLimits,
        {
          shareGroups: this.shareGroups,
          timer: this.#options.timer,
        },
        this.streamsHeartbeats,
      ),
      coordinatorMetrics({
        group: this.groups.counters,
        transaction: this.transactions.counters,
        share: this.shareCoordinator.counters,
      }),
    ];
  }

  leadershipChanged({ topic, partition, leaderEpoch }: Partition, leads: boolean): void {
    const coordinator = this.#coordinatorOf(topic);
    if (coordinator === null) return;
    if (leads) coordinator.elected(partition, leaderEpoch);
    else coordinator.resigned(partition, this.#image().topicsByName.has(topic) ? leaderEpoch : null);
  }

  /** Notifies the coordinators of created, expanded and deleted topics. */
  topicsChanged({ createdTopics, deletedTopics, changedPartitions }: MetadataChanges, image: MetadataImage): void {
    const changedTopics = new Set([
      ...createdTopics.map(({ name }) => name),
      ...deletedTopics.map(({ name }) => name),
      ...changedPartitions.filter(({ previous }) => previous === null).map(({ topic }) => topic.name),
    ]);
    this.groups.topicsChanged([...changedTopics], createdTopics.length > 0 ? image.highestOffset : null);
    this.unassigned.topicsDeleted(deletedTopics);
    this.unassigned.partitionsChanged(changedPartitions);
    for (const topic of createdTopics) {
      if (this.#coordinatorOf(topic.name) !== null) this.newLeaders.topicCreated(topic);
    }
    this.shareCoordinator.topicsDeleted(deletedTopics.map(({ topicId }) => topicId));
    this.groups.topicsDeleted(
      deletedTopics.map(({ name, topicId, partitions }) => ({ name, topicId, partitions: [...partitions.keys()] })),
    );
  }

  /** Completes all pending requests. */
  close(): void {
    this.unassigned.close();
    this.transactions.close();
    this.groups.close();
    this.shareGroups.close();
    this.streamsHeartbeats.close();
    this.#shareState.close();
    this.shareCoordinator.close();
  }

  #coordinatorOf(topic: string): Pick<GroupCoordinatorService, 'elected' | 'resigned'> | null {
    if (topic === GROUP_METADATA_TOPIC) return this.groups;
    if (topic === SHARE_STATE_TOPIC) return this.shareCoordinator;
    return topic === TRANSACTION_STATE_TOPIC ? this.transactions : null;
  }

  #newWriter(): CoordinatorPartitions {
    const { clock, events } = this.#options;
    return new CoordinatorPartitions(this.#partitions, clock, (partition) =>
      reportUnderMinIsr(events, this.#image(), partition),
    );
  }

  #newShareState(peers: BrokerPeers): ReturnType<typeof newShareState> {
    const { config, clock, timer, timeBudget, events } = this.#options;
    return newShareState({
      config,
      image: this.#image,
      peers,
      createTopic: () => this.internalTopics.create(SHARE_STATE_TOPIC),
      writer: this.#newWriter(),
      clock,
      timer,
      timeBudget,
      logger: events.limitedLogger('coordinator'),
      compression: COMPRESSION_TYPES[config.number('share.coordinator.state.topic.compression.codec')] ?? 'none',
      queueCountMax: COORDINATOR_QUEUE_COUNT_MAX,
    });
  }

  #newTransactions(): TransactionCoordinatorService {
    const { config, channel, clock, timer, timeBudget, events } = this.#options;
    const lacksFeature = emulatesBefore(config, '4.0');
    return new TransactionCoordinatorService({
      config: {
        abortTimedOutIntervalMs: config.number('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
        transactionalIdExpirationMs: config.number('transactional.id.expiration.ms'),
        removeExpiredIntervalMs: config.number('transaction.remove.expired.transaction.cleanup.interval.ms'),
        transactionVersion: () => (lacksFeature ? 0 : (this.#image().features.get('transaction.version') ?? 0)),
        ages: this.#options.ages,
      },
      maxTimeoutMs: config.number('transaction.max.timeout.ms'),
      markerWaitMaxMs: config.hasShortcuts ? config.number('add.partitions.to.txn.retry.backoff.max.ms') : 0,
      partitionCount: coordinatorPartitionCount(
        this.#image,
        TRANSACTION_STATE_TOPIC,
        config.number('transaction.state.log.num.partitions'),
      ),
      producerIds: new ProducerIds(() =>
        channel.allocateProducerIds({ brokerId: config.nodeId, brokerEpoch: this.#options.brokerEpoch() }),
      ),
      markers: this.markers,
      writer: this.#newWriter(),
      clock,
      timer,
      logger: events.limitedLogger('coordinator'),
      events,
      loadBufferSize: config.number('transaction.state.log.load.buffer.size'),
      timeBudget,
      writeTimeoutMs: config.number('request.timeout.ms'),
      queueCountMax: COORDINATOR_QUEUE_COUNT_MAX,
    });
  }

  #newGroups(streams: StreamsGroupConfig): GroupCoordinatorService {
    const { config, clock, timer, timeBudget, random, events } = this.#options;
    const onInitialDelay = (delay: InitialDelay): void => {
      if (!config.hasShortcuts) this.#options.lasting(DelayNotes).add(delay);
    };

    return new GroupCoordinatorService({
      config: {
        minSessionTimeoutMs: config.number('group.min.session.timeout.ms'),
        maxSessionTimeoutMs: config.number('group.max.session.timeout.ms'),
        groupSizeMax: config.number('group.max.size'),
        initialRebalanceDelayMs: config.number('group.initial.rebalance.delay.ms'),
        onInitialDelay,
        newMemberJoinTimeoutMs: NEW_MEMBER_JOIN_TIMEOUT_MS,
        offsetMetadataSizeMax: config.number('offset.metadata.max.bytes'),
        offsetsRetentionMs: config.number('offsets.retention.minutes') * MS_PER_MINUTE,
        offsetsRetentionCheckIntervalMs: config.number('offsets.retention.check.interval.ms'),
        ages: this.#options.ages,
        consumer: consumerGroupConfig(this.#options, this.#image),
        share: shareGroupConfig(this.#options, this.#image),
        streams: { ...streams, onInitialDelay },
      },
      partitionCount: coordinatorPartitionCount(
        this.#image,
        GROUP_METADATA_TOPIC,
        config.number('offsets.topic.num.partitions'),
      ),
      writer: this.#newWriter(),
      clock,
      timer,
      random,
      logger: events.limitedLogger('coordinator'),
      events: attributingPauses(events, clock),
      compression: COMPRESSION_TYPES[config.number('offsets.topic.compression.codec')] ?? 'none',
      writesOldCommits: emulatesBefore(config, '4.1'),
      loadBufferSize: config.number('offsets.load.buffer.size'),
      timeBudget,
      writeTimeoutMs: config.number('offsets.commit.timeout.ms'),
      appendLingerMs: config.number('group.coordinator.append.linger.ms'),
      queueCountMax: COORDINATOR_QUEUE_COUNT_MAX,
    });
  }

  #newInternalTopics(changes: ClusterChanges): InternalTopicCreation {
    const { config } = this.#options;
    return new InternalTopicCreation(
      changes,
      new Map([
        [
          GROUP_METADATA_TOPIC,
          {
            numPartitions: config.number('offsets.topic.num.partitions'),
            replicationFactor: () => config.internalReplicas('offsets.topic.replication.factor'),
            configs: offsetsTopicConfigs(config.number('offsets.topic.segment.bytes')),
          },
        ],
        [
          TRANSACTION_STATE_TOPIC,
          {
            numPartitions: config.number('transaction.state.log.num.partitions'),
            replicationFactor: () => config.internalReplicas('transaction.state.log.replication.factor'),
            configs: transactionTopicConfigs({
              segmentBytes: config.number('transaction.state.log.segment.bytes'),
              minInsyncReplicas: config.number('transaction.state.log.min.isr'),
            }),
          },
        ],
        [SHARE_STATE_TOPIC, shareStateTopicSettings(config)],
      ]),
    );
  }
}
