/**
 * Holds the directory ids and supported kraft.versions of the voters while the quorum uses kraft.version 0. The static
 * configuration lacks this information, so each voter reports it to each new leader with UpdateRaftVoter. The leader
 * keeps the reports in memory until the upgrade to kraft.version 1 writes them to the log.
 */
import type { LeaderEpoch } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { OwnVoter } from './raft-transport.ts';
import { VoterSet } from './voter-set.ts';

export class ReportedVoters {
  readonly #own: OwnVoter;
  /** The epoch in which the reports were received. The reports are discarded when the epoch changes. */
  #leaderEpoch: LeaderEpoch = -1;
  #voters = new VoterSet([]);

  /** `own` is the leader's own voter entry. */
  constructor(own: OwnVoter) {
    this.#own = own;
  }

  /** Returns the configured voters, updated with the reports received in this epoch. */
  of(configured: VoterSet, leaderEpoch: LeaderEpoch): VoterSet {
    if (this.#leaderEpoch !== leaderEpoch) {
      this.#leaderEpoch = leaderEpoch;
      this.#voters = configured.with(this.#own);
    }
    return this.#voters;
  }

  report(voter: OwnVoter, configured: VoterSet, leaderEpoch: LeaderEpoch): void {
    this.#voters = this.of(configured, leaderEpoch).with(voter);
  }
}

/** Returns the reason why these voters cannot be upgraded to `kraftVersion` yet, or null if they can. */
export function kraftVersionProblem(voters: VoterSet, kraftVersion: number): string | null {
  const ready = voters.voters.every(
    ({ directoryId, kraftVersions: { min, max } }) =>
      directoryId !== ZERO_UUID && min <= kraftVersion && kraftVersion <= max,
  );
  if (ready) return null;
  return (
    `kraft.version cannot be raised to ${kraftVersion} until every voter has reported support for ` +
    'it. Check that all controllers are running and up to date.'
  );
}
