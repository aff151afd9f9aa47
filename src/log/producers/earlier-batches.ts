/** What is known about the batches that precede a producer's batch in a snapshot. retry-search.ts finds them in the log. */
import type { Offset, ProducerEpoch } from '../../base/flavor.ts';
import { decrementSequence } from '../../wire/records/record-batch.ts';
import type { ProducerBatch } from '../log-types.ts';

/** With the snapshot's own batch, these are the five that a producer can have in flight. */
const EARLIER_BATCHES_MAX = 4;
/** The most that is read for one entry, however many retries arrive. */
export const SEARCH_BYTES_MAX = 64 * 1_048_576;

/** This is plain data, because a recovery thread sends it to the main thread. */
export interface EarlierBatches {
  readonly producerId: number;
  readonly producerEpoch: ProducerEpoch;
  /** The batches that the search has found, oldest first. */
  found: readonly ProducerBatch[];
  /** The base sequence of the oldest found batch, or else of the snapshot's batch. */
  baseSequence: number;
  /** The log has been searched from this offset up to the snapshot's batch. */
  endOffset: Offset;
  /** The bytes that may still be read. The search has ended if this is not positive. */
  bytesLeft: number;
}

export function batchesBefore(
  { producerId, producerEpoch }: Pick<EarlierBatches, 'producerId' | 'producerEpoch'>,
  { lastSequence, lastOffset, offsetDelta }: ProducerBatch,
): EarlierBatches {
  return {
    producerId,
    producerEpoch,
    found: [],
    baseSequence: decrementSequence(lastSequence, offsetDelta),
    endOffset: lastOffset - offsetDelta,
    bytesLeft: SEARCH_BYTES_MAX,
  };
}

/** Records that the log from `startOffset` to `earlier.endOffset` has these batches of the producer, oldest first. */
export function addSearched(earlier: EarlierBatches, batches: readonly ProducerBatch[], startOffset: Offset): void {
  earlier.endOffset = startOffset;
  if (batches.length === 0) return;
  earlier.found = [...batches, ...earlier.found].slice(-EARLIER_BATCHES_MAX);
  const oldest = earlier.found[0]!;
  earlier.baseSequence = decrementSequence(oldest.lastSequence, oldest.offsetDelta);
  if (earlier.found.length === EARLIER_BATCHES_MAX) earlier.bytesLeft = 0;
}
