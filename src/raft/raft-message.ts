/**
 * The messages that quorum replicas exchange, independent of their wire format (KIP-595, 630, 853, 996). Each request
 * either gets one response or fails.
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Uuid } from '../base/uuid.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { EpochEnd, SnapshotId } from './quorum-log.ts';

/**
 * Identifies a replica. The same id with another directory id is a different replica. `directoryId` is ZERO_UUID if it
 * is unknown.
 */
export interface ReplicaKey {
  readonly replicaId: number;
  readonly directoryId: Uuid;
}

/** The `replicaId` of a client that only reads the log. The leader does not track its progress. */
export const NOT_A_REPLICA = -1;

interface FromReplica {
  readonly from: ReplicaKey;
  /** The sender's current epoch. */
  readonly epoch: LeaderEpoch;
}

export interface VoteRequest extends FromReplica {
  readonly kind: 'vote';
  /** The voter that the request is addressed to, or null if the sender does not identify it. */
  readonly voter: ReplicaKey | null;
  /** A pre-vote only checks whether a vote would be granted, and is not binding (KIP-996). */
  readonly preVote: boolean;
  readonly lastEpoch: LeaderEpoch;
  /** The offset after the last record in the candidate's log. */
  readonly lastEpochEndOffset: Offset;
}

export interface BeginQuorumEpochRequest extends FromReplica {
  readonly kind: 'beginQuorumEpoch';
  readonly voter: ReplicaKey | null;
}

export interface EndQuorumEpochRequest extends FromReplica {
  readonly kind: 'endQuorumEpoch';
  /** The voters that should succeed the leader. The most up-to-date voter comes first. */
  readonly preferredSuccessors: readonly ReplicaKey[];
}

export interface FetchRequest extends FromReplica {
  readonly kind: 'fetch';
  readonly fetchOffset: Offset;
  readonly lastFetchedEpoch: LeaderEpoch;
  /** The sender's high watermark. If the leader's high watermark is higher, it responds immediately (KIP-1166). */
  readonly highWatermark: Offset;
}

export interface FetchSnapshotRequest extends FromReplica {
  readonly kind: 'fetchSnapshot';
  readonly snapshotId: SnapshotId;
  readonly position: number;
}

export type RaftRequest =
  VoteRequest | BeginQuorumEpochRequest | EndQuorumEpochRequest | FetchRequest | FetchSnapshotRequest;

interface FromNode {
  readonly error: ErrorName;
  /** The responder's current epoch. */
  readonly epoch: LeaderEpoch;
  /** The leader's id, or -1 if the responder does not know the leader. */
  readonly leaderId: number;
}

export interface VoteResponse extends FromNode {
  readonly kind: 'vote';
  readonly granted: boolean;
}

/** The response to BeginQuorumEpoch and EndQuorumEpoch. */
export interface EpochResponse extends FromNode {
  readonly kind: 'epoch';
}

export interface FetchResponse extends FromNode {
  readonly kind: 'fetch';
  readonly highWatermark: Offset;
  readonly logStartOffset: Offset;
  /** Set if the follower's log has diverged from the leader's. The follower must truncate to this point. */
  readonly diverging: EpochEnd | null;
  /** Set if the records that the follower needs have been deleted. The follower must fetch this snapshot. */
  readonly snapshotId: SnapshotId | null;
  readonly records: Buffer;
}

export interface FetchSnapshotResponse extends FromNode {
  readonly kind: 'fetchSnapshot';
  readonly snapshotId: SnapshotId;
  readonly size: number;
  readonly position: number;
  readonly data: Buffer;
}

export type RaftResponse = VoteResponse | EpochResponse | FetchResponse | FetchSnapshotResponse;

export function sameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  return a.replicaId === b.replicaId && a.directoryId === b.directoryId;
}
