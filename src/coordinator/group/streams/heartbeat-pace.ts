/**
 * Chooses the heartbeat interval for a member of a streams group. Members learn of every change through their own
 * heartbeats, so at Kafka's default interval each step of a rebalance takes 5 s. The developer profile therefore asks
 * for more frequent heartbeats, unless the interval is configured.
 *
 * Missing source topics need care. When Kafka Streams first sees that status, it starts a timer of twice the current
 * interval, and the application fails if the timer expires. A member therefore gets the configured interval with the
 * first such status. It acknowledges its assignment at once, and the response to that heartbeat is withheld until the
 * stream thread has had time to start the timer. From then on the interval does not affect the timer.
 */
import type { StreamsGroupSettings } from './streams-group-config.ts';

/** The interval of a member that has reached its target. It limits how long a new member waits for tasks. */
const SETTLED_INTERVAL_MS = 500;
/** The interval of a member that waits for topics, for an assignment or for other members. */
const WAITING_INTERVAL_MS = 100;
const TIMER_START_MS = 1000;

export type MemberProgress = 'settled' | 'waiting' | 'missing-source-topics';

export class HeartbeatPace {
  /** When each member was first told that source topics are missing. */
  readonly #toldAtMs = new Map<string, number>();

  next(
    memberKey: string,
    progress: MemberProgress,
    { heartbeatIntervalMs, hasFastHeartbeats }: StreamsGroupSettings,
    nowMs: number,
  ): { readonly heartbeatIntervalMs: number; readonly holdMs: number } {
    if (!hasFastHeartbeats) return { heartbeatIntervalMs, holdMs: 0 };
    if (progress !== 'missing-source-topics') {
      this.forget(memberKey);
      return { heartbeatIntervalMs: progress === 'settled' ? SETTLED_INTERVAL_MS : WAITING_INTERVAL_MS, holdMs: 0 };
    }
    const toldAtMs = this.#toldAtMs.get(memberKey);
    if (toldAtMs === undefined) {
      this.#toldAtMs.set(memberKey, nowMs);
      return { heartbeatIntervalMs, holdMs: 0 };
    }
    const holdMs = Math.max(0, TIMER_START_MS - Math.abs(nowMs - toldAtMs));
    return { heartbeatIntervalMs: WAITING_INTERVAL_MS, holdMs };
  }

  forget(memberKey: string): void {
    this.#toldAtMs.delete(memberKey);
  }
}
