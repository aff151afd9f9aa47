/**
 * Prints records in blocks. A member of a group marks records as consumed when the output has accepted their write.
 *
 * A rebalance repeats a write that is still pending, and a timeout takes effect only between blocks. A member's block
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
import { joined, type Part } from './record-output.ts';

const BLOCK_BYTES_MAX = 128 * 1024;
const BLOCK_FRACTION = 1 / 32;
/** Even an empty record prints something, such as its offset and its delimiter. */
const RECORD_BYTES_MIN = 64;
const STALL_MS = 100;
/** Linux's PIPE_BUF. A pipe accepts a write of this size completely or not at all. */
const ATOMIC_BYTES_MAX = 4096;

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

  /** Writes the block's formatted records so that Ctrl-C at a full pipe leaves no partial or uncommitted one in it. */
  async writeAtomically(
    block: readonly RecordData[],
    lines: readonly (readonly Part[])[],
    options: { receipt: Receipt | undefined; interrupted: AbortSignal },
  ): Promise<void> {
    for (let start = 0, end = 0; start < lines.length; start = end) {
      if (options.interrupted.aborted || options.receipt?.isRevoked() === true) return;
      const parts: Part[] = [];
      for (let bytes = 0; end < lines.length; end++) {
        for (const part of lines[end]!) bytes += typeof part === 'string' ? Buffer.byteLength(part) : part.length;
        if (bytes > ATOMIC_BYTES_MAX && end > start) break;
        for (const part of lines[end]!) parts.push(part);
      }
      await this.write(block.slice(start, end), joined(parts), options);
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
