/** Applies PartitionRecord and PartitionChangeRecord to a partition. The image and the controller share this code. */
import type { Uuid } from '../base/uuid.ts';
import type { PartitionChangeRecord } from '../wire/schema/partition-change-record.ts';
import type { PartitionRecord, partitionRecord } from '../wire/schema/partition-record.ts';
import type { InputOf } from '../wire/schema.ts';
import { MIGRATING_DIRECTORY } from './directory-id.ts';
import { type LeaderRecoveryState, NO_LEADER, type PartitionImage } from './metadata-image.ts';

/** The `leader` value of a PartitionChangeRecord that changes neither the leader nor the leader epoch. */
export const NO_LEADER_CHANGE = -2;

const leaderRecoveryStates: readonly LeaderRecoveryState[] = ['RECOVERED', 'RECOVERING'];

export function leaderRecoveryStateNumber(state: LeaderRecoveryState): number {
  return leaderRecoveryStates.indexOf(state);
}

export function newPartitionImage(record: PartitionRecord): PartitionImage {
  return {
    replicas: record.replicas,
    directories:
      record.directories.length === record.replicas.length
        ? record.directories
        : record.replicas.map(() => MIGRATING_DIRECTORY),
    isr: record.isr,
    elr: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    addingReplicas: record.addingReplicas,
    removingReplicas: record.removingReplicas,
    leader: record.leader,
    leaderRecoveryState: leaderRecoveryStates[record.leaderRecoveryState] ?? 'RECOVERED',
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
  };
}

/** Builds the PartitionRecord for a partition. Empty ELR fields are omitted, as in Kafka's own snapshots. */
export function newPartitionRecord(
  topicId: Uuid,
  partitionId: number,
  partition: PartitionImage,
  version: number,
): InputOf<typeof partitionRecord> {
  return {
    partitionId,
    topicId,
    replicas: partition.replicas,
    isr: partition.isr,
    removingReplicas: partition.removingReplicas,
    addingReplicas: partition.addingReplicas,
    leader: partition.leader,
    leaderRecoveryState: leaderRecoveryStateNumber(partition.leaderRecoveryState),
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    ...(version >= 1 ? { directories: partition.directories } : {}),
    ...(version >= 2 && partition.elr.length > 0 ? { eligibleLeaderReplicas: partition.elr } : {}),
    ...(version >= 2 && partition.lastKnownElr.length > 0 ? { lastKnownElr: partition.lastKnownElr } : {}),
  };
}

/**
 * Every change increments the partition epoch. A change that names a leader, even the current one, also increments the
 * leader epoch.
 */
export function changedPartition(partition: PartitionImage, record: PartitionChangeRecord): PartitionImage {
  const leaderNamed = record.leader !== NO_LEADER_CHANGE;
  const replicas = record.replicas ?? partition.replicas;
  const leaderRecoveryState = leaderRecoveryStates[record.leaderRecoveryState] ?? partition.leaderRecoveryState;
  const leaderEpoch = leaderNamed ? partition.leaderEpoch + 1 : partition.leaderEpoch;
  // A leader from outside the ISR, or one that ends a leaderless period, was away and may have lost data unnoticed.
  const wasAway = partition.leader === NO_LEADER || !partition.isr.includes(record.leader);
  const mayLoseRecords = leaderNamed && (wasAway || leaderRecoveryState === 'RECOVERING');
  return {
    replicas,
    directories: record.directories ?? directoriesFor(replicas, partition),
    isr: record.isr ?? partition.isr,
    elr: record.eligibleLeaderReplicas ?? partition.elr,
    lastKnownElr: record.lastKnownElr ?? partition.lastKnownElr,
    addingReplicas: record.addingReplicas ?? partition.addingReplicas,
    removingReplicas: record.removingReplicas ?? partition.removingReplicas,
    leader: leaderNamed ? record.leader : partition.leader,
    leaderRecoveryState,
    leaderEpoch,
    ordinarySinceEpoch: mayLoseRecords ? leaderEpoch : (partition.ordinarySinceEpoch ?? partition.leaderEpoch),
    partitionEpoch: partition.partitionEpoch + 1,
  };
}

/** Applies a ClearElrRecord. Returns the same object if there is nothing to clear. */
export function withoutElr(partition: PartitionImage): PartitionImage {
  if (partition.elr.length === 0 && partition.lastKnownElr.length === 0) return partition;
  return { ...partition, elr: [], lastKnownElr: [], partitionEpoch: partition.partitionEpoch + 1 };
}

function directoriesFor(replicas: readonly number[], partition: PartitionImage): readonly Uuid[] {
  if (replicas === partition.replicas) return partition.directories;
  return replicas.map((replica) => partition.directories[partition.replicas.indexOf(replica)] ?? MIGRATING_DIRECTORY);
}

/** Returns null for an unknown state number. */
export function leaderRecoveryStateOf(number: number): LeaderRecoveryState | null {
  return leaderRecoveryStates[number] ?? null;
}
