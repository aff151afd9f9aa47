import { expect, test } from 'vitest';
import { problemList } from '../../../src/toolkit/control-api/events/problem-list.ts';

const events = (length: number, kind: string, cause?: string) =>
  Array.from({ length }, (_, index) => ({
    kind,
    group: `g${index}`,
    message: `m${index}`,
    count: 1,
    details: { cause },
  }));

test('more than three warnings of one kind and cause share a line', () => {
  const all = [...events(5, 'member-timed-out', 'disconnected'), ...events(3, 'member-timed-out', 'session-timeout')];
  const { lines, listed } = problemList(all);
  expect(lines).toEqual([
    'member-timed-out: m4 (and 4 more like it, for "g3", "g2", "g1" and 1 more)',
    ...['m0', 'm1', 'm2'].map((message) => `member-timed-out: ${message}`),
  ]);
  expect(listed).toHaveLength(8);
});

test('each refusal has its own line, and the limit drops warnings first', () => {
  const refusals = events(21, 'record-rejected');
  expect(problemList([...refusals, ...events(4, 'lock-expired')]).listed).toEqual(refusals.slice(1));
});
