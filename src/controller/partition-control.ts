/**
 * Updates partitions when brokers and log directories go offline or return. Leader, ISR and replica changes all go
 * through `change`.
 */

import type { Steps } from '../base/steps.ts';
import type { Uuid } from '../base/uuid.ts';
import { isOnlineDirectory, UNASSIGNED_DIRECTORY } from '../metadata/directory-id.ts';
import { partitionRecordVersion } from '../metadata/features.ts';
import { NO_LEADER, type PartitionImage } from '../metadata/metadata-image.ts';
import { NO_LEADER_CHANGE } from '../metadata/partition-records.ts';
import { partitionChangeRecord } from '../wire/schema/partition-change-record.ts';
import type { BrokerControl } from './broker-control.ts';
import type { ConfigControl } from './config-control.ts';
import { type ControlRecord, newControlRecord } from './control-record.ts';
import type { FeatureControl } from './feature-control.ts';
import { type PartitionTarget, partitionChange } from './partition-change.ts';
import type { TopicControl, TopicState } from './topic-control.ts';

export interface PartitionControlOptions {
  readonly topics: TopicControl;
  readonly brokers: BrokerControl;
  readonly configs: ConfigControl;
  readonly features: FeatureControl;
}

type BrokerPredicate = (brokerId: number) => boolean;

export class PartitionControl {
  readonly #options: PartitionControlOptions;
  readonly #isActive: BrokerPredicate;

  constructor(options: PartitionControlOptions) {
    this.#options = options;
    this.#isActive = (brokerId) => options.brokers.isActive(brokerId);
  }

  /**
   * Returns the record that applies `target` to a partition, or null if nothing changes. A broker can be the leader
   * only if it satisfies `mayLead` and its replica is in an online directory.
   */
  change(
    topic: TopicState,
    partitionId: number,
    target: PartitionTarget,
    mayLead: BrokerPredicate = this.#isActive,
  ): ControlRecord | null {
    const { features, configs, brokers } = this.#options;
    const partition = topic.partitions.get(partitionId);
    if (partition === undefined) throw new Error(`no partition ${partitionId} in topic ${topic.name}`);
    return partitionChange(
      {
        topicId: topic.topicId,
        partitionId,
        partition,
        metadataVersion: features.metadataVersion,
        eligibleLeaderReplicasEnabled: features.eligibleLeaderReplicasEnabled,
        minInsyncReplicas: configs.minInsyncReplicas(
          topic.name,
          (topic.partitions.get(0) ?? partition).replicas.length,
        ),
        isAcceptableLeader: (brokerId) => mayLead(brokerId) && this.#isInOnlineDirectory(partition, target, brokerId),
        isActive: mayLead,
        defaultDirectory: (brokerId) => brokers.defaultDirectory(brokerId),
      },
      target,
    );
  }

  /** Returns the kind of election to hold: `unclean` if the topic allows unclean elections, and otherwise `online`. */
  automaticElection(topicName: string): 'online' | 'unclean' {
    return this.#options.configs.uncleanLeaderElectionEnabled(topicName) ? 'unclean' : 'online';
  }

  /**
   * Whether the broker's replica is in an online directory, either before or after this change. A replica that moves to
   * an online directory can therefore be elected in the same change. A replica that moves to an offline directory still
   * counts as online here; a separate change removes it from the ISR and takes away its leadership.
   */
  #isInOnlineDirectory(partition: PartitionImage, { directory }: PartitionTarget, brokerId: number): boolean {
    const known = partition.directories[partition.replicas.indexOf(brokerId)] ?? UNASSIGNED_DIRECTORY;
    const online = this.#options.brokers.broker(brokerId)?.logDirs ?? [];
    if (isOnlineDirectory(known, online)) return true;
    return directory?.brokerId === brokerId && isOnlineDirectory(directory.directoryId, online);
  }

  /** Whether the partition can get a leader by a comparison of its logs. Without ELR, it waits for its last ISR. */
  needsRecovery({ leader, replicas, isr }: PartitionImage): boolean {
    if (leader !== NO_LEADER || replicas.length === 1) return false;
    return isr.length === 0 || this.#options.features.eligibleLeaderReplicasEnabled;
  }

  leadsAny(brokerId: number): boolean {
    for (const topic of this.#options.topics.all()) {
      for (const { leader } of topic.partitions.values()) if (leader === brokerId) return true;
    }
    return false;
  }

  /** Removes a fenced or stopping broker from every ISR and elects new leaders for its partitions. */
  *brokerLeaves(brokerId: number): Steps<ControlRecord[]> {
    return yield* this.#replicasLeave(brokerId, (partition) => partition.isr.includes(brokerId));
  }

  /** Updates every partition that has a permanently removed broker in its ISR or ELR. */
  *brokerUnregistered(brokerId: number): Steps<ControlRecord[]> {
    const records: ControlRecord[] = [];
    for (const [topic, partitionId, partition] of this.#partitions()) {
      yield;
      if (!partition.isr.includes(brokerId) && !partition.elr.includes(brokerId)) continue;
      const record = this.#without(topic, partitionId, partition, brokerId);
      if (record !== null) records.push(record);
    }
    return records;
  }

  /** Removes the broker from the ISR of each partition whose replica is in one of the failed `directories`. */
  *directoriesLeave(brokerId: number, directories: readonly Uuid[]): Steps<ControlRecord[]> {
    return yield* this.#replicasLeave(brokerId, (partition) => {
      const directory = partition.directories[partition.replicas.indexOf(brokerId)];
      return directory !== undefined && directories.includes(directory);
    });
  }

  *#replicasLeave(brokerId: number, concerned: (partition: PartitionImage) => boolean): Steps<ControlRecord[]> {
    const records: ControlRecord[] = [];
    for (const [topic, partitionId, partition] of this.#partitions()) {
      yield;
      if (!concerned(partition)) continue;
      const record = this.#without(topic, partitionId, partition, brokerId);
      if (record !== null) records.push(record);
    }
    return records;
  }

  #without(topic: TopicState, partitionId: number, partition: PartitionImage, brokerId: number): ControlRecord | null {
    return this.change(
      topic,
      partitionId,
      {
        isr: partition.isr.filter((replica) => replica !== brokerId),
        election: this.automaticElection(topic.name),
      },
      (replica) => replica !== brokerId && this.#isActive(replica),
    );
  }

  /** Removes one replica from the ISR, for example because its directory is offline. */
  replicaLeaves(topic: TopicState, partitionId: number, brokerId: number): ControlRecord | null {
    const partition = topic.partitions.get(partitionId);
    return partition === undefined ? null : this.#without(topic, partitionId, partition, brokerId);
  }

  /**
   * Removes a broker that restarted after an unclean shutdown from every ISR and ELR, because it may have lost
   * acknowledged records (KIP-966).
   */
  *brokerReturnsUnclean(brokerId: number): Steps<ControlRecord[]> {
    const records: ControlRecord[] = [];
    for (const [topic, partitionId, partition] of this.#partitions()) {
      yield;
      if (!partition.isr.includes(brokerId) && !partition.elr.includes(brokerId)) continue;
      const target: PartitionTarget = {
        isr: partition.isr.filter((replica) => replica !== brokerId),
        uncleanShutdownReplicas: [brokerId],
        election: this.automaticElection(topic.name),
      };
      const record = this.change(topic, partitionId, target, (r) => r !== brokerId && this.#isActive(r));
      if (record !== null) records.push(record);
    }
    return records;
  }

  /**
   * Holds elections for the leaderless partitions, and treats `brokerId` as active in those elections. The caller must
   * put the record that unfences the broker before the returned records.
   */
  *brokerJoins(brokerId: number): Steps<ControlRecord[]> {
    const records: ControlRecord[] = [];
    for (const [topic, partitionId, partition] of this.#partitions()) {
      yield;
      if (partition.leader !== NO_LEADER) continue;
      const target: PartitionTarget = { election: this.automaticElection(topic.name) };
      const record = this.change(topic, partitionId, target, (r) => r === brokerId || this.#isActive(r));
      if (record !== null) records.push(record);
    }
    return records;
  }

  /**
   * Returns the records that restore the ELR of leaderless partitions after a ClearElrRecord for these topics. An empty
   * name means all topics. A leaderless partition has committed nothing under the new min.insync.replicas, so its ELR
   * is still valid. If the ELR were not restored, only an unclean election could give the partition a leader.
   */
  eligibleWithoutLeader(topicNames: ReadonlySet<string>): ControlRecord[] {
    const version = partitionRecordVersion(this.#options.features.metadataVersion);
    const records: ControlRecord[] = [];
    for (const [{ name, topicId }, partitionId, { leader, elr, lastKnownElr }] of this.#partitions()) {
      if (leader !== NO_LEADER || (elr.length === 0 && lastKnownElr.length === 0)) continue;
      if (!topicNames.has('') && !topicNames.has(name)) continue;
      const eligible = { eligibleLeaderReplicas: elr, lastKnownElr };
      const change = { partitionId, topicId, leader: NO_LEADER_CHANGE, ...eligible };
      records.push(newControlRecord(partitionChangeRecord, version, change));
    }
    return records;
  }

  *#partitions(): Generator<[TopicState, number, PartitionImage], undefined> {
    for (const topic of this.#options.topics.all()) {
      for (const [partitionId, partition] of topic.partitions.entries()) yield [topic, partitionId, partition];
    }
  }
}
