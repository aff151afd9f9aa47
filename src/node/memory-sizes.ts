/**
 * The sizes of a node's caches and buffers. Under a small memory limit they shrink together, so that a loaded broker
 * slows down before the kernel kills it. See docs/internals/performance.md.
 */
const MIB = 1_048_576;
/** The part of a limit that the sizes cannot use: Node.js itself, the heap, and buffers that await collection. */
const FIXED_BYTES = 128 * MIB;
/** A broker with at least this much memory uses the full sizes. */
const AMPLE_BYTES = 1024 * MIB;
/** Recovery in worker threads needs up to 100 MB more than recovery on the event loop. */
const RECOVERY_THREADS_BYTES_MIN = 512 * MIB;
const SCALE_MIN = 1 / 16;

export interface MemorySizes {
  /** The cache of recent batches, across all logs of a directory. It serves consumers that are caught up. */
  readonly tailCacheBytes: number;
  readonly tailCacheBytesPerLog: number;
  /**
   * The size limit of a Fetch response, unless a single batch is larger. A response stays in memory until the client
   * has read it, so slow clients that each request 50 MB could otherwise use gigabytes.
   */
  readonly fetchResponseBytes: number;
  /** The limit on unsent response bytes across all connections. Above it, clients that are not reading are closed. */
  readonly unsentResponseBytes: number;
  /** The limit on large requests in flight if `queued.max.request.bytes` sets none, or null for no limit. */
  readonly largeRequestBytes: number | null;
  /**
   * The extra growth that a small heap is allowed between full collections. The CLI adapts it to the version of V8.
   */
  readonly heapHeadroomBytes: number;
  readonly allowsRecoveryThreads: boolean;
}

/** `limitBytes` is infinite if there is no limit. The brokers of a local cluster share it equally. */
export function memorySizes(limitBytes: number, { clusterSize }: { readonly clusterSize: number }): MemorySizes {
  const shareBytes = limitBytes / clusterSize;
  const scale = Math.min(1, Math.max(SCALE_MIN, (shareBytes - FIXED_BYTES) / (AMPLE_BYTES - FIXED_BYTES)));
  const scaled = (fullMib: number): number => Math.floor(fullMib * MIB * scale);
  return {
    tailCacheBytes: scaled(32),
    tailCacheBytesPerLog: scaled(8),
    fetchResponseBytes: scaled(8),
    unsentResponseBytes: scaled(256),
    largeRequestBytes: scale < 1 ? scaled(64) : null,
    heapHeadroomBytes: scaled(64),
    allowsRecoveryThreads: shareBytes >= RECOVERY_THREADS_BYTES_MIN,
  };
}
