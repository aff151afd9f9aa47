import { expect, it } from 'vitest';
import { formatDuration } from '../../../src/toolkit/console/ui/format.ts';

it.each([
  [null, '–'],
  [-5000, '0'],
  [999, '999ms'],
  [60_000, '1m'],
  [119_999, '1m59s'],
  [3_605_000, '1h5s'],
  [90_061_000, '1d1h1m1s'],
])('shows a duration of %s ms as %s', (durationMs, text) => {
  expect(formatDuration(durationMs)).toBe(text);
});
