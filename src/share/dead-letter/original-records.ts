/** Reads the keys and values that dead letters copy from a partition's log. */
import type { Offset } from '../../base/flavor.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import { attributes, isControl, lastOffset } from '../../wire/records/record-batch.ts';
import { batchSizeAt, readRecords } from '../../wire/records/records.ts';
import type { DeadLetterRange } from '../dead-letters.ts';

export interface Payload {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

interface DecodedBatch {
  /** The offset that was read. The log has no record between it and the batch. */
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  readonly payloads: ReadonlyMap<Offset, Payload>;
}

/** Holds one decoded batch, because the offsets of a batch are often dead-lettered one by one. */
export class OriginalRecords {
  readonly #partitions: PartitionLookup;
  #batch: DecodedBatch | null = null;

  constructor(partitions: PartitionLookup) {
    this.#partitions = partitions;
  }

  /** Returns null if the record was deleted, compacted away or cannot be read. All calls must name one partition. */
  async at(range: DeadLetterRange, offset: Offset): Promise<Payload | null> {
    if (this.#batch === null || offset < this.#batch.firstOffset || offset > this.#batch.lastOffset) {
      this.#batch = await this.#read(range, offset);
    }
    const payload = this.#batch?.payloads.get(offset);
    // The bytes are copied, so that a letter does not keep a whole decompressed batch in memory.
    return payload === undefined ? null : { key: copyOf(payload.key), value: copyOf(payload.value) };
  }

  async #read({ topic, topicId, partition }: DeadLetterRange, offset: Offset): Promise<DecodedBatch | null> {
    const log = this.#partitions.find(topic, partition);
    if (typeof log === 'string' || log.topicId !== topicId) return null;
    const payloads = new Map<Offset, Payload>();
    let batchLastOffset: Offset = offset;
    try {
      const read = await log.read(offset, 1, { minOneBatch: true, endOffset: log.log.logEndOffset });
      if (read.kind === 'failed' || batchSizeAt(read.records, 0) === 0) return null;
      batchLastOffset = lastOffset(read.records, 0);
      if (!isControl(attributes(read.records, 0))) {
        for (const record of readRecords(read.records)) payloads.set(record.offset, record);
      }
    } catch {
      // A batch that cannot be decoded may be the very reason for the dead letter, which is then written without it.
    }
    return { firstOffset: offset, lastOffset: batchLastOffset, payloads };
  }
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes);
}
