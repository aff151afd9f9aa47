/** The size and free space of the file system that holds a path. */
import * as fs from 'node:fs';
import { UNKNOWN_VOLUME_SIZE, type VolumeSize } from './file-system.ts';

/**
 * The usual size of a memory page. If statfs reports a `bsize` of at most this value, a Linux file system can be
 * assumed to count its blocks in units of `bsize`.
 */
const PAGE_SIZE = 4096;

/** Caches the block size of each device. An entry is null if the `stat` command did not report a block size. */
const blockSizes = new Map<number, number | null>();

/** Throws if the path is inaccessible. Returns an unknown size on file systems and sandboxes that lack statfs. */
export function volumeSizeOf(path: string): VolumeSize {
  const { dev } = fs.statSync(path);
  let stats: fs.StatsFs;
  try {
    stats = fs.statfsSync(path);
  } catch {
    return UNKNOWN_VOLUME_SIZE;
  }
  const { bsize, frsize, blocks, bavail, bfree } = stats;
  // Linux counts blocks in units of `frsize`, which Node.js 26.0 does not report. `bsize` is not always a
  // substitute: on Docker Desktop it is 256 times `frsize`.
  const unit = process.platform !== 'linux' ? bsize : frsize || (bsize <= PAGE_SIZE ? bsize : blockSizeOf(path, dev));
  if (unit === null) return UNKNOWN_VOLUME_SIZE;
  const isRoot = process.getuid?.() === 0;
  return { totalBytes: blocks * unit, usableBytes: bavail * unit, freeBytes: (isRoot ? bfree : bavail) * unit };
}

function blockSizeOf(path: string, device: number): number | null {
  if (!blockSizes.has(device)) {
    const { spawnSync } = process.getBuiltinModule('node:child_process');
    const { stdout } = spawnSync('stat', ['-f', '-c', '%S', '--', path], { encoding: 'latin1', timeout: 1000 });
    blockSizes.set(device, Number(stdout) || null);
  }
  return blockSizes.get(device) ?? null;
}
