/** The memory rules for the polls of a merge, which queues some records of every partition. */
import { retainedBytes } from '../records/fetched-batches.ts';
import type { PollLimits } from '../records/reader.ts';
import { overheadOf } from '../records/record-collection.ts';

/** Such polls leave a batch unfinished in every partition, and each decoder holds a whole response. */
const DECODERS_MAX = 8;
/** Records keep their whole decompressed batch in memory, so a poll of many partitions ends at this size. */
const RETAINED_BYTES_MAX = 32 * 1024 * 1024;

/** Returns the limits of one poll, which refills `partitions` with about `bytes` each. The merge has `queueCount` in all. */
export function mergeLimits(
  partitions: ReadonlySet<number>,
  { bytes, queueCount }: { readonly bytes: number; readonly queueCount: number },
): PollLimits {
  let retained = 0;
  return {
    partitions,
    bytes,
    // The objects of a tiny record take far more memory than its bytes.
    count: Math.ceil(bytes / overheadOf([])),
    keepsDecoders: queueCount <= DECODERS_MAX,
    fetchBytes: (batchBytesMax) => Math.max(bytes / 2, batchBytesMax),
    // The records may be queued for long, and would otherwise keep the other partitions' bytes in memory.
    prepare: (fetched) => ({ ...fetched, records: fetched.records && Buffer.from(fetched.records) }),
    admit(records) {
      retained += retainedBytes(records);
      return retained < RETAINED_BYTES_MAX;
    },
  };
}
