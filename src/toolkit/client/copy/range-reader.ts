/**
 * Reads the ranges of a copy. A key can be in several partitions, as after partitions were added, so only a merge by
 * timestamp leaves it on its last value. Taking the oldest of the partitions' next records gives the order of `records`,
 * and needs no state but the offsets, so a later step continues in the same order.
 */
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { detached, memoryOf } from '../records/read-topic.ts';
import { Reader } from '../records/reader.ts';
import type { Deletion, UnreadRange } from './copy-cursor.ts';

interface Queue {
  readonly range: UnreadRange;
  /** The next record is the last item. */
  readonly records: RecordData[];
  /** The offset after the fetched records. */
  fetchOffset: number;
  /** The parts of the range that the log no longer has. */
  readonly gaps: { readonly offset: number; readonly endOffset: number }[];
}

const CHUNK = { records: 5000, bytes: 8 * 1024 * 1024 } as const;
/** The partitions of a merge share this memory, but each holds at least one record. */
const MERGE_BYTES = 16 * 1024 * 1024;

export class RangeReader {
  readonly #session: ClientSession;
  readonly #reader: Reader;
  readonly #queues: ReadonlyMap<number, Queue>;
  readonly #merges: boolean;
  #queuedBytes = 0;

  private constructor(session: ClientSession, reader: Reader, queues: ReadonlyMap<number, Queue>, merges: boolean) {
    this.#session = session;
    this.#reader = reader;
    this.#queues = queues;
    this.#merges = merges && queues.size > 1;
    this.#updateQueues();
  }

  /** `ranges` are in the order of their partitions. Without `merges`, only each partition's own order is kept. */
  static async open(
    session: ClientSession,
    { topic, ranges, merges }: { topic: string; ranges: readonly UnreadRange[]; merges: boolean },
  ): Promise<RangeReader> {
    const queues = new Map<number, Queue>(
      ranges.map((range) => [range.partition, { range, records: [], fetchOffset: range.offset, gaps: [] }]),
    );
    const reader = await Reader.open(session, {
      topic,
      partitions: [...queues.keys()],
      from: { offsets: new Map(ranges.map(({ partition, offset }) => [partition, offset])) },
      onDeleted: ({ partition, ...gap }) => queues.get(partition)!.gaps.push(gap),
    });
    return new RangeReader(session, reader, queues, merges);
  }

  /** Returns the records of the next write. There may be none, as after a run of aborted transactions. */
  async read(): Promise<RecordData[]> {
    const chunk: RecordData[] = [];
    let bytes = 0;
    while (chunk.length < CHUNK.records && bytes < CHUNK.bytes) {
      const record = this.#nextQueue()?.records.pop();
      if (record !== undefined) {
        const size = memoryOf([record]);
        chunk.push(record);
        bytes += size;
        this.#queuedBytes -= size;
      } else if ((!this.#merges && chunk.length > 0) || !(await this.#fetch(bytes))) break;
    }
    return chunk;
  }

  /** Moves the ranges past everything that `read` has returned or skipped. */
  advance(): { scanned: number; deletions: Deletion[] } {
    let scanned = 0;
    const deletions: Deletion[] = [];
    for (const [partition, { range, records, fetchOffset, gaps }] of this.#queues) {
      const next = Math.max(range.offset, records.at(-1)?.offset ?? fetchOffset);
      for (const gap of gaps) {
        const offset = Math.max(gap.offset, range.offset);
        const count = Math.min(gap.endOffset, next) - offset;
        if (count > 0) deletions.push({ partition, offset, count });
      }
      scanned += next - range.offset;
      range.offset = next;
    }
    return { scanned, deletions };
  }

  /** Returns null if there are no records, or if a partition that must be fetched first may have an older one. */
  #nextQueue(): Queue | null {
    let oldest: Queue | null = null;
    for (const queue of this.#queues.values()) {
      if (this.#merges && needsFetch(queue)) return null;
      const record = queue.records.at(-1);
      if (record === undefined) continue;
      if (!this.#merges) return queue;
      if (oldest === null || record.timestamp < oldest.records.at(-1)!.timestamp) oldest = queue;
    }
    return oldest;
  }

  /** Refills empty queues, and returns whether any record arrived. */
  async #fetch(chunkBytes: number): Promise<boolean> {
    const partitions = new Set([...this.#queues.values()].filter(needsFetch).map(({ range }) => range.partition));
    if (partitions.size === 0) return false;
    const share = { partitions, bytes: MERGE_BYTES / this.#queues.size };
    const polled = await this.#reader.poll(this.#merges ? { share } : {});
    const records = polled.filter(({ partition, offset }) => offset < this.#queues.get(partition)!.range.endOffset);
    for (const record of records.reverse()) {
      this.#queues.get(record.partition)!.records.push(this.#merges ? detached(record) : record);
    }
    this.#queuedBytes += memoryOf(records);
    this.#session.onResultBytes?.(this.#queuedBytes + chunkBytes);
    this.#updateQueues();
    return records.length > 0;
  }

  #updateQueues(): void {
    for (const { partition, offset, endOffset } of this.#reader.progress) {
      const queue = this.#queues.get(partition)!;
      const { range } = queue;
      queue.fetchOffset = Math.min(Math.max(queue.fetchOffset, offset), range.endOffset);
      // A truncated log ends before the range does.
      if (offset >= endOffset && queue.fetchOffset < range.endOffset) {
        queue.gaps.push({ offset: queue.fetchOffset, endOffset: range.endOffset });
        queue.fetchOffset = range.endOffset;
      }
      if (queue.fetchOffset === range.endOffset) this.#reader.stopReading(partition);
    }
  }
}

function needsFetch({ records, fetchOffset, range }: Queue): boolean {
  return records.length === 0 && fetchOffset < range.endOffset;
}
