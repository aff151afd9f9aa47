/**
 * Frees the memory of an ephemeral broker's logs without waiting for the periodic retention check. It deletes segments
 * as soon as a growing log exceeds `retention.bytes`, and as soon as DeleteRecords has moved the log start offset past
 * them. Time-based retention still runs periodically (retention-checks.ts).
 *
 * Memory is freed in whole segments, so segments are rolled long before they reach `segment.bytes`. The exception is a
 * log whose cleanup policy is only `compact`. An early roll would get such a log compacted sooner than on disk, so it
 * is rolled early only when memory is tight.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { Offset } from '../../base/flavor.ts';
import type { PartitionLog } from '../partition-log.ts';

/**
 * The smallest `segment.bytes` that Kafka allows. No segment is rolled early below this size, so a test that writes
 * less data sees the same retention behaviour as on disk.
 */
const SEGMENT_BYTES_MIN = 1024 * 1024;
const SEGMENT_BYTES_MAX = 8 * 1024 * 1024;
/**
 * The delay between an append and the retention check. It gives the write time to complete and the high watermark time
 * to advance, and it coalesces the checks of a busy log.
 */
const CHECK_DELAY_MS = 5;
/** The delay before a log is checked again if the records to be deleted are not committed yet. */
const RETRY_DELAY_MS = 100;

export interface MemoryRetentionOptions {
  readonly timer: Timer;
  readonly isTight: () => boolean;
  /** Returns the high watermark of the log's partition, or null while the partition is not being served. */
  readonly highWatermark: (log: PartitionLog) => Offset | null;
}

export class MemoryRetention {
  readonly #options: MemoryRetentionOptions;
  #due = new Set<PartitionLog>();
  #timer: TimerHandle | null = null;
  #delayMs = 0;
  #isStopped = false;

  constructor(options: MemoryRetentionOptions) {
    this.#options = options;
  }

  /** Schedules a retention check. Called when the log grows, its start offset advances, or its config changes. */
  check(log: PartitionLog, delayMs = CHECK_DELAY_MS): void {
    if (this.#isStopped || !(log.config.cleanupPolicy.delete || this.#options.isTight())) return;
    if (log.sizeInBytes < SEGMENT_BYTES_MIN && log.logStartOffset <= log.firstSegmentBaseOffset) return;
    this.#due.add(log);
    if (this.#timer !== null && this.#delayMs <= delayMs) return;
    this.#timer?.cancel();
    this.#delayMs = delayMs;
    this.#timer = this.#options.timer.schedule(delayMs, () => {
      const due = this.#due;
      this.#due = new Set();
      this.#timer = null;
      for (const each of due) this.#trim(each);
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #trim(log: PartitionLog): void {
    const highWatermark = log.offline ? null : this.#options.highWatermark(log);
    if (highWatermark === null) return;
    const { cleanupPolicy } = log.config;
    const retentionBytes = cleanupPolicy.delete ? log.config.retentionBytes : -1;
    const keptBytes = retentionBytes < 0 ? Number.POSITIVE_INFINITY : retentionBytes;
    const wantedBytes = cleanupPolicy.compact && this.#options.isTight() ? 0 : keptBytes / 4;
    const segmentBytes = Math.min(SEGMENT_BYTES_MAX, Math.max(SEGMENT_BYTES_MIN, wantedBytes));
    const activeBytes = log.deletableSegments().reduce((rest, { sizeInBytes }) => rest - sizeInBytes, log.sizeInBytes);
    if (activeBytes >= segmentBytes || log.logStartOffset === log.logEndOffset) log.roll();
    let excessBytes = log.sizeInBytes - keptBytes;
    let endOffset = log.logStartOffset;
    for (const segment of log.deletableSegments()) {
      if (segment.endOffset > log.logStartOffset && segment.sizeInBytes > excessBytes) break;
      excessBytes -= segment.sizeInBytes;
      endOffset = Math.max(endOffset, segment.endOffset);
    }
    log.deleteSegmentsBefore(Math.min(endOffset, highWatermark));
    if (endOffset > Math.min(highWatermark, log.writtenEndOffset)) this.check(log, RETRY_DELAY_MS);
  }
}
