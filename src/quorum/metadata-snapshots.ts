/**
 * Decides when to write a metadata snapshot. A snapshot is due after `metadata.log.max.record.bytes.between.snapshots`
 * bytes of records, or when the oldest change since the last snapshot is older than
 * `metadata.log.max.snapshot.interval.ms`.
 */
import type { Clock } from '../base/clock.ts';

export interface SnapshotSettings {
  readonly maxBytesBetween: number;
  /** A value of 0 disables time-based snapshots. */
  readonly maxIntervalMs: number;
  /** `metadata.max.retention.bytes`, `metadata.max.retention.ms` */
  readonly retention: { readonly maxBytes: number; readonly maxMs: number };
}

export class SnapshotSchedule {
  readonly #settings: SnapshotSettings;
  readonly #clock: Clock;
  #bytes = 0;
  /** When the oldest change since the last snapshot was seen. */
  #oldestChangeMs: number | null = null;

  constructor(settings: SnapshotSettings, clock: Clock) {
    this.#settings = settings;
    this.#clock = clock;
  }

  /** Counts the bytes of newly committed records, and returns whether a snapshot is due. */
  changed(bytes: number): boolean {
    if (bytes === 0) return false;
    const nowMs = this.#clock.monotonicMs();
    this.#bytes += bytes;
    this.#oldestChangeMs ??= nowMs;
    return this.#bytes >= this.#settings.maxBytesBetween || this.isDue();
  }

  /** Whether the oldest change since the last snapshot is older than `maxIntervalMs`. */
  isDue(): boolean {
    const { maxIntervalMs } = this.#settings;
    if (maxIntervalMs <= 0 || this.#oldestChangeMs === null) return false;
    return this.#clock.monotonicMs() - this.#oldestChangeMs >= maxIntervalMs;
  }

  /** The time until `isDue` becomes true, or null if no time-based snapshot is pending. */
  get waitMs(): number | null {
    const { maxIntervalMs } = this.#settings;
    if (maxIntervalMs <= 0 || this.#oldestChangeMs === null) return null;
    return Math.max(0, this.#oldestChangeMs + maxIntervalMs - this.#clock.monotonicMs());
  }

  made(): void {
    this.#bytes = 0;
    this.#oldestChangeMs = null;
  }
}
