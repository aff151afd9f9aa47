import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { parseAhead } from '../../../../src/cli/client/produce/parse-ahead.ts';

it.each([
  [1, 0],
  [1000, 0],
  [1000, 9],
])(
  'limits the tiny records that wait for a slow write to %i partitions, with %i headers',
  async (partitions, count) => {
    const record = { key: null, value: null, headers: new Array(count).fill(['name', null]) };
    const chunks = new Array(8).fill(new Array(50_000).fill(''));
    const sizes: number[] = [];
    for await (const { records } of parseAhead(chunks, () => record, partitions)) {
      sizes.push(records.length);
      await setImmediate();
    }
    expect(sizes.reduce((sum, size) => sum + size)).toBe(400_000);
    expect(Math.max(...sizes) * (1 + count)).toBeLessThan(80_000);
  },
);
