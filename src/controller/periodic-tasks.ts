/**
 * The active controller's periodic tasks. They fence brokers whose sessions have expired, return leadership to
 * preferred replicas, and hold unclean elections for leaderless partitions whose topic allows them. They also remove
 * expired delegation tokens, and append NoOpRecords so that readers of the metadata log can tell that they are up to
 * date.
 */
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Controller } from './controller.ts';

export interface ControllerTasksOptions {
  readonly controller: Pick<
    Controller,
    | 'active'
    | 'fenceStaleBroker'
    | 'restartSessions'
    | 'balanceLeaders'
    | 'electUncleanLeaders'
    | 'writeNoOp'
    | 'removeExpiredTokens'
  >;
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `leader.imbalance.check.interval.seconds`, or null if `auto.leader.rebalance.enable` is false. */
  readonly balanceIntervalMs: number | null;
  /** `unclean.leader.election.interval.ms` */
  readonly uncleanIntervalMs: number;
  /**
   * `metadata.max.idle.interval.ms`, or null if it is 0. As in Apache Kafka, the NoOpRecord is written even if the log
   * is not idle.
   */
  readonly noOpIntervalMs: number | null;
  /** `delegation.token.expiry.check.interval.ms`, or null if delegation tokens are disabled. */
  readonly tokenCheckIntervalMs: number | null;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
}

/**
 * The number of session checks per session timeout. With 8 checks, a broker is fenced at most an eighth of the timeout
 * after its session expires.
 */
const CHECKS_PER_SESSION = 8;

export class ControllerTasks {
  readonly #options: ControllerTasksOptions;
  readonly #timers = new Set<TimerHandle>();
  #stopped = false;

  constructor(options: ControllerTasksOptions) {
    this.#options = options;
  }

  start(): void {
    const { controller, sessionTimeoutMs, balanceIntervalMs, uncleanIntervalMs, noOpIntervalMs, clock } = this.#options;
    const checkIntervalMs = Math.max(1, Math.floor(sessionTimeoutMs / CHECKS_PER_SESSION));
    let checkedMs = clock.monotonicMs();
    this.#every(checkIntervalMs, async () => {
      const nowMs = clock.monotonicMs();
      // A check that runs very late means that this process was suspended and could not receive heartbeats. Restart all
      // sessions, so that live brokers are not fenced.
      if (nowMs - checkedMs > checkIntervalMs + sessionTimeoutMs / 2) controller.restartSessions();
      checkedMs = nowMs;
      return controller.fenceStaleBroker();
    });
    if (balanceIntervalMs !== null) this.#every(balanceIntervalMs, () => controller.balanceLeaders());
    this.#every(uncleanIntervalMs, () => controller.electUncleanLeaders());
    if (noOpIntervalMs !== null) this.#every(noOpIntervalMs, () => controller.writeNoOp());
    const { tokenCheckIntervalMs } = this.#options;
    if (tokenCheckIntervalMs !== null) this.#every(tokenCheckIntervalMs, () => controller.removeExpiredTokens());
  }

  stop(): void {
    this.#stopped = true;
    for (const timer of this.#timers) timer.cancel();
  }

  /** Runs `task` periodically. The task returns true if it should run again immediately. */
  #every(intervalMs: number, task: () => Promise<boolean>): void {
    if (this.#stopped) return;
    const timer = this.#options.timer.schedule(intervalMs, () => {
      this.#timers.delete(timer);
      this.#perform(task).finally(() => this.#every(intervalMs, task));
    });
    this.#timers.add(timer);
  }

  async #perform(task: () => Promise<boolean>): Promise<void> {
    try {
      while (this.#options.controller.active && !this.#stopped && (await task())) {
        // Repeat until the task has nothing left to do.
      }
    } catch (error) {
      // Another controller has become active and takes over the task.
      this.#options.logger.debug('a periodic controller task was aborted', { error: String(error) });
    }
  }
}
