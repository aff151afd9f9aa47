/**
 * Tunes V8's garbage collector for a broker, which has few objects but passes gigabytes through buffers. Only the CLI
 * does this, because it owns its process. See docs/internals/performance.md.
 *
 * V8 counts new buffers as heap growth, and lets a small heap grow by only a few megabytes between full collections.
 * Large or compressed batches would therefore trigger many full collections per second. To prevent that, a small heap
 * gets extra headroom, which only buffers may use.
 */
import { changeV8Flag, IS_V8_14 } from './v8-flags.ts';

/** A full collection is triggered once the old generation has grown by this factor, even if headroom is left. */
const OBJECT_GROWTH_MAX = 1.5;
/** V8 14 has a separate limit for buffers, which the headroom does not raise. This flag makes them count as heap growth. */
const SHARED_LIMIT_FLAG = 'external-memory-accounted-in-global-limit';
/**
 * V8 14 collects the young generation only after this much new buffer memory, so the headroom must be larger. A small
 * one is kept, because memory is then short.
 */
const YOUNG_BUFFER_BYTES = 64 * 2 ** 20;
/** No flag lowers that amount at run time. An untouched buffer counts towards it, but uses no physical memory. */
const BALLAST_BYTES = 40 * 2 ** 20;
/** Near a small heap limit, that buffer would itself cause the next collection, without end. */
const BALLAST_HEAP_LIMIT_MIN = 512 * 2 ** 20;

/** Call this once, after the broker has started. */
export function tuneGarbageCollection(usualHeadroomBytes: number): void {
  const needsMore = IS_V8_14 && usualHeadroomBytes >= YOUNG_BUFFER_BYTES;
  const headroomBytes = needsMore ? 1.5 * YOUNG_BUFFER_BYTES : usualHeadroomBytes;
  // These modules are loaded lazily to save milliseconds at startup. `getBuiltinModule` is used because code that was
  // loaded from V8's code cache cannot call `import()`.
  const v8 = process.getBuiltinModule('node:v8');
  const { PerformanceObserver } = process.getBuiltinModule('node:perf_hooks');
  if (IS_V8_14) changeV8Flag({ flag: `--${SHARED_LIMIT_FLAG}`, byDefault: `--no-${SHARED_LIMIT_FLAG}` });
  const usesBallast = needsMore && v8.getHeapStatistics().heap_size_limit >= BALLAST_HEAP_LIMIT_MIN;

  let growingPercent = 0;
  let leastOldBytes = Number.POSITIVE_INFINITY;
  new PerformanceObserver(() => {
    const oldBytes = v8
      .getHeapSpaceStatistics()
      .filter((space) => !space.space_name.startsWith('new_'))
      .reduce((sum, space) => sum + space.space_used_size, 0);
    // V8's flag takes a percentage of the old generation's size, so the headroom is converted to such a percentage. If
    // the old generation is larger than the headroom, the flag is set to 0, which restores V8's default behaviour.
    const percent = oldBytes > headroomBytes ? 0 : 10 * Math.floor((10 * headroomBytes) / oldBytes);
    if (percent !== growingPercent)
      changeV8Flag({ flag: `--heap-growing-percent=${percent}`, byDefault: '--heap-growing-percent=0' });
    growingPercent = percent;

    leastOldBytes = Math.min(leastOldBytes, oldBytes);
    if (percent > 0 && oldBytes > leastOldBytes * OBJECT_GROWTH_MAX) {
      leastOldBytes = oldBytes;
      // This triggers a normal concurrent collection, whereas `gc()` would block the process. A buffer of only the
      // headroom's size might be freed by the next scavenge before it has done so.
      allocateUntouched(2 * headroomBytes);
    } else if (percent > 0 && usesBallast) allocateUntouched(BALLAST_BYTES);
  }).observe({ type: 'gc' });
}

function allocateUntouched(bytes: number): void {
  try {
    Buffer.allocUnsafeSlow(bytes);
  } catch {
    // The allocation fails only if the address space is exhausted. V8 has then already run a full collection.
  }
}
