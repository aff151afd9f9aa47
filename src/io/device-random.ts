/** Takes a process's first random bytes from the kernel, because a start needs a few ids and `node:crypto` is slow to load. */
import { closeSync, openSync, readSync } from 'node:fs';
import type { Random } from '../base/random.ts';

const POOL_BYTES = 1024;
/** A bound has far fewer bytes, so the bias of a remainder is negligible. */
const INTEGER_BYTES = 6;

/** Uses `fallback` once the bytes are used up, or if the device cannot be read. */
export function deviceRandom(fallback: Random, device = '/dev/urandom'): Random {
  let pool: Buffer | undefined;
  const take = (count: number): Buffer | null => {
    pool ??= readPool(device);
    if (count > pool.length) return null;
    const bytes = Buffer.from(pool.subarray(0, count));
    pool = pool.subarray(count);
    return bytes;
  };
  return {
    bytes: (count) => take(count) ?? fallback.bytes(count),
    nextInt(bound) {
      const bytes = take(INTEGER_BYTES);
      return bytes === null ? fallback.nextInt(bound) : bytes.readUIntBE(0, INTEGER_BYTES) % bound;
    },
  };
}

function readPool(device: string): Buffer {
  // On Windows, any user can create a file of that name.
  if (process.platform === 'win32') return Buffer.alloc(0);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(device, 'r');
    const pool = Buffer.alloc(POOL_BYTES);
    const count = readSync(descriptor, pool);
    // A mocked file system may report a read that filled nothing.
    return pool.subarray(0, pool.some((byte) => byte !== 0) ? count : 0);
  } catch {
    return Buffer.alloc(0);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
