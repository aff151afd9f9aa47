/** Random bytes from the system's own source. A start needs a few ids, and loading `node:crypto` for them would be a thirtieth of it. */
import { closeSync, openSync, readSync } from 'node:fs';
import type { Random } from '../base/random.ts';

const READ_SIZE = 4096;
/** Bytes for a number: so many more than a bound has that all remainders are as good as equally likely. */
const INT_SIZE = 6;
const NO_BYTES: Buffer = Buffer.alloc(0);

/** `fallback` gives the bytes where there is no `device`, or no descriptor left to open it. */
export function deviceRandom(fallback: Random, device = '/dev/urandom'): Random {
  // There anybody may make a file of that name.
  if (process.platform === 'win32') return fallback;
  let unused = NO_BYTES;
  const bytes = (count: number): Buffer => {
    if (count > unused.length) {
      const size = Math.max(count, READ_SIZE);
      unused = read(device, size) ?? fallback.bytes(size);
    }
    const taken = unused.subarray(0, count);
    unused = unused.subarray(count);
    return taken;
  };
  return { bytes, nextInt: (bound) => bytes(INT_SIZE).readUIntBE(0, INT_SIZE) % bound };
}

function read(device: string, size: number): Buffer | null {
  const bytes = Buffer.alloc(size);
  try {
    const descriptor = openSync(device, 'r');
    try {
      return readSync(descriptor, bytes) === size ? bytes : null;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return null;
  }
}
