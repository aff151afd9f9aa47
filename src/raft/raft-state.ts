/** The inputs, effects and states of the Raft core. */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { LeaderProgress } from './leader-progress.ts';
import type { QuorumState, SnapshotId } from './quorum-log.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  RaftRequest,
  RaftResponse,
  ReplicaKey,
} from './raft-message.ts';

/** The current time, and a random fraction in [0, 1) that adds jitter to timeouts. */
export interface Moment {
  readonly nowMs: number;
  readonly jitter: number;
}

/**
 * Why a request failed. `refused` means that the peer returned a top-level error without any quorum state. `down` means
 * that no process is listening at its address.
 */
export type RequestFailure = 'no-response' | 'refused' | 'down';

export interface RaftTimeouts {
  /** `controller.quorum.election.timeout.ms` */
  readonly electionTimeoutMs: number;
  /** Whether the election timeout grows while elections fail. */
  readonly growsElectionTimeout?: boolean;
  /** `controller.quorum.fetch.timeout.ms` */
  readonly fetchTimeoutMs: number;
  /** `controller.quorum.election.backoff.max.ms` */
  readonly electionBackoffMaxMs: number;
  /** `controller.quorum.retry.backoff.ms` */
  readonly retryBackoffMs: number;
}

export type RaftEffect =
  /** The state must be persisted before any message from the same list of effects is sent. */
  | { readonly kind: 'persistQuorumState'; readonly state: QuorumState }
  /**
   * Sends a request. If `to` is null, it goes to any node that may know the leader. The driver must then call
   * `handleResponse` or `failed` with the same request object.
   */
  | { readonly kind: 'send'; readonly to: ReplicaKey | null; readonly request: RaftRequest }
  | { readonly kind: 'respond'; readonly request: RaftRequest; readonly response: RaftResponse }
  /** Responds to the fetch with the records from `fetchOffset` onwards. */
  | { readonly kind: 'serveFetch'; readonly request: FetchRequest; readonly response: FetchResponse }
  | {
      readonly kind: 'serveSnapshot';
      readonly request: FetchSnapshotRequest;
      readonly response: FetchSnapshotResponse;
    }
  /** The driver must first append the LeaderChange record and call `epochStarted`. */
  | { readonly kind: 'becomeLeader'; readonly leaderEpoch: LeaderEpoch; readonly grantingVoterIds: readonly number[] }
  | { readonly kind: 'leaderChanged'; readonly leaderId: number | null; readonly leaderEpoch: LeaderEpoch }
  | { readonly kind: 'appendFetched'; readonly records: Buffer; readonly leaderEpoch: LeaderEpoch }
  | { readonly kind: 'truncate'; readonly endOffset: Offset }
  /** A chunk of a snapshot. After the last one, the driver installs the snapshot and calls `snapshotInstalled`. */
  | {
      readonly kind: 'snapshotPiece';
      readonly snapshotId: SnapshotId;
      readonly position: number;
      readonly data: Buffer;
      readonly last: boolean;
    }
  /** All records below `highWatermark` are committed. */
  | { readonly kind: 'committed'; readonly highWatermark: Offset };

export interface Election {
  readonly granted: Set<number>;
  readonly rejected: Set<number>;
  /** The voters that did not respond. Their requests are retried at `retryMs`. */
  readonly unreached: Set<number>;
  /** True if too few voters could still grant their vote to form a majority. The election then ends early. */
  isLost: boolean;
}

export type State =
  | { readonly kind: 'unattached'; deadlineMs: number }
  | ({
      readonly kind: 'prospective';
      deadlineMs: number;
      /**
       * The id of the previous leader, if this replica has lost contact with it. Other replicas may still report that
       * node as the leader.
       */
      readonly lostLeaderId: number | null;
    } & Election)
  | ({ readonly kind: 'candidate'; deadlineMs: number } & Election)
  | {
      readonly kind: 'leader';
      /** The offset of this epoch's LeaderChange record, or null until that record is appended. */
      epochStartOffset: Offset | null;
      readonly progress: LeaderProgress;
      /** The time of the next check that a majority is still fetching. */
      deadlineMs: number;
    }
  | {
      readonly kind: 'follower';
      readonly leaderId: number;
      deadlineMs: number;
      hasFetched: boolean;
      /** The high watermark in the leader's latest response. */
      leaderHighWatermark: Offset;
      snapshot: { readonly id: SnapshotId; readonly position: number } | null;
    }
  | { readonly kind: 'resigned'; deadlineMs: number };

export type RaftStateKind = State['kind'];
