/** Prints records in blocks. A member of a group marks a block as consumed when the output has accepted all of it. */
import { unlessAborted } from '../../../base/abortable-waits.ts';
import type { SliceBudget } from '../../../base/steps.ts';
import { type Slices, timeSlices } from '../../../base/time-slices.ts';
import type { Receipt } from '../../../toolkit/client/consumer/record-source.ts';
import type { RecordData } from '../../../toolkit/public/records.ts';
import type { Output } from '../output/output.ts';

export type Part = string | Buffer;

/** Returns the parts of a record's output, with its delimiter. */
export type RecordFormat<Item> = (record: Item) => readonly Part[] | Promise<readonly Part[]>;

export interface PrintOptions {
  readonly receipt: Receipt | undefined;
  /** Also abandons a write that is pending. */
  readonly interrupted: AbortSignal;
  /** Takes effect between two blocks. */
  readonly stopped?: AbortSignal | undefined;
}

/**
 * A failed write does not say how much of it arrived, so a member stays within Linux's PIPE_BUF, which a pipe accepts
 * completely or not at all. A larger record is its own block.
 */
const BLOCK_BYTES_MAX = { member: 4096, other: 128 * 1024 } as const;
/** A member writes this many records one by one first, because a reader that wants only a few closes the pipe early. */
const SINGLE_RECORDS = 100;

export class BlockPrinter<Item extends RecordData> {
  /** The number of records that the output has accepted. */
  count = 0;
  readonly #output: Output;
  readonly #format: RecordFormat<Item>;
  readonly #budget: SliceBudget;

  constructor(session: Slices, output: Output, format: RecordFormat<Item>) {
    this.#output = output;
    this.#format = format;
    this.#budget = timeSlices(session);
  }

  /** Ends early if the records are revoked. The records before one that cannot be formatted are printed. */
  print(records: readonly Item[], options: PrintOptions): Promise<void> {
    return unlessAborted(this.#print(records, options), options.interrupted);
  }

  async #print(records: readonly Item[], options: PrintOptions): Promise<void> {
    const isMember = options.receipt !== undefined;
    const bytesMax = BLOCK_BYTES_MAX[isMember ? 'member' : 'other'];
    let block = new Block(bytesMax);
    try {
      for (let index = 0; index < records.length; index++) {
        const record = records[index]!;
        const formatted = this.#format(record);
        const parts = formatted instanceof Promise ? await formatted : formatted;
        const size = sizeOf(parts);
        if (block.size + size > bytesMax || (isMember && this.count < SINGLE_RECORDS)) {
          const full = block;
          block = new Block(Math.max(size, bytesMax));
          await this.#write(full, options);
          if (options.receipt?.isRevoked() === true) return;
        }
        block.add(record, parts);
      }
    } finally {
      await this.#write(block, options);
    }
  }

  /** The next fetch waits for this write, so a slow pipe cannot make records pile up in memory. */
  async #write(block: Block, { receipt, interrupted, stopped }: PrintOptions): Promise<void> {
    const { records } = block;
    if (records.length === 0) return;
    // Writes to a file or a terminal never wait, and would keep the heartbeats from running.
    if (receipt !== undefined && this.#budget.isSpent()) await this.#budget.nextIteration();
    interrupted.throwIfAborted();
    stopped?.throwIfAborted();
    if (receipt?.isRevoked() === true) return;

    await this.#output.write(block.bytes);
    this.count += records.length;
    for (let index = 0; receipt !== undefined && index < records.length; index++) {
      const [record, next] = [records[index]!, records[index + 1]];
      if (next?.partition !== record.partition || next.topic !== record.topic) receipt.consumed(record);
    }
  }
}

class Block {
  readonly records: RecordData[] = [];
  size = 0;
  readonly #buffer: Buffer;

  constructor(capacity: number) {
    this.#buffer = Buffer.allocUnsafe(capacity);
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.size);
  }

  add(record: RecordData, parts: readonly Part[]): void {
    this.records.push(record);
    for (let index = 0; index < parts.length; index++) {
      const part = parts[index]!;
      if (typeof part === 'string') this.size += this.#buffer.write(part, this.size);
      else if (part.length === 1) this.#buffer[this.size++] = part[0]!;
      else {
        // This is faster than Buffer's own `copy` for small parts.
        this.#buffer.set(part, this.size);
        this.size += part.length;
      }
    }
  }
}

function sizeOf(parts: readonly Part[]): number {
  let size = 0;
  for (const part of parts) size += typeof part === 'string' ? Buffer.byteLength(part) : part.length;
  return size;
}
