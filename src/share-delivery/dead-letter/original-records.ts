/** Reads the keys, values and headers that dead letters copy from a partition's log. */
import type { Offset } from '../../base/flavor.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import { runLargeBatch } from '../../wire/records/large-batch-queue.ts';
import { attributes, isControl, lastOffset } from '../../wire/records/record-batch.ts';
import { loadedSize, RecordStream, recordsOf } from '../../wire/records/record-stream.ts';
import { batchSizeAt, type RecordHeader } from '../../wire/records/records.ts';
import type { DeadLetterRange } from '../dead-letters.ts';

export interface Payload {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

interface DecodedBatch {
  /** The offset that was read. The log has no record between it and `lastOffset` that `payloads` lacks. */
  readonly firstOffset: Offset;
  lastOffset: Offset;
  readonly payloads: Map<Offset, Payload>;
}

/** A batch is decoded in parts of about this size. */
const DECODED_BYTES_MAX = 32 * 1024 * 1024;

/** Holds the decoded records that follow an offset in its batch, because they are often dead-lettered one by one. */
export class OriginalRecords {
  readonly #partitions: PartitionLookup;
  readonly #timeBudget: SliceBudget;
  #batch: DecodedBatch | null = null;

  constructor(partitions: PartitionLookup, timeBudget: SliceBudget) {
    this.#timeBudget = timeBudget;
    this.#partitions = partitions;
  }

  /** Returns null if the record was deleted, compacted away or cannot be read. All calls must name one partition. */
  async at(range: DeadLetterRange, offset: Offset): Promise<Payload | null> {
    if (this.#batch === null || offset < this.#batch.firstOffset || offset > this.#batch.lastOffset) {
      this.#batch = await this.#read(range, offset);
    }
    const payload = this.#batch?.payloads.get(offset);
    if (payload === undefined) return null;
    // The bytes are copied, so that a letter does not keep a whole decompressed batch in memory.
    const headers = payload.headers.map(({ key, value }) => ({ key, value: copyOf(value) }));
    return { key: copyOf(payload.key), value: copyOf(payload.value), headers };
  }

  async #read({ topic, topicId, partition }: DeadLetterRange, offset: Offset): Promise<DecodedBatch | null> {
    const log = this.#partitions.find(topic, partition);
    if (typeof log === 'string' || log.topicId !== topicId) return null;
    const decoded: DecodedBatch = { firstOffset: offset, lastOffset: offset, payloads: new Map() };
    try {
      const read = await log.read(offset, 1, { minOneBatch: true, endOffset: log.log.logEndOffset });
      if (read.kind === 'failed' || batchSizeAt(read.records, 0) === 0) return null;
      if (isControl(attributes(read.records, 0))) return { ...decoded, lastOffset: lastOffset(read.records, 0) };
      const records = new RecordStream(read.records);
      const steps = decodeInto(decoded, read.records, records);
      if (records.isLarge) await runLargeBatch(steps, this.#timeBudget, () => !log.log.offline);
      else await runTimeSliced(steps, this.#timeBudget);
    } catch {
      // A batch that cannot be decoded may be the very reason for the dead letter, which is then written without it.
    }
    return decoded;
  }
}

/** Throws RecordError, and leaves the records before the error in `decoded`. */
function* decodeInto(decoded: DecodedBatch, batch: Buffer, records: RecordStream): Steps<void> {
  let bytes = 0;
  for (const record of recordsOf(batch, { startOffset: decoded.firstOffset }, records)) {
    if (record === undefined) {
      yield;
      continue;
    }
    decoded.payloads.set(record.offset, { key: record.key, value: record.value, headers: record.headers });
    decoded.lastOffset = record.offset;
    bytes += loadedSize(record);
    if (bytes >= DECODED_BYTES_MAX) return;
  }
  decoded.lastOffset = lastOffset(batch, 0);
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes);
}
