import { expect, test } from 'vitest';
import { BufferPool, POOLED_SIZE_MIN } from '../../../src/base/buffer-pool.ts';

test('a returned buffer is reused, even if only a slice of it is returned', () => {
  const pool = new BufferPool(10_000_000);
  const first = pool.take(1_000_000);
  pool.give(first.subarray(10, 20));
  const second = pool.take(1_010_000);
  expect(second.buffer).toBe(first.buffer);
  expect(second.length).toBe(1_010_000);
  expect(pool.freeBytes).toBe(0);
});

test('a buffer is never handed out twice, neither while in use nor after being returned twice', () => {
  const pool = new BufferPool(10_000_000);
  const first = pool.take(200_000);
  expect(pool.take(200_000).buffer).not.toBe(first.buffer);
  pool.give(first);
  pool.give(first);
  const memories = [pool.take(200_000).buffer, pool.take(200_000).buffer];
  expect(new Set(memories).size).toBe(2);
});

test('foreign and small buffers are not pooled', () => {
  const pool = new BufferPool(10_000_000);
  pool.give(Buffer.allocUnsafeSlow(200_000));
  const small = pool.take(POOLED_SIZE_MIN - 1);
  expect(small.length).toBe(POOLED_SIZE_MIN - 1);
  pool.give(small);
  expect(pool.freeBytes).toBe(0);
});

test('the pool keeps no more than its limit', () => {
  const pool = new BufferPool(300_000);
  const buffers = [pool.take(131_072), pool.take(131_072), pool.take(131_072)];
  for (const buffer of buffers) pool.give(buffer);
  expect(pool.freeBytes).toBe(262_144);
});

test('a pool that is full of other sizes makes space for the size in use, unless that can never fit', () => {
  const pool = new BufferPool(4 * 131_072);
  for (const buffer of Array.from({ length: 4 }, () => pool.take(131_072))) pool.give(buffer);
  pool.give(pool.take(5 * 131_072));
  expect(pool.freeBytes).toBe(4 * 131_072);
  const larger = pool.take(3 * 131_072);
  pool.give(larger);
  expect(pool.freeBytes).toBe(4 * 131_072);
  expect(pool.take(3 * 131_072).buffer === larger.buffer).toBe(true);
});
