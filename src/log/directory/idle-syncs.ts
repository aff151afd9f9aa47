/**
 * Syncs each changed log once it has become idle, so that a clean stop has little left to do. One timer serves the
 * whole directory, and it runs only while a change is waiting. An append therefore never reads the clock.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';

export interface IdleSyncsOptions {
  readonly timer: Timer;
  /** A log is idle when it has not changed from one check to the next. */
  readonly checkIntervalMs: number;
  /** Must not reject. */
  readonly sync: (log: TopicPartition) => Promise<void> | undefined;
}

export class IdleSyncs {
  readonly #options: IdleSyncsOptions;
  /** The logs that changed since the last check. Each log always passes the same object. */
  #changed = new Set<TopicPartition>();
  /** The logs that changed in the interval before the last check. */
  #changedEarlier = new Set<TopicPartition>();
  /** It stays set during a check, so that checks never overlap. */
  #timer: TimerHandle | null = null;
  #isStopped = false;

  constructor(options: IdleSyncsOptions) {
    this.#options = options;
  }

  changed(log: TopicPartition): void {
    if (this.#isStopped) return;
    this.#changed.add(log);
    if (this.#timer === null) this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    this.#timer = this.#options.timer.schedule(this.#options.checkIntervalMs, () => void this.#check());
  }

  async #check(): Promise<void> {
    const candidates = this.#changedEarlier;
    this.#changedEarlier = this.#changed;
    this.#changed = new Set();
    // One log is synced at a time, which leaves the disk and the thread pool to requests.
    for (const log of candidates) {
      if (this.#changedEarlier.has(log) || this.#changed.has(log)) continue;
      await this.#options.sync(log);
      if (this.#isStopped) return;
    }
    this.#timer = null;
    if (this.#changedEarlier.size > 0 || this.#changed.size > 0) this.#schedule();
  }
}
