/**
 * Retries the renames that Windows refuses while a virus scanner or an indexer has one of the files open. The wait
 * between attempts blocks the event loop.
 */
import type { Clock } from '../base/clock.ts';
import type { RenameMode } from './file-system.ts';

const RENAME_RETRY_MS = 10;
/** Work that can be postponed waits too, because a scanner would open the new file of each later attempt again. */
const WAITS_MS: Readonly<Record<RenameMode, number>> = { now: 1000, brief: 50, later: 50 };
/** Each failed target adds this time to the backoff, so lasting holds block about 5 % of the time. */
const BACKOFF_PER_TARGET_MS = 1000;
/** A target that is never renamed again must not lengthen the backoff of the others forever. */
const MEMORY_MS = 300_000;

function block(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}

export class HeldRenames {
  readonly #clock: Clock | undefined;
  readonly #block: typeof block;
  /** The targets whose last rename failed, each with the time of its last wait. */
  readonly #failed = new Map<string, number>();

  constructor(clock: Clock | undefined, wait: typeof block = block) {
    this.#clock = clock;
    this.#block = wait;
  }

  /** Calls `rename` until it succeeds, or throws its last error. */
  retry(target: string, mode: RenameMode, rename: () => void): void {
    const nowMs = this.#clock?.monotonicMs() ?? 0;
    // Without the backoff, each partition that needs a held checkpoint would wait for it. The backoff must end, because
    // one long hold would otherwise make every later brief hold fail too.
    const backoffEndMs = (this.#failed.get(target) ?? -Infinity) + this.#failed.size * BACKOFF_PER_TARGET_MS;
    const mayWait = mode === 'now' || nowMs >= backoffEndMs;

    for (let waitedMs = 0; ; waitedMs += RENAME_RETRY_MS) {
      try {
        rename();
        this.#failed.delete(target);
        return;
      } catch (error) {
        const { code = '' } = error as NodeJS.ErrnoException;
        if (!mayWait || !['EPERM', 'EACCES', 'EBUSY'].includes(code)) throw error;
        if (waitedMs >= WAITS_MS[mode]) {
          for (const [other, waitedAtMs] of this.#failed)
            if (nowMs - waitedAtMs > MEMORY_MS) this.#failed.delete(other);
          this.#failed.set(target, nowMs);
          throw error;
        }
      }
      this.#block(RENAME_RETRY_MS);
    }
  }
}
