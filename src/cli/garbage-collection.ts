/**
 * V8's collector, set for a broker: few objects, and gigabytes of buffers that pass through. For the command alone, whose process is its
 * own. The figures are in docs/decisions/garbage-collection.md.
 *
 * V8 counts new buffers as growth of the heap, and lets a small heap grow by a few megabytes between two full collections: large or
 * compressed batches would have all of it marked many times a second. So a small heap gets headroom, which is for buffers only.
 */

/** Twice what V8 lets young buffers take before it collects the young generation for their sake. */
const HEADROOM_BYTES = 64 * 1_048_576;
/** By this factor old objects may grow between two full collections, however much of the headroom is left. */
const OBJECT_GROWTH_MAX = 1.5;

/** To be called once, when the broker serves. */
export function tuneGarbageCollection(): void {
  // Loading them takes milliseconds, which a start has no need to wait for; and what runs from the code cache cannot `import()`.
  const v8 = process.getBuiltinModule('node:v8');
  const { PerformanceObserver } = process.getBuiltinModule('node:perf_hooks');
  // This thread waits for the last of its helpers, and one that gets no core makes a pause of 2 ms one of 30 to 190.
  v8.setFlagsFromString('--no-parallel-scavenge');
  // Before the code cache is written (scripts/load.cjs): V8 rejects one that was made under another value.
  process.prependOnceListener('exit', () => v8.setFlagsFromString('--heap-growing-percent=0'));

  let growingPercent = 0;
  let leastOldBytes = Number.POSITIVE_INFINITY;
  new PerformanceObserver(() => {
    const oldBytes = v8
      .getHeapSpaceStatistics()
      .filter((space) => !space.space_name.startsWith('new_'))
      .reduce((sum, space) => sum + space.space_used_size, 0);
    // The flag takes a share and no size. A heap that is larger than the headroom gets 0, which leaves it to V8.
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

/** V8 then collects as it always does, beside other work; `gc()` would stop everything. Pages that nobody touches take no memory. */
function useUpHeadroom(): void {
  try {
    // With exactly as much V8 may see no reason yet, and the next collection of the young generation gives it back.
    Buffer.allocUnsafeSlow(2 * HEADROOM_BYTES);
  } catch {
    // No address space is left: V8 has collected all it could before it said so.
  }
}
