/**
 * Finds batches that were acknowledged as duplicates of different records. Like Apache Kafka, the broker recognizes a
 * duplicate by its sequence numbers alone. Comparing the records takes time, so it happens only during chaos.
 */

import { SAMPLE_BYTES_MAX } from '../../../apis/evidence/client-habits.ts';
import type { RequestContext } from '../../../apis/handler.ts';
import { isIdempotentBatch } from '../../../apis/produce/whole-request-rewind.ts';
import { evictOldest } from '../../../base/evict-oldest.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordCursor } from '../../../wire/records/record-cursor.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { recordBytes } from '../../../wire/records/records.ts';
import type { ProduceRequest, ProduceResponse } from '../../../wire/schema/produce.ts';
import type { TestkitNode } from '../link/cluster-links.ts';

const BATCHES_MAX = 10_000;
const RECORDS_PER_BATCH_MAX = 100;
/** The comparison cannot yield, so it skips the rest of a request after this many uncompressed bytes. */
const REQUEST_BYTES_MAX = 8 * 1024 * 1024;
/** A smaller batch counts as this large. */
const BATCH_COST_BYTES = 8 * 1024;

export class ReusedSequences {
  readonly #node: TestkitNode;
  readonly #checksums = new Map<string, number>();

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  compare(context: RequestContext, { topicData }: ProduceRequest, { responses = [] }: ProduceResponse): void {
    const { habits } = this.#node;
    const nameOf = ({ name, topicId }: { name: string; topicId: string }): string =>
      name || (this.#node.image().topicsById.get(topicId)?.name ?? '');
    const sent = new Map(
      topicData.flatMap((topic) =>
        topic.partitionData.map(({ index, records }) => [`${nameOf(topic)} ${index}`, records]),
      ),
    );
    let comparedBytes = 0;
    for (const topic of responses) {
      for (const { index: partition, errorCode = 0, baseOffset: offset } of topic.partitionResponses) {
        const batch = sent.get(`${nameOf(topic)} ${partition}`) ?? null;
        if (errorCode !== 0 || !isIdempotentBatch(batch)) continue;
        const habit = habits.habitOf(context, nameOf(topic));
        if (!habit) continue;
        const sample = sampleOf(batch);
        if (sample && this.#differs(`${habit.topicId} ${partition} ${offset}`, batch, sample.checksum))
          habit.reusedSequenceAt ??= { partition, offset };
        comparedBytes += Math.max(BATCH_COST_BYTES, sample?.size ?? SAMPLE_BYTES_MAX);
        if (comparedBytes >= REQUEST_BYTES_MAX) return;
      }
    }
  }

  /** A duplicate is acknowledged with the offset of the original. */
  #differs(place: string, batch: Buffer, checksum: number): boolean {
    const key = `${place} ${header.producerId(batch, 0)} ${header.producerEpoch(batch, 0)} ${header.baseSequence(batch, 0)}`;
    const original = this.#checksums.get(key);
    if (original !== undefined) return original !== checksum;
    this.#checksums.set(key, checksum);
    evictOldest(this.#checksums, BATCHES_MAX);
    return false;
  }
}

/** The checksum covers keys, values and headers, but not timestamps, which kafkajs sets again in a retry. Returns null for a large batch. */
function sampleOf(batch: Buffer): { checksum: number; size: number } | null {
  const { crc32 } = process.getBuiltinModule('node:zlib');
  try {
    const bytes = recordBytes(batch, 0, SAMPLE_BYTES_MAX);
    const cursor = new RecordCursor(bytes, 0, bytes.length);
    let checksum = 0;
    for (let count = 0; count < RECORDS_PER_BATCH_MAX && cursor.hasRemaining; count++) {
      cursor.next();
      checksum = crc32(bytes.subarray(cursor.keyLengthPosition, cursor.end), checksum);
    }
    return { checksum, size: bytes.length };
  } catch (error) {
    if (error instanceof RecordError) return null;
    throw error;
  }
}
