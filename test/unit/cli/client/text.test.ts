import { expect, test } from 'vitest';
import { splitInput } from '../../../../src/cli/client/input/split-input.ts';
import { alignedLines } from '../../../../src/cli/client/output/table.ts';
import { fc } from '../../../support/seeded-check.ts';

async function split(chunks: readonly string[], delimiter: string, bytesMax?: number): Promise<string[]> {
  const pieces: string[] = [];
  const input = chunks.map((chunk) => Buffer.from(chunk));
  for await (const batch of splitInput(input, Buffer.from(delimiter), bytesMax)) pieces.push(...batch.map(String));
  return pieces;
}

test('input is split in the same way wherever its chunks end', async () => {
  const text = (minLength: number, maxLength: number) =>
    fc.string({ unit: fc.constantFrom('a', 'b'), minLength, maxLength });
  await fc.assert(
    fc.property(fc.array(text(0, 5)), text(1, 3), async (chunks, delimiter) => {
      const expected = chunks.join('').split(delimiter);
      if (expected.at(-1) === '') expected.pop();
      expect(await split(chunks, delimiter)).toEqual(expected);
    }),
  );
});

test('input without a delimiter is not collected without limit', async () => {
  await expect(split(['abc', 'def'], '\n', 5)).rejects.toThrow('more than 5 bytes');
});

test('columns stay aligned with wide, combining and escaped characters', () => {
  const rows = ['注文', 'e\u0301', '👩‍👩‍👧', '\x1b'].map((name, index) => [name, index === 0 ? null : 10 ** index]);
  expect(alignedLines({ columns: ['NAME', 'LAG'], rows })).toEqual([
    'NAME     LAG',
    '注文       -',
    'e\u0301         10',
    '👩‍👩‍👧       100',
    '\\u001b  1000',
  ]);
});
