/**
 * Detects that an ephemeral cluster can never elect a controller again. A voter is identified by its directory, which
 * ends with its process. The next process becomes a voter only if a majority of the current voters commits that change.
 */
import type { ChildProcess } from 'node:child_process';
import type { Timer } from '../../base/clock.ts';
import { sleep } from '../../base/sleep.ts';
import type { Uuid } from '../../base/uuid.ts';
import { requestOfMember } from './member-request.ts';

export interface QuorumCommand {
  readonly kind: 'quorum';
}

export interface QuorumReport {
  readonly kind: 'quorum';
  /** Null until the process has formatted its directory. */
  readonly directoryId: Uuid | null;
  /** The directories of the voters that the process knows. The list is empty until its broker has started. */
  readonly voters: readonly Uuid[];
  readonly isLeader: boolean;
}

const POLL_MS = 250;
/** With exactly half of the voters left, a change of the voters that is in flight may still restore a majority. */
const LEADERLESS_POLLS_MAX = 20;

/** Runs in the supervisor. `controllers` returns the current processes of the controllers. */
export async function untilQuorumIsLost(controllers: () => readonly ChildProcess[], timer: Timer): Promise<void> {
  for (let leaderlessPolls = 0; leaderlessPolls < LEADERLESS_POLLS_MAX; await sleep(timer, POLL_MS)) {
    const reports = (await Promise.all(controllers().map(requestReport))).filter((report) => report !== null);
    const directories = new Set(reports.map(({ directoryId }) => directoryId));
    // The controllers may know different voter sets, and a majority of any one of them is enough.
    const shares = reports.map(
      ({ voters }) => voters.filter((id) => directories.has(id)).length / (voters.length || 1),
    );
    const share = Math.max(0, ...shares);
    if (share < 0.5) return;
    leaderlessPolls = share > 0.5 || reports.some(({ isLeader }) => isLeader) ? 0 : leaderlessPolls + 1;
  }
}

/** Resolves with null if the process exits. There is no timeout, because a suspended process still has its data. */
function requestReport(child: ChildProcess): Promise<QuorumReport | null> {
  return requestOfMember<QuorumCommand, QuorumReport>(child, { kind: 'quorum' }, 'quorum');
}
