/** Repeats a call that fails with a retriable error, and decides when to give up. */

import { pause, type Waits } from '../../base/abortable-waits.ts';
import type { Clock } from '../../base/clock.ts';
import type { TestkitError } from '../public/errors.ts';
import { type FullDisks, hasTimedOut, mayBeDueToDisk } from './full-disks.ts';
import { FullDiskError, isRetriable, isStorageError } from './request-errors.ts';
import { REQUEST_TIMEOUT_MS, RETRY_MS, STORAGE_RETRY_MS } from './retry-times.ts';

interface Retries extends Waits {
  readonly clock: Clock;
  /** This time starts at the first failure, which may itself be a timeout. */
  readonly retryMs?: number;
  /** A caller's own limit starts now, and replaces `retryMs`. */
  readonly timeoutMs: number | undefined;
  readonly onOutage?: ((failure: TestkitError) => void) | undefined;
  findFullDisks(): Promise<FullDisks | null>;
}

const BACKOFF_MIN_MS = 2;
const BACKOFF_MAX_MS = 200;

/** Rejects with the last error when the time is over. */
export async function retrying<T>(attempt: () => Promise<T>, retries: Retries): Promise<T> {
  const { clock, retryMs = RETRY_MS, timeoutMs } = retries;
  // A caller that has chosen to wait for longer also waits for disk space.
  const waitsForSpace = timeoutMs !== undefined || retryMs > RETRY_MS;
  const startMs = clock.monotonicMs();
  let { onOutage } = retries;
  let disks: FullDisks | null | undefined;
  let failedAtMs: number | undefined;
  let retriedMs = 0;

  for (let backoffMs = BACKOFF_MIN_MS; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MAX_MS)) {
    let failure: TestkitError;
    try {
      return await attempt();
    } catch (error) {
      if (!isRetriable(error)) throw error;
      failure = error as TestkitError;
    }

    const nowMs = clock.monotonicMs();
    // After a longer gap, the process was probably suspended, which must not use up its retries.
    retriedMs += Math.min(nowMs - (failedAtMs ?? nowMs), REQUEST_TIMEOUT_MS);
    failedAtMs = nowMs;
    const leftMs = timeoutMs === undefined ? retryMs - retriedMs : startMs + timeoutMs - nowMs;

    const isStorage = isStorageError(failure);
    // After a timeout, the lookup may be slow too, so a caller with a deadline does without it.
    const isSuspect = mayBeDueToDisk(failure) || (timeoutMs === undefined && hasTimedOut(failure));
    if (isSuspect && (isStorage ? retriedMs : nowMs - startMs) > STORAGE_RETRY_MS) {
      if (disks === undefined) disks = await retries.findFullDisks();
      if (disks !== null) failure = new FullDiskError(failure, disks.sentences);
    }
    const needsSpace = failure instanceof FullDiskError && (isStorage || disks?.areAll === true);
    if (leftMs < backoffMs || (needsSpace && !waitsForSpace)) throw failure;
    if (needsSpace || retriedMs >= RETRY_MS) {
      onOutage?.(failure);
      onOutage = undefined;
    }
    await pause(retries, backoffMs);
  }
}
