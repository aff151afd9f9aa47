/** The quorum's network interface. `quorum/raft-transport.ts` implements it with connections to other nodes. */
import type { ErrorName } from '../wire/errors.ts';
import type { RaftRequest, RaftResponse, ReplicaKey } from './raft-message.ts';
import type { VoterEndpoint } from './voter-set.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface RaftResult {
  readonly response: RaftResponse;
  /** The leader's address as given in the response, or null if the response does not include it. */
  readonly leaderAddress: Address | null;
}

/** A voter's description of itself, as sent in AddRaftVoter and UpdateRaftVoter (KIP-853). */
export interface OwnVoter {
  readonly voterId: number;
  readonly directoryId: string;
  readonly endpoints: readonly VoterEndpoint[];
  readonly kraftVersions: { readonly min: number; readonly max: number };
}

export interface RaftTransport {
  /** Rejects if there is no response, or if it cannot be decoded. */
  ask(address: Address, request: RaftRequest): Promise<RaftResult>;
  /** Reports this voter's endpoints to the leader. Rejects if the update fails. */
  updateVoter(address: Address, voter: OwnVoter, leaderEpoch: number): Promise<void>;
  /** Requests that the leader add this replica to the voter set. Rejects if it is not added. */
  addVoter(address: Address, voter: OwnVoter): Promise<void>;
  /** Requests that the leader remove a replica from the voter set. Rejects if it is not removed. */
  removeVoter(address: Address, voter: ReplicaKey): Promise<void>;
  /** Returns the kraft.version range that the node at this address supports. */
  kraftVersions(address: Address): Promise<{ readonly min: number; readonly max: number }>;
  close(): void;
}

/** The peer failed the whole request with a top-level error, so the response has no quorum state. */
export class QuorumRefusal extends Error {
  override name = 'QuorumRefusal';
  readonly error: ErrorName;

  constructor(error: ErrorName) {
    super(`the request failed with ${error}`);
    this.error = error;
  }
}
