/** A broker's share coordinator. It routes each share partition to its shard, and prunes the logs of the shards. */
import type { LeaderEpoch } from '../../base/flavor.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { CoordinatorCounters } from '../counters.ts';
import { toGroupError } from '../group/group-coordinator-service.ts';
import { partitionForKey } from '../partition-for-key.ts';
import { CoordinatorRuntime, type RuntimeOptions } from '../runtime.ts';
import {
  failure,
  type OperationResult,
  type ShareCommand,
  type ShareCoordinator,
  type ShareOperation,
  type ShareResponse,
} from './commands.ts';
import { LogPruning, type PrunableLogs } from './log-pruning.ts';
import { coordinatorKeyOf, parseCoordinatorKey } from './share-key.ts';
import { type ShareRecord, shareRecordCodec } from './share-records.ts';
import { ShareShard, type ShareShardConfig } from './share-shard.ts';
import { SHARE_STATE_TOPIC, type SharePartitionKey } from './share-state.ts';

type Runtime = RuntimeOptions<ShareRecord, never, ShareShard>;

export interface ShareCoordinatorOptions extends Omit<Runtime, 'topic' | 'newShard' | 'codec' | 'reply'> {
  readonly config: ShareShardConfig;
  readonly writer: Runtime['writer'] & PrunableLogs;
  /**
   * The partition count of `__share_group_state`, or `share.coordinator.state.topic.num.partitions` if the topic does
   * not exist.
   */
  readonly partitionCount: () => number;
  /** `share.coordinator.state.topic.prune.interval.ms` */
  readonly pruneIntervalMs: number;
}

export class ShareCoordinatorService implements ShareCoordinator {
  readonly #partitionCount: () => number;
  readonly #runtime: CoordinatorRuntime<ShareCommand, ShareResponse, ShareRecord, never, ShareShard>;
  readonly #pruning: LogPruning;
  #closed = false;

  constructor({ config, partitionCount, pruneIntervalMs, ...runtime }: ShareCoordinatorOptions) {
    this.#partitionCount = partitionCount;
    this.#runtime = new CoordinatorRuntime({
      ...runtime,
      topic: SHARE_STATE_TOPIC,
      newShard: (_partition, registry) => new ShareShard(config, registry),
      codec: () => shareRecordCodec,
      reply: () => {},
    });
    this.#pruning = new LogPruning({
      logs: runtime.writer,
      timer: runtime.timer,
      intervalMs: pruneIntervalMs,
      firstNeededOffset: async (partition) => {
        const outcome = await this.#runtime.submit(partition, { kind: 'first-needed-offset' });
        const response = outcome.kind === 'done' ? outcome.value : outcome;
        return response.kind === 'done' && typeof response.value === 'number' ? response.value : null;
      },
    });
  }

  /** Cumulative counters over all partitions. */
  get counters(): CoordinatorCounters {
    return this.#runtime.counters;
  }

  elected(partition: number, leaderEpoch: LeaderEpoch): void {
    if (this.#closed) return;
    void this.#runtime.load(partition, leaderEpoch);
    this.#pruning.start(partition, leaderEpoch);
  }

  /** `leaderEpoch` is null if the replica was removed. */
  resigned(partition: number, leaderEpoch: LeaderEpoch | null): void {
    this.#runtime.unload(partition, leaderEpoch);
    this.#pruning.stop(partition, leaderEpoch);
  }

  partitionFor(key: SharePartitionKey): number {
    return partitionForKey(coordinatorKeyOf(key), this.#partitionCount());
  }

  /** Describes this coordinator to FindCoordinator, which has keys as text. */
  get lookup() {
    return {
      topic: SHARE_STATE_TOPIC,
      isValid: (text: string) => parseCoordinatorKey(text) !== null,
      partitionFor: (text: string) => {
        const key = parseCoordinatorKey(text);
        return key === null ? -1 : this.partitionFor(key);
      },
    };
  }

  async run<Operation extends ShareOperation>(operation: Operation): Promise<OperationResult<Operation['kind']>> {
    const partition = this.partitionFor(operation.key);
    const outcome = await this.#runtime.submit(partition, operation);
    // The cast is safe because the shard responds to each kind of operation with that kind's value.
    if (outcome.kind === 'done') return outcome.value as OperationResult<Operation['kind']>;
    const message = `The share coordinator cannot serve ${SHARE_STATE_TOPIC}-${partition}: ${outcome.error}.`;
    return failure(toGroupError(outcome.error), outcome.message ?? message);
  }

  /** A shard that is not loaded, or whose write fails, deletes the state in its next sweep instead. */
  topicsDeleted(topicIds: readonly Uuid[]): void {
    if (topicIds.length > 0) void this.#runtime.submitAll({ kind: 'delete-topics', topicIds: new Set(topicIds) });
  }

  /** Fails all pending operations with NOT_COORDINATOR. */
  close(): void {
    this.#closed = true;
    this.#pruning.close();
    this.#runtime.close();
  }
}
