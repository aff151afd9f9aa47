/** Writes the copies of records to the target topic. */
import { counted, quoted } from '../../../base/phrases.ts';
import type { CopyOptions } from '../../public/copy.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import type { EncodedRecord } from '../records/encoded-record.ts';
import { recordSize } from '../records/fetched-batches.ts';
import { IdleProducers } from '../records/idle-producers.ts';
import { partitionOf } from '../records/partitioner.ts';
import { Producer } from '../records/producer.ts';
import { createTarget, type TargetTopic, targetTopics } from '../records/target-topics.ts';

interface Source {
  readonly partitionCount: number;
  /** The highest partition that is read. */
  readonly lastPartition: number;
}

export class CopyWriter {
  /** The target's partition count, once a write has found the topic. */
  partitionCount: number | undefined;
  readonly #session: ClientSession;
  readonly #options: CopyOptions;
  readonly #source: Source;
  readonly #idle = new IdleProducers();
  #target: TargetTopic | undefined;

  constructor(session: ClientSession, options: CopyOptions, source: Source) {
    this.#session = { idleProducers: () => this.#idle, ...session };
    this.#options = options;
    this.#source = source;
  }

  async write(records: readonly RecordData[]): Promise<void> {
    const { to, keepPartitions, keepTimestamps, partitioner, dryRun } = this.#options;
    if (records.length === 0) return;
    if (dryRun === true) {
      // A dry run creates no topic, so it can check only one that exists.
      this.partitionCount ??= (await this.#session.client.topic(to).catch(() => null))?.partitions.length;
      if (this.partitionCount !== undefined) this.#assertPartitions(this.partitionCount);
      return;
    }
    if (this.#target === undefined && keepPartitions === true)
      await createTarget(this.#session, to, this.#source.partitionCount);
    this.#target ??= (await targetTopics(this.#session, [to]))[0]!;
    const { metadata, batchBytesMax } = this.#target;
    const count = metadata.partitions.length;
    this.partitionCount = count;
    this.#assertPartitions(count);
    // Records without a key stay together, which keeps their order.
    const keepsKeyless = partitioner !== 'random' && partitionOf(null, count, partitioner) === null;
    const copies = records.map(
      ({ key, value, rawHeaders, partition, timestamp, exactTimestamp }): EncodedRecord => ({
        key,
        value,
        headers: rawHeaders,
        ...(keepPartitions === true || (key === null && keepsKeyless) ? { partition: partition % count } : {}),
        ...(keepTimestamps === true && timestamp >= 0 ? { timestamp: exactTimestamp ?? timestamp } : {}),
      }),
    );
    // Such a record may have fitted its topic only because its batch was compressed.
    const hasLarge = records.some((record) => recordSize(record) > (batchBytesMax ?? 1024 * 1024) / 2);
    const nameOf = (index: number): string =>
      `offset ${records[index]!.offset} of partition ${records[index]!.partition}`;
    await new Producer(this.#session, { compression: hasLarge ? 'gzip' : 'none', partitioner }).sendAll([
      { topic: to, records: copies, nameOf },
    ]);
  }

  #assertPartitions(count: number): void {
    const { to, keepPartitions } = this.#options;
    if (keepPartitions !== true || this.#source.lastPartition < count) return;
    const problem = `Topic ${quoted(to)} has ${counted(count, 'partition')}, but keeping the partitions needs ${this.#source.lastPartition + 1}.`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${problem} Add partitions, or let the keys choose them.`);
  }
}
