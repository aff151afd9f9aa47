/** Process-wide tuning. Only the CLI applies it, because an embedded broker does not own its process. */
import { loadNativeCrc32c } from '../wire/crc32c.ts';
import { tuneGarbageCollection } from './garbage-collection.ts';

/**
 * Call this once, after the broker has started. Startup does not need it, and the first producer should not wait for
 * it.
 */
export function prepareForLoad(): void {
  tuneGarbageCollection();
  // Loading takes 6 ms now. Under the first load, when all cores are busy, it would block the event loop for 60 ms.
  loadNativeCrc32c();
}
