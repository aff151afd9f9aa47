/**
 * Keeps pipelined batches from overtaking one that has lost a race. They fail too, until the producer retries the first.
 * Unlike produce/rejected-batches.ts, this covers old Produce versions, and producers without idempotence.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import { Reader } from '../../wire/reader.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { RACE_LIMIT_MS, RACES_MAX } from './race-table.ts';

export interface Write {
  readonly topic: string;
  readonly partition: number;
  readonly records: Buffer;
}

interface LostWrite {
  readonly identity: string;
  readonly firstMs: number;
  readonly lastMs: number;
}

/**
 * A producer without idempotence may retry with other bytes, or give the batch up. After a pause of this length, its
 * pipeline counts as empty. It is just below the shortest default retry backoff, which is 100 ms less 20 % of jitter.
 */
export const PIPELINE_PAUSE_MS = 75;

export class LostWrites {
  readonly #clock: Clock;
  readonly #byConnection = new WeakMap<ConnectionContext, Map<string, LostWrite>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  has(connection: ConnectionContext): boolean {
    return this.#of(connection).size > 0;
  }

  add(connection: ConnectionContext, write: Write): void {
    const writes = this.#of(connection);
    const nowMs = this.#clock.monotonicMs();
    const first = writes.get(keyOf(write)) ?? { identity: identityOf(write.records), firstMs: nowMs };
    if (writes.size < RACES_MAX) writes.set(keyOf(write), { ...first, lastMs: nowMs });
    this.#byConnection.set(connection, writes);
  }

  /** Forgets the partition's lost write if this one is its retry. */
  wouldOvertake(connection: ConnectionContext, write: Write): boolean {
    const writes = this.#of(connection);
    const lost = writes.get(keyOf(write));
    if (lost === undefined) return false;
    const hasPaused = !isIdempotent(write.records) && this.#clock.monotonicMs() - lost.lastMs >= PIPELINE_PAUSE_MS;
    if (!hasPaused && identityOf(write.records) !== lost.identity) return true;
    writes.delete(keyOf(write));
    return false;
  }

  #of(connection: ConnectionContext): Map<string, LostWrite> {
    const writes = this.#byConnection.get(connection) ?? new Map<string, LostWrite>();
    for (const [key, { firstMs }] of writes) {
      if (this.#clock.monotonicMs() - firstMs < RACE_LIMIT_MS) break;
      writes.delete(key);
    }
    return writes;
  }
}

function keyOf({ topic, partition }: Write): string {
  return `${partition} ${topic}`;
}

function isIdempotent(records: Buffer): boolean {
  return batch.producerId(records, 0) >= 0;
}

/** Returns what a retry has in common with the original batch, even with new timestamps or further records. */
function identityOf(records: Buffer): string {
  if (isIdempotent(records)) return String(batch.baseSequence(records, 0));
  const payload = records.subarray(batch.RECORD_BATCH_OVERHEAD);
  const isCompressed = batch.compressionType(batch.attributes(records, 0)) !== 'none';
  return createHash('sha256')
    .update(isCompressed ? payload : firstRecordOf(payload))
    .digest('base64');
}

function firstRecordOf(payload: Buffer): Buffer {
  try {
    const reader = new Reader(payload);
    const length = reader.uvarint() >>> 1; // The length is a zigzag varint.
    return payload.subarray(0, payload.length - reader.remaining + length);
  } catch {
    return payload; // The log reports the malformed record.
  }
}
