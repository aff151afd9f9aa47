import { expect, it } from 'vitest';
import { BlockPrinter } from '../../../src/cli/client/consume/block-printer.ts';

const signal = new AbortController().signal;
const records = Array.from({ length: 200 }, (_, offset) => ({
  ...{ topic: 'orders', partition: offset < 110 ? 0 : 1, offset, timestamp: 0 },
  ...{ key: null, value: Buffer.alloc(offset === 161 ? 5000 : 200), rawHeaders: [] },
}));

/** Each limit is a number of records. */
async function print({ closesAt = Infinity, revokedAt = Infinity, malformedAt = Infinity }) {
  const sizes: number[] = [];
  const consumed = new Map<number, number>();
  const output = {
    async write({ length }) {
      if (printer.count >= closesAt) throw new Error('closed');
      sizes.push(length);
    },
  };
  const printer = new BlockPrinter(
    { clock: { monotonicMs: () => 0 }, signal } as never,
    output as never,
    ({ offset, value }) => {
      if (offset === malformedAt) throw new Error('malformed');
      return [value!, 'é'];
    },
  );
  const receipt = {
    isRevoked: () => printer.count >= revokedAt,
    consumed: (each) => consumed.set(each.partition, each.offset),
    consumedAll() {},
  };
  const failure = await printer.print(records, { receipt, interrupted: signal }).catch(({ message }) => message);
  return { sizes, consumed: [...consumed.values()], count: printer.count, failure };
}

it('writes whole records up to the size that a pipe accepts at once, and a larger one alone', async () => {
  expect(await print({})).toEqual({
    sizes: [...Array(100).fill(202), 4040, 4040, 4040, 202, 5002, 4040, 3636],
    consumed: [109, 199],
    count: 200,
  });
});

it.for([
  [{ closesAt: 130 }, 140, 'closed'],
  [{ revokedAt: 130 }, 140, undefined],
  [{ malformedAt: 130 }, 130, 'malformed'],
] as const)('consumes only what was written with %o', async ([limits, count, failure]) => {
  expect(await print(limits)).toMatchObject({ consumed: [109, count - 1], count, failure });
});
