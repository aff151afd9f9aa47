import { expect, it } from 'vitest';
import { failedCopy } from '../../../../src/toolkit/client/copy/failed-copy.ts';
import { FailedWriteError, InputProgress } from '../../../../src/toolkit/client/records/failed-write.ts';
import { TestkitError } from '../../../../src/toolkit/public/errors.ts';

const cause = new TestkitError('OTTLA_UNREACHABLE', 'no response');
const FATES = { w: 'written', '?': 'uncertain', '-': 'unwritten' };
const nameOf = (number: number) => `line ${number}`;
const failure = (fates: string) =>
  new FailedWriteError(
    cause,
    [...fates].map((each) => FATES[each]),
    String,
  );

/** Lines 1 and 2 are written, and the write of the following ones fails. */
async function failedInput(fates: string, count?: number) {
  const progress = new InputProgress();
  await progress.track([1, 2], async () => undefined);
  const numbers = [...fates].map((_, index) => 3 + index);
  const error = await progress.track(numbers, () => Promise.reject(failure(fates))).catch((error) => error);
  return progress.failure(error, { nameOf, count });
}

it('numbers the records of a failed write by their place in the whole input', async () => {
  expect(await failedInput('w??-w-')).toMatchObject({
    code: 'OTTLA_UNREACHABLE',
    message:
      'no response. 4 records were written. 2 more may have been stored: line 4 to line 5. Not written: line 6, everything from line 8 on.',
    write: {
      written: 4,
      uncertain: 2,
      uncertainRanges: [{ first: 4, last: 5 }],
      unwrittenRanges: [
        { first: 6, last: 6 },
        { first: 8, last: null },
      ],
    },
  });
});

it('shortens a long list in the message only, and names nothing beyond a known end', async () => {
  const { message, write } = await failedInput('?w'.repeat(100), 202);
  expect(message).toMatch(/100 more may have been stored: line 3, line 5, line 7, 96 further ranges, and line 201\.$/);
  expect(write.uncertainRanges).toHaveLength(100);
});

it('continues a copy at the first record of each partition that is not known to be written', () => {
  const pending = [10, 11, 12].flatMap((offset) => [0, 1].map((partition) => ({ partition, offset })));
  const ranges = [0, 1, 2].map((partition) => ({ partition, offset: 10, endOffset: partition === 1 ? 13 : 20 }));
  const progress = { ranges, copied: 30, blocked: [], deletions: [], partitioners: [] };
  expect(failedCopy(failure('ww?www'), { topic: 'from', progress, pending })).toMatchObject({
    message:
      'no response. Earlier writes had copied 35 records. 1 more may have been stored: partition 0 at offset 11. ' +
      'Still to copy: partition 0 from offset 11, partition 2 from offset 10. Continuing from there repeats 1 copied record.',
    write: {
      uncertainRanges: [{ partition: 0, first: 11, last: 11 }],
      unwrittenRanges: [
        { partition: 0, first: 13, last: 19 },
        { partition: 2, first: 10, last: 19 },
      ],
    },
  });
});
