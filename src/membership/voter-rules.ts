/**
 * Keeps the voters of a cluster that met at the ZooKeeper stand-in at one or three. Two voters tolerate no loss, so the
 * quorum has two only between two changes.
 *
 *     one voter, and two candidates              → add one
 *     two voters, and a candidate                → add it
 *     two voters otherwise                       → remove the follower
 *     three voters, one gone, and a candidate    → remove the one that is gone
 *
 * The removal comes first, because four voters of which one is gone tolerate no loss either, and because an emptied
 * broker may return with the id of the voter that it replaces.
 */
export const VOTERS_MAX = 3;
/** A running replica fetches at least twice a second. This is the default of `controller.quorum.fetch.timeout.ms`. */
export const GONE_AFTER_MS = 2000;

export interface Replica {
  readonly nodeId: number;
  /** The time since its last fetch. It is 0 for the leader. */
  readonly silentMs: number;
}

export interface QuorumFacts<Each extends Replica> {
  readonly leaderId: number;
  readonly voters: readonly Each[];
  /** The observers that have a controller listener and have caught up. */
  readonly candidates: readonly Each[];
}

export interface VoterChange<Each extends Replica> {
  readonly kind: 'add' | 'remove';
  readonly replica: Each;
}

export function nextVoterChange<Each extends Replica>(facts: QuorumFacts<Each>): VoterChange<Each> | null {
  const { leaderId, voters } = facts;
  const candidates = facts.candidates.filter(({ silentMs }) => silentMs < GONE_AFTER_MS);
  const hasSuccessor = (voter: Each): boolean =>
    candidates.some(({ nodeId, silentMs }) => nodeId === voter.nodeId && silentMs < voter.silentMs);
  const gone = voters.filter((voter) => voter.silentMs >= GONE_AFTER_MS || hasSuccessor(voter));
  const newcomers = candidates.filter(({ nodeId }) => !voters.some((voter) => voter.nodeId === nodeId));

  if (voters.length >= VOTERS_MAX) {
    // A removal takes effect when it is appended, so the remaining voters must be able to commit it.
    const canCommit = voters.length - gone.length > (voters.length - 1) / 2;
    const replica = gone.find((voter) => voters.length > VOTERS_MAX || newcomers.length > 0 || hasSuccessor(voter));
    return canCommit && replica !== undefined ? { kind: 'remove', replica } : null;
  }
  const newcomerCount = new Set(newcomers.map(({ nodeId }) => nodeId)).size;
  if (gone.length === 0 && voters.length + newcomerCount >= VOTERS_MAX) return { kind: 'add', replica: newcomers[0]! };
  const follower = voters.find(({ nodeId }) => nodeId !== leaderId);
  return voters.length === 2 ? { kind: 'remove', replica: follower! } : null;
}
