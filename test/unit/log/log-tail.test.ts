import { expect, test } from 'vitest';
import { BufferPool } from '../../../src/base/buffer-pool.ts';
import { LogTail, TailBudget } from '../../../src/log/log-tail.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';

const BATCH_SIZE = 270_000; // This is too large to be copied, so each batch is a separate block.

function fill(tail: LogTail, count: number): void {
  for (let offset = 0; offset < count; offset++) {
    tail.append(0, offset * BATCH_SIZE, Buffer.alloc(BATCH_SIZE), offset, offset + 1);
    tail.written(offset + 1);
  }
}

test('blocks that a log drops are released, even if an idle log holds an older block', () => {
  const budget = new TailBudget(100 * BATCH_SIZE);
  const idle = new LogTail(budget, 10 * BATCH_SIZE, 0);
  fill(idle, 1);
  fill(new LogTail(budget, 10 * BATCH_SIZE, 0), 500);
  expect(budget.blockCount).toBe(11);
  expect(budget.bytes).toBe(11 * BATCH_SIZE);
});

test('the oldest blocks of all logs are evicted, except those that are not written yet', () => {
  const budget = new TailBudget(5 * BATCH_SIZE);
  const first = new LogTail(budget, 100 * BATCH_SIZE, 0);
  fill(first, 3);
  const second = new LogTail(budget, 100 * BATCH_SIZE, 0);
  fill(second, 4);
  expect(first.startOffset).toBe(2);
  expect(budget.blockCount).toBe(5);
  const unwritten = new LogTail(budget, 100 * BATCH_SIZE, 0);
  for (let offset = 0; offset < 9; offset++) {
    unwritten.append(0, offset * BATCH_SIZE, Buffer.alloc(BATCH_SIZE), offset, offset + 1);
  }
  expect(unwritten.startOffset).toBe(0);
  expect(budget.blockCount).toBe(9);
});

/** Appends batches that are copied into blocks and written at once. Returns the memory of each batch's block. */
function fillSmall(tail: LogTail, from: number, count: number, valueBytes = 16_000): ArrayBufferLike[] {
  const memories: ArrayBufferLike[] = [];
  for (let offset = from; offset < from + count; offset++) {
    const records = buildBatch({
      nowMs: 0,
      baseOffset: offset,
      records: [{ timestamp: 0, key: null, value: Buffer.alloc(valueBytes, offset % 251) }],
    });
    memories.push(tail.append(0, offset * records.length, records, offset, offset + 1).buffer.buffer);
    tail.written(offset + 1);
  }
  return memories;
}

test('the memory of unread blocks is reused', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  fillSmall(tail, 0, 200);
  expect(new Set(fillSmall(tail, 200, 2000)).size).toBeLessThan(16);
});

test('the memory of unread blocks is also reused with batches of 128 KiB', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  expect(new Set(fillSmall(tail, 0, 200, 131_000)).size).toBeLessThan(16);
});

test('a slice that a reader holds never changes, whatever is appended afterwards', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  fillSmall(tail, 0, 100);
  const slices: { readonly now: Buffer; readonly before: Buffer }[] = [];
  for (let offset = 100; offset < 1000; offset++) {
    fillSmall(tail, offset, 1);
    if (offset % 7 !== 0) continue;
    const now = tail.read(offset, 1_048_576, { minOneBatch: true, endOffset: offset + 1 }, { nextOffset: offset });
    slices.push({ now, before: Buffer.from(now) });
  }
  expect(slices.length).toBeGreaterThan(100);
  for (const { now, before } of slices) expect(now.equals(before)).toBe(true);
});

test('the memory of a block is reused only once all of its slices are returned', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  const buffers = new BufferPool(0);
  fillSmall(tail, 0, 200);
  const read = (offset: number): Buffer =>
    tail.read(offset, 1_048_576, { minOneBatch: true, endOffset: offset + 1, buffers }, { nextOffset: offset });
  const memories = new Set<ArrayBufferLike>();
  for (let offset = 200; offset < 2000; offset++) {
    memories.add(fillSmall(tail, offset, 1)[0]!);
    const slices = [read(offset), read(offset)];
    // Returning a slice twice does not release the other reader's slice.
    for (const slice of [...slices, ...slices]) buffers.give(slice);
  }
  expect(memories.size).toBeLessThan(16);
  const kept = read(1999);
  const before = Buffer.from(kept);
  const again = read(1999);
  buffers.give(again);
  buffers.give(again);
  fillSmall(tail, 2000, 1000);
  expect(kept.equals(before)).toBe(true);
});

test('a small read returns a copy and does not pin its block', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  const memories = new Set<ArrayBufferLike>();
  for (let offset = 0; offset < 6000; offset++) {
    const records = buildBatch({
      nowMs: 0,
      baseOffset: offset,
      records: [{ timestamp: 0, key: null, value: Buffer.alloc(1000) }],
    });
    const block = tail.append(0, offset * records.length, records, offset, offset + 1);
    tail.written(offset + 1);
    if (block.buffer.length === 262_144) memories.add(block.buffer.buffer);
    const slice = tail.read(offset, 1_048_576, { minOneBatch: true, endOffset: offset + 1 }, { nextOffset: offset });
    expect(slice.length).toBe(records.length);
  }
  expect(memories.size).toBeLessThan(16);
});

test('the buffer of a block-sized batch is not reused for other batches', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  const large = Buffer.alloc(262_144, 7);
  tail.append(0, 0, large, 0, 1);
  tail.written(1);
  fillSmall(tail, 1, 500);
  expect(large.every((byte) => byte === 7)).toBe(true);
});

test('a large batch is copied out of a much larger buffer, but not out of a slightly larger one', () => {
  const tail = new LogTail(new TailBudget(1_048_576), 1_048_576, 0);
  const answer = Buffer.alloc(10 * BATCH_SIZE, 7);
  const memoryOf = (records: Buffer) => tail.append(0, 0, records, 0, 1).buffer.buffer;
  expect(memoryOf(answer.subarray(BATCH_SIZE, 2 * BATCH_SIZE)).byteLength).toBe(BATCH_SIZE);
  expect(memoryOf(answer.subarray(BATCH_SIZE))).toBe(answer.buffer);
});

test('a block that is not written yet keeps its memory', () => {
  const tail = new LogTail(new TailBudget(262_144), 262_144, 0);
  fillSmall(tail, 0, 100);
  const records = buildBatch({ nowMs: 0, records: [{ timestamp: 0, key: null, value: Buffer.alloc(16_000, 9) }] });
  const blocks = Array.from({ length: 100 }, (_, index) => tail.append(0, 0, records, 100 + index, 101 + index));
  expect(new Set(blocks.map(({ buffer }) => buffer.buffer)).size).toBe(new Set(blocks).size);
});
