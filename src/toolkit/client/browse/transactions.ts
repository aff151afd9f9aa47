/** Finds the outcome of a transaction whose marker a scan has not passed. */
import * as header from '../../../wire/records/record-batch.ts';
import type { RecordAddress, RecordTail } from '../../public/browse.ts';
import { LATEST, type LogRange } from '../log-offsets.ts';
import { abortedBatchTest, batchesOf } from '../records/fetched-batches.ts';
import { TransactionOutcomes } from '../records/transaction-outcomes.ts';
import type { TopicLog } from './topic-log.ts';

export type Outcome = 'committed' | 'aborted' | 'open';

const SCAN_BYTES = 256 * 1024;

/** Returns the outcome of a transactional batch at `offset`, or null if the partition is unavailable. */
export async function outcomeOf(
  log: TopicLog,
  { partition, offset }: RecordAddress,
  batch: Buffer,
): Promise<Outcome | null> {
  const stable = await log.fetch(partition, offset, { maxBytes: 1, isolation: 'read_committed' });
  if (stable?.errorCode !== 0) return null;
  if (offset < stable.lastStableOffset) return abortedBatchTest(stable)(batch) ? 'aborted' : 'committed';

  // Some transaction is open at or below this offset, but it may be that of another producer.
  const producerId = header.producerId(batch, 0);
  const open = await log.openTransactions(partition);
  if (open === null) return null;
  if ((open.get(producerId) ?? Number.POSITIVE_INFINITY) <= offset) return 'open';
  let isAvailable = true;
  // Without a marker below the high watermark, the transaction is still open for readers.
  const outcome = await new TransactionOutcomes(header.nextOffset(batch, 0)).of(batch, Infinity, async (next) => {
    const fetched = await log.fetch(partition, next, { maxBytes: SCAN_BYTES });
    isAvailable = fetched?.errorCode === 0;
    return fetched ?? { ...stable, records: null };
  });
  return isAvailable ? (outcome ?? 'committed') : null;
}

/** Returns the outcomes of those records that are below the last stable offset. */
export async function settledOf(
  log: TopicLog,
  records: readonly RecordAddress[],
  ranges: ReadonlyMap<number, LogRange>,
): Promise<RecordTail['settled']> {
  const existing = records.filter(
    ({ partition, offset }) => offset >= (ranges.get(partition)?.startOffset ?? Number.POSITIVE_INFINITY),
  );
  const byPartition = Map.groupBy(existing, ({ partition }) => partition);
  const settled: RecordTail['settled'][number][] = [];
  for (const [partition, stableOffset] of await log.offsets([...byPartition.keys()], LATEST, 'read_committed')) {
    const offsets = byPartition.get(partition)!.map(({ offset }) => offset);
    const pending = offsets.filter((offset) => offset < stableOffset).sort((a, b) => a - b);
    for (let count = 0; pending.length > 0 && pending.length !== count;) {
      count = pending.length;
      const fetched = await log.fetch(partition, pending[0]!, { maxBytes: SCAN_BYTES, isolation: 'read_committed' });
      if (fetched?.errorCode !== 0) break;
      const isAborted = abortedBatchTest(fetched);
      for (const batch of batchesOf(fetched)) {
        const aborted = isAborted(batch);
        while (pending.length > 0 && pending[0]! < header.nextOffset(batch, 0)) {
          const offset = pending.shift()!;
          // Compaction removes aborted records, and the outcome of a record that is gone is unknown.
          if (offset >= header.baseOffset(batch, 0)) settled.push({ partition, offset, aborted });
        }
      }
    }
  }
  return settled;
}
