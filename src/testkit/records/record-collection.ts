/** Holds the result of `records` while it is read, in a defined order and within limits. */

import { TestkitError } from '../api/errors.ts';
import type { RecordData } from '../api/records.ts';
import { quoted } from '../checked-input.ts';
import { RECORDS_MAX } from './encoded-record.ts';
import { recordSize } from './fetched-batches.ts';

export const RESULT_BYTES_MAX = 128 * 1024 * 1024;
/** An estimate for the objects that describe one record. */
const RECORD_OVERHEAD_BYTES = 400;

interface Entry {
  readonly record: RecordData;
  /** The largest timestamp in the partition up to this record. Sorting by it keeps the partition's own order. */
  readonly time: number;
}

/** The order is by timestamp and then by partition, except that each partition's records stay in offset order. */
export class RecordCollection {
  readonly #max: number;
  readonly #times = new Map<number, number>();
  #entries: Entry[] = [];
  #bytes = 0;

  /** Only the first `max` records in the order are kept. */
  constructor(max = Number.POSITIVE_INFINITY) {
    this.#max = max;
  }

  get count(): number {
    return this.#entries.length;
  }

  get memoryBytes(): number {
    return this.#bytes + this.count * RECORD_OVERHEAD_BYTES;
  }

  /** Adds records, and returns the partitions whose later records can no longer be among the first `max`. */
  add(records: readonly RecordData[]): Set<number> {
    for (const record of records) {
      const time = Math.max(record.timestamp, this.#times.get(record.partition) ?? record.timestamp);
      this.#times.set(record.partition, time);
      this.#entries.push({ record, time });
      this.#bytes += recordSize(record);
    }
    const finished = new Set<number>();
    for (const { record } of this.count > this.#max ? this.#sort().splice(this.#max) : []) {
      finished.add(record.partition);
      this.#bytes -= recordSize(record);
    }
    if (this.count > RECORDS_MAX || this.#bytes > RESULT_BYTES_MAX) {
      const limit = this.count > RECORDS_MAX ? `${RECORDS_MAX} records` : `${RESULT_BYTES_MAX / 2 ** 20} MiB`;
      const problem = `Topic ${quoted(records[0]!.topic)} has more than ${limit}, which is the limit of one call.`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', `${problem} Pass max or partition, or use a Kafka consumer.`);
    }
    return finished;
  }

  records(): RecordData[] {
    return this.#sort().map(({ record }) => record);
  }

  /** The sort is stable, and each partition's records were added in offset order. */
  #sort(): Entry[] {
    return this.#entries.sort((a, b) => a.time - b.time || a.record.partition - b.record.partition);
  }
}
