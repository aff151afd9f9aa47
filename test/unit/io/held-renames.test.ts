import { expect, test } from 'vitest';
import { HeldRenames } from '../../../src/io/held-renames.ts';
import { FakeTime } from '../replication/fakes.ts';

function start() {
  const time = new FakeTime();
  const renames = new HeldRenames(time, (durationMs) => time.advance(durationMs));
  /** Returns the outcome and the duration of a rename whose file is held for `heldMs`. */
  function rename(heldMs: number, { target = 'checkpoint', mode = 'brief', code = 'EBUSY' } = {}) {
    const startMs = time.monotonicMs();
    const elapsedMs = () => time.monotonicMs() - startMs;
    try {
      renames.retry(target, mode, () => {
        if (elapsedMs() < heldMs) throw Object.assign(new Error(), { code });
      });
      return ['renamed', elapsedMs()];
    } catch (error) {
      return [error.code, elapsedMs()];
    }
  }
  return { time, rename };
}

test('a rename waits for a brief hold, but not after another error', () => {
  const { rename } = start();
  for (const code of ['EBUSY', 'EPERM', 'EACCES']) expect(rename(5, { code })).toEqual(['renamed', 10]);
  expect(rename(5, { code: 'ENOENT' })).toEqual(['ENOENT', 0]);
});

test('a target whose last rename failed causes no wait, unless its work cannot be postponed', () => {
  const { rename } = start();
  expect(rename(Infinity)).toEqual(['EBUSY', 50]);
  for (const mode of ['brief', 'later']) expect(rename(Infinity, { mode })).toEqual(['EBUSY', 0]);
  expect(rename(5, { target: 'other' })).toEqual(['renamed', 10]);
  expect(rename(500, { mode: 'now' })).toEqual(['renamed', 500]);
  expect(rename(5)).toEqual(['renamed', 10]);
});

test('after one long hold, brief holds do not fail for ever', () => {
  const { time, rename } = start();
  rename(60);
  time.advance(500);
  expect(rename(5)).toEqual(['EBUSY', 0]);
  time.advance(500);
  expect(rename(5)).toEqual(['renamed', 10]);
});

test('many lasting holds are not waited for in every pass', () => {
  const { rename } = start();
  const pass = () => Array.from({ length: 100 }, (_, index) => rename(Infinity, { target: `segment-${index}` })[1]);
  expect([new Set(pass()), new Set(pass())]).toEqual([new Set([50]), new Set([0])]);
});
