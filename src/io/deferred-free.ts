/**
 * Frees the blocks of a replaced file in the background. Freeing blocks may have to wait for all queued writes of a
 * busy disk. That takes seconds even for a tiny file if the file system discards blocks synchronously. The kernel frees
 * a file only when its last link and last descriptor are gone. This module therefore keeps the old file open during the
 * rename, and closes it afterwards on the thread pool.
 */

import * as fs from 'node:fs';
import { processDescriptors } from './descriptor-budget.ts';

/**
 * The maximum number of replaced files that are kept open. Further files are freed synchronously, which saves file
 * descriptors and applies backpressure to the writer.
 */
const HELD_MAX = 64;

let heldCount = 0;
/**
 * Resolves when the last queued file has been closed. Files are closed one at a time, because the thread pool is also
 * needed for reads, writes and fsyncs.
 */
let lastClosed: Promise<void> = Promise.resolve();

/**
 * Calls `replace`, which must put a new file at `path`, and then frees the old file's blocks in the background. If
 * `replace` fails while the old file is kept open, it is called again without that. Its last error is propagated.
 */
export function freeLater(path: string, replace: () => void): void {
  const descriptor = hold(path);
  try {
    replace();
    if (descriptor !== null) lastClosed = lastClosed.then(() => release(descriptor));
  } catch (error) {
    if (descriptor === null) throw error;
    // Some file systems, such as SMB shares, refuse to replace an open file.
    heldCount--;
    fs.closeSync(descriptor);
    replace();
  }
}

function hold(path: string): number | null {
  if (heldCount >= HELD_MAX || !processDescriptors.allows('replaced', heldCount + 1)) return null;
  // Windows cannot replace an open file.
  if (process.platform === 'win32') return null;
  try {
    const descriptor = fs.openSync(path, fs.constants.O_RDONLY);
    heldCount++;
    return descriptor;
  } catch {
    // The file does not exist or no file descriptor is available, so the rename proceeds without keeping the file open.
    return null;
  }
}

function release(descriptor: number): Promise<void> {
  return new Promise((resolve) => {
    // The file was opened read-only, so an error from closing it can be ignored.
    fs.close(descriptor, () => {
      heldCount--;
      resolve();
    });
  });
}
