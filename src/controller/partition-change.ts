/**
 * Computes a partition's new replicas, ISR, leader and eligible leader replicas (ELR, KIP-966), and expresses the
 * difference as one PartitionChangeRecord. The steps are:
 *
 * 1. Complete a reassignment whose new replicas are in the ISR.
 * 2. Add replicas that leave the ISR to the ELR if fewer than min.insync.replicas remain.
 * 3. Elect a leader from the ISR, or else from the ELR. Failing that, hold an unclean election if one is allowed.
 *    Otherwise the partition stays leaderless until its logs have been compared (recovery-election.ts).
 * 4. Record the last leader of a partition that becomes leaderless.
 */
import type { Uuid } from '../base/uuid.ts';
import { LOST_DIRECTORY } from '../metadata/directory-id.ts';
import { allows, partitionRecordVersion } from '../metadata/features.ts';
import { NO_LEADER, type PartitionImage } from '../metadata/metadata-image.ts';
import { leaderRecoveryStateNumber, NO_LEADER_CHANGE } from '../metadata/partition-records.ts';
import { partitionChangeRecord } from '../wire/schema/partition-change-record.ts';
import { type ControlRecord, newControlRecord } from './control-record.ts';
import { completedReassignment } from './reassignment.ts';

/**
 * The kind of leader election:
 * - `online` keeps the current leader if that broker is still eligible to lead.
 * - `preferred` chooses the first replica in the assignment if that replica is eligible to lead.
 * - `unclean` elects any available replica if no clean election is possible.
 */
export type Election = 'online' | 'preferred' | 'unclean';

export interface PartitionSituation {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly partition: PartitionImage;
  readonly metadataVersion: number;
  readonly eligibleLeaderReplicasEnabled: boolean;
  /** The topic's `min.insync.replicas`, capped at the number of replicas. */
  readonly minInsyncReplicas: number;
  isAcceptableLeader(brokerId: number): boolean;
  /** Whether the broker could lead, whatever the state of its replica's directory. */
  isActive(brokerId: number): boolean;
  /** The log directory of a new replica on this broker. */
  defaultDirectory(brokerId: number): Uuid;
}

/** The requested changes to a partition. An absent field keeps its current value. */
export interface PartitionTarget {
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  /** The ISR before any election. */
  readonly isr?: readonly number[];
  /** The new log directory of one broker's replica. */
  readonly directory?: { readonly brokerId: number; readonly directoryId: Uuid };
  readonly election?: Election;
  /** The replica that an unclean election tries first. */
  readonly bestReplica?: number | undefined;
  /** A replica that has lost records. It leaves the ISR and the ELR, and stops being the last known leader. */
  readonly damagedReplica?: number | undefined;
  /** Replicas that may have lost acknowledged records, and so must be in neither the ISR nor the ELR. */
  readonly uncleanShutdownReplicas?: readonly number[];
  readonly leaderRecoveryState?: PartitionImage['leaderRecoveryState'];
}

interface ElectionResult {
  readonly leader: number;
  /** Whether the new leader may lack acknowledged records. */
  readonly unclean: boolean;
}

interface Draft {
  replicas: readonly number[];
  addingReplicas: readonly number[];
  removingReplicas: readonly number[];
  isr: readonly number[];
  elr: readonly number[];
}

/** Returns the PartitionChangeRecord that applies `target` to the partition, or null if nothing changes. */
export function partitionChange(situation: PartitionSituation, target: PartitionTarget): ControlRecord | null {
  const { partition, topicId, partitionId, metadataVersion, eligibleLeaderReplicasEnabled } = situation;
  const draft = draftOf(partition, target);
  if (eligibleLeaderReplicasEnabled) draft.elr = eligibleReplicas(situation, draft, target);

  const { leader, unclean } = elect(situation, draft, target);
  const leaderChanges = leader !== partition.leader;
  let recoveryState = target.leaderRecoveryState ?? partition.leaderRecoveryState;
  if (leaderChanges && unclean) {
    draft.isr = [leader];
    draft.elr = [];
    recoveryState = 'RECOVERING';
  } else if (leaderChanges && draft.elr.includes(leader)) {
    draft.isr = [leader];
    // With min.insync.replicas=1, the new leader can commit records on its own. The other ELR members would lack those
    // records, so the ELR is cleared.
    draft.elr = situation.minInsyncReplicas > 1 ? draft.elr.filter((replica) => replica !== leader) : [];
  }
  if (!eligibleLeaderReplicasEnabled) draft.elr = [];

  // If ELR is disabled, the last members of the ISR stay in it even when they are offline, because the ISR is then the
  // only record of which replicas hold all committed data. It becomes empty only if its sole member is damaged, and so
  // no longer holds that data.
  const isDamagedOnly = partition.isr.every((replica) => replica === target.damagedReplica);
  const mayEmpty = draft.isr.length > 0 || eligibleLeaderReplicasEnabled || isDamagedOnly;
  const isrChanges = mayEmpty && !sameElements(draft.isr, partition.isr);
  const shrinks = isrChanges && partition.isr.some((replica) => !draft.isr.includes(replica));
  // Bump the leader epoch if a replica is removed, so that the removed replica is not mistaken for a follower in the
  // current leader epoch.
  const losesReplica = partition.replicas.some((replica) => !draft.replicas.includes(replica));
  const bumpsLeaderEpoch =
    leaderChanges || losesReplica || (shrinks && allows.leaderEpochBumpOnIsrShrink(metadataVersion));
  // Keep the plain fields before the spreads, for speed. If an object literal starts with a spread and has more fields
  // after it, V8 creates a new hidden class for each object.
  const record = {
    partitionId,
    topicId,
    leader: bumpsLeaderEpoch ? leader : NO_LEADER_CHANGE,
    ...(isrChanges ? { isr: draft.isr } : {}),
    ...(recoveryState === partition.leaderRecoveryState
      ? {}
      : { leaderRecoveryState: leaderRecoveryStateNumber(recoveryState) }),
    ...(sameElements(draft.elr, partition.elr) ? {} : { eligibleLeaderReplicas: draft.elr }),
    ...lastKnownLeader(situation, draft, target, leader),
    ...assignmentChanges(situation, draft, target, leader),
  };
  if (!bumpsLeaderEpoch && Object.keys(record).length === FIELDS_OF_NO_CHANGE) return null;
  return newControlRecord(partitionChangeRecord, partitionRecordVersion(metadataVersion), record);
}

/** The number of fields in a record that changes nothing. Those fields are `partitionId`, `topicId` and `leader`. */
const FIELDS_OF_NO_CHANGE = 3;

/** Applies the target to the partition, and completes its reassignment if possible. */
function draftOf(partition: PartitionImage, target: PartitionTarget): Draft {
  const draft: Draft = {
    replicas: target.replicas ?? partition.replicas,
    addingReplicas: target.addingReplicas ?? partition.addingReplicas,
    removingReplicas: target.removingReplicas ?? partition.removingReplicas,
    isr: (target.isr ?? partition.isr).filter((replica) => replica !== target.damagedReplica),
    elr: partition.elr,
  };
  const completed = completedReassignment(draft, draft.isr);
  return completed === null ? draft : { ...draft, ...completed, addingReplicas: [], removingReplicas: [] };
}

/**
 * Returns the new ELR in ascending order. While the ISR is smaller than min.insync.replicas, the new ELR consists of
 * the previous ELR and the replicas that left the ISR.
 *
 * Unlike Apache Kafka, Ottla removes a broker from the ELR when it stops being a replica of the partition. Such a
 * broker deletes its log. If it stayed in the ELR and later became a replica again, it could be elected with an empty
 * log.
 */
function eligibleReplicas(
  { partition, minInsyncReplicas }: PartitionSituation,
  { replicas, isr, elr }: Draft,
  { uncleanShutdownReplicas = [], damagedReplica }: PartitionTarget,
): readonly number[] {
  if (isr.length >= minInsyncReplicas) return [];
  const candidates = new Set([...elr, ...partition.isr]);
  return [...candidates]
    .filter((replica) => replicas.includes(replica) && !isr.includes(replica))
    .filter((replica) => !uncleanShutdownReplicas.includes(replica) && replica !== damagedReplica)
    .sort((a, b) => a - b);
}

function elect(
  situation: PartitionSituation,
  draft: Draft,
  { election, bestReplica }: PartitionTarget,
): ElectionResult {
  const { partition, isAcceptableLeader } = situation;
  const mayLead = (replica: number): boolean =>
    (draft.isr.includes(replica) || (draft.isr.length === 0 && draft.elr.includes(replica))) &&
    isAcceptableLeader(replica);

  const preferred = draft.replicas[0];
  if (election === 'preferred' && preferred !== undefined && mayLead(preferred)) {
    return { leader: preferred, unclean: false };
  }
  if (mayLead(partition.leader)) return { leader: partition.leader, unclean: false };
  const clean = draft.replicas.find(mayLead);
  if (clean !== undefined) return { leader: clean, unclean: false };

  // A sole replica has no other log to be compared with.
  if (election !== 'unclean' && partition.replicas.length > 1) return { leader: NO_LEADER, unclean: false };
  const isDamaged = (replica: number): boolean =>
    partition.directories[partition.replicas.indexOf(replica)] === LOST_DIRECTORY && situation.isActive(replica);
  const intact = draft.replicas.filter(isAcceptableLeader);
  const available = [...intact, ...draft.replicas.filter(isDamaged)];
  const candidates = election === 'unclean' ? available : available.filter((each) => each === partition.replicas[0]);
  const nobodyLeft = draft.isr.length === 0 && draft.elr.length === 0;
  const leader =
    candidates.find((replica) => replica === bestReplica) ??
    candidates.find((replica) => nobodyLeft && replica === partition.lastKnownElr[0]) ??
    candidates[0];
  return { leader: leader ?? NO_LEADER, unclean: leader !== undefined };
}

/**
 * Returns the new `lastKnownElr`, or an empty object if it is unchanged. The last leader is saved as soon as the
 * partition becomes leaderless, even if the ISR is not empty yet. Waiting for an empty ISR would be too late: replicas
 * that cannot lead may stay in the ISR for a while, and a leaderless partition does not otherwise store its last
 * leader.
 */
function lastKnownLeader(
  { partition, eligibleLeaderReplicasEnabled }: PartitionSituation,
  { replicas }: Draft,
  { damagedReplica }: PartitionTarget,
  leader: number,
): { readonly lastKnownElr?: readonly number[] } {
  // A removed replica deletes its log, and a later reassignment may add it again.
  const hasLostLog = (replica: number): boolean => replica === damagedReplica || !replicas.includes(replica);
  if (partition.lastKnownElr.some(hasLostLog)) return { lastKnownElr: [] };
  if (!eligibleLeaderReplicasEnabled || leader === partition.leader) return {};
  const isKnown = partition.lastKnownElr.length > 0;
  if (leader !== NO_LEADER) return isKnown ? { lastKnownElr: [] } : {};
  // Cancelling a reassignment may remove the leader from the replicas. Such a broker is not saved as the last leader.
  return isKnown || !replicas.includes(partition.leader) ? {} : { lastKnownElr: [partition.leader] };
}

function assignmentChanges(
  { partition, metadataVersion, defaultDirectory }: PartitionSituation,
  { replicas, addingReplicas, removingReplicas }: Draft,
  { directory }: PartitionTarget,
  leader: number,
) {
  const directories = replicas.map((replica) => {
    if (replica === directory?.brokerId) return directory.directoryId;
    const known = partition.directories[partition.replicas.indexOf(replica)];
    // Once a damaged replica leads, its log is the partition's.
    return known === undefined || (known === LOST_DIRECTORY && replica === leader) ? defaultDirectory(replica) : known;
  });
  const directoriesChange =
    allows.directoryAssignment(metadataVersion) && !sameElements(directories, partition.directories);
  return {
    ...(directoriesChange ? { directories } : {}),
    ...(sameElements(replicas, partition.replicas) ? {} : { replicas }),
    ...(sameElements(removingReplicas, partition.removingReplicas) ? {} : { removingReplicas }),
    ...(sameElements(addingReplicas, partition.addingReplicas) ? {} : { addingReplicas }),
  };
}

function sameElements<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((element, index) => element === b[index]);
}
