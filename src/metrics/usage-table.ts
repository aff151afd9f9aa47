/**
 * Tracks quota usage per key. Clients choose their own ids and could create any number of keys, so the table is
 * bounded. When it is full, the oldest entry is evicted and its usage restarts at zero. As in Kafka, an entry expires
 * after an hour without use.
 */
const USAGES_MAX = 100_000;
const UNUSED_MS = 3_600_000;

export class UsageTable<Usage extends { readonly lastEventMs: number }> {
  readonly #newUsage: () => Usage;
  readonly #usages = new Map<string, Usage>();
  #sweptMs = 0;

  constructor(newUsage: () => Usage) {
    this.#newUsage = newUsage;
  }

  of(key: string, nowMs: number): Usage {
    this.#forgetUnused(nowMs);
    let usage = this.#usages.get(key);
    if (usage === undefined) {
      if (this.#usages.size === USAGES_MAX) this.#forgetOldest();
      usage = this.#newUsage();
      this.#usages.set(key, usage);
    }
    return usage;
  }

  #forgetUnused(nowMs: number): void {
    if (nowMs - this.#sweptMs < UNUSED_MS) return;
    this.#sweptMs = nowMs;
    for (const [key, { lastEventMs }] of this.#usages) if (nowMs - lastEventMs > UNUSED_MS) this.#usages.delete(key);
  }

  #forgetOldest(): void {
    for (const key of this.#usages.keys()) {
      this.#usages.delete(key);
      return;
    }
  }
}
