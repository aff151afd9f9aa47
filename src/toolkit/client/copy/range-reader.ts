/**
 * Reads the ranges of a copy. A key can be in several partitions, as after partitions were added, so only a merge by
 * timestamp leaves it on its last value. Taking the oldest of the partitions' next records gives the order of `records`,
 * and needs no state but the offsets, so a later step continues in the same order.
 */
import { MinHeap } from '../../../base/min-heap.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { retainedBytes } from '../records/fetched-batches.ts';
import { detached, memoryOf, memoryOfRecord } from '../records/read-topic.ts';
import { Reader } from '../records/reader.ts';
import type { Deletion, UnreadRange } from './copy-cursor.ts';
import { mergeLimits } from './merge-limits.ts';

interface Queue {
  readonly partition: number;
  readonly range: UnreadRange;
  /** The next record is the last item. */
  records: RecordData[];
  bytes: number;
  /** The timestamp of the next record, while the queue is in the heap of a merge. */
  timestamp: number;
  /** The offset after the fetched records. */
  fetchOffset: number;
  /** The parts of the range that the log no longer has. */
  readonly gaps: { readonly offset: number; readonly endOffset: number }[];
}

/** Each partition of a write costs the broker an append, so a chunk for many partitions has more records. */
const CHUNK = { records: 5000, recordsPerPartition: 200, recordsMax: 50_000 } as const;
/**
 * The partitions of a merge share this memory, but each holds at least one record. A chunk may take half as much. A
 * share that is smaller than a batch fetches that batch several times, so a command, which owns its memory, takes more.
 */
const MEMORY_BYTES = { least: 16 * 1024 * 1024, perPartition: 2 * 1024 * 1024, most: 96 * 1024 * 1024 } as const;

export class RangeReader {
  readonly #session: ClientSession;
  readonly #reader: Reader;
  readonly #queues: ReadonlyMap<number, Queue>;
  readonly #merges: boolean;
  /** The queues that have records, with that of the next record first. */
  readonly #ready = new MinHeap<Queue>((a, b) => a.timestamp - b.timestamp || a.partition - b.partition);
  /** Whether a partition that has no queued record may have an older one than the others. */
  #mustFetch = true;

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
      ranges.map((range) => [
        range.partition,
        { partition: range.partition, range, records: [], bytes: 0, timestamp: 0, fetchOffset: range.offset, gaps: [] },
      ]),
    );
    const reader = await Reader.open(session, {
      topic,
      partitions: [...queues.keys()],
      from: { offsets: new Map(ranges.map(({ partition, offset }) => [partition, offset])) },
      onDeleted: ({ partition, ...gap }) => queues.get(partition)!.gaps.push(gap),
    });
    return new RangeReader(session, reader, queues, merges);
  }

  /**
   * Returns the records of the next write, which spreads them over `partitionCount` partitions. There may be none, as
   * after a run of aborted transactions.
   */
  async read(partitionCount = 1): Promise<RecordData[]> {
    const chunk: RecordData[] = [];
    let bytes = 0;
    const countMin = CHUNK.recordsPerPartition * (partitionCount - 1);
    const countMax = Math.min(CHUNK.recordsMax, Math.max(CHUNK.records, CHUNK.recordsPerPartition * partitionCount));
    const bytesMax = this.#memoryFor(partitionCount) / 2;
    while (chunk.length < countMax && bytes < bytesMax) {
      const queue = this.#mustFetch ? undefined : this.#ready.pop();
      if (queue !== undefined) {
        const record = queue.records.pop()!;
        const size = memoryOfRecord(record);
        chunk.push(record);
        bytes += size;
        queue.bytes -= size;
        if (queue.records.length > 0) this.#offer(queue);
        else this.#mustFetch = this.#merges && isUnfetched(queue);
      } else if ((!this.#merges && chunk.length > countMin) || !(await this.#fetch(bytes))) break;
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

  #memoryFor(partitionCount: number): number {
    const { least, perPartition, most } = MEMORY_BYTES;
    const isInBroker = this.#session.client.insight?.home !== undefined;
    return isInBroker ? least : Math.min(most, Math.max(least, partitionCount * perPartition));
  }

  #offer(queue: Queue): void {
    if (this.#merges) queue.timestamp = queue.records[queue.records.length - 1]!.timestamp;
    this.#ready.push(queue);
  }

  /** Refills the queues that are less than half full, which saves requests, and returns whether any record arrived. */
  async #fetch(chunkBytes: number): Promise<boolean> {
    const queues = [...this.#queues.values()];
    const bytes = this.#memoryFor(queues.length) / queues.length;
    const low = queues.filter((queue) => isUnfetched(queue) && queue.bytes < bytes / 2);
    if (low.length === 0) return false;
    const partitions = new Set(low.map(({ partition }) => partition));
    const limits = this.#merges ? mergeLimits(partitions, { bytes, queueCount: queues.length }) : undefined;
    const polled = await this.#reader.poll({ limits });
    const records = polled.filter(({ partition, offset }) => offset < this.#queues.get(partition)!.range.endOffset);

    // Otherwise a chunk ends with its response, whose bytes the partitions share.
    const outlivesResponse = this.#merges || queues.length === 1;
    for (const [partition, added] of Map.groupBy(records, (record) => record.partition)) {
      const queue = this.#queues.get(partition)!;
      const wasEmpty = queue.records.length === 0;
      const size = memoryOf(added);
      const isWasteful = outlivesResponse && retainedBytes(added) > size;
      queue.records = (isWasteful ? added.map(detached) : added).reverse().concat(queue.records);
      queue.bytes += size;
      if (wasEmpty) this.#offer(queue);
    }
    this.#session.onResultBytes?.(queues.reduce((sum, queue) => sum + queue.bytes, chunkBytes));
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
    this.#mustFetch =
      this.#merges && this.#queues.values().some((queue) => queue.records.length === 0 && isUnfetched(queue));
  }
}

function isUnfetched({ fetchOffset, range }: Queue): boolean {
  return fetchOffset < range.endOffset;
}
