/**
 * Deletes the prefix of each `__share_group_state` partition that no replay needs. The prefix ends at the oldest
 * snapshot that is still current. Deleting a prefix cannot revive deleted state, because a tombstone outlasts all
 * earlier records of its key.
 *
 * Three rules keep the snapshots that replace the prefix from being lost after it is gone:
 * - The offset counts only once the state that it was computed from is committed, so no rollback or truncation can
 *   remove those snapshots, and every in-sync replica has them.
 * - The leader syncs its log first. A power failure could otherwise keep the new log start offset and lose the snapshots.
 * - The offset is applied one interval after it was computed. The leader cannot make its followers sync, but by then
 *   their kernels have written the snapshots to disk.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { LeaderEpoch, Offset } from '../../base/flavor.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { PartitionWriter } from '../partition-writer.ts';
import { SHARE_STATE_TOPIC } from './share-state.ts';

export interface PrunableLogs extends Pick<PartitionWriter, 'offsets'> {
  /**
   * Syncs the log, and then advances its start offset if this broker still leads it in `leaderEpoch`. Never rejects.
   */
  deleteRecordsBefore(partition: TopicPartition, offset: Offset, leaderEpoch: LeaderEpoch): Promise<void>;
}

export interface LogPruningOptions {
  readonly logs: PrunableLogs;
  readonly timer: Timer;
  readonly intervalMs: number;
  /** Resolves once the state that the offset was computed from is committed, or with null if that fails. */
  readonly firstNeededOffset: (partition: number) => Promise<Offset | null>;
}

interface LedPartition {
  readonly leaderEpoch: LeaderEpoch;
  timer: TimerHandle | null;
  /** The end of the redundant prefix at the previous check. */
  redundantEndOffset: Offset;
}

export class LogPruning {
  readonly #options: LogPruningOptions;
  readonly #led = new Map<number, LedPartition>();

  constructor(options: LogPruningOptions) {
    this.#options = options;
  }

  start(partition: number, leaderEpoch: LeaderEpoch): void {
    if (leaderEpoch <= (this.#led.get(partition)?.leaderEpoch ?? -1)) return;
    this.stop(partition, null);
    const led: LedPartition = { leaderEpoch, timer: null, redundantEndOffset: 0 };
    this.#led.set(partition, led);
    this.#schedule(partition, led);
  }

  stop(partition: number, leaderEpoch: LeaderEpoch | null): void {
    const led = this.#led.get(partition);
    if (led === undefined || (leaderEpoch !== null && leaderEpoch < led.leaderEpoch)) return;
    led.timer?.cancel();
    this.#led.delete(partition);
  }

  close(): void {
    for (const partition of this.#led.keys()) this.stop(partition, null);
  }

  #schedule(partition: number, led: LedPartition): void {
    if (this.#led.get(partition) !== led) return;
    const { timer, intervalMs } = this.#options;
    led.timer = timer.schedule(intervalMs, () => {
      void this.#check(partition, led).then(() => this.#schedule(partition, led));
    });
  }

  async #check(partition: number, led: LedPartition): Promise<void> {
    const { logs, firstNeededOffset } = this.#options;
    const topicPartition = { topic: SHARE_STATE_TOPIC, partition };
    const offsets = logs.offsets(topicPartition);
    if (offsets === null || offsets.logStartOffset === offsets.highWatermark) return;
    const needed = await firstNeededOffset(partition);
    if (needed === null) return;
    const previous = led.redundantEndOffset;
    // The high watermark was read first, so the shard had replayed every record below it.
    led.redundantEndOffset = Math.min(needed, offsets.highWatermark);
    const offset = Math.min(previous, led.redundantEndOffset);
    if (offset > offsets.logStartOffset) await logs.deleteRecordsBefore(topicPartition, offset, led.leaderEpoch);
  }
}
