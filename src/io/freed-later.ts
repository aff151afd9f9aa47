/**
 * Giving a file's blocks back may wait behind all that a busy disk has to write: seconds for a few bytes, where freed blocks are discarded
 * at once. The system does it when the last name and the last descriptor are gone. So a descriptor is held while the name goes, and
 * another thread closes it.
 */
import * as fs from 'node:fs';

/** Beyond so many, files are freed at once: descriptors are few, and a disk that is so far behind may as well slow its writer down. */
const HELD_MAX = 64;

let heldCount = 0;
/** One after the other: the threads that close them also read, write and sync. */
let lastClosed: Promise<void> = Promise.resolve();

/** `takeName` replaces the file at `path`, which need not be there. Throws what it throws. */
export function freeLater(path: string, takeName: () => void): void {
  const descriptor = hold(path);
  try {
    takeName();
  } finally {
    if (descriptor !== null) lastClosed = lastClosed.then(() => release(descriptor));
  }
}

function hold(path: string): number | null {
  // Windows replaces nothing that is open.
  if (heldCount >= HELD_MAX || process.platform === 'win32') return null;
  try {
    const descriptor = fs.openSync(path, fs.constants.O_RDONLY);
    heldCount++;
    return descriptor;
  } catch {
    // No such file, or no descriptor left: it goes the ordinary way.
    return null;
  }
}

function release(descriptor: number): Promise<void> {
  return new Promise((resolve) => {
    // Nothing was written through it, so a failure loses nothing.
    fs.close(descriptor, () => {
      heldCount--;
      resolve();
    });
  });
}
