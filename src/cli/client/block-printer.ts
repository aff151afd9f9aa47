/**
 * Prints records in blocks. A member of a group marks a block as consumed when the output has accepted all of it.
 *
 * A failed write does not say how much of it arrived, and a rebalance repeats a block that is still pending. A member's block
 * is therefore a small fraction of what the reader has accepted since it last stalled, so a slow reader gets small ones.
 */
import { unlessAborted } from '../../base/abortable-waits.ts';
import type { SliceBudget } from '../../base/steps.ts';
import { timeSlices } from '../../base/time-slices.ts';
import type { ClientSession } from '../../toolkit/client/client-session.ts';
import type { Receipt } from '../../toolkit/client/consumer/record-source.ts';
import { recordSize } from '../../toolkit/client/records/fetched-batches.ts';
import type { RecordData } from '../../toolkit/public/records.ts';
import type { Output } from './output.ts';

const BLOCK_BYTES_MAX = 128 * 1024;
const BLOCK_FRACTION = 1 / 32;
/** Even an empty record prints something, such as its offset and its delimiter. */
const RECORD_BYTES_MIN = 64;
const STALL_MS = 100;

export class BlockPrinter {
  /** The number of records that the output has accepted. */
  count = 0;
  readonly #session: ClientSession;
  readonly #output: Output;
  readonly #budget: SliceBudget;
  #acceptedBytes = 0;

  constructor(session: ClientSession, output: Output) {
    this.#session = session;
    this.#output = output;
    this.#budget = timeSlices(session);
  }

  /** Ends early if the records are revoked. The caller writes each block before it takes the next. */
  async *blocksOf<Item extends RecordData>(
    records: readonly Item[],
    receipt: Receipt | undefined,
    stopped: AbortSignal,
  ): AsyncGenerator<Item[]> {
    for (let start = 0; start < records.length;) {
      // Writes to a file or a terminal never wait, and would keep the heartbeats from running.
      if (receipt !== undefined && this.#budget.isSpent()) await this.#budget.nextIteration();
      stopped.throwIfAborted();
      if (receipt?.isRevoked() === true) return;

      const bytesMax = Math.min(
        BLOCK_BYTES_MAX,
        receipt === undefined ? Infinity : this.#acceptedBytes * BLOCK_FRACTION,
      );
      let end = start + 1;
      for (let bytes = sizeOf(records[start]!); end < records.length; end++) {
        bytes += sizeOf(records[end]!);
        if (bytes > bytesMax) break;
      }
      yield records.slice(start, end);
      start = end;
    }
  }

  /** The next fetch waits for this write, so a slow pipe cannot make records pile up in memory. */
  async write(
    block: readonly RecordData[],
    data: string | Buffer,
    { receipt, interrupted }: { receipt: Receipt | undefined; interrupted: AbortSignal },
  ): Promise<void> {
    if (block.length === 0) return;
    const { clock } = this.#session;
    const startMs = clock.monotonicMs();
    await unlessAborted(this.#output.write(data), interrupted);
    const hasStalled = clock.monotonicMs() - startMs > STALL_MS;
    this.#acceptedBytes = hasStalled ? 0 : this.#acceptedBytes + Math.max(data.length, block.length);
    this.count += block.length;

    for (let index = 0; receipt !== undefined && index < block.length; index++) {
      const [record, next] = [block[index]!, block[index + 1]];
      if (next?.partition !== record.partition || next.topic !== record.topic) receipt.consumed(record);
    }
  }
}

function sizeOf(record: RecordData): number {
  return Math.max(RECORD_BYTES_MIN, recordSize(record));
}
