/**
 * Checks the partition state in each committed metadata record (KIP-966):
 *
 * - The leader is in the ISR, and the ISR and ELR are subsets of the replicas.
 * - A new leader was in the ISR or ELR, or is the last known leader and no other is left, or an unclean recovery elected it, or the topic
 *   may lose records. in-sync-watch.ts checks that it has all committed records.
 * - The ISR and ELR do not overlap.
 * - A partition of a deleted topic does not change.
 */
import { decodeMetadataRecord, type MetadataRecord } from '../../src/wire/record-framing.ts';
import type { PartitionChangeRecord } from '../../src/wire/schema/partition-change-record.ts';
import type { PartitionRecord } from '../../src/wire/schema/partition-record.ts';

export interface PartitionModel {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  replicas: readonly number[];
  /** The directory id of each replica. */
  directories: readonly string[];
  isr: readonly number[];
  elr: readonly number[];
  lastKnownElr: readonly number[];
  leader: number;
  leaderRecoveryState: number;
}

const NO_LEADER = -1;
const LEADER_UNCHANGED = -2;
const RECOVERING = 1;
const RECOVERY_UNCHANGED = -1;
const UNFENCE = -1;

export class MetadataWatch {
  readonly #mayLose: (topic: string) => boolean;
  readonly #violated: (text: string) => void;
  readonly #changedPartition: (partition: PartitionModel) => void;
  readonly #registered: (brokerId: number, logDirs: readonly string[]) => void;
  readonly #unfenced: (brokerId: number) => void;
  readonly #topics = new Map<string, { readonly name: string; readonly partitions: Map<number, PartitionModel> }>();
  leaderChanges = 0;

  constructor(options: {
    readonly mayLose: (topic: string) => boolean;
    readonly violated: (text: string) => void;
    /** Also called for a new partition. */
    readonly changed: (partition: PartitionModel) => void;
    readonly registered: (brokerId: number, logDirs: readonly string[]) => void;
    readonly unfenced: (brokerId: number) => void;
  }) {
    this.#mayLose = options.mayLose;
    this.#violated = options.violated;
    this.#changedPartition = options.changed;
    this.#registered = options.registered;
    this.#unfenced = options.unfenced;
  }

  find(topicId: string, partition: number): PartitionModel | undefined {
    return this.#topics.get(topicId)?.partitions.get(partition);
  }

  read(bytes: Buffer): void {
    const record: MetadataRecord = decodeMetadataRecord(bytes);
    switch (record.type) {
      case 'TopicRecord':
        this.#topics.set(record.value.topicId, { name: record.value.name, partitions: new Map() });
        break;
      case 'RemoveTopicRecord':
        this.#topics.delete(record.value.topicId);
        break;
      case 'RegisterBrokerRecord':
        this.#registered(record.value.brokerId, record.value.logDirs);
        break;
      case 'BrokerRegistrationChangeRecord':
        if (record.value.fenced === UNFENCE) this.#unfenced(record.value.brokerId);
        break;
      case 'PartitionRecord':
        this.#created(record.value);
        break;
      case 'PartitionChangeRecord':
        this.#changed(record.value);
        break;
      case 'ClearElrRecord':
        this.#clearElr(record.value.topicName);
        break;
      default:
        break;
    }
  }

  /** An empty name stands for all topics. */
  #clearElr(topicName: string): void {
    for (const { name, partitions } of this.#topics.values()) {
      if (topicName !== '' && topicName !== name) continue;
      for (const partition of partitions.values()) {
        partition.elr = [];
        partition.lastKnownElr = [];
      }
    }
  }

  #created(record: PartitionRecord): void {
    const topic = this.#topics.get(record.topicId);
    if (topic === undefined) {
      this.#violated(`a partition of ${record.topicId}, which is not a known topic`);
      return;
    }
    const { topicId, partitionId, replicas, directories, isr, leader } = record;
    const elr = record.eligibleLeaderReplicas ?? [];
    const lastKnownElr = record.lastKnownElr ?? [];
    const partition = {
      topic: topic.name,
      topicId,
      partition: partitionId,
      replicas,
      directories,
      isr,
      elr,
      lastKnownElr,
      leader,
      leaderRecoveryState: record.leaderRecoveryState,
    };
    topic.partitions.set(partitionId, partition);
    this.#check(`${topic.name}-${partitionId}`, partition);
    this.#changedPartition(partition);
  }

  #changed(record: PartitionChangeRecord): void {
    const topic = this.#topics.get(record.topicId);
    const partition = topic?.partitions.get(record.partitionId);
    if (topic === undefined || partition === undefined) {
      this.#violated(`partition ${record.partitionId} of ${record.topicId} changes but does not exist`);
      return;
    }
    const before = { ...partition };
    if (record.replicas !== null) partition.replicas = record.replicas;
    if (record.directories !== null) partition.directories = record.directories;
    if (record.isr !== null) partition.isr = record.isr;
    if (record.eligibleLeaderReplicas !== null) partition.elr = record.eligibleLeaderReplicas;
    if (record.lastKnownElr !== null) partition.lastKnownElr = record.lastKnownElr;
    if (record.leader !== LEADER_UNCHANGED) partition.leader = record.leader;
    if (record.leaderRecoveryState !== RECOVERY_UNCHANGED) partition.leaderRecoveryState = record.leaderRecoveryState;
    const name = `${topic.name}-${record.partitionId}`;
    this.#check(name, partition);
    this.#changedPartition(partition);
    const { leader } = partition;
    if (leader === before.leader || leader === NO_LEADER) return;
    this.leaderChanges++;
    const isSound = before.isr.includes(leader) || before.elr.includes(leader);
    // The record that empties the ELR also elects the last known leader.
    const isLast = before.isr.length === 0 && partition.elr.length === 0 && before.lastKnownElr.includes(leader);
    // The leader reported that the new replicas have caught up, which completes the reassignment and leaves only them.
    const isMoved = record.replicas !== null && before.leader !== NO_LEADER;
    const isRecovered =
      before.leader === NO_LEADER && partition.leaderRecoveryState === RECOVERING && partition.isr.length === 1;
    if (!isSound && !isRecovered && !isLast && !isMoved && !this.#mayLose(topic.name)) {
      const { isr, elr, lastKnownElr } = before;
      this.#violated(`${name}: ${leader} leads, ISR was ${isr}, ELR ${elr} (last known ${lastKnownElr})`);
    }
  }

  #check(name: string, { replicas, isr, elr, leader }: PartitionModel): void {
    if (leader !== NO_LEADER && !isr.includes(leader)) this.#violated(`${name}: ${leader} leads, the ISR is ${isr}`);
    if (!isr.every((replica) => replicas.includes(replica))) {
      this.#violated(`${name}: the ISR is ${isr}, the replicas are ${replicas}`);
    }
    if (!elr.every((replica) => replicas.includes(replica))) {
      this.#violated(`${name}: the ELR is ${elr}, the replicas are ${replicas}`);
    }
    if (elr.some((replica) => isr.includes(replica))) this.#violated(`${name}: ISR ${isr} and ELR ${elr} overlap`);
  }
}
