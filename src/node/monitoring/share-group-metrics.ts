/**
 * Collects the metrics of share groups for one scrape. Start offsets and lag come from the share coordinators and the
 * partitions' leaders, which may be other brokers. The scrape waits for them only for a limited time.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { ShareGroupService } from '../../coordinator/group/share/share-group-service.ts';
import type { MetricCollection } from '../../metrics/metric-family.ts';

export interface ShareGroupMetricsOptions {
  readonly shareGroups: Pick<ShareGroupService, 'describe' | 'offsets' | 'rebalanceCount'>;
  readonly timer: Timer;
}

/** How long one scrape waits for the offsets of all share groups together. */
const OFFSETS_WAIT_MS = 1000;

export class ShareGroupScrape {
  readonly #options: ShareGroupMetricsOptions;
  readonly #samples: MetricCollection;
  #deadline: TimerHandle | null = null;
  #isLate = false;
  #stopWaiting: (value: null) => void = () => undefined;

  constructor(options: ShareGroupMetricsOptions, samples: MetricCollection) {
    this.#options = options;
    this.#samples = samples;
    samples.add(
      'kafka_server_group_coordinator_metrics_share_group_rebalance_total',
      options.shareGroups.rebalanceCount,
    );
  }

  addMembers(groupId: string): void {
    const described = this.#options.shareGroups.describe(groupId);
    if (described.kind === 'failed') return;
    this.#samples.add('kafka_sharegroup_members', described.value.members.length, { sharegroup: groupId });
  }

  /**
   * Adds the offsets of a group that has at most `remaining` partitions, and returns their number. Returns
   * `remaining + 1` if the group has more, and null if the time is up.
   */
  async addOffsets(groupId: string, remaining: number): Promise<number | null> {
    const { offsets } = this.#options.shareGroups;
    const known = offsets.partitionsOf(groupId);
    if (known.kind === 'failed') return 0;
    const count = known.value.reduce((sum, { partitions }) => sum + partitions.length, 0);
    if (count === 0) return 0;
    if (count > remaining) return remaining + 1;
    const topics = this.#isLate ? null : await this.#inTime(offsets.describe(groupId, known.value));
    if (topics === null) return null;
    for (const { topicName, partitions } of topics) {
      for (const { partition, result } of partitions) {
        if (result.kind === 'failed' || result.value.startOffset < 0) continue;
        const labels = { sharegroup: groupId, topic: topicName, partition };
        this.#samples.add('kafka_sharegroup_start_offset', result.value.startOffset, labels);
        if (result.value.lag >= 0) this.#samples.add('kafka_sharegroup_lag', result.value.lag, labels);
      }
    }
    return count;
  }

  end(): void {
    this.#deadline?.cancel();
  }

  #inTime<T>(pending: Promise<T>): Promise<T | null> {
    this.#deadline ??= this.#options.timer.schedule(OFFSETS_WAIT_MS, () => {
      this.#isLate = true;
      this.#stopWaiting(null);
    });
    return new Promise((resolve, reject) => {
      this.#stopWaiting = resolve;
      pending.then(resolve, reject);
    });
  }
}
