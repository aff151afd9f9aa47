/** Finds where `ottla consume --last` starts. */
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { Reader, type ReadOptions } from '../../../toolkit/client/records/reader.ts';

/**
 * Returns the offset in each partition from which `count` records remain. Markers, aborted transactions and compaction
 * leave offsets without a record, so it reads backwards in windows that double in size.
 */
export async function offsetsOfLast(
  session: ClientSession,
  options: Pick<ReadOptions, 'topic' | 'partitions' | 'isolation'>,
  count: number,
): Promise<Map<number, number>> {
  const { progress } = await Reader.open(session, options);
  const tails = progress.map(({ partition, offset, endOffset }) => ({
    partition,
    logStartOffset: offset,
    offset: endOffset,
    missing: count,
  }));
  for (let size = count; ; size *= 2) {
    for (const tail of tails) if (tail.offset - tail.logStartOffset <= tail.missing) tail.offset = tail.logStartOffset;
    const short = tails.filter(({ missing, offset, logStartOffset }) => missing > 0 && offset > logStartOffset);
    if (short.length === 0) return new Map(tails.map(({ partition, offset }) => [partition, offset]));
    const ends = new Map(short.map(({ partition, offset }) => [partition, offset]));
    const offsets = new Map(short.map(({ partition, offset }) => [partition, offset - size]));
    const reader = await Reader.open(session, { ...options, partitions: [...ends.keys()], from: { offsets } });
    const found = await recordOffsets(reader, ends);
    for (const tail of short) {
      const inWindow = found.get(tail.partition)!;
      tail.offset = inWindow.at(-tail.missing) ?? tail.offset - size;
      tail.missing = Math.max(0, tail.missing - inWindow.length);
    }
  }
}

async function recordOffsets(reader: Reader, ends: ReadonlyMap<number, number>): Promise<Map<number, number[]>> {
  const found = new Map<number, number[]>([...ends.keys()].map((partition) => [partition, []]));
  while (!reader.isCaughtUp) {
    for (const { partition, offset } of await reader.poll())
      if (offset < ends.get(partition)!) found.get(partition)!.push(offset);
    for (const { partition, offset } of reader.progress)
      if (offset >= ends.get(partition)!) reader.stopReading(partition);
  }
  return found;
}
