/**
 * Builds a batch of dead letters. As in Apache Kafka, a letter has the headers below and the time at which it was
 * written. It may also have the key, the value and the headers of the original record (KAFKA-21197).
 */
import type { Offset } from '../../base/flavor.ts';
import { RECORD_BATCH_OVERHEAD } from '../../wire/records/record-batch.ts';
import { buildBatch, type RecordHeader, type RecordInput } from '../../wire/records/records.ts';
import type { DeadLetterCause, DeadLetterRange } from '../dead-letters.ts';
import type { Payload } from './original-records.ts';

/** Consumers of a dead-letter topic compare these texts to learn the cause, so they are identical to Kafka's. */
const CAUSE_TEXTS: Readonly<Record<DeadLetterCause, string>> = {
  rejected: 'Offset rejected by client.',
  'delivery-limit': 'Offset delivery count exceeded the threshold.',
};
/** Upper bounds on the lengths, attributes and deltas in a record, and on the two lengths in a header. */
const RECORD_OVERHEAD_BYTES_MAX = 36;
const HEADER_OVERHEAD_BYTES_MAX = 10;
/** A batch of several letters stays below this size, however large a batch the topic accepts. */
const BATCH_BYTES_MAX = 256 * 1024;
const NO_PAYLOAD: Payload = { key: null, value: null, headers: [] };

export class LetterBatch {
  readonly #sizeMax: number;
  readonly #letters: RecordInput[] = [];
  #size = RECORD_BATCH_OVERHEAD;

  /** `sizeMax` is the topic's `max.message.bytes`. */
  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  get count(): number {
    return this.#letters.length;
  }

  /**
   * Returns 'full' if the letter must go into the next batch. If the payload is too large for any batch, the letter is
   * added without it.
   */
  add(range: DeadLetterRange, offset: Offset, payload: Payload | null): 'added' | 'added-without-payload' | 'full' {
    const headers = headersOf(range, offset);
    const original = payload ?? NO_PAYLOAD;
    // A record that is retried from a dead-letter topic has the headers of its earlier letter.
    const copied = original.headers.filter(({ key }) => !headers.some((header) => header.key === key));
    const letter = { ...original, headers: [...copied, ...headers] };
    const size = this.#size + sizeOf(letter);
    if (this.count > 0 && size > Math.min(this.#sizeMax, BATCH_BYTES_MAX)) return 'full';
    // The size is an upper bound, so the exact size decides about a payload that is near the limit.
    const fits = payload === null || size <= this.#sizeMax || exactBatchSize(letter) <= this.#sizeMax;
    const added = fits ? letter : { ...NO_PAYLOAD, headers };
    this.#letters.push(added);
    this.#size += sizeOf(added);
    return fits ? 'added' : 'added-without-payload';
  }

  build(nowMs: number): Buffer {
    return buildBatch({ records: this.#letters, nowMs });
  }
}

function headersOf({ topic, partition, groupId, deliveryCount, cause }: DeadLetterRange, offset: Offset) {
  const header = (name: string, value: string | number): RecordHeader => ({
    key: `__dlq.errors.${name}`,
    value: Buffer.from(String(value)),
  });
  return [
    header('topic', topic),
    header('partition', partition),
    header('offset', offset),
    header('group', groupId),
    header('delivery.count', deliveryCount),
    header('message', CAUSE_TEXTS[cause]),
  ];
}

function sizeOf({ key, value, headers = [] }: RecordInput): number {
  let size = RECORD_OVERHEAD_BYTES_MAX + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) {
    size += HEADER_OVERHEAD_BYTES_MAX + Buffer.byteLength(header.key) + (header.value?.length ?? 0);
  }
  return size;
}

function exactBatchSize(letter: RecordInput): number {
  return buildBatch({ records: [letter], nowMs: 0 }).length;
}
