/**
 * Tracks transactions while compaction scans a log in offset order. It determines which batches were aborted, and
 * whether a marker's transaction still has batches in the log. A marker may be removed only when all batches of its
 * transaction are gone. If the marker were removed earlier, aborted records would count as committed, or the
 * transaction would appear to be open and would hold back the last stable offset forever.
 *
 *     an abort:  waiting --(first batch or marker at or after its first offset)--> ongoing --(marker)--> gone
 */
import type { Offset } from '../../base/flavor.ts';
import { readEndTransactionMarker } from '../../wire/records/control-batch.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { readRecords } from '../../wire/records/records.ts';
import type { AbortedTransaction } from '../segment/transaction-index.ts';

interface OngoingAbort {
  readonly transaction: AbortedTransaction;
  /** Whether the scan has seen a batch of this transaction, even an empty one. */
  hasBatches: boolean;
}

export class CleanedTransactions {
  /** The aborted transactions, in ascending order of first offset. */
  readonly #waiting: readonly AbortedTransaction[];
  #next = 0;
  readonly #aborted = new Map<number, OngoingAbort>();
  readonly #committed = new Set<number>();
  readonly #onAbortKept: (transaction: AbortedTransaction) => void;

  /**
   * `aborted` lists all aborted transactions that overlap the scanned range. `onAbortKept` is called for each one that
   * belongs in the new transaction index.
   */
  constructor(aborted: readonly AbortedTransaction[], onAbortKept: (transaction: AbortedTransaction) => void) {
    this.#waiting = [...aborted].sort((one, other) => one.firstOffset - other.firstOffset);
    this.#onAbortKept = onAbortKept;
  }

  /**
   * Must be called for each batch in order. Returns true if the batch belongs to an aborted transaction or is a marker
   * that is not needed any more.
   */
  mayDiscard(buffer: Buffer, position: number): boolean {
    this.#begin(batch.lastOffset(buffer, position));
    const attributes = batch.attributes(buffer, position);
    const producerId = batch.producerId(buffer, position);
    if (batch.isControl(attributes)) return this.#mayDiscardMarker(buffer, position, producerId);
    if (!batch.isTransactional(attributes)) return false;
    const aborted = this.#ongoingAt(batch.baseOffset(buffer, position), producerId);
    if (aborted !== undefined) {
      aborted.hasBatches = true;
      return true;
    }
    this.#committed.add(producerId);
    return false;
  }

  #mayDiscardMarker(buffer: Buffer, position: number, producerId: number): boolean {
    // An earlier compaction already removed the marker's record.
    if (batch.recordCount(buffer, position) === 0) return true;
    const record = readRecords(buffer.subarray(position, position + batch.sizeInBytes(buffer, position)))[0];
    const marker = record === undefined ? null : readEndTransactionMarker(record);
    if (marker === null) return false;
    if (marker.type === 'commit') return !this.#committed.delete(producerId);
    const aborted = this.#ongoingAt(batch.baseOffset(buffer, position), producerId);
    this.#aborted.delete(producerId);
    if (aborted === undefined || !aborted.hasBatches) return true;
    this.#onAbortKept(aborted.transaction);
    return false;
  }

  /** An abort ends at its marker's offset even if the marker was lost in a hole. */
  #ongoingAt(offset: Offset, producerId: number): OngoingAbort | undefined {
    const aborted = this.#aborted.get(producerId);
    return aborted !== undefined && offset <= aborted.transaction.lastOffset ? aborted : undefined;
  }

  #begin(offset: Offset): void {
    for (; this.#next < this.#waiting.length; this.#next++) {
      const transaction = this.#waiting[this.#next]!;
      if (transaction.firstOffset > offset) return;
      if (this.#ongoingAt(offset, transaction.producerId) === undefined) {
        this.#aborted.set(transaction.producerId, { transaction, hasBatches: false });
      }
    }
  }
}
