/** Decides when work that is retried without a limit has failed for long enough to be logged. */

export const RETRY_WARNING_MS = 30_000;

export class RetryWatch {
  /** For each subject, the time of its latest failure that had lasted long enough. */
  readonly #overdueMs = new Map<string, number>();

  /**
   * Notes a failure of work that has been failing since `sinceMs`, and returns whether to log it. The failures of one
   * subject are logged once for as long as they overlap, so that a thousand partitions with one cause give one line.
   */
  shouldWarn(subject: string, { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number }): boolean {
    if (nowMs - sinceMs < RETRY_WARNING_MS) return false;
    const previousMs = this.#overdueMs.get(subject) ?? Number.NEGATIVE_INFINITY;
    this.#overdueMs.set(subject, nowMs);
    return sinceMs > previousMs;
  }
}
