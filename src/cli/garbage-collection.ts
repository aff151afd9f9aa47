/**
 * Tunes V8's garbage collector for a broker, which has few objects but passes gigabytes through buffers. Only the CLI
 * does this, because it owns its process. See docs/performance.md.
 *
 * V8 counts new buffers as heap growth, and lets a small heap grow by only a few megabytes between full collections.
 * Large or compressed batches would therefore trigger many full collections per second. To prevent that, a small heap
 * gets extra headroom, which only buffers may use.
 */

/** This is twice the total size of new buffers that makes V8 collect the young generation. */
const HEADROOM_BYTES = 64 * 1_048_576;
/** The old generation may grow by this factor between full collections, however much headroom is left. */
const OBJECT_GROWTH_MAX = 1.5;

/** Call this once, after the broker has started. */
export function tuneGarbageCollection(): void {
  // These modules are loaded lazily to save milliseconds at startup. Code from the code cache cannot use `import()`.
  const v8 = process.getBuiltinModule('node:v8');
  const { PerformanceObserver } = process.getBuiltinModule('node:perf_hooks');
  // A parallel scavenge waits for its slowest helper thread. If one gets no core, a 2 ms pause becomes 30 to 190 ms.
  v8.setFlagsFromString('--no-parallel-scavenge');
  // Reset the flag before scripts/load.cjs writes the code cache, because V8 rejects a cache made with other flags.
  process.prependOnceListener('exit', () => v8.setFlagsFromString('--heap-growing-percent=0'));

  let growingPercent = 0;
  let leastOldBytes = Number.POSITIVE_INFINITY;
  new PerformanceObserver(() => {
    const oldBytes = v8
      .getHeapSpaceStatistics()
      .filter((space) => !space.space_name.startsWith('new_'))
      .reduce((sum, space) => sum + space.space_used_size, 0);
    // The flag takes a percentage, not a size. A heap larger than the headroom gets 0, which restores V8's default.
    const percent = 100 * Math.floor(HEADROOM_BYTES / oldBytes);
    if (percent !== growingPercent) v8.setFlagsFromString(`--heap-growing-percent=${percent}`);
    growingPercent = percent;

    leastOldBytes = Math.min(leastOldBytes, oldBytes);
    if (percent > 0 && oldBytes > leastOldBytes * OBJECT_GROWTH_MAX) {
      leastOldBytes = oldBytes;
      useUpHeadroom();
    }
  }).observe({ type: 'gc' });
}

/**
 * Triggers a normal concurrent collection by allocating a large buffer, whereas `gc()` would block the process. The
 * buffer is never touched, so it uses no physical memory.
 */
function useUpHeadroom(): void {
  try {
    // The buffer is twice the headroom, because one of exactly HEADROOM_BYTES might be freed by the next scavenge
    // before it has triggered a full collection.
    Buffer.allocUnsafeSlow(2 * HEADROOM_BYTES);
  } catch {
    // The address space is exhausted, in which case V8 has already run a full collection.
  }
}
