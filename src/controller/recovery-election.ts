/**
 * Chooses the leader of a partition that has no replica which is known to be complete (KIP-966, unclean recovery).
 *
 * An acknowledged record was on the last leader, and on at least `min.insync.replicas` replicas. The logs of the last
 * leader, or of any `replicas - min.insync.replicas + 1` replicas, therefore include it unless a copy was damaged. A power
 * loss can damage a copy without a trace, so the other replicas get one broker session to respond too.
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';

export interface LogExtent {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** The leader epoch of the last batch. It has no meaning for an empty log. */
  readonly lastEpoch: LeaderEpoch;
}

export interface RecoveringReplica {
  readonly brokerId: number;
  /** Whether the replica has reported a loss, and has not been in the ISR since. */
  readonly isDamaged: boolean;
  readonly isLastLeader: boolean;
  /** Whether it is still in the ISR or the ELR, although it cannot lead now. */
  readonly isEligible: boolean;
  /**
   * The replica's log in the current broker epoch and leader epoch, or why that is unknown:
   * - `stopped`: The broker had a controlled shutdown.
   * - `absent`: The broker is fenced, or its directory is offline.
   * - `expected`: The broker is starting, or has yet to respond.
   * - `unreadable`: The broker could lead, but the controller cannot query it.
   */
  readonly log: LogExtent | 'stopped' | 'absent' | 'expected' | 'unreadable';
}

export interface RecoverySituation {
  /** The replicas are in the order of the assignment. */
  readonly replicas: readonly RecoveringReplica[];
  readonly minInsyncReplicas: number;
  /** The time since the first response, in broker sessions. */
  readonly waitedSessions: number;
}

export type RecoveryDecision =
  | { readonly kind: 'elect'; readonly leader: number }
  | { readonly kind: 'wait' }
  /** The partition needs one of these brokers, or an unclean election. */
  | { readonly kind: 'blocked'; readonly waitingFor: readonly number[] };

type Compared = RecoveringReplica & { readonly log: LogExtent };

/** The longest wait for a broker that is running but does not respond, in broker sessions. */
export const EXPECTED_SESSIONS_MAX = 3;

export function decideRecovery({ replicas, minInsyncReplicas, waitedSessions }: RecoverySituation): RecoveryDecision {
  const best = bestReplica(replicas);
  if (best === undefined) return { kind: 'wait' };
  const elect = { kind: 'elect', leader: best.brokerId } as const;

  const missing = replicas.filter((replica) => !isCompared(replica) && replica.log !== 'unreadable');
  if (missing.length === 0) return elect;
  // This is Apache Kafka's rule, for a controller that has nothing to compare.
  if (best.log === 'unreadable' && best.isLastLeader && !missing.some(({ isEligible }) => isEligible)) return elect;

  const isAnyExpected = missing.some(({ log }) => log === 'expected');
  if (waitedSessions < (isAnyExpected ? EXPECTED_SESSIONS_MAX : 1)) return { kind: 'wait' };

  const complete = missing.filter(({ isEligible, log }) => isEligible && log === 'stopped');
  if (complete.length > 0) return blockedBy(complete);
  const intact = replicas.filter((replica) => isCompared(replica) && !replica.isDamaged);
  const hasQuorum = intact.length > replicas.length - minInsyncReplicas;
  return hasQuorum || intact.some(({ isLastLeader }) => isLastLeader) ? elect : blockedBy(missing);
}

/** Returns the available replica that is the most likely to have every acknowledged record. */
export function bestReplica(replicas: readonly RecoveringReplica[]): RecoveringReplica | undefined {
  const unreadable = replicas.filter(({ log }) => log === 'unreadable');
  const trusted = unreadable.filter(({ isDamaged }) => !isDamaged);
  const lastLeader = trusted.find(({ isLastLeader }) => isLastLeader);
  if (lastLeader !== undefined) return lastLeader;

  const best = bestLog(replicas.filter(isCompared));
  return best?.isDamaged === false ? best : (trusted[0] ?? best ?? unreadable[0]);
}

function bestLog(replicas: readonly Compared[]): Compared | undefined {
  // Records that some replica has deleted are no evidence. They would let a stale log beat one that retention emptied.
  const deletedEndOffset = Math.max(...replicas.map(({ log }) => log.logStartOffset));
  const epochOf = ({ log }: Compared): LeaderEpoch => (log.logEndOffset > deletedEndOffset ? log.lastEpoch : -1);
  return replicas.toSorted(
    (a, b) =>
      epochOf(b) - epochOf(a) ||
      b.log.logEndOffset - a.log.logEndOffset ||
      Number(a.isDamaged) - Number(b.isDamaged) ||
      Number(b.isLastLeader) - Number(a.isLastLeader) ||
      b.log.logStartOffset - a.log.logStartOffset,
  )[0];
}

function isCompared(replica: RecoveringReplica): replica is Compared {
  return typeof replica.log === 'object';
}

function blockedBy(replicas: readonly RecoveringReplica[]): RecoveryDecision {
  return { kind: 'blocked', waitingFor: replicas.map(({ brokerId }) => brokerId) };
}
