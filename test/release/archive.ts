/**
 * A directory as one small file that Node.js alone can unpack: a JSON list of entries, compressed with Brotli. Modification
 * times are kept, because retention falls back on them.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';

interface Entry {
  readonly path: string;
  /** Null for a directory. `bytes` is Latin-1 text without the trailing zeros, of which a preallocated index has megabytes. */
  readonly file: { readonly size: number; readonly modifiedMs: number; readonly bytes: string } | null;
}

/** `clockShiftMs` is added to the modification times, which the kernel took from the real clock. */
export function packDirectory(directory: string, clockShiftMs: number): Buffer {
  const entries: Entry[] = [];
  for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const stats = statSync(join(directory, path));
    if (stats.isDirectory()) entries.push({ path, file: null });
    // A socket has no content, and no copy of a directory includes it.
    if (!stats.isFile()) continue;
    const content = readFileSync(join(directory, path));
    const bytes = content.toString('latin1', 0, content.findLastIndex((byte) => byte !== 0) + 1);
    entries.push({ path, file: { size: stats.size, modifiedMs: Math.round(stats.mtimeMs + clockShiftMs), bytes } });
  }
  return brotliCompressSync(JSON.stringify(entries));
}

export function unpackDirectory(archive: Buffer, directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const { path, file } of JSON.parse(brotliDecompressSync(archive).toString()) as Entry[]) {
    const target = join(directory, path);
    if (file === null) {
      mkdirSync(target);
      continue;
    }
    writeFileSync(target, file.bytes, 'latin1');
    truncateSync(target, file.size);
    utimesSync(target, file.modifiedMs / 1000, file.modifiedMs / 1000);
  }
}
