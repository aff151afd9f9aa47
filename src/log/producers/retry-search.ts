/**
 * Searches a log for the batches that a producer snapshot omits.
 *
 * Produce requests are pipelined, so the log can hold five unacknowledged batches of a producer, but a snapshot stores
 * only the last. If the retry of an earlier one were refused as out of order, the producer would fail, or send it again
 * in a new epoch. The search therefore goes backwards from the snapshot's batch, in windows, and adds what it finds to
 * the producer's entry. Apache Kafka needs no such search, because it reads a request only after it has responded to
 * the previous one.
 *
 * After a restart, many producers retry at once. Each window serves all of them, so the log is read only once.
 */
import type { Offset } from '../../base/flavor.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { isBatch, noBatch } from '../log-reader.ts';
import type { LogState } from '../log-state.ts';
import type { ProducerBatch } from '../log-types.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { StorageError } from '../storage-error.ts';
import { addSearched, type EarlierBatches } from './earlier-batches.ts';

const WINDOW_BYTES = 262_144;
/** This normally covers the distance from an index entry to the end of the window. */
const OVERRUN_BYTES = 8192;

/** A producer's search, and its batches in the current window, oldest first. */
interface Participant {
  readonly earlier: EarlierBatches;
  readonly batches: ProducerBatch[];
}

export class RetrySearch {
  readonly #log: LogState;
  readonly #waiting = new Set<EarlierBatches>();
  #window: Promise<void> | null = null;

  constructor(log: LogState) {
    this.#log = log;
  }

  /**
   * Resolves when one more window has been searched, which may have been another producer's. The caller repeats the call
   * for as long as its batch may still be found. Rejects with the error of a read.
   */
  advance(earlier: EarlierBatches): Promise<void> {
    this.#waiting.add(earlier);
    this.#window ??= this.#searchWindow().finally(() => {
      this.#window = null;
    });
    return this.#window;
  }

  async #searchWindow(): Promise<void> {
    // The pause lets the callers of the previous window return, and other clients be served.
    await this.#pause();
    const participants = new Map<number, Participant>();
    let leading: EarlierBatches | null = null;
    for (const earlier of this.#waiting) {
      if (earlier.bytesLeft <= 0) continue;
      participants.set(earlier.producerId, { earlier, batches: [] });
      if (leading === null || earlier.endOffset > leading.endOffset) leading = earlier;
    }
    this.#waiting.clear();
    if (leading === null || this.#log.offline) return;

    // The search with the highest offset moves first, and so catches up with the others.
    const segment = this.#log.segments.floor(leading.endOffset - 1);
    const bytesBefore = leading.bytesLeft;
    const startOffset =
      segment.baseOffset < leading.endOffset ? await this.#scan(segment, leading, participants) : null;
    if (startOffset === null) {
      leading.bytesLeft = 0;
      return;
    }

    const readBytes = bytesBefore - leading.bytesLeft;
    for (const { earlier, batches } of participants.values()) {
      if (earlier.endOffset <= startOffset) continue;
      if (earlier !== leading) earlier.bytesLeft -= readBytes;
      addSearched(earlier, batches, startOffset);
    }
  }

  /**
   * Collects the participants' batches in the window that ends at `leading.endOffset`, and charges `leading` for the
   * reads. Returns the offset at which the window starts, or null if `leading` may not read all of it.
   */
  async #scan(
    segment: LogSegment,
    leading: EarlierBatches,
    participants: ReadonlyMap<number, Participant>,
  ): Promise<Offset | null> {
    const nearEnd = segment.positionBefore(leading.endOffset - 1);
    let at = nearEnd > WINDOW_BYTES ? segment.batchStartBefore(nearEnd - WINDOW_BYTES) : 0;
    let startOffset = at === 0 ? segment.baseOffset : null;

    // Only headers are needed, so the next read skips the rest of a batch that is longer than this one.
    while (at + batch.RECORD_BATCH_OVERHEAD <= segment.writtenSize) {
      const wantedBytes = Math.min(Math.max(nearEnd - at, 0), WINDOW_BYTES) + OVERRUN_BYTES;
      const length = Math.min(wantedBytes, segment.writtenSize - at);
      if (length > leading.bytesLeft) return null;
      leading.bytesLeft -= length;
      const buffer = await this.#read(segment, at, length);

      let position = 0;
      do {
        const hasHeader = position + batch.RECORD_BATCH_OVERHEAD <= buffer.length && isBatch(buffer, position);
        if (!hasHeader || at + position + batch.sizeInBytes(buffer, position) > segment.writtenSize) {
          leading.bytesLeft = 0;
          throw noBatch(segment, at + position);
        }
        startOffset ??= batch.baseOffset(buffer, position);
        collect(participants.get(batch.producerId(buffer, position)), buffer, position);
        if (batch.nextOffset(buffer, position) >= leading.endOffset) return startOffset;
        position += batch.sizeInBytes(buffer, position);
      } while (position + batch.RECORD_BATCH_OVERHEAD <= buffer.length);

      at += position;
      await this.#pause();
    }
    return startOffset;
  }

  async #read(segment: LogSegment, position: number, length: number): Promise<Buffer> {
    const { files } = this.#log.environment;
    if (files.pending.isFull) await files.pending.turn();
    if (this.#log.offline) throw new StorageError(`${this.#log.name} is closed`);
    const buffer = Buffer.allocUnsafeSlow(length);
    const handle = files.acquire(segment.file);
    files.pending.begin();
    try {
      return buffer.subarray(0, await handle.read(buffer, 0, length, position));
    } finally {
      files.pending.end();
      files.release(segment.file);
    }
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#log.environment.endOfIteration(resolve));
  }
}

function collect(participant: Participant | undefined, buffer: Buffer, position: number): void {
  if (participant === undefined || batch.isControl(batch.attributes(buffer, position))) return;
  if (batch.producerEpoch(buffer, position) !== participant.earlier.producerEpoch) return;
  if (batch.lastOffset(buffer, position) >= participant.earlier.endOffset) return;
  participant.batches.push({
    lastSequence: batch.lastSequence(buffer, position),
    lastOffset: batch.lastOffset(buffer, position),
    offsetDelta: batch.lastOffsetDelta(buffer, position),
    timestampMs: batch.maxTimestamp(buffer, position),
  });
}
