/** What is done to a process that is the broker's own: the command's, not that of somebody who uses the library. */
import { loadNativeCrc32c } from '../wire/crc32c.ts';
import { tuneGarbageCollection } from './garbage-collection.ts';

/** To be called once, when the broker serves: no request needs it yet, and the first producer should not wait for it. */
export function prepareForLoad(): void {
  tuneGarbageCollection();
  // 6 ms now. When the first megabyte comes all cores are busy, and it makes a turn of 60.
  loadNativeCrc32c();
}
