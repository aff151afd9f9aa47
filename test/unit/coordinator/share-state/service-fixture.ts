// A share coordinator with one shard over an in-memory partition.
import { silentLogger } from '../../../../src/base/logger.ts';
import type { TopicPartition } from '../../../../src/base/topic-partition.ts';
import { ShareCoordinatorService } from '../../../../src/coordinator/share-state/share-coordinator-service.ts';
import { type ShareRecord, shareRecordCodec } from '../../../../src/coordinator/share-state/share-records.ts';
import type { SharePartitionKey, StateBatch } from '../../../../src/coordinator/share-state/share-state.ts';
import { lastOffset } from '../../../../src/wire/records/record-batch.ts';
import { budgetOf } from '../../../support/budgets.ts';
import { MemoryPartitions, VirtualTime } from '../support.ts';

export const TOPIC_ID = 'hloYyovRSj-Y0Z7LtQuJ3A';
export const INTERVAL_MS = 1000;

export function keyOf(partition: number, topicId = TOPIC_ID): SharePartitionKey {
  return { groupId: 'g', topicId, partition };
}

export function batch(firstOffset: number, last: number, deliveryState: number, deliveryCount: number): StateBatch {
  return { firstOffset, lastOffset: last, deliveryState, deliveryCount };
}

export class PrunableLog extends MemoryPartitions {
  async deleteRecordsBefore(_partition: TopicPartition, offset: number): Promise<void> {
    if (offset > this.highWatermark) throw new Error(`offset ${offset} is not committed`);
    this.logStartOffset = Math.max(this.logStartOffset, offset);
    while (this.batches.length > 0 && lastOffset(this.batches[0]!, 0) < offset) this.batches.shift();
  }

  /** Drops the uncommitted records, as a replica does that follows a new leader. */
  truncate(): void {
    while (this.batches.length > 0 && lastOffset(this.batches.at(-1)!, 0) >= this.highWatermark) this.batches.pop();
    this.logEndOffset = this.highWatermark;
  }

  decoded(): ShareRecord[] {
    const kept = this.records().filter(({ offset }) => offset >= this.logStartOffset);
    return kept.map(({ key, value }) => shareRecordCodec.decode(key!, value));
  }
}

export class ServiceFixture {
  readonly time = new VirtualTime();
  readonly log = new PrunableLog();
  readonly deletedTopics = new Set<string>();
  readonly service: ShareCoordinatorService;
  #leaderEpoch = 0;

  constructor(updatesPerSnapshot = 3) {
    this.service = new ShareCoordinatorService({
      config: {
        updatesPerSnapshot,
        coldSnapshotIntervalMs: INTERVAL_MS,
        partitionExists: ({ topicId }) => !this.deletedTopics.has(topicId),
      },
      partitionCount: () => 1,
      pruneIntervalMs: INTERVAL_MS,
      writer: this.log,
      clock: this.time,
      timer: this.time,
      timeBudget: budgetOf(this.time),
      logger: silentLogger,
      compression: 'none',
      loadBufferSize: 1024,
      writeTimeoutMs: 1_000_000,
      queueCountMax: 10_000,
    });
  }

  resign(): void {
    this.service.resigned(0, ++this.#leaderEpoch);
  }

  /** Loads the shard from the log, in a new leader epoch. */
  async load(): Promise<this> {
    this.service.elected(0, ++this.#leaderEpoch);
    await new Promise(setImmediate);
    return this;
  }

  initialize(key: SharePartitionKey, startOffset = 0) {
    return this.service.run({ kind: 'initialize', key, stateEpoch: 1, startOffset });
  }

  write(key: SharePartitionKey, startOffset: number, ...stateBatches: StateBatch[]) {
    const update = { stateEpoch: 1, leaderEpoch: 0, startOffset, deliveryCompleteCount: 0, stateBatches };
    return this.service.run({ kind: 'write', key, update });
  }

  async startOffsetOf(key: SharePartitionKey): Promise<number | string> {
    const result = await this.service.run({ kind: 'read-summary', key });
    return result.kind === 'done' ? result.value.startOffset : result.error;
  }
}
