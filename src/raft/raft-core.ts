/**
 * The Raft protocol as a pure state machine. Its inputs are requests, responses, timer ticks and completed writes, and
 * its outputs are effects as data, which `driver.ts` executes. It uses no clock, randomness, disk or socket. This file
 * has the elections and state transitions; replication is in `leader-fetches.ts` and `follower-fetches.ts`.
 *
 *     start --> Unattached | Follower | Prospective  (from quorum-state; a former leader becomes Prospective)
 *     start --> Candidate --> Leader                 (the only voter elects itself)
 *     Unattached, Follower --election or fetch timeout--> Prospective  (voters only; observers look for a leader)
 *     Prospective --majority of pre-votes--> Candidate --majority of votes--> Leader
 *     Prospective, Candidate --timeout--> Prospective, after a backoff
 *     Leader --resigns, or a majority stops fetching--> Resigned --timeout--> Prospective
 *     any --higher epoch--> Unattached
 *     Unattached, Prospective, Candidate --discovers the leader--> Follower
 *
 * An observer is a replica outside the voter set. It is normally Unattached or Follower. The exception is a removed
 * voter, which may still stand for election as long as its removal may be uncommitted.
 *
 * Invariants:
 * - The epoch never decreases.
 * - A replica votes at most once per epoch, and persists the vote before sending it.
 * - The high watermark never decreases, and a leader advances it only past a record of its own epoch (Raft 5.4.2).
 * - A fetch offset covers only fsynced records, because the leader treats it as an acknowledgement.
 * - At most one fetch is in flight, and the response to any earlier fetch is ignored.
 */
import { assert, unreachable } from '../base/assert.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { ErrorName } from '../wire/errors.ts';
import { CoreState, NONE, type RaftCoreOptions } from './core-state.ts';
import { FollowerFetches } from './follower-fetches.ts';
import { LeaderFetches } from './leader-fetches.ts';
import { LeaderProgress, type ReplicaProgress } from './leader-progress.ts';
import type { QuorumState, SnapshotId } from './quorum-log.ts';
import {
  type BeginQuorumEpochRequest,
  type EndQuorumEpochRequest,
  type FetchRequest,
  type RaftRequest,
  type RaftResponse,
  type ReplicaKey,
  sameReplica,
  type VoteRequest,
  type VoteResponse,
} from './raft-message.ts';
import type { Election, Moment, RaftEffect, RaftStateKind, RequestFailure } from './raft-state.ts';
import type { VoterSet } from './voter-set.ts';

/**
 * When voters detect a dead leader at the same moment, each waits a random time before it starts an election. This is
 * the longest wait, as a fraction of the maximum election backoff. It can be small, because a vote takes milliseconds.
 */
const SUCCESSION_SHARE = 0.25;
/** This takes a local cluster's election timeout past the request timeout, which then limits a vote. */
const ELECTION_DOUBLINGS_MAX = 3;

export class RaftCore {
  readonly #core: CoreState;
  readonly #leading: LeaderFetches;
  readonly #fetches: FollowerFetches;

  constructor(options: RaftCoreOptions) {
    this.#core = new CoreState(options);
    this.#leading = new LeaderFetches(this.#core);
    this.#fetches = new FollowerFetches(this.#core);
  }

  get state(): RaftStateKind {
    return this.#core.state.kind;
  }

  get epoch(): LeaderEpoch {
    return this.#core.epoch;
  }

  get isVoter(): boolean {
    return this.#core.isVoter;
  }

  get leaderId(): number | null {
    return this.#core.leaderId;
  }

  get highWatermark(): Offset {
    return this.#core.highWatermark;
  }

  /** The high watermark that the leader has reported, or null if no leader has reported a high watermark yet. */
  get leaderHighWatermark(): Offset | null {
    const state = this.#core.state;
    if (state.kind === 'follower') return state.hasFetched ? state.leaderHighWatermark : null;
    return this.hasCommittedInEpoch ? this.#core.highWatermark : null;
  }

  /** True if this replica is the leader and has committed a record in its epoch. Voter changes require this. */
  get hasCommittedInEpoch(): boolean {
    const state = this.#core.state;
    return (
      state.kind === 'leader' && state.epochStartOffset !== null && this.#core.highWatermark > state.epochStartOffset
    );
  }

  /** The time at which the next tick is due, or infinity if no timeout is pending. */
  get deadlineMs(): number {
    return Math.min(this.#core.state.deadlineMs, this.#core.retryMs);
  }

  /** Returns null if this replica is not the leader. */
  progressOf(replica: ReplicaKey): ReplicaProgress | null {
    return this.#core.state.kind === 'leader' ? this.#core.state.progress.of(replica) : null;
  }

  observers(nowMs: number): ReplicaProgress[] {
    return this.#core.state.kind === 'leader' ? this.#core.state.progress.observers(this.#core.voters, nowMs) : [];
  }

  /** Updates the voter set after a VotersRecord was appended or truncated. The change applies immediately. */
  setVoters(voters: VoterSet, nowMs: number): void {
    this.#core.voters = voters;
    const { state } = this.#core;
    // A leader that was the only voter has no check-quorum timer running yet.
    if (state.kind === 'leader') state.deadlineMs = Math.min(state.deadlineMs, this.#nextCheckMs(nowMs));
  }

  start(persisted: QuorumState | null, moment: Moment): readonly RaftEffect[] {
    // If quorum-state was lost or restored from a backup, the epoch must still be at least the log's last epoch.
    this.#core.epoch = Math.max(persisted?.leaderEpoch ?? 0, this.#core.log.lastEpoch);
    const current = persisted !== null && persisted.leaderEpoch === this.#core.epoch ? persisted : null;
    if (current !== null && current.votedId !== NONE) {
      this.#core.voted = { replicaId: current.votedId, directoryId: current.votedDirectoryId };
    }
    if (this.#core.isOnlyVoter) this.#becomeCandidate(moment);
    else if (current !== null && current.leaderId === this.#core.self.replicaId) this.#leadAgain(moment);
    else if (current !== null && current.leaderId !== NONE) this.#becomeFollower(current.leaderId, moment, false);
    else this.#becomeUnattached(this.#core.epoch, moment);
    return this.#core.takeEffects();
  }

  tick(moment: Moment): readonly RaftEffect[] {
    if (moment.nowMs >= this.#core.retryMs) this.#retry();
    if (moment.nowMs >= this.#core.state.deadlineMs) this.#timeout(moment);
    return this.#core.takeEffects();
  }

  #timeout(moment: Moment): void {
    if (this.#core.logChanging) {
      this.#core.state.deadlineMs = moment.nowMs + this.#core.timeouts.retryBackoffMs;
      return;
    }
    switch (this.#core.state.kind) {
      case 'unattached':
      case 'follower':
        if (this.#core.mayLead) this.#becomeProspective(moment);
        else this.#becomeUnattached(this.#core.epoch, moment);
        return;
      case 'prospective':
      case 'candidate':
        this.#becomeProspective(moment);
        // Also look for a leader, because all the voters that this replica knows may have been replaced.
        if (this.#core.state.kind === 'prospective') this.#fetches.fetch();
        return;
      case 'leader':
        this.#checkMajority(moment);
        return;
      case 'resigned':
        this.#leadAgain(moment);
        return;
      default:
        unreachable(this.#core.state);
    }
  }

  #retry(): void {
    this.#core.retryMs = Number.POSITIVE_INFINITY;
    const state = this.#core.state;
    if (state.kind === 'prospective' || state.kind === 'candidate') {
      const again = this.#others().filter(({ replicaId }) => state.unreached.delete(replicaId));
      this.#requestVotes(again);
    }
    this.#fetches.maybeFetch();
  }

  /** Handles a request from another replica. The effects contain the response, or tell the driver how to build it. */
  receive(request: RaftRequest, moment: Moment): readonly RaftEffect[] {
    switch (request.kind) {
      case 'vote':
        this.#voteRequest(request, moment);
        break;
      case 'beginQuorumEpoch':
        this.#beginQuorumEpoch(request, moment);
        break;
      case 'endQuorumEpoch':
        this.#endQuorumEpoch(request, moment);
        break;
      case 'fetch':
        this.#leading.fetchRequest(request, moment);
        break;
      case 'fetchSnapshot':
        this.#leading.snapshotRequest(request, moment);
        break;
      default:
        unreachable(request);
    }
    return this.#core.takeEffects();
  }

  /** Evaluates a parked fetch again. */
  resumeFetch(request: FetchRequest): readonly RaftEffect[] {
    this.#leading.serve(request);
    return this.#core.takeEffects();
  }

  /** Handles the response to a request from a `send` effect. */
  handleResponse(request: RaftRequest, response: RaftResponse, moment: Moment): readonly RaftEffect[] {
    const isFetch = request === this.#core.fetching;
    if (isFetch) this.#core.fetching = null;
    if (response.epoch > this.#core.epoch) {
      this.#becomeUnattached(response.epoch, moment);
    } else if (response.epoch < this.#core.epoch) {
      if (isFetch) this.#core.retryLater(moment);
      return this.#core.takeEffects();
    }
    const { leaderId } = response;
    if (leaderId !== NONE && (!this.#isLost(leaderId) || isLeaderItself(request, response))) {
      this.#leaderDiscovered(leaderId, moment);
    }
    if (request.kind === 'vote' && response.kind === 'vote') this.#voteResponse(request, response, moment);
    // If this response revealed the leader, the replica has already sent a new fetch, so `fetching` is not null. In
    // that case the rest of the response is ignored.
    else if (isFetch && this.#core.fetching === null) {
      if (response.error === 'NOT_LEADER_OR_FOLLOWER' && leaderId === NONE) this.#leaderIsDown(moment);
      if (request.epoch === this.#core.epoch) this.#fetches.handleResponse(request, response, moment);
      else this.#core.retryLater(moment);
    }
    return this.#core.takeEffects();
  }

  /** Handles the failure of a request from a `send` effect. */
  failed(
    request: RaftRequest,
    to: ReplicaKey | null,
    { moment, why }: { readonly moment: Moment; readonly why: RequestFailure },
  ): readonly RaftEffect[] {
    const state = this.#core.state;
    if (request === this.#core.fetching) {
      this.#core.fetching = null;
      // If the requested snapshot is gone, Apache Kafka fails the whole request, because it cannot encode
      // SNAPSHOT_NOT_FOUND. Abandon the download, so that the next fetch finds a newer snapshot.
      if (why === 'refused' && state.kind === 'follower') state.snapshot = null;
      if (why === 'down') this.#leaderIsDown(moment);
      this.#core.retryLater(moment);
    } else if (
      request.kind === 'vote' &&
      request.epoch === this.#core.epoch &&
      (state.kind === 'prospective' || state.kind === 'candidate') &&
      request.preVote === (state.kind === 'prospective') &&
      to !== null
    ) {
      state.unreached.add(to.replicaId);
      this.#maybeLose(moment);
      this.#core.retryLater(moment);
    }
    return this.#core.takeEffects();
  }

  /** Called with the offset at which the new leader's LeaderChange record was appended. */
  epochStarted(epochStartOffset: Offset): void {
    assert(this.#core.state.kind === 'leader', 'only a leader starts an epoch');
    this.#core.state.epochStartOffset = epochStartOffset;
  }

  /** Called when more of the local log has been fsynced. */
  flushed(): readonly RaftEffect[] {
    const state = this.#core.state;
    if (state.kind === 'leader') this.#leading.advanceHighWatermark();
    else {
      // A follower's high watermark is capped at its fsynced end offset, and advances as more records arrive.
      if (state.kind === 'follower') {
        this.#core.setHighWatermark(Math.min(state.leaderHighWatermark, this.#core.log.syncedEndOffset));
      }
      this.#fetches.maybeFetch();
    }
    return this.#core.takeEffects();
  }

  /** Called when a `truncate` effect has completed and is fsynced. */
  truncated(): readonly RaftEffect[] {
    this.#core.logChanging = false;
    this.#fetches.maybeFetch();
    return this.#core.takeEffects();
  }

  /** Called when the chunks from the `snapshotPiece` effects do not form a valid snapshot. */
  snapshotRefused(moment: Moment): readonly RaftEffect[] {
    this.#core.logChanging = false;
    this.#core.retryLater(moment);
    return this.#core.takeEffects();
  }

  /** Called when the downloaded snapshot has replaced the log. */
  snapshotInstalled(snapshotId: SnapshotId): readonly RaftEffect[] {
    this.#core.logChanging = false;
    this.#core.setHighWatermark(snapshotId.endOffset);
    this.#fetches.maybeFetch();
    return this.#core.takeEffects();
  }

  /** Resigns the leadership, because the node is shutting down or has been removed from the voter set. */
  resign(moment: Moment): readonly RaftEffect[] {
    if (this.#core.state.kind === 'leader') {
      const preferredSuccessors = this.#core.state.progress.successors(this.#core.voters);
      for (const to of preferredSuccessors) {
        this.#core.send(to, { kind: 'endQuorumEpoch', ...this.#core.requestFields(), preferredSuccessors });
      }
      this.#becomeResigned(moment);
    }
    return this.#core.takeEffects();
  }

  // ---- elections

  #voteRequest(request: VoteRequest, moment: Moment): void {
    if (!this.#isAddressee(request.voter)) {
      this.#core.respond(request, { ...this.#core.responseFields('INVALID_VOTER_KEY'), kind: 'vote', granted: false });
      return;
    }
    if (request.epoch < this.#core.epoch) {
      this.#core.respond(request, {
        ...this.#core.responseFields('FENCED_LEADER_EPOCH'),
        kind: 'vote',
        granted: false,
      });
      return;
    }
    if (request.epoch > this.#core.epoch) this.#becomeUnattached(request.epoch, moment);
    const granted = this.#wouldVoteFor(request);
    if (granted && !request.preVote) {
      this.#core.voted = request.from;
      // Granting a vote restarts the election timeout, to give the candidate time to win.
      this.#core.enter({ kind: 'unattached', deadlineMs: this.#electionDeadline(moment) });
      this.#core.persist();
    }
    this.#core.respond(request, { ...this.#core.responseFields('NONE'), kind: 'vote', granted });
  }

  #wouldVoteFor({ from, preVote, lastEpoch, lastEpochEndOffset }: VoteRequest): boolean {
    const own = this.#core.log;
    const upToDate = lastEpoch > own.lastEpoch || (lastEpoch === own.lastEpoch && lastEpochEndOffset >= own.endOffset);
    if (!upToDate) return false;
    switch (this.#core.state.kind) {
      case 'leader':
      case 'resigned':
        return false;
      case 'follower':
        // A follower that is fetching from its leader rejects pre-votes, to avoid a disruptive election (KIP-996).
        return preVote && !this.#core.state.hasFetched;
      case 'candidate':
        return preVote;
      case 'unattached':
      case 'prospective':
        if (preVote) return true;
        return this.#core.voted === null || isVotedFor(this.#core.voted, from);
      default:
        return unreachable(this.#core.state);
    }
  }

  #voteResponse(request: VoteRequest, response: VoteResponse, moment: Moment): void {
    const state = this.#core.state;
    if (state.kind !== 'prospective' && state.kind !== 'candidate') return;
    // Ignore a response from an earlier epoch, or from the other phase of the election (pre-vote or vote).
    if (request.epoch !== this.#core.epoch || request.preVote !== (state.kind === 'prospective')) return;
    const voterId = request.voter?.replicaId ?? NONE;
    if (this.#core.voters.voter(voterId) === undefined) return;
    if (response.granted) state.granted.add(voterId);
    else state.rejected.add(voterId);
    if (state.granted.size >= this.#core.voters.majority) {
      if (state.kind === 'prospective') this.#becomeCandidate(moment);
      else this.#becomeLeader(moment);
    } else if (
      state.kind === 'prospective' &&
      state.lostLeaderId !== null &&
      this.#isEnoughToLose(state.rejected.size)
    ) {
      // The rejections show that other voters can still reach the previous leader, so follow that leader again.
      this.#becomeFollower(state.lostLeaderId, moment, true);
    } else this.#maybeLose(moment);
  }

  /**
   * Ends an election early if it cannot be won, as when two candidates reject each other and the third voter is the
   * dead leader. The next attempt follows a random backoff, so that the candidates do not collide again.
   */
  #maybeLose({ nowMs, jitter }: Moment): void {
    const state = this.#core.state;
    if ((state.kind !== 'prospective' && state.kind !== 'candidate') || state.isLost) return;
    if (state.rejected.size === 0 || !this.#isEnoughToLose(state.rejected.size + state.unreached.size)) return;
    state.isLost = true;
    state.deadlineMs = Math.min(state.deadlineMs, nowMs + jitter * this.#core.timeouts.electionBackoffMaxMs);
  }

  #isEnoughToLose(count: number): boolean {
    return count > this.#core.voters.voters.length - this.#core.voters.majority;
  }

  #beginQuorumEpoch(request: BeginQuorumEpochRequest, moment: Moment): void {
    let error: ErrorName = 'NONE';
    if (!this.#isAddressee(request.voter)) error = 'INVALID_VOTER_KEY';
    else if (request.epoch < this.#core.epoch) error = 'FENCED_LEADER_EPOCH';
    else {
      if (request.epoch > this.#core.epoch) this.#becomeUnattached(request.epoch, moment);
      this.#leaderDiscovered(request.from.replicaId, moment);
    }
    this.#core.respond(request, { ...this.#core.responseFields(error), kind: 'epoch' });
  }

  #endQuorumEpoch(request: EndQuorumEpochRequest, moment: Moment): void {
    if (request.epoch < this.#core.epoch) {
      this.#core.respond(request, { ...this.#core.responseFields('FENCED_LEADER_EPOCH'), kind: 'epoch' });
      return;
    }
    if (request.epoch > this.#core.epoch) this.#becomeUnattached(request.epoch, moment);
    this.#leaderDiscovered(request.from.replicaId, moment);
    if (this.#core.state.kind === 'follower' && this.#core.isVoter) this.#succeed(request.preferredSuccessors, moment);
    this.#core.respond(request, { ...this.#core.responseFields('NONE'), kind: 'epoch' });
  }

  /**
   * Reacts to the leader's resignation. The leader's first preferred successor starts an election immediately. The
   * other voters wait in proportion to their position in the list of successors.
   */
  #succeed(successors: readonly ReplicaKey[], moment: Moment): void {
    const place = successors.findIndex((successor) => isVotedFor(successor, this.#core.self));
    if (place === 0 && !this.#core.logChanging) {
      this.#becomeProspective(moment);
      return;
    }
    // The leader has resigned, so this follower must stop rejecting the pre-votes of the preferred successor.
    if (this.#core.state.kind === 'follower') this.#core.state.hasFetched = false;
    const pauseMs = (Math.max(place, 1) * this.#core.timeouts.electionBackoffMaxMs) / Math.max(successors.length, 1);
    this.#core.state.deadlineMs = Math.min(this.#core.state.deadlineMs, moment.nowMs + pauseMs);
  }

  /**
   * Handles a leader that refuses connections, or that responds that it no longer leads. This replica starts an election
   * without waiting for the fetch timeout. If other followers can still reach the leader, they reject the pre-vote as
   * usual. A random delay keeps the voters that detect the failure from all starting an election at once.
   */
  #leaderIsDown({ nowMs, jitter }: Moment): void {
    const state = this.#core.state;
    if (state.kind !== 'follower') return;
    const { electionBackoffMaxMs, electionTimeoutMs } = this.#core.timeouts;
    // A leader that this replica has not reached yet may still be starting, so it gets as long as an election may take.
    const pauseMs = state.hasFetched ? jitter * electionBackoffMaxMs * SUCCESSION_SHARE : 2 * electionTimeoutMs;
    state.hasFetched = false;
    state.deadlineMs = Math.min(state.deadlineMs, nowMs + pauseMs);
  }

  /**
   * Whether this replica has just lost contact with the leader `leaderId`. If so, it ignores other replicas that still
   * report that node as the leader, because it would otherwise keep returning to a node that it cannot reach.
   */
  #isLost(leaderId: number): boolean {
    return this.#core.state.kind === 'prospective' && this.#core.state.lostLeaderId === leaderId;
  }

  #leaderDiscovered(leaderId: number, moment: Moment): void {
    switch (this.#core.state.kind) {
      case 'leader':
        assert(leaderId === this.#core.self.replicaId, `two leaders in epoch ${this.#core.epoch}`);
        return;
      case 'follower':
        assert(leaderId === this.#core.state.leaderId, `two leaders in epoch ${this.#core.epoch}`);
        return;
      case 'resigned':
        return;
      case 'unattached':
      case 'prospective':
      case 'candidate':
        // This replica led the epoch before it restarted or resigned, and cannot follow itself.
        if (leaderId === this.#core.self.replicaId) return;
        this.#becomeFollower(leaderId, moment, true);
        return;
      default:
        unreachable(this.#core.state);
    }
  }

  #becomeUnattached(epoch: LeaderEpoch, moment: Moment): void {
    const newEpoch = epoch > this.#core.epoch;
    const knewLeader = this.#core.leaderId !== null;
    if (newEpoch) {
      this.#core.epoch = epoch;
      this.#core.voted = null;
    }
    this.#core.enter({ kind: 'unattached', deadlineMs: this.#electionDeadline(moment) });
    if (newEpoch) this.#core.persist();
    if (knewLeader || newEpoch)
      this.#core.effect({ kind: 'leaderChanged', leaderId: null, leaderEpoch: this.#core.epoch });
    this.#fetches.maybeFetch();
  }

  #becomeProspective(moment: Moment): void {
    if (this.#core.isOnlyVoter) {
      this.#becomeCandidate(moment);
      return;
    }
    const { leaderId } = this;
    const lostLeaderId = leaderId ?? (this.#core.state.kind === 'prospective' ? this.#core.state.lostLeaderId : null);
    const deadlineMs = this.#electionDeadline(moment);
    this.#core.enter({ kind: 'prospective', lostLeaderId, ...this.#newElection(), deadlineMs });
    if (leaderId !== null) {
      this.#core.persist();
      this.#core.effect({ kind: 'leaderChanged', leaderId: null, leaderEpoch: this.#core.epoch });
    }
    this.#requestVotes(this.#others());
  }

  /**
   * Stands for election again after an epoch that this replica led. The replica records a vote for itself in that
   * epoch, so that it cannot help elect a second leader for the same epoch. A former leader is the best candidate if it
   * was only briefly isolated, or if all nodes restart together. If the other voters already follow another leader,
   * they reject the former leader's pre-vote.
   */
  #leadAgain(moment: Moment): void {
    this.#core.voted = this.#core.self;
    if (this.#core.mayLead) this.#becomeProspective(moment);
    else this.#becomeUnattached(this.#core.epoch, moment);
  }

  #becomeCandidate(moment: Moment): void {
    this.#core.epoch++;
    this.#core.voted = this.#core.self;
    const election = this.#newElection();
    this.#core.enter({ kind: 'candidate', ...election, deadlineMs: this.#electionDeadline(moment) });
    this.#core.persist();
    if (election.granted.size >= this.#core.voters.majority) this.#becomeLeader(moment);
    else this.#requestVotes(this.#others());
  }

  #becomeLeader(moment: Moment): void {
    const grantingVoterIds = this.#core.state.kind === 'candidate' ? [...this.#core.state.granted] : [];
    const progress = new LeaderProgress(this.#core.self, moment.nowMs);
    this.#core.enter({ kind: 'leader', epochStartOffset: null, progress, deadlineMs: this.#nextCheckMs(moment.nowMs) });
    // Clear the vote to match Kafka, whose quorum-state file records no vote for a leader.
    this.#core.voted = null;
    this.#core.persist();
    this.#core.effect({ kind: 'becomeLeader', leaderEpoch: this.#core.epoch, grantingVoterIds });
    this.#core.effect({ kind: 'leaderChanged', leaderId: this.#core.self.replicaId, leaderEpoch: this.#core.epoch });
    for (const to of this.#others()) this.#beginEpochAt(to);
  }

  #beginEpochAt(to: ReplicaKey): void {
    this.#core.send(to, { kind: 'beginQuorumEpoch', ...this.#core.requestFields(), voter: to });
  }

  #becomeFollower(leaderId: number, moment: Moment, persist: boolean): void {
    const deadlineMs = moment.nowMs + this.#core.timeouts.fetchTimeoutMs;
    this.#core.enter({
      kind: 'follower',
      leaderId,
      deadlineMs,
      hasFetched: false,
      leaderHighWatermark: 0,
      snapshot: null,
    });
    if (persist) this.#core.persist();
    this.#core.effect({ kind: 'leaderChanged', leaderId, leaderEpoch: this.#core.epoch });
    this.#fetches.maybeFetch();
  }

  /** Enters the Resigned state. This replica must be the leader. */
  #becomeResigned(moment: Moment): void {
    this.#core.enter({ kind: 'resigned', deadlineMs: this.#electionDeadline(moment) });
    this.#core.effect({ kind: 'leaderChanged', leaderId: null, leaderEpoch: this.#core.epoch });
  }

  /**
   * Implements check-quorum. The leader steps down if a majority has stopped fetching, so that clients do not keep
   * waiting for a leader that cannot commit.
   */
  #checkMajority(moment: Moment): void {
    if (this.#core.state.kind !== 'leader') return;
    const { progress } = this.#core.state;
    if (!progress.heardMajority(this.#core.voters, moment.nowMs - this.#checkQuorumMs())) {
      this.#becomeResigned(moment);
      return;
    }
    this.#core.state.deadlineMs = this.#nextCheckMs(moment.nowMs);
    // A voter that is not fetching may not know about this epoch, so BeginQuorumEpoch is sent again.
    const sinceMs = moment.nowMs - this.#core.timeouts.fetchTimeoutMs / 2;
    for (const voter of progress.silentVoters(this.#core.voters, sinceMs)) this.#beginEpochAt(voter);
  }

  // ---- helpers

  #isAddressee(voter: ReplicaKey | null): boolean {
    return voter === null || isVotedFor(voter, this.#core.self);
  }

  #others(): ReplicaKey[] {
    return this.#core.voters.keys.filter(({ replicaId }) => replicaId !== this.#core.self.replicaId);
  }

  /** Creates the state of a new election. If this replica is a voter, its own vote is already counted. */
  #newElection(): Election {
    return {
      granted: new Set(this.#core.isVoter ? [this.#core.self.replicaId] : []),
      rejected: new Set(),
      unreached: new Set(),
      isLost: false,
    };
  }

  #requestVotes(voters: readonly ReplicaKey[]): void {
    const { lastEpoch, endOffset: lastEpochEndOffset } = this.#core.log;
    const preVote = this.#core.state.kind === 'prospective';
    for (const to of voters) {
      this.#core.send(to, {
        kind: 'vote',
        ...this.#core.requestFields(),
        voter: to,
        preVote,
        lastEpoch,
        lastEpochEndOffset,
      });
    }
  }

  /**
   * A vote takes four fsyncs, so on a slow disk a short timeout would end every election. It therefore doubles with each
   * past epoch that left no record in the log. Pre-votes start no epoch, so waiting for absent voters does not count.
   */
  #electionDeadline({ nowMs, jitter }: Moment): number {
    const { timeouts, epoch, log } = this.#core;
    const failedElections = Math.max(0, epoch - log.lastEpoch - 1);
    const doublings = timeouts.growsElectionTimeout ? Math.min(failedElections, ELECTION_DOUBLINGS_MAX) : 0;
    return nowMs + timeouts.electionTimeoutMs * 2 ** doublings * (1 + jitter);
  }

  #nextCheckMs(nowMs: number): number {
    return this.#core.isOnlyVoter ? Number.POSITIVE_INFINITY : nowMs + this.#core.timeouts.fetchTimeoutMs / 2;
  }

  /**
   * The check-quorum timeout. As in Kafka it is 1.5 times the fetch timeout, so that a slightly late fetch does not
   * make the leader resign.
   */
  #checkQuorumMs(): number {
    return this.#core.timeouts.fetchTimeoutMs * 1.5;
  }
}

function isLeaderItself(request: RaftRequest, { kind, error, leaderId }: RaftResponse): boolean {
  return request.kind === 'vote' ? request.voter?.replicaId === leaderId : kind === 'fetch' && error === 'NONE';
}

/** Whether `named` identifies `replica`. `named` may lack the directory id. */
function isVotedFor(named: ReplicaKey, replica: ReplicaKey): boolean {
  return sameReplica(named, replica) || (named.replicaId === replica.replicaId && named.directoryId === ZERO_UUID);
}
