/** The state that the parts of the Raft core share, including the effects that the current step has produced. */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { QuorumLogView, QuorumState } from './quorum-log.ts';
import type { FetchRequest, FetchSnapshotRequest, RaftRequest, RaftResponse, ReplicaKey } from './raft-message.ts';
import type { Moment, RaftEffect, RaftTimeouts, State } from './raft-state.ts';
import type { VoterSet } from './voter-set.ts';

/** The replica id that means "no replica". */
export const NONE = -1;

export interface RaftCoreOptions {
  readonly self: ReplicaKey;
  readonly log: QuorumLogView;
  readonly voters: VoterSet;
  /** Whether this replica is a voter, or was removed from the voter set by a change that may still be uncommitted. */
  readonly mayVote: (highWatermark: Offset) => boolean;
  /** The initial high watermark, which is the end offset of the newest snapshot. */
  readonly highWatermark: Offset;
  readonly timeouts: RaftTimeouts;
}

export class CoreState {
  readonly self: ReplicaKey;
  readonly log: QuorumLogView;
  readonly timeouts: RaftTimeouts;
  voters: VoterSet;
  epoch: LeaderEpoch = 0;
  voted: ReplicaKey | null = null;
  state: State = { kind: 'unattached', deadlineMs: Number.POSITIVE_INFINITY };
  /** The fetch in flight. Responses to any other fetch are ignored. */
  fetching: FetchRequest | FetchSnapshotRequest | null = null;
  /** True while the log is being truncated or replaced by a snapshot. Its contents must not be relied on meanwhile. */
  logChanging = false;
  /** The time at which failed requests are retried. */
  retryMs = Number.POSITIVE_INFINITY;
  readonly #mayVote: (highWatermark: Offset) => boolean;
  #highWatermark: Offset;
  #effects: RaftEffect[] = [];

  constructor({ self, log, voters, mayVote, highWatermark, timeouts }: RaftCoreOptions) {
    this.#mayVote = mayVote;
    this.#highWatermark = highWatermark;
    this.self = self;
    this.log = log;
    this.voters = voters;
    this.timeouts = timeouts;
  }

  get highWatermark(): Offset {
    return this.#highWatermark;
  }

  get isVoter(): boolean {
    return this.voters.has(this.self.replicaId, this.self.directoryId);
  }

  /**
   * Whether this replica may stand for election. A voter that has been removed may have to become the leader once more
   * (Ongaro's dissertation, section 4.2.2). If only that voter has the record that removes it, its log is the longest.
   * It therefore refuses to vote for the remaining voters, and none of them may be able to win an election.
   */
  get mayLead(): boolean {
    return this.#mayVote(this.#highWatermark);
  }

  get isOnlyVoter(): boolean {
    return this.voters.voters.length === 1 && this.isVoter;
  }

  get leaderId(): number | null {
    if (this.state.kind === 'leader') return this.self.replicaId;
    return this.state.kind === 'follower' ? this.state.leaderId : null;
  }

  enter(state: State): void {
    this.state = state;
    this.retryMs = Number.POSITIVE_INFINITY;
    // The response to a fetch in flight belongs to the previous state, so it will be ignored.
    this.fetching = null;
  }

  /** Advances the high watermark. A lower value is ignored. */
  setHighWatermark(highWatermark: Offset): void {
    if (highWatermark <= this.#highWatermark) return;
    this.#highWatermark = highWatermark;
    this.effect({ kind: 'committed', highWatermark });
  }

  retryLater({ nowMs }: Moment): void {
    this.retryMs = Math.min(this.retryMs, nowMs + this.timeouts.retryBackoffMs);
  }

  persist(): void {
    const state: QuorumState = {
      leaderEpoch: this.epoch,
      leaderId: this.leaderId ?? NONE,
      votedId: this.voted?.replicaId ?? NONE,
      votedDirectoryId: this.voted?.directoryId ?? ZERO_UUID,
    };
    this.effect({ kind: 'persistQuorumState', state });
  }

  /** Returns the fields that every request from this replica carries. */
  requestFields(): { from: ReplicaKey; epoch: LeaderEpoch } {
    return { from: this.self, epoch: this.epoch };
  }

  /** Returns the fields that every response from this replica carries. */
  responseFields(error: ErrorName): { error: ErrorName; epoch: LeaderEpoch; leaderId: number } {
    return { error, epoch: this.epoch, leaderId: this.leaderId ?? NONE };
  }

  send(to: ReplicaKey | null, request: RaftRequest): void {
    this.effect({ kind: 'send', to, request });
  }

  respond(request: RaftRequest, response: RaftResponse): void {
    this.effect({ kind: 'respond', request, response });
  }

  effect(effect: RaftEffect): void {
    this.#effects.push(effect);
  }

  takeEffects(): readonly RaftEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
