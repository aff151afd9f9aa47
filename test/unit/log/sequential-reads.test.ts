// Tests which file reads run on the event loop and which run in a thread.
import { expect, test } from 'vitest';
import type { FileHandle, OpenMode } from '../../../src/io/file-system.ts';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import * as batch from '../../../src/wire/records/record-batch.ts';
import { append, batchOf, NOW_MS, openLog } from '../../support/disks/logs.ts';

const BATCH_COUNT = 40;
const FETCH_BYTES = 1_048_576;
const MEMORY_MS = 0.2;
const DISK_MS = 12;

/** Each read takes `readMs` on the disk's own clock. */
class TimedDisk extends MemoryFileSystem {
  readMs = 0;
  failure: Error | null = null;
  /** Each read adds a letter: `t` for a thread, `L` for the event loop. */
  places = '';
  elapsedMs = 0;
  readonly clock = { nowMs: () => NOW_MS, monotonicMs: () => this.elapsedMs };

  override open(path: string, mode: OpenMode): FileHandle {
    const handle = super.open(path, mode);
    const readSync = handle.readSync.bind(handle);
    const read = (place: string, args: Parameters<FileHandle['read']>): number => {
      this.places += place;
      this.elapsedMs += this.readMs;
      if (this.failure !== null) throw this.failure;
      return readSync(...args);
    };
    handle.readSync = (...args) => read('L', args);
    handle.read = async (...args) => read('t', args);
    return handle;
  }
}

/** Creates a log whose batches each fill a fetch, with none of them in memory. */
async function filledLog() {
  const disk = new TimedDisk();
  const { log } = await openLog(disk, {}, { clock: disk.clock, tailCacheBytesMaxPerLog: 0 });
  for (let count = 0; count < BATCH_COUNT; count++) await append(log, batchOf(['x'.repeat(1_000_000)]));
  const read = (offset: number, bytes = FETCH_BYTES) =>
    log.read(offset, bytes, { minOneBatch: true, endOffset: BATCH_COUNT });
  /** Reads the offsets [from, to), and returns where each read ran. */
  const consume = async ([from, to]: [number, number], readMs: number, bytes?: number): Promise<string> => {
    disk.places = '';
    disk.readMs = readMs;
    for (let offset = from; offset < to;) {
      const result = await read(offset, bytes);
      if (result.kind === 'failed') throw new Error(result.message);
      expect(batch.baseOffset(result.records, 0)).toBe(offset);
      offset = result.nextOffset;
    }
    return disk.places;
  };
  return { disk, read, consume };
}

test('a file that has been as fast as memory is read without a thread', async () => {
  const { consume } = await filledLog();
  expect(await consume([0, 10], MEMORY_MS)).toMatch(/^t{4,6}L+$/);
});

test('the event loop never waits for a disk that is slow from the beginning', async () => {
  const { consume } = await filledLog();
  expect(await consume([0, BATCH_COUNT], DISK_MS)).toBe('t'.repeat(BATCH_COUNT));
});

test('the event loop waits once where the page cache ends, and a few fast reads between slow ones stay in a thread', async () => {
  const { consume } = await filledLog();
  await consume([0, 10], MEMORY_MS);
  expect(await consume([10, 11], DISK_MS)).toBe('L');
  expect(await consume([11, 15], MEMORY_MS)).toBe('tttt');
  expect(await consume([15, 16], DISK_MS)).toBe('t');
  expect(await consume([16, BATCH_COUNT], MEMORY_MS)).toMatch(/^t{15,}L+$/);
});

test('a file that has blocked the event loop for long is not read on it for a minute', async () => {
  const { disk, consume } = await filledLog();
  await consume([0, 10], MEMORY_MS);
  expect(await consume([10, 11], 100)).toBe('L');
  disk.elapsedMs += 59_000;
  expect(await consume([0, BATCH_COUNT], MEMORY_MS)).toBe('t'.repeat(BATCH_COUNT));
  disk.elapsedMs += 1000;
  expect(await consume([0, 10], DISK_MS)).toBe('t'.repeat(10));
  expect(await consume([0, 10], MEMORY_MS)).toMatch(/^t{4,6}L+$/);
});

test('a consumer that resumes after a pause starts in a thread again', async () => {
  const { disk, consume } = await filledLog();
  await consume([0, 10], MEMORY_MS);
  disk.elapsedMs += 60_000;
  expect(await consume([10, 20], MEMORY_MS)).toMatch(/^t{4,6}L+$/);
});

test('non-sequential reads and large reads go to a thread', async () => {
  const { consume } = await filledLog();
  await consume([0, 10], MEMORY_MS);
  expect(await consume([10, 11], MEMORY_MS, 4 * FETCH_BYTES)).toBe('t');
  expect(await consume([30, 32], MEMORY_MS)).toBe('tt');
});

test('a read that fails on the event loop is a storage error like any other', async () => {
  const { disk, read, consume } = await filledLog();
  await consume([0, 10], MEMORY_MS);
  disk.failure = Object.assign(new Error('input/output error'), { code: 'EIO' });
  expect(await read(10)).toMatchObject({ kind: 'failed', error: 'KAFKA_STORAGE_ERROR' });
  expect(disk.places.at(-1)).toBe('L');
});
