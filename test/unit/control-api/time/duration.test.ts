import { describe, expect, it } from 'vitest';
import { formatDuration, parseDuration } from '../../../../src/toolkit/client/duration.ts';

describe('parseDuration', () => {
  it.each([
    ['8d', 691_200_000],
    ['1h30m', 5_400_000],
    [' 1h 30m ', 5_400_000],
    ['1.5s', 1500],
    ['2w', 1_209_600_000],
    ['500ms', 500],
    ['500', 500],
    [500, 500],
    [0, 0],
  ])('reads %j', (duration, ms) => {
    expect(parseDuration(duration)).toBe(ms);
    expect(parseDuration(formatDuration(ms))).toBe(ms);
  });

  it.each([
    ['8 days', 'Did you mean "8d"?'],
    ['1day', 'Did you mean "1d"?'],
    ['1H30min', 'Did you mean "1h30m"?'],
    ['5secnds', 'Did you mean "5s"?'],
    ['2months', 'Did you mean "60d"?'],
    ['1y', 'Did you mean "365d"?'],
    ['', 'such as 8d'],
    ['1h30', 'such as 8d'],
    [Number.NaN, 'such as 8d'],
    ['-1h', 'must not be negative'],
    [-1, 'must not be negative'],
    ['3651d', 'must be at most 3650d'],
    [Number.POSITIVE_INFINITY, 'must be at most 3650d'],
  ])('rejects %j', (duration, message) => {
    expect(() => parseDuration(duration)).toThrow(message);
  });

  it("uses the caller's name and limit", () => {
    expect(() => parseDuration('11m', { subject: '--timeout', maxMs: 600_000 })).toThrow(
      '--timeout must be at most 10m, not "11m".',
    );
  });
});
