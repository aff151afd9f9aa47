/**
 * Finds the outcome of a transactional batch where no Fetch response lists the aborted transactions, as with
 * `read_uncommitted`. The outcome is the producer's next marker, so this class scans ahead of the reader. It scans each part
 * of the partition once.
 */

import * as header from '../../../wire/records/record-batch.ts';
import type { RecordData } from '../../public/records.ts';
import { batchesOf, markerIn } from './fetched-batches.ts';
import type { FetchedPartition } from './partition-requests.ts';

interface Marker {
  offset: number;
  readonly type: 'abort' | 'commit';
}

export class TransactionOutcomes {
  /** Each producer's markers ahead of the reader. Of consecutive markers with the same type, only the last is kept. */
  readonly #markers = new Map<number, Marker[]>();
  #scannedOffset: number;

  constructor(startOffset = 0) {
    this.#scannedOffset = startOffset;
  }

  /** Notes the markers in a response, which must not begin after the batches that were scanned or read so far. */
  scan(fetched: FetchedPartition): void {
    for (const batch of batchesOf(fetched)) {
      const offset = header.lastOffset(batch, 0);
      if (offset < this.#scannedOffset) continue;
      this.#scannedOffset = offset + 1;
      const type = markerIn(batch);
      if (type === null) continue;
      const producerId = header.producerId(batch, 0);
      const markers = this.#markers.getOrInsertComputed(producerId, () => []);
      const last = markers.at(-1);
      if (last?.type === type) last.offset = offset;
      else markers.push({ offset, type });
    }
  }

  /** Must be called for each batch of a scanned response in order. The result is undefined for committed data. */
  async of(
    batch: Buffer,
    highWatermark: number,
    fetchFrom: (offset: number) => Promise<FetchedPartition>,
  ): Promise<RecordData['transaction']> {
    const attributes = header.attributes(batch, 0);
    if (!header.isTransactional(attributes)) return undefined;
    const producerId = header.producerId(batch, 0);
    const markers = this.#markers.get(producerId) ?? [];
    while (markers.length > 0 && markers[0]!.offset <= header.lastOffset(batch, 0)) markers.shift();
    if (markers.length === 0) this.#markers.delete(producerId);
    if (header.isControl(attributes)) return undefined;
    while (!this.#markers.has(producerId) && this.#scannedOffset < highWatermark) {
      const offset = this.#scannedOffset;
      this.scan(await fetchFrom(offset));
      if (this.#scannedOffset === offset) break;
    }
    const type = this.#markers.get(producerId)?.[0]?.type;
    if (type === undefined) return 'open';
    return type === 'abort' ? 'aborted' : undefined;
  }
}
