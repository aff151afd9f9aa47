/**
 * Drives the Raft core of one replica. It feeds the core with messages, timer ticks and completed writes, and executes
 * the resulting effects.
 *
 * Safety depends on two ordering rules:
 *
 * 1. The quorum state is fsynced before any message from the same step of the core is sent.
 * 2. An appended record counts towards the high watermark only after it is fsynced.
 *
 * If one step changes the quorum state several times, only the last state is written, because no message is sent in
 * between. A single voter therefore elects itself with one write.
 */

import { assert, unreachable } from '../base/assert.ts';
import type { TimerHandle } from '../base/clock.ts';
import { asError } from '../base/error-text.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Steps } from '../base/steps.ts';
import { KafkaError } from '../wire/errors.ts';
import { NodeUnavailableError } from '../wire/node-client.ts';
import * as header from '../wire/records/record-batch.ts';
import { batches } from '../wire/records/records.ts';
import { CommitDelivery } from './commit-delivery.ts';
import { newEpochBatch, newQuorumChangeBatch, type QuorumChange } from './control-records.ts';
import type { RaftDriverOptions } from './driver-options.ts';
import { EnteredBatches } from './entered-batches.ts';
import { FetchService } from './fetch-service.ts';
import { ensureFetched } from './follower-fetches.ts';
import {
  deleteOldSnapshots,
  loadNewestSnapshot,
  newSnapshot,
  quorumOf,
  type SnapshotRetention,
  type StateAt,
  writeSnapshotOf,
} from './log-snapshots.ts';
import { OwnVoterUpkeep } from './own-voter.ts';
import { type PreparedRecords, placedBatch } from './prepared-records.ts';
import type { QuorumAt } from './quorum-history.ts';
import type { QuorumLog, SnapshotId } from './quorum-log.ts';
import { QuorumPeers } from './quorum-peers.ts';
import { type QuorumView, viewQuorum } from './quorum-view.ts';
import { RaftCore } from './raft-core.ts';
import type { FetchRequest, FetchResponse, RaftRequest, ReplicaKey } from './raft-message.ts';
import type { Moment, RaftEffect, RaftStateKind, RequestFailure } from './raft-state.ts';
import { type Address, QuorumRefusal, type RaftResult } from './raft-transport.ts';
import { readSnapshotFile, type SnapshotContent } from './snapshot-file.ts';
import { VoterChanges } from './voter-changes.ts';
import { SUPPORTED_KRAFT_VERSIONS, VoterSet } from './voter-set.ts';
import { type RequestLimits, WaitingRequests } from './waiting-requests.ts';

export interface RaftAppended {
  readonly baseOffset: Offset;
  /** The offset of the batch's last record. */
  readonly lastOffset: Offset;
  readonly committed: Promise<void>;
}

export class NotLeaderError extends Error {
  override name = 'NotLeaderError';
}

const stopping = (): KafkaError => new KafkaError('BROKER_NOT_AVAILABLE', 'This controller is shutting down.');
const JITTER_STEPS = 1 << 30;
/** If a timer tick is late by at least this much, the process or the whole machine is assumed to have been paused. */
const LATE_MS = 50;
/** How long a leader that shuts down waits for the responses to its EndQuorumEpoch requests. */
const RESIGN_GRACE_MS = 500;
/**
 * A replica can be added as a voter only if it has caught up at least once and has fetched within this time. Kafka uses
 * the same value.
 */
const CAUGHT_UP_WITHIN_MS = 3_600_000;

export class RaftDriver {
  readonly #options: RaftDriverOptions;
  readonly #log: QuorumLog;
  readonly #batches: EnteredBatches;
  readonly peers: QuorumPeers;
  readonly #waitingRequests: WaitingRequests;
  readonly #fetchService: FetchService;
  readonly #ownVoter: OwnVoterUpkeep;
  /** Handles changes to the voter set while this replica is the leader. */
  readonly voterChanges: VoterChanges;
  #core!: RaftCore;
  readonly #delivery: CommitDelivery;
  #leading: LeaderEpoch | null = null;
  #tick: TimerHandle | null = null;
  /** The last deadline that expired while the process was paused, and the later time that replaces it. */
  #postponed = { deadlineMs: Number.NaN, untilMs: 0 };
  #incoming: { readonly snapshotId: SnapshotId; readonly pieces: Buffer[] } | null = null;
  /** The EndQuorumEpoch requests that announce this leader's resignation. */
  #resignationRequests: Promise<void>[] = [];
  #stopped = false;

  private constructor(options: RaftDriverOptions, quorum: QuorumAt) {
    this.#options = options;
    this.#log = options.log;
    const { self, listenerName, endpoints, bootstrapServers, random, timer, requestTimeoutMs: timeoutMs } = options;
    this.peers = new QuorumPeers({ self, listenerName, endpoints, bootstrapServers, random });

    this.#waitingRequests = new WaitingRequests(timer);
    this.#fetchService = new FetchService({
      log: options.log,
      waiting: this.#waitingRequests,
      leads: (leaderEpoch) => this.#leading === leaderEpoch,
      resume: (request) => {
        if (!this.#stopped) this.#step(() => this.#core.resumeFetch(request));
      },
      failed: (error) => this.#fatal(error),
      logger: options.logger,
    });

    this.#delivery = new CommitDelivery({
      listener: options.listener,
      highWatermark: () => this.#core.highWatermark,
      failed: (error) => this.#fatal(error),
    });
    this.#batches = new EnteredBatches({
      quorum,
      delivery: this.#delivery,
      // The core does not exist while the log is loading. No update is lost, because the core is created afterwards
      // with the latest voter set.
      votersChanged: (voters) => this.#core?.setVoters(voters, options.clock.monotonicMs()),
    });

    this.#ownVoter = new OwnVoterUpkeep(options, {
      quorum: () => this.#quorum,
      core: () => this.#core,
      leaderAddress: () => this.leaderAddress,
    });
    this.voterChanges = new VoterChanges({
      timer,
      timeoutMs,
      listenerName,
      own: {
        voterId: self.replicaId,
        directoryId: self.directoryId,
        endpoints,
        kraftVersions: SUPPORTED_KRAFT_VERSIONS,
      },
      leadership: () =>
        this.#leading === null
          ? null
          : {
              leaderEpoch: this.#leading,
              hasCommittedInEpoch: this.#core.hasCommittedInEpoch,
              highWatermark: this.#core.highWatermark,
              quorum: this.#quorum,
            },
      isCaughtUp: (replica) => this.#isCaughtUp(replica),
      kraftVersions: (address) => options.transport?.kraftVersions(address) ?? Promise.reject(new Error('no network')),
      append: (change) => this.#appendQuorumChange(change),
    });
  }

  /** Loads the newest snapshot and the log. The replica stays idle until `start` is called. */
  static async open(options: RaftDriverOptions): Promise<RaftDriver> {
    const { log } = options;
    const before: QuorumAt = { offset: -1, voters: options.staticVoters ?? new VoterSet([]), kraftVersion: 0 };
    const { quorum, snapshot, from } = loadNewestSnapshot(log, before, options.logger);
    const driver = new RaftDriver(options, quorum);
    if (snapshot !== null) driver.#delivery.call(() => options.listener.handleSnapshot(snapshot));
    await driver.#batches.load(log, from);
    driver.#core = new RaftCore({
      self: options.self,
      log,
      voters: driver.#quorum.voters,
      mayVote: (highWatermark) => driver.#batches.mayVote(options.self, highWatermark),
      highWatermark: snapshot?.id.endOffset ?? 0,
      timeouts: options.timeouts,
    });
    return driver;
  }

  get state(): RaftStateKind {
    return this.#core.state;
  }

  get leaderId(): number | null {
    return this.#core.leaderId;
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#core.epoch;
  }

  get highWatermark(): Offset {
    return this.#core.highWatermark;
  }

  /** The high watermark that the leader has reported, or null if no leader has reported a high watermark yet. */
  get leaderHighWatermark(): Offset | null {
    return this.#core.leaderHighWatermark;
  }

  /** A message that explains why this replica is misconfigured for the quorum, or null if it is not. */
  get problem(): string | null {
    return this.#ownVoter.problem;
  }

  get isJoining(): boolean {
    return this.#ownVoter.isJoining;
  }

  get voters(): VoterSet {
    return this.#quorum.voters;
  }

  /** The offset at which the voter set was last written, or -1 if it is not in the log. */
  get votersOffset(): Offset {
    return this.#quorum.offset;
  }

  get options(): RaftDriverOptions {
    return this.#options;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  get kraftVersion(): number {
    return this.#quorum.kraftVersion;
  }

  /** The log end offset, which is the offset that the next record will get. */
  get endOffset(): Offset {
    return this.#log.endOffset;
  }

  /** Starts the replica. Throws if the quorum state cannot be read or written. */
  start(): void {
    this.#act((moment) => this.#core.start(this.#options.stateStore.read(), moment));
  }

  /** The leader's address, or null if it is unknown. */
  get leaderAddress(): Address | null {
    const { leaderId } = this;
    return leaderId === null ? null : this.#addressOf(leaderId);
  }

  /**
   * Handles a request from another replica. `senderAddress` is the endpoint that a new leader announces. Rejects with
   * BROKER_NOT_AVAILABLE if this replica has stopped.
   */
  async handle(request: RaftRequest, limits: RequestLimits, senderAddress: Address | null = null): Promise<RaftResult> {
    if (this.#stopped) throw stopping();
    if (request.kind === 'beginQuorumEpoch' && request.epoch >= this.#core.epoch) {
      this.peers.learn(request.from.replicaId, senderAddress);
    }
    const pending = this.#waitingRequests.enter(request, limits);
    this.#step((moment) => this.#core.receive(request, moment));
    if (this.#stopped) throw stopping();
    const response = await pending;
    return { response, leaderAddress: response.leaderId < 0 ? null : this.#addressOf(response.leaderId) };
  }

  /** Returns the leader's view of all replicas, or null if this replica is not the leader. */
  describe(): QuorumView | null {
    if (this.#leading === null) return null;
    const { self, clock } = this.#options;
    return viewQuorum({
      self,
      core: this.#core,
      voters: this.#quorum.voters,
      leaderEpoch: this.#leading,
      endOffset: this.#log.endOffset,
      clock,
    });
  }

  /**
   * Builds a snapshot of committed state in time-sliced steps, and writes the file in the last step. Returns false if
   * the snapshot already exists.
   */
  writeSnapshot(state: StateAt): Steps<boolean> {
    const { endOffset } = state.id;
    assert(endOffset <= this.#core.highWatermark, `the snapshot's end offset ${endOffset} is above the high watermark`);
    const quorum = this.#batches.quorumBefore(endOffset);
    return writeSnapshotOf(this.#log, state, { quorum, nowMs: this.#options.clock.nowMs() });
  }

  /** Deletes the snapshots that exceed the retention limits, and the records before the oldest remaining snapshot. */
  clean(retention: SnapshotRetention): void {
    const { highWatermark } = this.#core;
    deleteOldSnapshots(this.#log, retention, { highWatermark, nowMs: this.#options.clock.nowMs() });
  }

  /**
   * Appends one batch. `committed` resolves when the high watermark has passed the batch, which happens before the
   * batch is delivered to the listener. Throws NotLeaderError if this replica is not the leader of `leaderEpoch`.
   */
  append(prepared: PreparedRecords, leaderEpoch: LeaderEpoch): RaftAppended {
    if (this.#stopped || this.#leading !== leaderEpoch)
      throw new NotLeaderError(`not the leader of epoch ${leaderEpoch}`);
    const { records, appendTimestampMs } = prepared;
    assert(records.length > 0, 'an empty batch');
    const baseOffset = this.#log.endOffset;
    const lastOffset = baseOffset + records.length - 1;
    this.#delivery.appended({ baseOffset, lastOffset, leaderEpoch, appendTimestampMs, records });
    const committed = this.#delivery.untilCommitted(lastOffset + 1);
    this.#write(placedBatch(prepared, baseOffset, leaderEpoch), leaderEpoch);
    return { baseOffset, lastOffset, committed };
  }

  /** Returns the records in the log that the listener has not received yet. Some of them may not be committed. */
  undeliveredRecords(): Buffer[] {
    return this.#delivery.undelivered.flatMap(({ records }) => records);
  }

  /** Resolves when the listener has received everything that is currently committed. */
  async delivered(): Promise<void> {
    await this.#delivery.delivered;
  }

  /** Resigns the leadership and stops. The log stays open. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#step((moment) => this.#core.resign(moment));
    this.#stopped = true;
    this.#tick?.cancel();
    this.#delivery.failWaiting(new NotLeaderError('the quorum replica is stopping'));
    await this.#delivery.delivered;
    await this.#awaitResignationResponses();
    this.#options.transport?.close();
  }

  /** Stops immediately without notifying other replicas, as if the process had been killed. */
  abandon(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#tick?.cancel();
    this.#delivery.failWaiting(new NotLeaderError('the quorum replica was killed'));
    this.#options.transport?.close();
  }

  async #awaitResignationResponses(): Promise<void> {
    if (this.#resignationRequests.length === 0) return;
    await new Promise<void>((resolve) => {
      const timeout = this.#options.timer.schedule(RESIGN_GRACE_MS, resolve);
      void Promise.all(this.#resignationRequests).then(() => {
        timeout.cancel();
        resolve();
      });
    });
  }

  // ---- steps

  /**
   * Runs one step of the core. Any exception is fatal, because the core has already changed its state and assumes that
   * the change was persisted. For example, if a vote were not persisted, this replica could vote for another candidate
   * in the same epoch after a restart.
   */
  #step(act: (moment: Moment) => readonly RaftEffect[]): void {
    try {
      this.#act(act);
    } catch (error) {
      this.#fatal(error);
    }
  }

  #act(act: (moment: Moment) => readonly RaftEffect[]): void {
    const { clock, random } = this.#options;
    const moment = { nowMs: clock.monotonicMs(), jitter: random.nextInt(JITTER_STEPS) / JITTER_STEPS };
    this.#execute(act(moment));
    this.#scheduleTick();
  }

  #scheduleTick(): void {
    this.#tick?.cancel();
    this.#tick = null;
    const { deadlineMs } = this.#core;
    if (this.#stopped || !Number.isFinite(deadlineMs)) return;
    const { clock, timer } = this.#options;
    const dueMs = deadlineMs === this.#postponed.deadlineMs ? this.#postponed.untilMs : deadlineMs;
    const delayMs = Math.max(0, dueMs - clock.monotonicMs());
    this.#tick = timer.schedule(delayMs, () => {
      if (!this.#maybePostpone(deadlineMs)) this.#step((moment) => this.#core.tick(moment));
    });
  }

  /**
   * A process that was paused cannot judge whether its peers were unresponsive: their messages are still unread, and
   * they may have been paused too. Each deadline is therefore postponed once, by the length of the pause or by the
   * fetch timeout, whichever is shorter.
   */
  #maybePostpone(deadlineMs: number): boolean {
    const { clock, timeouts } = this.#options;
    const nowMs = clock.monotonicMs();
    const lateMs = nowMs - deadlineMs;
    if (lateMs < LATE_MS || deadlineMs === this.#postponed.deadlineMs) return false;
    this.#postponed = { deadlineMs, untilMs: nowMs + Math.min(lateMs, timeouts.fetchTimeoutMs) };
    this.#scheduleTick();
    return true;
  }

  #execute(effects: readonly RaftEffect[]): void {
    const states = effects.filter((effect) => effect.kind === 'persistQuorumState');
    const last = states.at(-1);
    if (last !== undefined) {
      const { kraftVersion, voters } = this.#quorum;
      this.#options.stateStore.write(last.state, { kraftVersion, voterIds: voters.voterIds });
    }

    for (const effect of effects) {
      switch (effect.kind) {
        case 'persistQuorumState':
          break;
        case 'send':
          this.#send(effect.to, effect.request);
          break;
        case 'respond':
          this.#waitingRequests.respond(effect.request, effect.response);
          break;
        case 'serveFetch':
          this.#fetchService.serve(effect.request, effect.response);
          break;
        case 'serveSnapshot':
          this.#fetchService.serveSnapshot(effect.request, effect.response);
          break;
        case 'snapshotPiece':
          this.#snapshotPiece(effect);
          break;
        case 'becomeLeader':
          this.#startEpoch(effect.leaderEpoch, effect.grantingVoterIds);
          break;
        case 'leaderChanged':
          this.#leaderChanged(effect.leaderId, effect.leaderEpoch);
          break;
        case 'appendFetched':
          this.#appendFetched(effect.records, effect.leaderEpoch);
          break;
        case 'truncate':
          this.#truncate(effect.endOffset);
          break;
        case 'committed':
          this.#committed(effect.highWatermark);
          break;
        default:
          unreachable(effect);
      }
    }
  }

  // ---- the network

  #addressOf(replicaId: number): Address | null {
    const { self, endpoints } = this.#options;
    return replicaId === self.replicaId ? (endpoints[0] ?? null) : this.peers.addressOf(replicaId, this.#quorum.voters);
  }

  #send(to: ReplicaKey | null, request: RaftRequest): void {
    const { transport } = this.#options;
    const { voters } = this.#quorum;
    const address = to === null ? this.peers.nextDiscoveryAddress(voters) : this.peers.addressOf(to.replicaId, voters);
    const sent =
      transport === null || address === null
        ? Promise.reject(new Error('no controller address is known'))
        : transport.ask(address, request);
    const handled = sent.then(
      ({ response, leaderAddress }) => {
        if (this.#stopped) return;
        if (request.kind === 'fetch' && response.kind === 'fetch' && !this.#isUsable(request, response)) {
          this.#step((moment) => this.#core.failed(request, to, { moment, why: 'no-response' }));
          return;
        }
        if (response.epoch >= this.#core.epoch) this.peers.learn(response.leaderId, leaderAddress);
        this.#ownVoter.reportDuplicateNodeId(response);
        this.#step((moment) => this.#core.handleResponse(request, response, moment));
        if (request.kind === 'fetch') this.#ownVoter.maybeUpdateVoterSet();
      },
      (error: unknown) => {
        if (this.#stopped) return;
        this.#ownVoter.reportClusterIdMismatch(error, address);
        this.#step((moment) => this.#core.failed(request, to, { moment, why: failureOf(error) }));
      },
    );
    // No caller awaits this promise, so an exception from handling the response is reported here as a fatal error.
    handled.catch((error: unknown) => this.#fatal(error));
    if (request.kind === 'endQuorumEpoch') this.#resignationRequests.push(handled);
  }

  #isUsable(request: FetchRequest, { epoch, records }: FetchResponse): boolean {
    if (records.length === 0 || epoch !== request.epoch) return true;
    try {
      ensureFetched(request, records);
      return true;
    } catch (cause) {
      this.#options.logger.warn('received invalid metadata batches from the quorum leader; fetching them again', {
        error: String(cause),
      });
      return false;
    }
  }

  #isCaughtUp(replica: ReplicaKey): boolean {
    const progress = this.#core.progressOf(replica);
    const sinceMs = this.#options.clock.monotonicMs() - CAUGHT_UP_WITHIN_MS;
    return progress !== null && progress.lastCaughtUpMs !== null && (progress.lastFetchMs ?? sinceMs) > sinceMs;
  }

  // ---- leading

  #startEpoch(leaderEpoch: LeaderEpoch, grantingVoterIds: readonly number[]): void {
    const { self, clock } = this.#options;
    const quorum = this.#quorum;
    const baseOffset = this.#log.endOffset;
    // The first leader of a dynamic quorum moves the voters from the bootstrap snapshot into the log (KIP-853).
    const isFirst = quorum.kraftVersion > 0 && quorum.offset === -1;
    const change: QuorumChange = isFirst ? { kraftVersion: quorum.kraftVersion, voters: quorum.voters } : {};
    const { voterIds } = quorum.voters;
    const leader = { leaderId: self.replicaId, voterIds, grantingVoterIds };
    const nowMs = clock.nowMs();
    const batch = newEpochBatch({ baseOffset, leaderEpoch, nowMs }, leader, change);
    this.#leading = leaderEpoch;
    this.peers.forgetLeader();
    this.#delivery.leads({ leaderEpoch, epochStartOffset: baseOffset });
    this.#core.epochStarted(baseOffset);
    this.#appendControlBatch(batch, leaderEpoch, nowMs, change);
    this.#updateOwnVoter();
  }

  /** Appends an updated voter set if the leader's own entry is out of date, such as after an endpoint change. */
  #updateOwnVoter(): void {
    const own = this.#ownVoter.ifStale();
    if (own === null) return;
    this.#appendQuorumChange({ voters: this.#quorum.voters.with(own) }).catch(() => {});
  }

  /** Appends a change to the voter set or to kraft.version, and resolves when it is committed. */
  #appendQuorumChange(change: QuorumChange): Promise<void> {
    const leaderEpoch = this.#leading;
    if (leaderEpoch === null || this.#stopped) return Promise.reject(new NotLeaderError('not the quorum leader'));
    const nowMs = this.#options.clock.nowMs();
    const baseOffset = this.#log.endOffset;
    const batch = newQuorumChangeBatch({ baseOffset, leaderEpoch, nowMs }, change);
    const committed = this.#delivery.untilCommitted(header.nextOffset(batch, 0));
    this.#appendControlBatch(batch, leaderEpoch, nowMs, change);
    return committed;
  }

  #appendControlBatch(batch: Buffer, leaderEpoch: LeaderEpoch, nowMs: number, change: QuorumChange): void {
    this.#batches.enterControl(batch, { leaderEpoch, nowMs }, change);
    this.#write(batch, leaderEpoch);
  }

  #write(batches: Buffer, leaderEpoch: LeaderEpoch): void {
    this.#log.append(batches, leaderEpoch).then(
      () => this.#flushed(),
      (error: unknown) => this.#fatal(error),
    );
    this.#fetchService.wake();
  }

  #flushed(): void {
    if (!this.#stopped) this.#step(() => this.#core.flushed());
  }

  #leaderChanged(leaderId: number | null, leaderEpoch: LeaderEpoch): void {
    const { logger, listener, self } = this.#options;
    logger.debug('the quorum leader changed', { leaderId, leaderEpoch });
    this.#incoming = null;
    if (leaderId !== self.replicaId && this.#leading !== null) {
      this.#leading = null;
      this.#delivery.leads(null);
      this.#delivery.failWaiting(new NotLeaderError('lost the quorum leadership'));
      listener.handleLeadershipLost(this.#deliveredEndOffset);
    }
    listener.handleLeaderChange({ leaderId, leaderEpoch });
    this.#fetchService.wake();
  }

  // ---- following

  #appendFetched(records: Buffer, leaderEpoch: LeaderEpoch): void {
    const whole: Buffer[] = [];
    for (const { position, sizeInBytes } of batches(records)) {
      whole.push(records.subarray(position, position + sizeInBytes));
    }
    for (const batch of whole) this.#batches.enter(batch);
    this.#write(whole.length === 1 ? whole[0]! : Buffer.concat(whole), leaderEpoch);
  }

  #truncate(endOffset: Offset): void {
    this.#batches.truncateTo(endOffset);
    this.#log.truncateTo(endOffset).then(
      () => {
        if (!this.#stopped) this.#step(() => this.#core.truncated());
      },
      (error: unknown) => this.#fatal(error),
    );
  }

  #snapshotPiece(piece: Extract<RaftEffect, { kind: 'snapshotPiece' }>): void {
    const { snapshotId, position, data, last } = piece;
    if (position === 0 || this.#incoming === null) this.#incoming = { snapshotId, pieces: [] };
    this.#incoming.pieces.push(data);
    if (!last) return;
    const { pieces } = this.#incoming;
    this.#incoming = null;
    this.#install(snapshotId, Buffer.concat(pieces)).catch((error: unknown) => this.#fatal(error));
  }

  async #install(id: SnapshotId, data: Buffer): Promise<void> {
    const { logger, listener, staticVoters } = this.#options;
    let content: SnapshotContent;
    try {
      content = readSnapshotFile(data);
    } catch (error) {
      logger.warn('received an unreadable metadata snapshot from the quorum leader; retrying', {
        ...id,
        error: String(error),
      });
      this.#step((moment) => this.#core.snapshotRefused(moment));
      return;
    }
    this.#log.writeSnapshot(id, data);
    await this.#log.resetToSnapshot();
    if (this.#stopped) return;
    const before = { offset: -1, voters: staticVoters ?? new VoterSet([]), kraftVersion: 0 };
    const quorum = quorumOf(id, content, before);
    this.#batches.restart(quorum);
    this.#delivery.call(() => listener.handleSnapshot(newSnapshot(id, content, quorum)));
    logger.info('replaced the metadata log with a snapshot from the quorum leader', { ...id });
    this.#step(() => this.#core.snapshotInstalled(id));
  }

  // ---- committing

  #committed(highWatermark: Offset): void {
    this.#delivery.committed(highWatermark);
    this.#fetchService.wake();
    this.#resignIfRemoved(highWatermark);
    this.#delivery.schedule();
  }

  /** A leader that was removed from the voter set resigns once that change is committed. */
  #resignIfRemoved(highWatermark: Offset): void {
    if (this.#leading === null || this.#core.isVoter || this.#quorum.offset >= highWatermark) return;
    void Promise.resolve().then(() => {
      if (!this.#stopped) this.#step((moment) => this.#core.resign(moment));
    });
  }

  /** The end offset of the batches that have been delivered to the listener. */
  get #deliveredEndOffset(): Offset {
    return this.#delivery.deliveredEndOffset ?? this.#log.endOffset;
  }

  #fatal(cause: unknown): void {
    if (this.#stopped) return;
    const error = asError(cause);
    this.#stopped = true;
    this.#tick?.cancel();
    this.#delivery.failWaiting(error);
    if (this.#leading !== null) this.#options.listener.handleLeadershipLost(this.#deliveredEndOffset);
    this.#leading = null;
    this.#options.onFatal(error);
  }

  get #quorum(): QuorumAt {
    return this.#batches.quorum;
  }
}

function failureOf(error: unknown): RequestFailure {
  if (error instanceof QuorumRefusal) return 'refused';
  return error instanceof NodeUnavailableError && error.isRefused ? 'down' : 'no-response';
}
