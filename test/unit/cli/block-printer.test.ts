import { expect, it } from 'vitest';
import { BlockPrinter } from '../../../src/cli/client/block-printer.ts';

const signal = new AbortController().signal;
const records = Array.from({ length: 3000 }, (_, offset) => ({
  ...{ topic: 'orders', partition: offset < 1000 ? 0 : 1, offset, timestamp: 0 },
  ...{ key: null, value: Buffer.alloc(200), rawHeaders: [] },
}));

/** `onWrite` receives the number of records that were accepted before, and returns how long the write takes. */
async function print(onWrite: (count: number) => number) {
  let nowMs = 0;
  const sizes: number[] = [];
  const consumed = new Map<number, number>();
  const session = {
    clock: { monotonicMs: () => nowMs },
    timer: { schedule: (_, action) => setImmediate(action) },
    signal,
  };
  const output = {
    async write() {
      nowMs += onWrite(printer.count);
    },
  };
  const printer = new BlockPrinter(session as never, output as never);
  const receipt = {
    isRevoked: () => false,
    consumed: (each) => consumed.set(each.partition, each.offset),
    consumedAll() {},
  };
  const printAll = async () => {
    for await (const block of printer.blocksOf(records, receipt, signal)) {
      await printer.write(block, Buffer.alloc(201 * block.length), { receipt, interrupted: signal });
      sizes.push(block.length);
    }
  };
  const failure = await printAll().catch((error) => error);
  return { sizes, consumed: [...consumed.values()], count: printer.count, failure };
}

it('gives a fast reader growing blocks, and consumes the last record of each partition', async () => {
  const { sizes, consumed } = await print(() => 0);
  expect([sizes[0], consumed]).toEqual([1, [999, 2999]]);
  expect(sizes.length).toBeLessThan(250);
});

it('gives a reader that stalls one record at a time', async () => {
  const { sizes } = await print((count) => (count > 2000 ? 1000 : 0));
  expect(sizes.slice(-500)).toEqual(Array(500).fill(1));
});

it('consumes nothing of a block whose write fails', async () => {
  const { count, consumed, failure } = await print((count) => {
    if (count > 500) throw new Error('closed');
    return 0;
  });
  expect([failure.message, consumed]).toEqual(['closed', [count - 1]]);
});
