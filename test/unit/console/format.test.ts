import { expect, it } from 'vitest';
import { formatDuration } from '../../../src/toolkit/console/ui/format.ts';

it.each([
  [null, '–'],
  [-5000, '0s'],
  [999, '0s'],
  [60_000, '1m'],
  [119_999, '1m 59s'],
  [3_605_000, '1h'],
  [90_061_000, '1d 1h'],
])('shows a duration of %s ms as %s', (durationMs, text) => {
  expect(formatDuration(durationMs)).toBe(text);
});
