/** Reads the small files that settings name, such as key stores and secrets. */
import fs from 'node:fs';

const CHUNK_BYTES = 64 * 1024;

/**
 * Reads a file only if it is a regular file. A dynamic config can name any path, and reading a pipe or a device would
 * block the event loop forever. Throws an error with the code EISDIR, EFTYPE (not a regular file) or EFBIG, or whatever
 * opening the file throws.
 */
export function readRegularFile(path: string, maxBytes: number): Buffer {
  const fail = (code: string) => Object.assign(new Error(`${code}: cannot read ${path}`), { code });
  const file = fs.openSync(path, fs.constants.O_RDONLY | (fs.constants.O_NONBLOCK ?? 0));
  try {
    const stats = fs.fstatSync(file);
    if (!stats.isFile()) throw fail(stats.isDirectory() ? 'EISDIR' : 'EFTYPE');
    // The size in `stats` is not reliable for a file that grows or that the kernel generates.
    const chunks: Buffer[] = [];
    for (let size = 0; size <= maxBytes; size += chunks.at(-1)!.length) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const count = fs.readSync(file, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, count));
    }
    throw fail('EFBIG');
  } finally {
    fs.closeSync(file);
  }
}

/** The real files and environment variables, for `config.providers`. */
export const providerAccess = {
  readFile: readRegularFile,
  realPath: (path: string): string => fs.realpathSync.native(path),
  variable: (name: string): string | undefined => (Object.hasOwn(process.env, name) ? process.env[name] : undefined),
};
