/**
 * Adds, removes and updates voters on the leader (KIP-853). Each change is one VotersRecord, which takes effect as soon
 * as it is appended. The upgrade from static voters (kraft.version 0) to dynamic ones (1) is also a VotersRecord,
 * written together with the new version.
 *
 * Invariants:
 * - Only one change is in progress at a time, and only after the leader has committed a record in its own epoch. The
 *   majorities of two successive voter sets therefore always overlap.
 * - A new voter must have caught up, so that it does not stall the high watermark.
 * - A leader that removes itself keeps leading until the change is committed.
 */
import { assert } from '../base/assert.ts';
import type { Timer } from '../base/clock.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { QuorumChange } from './control-records.ts';
import type { QuorumAt } from './quorum-history.ts';
import type { ReplicaKey } from './raft-message.ts';
import type { Address, OwnVoter } from './raft-transport.ts';
import { kraftVersionProblem, ReportedVoters } from './reported-voters.ts';
import type { VoterSet } from './voter-set.ts';

export interface VoterChangeResult {
  readonly error: ErrorName;
  readonly message: string | null;
}

/** The parts of the driver that voter changes use. */
export interface VoterChangeLeader {
  readonly timer: Timer;
  /** How long a change may take to commit if the request has no timeout. */
  readonly timeoutMs: number;
  /** The listener that every controller must have. */
  readonly listenerName: string;
  /** This replica's own voter entry. */
  readonly own: OwnVoter;
  /** Returns null if this replica is not the leader. */
  leadership(): {
    readonly leaderEpoch: LeaderEpoch;
    readonly hasCommittedInEpoch: boolean;
    readonly highWatermark: Offset;
    readonly quorum: QuorumAt;
  } | null;
  /** Whether this observer has caught up with the leader and has fetched recently. */
  isCaughtUp(replica: ReplicaKey): boolean;
  kraftVersions(address: Address): Promise<{ readonly min: number; readonly max: number }>;
  /** Resolves when the change is committed, and rejects if the leadership is lost. */
  append(change: QuorumChange): Promise<void>;
}

const INVALID_VOTER = 'A voter needs a node id that is not negative and a directory id that is not zero.';

const done: VoterChangeResult = { error: 'NONE', message: null };
const notLeader: VoterChangeResult = { error: 'NOT_LEADER_OR_FOLLOWER', message: null };

export class VoterChanges {
  readonly #leader: VoterChangeLeader;
  readonly #reported: ReportedVoters;
  #pending = false;

  constructor(leader: VoterChangeLeader) {
    this.#leader = leader;
    this.#reported = new ReportedVoters(leader.own);
  }

  /** Adds a voter. If `ackWhenCommitted` is false, this resolves as soon as the record is appended. */
  async add(
    voter: OwnVoter,
    options: { readonly timeoutMs: number; readonly ackWhenCommitted: boolean },
  ): Promise<VoterChangeResult> {
    const address = voter.endpoints.find(({ name }) => name === this.#leader.listenerName);
    if (this.#leader.leadership() === null) return notLeader;
    if (voter.voterId < 0 || voter.directoryId === ZERO_UUID) {
      return failed('INVALID_REQUEST', INVALID_VOTER);
    }
    if (address === undefined) {
      const endpoints = voter.endpoints.map(({ name, host, port }) => `${name}://${host}:${port}`);
      return failed(
        'INVALID_REQUEST',
        `The new voter needs an endpoint for the listener ${this.#leader.listenerName}, ` +
          `but has only [${endpoints.join(', ')}].`,
      );
    }

    return this.#exclusively('adding', async ({ voters, kraftVersion }, leaderEpoch) => {
      const key = keyText({ replicaId: voter.voterId, directoryId: voter.directoryId });
      if (voters.voter(voter.voterId) !== undefined) {
        const text = `Cannot add voter ${key}: its id is in use. The voters are ${setText(voters)}.`;
        return failed('DUPLICATE_VOTER', text);
      }

      let kraftVersions: { readonly min: number; readonly max: number };
      try {
        kraftVersions = await this.#leader.kraftVersions(address);
      } catch {
        return failed(
          'REQUEST_TIMED_OUT',
          `Cannot add voter ${key}: it does not respond. Start it and check its endpoint.`,
        );
      }
      if (kraftVersions.min > kraftVersion || kraftVersions.max < kraftVersion) {
        return failed(
          'INVALID_REQUEST',
          `Cannot add voter ${key}: it supports kraft.version ${kraftVersions.min} to ` +
            `${kraftVersions.max}, but the cluster ` +
            `uses ${kraftVersion}.`,
        );
      }

      // During the await, another replica may have become the leader and changed the voters.
      if (this.#leader.leadership()?.leaderEpoch !== leaderEpoch) return notLeader;
      if (!this.#leader.isCaughtUp({ replicaId: voter.voterId, directoryId: voter.directoryId })) {
        return failed(
          'REQUEST_TIMED_OUT',
          `Cannot add voter ${key}: it has not caught up with the leader. Retry later.`,
        );
      }

      const committed = this.#leader.append({ voters: voters.adding({ ...voter, kraftVersions }) });
      if (options.ackWhenCommitted) return this.#within(options.timeoutMs, committed);
      committed.catch(() => {});
      return done;
    });
  }

  async remove(replica: ReplicaKey): Promise<VoterChangeResult> {
    if (this.#leader.leadership() === null) return notLeader;
    if (replica.replicaId < 0 || replica.directoryId === ZERO_UUID) {
      return failed('INVALID_REQUEST', INVALID_VOTER);
    }
    return this.#exclusively('removing', async ({ voters }) => {
      const present = voters.voter(replica.replicaId);
      if (present?.directoryId !== replica.directoryId || voters.voters.length === 1) {
        const text =
          `Voter ${keyText(replica)} is either unknown or the only voter, so it cannot be removed. ` +
          `The voters are ${setText(voters)}.`;
        return failed('VOTER_NOT_FOUND', text);
      }
      return this.#within(this.#leader.timeoutMs, this.#leader.append({ voters: voters.removing(replica.replicaId) }));
    });
  }

  /** Updates a voter's endpoints and supported versions. It resolves without waiting for the record to be committed. */
  async update(voter: OwnVoter): Promise<VoterChangeResult> {
    const { min, max } = voter.kraftVersions;
    if (this.#leader.leadership() === null) return notLeader;
    if (voter.voterId < 0 || voter.directoryId === ZERO_UUID || min < 0 || max < min)
      return failed('INVALID_REQUEST', null);
    if (!voter.endpoints.some(({ name }) => name === this.#leader.listenerName)) return failed('INVALID_REQUEST', null);
    return this.#exclusively('updating', async ({ voters, kraftVersion }, leaderEpoch) => {
      if (min > kraftVersion || max < kraftVersion) return failed('INVALID_REQUEST', null);
      const known = voters.voter(voter.voterId);
      if (kraftVersion === 0) {
        if (known === undefined) return failed('VOTER_NOT_FOUND', null);
        this.#reported.report(voter, voters, leaderEpoch);
        return done;
      }
      if (known?.directoryId !== voter.directoryId) return failed('VOTER_NOT_FOUND', null);
      this.#leader.append({ voters: voters.with(voter) }).catch(() => {});
      return done;
    });
  }

  /** Returns the reason why `raiseKraftVersion` would fail, or null if it would succeed or has nothing to do. */
  kraftVersionProblem(kraftVersion: number): string | null {
    const leadership = this.#leader.leadership();
    if (leadership === null) return 'the leader of the quorum has changed';
    const { quorum, leaderEpoch } = leadership;
    if (kraftVersion === quorum.kraftVersion) return null;
    return kraftVersionProblem(this.#reported.of(quorum.voters, leaderEpoch), kraftVersion);
  }

  /**
   * Upgrades kraft.version from 0 to 1 by appending a KRaftVersion record and a KRaftVoters record. Call this only if
   * `kraftVersionProblem` returns null.
   */
  raiseKraftVersion(kraftVersion: number): void {
    const leadership = this.#leader.leadership();
    if (leadership === null || kraftVersion === leadership.quorum.kraftVersion) return;
    assert(this.kraftVersionProblem(kraftVersion) === null, `kraft.version ${kraftVersion} is not possible yet`);
    const voters = this.#reported.of(leadership.quorum.voters, leadership.leaderEpoch);
    // The append is not awaited, because committing any later record also commits these two control records.
    this.#leader.append({ kraftVersion, voters }).catch(() => {});
  }

  async #exclusively(
    doing: 'adding' | 'removing' | 'updating',
    change: (quorum: QuorumAt, leaderEpoch: LeaderEpoch) => Promise<VoterChangeResult>,
  ): Promise<VoterChangeResult> {
    const leadership = this.#leader.leadership();
    if (leadership === null) return notLeader;
    const { hasCommittedInEpoch, highWatermark, quorum, leaderEpoch } = leadership;
    if (this.#pending) return failed('REQUEST_TIMED_OUT', 'Another voter change is in progress. Retry later.');
    if (!hasCommittedInEpoch) {
      return failed('REQUEST_TIMED_OUT', 'The new leader has not committed a record in its epoch yet. Retry later.');
    }
    // With static voters (kraft.version 0), voters can be updated but not added or removed. The leader keeps the
    // updates in memory.
    if (quorum.kraftVersion < 1 && doing !== 'updating') {
      const feature = `kraft.version is ${quorum.kraftVersion}`;
      return failed(
        'UNSUPPORTED_VERSION',
        `The voters are static because ${feature}. Upgrade that feature before ${doing} a voter.`,
      );
    }
    if (quorum.offset >= highWatermark) {
      return failed(
        'REQUEST_TIMED_OUT',
        `The voter change at offset ${quorum.offset} is not committed yet (the high watermark is ` +
          `${highWatermark}). Retry later.`,
      );
    }
    this.#pending = true;
    try {
      return await change(quorum, leaderEpoch);
    } finally {
      this.#pending = false;
    }
  }

  #within(timeoutMs: number, committed: Promise<void>): Promise<VoterChangeResult> {
    return new Promise((resolve) => {
      const timeout = this.#leader.timer.schedule(timeoutMs, () => resolve(failed('REQUEST_TIMED_OUT', null)));
      committed.then(
        () => resolve(done),
        () => resolve(notLeader),
      );
      committed.catch(() => {}).finally(() => timeout.cancel());
    });
  }
}

function failed(error: ErrorName, message: string | null): VoterChangeResult {
  return { error, message };
}

function keyText({ replicaId, directoryId }: ReplicaKey): string {
  return `${replicaId} (directory ${directoryId})`;
}

function setText(voters: VoterSet): string {
  return `[${voters.keys.map(keyText).join(', ')}]`;
}
