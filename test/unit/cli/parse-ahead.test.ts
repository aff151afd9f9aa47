import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { parseAhead } from '../../../src/cli/client/produce/parse-ahead.ts';

const record = { key: null, value: null, headers: [] };

it('yields the records before a failure, and numbers the pieces that hold none', async () => {
  const numbers: number[] = [];
  const parse = (piece: string) => {
    if (piece === 'bad') throw new Error('malformed');
    return piece === '' ? null : piece === 'late' ? Promise.resolve(record) : record;
  };
  const readAll = async () => {
    for await (const parsed of parseAhead([['a', ''], ['late'], ['b', 'bad', 'c'], ['d']], parse)) {
      numbers.push(...parsed.numbers);
      await setImmediate();
    }
  };
  await expect(readAll()).rejects.toThrow('malformed');
  expect(numbers).toEqual([1, 3, 4]);
});

it('reads a limited amount ahead of a write, and then yields all of it at once', async () => {
  let readCount = 0;
  function* endless() {
    for (;;) yield [String(readCount++)];
  }
  const parsed = parseAhead(endless(), () => record);
  const first = (await parsed.next()).value.records;
  await setImmediate();
  const aheadCount = readCount - first.length;
  expect(aheadCount).toSatisfy((count) => count > 10 && count < 20);
  expect((await parsed.next()).value.records.length).toBeGreaterThanOrEqual(aheadCount - 1);
  await parsed.return(undefined);
});

it('holds few long lines, however many partitions the topic has', async () => {
  const line = Buffer.alloc(8 * 1024 * 1024);
  let [readCount, writtenCount] = [0, 0];
  function* lines() {
    while (readCount < 20) {
      readCount++;
      yield [line];
    }
  }
  for await (const { records } of parseAhead(lines(), () => record, 500)) {
    await setImmediate();
    expect(readCount - writtenCount).toBeLessThanOrEqual(2);
    writtenCount += records.length;
  }
  expect(writtenCount).toBe(20);
});
