/**
 * What the leader of a quorum with kraft.version 0 knows of the voters beyond their ids and addresses: their directories and the
 * kraft.versions that they support. The configuration does not say it, so each voter reports it to each new leader
 * (UpdateRaftVoter), which keeps it in memory until the quorum is raised to kraft.version 1 and the log can say it.
 */
import type { LeaderEpoch } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { OwnVoter } from './raft-transport.ts';
import { VoterSet } from './voter-set.ts';

export class ReportedVoters {
  readonly #own: OwnVoter;
  /** A report is for one leader. */
  #leaderEpoch: LeaderEpoch = -1;
  #voters = new VoterSet([]);

  /** `own`: of the replica that leads. */
  constructor(own: OwnVoter) {
    this.#own = own;
  }

  /** The voters of the configuration, with what was reported in this epoch. */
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

/** Why these voters cannot have a kraft.version yet, in Kafka's words; null where they can. */
export function kraftVersionProblem(voters: VoterSet, kraftVersion: number): string | null {
  const ready = voters.voters.every(
    ({ directoryId, kraftVersions: { min, max } }) =>
      directoryId !== ZERO_UUID && min <= kraftVersion && kraftVersion <= max,
  );
  if (ready) return null;
  return `kraft.version cannot be raised to ${kraftVersion} until every voter has reported support for it. Check that all controllers are running and up to date.`;
}
