/** Holds the result of `records` while it is read, in a defined order and within limits. */

import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import { RECORDS_MAX } from './encoded-record.ts';
import { recordSize } from './fetched-batches.ts';

export const RESULT_BYTES_MAX = 128 * 1024 * 1024;
/** A header can be stored in 2 bytes, so the limit on the bytes does not bound the memory of the headers. */
export const RESULT_HEADERS_MAX = 1_000_000;
const OVERHEAD_BYTES = { record: 400, header: 200 } as const;

/** Estimates the memory of the objects that describe one record. */
export function overheadOf(headers: RecordData['rawHeaders']): number {
  return OVERHEAD_BYTES.record + headers.length * OVERHEAD_BYTES.header;
}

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
  #headers = 0;

  /** Only the first `max` records in the order are kept. */
  constructor(max = Number.POSITIVE_INFINITY) {
    this.#max = max;
  }

  get count(): number {
    return this.#entries.length;
  }

  get memoryBytes(): number {
    return this.#bytes + this.count * OVERHEAD_BYTES.record + this.#headers * OVERHEAD_BYTES.header;
  }

  /** Adds records, and returns the partitions whose later records can no longer be among the first `max`. */
  add(records: readonly RecordData[]): Set<number> {
    for (const record of records) {
      const time = Math.max(record.timestamp, this.#times.get(record.partition) ?? record.timestamp);
      this.#times.set(record.partition, time);
      this.#entries.push({ record, time });
      this.#bytes += recordSize(record);
      this.#headers += record.rawHeaders.length;
    }
    const finished = new Set<number>();
    for (const { record } of this.count > this.#max ? this.#sort().splice(this.#max) : []) {
      finished.add(record.partition);
      this.#bytes -= recordSize(record);
      this.#headers -= record.rawHeaders.length;
    }
    const limit = this.#exceededLimit();
    if (limit !== null) {
      const problem = `Topic ${quoted(records[0]!.topic)} has more than ${limit}, which is the limit of one call.`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', `${problem} Pass max or partition, or use a Kafka consumer.`);
    }
    return finished;
  }

  /** Counts the decoded form of a record towards the limit on the bytes. */
  addDecodedText(topic: string, length: number): void {
    this.#bytes += length;
    if (this.#bytes <= RESULT_BYTES_MAX) return;
    const problem = `The decoded records of topic ${quoted(topic)} take more than ${RESULT_BYTES_MAX / 2 ** 20} MiB`;
    throw new TestkitError(
      'OTTLA_LIMIT_EXCEEDED',
      `${problem}, which is the limit of one call. Pass max or partition.`,
    );
  }

  records(): RecordData[] {
    return this.#sort().map(({ record }) => record);
  }

  #exceededLimit(): string | null {
    if (this.count > RECORDS_MAX) return `${RECORDS_MAX} records`;
    if (this.#headers > RESULT_HEADERS_MAX) return `${RESULT_HEADERS_MAX} headers`;
    return this.#bytes > RESULT_BYTES_MAX ? `${RESULT_BYTES_MAX / 2 ** 20} MiB` : null;
  }

  /** The sort is stable, and each partition's records were added in offset order. */
  #sort(): Entry[] {
    return this.#entries.sort((a, b) => a.time - b.time || a.record.partition - b.record.partition);
  }
}
